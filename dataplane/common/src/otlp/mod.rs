//! Exports spans and log records to a collector by [OTLP](https://opentelemetry.io/docs/specs/otlp/).

mod client;
mod collector;
mod export;
mod retry;
mod sender;
mod signal;

use std::fmt;
use std::sync::{Arc, OnceLock};

use opentelemetry_proto::tonic::common::v1::any_value::Value;
use opentelemetry_proto::tonic::common::v1::{AnyValue, KeyValue};
use tokio::sync::{Semaphore, mpsc};

pub use self::client::{Client, ExportError};
pub use self::collector::{Collector, Connected, Service};
pub use self::export::export;
pub use self::retry::retry_after;
pub use self::signal::{EncodedSpan, Signal};

/// Takes records for an exporter. Never blocks: what has no room is dropped, and counted.
pub struct Queue<R> {
    /// Set when there is an exporter. There is never another one.
    to: OnceLock<mpsc::UnboundedSender<Vec<R>>>,
    /// A permit for each further record that may wait.
    room: Semaphore,
    /// Counts records that no collector gets.
    lost: Box<dyn Fn(usize) + Send + Sync>,
}

/// The most records that are handed over at once.
pub const BUFFER_SIZE: usize = 128;
/// The most records that wait for the exporter.
const MAX_QUEUED: usize = 2048;
/// How much of a text is kept, in bytes: clients choose paths, and records wait in memory.
const MAX_TEXT: usize = 1024;

impl<R> Queue<R> {
    /// Creates a queue without an exporter. `lost` gets the number of records whenever no collector gets them.
    pub fn new(lost: impl Fn(usize) + Send + Sync + 'static) -> Arc<Self> {
        Self { to: OnceLock::new(), room: Semaphore::new(MAX_QUEUED), lost: Box::new(lost) }.into()
    }

    /// Counts records that no collector gets.
    pub fn lose(&self, count: usize) {
        (self.lost)(count);
    }

    /// Hands records to the exporter.
    pub fn push(&self, mut records: Vec<R>) {
        let count = records.len();
        if count == 0 {
            return;
        }
        // Only records count, not the room for them in a buffer.
        records.shrink_to_fit();
        let room = u32::try_from(count).ok().and_then(|count| self.room.try_acquire_many(count).ok());
        match (room, self.to.get()) {
            (Some(room), Some(to)) if to.send(records).is_ok() => room.forget(),
            _ => self.lose(count),
        }
    }
}

impl<R> fmt::Debug for Queue<R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Queue").finish_non_exhaustive()
    }
}

/// Returns an attribute that is a text.
pub fn attribute(key: &str, value: &str) -> KeyValue {
    with_value(key, Value::StringValue(shortened(value).into()))
}

/// Returns what an attribute keeps of a text.
#[inline]
pub fn shortened(text: &str) -> &str {
    &text[..text.floor_char_boundary(MAX_TEXT)]
}

/// Returns an attribute.
pub fn with_value(key: &str, value: Value) -> KeyValue {
    KeyValue { key: key.into(), value: Some(AnyValue { value: Some(value) }), ..KeyValue::default() }
}
