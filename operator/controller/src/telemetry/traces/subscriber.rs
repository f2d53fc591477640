//! The `tracing` subscriber of traces, which turns spans into those of OpenTelemetry and queues them for export.
//!
//! This subscriber is separate from the log's, so that the log filter cannot switch traces off and log lines get no span fields.

use std::time::{Duration, SystemTime};

use opentelemetry::trace::TracerProvider;
use opentelemetry::{Context, Value};
use opentelemetry_proto::tonic::trace::v1 as proto;
use opentelemetry_sdk::error::OTelSdkResult;
use opentelemetry_sdk::trace::{Sampler, SdkTracerProvider, Span, SpanData, SpanLimits, SpanProcessor};
use postern_common::otlp::EncodedSpan;
use prost::Message;
use tracing::{Dispatch, Level};
use tracing_subscriber::filter::Targets;
use tracing_subscriber::layer::SubscriberExt;

use super::export::SpanQueue;

/// Reserved fields with the start and the end of a span, in nanoseconds since 1970. `tracing` knows only the times at which a
/// span is created and closed, and our spans are created after their work has ended. The fields are not exported as attributes.
pub(super) const START_FIELD: &str = "postern.start_time";
pub(super) const END_FIELD: &str = "postern.end_time";

/// Returns a subscriber that sends the spans of this crate to `queue`.
pub(super) fn subscriber(queue: SpanQueue) -> Dispatch {
    // Changes are sampled when they arrive. The SDK would take its sampler and limits from `OTEL_` variables unless they are set.
    let provider = SdkTracerProvider::builder()
        .with_sampler(Sampler::AlwaysOn)
        .with_span_limits(SpanLimits::default())
        .with_span_processor(Backdate(queue))
        .build();
    let layer = tracing_opentelemetry::layer()
        .with_tracer(provider.tracer("postern"))
        .with_location(false)
        .with_target(false)
        .with_threads(false)
        .with_tracked_inactivity(false);
    // A callsite that any subscriber wants is slower for all of them, so this one declines those of other crates.
    let ours = Targets::new().with_target(env!("CARGO_CRATE_NAME"), Level::INFO);
    Dispatch::new(tracing_subscriber::registry().with(layer).with(ours))
}

/// Moves a span's `postern.start_time` and `postern.end_time` fields into its start and end, and queues it for export.
#[derive(Debug)]
struct Backdate(SpanQueue);

impl SpanProcessor for Backdate {
    fn on_start(&self, _: &mut Span, _: &Context) {}

    fn on_end(&self, mut span: SpanData) {
        span.attributes.retain(|attribute| {
            let (time, nanos) = match (attribute.key.as_str(), &attribute.value) {
                (START_FIELD, Value::I64(nanos)) => (&mut span.start_time, nanos),
                (END_FIELD, Value::I64(nanos)) => (&mut span.end_time, nanos),
                _ => return true,
            };
            *time = SystemTime::UNIX_EPOCH + Duration::from_nanos(nanos.unsigned_abs());
            false
        });
        self.0.push(vec![EncodedSpan(proto::Span::from(span).encode_to_vec())]);
    }

    // The processor holds no spans, and the exporter is stopped separately.
    fn force_flush(&self) -> OTelSdkResult {
        Ok(())
    }

    fn shutdown_with_timeout(&self, _: Duration) -> OTelSdkResult {
        Ok(())
    }
}
