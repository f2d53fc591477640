//! How an exporter connects to its collector.

use http::{HeaderMap, Uri};
use postern_config::ObjectKey;
use tonic::transport::Endpoint;

use super::client::{Client, ExportError};
use crate::net::root_cause;

/// A collector.
pub(crate) trait Collector: Send + 'static {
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

/// A collector that is reached at a URL, for the records of one service.
pub(super) struct UrlCollector {
    pub(super) url: Uri,
    pub(super) service: ObjectKey,
}

impl Collector for UrlCollector {
    async fn connect(&mut self, open: Option<Client>) -> Result<Connected, ExportError> {
        let client = match open {
            Some(client) => client,
            None => {
                let channel = Endpoint::from(self.url.clone()).connect().await;
                Client::Grpc(channel.map_err(|error| ExportError::Temporary(root_cause(&error)))?)
            }
        };
        Ok(Connected { client, service: self.service.clone(), headers: HeaderMap::new() })
    }
}
