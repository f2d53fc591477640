//! Output conventions: results on standard output, everything else on standard error, color only on
//! terminals.

pub mod columns;
pub mod escape;
pub mod failure;
pub mod notice;
pub mod plugin;
pub mod progress;
pub mod queue;

use std::fmt::Display;
use std::io::{self, Write};

use clap::ValueEnum;
use clap::builder::styling::{AnsiColor, Style};
use serde::Serialize;

use crate::escape::{escape_line, escape_text};
use crate::failure::Failure;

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

/// The output format.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq, ValueEnum)]
#[expect(missing_docs, reason = "clap would list each documented format on a line of its own")]
pub enum Format {
    #[default]
    Text,
    Json,
    Yaml,
}

/// Wraps text in the escape codes of a style; `anstream` strips them where color is not supported.
pub fn paint(style: Style, text: impl Display) -> String {
    format!("{style}{text}{style:#}")
}

/// Writes text to standard output and flushes it.
pub fn stdout(text: &str) -> Result<(), Failure> {
    let mut out = anstream::stdout().lock();
    out.write_all(text.as_bytes()).and_then(|()| out.flush()).map_err(Failure::Output)
}

/// Prints a result in the requested format: `text` for people, `value` for programs.
pub fn print<T: Serialize>(
    format: Format,
    value: impl FnOnce() -> T,
    text: impl FnOnce() -> String,
) -> Result<(), Failure> {
    match format {
        Format::Text => stdout(&escape_text(&text())),
        Format::Json => {
            let json = serde_json::to_string_pretty(&value()).map_err(|e| Failure::Output(e.into()))?;
            stdout(&(json + "\n"))
        }
        Format::Yaml => {
            let yaml = serde_saphyr::to_string(&value()).map_err(|e| Failure::Output(io::Error::other(e)))?;
            stdout(&yaml)
        }
    }
}

/// Formats `error: MESSAGE`.
pub fn as_error(message: impl Display) -> String {
    format!("{}: {}", paint(BAD, "error"), escape_line(&message.to_string()))
}

/// Formats `warning: MESSAGE`.
pub fn as_warning(message: impl Display) -> String {
    format!("{}: {}", paint(WARN, "warning"), escape_line(&message.to_string()))
}

/// Writes an empty line and `hint: MESSAGE` to standard error.
pub fn hint(message: &str) {
    stderr(&format!("\n{}: {message}", paint(TITLE, "hint")));
}

/// Writes a line to standard error. A failure to do so cannot be reported anywhere.
pub fn stderr(line: &str) {
    let _ = queue::Stderr.write_all((escape_text(line) + "\n").as_bytes());
}
