//! ExternalAuth filters without `allowedResponseHeaders`, whose meaning has changed with Gateway API v1.7.1.

use postern_config::{ObjectKey, RouteKind};
use postern_translate::api::HttpFilter;
use postern_translate::kinds::Kind;

use super::{Finding, FindingKind, Linted};

/// Finds ExternalAuth filters without `allowedResponseHeaders`, in the objects that Postern serves.
pub(super) fn check(linted: &Linted) -> Vec<Finding> {
    let (objects, statuses) = (&linted.input.snapshot.objects, &linted.input.translation.statuses);
    let mut findings = Vec::new();
    let fact = "the filter has no `allowedResponseHeaders`, so no header of the authorization service's response is copied into the \
                request; before Gateway API v1.7.1, all headers were copied";
    let hint = "list the headers that backends need. If they need none, list one that the service does not send, such as `X-User`";
    let mut check = |kind, key: &ObjectKey, list: String, filters: &[HttpFilter]| {
        for (index, filter) in filters.iter().enumerate() {
            if filter.external_auth.as_ref().is_some_and(|auth| auth.lists_no_response_headers()) {
                let path = format!("spec.{list}[{index}].externalAuth.http");
                findings.push(linted.finding(FindingKind::UnlistedHeaders, kind, key, path, fact, hint));
            }
        }
    };
    let gateways = objects.gateways.iter().filter(|(key, _)| statuses.gateways.contains_key(*key));
    let gateways = gateways.map(|(key, gateway)| (Kind::Gateway, key, &gateway.spec.listeners));
    let sets = objects.listener_sets.iter().filter(|(key, _)| statuses.listener_sets.contains_key(*key));
    let sets = sets.map(|(key, set)| (Kind::ListenerSet, key, &set.spec.listeners));
    for (kind, key, listeners) in gateways.chain(sets) {
        for (index, listener) in listeners.iter().enumerate() {
            let Some(filters) = &listener.filters else { continue };
            check(kind, key, format!("listeners[{index}].filters.requests"), &filters.requests);
        }
    }
    for (key, _) in statuses.routes_of(RouteKind::Http).filter(|(_, status)| !status.parents.is_empty()) {
        let Some(route) = objects.http_routes.get(key) else { continue };
        for (index, rule) in route.spec.rules.iter().enumerate() {
            check(Kind::HttpRoute, key, format!("rules[{index}].filters"), &rule.filters);
            for (place, backend) in rule.backend_refs.iter().enumerate() {
                let list = format!("rules[{index}].backendRefs[{place}].filters");
                check(Kind::HttpRoute, key, list, &backend.filters);
            }
        }
    }
    findings
}
