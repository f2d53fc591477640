//! Everything that clients can reach without credentials. In case of doubt, something is listed.

use std::collections::BTreeSet;

use postern_config::{Config, ObjectKey, PathMatch, RouteMatch};
use serde::Serialize;

use crate::describe;
use crate::describe::access::{Place, Protection, hostnames, hosts};
use crate::describe::strictness::{Requests, at_least, exemptions, may_apply};
use crate::input::Input;

/// A match of a rule, or a TCP, TLS or UDP route, that clients can reach on one listener without credentials.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Opening {
    /// The Gateway, as `namespace/name`.
    pub gateway: String,
    /// The name of the listener.
    pub listener: String,
    /// The hostnames of the route on the listener.
    pub hostnames: Vec<String>,
    /// The rule, the route if it has no rules, or the service that has the `ownPathPrefix` of a policy.
    pub rule: String,
    /// The conditions of the match, such as its path.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub conditions: Option<String>,
    /// The protection that the requests still have, such as a list of addresses.
    pub protection: Protection,
    /// The policy and its exemption, if only the exempt requests are open.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exemption: Option<String>,
    /// Whether the rule only sends cleartext requests to HTTPS.
    pub is_redirect_to_https: bool,
    /// The policies that would ask a service, and let requests pass while it fails.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub failing_open: Vec<String>,
}

/// Lists what clients can reach without credentials, for the routes whose own or whose Gateway's namespace is shown.
pub fn list(input: &Input, shows: impl Fn(&str) -> bool) -> Vec<Opening> {
    let mut openings = Vec::new();
    for (gateway, plan) in &input.translation.plans {
        let config = &plan.config;
        let places = Place::all(config).into_iter();
        for (route, listener, place) in
            places.filter(|it| shows(&gateway.namespace) || shows(&it.0.key.namespace))
        {
            let hostnames = hostnames(config, route, listener);
            let rule = place.rule.map_or_else(|| route.to_string(), |rule| describe::rule(route, rule.index));
            let matches = place.rule.map_or(vec![None], |rule| rule.matches.iter().map(Some).collect());
            let hosts = Vec::from_iter(hosts(config, route, listener).into_iter().flatten());
            for wanted in matches {
                let requests =
                    wanted.map(|request| Requests { hostnames: hosts.clone(), request: request.clone() });
                openings.extend(ways_in(&place, requests.as_ref()).into_iter().map(
                    |(protection, exemption)| Opening {
                        gateway: gateway.to_string(),
                        listener: listener.into(),
                        hostnames: hostnames.clone(),
                        rule: rule.clone(),
                        conditions: wanted.map(describe::conditions),
                        protection,
                        failing_open: if exemption.is_some() { Vec::new() } else { failing_open(&place) },
                        exemption,
                        is_redirect_to_https: place.is_redirect_to_https(),
                    },
                ));
            }
        }
        openings.extend(own_prefixes(gateway, config, &shows));
    }
    openings
}

fn failing_open(place: &Place<'_>) -> Vec<String> {
    let lenient =
        place.enforced().filter(|guard| guard.policy.external_fails_open && !place.checks_only_addresses());
    lenient.map(|guard| guard.name.clone()).collect()
}

/// Lists the paths below `ownPathPrefix`, which go to an authorization service without a login. A prefix is listed once if its
/// policy covers the whole listener, and otherwise once for each route.
fn own_prefixes(gateway: &ObjectKey, config: &Config, shows: &impl Fn(&str) -> bool) -> Vec<Opening> {
    let of_listeners = config
        .listeners
        .keys()
        .filter_map(|name| Some((None, name.as_str(), Place::of_rule(config, name, None)?)));
    let of_rules =
        Place::all(config).into_iter().map(|(route, listener, place)| (Some(route), listener, place));
    let (mut openings, mut listed) = (Vec::new(), BTreeSet::new());
    for (route, listener, place) in of_listeners.chain(of_rules) {
        let is_shown = shows(&gateway.namespace) || route.is_some_and(|route| shows(&route.key.namespace));
        for (index, guard) in
            place.enforced().enumerate().filter(|_| is_shown && !place.checks_only_addresses())
        {
            let Some((prefix, service)) =
                guard.policy.external_prefix.as_ref().zip(guard.policy.external.as_ref())
            else {
                continue;
            };
            let own = Requests::from(RouteMatch {
                path: PathMatch::PathPrefix(prefix.clone()),
                ..RouteMatch::default()
            });
            let is_reached = place.rule.is_none_or(|rule| {
                rule.matches.iter().any(|wanted| may_apply(&own, &[&Requests::from(wanted.clone())]))
            });
            // Requests below the prefix have to pass only the earlier policies, and the address lists of this policy.
            let guards = Ok(place.enforced().take(index).copied().collect());
            let earlier = Place { rule: None, guards, is_solver: false, ..place.clone() };
            let by_address = Protection::of_addresses(guard.policy);
            let protection = at_least(&earlier, &[&own]).max(by_address);
            if is_reached
                && protection < Protection::Login
                && !listed.contains(&(guard.name, listener, None))
                && listed.insert((guard.name, listener, route))
            {
                let of_listener = || vec![describe::hostname(place.listener.hostname.as_ref())];
                openings.push(Opening {
                    gateway: gateway.to_string(),
                    listener: listener.into(),
                    hostnames: route.map_or_else(of_listener, |route| hostnames(config, route, listener)),
                    rule: format!("{} for AccessPolicy {}", service.backend(), guard.name),
                    conditions: Some(describe::exemption(&own)),
                    protection,
                    exemption: None,
                    is_redirect_to_https: false,
                    failing_open: failing_open(&earlier),
                });
            }
        }
    }
    openings
}

/// Returns the ways to pass a match without credentials: its usual protection, and each exemption that removes the login.
fn ways_in(place: &Place<'_>, wanted: Option<&Requests>) -> Vec<(Protection, Option<String>)> {
    let usual = place.protection(|_| false);
    let mut ways = Vec::from_iter((usual < Protection::Login).then_some((usual, None)));
    let Some(wanted) = wanted else { return ways };
    for guard in place.enforced() {
        for exemption in exemptions(guard.policy, place).filter(|exemption| may_apply(exemption, &[wanted])) {
            let left = at_least(place, &[exemption, wanted]);
            if left < usual.min(Protection::Login) {
                ways.push((left, Some(format!("{}: {}", guard.name, describe::exemption(exemption)))));
            }
        }
    }
    ways
}
