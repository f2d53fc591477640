//! The hosts and the backends of the rules and listeners that AccessPolicies can cover.

use std::collections::BTreeMap;

use postern_compare::protection::Exit;
pub use postern_compare::protection::Protection;
pub(crate) use postern_compare::protection::{Place, responds};
use postern_config::{Attachment, BackendKey, Config, Hostname, Listener, RouteName};

/// Returns where a route of any kind is attached.
pub(crate) fn attachments<'c>(config: &'c Config, route: &RouteName) -> &'c [Attachment] {
    let of_layer4 = || config.layer4_routes.get(route).map_or(&[][..], |route| &route.attachments);
    config.routes.get(route).map_or_else(of_layer4, |route| &route.attachments)
}

/// Returns the hostnames of a route on a listener: its own, or else that of the listener.
pub(crate) fn hostnames(config: &Config, route: &RouteName, listener: &str) -> Vec<String> {
    match attachments(config, route).iter().find(|it| it.listener == listener) {
        Some(it) if !it.hostnames.is_empty() => it.hostnames.iter().map(ToString::to_string).collect(),
        _ => vec![super::hostname(config.listeners.get(listener).and_then(|it| it.hostname.as_ref()))],
    }
}

/// Returns the hosts that a route gets on a listener, which may be fewer than it names. `None` stands for all hosts.
pub(crate) fn hosts(config: &Config, route: &RouteName, listener: &str) -> Vec<Option<Hostname>> {
    let Some(settings) = config.listeners.get(listener) else { return Vec::new() };
    match attachments(config, route).iter().find(|attachment| attachment.listener == listener) {
        Some(attachment) if !attachment.hostnames.is_empty() => {
            attachment.hostnames.iter().map(|hostname| narrowest(settings, Some(hostname))).collect()
        }
        _ => vec![settings.hostname.clone()],
    }
}

/// Returns the narrower of the hostnames of a listener and a route.
pub(crate) fn narrowest(listener: &Listener, of_route: Option<&Hostname>) -> Option<Hostname> {
    let own = listener.hostname.as_ref();
    own.zip(of_route)
        .and_then(|(own, of_route)| own.intersect(of_route))
        .or_else(|| of_route.or(own).cloned())
}

/// Returns the weakest protection with which a request can reach each backend. Only the ways from a rule to a backend (exits) for
/// which `counts` is true are considered.
pub(crate) fn weakest_ways(
    config: &Config,
    counts: fn(&Exit<'_>) -> bool,
) -> BTreeMap<&BackendKey, Protection> {
    let mut weakest = BTreeMap::new();
    for exit in Place::all(config).iter().flat_map(|(.., place)| place.exits()).filter(counts) {
        let Some(backend) = exit.backend else { continue };
        let known = weakest.entry(backend).or_insert(Protection::Closed);
        *known = exit.protection().min(*known);
    }
    weakest
}
