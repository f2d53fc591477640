//! Writes lines to standard error.

use std::io::Write;

use super::escape::escape_text;
use super::queue;
use super::style::{TITLE, paint};

/// Writes an empty line and `hint: MESSAGE` to standard error.
pub fn hint(message: &str) {
    stderr(&format!("\n{}: {message}", paint(TITLE, "hint")));
}

/// Writes a line to standard error. A failure to do so cannot be reported anywhere.
pub fn stderr(line: &str) {
    let _ = queue::Stderr.write_all((escape_text(line) + "\n").as_bytes());
}
