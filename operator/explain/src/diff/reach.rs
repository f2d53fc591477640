//! Finds the rules and listeners that a change of policies reaches.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_compare::{self as compare, Difference, ListenerPair, SampleRequest, Undecided};
use postern_config::routing::{Candidate, RouteTable};
use postern_config::{Attachment, Config, RouteName, RouteRule};
use serde::Serialize;

use super::view::Example;
use crate::describe;
use crate::describe::policy::Policies;
use crate::describe::sample::{self, Sample};

/// The old and the new version of a value.
pub type Both<T> = [T; 2];

/// The requests or connections that one change concerns.
#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Reach {
    /// The rules, and the routes without rules, that take the requests or connections now.
    pub rules: BTreeSet<String>,
    /// Whether the requests that match no rule are concerned too.
    pub is_for_unmatched_requests: bool,
    /// The listeners that are concerned; none for a setting of a backend.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub listeners: BTreeSet<String>,
    /// An example of an affected request or connection that a rule takes. A changed rate limit does not necessarily count it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub example: Option<Example>,
    /// The number of logged requests that are concerned, if there is a log.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requests: Option<u64>,
    /// The namespaces of the routes that take the requests, before and after the change; empty for a setting of a backend.
    #[serde(skip)]
    pub(super) namespaces: BTreeSet<String>,
}

impl Reach {
    /// Adds a request, and the rule that takes it in `config`.
    pub(super) fn add<A>(&mut self, config: &Config, request: &SampleRequest, taker: &Candidate<A>) {
        self.rules.insert(describe::rule_of(taker));
        self.namespaces.insert(taker.route().key.namespace.clone());
        let scheme = sample::scheme(&[config], request.port);
        self.example.get_or_insert_with(|| Example::Request(Sample::new(request, scheme)));
    }
}

/// Compares the settings or limits that apply to requests in the old and the new version, as `applied` returns them. Requests
/// that have a rule in only one version are skipped, since they are reported as changes of routing. Returns the hosts that could
/// not be compared.
///
/// `listeners` pairs the old and new listeners that get the same requests. Wherever the `effect` of the two values may differ,
/// `changed` gets both values and a function that adds the requests concerned to a `Reach`.
pub fn compare<'c, K: Ord, V, E: PartialEq>(
    versions: &Both<Policies<'c>>,
    listeners: &[ListenerPair<'_>],
    policies_of: impl Fn(&'c Config, &str) -> K,
    applied: impl Fn(&Policies<'c>, &str, Option<(&RouteName, &RouteRule)>) -> V,
    effect: impl Fn(V) -> E,
    mut changed: impl FnMut(&Both<V>, &dyn Fn(&mut Reach)),
) -> Vec<Undecided> {
    // Listeners with the same policies are compared together, since a rule gets the same values on each. Usually all listeners
    // have the same policies.
    let mut classes: BTreeMap<_, Vec<Both<&str>>> = BTreeMap::new();
    for names in listeners.iter().filter_map(|pair| Some([pair.old?, pair.new?])) {
        changed(&[0, 1].map(|side| applied(&versions[side], names[side], None)), &|reach| {
            reach.listeners.insert(names[1].into());
            reach.is_for_unmatched_requests = true;
        });
        classes
            .entry([0, 1].map(|side| policies_of(versions[side].config, names[side])))
            .or_default()
            .push(names);
    }
    let mut undecided = Vec::new();
    for class in classes.values() {
        let tables = [0, 1].map(|side| {
            let (config, first) = narrowed(&versions[side], &class.iter().map(|names| names[side]).collect());
            RouteTable::build(&config, |route, _, rule| {
                effect(applied(&versions[side], first, Some((route, rule))))
            })
        });
        let comparison = compare::compare(&tables[0], &tables[1]);
        for Difference { request, old, new } in &comparison.differences {
            let sides = [(0, old), (1, new)].map(|(side, decision)| {
                let listener = tables[side].port(request.port)?.listener(&request.host)?.name();
                let taker = decision.taken_by()?;
                let rule = (taker.route(), taker.rule().rule());
                Some((applied(&versions[side], listener, Some(rule)), listener, taker))
            });
            let [Some((before, ..)), Some((after, listener, taker))] = sides else { continue };
            changed(&[before, after], &|reach| {
                reach.listeners.insert(listener.to_string());
                reach.add(versions[1].config, request, taker);
            });
        }
        undecided.extend(comparison.undecided);
    }
    undecided
}

/// Returns the configuration with only the routes of `listeners`, and the name of the first listener, which stands for all since
/// they have the same policies. Comparing the routing tables of two such configurations also finds the requests that move to a
/// rule with other policies.
pub fn narrowed<'l>(version: &Policies<'_>, listeners: &BTreeSet<&'l str>) -> (Config, &'l str) {
    let is_kept = |attachment: &Attachment| listeners.contains(&*attachment.listener);
    let mut config = version.config.clone();
    config.routes.retain(|_, route| route.attachments.iter().any(is_kept));
    config.routes.for_each_mut(|_, route| Arc::make_mut(route).attachments.retain(is_kept));
    config.layer4_routes.for_each_mut(|_, route| Arc::make_mut(route).attachments.retain(is_kept));
    (config, listeners.first().copied().unwrap_or_default())
}
