//! One endpoint: its load, and the reasons to avoid it.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering::Relaxed};
use std::time::{Duration, Instant};

use super::health::Health;
use super::reuse::Reuse;

/// An address that serves a backend. Kept across configuration changes as long as the address stays.
#[derive(Debug)]
#[repr(C)]
pub(crate) struct Endpoint {
    /// First, so that it shares a cache line with the reference count of its `Arc`. Each request changes both.
    pub(in crate::backend) in_flight: AtomicU32,
    /// The requests that the other replicas of the Gateway have in flight. Only told for the algorithm `Prefix`.
    pub(in crate::backend) elsewhere: AtomicU32,
    pub(crate) address: SocketAddr,
    pub(in crate::backend) health: Health,
    /// When the last connection attempt failed, in milliseconds since the first use; 0 if never.
    last_failure: AtomicU64,
    /// Until when the connections that it has cost by responses which nobody wants are accounted for, in the same way.
    cutoffs_until: AtomicU64,
    pub(super) reuse: Reuse,
}

/// Counts an exchange with an endpoint as in flight until dropped.
#[derive(Debug)]
pub(crate) struct InFlight(Arc<Endpoint>);

/// How long an endpoint is avoided after a failed connection, as long as there are others.
const FAILURE_COOLDOWN: Duration = Duration::from_secs(1);
/// How often an endpoint may cost a connection by responses that nobody wants: 4 times a second, also all at once. Closing one while
/// data is under way, and making the next, takes longer than many requests.
const CUTOFF_INTERVAL: Duration = Duration::from_millis(250);
const CUTOFF_BURST: Duration = Duration::from_secs(1);

/// The reasons to avoid an endpoint, the strongest first.
#[derive(Eq, Ord, PartialEq, PartialOrd)]
pub(in crate::backend) struct Drawbacks {
    /// Whether it has refused a connection. Even an endpoint that has responded with an error is more likely to serve a retry.
    pub(in crate::backend) is_refusing: bool,
    /// Whether active health checks have taken it out of service.
    fails_checks: bool,
    /// The place of its last failure among those of the same request.
    failed_at: Option<usize>,
    is_ejected: bool,
}

impl Drawbacks {
    pub(in crate::backend) const NONE: Self =
        Self { is_refusing: false, fails_checks: false, failed_at: None, is_ejected: false };

    /// Leaves out ejection and health checks.
    pub(in crate::backend) fn without_health(self) -> Self {
        Self { fails_checks: false, is_ejected: false, ..self }
    }
}

impl Endpoint {
    pub(crate) fn new(address: SocketAddr) -> Self {
        Self {
            address,
            in_flight: AtomicU32::new(0),
            elsewhere: AtomicU32::new(0),
            health: Health::default(),
            last_failure: AtomicU64::new(0),
            cutoffs_until: AtomicU64::new(0),
            reuse: Reuse::default(),
        }
    }

    /// Returns the requests in flight of all replicas that this one hears.
    pub(in crate::backend) fn load_of_gateway(&self) -> u64 {
        u64::from(self.in_flight.load(Relaxed)) + u64::from(self.elsewhere.load(Relaxed))
    }

    /// Records a failed connection attempt.
    pub(crate) fn record_failure(&self) {
        self.last_failure.store(milliseconds(), Relaxed);
    }

    /// Returns whether a connection attempt failed so recently that others are preferred.
    pub(crate) fn has_just_failed(&self) -> bool {
        match self.last_failure.load(Relaxed) {
            0 => false,
            at => milliseconds().saturating_sub(at) < FAILURE_COOLDOWN.as_millis() as u64,
        }
    }

    /// Records that a response which nobody wants has cost a connection, since it was too long to be read to its end.
    pub(crate) fn record_cutoff(&self) {
        let (now, interval) = (milliseconds(), CUTOFF_INTERVAL.as_millis() as u64);
        let next = |until: u64| Some(until.max(now) + interval);
        // It always has a next value.
        let _ = self.cutoffs_until.fetch_update(Relaxed, Relaxed, next);
    }

    /// Returns whether such responses cost connections so often that the next one has to wait.
    pub(crate) fn is_cut_off_too_often(&self) -> bool {
        match self.cutoffs_until.load(Relaxed) {
            0 => false,
            until => until > milliseconds() + CUTOFF_BURST.as_millis() as u64,
        }
    }

    /// Returns whether more than `max` exchanges are under way, the caller's included.
    pub(in crate::backend) fn is_overloaded(&self, max: usize) -> bool {
        self.in_flight.load(Relaxed) as usize > max
    }

    #[inline]
    pub(in crate::backend) fn is_flawless(&self) -> bool {
        self.health.is_flawless() && !self.has_just_failed()
    }

    pub(in crate::backend) fn drawbacks(&self, failed: &[SocketAddr]) -> Drawbacks {
        Drawbacks {
            is_refusing: self.health.is_unreachable() || self.has_just_failed(),
            fails_checks: self.health.checks.is_down(),
            failed_at: failed.iter().rposition(|address| *address == self.address),
            is_ejected: self.health.is_ejected(),
        }
    }
}

impl InFlight {
    pub(in crate::backend) fn new(endpoint: Arc<Endpoint>) -> Self {
        endpoint.in_flight.fetch_add(1, Relaxed);
        Self(endpoint)
    }

    /// Counts another exchange with the same endpoint.
    pub(crate) fn again(&self) -> Self {
        Self::new(Arc::clone(&self.0))
    }

    /// Ends the count, and returns the endpoint.
    pub(crate) fn into_endpoint(self) -> Arc<Endpoint> {
        Arc::clone(&self.0)
    }
}

impl std::ops::Deref for InFlight {
    type Target = Endpoint;

    fn deref(&self) -> &Endpoint {
        &self.0
    }
}

impl Drop for InFlight {
    fn drop(&mut self) {
        self.0.in_flight.fetch_sub(1, Relaxed);
    }
}

/// Returns the milliseconds since the first use, at least 1.
pub(crate) fn milliseconds() -> u64 {
    static START: std::sync::LazyLock<Instant> = std::sync::LazyLock::new(Instant::now);
    u64::try_from(START.elapsed().as_millis()).unwrap_or(u64::MAX).max(1)
}

/// Returns the endpoint with this address among some that are in the order of the configuration, which is ascending.
pub(in crate::backend) fn find(among: &[Arc<Endpoint>], address: SocketAddr) -> Option<&Arc<Endpoint>> {
    among.get(among.binary_search_by_key(&address, |endpoint| endpoint.address).ok()?)
}
