//! Cuts two configurations down to the hosts whose protection can differ, so that a small change is quick to compare.

use std::collections::BTreeSet;

use postern_config::{Config, Hostname, ObjectKey, Route};

/// Returns both configurations without the routes and listeners of unaffected hosts, or `None` if the change can affect any host.
///
/// A route that is left out has only exact hosts, whose rules and listeners are the same in both.
pub(super) fn narrowed(old: &Config, new: &Config) -> Option<[Config; 2]> {
    let hosts = affected_hosts(old, new)?;
    let is_affected =
        |host: Option<&Hostname>| host.is_none_or(|host| host.is_wildcard() || hosts.contains(host));
    Some([old, new].map(|config| {
        let listeners =
            config.listeners.iter().filter(|(_, listener)| is_affected(listener.hostname.as_ref()));
        let mut narrow = Config {
            listeners: listeners.map(|(name, listener)| (name.clone(), listener.clone())).collect(),
            routes: Default::default(),
            ..config.clone()
        };
        for (name, route) in config.routes.iter().filter(|(_, route)| hosts_of(route).any(is_affected)) {
            narrow.routes.insert(name.clone(), route.clone());
        }
        narrow
    }))
}

fn affected_hosts<'c>(old: &'c Config, new: &'c Config) -> Option<BTreeSet<&'c Hostname>> {
    if old.layer4_routes != new.layer4_routes {
        return None;
    }
    let mut routes = BTreeSet::from_iter(
        old.routes.changed_keys(&new.routes).chain(old.route_limits.changed_keys(&new.route_limits)),
    );
    let listeners = BTreeSet::from_iter(
        old.listeners
            .changed_keys(&new.listeners)
            .chain(old.listener_limits.changed_keys(&new.listener_limits)),
    );
    // A policy that was generated from an Ingress affects only that Ingress's routes. Any other policy may affect all hosts.
    let policies = old
        .access_policies
        .changed_keys(&new.access_policies)
        .chain(old.rate_limit_policies.changed_keys(&new.rate_limit_policies));
    let ingresses: BTreeSet<_> =
        policies.map(|name| name.parse::<ObjectKey>().ok()?.ingress()).collect::<Option<_>>()?;
    let namespaces = BTreeSet::from_iter(ingresses.iter().map(|ingress| &ingress.namespace));
    let near = old.routes.keys().filter(|name| namespaces.contains(&name.key.namespace));
    routes.extend(near.filter(|name| name.key.ingress().is_some_and(|ingress| ingresses.contains(&ingress))));
    let mut hosts = Vec::new();
    for config in [old, new] {
        hosts.extend(
            routes.iter().filter_map(|name| config.routes.get(*name)).flat_map(|route| hosts_of(route)),
        );
        hosts.extend(
            listeners
                .iter()
                .filter_map(|name| config.listeners.get(*name))
                .map(|listener| listener.hostname.as_ref()),
        );
    }
    hosts.into_iter().map(|host| host.filter(|host| !host.is_wildcard())).collect()
}

/// Returns the hostnames of a route on each of its listeners, with `None` where it takes all hosts of the listener.
fn hosts_of(route: &Route) -> impl Iterator<Item = Option<&Hostname>> {
    route.attachments.iter().flat_map(|attached| {
        attached.hostnames.iter().map(Some).chain(attached.hostnames.is_empty().then_some(None))
    })
}
