//! What is known about a client's connection before its first request.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use postern_config::Scheme;
use rustls::RootCertStore;
use rustls::crypto::WebPkiSupportedAlgorithms;
use rustls::pki_types::{CertificateDer, UnixTime};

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

/// The address of the client of a request: that of its connection, or the one that proxies have named.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) struct Client {
    /// An IPv4 address is never mapped to IPv6.
    pub(crate) ip: IpAddr,
    /// Few proxies pass it on.
    pub(crate) port: Option<u16>,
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
    /// Whether it is part of a QUIC connection.
    pub(crate) http3: bool,
    /// The certificate of the client, if the listener validated it.
    pub(crate) certificate: Option<Box<ClientCertificate>>,
    /// The cipher suite and the group of the key exchange.
    pub(crate) algorithms: Algorithms,
}

/// A set of TLS cipher suites and key exchange groups, with one bit for each.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Algorithms(pub(crate) u16);

impl Algorithms {
    /// Returns the set that has only this suite.
    pub(crate) fn of_suite(suite: postern_config::CipherSuite) -> Self {
        Self(1 << suite as usize)
    }

    /// Returns whether all of `others` are in the set.
    pub(crate) fn contains(self, others: Self) -> bool {
        others.0 & !self.0 == 0
    }
}

/// The certificate of a client on an open connection.
#[derive(Debug)]
pub(crate) struct ClientCertificate {
    /// Empty unless the handshake has verified it.
    pub(crate) chain: Vec<CertificateDer<'static>>,
    /// The time of the handshake.
    pub(crate) presented: UnixTime,
    /// The id of the validation that it has passed last.
    pub(crate) passed: AtomicU64,
    /// The id of the validation that it has failed last.
    pub(crate) failed: AtomicU64,
    /// Whom it names, if the handshake has verified it.
    pub(crate) verified: Option<Arc<VerifiedCertificate>>,
    /// The CAs that the handshake trusted.
    pub(crate) roots: Arc<RootCertStore>,
    /// The signature algorithms that the handshake accepted.
    pub(crate) algorithms: WebPkiSupportedAlgorithms,
}

/// A certificate that a trusted CA has issued, and whose key the client has proved to have.
#[derive(Debug)]
pub(crate) struct VerifiedCertificate {
    pub(crate) der: CertificateDer<'static>,
    /// A distinguished name in the form of RFC 2253. It may be empty.
    pub(crate) subject: String,
    /// The same for its issuer.
    pub(crate) issuer: String,
    /// The first URI among its subject alternative names, or else the first DNS name.
    pub(crate) alternative_name: Option<String>,
    /// The SHA-256 hash of `der`, in upper-case hexadecimal.
    pub(crate) sha256: String,
}

impl From<SocketAddr> for Client {
    #[inline]
    fn from(address: SocketAddr) -> Self {
        Self { ip: address.ip().to_canonical(), port: Some(address.port()) }
    }
}

impl VerifiedCertificate {
    /// Returns the one name that stands for the client, as Envoy chooses it: the alternative name, or else the subject.
    pub(crate) fn principal(&self) -> &str {
        self.alternative_name.as_deref().unwrap_or(&self.subject)
    }
}

impl TlsSession {
    /// Returns the certificate of the client, if the handshake has verified it.
    pub(crate) fn verified_certificate(&self) -> Option<&Arc<VerifiedCertificate>> {
        self.certificate.as_ref()?.verified.as_ref()
    }
}

impl Inbound {
    /// Returns the TLS server name, if the client has sent one.
    pub(crate) fn server_name(&self) -> Option<&str> {
        self.tls.as_ref()?.server_name.as_deref()
    }

    /// Returns the scheme: `https` or `http`.
    pub(crate) fn scheme(&self) -> Scheme {
        match self.tls {
            Some(_) => Scheme::Https,
            None => Scheme::Http,
        }
    }
}
