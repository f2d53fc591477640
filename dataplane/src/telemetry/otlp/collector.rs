//! Who gets records: the collector that a configuration names, which is a backend like any other, or one with a URL.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use http::{HeaderMap, HeaderValue, Uri};
use hyper_util::rt::TokioIo;
use postern_config::{AppProtocol, BackendKey, Config, ObjectKey, Otlp};
use tonic::transport::Endpoint;

use super::client::{Client, ExportError};
use super::signal::Signal;
use crate::backend::{self, Backend};
use crate::codec::http2::conn::Http2Conn;
use crate::control::plane::Shared;
use crate::control::root_cause;
use crate::state::BackendIndex;
use crate::tls::TlsId;

/// A collector.
pub(super) trait Collector: Send + 'static {
    /// Returns what an export needs. The client is `open` if that still leads to the collector.
    async fn connect<R: Signal>(&mut self, open: Option<Client>) -> Result<Connected, ExportError>;
}

/// What an export needs.
pub(super) struct Connected {
    pub(super) client: Client,
    /// The service that the records are of.
    pub(super) service: ObjectKey,
    pub(super) headers: HeaderMap,
}

/// Where a configuration wants the records of one signal.
#[derive(Clone, Debug)]
pub(crate) struct Destination {
    service: ObjectKey,
    backend: BackendIndex,
    /// The host by which it is asked.
    authority: String,
    protocol: AppProtocol,
    headers: HeaderMap,
}

/// The collector that the configuration of a Gateway names.
pub(super) struct NamedCollector {
    shared: Arc<Shared>,
    /// Where the last connection leads.
    endpoint: Option<(SocketAddr, Option<TlsId>, AppProtocol, String)>,
}

/// A collector that is reached at a URL, for the records of one service.
pub(super) struct UrlCollector {
    pub(super) url: Uri,
    pub(super) service: ObjectKey,
}

impl Destination {
    /// Compiles the way of a service's records to a backend of a configuration.
    pub(crate) fn new(
        config: &Config,
        service: ObjectKey,
        (key, backend): (&BackendKey, BackendIndex),
        otlp: &Otlp,
    ) -> Self {
        let external = config.backends.get(key).and_then(|backend| backend.external_hostname.as_ref());
        let authority = external.map_or_else(|| key.authority(), ToString::to_string);
        // Translation has refused what is no header.
        let headers = otlp.headers.iter().filter_map(|(name, value)| {
            let mut value = HeaderValue::try_from(value.expose()).ok()?;
            value.set_sensitive(true);
            Some((name.parse().ok()?, value))
        });
        let protocol = if otlp.is_http { AppProtocol::Http1 } else { AppProtocol::H2c };
        Self { service, backend, authority, protocol, headers: headers.collect() }
    }

    /// Returns the URL of the collector.
    fn origin(&self, scheme: &str) -> Result<Uri, ExportError> {
        Uri::builder()
            .scheme(scheme)
            .authority(&*self.authority)
            .path_and_query("/")
            .build()
            .map_err(ExportError::temporary)
    }
}

impl Collector for NamedCollector {
    async fn connect<R: Signal>(&mut self, open: Option<Client>) -> Result<Connected, ExportError> {
        let state = self.shared.state.load_full();
        // They were made before the export was turned off.
        let to = R::destination(&state)
            .cloned()
            .ok_or_else(|| ExportError::Refused("there is none any more".into()))?;
        let backend = Arc::clone(state.backend(to.backend));
        drop(state);
        let leads_there = self.endpoint.as_ref().is_some_and(|(address, tls, protocol, authority)| {
            backend.has(*address)
                && (*tls, *protocol, authority) == (tls_id(&backend), to.protocol, &to.authority)
        });
        let client = match open {
            Some(client) if leads_there => client,
            _ => self.open(&to, &backend).await?,
        };
        Ok(Connected { client, service: to.service, headers: to.headers })
    }
}

impl NamedCollector {
    pub(super) fn new(shared: Arc<Shared>) -> Self {
        Self { shared, endpoint: None }
    }

    /// Connects to an endpoint of the collector, over TLS if its backend asks for it.
    async fn open(&mut self, to: &Destination, backend: &Backend) -> Result<Client, ExportError> {
        let endpoint =
            backend.choose(&[]).ok_or_else(|| ExportError::temporary("it has no ready endpoint"))?;
        let conn = backend::connect_unpooled(backend, &endpoint, to.protocol, &self.shared).await;
        let conn = conn.map_err(ExportError::temporary)?;
        self.endpoint = Some((endpoint.address, tls_id(backend), to.protocol, to.authority.clone()));
        if to.protocol == AppProtocol::Http1 {
            let opened = hyper::client::conn::http1::handshake(TokioIo::new(conn)).await;
            let (sender, connection) = opened.map_err(ExportError::temporary)?;
            tokio::spawn(connection);
            return Ok(Client::Http { sender, host: to.authority.clone() });
        }
        let mut conn = Some(TokioIo::new(Http2Conn::to_endpoint(conn)));
        // A channel that has lost its connection gets no other: the next one may have to go elsewhere.
        let connector = tower::service_fn(move |_: Uri| {
            std::future::ready(conn.take().ok_or(io::Error::from(io::ErrorKind::NotConnected)))
        });
        let origin = to.origin(if backend.tls.is_some() { "https" } else { "http" })?;
        let channel =
            Endpoint::from(to.origin("http")?).origin(origin).connect_with_connector(connector).await;
        channel.map(Client::Grpc).map_err(ExportError::temporary)
    }
}

fn tls_id(backend: &Backend) -> Option<TlsId> {
    backend.tls.as_ref().map(|tls| tls.id)
}

impl Collector for UrlCollector {
    async fn connect<R: Signal>(&mut self, open: Option<Client>) -> Result<Connected, ExportError> {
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
