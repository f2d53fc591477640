//! Compares what Credential filters send, without showing a value or a hash of it.

use postern_config::{Credential, Filter};

use crate::input::UNREAD_VALUE;

/// The Credential filters of a rule, in order. Two lists are equal unless a secret value is known to differ. The header names and
/// origins of the filters are ignored here, since they are compared with the rule's other settings.
#[derive(Clone, Debug, Default, Eq)]
pub struct Credentials(Vec<Credential>);

impl Credentials {
    /// Collects the Credential filters among `filters`.
    pub fn new<'f>(filters: impl Iterator<Item = &'f Filter>) -> Self {
        let credentials = filters.filter_map(|filter| match filter {
            Filter::Credential(credential) => Some(credential.clone()),
            _ => None,
        });
        Self(credentials.collect())
    }

    /// Returns whether the rule has no Credential filter.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Describes each header that has another value in `other`, as far as both Secrets were read.
    pub fn changes(&self, other: &Self) -> impl Iterator<Item = String> {
        self.0.iter().zip(&other.0).filter_map(|(own, other)| {
            let is_known = [own, other].iter().all(|side| !side.value.expose().ends_with(UNREAD_VALUE));
            (is_known && own.header == other.header && own.value != other.value)
                .then(|| format!("a new value in header {}", own.header.as_str()))
        })
    }
}

impl PartialEq for Credentials {
    fn eq(&self, other: &Self) -> bool {
        self.changes(other).next().is_none()
    }
}
