//! The hosts whose requests valid objects could get. An empty host stands for all.
//!
//! This runs before translation, so it errs towards more hosts: it ignores who owns a host, and whether a route is accepted.

use std::collections::BTreeSet;

use postern_config::RouteKind;

use crate::annotations::{NGINX_PREFIX, counterpart};
use crate::ingress::{class, host, is_below};
use crate::kinds::{AnyRoute, ObjectSet};
use crate::types::{Ingress, Listener, ParentReference, ProtocolType};
use crate::words::Words;

const ALIAS: &str = "server-alias";
const WWW_REDIRECT: &str = "from-to-www-redirect";
/// The annotations of ingress-nginx that give an Ingress more hosts.
pub(super) const HOST_ANNOTATIONS: [&str; 2] = [ALIAS, WWW_REDIRECT];

/// Returns whether a request can match both hosts.
pub(super) fn overlap(one: &str, other: &str) -> bool {
    one.is_empty() || other.is_empty() || one == other || is_below(one, other) || is_below(other, one)
}

/// Returns the hosts of an Ingress's rules, default backend and annotations.
pub(super) fn of_ingress(ingress: &Ingress) -> Vec<String> {
    let Some(spec) = &ingress.spec else { return Vec::new() };
    let mut hosts = Vec::from_iter(spec.rules.iter().flatten().map(host));
    if annotation(ingress, WWW_REDIRECT).is_some() {
        hosts.extend(Vec::from_iter(hosts.iter().map(|host| counterpart(host))));
    }
    let aliases = annotation(ingress, ALIAS).unwrap_or_default().split(',').flat_map(str::split_whitespace);
    hosts.extend(aliases.map(str::to_ascii_lowercase));
    hosts.extend(spec.default_backend.as_ref().map(|_| String::new()));
    hosts
}

/// Returns the hosts that an Ingress lists under `tls`.
pub(super) fn secured_by(ingress: &Ingress) -> impl Iterator<Item = String> {
    let entries = ingress.spec.iter().flat_map(|spec| &spec.tls).flatten();
    entries.flat_map(|entry| &entry.hosts).flatten().map(|host| host.to_ascii_lowercase())
}

/// Returns the hosts of all Ingresses and routes.
pub(super) fn served(objects: &ObjectSet) -> BTreeSet<String> {
    let of_ingresses = objects.ingresses.values().flat_map(|ingress| of_ingress(ingress));
    of_ingresses.chain(objects.routes().flat_map(|route| of_route(objects, &route, |_| true))).collect()
}

/// Returns those of them whose requests may be forwarded without a redirect to HTTPS.
pub(super) fn plain(objects: &ObjectSet) -> BTreeSet<String> {
    let (mut served, mut secured, mut plain) = (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
    for (key, ingress) in &objects.ingresses {
        // The `tls` of another class or namespace may not apply.
        let scoped = |host| (class(ingress), &key.namespace, host);
        secured.extend(secured_by(ingress).map(scoped));
        match annotation(ingress, "ssl-redirect") {
            None | Some("true") => served.extend(of_ingress(ingress).into_iter().map(scoped)),
            Some(_) => plain.extend(of_ingress(ingress)),
        }
    }
    plain.extend(served.difference(&secured).map(|(.., host)| host.clone()));
    let is_plain = |listener: &Listener| listener.protocol == ProtocolType::Http;
    plain.extend(objects.routes().flat_map(|route| of_route(objects, &route, is_plain)));
    plain
}

/// Returns the hosts for which a route may forward requests from the listeners that are `wanted`.
fn of_route(objects: &ObjectSet, route: &AnyRoute<'_>, wanted: fn(&Listener) -> bool) -> Vec<String> {
    let spec = &serde_json::to_value(route.object).unwrap_or_default()["spec"];
    if matches!(route.kind, RouteKind::Tcp | RouteKind::Udp)
        || !Words::of_value(spec).has_exactly("backendRefs")
    {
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

fn annotation<'a>(ingress: &'a Ingress, name: &str) -> Option<&'a str> {
    ingress.metadata.annotations.as_ref()?.get(&format!("{NGINX_PREFIX}{name}")).map(String::as_str)
}
