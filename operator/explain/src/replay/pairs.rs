//! Remembers how each old rule compares with a new rule, so that a line costs only a lookup.

use std::cell::RefCell;
use std::collections::HashMap;
use std::hash::Hash;
use std::sync::Arc;

use foldhash::fast::RandomState;
use postern_dataplane::dry_run::replay::{Outcome, RuleRef};

use super::gateways::{Run, Selected};
use crate::diff::pair::{Certificates, Differences, Taker, refuse_alike};

/// The most entries in each cache of comparisons between old and new rules.
const MAX_PAIRS: usize = 100_000;

/// The cached comparisons between old and new rules.
#[derive(Default)]
pub(super) struct Pairs {
    /// The comparisons of rules, by the old and the new match and by whether the request is served.
    of_runs: Memo<([Position; 2], bool), Option<Pair>>,
    /// The comparisons of rules, by the memory addresses of the old listener and match, and by the new match.
    of_matches: Memo<([usize; 2], Position), Option<Pair>>,
    /// The comparisons of certificates, by the memory addresses of the listeners' names.
    certificates: Memo<[usize; 2], Option<Arc<Certificates>>>,
}

type Memo<K, V> = RefCell<HashMap<K, V, RandomState>>;

/// Identifies a match on a listener.
#[derive(Clone, Copy, Eq, Hash, PartialEq)]
struct Position {
    /// The memory address of the listener's name, which also identifies the Gateway.
    listener: Option<usize>,
    rule: Option<u32>,
    match_index: usize,
}

#[derive(Clone)]
struct Pair {
    differences: Option<Arc<Differences>>,
    certificates: Option<Arc<Certificates>>,
    refuses_alike: bool,
}

impl Pairs {
    /// Returns how the old and the new rule of a request with the same outcome differ, at the first Gateway where they do.
    pub(super) fn compare(&self, old: &Run<'_>, new: &Run<'_>, host: &str) -> Option<Arc<Differences>> {
        self.at_each_gateway(old, new).find_map(|pair| pair?.for_host(host))
    }

    /// Returns whether a request that the old rule has served passes the checks and limits of the new rule.
    pub(super) fn refuse_alike(&self, old: &Run<'_>, new: &Run<'_>) -> bool {
        self.at_each_gateway(old, new).all(|pair| pair.is_some_and(|pair| pair.refuses_alike))
    }

    fn at_each_gateway(&self, old: &Run<'_>, new: &Run<'_>) -> impl Iterator<Item = Option<Pair>> {
        new.at_each_gateway().map(move |new| {
            let old = old.at_each_gateway().find(|old| old.gateway_key() == new.gateway_key()).unwrap_or(old);
            let is_served = old.decision.rule.is_some()
                && new.decision.rule.is_some()
                && !matches!(new.decision.outcome, Outcome::Reply { reason: Some(_), .. });
            let compare = || Some(self.pair([&old.taker()?, &new.taker()?], is_served));
            remember(&self.of_runs, ([Position::of(old), Position::of(new)], is_served), compare)
        })
    }

    /// Returns whether an old match sends its requests to the backend of a new run, in the same way.
    pub(super) fn is_same(&self, old: &Selected<'_>, new: &Run<'_>, host: &str) -> bool {
        let key = [old.listener.as_ptr().addr(), std::ptr::from_ref(old.candidate).addr()];
        let compare = || {
            let takers = [&old.taker()?, &new.taker()?];
            old.only_leads_to(&new.decision.outcome).then(|| self.pair(takers, true))
        };
        remember(&self.of_matches, (key, Position::of(new)), compare)
            .is_some_and(|pair| pair.for_host(host).is_none())
    }

    fn pair(&self, takers: [&Taker<'_>; 2], is_served: bool) -> Pair {
        let differences = Differences::new(takers, is_served);
        let listeners = takers.map(|taker| taker.place.listener_name.as_ptr().addr());
        Pair {
            differences: (!differences.is_empty()).then(|| Arc::new(differences)),
            certificates: remember(&self.certificates, listeners, || Certificates::new(takers).map(Arc::new)),
            refuses_alike: refuse_alike(takers),
        }
    }
}

impl Pair {
    fn for_host(mut self, host: &str) -> Option<Arc<Differences>> {
        if let Some(secret) = self.certificates.as_ref().and_then(|certificates| certificates.lost(host)) {
            Arc::make_mut(self.differences.get_or_insert_default()).add_certificate(secret);
        }
        self.differences
    }
}

impl Position {
    fn of(run: &Run<'_>) -> Self {
        Self {
            listener: run.listener.map(|name| name.as_ptr().addr()),
            rule: run.decision.rule.as_ref().map(RuleRef::id),
            match_index: run.decision.match_index,
        }
    }
}

fn remember<K: Eq + Hash, V: Clone>(memo: &Memo<K, V>, key: K, find: impl FnOnce() -> V) -> V {
    let mut known = memo.borrow_mut();
    if known.len() >= MAX_PAIRS {
        known.clear();
    }
    known.entry(key).or_insert_with(find).clone()
}
