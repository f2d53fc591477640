//! Rules and matches that no request reaches, or that read a header which is not what it seems.

use std::collections::{BTreeMap, BTreeSet};

use postern_compare::Obscured;
use postern_config::routing::{Candidate, ListenerTable, RouteTable};
use postern_config::{ModelRouting, RouteName};
use postern_dataplane::dry_run::is_always_removed;
use postern_translate::Plan;
use postern_translate::kinds::Kind;

use super::{Audited, Finding, FindingKind, Linted};
use crate::describe::access::Place;
use crate::describe::{self, sample};
use crate::input::tables::pod_settings;

/// A rule: its route, and its index.
type Rule<'a> = (&'a RouteName, usize);

/// What keeps requests from a match, on all listeners and for all hostnames together.
#[derive(Default)]
struct Reach {
    is_reached: bool,
    obstacles: BTreeSet<String>,
}

pub(super) fn check(linted: &Linted, audited: &[Audited<'_>]) -> Vec<Finding> {
    let mut rules: BTreeMap<Rule<'_>, BTreeMap<usize, Reach>> = BTreeMap::new();
    for Audited { table, audit, .. } in audited {
        let of: BTreeMap<*const Candidate<()>, &Obscured<'_, ()>> =
            audit.obscured.iter().map(|it| (std::ptr::from_ref(it.candidate), it)).collect();
        for candidate in table.ports().flat_map(|(_, port)| port.listeners()).flat_map(|it| it.candidates()) {
            let matches = rules.entry((candidate.route(), candidate.rule().rule().index)).or_default();
            let reach = matches.entry(candidate.match_index()).or_default();
            let is_of_one_cluster = |it: &&&Obscured<'_, ()>| {
                !it.by.iter().any(|taker| linted.are_apart(candidate.route(), taker.route()))
            };
            match of.get(&std::ptr::from_ref(candidate)).filter(is_of_one_cluster) {
                Some(obscured) => reach.obstacles.extend(obstacles(table, obscured)),
                None => reach.is_reached = true,
            }
        }
    }
    rules.iter().flat_map(|(rule, matches)| findings(linted, rule, matches)).collect()
}

/// Reports the whole rule if none of its matches is reached, else each of those that are not.
fn findings(linted: &Linted, (route, rule): &Rule<'_>, matches: &BTreeMap<usize, Reach>) -> Vec<Finding> {
    let finding = |part: String, obstacles: BTreeSet<String>| {
        let fact = format!("no request reaches it: {}", Vec::from_iter(obstacles).join("; "));
        let hint = "remove it, or change it to match requests that no other rule takes";
        linted.finding(
            FindingKind::Unreached,
            route.kind.into(),
            &route.key,
            format!("spec.rules[{rule}]{part}"),
            fact,
            hint,
        )
    };
    if matches.values().all(|reach| !reach.is_reached) {
        let obstacles = matches.values().flat_map(|reach| &reach.obstacles).cloned().collect();
        return vec![finding(String::new(), obstacles)];
    }
    let unreached = matches.iter().filter(|(_, reach)| !reach.is_reached);
    unreached.map(|(index, reach)| finding(format!(".matches[{index}]"), reach.obstacles.clone())).collect()
}

/// Returns the rules that take the requests of a match, and why.
fn obstacles(table: &RouteTable<()>, obscured: &Obscured<'_, ()>) -> Vec<String> {
    let Obscured { port, listener, candidate, by } = obscured;
    if !by.is_empty() {
        let takers = by.iter().map(|taker| {
            let rule = describe::rule_of(taker);
            let advantage = taker.rank().advantage_over(&candidate.rank());
            let why = advantage.map(|advantage| format!(" (decided by: {advantage})")).unwrap_or_default();
            format!("{rule} takes precedence{why}")
        });
        return takers.collect();
    }
    let port = table.port(*port);
    let own = port.and_then(|port| port.listeners().find(|own| **own.name() == **listener));
    let host =
        candidate.hostname().or(own.and_then(ListenerTable::hostname)).map(sample::host).unwrap_or_default();
    let other = port.and_then(|port| port.listener(&host)).map(|other| other.name());
    match other.filter(|other| ***other != **listener) {
        Some(other) => {
            vec![format!("requests for its hosts go to listener {other} instead of listener {listener}")]
        }
        None => vec!["its path, header or query match is invalid, see `postern status`".into()],
    }
}

/// Finds the rules that match a header which their Gateway removes from every request before routing.
pub(super) fn on_removed_headers(linted: &Linted) -> Vec<Finding> {
    let hint = "list the proxies that send it in `dataPlane.trustedProxies` of the Gateway's PosternParameters, and spell its \
                name with hyphens";
    let mut findings = Vec::new();
    for (gateway, plan) in &linted.input.translation.plans {
        let Ok(settings) = pod_settings(plan) else { continue };
        let is_removed = |name: &&String| name.parse().is_ok_and(|name| is_always_removed(&name, &settings));
        for (name, route) in plan.config.routes.iter().filter(|(name, _)| !name.key.is_converted()) {
            // A filter of a listener may write the header.
            let mut listeners = route
                .attachments
                .iter()
                .filter_map(|attachment| plan.config.listeners.get(&attachment.listener));
            if listeners.any(|listener| !listener.filters.is_empty()) {
                continue;
            }
            for rule in &route.rules {
                for header in BTreeSet::from_iter(rule.matched_headers().filter(is_removed)) {
                    let fact = format!(
                        "it matches the header `{header}`, which Gateway {gateway} removes from every request"
                    );
                    findings.push(linted.of_rule(FindingKind::Unreached, name, rule.index, fact, hint));
                }
            }
        }
    }
    findings
}

/// Finds the rules of routes and AccessPolicies that match the header with the model on a listener where nothing sets it.
pub(super) fn on_claimed_models(linted: &Linted) -> Vec<Finding> {
    let (header, hint) = (ModelRouting::HEADER, "set `modelRouting` in a TrafficPolicy for the Gateway");
    let (about, mut findings) = (FindingKind::ClaimedModel, Vec::new());
    for (gateway, Plan { config, .. }) in &linted.input.translation.plans {
        let is_set = |name: &str| {
            let mut filters = config.listeners.get(name).into_iter().flat_map(|listener| &listener.filters);
            config.model_routing(name).is_some() || filters.any(|filter| filter.replaces_header(header))
        };
        let mut seen = BTreeSet::new();
        for (route, listener, place) in
            Place::all(config).into_iter().filter(|(_, listener, _)| !is_set(listener))
        {
            let fact = || {
                format!(
                    "it matches the header `{header}`, which nothing sets on listener {listener} of Gateway {gateway}, so a client \
                 can name one model there and another in the body"
                )
            };
            if let Some(rule) = place.rule
                && rule.matched_headers().any(|it| it.eq_ignore_ascii_case(header))
                && seen.insert(format!("{route} {}", rule.index))
            {
                findings.push(linted.of_rule(about, route, rule.index, fact(), hint));
            }
            for guard in place.enforced() {
                if guard.policy.header_conditions().any(|it| it.name.eq_ignore_ascii_case(header))
                    && let Ok(key) = guard.name.parse()
                    && seen.insert(guard.name.into())
                {
                    findings.push(linted.finding(
                        about,
                        Kind::AccessPolicy,
                        &key,
                        "spec.authorization",
                        fact(),
                        hint,
                    ));
                }
            }
        }
    }
    findings
}
