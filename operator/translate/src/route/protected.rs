//! Keeps the requests of a route with access checks away from open routes when it has a mistake or exceeds a quota.

use postern_api::kinds::AnyRoute;
use postern_api::types::{AccessPolicy, RateLimitPolicy};
use postern_api::unread;
use postern_config::{ObjectKey, RuleAction};

use super::attach::{self, ParentResult};
use super::rules::{self, ServedRoute, ServedRules};
use crate::ingress::live::OurIngress;
use crate::inputs::Inputs;
use crate::inputs::targets::{ObjectKind, Target};
use crate::policy::Attached;
use crate::refusal::Refusal;

/// The sentence that the status of a route with access checks appends to the error.
const CONSEQUENCE: &str = ". The route is protected, so its requests are refused and go to no other route";

/// Returns whether an access or rate limit policy targets a route, or the route refuses requests by itself. Call this only for
/// routes with a mistake: it is slow, and makes the route depend on policies.
pub(super) fn is_protected(inputs: &Inputs<'_>, route: &AnyRoute<'_>) -> bool {
    let target = Target { kind: ObjectKind::Route(route.kind), key: route.key.clone() };
    Attached::<AccessPolicy>::new(inputs, &target).iter().next().is_some()
        || Attached::<RateLimitPolicy>::new(inputs, &target).iter().next().is_some()
        || unread::has_own_guard(route)
}

/// Returns a route that exceeds a quota with all of its rules failing, for each of its Gateways, and adds that fact to `refusal`.
/// Returns nothing unless the route has access checks, which for an `ingress` its annotations decide. Even a route that is in use
/// can come to exceed a quota, when an older route grows.
pub(super) fn beyond_quota(
    inputs: &Inputs<'_>,
    route: &AnyRoute<'_>,
    ingress: Option<&OurIngress>,
    parents: &[ParentResult],
    refusal: &mut Refusal,
    created: i64,
) -> Vec<(ObjectKey, ServedRoute)> {
    let attachments = attach::attachments(parents);
    let is_protected_route = || !route.key.is_converted() && is_protected(inputs, route);
    if attachments.is_empty() || !ingress.map_or_else(is_protected_route, OurIngress::is_guarded) {
        return Vec::new();
    }
    let rules = rules::failing(inputs, route, refusal);
    refusal.message += CONSEQUENCE;
    attachments
        .into_iter()
        .map(|(gateway, all)| (gateway.clone(), rules.clone().route(created, all)))
        .collect()
}

/// Handles a route with access checks that misses a listener because of a typo or an unknown field in a parentRef. Returns the
/// route with all of its rules failing, for each Gateway concerned, and adds that fact to the parent's refusal. The route fails
/// on the Gateway's other listeners too, since they share its rules.
pub(super) fn closed(
    inputs: &Inputs<'_>,
    route: &AnyRoute<'_>,
    parents: &mut [ParentResult],
    (rules, created): (&ServedRules, i64),
) -> Vec<(ObjectKey, ServedRoute)> {
    if parents.iter().all(|parent| parent.listeners.is_ok()) {
        return Vec::new();
    }
    let meant = Vec::from_iter(parents.iter().map(|parent| attach::meant(inputs, route, parent)));
    let mistaken =
        parents.iter().zip(&meant).position(|(parent, meant)| parent.listeners.is_err() && !meant.is_empty());
    let Some(mistaken) = mistaken.filter(|_| is_protected(inputs, route)) else { return Vec::new() };
    let meant = Vec::from_iter(meant.into_iter().flatten());
    let actual = attach::attachments(parents);
    let mut missed = attach::attachments(&meant);
    missed.retain(|gateway, all| actual.get(gateway) != Some(all));
    let Some(refusal) = parents[mistaken].listeners.as_mut().err().filter(|_| !missed.is_empty()) else {
        return Vec::new();
    };
    let mut rules = rules.clone();
    match &mut rules {
        ServedRules::Http(rules) => {
            rules.iter_mut().for_each(|rule| rule.action = RuleAction::Fail((&*refusal).into()))
        }
        ServedRules::Layer4(backends) => backends.clear(),
    }
    refusal.message += CONSEQUENCE;
    missed.into_iter().map(|(gateway, all)| (gateway.clone(), rules.clone().route(created, all))).collect()
}
