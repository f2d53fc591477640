//! Tells by their metadata whether files have changed.

use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use super::{QUIET_TIME, SETTLING_TIME};
use crate::platform::find_written;

/// One version of a regular file or a folder.
#[derive(Clone, Copy, Eq, PartialEq)]
pub(super) struct Stamp {
    identity: (u64, u64),
    size: u64,
    /// The file's ctime. Unlike the mtime, programs cannot set it, and it changes with the permissions.
    changed: SystemTime,
}

impl Stamp {
    fn of(path: &Path) -> Option<Self> {
        let file = path.metadata().ok().filter(|file| file.is_file() || file.is_dir())?;
        let time = Duration::from_secs(file.ctime().unsigned_abs())
            + Duration::from_nanos(file.ctime_nsec().unsigned_abs());
        Some(Self {
            identity: (file.dev(), file.ino()),
            size: file.len(),
            changed: SystemTime::UNIX_EPOCH.checked_add(time)?,
        })
    }
}

/// The versions of files at one instant; `None` for those that are missing.
#[derive(Default, Eq, PartialEq)]
pub struct Stamps(pub(super) BTreeMap<PathBuf, Option<Stamp>>);

impl Stamps {
    /// Records the current version of each path, from its metadata.
    pub fn of(paths: impl IntoIterator<Item = PathBuf>) -> Self {
        Self(paths.into_iter().map(|path| (path.clone(), Stamp::of(&path))).collect())
    }

    /// Returns the paths.
    pub fn paths(&self) -> impl Iterator<Item = &PathBuf> {
        self.0.keys()
    }

    /// Returns whether a file has changed since these versions were recorded.
    pub fn is_stale(&self) -> bool {
        self.0.iter().any(|(path, stamp)| Stamp::of(path) != *stamp)
    }

    /// Waits until the files that have changed since `last` were modified long enough ago to count as completely written. They
    /// may change again meanwhile, so the caller has to check [`Self::is_stale`] afterwards. Fails if a changed file is open for
    /// writing.
    pub fn settle(&self, last: &Self) -> Result<(), String> {
        let before = |path: &Path| last.0.get(path).copied().flatten();
        let changed = self.0.iter().filter(|(path, stamp)| before(path) != **stamp);
        if let Some(path) = find_written(changed.clone().map(|(path, _)| path.as_path())) {
            return Err(format!("`{}` is still open for writing", path.display()));
        }
        let size = |stamp: Option<Stamp>| stamp.map_or(0, |stamp| stamp.size);
        let waits = changed.map(|(path, stamp)| {
            let needed = if size(*stamp) < size(before(path)) { SETTLING_TIME } else { QUIET_TIME };
            needed.saturating_sub(stamp.and_then(|stamp| stamp.changed.elapsed().ok()).unwrap_or_default())
        });
        std::thread::sleep(waits.max().unwrap_or_default());
        Ok(())
    }
}
