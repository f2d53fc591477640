//! How long a token authenticates streams: until shortly before it expires, and then until the API server can review the next.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use postern_common::Backoff;
use tokio::sync::watch;
use tokio::time::sleep;

use crate::channel::identity::TokenReviewer;

/// Lifetime of a stream whose token does not say when it expires.
const MAX_STREAM_LIFETIME: Duration = Duration::from_secs(3600);
/// The pause after a review without a result. Its jitter spreads the reconnections after an outage.
const BACKOFF: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(30)).with_jitter(0.5..1.0);

/// The lifetime of the streams of one subscription. Clones share it.
#[derive(Clone)]
pub struct Lifetime {
    /// Closed at the end.
    open: watch::Receiver<()>,
}

impl Lifetime {
    /// Begins with a token that the API server has just accepted.
    pub fn begin(reviewer: Arc<TokenReviewer>, token: String, expires: Option<SystemTime>) -> Self {
        let (sender, open) = watch::channel(());
        let lasts = async move {
            sleep(regular(expires)).await;
            // Meanwhile the data plane could not subscribe again, and would lose the shared counts of its rate limits.
            let mut failures = 0;
            // The future of a review takes kibibytes, which every stream would hold for its whole life.
            while !Box::pin(reviewer.gets_verdict(&token)).await {
                sleep(BACKOFF.delay(failures)).await;
                failures = failures.saturating_add(1);
            }
        };
        tokio::spawn(async move {
            tokio::select! {
                () = lasts => {}
                () = sender.closed() => {}
            }
        });
        Self { open }
    }

    /// Returns whether it is over.
    pub fn has_ended(&self) -> bool {
        self.open.has_changed().is_err()
    }

    /// Resolves when it is over.
    pub async fn ended(mut self) {
        while self.open.changed().await.is_ok() {}
    }
}

/// Returns a time that ends before the token expires. It is random, so that data planes do not reconnect all at once.
fn regular(expires: Option<SystemTime>) -> Duration {
    let left = expires.map(|end| end.duration_since(SystemTime::now()).unwrap_or_default());
    left.unwrap_or(MAX_STREAM_LIFETIME).min(MAX_STREAM_LIFETIME).mul_f64(0.85 + 0.1 * fastrand::f64())
}
