//! The trace of one change: its spans, and when it is over.

use std::sync::Arc;
use std::time::{Duration, Instant};

use postern_config::{ObjectKey, Version};
use postern_dataplane::{Span, SpanQueue};

use crate::object::ObjectRef;

/// A change of an object.
pub(super) struct Change {
    pub(super) object: ObjectRef,
    /// The resource version of the object.
    pub(super) version: String,
    /// The revision of the cluster's state that has it.
    pub(super) revision: u64,
    pub(super) began: Instant,
}

/// The trace of a change that has been translated. Its spans are kept until it is over, when all are sent.
pub(super) struct Trace {
    pub(super) object: ObjectRef,
    pub(super) revision: u64,
    began: Instant,
    root: Span,
    /// The spans that have ended.
    ended: Vec<Span>,
    pushes: Vec<Push>,
    /// When anything happened last.
    last: Instant,
}

/// A configuration on its way to the data planes of a Gateway.
struct Push {
    gateway: ObjectKey,
    version: Version,
    span: Span,
    acknowledgements: Vec<Acknowledgement>,
}

struct Acknowledgement {
    pod: String,
    span: Span,
    is_awaited: bool,
}

/// A trace is over when nothing has happened for so long. The status of a Gateway waits a second for its data planes.
const QUIET_PERIOD: Duration = Duration::from_secs(2);
/// The longest time that a trace takes. A data plane has as long to acknowledge an update.
const MAX_AGE: Duration = Duration::from_secs(30);

impl Trace {
    /// The spans of a trace that nothing has followed from yet.
    pub(super) const MIN_SPANS: usize = 2;

    /// Begins the trace of a change whose translation began at `translation` and ends now.
    pub(super) fn begin(change: Change, translation: Instant, queue: &Arc<SpanQueue>) -> Self {
        let Change { object, version, revision, began } = change;
        let (kind, key) = &object;
        let mut root = Span::root(began, queue);
        root.rename(format!("reconcile {kind}"));
        root.text("k8s.object.kind", kind);
        if !key.namespace.is_empty() {
            root.text("k8s.namespace.name", &key.namespace);
        }
        root.text("k8s.object.name", &key.name);
        root.text("k8s.object.resource_version", &version);
        let (ended, pushes) = (Vec::new(), Vec::new());
        let mut trace = Self { object, revision, began, root, ended, pushes, last: Instant::now() };
        let translated = trace.child("translate", translation);
        trace.add(translated);
        trace
    }

    /// Adds the write of the object's status, which ends now. `result` is `written`, or why it was not.
    pub(super) fn write_status(&mut self, result: &str, began: Instant) {
        let mut span = self.child("write status", began);
        if result != "written" {
            span.fail(result);
        }
        self.add(span);
    }

    /// Adds a push to the data planes of a Gateway, by their pods.
    pub(super) fn push<'a>(
        &mut self,
        gateway: &ObjectKey,
        version: &Version,
        pods: impl Iterator<Item = &'a str>,
    ) {
        let began = Instant::now();
        let mut push = self.child("push", began);
        push.text("postern.gateway", &gateway.to_string());
        let acknowledgement = |pod: &str| {
            let mut span = push.child(began);
            span.rename("acknowledge".into());
            span.text("k8s.pod.name", pod);
            Acknowledgement { pod: pod.into(), span, is_awaited: true }
        };
        let acknowledgements = pods.map(acknowledgement).collect();
        let (gateway, version) = (gateway.clone(), version.clone());
        self.pushes.push(Push { gateway, version, span: push, acknowledgements });
        self.last = began;
    }

    /// Ends the acknowledgements of a Gateway's data planes that `has` says are there.
    pub(super) fn acknowledge(&mut self, gateway: &ObjectKey, has: impl Fn(&str, &Version) -> bool) {
        for push in self.pushes.iter_mut().filter(|push| push.gateway == *gateway) {
            for it in push.acknowledgements.iter_mut().filter(|it| it.is_awaited) {
                if has(&it.pod, &push.version) {
                    it.is_awaited = false;
                    it.span.end();
                    push.span.end();
                    self.root.end();
                    self.last = Instant::now();
                }
            }
        }
    }

    /// Returns whether nothing more is to be expected.
    pub(super) fn is_over(&self, now: Instant) -> bool {
        let mut acknowledgements = self.pushes.iter().flat_map(|push| &push.acknowledgements);
        let is_quiet = now.duration_since(self.last) > QUIET_PERIOD;
        now.duration_since(self.began) > MAX_AGE || is_quiet && !acknowledgements.any(|it| it.is_awaited)
    }

    /// Ends the trace. Acknowledgements that have not come by now have failed, with this `error.type`.
    pub(super) fn end(mut self, error_type: &str) {
        for push in &mut self.pushes {
            for it in push.acknowledgements.iter_mut().filter(|it| it.is_awaited) {
                it.span.fail(error_type);
                it.span.end();
                push.span.fail(error_type);
                push.span.end();
                self.root.end();
            }
        }
    }

    /// Returns the number of its spans.
    pub(super) fn spans(&self) -> usize {
        let pushes = self.pushes.iter().map(|push| 1 + push.acknowledgements.len());
        1 + self.ended.len() + pushes.sum::<usize>()
    }

    fn child(&self, name: &str, began: Instant) -> Span {
        let mut span = self.root.child(began);
        span.rename(name.into());
        span
    }

    /// Adds a span that ends now.
    fn add(&mut self, mut span: Span) {
        span.end();
        self.ended.push(span);
        self.root.end();
        self.last = Instant::now();
    }
}
