//! The trace of one change: what has followed from it, when it is over, and the spans that it becomes.

use std::time::{Duration, Instant, SystemTime};

use postern_config::{ObjectKey, Version};
use postern_translate::kinds::ObjectRef;
use tracing::{Span, info_span};

use super::subscriber::{END_FIELD, START_FIELD};

/// A change of an object.
pub(super) struct Change {
    pub(super) object: ObjectRef,
    /// The resource version of the object.
    pub(super) version: String,
    /// The revision of the cluster's state that has the change.
    pub(super) revision: u64,
    pub(super) began: Instant,
}

/// The steps that have followed from a translated change. They become spans when the trace is over, because only then is the end
/// of each span known.
pub(super) struct Trace {
    pub(super) change: Change,
    translation: Step,
    status_writes: Vec<Step>,
    pushes: Vec<Push>,
    /// When the last step was added to the trace.
    last: Instant,
}

/// A finished step of a trace: a translation, a status write, a push or an acknowledgement.
#[derive(Clone, Copy)]
struct Step {
    began: Instant,
    ended: Instant,
    /// The `error.type`, if the step has failed.
    error: Option<&'static str>,
}

/// A configuration on its way to the data planes of a Gateway.
struct Push {
    gateway: ObjectKey,
    version: Version,
    began: Instant,
    /// The pod of each data plane, and when it acknowledged the configuration.
    acknowledgements: Vec<(String, Option<Instant>)>,
}

/// A trace is over when it has had no new step for this long. That is longer than the second for which a Gateway's status write
/// waits for data planes, so the write is still part of the trace.
const QUIET_PERIOD: Duration = Duration::from_secs(2);
/// The longest time that a trace takes. A data plane has as long to acknowledge an update.
const MAX_AGE: Duration = Duration::from_secs(30);

impl Trace {
    /// The number of spans in a trace without pushes or status writes.
    pub(super) const MIN_SPANS: usize = 2;

    /// Begins the trace of a change whose translation began at `translation` and ends now.
    pub(super) fn begin(change: Change, translation: Instant) -> Self {
        let last = Instant::now();
        let translation = Step { began: translation, ended: last, error: None };
        Self { change, translation, status_writes: Vec::new(), pushes: Vec::new(), last }
    }

    /// Adds the write of the object's status, which ends now. `result` is `written`, or why it was not.
    pub(super) fn write_status(&mut self, result: &'static str, began: Instant) {
        self.last = Instant::now();
        self.status_writes.push(Step {
            began,
            ended: self.last,
            error: (result != "written").then_some(result),
        });
    }

    /// Adds a push to the data planes of a Gateway, by their pods.
    pub(super) fn push<'a>(
        &mut self,
        gateway: &ObjectKey,
        version: &Version,
        pods: impl Iterator<Item = &'a str>,
    ) {
        self.last = Instant::now();
        let acknowledgements = pods.map(|pod| (pod.into(), None)).collect();
        self.pushes.push(Push {
            gateway: gateway.clone(),
            version: version.clone(),
            began: self.last,
            acknowledgements,
        });
    }

    /// Records the acknowledgements of a Gateway's data planes. `has` tells whether a pod has had a version.
    pub(super) fn acknowledge(&mut self, gateway: &ObjectKey, has: impl Fn(&str, &Version) -> bool) {
        for push in self.pushes.iter_mut().filter(|push| push.gateway == *gateway) {
            for (pod, acknowledged) in &mut push.acknowledgements {
                if acknowledged.is_none() && has(pod, &push.version) {
                    self.last = Instant::now();
                    *acknowledged = Some(self.last);
                }
            }
        }
    }

    /// Returns whether the trace is complete, or too old to wait for further steps.
    pub(super) fn is_over(&self, now: Instant) -> bool {
        let is_quiet = now.duration_since(self.last) > QUIET_PERIOD;
        now.duration_since(self.change.began) > MAX_AGE || is_quiet && !self.is_awaiting()
    }

    /// Returns the number of spans in the trace.
    pub(super) fn spans(&self) -> usize {
        let pushes = self.pushes.iter().map(|push| 1 + push.acknowledgements.len());
        Self::MIN_SPANS + self.status_writes.len() + pushes.sum::<usize>()
    }

    /// Ends the trace, and gives its spans to the current subscriber. Acknowledgements that have not come by now have failed,
    /// with this `error.type`.
    pub(super) fn end(self, error_type: &'static str) {
        let clock = Clock { instant: Instant::now(), wall: SystemTime::now() };
        // Each span is created with its parent and its own attributes, and closed when it is dropped.
        macro_rules! step {
            ($parent:expr, $name:literal, $step:expr $(, $key:literal = $value:expr)*) => {{
                let Step { began, ended, error } = $step;
                info_span!(
                    parent: $parent, $name, $($key = $value,)*
                    "error.type" = error, "otel.status_code" = error.map(|_| "error"),
                    { START_FIELD } = clock.unix_nanos(began), { END_FIELD } = clock.unix_nanos(ended),
                )
            }};
        }
        let Change { object: (kind, key), version, began, .. } = &self.change;
        let ended = if self.is_awaiting() { clock.instant } else { self.last };
        let root: Span = step!(
            None,
            "reconcile",
            Step { began: *began, ended, error: None },
            "otel.name" = format!("reconcile {kind}"),
            "k8s.object.kind" = kind.as_str(),
            "k8s.namespace.name" = Some(key.namespace.as_str()).filter(|namespace| !namespace.is_empty()),
            "k8s.object.name" = key.name.as_str(),
            "k8s.object.resource_version" = version
        );
        step!(&root, "translate", self.translation);
        for write in &self.status_writes {
            step!(&root, "write status", *write);
        }
        for Push { gateway, began, acknowledgements, .. } in &self.pushes {
            let until = |at: Option<Instant>| Step {
                began: *began,
                ended: at.unwrap_or(clock.instant),
                error: at.is_none().then_some(error_type),
            };
            let all_acknowledged =
                acknowledgements.iter().try_fold(*began, |latest, (_, at)| Some(latest.max((*at)?)));
            let push = step!(&root, "push", until(all_acknowledged), "postern.gateway" = gateway.to_string());
            for (pod, at) in acknowledgements {
                step!(&push, "acknowledge", until(*at), "k8s.pod.name" = pod);
            }
        }
    }

    /// Returns whether any data plane has not acknowledged its push yet.
    fn is_awaiting(&self) -> bool {
        self.pushes.iter().flat_map(|push| &push.acknowledgements).any(|(_, at)| at.is_none())
    }
}

/// One reading of both clocks. All times of a trace are converted by the same reading, so that they keep their order.
struct Clock {
    instant: Instant,
    wall: SystemTime,
}

impl Clock {
    /// Converts an instant before the reading to nanoseconds since 1970.
    fn unix_nanos(&self, at: Instant) -> i64 {
        let now = self.wall.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
        i64::try_from(now.saturating_sub(self.instant.duration_since(at)).as_nanos()).unwrap_or(i64::MAX)
    }
}
