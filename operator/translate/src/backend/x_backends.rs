//! Translates XBackends (GEP-4894): destinations that carry their own connection settings.

use std::net::IpAddr;
use std::sync::Arc;

use postern_api::kinds;
use postern_api::types::{
    Service, XBackend, XBackendProtocol, XBackendSpec, XBackendTls, XBackendTlsMode, XBackendType,
};
use postern_config::destination::{address_of_name, is_allowed, pod_of_name};
use postern_config::{
    Backend, BackendKind, BackendTls, CertificateKey, ExternalHostname, Hostname, ObjectKey, Transport,
};

use super::endpoints::{self, NamedPod, Reach};
use super::session_persistence;
use crate::inputs::grants::Referrer;
use crate::inputs::{Inputs, Memo};
use crate::kinds::Kind;
use crate::refusal::{Reason, Refusal, unsupported};
use crate::stage::{Context, OfObject};
use crate::tls::authorities::{Authorities, Found};
use crate::tls::certificates::Pair;
use crate::tls::{authorities, certificates};
use crate::{backend, workload};

/// The translated XBackends, by name.
pub(crate) type Destinations = Memo<ObjectKey, Destination>;

/// A translated XBackend.
#[derive(Debug, Default)]
pub(crate) struct Destination {
    /// The backend as data planes get it, before the addresses of its pods are added. An invalid XBackend has no address at all.
    backend: Arc<Backend>,
    /// The Service that selects the XBackend's pods. It stays despite other errors, so the endpoints are ready after a fix.
    pub(crate) pod_selector: Option<Arc<Service>>,
    /// The pod that an Ingress names by its cluster DNS name. Translation resolves it, because data planes do not.
    pod: Option<NamedPod>,
    /// Why the XBackend cannot be honored.
    pub(crate) refusal: Option<Refusal>,
    /// Why a reference of the XBackend cannot be resolved.
    pub(crate) unresolved: Option<Refusal>,
    /// The CAs that the XBackend names.
    authorities: Authorities,
    /// The client certificate that Gateways present to the backend.
    pub(crate) client_certificate: Option<(CertificateKey, Pair)>,
}

impl Destination {
    /// Returns the backend with the addresses of the XBackend's pods, if it has any, and the zone hints of those addresses.
    pub(crate) fn backend(&self, inputs: &Inputs<'_>) -> (Arc<Backend>, Reach) {
        if let Some(pod) = self.pod.as_ref().filter(|_| self.refusal.is_none()) {
            let backend = Backend { endpoints: pod.endpoints(inputs), ..Backend::clone(&self.backend) };
            return (Arc::new(backend), Reach::default());
        }
        let Some(service) = self.pod_selector.as_ref().filter(|_| self.refusal.is_none()) else {
            return (self.backend.clone(), Reach::default());
        };
        let service = kinds::key(&service.metadata);
        let (endpoints, reach) = endpoints::of_port(inputs, BackendKind::Service, &service, |slice| {
            endpoints::slice_port(slice, "", Transport::Tcp)
        });
        (Arc::new(Backend { endpoints, ..Backend::clone(&self.backend) }), reach)
    }

    /// Returns the CAs and the client certificate that the XBackend refers to.
    pub(crate) fn references(&self) -> (&[Found], Option<&(CertificateKey, Pair)>) {
        match self.backend.tls {
            Some(_) => (&self.authorities.found, self.client_certificate.as_ref()),
            None => (&[], None),
        }
    }
}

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
                destination.pod_selector = Some(pod_selector(inputs, object)?);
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
        let backend = backend.unwrap_or_else(|refusal| {
            let fault = Some((&refusal).into());
            destination.refusal = Some(refusal);
            Backend { fault, ..Backend::default() }
        });
        Self { backend: Arc::new(backend), ..destination }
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

/// Returns the Service that the operator creates to find the XBackend's pods. Fails if an unrelated Service already has that
/// name, since its endpoints would be the wrong ones.
fn pod_selector(inputs: &Inputs<'_>, object: &XBackend) -> Result<Arc<Service>, Refusal> {
    port(&object.spec)?;
    let Some(service) = workload::pod_selector(inputs.settings, object) else {
        return unsupported("`endpointSelector.matchLabels` selects no pods: add a label");
    };
    let key = kinds::key(&service.metadata);
    // The operator adopts a Service of its own that has lost its owner reference.
    let is_ours = |present: &Service| {
        workload::is_of(&present.metadata, object)
            || workload::orphans::orphaned_by(&present.metadata) == Some(&*inputs.settings.controller_name)
    };
    match inputs.object::<Service>(&key) {
        Some(present) if !is_ours(present) => Err(Reason::Invalid.because(format!(
            "this XBackend needs to create Service `{key}` to select its pods, but a Service of that name already exists and \
             does not belong to this XBackend: delete it"
        ))),
        _ => Ok(Arc::new(service)),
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
