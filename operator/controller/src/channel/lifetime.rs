//! How long a token authenticates streams: until shortly before it expires, and then until the API server can review the next.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use postern_common::Backoff;
use tokio::sync::watch;
use tokio::time::sleep;

use crate::channel::identity::TokenReviewer;

/// Lifetime of a stream whose token does not say when it expires.
const MAX_STREAM_LIFETIME: Duration = Duration::from_secs(3600);
/// The pause after a TokenReview that the API server did not answer. Its jitter spreads the reconnections after an outage.
const BACKOFF: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(30)).with_jitter(0.5..1.0);

/// How long a data plane's token keeps its streams open. Clones share the lifetime.
#[derive(Clone)]
pub struct Lifetime {
    /// The sender of this channel is dropped when the lifetime ends.
    open: watch::Receiver<()>,
}

impl Lifetime {
    /// Starts the lifetime of a token that the API server has just accepted.
    pub fn begin(reviewer: Arc<TokenReviewer>, token: String, expires: Option<SystemTime>) -> Self {
        let (sender, open) = watch::channel(());
        let lasts = async move {
            sleep(regular(expires)).await;
            // Keep the streams open until the API server answers TokenReviews. The data plane could not authenticate a new stream
            // meanwhile, and would stop sharing its rate limit counts.
            let mut failures = 0;
            // The future of a TokenReview is boxed because it takes kibibytes, which every stream would hold for its whole life.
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

    /// Returns whether the lifetime has ended.
    pub fn has_ended(&self) -> bool {
        self.open.has_changed().is_err()
    }

    /// Resolves when the lifetime ends.
    pub async fn ended(mut self) {
        while self.open.changed().await.is_ok() {}
    }
}

/// Returns a stream lifetime that ends before the token expires. Jitter spreads the reconnections of data planes.
fn regular(expires: Option<SystemTime>) -> Duration {
    let left = expires.map(|end| end.duration_since(SystemTime::now()).unwrap_or_default());
    left.unwrap_or(MAX_STREAM_LIFETIME).min(MAX_STREAM_LIFETIME).mul_f64(0.85 + 0.1 * fastrand::f64())
}
