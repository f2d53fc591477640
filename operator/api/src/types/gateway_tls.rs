//! `Gateway.spec.tls`: the certificate that backends see, and whose certificates clients need.

use serde::{Deserialize, Serialize};

use super::open::open_enum;
use super::{AuthorityReference, SecretObjectReference, UnknownFields};

/// TLS settings for a whole Gateway.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct GatewayTls {
    /// Towards backends.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backend: Option<GatewayBackendTls>,
    /// Towards clients.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub frontend: Option<FrontendTls>,
    /// Fields of a newer API.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// TLS towards backends. Which of them speak it is up to BackendTLSPolicies.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct GatewayBackendTls {
    /// The Secret with the certificate to present.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client_certificate_ref: Option<SecretObjectReference>,
    /// Fields of a newer API.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// TLS towards clients, for all listeners of protocol HTTPS.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FrontendTls {
    /// The settings of ports that `per_port` does not have.
    pub default: FrontendTlsConfig,
    /// The settings of single ports, in place of `default`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub per_port: Vec<FrontendPortTls>,
    /// Fields of a newer API.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// The settings of one port.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FrontendPortTls {
    /// The port of the listeners.
    pub port: u16,
    /// Its settings.
    pub tls: FrontendTlsConfig,
    /// Fields of a newer API.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// Settings of one port, or of all others.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct FrontendTlsConfig {
    /// How clients are validated; absent, they need no certificate.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub validation: Option<FrontendTlsValidation>,
    /// Fields of a newer API.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// How the certificates of clients are validated.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FrontendTlsValidation {
    /// The authorities, any of which may have issued the certificate.
    pub ca_certificate_refs: Vec<AuthorityReference>,
    /// What becomes of clients without a valid certificate; `AllowValidOnly` by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mode: Option<ClientValidationMode>,
    /// Fields of a newer API.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

open_enum! {
    /// What becomes of clients without a valid certificate.
    ClientValidationMode {
        /// They are refused
        AllowValidOnly = "AllowValidOnly",
        /// They are accepted all the same
        AllowInsecureFallback = "AllowInsecureFallback",
    }
}

impl GatewayTls {
    /// Returns all settings of ports with the fields that they are in.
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
