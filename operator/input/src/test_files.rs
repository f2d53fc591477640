//! Tells the files of `postern test` from manifests, so that both can be in one folder.

use std::path::Path;

use postern_output::plugin::program;
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::file::InputFile;

/// The fields that tell a test from an object.
#[derive(Deserialize)]
struct Item {
    request: Option<IgnoredAny>,
    every: Option<IgnoredAny>,
    kind: Option<IgnoredAny>,
}

/// Removes the files of tests from those that a path of the command line stands for. Fails if no other file is left.
pub fn skip(path: &Path, mut files: Vec<InputFile>) -> Result<Vec<InputFile>, String> {
    files.retain(|file| !file.text.as_deref().is_ok_and(is_list_of_tests));
    if files.is_empty() {
        let path = path.to_string_lossy();
        let command = format!("{} test -f MANIFESTS {path}", program());
        return Err(format!("`{path}` contains tests, not manifests: run them with `{command}`"));
    }
    Ok(files)
}

fn is_list_of_tests(text: &str) -> bool {
    // A text that starts like a mapping is no list, and is not parsed. This saves time: every reload checks every file, and the
    // parser would read the whole text to describe its error.
    let first =
        text.lines().map(str::trim).find(|line| !matches!(*line, "" | "---") && !line.starts_with('#'));
    if first.is_some_and(|line| line.starts_with(|start: char| start.is_ascii_alphabetic() || start == '{')) {
        return false;
    }
    let is_test = |item: &Item| (item.request.is_some() || item.every.is_some()) && item.kind.is_none();
    serde_saphyr::from_str::<Vec<Item>>(text)
        .is_ok_and(|items| !items.is_empty() && items.iter().all(is_test))
}
