//! Remembers the rejected documents that may be Gateways, so that no Gateway with default settings is supplied in their place.

use postern_config::ObjectKey;

use super::{Invalid, ObjectSet};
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
    fn error_of(&self, gateway: &ObjectKey) -> Option<&Invalid> {
        let has_name = match &self.name {
            PossibleName::Exactly(name) => *name == gateway.name,
            PossibleName::Among(words) => words.has_exactly(&gateway.name),
            PossibleName::Any => true,
        };
        let has_namespace = self.namespace.as_ref().is_none_or(|namespace| *namespace == gateway.namespace);
        (has_name && has_namespace).then_some(&self.error)
    }
}

impl ObjectSet {
    /// Returns whether no document, valid or not, can be this Gateway. If a rejected one can, the Gateway is recorded as invalid, so
    /// that references to it name the error.
    pub fn confirm_missing_gateway(&mut self, key: &ObjectKey) -> bool {
        let name = ("Gateway", key.clone());
        if self.gateways.contains_key(key) || self.invalid.contains_key(&name) {
            return false;
        }
        let Some(error) = self.possible_gateways.iter().find_map(|document| document.error_of(key)) else {
            return true;
        };
        self.invalid.insert(name, error.clone());
        false
    }
}
