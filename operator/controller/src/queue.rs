//! A work queue keyed by object: newer work replaces older work for the same object, and namespaces take turns.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{self, Excluded, Included, Unbounded};
use std::time::Duration;

use postern_common::Backoff;
use postern_translate::kinds::{Kind, ObjectRef};

/// The delay before work that has failed is queued again.
pub const RETRY_BACKOFF: Backoff = Backoff::new(Duration::from_millis(250), Duration::from_secs(30));

/// Maximum number of work items under way, in total and per namespace, so that one slow admission webhook cannot block all.
pub const MAX_BUSY: usize = 16;
pub const MAX_BUSY_IN_NAMESPACE: usize = 4;

/// A queue of work.
#[derive(Debug)]
pub struct FairQueue<T> {
    /// The waiting work of each object, with its position in the queue of its namespace.
    waiting: BTreeMap<ObjectRef, (Turn, T)>,
    /// The objects whose work is under way.
    busy: BTreeSet<ObjectRef>,
    /// The namespaces in which anything waits or is under way.
    namespaces: BTreeMap<String, Namespace>,
    /// Where the search for the next namespace begins.
    next_namespace: Bound<String>,
    next_turn: u64,
}

/// A position in the queue of a namespace. Gateways and ListenerSets come before all other objects.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
enum Turn {
    /// The status of a Gateway or a ListenerSet counts routes, and must not wait behind thousands of them.
    OfParent(u64),
    Other(u64),
}

#[derive(Debug, Default)]
struct Namespace {
    turns: BTreeMap<Turn, ObjectRef>,
    busy: usize,
}

impl<T> Default for FairQueue<T> {
    fn default() -> Self {
        Self {
            waiting: BTreeMap::new(),
            busy: BTreeSet::new(),
            namespaces: BTreeMap::new(),
            next_namespace: Unbounded,
            next_turn: 0,
        }
    }
}

impl<T> FairQueue<T> {
    /// Adds work for an object, replacing any that waits. The work begins when none is under way for the object.
    pub fn push(&mut self, name: ObjectRef, work: T) {
        let next =
            if matches!(name.0, Kind::Gateway | Kind::ListenerSet) { Turn::OfParent } else { Turn::Other };
        let turn = self.waiting.get(&name).map_or(next(self.next_turn), |(turn, _)| *turn);
        self.next_turn += 1;
        self.namespace(&name).turns.insert(turn, name.clone());
        self.waiting.insert(name, (turn, work));
    }

    /// Returns whether work waits for an object, or is under way.
    pub fn contains(&self, name: &ObjectRef) -> bool {
        self.waiting.contains_key(name) || self.busy.contains(name)
    }

    /// Drops all work that waits.
    pub fn clear(&mut self) {
        self.waiting.clear();
        self.namespaces.values_mut().for_each(|namespace| namespace.turns.clear());
        self.namespaces.retain(|_, namespace| namespace.busy > 0);
    }

    /// Takes work of the next namespace (round robin), unless too much is under way. [`Self::finish`] has to follow.
    pub fn pop(&mut self) -> Option<(ObjectRef, T)> {
        if self.busy.len() >= MAX_BUSY {
            return None;
        }
        let after = self.namespaces.range::<String, _>((self.next_namespace.as_ref(), Unbounded));
        let mut in_turn = after.chain(&self.namespaces);
        let name = in_turn.find_map(|(_, namespace)| namespace.next(&self.busy))?.clone();
        let (turn, work) = self.waiting.remove(&name)?;
        let namespace = self.namespace(&name);
        namespace.turns.remove(&turn);
        namespace.busy += 1;
        self.next_namespace = Excluded(name.1.namespace.clone());
        self.busy.insert(name.clone());
        Some((name, work))
    }

    /// Marks the work for an object as finished.
    pub fn finish(&mut self, name: &ObjectRef) {
        if self.busy.remove(name) {
            self.namespace(name).busy -= 1;
            self.forget_idle(name);
        }
    }

    /// Finishes the object that was popped last, which needed no work. The next `pop` begins with the same namespace.
    pub fn skip(&mut self, name: &ObjectRef) {
        self.finish(name);
        self.next_namespace = Included(name.1.namespace.clone());
    }

    fn namespace(&mut self, name: &ObjectRef) -> &mut Namespace {
        self.namespaces.entry(name.1.namespace.clone()).or_default()
    }

    fn forget_idle(&mut self, (_, key): &ObjectRef) {
        if self.namespaces.get(&key.namespace).is_some_and(|it| it.busy == 0 && it.turns.is_empty()) {
            self.namespaces.remove(&key.namespace);
        }
    }
}

impl Namespace {
    /// Returns the object whose work may begin next.
    fn next(&self, busy: &BTreeSet<ObjectRef>) -> Option<&ObjectRef> {
        let mut turns = self.turns.values().take_while(|_| self.busy < MAX_BUSY_IN_NAMESPACE);
        turns.find(|name| !busy.contains(*name))
    }
}

#[cfg(test)]
mod tests {
    use postern_config::ObjectKey;

    use super::*;

    fn name(namespace: &str, number: usize) -> ObjectRef {
        (Kind::HttpRoute, ObjectKey::new(namespace, format!("r{number}")))
    }

    /// Takes all work that may begin, and returns how much of it each namespace has.
    fn begun(queue: &mut FairQueue<usize>) -> BTreeMap<String, usize> {
        let mut begun = BTreeMap::new();
        while let Some((name, _)) = queue.pop() {
            *begun.entry(name.1.namespace.clone()).or_default() += 1;
        }
        begun
    }

    #[test]
    fn namespace_with_much_work_delays_no_other() {
        let mut queue = FairQueue::default();
        (0..10_000).for_each(|number| queue.push(name("a", number), number));
        assert_eq!(begun(&mut queue), [("a".into(), MAX_BUSY_IN_NAMESPACE)].into());
        queue.push(name("b", 0), 0);
        assert_eq!(begun(&mut queue), [("b".into(), 1)].into());
        // From now on, the namespaces take turns.
        (1..100).for_each(|number| queue.push(name("b", number), number));
        let mut order = String::new();
        (0..4).for_each(|number| queue.finish(&name("a", number)));
        queue.finish(&name("b", 0));
        for _ in 0..6 {
            let (name, _) = queue.pop().expect("work");
            order.push_str(&name.1.namespace);
            queue.finish(&name);
        }
        assert_eq!(order, "ababab");
    }

    #[test]
    fn latest_work_for_an_object_counts_and_waits_for_the_one_under_way() {
        let mut queue = FairQueue::default();
        queue.push(name("a", 0), 1);
        queue.push(name("a", 0), 2);
        assert_eq!(queue.pop(), Some((name("a", 0), 2)));
        queue.push(name("a", 0), 3);
        assert_eq!(queue.pop(), None);
        queue.finish(&name("a", 0));
        assert_eq!(queue.pop(), Some((name("a", 0), 3)));
        queue.finish(&name("a", 0));
        assert_eq!(queue.pop(), None);
        assert!(queue.namespaces.is_empty() && queue.waiting.is_empty());
    }

    #[test]
    fn skipped_work_costs_its_namespace_no_turn() {
        let mut queue = FairQueue::default();
        for number in 0..3 {
            queue.push(name("a", number), number);
            queue.push(name("b", number), number);
        }
        for number in 0..2 {
            assert_eq!(queue.pop(), Some((name("a", number), number)));
            queue.skip(&name("a", number));
        }
        assert_eq!(queue.pop(), Some((name("a", 2), 2)));
        assert_eq!(queue.pop(), Some((name("b", 0), 0)));
    }

    #[test]
    fn gateway_does_not_wait_behind_the_routes_of_its_namespace() {
        let mut queue = FairQueue::default();
        (0..400).for_each(|number| queue.push(name("a", number), number));
        let gateway = (Kind::Gateway, ObjectKey::new("a", "web"));
        queue.push(gateway.clone(), 400);
        assert_eq!([queue.pop(), queue.pop()], [Some((gateway, 400)), Some((name("a", 0), 0))]);
    }

    #[test]
    fn work_under_way_is_bounded() {
        let mut queue = FairQueue::default();
        (0..100).for_each(|number| queue.push(name(&format!("n{number}"), 0), number));
        assert_eq!(begun(&mut queue).len(), MAX_BUSY);
    }
}
