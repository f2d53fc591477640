//! AccessPolicies in all commands.

mod changes;
pub mod cluster;
mod evasion;
mod explain;
mod held_back;
mod literal;
mod logins;
mod mistakes;
mod openings;
mod private;
mod recipes;
#[cfg(target_os = "linux")]
mod recovery;
mod reloads;
mod tokens;
mod verdicts;
mod warnings;

use postern_support::run::changed;
use postern_support::transcript::{run, transcript};
use serde_json::Value;

/// Returns the fixture with some of its text replaced.
fn edited(replaced: &[(&str, &str)]) -> String {
    changed("access.yaml", replaced)
}

/// Returns the exit code and the outputs of a command line, and asserts that they have no secret of the fixture.
fn seen(line: &str, input: &str) -> String {
    let seen = transcript(line, &run(line, input));
    assert!(!seen.contains("canary"), "{seen}");
    seen
}

/// Returns what a command line prints with `-o json`, and asserts the same.
fn json(line: &str, input: &str) -> Value {
    let output = run(&format!("{line} -o json"), input);
    assert!(!String::from_utf8_lossy(&output.stdout).contains("canary"), "{output:?}");
    serde_json::from_slice(&output.stdout).unwrap_or_else(|error| panic!("{error}: {output:?}"))
}
