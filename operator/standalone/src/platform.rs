//! The Linux-only features that `serve` uses, with their substitutes on other systems.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::io;
use std::os::unix::net::SocketAddr;
use std::path::{Path, PathBuf};

/// Whether a watch reports that a file is closed. Where it does not, a file counts as complete when it has stopped changing.
pub const REPORTS_CLOSES: bool = cfg!(target_os = "linux");

/// Returns the address of a Unix socket. On Linux, a name that begins with `@` is abstract.
pub fn socket_address(name: &OsStr) -> io::Result<SocketAddr> {
    #[cfg(target_os = "linux")]
    if let Some(name) = name.as_encoded_bytes().strip_prefix(b"@") {
        use std::os::linux::net::SocketAddrExt;
        return SocketAddr::from_abstract_name(name);
    }
    SocketAddr::from_pathname(name)
}

/// Returns a file that a process of the same user has open for writing. Only Linux shows that.
pub fn find_written<'p>(paths: impl Iterator<Item = &'p Path>) -> Option<&'p Path> {
    let paths = BTreeMap::from_iter(paths.filter_map(|path| Some((path.canonicalize().ok()?, path))));
    if paths.is_empty() {
        return None;
    }
    let entries =
        |folder: PathBuf| folder.read_dir().into_iter().flatten().flatten().map(|entry| entry.path());
    entries("/proc".into()).flat_map(|process| entries(process.join("fd"))).find_map(|link| {
        let path = *paths.get(&link.read_link().ok()?)?;
        (!link.symlink_metadata().ok()?.permissions().readonly()).then_some(path)
    })
}

/// Returns the files in these folders that are mounted by themselves, as volumes of containers can be. Only Linux has them.
pub fn mounted_files(folders: &BTreeSet<PathBuf>) -> Vec<PathBuf> {
    let mounts = std::fs::read("/proc/self/mountinfo").unwrap_or_default();
    let folders = BTreeSet::from_iter(folders.iter().filter_map(|folder| folder.canonicalize().ok()));
    let unescaped = |point: &str| {
        PathBuf::from(
            point.replace(r"\040", " ").replace(r"\011", "\t").replace(r"\012", "\n").replace(r"\134", r"\"),
        )
    };
    let mounts = String::from_utf8_lossy(&mounts);
    let points = mounts.lines().filter_map(|line| line.split(' ').nth(4)).map(unescaped);
    points.filter(|point| point.parent().is_some_and(|it| folders.contains(it)) && point.is_file()).collect()
}
