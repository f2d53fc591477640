//! How far this replica is behind the cluster: the age of each watch, and of the oldest change that waits.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;

use postern_translate::kinds::Kind;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use tokio::sync::watch;
use tokio::time::Instant;

use super::KindLabel;
use crate::sync::lock;

/// The most that a held-back change counts for in the staleness that a replica reports to data planes. It is just above the 40
/// seconds at which data planes look for a fresher replica. If all replicas hold a change back, they thus report the same
/// staleness and data planes reject none of them, while a replica with a broken watch still reports more.
const MAX_REPORTED_WAIT: Duration = Duration::from_secs(45);

#[derive(Debug, Default)]
pub(super) struct Current {
    /// When the objects of a watch were last known to be current; `None` until they have been listed.
    since: Mutex<Option<Instant>>,
    is_refused: AtomicBool,
}
type Members = Vec<(&'static str, Weak<Current>)>;

/// The ages of all watches. Clones share them.
#[derive(Clone, Debug, Default)]
pub struct WatchAges {
    /// The age in seconds of the oldest watch of each kind, as of the last [`Self::update`].
    pub(super) gauges: Family<KindLabel, Gauge>,
    pub(super) watches: Arc<Mutex<Members>>,
    /// The age in seconds of the oldest held-back change, as of the last [`Self::update`].
    pub(super) waiting_gauge: Gauge,
    pub(super) waiting_since: Arc<Mutex<Option<Instant>>>,
}

/// The age of one watch. It is exported from the first [`Self::reset`] until its last clone is dropped.
#[derive(Clone, Debug)]
pub struct WatchAge(Arc<Current>);

impl WatchAges {
    /// Adds a watch of a kind.
    pub fn add(&self, kind: &'static str) -> WatchAge {
        let age = WatchAge(Arc::default());
        let mut watches = lock(&self.watches);
        watches.retain(|(_, watch)| watch.strong_count() > 0);
        watches.push((kind, Arc::downgrade(&age.0)));
        age
    }

    /// Records the arrival of the oldest change that is held back from translation; `None` if no change waits.
    pub fn set_waiting_since(&self, arrival: Option<Instant>) {
        *lock(&self.waiting_since) = arrival;
    }

    fn longest_wait(&self) -> Duration {
        lock(&self.waiting_since).map_or(Duration::ZERO, |arrival| arrival.elapsed())
    }

    /// Returns the age of the oldest watch that configurations depend on, or of the oldest waiting change if that is older. A
    /// task updates it every second while it is read.
    pub fn follow_oldest(&self) -> watch::Receiver<Duration> {
        let ((age_to, age), ages) = (watch::channel(Duration::ZERO), self.clone());
        tokio::spawn(async move {
            while age_to.send(ages.oldest()).is_ok() {
                tokio::time::sleep(Duration::from_secs(1)).await;
            }
        });
        age
    }

    fn oldest(&self) -> Duration {
        self.oldest_watch().max(self.longest_wait().min(MAX_REPORTED_WAIT))
    }

    fn oldest_watch(&self) -> Duration {
        let watches = lock(&self.watches);
        let inputs = watches.iter().filter(|(kind, _)| Kind::find(kind).is_some());
        let ages = inputs.filter_map(|(_, watch)| watch.upgrade()).map(WatchAge);
        // A kind that the API server refuses to list gets stale on all replicas alike, which would hide which replica is fresher.
        // Its age therefore counts only if all kinds are refused.
        let oldest = ages.filter_map(|age| Some((age.0.is_refused.load(Relaxed), age.since()?))).min();
        oldest.map_or(Duration::ZERO, |(_, current)| current.elapsed())
    }

    /// Sets the gauges to the present ages.
    pub(super) fn update(&self) {
        self.waiting_gauge.set(self.longest_wait().as_secs().cast_signed());
        let mut oldest = BTreeMap::new();
        for (kind, watch) in lock(&self.watches).iter() {
            let Some(current) = watch.upgrade().and_then(|watch| WatchAge(watch).since()) else { continue };
            let seconds = oldest.entry(*kind).or_insert(0);
            *seconds = current.elapsed().as_secs().max(*seconds);
        }
        self.gauges.clear();
        for (kind, seconds) in oldest {
            self.gauges.get_or_create(&KindLabel { kind }).set(seconds.cast_signed());
        }
    }
}

impl WatchAge {
    /// Notes that the objects of the watch are current.
    pub fn reset(&self) {
        *lock(&self.0.since) = Some(Instant::now());
        self.set_refused(false);
    }

    /// Notes whether the API server keeps responding with an error that is not specific to this replica.
    pub fn set_refused(&self, is_refused: bool) {
        self.0.is_refused.store(is_refused, Relaxed);
    }

    /// Stops exporting the age until the next [`Self::reset`].
    pub fn forget(&self) {
        *lock(&self.0.since) = None;
    }

    /// Returns when the objects of the watch were last known to be current.
    pub fn since(&self) -> Option<Instant> {
        *lock(&self.0.since)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::telemetry::Telemetry;

    #[tokio::test(start_paused = true)]
    async fn waiting_change_counts_as_age_but_does_not_hide_a_broken_watch() {
        let telemetry = Telemetry::default();
        let exports =
            |age: u64| telemetry.text().contains(&format!("\npostern_waiting_change_age_seconds {age}\n"));
        let ages = &telemetry.watch_ages;
        let watch = ages.add("HTTPRoute");
        ages.set_waiting_since(Some(Instant::now()));
        for (pause, exported, reported) in [(7, 7, 7), (3_593, 3_600, 45)] {
            tokio::time::sleep(Duration::from_secs(pause)).await;
            watch.reset();
            assert!(exports(exported));
            assert_eq!(ages.oldest().as_secs(), reported);
        }
        tokio::time::sleep(Duration::from_secs(60)).await;
        assert_eq!(ages.oldest().as_secs(), 60);
        watch.reset();
        ages.set_waiting_since(None);
        assert!(exports(0) && ages.oldest().is_zero());
    }

    #[tokio::test(start_paused = true)]
    async fn refused_kind_does_not_hide_the_age_of_the_others() {
        let ages = WatchAges::default();
        let watches = ["Deployment", "XBackend", "HTTPRoute"].map(|kind| ages.add(kind));
        for watch in &watches {
            watch.reset();
            tokio::time::sleep(Duration::from_secs(10)).await;
        }
        for (watch, seconds) in watches.iter().zip([20, 10, 20]) {
            watch.set_refused(true);
            assert_eq!(ages.oldest().as_secs(), seconds);
        }
    }
}
