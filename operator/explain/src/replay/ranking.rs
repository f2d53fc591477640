//! Counts the logged requests that each change of a diff affects.

use std::cmp::Reverse;
use std::collections::{BTreeSet, HashMap};

use postern_config::Hostname;
use postern_dataplane::dry_run::replay::Moment;

use super::groups::rule;
use super::ways::{Given, Versions, Way};
use crate::diff::{Example, GatewayView, Reach};
use crate::input::{GatewayError, Input};
use crate::logs::Record;

/// The name of the rule that takes a request; `None` for the requests that match none.
type Taker = Option<String>;

/// Counts the logged requests that each change between two versions of the manifests affects.
pub struct Ranking<'i> {
    versions: Versions<'i>,
    /// The changes of each Gateway.
    changes: HashMap<String, Changes>,
    /// The number of logged requests that each change affects, Gateway by Gateway, in the order in which [`counts`] returns the
    /// changes.
    counts: Vec<u64>,
    /// The number of requests that were added.
    pub requests: u64,
    /// The number of requests whose rule depends on something that was not logged.
    pub uncertain: u64,
}

/// The changes of one Gateway, as positions in [`Ranking::counts`].
#[derive(Default)]
struct Changes {
    /// The changes of routing, by the old and the new rule, with the hostname of the route.
    of_routing: HashMap<[Taker; 2], Vec<(Option<Hostname>, usize)>>,
    /// The changes of policies, by the new rule.
    of_policies: HashMap<Taker, Vec<usize>>,
    /// The listeners that each policy change affects, by the position of the change. An empty set stands for all listeners.
    listeners: HashMap<usize, BTreeSet<String>>,
}

impl<'i> Ranking<'i> {
    /// Starts to count. Fails if a data plane could not start.
    pub fn new(
        [old, new]: [&'i Input; 2],
        views: &[GatewayView],
        given: Given,
    ) -> Result<Self, GatewayError> {
        let (mut all, mut next) = (HashMap::<_, Changes>::new(), 0);
        for view in views {
            let changes = all.entry(view.gateway.clone()).or_default();
            for change in &view.changes {
                let rules = [change.old.by.clone(), change.new.by.clone()];
                changes.of_routing.entry(rules).or_default().push((change.hostname.parse().ok(), next));
                next += 1;
            }
            let reaches = view.access.iter().map(|change| &change.reach);
            let reaches = reaches.chain(view.settings.iter().map(|change| &change.reach));
            for reach in reaches.chain(view.limits.iter().map(|change| &change.reach)) {
                changes.add(reach, next);
                next += 1;
            }
        }
        let mut versions = Versions::new(new, Some(old), given)?;
        versions.needs_old_runs = true;
        Ok(Self { versions, changes: all, counts: vec![0; next], requests: 0, uncertain: 0 })
    }

    /// Counts a request once for each change that affects it, with any host and scheme that it can have had.
    pub fn add(&mut self, record: &Record<'_>) {
        self.requests += 1;
        self.versions.examine(record, Moment::Uncounted, &mut |finding| {
            let (mut met, mut is_uncertain) = (Vec::new(), finding.ways.is_empty());
            for way in finding.ways {
                for run in way.old.iter().chain([&way.new]) {
                    is_uncertain |= !run.decision.rivals.is_empty();
                    let Some(gateway) = run.gateway else { continue };
                    let takers = [way.old.as_ref(), Some(&way.new)].map(|run| {
                        run.filter(|run| run.gateway.is_some_and(|own| own.key == gateway.key)).and_then(rule)
                    });
                    if let Some(changes) = self.changes.get(&gateway.key.to_string()) {
                        changes.find(&takers, way, &mut met);
                    }
                }
            }
            met.sort_unstable();
            met.dedup();
            met.into_iter().for_each(|position| self.counts[position] += 1);
            self.uncertain += u64::from(is_uncertain);
        });
    }

    /// Writes the counts into the views that were passed to [`Self::new`], and sorts Gateways and each kind of change by the
    /// counts.
    pub fn finish(&self, views: &mut [GatewayView]) {
        for ((requests, example), count) in views.iter_mut().flat_map(counts).zip(&self.counts) {
            // Logs have only HTTP requests, so a change of TCP, TLS or UDP connections gets no count instead of a misleading 0.
            *requests =
                (*count > 0 || !matches!(example, Some(Example::Connection { .. }))).then_some(*count);
        }
        let mut most = HashMap::new();
        for view in views.iter_mut() {
            view.changes.sort_by_key(|change| Reverse(change.requests));
            view.access.sort_by_key(|change| Reverse(change.reach.requests));
            view.settings.sort_by_key(|change| Reverse(change.reach.requests));
            view.limits.sort_by_key(|change| Reverse(change.reach.requests));
            most.insert(view.gateway.clone(), counts(view).filter_map(|(requests, _)| *requests).max());
        }
        views.sort_by_key(|view| Reverse(most[&view.gateway]));
    }
}

/// Returns, for each change of a Gateway, the field for its number of logged requests, and its example.
fn counts(view: &mut GatewayView) -> impl Iterator<Item = (&mut Option<u64>, Option<&Example>)> {
    let reaches = view.access.iter_mut().map(|change| &mut change.reach);
    let reaches = reaches.chain(view.settings.iter_mut().map(|change| &mut change.reach));
    let reaches = reaches.chain(view.limits.iter_mut().map(|change| &mut change.reach));
    let of_routing = view.changes.iter_mut().map(|change| (&mut change.requests, change.examples.first()));
    of_routing.chain(reaches.map(|reach| (&mut reach.requests, reach.example.as_ref())))
}

impl Changes {
    fn add(&mut self, reach: &Reach, position: usize) {
        for taker in
            reach.rules.iter().cloned().map(Some).chain(reach.is_for_unmatched_requests.then_some(None))
        {
            self.of_policies.entry(taker).or_default().push(position);
        }
        self.listeners.insert(position, reach.listeners.clone());
    }

    fn find(&self, takers: &[Taker; 2], way: &Way<'_>, met: &mut Vec<usize>) {
        for (hostname, position) in self.of_routing.get(takers).into_iter().flatten() {
            met.extend(
                hostname
                    .as_ref()
                    .is_none_or(|hostname| hostname.matches(way.attempt.host))
                    .then_some(*position),
            );
        }
        for position in self.of_policies.get(&takers[1]).into_iter().flatten() {
            let listeners = &self.listeners[position];
            met.extend(
                (listeners.is_empty() || way.new.listener.is_some_and(|name| listeners.contains(name)))
                    .then_some(*position),
            );
        }
    }
}
