//! A private temporary folder for the files that Git writes, and that Helm and Kustomize are given.

use std::hash::{BuildHasher, RandomState};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::{fs, io};

/// A folder that is removed when it is dropped.
pub struct Scratch(PathBuf);

impl Scratch {
    /// Creates an empty folder that only its owner can read.
    pub fn new() -> io::Result<Self> {
        let name = format!("postern-{:x}", RandomState::new().hash_one(std::process::id()));
        let folder = std::env::temp_dir().canonicalize()?.join(name);
        fs::DirBuilder::new().mode(0o700).create(&folder)?;
        Ok(Self(folder))
    }

    /// Returns the folder's absolute path, which has no symbolic links.
    pub fn path(&self) -> &Path {
        &self.0
    }

    /// Writes a file into the folder, and returns its path.
    pub fn write(&self, name: &str, text: &str) -> io::Result<PathBuf> {
        let file = self.0.join(name);
        fs::write(&file, text).map(|()| file)
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        // A failure is ignored: a folder that cannot be removed is still readable only by its owner.
        let _ = fs::remove_dir_all(&self.0);
    }
}
