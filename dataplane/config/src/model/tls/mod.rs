//! TLS settings beside the certificates of listeners: whom to trust, and how to speak TLS with backends.

mod http3;
mod tickets;

use std::fmt;

use serde::{Deserialize, Serialize};

pub use self::http3::{Http3, Http3Offers, NoHttp3};
pub use self::tickets::{TicketKey, TicketKeys};
use crate::{CertificateKey, Hostname, KeyExchangeGroup};

/// The object that holds certificates of authorities, printed as `KIND/NAMESPACE/NAME`, or `KIND/NAME` if it is in no namespace.
/// The revocation lists of an object have its key with `/ca.crl` at the end.
pub type AuthorityKey = String;

/// Certificate authorities to trust. Translation has checked that at least one can be used; without any, nobody is trusted.
///
/// Revocation lists are resources of their own, without certificates. A data plane that refuses them still has the CAs for the
/// listeners and backends that need no lists.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Authority {
    /// Their certificates in PEM.
    pub certificates: String,
    /// Their certificate revocation lists in PEM.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub revocation_lists: String,
}

/// How a listener validates the certificates of clients (GEP-91).
#[derive(Clone, Debug, Default, Eq, Hash, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ClientValidation {
    /// The authorities, any of which may have issued the certificate. Never empty.
    pub authorities: Vec<AuthorityKey>,
    /// Whether clients without a certificate, or with one that is not trusted, are accepted all the same
    /// (`AllowInsecureFallback`).
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub insecure_fallback: bool,
    /// Whether clients without a certificate are accepted. A certificate that a client does present has to be valid.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allows_none: bool,
    /// The authorities with the lists that certificates are checked against; empty for no check. If one of them cannot be used,
    /// nobody is trusted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub revocation_lists: Vec<AuthorityKey>,
    /// The most CAs between a certificate and its root, including trusted ones.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verify_depth: Option<u8>,
}

impl ClientValidation {
    /// Returns whether only clients with a valid certificate are accepted.
    pub fn is_required(&self) -> bool {
        !self.insecure_fallback && !self.allows_none
    }
}

/// TLS with the endpoints of a backend (BackendTLSPolicy, or `tls` of an XBackend or a BackendPolicy).
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct BackendTls {
    /// The server name to ask for. The certificate has to be for it, unless there are `subject_alt_names`.
    pub hostname: Hostname,
    /// The names of which the certificate needs one, in place of `hostname`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub subject_alt_names: Vec<SubjectAltName>,
    /// The authorities, any of which may have issued the certificate. Empty for those that the system trusts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub authorities: Vec<AuthorityKey>,
    /// The certificate that the Gateway presents if it is asked for one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client_certificate: Option<CertificateKey>,
    /// The check that takes the place of names, dates and authorities.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verify: Option<LeafCheck>,
    /// The groups to offer, in order of preference; empty for all except X25519MLKEM768.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub groups: Vec<KeyExchangeGroup>,
}

/// How the certificate of an endpoint is checked without a CA.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum LeafCheck {
    /// It must have one of these SHA-256 fingerprints, in lower-case hexadecimal without colons.
    Pinned(Vec<String>),
    /// Any certificate is accepted.
    None,
}

/// A name in a certificate.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd, Serialize, Deserialize)]
#[serde(tag = "type", content = "value", rename_all = "camelCase", deny_unknown_fields)]
pub enum SubjectAltName {
    /// A DNS name. Wildcards are those of the certificate.
    Hostname(Hostname),
    /// A URI, for example a SPIFFE ID, compared as text.
    Uri(String),
}

impl BackendTls {
    /// Returns `TLS`, `pinned TLS` or `unverified TLS`.
    pub fn summary(&self) -> &'static str {
        match self.verify {
            None => "TLS",
            Some(LeafCheck::Pinned(_)) => "pinned TLS",
            Some(LeafCheck::None) => "unverified TLS",
        }
    }
}

impl fmt::Display for BackendTls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "server name {}", self.hostname)?;
        let names: Vec<_> = self.subject_alt_names.iter().map(ToString::to_string).collect();
        if !names.is_empty() {
            write!(f, ", certificate for {}", names.join(" or "))?;
        }
        match (&self.verify, self.authorities.as_slice()) {
            (Some(LeafCheck::None), _) => f.write_str(", certificate not verified")?,
            (Some(LeafCheck::Pinned(all)), _) => {
                write!(f, ", certificate pinned to SHA-256 {}", all.join(" or "))?
            }
            (None, []) => f.write_str(", issued by a CA that the system trusts")?,
            (None, authorities) => write!(f, ", issued by {}", authorities.join(" or "))?,
        }
        if !self.groups.is_empty() {
            write!(f, ", groups {}", Vec::from_iter(self.groups.iter().map(|it| it.as_str())).join(","))?;
        }
        match &self.client_certificate {
            Some(certificate) => write!(f, ", client certificate {certificate}"),
            None => Ok(()),
        }
    }
}

impl fmt::Display for SubjectAltName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Hostname(name) => name.fmt(f),
            Self::Uri(uri) => uri.fmt(f),
        }
    }
}
