//! Remembers the rejected documents that may be Gateways, so that no Gateway with default settings is supplied in their place.

use postern_config::ObjectKey;

use super::{Unread, Words};
use crate::kinds::{Invalid, Role};

/// A rejected document that may be a Gateway.
#[derive(Clone, Debug)]
pub struct PossibleGateway {
    /// `None` stands for any namespace.
    namespace: Option<String>,
    name: PossibleName,
    error: Invalid,
}

#[derive(Clone, Debug)]
enum PossibleName {
    Exactly(String),
    Among(Words),
    Any,
}

impl PossibleGateway {
    /// Returns `None` for a document of another kind.
    pub(crate) fn of(unread: &Unread, error: Invalid) -> Option<Self> {
        let words = &unread.words;
        let name = match unread.kind {
            Some(kind) if kind.role == Role::Gateway => {
                unread.name().map_or(PossibleName::Any, |name| PossibleName::Exactly(name.into()))
            }
            None if words.has_any(&["gatewayClassName"]) => PossibleName::Among(words.clone()),
            _ => return None,
        };
        Some(Self { namespace: unread.namespace().map(Into::into), name, error })
    }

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
