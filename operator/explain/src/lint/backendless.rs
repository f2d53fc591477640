//! Rules that have no backend and no filter that responds, so that their requests get 500.

use std::collections::BTreeMap;

use postern_config::{Config, Filter, Route, RouteRule, RuleAction};

use super::{Finding, FindingKind, Linted};
use crate::describe::access::responds;

/// Finds the rules without a backend or a response. They are valid, no condition reports them, and some block a path on purpose.
pub(super) fn check(linted: &Linted) -> Vec<Finding> {
    let fact = "it has no backendRefs and no filter that responds, so its requests get 500";
    let hint = "add a backend, a redirect or a direct response. If `from-ingress` wrote the rule, the comment on its route says what \
                is missing";
    let mut findings = BTreeMap::new();
    for config in linted.input.translation.plans.values().map(|plan| &plan.config) {
        let routes = config.routes.iter().filter(|(name, _)| !name.key.is_converted());
        for (name, route) in routes.filter(|(_, route)| is_reached(config, route)) {
            for rule in route.rules.iter().filter(|rule| has_no_response(rule)) {
                let finding = linted.of_rule(FindingKind::NoBackend, name, rule.index, fact, hint);
                findings.insert((name.kind.as_str(), name.key.clone(), rule.index), finding);
            }
        }
    }
    findings.into_values().collect()
}

/// Returns whether one of a route's listeners passes requests on, instead of responding to them with a filter of its own.
fn is_reached(config: &Config, route: &Route) -> bool {
    let mut listeners = route.attachments.iter().filter_map(|it| config.listeners.get(&it.listener));
    listeners.any(|listener| !listener.filters.iter().any(responds))
}

fn has_no_response(rule: &RouteRule) -> bool {
    let RuleAction::Forward { filters, backends, .. } = &rule.action else { return false };
    let is_for_preflights = filters.iter().any(|filter| matches!(filter, Filter::Cors(_)))
        && rule.matches.iter().all(|it| it.method.as_deref() == Some("OPTIONS"));
    backends.is_empty() && !filters.iter().any(responds) && !is_for_preflights
}
