//! What a release has promised keeps working: its names still exist, and what its users stored still loads.
//!
//! Each release has a folder beside this file. Never edit or delete what is in it.

mod stored;
mod surface;

use std::path::{Path, PathBuf};
use std::process::Output;

use postern_support::run::postern;
use postern_support::transcript::finish;

/// The folder of the first release, from the root of the repository.
const FIRST_RELEASE: &str = "operator/tests/repository/released/0.1.0";

/// Returns the path of a file of the first release, from the folder in which tests run.
fn record(file: &str) -> PathBuf {
    Path::new(crate::files::ROOT).join(FIRST_RELEASE).join(file)
}

/// Runs a command line among the files of the first release, with `input` on standard input.
fn run(line: &str, input: &str) -> Output {
    let mut command = postern();
    command.current_dir(record("")).args(line.split_whitespace());
    finish(command, input)
}
