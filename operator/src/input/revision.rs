//! Reads manifests as a revision of the current Git repository has them.

use std::path::Path;
use std::process::Command;

use super::folder::is_manifest;
use super::source::{InputFile, MAX_BYTES, too_large};

/// Returns the revision and the path of `REVISION:PATH`, unless a file has this name.
pub fn split(argument: &Path) -> Option<(&str, &str)> {
    let parts = argument.to_str()?.split_once(':');
    parts.filter(|(revision, _)| !revision.is_empty() && !revision.starts_with('-') && !argument.exists())
}

/// Reads a file, or the manifests below a folder. The path begins at the current folder, as that of other arguments does.
///
/// Fails with what Git says, if there is no manifest, and for links and submodules, whose content the revision does not have.
pub fn read(revision: &str, path: &str) -> Result<Vec<InputFile>, String> {
    let cannot = |why: String| format!("cannot read `{revision}:{path}`: {why}");
    let content = |name: &str| blob(&format!("{revision}:./{name}"));
    let file = |name: &str, text| InputFile { path: format!("{revision}:{name}").into(), text };
    if let Ok(text) = content(path) {
        return Ok(vec![file(path, Ok(text))]);
    }
    let entries =
        git(&["ls-tree", "-r", "-z", "--full-tree", &format!("{revision}:./{path}")]).map_err(cannot)?;
    let entries = entries.split('\0').filter_map(|entry| entry.split_once('\t'));
    let entries = entries.filter(|(_, name)| !name.split('/').any(|part| part.starts_with('.')));
    // The modes of ordinary files are 100644 and 100755.
    if let Some((_, name)) = entries.clone().find(|(mode, _)| !mode.starts_with("100")) {
        return Err(cannot(format!(
            "`{name}` is a link or a submodule: compare with a `git worktree` instead"
        )));
    }
    let names = entries.map(|(_, name)| Path::new(path).join(name)).filter(|name| is_manifest(name));
    let names = names.map(|name| name.display().to_string());
    let files: Vec<_> = names.map(|name| file(&name, content(&name))).collect();
    if files.is_empty() { Err(cannot("it has no .yaml, .yml or .json files".into())) } else { Ok(files) }
}

fn blob(name: &str) -> Result<String, String> {
    if git(&["cat-file", "-s", name])?.trim().parse().is_ok_and(|bytes: u64| bytes > MAX_BYTES) {
        return Err(too_large().to_string());
    }
    git(&["cat-file", "blob", name])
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
