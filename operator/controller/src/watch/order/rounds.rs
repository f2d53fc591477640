//! Keeps changes until a group of watches has delivered everything that is older.
//!
//! A round finds the [`Backlog`] of those watches. Once that has been delivered, it releases the changes that arrived before it
//! began.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;
use std::sync::Arc;
use std::time::Duration;

use futures::future::{self, BoxFuture, FutureExt};
use postern_translate::kinds::{AnyObject, ObjectSet};
use tokio::time::{Instant, sleep_until, timeout_at};

use super::backlog::{Backlog, Received};
use super::doubt::Continuity;
use crate::object::ObjectRef;

/// The shortest pause between the lists of two rounds. It is also at least as long as the lists took, up to [`PATIENCE`].
const MIN_PAUSE: Duration = Duration::from_millis(20);
/// How long a round waits for the next change of its backlog. The next one lists again, and covers the changes that have arrived since.
const PATIENCE: Duration = Duration::from_secs(2);
/// How long changes that need no round themselves keep their place behind those that do.
const QUEUE_TIME: Duration = Duration::from_secs(1);
/// How often in a row a complete round is repeated to release `later` with it. Constant changes must not hold everything for ever.
const REPEATS: u8 = 3;

/// New versions of objects. `None` is a deletion.
pub(super) type Changes = BTreeMap<ObjectRef, Option<AnyObject>>;

/// The changes that wait for one group of watches.
#[derive(Default)]
pub(super) struct Rounds {
    /// The changes that the current round releases, and those that need another.
    pub(super) covered: Changes,
    pub(super) later: Changes,
    /// Whether a round is needed although no change waits.
    pub(super) is_requested: bool,
    /// The result of the last round, if that was in vain.
    pub(super) overdue: Option<Arc<Overdue>>,
    /// Whether something in `covered` should not be released before `later`.
    pub(super) is_entangled: bool,
    repeats: u8,
    /// When [`QUEUE_TIME`] ends, counted from the first round since the last release, and whether it has ended.
    late_at: Option<Instant>,
    pub(super) is_late: bool,
    round: Option<Round>,
    /// The uids of the objects that were deleted during the round. A list may still have them.
    deleted: BTreeSet<String>,
    next_round: Option<Instant>,
    wake: Option<Instant>,
}

enum Round {
    Listing { lists: BoxFuture<'static, Backlog>, began: Instant },
    CatchingUp { backlog: Backlog, until: Instant },
}

/// Objects that have waited for long enough to tell their authors.
#[derive(Debug, Default)]
pub struct Overdue {
    /// Their versions that are not served.
    pub objects: ObjectSet,
    /// The kinds that they wait for.
    pub kinds: BTreeSet<&'static str>,
    /// The served objects whose requests may be refused meanwhile, or that keep an outdated version or policy.
    pub affected: BTreeSet<ObjectRef>,
}

impl Rounds {
    /// Returns each waiting object once.
    pub(super) fn names(&self) -> impl Iterator<Item = &ObjectRef> {
        self.covered.keys().chain(self.later.keys().filter(|name| !self.covered.contains_key(*name)))
    }

    pub(super) fn has(&self, name: &ObjectRef) -> bool {
        self.covered.contains_key(name) || self.later.contains_key(name)
    }

    pub(super) fn forget(&mut self, name: &ObjectRef) {
        self.covered.remove(name);
        self.later.remove(name);
    }

    /// Notes that a watch has delivered the deletion of an object.
    pub(super) fn note_deleted(&mut self, uid: &str) {
        if self.round.is_some() {
            self.deleted.insert(uid.to_owned());
        }
    }

    /// Waits until [`Self::release`] is due although nothing has been received. It is cancel safe.
    pub(super) async fn progress(&mut self) {
        match self.late_at.filter(|_| !self.is_late) {
            Some(late_at) => self.is_late = timeout_at(late_at, self.round_progress()).await.is_err(),
            None => self.round_progress().await,
        }
    }

    async fn round_progress(&mut self) {
        if let Some(Round::Listing { lists, began }) = &mut self.round {
            let backlog = lists.await;
            self.next_round = Some(Instant::now() + began.elapsed().clamp(MIN_PAUSE, PATIENCE));
            self.round = Some(Round::CatchingUp { backlog, until: Instant::now() + PATIENCE });
            return;
        }
        let Some(wake) = self.wake else { return future::pending().await };
        sleep_until(wake).await;
        self.wake = None;
    }

    /// Returns the changes that need not wait any longer, and begins a round with `watches` for the others.
    pub(super) fn release(
        &mut self,
        received: &Received,
        watches: impl FnOnce() -> Vec<Arc<Continuity>>,
    ) -> Changes {
        let (now, mut released) = (Instant::now(), Changes::new());
        self.wake = None;
        if let Some(Round::CatchingUp { backlog, until }) = &mut self.round {
            let (before, kinds) = (backlog.count(), backlog.remaining(received, &self.deleted));
            // A watch that delivers with a steady lag would never catch up with a new list.
            if backlog.count() < before {
                *until = now + PATIENCE;
            }
            if kinds.is_empty() && self.is_entangled && self.repeats < REPEATS {
                (self.round, self.repeats) = (None, self.repeats + 1);
            } else if kinds.is_empty() {
                self.end_wait();
                released = take(&mut self.covered);
            } else if now < *until {
                self.wake = Some(*until);
            } else {
                self.give_up_round(kinds);
            }
        }
        if !self.is_requested && self.names().next().is_none() {
            self.end_wait();
        } else if self.round.is_none() {
            self.wake = self.next_round.filter(|next| now < *next);
            if self.wake.is_none() {
                self.covered.append(&mut self.later);
                self.deleted.clear();
                self.is_entangled = false;
                self.late_at.get_or_insert(now + QUEUE_TIME);
                let lists = self.list(watches(), received);
                self.round = Some(Round::Listing { lists, began: now });
            }
        }
        released
    }

    fn end_wait(&mut self) {
        (self.round, self.overdue, self.late_at) = (None, None, None);
        (self.is_requested, self.is_late, self.repeats) = (false, false, 0);
    }

    /// After a round that was in vain, an API server that still refuses a watch is spared further lists.
    fn list(&self, watches: Vec<Arc<Continuity>>, received: &Received) -> BoxFuture<'static, Backlog> {
        let was_behind =
            |kind: &&'static str| self.overdue.as_ref().is_some_and(|last| last.kinds.contains(kind));
        let interrupted = watches.iter().filter(|watch| watch.is_interrupted()).map(|watch| watch.kind);
        let failing = BTreeSet::from_iter(interrupted.filter(was_behind));
        match failing.is_empty() {
            true => Backlog::find(watches, received.clone()).boxed(),
            false => future::ready(Backlog::unlisted(failing)).boxed(),
        }
    }

    fn give_up_round(&mut self, kinds: BTreeSet<&'static str>) {
        if self.overdue.is_none() {
            let changes = self.covered.len();
            tracing::warn!(?kinds, changes, "changes wait until the watches of these kinds have caught up");
        }
        let mut objects = ObjectSet::default();
        self.covered.values().flatten().for_each(|object| _ = objects.insert(object.clone()));
        (self.round, self.overdue) =
            (None, Some(Arc::new(Overdue { objects, kinds, affected: BTreeSet::new() })));
    }
}
