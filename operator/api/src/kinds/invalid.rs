//! Objects that exist, but that Postern does not use because they are invalid or could not be read. A message about a reference
//! to such an object must not say that the object does not exist.

use std::fmt;

use postern_config::ObjectKey;

use super::{Kind, ObjectSet};

/// Where the error of an invalid object can be found. It is displayed as advice, which ends a message.
#[derive(Clone, Debug, Eq, PartialEq)]
pub enum Invalid {
    /// The object is in a file. This is the position of its first error, as `FILE:LINE`.
    InFile(String),
    /// The object is in a cluster, and cannot be parsed.
    InCluster,
    /// A Secret or ConfigMap of a cluster that does not fit into this many bytes, together with the older ones of its namespace.
    OverBudget(usize),
    /// Like `OverBudget`, but all namespaces share one total, so the limit depends on what the other namespaces use.
    OverShare,
    /// A Secret or ConfigMap of a cluster that the operator has not been able to fetch yet.
    NotFetched,
}

impl fmt::Display for Invalid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::InFile(place) => write!(f, "correct the error at {place}"),
            Self::InCluster => f.write_str("it cannot be parsed: see the operator's log for the reason"),
            Self::OverBudget(bytes) => write!(
                f,
                "the referenced Secrets and ConfigMaps in its namespace total more than {bytes} bytes, so only the oldest \
                 are read: reference fewer, or ask the Postern administrator to raise the chart value `quotas.secretBytes`"
            ),
            Self::OverShare => f.write_str(
                "the referenced Secrets and ConfigMaps in its namespace exceed their share of the operator's memory, so only the \
                 oldest are read: reference fewer, or ask the Postern administrator to raise the chart values \
                 `quotas.secretBytes` and `quotas.totalSecretBytes`",
            ),
            Self::NotFetched => f.write_str(
                "the operator is still trying to fetch it; check the operator's log if this persists",
            ),
        }
    }
}

impl ObjectSet {
    /// Returns whether there is no Gateway of this name, not even an invalid one.
    pub fn lacks_gateway(&self, key: &ObjectKey) -> bool {
        !self.gateways.contains_key(key) && !self.invalid.contains_key(&(Kind::Gateway, key.clone()))
    }

    /// Returns the words that follow an unusable object's name in a message, such as `is invalid: ...`. Returns `otherwise` if
    /// the object is not recorded as invalid.
    pub fn why_missing(&self, kind: Kind, key: &ObjectKey, otherwise: &str) -> String {
        match self.invalid.get(&(kind, key.clone())) {
            None => otherwise.into(),
            Some(why @ (Invalid::OverBudget(_) | Invalid::OverShare)) => format!("exceeds a quota: {why}"),
            Some(why @ Invalid::NotFetched) => format!("has not been read yet: {why}"),
            Some(why) => format!("is invalid: {why}"),
        }
    }
}
