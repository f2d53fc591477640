//! Translates XBackends (GEP-4894): destinations that carry their own connection settings.

use std::net::IpAddr;
use std::sync::Arc;

use postern_api::types::{
    XBackend, XBackendProtocol, XBackendSpec, XBackendTls, XBackendTlsMode, XBackendType,
};
use postern_config::destination::{address_of_name, is_allowed, pod_of_name};
use postern_config::{Backend, BackendTls, ExternalHostname, Hostname, ObjectKey};

use super::destination::{Destination, pod_selector};
use super::endpoints::NamedPod;
use super::session_persistence;
use crate::backend;
use crate::inputs::grants::Referrer;
use crate::inputs::{Inputs, Memo};
use crate::kinds::Kind;
use crate::refusal::{Reason, Refusal, unsupported};
use crate::stage::{Context, OfObject};
use crate::tls::{authorities, certificates};

/// The translated XBackends, by name.
pub(crate) type Destinations = Memo<ObjectKey, Destination>;

impl OfObject for Destination {
    type Object = XBackend;

    /// Translates an XBackend, and resolves its references.
    fn translate(Context { inputs, .. }: &Context<'_>, key: &ObjectKey, object: &Arc<XBackend>) -> Self {
        let spec = &object.spec;
        let from = Referrer { kind: Kind::XBackend, namespace: &key.namespace };
        let mut destination = Self::default();
        let pod = spec.external_hostname.as_ref().and_then(|host| pod_of_name(&host.hostname));
        let backend = check(spec).and_then(|()| {
            let mut backend = Backend::default();
            if spec.kind == XBackendType::EndpointSelector {
                port(spec)?;
                destination.pod_selector = Some(pod_selector(inputs, object, "endpointSelector")?);
                let name = format!("{}/{key}", Kind::XBackend);
                let wanted = spec.session_persistence.as_ref();
                backend.session_persistence =
                    wanted.map(|wanted| session_persistence::translate(wanted, &name)).transpose()?;
            } else if let Some((hostname, service)) =
                pod.filter(|_| key.is_converted() && inputs.settings.mode().replaces_nginx)
            {
                destination.pod = Some(NamedPod { service, hostname: hostname.into(), port: port(spec)? });
            } else if let Some(address) = fixed_address(spec)? {
                backend.endpoints = vec![(address, port(spec)?).into()];
            } else {
                backend.external_hostname = Some(external_hostname(spec)?);
            }
            let tls = spec.tls.as_ref().filter(|tls| tls.mode != XBackendTlsMode::None);
            backend.tls = tls.map(|tls| self::tls(inputs, from, tls, &mut destination)).transpose()?;
            Ok(backend)
        });
        destination.with(backend)
    }
}

/// Refuses unsupported settings, and unknown fields, which might be meant to protect requests.
fn check(spec: &XBackendSpec) -> Result<(), Refusal> {
    let for_hosts = [("externalHostname", spec.external_hostname.is_some())];
    let for_pods = [
        ("endpointSelector", spec.endpoint_selector.is_some()),
        ("sessionPersistence", spec.session_persistence.is_some()),
    ];
    let misplaced = match &spec.kind {
        XBackendType::ExternalHostname => for_pods.as_slice(),
        XBackendType::EndpointSelector => &for_hosts,
        XBackendType::Unknown(kind) => {
            return unsupported(format!(
                "the type {kind} is not supported: use ExternalHostname or EndpointSelector"
            ));
        }
    };
    if let Some((field, _)) = misplaced.iter().find(|(_, is_set)| *is_set) {
        return unsupported(format!("`{field}` cannot be set for type {}: remove it", spec.kind));
    }
    if let Some(protocol @ (XBackendProtocol::Tcp | XBackendProtocol::Mcp | XBackendProtocol::Unknown(_))) =
        &spec.protocol
    {
        let message = format!("the protocol {protocol} is not supported: use HTTP, HTTP2, H2C, GRPC or WSS");
        return Err(Reason::UnsupportedProtocol.because(message));
    }
    let host = spec.external_hostname.iter().map(|host| &host.unknown);
    let pods = spec.endpoint_selector.iter().map(|pods| &pods.unknown);
    let tls = spec.tls.iter().map(|tls| &tls.unknown);
    let mut fields = [&spec.unknown, &spec.port.unknown].into_iter().chain(host).chain(pods).chain(tls);
    match fields.find_map(|fields| fields.keys().next()) {
        Some(field) => unsupported(format!("the field `{field}` is not known: remove it")),
        None => Ok(()),
    }
}

/// Returns the host and its port. Cluster-internal and localhost names are refused: they would bypass ReferenceGrants.
fn external_hostname(spec: &XBackendSpec) -> Result<ExternalHostname, Refusal> {
    const INTERNAL: [&str; 2] = [".cluster.local", ".localhost"];
    let text = spec.external_hostname.as_ref().map_or("", |host| &host.hostname);
    let is_external = |name: &str| {
        let suffixed = format!(".{name}");
        name.parse::<IpAddr>().is_err() && !INTERNAL.iter().any(|domain| suffixed.ends_with(domain))
    };
    let hostname = match text.parse() {
        Ok(Hostname::Exact(name)) if is_external(&name) => Hostname::Exact(name),
        _ => {
            return unsupported(format!(
                "`{text}` is not an external hostname: use a DNS name such as api.example.com, or use a Service for a \
                 backend inside the cluster"
            ));
        }
    };
    Ok(ExternalHostname { hostname, port: port(spec)? })
}

/// Returns the IP address that the hostname encodes, if any. It has the same restrictions as an address from DNS.
fn fixed_address(spec: &XBackendSpec) -> Result<Option<IpAddr>, Refusal> {
    match spec.external_hostname.as_ref().and_then(|host| address_of_name(&host.hostname)) {
        Some(address) if !is_allowed(address, false) => unsupported(format!(
            "{address} is a loopback, link-local or metadata address: use an external address, or a Service"
        )),
        address => Ok(address),
    }
}

fn port(spec: &XBackendSpec) -> Result<u16, Refusal> {
    match spec.port.number {
        Some(port @ 1..) => Ok(port),
        _ => unsupported("`port.number` is missing: add it"),
    }
}

fn tls(
    inputs: &Inputs<'_>,
    from: Referrer<'_>,
    wanted: &XBackendTls,
    destination: &mut Destination,
) -> Result<BackendTls, Refusal> {
    let with_client = match &wanted.mode {
        XBackendTlsMode::ClientAndServer => true,
        XBackendTlsMode::ServerOnly => false,
        mode => return unsupported(format!("the TLS mode {mode} is not supported: use ClientAndServer")),
    };
    let Some(validation) = &wanted.validation else {
        return unsupported(
            "`tls.validation` is missing: add it, with the CA certificates and the hostname to verify",
        );
    };
    let references = &validation.ca_certificate_refs;
    destination.authorities = authorities::resolve(inputs, from, references, Reason::InvalidKind);
    destination.unresolved = destination.authorities.refusal.clone();
    let mut tls = backend::tls::settings(validation, &destination.authorities)?;
    if with_client {
        let Some(reference) = &wanted.client_certificate_ref else {
            return unsupported(
                "`tls.clientCertificateRef` is missing: set it to the Secret with the client certificate",
            );
        };
        let (key, pair) = certificates::for_backends(inputs, from, reference)
            .inspect_err(|refusal| destination.unresolved = Some(refusal.clone()))?;
        tls.client_certificate = Some(key.clone());
        destination.client_certificate = Some((key, pair));
    }
    Ok(tls)
}
