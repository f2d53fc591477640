//! The health of endpoints: what the outcomes of requests and connections say about them, and what health checks do.
//!
//! An endpoint can lose its traffic in three ways:
//! * It is **ejected** if it fails much more often than the other endpoints of its backend ([`outliers`]), or if it is frozen
//!   while they are not ([`silence`]). From time to time it gets one request as a trial, and a success brings it back.
//! * It is **unreachable** if it does not accept a connection. It is then tried in the background ([`probe`]).
//! * It is **down** if it fails the health checks that a BackendPolicy asks for ([`active`]).
//!
//! Each kind is still chosen when there is no other endpoint.

mod active;
mod outcome;
mod outliers;
mod probe;
mod settings;
mod silence;
#[cfg(test)]
mod tests;

use std::net::SocketAddr;
use std::sync::atomic::Ordering::{Acquire, Relaxed, Release};
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use postern_common::{Backoff, lock};

use self::active::CheckStatus;
pub(crate) use self::active::Checker;
pub(crate) use self::outcome::{Cause, Outcome};
use self::outliers::readmit_if_too_few_work;
use self::probe::{Doubt, Reachability};
use self::settings::Counted;
use self::silence::Silence;
use crate::backend::Backend;
use crate::backend::endpoints::{DialError, Dialer, Endpoint, milliseconds};
use crate::net::LogLimits;
use crate::telemetry::metrics::Metrics;

/// When an endpoint of a backend is ejected, and for how long.
#[derive(Clone, Debug)]
pub(crate) struct EjectionPolicy {
    /// What counts as a failure.
    counted: Counted,
    /// The number of recent failures that eject an endpoint while the others have none.
    failures: u32,
    /// How many more failures it takes for each recent failure of the other endpoints.
    peer_factor: u32,
    /// The share of its latest requests that an endpoint has to fail to be ejected, in percent.
    failure_percent: u32,
    /// The largest share of the reachable endpoints that is ejected, in percent.
    max_ejected_percent: usize,
    /// The time until the next trial, by the number of ejections and failed trials before it.
    time: Backoff,
    /// How long an endpoint has to be back before its next ejection is the shortest one again.
    forget_after: Duration,
    /// The pause before a connection attempt in the background, by the number of those that have failed.
    probe_pause: Backoff,
}

impl EjectionPolicy {
    pub(in crate::backend) const DEFAULT: Self = Self {
        counted: Counted::DEFAULT,
        failures: 8,
        peer_factor: 3,
        failure_percent: 33,
        max_ejected_percent: 50,
        time: Backoff::new(Duration::from_secs(2), Duration::from_secs(30)),
        forget_after: Duration::from_secs(60),
        probe_pause: Backoff::new(Duration::from_secs(1), Duration::from_secs(4)).with_jitter(1.0..1.25),
    };
}

/// The health of one endpoint, shared by all workers.
///
/// Choosing an endpoint that is in service and recording a success take no lock. Workers may overwrite each other's update of a rate,
/// which is an estimate anyway.
#[derive(Debug, Default)]
pub(in crate::backend) struct Health {
    /// The moving average of failures over about [`SHORT_WINDOW`] outcomes, where [`ALWAYS`] is 100 %.
    short_rate: AtomicU32,
    /// The same over about [`LONG_WINDOW`] outcomes. It is the last of the two to reach zero.
    long_rate: AtomicU32,
    silence: Silence,
    /// Changed only while `ejection` is locked.
    is_ejected: AtomicBool,
    reachability: Reachability,
    /// Whether a trial or a probe has failed since the endpoint lost its traffic.
    is_confirmed: AtomicBool,
    /// The moving average of failures over about [`SESSION_WINDOW`] requests of sessions, since the endpoint was ejected.
    session_rate: AtomicU32,
    ejection: Mutex<Ejection>,
    pub(in crate::backend) checks: CheckStatus,
    /// When the endpoint was added to others or has last recovered, as a time of [`milliseconds`]; 0 if neither has happened.
    serving_since: AtomicU64,
}

/// The current or last ejection of an endpoint. Times are those of [`milliseconds`].
#[derive(Debug, Default)]
struct Ejection {
    /// How often its time has doubled.
    doublings: u32,
    /// When the next trial is due.
    trial_at: u64,
    /// Whether the next outcome is that of a trial.
    is_on_trial: bool,
    ended_at: Option<u64>,
}

/// The failure rate of an endpoint that always fails.
const ALWAYS: u32 = 1 << 20;
/// The short average follows changes quickly. The long one is steady enough to compare endpoints by.
const SHORT_WINDOW: u32 = 16;
const LONG_WINDOW: u32 = 256;
/// With this window, two failures in a row raise a rate above a third.
const SESSION_WINDOW: u32 = 4;

/// How often any endpoint has left or entered service, plus one.
static CHANGES: AtomicU64 = AtomicU64::new(1);

/// Returns a number that grows whenever any endpoint leaves or enters service, so that counts of them can be cached. Never 0.
pub(in crate::backend) fn changes() -> u64 {
    CHANGES.load(Acquire)
}

/// Has to follow each change of what [`Health::is_in_service`] reads.
fn announce_change() {
    CHANGES.fetch_add(1, Release);
}

impl Health {
    /// Returns whether the endpoint is in service and has not failed for a long time.
    #[inline]
    pub(in crate::backend) fn is_flawless(&self) -> bool {
        self.long_rate.load(Relaxed) == 0 && self.is_in_service()
    }

    /// Returns whether recording an outcome could change anything.
    #[inline]
    pub(in crate::backend) fn is_affected_by(&self, outcome: Outcome) -> bool {
        !matches!(outcome, Outcome::Success | Outcome::Begun | Outcome::InSession { failure: None })
            || !self.is_flawless()
            || self.silence.rate() != 0
    }

    /// Returns whether the endpoint is neither ejected, unreachable nor down.
    #[inline]
    pub(in crate::backend) fn is_in_service(&self) -> bool {
        !self.is_unreachable() && !self.is_ejected() && !self.checks.is_down()
    }

    /// Returns when the endpoint was added to others or has last recovered.
    pub(in crate::backend) fn serving_since(&self) -> Option<u64> {
        Some(self.serving_since.load(Relaxed)).filter(|since| *since != 0)
    }

    /// Records that the endpoint was added to others or has recovered, which begins its slow start.
    pub(in crate::backend) fn begin_serving(&self, now: u64) {
        self.serving_since.store(now, Relaxed);
    }

    #[inline]
    pub(in crate::backend) fn is_ejected(&self) -> bool {
        self.is_ejected.load(Relaxed)
    }

    /// Returns whether the endpoint is in service and serves most of its requests.
    pub(in crate::backend) fn is_working(&self) -> bool {
        !self.is_ejected() && self.short_rate.load(Relaxed) < ALWAYS / 2
    }

    /// Returns whether the endpoint has lost its traffic, and a trial, a probe or a check has shown that it still fails.
    ///
    /// An ejected endpoint also has to fail its sessions: one that is full or draining turns away new clients only.
    pub(in crate::backend) fn is_down(&self) -> bool {
        let fails_sessions = || self.is_ejected() && self.session_rate.load(Relaxed) > ALWAYS / 3;
        self.checks.is_down()
            || (self.is_confirmed.load(Relaxed) && (self.is_unreachable() || fails_sessions()))
    }

    fn record_in_session(&self, has_failed: bool) {
        if self.is_ejected() {
            let kept = self.session_rate.load(Relaxed) / SESSION_WINDOW * (SESSION_WINDOW - 1);
            self.session_rate.store(kept + u32::from(has_failed) * (ALWAYS / SESSION_WINDOW), Relaxed);
        }
    }

    /// Returns whether this endpoint has lately failed at least once more than another one.
    pub(in crate::backend) fn fails_more_than(&self, other: &Self) -> bool {
        self.short_rate.load(Relaxed) >= other.short_rate.load(Relaxed) + ALWAYS / SHORT_WINDOW
    }

    /// Begins a trial of an ejected endpoint if one is due. Returns whether the caller has to send its request there.
    pub(in crate::backend) fn begin_trial(&self, policy: &EjectionPolicy, now: u64) -> bool {
        let mut ejection = lock(&self.ejection);
        // No request is risked on an endpoint that is known to fail.
        let may_work = !self.is_unreachable() && !self.checks.is_failing();
        let is_due = self.is_ejected() && may_work && now >= ejection.trial_at;
        if is_due {
            ejection.is_on_trial = true;
            // A trial may have no outcome, for example if its client leaves.
            ejection.schedule_trial(policy, now);
        }
        is_due
    }

    fn record_success(&self, now: impl FnOnce() -> u64) {
        for (rate, window) in [(&self.short_rate, SHORT_WINDOW), (&self.long_rate, LONG_WINDOW)] {
            let before = rate.load(Relaxed);
            rate.store(before - before.div_ceil(window), Relaxed);
        }
        self.pass_trial(now);
    }

    /// Ends the ejection if the endpoint is on trial. Requests that were under way when it was ejected prove nothing.
    fn pass_trial(&self, now: impl FnOnce() -> u64) {
        if self.is_ejected() && lock(&self.ejection).is_on_trial {
            self.readmit(now());
        }
    }

    fn record_failure(&self, policy: &EjectionPolicy, now: u64) {
        for (rate, window) in [(&self.short_rate, SHORT_WINDOW), (&self.long_rate, LONG_WINDOW)] {
            let before = rate.load(Relaxed);
            rate.store(before + (ALWAYS - before) / window, Relaxed);
        }
        self.fail_trial(policy, now);
    }

    /// Prolongs the ejection if the endpoint is on trial.
    fn fail_trial(&self, policy: &EjectionPolicy, now: u64) {
        if self.is_ejected() {
            let mut ejection = lock(&self.ejection);
            if std::mem::take(&mut ejection.is_on_trial) {
                ejection.doublings = ejection.doublings.saturating_add(1);
                ejection.schedule_trial(policy, now);
                self.is_confirmed.store(true, Relaxed);
            }
        }
    }

    /// Takes the endpoint out of service. Returns false if another worker has just done that.
    fn eject(&self, policy: &EjectionPolicy, now: u64) -> bool {
        let mut ejection = lock(&self.ejection);
        if self.is_ejected.swap(true, Relaxed) {
            return false;
        }
        let is_recent = |at| Duration::from_millis(now.saturating_sub(at)) < policy.forget_after;
        let is_repeated = ejection.ended_at.is_some_and(is_recent);
        ejection.doublings = if is_repeated { ejection.doublings.saturating_add(1) } else { 0 };
        ejection.schedule_trial(policy, now);
        self.is_confirmed.store(false, Relaxed);
        self.session_rate.store(0, Relaxed);
        announce_change();
        true
    }

    /// Ends an ejection. The rates stay, so that an endpoint that fails part of the time is soon ejected again.
    fn readmit(&self, now: u64) {
        let mut ejection = lock(&self.ejection);
        if self.is_ejected.swap(false, Relaxed) {
            (ejection.is_on_trial, ejection.ended_at) = (false, Some(now));
            self.begin_serving(now);
            announce_change();
        }
    }
}

impl Ejection {
    fn schedule_trial(&mut self, policy: &EjectionPolicy, now: u64) {
        let time = u64::try_from(policy.time.delay(self.doublings).as_millis()).unwrap_or(u64::MAX);
        self.trial_at = now.saturating_add(time);
    }
}

impl Backend {
    /// Records the outcome of a request or a connection at one of the endpoints, which may eject it or bring it back.
    #[inline]
    pub(crate) fn observe(&self, endpoint: &Endpoint, outcome: Outcome, dialer: &Dialer) {
        if endpoint.health.is_affected_by(outcome) {
            self.observe_trouble(endpoint, outcome, dialer);
        }
    }

    /// Logs why the response of one of the endpoints cannot be read, unless that has just been logged for this backend.
    #[cold]
    pub(crate) fn log_unreadable(&self, endpoint: SocketAddr, cause: &str) {
        if self.health_log.permits("unreadable") {
            tracing::warn!(backend = &*self.name, %endpoint, cause, "cannot read the response of an endpoint");
        }
    }

    /// Logs why there is no connection to one of the endpoints, unless that has just been logged for this backend.
    #[cold]
    pub(crate) fn log_unreachable(&self, endpoint: SocketAddr, cause: &DialError) {
        if self.health_log.permits("unreachable") {
            tracing::warn!(backend = &*self.name, %endpoint, %cause, "cannot reach an endpoint");
        }
    }

    #[cold]
    fn observe_trouble(&self, endpoint: &Endpoint, outcome: Outcome, dialer: &Dialer) {
        if outcome == Outcome::ConnectTimeout {
            self.log_unreachable(endpoint.address, &DialError::Timeout);
        }
        if self.endpoints().len() < 2 && self.standby.is_none() {
            // There is no other endpoint to prefer.
            return;
        }
        let health = &endpoint.health;
        if outcome.is_response() {
            health.silence.record_response();
        }
        match self.ejection.counted.judge(outcome) {
            Outcome::Inconclusive => {}
            Outcome::InSession { failure } => health.record_in_session(failure.is_some()),
            Outcome::Success => {
                health.reached();
                health.record_success(milliseconds);
            }
            Outcome::Begun => {
                health.reached();
                health.pass_trial(milliseconds);
            }
            Outcome::Failure(_) => {
                if outliers::record_failure(self, endpoint, milliseconds()) {
                    let cause = "it fails much more often than the other endpoints";
                    Reporter::new(self, dialer).ejected(endpoint, cause);
                }
            }
            Outcome::Unanswered { key } => {
                if outliers::record_unanswered(self, endpoint, key, milliseconds()) {
                    let cause = "it responds to no request before the client gives up";
                    Reporter::new(self, dialer).ejected(endpoint, cause);
                }
            }
            Outcome::NoConnection | Outcome::ConnectTimeout => {
                probe::start(self, endpoint, Doubt::Unreachable, dialer)
            }
            Outcome::AbandonedConnect => probe::start(self, endpoint, Doubt::Suspected, dialer),
        }
    }
}

/// Counts and logs the endpoints of a backend that lose their traffic.
struct Reporter {
    backend: Arc<str>,
    log_limit: Arc<LogLimits>,
    metrics: Metrics,
}

impl Reporter {
    fn new(backend: &Backend, dialer: &Dialer) -> Self {
        let (log_limit, metrics) = (Arc::clone(&backend.health_log), dialer.metrics.clone());
        Self { backend: Arc::clone(&backend.name), log_limit, metrics }
    }

    fn ejected(&self, endpoint: &Endpoint, cause: &'static str) {
        self.metrics.endpoint_ejected(&self.backend);
        if self.log_limit.permits(cause) {
            let (backend, endpoint) = (&*self.backend, endpoint.address);
            tracing::warn!(backend, %endpoint, cause, "ejected an endpoint until it works again");
        }
    }
}
