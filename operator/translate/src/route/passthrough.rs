//! `ssl-passthrough` of served Ingresses: the host gets a dedicated listener that leaves TLS to the backend.

use std::sync::Arc;

use postern_config::{
    Attachment, Config, Hostname, Listener, ListenerName, ListenerParts, Protocol, RouteKind, RouteName,
};

use super::host_listeners::{self, Listeners};
use crate::inputs::parents::ParentListener;
use crate::refusal::{Reason, Refusal};

/// Attaches the TLSRoute of an Ingress. Attachments to TLS listeners stay. If another listener has a more specific hostname than
/// those, the route also gets a dedicated listener for its host, derived from the most specific one.
pub(super) fn attach(attachments: &mut Vec<Attachment>, listeners: &[Arc<ParentListener>]) {
    let found = std::mem::take(attachments).into_iter().filter_map(|attachment| {
        let listener = listeners.iter().find(|listener| listener.key.name == attachment.listener)?;
        Some((listener, attachment))
    });
    let (mut own, others): (Vec<_>, Vec<_>) =
        found.partition(|(listener, _)| !listener.kinds.contains(&RouteKind::Tls));
    let rank = |listener: &ParentListener| {
        listener.hostname.as_ref().map(|host| (!host.is_wildcard(), host.characters()))
    };
    own.retain(|(listener, _)| others.iter().all(|(other, _)| rank(other) < rank(listener)));
    attachments
        .extend(own.into_iter().max_by_key(|(listener, _)| rank(listener)).map(|(_, attachment)| attachment));
    host_listeners::attach(attachments, listeners, &[]);
    // A wildcard, and a host that an HTTPS listener names, get no dedicated passthrough listener.
    attachments.retain(|attachment| {
        matches!(ListenerParts::of(&attachment.listener).hostname(), Some(Hostname::Exact(_)))
    });
    attachments.extend(others.into_iter().map(|(_, attachment)| attachment));
}

/// Returns the dedicated listener that passes the TLS of one host through; `None` if a more specific listener of the Gateway has
/// the host. If the Gateway's listener validates clients or has filters, access policies or a guard of its class, the new
/// listener closes all connections, because passthrough would get around those checks. `whole` has the policies.
pub(crate) fn listener(gateway: &Config, whole: &Config, name: &ListenerName) -> Option<Arc<Listener>> {
    let parts = ListenerParts::of(name);
    let (origin, hostname) = (parts.origin, parts.hostname());
    let found = gateway.listeners.get(origin)?;
    let (_, validation) = found.protocol.termination()?;
    Listeners::new(gateway).taker(found.port, hostname.as_ref()).filter(|taker| *taker == origin)?;
    // A policy of the class that only audits must not stop any team's traffic.
    let is_own = |name: &String| whole.access_policies.get(name).is_none_or(|policy| !policy.is_of_class);
    let is_guarded = whole.has_class_guard(origin) || found.guards.levels.iter().flatten().any(is_own);
    let has_checks = validation.is_some() || !found.filters.is_empty() || is_guarded;
    let protocol = if has_checks { Protocol::Reserved } else { Protocol::TlsPassthrough };
    Some(Arc::new(Listener::new(found.port, protocol, hostname)))
}

/// Returns why the TLSRoute of an Ingress gets no connections, if it gets none.
pub(crate) fn refusal(config: &Config, route: &RouteName) -> Option<Refusal> {
    let attachments = config.layer4_routes.get(route).into_iter().flat_map(|route| &route.attachments);
    let mut listeners = attachments.filter_map(|attachment| config.listeners.get(&attachment.listener));
    let message = "`ssl-passthrough` is not served: it needs an exact host that no HTTPS listener names, on a listener without client \
                   validation, filters, AccessPolicies and limits of the GatewayClass. Otherwise, add a listener with `protocol: TLS` for the host to the Gateway";
    (!listeners.any(|listener| listener.protocol.is_layer4()))
        .then(|| Reason::NotAllowedByListeners.because(message))
}
