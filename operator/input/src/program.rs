//! Runs a program of the user that prints manifests.

use std::io::{self, Read};
use std::process::{Child, Command, Stdio};

use super::file::read_limited;

/// How much of an error message of the program is kept.
const MESSAGE_BYTES: u64 = 8 << 10;

/// Runs a program to its end. Returns `None` if it is not installed.
pub fn output(command: &mut Command) -> Option<io::Result<String>> {
    match command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn() {
        Err(error) if error.kind() == io::ErrorKind::NotFound => None,
        started => Some(started.and_then(finish)),
    }
}

/// Returns the output of a program, or what it says about its failure.
fn finish(mut child: Child) -> io::Result<String> {
    let (stdout, mut stderr) = (child.stdout.take().expect("piped"), child.stderr.take().expect("piped"));
    let said = std::thread::spawn(move || {
        let mut said = Vec::new();
        let _ = (&mut stderr).take(MESSAGE_BYTES).read_to_end(&mut said);
        let _ = io::copy(&mut stderr, &mut io::sink());
        said
    });
    let text = read_limited(stdout);
    if text.is_err() {
        let _ = child.kill();
    }
    let (status, text) = (child.wait()?, text?);
    if status.success() {
        return Ok(text);
    }
    let said = said.join().unwrap_or_default();
    let said = Vec::from_iter(String::from_utf8_lossy(&said).split_whitespace().map(String::from)).join(" ");
    Err(io::Error::other(if said.is_empty() { status.to_string() } else { said }))
}
