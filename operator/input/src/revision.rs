//! Reads manifests as a revision of the current Git repository has them.

use std::path::{Component, Path};
use std::process::Command;

use super::file::{InputFile, MAX_BYTES, Total, too_large};
use super::folder::{is_hidden, is_manifest};
use super::options::Options;
use super::text;

/// Reads a file, or the manifests below a folder. The path begins at the current folder, as that of other arguments does.
///
/// Fails with what Git says, if there is no manifest, and for submodules and links that may hide manifests.
pub fn read(revision: &str, path: &str, options: &Options) -> Result<Vec<InputFile>, String> {
    let cannot = |why: String| format!("cannot read `{revision}:{path}`: {why}");
    let listed = git(&["ls-tree", "-r", "-l", "-z", revision, "--", &format!("./{path}")]).map_err(cannot)?;
    let (mut files, mut total) = (Vec::new(), Total::new(options.no_size_limit));
    let listed = String::from_utf8_lossy(&listed);
    for (about, name) in listed.split('\0').filter_map(|entry| entry.split_once('\t')) {
        let [mode, _, object, size] = Vec::from_iter(about.split_whitespace())[..] else { continue };
        let whole = Path::new(".").join(name);
        let below = whole.strip_prefix(Path::new(".").join(path)).unwrap_or(&whole);
        if options.excludes(Path::new(path), &whole)
            || below.components().any(|part| matches!(part, Component::Normal(part) if is_hidden(part)))
        {
            continue;
        }
        let is_read = below.as_os_str().is_empty() || is_manifest(below);
        // Git's modes for ordinary files begin with 100. A link is refused if it is named like a manifest or may lead to a folder
        // with manifests. A link to another file, such as a README, is harmless.
        if !mode.starts_with("100") && (is_read || !whole.is_file()) {
            return Err(cannot(format!(
                "`{name}` is a link or a submodule: compare with a `git worktree` instead"
            )));
        }
        if is_read {
            let is_too_large = size.parse().is_ok_and(|bytes: u64| bytes > MAX_BYTES);
            let text = if is_too_large {
                Err(too_large(MAX_BYTES).to_string())
            } else {
                git(&["cat-file", "blob", object])
            };
            let text = text.and_then(|bytes| text::decode(bytes).map_err(|error| error.to_string()));
            let file = InputFile { path: format!("{revision}:{name}").into(), text };
            total.add(&file)?;
            files.push(file);
        }
    }
    if files.is_empty() {
        Err(cannot("the revision has no .yaml, .yml or .json file at this path".into()))
    } else {
        Ok(files)
    }
}

/// Returns whether an argument is no file, but the name of a commit in the current repository.
pub fn lacks_path(argument: &Path) -> bool {
    let name = argument.to_string_lossy();
    !argument.exists()
        && !name.starts_with('-')
        && !name.contains(':')
        && git(&["rev-parse", "--verify", "--quiet", &format!("{name}^{{commit}}")]).is_ok()
}

/// Returns the bytes of a file as a revision has them.
pub fn bytes(revision: &str, path: &str) -> Option<Vec<u8>> {
    git(&["cat-file", "blob", &format!("{revision}:./{path}")]).ok()
}

fn git(arguments: &[&str]) -> Result<Vec<u8>, String> {
    let output =
        Command::new("git").args(arguments).output().map_err(|error| format!("cannot run git: {error}"))?;
    if !output.status.success() {
        let said = String::from_utf8_lossy(&output.stderr);
        return Err(format!(
            "there is no such file, and reading it as REVISION:PATH from Git failed: {}",
            said.trim().trim_start_matches("fatal: ")
        ));
    }
    Ok(output.stdout)
}
