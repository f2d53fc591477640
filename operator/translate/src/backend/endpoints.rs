//! The addresses of a backend: the ready endpoints in its EndpointSlices with their zone hints, or its cluster IPs.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;

use k8s_openapi::api::core::v1::ServicePort;
use k8s_openapi::api::discovery::v1::Endpoint;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use postern_api::types::EndpointSlice;
use postern_config::{Backend, BackendKey, BackendKind, Balancing, IpFamily, ObjectKey, Transport};

use super::proxy_protocol;
use super::services::{ServiceView, is_over, name_of};
use crate::inputs::Inputs;

/// The alternatives to balancing evenly over a backend's `endpoints`. The parameters of each Gateway decide which ones apply.
#[derive(Debug, Default)]
pub(crate) struct Reach {
    /// The IP family to prefer, if the backend has both IPv4 and IPv6 endpoints.
    pub(crate) family: Option<IpFamily>,
    /// The endpoints that are hinted for each zone, in ascending order.
    pub(crate) zones: BTreeMap<String, Vec<SocketAddr>>,
    /// The cluster IPs with the Service port, the preferred IP first.
    cluster_ips: Vec<SocketAddr>,
}

impl Reach {
    /// Adds the zone hints of further endpoints.
    pub(super) fn add_zones(&mut self, other: Self) {
        for (zone, endpoints) in other.zones {
            let all = self.zones.entry(zone).or_default();
            all.extend(endpoints);
            all.sort_unstable();
        }
    }

    /// Returns the cluster IPs as the endpoints of a backend, and how to choose among them; `None` if there are none.
    pub(crate) fn by_cluster_ip(&self) -> Option<(Vec<SocketAddr>, Balancing)> {
        let family = IpFamily::of(self.cluster_ips.first()?);
        let endpoints = Vec::from_iter(BTreeSet::from_iter(self.cluster_ips.iter().copied()));
        let family = Some(family).filter(|_| has_both_families(&endpoints));
        Some((endpoints, Balancing { family, is_cluster_ip: true, ..Balancing::default() }))
    }
}

/// Returns the backend for a port of a Service or a ServiceImport. Headless and selectorless Services are treated alike.
pub(crate) fn of_backend(inputs: &Inputs<'_>, key: &BackendKey) -> (Backend, Reach) {
    let service = ServiceView::get(inputs, key.kind, &key.object).unwrap_or_default();
    let Some(port) = service.port(key.port) else { return Default::default() };
    let is_lenient = inputs.settings.mode().tolerates_like_nginx && key.kind == BackendKind::Service;
    let (endpoints, reach) = of_port(inputs, key.kind, &key.object, |slice| {
        let guess = || is_lenient.then(|| guessed_port(slice, port, key.port.transport))?;
        slice_port(slice, name_of(port), key.port.transport).or_else(guess)
    });
    let family = service.family().filter(|_| has_both_families(&endpoints));
    let reach = Reach { family, cluster_ips: service.cluster_ips(inputs, key.port.number), ..reach };
    let proxy_protocol = proxy_protocol(port).unwrap_or_default();
    (Backend { endpoints, proxy_protocol, ..Backend::default() }, reach)
}

/// Returns the endpoints of the port that `port_in` finds in each slice, and their zones.
///
/// As with kube-proxy, terminating endpoints that still serve are used when there are no others, and their hints do not count.
pub(crate) fn of_port(
    inputs: &Inputs<'_>,
    kind: BackendKind,
    service: &ObjectKey,
    port_in: impl Fn(&EndpointSlice) -> Option<u16>,
) -> (Vec<SocketAddr>, Reach) {
    let (mut ready, mut terminating) = (BTreeSet::new(), BTreeSet::new());
    let mut hints = Hints::default();
    let slices = inputs.endpoint_slices(kind, service);
    for (slice, number) in slices.filter_map(|slice| Some((slice, port_in(slice)?))) {
        for endpoint in &slice.endpoints {
            // "No semantics are defined for additional addresses beyond the first, and kube-proxy does not look at them."
            let Some(Ok(ip)) = endpoint.addresses.first().map(|address| address.parse()) else { continue };
            let address = SocketAddr::new(ip, number);
            match state(endpoint) {
                State::Ready => {
                    ready.insert(address);
                    hints.add(address, endpoint);
                }
                State::Terminating => _ = terminating.insert(address),
                State::NotReady => {}
            }
        }
    }
    let used = if ready.is_empty() { terminating } else { ready };
    let zones = hints.complete(&used);
    (used.into_iter().collect(), Reach { zones, ..Reach::default() })
}

/// A port of the pod that has a `hostname` among the endpoints of a headless Service.
#[derive(Debug)]
pub(super) struct NamedPod {
    pub(super) service: ObjectKey,
    pub(super) hostname: String,
    pub(super) port: u16,
}

impl NamedPod {
    /// Returns the addresses that the cluster's DNS has for this pod.
    pub(super) fn endpoints(&self, inputs: &Inputs<'_>) -> Vec<SocketAddr> {
        let all =
            inputs.endpoint_slices(BackendKind::Service, &self.service).flat_map(|slice| &slice.endpoints);
        let own = all
            .filter(|it| it.hostname.as_ref() == Some(&self.hostname) && matches!(state(it), State::Ready));
        let addresses =
            own.filter_map(|it| Some(SocketAddr::new(it.addresses.first()?.parse().ok()?, self.port)));
        Vec::from_iter(BTreeSet::from_iter(addresses))
    }
}

/// The zones that ready endpoints are hinted for.
#[derive(Default)]
struct Hints<'a>(BTreeMap<SocketAddr, BTreeSet<&'a str>>);

impl<'a> Hints<'a> {
    fn add(&mut self, address: SocketAddr, endpoint: &'a Endpoint) {
        for zone in endpoint.hints.iter().flat_map(|hints| hints.for_zones.iter().flatten()) {
            self.0.entry(address).or_default().insert(&zone.name);
        }
    }

    /// Returns the endpoints for each zone. The zone hints of an IP family count only if all endpoints of that family have one.
    /// Otherwise the few hinted endpoints would get all traffic while Kubernetes is adding or removing hints.
    fn complete(self, all: &BTreeSet<SocketAddr>) -> BTreeMap<String, Vec<SocketAddr>> {
        let is_complete = |is_ipv4: bool| {
            all.iter().filter(|it| it.is_ipv4() == is_ipv4).all(|address| self.0.contains_key(address))
        };
        let (has_ipv4, has_ipv6) = (is_complete(true), is_complete(false));
        let mut by_zone: BTreeMap<&str, Vec<SocketAddr>> = BTreeMap::new();
        for (address, zones) in self.0.iter().filter(|(it, _)| if it.is_ipv4() { has_ipv4 } else { has_ipv6 })
        {
            zones.iter().for_each(|zone| by_zone.entry(zone).or_default().push(*address));
        }
        by_zone.into_iter().map(|(zone, addresses)| (zone.to_owned(), addresses)).collect()
    }
}

fn has_both_families(endpoints: &[SocketAddr]) -> bool {
    endpoints.iter().any(SocketAddr::is_ipv4) && endpoints.iter().any(SocketAddr::is_ipv6)
}

/// The state of an endpoint.
enum State {
    Ready,
    /// The endpoint is terminating and still serves.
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

/// Returns the number of the slice's port with the Service port's name. Slices of the address type FQDN are ignored.
pub(super) fn slice_port(slice: &EndpointSlice, name: &str, transport: Transport) -> Option<u16> {
    IpFamily::named(&slice.address_type)?;
    let mut ports = slice.ports.iter().flatten();
    let port = ports.find(|port| {
        port.name.as_deref().unwrap_or_default() == name && is_over(transport, port.protocol.as_deref())
    })?;
    u16::try_from(port.port?).ok()
}

/// Returns the port that ingress-nginx uses if no port of a slice has the Service port's name, as in hand-written Endpoints. An
/// unnamed Service port gets one of the slice's ports, and a named one gets its numeric `targetPort`.
fn guessed_port(slice: &EndpointSlice, port: &ServicePort, transport: Transport) -> Option<u16> {
    IpFamily::named(&slice.address_type)?;
    let target = match port.target_port {
        None | Some(IntOrString::Int(0)) => Some(port.port),
        Some(IntOrString::Int(number)) => Some(number),
        Some(IntOrString::String(_)) => None,
    };
    let all = slice.ports.as_deref().unwrap_or_default();
    let mut usable = all.iter().filter(|other| is_over(transport, other.protocol.as_deref()));
    let number = match usable.clone().next() {
        None => target.filter(|_| all.is_empty()),
        Some(first) if name_of(port).is_empty() => {
            usable.find(|other| other.port == target).unwrap_or(first).port
        }
        Some(_) => target,
    };
    u16::try_from(number?).ok()
}
