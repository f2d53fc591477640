//! Lists the manifests below a folder.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::{fs, io};

use super::file::io_message;

/// The most entries that are visited below one folder.
const MAX_ENTRIES: usize = 100_000;

/// The content of a folder and of all folders below it.
///
/// Hidden entries are skipped: a mounted ConfigMap keeps its versions in hidden folders.
#[derive(Debug, Default)]
pub struct Folder {
    /// The files that are named like manifests.
    pub manifests: BTreeSet<PathBuf>,
    /// The folders that cannot be listed, with the reason.
    pub unreadable: BTreeMap<PathBuf, String>,
    /// All folders, including those that symbolic links to manifests lead to. A change in any of them matters.
    pub folders: BTreeSet<PathBuf>,
    /// The canonical paths of the visited folders, so that each is visited once even if links form a loop.
    visited: BTreeSet<PathBuf>,
    entries: usize,
}

impl Folder {
    /// Lists a folder. Fails if the folder itself cannot be listed.
    pub fn list(path: &Path) -> io::Result<Self> {
        let mut folder = Self::default();
        folder.visit(path)?;
        Ok(folder)
    }

    fn visit(&mut self, folder: &Path) -> io::Result<()> {
        if !self.visited.insert(folder.canonicalize()?) {
            return Ok(());
        }
        self.folders.insert(folder.to_owned());
        for entry in fs::read_dir(folder)? {
            let entry = entry?;
            self.entries += 1;
            if self.entries > MAX_ENTRIES {
                return Err(io::Error::other(format!(
                    "it has more than {MAX_ENTRIES} entries: pass its subfolders instead"
                )));
            }
            if is_hidden(&entry.file_name()) {
                continue;
            }
            let path = entry.path();
            // Only a link needs a system call.
            let file_type = entry.file_type()?;
            if file_type.is_dir() || file_type.is_symlink() && path.is_dir() {
                if let Err(error) = self.visit(&path) {
                    self.unreadable.insert(path, io_message(&error));
                }
            } else if is_manifest(&path) {
                if file_type.is_symlink() {
                    self.folders.extend(path.canonicalize().ok().map(|target| parent(&target)));
                }
                self.manifests.insert(path);
            }
        }
        Ok(())
    }
}

/// Returns whether a file or folder is left out for its name.
pub fn is_hidden(name: &OsStr) -> bool {
    name.as_encoded_bytes().starts_with(b".")
}

/// Returns whether a file is named like a manifest.
pub fn is_manifest(path: &Path) -> bool {
    path.extension()
        .is_some_and(|end| ["yaml", "yml", "json"].iter().any(|known| end.eq_ignore_ascii_case(known)))
}

/// How strongly a word of the command line looks like manifests whose `-f` was forgotten, from the weakest sign to the strongest.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub enum Forgotten {
    /// Nothing suggests that the argument names manifests.
    No,
    /// The argument ends like a manifest's name, as in `.yaml`, but there is no such file.
    Name,
    /// A file or folder has this name, but the argument could just as well be the name of an object or an HTTP method.
    Path,
    /// The word is the path of a manifest file.
    Manifest,
}

/// Returns whether a word that is not the value of an option was meant to follow `-f`.
pub fn forgotten_file(word: &str) -> Forgotten {
    let path = Path::new(word);
    if word.starts_with('-') || word.contains("://") {
        return Forgotten::No;
    }
    match (path.exists(), is_manifest(path)) {
        (true, true) if path.is_file() => Forgotten::Manifest,
        (true, _) => Forgotten::Path,
        (false, true) => Forgotten::Name,
        (false, false) => Forgotten::No,
    }
}

/// Returns the folder that holds a file.
pub fn parent(path: &Path) -> PathBuf {
    match path.parent() {
        Some(parent) if parent != Path::new("") => parent.to_owned(),
        _ => PathBuf::from("."),
    }
}
