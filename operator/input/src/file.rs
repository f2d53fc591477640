//! Reads the text of one file, within the limits on its size and on that of all input.

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use super::text;

/// The largest file that is read.
pub(super) const MAX_BYTES: u64 = 256 << 20;

/// The most text that is read of all files together, so that no input exhausts memory.
const MAX_TOTAL_BYTES: u64 = 512 << 20;

/// An input file.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct InputFile {
    /// The path to show, `-` for standard input.
    pub path: PathBuf,
    /// The content. Below a folder, it can be the reason why the file or subfolder cannot be read.
    pub text: Result<String, String>,
}

impl InputFile {
    /// Returns the length of the text in bytes.
    pub(super) fn size(&self) -> usize {
        self.text.as_ref().map_or(0, String::len)
    }
}

/// The bytes of manifests that may still be read before the total size limit is reached.
pub(super) struct Total(u64);

impl Total {
    /// Starts with `MAX_TOTAL_BYTES`, or without a limit for `--no-size-limit`.
    pub(super) fn new(is_unlimited: bool) -> Self {
        Self(if is_unlimited { u64::MAX } else { MAX_TOTAL_BYTES })
    }

    /// Subtracts bytes from what may still be read. Returns false, and subtracts nothing, if they would exceed the limit.
    pub(super) fn admits(&mut self, bytes: usize) -> bool {
        self.0.checked_sub(bytes as u64).map(|left| self.0 = left).is_some()
    }

    /// Counts a file. Fails with a message if the files so far exceed the total size limit.
    pub(super) fn add(&mut self, path: &Path, bytes: usize) -> Result<(), String> {
        if self.admits(bytes) {
            return Ok(());
        }
        let (path, limit) = (path.display(), MAX_TOTAL_BYTES >> 20);
        Err(format!(
            "with `{path}`, the input is larger than {limit} MiB: pass only the folders that have manifests, or add --no-size-limit"
        ))
    }
}

/// Reads a file that was found below a folder. Only regular files are read, because a pipe or a device could block.
pub fn read_regular(path: &Path) -> io::Result<String> {
    let metadata = fs::metadata(path)?;
    if !metadata.is_file() {
        return Err(io::Error::other("not a regular file"));
    }
    if metadata.len() > MAX_BYTES {
        return Err(too_large(MAX_BYTES));
    }
    read_into(Vec::with_capacity(metadata.len() as usize), File::open(path)?, MAX_BYTES)
}

pub(super) fn read_limited(from: impl Read) -> io::Result<String> {
    read_at_most(from, MAX_BYTES)
}

/// Reads and decodes a text. Fails if it has more than `limit` bytes.
pub(super) fn read_at_most(from: impl Read, limit: u64) -> io::Result<String> {
    read_into(Vec::new(), from, limit)
}

fn read_into(mut bytes: Vec<u8>, from: impl Read, limit: u64) -> io::Result<String> {
    if from.take(limit + 1).read_to_end(&mut bytes)? as u64 > limit {
        return Err(too_large(limit));
    }
    bytes.shrink_to_fit();
    text::decode(bytes)
}

pub(super) fn too_large(limit: u64) -> io::Error {
    io::Error::other(format!("larger than {} MiB", limit >> 20))
}

/// Returns the message of an I/O error without the error number that Rust appends.
pub fn io_message(error: &io::Error) -> String {
    let text = error.to_string();
    match text.split_once(" (os error") {
        Some((words, _)) => words.to_lowercase(),
        None => text,
    }
}
