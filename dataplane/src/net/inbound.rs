//! What is known about a client's connection before its first request.

use std::net::SocketAddr;
use std::sync::atomic::AtomicU64;

use postern_config::Scheme;
use rustls::pki_types::CertificateDer;

/// The origin of a connection, shared by all of its requests.
pub(crate) struct Inbound {
    /// The listener port, as configured.
    pub(crate) port: u16,
    /// The address of the client.
    pub(crate) client: SocketAddr,
    /// The address that the client has connected to.
    pub(crate) local: SocketAddr,
    /// Whether the client is a proxy whose forwarding headers are trusted.
    pub(crate) is_trusted_proxy: bool,
    /// The TLS session, if the port terminates TLS.
    pub(crate) tls: Option<TlsSession>,
}

/// Properties of a TLS session.
#[derive(Debug)]
pub(crate) struct TlsSession {
    /// The server name requested by the client, in lower case.
    pub(crate) server_name: Option<Box<str>>,
    /// `1.2` or `1.3`.
    pub(crate) version: &'static str,
    /// Whether HTTP/2 was negotiated.
    pub(crate) http2: bool,
    /// The certificate of the client, if the listener validated it.
    pub(crate) certificate: Option<Box<ClientCertificate>>,
}

/// The certificate of a client on an open connection.
#[derive(Debug)]
pub(crate) struct ClientCertificate {
    /// Empty unless the handshake has verified it.
    pub(crate) chain: Vec<CertificateDer<'static>>,
    /// The id of the validation that it has passed last.
    pub(crate) passed: AtomicU64,
}

impl Inbound {
    /// Returns the scheme: `https` or `http`.
    pub(crate) fn scheme(&self) -> Scheme {
        match self.tls {
            Some(_) => Scheme::Https,
            None => Scheme::Http,
        }
    }
}
