//! Follows a backendRef to an XBackend, an InferencePool, or a port of a Service or a ServiceImport.

pub(crate) mod aliases;
pub(crate) mod destination;
pub(crate) mod endpoints;
pub(crate) mod pools;
pub(crate) mod services;
pub(crate) mod session_persistence;
pub(crate) mod tls;
pub(crate) mod x_backends;
pub(crate) mod zones;

use k8s_openapi::api::core::v1::ServicePort;
use postern_api::types::{
    BackendPolicy, BackendTlsPolicy, ObjectReference, XBackend, XBackendProtocol, XBackendSpec,
};
use postern_config::{AppProtocol, BackendKey, BackendKind, ObjectKey, ProxyProtocol, Transport};

use self::services::{ServiceView, name_of};
use crate::filters::own::backend::FilterTls;
use crate::inputs::Inputs;
use crate::inputs::grants::Referrer;
use crate::inputs::targets::{Target, TargetEntry};
use crate::kinds::Kind;
use crate::refusal::{Reason, Refusal};
use crate::releases;

/// Follows a reference for HTTP requests. The ReferenceGrant is checked before the backend is looked up.
pub(crate) fn resolve(
    inputs: &Inputs<'_>,
    from: Referrer<'_>,
    reference: &ObjectReference,
) -> Result<(BackendKey, AppProtocol), Refusal> {
    resolve_filtered(inputs, from, reference, None)
}

/// Like [`resolve`], for a backendRef that may have a Backend filter, which can turn on TLS too.
pub(crate) fn resolve_filtered(
    inputs: &Inputs<'_>,
    from: Referrer<'_>,
    reference: &ObjectReference,
    filter_tls: Option<&FilterTls>,
) -> Result<(BackendKey, AppProtocol), Refusal> {
    if is_x_backend(reference) {
        return x_backend(inputs, from, reference);
    }
    let (key, found) = services::resolve(inputs, from, reference, Transport::Tcp)?;
    // ingress-nginx reads no `appProtocol`. Only the annotations of an Ingress choose the backend protocol.
    if inputs.follows_nginx() && proxy_protocol(&found).is_ok() {
        return Ok((key, AppProtocol::Http1));
    }
    let (port, kind, service) = (found.port, key.kind, &key.object);
    let protocol = protocol(&found).map_err(|name| {
        Reason::UnsupportedProtocol.because(format!(
            "port {port} of {kind} `{service}` has the unsupported appProtocol `{name}`: use http, kubernetes.io/ws, \
             kubernetes.io/h2c or {PROXY_V2}"
        ))
    })?;
    let name = found.app_protocol.as_deref().unwrap_or_default();
    if requires_tls(name) && filter_tls.is_none() && !has_tls_policy(inputs, &key, &found) {
        return Err(Reason::UnsupportedProtocol.because(format!(
            "port {port} of {kind} `{service}` has appProtocol `{name}`, which requires TLS: create a BackendTLSPolicy for it"
        )));
    }
    Ok((key, protocol))
}

/// Follows a backendRef of a TCP, TLS or UDP route. The traffic is forwarded unchanged, whatever application protocol the
/// `appProtocol` names.
pub(crate) fn resolve_layer4(
    inputs: &Inputs<'_>,
    from: Referrer<'_>,
    reference: &ObjectReference,
    transport: Transport,
) -> Result<BackendKey, Refusal> {
    if is_x_backend(reference) {
        if transport == Transport::Udp {
            let message = format!(
                "the backend `{}` is an XBackend, and XBackends do not support UDP: use a Service",
                reference.name
            );
            return Err(Reason::InvalidKind.because(message));
        }
        return x_backend(inputs, from, reference).map(|(key, _)| key);
    }
    let (key, found) = services::resolve(inputs, from, reference, transport)?;
    let (kind, service) = (key.kind, &key.object);
    let refuse = |fix: &str| {
        let (port, name) = (found.port, found.app_protocol.as_deref().unwrap_or_default());
        let message = format!("port {port} of {kind} `{service}` has appProtocol `{name}`: {fix}");
        Err(Reason::UnsupportedProtocol.because(message))
    };
    match proxy_protocol(&found) {
        Err(_) => refuse(&format!("use {PROXY_V1} or {PROXY_V2}")),
        Ok(Some(_)) if transport == Transport::Udp => {
            refuse("remove it, because the PROXY protocol is not supported for UDP")
        }
        Ok(_) => Ok(key),
    }
}

fn is_x_backend(reference: &ObjectReference) -> bool {
    Kind::XBackend.is_named(&reference.group, &reference.kind)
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
            "XBackend `{object}` is in another namespace, and no ReferenceGrant allows the reference: create one in \
             namespace `{}`",
            from.namespace
        );
        return Err(Reason::RefNotPermitted.because(message));
    }
    let spec = inputs.get::<XBackend>(&object).ok_or_else(|| {
        Reason::BackendNotFound
            .because(format!("XBackend `{object}` {}", inputs.why_absent::<XBackend>(&object)))
    })?;
    // The XBackend's own status cannot report an outdated CRD, since the API server would drop what we write there.
    if let Some(release) = releases::older_x_backend(inputs.settings).filter(|_| !object.is_converted()) {
        let message = format!(
            "XBackend `{object}` uses the schema of Gateway API {release}, which is not supported: install the v1.7 CRDs"
        );
        return Err(Reason::InvalidKind.because(message));
    }
    if let Some(port) = reference.port {
        let message = format!(
            "the reference to XBackend `{object}` sets port {port}, but the XBackend defines its own port: remove `port` \
             from the reference"
        );
        return Err(Reason::UnsupportedValue.because(message));
    }
    let port = spec.port.number.unwrap_or_default();
    Ok((
        BackendKey { kind: BackendKind::XBackend, object, port: port.into(), filter: None },
        x_backend_protocol(spec),
    ))
}

/// Returns the HTTP version that an XBackend speaks.
pub(crate) fn x_backend_protocol(spec: &XBackendSpec) -> AppProtocol {
    match &spec.protocol {
        Some(XBackendProtocol::Http2 | XBackendProtocol::H2c | XBackendProtocol::Grpc) => AppProtocol::H2c,
        _ => AppProtocol::Http1,
    }
}

/// The `appProtocol` of WebSocket over TLS.
const WSS: &str = "kubernetes.io/wss";

/// Returns whether an `appProtocol` says that its port expects TLS. Without a policy for that, requests would leave in cleartext.
pub fn requires_tls(app_protocol: &str) -> bool {
    [WSS, "https", "wss", "grpcs", "tls"].iter().any(|name| name.eq_ignore_ascii_case(app_protocol))
}

fn has_tls_policy(inputs: &Inputs<'_>, backend: &BackendKey, port: &ServicePort) -> bool {
    let target = Target { kind: backend.kind.into(), key: backend.object.clone() };
    let policies = inputs.policies_of::<BackendTlsPolicy>(&target);
    let covers = |entry: &TargetEntry| entry.section.as_ref().is_none_or(|name| name == name_of(port));
    let own = || inputs.policies_of::<BackendPolicy>(&target);
    let has_number = |entry: &TargetEntry| {
        let names =
            || ServiceView::get(inputs, backend.kind, &backend.object).unwrap_or_default().port_names(true);
        entry
            .section
            .as_deref()
            .is_some_and(|it| it.parse() == Ok(backend.port.number) && !names().contains(&it))
    };
    policies.iter().any(|(entry, _)| covers(entry))
        || own().iter().any(|(entry, it)| (covers(entry) || has_number(entry)) && it.spec.tls.is_some())
}

/// Returns the HTTP version that a Service port speaks. Fails if its `appProtocol` is not supported.
///
/// Names without a domain are IANA's, and unknown ones mean HTTP/1 (`https` is common on ports for which a policy asks for TLS).
/// A name with a domain stands for a specific protocol, so an unknown one cannot be served.
pub(crate) fn protocol(port: &ServicePort) -> Result<AppProtocol, &str> {
    match port.app_protocol.as_deref().unwrap_or_default() {
        "kubernetes.io/h2c" | "h2c" | "grpc" => Ok(AppProtocol::H2c),
        "kubernetes.io/ws" | WSS | PROXY_V1 | PROXY_V2 => Ok(AppProtocol::Http1),
        other if other.contains('/') => Err(other),
        _ => Ok(AppProtocol::Http1),
    }
}

/// The `appProtocol` of ports that expect a PROXY protocol header. The route's kind decides the protocol after the header.
const PROXY_V1: &str = "postern.dev/proxy-v1";
const PROXY_V2: &str = "postern.dev/proxy-v2";

/// Returns the version of the PROXY protocol that a Service port expects. Fails for an unknown `appProtocol` in `postern.dev/`:
/// it may be a typo, and the port would not get its header.
fn proxy_protocol(port: &ServicePort) -> Result<Option<ProxyProtocol>, &str> {
    match port.app_protocol.as_deref().unwrap_or_default() {
        PROXY_V1 => Ok(Some(ProxyProtocol::V1)),
        PROXY_V2 => Ok(Some(ProxyProtocol::V2)),
        other if other.starts_with("postern.dev/") => Err(other),
        _ => Ok(None),
    }
}
