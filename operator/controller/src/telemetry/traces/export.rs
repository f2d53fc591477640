//! Sends spans to a collector by OTLP over gRPC, in a task of its own, so that a slow collector delays no change.
//!
//! The SDK's batch processor and `opentelemetry-otlp` would not tell how many spans were dropped or rejected, which
//! `postern_spans_lost_total` counts, and they take settings from `OTEL_` variables.

use std::error::Error;
use std::iter::successors;
use std::sync::Arc;

use http::{HeaderMap, Uri};
use postern_common::otlp::{Client, Collector, Connected, EncodedSpan, ExportError, Queue, Service, export};
use postern_config::ObjectKey;
use prometheus_client::metrics::counter::Counter;
use tokio::sync::oneshot;
use tokio::task::JoinHandle;
use tonic::Code;
use tonic::transport::Endpoint;

/// The queue of spans that wait for the exporter.
pub(super) type SpanQueue = Arc<Queue<EncodedSpan>>;

/// The task that sends spans.
pub(super) struct Exporter {
    stop: oneshot::Sender<()>,
    task: JoinHandle<()>,
}

/// A collector that is reached by its URL, without TLS or credentials.
#[derive(Clone)]
struct PlainCollector {
    url: Uri,
    service: Service,
}

impl Exporter {
    /// Sends the spans of `service` to the collector at `http://HOST:PORT`. `lost` counts those that the collector does not get.
    pub(super) fn start(url: Uri, service: &ObjectKey, lost: Counter) -> (Self, SpanQueue) {
        let queue: SpanQueue = Queue::new(move |count| _ = lost.inc_by(count as u64));
        let service = Service { namespace: service.namespace.clone(), name: service.name.clone() };
        let log = |error: &str| tracing::warn!(error, "cannot export traces to the collector");
        let (stop, stopped) = oneshot::channel();
        let task = tokio::spawn(export(PlainCollector { url, service }, Arc::clone(&queue), log, stopped));
        (Self { stop, task }, queue)
    }

    /// Sends the last spans. Returns after a second at most, and counts those that the collector does not have by then as lost.
    pub(super) async fn stop(self) {
        drop(self.stop);
        let _ = self.task.await;
    }
}

impl Collector for PlainCollector {
    // An overloaded collector can respond with these gRPC codes, so they are retried in addition to OTLP's usual ones.
    const ALSO_RETRIED: &[Code] = &[Code::Internal, Code::ResourceExhausted, Code::Unknown];

    async fn connect(&mut self, open: Option<Client>) -> Result<Connected, ExportError> {
        let client = match open {
            Some(client) => client,
            None => connect(self.url.clone()).await?,
        };
        Ok(Connected { client, service: self.service.clone(), headers: HeaderMap::new() })
    }
}

async fn connect(url: Uri) -> Result<Client, ExportError> {
    Endpoint::from(url).connect().await.map(Client::Grpc).map_err(|error| {
        // The error itself says only "transport error".
        let causes = successors(Some(&error as &dyn Error), |&error| error.source());
        ExportError::Temporary(causes.last().map(ToString::to_string).unwrap_or_default())
    })
}
