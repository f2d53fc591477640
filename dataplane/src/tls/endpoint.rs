//! TLS with endpoints (BackendTLSPolicy): the settings of each backend, and the handshake.

use std::collections::HashMap;
use std::fmt;
use std::net::SocketAddr;
use std::num::NonZeroU64;
use std::sync::Arc;
use std::time::Duration;

use postern_config::{AppProtocol, BackendKey, BackendTls, KeyExchangeGroup, LeafCheck, SubjectAltName};
use rustls::ClientConfig;
use rustls::client::Resumption;
use rustls::client::danger::ServerCertVerifier;
use rustls::crypto::CryptoProvider;
use rustls::pki_types::ServerName;
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use super::credentials::{Credentials, Loaded, join_authorities};
use super::endpoint_failure;
use super::endpoint_verifier::EndpointVerifier;
use super::leaf_verifier::LeafVerifier;
use super::parameters::group_id;
use super::trust::Trust;
use crate::net::{LogLimit, Socket};

/// The TLS settings of a backend, ready for handshakes.
pub(crate) struct EndpointTls {
    pub(crate) id: TlsId,
    /// Whether the certificates of endpoints are checked, against a CA or fingerprints.
    pub(crate) is_verified: bool,
    /// An error if something that the settings refer to cannot be used. Then there are no connections.
    connector: Result<Connector, String>,
    log_limit: LogLimit,
}

/// Identifies TLS settings and what they refer to. Connections and sessions are never used across two of them.
#[derive(Clone, Copy, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub(crate) struct TlsId(NonZeroU64);

struct Connector {
    server_name: ServerName<'static>,
    tls: TlsConnector,
}

/// The TLS settings of all backends. An entry stays, with its identity, until something about it changes.
pub(crate) struct EndpointTlsSettings {
    entries: HashMap<BackendKey, Entry>,
    next_id: NonZeroU64,
}

struct Entry {
    settings: BackendTls,
    references: References,
    tls: Arc<EndpointTls>,
}

/// What TLS settings refer to.
#[derive(PartialEq)]
struct References {
    authorities: Vec<Loaded<Trust>>,
    client_certificate: Option<Loaded<CertifiedKey>>,
}

/// Tickets kept for each backend. rustls keeps up to eight for a server name, and there is only one.
const SESSIONS: usize = 8;
/// ALPN protocols.
const HTTP1: &[u8] = b"http/1.1";
const HTTP2: &[u8] = b"h2";

impl fmt::Debug for EndpointTls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.id)
    }
}

/// Why a handshake with an endpoint has failed, for whoever runs the gateway.
#[derive(Clone, Debug, thiserror::Error)]
pub(crate) enum HandshakeError {
    /// It has timed out.
    #[error("the endpoint does not respond")]
    NoResponse,
    /// Either side has refused it, or the connection has ended.
    #[error("{0}")]
    Failed(String),
}

impl EndpointTls {
    /// Does the handshake on a new connection for HTTP.
    ///
    /// Fails with a message for whoever runs the gateway.
    pub(crate) async fn connect(
        &self,
        socket: Socket,
        protocol: AppProtocol,
        limit: Duration,
    ) -> Result<TlsStream<Socket>, HandshakeError> {
        let alpn = match protocol {
            AppProtocol::Http1 => HTTP1,
            AppProtocol::H2c => HTTP2,
        };
        let stream = self.connect_offering(socket, Some(alpn), limit).await?;
        // A server without ALPN ignores the offer, and would answer in HTTP/1.
        if alpn == HTTP2 && stream.get_ref().1.alpn_protocol() != Some(HTTP2) {
            return Err(HandshakeError::Failed("the endpoint did not negotiate HTTP/2 with ALPN".into()));
        }
        Ok(stream)
    }

    /// Does the handshake on a new connection for any protocol. The endpoint may ignore the offer of `alpn`.
    ///
    /// Fails with a message for whoever runs the gateway.
    pub(crate) async fn connect_offering(
        &self,
        socket: Socket,
        alpn: Option<&[u8]>,
        limit: Duration,
    ) -> Result<TlsStream<Socket>, HandshakeError> {
        let Connector { server_name, tls } =
            self.connector.as_ref().map_err(|cause| HandshakeError::Failed(cause.clone()))?;
        let offer = alpn.map(Vec::from).into_iter().collect();
        match timeout(limit, tls.with_alpn(offer).connect(server_name.clone(), socket)).await {
            Ok(stream) => stream.map_err(|error| HandshakeError::Failed(endpoint_failure::cause(&error))),
            Err(_) => Err(HandshakeError::NoResponse),
        }
    }

    /// Logs why a handshake failed.
    pub(crate) fn log_failure(&self, backend: &str, endpoint: SocketAddr, error: &str) {
        if self.log_limit.permits() {
            tracing::warn!(backend, error, %endpoint, "TLS handshake with an endpoint failed");
        }
    }
}

impl Default for EndpointTlsSettings {
    fn default() -> Self {
        Self { entries: HashMap::new(), next_id: NonZeroU64::MIN }
    }
}

impl EndpointTlsSettings {
    /// Compiles the settings of a backend if they are new or different, or drops them.
    pub(crate) fn update(
        &mut self,
        key: &BackendKey,
        settings: Option<&BackendTls>,
        credentials: &Credentials,
    ) {
        let Some(settings) = settings else { return drop(self.entries.remove(key)) };
        let references = References::new(settings, credentials);
        if self.entries.get(key).is_some_and(|old| old.settings == *settings && old.references == references)
        {
            return;
        }
        let id = TlsId(self.next_id);
        self.next_id = self.next_id.saturating_add(1);
        let connector = references.connector(settings, credentials);
        let is_verified = settings.verify != Some(LeafCheck::None);
        let tls = Arc::new(EndpointTls { id, is_verified, connector, log_limit: LogLimit::default() });
        self.entries.insert(key.clone(), Entry { settings: settings.clone(), references, tls });
    }

    /// Returns the settings of a backend; `None` if it is spoken to in cleartext.
    pub(crate) fn get(&self, key: &BackendKey) -> Option<&Arc<EndpointTls>> {
        self.entries.get(key).map(|entry| &entry.tls)
    }
}

impl References {
    fn new(settings: &BackendTls, credentials: &Credentials) -> Self {
        let authorities = match &settings.authorities[..] {
            _ if settings.verify.is_some() => Vec::new(),
            [] => vec![credentials.system_authorities()],
            names => credentials.authorities(names),
        };
        let client_certificate = settings.client_certificate.as_ref();
        let client_certificate = client_certificate.and_then(|name| credentials.certificate(name));
        Self { authorities, client_certificate }
    }

    fn verifier(
        &self,
        settings: &BackendTls,
        credentials: &Credentials,
    ) -> Result<Arc<dyn ServerCertVerifier>, String> {
        let BackendTls { hostname, subject_alt_names, verify, .. } = settings;
        let algorithms = credentials.provider.signature_verification_algorithms;
        if let Some(check) = verify {
            return Ok(Arc::new(LeafVerifier { check: check.clone(), algorithms }));
        }
        if self.authorities.is_empty() {
            return Err("none of the CA certificates for verifying the backend can be used".into());
        }
        Ok(Arc::new(EndpointVerifier {
            trust: join_authorities(&self.authorities),
            names: match &subject_alt_names[..] {
                [] => vec![SubjectAltName::Hostname(hostname.clone())],
                names => names.to_vec(),
            },
            // Public CAs have to issue subject alternative names.
            accepts_common_name: subject_alt_names.is_empty() && !settings.authorities.is_empty(),
            algorithms,
        }))
    }

    fn connector(&self, settings: &BackendTls, credentials: &Credentials) -> Result<Connector, String> {
        let BackendTls { hostname, client_certificate, .. } = settings;
        let server_name = ServerName::try_from(hostname.to_string());
        let server_name = server_name.map_err(|_| format!("`{hostname}` is not a server name"))?;
        let config = ClientConfig::builder_with_provider(provider(&settings.groups, credentials))
            .with_safe_default_protocol_versions()
            .map_err(|error| error.to_string())?
            .dangerous()
            .with_custom_certificate_verifier(self.verifier(settings, credentials)?);
        let mut config = match (client_certificate, &self.client_certificate) {
            (None, _) => config.with_no_client_auth(),
            (Some(_), Some(key)) => {
                config.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(Arc::clone(key))))
            }
            (Some(name), None) => return Err(format!("the client certificate {name} cannot be used")),
        };
        config.resumption = Resumption::in_memory_sessions(SESSIONS);
        Ok(Connector { server_name, tls: Arc::new(config).into() })
    }
}

/// Returns the provider that offers these groups in their order.
fn provider(groups: &[KeyExchangeGroup], credentials: &Credentials) -> Arc<CryptoProvider> {
    if groups.is_empty() {
        return Arc::clone(&credentials.provider);
    }
    let all = &credentials.hybrid_provider;
    let find =
        |wanted: &KeyExchangeGroup| all.kx_groups.iter().find(|it| it.name() == group_id(*wanted)).copied();
    Arc::new(CryptoProvider {
        kx_groups: groups.iter().filter_map(find).collect(),
        ..CryptoProvider::clone(all)
    })
}
