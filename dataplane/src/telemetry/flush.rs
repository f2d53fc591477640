//! Tells a worker when to hand over the log lines and spans that its thread has buffered. An idle worker needs no timer for that.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::Notify;

/// The longest time that a line or a span stays buffered.
const DELAY: Duration = Duration::from_millis(200);

thread_local! {
    static REQUESTS: Arc<Notify> = Arc::default();
}

/// Says that an empty buffer of this thread has got its first entry.
#[cold]
pub(super) fn request() {
    // It may be gone already while the thread exits.
    let _ = REQUESTS.try_with(|requests| requests.notify_one());
}

/// Waits until buffers of this thread have to be flushed.
pub(crate) async fn due() {
    REQUESTS.with(Arc::clone).notified().await;
    tokio::time::sleep(DELAY).await;
}
