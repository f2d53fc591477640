//! Lets concurrent misses wait for one fetch, unless the last response for their key could not be shared.

use std::sync::Arc;
use std::time::Duration;

use pingora_cache::lock::{CacheKeyLock as _, CacheLock, LockStatus, Locked, ReadLock, WritePermit};
use pingora_cache::predictor::{CacheablePredictor as _, Predictor};
use pingora_cache::{CacheKey, NoCacheReason};

use super::key::Key;

/// The fetches that others may wait for.
pub(crate) struct Collapser {
    locks: CacheLock,
    predictor: Predictor<8>,
}

/// What a miss does next.
pub(crate) enum Turn {
    Lead(Lead),
    Follow(Follower),
}

/// Held by the fetch that others wait for. If it is dropped without a result, one of them takes over.
pub(crate) struct Lead {
    collapser: Arc<Collapser>,
    key: CacheKey,
    permit: Option<WritePermit>,
    result: Waited,
}

/// Held by a request that waits.
pub(crate) struct Follower(ReadLock);

/// How the fetch of another request has ended.
#[derive(Clone, Copy, Eq, PartialEq)]
pub(crate) enum Waited {
    /// It has stored a response, or was cancelled.
    Done,
    /// The backend has failed.
    Failed,
    /// Its response is of no use to others, or takes too long.
    InVain,
}

/// How many keys each shard of the predictor remembers.
const KEYS_PER_SHARD: usize = 512;

impl Collapser {
    /// Requests wait for a fetch for up to `max_wait` from its start.
    pub(super) fn new(max_wait: Duration) -> Self {
        Self { locks: CacheLock::new(max_wait), predictor: Predictor::new(KEYS_PER_SHARD, None) }
    }

    /// Returns whether the next response is expected to serve other requests too.
    pub(crate) fn is_worth_waiting(&self, key: Key) -> bool {
        self.predictor.cacheable_prediction(&library_key(key))
    }

    /// Remembers whether a response has served other requests too.
    pub(crate) fn learn(&self, key: Key, is_shared: bool) {
        match is_shared {
            true => _ = self.predictor.mark_cacheable(&library_key(key)),
            false => _ = self.predictor.mark_uncacheable(&library_key(key), NoCacheReason::OriginNotCache),
        }
    }

    /// Joins the fetch for a key, or begins one.
    pub(crate) fn join(self: &Arc<Self>, key: Key) -> Turn {
        let key = library_key(key);
        match self.locks.lock(&key, false) {
            Locked::Read(lock) => Turn::Follow(Follower(lock)),
            Locked::Write(permit) => Turn::Lead(Lead {
                collapser: Arc::clone(self),
                key,
                permit: Some(permit),
                result: Waited::Done,
            }),
        }
    }
}

impl Lead {
    /// Wakes the requests that wait.
    pub(crate) fn end(mut self, result: Waited) {
        self.result = result;
    }
}

impl Drop for Lead {
    fn drop(&mut self) {
        let Some(permit) = self.permit.take() else { return };
        let status = match self.result {
            Waited::Done => LockStatus::Done,
            Waited::Failed => LockStatus::TransientError,
            Waited::InVain => LockStatus::GiveUp,
        };
        let (locks, has_expired) = (&self.collapser.locks, permit.lock_status() == LockStatus::AgeTimeout);
        locks.release(&self.key, permit, status);
        // pingora keeps an expired lock in its table until the key is locked again, which may never happen.
        if has_expired && let Locked::Write(permit) = locks.lock(&self.key, false) {
            locks.release(&self.key, permit, status);
        }
    }
}

impl Follower {
    /// Waits for the fetch, for a limited time.
    pub(crate) async fn wait(self) -> Waited {
        self.0.wait().await;
        match self.0.lock_status() {
            LockStatus::Done | LockStatus::Dangling => Waited::Done,
            LockStatus::TransientError => Waited::Failed,
            _ => Waited::InVain,
        }
    }
}

/// The variance is folded into the primary hash, since the predictor reads only that.
fn library_key(key: Key) -> CacheKey {
    let mut library_key = CacheKey::new(Vec::new(), String::new());
    library_key.set_primary_bin_override((key.request ^ key.variance).to_ne_bytes());
    library_key
}
