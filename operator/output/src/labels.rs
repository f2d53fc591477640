//! Marks a message as an error or a warning.

use std::fmt::Display;

use super::escape::escape_line;
use super::style::{BAD, WARN, paint};

/// Formats `error: MESSAGE`.
pub fn as_error(message: impl Display) -> String {
    format!("{}: {}", paint(BAD, "error"), escape_line(&message.to_string()))
}

/// Formats `warning: MESSAGE`.
pub fn as_warning(message: impl Display) -> String {
    format!("{}: {}", paint(WARN, "warning"), escape_line(&message.to_string()))
}
