//! Delivers batches of records over one connection, and tries them again while the collector is away or busy.

use std::sync::Mutex;
use std::time::Duration;

use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::Queue;
use super::client::{Client, ExportError, PartialSuccess};
use super::collector::{Collector, Connected};
use super::signal::{ExportRequest, Signal};
use crate::{Backoff, TokenBucket, lock};

/// Sends one batch at a time.
pub(super) struct Sender<'a, C> {
    collector: C,
    client: Option<Client>,
    throttle: &'a Throttle,
}

/// What the senders of an exporter share.
pub(super) struct Throttle {
    /// Until when the collector has asked not to get anything.
    until: Mutex<Instant>,
    warnings: Mutex<TokenBucket>,
    /// Logs why an export has failed.
    log: fn(&str),
}

/// Records on their way to the collector. Those that it still has when it is dropped are counted as lost.
pub(super) struct Batch<'a, R> {
    pub(super) records: Vec<R>,
    source: &'a Queue<R>,
}

/// How long the collector may take to answer.
const TIMEOUT: Duration = Duration::from_secs(5);
/// How long a batch is tried, so that a collector that is replaced loses nothing. After that, newer ones are more useful.
const RETRY_TIMEOUT: Duration = Duration::from_secs(20);
/// The pause after a failure.
const BACKOFF: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(4)).with_jitter(0.5..1.0);
/// The longest pause that a collector can ask for.
const MAX_DELAY: Duration = Duration::from_secs(300);
/// Minimum time between two warnings in the log.
const LOG_INTERVAL: Duration = Duration::from_secs(10);
/// The characters of a warning that are logged. The collector writes most of them.
const LOGGED_LENGTH: usize = 500;

impl Throttle {
    pub(super) fn new(log: fn(&str)) -> Self {
        let now = Instant::now();
        Self {
            until: Mutex::new(now),
            warnings: Mutex::new(TokenBucket::new(1, LOG_INTERVAL, now.into_std())),
            log,
        }
    }

    fn until(&self) -> Instant {
        *lock(&self.until)
    }

    fn pause(&self, delay: Duration) {
        let mut until = lock(&self.until);
        *until = Instant::max(*until, Instant::now() + delay.min(MAX_DELAY));
    }

    fn warn(&self, error: &str) {
        if lock(&self.warnings).try_spend(1, Instant::now().into_std()) {
            (self.log)(&format!("{error:.LOGGED_LENGTH$}"));
        }
    }
}

impl<'a, R: Signal> Batch<'a, R> {
    pub(super) fn new(source: &'a Queue<R>) -> Self {
        Self { records: Vec::new(), source }
    }

    /// Takes the first records that have at most so many bytes together, and at least one.
    pub(super) fn split_to(&mut self, max_bytes: usize) -> Self {
        let mut bytes = 0;
        let beyond = self.records.iter().position(|record| {
            bytes += record.size();
            bytes > max_bytes
        });
        let rest = beyond.map_or_else(Vec::new, |beyond| self.records.split_off(beyond.max(1)));
        Self { records: std::mem::replace(&mut self.records, rest), source: self.source }
    }
}

impl<R> Drop for Batch<'_, R> {
    fn drop(&mut self) {
        self.source.lose(self.records.len());
    }
}

impl<'a, C: Collector> Sender<'a, C> {
    pub(super) fn new(collector: C, throttle: &'a Throttle) -> Self {
        Self { collector, client: None, throttle }
    }

    /// Sends a batch, or gives it up.
    pub(super) async fn send<R: Signal>(&mut self, mut batch: Batch<'_, R>) {
        let (until, mut failures) = (Instant::now() + RETRY_TIMEOUT, 0);
        loop {
            // Another sender may extend the pause meanwhile.
            while Instant::now() < self.throttle.until() {
                sleep_until(self.throttle.until()).await;
            }
            let was_connected = self.client.is_some();
            let sent = timeout(TIMEOUT, self.try_send(&batch.records)).await;
            let error = match sent
                .unwrap_or_else(|_| Err(ExportError::temporary("the collector does not respond")))
            {
                Ok(PartialSuccess { rejected_spans: refused, error_message: message }) => {
                    // With a message and no refused record, the collector warns.
                    if refused > 0 || !message.is_empty() {
                        let (count, colon) =
                            (batch.records.len(), if message.is_empty() { "" } else { ": " });
                        self.throttle
                            .warn(&format!("it refused {refused} of {count} records{colon}{message}"));
                    }
                    return batch.records.truncate(usize::try_from(refused).unwrap_or(0));
                }
                Err(error) => error,
            };
            // The next connection may lead to another endpoint.
            self.client = None;
            let is_over = matches!(error, ExportError::Refused(_)) || Instant::now() >= until;
            let error = match error {
                // Collectors close connections now and then.
                ExportError::Temporary(_) if was_connected && !is_over => continue,
                ExportError::Busy(error, Some(delay)) => {
                    self.throttle.pause(delay);
                    error
                }
                ExportError::Temporary(error)
                | ExportError::Busy(error, None)
                | ExportError::Refused(error) => error,
            };
            self.throttle.warn(&error);
            if is_over {
                return;
            }
            sleep(BACKOFF.delay(failures)).await;
            failures += 1;
        }
    }

    /// Sends records once. Returns what of them the collector has refused.
    async fn try_send<R: Signal>(&mut self, records: &[R]) -> Result<PartialSuccess, ExportError> {
        let Connected { client, service, headers } = self.collector.connect(self.client.take()).await?;
        let message = ExportRequest::new(&service, records);
        self.client.insert(client).export::<R>(message, headers, C::ALSO_RETRIED).await
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

    use super::super::EncodedSpan;
    use super::*;

    #[test]
    fn batches_are_split_by_size_and_count_what_is_not_sent() {
        let lost = Arc::new(AtomicUsize::new(0));
        let counter = Arc::clone(&lost);
        let queue = Queue::new(move |count| _ = counter.fetch_add(count, Relaxed));
        let mut all = Batch::new(&queue);
        all.records.extend([40, 60, 500, 10, 10].map(|size| EncodedSpan(vec![0; size])));
        assert_eq!([(); 4].map(|()| all.split_to(100).records.len()), [2, 1, 2, 0]);
        assert_eq!(lost.load(Relaxed), 5);
    }
}
