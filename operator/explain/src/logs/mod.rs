//! Reads the access logs of Postern and of other proxies.
//!
//! A [`Reader`] cuts a file into lines, and a [`Parser`] finds the format of each. A format only says where each `Field` is.

mod archive;
mod escapes;
mod fields;
pub mod fuzz;
mod keyed;
mod pairs;
mod parser;
mod reader;
mod template;
mod values;
mod wrappers;

pub use postern_dataplane::dry_run::replay::{Line, Logged, Proxy, Record, Text, Unreadable};

pub use self::parser::Parser;
pub use self::reader::Reader;
pub use self::template::FormatError;

/// The longest line that is read, in bytes.
pub const MAX_LINE: usize = 256 * 1024;
