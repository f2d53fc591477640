//! Limits the time that the API server spends on the large statuses of a namespace. One Secret can be in thousands of listeners,
//! whose statuses all change with it, and every tenant has the same API server.
//!
//! The size does not predict that time: for each status, the API server validates the whole object again, on an unknown CPU.

use std::collections::BTreeMap;
use std::time::Duration;

use postern_translate::kinds::ObjectRef;
use tokio::time::Instant;

use crate::time_share::TimeShare;

/// Statuses up to this many bytes never wait. The status of a route has about 1,000 bytes, as does that of each listener.
pub(super) const SMALL: usize = 16 * 1024;
/// Writes of a namespace's large statuses may take `BURST` in total without a pause, and 1/`SHARE` of the time in the long run.
const BURST: Duration = Duration::from_secs(2);
const SHARE: u32 = 10;
/// The most time that one write is charged. A longer write indicates an outage.
const MAX_WRITE: Duration = Duration::from_secs(2);

/// The queue of large statuses: each namespace writes one at a time, in the order of arrival.
#[derive(Default)]
pub(super) struct Pace {
    namespaces: BTreeMap<String, Namespace>,
    next_ticket: u64,
}

struct Namespace {
    /// The objects whose large status waits, each with its number in the queue. The lowest number is next.
    waiting: BTreeMap<ObjectRef, u64>,
    /// The object whose large status may be written now.
    turn: Option<ObjectRef>,
    share: TimeShare,
}

impl Pace {
    /// Returns whether an object's large status is queued behind others of its namespace, until [`Self::next_turns`] returns it.
    pub(super) fn is_waiting(&self, name: &ObjectRef) -> bool {
        self.namespaces.get(&name.1.namespace).is_some_and(|namespace| namespace.waiting.contains_key(name))
    }

    /// Returns whether the write of a large status may begin. If not, the object is queued behind the others of its namespace.
    pub(super) fn admit(&mut self, name: &ObjectRef) -> bool {
        let ticket = self.next_ticket;
        self.next_ticket += 1;
        let namespace = self.namespace(name);
        let is_admitted = match &namespace.turn {
            Some(turn) => turn == name,
            None => namespace.waiting.is_empty() && namespace.share.wait(Instant::now()).is_zero(),
        };
        if is_admitted {
            namespace.turn = Some(name.clone());
        } else {
            namespace.waiting.entry(name.clone()).or_insert(ticket);
        }
        is_admitted
    }

    /// Returns the objects whose large status may be written now, at most one of each namespace.
    pub(super) fn next_turns(&mut self, now: Instant) -> Vec<ObjectRef> {
        let mut names = Vec::new();
        for namespace in
            self.namespaces.values_mut().filter(|it| it.turn.is_none() && it.share.wait(now).is_zero())
        {
            let first = namespace.waiting.iter().min_by_key(|(_, ticket)| **ticket);
            let Some(name) = first.map(|(name, _)| name.clone()) else { continue };
            namespace.waiting.remove(&name);
            namespace.turn = Some(name.clone());
            names.push(name);
        }
        names
    }

    /// Records how long the write of a large status has taken, and lets the namespace's next large status be written.
    pub(super) fn spend(&mut self, name: &ObjectRef, took: Duration) {
        let namespace = self.namespace(name);
        namespace.share.spend(took.min(MAX_WRITE), Instant::now());
        namespace.turn.take_if(|turn| turn == name);
    }

    /// Ends the turn of each object that was allowed to write its large status and has no write queued or under way any more.
    /// Returns the earliest time at which a namespace that only waits for its pause to end may write its next large status.
    pub(super) fn end_turns(&mut self, is_queued: impl Fn(&ObjectRef) -> bool) -> Option<Instant> {
        let now = Instant::now();
        self.namespaces.retain(|_, namespace| {
            namespace.turn.take_if(|turn| !is_queued(turn));
            namespace.turn.is_some() || !namespace.waiting.is_empty() || !namespace.share.used(now).is_zero()
        });
        let pausing = self.namespaces.values().filter(|it| it.turn.is_none() && !it.waiting.is_empty());
        pausing.map(|namespace| now + namespace.share.wait(now)).min()
    }

    fn namespace(&mut self, (_, key): &ObjectRef) -> &mut Namespace {
        let new = || Namespace {
            waiting: BTreeMap::new(),
            turn: None,
            share: TimeShare::new(BURST, SHARE, Instant::now()),
        };
        self.namespaces.entry(key.namespace.clone()).or_insert_with(new)
    }
}

#[cfg(test)]
mod tests {
    use postern_config::ObjectKey;
    use postern_translate::kinds::Kind;

    use super::*;

    fn set(namespace: &str, number: u32) -> ObjectRef {
        (Kind::ListenerSet, ObjectKey::new(namespace, number.to_string()))
    }

    #[tokio::test(start_paused = true)]
    async fn large_statuses_of_a_namespace_take_turns_and_delay_no_others() {
        let mut pace = Pace::default();
        assert_eq!([0, 1, 2].map(|it| pace.admit(&set("a", it))), [true, false, false]);
        assert!(pace.admit(&set("b", 0)));
        assert_eq!(pace.end_turns(|_| true), None);
        pace.spend(&set("a", 0), Duration::ZERO);
        assert!(!pace.admit(&set("a", 0)), "a second write has another turn");
        for number in [1, 2, 0] {
            // Nothing is written, so no object has to pause.
            assert_eq!(pace.end_turns(|_| false), Some(Instant::now()));
            assert_eq!(pace.next_turns(Instant::now()), [set("a", number)]);
        }
        assert_eq!(pace.end_turns(|_| false), None);
        assert!(pace.namespaces.is_empty());
    }

    #[tokio::test(start_paused = true)]
    async fn outage_of_the_api_server_leaves_no_pause_of_minutes() {
        let mut pace = Pace::default();
        for number in 0..2 {
            assert!(pace.admit(&set("a", number)));
            pace.spend(&set("a", number), Duration::from_secs(600));
        }
        assert!(!pace.admit(&set("a", 2)));
        assert_eq!(pace.end_turns(|_| false), Some(Instant::now() + Duration::from_secs(20)));
    }
}
