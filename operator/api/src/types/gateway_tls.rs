//! `Gateway.spec.tls`: the client certificate for backends, and the validation of client certificates.

use serde::{Deserialize, Serialize};

use super::open::open_enum;
use super::{AuthorityReference, SecretObjectReference, UnknownFields};

/// TLS settings for a whole Gateway.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct GatewayTls {
    /// TLS towards backends.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backend: Option<GatewayBackendTls>,
    /// TLS towards clients.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub frontend: Option<FrontendTls>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// TLS towards backends. BackendTLSPolicies decide which backends use TLS.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct GatewayBackendTls {
    /// The Secret with the certificate to present.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client_certificate_ref: Option<SecretObjectReference>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// TLS towards clients, for all listeners of protocol HTTPS.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FrontendTls {
    /// The settings of all ports that are not in `per_port`.
    pub default: FrontendTlsConfig,
    /// The settings of single ports, in place of `default`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub per_port: Vec<FrontendPortTls>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// The client-facing TLS settings of one port.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FrontendPortTls {
    /// The port of the listeners.
    pub port: u16,
    /// The TLS settings of the port.
    pub tls: FrontendTlsConfig,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// The TLS settings of one port, or the default for all other ports.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct FrontendTlsConfig {
    /// How client certificates are validated. If this is absent, clients need no certificate.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub validation: Option<FrontendTlsValidation>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// How the certificates of clients are validated.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FrontendTlsValidation {
    /// The CAs, any of which may have issued the certificate.
    pub ca_certificate_refs: Vec<AuthorityReference>,
    /// What happens to clients without a valid certificate; `AllowValidOnly` by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mode: Option<ClientValidationMode>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

open_enum! {
    /// What happens to clients without a valid certificate.
    ClientValidationMode {
        /// Clients without a valid certificate are refused.
        AllowValidOnly = "AllowValidOnly",
        /// Clients without a valid certificate are accepted.
        AllowInsecureFallback = "AllowInsecureFallback",
    }
}

impl GatewayTls {
    /// Returns the default settings and those of each port, each with the path of its field.
    pub fn port_settings(&self) -> impl Iterator<Item = (&'static str, &FrontendTlsConfig)> {
        self.frontend.iter().flat_map(|frontend| {
            let per_port = frontend.per_port.iter().map(|port| ("frontend.perPort[].tls", &port.tls));
            std::iter::once(("frontend.default", &frontend.default)).chain(per_port)
        })
    }

    /// Returns how clients of a port are validated.
    pub fn client_validation(&self, port: u16) -> Option<&FrontendTlsValidation> {
        let frontend = self.frontend.as_ref()?;
        let of_port = frontend.per_port.iter().find(|it| it.port == port).map(|it| &it.tls);
        of_port.unwrap_or(&frontend.default).validation.as_ref()
    }
}
