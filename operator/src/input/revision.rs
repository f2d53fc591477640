//! Reads manifests as a revision of the current Git repository has them.

use std::path::Path;
use std::process::Command;

use super::folder::is_manifest;
use super::source::InputFile;

/// Returns the revision and the path of `REVISION:PATH`, unless a file has this name.
pub fn split(argument: &Path) -> Option<(&str, &str)> {
    let parts = argument.to_str()?.split_once(':');
    parts.filter(|(revision, _)| !revision.is_empty() && !revision.starts_with('-') && !argument.exists())
}

/// Reads a file, or the manifests below a folder. The path begins at the current folder, as that of other arguments does.
///
/// Fails with what Git says, or if there is no manifest.
pub fn read(revision: &str, path: &str) -> Result<Vec<InputFile>, String> {
    let cannot = |why: String| format!("cannot read `{revision}:{path}`: {why}");
    let content = |name: &str| git(&["cat-file", "blob", &format!("{revision}:./{name}")]);
    let file = |name: &str, text| InputFile { path: format!("{revision}:{name}").into(), text };
    if let Ok(text) = content(path) {
        return Ok(vec![file(path, Ok(text))]);
    }
    let names = git(&["ls-tree", "-r", "-z", "--name-only", "--full-tree", &format!("{revision}:./{path}")])
        .map_err(cannot)?;
    let is_wanted =
        |name: &&str| is_manifest(Path::new(name)) && !name.split('/').any(|part| part.starts_with('.'));
    let names =
        names.split('\0').filter(is_wanted).map(|name| Path::new(path).join(name).display().to_string());
    let files: Vec<_> = names.map(|name| file(&name, content(&name))).collect();
    if files.is_empty() { Err(cannot("it has no .yaml, .yml or .json files".into())) } else { Ok(files) }
}

fn git(arguments: &[&str]) -> Result<String, String> {
    let output =
        Command::new("git").args(arguments).output().map_err(|error| format!("cannot run git: {error}"))?;
    if !output.status.success() {
        let said = String::from_utf8_lossy(&output.stderr);
        return Err(format!("it is no file, and git says: {}", said.trim().trim_start_matches("fatal: ")));
    }
    String::from_utf8(output.stdout).map_err(|_| "it is not UTF-8".into())
}
