//! Limits the bytes of large statuses that a namespace causes. One Secret can be in thousands of listeners, whose statuses all
//! change with it, and every tenant has the same API server.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::Instant;

use crate::cluster::ObjectRef;

/// Statuses up to this many bytes never wait. That of a route has a thousand, and each listener as many.
const SMALL: usize = 16 * 1024;
/// The bytes of larger ones that a namespace gets in a second.
const RATE: f64 = 64.0 * 1024.0;
/// For how long it may have saved up.
const BURST: Duration = Duration::from_secs(10);
/// How far ahead turns are given. By then a write may be needless, and would keep others waiting for nothing.
const HORIZON: Duration = Duration::from_secs(30);

/// The turns of large statuses.
#[derive(Default)]
pub(super) struct Pace {
    /// Until when each namespace has used up its bytes.
    spent_until: BTreeMap<String, Instant>,
    turns: BTreeMap<ObjectRef, Turn>,
}

struct Turn {
    at: Instant,
    /// Whether the object may be written then. If not, it asks again.
    is_reserved: bool,
}

impl Pace {
    /// Returns the turn of an object, if that is still to come.
    pub(super) fn turn(&self, name: &ObjectRef) -> Option<Instant> {
        self.turns.get(name).map(|turn| turn.at).filter(|turn| *turn > Instant::now())
    }

    /// Returns until when a write of so many bytes has to wait, if at all. One whose turn has come does not wait again.
    pub(super) fn reserve(&mut self, name: &ObjectRef, bytes: usize) -> Option<Instant> {
        if self.turns.remove(name).is_some_and(|turn| turn.is_reserved) || bytes <= SMALL {
            return None;
        }
        let now = Instant::now();
        let until = self.spent_until.entry(name.1.namespace.clone()).or_insert(now);
        let is_reserved = *until < now + BURST + HORIZON;
        if is_reserved {
            *until = now.max(*until) + Duration::from_secs_f64(bytes as f64 / RATE);
        }
        let at = now + until.duration_since(now).checked_sub(BURST)?;
        self.turns.insert(name.clone(), Turn { at, is_reserved });
        Some(at)
    }

    /// Forgets what was over at this time.
    pub(super) fn prune(&mut self, at: Instant) {
        self.spent_until.retain(|_, until| *until > at);
        self.turns.retain(|_, turn| turn.at > at);
    }
}

#[cfg(test)]
mod tests {
    use postern_config::ObjectKey;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn large_statuses_of_a_namespace_take_turns_and_delay_no_others() {
        let (mut pace, began, large) = (Pace::default(), Instant::now(), 3 * 64 * 1024);
        let set =
            |namespace: &str, number: u32| ("ListenerSet", ObjectKey::new(namespace, number.to_string()));
        let turns =
            [0, 1, 2, 3, 4].map(|it| pace.reserve(&set("a", it), large).map(|at| (at - began).as_secs()));
        assert_eq!(turns, [None, None, None, Some(2), Some(5)]);
        assert_eq!((pace.reserve(&set("a", 5), SMALL), pace.reserve(&set("b", 0), large)), (None, None));
        tokio::time::advance(Duration::from_secs(2)).await;
        assert_eq!((pace.turn(&set("a", 3)), pace.reserve(&set("a", 3), large)), (None, None));
        assert!(pace.turn(&set("a", 4)).is_some());
        let last = (6..1000).filter_map(|it| pace.reserve(&set("a", it), large)).max();
        assert!(last < Some(began + 2 * HORIZON), "a namespace has no debt of minutes");
    }
}
