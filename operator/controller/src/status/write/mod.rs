//! Writes statuses that differ from the desired ones, by the leader only, and never over a newer generation's.
//!
//! Changed objects wait in a queue, so that many changes in one namespace delay no other namespace. The queue has only their
//! names: a status is compared when it can be written, so it is the newest, and a backlog takes little memory.

mod changed;
mod compare;
mod orphan;
mod pace;
mod update;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt;
use futures::stream::FuturesUnordered;
use kube::Client;
use pace::Pace;
use postern_translate::kinds::ObjectRef;
use postern_translate::shadows::Shadowed;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, sleep_until};
use update::{Outcome, Patcher, StatusUpdate, Written};

use crate::queue::{FairQueue, RETRY_BACKOFF};
use crate::status::events::{Events, Notice};
use crate::telemetry::Telemetry;
use crate::translate::DesiredState;

/// How long the status of a changed route waits for the push of its configuration. On a small cluster, the write would take the
/// CPU that the push needs.
const HEAD_START: Duration = Duration::from_millis(5);

/// Writes statuses.
pub struct StatusWriter {
    patcher: Arc<Patcher>,
    controller: String,
    /// The objects whose status may differ from the desired one.
    queue: FairQueue<()>,
    /// The status writes that the watch has not shown yet.
    in_flight: BTreeMap<ObjectRef, Written>,
    /// The desired state that the queue was last filled from, and that statuses are compared with.
    last: Option<Arc<DesiredState>>,
    /// The shadowed routes; `None` until all routes have been analyzed.
    shadowed: Option<Shadowed>,
    /// The value of `shadowed` when the queue was last filled.
    last_shadowed: Option<Shadowed>,
    /// When to compare objects again although nothing about them has changed. Large statuses that wait are in `pace` instead.
    again: BTreeMap<ObjectRef, Instant>,
    /// When the next entry of `again` is due.
    wake_at: Option<Instant>,
    /// How often writing an object has failed in a row, while it waits for another attempt.
    failures: BTreeMap<ObjectRef, u32>,
    /// When each object last had a write that changed only its counts of attached objects.
    counted_at: BTreeMap<ObjectRef, Instant>,
    /// Since when the status of an object waits for data planes to apply an edit.
    premature_since: BTreeMap<ObjectRef, Instant>,
    /// Warnings about Ingresses that exceeded their namespace's limit on Events, and will be retried.
    unpublished: BTreeMap<ObjectRef, Vec<Notice>>,
    pace: Pace,
    /// The failed status writes that are not logged yet: their number, and the first error.
    failed: Option<(usize, String)>,
}

impl StatusWriter {
    /// Creates a writer that uses this client and this controller name.
    pub fn new(client: Client, controller: &str, events: Events, telemetry: Telemetry) -> Self {
        Self {
            patcher: Arc::new(Patcher { client, events, telemetry }),
            controller: controller.into(),
            queue: FairQueue::default(),
            in_flight: BTreeMap::new(),
            last: None,
            shadowed: None,
            last_shadowed: None,
            again: BTreeMap::new(),
            wake_at: None,
            failures: BTreeMap::new(),
            counted_at: BTreeMap::new(),
            premature_since: BTreeMap::new(),
            unpublished: BTreeMap::new(),
            pace: Pace::default(),
            failed: None,
        }
    }

    /// Writes statuses after every change while this replica leads.
    pub async fn run(
        mut self,
        mut desired: watch::Receiver<Option<Arc<DesiredState>>>,
        mut leads: watch::Receiver<bool>,
        mut shadowed: watch::Receiver<Option<Shadowed>>,
    ) {
        let mut writes = FuturesUnordered::new();
        loop {
            while let Some((name, update)) = self.next_write() {
                let is_large = update.is_large;
                let write = self.patcher.clone().write(name, update, leads.clone());
                writes.push(async move {
                    let began = is_large.then(Instant::now);
                    (write.await, began.map(|began| began.elapsed()))
                });
            }
            self.end_turns();
            tokio::select! {
                changed = desired.changed() => if changed.is_err() { return },
                changed = leads.changed() => if changed.is_err() { return },
                Ok(()) = shadowed.changed() => {}
                () = sleep_until(self.wake_at.unwrap_or_else(Instant::now)), if self.wake_at.is_some() => {}
                Some(((name, failures, outcome), took)) = writes.next() => {
                    self.finish(name, failures, outcome, took);
                    continue;
                }
            }
            // Let the push of changed routes to data planes go first, but only if no write is under way: sleeping here would
            // stall it.
            let is_pushing = writes.is_empty() && self.has_other_routes(desired.borrow().as_deref());
            if is_pushing {
                sleep(HEAD_START).await;
            }
            self.shadowed = shadowed.borrow_and_update().clone();
            let newest = desired.borrow_and_update().clone();
            match newest.filter(|_| *leads.borrow_and_update()) {
                Some(newest) => self.queue_changed(newest),
                None => self.forget(),
            }
        }
    }

    /// Returns the next write that may begin. [`Self::finish`] has to follow.
    fn next_write(&mut self) -> Option<(ObjectRef, StatusUpdate)> {
        let desired = self.last.clone()?;
        loop {
            let (name, ()) = self.queue.pop()?;
            let update = self.compare(&desired, &name);
            let is_postponed = self.again.contains_key(&name) || self.pace.is_waiting(&name);
            if !is_postponed {
                self.failures.remove(&name);
                self.premature_since.remove(&name);
            }
            match update {
                Some(update) => return Some((name, update)),
                None => self.queue.skip(&name),
            }
        }
    }

    /// Returns whether a route has a different status in `newest` than in the last state.
    fn has_other_routes(&self, newest: Option<&DesiredState>) -> bool {
        self.last.as_deref().zip(newest).is_some_and(|(last, newest)| {
            last.translation
                .statuses
                .routes
                .changed_keys(&newest.translation.statuses.routes)
                .next()
                .is_some()
        })
    }

    /// Forgets all queued and past writes: another replica writes now, and our last writes will be outdated when we lead again.
    fn forget(&mut self) {
        self.queue.clear();
        self.in_flight.clear();
        self.again.clear();
        self.failures.clear();
        self.premature_since.clear();
        self.unpublished.clear();
        (self.last, self.wake_at, self.pace) = (None, None, Pace::default());
    }

    /// Records the outcome of a write. `failures` counts consecutive ones, including this. `took` is set for a large status.
    fn finish(&mut self, name: ObjectRef, failures: u32, outcome: Outcome, took: Option<Duration>) {
        self.queue.finish(&name);
        if let Some(took) = took {
            self.pace.spend(&name, took);
        }
        match outcome {
            Outcome::Written(mut written) => {
                if let Some(before) = self.in_flight.remove(&name) {
                    written.superseded.extend(before.superseded);
                    written.superseded.push(before.version);
                }
                self.in_flight.insert(name, written);
            }
            Outcome::Unchanged => _ = self.in_flight.remove(&name),
            Outcome::Failed(why) => {
                let backoff = RETRY_BACKOFF.delay(failures - 1);
                self.failures.insert(name.clone(), failures);
                self.compare_again(name, Instant::now() + backoff);
                self.failed.get_or_insert((0, why)).0 += 1;
            }
        }
    }

    /// Releases each namespace whose large status is done, and schedules a wake-up for when the next one may be written.
    fn end_turns(&mut self) {
        let next = self.pace.end_turns(|name| self.queue.contains(name));
        self.wake_at = self.wake_at.into_iter().chain(next).min();
    }

    fn compare_again(&mut self, name: ObjectRef, due: Instant) {
        self.again.insert(name, due);
        self.wake_at = self.wake_at.into_iter().chain([due]).min();
    }
}

#[cfg(test)]
mod tests;
