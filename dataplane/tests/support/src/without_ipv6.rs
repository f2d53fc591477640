//! Runs programs as on a machine without IPv6, by a seccomp filter. The launcher is written in C, since our crates forbid `unsafe`.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;

/// Returns a command for `program`, in which every attempt to create an IPv6 socket fails with `EAFNOSUPPORT`.
///
/// The launcher is compiled into `folder` on first use. Panics if `cc` fails.
pub fn command(folder: &Path, program: impl AsRef<OsStr>) -> Command {
    static LAUNCHER: OnceLock<PathBuf> = OnceLock::new();
    let mut command = Command::new(LAUNCHER.get_or_init(|| compile(folder)));
    command.arg(program);
    command
}

fn compile(folder: &Path) -> PathBuf {
    // Another test program may be compiling or running the launcher at the same time.
    let own = folder.join(format!("without-ipv6-{}", std::process::id()));
    let (source, launcher) = (own.with_extension("c"), folder.join("without-ipv6"));
    std::fs::write(&source, include_str!("without_ipv6.c")).expect("the folder is writable");
    let status = Command::new("cc").arg("-o").args([&own, &source]).status().expect("cc is installed");
    assert!(status.success(), "cannot compile {}", source.display());
    std::fs::remove_file(source).expect("the folder is writable");
    std::fs::rename(own, &launcher).expect("the folder is writable");
    launcher
}
