//! Gateways and ListenerSets as routes see them: the listeners that a `parentRef` can lead to.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use postern_api::types::{GROUP, ParentReference, SectionName};
pub use postern_config::listener_set_of;
use postern_config::{Hostname, ListenerName, ObjectKey, RouteKind, SharedMap};

use super::namespaces::AllowedNamespaces;
use crate::kinds::Kind;

/// The listeners of each of our Gateways and ListenerSets, in the order of its spec.
pub(crate) type Parents = SharedMap<ParentKey, Arc<[Arc<ParentListener>]>>;

/// How many routes are attached to each listener that has any.
pub(crate) type AttachedRoutes = SharedMap<ListenerKey, i32>;

/// Kind, namespace and name of an object that has listeners.
#[derive(Clone, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub(crate) struct ParentKey {
    pub(crate) kind: Kind,
    pub(crate) key: ObjectKey,
}

impl ParentKey {
    /// Returns the key of a Gateway.
    pub(crate) fn gateway(key: ObjectKey) -> Self {
        Self { kind: Kind::Gateway, key }
    }

    /// Returns the key of a ListenerSet.
    pub(crate) fn listener_set(key: ObjectKey) -> Self {
        Self { kind: Kind::ListenerSet, key }
    }

    /// Returns the parent that a reference of a route in `namespace` names; `None` where its kind is not one with listeners.
    pub(crate) fn named(reference: &ParentReference, namespace: &str) -> Option<Self> {
        let namespace = reference.namespace.as_deref().unwrap_or(namespace);
        let kinds = [Kind::Gateway, Kind::ListenerSet];
        let kind = kinds.into_iter().find(|kind| reference.group == GROUP && reference.kind == *kind)?;
        Some(Self { kind, key: ObjectKey::new(namespace, &*reference.name) })
    }
}

impl fmt::Display for ParentKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} `{}`", self.kind, self.key)
    }
}

/// The identity of a listener: its name is unique only in its Gateway or ListenerSet.
#[derive(Clone, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub(crate) struct ListenerKey {
    pub(crate) parent: ParentKey,
    pub(crate) name: SectionName,
}

impl ListenerKey {
    /// Returns the listener's name in the configuration of its Gateway, which has the listeners of all its ListenerSets too. A
    /// ListenerSet's listener is named `NAMESPACE/LISTENERSET/NAME`; no section name has a slash.
    pub(crate) fn config_name(&self) -> ListenerName {
        if self.parent.kind == Kind::Gateway {
            self.name.clone()
        } else {
            format!("{}/{}", self.parent.key, self.name)
        }
    }
}

/// Returns the namespace that owns a listener: its ListenerSet's, or else `of_gateway`, the namespace of the Gateway.
pub(crate) fn listener_namespace(listener: &ListenerName, of_gateway: &str) -> String {
    listener_set_of(listener).map_or_else(|| of_gateway.into(), |set| set.namespace.clone())
}

/// A listener as routes see it. A route depends on nothing else of its parents, and is translated again when one of these
/// fields changes.
#[derive(Clone, Debug, Eq, PartialEq)]
pub(crate) struct ParentListener {
    /// The listener's Gateway or ListenerSet, and its name.
    pub(crate) key: ListenerKey,
    /// The Gateway whose data planes serve the listener.
    pub(crate) gateway: ObjectKey,
    /// The port, which a parentRef may name.
    pub(crate) port: u16,
    /// The hostname of the listener; `None` matches all hosts.
    pub(crate) hostname: Option<Hostname>,
    /// The route kinds that both the listener's protocol and its `allowedRoutes` permit.
    pub(crate) kinds: BTreeSet<RouteKind>,
    /// The namespaces from which routes may attach.
    pub(crate) namespaces: AllowedNamespaces,
    /// How much of the listener the data plane gets.
    pub(crate) exposure: Exposure,
}

/// How much of a listener the data plane gets.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum Exposure {
    /// The listener with its routes.
    Full,
    /// The listener without routes and certificates. It claims its hostname and serves nothing there: requests for a host
    /// whose security settings cannot be honored must not reach a less specific listener that does without them.
    Claim,
    /// The listener is left out of the configuration.
    None,
}
