//! The routing table of each listener in order of precedence.

use std::collections::BTreeSet;

use postern_config::routing::{Candidate, Layer4Candidate, Layer4Table, ListenerTable};
use postern_config::{Config, ObjectKey, RouteMatch, RouteName};
use postern_translate::kinds::Kind;
use serde::Serialize;

use crate::describe::access::Protection;
use crate::describe::policy::Policies;
use crate::describe::policy::entries::Applied;
use crate::describe::{self, Answer, ListenerFacts, Share};
use crate::input::Input;

/// The routing table of one listener.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Table {
    /// The Gateway, as `namespace/name`.
    pub gateway: String,
    /// The name of the listener.
    pub listener: String,
    /// The settings of the listener.
    #[serde(flatten)]
    pub facts: ListenerFacts,
    /// The matches for requests.
    pub entries: Vec<Entry>,
    /// The routes for connections and datagrams.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub connections: Vec<ConnectionEntry>,
}

/// A match of a rule, for one hostname.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Entry {
    /// The hostname; `*` for all hosts.
    pub hostname: String,
    /// The conditions of the match.
    pub matches: RouteMatch,
    /// The route.
    pub route: RouteName,
    /// The index of the rule in the route.
    pub rule: usize,
    /// The index of the match in the rule.
    pub r#match: usize,
    /// The rule's filters.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub filters: Vec<String>,
    /// The rule's backendRefs.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub backends: Vec<Share>,
    /// The timeouts that the rule sets or disables.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub timeouts: Vec<String>,
    /// The policies that protect the rule, or decide a setting of it or of its backends, as `KIND/NAMESPACE/NAME`.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub policies: BTreeSet<String>,
    /// The protection of requests that are not exempt; absent if no AccessPolicy covers the rule.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub protection: Option<Protection>,
    /// The response, if the Gateway responds itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub answer: Option<Answer>,
    /// The name of the rule, for display.
    #[serde(skip)]
    pub label: String,
    /// The name of this match in the explanations of requests.
    #[serde(skip)]
    pub candidate: String,
}

/// A route that forwards connections, for one hostname.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ConnectionEntry {
    /// The hostname; `*` for all server names.
    pub hostname: String,
    /// The route.
    pub route: RouteName,
    /// The route's backendRefs.
    pub backends: Vec<Share>,
    /// The policies that protect the route, or decide a setting of its backends, as `KIND/NAMESPACE/NAME`.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub policies: BTreeSet<String>,
    /// The protection of connections that are not exempt; absent if no AccessPolicy covers the route.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub protection: Option<Protection>,
}

/// Returns the tables of a Gateway's listeners.
pub fn tables(input: &Input, gateway: &ObjectKey, config: &Config) -> Vec<Table> {
    let policies = Policies::new(&input.snapshot.objects, gateway, config);
    let layer4 = Layer4Table::build(config, |_, _| ());
    let offers = config.http3_offers();
    let table = |listener: &ListenerTable<()>| {
        let name = &**listener.name();
        let connection = |candidate: &Layer4Candidate<()>| {
            let route = config
                .layer4_routes
                .get(&*candidate.name)
                .filter(|_| input.shows(gateway, &candidate.name))?;
            let applied = policies.applied_to_layer4(name, &candidate.name, route);
            Some(ConnectionEntry {
                hostname: describe::hostname(candidate.hostname()),
                route: RouteName::clone(&candidate.name),
                backends: describe::layer4_shares(config, route, &input.unknown_endpoints),
                policies: deciders(&applied),
                protection: (!applied.access.is_empty()).then_some(applied.access.protection),
            })
        };
        Some(Table {
            gateway: gateway.to_string(),
            listener: name.into(),
            facts: ListenerFacts::new(config.listeners.get(name)?, &offers),
            entries: listener
                .candidates()
                .filter(|candidate| input.shows(gateway, candidate.route()))
                .map(|candidate| entry(input, &policies, name, candidate))
                .collect(),
            connections: layer4.candidates(name).into_iter().filter_map(connection).collect(),
        })
    };
    input
        .tables
        .of(gateway, config)
        .ports()
        .flat_map(|(_, port)| port.listeners())
        .filter_map(table)
        .collect()
}

fn deciders(applied: &Applied) -> BTreeSet<String> {
    let settings =
        applied.all_settings().filter_map(|setting| Some((setting.kind(), setting.policy.as_ref()?)));
    let guards = applied.access.in_force().map(|guard| (Kind::AccessPolicy, &guard.policy));
    let limits = applied.limits.iter().map(|limit| (Kind::RateLimitPolicy, limit.policy()));
    settings.chain(guards).chain(limits).map(|(kind, name)| format!("{kind}/{name}")).collect()
}

fn entry(input: &Input, policies: &Policies<'_>, listener: &str, candidate: &Candidate<()>) -> Entry {
    let rule = candidate.rule().rule();
    let applied = policies.applied(listener, Some((candidate.route(), rule)));
    Entry {
        hostname: describe::hostname(candidate.hostname()),
        matches: candidate.matches().clone(),
        route: candidate.route().clone(),
        rule: rule.index,
        r#match: candidate.match_index(),
        filters: rule.filters().iter().map(ToString::to_string).collect(),
        backends: describe::shares(policies.config, rule, &input.unknown_endpoints),
        timeouts: describe::timeouts(rule),
        policies: deciders(&applied),
        protection: (!applied.access.is_empty()).then_some(applied.access.protection),
        answer: describe::answer(rule),
        label: describe::rule(candidate.route(), rule.index),
        candidate: describe::candidate(candidate),
    }
}
