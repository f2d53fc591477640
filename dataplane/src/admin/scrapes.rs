//! Encodes the metrics once for all concurrent scrapes, on a thread of its own so that health probes do not wait.

use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use bytes::Bytes;
use tokio::sync::Mutex;
use tokio::task::spawn_blocking;

use super::MAX_AGE;
use crate::control::Plane;
use crate::telemetry::metrics::Format;

/// Makes the text for scrapes, one at a time in each format.
#[derive(Clone, Default)]
pub(super) struct Scrapes([Arc<Mutex<Option<Text>>>; 2]);

struct Text {
    bytes: Bytes,
    made: Instant,
    /// How long it took to make.
    cost: Duration,
}

/// A text is used again for this many times as long as it took to make, so that making them takes a tenth of a core at most.
const REUSE: u32 = 10;

impl Scrapes {
    /// Returns the metrics of a plane; nothing if it is gone.
    pub(super) async fn metrics(&self, plane: &Weak<Plane>, format: Format) -> Bytes {
        let mut last = Arc::clone(&self.0[format as usize]).lock_owned().await;
        if let Some(text) = last.as_ref().filter(|text| text.is_current()) {
            return text.bytes.clone();
        }
        *last = None;
        let plane = Weak::clone(plane);
        // On a thread of its own, so that probes are answered meanwhile. It has the lock, since whoever asks may leave.
        let made = spawn_blocking(move || {
            let made = Instant::now();
            let text =
                plane.upgrade().map_or_else(|| "# EOF\n".into(), |plane| plane.shared.metrics.encode(format));
            let bytes = Bytes::from(text);
            *last = Some(Text { bytes: bytes.clone(), made, cost: made.elapsed() });
            bytes
        });
        // It fails only if the runtime ends.
        made.await.unwrap_or_default()
    }
}

impl Text {
    /// Returns whether there is no need for another text yet. As long as somebody still reads this one, another one would take more
    /// memory, but nobody reads for longer than [`MAX_AGE`].
    fn is_current(&self) -> bool {
        let age = self.made.elapsed();
        age < self.cost * REUSE || (!self.bytes.is_unique() && age < MAX_AGE)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::settings::Settings;

    #[tokio::test]
    async fn metrics_are_written_once_for_all_who_read_them() {
        let plane = Plane::start(Settings { workers: 1, ..Settings::default() }).expect("threads");
        let plane = Arc::new(plane);
        let (scrapes, weak) = (Scrapes::default(), Arc::downgrade(&plane));
        let first = scrapes.metrics(&weak, Format::Text).await;
        assert!(first.ends_with(b"# EOF\n") && first.len() > 100, "{first:?}");
        let others = futures::future::join_all((0..100).map(|_| scrapes.metrics(&weak, Format::Text))).await;
        assert!(others.iter().all(|other| other.as_ptr() == first.as_ptr()));
    }
}
