//! Sends records to a collector by OTLP, on a thread of its own, so that a slow collector delays nobody.

use std::io;
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::Duration;

use tokio::runtime;
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep, timeout, timeout_at};

use super::Queue;
use super::client::{Client, ExportError};
use super::collector::{Collector, Connected};
use super::signal::{ExportRequest, Signal};
use crate::net::LogLimit;

/// The thread that sends records. Dropping this sends the last ones.
pub(crate) struct Exporter {
    stop: Option<oneshot::Sender<()>>,
    thread: Option<JoinHandle<()>>,
}

/// What the thread works with.
struct Export<C, R> {
    collector: C,
    client: Option<Client>,
    source: Arc<Queue<R>>,
    queue: mpsc::UnboundedReceiver<Vec<R>>,
    /// The records that are being sent.
    batch: Vec<R>,
    log_limit: LogLimit,
}

/// How long records wait for others, so that few messages are sent.
const INTERVAL: Duration = Duration::from_millis(500);
/// From this many on, records are sent at once.
const BATCH_SIZE: usize = 512;
/// How long the collector may take to answer.
const TIMEOUT: Duration = Duration::from_secs(5);
/// How long a batch is tried, so that a collector that is replaced loses nothing. After that, newer ones are more useful.
const RETRY_TIMEOUT: Duration = Duration::from_secs(20);
/// The pause after a failure.
const PAUSE: Duration = Duration::from_secs(1);
/// How long shutdown waits for the last records to be sent.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(1);

impl Exporter {
    /// Starts the thread that sends these records to a collector.
    ///
    /// Fails if the operating system provides no thread.
    pub(crate) fn start<R: Signal>(collector: impl Collector, records: &Arc<Queue<R>>) -> io::Result<Self> {
        let runtime = runtime::Builder::new_current_thread().enable_all().build()?;
        let (stop, mut stopped) = oneshot::channel();
        let (to, queue) = mpsc::unbounded_channel();
        let mut export = Export {
            collector,
            client: None,
            source: Arc::clone(records),
            queue,
            batch: Vec::new(),
            log_limit: LogLimit::default(),
        };
        let thread = std::thread::Builder::new().name(format!("postern-{}", R::NAME)).spawn(move || {
            runtime.block_on(async {
                tokio::select! {
                    () = export.run() => {}
                    _ = &mut stopped => {}
                }
                if timeout(SHUTDOWN_TIMEOUT, export.finish()).await.is_err() {
                    export.source.lose(export.batch.len());
                }
            });
        })?;
        records.to.get_or_init(|| to);
        Ok(Self { stop: Some(stop), thread: Some(thread) })
    }
}

impl Drop for Exporter {
    fn drop(&mut self) {
        self.stop = None;
        if let Some(thread) = self.thread.take() {
            // It has a time limit.
            let _ = thread.join();
        }
    }
}

impl<C: Collector, R: Signal> Export<C, R> {
    async fn run(&mut self) {
        while let Some(records) = self.queue.recv().await {
            self.take(records);
            let until = Instant::now() + INTERVAL;
            while self.batch.len() < BATCH_SIZE
                && let Ok(Some(more)) = timeout_at(until, self.queue.recv()).await
            {
                self.take(more);
            }
            self.send().await;
        }
    }

    fn take(&mut self, records: Vec<R>) {
        self.source.room.add_permits(records.len());
        self.batch.extend(records);
    }

    /// Sends what is left.
    async fn finish(&mut self) {
        while let Ok(records) = self.queue.try_recv() {
            self.take(records);
        }
        self.send().await;
    }

    /// Sends the batch, or gives it up.
    async fn send(&mut self) {
        let until = Instant::now() + RETRY_TIMEOUT;
        while !self.batch.is_empty() {
            let was_connected = self.client.is_some();
            let sent = timeout(TIMEOUT, self.try_send()).await;
            let sent = sent.unwrap_or_else(|_| Err(ExportError::Temporary("it does not answer".into())));
            let (error, is_over) = match sent {
                Ok(refused) => {
                    self.source.lose(refused);
                    return self.batch.clear();
                }
                Err(ExportError::Refused(error)) => (error, true),
                Err(ExportError::Temporary(error)) => (error, Instant::now() >= until),
            };
            self.client = None;
            if !is_over && was_connected {
                // Collectors close connections now and then.
                continue;
            }
            if self.log_limit.permits() {
                tracing::warn!(error, "the collector does not take {}", R::NAME);
            }
            if is_over {
                self.source.lose(self.batch.len());
                return self.batch.clear();
            }
            sleep(PAUSE).await;
        }
    }

    /// Sends the batch once. Returns how many of its records the collector has refused.
    async fn try_send(&mut self) -> Result<usize, ExportError> {
        let Connected { client, service, headers } = self.collector.connect(self.client.take()).await?;
        self.client.insert(client).export::<R>(ExportRequest::new(&service, &self.batch), headers).await
    }
}
