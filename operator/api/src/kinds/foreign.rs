//! Objects of kinds that are not in Postern's table of kinds, such as the policies of other implementations.

use std::sync::Arc;

use postern_config::{ObjectKey, SharedMap};
use serde_json::Value;

use super::Origin;

/// The objects of other implementations by [`Foreign::name`], so that the objects of one namespace are adjacent.
pub type ForeignObjects = SharedMap<(ObjectKey, String), Arc<Foreign>>;

/// An object that may configure another implementation of the Gateway API. It is not validated.
#[derive(Clone, Debug, PartialEq)]
pub struct Foreign {
    /// The API group.
    pub group: String,
    /// The object's kind, as in `kind:` of its manifest.
    pub kind: String,
    /// The object's namespace and name.
    pub key: ObjectKey,
    /// The object's file and line, if it comes from a file.
    pub origin: Option<Origin>,
    /// The whole object.
    pub value: Value,
    /// The first error in the object's YAML that `value` cannot show, such as a duplicate key.
    pub flaw: Option<String>,
}

impl Foreign {
    /// Returns the key in `ForeignObjects` for a group, kind and name.
    pub fn name_of(group: &str, kind: &str, key: ObjectKey) -> (ObjectKey, String) {
        (key, format!("{kind}.{group}"))
    }

    /// Returns this object's key in `ForeignObjects`.
    pub fn name(&self) -> (ObjectKey, String) {
        Self::name_of(&self.group, &self.kind, self.key.clone())
    }

    /// Returns the object as an entry of [`ForeignObjects`].
    pub fn into_entry(self) -> ((ObjectKey, String), Arc<Self>) {
        (self.name(), Arc::new(self))
    }
}
