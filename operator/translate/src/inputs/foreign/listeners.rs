//! Finds the listeners that another implementation's access check, such as a login policy, is meant to protect.

use postern_api::types::{Gateway, Listener, ListenerSet, ProtocolType};
use postern_config::ObjectKey;

use super::ForeignGuard;
use crate::inputs::Inputs;
use crate::inputs::parents::ParentKey;
use crate::kinds::Kind;
use crate::refusal::Refusal;

/// Other implementations' access checks on a Gateway, or those on a ListenerSet and on its whole Gateway.
pub(crate) struct ParentGuards<'a> {
    guards: Vec<ForeignGuard>,
    /// The listeners that the Gateway or ListenerSet declares.
    listeners: &'a [Listener],
}

impl<'a> ParentGuards<'a> {
    /// Finds other implementations' access checks on a `parent`, which is the `gateway` or one of its ListenerSets.
    pub(crate) fn new(inputs: &Inputs<'a>, parent: &ParentKey, gateway: &ObjectKey) -> Self {
        let object = inputs.object::<Gateway>(gateway);
        let mut guards = inputs.foreign_guards(Kind::Gateway, gateway, object.map(|it| &it.metadata));
        if parent.kind == Kind::Gateway {
            return Self { guards, listeners: object.map_or(&[], |it| &it.spec.listeners) };
        }
        guards.retain(|guard| guard.section.is_none());
        let set = inputs.object::<ListenerSet>(&parent.key);
        guards.extend(inputs.foreign_guards(parent.kind, &parent.key, set.map(|it| &it.metadata)));
        Self { guards, listeners: set.map_or(&[], |it| &it.spec.listeners) }
    }

    /// Returns why a listener fails closed because of another implementation's access check: the first refusal fails HTTP
    /// requests, and the second refuses layer 4 connections.
    pub(crate) fn close(&self, listener: &Listener) -> (Option<Refusal>, Option<Refusal>) {
        let is_http = matches!(listener.protocol, ProtocolType::Http | ProtocolType::Https);
        let closes = |guard: &&ForeignGuard| {
            // An HTTP-only check, such as a login, that targets a whole Gateway is not meant for its TCP, TLS and UDP listeners.
            (is_http || !guard.needs_http || guard.section.as_ref() == Some(&listener.name))
                && guard.covers(Some(&listener.name), self.listeners.iter().map(|it| it.name.as_str()))
        };
        let refusal = self.guards.iter().find(closes).map(|guard| guard.refusal.clone());
        if is_http { (refusal, None) } else { (None, refusal) }
    }
}
