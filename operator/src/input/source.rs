//! Reads input files.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use clap::Args;

use super::folder::{Folder, parent};
use super::{revision, test_files};
use crate::output::failure::{Failure, Message};

/// The largest text that is read, so that no file exhausts memory.
pub(super) const MAX_BYTES: u64 = 256 << 20;

/// The `-f` option that every command on files has.
#[derive(Args, Clone, Debug)]
pub struct Files {
    /// Manifests to read: a file, a folder (searched recursively for .yaml, .yml and .json), REVISION:PATH in the current Git
    /// repository, or `-` for standard input. Repeat -f for more
    #[arg(short = 'f', long = "filename", value_name = "FILE", required = true)]
    pub filename: Vec<PathBuf>,
}

/// A path of the command line, with the files that it stands for.
#[derive(Clone, Debug)]
pub struct Argument {
    /// The path.
    pub path: PathBuf,
    /// Whether it is read only once: standard input, another stream, or a revision.
    pub is_stream: bool,
    /// The file itself, or all manifests below a folder in the order of their names.
    pub files: Vec<InputFile>,
}

/// An input file.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct InputFile {
    /// The path to show, `-` for standard input.
    pub path: PathBuf,
    /// The content. Below a folder, it can be the reason why the file or subfolder cannot be read.
    pub text: Result<String, String>,
}

impl Files {
    /// Reads all files except those of tests. Fails if a path of the command line cannot be read or has no manifests, and if
    /// standard input is given twice.
    pub fn read(&self) -> Result<Vec<Argument>, Failure> {
        if self.filename.iter().filter(|path| is_stdin(path)).count() > 1 {
            return Err(Failure::Usage(Message::new("`-f -` can be given only once")));
        }
        let argument = |path: &PathBuf| {
            refuse_url(path)?;
            let (is_stream, files) = match revision::split(path) {
                Some((revision, path)) => (true, revision::read(revision, path)),
                None => (is_stream(path), read(path)),
            };
            let files = files.and_then(|files| test_files::skip(path, files));
            let files = files.map_err(|error| Failure::Unreadable(Message::new(error)))?;
            Ok(Argument { path: path.clone(), is_stream, files })
        };
        self.filename.iter().map(argument).collect()
    }

    /// Returns the folders in which a change can matter.
    ///
    /// A file is watched through its folder: editors and mounts replace files by renaming, which a watch on the file itself
    /// would not survive. The target of a symbolic link can change in place, so its folder matters as well.
    pub fn folders(&self) -> BTreeSet<PathBuf> {
        let mut folders = BTreeSet::new();
        for path in self.filename.iter().filter(|path| !is_stream(path) && revision::split(path).is_none()) {
            match Folder::list(path) {
                Ok(folder) => folders.extend(folder.folders),
                Err(_) => {
                    let target = path.canonicalize().ok();
                    folders.extend(
                        [Some(parent(path)), target.map(|target| parent(&target))].into_iter().flatten(),
                    );
                }
            }
        }
        folders
    }
}

/// Fails if an argument is a URL. The message does not repeat it, because a URL can contain a password or a token.
pub fn refuse_url(path: &Path) -> Result<(), Failure> {
    let text = path.to_string_lossy();
    let scheme = text.split_once("://").map(|(scheme, _)| scheme);
    if scheme.is_none_or(|scheme| !scheme.chars().all(char::is_alphanumeric)) || path.exists() {
        return Ok(());
    }
    let hint = format!(
        "download it and use `-` in place of the URL, as in `curl -fsSL URL | {} status -f -`",
        crate::plugin::program()
    );
    Err(Failure::Unreadable(Message::new("cannot read a URL: Postern does not download files").hint(hint)))
}

/// Reads a path of the command line: a file, standard input, or all manifests below a folder.
///
/// Fails with a message if the path itself cannot be read, or if the folder has no manifests.
pub fn read(path: &Path) -> Result<Vec<InputFile>, String> {
    let unreadable = |error: io::Error| format!("cannot read `{}`: {}", path.display(), io_message(&error));
    if !path.is_dir() {
        let text =
            if is_stdin(path) { read_limited(io::stdin()) } else { File::open(path).and_then(read_limited) };
        return Ok(vec![InputFile { path: path.to_owned(), text: Ok(text.map_err(unreadable)?) }]);
    }
    let Folder { manifests, unreadable: folders, .. } = Folder::list(path).map_err(unreadable)?;
    if manifests.is_empty() && folders.is_empty() {
        return Err(format!("no .yaml, .yml or .json file in `{}`", path.display()));
    }
    let file =
        |path: PathBuf| InputFile { text: read_regular(&path).map_err(|error| io_message(&error)), path };
    let folders = folders.into_iter().map(|(path, reason)| InputFile { path, text: Err(reason) });
    Ok(manifests.into_iter().map(file).chain(folders).collect())
}

/// Reads a file that nobody named: a pipe or device among manifests must not block.
fn read_regular(path: &Path) -> io::Result<String> {
    let metadata = fs::metadata(path)?;
    if !metadata.is_file() {
        return Err(io::Error::other("not a regular file"));
    }
    if metadata.len() > MAX_BYTES {
        return Err(too_large());
    }
    File::open(path).and_then(read_limited)
}

fn read_limited(from: impl Read) -> io::Result<String> {
    let mut bytes = Vec::new();
    if from.take(MAX_BYTES + 1).read_to_end(&mut bytes)? as u64 > MAX_BYTES {
        return Err(too_large());
    }
    String::from_utf8(bytes).map_err(|_| io::Error::other("not UTF-8 text"))
}

pub(super) fn too_large() -> io::Error {
    io::Error::other(format!("larger than {} MiB", MAX_BYTES >> 20))
}

fn is_stdin(path: &Path) -> bool {
    path == Path::new("-")
}

/// Returns whether the path is standard input, a pipe (such as that of `<(command)`) or a device.
fn is_stream(path: &Path) -> bool {
    is_stdin(path) || fs::metadata(path).is_ok_and(|metadata| !metadata.is_file() && !metadata.is_dir())
}

/// Returns the message of an I/O error without the error number that Rust appends.
pub fn io_message(error: &io::Error) -> String {
    let text = error.to_string();
    match text.split_once(" (os error") {
        Some((words, _)) => words.to_lowercase(),
        None => text,
    }
}
