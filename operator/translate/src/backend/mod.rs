//! Backends: from a backendRef to a Service port or an XBackend, and from a Service port to its ready endpoints.

pub(crate) mod session_persistence;
pub(crate) mod tls;
pub(crate) mod x_backends;

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};

use k8s_openapi::api::core::v1::{ServicePort, ServiceSpec};
use k8s_openapi::api::discovery::v1::Endpoint;
use postern_api::types::{
    BackendTlsPolicy, EndpointSlice, Kind, ObjectReference, Service, XBackend, XBackendProtocol, XBackendSpec,
};
use postern_config::{
    AppProtocol, Backend, BackendKey, BackendKind, ObjectKey, Port, ProxyProtocol, Transport,
};

use crate::inputs::Inputs;
use crate::inputs::grants::{Referrer, SERVICE};
use crate::inputs::targets::{ObjectKind, Target};
use crate::refusal::{Reason, Refusal};
use crate::releases;
use crate::snapshot::Absence;

/// Follows a reference to a Service port or an XBackend. The grant is checked before the Service is looked up.
pub(crate) fn resolve(
    inputs: &Inputs<'_>,
    from: Referrer<'_>,
    reference: &ObjectReference,
) -> Result<(BackendKey, AppProtocol), Refusal> {
    if is_x_backend(reference) {
        return x_backend(inputs, from, reference);
    }
    let (service, found) = service(inputs, from, reference, Transport::Tcp)?;
    let port = found.port;
    let protocol = protocol(found).map_err(|name| {
        Reason::UnsupportedProtocol.because(format!(
            "port {port} of Service `{service}` has appProtocol `{name}`: use http, kubernetes.io/ws, kubernetes.io/h2c or {PROXY_V2}"
        ))
    })?;
    if found.app_protocol.as_deref() == Some(WSS) && !has_tls_policy(inputs, &service, found) {
        return Err(Reason::UnsupportedProtocol.because(format!(
            "port {port} of Service `{service}` has appProtocol `{WSS}`, and no BackendTLSPolicy says whom to trust: create one"
        )));
    }
    Ok((service_key(service, found, Transport::Tcp), protocol))
}

/// Follows a reference for connections or datagrams that are forwarded as they are, whatever protocol the `appProtocol` says they
/// carry.
pub(crate) fn resolve_layer4(
    inputs: &Inputs<'_>,
    from: Referrer<'_>,
    reference: &ObjectReference,
    transport: Transport,
) -> Result<BackendKey, Refusal> {
    if is_x_backend(reference) {
        if transport == Transport::Udp {
            let message =
                format!("the backend `{}` is an XBackend, and none of those speaks UDP", reference.name);
            return Err(Reason::InvalidKind.because(message));
        }
        return x_backend(inputs, from, reference).map(|(key, _)| key);
    }
    let (service, found) = service(inputs, from, reference, transport)?;
    let refuse = |fix: &str| {
        let (port, name) = (found.port, found.app_protocol.as_deref().unwrap_or_default());
        let message = format!("port {port} of Service `{service}` has appProtocol `{name}`: {fix}");
        Err(Reason::UnsupportedProtocol.because(message))
    };
    match proxy_protocol(found) {
        Err(_) => refuse(&format!("use {PROXY_V1} or {PROXY_V2}")),
        Ok(Some(_)) if transport == Transport::Udp => refuse("remove it, since datagrams get no header"),
        Ok(_) => Ok(service_key(service, found, transport)),
    }
}

fn is_x_backend(reference: &ObjectReference) -> bool {
    (reference.group.as_str(), reference.kind.as_str()) == (XBackendSpec::GROUP, XBackendSpec::KIND)
}

fn service_key(service: ObjectKey, port: &ServicePort, transport: Transport) -> BackendKey {
    let number = u16::try_from(port.port).unwrap_or_default();
    BackendKey::of_service(service, Port { number, transport })
}

/// Follows a reference to a Service port.
fn service<'a>(
    inputs: &Inputs<'a>,
    from: Referrer<'_>,
    reference: &ObjectReference,
    transport: Transport,
) -> Result<(ObjectKey, &'a ServicePort), Refusal> {
    if (reference.group.as_str(), reference.kind.as_str()) != (SERVICE.group, SERVICE.kind) {
        let (group, kind, name) = (&reference.group, &reference.kind, &reference.name);
        let message = format!(
            "the backend `{name}` is a {kind} of group `{group}`: only core Services and XBackends are supported"
        );
        return Err(Reason::InvalidKind.because(message));
    }
    let service =
        ObjectKey::new(reference.namespace.as_deref().unwrap_or(from.namespace), reference.name.as_str());
    inputs.permit(from, SERVICE, &service)?;
    let spec = inputs.get::<Service>(&service).ok_or_else(|| {
        let why = inputs.why_missing::<Service>(&service, "does not exist: create it");
        Reason::BackendNotFound.because(format!("Service `{service}` {why}"))
    })?;
    // An external name may lead anywhere, also to where the author of the route may not go.
    if spec.as_ref().and_then(|spec| spec.type_.as_deref()) == Some("ExternalName") {
        let message =
            format!("Service `{service}` is of type ExternalName, which is not followed: use endpoints");
        return Err(Reason::InvalidKind.because(message));
    }
    let port = reference.port.ok_or_else(|| {
        Reason::BackendNotFound.because(format!(
            "the reference to Service `{service}` names no port: {}",
            ports(spec, transport)
        ))
    })?;
    let found = service_port(spec, Port { number: port, transport }).ok_or_else(|| {
        let (name, ports) = (protocol_of(transport), ports(spec, transport));
        Reason::BackendNotFound.because(format!("Service `{service}` has no port {port} for {name}: {ports}"))
    })?;
    Ok((service, found))
}

/// Follows a reference to an XBackend. Whether the XBackend can be honored is in its own status.
fn x_backend(
    inputs: &Inputs<'_>,
    from: Referrer<'_>,
    reference: &ObjectReference,
) -> Result<(BackendKey, AppProtocol), Refusal> {
    let object = ObjectKey::new(reference.namespace.as_deref().unwrap_or(from.namespace), &*reference.name);
    // "Backends MUST live in the same namespace as any route (or other parent resource) that references them."
    if object.namespace != from.namespace {
        let message = format!(
            "XBackend `{object}` is in another namespace, which no ReferenceGrant allows: create one in namespace `{}`",
            from.namespace
        );
        return Err(Reason::RefNotPermitted.because(message));
    }
    let spec = inputs.get::<XBackend>(&object).ok_or_else(|| {
        let why = inputs.absent_kinds.get(XBackendSpec::KIND).unwrap_or(&Absence::NotInstalled).why();
        Reason::BackendNotFound
            .because(format!("XBackend `{object}` {}", inputs.why_missing::<XBackend>(&object, why)))
    })?;
    // Its own status cannot say this, since the API server would drop what we write there.
    if let Some(release) = releases::older_x_backend(inputs.settings) {
        let message = format!(
            "XBackend `{object}` is of Gateway API {release}, which has other fields: install the CRDs of v1.7"
        );
        return Err(Reason::InvalidKind.because(message));
    }
    if let Some(port) = reference.port {
        let message = format!(
            "the reference to XBackend `{object}` has port {port}, but the XBackend has its own: remove it"
        );
        return Err(Reason::UnsupportedValue.because(message));
    }
    let protocol = match &spec.protocol {
        Some(XBackendProtocol::Http2 | XBackendProtocol::H2c | XBackendProtocol::Grpc) => AppProtocol::H2c,
        _ => AppProtocol::Http1,
    };
    let port = spec.port.number.unwrap_or_default();
    Ok((BackendKey { kind: BackendKind::XBackend, object, port: port.into() }, protocol))
}

/// WebSocket over TLS, which takes a BackendTLSPolicy. Names without a domain say less: `https` is common on ports that are
/// spoken to in cleartext.
const WSS: &str = "kubernetes.io/wss";

fn has_tls_policy(inputs: &Inputs<'_>, service: &ObjectKey, port: &ServicePort) -> bool {
    let target = Target { kind: ObjectKind::Service, key: service.clone() };
    let policies = inputs.policies_of::<BackendTlsPolicy>(&target);
    policies.iter().any(|(entry, _)| entry.section.as_ref().is_none_or(|name| name == name_of(port)))
}

/// Returns the name of a Service port, which can be empty; `None` if there is no such port.
pub(crate) fn port_name<'a>(inputs: &Inputs<'a>, backend: &BackendKey) -> Option<&'a str> {
    port_of(inputs, backend).map(name_of)
}

fn port_of<'a>(inputs: &Inputs<'a>, backend: &BackendKey) -> Option<&'a ServicePort> {
    service_port(inputs.get::<Service>(backend.service()?)?, backend.port)
}

fn name_of(port: &ServicePort) -> &str {
    port.name.as_deref().unwrap_or_default()
}

/// Returns the names of all ports of a Service for TCP.
pub(crate) fn port_names<'a>(inputs: &Inputs<'a>, service: &ObjectKey) -> Vec<&'a str> {
    let ports = inputs.get::<Service>(service).into_iter().flat_map(|spec| ports_of(spec, Transport::Tcp));
    ports.map(name_of).collect()
}

/// Returns what a Service port speaks. Fails with an `appProtocol` that we do not speak.
///
/// Names without a domain are IANA's and say more than we need (`https` is common on ports for which a policy asks for TLS).
/// Names with a domain stand for something particular, so one that we do not know cannot be served.
fn protocol(port: &ServicePort) -> Result<AppProtocol, &str> {
    match port.app_protocol.as_deref().unwrap_or_default() {
        "kubernetes.io/h2c" | "h2c" | "grpc" => Ok(AppProtocol::H2c),
        "kubernetes.io/ws" | WSS | PROXY_V1 | PROXY_V2 => Ok(AppProtocol::Http1),
        other if other.contains('/') => Err(other),
        _ => Ok(AppProtocol::Http1),
    }
}

/// Ports on which every connection begins with a PROXY protocol header. Behind it they speak what the kind of the route says.
const PROXY_V1: &str = "postern.dev/proxy-v1";
const PROXY_V2: &str = "postern.dev/proxy-v2";

/// Returns the version of the PROXY protocol that a Service port expects. Fails with a name in our domain that we do not know: it
/// may be a misspelled one, and the port would not get its header.
fn proxy_protocol(port: &ServicePort) -> Result<Option<ProxyProtocol>, &str> {
    match port.app_protocol.as_deref().unwrap_or_default() {
        PROXY_V1 => Ok(Some(ProxyProtocol::V1)),
        PROXY_V2 => Ok(Some(ProxyProtocol::V2)),
        other if other.starts_with("postern.dev/") => Err(other),
        _ => Ok(None),
    }
}

fn service_port(service: &Option<ServiceSpec>, port: Port) -> Option<&ServicePort> {
    ports_of(service, port.transport).find(|found| found.port == i32::from(port.number))
}

fn ports_of(service: &Option<ServiceSpec>, transport: Transport) -> impl Iterator<Item = &ServicePort> {
    let ports = service.as_ref().and_then(|spec| spec.ports.as_deref()).unwrap_or_default();
    ports.iter().filter(move |port| is_over(transport, port.protocol.as_deref()))
}

/// Returns whether the `protocol` of a port is this one. TCP is the default.
fn is_over(transport: Transport, protocol: Option<&str>) -> bool {
    let protocol = protocol.filter(|protocol| !protocol.is_empty()).unwrap_or("TCP");
    protocol == protocol_of(transport)
}

/// Returns the name of a transport in the `protocol` of a port.
pub(crate) fn protocol_of(transport: Transport) -> &'static str {
    match transport {
        Transport::Tcp => "TCP",
        Transport::Udp => "UDP",
    }
}

/// Lists the ports of a Service for a message.
fn ports(service: &Option<ServiceSpec>, transport: Transport) -> String {
    let ports: Vec<String> = ports_of(service, transport).map(|port| port.port.to_string()).collect();
    if ports.is_empty() { "it has none".into() } else { format!("it has {}", ports.join(", ")) }
}

/// Returns a Service port with its endpoints. Headless Services and those without a selector are no different.
pub(crate) fn with_endpoints(inputs: &Inputs<'_>, key: &BackendKey) -> Backend {
    let Some(port) = port_of(inputs, key) else { return Backend::default() };
    Backend {
        endpoints: endpoints(inputs, &key.object, name_of(port), key.port.transport),
        proxy_protocol: proxy_protocol(port).unwrap_or_default(),
        ..Backend::default()
    }
}

/// Returns the endpoints of a Service port by its name, which can be empty.
///
/// Terminating endpoints that still serve are used when there are no others, as kube-proxy does.
pub(crate) fn endpoints(
    inputs: &Inputs<'_>,
    service: &ObjectKey,
    name: &str,
    transport: Transport,
) -> Vec<SocketAddr> {
    let (mut ready, mut terminating) = (BTreeSet::new(), BTreeSet::new());
    let slices = inputs.endpoint_slices(service);
    for (slice, number) in slices.filter_map(|slice| Some((slice, slice_port(slice, name, transport)?))) {
        for endpoint in &slice.endpoints {
            match state(endpoint) {
                State::Ready => ready.extend(addresses(endpoint, number)),
                State::Terminating => terminating.extend(addresses(endpoint, number)),
                State::NotReady => {}
            }
        }
    }
    let used = if ready.is_empty() { terminating } else { ready };
    used.into_iter().collect()
}

/// The state of an endpoint.
enum State {
    Ready,
    /// It is terminating and still serves.
    Terminating,
    NotReady,
}

/// Returns the state of an endpoint. Of `ready`, "a nil value should be interpreted as true".
fn state(endpoint: &Endpoint) -> State {
    let conditions = endpoint.conditions.as_ref();
    let ready = conditions.and_then(|c| c.ready).unwrap_or(true);
    let serving = conditions.and_then(|c| c.serving).unwrap_or(ready);
    let terminating = conditions.and_then(|c| c.terminating).unwrap_or(false);
    match (ready, serving, terminating) {
        (true, ..) => State::Ready,
        (false, true, true) => State::Terminating,
        (false, ..) => State::NotReady,
    }
}

/// Returns the number of the port that has the Service port's name. Slices of host names have none that we use.
fn slice_port(slice: &EndpointSlice, name: &str, transport: Transport) -> Option<u16> {
    if !matches!(slice.address_type.as_str(), "IPv4" | "IPv6") {
        return None;
    }
    let mut ports = slice.ports.iter().flatten();
    let port = ports.find(|port| {
        port.name.as_deref().unwrap_or_default() == name && is_over(transport, port.protocol.as_deref())
    })?;
    u16::try_from(port.port?).ok()
}

fn addresses(endpoint: &Endpoint, port: u16) -> impl Iterator<Item = SocketAddr> {
    let parsed = endpoint.addresses.iter().filter_map(|address| address.parse::<IpAddr>().ok());
    parsed.map(move |address| SocketAddr::new(address, port))
}
