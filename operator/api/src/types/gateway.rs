//! `Gateway`: listeners, and the routes that may attach to them.

use std::collections::BTreeMap;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;
use serde::{Deserialize, Serialize};

use super::open::open_enum;
use super::{GatewayTls, HttpFilter, ParametersReference, SecretObjectReference, SectionName, UnknownFields};

/// `Gateway.spec`
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct GatewaySpec {
    /// The class, which names the controller.
    pub gateway_class_name: String,
    /// The listeners. Empty only if ListenerSets provide them.
    #[serde(default)]
    pub listeners: Vec<Listener>,
    /// Requested addresses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<GatewayAddress>,
    /// Labels, annotations and parameters of the objects that are created for this Gateway.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub infrastructure: Option<GatewayInfrastructure>,
    /// Which ListenerSets may attach.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allowed_listeners: Option<AllowedListeners>,
    /// TLS settings: the client certificate for backends, and validation of clients.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls: Option<GatewayTls>,
    /// Whether routes without parentRefs attach to this Gateway.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub default_scope: Option<String>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

impl GatewaySpec {
    /// Returns the reference to the Gateway's own parameters, which are in its namespace.
    pub fn parameters_ref(&self) -> Option<&ParametersReference> {
        self.infrastructure.as_ref()?.parameters_ref.as_ref()
    }
}

/// A requested address.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct GatewayAddress {
    /// `IPAddress` (the default), `Hostname`, or a name with a domain prefix.
    #[serde(default, rename = "type", skip_serializing_if = "Option::is_none")]
    pub kind: Option<String>,
    /// The address; empty requests any address of the type.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
    /// Where the address must be reachable from (experimental).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub routability: Option<String>,
}

/// Metadata and parameters of the objects that are created for the Gateway.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct GatewayInfrastructure {
    /// Labels for all created objects.
    pub labels: BTreeMap<String, String>,
    /// Annotations for all created objects.
    pub annotations: BTreeMap<String, String>,
    /// Parameters for this Gateway.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub parameters_ref: Option<ParametersReference>,
}

/// The ListenerSets that may attach; none by default.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct AllowedListeners {
    /// The namespaces whose ListenerSets may attach.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub namespaces: Option<RouteNamespaces>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// A listener.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Listener {
    /// The name, which is unique in the Gateway.
    pub name: SectionName,
    /// The hostname to serve; absent or empty means all hosts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hostname: Option<String>,
    /// The port that clients connect to.
    pub port: u16,
    /// The protocol.
    pub protocol: ProtocolType,
    /// TLS settings, for protocols that have it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls: Option<ListenerTls>,
    /// The routes that may attach. By default, those of the same namespace and of the kinds that the protocol
    /// carries.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allowed_routes: Option<AllowedRoutes>,
    /// The filters that requests pass before a route is selected (experimental, GEP-5224).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub filters: Option<ListenerFilters>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// The filters of a listener, by when they run.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ListenerFilters {
    /// The filters that run for each request, in order. Only ExternalAuth and ExtensionRef are allowed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub requests: Vec<HttpFilter>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

open_enum! {
    /// The protocol of a listener.
    ProtocolType {
        /// Cleartext HTTP
        Http = "HTTP",
        /// HTTP over TLS that ends at the Gateway
        Https = "HTTPS",
        /// TLS, passed through or terminated
        Tls = "TLS",
        /// TCP
        Tcp = "TCP",
        /// UDP
        Udp = "UDP",
    }
}

/// `tls` of a listener.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ListenerTls {
    /// The mode; `Terminate` by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mode: Option<CertificateMode>,
    /// The Secrets with the certificates.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub certificate_refs: Vec<SecretObjectReference>,
    /// Implementation-specific TLS options, whose names have a domain prefix.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub options: BTreeMap<String, String>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

open_enum! {
    /// Where TLS is terminated.
    CertificateMode {
        /// The Gateway terminates TLS.
        Terminate = "Terminate",
        /// The backend terminates TLS.
        Passthrough = "Passthrough",
    }
}

/// Which routes may attach to a listener.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct AllowedRoutes {
    /// The namespaces whose routes may attach.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub namespaces: Option<RouteNamespaces>,
    /// The kinds that may attach; by default, all that fit the listener's protocol.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub kinds: Vec<RouteGroupKind>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// A choice of namespaces.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RouteNamespaces {
    /// Which namespaces are selected. The default is `Same` for routes and `None` for ListenerSets.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<FromNamespaces>,
    /// For `Selector`: labels of the namespace.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub selector: Option<LabelSelector>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

open_enum! {
    /// Which namespaces to select.
    FromNamespaces {
        /// All namespaces
        All = "All",
        /// The namespaces that match the selector
        Selector = "Selector",
        /// The object's own namespace
        Same = "Same",
        /// No namespace
        None = "None",
    }
}

/// Group and kind of a route.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RouteGroupKind {
    /// The API group of the route's kind; `gateway.networking.k8s.io` by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group: Option<String>,
    /// The kind of route, such as `HTTPRoute`.
    pub kind: String,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

impl Listener {
    /// Returns a listener for all hosts, and for the routes of its own namespace.
    pub fn new(name: &str, port: u16, protocol: ProtocolType) -> Self {
        let (hostname, tls, allowed_routes, filters, unknown) = Default::default();
        Self { name: name.into(), hostname, port, protocol, tls, allowed_routes, filters, unknown }
    }
}
