//! Origin servers over TLS, which record their handshakes.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex};

use postern_config::Certificate;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use rustls::server::WebPkiClientVerifier;
use rustls::{HandshakeKind, ServerConfig};
use tokio_rustls::TlsAcceptor;

use super::origin::{Origin, h2c, http1};
use super::tls::{CertificateAuthority, key_and_chain};

/// An origin server that speaks HTTP/1.1 or HTTP/2, as the client chooses by ALPN.
pub struct TlsOrigin {
    /// Where it listens.
    pub address: SocketAddr,
    shared: Arc<Shared>,
    _origin: Origin,
}

struct Shared {
    config: Mutex<Arc<ServerConfig>>,
    handshakes: Mutex<Vec<Handshake>>,
}

/// A completed handshake.
#[derive(Clone, Debug)]
pub struct Handshake {
    /// The name that the client sent by SNI.
    pub server_name: Option<String>,
    /// The protocol that ALPN chose.
    pub protocol: Option<String>,
    /// The leaf certificate that the client presented.
    pub client_certificate: Option<CertificateDer<'static>>,
    /// Whether an earlier session was resumed.
    pub is_resumed: bool,
    /// The group of the key exchange, if there was one.
    pub group: Option<rustls::NamedGroup>,
}

impl TlsOrigin {
    /// Listens on a free port. Its responses contain `name`.
    pub async fn start(name: &str, config: Arc<ServerConfig>) -> Self {
        let shared = Arc::new(Shared { config: Mutex::new(config), handshakes: Mutex::default() });
        let of_server = Arc::clone(&shared);
        let origin = Origin::start(name, move |name, tcp| {
            let shared = Arc::clone(&of_server);
            async move {
                let config = Arc::clone(&shared.config.lock().expect("no panic"));
                // The proxy may refuse the certificate.
                let Ok(stream) = TlsAcceptor::from(config).accept(tcp).await else { return };
                let handshake = Handshake::of(stream.get_ref().1);
                let is_http2 = handshake.protocol.as_deref() == Some("h2");
                shared.handshakes.lock().expect("no panic").push(handshake);
                // The proxy may close connections at any time.
                match is_http2 {
                    true => _ = h2c(&name, stream).await,
                    false => _ = http1(&name, stream).await,
                }
            }
        })
        .await;
        Self { address: origin.address, shared, _origin: origin }
    }

    /// Replaces the configuration for new connections.
    pub fn set(&self, config: Arc<ServerConfig>) {
        *self.shared.config.lock().expect("no panic") = config;
    }

    /// Returns the handshakes so far.
    pub fn handshakes(&self) -> Vec<Handshake> {
        self.shared.handshakes.lock().expect("no panic").clone()
    }
}

impl Handshake {
    fn of(session: &rustls::ServerConnection) -> Self {
        let protocol = session.alpn_protocol().map(|name| String::from_utf8_lossy(name).into_owned());
        let chain = session.peer_certificates();
        Self {
            server_name: session.server_name().map(str::to_owned),
            protocol,
            client_certificate: chain.and_then(|chain| chain.first()).cloned(),
            is_resumed: session.handshake_kind() == Some(HandshakeKind::Resumed),
            group: session.negotiated_key_exchange_group().map(|it| it.name()),
        }
    }
}

/// Returns a server configuration with a certificate and these ALPN protocols.
pub fn server(certificate: &Certificate, protocols: &[&str]) -> Arc<ServerConfig> {
    configure(certificate, protocols, None)
}

/// Returns the same for clients with a certificate of `clients` only.
pub fn mutual_server(certificate: &Certificate, clients: &CertificateAuthority) -> Arc<ServerConfig> {
    configure(certificate, &["h2", "http/1.1"], Some(clients))
}

fn configure(
    certificate: &Certificate,
    protocols: &[&str],
    clients: Option<&CertificateAuthority>,
) -> Arc<ServerConfig> {
    let (key, chain) = key_and_chain(certificate);
    let verifier = match clients {
        Some(clients) => WebPkiClientVerifier::builder(clients.roots()).build().expect("a verifier"),
        None => WebPkiClientVerifier::no_client_auth(),
    };
    let config =
        ServerConfig::builder_with_provider(crate::tls::classical()).with_safe_default_protocol_versions();
    let config = config.expect("versions").with_client_cert_verifier(verifier).with_single_cert(chain, key);
    let mut config = config.expect("a certificate with its key");
    config.alpn_protocols = protocols.iter().map(|name| name.as_bytes().to_vec()).collect();
    Arc::new(config)
}

/// Returns the leaf of a certificate.
pub fn leaf(certificate: &Certificate) -> CertificateDer<'static> {
    CertificateDer::from_pem_slice(certificate.chain.as_bytes()).expect("PEM")
}
