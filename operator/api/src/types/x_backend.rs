//! `XBackend`: a backend with its own connection settings (GEP-4894, experimental channel).

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::open::open_enum;
use super::{
    BackendTlsValidation, DescendantSpec, PodSelectorSpec, SecretObjectReference, SessionPersistence,
    UnknownFields,
};

/// `XBackend.spec`
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct XBackendSpec {
    /// Whether the destination is an external host or a set of pods.
    #[serde(rename = "type")]
    pub kind: XBackendType,
    /// The port to connect to.
    pub port: XBackendPort,
    /// The host, for type `ExternalHostname`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub external_hostname: Option<ExternalHostnameBackend>,
    /// The pods, for type `EndpointSelector`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub endpoint_selector: Option<EndpointSelectorBackend>,
    /// Session persistence, for type `EndpointSelector`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub session_persistence: Option<SessionPersistence>,
    /// The destination's protocol; by default, the one that the route asks for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub protocol: Option<XBackendProtocol>,
    /// TLS towards the destination; cleartext by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls: Option<XBackendTls>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

open_enum! {
    /// The type of a destination.
    XBackendType {
        /// A host outside of the cluster
        ExternalHostname = "ExternalHostname",
        /// Pods, by their labels
        EndpointSelector = "EndpointSelector",
    }
}

/// The port of a destination.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct XBackendPort {
    /// The port number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub number: Option<u16>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// A host outside of the cluster.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ExternalHostnameBackend {
    /// The DNS name.
    pub hostname: String,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// Pods of the backend's namespace.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct EndpointSelectorBackend {
    /// The labels that a pod must have, all of them.
    #[serde(default)]
    pub match_labels: BTreeMap<String, String>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

open_enum! {
    /// The protocol of a destination.
    XBackendProtocol {
        /// HTTP of any version
        Http = "HTTP",
        /// HTTP/1.1
        Http11 = "HTTP11",
        /// HTTP/2 over TLS
        Http2 = "HTTP2",
        /// HTTP/2 in cleartext
        H2c = "H2C",
        /// gRPC
        Grpc = "GRPC",
        /// WebSocket over TLS
        Wss = "WSS",
        /// TCP
        Tcp = "TCP",
        /// Model Context Protocol
        Mcp = "MCP",
    }
}

/// How to speak TLS with a destination.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct XBackendTls {
    /// Which sides present a certificate.
    pub mode: XBackendTlsMode,
    /// The certificate that the Gateway presents, for mode `ClientAndServer`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client_certificate_ref: Option<SecretObjectReference>,
    /// How the certificate of the destination is validated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub validation: Option<BackendTlsValidation>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

open_enum! {
    /// Which sides present a certificate.
    XBackendTlsMode {
        /// Neither side presents a certificate: the connection is in cleartext.
        None = "None",
        /// Only the destination presents a certificate.
        ServerOnly = "ServerOnly",
        /// The Gateway and the destination both present a certificate.
        ClientAndServer = "ClientAndServer",
    }
}

impl DescendantSpec for XBackendSpec {}

impl PodSelectorSpec for XBackendSpec {
    fn pods(&self) -> Option<(&BTreeMap<String, String>, Vec<u16>)> {
        Some((&self.endpoint_selector.as_ref()?.match_labels, vec![self.port.number?]))
    }
}
