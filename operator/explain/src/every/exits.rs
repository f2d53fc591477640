//! The exits that `every` tests check: the ways in which a request can leave a rule, such as a backend, mirror or redirect.

use postern_compare::protection::Place;
pub(super) use postern_compare::protection::{Exit, Kind};
use postern_config::{BackendKey, Config, Filter, RouteRule};

use crate::describe;

/// Returns the backends, mirrors and responses of a rule through which a client can get anything.
pub(super) fn of(place: Option<Place<'_>>) -> impl Iterator<Item = Exit<'_>> {
    let exits = place.into_iter().flat_map(|place| place.exits());
    exits.filter(|exit| !matches!(exit.kind, Kind::Nothing | Kind::Refusal))
}

/// Says where a rule sends a request, as in `shop/app rule 0 sends it to shop/web:80`.
pub(super) fn describe(exit: &Exit<'_>) -> String {
    let rule = exit.rule_name().map(|(route, index)| describe::rule(route, index));
    let rule = rule.or(exit.route.map(ToString::to_string)).unwrap_or_default();
    let backend = exit.backend.map(ToString::to_string).unwrap_or_default();
    match exit.kind {
        Kind::Backend | Kind::Standby(_) => format!("{rule} sends it to {backend}"),
        Kind::Picker(pool) => format!("{rule} shows it to {backend}, the picker of {pool}"),
        Kind::Mirror => format!("{rule} mirrors it to {backend}"),
        Kind::Service(prefix) => format!("the `ownPathPrefix` {prefix} sends it to {backend}"),
        Kind::Response | Kind::Nothing | Kind::Refusal => format!("{rule} responds to it"),
        Kind::Redirect => format!("{rule} redirects it"),
    }
}

/// Returns the backends that the Gateway calls with parts of a request, and whose response a refused client can get.
pub(super) fn called(config: &Config) -> impl Iterator<Item = &BackendKey> {
    let rules = config.routes.values().flat_map(|route| &route.rules);
    let of_rules = rules.flat_map(RouteRule::all_filters);
    let all_filters = config.listeners.values().flat_map(|listener| &listener.filters).chain(of_rules);
    let of_filters =
        all_filters.filter(|filter| matches!(filter, Filter::ExternalAuth(_))).filter_map(Filter::backend);
    let of_policies =
        config.access_policies.values().filter_map(|policy| Some(policy.external.as_ref()?.backend()));
    let of_pages = config.traffic_policies.values().flat_map(|policy| policy.backends());
    describe::with_indirect(config, of_filters.chain(of_policies).chain(of_pages))
}
