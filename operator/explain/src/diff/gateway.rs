//! Compares two configurations of a Gateway.

use postern_compare::{
    self as compare, ConnectionDifference, Connections, Decision, Difference, ListenerPair,
};
use postern_config::routing::{Candidate, Layer4Candidate, RouteTable};
use postern_config::{Config, Http3Offers, Scheme};

use super::effect::{self, Effect};
use super::headline::{opens_exit, opens_listener};
use super::view::{Change, Example, GatewayView, ListenerChange, Taken, UndecidedHosts};
use super::ways_in::WaysIn;
use super::{access, limits, settings};
use crate::describe;
use crate::describe::access::Place;
use crate::describe::policy::Policies;
use crate::describe::sample::{self, Sample};

/// Returns what changes between two configurations of a Gateway.
pub fn compare(versions: &[Policies<'_>; 2], ways_in: &WaysIn<'_>) -> GatewayView {
    let [old, new] = versions.each_ref().map(|it| it.config);
    let has_policies = settings::has_traffic_policies(versions);
    let [(old_rules, old_routes), (new_rules, new_routes)] =
        versions.each_ref().map(|version| effect::tables(version, has_policies));
    let mut comparison = compare::compare(&old_rules, &new_rules);
    comparison.differences.sort_by_key(order);
    let mut changes: Vec<Change> = Vec::new();
    for difference in &comparison.differences {
        let scheme = sample::scheme(&[new, old], difference.request.port);
        let mut change = change(&new_rules, difference, scheme);
        let [before, after] = places([old, new], [&old_rules, &new_rules], difference);
        change.may_weaken |= loses_check(before.as_ref(), after.as_ref(), difference);
        change.add_bypass(after.and_then(|after| ways_in.bypass(before.as_ref(), &after)));
        change.is_folded = !change.may_weaken && is_of_generated_rule([old, new], difference);
        match changes.last_mut().filter(|last| last.is_like(&change)) {
            Some(last) => {
                last.may_weaken |= change.may_weaken;
                last.is_folded &= change.is_folded;
                last.examples.extend(change.examples);
            }
            None => changes.push(change),
        }
    }
    if changes.iter().all(|change| change.is_folded) {
        changes.iter_mut().for_each(|change| change.is_folded = false);
    }
    let before = Connections { listeners: &old_rules, routes: &old_routes };
    let after = Connections { listeners: &new_rules, routes: &new_routes };
    let connections = compare::compare_connections(&before, &after);
    for difference in &connections {
        let ConnectionDifference { port, server_name, old: was, new: is } = difference;
        let [before, after] =
            [(old, &old_rules, was), (new, &new_rules, is)].map(|(config, table, route)| {
                Place::of_layer4(
                    config,
                    table.port(*port)?.listener(server_name)?.name(),
                    &route.as_ref()?.name,
                )
            });
        let mut change = connection_change([new, old], difference);
        change.add_bypass(after.and_then(|after| ways_in.bypass(before.as_ref(), &after)));
        changes.push(change);
    }
    let offers = [old, new].map(Config::http3_offers);
    let listeners = comparison.listeners.iter().filter_map(|pair| listener_change(versions, &offers, pair));
    let (settings, undecided) = settings::compare(versions, &comparison.listeners);
    let (access, also_undecided) = access::compare(versions, [&before, &after], &comparison);
    let (limits, of_limits) = limits::compare(versions, &comparison.listeners);
    for hosts in undecided.into_iter().chain(also_undecided).chain(of_limits) {
        if !comparison.undecided.iter().any(|it| (it.port, &it.hostname) == (hosts.port, &hosts.hostname)) {
            comparison.undecided.push(hosts);
        }
    }
    GatewayView {
        gateway: versions[1].gateway.to_string(),
        listeners: listeners.collect(),
        changes,
        settings,
        access,
        limits,
        trust: Vec::new(),
        others: Vec::new(),
        undecided: comparison.undecided.iter().map(UndecidedHosts::new).collect(),
    }
}

/// The position of a match: the route, the index of the rule in the route, and the index of the match in the rule.
type Position = (String, usize, usize);

/// Returns the key that sorts differences by host, and then by their old and new match.
fn order(difference: &Difference<'_, Effect>) -> (String, [Option<Position>; 2]) {
    let place = |decision: &Decision<'_, Effect>| {
        let candidate = decision.taken_by()?;
        Some((candidate.route().to_string(), candidate.rule().rule().index, candidate.match_index()))
    };
    (hostname(difference), [place(&difference.old), place(&difference.new)])
}

/// Returns the hostname of the route that took the requests, else of the one that takes them now.
fn hostname(Difference { old, new, .. }: &Difference<'_, Effect>) -> String {
    let candidate = old.taken_by().or(new.taken_by());
    describe::hostname(candidate.and_then(Candidate::hostname))
}

fn change(new_rules: &RouteTable<Effect>, difference: &Difference<'_, Effect>, scheme: Scheme) -> Change {
    let Difference { old, new, .. } = difference;
    let mut after = taken(new, old);
    if let Some((old, new)) = old.taken_by().zip(new.taken_by()) {
        after.answer.extend(new.rule().action().new_secrets(old.rule().action()));
    }
    Change {
        hostname: hostname(difference),
        old: taken(old, new),
        new: after,
        because: because(new_rules, difference),
        examples: vec![Example::Request(Sample::new(&difference.request, scheme))],
        may_weaken: scheme == Scheme::Http && ends_redirect_to_https(difference),
        requests: None,
        is_folded: false,
        namespaces: [old, new].into_iter().filter_map(Decision::taken_by).flat_map(namespaces).collect(),
    }
}

/// Returns the namespaces of the route and the backends of a match.
fn namespaces(taker: &Candidate<Effect>) -> impl Iterator<Item = String> {
    let backends = taker.rule().rule().backends().map(|backend| &backend.object);
    backends.chain([&taker.route().key]).map(|key| key.namespace.clone())
}

/// Returns the rule that takes a request, with its listener and policies, in each version.
fn places<'c>(
    configs: [&'c Config; 2],
    tables: [&RouteTable<Effect>; 2],
    Difference { request, old, new }: &Difference<'_, Effect>,
) -> [Option<Place<'c>>; 2] {
    [(0, old), (1, new)].map(|(side, decision)| {
        let listener = tables[side].port(request.port)?.listener(&request.host)?.name();
        let rule = decision.taken_by()?.rule();
        Place::of_index(configs[side], listener, rule.route(), rule.rule().index)
    })
}

/// Returns whether the new rule may admit more requests although its level of protection is no lower, as when an authentication
/// filter has other settings. The module `access` reports lower levels.
fn loses_check(
    old: Option<&Place<'_>>,
    new: Option<&Place<'_>>,
    difference: &Difference<'_, Effect>,
) -> bool {
    let (Some(old), Some(new)) = (old, new) else { return false };
    let Some((before, after)) = difference.old.taken_by().zip(difference.new.taken_by()) else {
        return false;
    };
    new.protection(|_| false) >= old.protection(|_| false)
        && (opens_exit(old, new) || after.rule().action().has_other_guards_than(before.rule().action()))
}

/// Returns whether a generated rule takes a request in one version, and no rule in the other.
fn is_of_generated_rule([old, new]: [&Config; 2], difference: &Difference<'_, Effect>) -> bool {
    match (difference.old.taken_by(), difference.new.taken_by()) {
        (Some(taker), None) => describe::is_generated(old, taker.route(), taker.rule().rule()),
        (None, Some(taker)) => describe::is_generated(new, taker.route(), taker.rule().rule()),
        _ => false,
    }
}

/// Returns whether requests that were redirected to HTTPS now go to a rule that does something else. Having no rule does not
/// count, since nothing is served then.
fn ends_redirect_to_https(Difference { old, new, .. }: &Difference<'_, Effect>) -> bool {
    let redirects = |decision: &Decision<'_, Effect>| {
        decision.taken_by().map(|candidate| candidate.rule().rule().only_redirects_to_https())
    };
    redirects(old) == Some(true) && redirects(new) == Some(false)
}

fn taken(decision: &Decision<'_, Effect>, other: &Decision<'_, Effect>) -> Taken {
    let candidate = match decision {
        Decision::Taken(candidate) => candidate,
        Decision::NotFound => return Taken::nothing("404"),
        Decision::Refused => {
            return Taken::nothing("400, since a backend could interpret the path as a path of another rule");
        }
    };
    let other = other.taken_by().map(|other| other.rule().action());
    Taken { by: Some(describe::rule_of(candidate)), answer: candidate.rule().action().beside(other) }
}

/// Says what became of the match that took the request.
fn because(new_rules: &RouteTable<Effect>, difference: &Difference<'_, Effect>) -> String {
    let Difference { request, old, new } = difference;
    let before = match (old, new) {
        (_, Decision::Refused) => return "servers could take it for a request to another rule now".into(),
        (Decision::Taken(before), _) => before,
        (Decision::NotFound, _) => return "no rule took it before".into(),
        (Decision::Refused, _) => return "all servers read its path alike now".into(),
    };
    let is_same = |other: &Candidate<Effect>| {
        other.route() == before.route()
            && other.hostname() == before.hostname()
            && other.matches() == before.matches()
    };
    let name = &before.route().key;
    let listener = new_rules.port(request.port).and_then(|port| port.listener(&request.host));
    let remaining = listener.and_then(|listener| listener.candidates().find(|other| is_same(other)));
    match (new.taken_by(), remaining) {
        (Some(after), _) if is_same(after) => "the same match handles the request differently".into(),
        (Some(after), Some(remaining)) => match after.rank().advantage_over(&remaining.rank()) {
            Some(advantage) => format!("the match of {name} is still there, and loses on {advantage}"),
            None => format!("the match of {name} is still there, and does not apply"),
        },
        _ => format!("the match of {name} was changed or removed"),
    }
}

fn connection_change(configs: [&Config; 2], difference: &ConnectionDifference<'_, Effect>) -> Change {
    let ConnectionDifference { port, server_name, old, new } = difference;
    let taken =
        |route: &Option<&Layer4Candidate<Effect>>, other: &Option<&Layer4Candidate<Effect>>| match route {
            Some(route) => Taken {
                by: Some(route.name.to_string()),
                answer: route.action.beside(other.map(|other| &other.action)),
            },
            None => Taken::nothing("dropped"),
        };
    let because = match (old, new) {
        (None, _) => "no route took it before",
        (_, None) => "no route takes it any longer",
        (Some(old), Some(new)) if old.name == new.name => "the same route has other backends",
        _ => "another route takes it",
    };
    let begins_with_tls = sample::scheme(&configs, *port) == Scheme::Https;
    Change {
        hostname: describe::hostname(old.or(*new).and_then(Layer4Candidate::hostname)),
        old: taken(old, new),
        new: taken(new, old),
        because: because.into(),
        examples: vec![Example::Connection {
            port: *port,
            server_name: begins_with_tls.then(|| server_name.clone()),
        }],
        may_weaken: false,
        requests: None,
        is_folded: false,
        namespaces: old.iter().chain(new).map(|route| route.name.key.namespace.clone()).collect(),
    }
}

fn listener_change(
    [old, new]: &[Policies<'_>; 2],
    offers: &[Http3Offers<'_>; 2],
    pair: &ListenerPair<'_>,
) -> Option<ListenerChange> {
    let [before, after] =
        [(old, &offers[0], pair.old), (new, &offers[1], pair.new)].map(|(version, offers, name)| {
            let listener = version.config.listeners.get(name?)?;
            Some((listener, Effect::of_listener(version, name?, listener, offers)))
        });
    let effects = [&before, &after].map(|side| side.as_ref().map(|(_, effect)| effect));
    let hostname = before.as_ref().or(after.as_ref()).and_then(|(listener, _)| listener.hostname.as_ref());
    (effects[0] != effects[1]).then(|| ListenerChange {
        port: pair.port,
        hostname: describe::hostname(hostname),
        old: effects[0].map(|effect| effect.beside(effects[1])),
        new: effects[1].map(|effect| effect.beside(effects[0])),
        may_weaken: effects[0].zip(effects[1]).is_some_and(|(old, new)| new.has_other_guards_than(old))
            || before
                .as_ref()
                .zip(after.as_ref())
                .is_some_and(|((old, _), (new, _))| opens_listener(old, new)),
    })
}
