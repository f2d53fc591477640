//! Prevents wildcard routes of other namespaces from answering the ACME challenges for a host that has an owner.
//!
//! Requests that the routes of a host do not match go on to the wildcards above it, and any tenant that answers a challenge there
//! gets a certificate for the host. A guard is a route for the host that ends these requests with 500. The exact paths of solvers
//! precede it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_config::{
    Attachment, Fault, Hostname, ListenerName, ObjectKey, PathMatch, Route, RouteKind, RouteMatch, RouteName,
    RouteRule, RuleAction, acme,
};

use super::claims::{Claim, hostnames, is_tls};
use crate::inputs::parents::listener_namespace;
use crate::route::host_listeners::{Listeners, wildcards_above};
use crate::route::rules::ServedRoute;

/// The port on which an ACME server asks for a token.
const HTTP: u16 = 80;
/// The port to which an ACME server follows a redirect.
const HTTPS: u16 = 443;

/// The generated routes of a Gateway that respond with 500 to the ACME challenges that a host's own routes do not match. Each is
/// stored under the name of the oldest route of its hosts.
pub(super) type Guards = BTreeMap<RouteName, ServedRoute>;

/// Returns the name of the route that blocks unmatched ACME challenges for the hosts of `route`. No object's name has a colon.
pub(crate) fn name(route: &RouteName) -> RouteName {
    // ACME challenges are HTTP requests, so the route that blocks them is an HTTPRoute even for a TLSRoute.
    let (kind, suffix) =
        if is_tls(route) { (RouteKind::Http, "tls-challenges") } else { (route.kind, "challenges") };
    let key = ObjectKey::new(route.key.namespace.as_str(), format!("{}:{suffix}", route.key.name));
    RouteName { key, kind }
}

/// Returns the generated routes that block unmatched ACME challenges at a Gateway in `namespace`. `owners` are the winning claims
/// by host. `served` are the routes without the hosts that they have lost, except for routes that only answer challenges.
pub(super) fn of_owners(
    namespace: &str,
    listeners: &Listeners<'_>,
    owners: &BTreeMap<&Option<Hostname>, BTreeSet<Claim<'_>>>,
    served: &[(&RouteName, &Arc<Route>)],
) -> Guards {
    // `present` has, for each listener and hostname, the namespace of its routes and whether one of them matches all ACME
    // challenges.
    let mut present: BTreeMap<(&str, Option<Hostname>), (&str, bool)> = BTreeMap::new();
    for (name, route) in served.iter().filter(|(name, _)| !is_tls(name)) {
        let takes_all = route.rules.iter().flat_map(|rule| &rule.matches).any(matches_all_challenges);
        for (attachment, hostname) in route.attachments.iter().flat_map(hostnames) {
            if let Some((place, true)) = listeners.place(&attachment.listener, hostname) {
                let key = (attachment.listener.as_str(), place.hosts);
                present.entry(key).or_insert((name.key.namespace.as_str(), false)).1 |= takes_all;
            }
        }
    }
    let mut guarded: BTreeMap<RouteName, BTreeMap<ListenerName, Vec<Hostname>>> = BTreeMap::new();
    for (hosts, claims) in owners {
        let (Some(host), Some(owner)) = (Option::as_ref(*hosts), claims.first()) else { continue };
        // An exact host of an Ingress needs no blocking route: it has dedicated listeners, so its requests never reach a wildcard
        // route.
        if !owner.is_route && !is_tls(owner.name) && !host.is_wildcard() {
            continue;
        }
        let secure = listeners.taker(HTTPS.into(), Some(host));
        for listener in listeners.taker(HTTP.into(), Some(host)).into_iter().chain(secure) {
            let at = |hosts: Option<Hostname>| present.get(&(listener.as_str(), hosts)).copied();
            if at(Some(host.clone())).is_some_and(|(_, takes_all)| takes_all) {
                continue;
            }
            // Only the most specific wildcard that covers the host counts. Challenges that its routes do not match either are
            // stopped by the blocking route of that wildcard.
            let Some((next, _)) = wildcards_above(host).map(Some).chain([None]).find_map(at) else {
                continue;
            };
            let has = |listener: &ListenerName| listener_namespace(listener, namespace) == next;
            if next != owner.namespace() && !has(listener) && !secure.is_some_and(has) {
                let attached = guarded.entry(owner.name.clone()).or_default();
                attached.entry(listener.clone()).or_default().push(host.clone());
            }
        }
    }
    guarded.into_iter().map(|(name, attached)| (name, guard(attached))).collect()
}

/// Returns whether a match holds for every request of an ACME server.
fn matches_all_challenges(wanted: &RouteMatch) -> bool {
    let PathMatch::PathPrefix(prefix) = &wanted.path else { return false };
    let rest = acme::CHALLENGES.strip_prefix(prefix.trim_end_matches('/'));
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        && wanted.method.as_deref().is_none_or(|method| method == "GET")
        && wanted.headers.is_empty()
        && wanted.query.is_empty()
}

/// Returns a route that answers 500 to the challenges for these hosts of these listeners.
fn guard(attached: BTreeMap<ListenerName, Vec<Hostname>>) -> ServedRoute {
    let attachments = attached.into_iter().map(|(listener, hostnames)| Attachment { listener, hostnames });
    let wanted = RouteMatch { path: PathMatch::PathPrefix(acme::CHALLENGES.into()), ..RouteMatch::default() };
    let fault = Fault {
        reason: "HostnameConflict".into(),
        message:
            "no solver route matches this ACME challenge, and a wildcard route from another namespace is not allowed to answer it"
            .into(),
    };
    let rule = RouteRule {
        index: 0,
        name: None,
        matches: vec![wanted],
        action: RuleAction::Fail(fault),
        guards: Default::default(),
    };
    ServedRoute::Http(Arc::new(Route { created: 0, attachments: attachments.collect(), rules: vec![rule] }))
}
