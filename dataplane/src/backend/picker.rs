//! The endpoint picker of an InferencePool, and whether it is worth waiting for.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use super::endpoints::milliseconds;
use super::version::BackendIndex;

/// The picker of one version of a backend.
#[derive(Debug)]
pub(crate) struct Picker {
    /// The name of its own backend, and the index that it has until backends are renumbered.
    pub(crate) backend: (Box<str>, BackendIndex),
    /// The `:authority` of calls.
    pub(crate) authority: String,
    /// Whether the pool's own algorithm chooses when the picker fails.
    pub(crate) fails_open: bool,
    /// When the next request may ask a picker that has not responded in time, in [`milliseconds`]; 0 while it responds.
    skipped_until: AtomicU64,
}

/// How long a picker may take to choose, if the request can do without it.
const OPEN_TIMEOUT: Duration = Duration::from_secs(5);
/// The same if the request would fail. A picker may keep requests in a queue of its own.
const CLOSED_TIMEOUT: Duration = Duration::from_secs(60);

impl Picker {
    pub(crate) fn new(settings: &postern_config::Picker, index: BackendIndex) -> Self {
        let (backend, authority) =
            ((settings.backend.to_string().into(), index), settings.backend.authority());
        Self { backend, authority, fails_open: settings.fails_open, skipped_until: AtomicU64::new(0) }
    }

    /// Returns how long a request that has this time `left` waits for its choice. One that can do without keeps half of its time.
    pub(crate) fn timeout(&self, left: Duration) -> Duration {
        if self.fails_open { OPEN_TIMEOUT.min(left / 2) } else { CLOSED_TIMEOUT }
    }

    /// Returns whether a request asks it. After a timeout, only one request at a time waits for a picker that fails open.
    pub(crate) fn admits(&self) -> bool {
        let now = milliseconds();
        let next = |until| match until {
            0 => Some(0),
            until => (until <= now).then_some(now + OPEN_TIMEOUT.as_millis() as u64),
        };
        self.skipped_until.fetch_update(Relaxed, Relaxed, next).is_ok()
    }

    /// Records whether it has made a request wait in vain.
    pub(crate) fn record(&self, has_timed_out: bool) {
        self.skipped_until.store(if has_timed_out && self.fails_open { milliseconds() } else { 0 }, Relaxed);
    }
}
