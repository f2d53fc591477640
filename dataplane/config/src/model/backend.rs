//! Backends: ports of Services and ServiceImports, XBackends and InferencePools, and their endpoints.

use std::fmt;
use std::net::SocketAddr;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use super::name::InvalidName;
use crate::text::{named, serde_as_text};
use crate::{BackendTls, Fault, Hostname, ObjectKey, Port, RetryBudget, SessionPersistence};

/// What the key of a picker has in place of a filter. Unlike a filter, it has no namespace.
const PICKER: &str = "picker";

/// What requests are sent to. A Service port is printed as `namespace/name:port`, others with their kind in front, as in
/// `XBackend/namespace/name:port`.
#[derive(Clone, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub struct BackendKey {
    /// The kind of the object.
    pub kind: BackendKind,
    /// The object.
    pub object: ObjectKey,
    /// The port of the object (not the target port).
    pub port: Port,
    /// The HTTPFilter that gives some backendRefs connections of their own. It is printed as part of the name, as in
    /// `shop/web@shop.tls:443`, so that older data planes take it for another backend. The connections to a picker are apart in
    /// the same way: see [`Self::into_picker`].
    pub filter: Option<Box<ObjectKey>>,
}

named! {
    /// The kind of an object that requests are sent to.
    BackendKind {
        Service = "Service",
        /// See GEP-4894.
        XBackend = "XBackend",
        /// See GEP-1748.
        ServiceImport = "ServiceImport",
        /// Model servers, by the Gateway API Inference Extension. Its key has the first of its ports.
        InferencePool = "InferencePool",
    }
}

/// The endpoints of a backend. Without any, requests to it are answered 503.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Backend {
    /// The addresses that are ready, in ascending order without duplicates.
    pub endpoints: Vec<Endpoint>,
    /// The host outside of the cluster whose addresses are the endpoints, in place of `endpoints`. Data planes resolve it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub external_hostname: Option<ExternalHostname>,
    /// How to speak TLS with them; `None` speaks cleartext.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls: Option<BackendTls>,
    /// The limit on retries; `None` if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub retry_budget: Option<RetryBudget>,
    /// Why nothing may be sent to it, for people: it has no endpoints then.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fault: Option<Fault>,
    /// How clients stay on one of the endpoints, unless the reference says it; `None` balances every request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub session_persistence: Option<SessionPersistence>,
    /// The version of the PROXY protocol header that begins each connection; `None` sends none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proxy_protocol: Option<ProxyProtocol>,
    /// The service that chooses the endpoint of each request. Only an InferencePool can have one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub picker: Option<Picker>,
    /// Stands in for a field of the next version, in tests of two versions.
    #[cfg(feature = "next")]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// The endpoint picker of an InferencePool, which speaks Envoy's `ext_proc` protocol over HTTP/2.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Picker {
    /// A backend of the same [`crate::Config`], with its own endpoints and TLS.
    pub backend: BackendKey,
    /// Whether the pool's own algorithm chooses when the picker fails. Otherwise the request gets 503.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub fails_open: bool,
}

/// A port of a host outside of the cluster (GEP-4894), printed as `HOSTNAME:PORT`.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ExternalHostname {
    /// The name of the host. Never a wildcard, an address, or a name of the cluster.
    pub hostname: Hostname,
    /// The port to connect to.
    pub port: u16,
}

named! {
    /// A version of the [PROXY protocol](https://www.haproxy.org/download/3.2/doc/proxy-protocol.txt), by which a backend learns
    /// the address of the client.
    ProxyProtocol {
        /// A line of text.
        V1 = "v1",
        /// The binary header.
        V2 = "v2",
    }
}

/// The address of an endpoint.
pub type Endpoint = SocketAddr;

/// The protocol spoken to a backend: the Service port's `appProtocol`, unless the kind of the route decides it.
///
/// It belongs to the reference rather than the backend, since an HTTPRoute and a GRPCRoute may share a Service port.
#[derive(Clone, Copy, Debug, Default, Eq, Hash, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum AppProtocol {
    /// HTTP/1.1, WebSocket included (`http`, `kubernetes.io/ws` or nothing).
    #[default]
    Http1,
    /// HTTP/2 with prior knowledge in cleartext (`kubernetes.io/h2c`, and every backend of a GRPCRoute).
    H2c,
}

impl crate::Config {
    /// Returns the picker of a backend.
    pub fn picker(&self, backend: &BackendKey) -> Option<&Picker> {
        self.backends.get(backend)?.picker.as_ref()
    }
}

impl BackendKind {
    /// Returns whether objects of the kind can select pods by their labels, without a Service.
    pub fn selects_pods(self) -> bool {
        matches!(self, Self::XBackend | Self::InferencePool)
    }

    /// Splits `KIND/REST` into the kind and the rest. A text without a kind is that of a Service: no namespace has capital letters.
    pub fn split(text: &str) -> (Self, &str) {
        let after = |kind: Self| Some((kind, text.strip_prefix(kind.as_str())?.strip_prefix('/')?));
        let mut others = Self::ALL.iter().copied().filter(|kind| *kind != Self::Service);
        others.find_map(after).unwrap_or((Self::Service, text))
    }
}

impl BackendKey {
    /// The key of a Service port.
    pub fn of_service(service: ObjectKey, port: impl Into<Port>) -> Self {
        Self { kind: BackendKind::Service, object: service, port: port.into(), filter: None }
    }

    /// Returns the key of this port as the picker of InferencePools, printed as in `shop/epp@picker:9002`. A picker gets TLS by
    /// default, which a route to the same port does not.
    pub fn into_picker(self) -> Self {
        Self { filter: Some(Box::new(ObjectKey::new("", PICKER))), ..self }
    }

    /// Returns whether [`Self::into_picker`] has made this key.
    pub fn is_picker(&self) -> bool {
        self.filter.as_ref().is_some_and(|filter| filter.parts() == ("", PICKER))
    }

    /// Returns the key of the same endpoints, whichever filter connects to them.
    pub fn without_filter(&self) -> Self {
        Self { kind: self.kind, object: self.object.clone(), port: self.port, filter: None }
    }

    /// Returns the host by which requests of the gateway's own ask for it, with its port.
    pub fn authority(&self) -> String {
        let domain = if self.kind == BackendKind::ServiceImport { "svc.clusterset.local" } else { "svc" };
        format!("{}.{}.{domain}:{}", self.object.name, self.object.namespace, self.port)
    }
}

impl fmt::Display for ExternalHostname {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.hostname, self.port)
    }
}

impl fmt::Display for BackendKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.kind != BackendKind::Service {
            write!(f, "{}/", self.kind)?;
        }
        match &self.filter {
            None => write!(f, "{}:{}", self.object, self.port),
            Some(_) if self.is_picker() => write!(f, "{}@{PICKER}:{}", self.object, self.port),
            Some(filter) => write!(f, "{}@{}.{}:{}", self.object, filter.namespace, filter.name, self.port),
        }
    }
}

impl FromStr for BackendKey {
    type Err = InvalidName;

    fn from_str(text: &str) -> Result<Self, InvalidName> {
        let wrong = || InvalidName::new(text, "NAMESPACE/NAME:PORT");
        let (object, port) = text.rsplit_once(':').ok_or_else(wrong)?;
        let (kind, object) = BackendKind::split(object);
        let filtered = object.split_once('@').and_then(|(object, filter)| match filter {
            PICKER => Some((object, ("", PICKER))),
            _ => Some((object, filter.split_once('.')?)),
        });
        let filter = filtered.map(|(_, (namespace, name))| Box::new(ObjectKey::new(namespace, name)));
        let object = filtered.map_or(object, |(object, _)| object);
        Ok(Self { kind, filter, object: object.parse()?, port: port.parse().map_err(|_| wrong())? })
    }
}

serde_as_text!(BackendKey);
