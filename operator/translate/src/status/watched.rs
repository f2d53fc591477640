//! Which objects made from Ingresses need a status. An Ingress reports only their problems, and most of them cannot have any.

use std::collections::BTreeSet;

use postern_config::ObjectKey;

/// Beyond this number of namespaces, the objects made from Ingresses get a status in all namespaces.
const MAX_NAMESPACES: usize = 1024;

/// The namespaces in which objects made from Ingresses get a status. None is ever removed: examining more changes no status.
#[derive(Debug, Default)]
pub(crate) struct Watched {
    namespaces: BTreeSet<String>,
    has_all: bool,
    has_grown: bool,
}

impl Watched {
    pub(super) fn add(&mut self, namespace: &str) {
        self.has_grown |= !self.has_all && self.namespaces.insert(namespace.into());
        self.has_all |= self.namespaces.len() > MAX_NAMESPACES;
    }

    pub(super) fn add_all(&mut self) {
        self.has_grown |= !std::mem::replace(&mut self.has_all, true);
    }

    /// Returns whether a namespace was added since the last call, so that objects which were skipped have to be examined.
    pub(super) fn take_growth(&mut self) -> bool {
        std::mem::take(&mut self.has_grown)
    }

    /// Returns whether the status of an object is computed. That of an object that a user wrote always is.
    pub(super) fn covers(&self, object: &ObjectKey) -> bool {
        self.has_all || !object.is_converted() || self.namespaces.contains(&object.namespace)
    }
}
