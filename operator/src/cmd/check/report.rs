//! What `postern check` has looked at, and what it has found.

use serde::Serialize;

use crate::output::columns::Columns;
use crate::output::{BAD, DIM, GOOD, TITLE, WARN, paint};

/// One thing that was looked at.
#[derive(Debug, Serialize)]
pub struct Check {
    /// What it is, in a word or two.
    pub name: &'static str,
    /// Whether it is as it should be.
    pub result: CheckResult,
    /// What was seen, or why it could not be looked at.
    pub seen: String,
    /// What is wrong with it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub problems: Vec<Problem>,
}

/// Whether something is as it should be.
#[derive(Clone, Copy, Debug, Eq, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum CheckResult {
    Passed,
    Failed,
    /// It works, but may not do what its author expects.
    Warning,
    /// It could not be looked at.
    Skipped,
}

/// Something that is wrong.
#[derive(Clone, Debug, Eq, PartialEq, Serialize)]
pub struct Problem {
    /// The object that it is about.
    pub subject: String,
    /// The fact, then what to do.
    pub message: String,
}

impl Check {
    /// Returns a check that has been made.
    pub fn new(name: &'static str, seen: impl Into<String>, problems: Vec<Problem>) -> Self {
        let result = if problems.is_empty() { CheckResult::Passed } else { CheckResult::Failed };
        Self { name, result, seen: seen.into(), problems }
    }

    /// Returns a check that could not be made.
    pub fn skipped(name: &'static str, why: impl Into<String>) -> Self {
        Self { name, result: CheckResult::Skipped, seen: why.into(), problems: Vec::new() }
    }
}

impl Problem {
    /// Returns a problem of an object.
    pub fn new(subject: impl Into<String>, message: impl Into<String>) -> Self {
        Self { subject: subject.into(), message: message.into() }
    }
}

/// Returns `1 Gateway` or `2 Gateways`.
pub fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

/// Renders a line for each check, and below it one for each problem.
pub fn text(checks: &[Check]) -> String {
    let mut columns = Columns::new(0);
    let title = ["CHECK", "RESULT", "DETAILS"].map(|name| paint(TITLE, name));
    columns.row(title.each_ref().map(String::as_str));
    for Check { name, result, seen, problems } in checks {
        let result = match result {
            CheckResult::Passed => paint(GOOD, "passed"),
            CheckResult::Failed => paint(BAD, "failed"),
            CheckResult::Warning => paint(WARN, "warning"),
            CheckResult::Skipped => paint(DIM, "skipped"),
        };
        columns.row([name, &result, seen]);
        for Problem { subject, message } in problems {
            columns.line(format!("{}: {message}", paint(WARN, subject)));
        }
    }
    columns.render()
}
