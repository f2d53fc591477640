//! The hosts whose requests valid objects could get. An empty host stands for all.
//!
//! This runs before translation, so it errs towards more hosts: it ignores who owns a host, and whether a route is accepted.

use postern_config::RouteKind;

use crate::annotations::{NGINX_PREFIX, counterpart};
use crate::ingress as fields;
use crate::kinds::{AnyRoute, ObjectSet};
use crate::types::{Ingress, Listener, ParentReference};
use crate::words::Words;

const ALIAS: &str = "server-alias";
const WWW_REDIRECT: &str = "from-to-www-redirect";
/// The annotations of ingress-nginx that give an Ingress more hosts.
pub(super) const HOST_ANNOTATIONS: [&str; 2] = [ALIAS, WWW_REDIRECT];

/// Returns the hosts of an Ingress's rules, default backend and annotations.
pub(super) fn of_ingress(ingress: &Ingress) -> Vec<String> {
    let Some(spec) = &ingress.spec else { return Vec::new() };
    let mut hosts = Vec::from_iter(fields::hosts(ingress));
    if annotation(ingress, WWW_REDIRECT).is_some() {
        hosts.extend(Vec::from_iter(hosts.iter().map(|host| counterpart(host))));
    }
    let aliases = annotation(ingress, ALIAS).unwrap_or_default().split(',').flat_map(str::split_whitespace);
    hosts.extend(aliases.map(str::to_ascii_lowercase));
    hosts.extend(spec.default_backend.as_ref().map(|_| String::new()));
    hosts
}

/// Returns the hosts for which a route may forward requests from the listeners that are `wanted`.
pub(super) fn of_route(
    objects: &ObjectSet,
    route: &AnyRoute<'_>,
    wanted: fn(&Listener) -> bool,
) -> Vec<String> {
    let words = || Words::of_value(&serde_json::to_value(route.object).unwrap_or_default()["spec"]);
    if matches!(route.kind, RouteKind::Tcp | RouteKind::Udp) || !words().has_exactly("backendRefs") {
        return Vec::new();
    }
    let mut hosts = Vec::new();
    for parent in route.parent_refs {
        let is_selected = |listener: &&Listener| {
            wanted(listener)
                && parent.section_name.as_ref().is_none_or(|name| *name == listener.name)
                && parent.port.is_none_or(|port| port == listener.port)
        };
        match listeners(objects, parent, &route.key.namespace) {
            Some(all) => hosts.extend(
                all.iter().filter(is_selected).map(|listener| listener.hostname.clone().unwrap_or_default()),
            ),
            // A missing Gateway may be supplied later.
            None => hosts.push(String::new()),
        }
    }
    if hosts.is_empty() || route.hostnames.is_empty() { hosts } else { route.hostnames.to_vec() }
}

/// Returns the listeners of a parent; `None` if it is missing.
fn listeners<'a>(
    objects: &'a ObjectSet,
    parent: &ParentReference,
    namespace: &str,
) -> Option<&'a [Listener]> {
    let key = parent.key(namespace);
    Some(match parent.kind.as_str() {
        "Gateway" => &objects.gateways.get(&key)?.spec.listeners,
        "ListenerSet" => &objects.listener_sets.get(&key)?.spec.listeners,
        _ => &[],
    })
}

/// Returns the value of an annotation of ingress-nginx.
pub(super) fn annotation<'a>(ingress: &'a Ingress, name: &str) -> Option<&'a str> {
    ingress.metadata.annotations.as_ref()?.get(&format!("{NGINX_PREFIX}{name}")).map(String::as_str)
}
