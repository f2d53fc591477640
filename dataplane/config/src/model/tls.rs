//! TLS settings beside the certificates of listeners: whom to trust, and how to speak TLS with backends.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::{CertificateKey, Hostname};

/// The object that holds certificates of authorities, printed as `KIND/NAMESPACE/NAME`, or `KIND/NAME` if it is in no namespace.
pub type AuthorityKey = String;

/// Certificate authorities to trust. Translation has checked that at least one can be used; without any, nobody is trusted.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Authority {
    /// Their certificates in PEM.
    pub certificates: String,
}

/// How a listener validates the certificates of clients (GEP-91).
#[derive(Clone, Debug, Eq, Hash, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ClientValidation {
    /// The authorities, any of which may have issued the certificate. Never empty.
    pub authorities: Vec<AuthorityKey>,
    /// Whether clients without a certificate, or with one that is not trusted, are accepted all the same
    /// (`AllowInsecureFallback`).
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub insecure_fallback: bool,
}

/// TLS with the endpoints of a backend (BackendTLSPolicy).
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

impl fmt::Display for BackendTls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "server name {}", self.hostname)?;
        let names: Vec<_> = self.subject_alt_names.iter().map(ToString::to_string).collect();
        if !names.is_empty() {
            write!(f, ", certificate for {}", names.join(" or "))?;
        }
        match self.authorities.as_slice() {
            [] => f.write_str(", issued by a CA that the system trusts")?,
            authorities => write!(f, ", issued by {}", authorities.join(" or "))?,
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
