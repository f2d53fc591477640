//! Temporary folders, and files in them that cannot be read as manifests.

use std::fs::{self, File};
use std::os::unix::fs::symlink;
use std::os::unix::net::UnixListener;
use std::path::{Path, PathBuf};

use rustix::fs::{CWD, Mode, mkfifoat};

use crate::run::fixtures;

/// A temporary folder with a copy of the fixture `shop.yaml`, removed on drop.
pub struct Folder(pub PathBuf);

impl Folder {
    /// Creates the folder.
    pub fn with_shop(name: &str) -> Self {
        let folder = Self::with(name, &[]);
        fs::copy(fixtures().join("shop.yaml"), folder.file()).expect("the fixture is there");
        folder
    }

    /// Creates a folder with these files alone, each with its path and its text.
    pub fn with(name: &str, files: &[(&str, &str)]) -> Self {
        let folder = Self(std::env::temp_dir().join(format!("postern-{name}-{}", std::process::id())));
        fs::create_dir_all(&folder.0).expect("a folder can be made");
        files.iter().for_each(|(path, text)| folder.write(path, text));
        folder
    }

    /// Writes a file, and creates its folders.
    pub fn write(&self, path: &str, content: impl AsRef<[u8]>) {
        let path = self.0.join(path);
        fs::create_dir_all(path.parent().expect("it is in a folder")).expect("a folder can be made");
        fs::write(path, content).expect("writable");
    }

    /// Returns the path of `shop.yaml`.
    pub fn file(&self) -> PathBuf {
        self.0.join("shop.yaml")
    }

    /// Adds a pipe, a socket, a device, a file that is too large, one that is not text, and links that lead nowhere or in a
    /// circle. All of them are named like manifests.
    pub fn add_unreadable_files(&self) {
        let path = |name: &str| self.0.join(name);
        mkfifoat(CWD, path("pipe.yaml"), Mode::RUSR | Mode::WUSR).expect("a pipe can be made");
        UnixListener::bind(path("socket.yaml")).expect("a socket can be made");
        File::create(path("huge.yaml"))
            .and_then(|file| file.set_len(1 << 40))
            .expect("a sparse file can be made");
        fs::write(path("binary.yaml"), b"k\0i\0n\0d\0").expect("writable");
        fs::create_dir(path("below")).expect("a folder can be made");
        for (target, link) in [
            ("/dev/zero", "device.yaml"),
            ("nowhere", "dangling.yaml"),
            ("itself.yaml", "itself.yaml"),
            ("..", "below/up"),
            (".", "below/same"),
        ] {
            symlink(Path::new(target), path(link)).expect("a link can be made");
        }
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}
