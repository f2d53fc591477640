//! Objects that exist and are left out because they are invalid or unread. References to them must not say that they are missing.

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
    /// A Secret or ConfigMap of a cluster that does not fit into this many bytes, together with the older ones of its namespace.
    OverBudget(usize),
    /// A Secret or ConfigMap of a cluster that the operator has not been able to fetch yet.
    NotFetched,
}

impl fmt::Display for Invalid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::InFile(place) => write!(f, "correct the error at {place}"),
            Self::InCluster => f.write_str("see the operator's log for why it cannot be parsed"),
            Self::OverBudget(bytes) => write!(
                f,
                "the Secrets and ConfigMaps that are referred to in its namespace have more than {bytes} bytes, and only the \
                 oldest are read: refer to fewer, or ask whoever runs Postern to raise `quotas.secretBytes`"
            ),
            Self::NotFetched => {
                f.write_str("the operator keeps trying to fetch it, see its log if this lasts")
            }
        }
    }
}

impl ObjectSet {
    /// Returns why the set does not have an object, as the predicate of a sentence: that it is invalid, or else `otherwise`.
    pub fn why_missing(&self, kind: &'static str, key: &ObjectKey, otherwise: &str) -> String {
        match self.invalid.get(&(kind, key.clone())) {
            None => otherwise.into(),
            Some(why @ Invalid::OverBudget(_)) => format!("is beyond a quota: {why}"),
            Some(why @ Invalid::NotFetched) => format!("has not been read yet: {why}"),
            Some(why) => format!("is invalid: {why}"),
        }
    }
}
