//! Traces of changes: one for each change of an object, from the event of its watch to the acknowledgements of data planes and
//! the write of its status.
//!
//! Each stage of the operator reports its events with one call, where it also records its metrics. This module decides the life
//! of a trace: it begins with a watch event that leads to a translation, and is sent as a whole once nothing more follows.

mod export;
mod subscriber;
mod trace;

use std::fmt;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::{Duration, Instant};

use http::Uri;
use postern_config::{ObjectKey, Version};
use postern_translate::kinds::{AnyObject, Kind, ObjectRef, ObjectSet};
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::gauge::Gauge;
use tokio::time::sleep;
use tracing::{Dispatch, dispatcher};

use self::export::Exporter;
use self::subscriber::subscriber;
use self::trace::{Change, Trace};
use crate::sync::lock;
use crate::telemetry::Telemetry;

/// The traces of changes. Clones share them. Before [`Traces::start`], there are none, and nothing is spent on them.
#[derive(Clone, Default)]
pub struct Traces(Arc<OnceLock<Tracer>>);

struct Tracer {
    /// How many of 100 changes are traced.
    sampling_rate: u8,
    /// Whether this replica leads. Every replica translates each change, and hears of all data planes: only the leader traces.
    leads: Gauge,
    /// The `tracing` subscriber that gets the spans of finished traces.
    subscriber: Dispatch,
    lost: Counter,
    changes: Mutex<Changes>,
    /// `None` once the operator stops.
    exporter: Mutex<Option<Exporter>>,
}

/// The changes of objects whose traces have not been sent yet.
#[derive(Default)]
struct Changes {
    /// The changes that wait for translation.
    waiting: Vec<Change>,
    /// The traces of the translated changes, the latest last.
    traces: Vec<Trace>,
    /// The range of cluster state revisions whose changes are in the configurations that are being sent to data planes now, as
    /// (exclusive start, inclusive end).
    publishing: (u64, u64),
}

/// Maximum number of spans that are kept until their traces are sent. The exporter takes that many at once.
const MAX_SPANS: usize = 2_000;
/// How often finished traces are looked for.
const INTERVAL: Duration = Duration::from_secs(1);

impl Traces {
    /// Traces `sampling_rate` percent of the changes, and sends the traces of `service` to the collector at `http://HOST:PORT`.
    ///
    /// Panics outside of a Tokio runtime.
    pub fn start(&self, collector: Uri, sampling_rate: u8, service: &ObjectKey, telemetry: &Telemetry) {
        let (exporter, queue) = Exporter::start(collector, service, telemetry.spans_lost.clone());
        let tracer = Tracer {
            sampling_rate,
            leads: telemetry.leads.clone(),
            subscriber: subscriber(queue),
            lost: telemetry.spans_lost.clone(),
            changes: Mutex::default(),
            exporter: Mutex::new(Some(exporter)),
        };
        // `start` is called only once, so no tracer is set yet.
        let _ = self.0.set(tracer);
        let traces = self.clone();
        tokio::spawn(async move {
            loop {
                sleep(INTERVAL).await;
                traces.send_finished(Instant::now());
            }
        });
    }

    /// Records that an object was created or changed. `objects` is the state before, and `revision` the first with the change.
    pub(crate) fn changed(&self, kind: Kind, object: &AnyObject, objects: &ObjectSet, revision: u64) {
        if let Some(tracer) = self.sample()
            && !objects.is_unchanged(object)
        {
            tracer.begin(kind, object, revision);
        }
    }

    /// Records that an object was deleted.
    pub(crate) fn deleted(&self, kind: Kind, key: &ObjectKey, objects: &ObjectSet, revision: u64) {
        if let Some(tracer) = self.sample()
            && let Some(object) = objects.get(kind, key)
        {
            tracer.begin(kind, &object, revision);
        }
    }

    /// Records that the changes up to a revision affect no Gateway. They get no trace.
    pub(crate) fn ignored(&self, revision: u64) {
        let Some(tracer) = self.0.get() else { return };
        lock(&tracer.changes).waiting.retain(|change| change.revision > revision);
    }

    /// Records that all changes up to a revision have been translated, since `began`.
    pub(crate) fn translated(&self, revision: u64, began: Instant) {
        let Some(tracer) = self.0.get() else { return };
        let mut changes = lock(&tracer.changes);
        let Changes { waiting, traces, .. } = &mut *changes;
        let translated = waiting.extract_if(.., |change| change.revision <= revision);
        traces.extend(translated.map(|change| Trace::begin(change, began)));
    }

    /// Records that the configurations for `revision` of the cluster's state are being published. Until the next call, pushes are
    /// added to the traces of the changes between the previously published revision and this one.
    pub(crate) fn publishing(&self, revision: u64) {
        let Some(tracer) = self.0.get() else { return };
        let mut changes = lock(&tracer.changes);
        changes.publishing = (changes.publishing.1, revision);
    }

    /// Records that a version of a Gateway's configuration is being pushed to these pods.
    pub(crate) fn pushed<'a>(
        &self,
        gateway: &ObjectKey,
        version: &Version,
        pods: impl Iterator<Item = &'a str> + Clone,
    ) {
        let Some(tracer) = self.0.get() else { return };
        let data_planes = pods.clone().count();
        if data_planes == 0 {
            return;
        }
        let spans = 1 + data_planes;
        let mut changes = lock(&tracer.changes);
        let (mut room, (last, now)) = (changes.room(), changes.publishing);
        let is_pushed = |trace: &&mut Trace| last < trace.change.revision && trace.change.revision <= now;
        for trace in changes.traces.iter_mut().filter(is_pushed) {
            if spans <= room {
                room -= spans;
                trace.push(gateway, version, pods.clone());
            } else {
                tracer.lost.inc_by(spans as u64);
            }
        }
    }

    /// Records that data planes of a Gateway may have acknowledged something. `has` tells whether a pod has had a version.
    pub(crate) fn acknowledged(&self, gateway: &ObjectKey, has: impl Fn(&str, &Version) -> bool) {
        let Some(tracer) = self.0.get() else { return };
        lock(&tracer.changes).traces.iter_mut().for_each(|trace| trace.acknowledge(gateway, &has));
    }

    /// Records that a write of an object's status began at `began` and has ended, with a result as in the metric. It belongs to
    /// the latest change of the object: the statuses of earlier changes are out of date.
    pub(crate) fn wrote_status(&self, object: &ObjectRef, result: &'static str, began: Instant) {
        let Some(tracer) = self.0.get() else { return };
        let mut changes = lock(&tracer.changes);
        let has_room = changes.room() > 0;
        match changes.traces.iter_mut().rfind(|trace| trace.change.object == *object) {
            Some(trace) if has_room => trace.write_status(result, began),
            Some(_) => _ = tracer.lost.inc(),
            None => {}
        }
    }

    /// Sends the traces that are over by now.
    fn send_finished(&self, now: Instant) {
        let Some(tracer) = self.0.get() else { return };
        let finished = lock(&tracer.changes).traces.extract_if(.., |trace| trace.is_over(now)).collect();
        tracer.end(finished, "timeout");
    }

    /// Sends all traces as they are, for an operator that stops. Returns after a second at most; what no collector has by then is
    /// counted as lost.
    pub(crate) async fn stop(&self) {
        let Some(tracer) = self.0.get() else { return };
        let Changes { waiting, traces, .. } = std::mem::take(&mut *lock(&tracer.changes));
        tracer.lost.inc_by(waiting.len() as u64);
        tracer.end(traces, "aborted");
        let exporter = lock(&tracer.exporter).take();
        if let Some(exporter) = exporter {
            exporter.stop().await;
        }
    }

    /// Returns the tracer if the next change is to be traced.
    fn sample(&self) -> Option<&Tracer> {
        let tracer = self.0.get()?;
        (tracer.leads.get() == 1 && fastrand::u8(..100) < tracer.sampling_rate).then_some(tracer)
    }
}

impl Tracer {
    fn begin(&self, kind: Kind, object: &AnyObject, revision: u64) {
        let mut changes = lock(&self.changes);
        if changes.room() < Trace::MIN_SPANS {
            self.lost.inc();
            return;
        }
        let version = object.metadata().resource_version.clone().unwrap_or_default();
        let change = Change { object: (kind, object.key()), version, revision, began: Instant::now() };
        changes.waiting.push(change);
    }

    /// Turns traces into spans. Acknowledgements that are still awaited have failed, with this `error.type`.
    fn end(&self, traces: Vec<Trace>, error_type: &'static str) {
        dispatcher::with_default(&self.subscriber, || {
            traces.into_iter().for_each(|trace| trace.end(error_type))
        });
    }
}

impl Changes {
    /// Returns how many more spans may be kept in memory.
    fn room(&self) -> usize {
        let open: usize = self.traces.iter().map(Trace::spans).sum();
        MAX_SPANS.saturating_sub(self.waiting.len() * Trace::MIN_SPANS + open)
    }
}

impl fmt::Debug for Traces {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        to.debug_struct("Traces").field("is_started", &self.0.get().is_some()).finish()
    }
}

#[cfg(test)]
mod tests;
