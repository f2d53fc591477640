//! Services and ServiceImports (GEP-1748), which routes treat alike: both have ports, EndpointSlices and possibly cluster IPs.

use std::borrow::Cow;
use std::net::{IpAddr, SocketAddr};

use k8s_openapi::api::core::v1::ServicePort;
use postern_api::types::{ObjectReference, Service, ServiceImport};
use postern_config::{BackendKey, BackendKind, IpFamily, ObjectKey, Port, Transport};

use super::{aliases, pools};
use crate::inputs::Inputs;
use crate::inputs::grants::Referrer;
use crate::kinds::Kind;
use crate::refusal::{Reason, Refusal};
use crate::snapshot::Absence;

/// The fields that translation reads from a Service or a ServiceImport.
#[derive(Default)]
pub(crate) struct ServiceView<'a> {
    ports: &'a [ServicePort],
    /// The cluster IPs. For a headless Service, Kubernetes writes the string `None` here.
    cluster_ips: &'a [String],
    ip_families: &'a [String],
    /// The DNS name, if the Service is of type ExternalName.
    external_name: Option<&'a str>,
}

impl<'a> ServiceView<'a> {
    /// Looks up a Service or a ServiceImport. Returns `None` if it does not exist, and for other kinds.
    pub(crate) fn get(inputs: &Inputs<'a>, kind: BackendKind, key: &ObjectKey) -> Option<Self> {
        match kind {
            BackendKind::Service => {
                let Some(spec) = inputs.get::<Service>(key)? else { return Some(Self::default()) };
                let both = spec.cluster_ips.as_deref().filter(|all| !all.is_empty());
                Some(Self {
                    ports: spec.ports.as_deref().unwrap_or_default(),
                    cluster_ips: both.unwrap_or(spec.cluster_ip.as_slice()),
                    ip_families: spec.ip_families.as_deref().unwrap_or_default(),
                    external_name: (spec.type_.as_deref() == Some("ExternalName"))
                        .then(|| spec.external_name.as_deref().unwrap_or_default()),
                })
            }
            BackendKind::ServiceImport => inputs.get::<ServiceImport>(key).map(|spec| Self {
                ports: &spec.ports,
                cluster_ips: if spec.kind == "ClusterSetIP" { &spec.ips } else { &[] },
                ip_families: &spec.ip_families,
                external_name: None,
            }),
            BackendKind::XBackend | BackendKind::InferencePool => None,
        }
    }

    /// Returns whether the Service is of type ExternalName.
    pub(super) fn is_alias(&self) -> bool {
        self.external_name.is_some()
    }

    /// Returns the port with this number and transport.
    pub(crate) fn port(&self, port: Port) -> Option<&'a ServicePort> {
        self.ports(port.transport).find(|found| found.port == i32::from(port.number))
    }

    /// Returns the names of all ports for TCP, and optionally of those for UDP.
    pub(crate) fn port_names(&self, with_udp: bool) -> Vec<&'a str> {
        let udp = self.ports(Transport::Udp).filter(|_| with_udp);
        self.ports(Transport::Tcp).chain(udp).map(name_of).collect()
    }

    /// Returns the preferred IP family, which is the first of `ipFamilies`.
    pub(crate) fn family(&self) -> Option<IpFamily> {
        IpFamily::named(self.ip_families.first()?)
    }

    /// Returns the cluster IPs with `port`, the preferred IP first. Empty if there are none.
    ///
    /// No API server validates the IPs of a ServiceImport. On a cluster, IPs that an EndpointSlice may not have are left out:
    /// they would lead to the data plane's own admin port, or to the metadata service of its node.
    pub(crate) fn cluster_ips(&self, inputs: &Inputs<'_>, port: u16) -> Vec<SocketAddr> {
        let ips = self.cluster_ips.iter().take(2).filter_map(|ip| ip.parse::<IpAddr>().ok());
        let is_allowed = |ip: &IpAddr| !inputs.settings.is_in_cluster() || !is_special(*ip);
        ips.filter(is_allowed).map(|ip| SocketAddr::new(ip, port)).collect()
    }

    fn ports(&self, transport: Transport) -> impl Iterator<Item = &'a ServicePort> + use<'a> {
        self.ports.iter().filter(move |port| is_over(transport, port.protocol.as_deref()))
    }

    /// Lists the ports for a message.
    fn list_ports(&self, transport: Transport) -> String {
        let ports: Vec<String> = self.ports(transport).map(|port| port.port.to_string()).collect();
        if ports.is_empty() {
            format!("it has no {} ports", protocol_of(transport))
        } else {
            format!("it has {}", ports.join(", "))
        }
    }
}

/// Follows a reference to a port, also through an ExternalName Service. The ReferenceGrant is checked before the lookup.
pub(super) fn resolve<'a>(
    inputs: &Inputs<'a>,
    from: Referrer<'_>,
    reference: &ObjectReference,
    transport: Transport,
) -> Result<(BackendKey, Cow<'a, ServicePort>), Refusal> {
    let ObjectReference { group, kind, name, .. } = reference;
    if pools::is_named(reference) {
        return Err(Reason::InvalidKind.because(format!(
            "the backend `{name}` is an InferencePool, which only the backendRefs of HTTPRoutes and GRPCRoutes can name: use a Service"
        )));
    }
    let kinds = [BackendKind::Service, BackendKind::ServiceImport].map(|it| (it, Kind::from(it)));
    let Some((kind, target)) = kinds.into_iter().find(|(_, it)| it.is_named(group, kind)) else {
        return Err(Reason::InvalidKind.because(format!(
            "the backend `{name}` has the kind `{kind}` and the group `{group}`: only core Services, ServiceImports, XBackends and InferencePools are supported"
        )));
    };
    let object = ObjectKey::new(reference.namespace.as_deref().unwrap_or(from.namespace), name.as_str());
    let look_up = |object: &ObjectKey| {
        if !inputs.is_default_backend(target, object, reference.port) {
            inputs.permit(from, target, object)?;
        }
        ServiceView::get(inputs, kind, object).ok_or_else(|| missing(inputs, kind, object))
    };
    let service = look_up(&object)?;
    let Some(host) = service.external_name else {
        let (key, port) = find_port(&service, kind, object, reference.port, transport)?;
        return Ok((key, Cow::Borrowed(port)));
    };
    let named = aliases::follow(inputs, &object, host)?;
    let found = look_up(&named).and_then(|found| match found.external_name {
        Some(_) => Err(Reason::InvalidKind
            .because(format!("Service `{named}` is one too: name a Service with endpoints"))),
        None => find_port(&found, kind, named, reference.port, transport),
    });
    let through_alias =
        |why: Refusal| why.reason.because(format!("Service `{object}` is an alias. {}", why.message));
    let (key, port) = found.map_err(through_alias)?;
    let port = aliases::with_protocol(port, service.port(key.port)).map_err(through_alias)?;
    Ok((key, Cow::Owned(port)))
}

fn find_port<'a>(
    service: &ServiceView<'a>,
    kind: BackendKind,
    object: ObjectKey,
    number: Option<u16>,
    transport: Transport,
) -> Result<(BackendKey, &'a ServicePort), Refusal> {
    let number = number.ok_or_else(|| {
        let ports = service.list_ports(transport);
        Reason::BackendNotFound
            .because(format!("the reference to {kind} `{object}` does not specify a port: {ports}"))
    })?;
    let port = Port { number, transport };
    let found = service.port(port).ok_or_else(|| {
        let (name, ports) = (protocol_of(transport), service.list_ports(transport));
        Reason::BackendNotFound.because(format!("{kind} `{object}` has no {name} port {number}: {ports}"))
    })?;
    Ok((BackendKey { kind, object, port, filter: None }, found))
}

fn missing(inputs: &Inputs<'_>, kind: BackendKind, key: &ObjectKey) -> Refusal {
    let why = match (kind, inputs.absent_kinds.get(&Kind::ServiceImport)) {
        (BackendKind::ServiceImport, Some(Absence::NotInstalled)) => {
            return Reason::InvalidKind.because(format!(
                "the backend `{key}` is a ServiceImport, but the ServiceImport CRD is not installed: install an \
                 implementation of the Multi-Cluster Services API"
            ));
        }
        (BackendKind::ServiceImport, Some(absence)) => absence.why().into(),
        (BackendKind::ServiceImport, None) => inputs
            .why_missing::<ServiceImport>(key, "does not exist: export the Service with a ServiceExport"),
        _ => inputs.why_missing::<Service>(key, "does not exist: create it"),
    };
    Reason::BackendNotFound.because(format!("{kind} `{key}` {why}"))
}

/// Returns the name of the port of a backend, which can be empty; `None` if there is no such port.
pub(crate) fn port_name<'a>(inputs: &Inputs<'a>, backend: &BackendKey) -> Option<&'a str> {
    ServiceView::get(inputs, backend.kind, &backend.object)?.port(backend.port).map(name_of)
}

/// Returns the name of a port, which can be empty.
pub(crate) fn name_of(port: &ServicePort) -> &str {
    port.name.as_deref().unwrap_or_default()
}

/// Returns whether the `protocol` of a port matches `transport`. TCP is the default.
pub(super) fn is_over(transport: Transport, protocol: Option<&str>) -> bool {
    let protocol = protocol.filter(|protocol| !protocol.is_empty()).unwrap_or("TCP");
    protocol == protocol_of(transport)
}

/// Returns the name of a transport in the `protocol` of a port.
fn protocol_of(transport: Transport) -> &'static str {
    match transport {
        Transport::Tcp => "TCP",
        Transport::Udp => "UDP",
    }
}

/// Returns whether an address is unspecified, loopback, link-local or multicast.
fn is_special(ip: IpAddr) -> bool {
    let ip = ip.to_canonical();
    let is_link_local = match ip {
        IpAddr::V4(ip) => ip.is_link_local(),
        IpAddr::V6(ip) => ip.is_unicast_link_local(),
    };
    ip.is_unspecified() || ip.is_loopback() || ip.is_multicast() || is_link_local
}
