//! How an exporter connects to its collector.

use http::HeaderMap;
use postern_config::ObjectKey;

use super::client::{Client, ExportError};

/// Finds a collector and connects to it. The implementation needs backends, which are in a higher layer. Each connection has a clone
/// of its own.
pub(crate) trait Collector: Clone + Send + 'static {
    /// Returns what an export needs. The client is `open` if that still leads to the collector.
    async fn connect(&mut self, open: Option<Client>) -> Result<Connected, ExportError>;
}

/// What an export needs.
pub(crate) struct Connected {
    pub(crate) client: Client,
    /// The service that the records are of.
    pub(crate) service: ObjectKey,
    pub(crate) headers: HeaderMap,
}
