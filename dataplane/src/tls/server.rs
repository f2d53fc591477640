//! TLS termination: the server name selects the listener, whose certificates are then presented.

use std::collections::HashMap;
use std::fmt;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use postern_config::{CertificateKey, ClientValidation, ListenerName};
use rustls::HandshakeKind;
use rustls::client::verify_server_name;
use rustls::pki_types::ServerName;
use rustls::server::{
    Acceptor, ClientHello, NoServerSessionStorage, ParsedCertificate, ProducesTickets, ResolvesServerCert,
    ServerConfig, WebPkiClientVerifier,
};
use rustls::sign::CertifiedKey;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::LazyConfigAcceptor;
use tokio_rustls::server::TlsStream;

use super::client_auth::{ClientCertificate, Validation, Validations};
use super::credentials::Credentials;
use super::sni;
use crate::listen::Tls;
use crate::net::Socket;
use crate::state::State;

/// The TLS configurations of a port's listeners. A listener without one rejects all handshakes.
#[derive(Default)]
pub(crate) struct TlsPort {
    listeners: HashMap<ListenerName, ListenerTls>,
    /// Whether any of them validates its clients.
    has_validation: bool,
    /// Whether any of them leaves the handshake to its backends.
    has_passthrough: bool,
}

/// What a listener does with a TLS connection.
#[derive(Clone)]
pub(crate) enum ListenerTls {
    /// Terminates TLS.
    Terminate(Termination),
    /// Forwards the ClientHello and all that follows.
    Passthrough,
}

/// How a listener terminates TLS.
#[derive(Clone)]
pub(crate) struct Termination {
    config: Arc<ServerConfig>,
    validation: Option<Arc<Validation>>,
    carries: Carries,
}

/// What is in a TLS connection.
#[derive(Clone, Copy, Debug, Eq, Hash, PartialEq)]
pub(crate) enum Carries {
    /// HTTP, in a version that ALPN chooses.
    Http,
    /// Anything. It is forwarded as it is.
    Any,
}

/// A TLS connection, ready for whatever serves it.
pub(crate) enum Handshake {
    /// TLS is terminated, and HTTP follows.
    Http(TlsStream<Socket>, Tls),
    /// TLS is terminated. The connection is forwarded for the listener of this name.
    Terminated(TlsStream<Socket>, Tls, Arc<str>),
    /// The connection is forwarded for the listener of this name, from the ClientHello on, which was read already.
    Passthrough { tcp: TcpStream, hello: Vec<u8>, server_name: Option<Box<str>>, listener: Arc<str> },
}

/// The TLS configurations of listeners, reused across configurations.
pub(crate) struct ServerConfigs {
    /// Shared by all listeners without validation and by all configurations, so that returning clients resume
    /// their sessions after a change. rustls resumes a session only for the same server name.
    tickets: Arc<dyn ProducesTickets>,
    validations: Validations,
    /// By certificates, each with its validation. Looking one up copies neither: there may be tens of thousands of listeners.
    made: HashMap<Vec<CertificateKey>, Vec<(Option<ClientValidation>, Termination)>>,
}

/// Why a TLS handshake failed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum HandshakeError {
    /// No listener matches the server name, or the one that does has no certificate.
    #[error("no listener with a certificate for the server name")]
    UnrecognizedName,
    /// The client disconnected, or has no TLS version or cipher in common with us.
    #[error("{0}")]
    Failed(#[from] io::Error),
    /// The client has resumed a session, but its certificate is not valid anymore.
    #[error("the certificate of a resumed session: {0}")]
    Certificate(rustls::Error),
}

/// The alert fatal(2) unrecognized_name(112) in a record of its own (RFC 8446 section 6, RFC 6066 section 3).
const UNRECOGNIZED_NAME: [u8; 7] = [0x15, 0x03, 0x03, 0x00, 0x02, 0x02, 112];
/// The alert unexpected_message(10). RFC 8446 section 5: "If a TLS implementation receives an unexpected record type, it MUST
/// terminate the connection with an 'unexpected_message' alert."
const UNEXPECTED_MESSAGE: [u8; 7] = [0x15, 0x03, 0x03, 0x00, 0x02, 0x02, 10];
/// How long a client that was refused may take to close, and how much it may still send.
const LINGER: Duration = Duration::from_secs(1);
const MAX_UNREAD: u64 = 64 * 1024;

impl TlsPort {
    /// Adds a listener that terminates TLS. `termination` is `None` if none of its certificates loads.
    pub(crate) fn terminate(
        &mut self,
        name: &ListenerName,
        termination: Option<Termination>,
        has_validation: bool,
    ) {
        self.has_validation |= has_validation;
        if let Some(termination) = termination {
            self.listeners.insert(name.clone(), ListenerTls::Terminate(termination));
        }
    }

    /// Adds a listener that leaves TLS to its backends.
    pub(crate) fn pass_through(&mut self, name: &ListenerName) {
        self.has_passthrough = true;
        self.listeners.insert(name.clone(), ListenerTls::Passthrough);
    }

    /// Returns whether any listener leaves TLS to its backends.
    pub(crate) fn has_passthrough(&self) -> bool {
        self.has_passthrough
    }

    /// Returns the configuration of a listener.
    pub(crate) fn listener(&self, name: &str) -> Option<&ListenerTls> {
        self.listeners.get(name)
    }

    /// Returns whether a client on an open connection may use a listener, whose validation may have changed since the
    /// handshake.
    pub(crate) fn admits(&self, client: &Tls, listener: &str) -> bool {
        if !self.has_validation {
            return true;
        }
        // Whom a listener without a certificate would let in is not known.
        let Some(ListenerTls::Terminate(termination)) = self.listener(listener) else { return false };
        termination.validation.as_ref().is_none_or(|validation| match &client.certificate {
            Some(certificate) => certificate.passes(validation),
            None => validation.check(&[]).is_ok(),
        })
    }
}

impl ServerConfigs {
    /// Fails if the operating system provides no random numbers.
    pub(crate) fn new() -> io::Result<Self> {
        let tickets = rustls::crypto::ring::Ticketer::new().map_err(io::Error::other)?;
        Ok(Self { tickets, validations: Validations::default(), made: HashMap::new() })
    }

    /// Drops what was made from credentials that have changed.
    pub(crate) fn update(&mut self, credentials: &Credentials) {
        self.validations.update(credentials);
        self.made.clear();
    }

    /// Returns the TLS configuration for a listener; `None` if none of its certificates loads.
    pub(crate) fn get(
        &mut self,
        certificates: &[CertificateKey],
        client_validation: Option<&ClientValidation>,
        carries: Carries,
        credentials: &Credentials,
    ) -> Option<Termination> {
        let mut made = self.made.get(certificates).into_iter().flatten();
        let same =
            made.find(|(settings, it)| settings.as_ref() == client_validation && it.carries == carries);
        if let Some((_, made)) = same {
            return Some(made.clone());
        }
        let keys = certificates.iter().filter_map(|name| credentials.certificate(name));
        let selector = CertificateSelector(keys.map(|key| Arc::clone(&key)).collect());
        if selector.0.is_empty() {
            return None;
        }
        let validation = match client_validation {
            Some(settings) => Some(self.validations.get(settings, credentials).ok()?),
            None => None,
        };
        let (verifier, tickets) = match &validation {
            Some(validation) => (Arc::clone(&validation.verifier), &validation.tickets),
            None => (WebPkiClientVerifier::no_client_auth(), &self.tickets),
        };
        let config = ServerConfig::builder_with_provider(Arc::clone(&credentials.provider))
            .with_safe_default_protocol_versions();
        let config = config.ok()?.with_client_cert_verifier(verifier);
        let mut config = config.with_cert_resolver(Arc::new(selector));
        if carries == Carries::Http {
            config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
        }
        config.ignore_client_order = true;
        // Each connection brings a new one, also when it is resumed.
        config.send_tls13_tickets = 1;
        config.ticketer = Arc::clone(tickets);
        config.session_storage = Arc::new(NoServerSessionStorage {});
        let made = Termination { config: Arc::new(config), validation, carries };
        let with_same = self.made.entry(certificates.to_vec()).or_default();
        with_same.push((client_validation.cloned(), made.clone()));
        Some(made)
    }
}

/// Selects one of a listener's certificates for each handshake.
struct CertificateSelector(Vec<Arc<CertifiedKey>>);

impl fmt::Debug for CertificateSelector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} certificates", self.0.len())
    }
}

impl ResolvesServerCert for CertificateSelector {
    /// Prefers a certificate that covers the server name and that the client can verify, then one that covers
    /// the name, then one that the client can verify, then the first.
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        if let [only] = self.0.as_slice() {
            return Some(Arc::clone(only));
        }
        let name = hello.server_name().and_then(|name| ServerName::try_from(name).ok());
        let covers = |key: &&Arc<CertifiedKey>| name.as_ref().is_some_and(|name| covers(key, name));
        let signs = |key: &&Arc<CertifiedKey>| key.key.choose_scheme(hello.signature_schemes()).is_some();
        let all = || self.0.iter();
        all()
            .filter(covers)
            .find(signs)
            .or_else(|| all().find(covers))
            .or_else(|| all().find(signs))
            .or_else(|| all().next())
            .cloned()
    }
}

fn covers(key: &CertifiedKey, name: &ServerName<'_>) -> bool {
    let parsed = key.cert.first().and_then(|leaf| ParsedCertificate::try_from(leaf).ok());
    parsed.is_some_and(|leaf| verify_server_name(&leaf, name).is_ok())
}

/// Reads the ClientHello and selects the listener by server name. Completes the handshake with that listener's certificate,
/// unless its backends do so.
///
/// Rejects unknown names without presenting a certificate: with an alert, or in silence on a port where a backend could have
/// been the one to answer.
pub(crate) async fn handshake(
    tcp: TcpStream,
    port: u16,
    state: &ArcSwap<State>,
) -> Result<Handshake, HandshakeError> {
    let has_passthrough = state.load().tls.get(&port).is_some_and(TlsPort::has_passthrough);
    let socket = Socket::before_hello(tcp, has_passthrough);
    let mut acceptor = LazyConfigAcceptor::new(Acceptor::default(), socket);
    let mut start = match (&mut acceptor).await {
        Ok(start) => start,
        Err(error) => {
            let is_invalid = error.kind() == io::ErrorKind::InvalidData;
            let socket = acceptor.take_io().filter(|_| is_invalid && !has_passthrough);
            drop(acceptor);
            if let Some(mut socket) = socket {
                // The limit on its size is for the ClientHello alone.
                socket.take_hello();
                // rustls has no alert for everything that it refuses.
                let alert = if socket.sent() == 0 { &UNEXPECTED_MESSAGE[..] } else { &[] };
                refuse(socket, alert).await;
            }
            return Err(error.into());
        }
    };
    let host = sni::host(start.client_hello().server_name()).into_owned();
    let server_name = Some(host.as_str()).filter(|host| !host.is_empty()).map(Box::from);
    let hello = start.io.take_hello();
    let listener = state.load().listener_tls(port, &host).map(|(name, tls)| (Arc::clone(name), tls.clone()));
    let (name, termination) = match listener {
        Some((name, ListenerTls::Terminate(termination))) => (name, termination),
        // The port had no such listener when the connection came.
        Some((_, ListenerTls::Passthrough)) if !has_passthrough => {
            return Err(HandshakeError::UnrecognizedName);
        }
        Some((listener, ListenerTls::Passthrough)) => {
            return Ok(Handshake::Passthrough { tcp: start.io.into_tcp(), hello, server_name, listener });
        }
        None => {
            if !has_passthrough {
                refuse(start.io, &UNRECOGNIZED_NAME).await;
            }
            return Err(HandshakeError::UnrecognizedName);
        }
    };
    let stream = match start.into_stream(termination.config).into_fallible().await {
        Ok(stream) => stream,
        Err((error, socket)) => {
            refuse(socket, &[]).await;
            return Err(error.into());
        }
    };
    let tls = session(&stream, server_name, termination.validation.as_ref())?;
    Ok(match termination.carries {
        Carries::Http => Handshake::Http(stream, tls),
        Carries::Any => Handshake::Terminated(stream, tls, name),
    })
}

/// Sends an alert, or only the end of the stream, and waits for the client to close. The kernel would reset a connection that is
/// closed while the client sends, and the client would hardly ever learn why it was refused.
async fn refuse(mut socket: Socket, alert: &[u8]) {
    let closed = async {
        socket.write_all(alert).await?;
        socket.shutdown().await?;
        tokio::io::copy(&mut socket.take(MAX_UNREAD), &mut tokio::io::sink()).await
    };
    // The client may be gone already.
    let _ = timeout(LINGER, closed).await;
}

/// Describes the session after a handshake. Fails if the certificate of the client is not valid anymore.
fn session(
    stream: &TlsStream<Socket>,
    server_name: Option<Box<str>>,
    validation: Option<&Arc<Validation>>,
) -> Result<Tls, HandshakeError> {
    let session = stream.get_ref().1;
    let certificate = match validation {
        Some(validation) => {
            let chain = session.peer_certificates().unwrap_or_default();
            if session.handshake_kind() == Some(HandshakeKind::Resumed) {
                // The certificate may have expired since the ticket was issued.
                validation.check(chain).map_err(HandshakeError::Certificate)?;
            }
            Some(Box::new(ClientCertificate::new(chain, validation)))
        }
        None => None,
    };
    let version = match session.protocol_version() {
        Some(rustls::ProtocolVersion::TLSv1_3) => "1.3",
        _ => "1.2",
    };
    let http2 = session.alpn_protocol() == Some(b"h2");
    Ok(Tls { server_name, version, http2, certificate })
}
