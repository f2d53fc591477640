//! Exports the spans and log records of a plane to the collectors that its configuration names. A collector is a backend like any
//! other, with its endpoints and TLS settings.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use http::Uri;
use hyper_util::rt::TokioIo;
use postern_common::otlp::{Client, Collector, Connected, ExportError, Service};
use postern_config::AppProtocol;
use tonic::transport::Endpoint;

use crate::backend::{self, Backend, Outcome};
use crate::codec::http2::conn::Http2Conn;
use crate::state::{Destination, Shared, State};
use crate::telemetry::otlp::Exporter;
use crate::tls::TlsId;

/// The exporters, each started when it is first wanted.
#[derive(Default)]
pub(super) struct Exporters {
    spans: Option<Exporter>,
    logs: Option<Exporter>,
}

/// The collector that the configuration of a Gateway names.
#[derive(Clone)]
struct NamedCollector {
    shared: Arc<Shared>,
    /// Finds the destination of this signal in a state.
    destination: fn(&State) -> Option<&Destination>,
    /// Where the last connection leads.
    endpoint: Option<(SocketAddr, Option<TlsId>, AppProtocol, String)>,
}

impl Exporters {
    /// Starts the exporters that a state needs.
    pub(super) fn start(&mut self, state: &State, shared: &Arc<Shared>) {
        let failed = |error: &io::Error| tracing::error!(%error, "cannot send anything to the collector");
        let collector =
            |destination| NamedCollector { shared: Arc::clone(shared), destination, endpoint: None };
        if self.spans.is_none() && state.span_destination.is_some() {
            let collector = collector(|state| state.span_destination.as_ref());
            self.spans = Exporter::start(collector, &shared.spans).inspect_err(failed).ok();
        }
        if self.logs.is_none() && state.log_destination.is_some() {
            let collector = collector(|state| state.log_destination.as_ref());
            self.logs = Exporter::start(collector, shared.access_log.records()).inspect_err(failed).ok();
        }
    }
}

impl Collector for NamedCollector {
    async fn connect(&mut self, open: Option<Client>) -> Result<Connected, ExportError> {
        let state = self.shared.state.load_full();
        // Records may have been queued before the export was turned off.
        let to = (self.destination)(&state)
            .cloned()
            .ok_or_else(|| ExportError::Refused("the collector is no longer configured".into()))?;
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
        let service = Service { namespace: to.service.namespace.clone(), name: to.service.name.clone() };
        Ok(Connected { client, service, headers: to.headers })
    }
}

impl NamedCollector {
    /// Connects to an endpoint of the collector, over TLS if its backend asks for it.
    async fn open(&mut self, to: &Destination, backend: &Backend) -> Result<Client, ExportError> {
        let endpoint = backend
            .choose(&[])
            .ok_or_else(|| ExportError::temporary("the collector has no ready endpoint"))?;
        let conn = backend::connect_unpooled(backend, &endpoint, to.protocol, &self.shared.dialer).await;
        let conn = conn.map_err(ExportError::temporary)?;
        backend.observe(&endpoint, Outcome::Success, &self.shared.dialer);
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
        let target = origin(to, if backend.tls.is_some() { "https" } else { "http" })?;
        let channel =
            Endpoint::from(origin(to, "http")?).origin(target).connect_with_connector(connector).await;
        channel.map(Client::Grpc).map_err(ExportError::temporary)
    }
}

fn tls_id(backend: &Backend) -> Option<TlsId> {
    backend.tls.as_ref().map(|tls| tls.id)
}

/// Returns the URL of the collector.
fn origin(to: &Destination, scheme: &str) -> Result<Uri, ExportError> {
    Uri::builder()
        .scheme(scheme)
        .authority(&*to.authority)
        .path_and_query("/")
        .build()
        .map_err(ExportError::temporary)
}
