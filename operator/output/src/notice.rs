//! Messages that do not end a command. Commands print them, or show them on the page of `postern ui`.

use std::fmt::{self, Display};

use serde::Serialize;

use super::escape::escape_line;
use super::failure::Failure;
use super::{TITLE, as_error, as_warning, paint, stderr};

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
    /// How much the message matters.
    pub severity: Severity,
    /// What has happened, without a full stop.
    pub fact: String,
    /// What to do.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hint: Option<String>,
}

impl Notice {
    /// Creates a note. Control characters are escaped.
    pub fn note(fact: impl Display) -> Self {
        Self { severity: Severity::Note, fact: escape_line(&fact.to_string()), hint: None }
    }

    /// Creates a warning.
    pub fn warning(fact: impl Display) -> Self {
        Self { severity: Severity::Warning, ..Self::note(fact) }
    }

    /// Creates an error.
    pub fn error(fact: impl Display) -> Self {
        Self { severity: Severity::Error, ..Self::note(fact) }
    }

    /// Adds a hint on what to do.
    pub fn hint(self, hint: impl Display) -> Self {
        Self { hint: Some(hint.to_string()), ..self }
    }

    /// Writes the message to standard error.
    pub fn print(&self) {
        stderr(&self.to_string());
    }
}

impl Display for Notice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.severity {
            Severity::Error => f.write_str(&as_error(&self.fact))?,
            Severity::Warning => f.write_str(&as_warning(&self.fact))?,
            Severity::Note => f.write_str(&self.fact)?,
        }
        self.hint.iter().try_for_each(|hint| write!(f, "\n  {}: {hint}", paint(TITLE, "hint")))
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
    use serde_json::json;

    use super::*;

    #[test]
    fn line_keeps_its_severity_and_its_hint_and_loses_its_colors() {
        let error = Notice::error("a.yaml:1: wrong").hint("rename it");
        let line = format!("{}\n  {}: rename it", as_error("a.yaml:1: wrong"), paint(TITLE, "hint"));
        assert_eq!(error.to_string(), line);
        assert_eq!(
            json!(error),
            json!({ "severity": "error", "fact": "a.yaml:1: wrong", "hint": "rename it" })
        );
        assert_eq!(Notice::warning("odd:\nvery").to_string(), as_warning("odd:\nvery"));
        assert_eq!(Notice::note("generated: one").to_string(), "generated: one");
    }
}
