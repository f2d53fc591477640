//! The colors of text on terminals.

use std::fmt::Display;

use clap::builder::styling::{AnsiColor, Style};

/// Errors and unhealthy conditions.
pub const BAD: Style = AnsiColor::Red.on_default().bold();

/// Warnings.
pub const WARN: Style = AnsiColor::Yellow.on_default().bold();

/// Healthy conditions.
pub const GOOD: Style = AnsiColor::Green.on_default();

/// Titles and hints.
pub const TITLE: Style = Style::new().bold();

/// Secondary text.
pub const DIM: Style = Style::new().dimmed();

/// Wraps text in the escape codes of a style; `anstream` strips them where color is not supported.
pub fn paint(style: Style, text: impl Display) -> String {
    format!("{style}{text}{style:#}")
}
