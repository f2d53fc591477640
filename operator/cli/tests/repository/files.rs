//! Finds and reads the files of the repository.

use std::fs;
use std::path::{Path, PathBuf};

/// The root of the repository, from the folder in which tests run.
pub const ROOT: &str = "../..";
/// The most characters in a line of a page. Tables, code and headings cannot be wrapped.
pub const WIDTH: usize = 130;

/// Returns the text of a file, by its path from the root.
pub fn read(path: impl AsRef<Path>) -> String {
    let path = Path::new(ROOT).join(path);
    fs::read_to_string(&path).unwrap_or_else(|error| panic!("cannot read {}: {error}", path.display()))
}

/// Returns the files below a folder, with their paths from the root.
pub fn files(folder: &str, extension: &str) -> Vec<PathBuf> {
    let mut files = Vec::new();
    let mut folders = vec![PathBuf::from(folder)];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(Path::new(ROOT).join(&folder)).expect("a folder can be read") {
            let name = entry.expect("an entry can be read").file_name();
            let path = folder.join(&name);
            if Path::new(ROOT).join(&path).is_dir() && name != "target" && name != ".git" {
                folders.push(path);
            } else if path.extension().is_some_and(|found| found == extension) {
                files.push(path);
            }
        }
    }
    assert!(!files.is_empty(), "there is no file *.{extension} below {ROOT}/{folder}");
    files
}
