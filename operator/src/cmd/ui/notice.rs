//! The messages of the command line, in the form that the page shows.

use serde::Serialize;

use crate::output::failure::Failure;

/// How much a message matters.
#[derive(Clone, Copy, Debug, Eq, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Severity {
    /// Something does not work.
    Error,
    /// Something may not work as intended.
    Warning,
    /// Nothing is wrong.
    Note,
}

/// A message that is not a condition of an object.
#[derive(Clone, Debug, Eq, PartialEq, Serialize)]
pub struct Notice {
    /// How much it matters.
    pub severity: Severity,
    /// What has happened, without a full stop.
    pub fact: String,
    /// What to do.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hint: Option<String>,
}

impl Notice {
    /// Creates a warning without a hint.
    pub fn warning(fact: impl Into<String>) -> Self {
        Self { severity: Severity::Warning, fact: fact.into(), hint: None }
    }

    /// Converts a line that a command would print on standard error.
    pub fn of_line(line: &str) -> Self {
        let line = anstream::adapter::strip_str(line).to_string();
        let (severity, rest) = match line.split_once(": ") {
            Some(("error", rest)) => (Severity::Error, rest),
            Some(("warning", rest)) => (Severity::Warning, rest),
            _ => (Severity::Note, line.as_str()),
        };
        let (fact, hint) = rest.split_once("\n  hint: ").unzip();
        Self { severity, fact: fact.unwrap_or(rest).into(), hint: hint.map(Into::into) }
    }
}

/// What reading and translating one version have reported.
#[derive(Default)]
pub struct Reports {
    /// All messages.
    pub notices: Vec<Notice>,
    /// Those about files that are not shown as they are now.
    pub outdated: Vec<Notice>,
}

impl Reports {
    /// Converts the lines that a command would print on standard error, and the `outdated` of loaded files.
    pub fn new(lines: &[String], outdated: &[String]) -> Self {
        Self {
            notices: lines.iter().map(|line| Notice::of_line(line)).collect(),
            outdated: outdated.iter().map(Notice::warning).collect(),
        }
    }

    /// Adds what makes the older version incomplete, because a missing object looks like a change. Its warnings do not matter.
    pub fn add_older(&mut self, older: Self) {
        let mark =
            |notice: Notice| Notice { fact: format!("in the older version: {}", notice.fact), ..notice };
        let matters = |notice: &Notice| notice.severity == Severity::Error || older.outdated.contains(notice);
        self.notices.extend(older.notices.into_iter().filter(matters).map(mark));
        self.outdated.extend(older.outdated.into_iter().map(mark));
    }
}

impl From<Failure> for Notice {
    fn from(failure: Failure) -> Self {
        let (fact, hint) = failure.into_parts();
        Self { severity: Severity::Error, fact, hint }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::output::{self, TITLE, paint};

    #[test]
    fn line_keeps_its_severity_and_its_hint_and_loses_its_colors() {
        let line = format!("{}\n  {}: rename it", output::as_error("a.yaml:1: wrong"), paint(TITLE, "hint"));
        let expected = Notice {
            severity: Severity::Error,
            fact: "a.yaml:1: wrong".into(),
            hint: Some("rename it".into()),
        };
        assert_eq!(Notice::of_line(&line), expected);
        assert_eq!(Notice::of_line(&output::as_warning("odd: very")), Notice::warning("odd: very"));
        assert_eq!(Notice::of_line("generated: one").severity, Severity::Note);
    }
}
