//! Reads manifests as a revision of the current Git repository has them.

use std::io::Write;
use std::path::{Component, Path, PathBuf};
use std::process::{Command, Stdio};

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
    let (mut blobs, mut total) = (Vec::new(), Total::new(options.no_size_limit));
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
            let path = PathBuf::from(format!("{revision}:{name}"));
            let size =
                size.parse().map_err(|_| cannot(format!("the repository lacks the content of `{name}`")))?;
            let blob = Blob { path, object, size };
            total.add(&blob.path, if blob.is_too_large() { 0 } else { size })?;
            blobs.push(blob);
        }
    }
    if blobs.is_empty() {
        return Err(cannot("the revision has no .yaml, .yml or .json file at this path".into()));
    }
    contents(blobs).map_err(cannot)
}

/// A file of a revision.
struct Blob<'a> {
    path: PathBuf,
    object: &'a str,
    size: usize,
}

impl Blob<'_> {
    fn is_too_large(&self) -> bool {
        self.size as u64 > MAX_BYTES
    }
}

/// Reads all files with one process, since starting one takes ten times as long as loading a file.
fn contents(blobs: Vec<Blob<'_>>) -> Result<Vec<InputFile>, String> {
    let wanted = blobs.iter().filter(|it| !it.is_too_large()).flat_map(|it| [it.object, "\n"]);
    let output = git_with(&["cat-file", "--batch", "--buffer"], &String::from_iter(wanted))?;
    let mut rest = output.as_slice();
    let file = |blob: Blob<'_>| {
        let text = if blob.is_too_large() {
            Err(too_large(MAX_BYTES))
        } else {
            let header = format!("{} blob {}\n", blob.object, blob.size);
            let parts =
                rest.strip_prefix(header.as_bytes()).and_then(|it| it.split_at_checked(blob.size + 1));
            let (content, after) =
                parts.ok_or_else(|| format!("Git cannot read `{}`", blob.path.display()))?;
            rest = after;
            text::decode(content[..blob.size].to_vec())
        };
        Ok(InputFile { path: blob.path, text: text.map_err(|error| error.to_string()) })
    };
    blobs.into_iter().map(file).collect()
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
    git_with(arguments, "")
}

fn git_with(arguments: &[&str], input: &str) -> Result<Vec<u8>, String> {
    let mut command = Command::new("git");
    command.args(arguments).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let output = command.spawn().and_then(|mut child| {
        let mut stdin = child.stdin.take().expect("piped");
        std::thread::scope(|scope| {
            // Git stops reading while its output is not read. If it exits early, its status says why.
            scope.spawn(move || stdin.write_all(input.as_bytes()));
            child.wait_with_output()
        })
    });
    let output = output.map_err(|error| format!("cannot run git: {error}"))?;
    if !output.status.success() {
        let said = String::from_utf8_lossy(&output.stderr);
        return Err(format!(
            "there is no such file, and reading it as REVISION:PATH from Git failed: {}",
            said.trim().trim_start_matches("fatal: ")
        ));
    }
    Ok(output.stdout)
}
