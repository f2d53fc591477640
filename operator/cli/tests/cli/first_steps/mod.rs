//! What a new user tries first: the example, the habits of kubectl and curl, and the mistakes that follow from them.

mod init;
mod messages;
mod own_apps;
mod serve;
mod state;
mod status;
mod usage;

use postern_support::transcript::{run, transcript};

/// Asserts the exit code of a command line, and that its output contains a text. Returns the transcript.
#[track_caller]
fn says(line: &str, code: i32, text: &str) -> String {
    let output = run(line, "");
    // Without the command line, which could contain the text.
    let seen = transcript("", &output);
    assert!(
        output.status.code() == Some(code) && seen.contains(text),
        "`{line}`: expected `{text}` in\n{seen}"
    );
    seen
}

/// Asserts that two command lines have the same, non-empty result.
#[track_caller]
fn is_same(line: &str, known: &str) {
    let expected = run(known, "");
    assert!(!expected.stdout.is_empty(), "`{known}`: {expected:?}");
    assert_eq!(run(line, ""), expected, "`{line}` and `{known}`");
}
