//! Unsupported fields of Gateways and listeners: some refuse the object, and others are ignored with a note.

use postern_api::kinds::{Kind, routes_over, served_protocols};
use postern_api::types::{CertificateMode, GatewaySpec, GatewayTls, Listener, ListenerTls, ProtocolType};
use postern_config::ObjectKey;

use crate::notes::Note;
use crate::refusal::{Reason, Refusal, one_of};
use crate::workload::addresses::{HOSTNAME, IP_ADDRESS};

/// Refuses a protocol that carries no kind of route that we read.
pub(crate) fn protocol(protocol: &ProtocolType) -> Option<Refusal> {
    routes_over(protocol).is_empty().then(|| {
        let served = one_of(served_protocols());
        let message = format!("the protocol `{protocol}` is not supported: use {served}");
        Reason::UnsupportedProtocol.because(message)
    })
}

/// Refuses a Gateway that asks for an unsupported kind of address.
pub(crate) fn gateway(spec: &GatewaySpec) -> Option<Refusal> {
    spec.addresses.iter().find_map(|address| {
        let message = match address.kind.as_deref() {
            None | Some(IP_ADDRESS) => return None,
            Some(HOSTNAME) if address.value.as_ref().is_none_or(String::is_empty) => return None,
            Some(HOSTNAME) => {
                "a specific hostname cannot be requested in `addresses`: remove its `value`, or use the type IPAddress"
                    .into()
            }
            Some(kind) => format!("addresses of type `{kind}` are not supported: use {IP_ADDRESS}"),
        };
        Some(Reason::UnsupportedAddress.because(message))
    })
}

/// Refuses a listener with unknown or unsupported settings. They may concern security, so it is not served without them.
pub(crate) fn settings(gateway: &GatewaySpec, spec: &Listener) -> Option<Refusal> {
    if let Some(field) = gateway.tls.as_ref().and_then(unknown_of_gateway) {
        return Some(refuse(&format!("`tls.{field}` of the Gateway")));
    }
    if let Some(field) = gateway.unknown.keys().next() {
        return Some(refuse(&format!("`{field}` of the Gateway")));
    }
    if let Some(field) = unknown(spec) {
        return Some(refuse(&format!("`{field}`")));
    }
    let has_filters = spec.filters.as_ref().is_some_and(|filters| !filters.requests.is_empty());
    if has_filters && !matches!(spec.protocol, ProtocolType::Http | ProtocolType::Https) {
        let message = format!(
            "`filters.requests` is only supported on HTTP and HTTPS listeners, not with protocol {}: remove it",
            spec.protocol
        );
        return Some(Reason::InvalidListenerFilter.because(message));
    }
    spec.tls.as_ref().and_then(|tls| self::tls(spec, tls))
}

/// Returns the first unknown field of a listener. Such a field might restrict which routes attach.
fn unknown(spec: &Listener) -> Option<String> {
    let routes = spec.allowed_routes.as_ref();
    let namespaces = routes.and_then(|routes| routes.namespaces.as_ref()).map(|it| &it.unknown);
    let kinds =
        routes.iter().flat_map(|routes| &routes.kinds).map(|kind| ("allowedRoutes.kinds.", &kind.unknown));
    let parts = [
        ("", Some(&spec.unknown)),
        ("filters.", spec.filters.as_ref().map(|filters| &filters.unknown)),
        ("allowedRoutes.", routes.map(|routes| &routes.unknown)),
        ("allowedRoutes.namespaces.", namespaces),
    ];
    let parts = parts.into_iter().filter_map(|(path, fields)| Some((path, fields?))).chain(kinds);
    parts.flat_map(|(path, fields)| fields.keys().map(move |field| format!("{path}{field}"))).next()
}

fn tls(spec: &Listener, tls: &ListenerTls) -> Option<Refusal> {
    if !matches!(spec.protocol, ProtocolType::Https | ProtocolType::Tls) {
        return Some(refuse(&format!("`tls` on a listener of protocol {}", spec.protocol)));
    }
    if let Some(field) = tls.unknown.keys().next() {
        return Some(refuse(&format!("`tls.{field}`")));
    }
    match &tls.mode {
        None | Some(CertificateMode::Terminate) => None,
        Some(CertificateMode::Passthrough) if spec.protocol == ProtocolType::Tls => None,
        Some(mode @ (CertificateMode::Passthrough | CertificateMode::Unknown(_))) => {
            let protocol = &spec.protocol;
            let message =
                format!("the tls.mode `{mode}` is not supported for protocol {protocol}: use Terminate");
            Some(Reason::UnsupportedValue.because(message))
        }
    }
}

fn refuse(name: &str) -> Refusal {
    Reason::UnsupportedValue
        .because(format!("{name} is not supported, so this listener is not served: remove it"))
}

/// Returns the first unknown field of a Gateway's TLS settings. Such a field might restrict which peers are trusted.
fn unknown_of_gateway(tls: &GatewayTls) -> Option<String> {
    let backend = tls.backend.iter().map(|backend| ("backend", &backend.unknown));
    let frontend = tls.frontend.iter().flat_map(|frontend| {
        let ports = frontend.per_port.iter().map(|port| ("frontend.perPort[]", &port.unknown));
        std::iter::once(("frontend", &frontend.unknown)).chain(ports)
    });
    let of_ports = tls.port_settings().flat_map(|(path, settings)| {
        let validation = settings.validation.iter().map(|validation| &validation.unknown);
        std::iter::once(&settings.unknown).chain(validation).map(move |fields| (path, fields))
    });
    let own = tls.unknown.keys().next().cloned();
    own.or_else(|| {
        let mut parts = backend.chain(frontend).chain(of_ports);
        parts.find_map(|(path, fields)| Some(format!("{path}.{}", fields.keys().next()?)))
    })
}

/// Returns notes about the unsupported fields that are safe to ignore.
pub(crate) fn ignored_fields(key: &ObjectKey, spec: &GatewaySpec) -> Vec<Note> {
    let scope = spec.default_scope.as_ref().map(|_| Note {
        kind: Kind::Gateway,
        object: key.clone(),
        message: "`defaultScope` has no effect: routes attach only through their parentRefs".into(),
    });
    scope.into_iter().collect()
}
