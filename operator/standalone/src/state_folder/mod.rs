//! The folder of `serve --state`: private files with a format version, each of which is replaced as a whole.

pub mod sessions;

use std::fs::{self, DirBuilder, File, TryLockError};
use std::io::{self, BufWriter, Read, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use postern_output::failure::{Failure, Message};
use postern_output::notice::Notice;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// The format version of all files in the state folder. New fields need no new version.
const VERSION: u32 = 1;
/// The suffix of state files. It is not `.json`, so that the folder can be among manifests.
const SUFFIX: &str = ".state";
/// The name of the temporary file that a write fills before it replaces a state file.
const UNFINISHED: &str = ".unfinished.tmp";
/// The `.gitignore` patterns for all state files. They match no manifest, since those may be in the same folder.
const OWN_FILES: [&str; 3] = ["/*.state", "/*.damaged", "/.unfinished.tmp"];
const MAX_FILE_SIZE: u64 = 4 << 20;

/// A state folder, which no other process can open meanwhile.
pub struct StateFolder {
    path: PathBuf,
    /// The open folder, which holds the lock.
    handle: File,
    /// Serializes writers, because they all use the same temporary file.
    writing: Mutex<()>,
}

/// Why the folder or a file in it cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum StateError {
    /// What was tried, on which path, and the cause.
    #[error("cannot {0} `{1}`: {2}")]
    Io(&'static str, PathBuf, io::Error),
    /// The folder is locked.
    #[error("another `postern serve` uses the state folder `{0}`")]
    InUse(PathBuf),
    /// Any user could plant keys in the folder.
    #[error("all users can write to the state folder `{0}`")]
    Public(PathBuf),
    /// A file has an unknown format.
    #[error("`{0}` has the format version {1}, which this version of Postern cannot read")]
    Version(PathBuf, u32),
}

impl From<StateError> for Failure {
    fn from(error: StateError) -> Self {
        let hint = match error {
            StateError::Io(..) => "--state needs a folder with free space that belongs to this user",
            StateError::InUse(_) => "wait until it has stopped, or give each process its own --state",
            StateError::Public(_) => "name a new folder, or restrict this one with `chmod 700`",
            StateError::Version(..) => "run the version that wrote it, or name another folder with --state",
        };
        Self::Failed(Message::new(error).hint(hint))
    }
}

#[derive(Serialize)]
struct Versioned<'a, T> {
    version: u32,
    #[serde(flatten)]
    content: &'a T,
}

#[derive(Deserialize)]
struct Header {
    version: u32,
}

impl StateFolder {
    /// Creates the folder if necessary, and locks it.
    pub fn open(path: &Path) -> Result<Self, StateError> {
        let failed = |error| StateError::Io("use the state folder", path.into(), error);
        DirBuilder::new().recursive(true).mode(0o700).create(path).map_err(failed)?;
        let handle = File::open(path).map_err(failed)?;
        if handle.metadata().map_err(failed)?.permissions().mode() & 0o002 != 0 {
            return Err(StateError::Public(path.into()));
        }
        handle.try_lock().map_err(|error| match error {
            TryLockError::WouldBlock => StateError::InUse(path.into()),
            TryLockError::Error(error) => failed(error),
        })?;
        if let Err(error) = hide_from_git(path) {
            Notice::warning(format!(
                "Git may add the keys in `{}`: cannot write its .gitignore: {error}",
                path.display()
            ))
            .hint(format!("add these lines to it: {}", OWN_FILES.join(" ")))
            .print();
        }
        let folder = Self { path: path.into(), handle, writing: Mutex::default() };
        // A read-only folder is refused, since each start would order the same certificates. A full disk must not prevent a
        // start.
        match folder.begin_file().and_then(|_| fs::remove_file(path.join(UNFINISHED))) {
            Err(error) if error.kind() != io::ErrorKind::StorageFull => Err(failed(error)),
            _ => Ok(folder),
        }
    }

    /// Returns the path of a file.
    pub fn path_of(&self, name: &str) -> PathBuf {
        self.path.join(format!("{name}{SUFFIX}"))
    }

    /// Returns the names of the files that begin with a prefix, in any order.
    pub fn names(&self, prefix: &str) -> Result<Vec<String>, StateError> {
        let failed = |error| StateError::Io("list", self.path.clone(), error);
        let mut names = Vec::new();
        for entry in fs::read_dir(&self.path).map_err(failed)? {
            let file = entry.map_err(failed)?.file_name();
            let name = file.to_str().and_then(|file| file.strip_suffix(SUFFIX));
            names.extend(name.filter(|name| name.starts_with(prefix)).map(str::to_owned));
        }
        Ok(names)
    }

    /// Reads a file. A damaged one is set aside, and counts as missing.
    pub fn read<T: DeserializeOwned>(&self, name: &str) -> Result<Option<T>, StateError> {
        self.read_up_to(name, MAX_FILE_SIZE)
    }

    /// Like [`Self::read`], for a file of up to `limit` bytes.
    pub fn read_up_to<T: DeserializeOwned>(&self, name: &str, limit: u64) -> Result<Option<T>, StateError> {
        let (path, mut bytes) = (self.path_of(name), Vec::new());
        match File::open(&path).and_then(|file| file.take(limit).read_to_end(&mut bytes)) {
            Ok(_) => {}
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(StateError::Io("read", path, error)),
        }
        let content = match serde_json::from_slice(&bytes) {
            Ok(Header { version: VERSION }) => serde_json::from_slice(&bytes).ok(),
            Ok(Header { version }) => return Err(StateError::Version(path, version)),
            Err(_) => None,
        };
        if content.is_none() {
            // The parser's message is left out, because it could quote a private key.
            self.set_aside(name, "its content is not what Postern wrote")?;
        }
        Ok(content)
    }

    /// Renames a damaged file, so that its replacement does not overwrite it, and warns about it.
    pub fn set_aside(&self, name: &str, why: &str) -> Result<(), StateError> {
        let path = self.path_of(name);
        let aside = path.with_extension("damaged");
        fs::rename(&path, &aside).map_err(|error| StateError::Io("rename", path.clone(), error))?;
        Notice::warning(format!("`{}` is damaged and will be replaced: {why}", path.display()))
            .hint(format!("it was renamed to `{}`", aside.display()))
            .print();
        Ok(())
    }

    /// Replaces a file. After a crash or a loss of power, it has either the old content or the new one.
    pub fn write(&self, name: &str, content: &impl Serialize) -> Result<(), StateError> {
        let path = self.path_of(name);
        let replace = || -> io::Result<()> {
            let _only_writer = self.writing.lock().unwrap_or_else(PoisonError::into_inner);
            let mut file = BufWriter::new(self.begin_file()?);
            serde_json::to_writer_pretty(&mut file, &Versioned { version: VERSION, content })?;
            file.into_inner()?.sync_all()?;
            fs::rename(self.path.join(UNFINISHED), &path)?;
            self.handle.sync_all()
        };
        replace().map_err(|error| StateError::Io("write", path.clone(), error))
    }

    /// Gives a file another name, if it exists.
    pub fn rename(&self, name: &str, to: &str) -> Result<(), StateError> {
        match fs::rename(self.path_of(name), self.path_of(to)).and_then(|()| self.handle.sync_all()) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => {
                Err(StateError::Io("rename", self.path_of(name), error))
            }
            _ => Ok(()),
        }
    }

    /// Removes a file that is no longer needed. If it stays, it only takes space.
    pub fn remove(&self, name: &str) {
        let _ = fs::remove_file(self.path_of(name));
    }

    fn begin_file(&self) -> io::Result<File> {
        let path = self.path.join(UNFINISHED);
        // A file left by a crash is not reused, since only a new file is certain to get the private mode.
        let _ = fs::remove_file(&path);
        File::options().write(true).create_new(true).mode(0o600).open(path)
    }
}

/// Adds the patterns that the `.gitignore` of a folder lacks. Its other lines may be the user's.
fn hide_from_git(folder: &Path) -> io::Result<()> {
    let path = folder.join(".gitignore");
    let present = match fs::read(&path) {
        Ok(bytes) => String::from_utf8_lossy(&bytes).into_owned(),
        Err(error) if error.kind() == io::ErrorKind::NotFound => String::new(),
        Err(error) => return Err(error),
    };
    let missing =
        Vec::from_iter(OWN_FILES.into_iter().filter(|own| present.lines().all(|line| line != *own)));
    if missing.is_empty() {
        return Ok(());
    }
    let gap = if present.is_empty() { "" } else { "\n" };
    let text = format!("{gap}# The keys and Secrets of `postern serve --state`\n{}\n", missing.join("\n"));
    File::options().append(true).create(true).mode(0o600).open(path)?.write_all(text.as_bytes())
}
