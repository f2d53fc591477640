//! Puts the errors of TLS handshakes with clients into plain words. Those of rustls are made for programmers.

use std::io;

use rustls::{AlertDescription, CertificateError, Error, InvalidMessage, PeerIncompatible};

/// The reason if the revocation lists do not tell whether a certificate is revoked.
const UNCHECKED: &str = "client_certificate_revocation_unknown";

/// Why a handshake with a client failed.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) struct Failure {
    /// The label in metrics. `docs/reference/metrics.md` lists them.
    pub(crate) reason: &'static str,
    /// The cause, for the log.
    pub(crate) cause: &'static str,
}

impl Failure {
    pub(crate) const CLOSED: Self =
        Self::new("closed", "the client closed the connection during the handshake");
    pub(crate) const TIMEOUT: Self =
        Self::new("timeout", "the client did not complete the handshake in time");
    pub(crate) const UNKNOWN_NAME: Self =
        Self::new("unknown_server_name", "no listener with a certificate matches the server name (SNI)");
    const PROTOCOL: Self = Self::new("protocol", "the client violated the TLS protocol");

    const fn new(reason: &'static str, cause: &'static str) -> Self {
        Self { reason, cause }
    }

    /// Explains an error of the stream, which may wrap one of rustls.
    pub(crate) fn of_stream(error: &io::Error) -> Self {
        match error.get_ref().and_then(|inner| inner.downcast_ref()) {
            Some(error) => Self::of(error),
            None => match error.kind() {
                io::ErrorKind::InvalidData => Self::PROTOCOL,
                io::ErrorKind::TimedOut => Self::TIMEOUT,
                io::ErrorKind::Unsupported => {
                    Self::new("not_tls", "the client tried to continue without TLS")
                }
                _ => Self::CLOSED,
            },
        }
    }

    /// Explains an error of rustls.
    pub(crate) fn of(error: &Error) -> Self {
        let (reason, cause) = match error {
            Error::InvalidCertificate(error) => of_certificate(error),
            Error::InvalidCertRevocationList(_) => (
                UNCHECKED,
                "the revocation list is not signed by the CA of the client, or that CA lacks cRLSign in its key usage",
            ),
            Error::NoCertificatesPresented => {
                ("client_certificate_missing", "the listener requires a client certificate, and the client sent none")
            }
            Error::InvalidMessage(InvalidMessage::InvalidContentType | InvalidMessage::UnknownProtocolVersion) => {
                ("not_tls", "the client does not speak TLS: it may have sent plain HTTP, or a PROXY protocol header")
            }
            Error::PeerIncompatible(
                PeerIncompatible::Tls12NotOffered
                | PeerIncompatible::Tls12NotOfferedOrEnabled
                | PeerIncompatible::SupportedVersionsExtensionRequired
                // rustls looks for this extension first, and it came with TLS 1.2.
                | PeerIncompatible::SignatureAlgorithmsExtensionRequired,
            ) => ("version", "the client offers no TLS version that the listener accepts"),
            Error::PeerIncompatible(_) => (
                "algorithms",
                "the client offers no cipher suite, key exchange or signature that works with the listener's certificate",
            ),
            Error::NoApplicationProtocol => {
                ("alpn", "the client offers no application protocol (ALPN) that the listener speaks")
            }
            Error::AlertReceived(
                AlertDescription::BadCertificate
                | AlertDescription::CertificateExpired
                | AlertDescription::CertificateRevoked
                | AlertDescription::CertificateUnknown
                | AlertDescription::UnknownCA
                | AlertDescription::UnsupportedCertificate,
            ) => ("server_certificate_rejected", "the client does not accept the listener's certificate"),
            Error::AlertReceived(_) => ("alert", "the client aborted the handshake with an alert"),
            _ => return Self::PROTOCOL,
        };
        Self { reason, cause }
    }
}

fn of_certificate(error: &CertificateError) -> (&'static str, &'static str) {
    const INVALID: &str = "client_certificate_invalid";
    match error {
        CertificateError::UnknownIssuer => (
            "client_certificate_untrusted",
            "the client certificate is not from a trusted CA, or the client did not send an intermediate certificate",
        ),
        CertificateError::Expired | CertificateError::ExpiredContext { .. } => {
            ("client_certificate_expired", "the client certificate, or an intermediate one, has expired")
        }
        CertificateError::NotValidYet | CertificateError::NotValidYetContext { .. } => {
            ("client_certificate_expired", "the client certificate, or an intermediate one, is not valid yet")
        }
        CertificateError::Revoked => {
            ("client_certificate_revoked", "the client certificate, or an intermediate one, is revoked")
        }
        CertificateError::UnknownRevocationStatus => {
            (UNCHECKED, "a CA in the chain of the client has no revocation list: add its list to ca.crl")
        }
        CertificateError::ExpiredRevocationList | CertificateError::ExpiredRevocationListContext { .. } => (
            UNCHECKED,
            "the revocation list of a CA in the chain of the client has expired: renew it in ca.crl",
        ),
        CertificateError::InvalidPurpose | CertificateError::InvalidPurposeContext { .. } => (
            INVALID,
            "the extended key usage of the client certificate does not include clientAuth, or its key usage lacks digitalSignature",
        ),
        CertificateError::BadSignature => (
            INVALID,
            "a signature is wrong: the client does not have the key of its certificate, another CA of the same name issued it, \
             or SHA-1, an RSA key below 2048 bits, or RSA-PSS with a salt longer than its hash is used",
        ),
        CertificateError::UnsupportedSignatureAlgorithmContext { .. }
        | CertificateError::UnsupportedSignatureAlgorithmForPublicKeyContext { .. }
        | CertificateError::ApplicationVerificationFailure => (
            INVALID,
            "the client certificate uses an algorithm or key that is not supported, such as SHA-1 or RSA below 2048 bits",
        ),
        CertificateError::Other(other) => match other.0.downcast_ref() {
            Some(webpki::Error::UnsupportedCertVersion) => (
                "client_certificate_version",
                "a certificate of the client is not of X.509 version 3, and not issued directly by a trusted CA without name \
                 constraints: issue it as version 3, or trust its issuer",
            ),
            Some(webpki::Error::CaUsedAsEndEntity) => (
                INVALID,
                "the client certificate is marked as a CA: issue it with CA:FALSE, or trust its issuer",
            ),
            Some(webpki::Error::UnsupportedCriticalExtension) => (
                INVALID,
                "a certificate of the client has a critical extension that is not supported, such as certificate policies: reissue \
                 it, or add it to ca.crt if it is an intermediate CA",
            ),
            Some(webpki::Error::NameConstraintViolation) => (
                INVALID,
                "the client certificate has a name that its CA may not issue certificates for: reissue it. If its names are allowed, a \
                 CA has name constraints that are not supported, such as on directory names or email addresses: only then add the \
                 client certificate to ca.crt",
            ),
            _ => (INVALID, "the client certificate violates a constraint of its CAs, or is malformed"),
        },
        _ => (INVALID, "the client certificate is malformed"),
    }
}
