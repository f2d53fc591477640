//! Objects of kinds that are not in the table, such as the policies of other implementations.

use std::sync::Arc;

use postern_config::{ObjectKey, SharedMap};
use serde_json::Value;

use super::Origin;

/// Such objects by [`Foreign::name`], so that those of a namespace follow each other.
pub type ForeignObjects = SharedMap<(ObjectKey, String), Arc<Foreign>>;

/// An object that may configure another implementation of the Gateway API. It is not validated.
#[derive(Clone, Debug, PartialEq)]
pub struct Foreign {
    /// The API group.
    pub group: String,
    /// As in `kind:`
    pub kind: String,
    /// Its namespace and name.
    pub key: ObjectKey,
    /// Its place, if it is in a file.
    pub origin: Option<Origin>,
    /// The whole object.
    pub value: Value,
    /// The first part of its text that `value` does not represent, such as a key that is there twice.
    pub flaw: Option<String>,
}

impl Foreign {
    /// Returns what identifies an object.
    pub fn name_of(group: &str, kind: &str, key: ObjectKey) -> (ObjectKey, String) {
        (key, format!("{kind}.{group}"))
    }

    /// Returns what identifies this object.
    pub fn name(&self) -> (ObjectKey, String) {
        Self::name_of(&self.group, &self.kind, self.key.clone())
    }

    /// Returns it as an entry of [`ForeignObjects`].
    pub fn into_entry(self) -> ((ObjectKey, String), Arc<Self>) {
        (self.name(), Arc::new(self))
    }
}
