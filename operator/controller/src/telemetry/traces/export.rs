//! Sends spans to a collector by OTLP over gRPC, in a task of its own, so that a slow collector delays no change.
//!
//! The SDK's batch processor and `opentelemetry-otlp` would not tell how many spans were dropped or rejected, which
//! `postern_spans_lost_total` counts, and they take settings from `OTEL_` variables.

use std::error::Error;
use std::iter::successors;
use std::time::Duration;

use http::Uri;
use opentelemetry::KeyValue;
use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest;
use opentelemetry_proto::tonic::collector::trace::v1::trace_service_client::TraceServiceClient;
use opentelemetry_proto::transform::trace::tonic::group_spans_by_resource_and_scope;
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::trace::SpanData;
use postern_common::TokenBucket;
use postern_config::ObjectKey;
use postern_config::wire::RELEASE;
use prometheus_client::metrics::counter::Counter;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout, timeout_at};
use tonic::Code;
use tonic::transport::{Channel, Endpoint};

/// The version of the semantic conventions that spans follow.
pub(super) const SCHEMA: &str = "https://opentelemetry.io/schemas/1.42.0";

/// Maximum number of spans that wait for the exporter.
const MAX_QUEUED: usize = 2048;
/// How long spans wait for others, so that few requests are sent.
const BATCH_DELAY: Duration = Duration::from_millis(500);
/// A batch of this many spans is sent at once.
const BATCH_SIZE: usize = 512;
/// Time limit for one request, including the connection.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a batch is retried, so that replacing a collector loses nothing. After that, newer spans are more useful.
const RETRY_TIMEOUT: Duration = Duration::from_secs(20);
/// The pause after a failure.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);
/// How long shutdown waits for the last spans to be sent.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(1);
/// Minimum time between two warnings in the log.
const LOG_INTERVAL: Duration = Duration::from_secs(10);
/// Maximum size of a response in bytes.
const MAX_RESPONSE: usize = 64 * 1024;

/// Takes spans for an exporter.
#[derive(Debug)]
pub(super) struct SpanQueue {
    sender: mpsc::Sender<SpanData>,
    lost: Counter,
}

impl SpanQueue {
    /// Queues a span. Never blocks: if the queue is full or the exporter has stopped, the span is counted as lost.
    pub(super) fn push(&self, span: SpanData) {
        if self.sender.try_send(span).is_err() {
            self.lost.inc();
        }
    }
}

/// The task that sends spans.
pub(super) struct Exporter {
    stop: oneshot::Sender<()>,
    task: JoinHandle<()>,
}

impl Exporter {
    /// Sends the spans of `service` to the collector at `http://HOST:PORT`. `lost` counts those that the collector does not get.
    pub(super) fn start(collector: Uri, service: &ObjectKey, lost: Counter) -> (Self, SpanQueue) {
        let (sender, queue) = mpsc::channel(MAX_QUEUED);
        let (stop, stopped) = oneshot::channel();
        let mut export = Export {
            collector,
            client: None,
            resource: resource(service),
            queue,
            batch: Vec::new(),
            lost: lost.clone(),
            warnings: TokenBucket::new(1, LOG_INTERVAL, Instant::now().into_std()),
        };
        let task = tokio::spawn(async move {
            tokio::select! {
                () = export.run() => {}
                _ = stopped => {}
            }
            export.finish().await;
        });
        (Self { stop, task }, SpanQueue { sender, lost })
    }

    /// Sends the last spans. Returns after a second at most, and counts those that the collector does not have by then as lost.
    pub(super) async fn stop(self) {
        drop(self.stop);
        let _ = self.task.await;
    }
}

/// The state of the exporter's task.
struct Export {
    collector: Uri,
    client: Option<TraceServiceClient<Channel>>,
    resource: Resource,
    queue: mpsc::Receiver<SpanData>,
    /// The spans that are being sent.
    batch: Vec<SpanData>,
    lost: Counter,
    warnings: TokenBucket,
}

/// Why the collector did not take a batch.
struct Failure {
    message: String,
    /// Whether a retry would fail as well.
    is_final: bool,
}

impl Export {
    async fn run(&mut self) {
        while let Some(first) = self.queue.recv().await {
            self.batch.push(first);
            let until = Instant::now() + BATCH_DELAY;
            while self.batch.len() < BATCH_SIZE
                && let Ok(Some(span)) = timeout_at(until, self.queue.recv()).await
            {
                self.batch.push(span);
            }
            self.send().await;
        }
    }

    /// Sends what is left, within the time limit of shutdown.
    async fn finish(&mut self) {
        self.queue.close();
        while let Some(span) = self.queue.recv().await {
            self.batch.push(span);
        }
        if timeout(SHUTDOWN_TIMEOUT, self.send()).await.is_err() {
            self.drop_batch();
        }
    }

    /// Sends the batch, or gives it up.
    async fn send(&mut self) {
        let until = Instant::now() + RETRY_TIMEOUT;
        while !self.batch.is_empty() {
            let was_connected = self.client.is_some();
            let sent = timeout(REQUEST_TIMEOUT, self.try_send()).await;
            let Err(failure) =
                sent.unwrap_or_else(|_| Err(Failure::temporary("the collector does not respond".into())))
            else {
                return;
            };
            self.client = None;
            let gives_up = failure.is_final || Instant::now() >= until;
            if !gives_up && was_connected {
                // Collectors close connections now and then.
                continue;
            }
            if self.warnings.try_spend(1, Instant::now().into_std()) {
                tracing::warn!(error = failure.message, "cannot export traces to the collector");
            }
            if gives_up {
                return self.drop_batch();
            }
            sleep(RETRY_INTERVAL).await;
        }
    }

    /// Sends the batch once, and empties it on success.
    async fn try_send(&mut self) -> Result<(), Failure> {
        let client = match &mut self.client {
            Some(client) => client,
            None => self.client.insert(connect(self.collector.clone()).await?),
        };
        let resource_spans = group_spans_by_resource_and_scope(self.batch.clone(), &(&self.resource).into());
        let response = client.export(ExportTraceServiceRequest { resource_spans }).await?;
        let rejected = response.into_inner().partial_success.unwrap_or_default().rejected_spans;
        self.lost.inc_by(rejected.try_into().unwrap_or(0));
        self.batch.clear();
        Ok(())
    }

    fn drop_batch(&mut self) {
        self.lost.inc_by(self.batch.len() as u64);
        self.batch.clear();
    }
}

impl Failure {
    fn temporary(message: String) -> Self {
        Self { message, is_final: false }
    }
}

impl From<tonic::Status> for Failure {
    fn from(status: tonic::Status) -> Self {
        // All other codes are signs of overload or of a lost connection.
        let is_final = matches!(
            status.code(),
            Code::AlreadyExists
                | Code::FailedPrecondition
                | Code::InvalidArgument
                | Code::NotFound
                | Code::PermissionDenied
                | Code::Unauthenticated
                | Code::Unimplemented
        );
        Self { message: format!("{}: {}", status.code(), status.message()), is_final }
    }
}

async fn connect(collector: Uri) -> Result<TraceServiceClient<Channel>, Failure> {
    let channel = Endpoint::from(collector).connect().await.map_err(|error| {
        // The error itself says only "transport error".
        let causes = successors(Some(&error as &dyn Error), |&error| error.source());
        Failure::temporary(causes.last().map(ToString::to_string).unwrap_or_default())
    })?;
    Ok(TraceServiceClient::new(channel).max_decoding_message_size(MAX_RESPONSE))
}

fn resource(service: &ObjectKey) -> Resource {
    let attributes = [
        KeyValue::new("service.name", service.name.to_string()),
        KeyValue::new("service.namespace", service.namespace.to_string()),
        KeyValue::new("service.version", RELEASE),
    ];
    let pod = std::env::var("HOSTNAME").ok().map(|name| KeyValue::new("service.instance.id", name));
    Resource::builder_empty().with_schema_url(attributes.into_iter().chain(pod), SCHEMA).build()
}
