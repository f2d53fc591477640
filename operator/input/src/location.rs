//! Makes the paths of a command line comparable, including those into a Git revision.

use std::path::{Component, Path, PathBuf};

/// Returns the revision and the path of `REVISION:PATH`, unless a file has this name.
pub fn split_revision(argument: &Path) -> Option<(&str, &str)> {
    let parts = argument.to_str()?.split_once(':');
    parts.filter(|(revision, _)| !revision.is_empty() && !revision.starts_with('-') && !argument.exists())
}

/// Returns the absolute path of a file or folder of the command line. That of `REVISION:PATH` is where Git would check it out.
pub fn location(path: &Path) -> PathBuf {
    let path = split_revision(path).map_or(path, |(_, path)| Path::new(path));
    join(&std::env::current_dir().unwrap_or_default(), path)
}

/// Joins paths, and resolves `.` and `..` without following links.
pub fn join(folder: &Path, path: impl AsRef<Path>) -> PathBuf {
    let mut joined = folder.to_owned();
    for part in path.as_ref().components() {
        match part {
            Component::CurDir => {}
            Component::ParentDir => _ = joined.pop(),
            part => joined.push(part),
        }
    }
    joined
}
