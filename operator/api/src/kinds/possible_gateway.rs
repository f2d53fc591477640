//! Remembers the rejected documents that may be Gateways, so that no Gateway with default settings is supplied in their place.

use postern_config::ObjectKey;

use super::Invalid;
use crate::words::Words;

/// A rejected document that may be a Gateway.
#[derive(Clone, Debug)]
pub struct PossibleGateway {
    /// `None` stands for any namespace.
    pub(crate) namespace: Option<String>,
    pub(crate) name: PossibleName,
    pub(crate) error: Invalid,
}

#[derive(Clone, Debug)]
pub(crate) enum PossibleName {
    Exactly(String),
    Among(Words),
    Any,
}

impl PossibleGateway {
    /// Returns the document's error, if it may have been meant as this Gateway.
    pub fn error_of(&self, gateway: &ObjectKey) -> Option<&Invalid> {
        let has_name = match &self.name {
            PossibleName::Exactly(name) => *name == gateway.name,
            PossibleName::Among(words) => words.has_exactly(&gateway.name),
            PossibleName::Any => true,
        };
        let has_namespace = self.namespace.as_ref().is_none_or(|namespace| *namespace == gateway.namespace);
        (has_name && has_namespace).then_some(&self.error)
    }
}
