//! What `postern check` has looked at, and what it has found.

use postern_output::columns::Columns;
use postern_output::{BAD, DIM, GOOD, TITLE, WARN, paint};
use serde::Serialize;

/// The result of one check.
#[derive(Debug, Serialize)]
pub struct Check {
    /// What was checked, in a word or two.
    pub name: &'static str,
    /// Whether the check has passed.
    pub result: CheckResult,
    /// What the check has seen, or why it was skipped.
    pub seen: String,
    /// The problems that the check has found.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub problems: Vec<Problem>,
}

/// The outcome of a check.
#[derive(Clone, Copy, Debug, Eq, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum CheckResult {
    Passed,
    Failed,
    /// The configuration works, but may not do what its author expects.
    Warning,
    /// The check could not be made.
    Skipped,
}

/// Something that is wrong.
#[derive(Clone, Debug, Eq, PartialEq, Serialize)]
pub struct Problem {
    /// The object that the problem is about.
    pub subject: String,
    /// What is wrong, followed by what to do.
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
