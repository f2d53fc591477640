//! What the last apply of an object tells about its drift: whether the watch only lags, whether an admission webhook rewrites
//! what we apply, and whether another writer keeps undoing it.

use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_common::Backoff;
use tokio::time::Instant;

use super::drift::Drift;

/// Time for the watch to return an object that was applied, before it is applied again.
const WATCH_LAG: Duration = Duration::from_secs(5);
/// Maximum number of times that the same state is applied again at once. After that another writer must be undoing it, and each
/// apply waits twice as long as the one before.
const MAX_IMMEDIATE: u32 = 5;
const BACKOFF: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(300));
/// Time after an apply in which the next one counts as a repetition.
const MEMORY: Duration = Duration::from_secs(600);

/// The last apply of an object.
#[derive(Clone, Debug)]
pub struct ApplyRecord {
    /// The `resourceVersion` that the apply changed; `None` if it created the object.
    base: Option<String>,
    /// The hash of the desired fields that were applied.
    hash: String,
    at: Instant,
    /// The fields that had drifted, and that the apply set back.
    repaired: Vec<String>,
    /// How many earlier applies had the same desired state.
    repetitions: u32,
    /// The fields that the API server stored with other values than the applied ones.
    rewritten: Vec<Drift>,
}

impl ApplyRecord {
    /// Records an apply of the state `hash` to the version `base`. `before` is the record of the apply before it, `drift` is what
    /// it repaired, and `rewritten` is what still differs in the API server's response.
    pub fn new(
        before: Option<&Self>,
        base: Option<String>,
        hash: &str,
        drift: &[Drift],
        rewritten: Vec<Drift>,
    ) -> Self {
        let repaired: Vec<String> = drift.iter().map(|drift| drift.field.clone()).collect();
        let same = before.filter(|before| before.hash == hash && !before.is_outdated());
        let repetitions = same.map_or(0, |before| before.repetitions.saturating_add(1));
        Self { base, hash: hash.into(), at: Instant::now(), repaired, repetitions, rewritten }
    }

    /// Returns whether applying a state to the version `base` has to wait: for the watch, or for another writer to give up.
    pub fn must_wait(&self, base: Option<&String>, hash: &str) -> bool {
        self.is_in_flight(base, hash) || self.is_backing_off(hash)
    }

    /// Returns whether the watch event for this apply may still arrive: the watch shows the version from before the apply.
    fn is_in_flight(&self, base: Option<&String>, hash: &str) -> bool {
        self.base.as_ref() == base && self.hash == hash && self.at.elapsed() < WATCH_LAG
    }

    /// Returns the time by which the watch should show the object, if this apply has created it.
    pub fn appears_by(&self) -> Option<Instant> {
        self.base.is_none().then(|| self.at + WATCH_LAG)
    }

    /// Returns whether the watch still returns the object as it was before the apply.
    pub fn is_awaited(&self, present: &ObjectMeta) -> bool {
        self.base == present.resource_version && self.at.elapsed() < WATCH_LAG
    }

    /// Returns whether `drift` is exactly what the API server rewrote when we applied the state `hash`.
    pub fn explains(&self, hash: &str, drift: &[Drift]) -> bool {
        self.hash == hash && self.rewritten == drift
    }

    /// Returns whether the apply updated an existing object to the state `hash`.
    pub fn has_updated_to(&self, hash: &str) -> bool {
        self.base.is_some() && self.hash == hash
    }

    /// Returns whether applying the same state again has to wait, since another writer keeps undoing it.
    fn is_backing_off(&self, hash: &str) -> bool {
        self.hash == hash && self.at.elapsed() < self.backoff()
    }

    /// Returns whether another writer keeps undoing what we apply.
    pub fn is_contended(&self) -> bool {
        self.repetitions >= MAX_IMMEDIATE && !self.is_outdated()
    }

    /// Returns the drifted fields that the apply set back, for logs.
    pub fn repaired(&self) -> String {
        self.repaired.join(", ")
    }

    /// Returns whether the record can be dropped: it is old, and has no rewritten fields of an object that still `exists`.
    pub fn is_obsolete(&self, exists: bool) -> bool {
        self.is_outdated() && (self.rewritten.is_empty() || !exists)
    }

    fn is_outdated(&self) -> bool {
        self.at.elapsed() >= MEMORY
    }

    fn backoff(&self) -> Duration {
        self.repetitions.checked_sub(MAX_IMMEDIATE).map_or(Duration::ZERO, |excess| BACKOFF.delay(excess))
    }
}
