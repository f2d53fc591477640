//! Which objects made from Ingresses need a status. An Ingress reports only their problems, and most of them cannot have any.

use std::collections::BTreeSet;

use postern_config::ObjectKey;

/// Beyond this number of namespaces, the objects made from Ingresses get a status in all namespaces.
const MAX_NAMESPACES: usize = 1024;

/// The namespaces in which the statuses of objects made from Ingresses are computed. A namespace is never removed, since
/// computing statuses needlessly does not change the output.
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

    /// Returns whether a namespace was added since the last call. The objects that were skipped so far then need their statuses.
    pub(super) fn take_growth(&mut self) -> bool {
        std::mem::take(&mut self.has_grown)
    }

    /// Returns whether the status of an object has to be computed. That is always so for an object that a user wrote.
    pub(super) fn covers(&self, object: &ObjectKey) -> bool {
        self.has_all || !object.is_converted() || self.namespaces.contains(&object.namespace)
    }
}
