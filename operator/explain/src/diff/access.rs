//! Compares what protects requests and connections, whichever AccessPolicies it comes from.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_compare::{self as compare, Comparison, Connections, Difference, Undecided};
use postern_config::routing::{Layer4Table, RouteTable};
use postern_config::{Config, Port, RouteMatch, Scheme, acme};
use serde::Serialize;

use super::effect::Effect;
use super::fields;
use super::headline::{Headline, Side};
use super::reach::{Both, Reach, narrowed};
use super::view::Example;
use crate::describe;
use crate::describe::access::{Place, Protection, narrowest};
use crate::describe::policy::Policies;
use crate::describe::policy::access::{Access, Checked, Covering};
use crate::describe::sample;
use crate::describe::strictness::Requests;

/// The fields of an AccessPolicy that a diff need not list: the text of its checks shows them in full, or they follow from
/// others.
const DESCRIBED: [&str; 14] = [
    "fault",
    "audits",
    "exempt",
    "exemptsSolvers",
    "writtenHeaders",
    "addresses",
    "trustedAddresses",
    "csrf",
    "inheritsIdentity",
    "authorization",
    "externalTimeout",
    "externalCache",
    "externalFailsOpen",
    "externalPrefix",
];
/// The fields of an AccessPolicy that the text of its checks shows only in part.
const SUMMARIZED: [&str; 2] = ["authentication", "external"];

/// The routing tables of one version of a Gateway, for requests and for connections.
type Tables<'t> = Connections<'t, Effect, Effect>;

/// Requests or connections whose protection changes in the same way.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct AccessChange {
    /// The protection before and after.
    #[serde(flatten)]
    pub headline: Headline,
    /// The exemptions and checks that no longer apply, each with its policy.
    pub removed: Vec<String>,
    /// The exemptions and checks that are new.
    pub added: Vec<String>,
    /// The requests or connections that the change concerns.
    #[serde(flatten)]
    pub reach: Reach,
}

/// What matters of an [`Access`] to clients: not the names of policies, nor the policies that are replaced or check nothing.
#[derive(Clone, PartialEq)]
struct Effective(Protection, bool, Vec<Arc<Checked>>);

impl Effective {
    fn new(access: &Access) -> Self {
        let checked = access.in_force().map(|it| Arc::clone(&it.checked)).filter(|it| !it.checks.is_empty());
        Self(access.protection, access.unmet.is_some(), checked.collect())
    }
}

/// The changes of protection between two versions of a Gateway.
struct Changes<'a, 'c> {
    versions: &'a Both<Policies<'c>>,
    tables: Both<&'a Tables<'a>>,
    /// The changes so far, keyed by what changes, so that one edit of a policy is one change however many rules it reaches.
    found: BTreeMap<Identity, AccessChange>,
}

/// The old and the new protection, with the removed and the added descriptions of checks.
type Identity = (Headline, Both<Vec<String>>);

/// Returns the changes of protection, and the hosts that could not be compared. `routing` is the comparison of `tables`.
pub fn compare(
    versions: &Both<Policies<'_>>,
    tables: Both<&Tables<'_>>,
    routing: &Comparison<'_, Effect>,
) -> (Vec<AccessChange>, Vec<Undecided>) {
    let (mut changes, mut undecided) = (Changes { versions, tables, found: BTreeMap::new() }, Vec::new());
    if !versions.iter().any(|it| has_guards(it.config)) {
        return Default::default();
    }
    // A rule has the same protection on all listeners that protect it in the same way, which is usually all of them.
    let mut classes: BTreeMap<String, Both<BTreeSet<&str>>> = BTreeMap::new();
    for pair in &routing.listeners {
        let names = [pair.old, pair.new];
        let listeners = [0, 1].map(|side| versions[side].config.listeners.get(names[side]?));
        let kinds = listeners.map(|it| it.map(|it| (&it.guards, describe::protocol(&it.protocol))));
        let access = [0, 1].map(|side| Some(versions[side].access(names[side]?, None)));
        let class = classes
            .entry(format!("{kinds:?}{:?}", access.each_ref().map(|it| it.as_ref().map(|it| it.protection))));
        class.or_default().iter_mut().zip(names).for_each(|(class, name)| class.extend(name));
        let sides = [0, 1].map(|side| {
            Some(Side {
                place: Place::of_rule(versions[side].config, names[side]?, None)?,
                wanted: Some(Requests {
                    hostnames: Vec::from_iter(listeners[side]?.hostname.clone()),
                    request: RouteMatch::default(),
                }),
            })
        });
        if let ([Some(old), Some(new)], Some(name)) = (&sides, pair.new)
            && listeners.iter().flatten().all(|it| !it.protocol.is_layer4())
            && let Some(reach) = changes.add(Some(old), new, name)
        {
            reach.is_for_unmatched_requests = true;
        }
    }
    for class in classes.values() {
        let parts = [0, 1].map(|side| {
            let version = &versions[side];
            let (config, first) = narrowed(version, &class[side]);
            (
                RouteTable::build(&config, |name, route, rule| {
                    (Effective::new(&version.access(first, Some((name, rule)))), acme::is_plain_solver(route))
                }),
                Layer4Table::build(&config, |name, _| Effective::new(&version.layer4_access(first, name))),
            )
        });
        let [old, new] = &parts;
        let comparison = compare::compare(&old.0, &new.0);
        for difference in comparison.differences.iter().filter(|it| it.old.taken_by().is_some()) {
            changes.of_request(difference);
        }
        undecided.extend(comparison.undecided);
        let [old, new] = parts.each_ref().map(|(listeners, routes)| Connections { listeners, routes });
        for it in compare::compare_connections(&old, &new) {
            changes.of_connection(it.port, it.server_name);
        }
    }
    for difference in routing.differences.iter().filter(|it| it.old.taken_by().is_none()) {
        changes.of_request(difference);
    }
    (changes.found.into_values().collect(), undecided)
}

fn has_guards(config: &Config) -> bool {
    let of_listeners = config.listeners.keys().filter_map(|name| Place::of_rule(config, name, None));
    let has_checks = |place: Place<'_>| place.guards.is_err() || !place.checks().is_empty();
    !config.access_policies.is_empty()
        || of_listeners.chain(Place::all(config).into_iter().map(|(.., place)| place)).any(has_checks)
}

fn listener<'t>(tables: &Tables<'t>, port: Port, host: &str) -> Option<&'t str> {
    Some(&**tables.listeners.port(port)?.listener(host)?.name())
}

impl Changes<'_, '_> {
    /// Adds what changes for a request that a rule takes now.
    fn of_request<A>(&mut self, Difference { request, old, new }: &Difference<'_, A>) -> Option<()> {
        let Self { versions, tables, .. } = *self;
        let listeners = tables.map(|table| listener(table, request.port, &request.host));
        let [before, after] = [(0, old), (1, new)].map(|(side, decision)| {
            let (config, taker) = (versions[side].config, decision.taken_by()?);
            let place = Place::of_rule(config, listeners[side]?, Some((taker.route(), taker.rule().rule())))?;
            let hostnames = Vec::from_iter(narrowest(place.listener, taker.hostname()));
            Some(Side { place, wanted: Some(Requests { hostnames, request: taker.matches().clone() }) })
        });
        let new = new.taken_by()?;
        self.add(before.as_ref(), &after?, listeners[1]?)?.add(versions[1].config, request, new);
        Some(())
    }

    /// Adds what changes for a connection or datagram that a route takes now.
    fn of_connection(&mut self, port: Port, server_name: String) -> Option<()> {
        let Self { versions, tables, .. } = *self;
        let [old, new] = [0, 1].map(|side| {
            let name = listener(tables[side], port, &server_name)?;
            let route = &tables[side].routes.select(name, &server_name)?.name;
            let config = versions[side].config;
            let place = Place::of_layer4(config, name, route)?;
            Some((name, route.to_string(), Side { place, wanted: None }))
        });
        let (name, route, new) = new?;
        let reach = self.add(old.as_ref().map(|(.., side)| side), &new, name)?;
        reach.rules.insert(route);
        let has_name = sample::scheme(&[versions[1].config], port) == Scheme::Https;
        reach
            .example
            .get_or_insert(Example::Connection { port, server_name: has_name.then_some(server_name) });
        Some(())
    }

    /// Records the change of protection from `old` to `new`, and returns the requests it concerns; `None` if nothing changes.
    fn add(&mut self, old: Option<&Side<'_>>, new: &Side<'_>, listener: &str) -> Option<&mut Reach> {
        let (before, after) =
            (old.map(|old| self.versions[0].access_of(&old.place)), self.versions[1].access_of(&new.place));
        let is_spared = |side: &Side<'_>| {
            side.place.is_solver && side.place.enforced().any(|guard| guard.policy.exempts_solvers)
        };
        if before.as_ref().is_some_and(|before| Effective::new(before) == Effective::new(&after))
            && old.is_some_and(is_spared) == is_spared(new)
        {
            return None;
        }
        let sides = [&before.unwrap_or_default(), &after];
        let mut lines = differing(sides, checks_and_fields);
        if lines.iter().all(Vec::is_empty) {
            lines = differing(sides, |checked, _| Vec::from_iter(fields::of(&checked.value, "")));
        }
        let headline = Headline::new(old, new);
        let [removed, added] = lines.clone();
        let change = AccessChange { headline: headline.clone(), removed, added, reach: Reach::default() };
        let reach = &mut self.found.entry((headline, lines)).or_insert(change).reach;
        reach.listeners.insert(listener.into());
        let routes = old.into_iter().chain([new]).filter_map(|side| side.place.route);
        reach.namespaces.extend(routes.map(|route| route.key.namespace.clone()));
        Some(reach)
    }
}

/// Returns one line for each check of a policy, and one for each field that those lines do not show and that differs in the
/// `other` version of the policy. The fields of an `authentication` or `external` that `other` lacks entirely are left out.
fn checks_and_fields(checked: &Checked, other: Option<&Checked>) -> Vec<String> {
    let mut lines = checked.checks.clone();
    let Some(other) = other else { return lines };
    for (name, value) in checked.value.as_object().into_iter().flatten() {
        let theirs = other.value.get(name);
        if !DESCRIBED.contains(&&**name) && (theirs.is_some() || !SUMMARIZED.contains(&&**name)) {
            lines.extend(fields::of(value, name).difference(&fields::of(&theirs, name)).cloned());
        }
    }
    lines
}

/// Returns the lines about checks that only the old version has, and those that only the new version has. A policy that is
/// unchanged or only renamed yields no line.
///
/// `lines` describes a policy, given its other version: the policy of the same name, or else one that may be it renamed.
fn differing(
    sides: Both<&Access>,
    lines: impl Fn(&Checked, Option<&Checked>) -> Vec<String>,
) -> Both<Vec<String>> {
    let changed = [0, 1].map(|side| {
        let is_changed =
            |own: &&Covering| sides[1 - side].in_force().all(|other| other.checked != own.checked);
        Vec::from_iter(sides[side].in_force().filter(is_changed))
    });
    let namesake = |side: usize, of: &Covering| changed[side].iter().find(|other| other.policy == of.policy);
    let all = [0, 1].map(|side| {
        let mut all = Vec::new();
        for own in &changed[side] {
            let renamed = changed[1 - side].iter().filter(|other| namesake(side, other).is_none());
            let shared = |other: &Covering| {
                SUMMARIZED.map(|name| [*own, other].iter().all(|one| one.checked.value.get(name).is_some()))
            };
            let other = namesake(1 - side, own).or_else(|| renamed.max_by_key(|other| shared(other)));
            let lines = lines(&own.checked, other.map(|other| &*other.checked));
            all.extend(lines.into_iter().map(|line| format!("{}: {line}", own.label())));
        }
        all.extend(sides[side].unmet.iter().map(|name| format!("{name}: {}", sides[side].why_unmet())));
        all
    });
    [0, 1].map(|side| {
        let others = BTreeSet::from_iter(&all[1 - side]);
        all[side].iter().filter(|line| !others.contains(line)).cloned().collect()
    })
}
