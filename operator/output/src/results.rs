//! Writes results to standard output, as text, JSON or YAML.

use std::io::{self, Write};

use clap::ValueEnum;
use serde::Serialize;

use super::escape::escape_text;
use super::failure::Failure;

/// The output format.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq, ValueEnum)]
#[expect(missing_docs, reason = "clap would list each documented format on a line of its own")]
pub enum Format {
    #[default]
    Text,
    Json,
    Yaml,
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
