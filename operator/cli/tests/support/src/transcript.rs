//! Runs of the binary as text: the command, the exit code, and both outputs.

use std::io::{Read, Write};
use std::process::{Command, Output, Stdio};
use std::thread::JoinHandle;

use crate::run::{postern, wait};

/// Runs the binary with a line of arguments, split at spaces outside of quotes, and `input` on standard
/// input.
pub fn run(line: &str, input: &str) -> Output {
    let mut command = postern();
    command.args(words(line));
    finish(command, input)
}

/// Runs a command to its end with `input` on standard input.
pub fn finish(mut command: Command, input: &str) -> Output {
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().expect("the binary starts");
    let mut stdin = child.stdin.take().expect("piped");
    // A command that does not read its input closes the pipe.
    let _ = stdin.write_all(input.as_bytes());
    drop(stdin);
    let output = [read(child.stdout.take().expect("piped")), read(child.stderr.take().expect("piped"))];
    let status = wait(&mut child);
    let [stdout, stderr] = output.map(|reading| reading.join().expect("no panic"));
    Output { status, stdout, stderr }
}

fn read(mut from: impl Read + Send + 'static) -> JoinHandle<Vec<u8>> {
    std::thread::spawn(move || {
        let mut bytes = Vec::new();
        from.read_to_end(&mut bytes).expect("readable");
        bytes
    })
}

/// Formats a run: the command, the exit code, and both outputs.
pub fn transcript(line: &str, output: &Output) -> String {
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    let code = output.status.code().map_or("signal".into(), |code| code.to_string());
    format!(
        "$ postern {line}\nexit code: {code}\n----- stdout -----\n{}----- stderr -----\n{}",
        text(&output.stdout),
        text(&output.stderr)
    )
}

/// Splits a command line at spaces outside of single quotes.
pub fn words(line: &str) -> Vec<String> {
    let mut words = Vec::new();
    for (index, part) in line.split('\'').enumerate() {
        match index % 2 {
            0 => words.extend(part.split_whitespace().map(str::to_owned)),
            _ => words.push(part.to_owned()),
        }
    }
    words
}
