//! `BackendTLSPolicy`: TLS with the backends of a Service.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::types::open::open_enum;
use crate::types::{AuthorityReference, DescendantSpec, PolicyTargetReference, UnknownFields};

/// `BackendTLSPolicy.spec`
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BackendTlsPolicySpec {
    /// The Services, or ports of them, whose backends speak TLS.
    pub target_refs: Vec<PolicyTargetReference>,
    /// How the certificates of the backends are validated.
    pub validation: BackendTlsValidation,
    /// Implementation-specific TLS options, whose names have a domain prefix.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub options: BTreeMap<String, String>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// How the certificates of backends are validated.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BackendTlsValidation {
    /// The CAs, any of which may have issued the certificate.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ca_certificate_refs: Vec<AuthorityReference>,
    /// `System` for the CAs that the system trusts, in place of `ca_certificate_refs`.
    #[serde(default, skip_serializing_if = "Option::is_none", rename = "wellKnownCACertificates")]
    pub well_known_ca_certificates: Option<String>,
    /// The server name (SNI) to send. The certificate must be valid for this name, unless there are `subject_alt_names`.
    pub hostname: String,
    /// The certificate must have at least one of these names.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub subject_alt_names: Vec<SubjectAltName>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// A name in a certificate.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SubjectAltName {
    /// Whether `hostname` or `uri` has the name.
    #[serde(rename = "type")]
    pub kind: SubjectAltNameType,
    /// A DNS name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hostname: Option<String>,
    /// A URI, for example a SPIFFE ID.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub uri: Option<String>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

open_enum! {
    /// The type of a name in a certificate.
    SubjectAltNameType {
        /// A DNS name
        Hostname = "Hostname",
        /// A URI
        Uri = "URI",
    }
}

impl DescendantSpec for BackendTlsPolicySpec {
    fn target_refs(&self) -> &[PolicyTargetReference] {
        &self.target_refs
    }
}
