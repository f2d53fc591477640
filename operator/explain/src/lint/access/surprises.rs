//! Settings of an AccessPolicy that can be intended, and admit or refuse other requests than they seem to.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use postern_config::access::Checks;
use postern_config::routing::{Candidate, ListenerTable, Request};
use postern_config::{AccessPolicy, AddressList, ExternalCheck, ObjectKey, PathMatch, RouteMatch};
use postern_translate::kinds::Kind;
use postern_translate::nearest::is_within;

use super::combined::is_login;
use crate::describe::access::{Place, narrowest};
use crate::describe::policy::size;
use crate::describe::strictness::{Requests, skips};
use crate::describe::{self, first_few, sample};
use crate::lint::conditions::Reported;
use crate::lint::{FindingKind, Linted};

/// A finding about an AccessPolicy: its kind, the field, the message and the hint.
type Surprise = (FindingKind, &'static str, String, &'static str);

/// Finds surprising settings in the AccessPolicies that cover a rule or listener.
pub(in crate::lint) fn check(linted: &Linted) -> Reported {
    let plans = linted.input.translation.plans.values();
    let mut reported = Vec::new();
    for (name, policy) in BTreeMap::from_iter(plans.flat_map(|plan| &plan.config.access_policies)) {
        let Some(key) = name.parse::<ObjectKey>().ok().filter(|key| !key.is_converted()) else { continue };
        let warnings = [overruled_denial(policy), unchecked_rest(policy), optional_login(policy)];
        let warnings = warnings.into_iter().flatten().map(|surprise| (surprise, false));
        for ((about, path, fact, hint), is_certain) in
            exempt_wider_routes(linted, name, policy).into_iter().chain(warnings)
        {
            reported.push((linted.finding(about, Kind::AccessPolicy, &key, path, fact, hint), is_certain));
        }
    }
    reported
}

/// Finds the wildcard or catch-all rules that a client reaches unchecked by sending a host that the policy exempts entirely. The
/// returned flag is true if that is certainly a mistake, because the route that was meant for the host does not get it.
fn exempt_wider_routes(linted: &Linted, name: &str, policy: &AccessPolicy) -> Option<(Surprise, bool)> {
    let whole = policy.exempt.iter().filter(|exemption| exemption.request == RouteMatch::default());
    let (mut reached, mut hosts) = (BTreeSet::new(), BTreeSet::new());
    for hostname in whole.flat_map(|exemption| &exemption.hostnames) {
        let host = sample::host(hostname);
        for (gateway, plan) in &linted.input.translation.plans {
            let table = linted.input.tables.of(gateway, &plan.config);
            for rules in table.ports().filter_map(|(_, port)| port.listener(&host)) {
                let Some(listener) = plan.config.listeners.get(&**rules.name()) else { continue };
                for candidate in rules.candidates().filter(|candidate| takes_host(rules, candidate, &host)) {
                    let rule = candidate.rule().rule();
                    let Some(place) =
                        Place::of_rule(&plan.config, rules.name(), Some((candidate.route(), rule)))
                    else {
                        continue;
                    };
                    let hostnames = Vec::from_iter(narrowest(listener, candidate.hostname()));
                    if !rule.backend_refs().is_empty()
                        && place.enforced().any(|guard| guard.name == name)
                        && !skips(
                            policy,
                            &place,
                            &[&Requests { hostnames, request: candidate.matches().clone() }],
                        )
                    {
                        reached.insert(format!("{} as {hostname}", describe::rule_of(candidate)));
                        hosts.insert(hostname.to_string());
                    }
                }
            }
        }
    }
    let fact =
        format!("clients skip the policy for routes of other hosts too: they reach {}", first_few(&reached));
    if let Some(route) = hosts.iter().find_map(|host| lost_route(linted, host)) {
        let fact = format!("{fact}, while {route} does not get that host");
        return Some((
            (
                FindingKind::ExemptHost,
                "spec.exempt",
                fact,
                "check the `hostnames` and the `parentRefs` of that route",
            ),
            true,
        ));
    }
    let hint = "give the exempt host a route for `/` or a listener of its own, or give the other routes exact hostnames";
    (!reached.is_empty()).then_some(((FindingKind::ExemptHost, "spec.exempt", fact, hint), false))
}

/// Names a route whose hostname differs from `host` by at most one letter, if no route is served for exactly that host.
fn lost_route(linted: &Linted, host: &str) -> Option<String> {
    let served = linted.input.translation.plans.values().flat_map(|plan| plan.config.routes.values());
    let mut named = served.flat_map(|route| &route.attachments).flat_map(|attachment| &attachment.hostnames);
    if named.any(|name| name.to_string() == host) {
        return None;
    }
    // Names that differ in digits or a wildcard, such as `id1` and `id2`, are different hosts and not misspellings.
    let marks = |name: &str| String::from_iter(name.matches(|sign: char| sign.is_numeric() || sign == '*'));
    let is_meant = |name: &String| is_within(1, name, host) && marks(name) == marks(host);
    let route = linted.input.snapshot.objects.routes().find(|route| route.hostnames.iter().any(is_meant))?;
    Some(format!("{} {}", route.kind.as_str(), route.key))
}

/// Returns whether a match is for a host, and no match with a more specific hostname takes its path there.
fn takes_host(rules: &ListenerTable<()>, candidate: &Candidate<()>, host: &str) -> bool {
    let path = match &candidate.matches().path {
        PathMatch::Exact(path) | PathMatch::PathPrefix(path) => path.as_str(),
        PathMatch::RegularExpression(_) => "/qzjx",
    };
    let (method, headers) = (&http::Method::GET, &http::HeaderMap::new());
    let taker = rules.select(&Request { host, path, query: None, method, headers }).ok().flatten();
    let specificity =
        |of: &Candidate<()>| of.hostname().map(|hostname| (!hostname.is_wildcard(), hostname.characters()));
    candidate.hostname().is_none_or(|hostname| hostname.matches(host))
        && taker.is_none_or(|taker| specificity(taker.candidate) <= specificity(candidate))
}

fn overruled_denial(policy: &AccessPolicy) -> Option<Surprise> {
    let list = policy.addresses.as_ref().filter(|list| !list.deny.is_empty())?;
    let compile = |list: AddressList| {
        Checks::new(&AccessPolicy { addresses: Some(list), ..AccessPolicy::default() }).ok()
    };
    // Ignore a denied `0.0.0.0/0` or `::/0`: next to an `allow` list, it can only mean "all other addresses".
    let deny = Vec::from_iter(list.deny.iter().filter(|network| !network.ends_with("/0")).cloned());
    let (whole, denials) = (compile(list.clone())?, compile(AddressList { allow: None, deny })?);
    let overruling = first_few(list.allow.as_ref()?.iter().filter(|network| {
        let first = network.split('/').next().and_then(|address| address.parse::<IpAddr>().ok());
        first.is_some_and(|address| whole.admits_address(address) && !denials.admits_address(address))
    }));
    let fact = format!(
        "{overruling} is admitted although `deny` contains it, because the narrowest network decides"
    );
    let hint = "if the denial is meant to win, remove the network from `allow`";
    (!overruling.is_empty()).then_some((FindingKind::OverruledDenial, "spec.addresses.allow", fact, hint))
}

fn unchecked_rest(policy: &AccessPolicy) -> Option<Surprise> {
    let ExternalCheck::Service(service) = policy.external.as_ref()? else { return None };
    let fact = format!(
        "the service sees only the first {} of a body, and the backend gets the rest unchecked",
        size(service.max_body?.into())
    );
    let hint = "use `SendPrefix` only for the routes that take large uploads";
    service.sends_prefix.then_some((
        FindingKind::UncheckedBody,
        "spec.external.forwardBody.onLarger",
        fact,
        hint,
    ))
}

fn optional_login(policy: &AccessPolicy) -> Option<Surprise> {
    let fact = "while the service is down or overloaded, all clients pass without its login";
    let hint = "remove `onFailure: Allow`, unless the backend checks its clients itself";
    let is_only_login = policy.authentication.is_empty() && is_login(policy.external.as_ref()?);
    (is_only_login && policy.external_fails_open && !policy.audits)
        .then(|| (FindingKind::OptionalLogin, "spec.external.onFailure", fact.into(), hint))
}
