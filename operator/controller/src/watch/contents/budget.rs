//! The memory budget of each namespace for the Secrets and ConfigMaps that other objects refer to.
//!
//! Objects are kept from the oldest on, until one does not fit. That depends on the objects alone and not on the order of events,
//! so all replicas agree. If all namespaces together need more than the total budget, the largest are cut to an equal share.

use std::collections::BTreeMap;

use postern_translate::kinds::{Invalid, ObjectRef};

/// An object with its creation time in seconds, which sorts the oldest first.
pub type Aged = (i64, ObjectRef);

/// The memory budgets for the Secrets and ConfigMaps of all namespaces.
#[derive(Debug)]
pub struct Budgets {
    /// The most bytes of Secrets and ConfigMaps that are kept for each namespace.
    limit: usize,
    /// The most bytes of Secrets and ConfigMaps that are kept for all namespaces together.
    total: Option<usize>,
    /// The effective limit of each namespace: `limit`, reduced if the total demands that.
    share: usize,
    /// The bytes of the referenced Secrets and ConfigMaps of all namespaces, including those over budget.
    demand: usize,
    of_namespaces: BTreeMap<String, Budget>,
}

/// The sizes of one namespace's Secrets and ConfigMaps, in bytes. All `within` its budget are older than all `beyond` it.
#[derive(Debug, Default)]
struct Budget {
    within: BTreeMap<Aged, usize>,
    beyond: BTreeMap<Aged, usize>,
    used: usize,
    /// The bytes of the namespace's referenced Secrets and ConfigMaps, including those over budget.
    demand: usize,
}

impl Budgets {
    /// Creates empty budgets of `limit` bytes each, and of `total` bytes together.
    pub fn new(limit: usize, total: Option<usize>) -> Self {
        Self { limit, total, share: limit, demand: 0, of_namespaces: BTreeMap::new() }
    }

    /// Returns the reason to report for a Secret or ConfigMap whose contents are dropped because they exceed the memory budget.
    pub fn refusal(&self) -> Invalid {
        if self.total.is_some() { Invalid::OverShare } else { Invalid::OverBudget(self.limit) }
    }

    /// Returns whether a Secret or ConfigMap fits into its namespace's memory budget; `None` if it is not charged to the budget.
    pub fn admits(&self, object: &Aged) -> Option<bool> {
        let budget = self.of_namespaces.get(&object.1.1.namespace)?;
        let is_within = budget.within.contains_key(object);
        (is_within || budget.beyond.contains_key(object)).then_some(is_within)
    }

    /// Counts an object with this size, or no longer counts it. Returns the objects that may have crossed the limit as a result.
    pub fn set(&mut self, object: &Aged, size: Option<usize>) -> Vec<ObjectRef> {
        if size.is_none() && self.admits(object).is_none() {
            return Vec::new();
        }
        let namespace = &object.1.1.namespace;
        let budget = self.of_namespaces.entry(namespace.clone()).or_default();
        let within = budget.within.remove(object).unwrap_or(0);
        let before = within + budget.beyond.remove(object).unwrap_or(0);
        budget.used -= within;
        budget.demand = budget.demand - before + size.unwrap_or(0);
        self.demand = self.demand - before + size.unwrap_or(0);
        match size {
            Some(size) if budget.within.last_key_value().is_some_and(|(last, _)| object < last) => {
                budget.used += size;
                budget.within.insert(object.clone(), size);
            }
            Some(size) => _ = budget.beyond.insert(object.clone(), size),
            None => {}
        }
        let mut moved = budget.move_boundary(self.share);
        if budget.within.is_empty() && budget.beyond.is_empty() {
            self.of_namespaces.remove(namespace);
        }
        let share = self.fair_share();
        if std::mem::replace(&mut self.share, share) != share {
            moved.extend(self.of_namespaces.values_mut().flat_map(|budget| budget.move_boundary(share)));
        }
        moved
    }

    /// Returns the largest limit for each namespace that keeps all of them within the total.
    fn fair_share(&self) -> usize {
        let Some(mut left) = self.total.filter(|total| self.demand > *total) else { return self.limit };
        let mut demands = Vec::from_iter(self.of_namespaces.values().map(|budget| budget.demand));
        demands.sort_unstable();
        for (served, demand) in demands.iter().enumerate() {
            let share = left / (demands.len() - served);
            if *demand > share {
                return share.min(self.limit);
            }
            left -= demand;
        }
        self.limit
    }
}

impl Budget {
    fn move_boundary(&mut self, limit: usize) -> Vec<ObjectRef> {
        let mut moved = Vec::new();
        while self.used > limit
            && let Some((object, size)) = self.within.pop_last()
        {
            self.used -= size;
            moved.push(object.1.clone());
            self.beyond.insert(object, size);
        }
        while let Some(oldest) = self.beyond.first_entry().filter(|it| *it.get() <= limit - self.used) {
            let (object, size) = oldest.remove_entry();
            self.used += size;
            moved.push(object.1.clone());
            self.within.insert(object, size);
        }
        moved
    }
}

#[cfg(test)]
mod tests {
    use postern_config::ObjectKey;
    use postern_translate::kinds::Kind;
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn oldest_objects_are_within_the_budget_whatever_the_order_of_events(
            events in prop::collection::vec((0..8_i64, prop::option::weighted(0.8, 0..60_usize)), 1..60),
        ) {
            let aged = |age: i64| (age, (Kind::Secret, ObjectKey::new("shop", age.to_string())));
            let (mut budgets, mut sizes) = (Budgets::new(100, None), [None; 8]);
            for (age, size) in events {
                let before = Vec::from_iter((0..8).map(|age| budgets.admits(&aged(age))));
                let moved = budgets.set(&aged(age), size);
                sizes[age as usize] = size;
                let mut sum = 0;
                for (other, size) in (0..).zip(sizes) {
                    sum += size.unwrap_or(0);
                    let admits = budgets.admits(&aged(other));
                    prop_assert_eq!(admits, size.map(|_| sum <= 100));
                    prop_assert!(other == age || admits == before[other as usize] || moved.contains(&aged(other).1));
                }
            }
        }
    }
}
