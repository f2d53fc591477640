//! Objects that exist and are left out because they are invalid. References to them must not say that they are missing.

use std::fmt;

use postern_config::ObjectKey;

use super::ObjectSet;

/// Where the error of an invalid object can be found. It is displayed as advice, which ends a message.
#[derive(Clone, Debug, Eq, PartialEq)]
pub enum Invalid {
    /// The object is in a file. This is the place of its first error, as `FILE:LINE`.
    InFile(String),
    /// The object is in a cluster, and cannot be parsed.
    InCluster,
}

impl fmt::Display for Invalid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::InFile(place) => write!(f, "correct the error at {place}"),
            Self::InCluster => f.write_str("see the operator's log for why it cannot be parsed"),
        }
    }
}

impl ObjectSet {
    /// Returns why the set does not have an object, as the predicate of a sentence: that it is invalid, or else `otherwise`.
    pub fn why_missing(&self, kind: &'static str, key: &ObjectKey, otherwise: &str) -> String {
        let invalid = self.invalid.get(&(kind, key.clone()));
        invalid.map_or_else(|| otherwise.into(), |invalid| format!("is invalid: {invalid}"))
    }
}
