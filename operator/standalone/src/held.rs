//! The errors that block a reload, as logs, metrics and the admin pages name them.

use serde::Serialize;

/// A file or an object with an error that blocks a reload.
#[derive(Clone, Debug, Eq, PartialEq, Serialize)]
pub struct Held {
    /// The kind of the object, or `File`.
    pub kind: &'static str,
    /// `NAMESPACE/NAME`, or the path.
    pub name: String,
    /// A sentence with the name and the error.
    pub message: String,
}

impl Held {
    pub(crate) const FILE: &str = "File";

    /// Describes a file whose error blocks a reload.
    pub fn file(name: impl ToString, message: String) -> Self {
        Self { kind: Self::FILE, name: name.to_string(), message }
    }
}
