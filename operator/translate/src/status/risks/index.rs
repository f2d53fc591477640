//! Finds the few routes that a route has to be compared with, and the routes to compare again after another one has changed.
//!
//! A topic is a backend, a path or a redirect that routes can have in common. The index has an "offer" for each topic that a
//! route protects, and a "question" for each topic that a route uses. Two routes are compared only if the offer of one has more
//! access checks than the question of the other, so routes that only share their Gateway's policy are never compared.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;

use postern_config::{BackendKey, Hostname, ObjectKey, Protocol, RouteName};

use super::ways::{Way, Ways, path_text};
use crate::route::host_listeners::wildcards_above;

/// The most routes that one route is compared with in the search for bypassed access checks.
const MAX_COMPARED: usize = 16;
/// The most backends, paths and redirects under which a route is indexed, and the most that are looked up for it.
const MAX_TOPICS: usize = 512;

/// A backend, a path or a redirect that two routes can have in common. The pairs are a Gateway and the name of a listener.
#[derive(Hash)]
enum Topic<'a> {
    Backend(&'a BackendKey),
    Path((&'a ObjectKey, &'a str), Option<Hostname>, &'a str),
    Redirect((&'a ObjectKey, &'a str), Option<Hostname>),
}

/// The hash of a backend, path or redirect that routes can have in common. A collision only costs a comparison.
type Digest = u64;
/// The number of access checks that requests pass at a rule on one listener.
type Strength = usize;
/// The route in an entry of `offers` or `questions`. `None` is never stored: it is the lower bound of range queries.
type Member = Option<Arc<RouteName>>;
/// The backends, paths and redirects for which one of the best-protected routes has changed, each with the highest number of
/// access checks among the changed routes.
pub(super) type Shifts = BTreeMap<Digest, Strength>;

/// An index of routes by the backends, paths and redirects that they protect (`offers`) or use (`questions`). While no route
/// protects anything, `questions` stays empty too.
#[derive(Debug, Default)]
pub(super) struct Index {
    offering: BTreeMap<Arc<RouteName>, Ways>,
    offers: BTreeSet<(Digest, Reverse<Strength>, Member)>,
    asking: BTreeMap<Arc<RouteName>, Vec<(Digest, Strength)>>,
    questions: BTreeSet<(Digest, Strength, Member)>,
}

impl Index {
    /// Returns whether no route has an access check or a redirect to HTTPS that another route could bypass.
    pub(super) fn is_empty(&self) -> bool {
        self.offering.is_empty()
    }

    /// Records which backends, paths and redirects a route now protects. Adds to `shifts` those for which the route is or was
    /// among the best-protected ones.
    pub(super) fn offer(&mut self, name: &RouteName, ways: Option<Ways>, shifts: &mut Shifts) {
        if self.offering.get(name) == ways.as_ref() {
            return;
        }
        let mut note = |index: &Self, topic, strength| {
            let is_new = shifts.get(&topic).is_none_or(|known| *known < strength);
            if is_new && index.leading(topic, 0).any(|leader| **leader == *name) {
                shifts.insert(topic, strength);
            }
        };
        if let Some((name, old)) = self.offering.remove_entry(name) {
            for (topic, strength) in offers(&old) {
                note(self, topic, strength);
                self.offers.remove(&(topic, Reverse(strength), Some(name.clone())));
            }
        }
        let new = ways.as_ref().map(offers).unwrap_or_default();
        let Some(ways) = ways.filter(|_| !new.is_empty()) else { return };
        let name = Arc::new(name.clone());
        for (topic, strength) in new {
            self.offers.insert((topic, Reverse(strength), Some(name.clone())));
            note(self, topic, strength);
        }
        self.offering.insert(name, ways);
    }

    /// Returns the routes with fewer access checks than a changed route in `shifts`, which need a new comparison. Some come
    /// twice.
    pub(super) fn concerned(&self, shifts: &Shifts) -> Vec<Arc<RouteName>> {
        let weaker = shifts
            .iter()
            .flat_map(|(&topic, &strength)| self.questions.range((topic, 0, None)..(topic, strength, None)));
        weaker.filter_map(|(.., name)| name.clone()).collect()
    }

    /// Replaces the backends, paths and redirects that a route uses, and returns the better-protected routes to compare it with.
    pub(super) fn others(&mut self, name: &RouteName, ways: Option<&Ways>) -> Vec<&Ways> {
        if let Some((name, old)) = self.asking.remove_entry(name) {
            for (topic, strength) in old {
                self.questions.remove(&(topic, strength, Some(name.clone())));
            }
        }
        let Some(ways) = ways.filter(|_| !self.is_empty()) else { return Vec::new() };
        let (name, asked) = (Arc::new(name.clone()), questions(ways));
        self.questions.extend(asked.iter().map(|&(topic, strength)| (topic, strength, Some(name.clone()))));
        self.asking.insert(name.clone(), asked.clone());
        let others = BTreeSet::from_iter(
            asked.into_iter().flat_map(|(topic, strength)| self.leading(topic, strength)),
        );
        let others = others.into_iter().filter(|other| **other != name).take(MAX_COMPARED);
        others.filter_map(|other| self.offering.get(other)).collect()
    }

    /// Returns up to `MAX_COMPARED` routes that protect a backend, path or redirect with more than `above` access checks, those
    /// with the most checks first.
    fn leading(&self, topic: Digest, above: Strength) -> impl Iterator<Item = &Arc<RouteName>> {
        let stronger =
            self.offers.range((topic, Reverse(Strength::MAX), None)..(topic, Reverse(above), None));
        stronger.filter_map(|(.., name)| name.as_ref()).take(MAX_COMPARED)
    }
}

fn offers(ways: &Ways) -> Vec<(Digest, Strength)> {
    digests(ways.all.iter().flat_map(|way| {
        let guarded = (!way.checks.is_empty()).then(|| targets(way, way.backends())).into_iter().flatten();
        let redirects =
            way.hostnames().filter(|_| way.upgrades()).map(|own| Topic::Redirect(way.place(), own.cloned()));
        guarded.chain(redirects.map(|topic| (topic, 1)))
    }))
}

fn questions(ways: &Ways) -> Vec<(Digest, Strength)> {
    digests(ways.all.iter().filter(|way| way.forwards()).flat_map(|way| {
        let cleartext =
            way.hostnames().filter(|_| ways.takes_any_listener && way.listener.protocol == Protocol::Http);
        let covering = cleartext
            .flat_map(|own| own.into_iter().flat_map(wildcards_above).map(Some).chain([own.cloned(), None]));
        let redirects = covering.map(|hostname| Topic::Redirect(way.place(), hostname));
        redirects.map(|topic| (topic, 0)).chain(targets(way, way.reached()))
    }))
}

/// Returns the index entries for a rule on one listener: the given `backends` and the rule's paths, each with the rule's number
/// of access checks.
fn targets<'a>(
    way: &'a Way,
    backends: impl Iterator<Item = &'a BackendKey>,
) -> impl Iterator<Item = (Topic<'a>, Strength)> {
    let paths = way.hostnames().flat_map(move |own| {
        way.rule()
            .matches
            .iter()
            .map(move |wanted| Topic::Path(way.place(), way.hosts(own), path_text(&wanted.path)))
    });
    backends.map(Topic::Backend).chain(paths).map(|topic| (topic, way.checks.len()))
}

fn digests<'a>(topics: impl Iterator<Item = (Topic<'a>, Strength)>) -> Vec<(Digest, Strength)> {
    let mut all = Vec::from_iter(topics.take(MAX_TOPICS).map(|(topic, strength)| {
        let mut hasher = DefaultHasher::new();
        // A backend counts as the same with or without a Backend filter, which changes only how the backend is connected to.
        match topic {
            Topic::Backend(key) => Topic::Backend(&key.without_filter()).hash(&mut hasher),
            other => other.hash(&mut hasher),
        }
        (hasher.finish(), strength)
    }));
    all.sort_unstable();
    all.dedup();
    all
}
