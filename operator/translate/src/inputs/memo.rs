//! Results that are kept from one translation to the next.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::dependency::Topic;
use super::{Changes, Dependency, Inputs};

/// Results by key, each cached until one of its dependencies changes.
#[derive(Debug)]
pub(crate) struct Memo<K, V> {
    results: BTreeMap<Arc<K>, (Vec<Dependency>, V)>,
    /// The keys of results, by the hashes of the inputs that they depend on. `None` is never stored: it is the lower bound of
    /// range queries.
    dependents: BTreeSet<(Topic, Option<Arc<K>>)>,
}

/// What a refresh has changed.
#[derive(Debug)]
pub(crate) struct Refreshed<K, V> {
    /// The results that the refresh has removed. Their keys may have new results.
    pub(crate) outdated: Vec<(K, V)>,
    /// The keys of new results.
    pub(crate) made: Vec<K>,
}

impl<K: Clone + Ord, V> Refreshed<K, V> {
    /// Returns the new results.
    pub(crate) fn results<'a>(&'a self, all: &'a Memo<K, V>) -> impl Iterator<Item = (&'a K, &'a V)> {
        self.made.iter().filter_map(|key| Some((key, all.peek(key)?)))
    }

    /// Returns the changes to apply to a running total: each outdated result with -1, then each new result with 1.
    pub(crate) fn balance<'a>(&'a self, all: &'a Memo<K, V>) -> impl Iterator<Item = (&'a V, i32)> {
        let before = self.outdated.iter().map(|(_, result)| (result, -1));
        before.chain(self.results(all).map(|(_, result)| (result, 1)))
    }

    /// Returns the keys of all results that were added, removed or recomputed. A key may appear twice.
    pub(crate) fn keys(&self) -> impl Iterator<Item = &K> {
        self.outdated.iter().map(|(key, _)| key).chain(&self.made)
    }
}

impl<K, V> Default for Memo<K, V> {
    fn default() -> Self {
        Self { results: BTreeMap::new(), dependents: BTreeSet::new() }
    }
}

impl<K: Clone + Ord, V> Memo<K, V> {
    /// Recomputes the results that `changes` invalidate, and computes those of the `changed` keys. `make` returns `None` for an
    /// object that is gone.
    pub(crate) fn refresh(
        &mut self,
        inputs: &Inputs<'_>,
        changes: &Changes,
        changed: impl Iterator<Item = K>,
        make: impl Fn(&K) -> Option<V>,
    ) -> Refreshed<K, V> {
        let outdated: Vec<K> = self.outdated(inputs, changes).cloned().collect();
        let outdated = outdated.into_iter().filter_map(|key| self.remove(&key).map(|result| (key, result)));
        let outdated: Vec<(K, V)> = outdated.collect();
        let mut made = Vec::new();
        for key in outdated.iter().map(|(key, _)| key.clone()).chain(changed) {
            if !self.results.contains_key(&key)
                && let (Some(result), dependencies) = inputs.record(|| make(&key))
            {
                made.push(key.clone());
                let key = Arc::new(key);
                self.dependents
                    .extend(dependencies.iter().map(|dependency| (dependency.topic(), Some(key.clone()))));
                self.results.insert(key, (dependencies, result));
            }
        }
        Refreshed { outdated, made }
    }

    /// Returns whether a refresh would recompute any result.
    pub(crate) fn is_outdated(&self, inputs: &Inputs<'_>, changes: &Changes) -> bool {
        self.outdated(inputs, changes).next().is_some()
    }

    /// Returns the keys of the results that `changes` invalidate. Only results that depend on a changed input are examined.
    fn outdated(&self, inputs: &Inputs<'_>, changes: &Changes) -> impl Iterator<Item = &K> {
        let dependents = |topic: Topic| {
            let rest = self.dependents.range((topic, None)..);
            rest.take_while(move |(other, _)| *other == topic).filter_map(|(_, key)| key.as_deref())
        };
        let concerned: BTreeSet<&K> = match changes.all {
            true => self.results.keys().map(Arc::as_ref).collect(),
            false => changes.topics.iter().copied().flat_map(dependents).collect(),
        };
        concerned.into_iter().filter(|key| changes.invalidate(&self.results[*key].0, inputs))
    }

    /// Removes a result.
    pub(crate) fn remove(&mut self, key: &K) -> Option<V> {
        let (key, (dependencies, result)) = self.results.remove_entry(key)?;
        for dependency in dependencies {
            self.dependents.remove(&(dependency.topic(), Some(key.clone())));
        }
        Some(result)
    }

    /// Returns a cached result, and adds its dependencies to those of the result that is being computed.
    pub(crate) fn get(&self, inputs: &Inputs<'_>, key: &K) -> Option<&V> {
        let (dependencies, result) = self.results.get(key)?;
        dependencies.iter().for_each(|dependency| inputs.depend(|| dependency.clone()));
        Some(result)
    }

    /// Returns a cached result without recording a dependency. The caller has to follow the changes that `refresh` reports.
    pub(crate) fn peek(&self, key: &K) -> Option<&V> {
        self.results.get(key).map(|(_, result)| result)
    }

    /// Returns all results, in the order of their keys.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&K, &V)> {
        self.results.iter().map(|(key, (_, result))| (&**key, result))
    }
}
