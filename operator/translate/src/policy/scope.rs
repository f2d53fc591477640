//! The targets and sections that a request passes, for looking up the policies that cover it.

use postern_config::{BackendKey, BackendKind, ListenerName, ObjectKey, RouteName, Transport};

use crate::backend;
use crate::inputs::Inputs;
use crate::inputs::parents::listener_set_of;
use crate::inputs::targets::{ObjectKind, Target};

/// The objects that a request passes, from the most general one on, each with the name of the section that it passes there.
#[derive(Debug, Default)]
pub(crate) struct Scope<'s>(pub(super) Vec<(Target, Option<&'s str>)>);

impl<'s> Scope<'s> {
    /// Returns the scope of a Gateway as a whole.
    pub(crate) fn gateway(key: &ObjectKey) -> Self {
        Self::default().then(ObjectKind::Gateway, key, None)
    }

    /// Returns the scope of a listener, by its name in the configuration of its Gateway. A `sectionName` on a Gateway names one of its
    /// own listeners, never one of a ListenerSet.
    pub(crate) fn listener(gateway: &ObjectKey, name: &'s ListenerName) -> Self {
        match listener_set_of(name) {
            Some(set) => Self::gateway(gateway).then(ObjectKind::ListenerSet, &set, name.rsplit('/').next()),
            None => Self::default().then(ObjectKind::Gateway, gateway, Some(name)),
        }
    }

    /// Narrows the scope to a rule of a route. `rule` is `None` for a rule without a name, and for the route as a whole.
    pub(crate) fn rule(self, route: &RouteName, rule: Option<&'s str>) -> Self {
        self.then(ObjectKind::Route(route.kind), &route.key, rule)
    }

    /// Returns the scope of a backend for policies about connections, which cover no UDP port.
    pub(crate) fn backend(inputs: &'s Inputs<'_>, key: &BackendKey) -> Self {
        if key.port.transport == Transport::Tcp { Self::port(inputs, key) } else { Self::default() }
    }

    /// Returns the scope of a backend of either transport. No policy covers a Service port that is missing.
    pub(crate) fn port(inputs: &'s Inputs<'_>, key: &BackendKey) -> Self {
        match key.kind {
            BackendKind::XBackend | BackendKind::InferencePool => {
                Self::default().then(key.kind.into(), &key.object, None)
            }
            BackendKind::Service | BackendKind::ServiceImport => {
                match backend::services::port_name(inputs, key) {
                    Some(port) => Self::default().then(key.kind.into(), &key.object, Some(port)),
                    None => Self::default(),
                }
            }
        }
    }

    /// Returns the most specific target with its section; `None` if no policy can cover the scope.
    pub(crate) fn innermost(&self) -> Option<&(Target, Option<&'s str>)> {
        self.0.last()
    }

    fn then(mut self, kind: ObjectKind, key: &ObjectKey, section: Option<&'s str>) -> Self {
        self.0.push((Target { kind, key: key.clone() }, section));
        self
    }
}
