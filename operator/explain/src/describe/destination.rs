//! Where a backend leads. Two backends that lead to the same pods or addresses are one application.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::mem::discriminant;
use std::net::SocketAddr;
use std::sync::Arc;

use k8s_openapi::api::core::v1::{Service, ServicePort};
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use postern_config::{BackendKey, BackendKind, Config, ObjectKey, Picker, Port, Transport};
use postern_translate::api::PodSelectorSpec;
use postern_translate::manifest::PodTemplate;
use serde::Serialize;

use crate::authority;
use crate::input::Input;

/// The annotation of a Service that lists its endpoints for `serve`, each as `HOST` or `HOST:PORT`.
pub const SERVE_AT: &str = "postern.dev/serve-at";
/// The most entries in the annotation `postern.dev/serve-at`.
const MAX_SERVE_AT: usize = 16;

/// What chooses the endpoints of a backend. Its JSON form has only what people write, since pods come and go.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Destination {
    #[serde(skip)]
    key: BackendKey,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    selector: BTreeMap<String, String>,
    /// The port of the selected pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    target_port: Option<IntOrString>,
    /// The ports of an InferencePool after the first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    further_ports: Vec<IntOrString>,
    /// The picker of an InferencePool, which reads the requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    picker: Option<Picker>,
    /// The addresses that are written in the objects, each as `HOST:PORT`.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    addresses: BTreeSet<String>,
    #[serde(skip)]
    endpoints: Vec<SocketAddr>,
    /// The workloads in the files that match the selector and have the target port.
    #[serde(skip)]
    pub(crate) pods: BTreeSet<PodPort>,
}

/// A port of the pods of a workload.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub(crate) struct PodPort {
    pub(crate) workload: ObjectKey,
    kind: String,
    number: i32,
}

impl fmt::Display for PodPort {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "port {} of {} {}", self.number, self.kind, self.workload)
    }
}

/// An identifier that backends have in common only if they lead to the same application.
#[derive(Eq, Ord, PartialEq, PartialOrd)]
pub(crate) enum Landmark {
    Backend(BackendKey),
    /// A namespace, a selector and the target port.
    Selector(String, BTreeMap<String, String>, String),
    Pods(PodPort),
    /// An endpoint or an external address, as `HOST:PORT`.
    Address(String),
}

impl Destination {
    /// Looks up a backend, which `config` need not have.
    pub(crate) fn new(input: &Input, config: &Config, key: &BackendKey) -> Self {
        let (objects, backend) = (&input.snapshot.objects, config.backends.get(key));
        let mut destination = Self {
            key: key.without_filter(),
            selector: BTreeMap::new(),
            target_port: None,
            further_ports: Vec::new(),
            picker: config.picker(key).cloned(),
            addresses: backend
                .iter()
                .flat_map(|backend| &backend.external_hostname)
                .map(ToString::to_string)
                .collect(),
            endpoints: backend.map(|backend| backend.endpoints.clone()).unwrap_or_default(),
            pods: BTreeSet::new(),
        };
        if key.kind.selects_pods() {
            let pods = match key.kind {
                BackendKind::XBackend => {
                    objects.x_backends.get(&key.object).and_then(|object| object.spec.pods())
                }
                _ => objects.inference_pools.get(&key.object).and_then(|object| object.spec.pods()),
            };
            if let Some((labels, ports)) = pods {
                let mut ports = ports.into_iter().map(|port| IntOrString::Int(port.into()));
                destination.selector.clone_from(labels);
                (destination.target_port, destination.further_ports) = (ports.next(), ports.collect());
            }
        } else if let Some(service) = objects.services.get(&key.object) {
            // A ServiceImport includes the pods of the Service of its name.
            destination.add_service(service);
        }
        destination.pods =
            destination.ports_of(&input.pods.selected(&key.object.namespace, &destination.selector));
        destination
    }

    /// Returns the destinations of all ports of the backends with a name, whether or not a route uses them.
    pub(crate) fn all_of(input: &Input, config: &Config, name: &ObjectKey) -> Vec<Self> {
        let mut keys = BTreeSet::from_iter(config.backends.keys().filter(|key| key.object == *name).cloned());
        let of_service =
            input.snapshot.objects.services.get(name).into_iter().flat_map(|service| ports(service));
        keys.extend(of_service.map(|(port, _)| BackendKey::of_service(name.clone(), port)));
        let mut all = Vec::new();
        for destination in keys.iter().map(|key| Self::new(input, config, key)) {
            // If the Service selects no workload in the files, also count the workload with the same name as the Service.
            if destination.pods.is_empty() {
                all.push(Self { pods: destination.ports_of(input.pods.named(name)), ..destination.clone() });
            }
            all.push(destination);
        }
        all
    }

    fn target_ports(&self) -> impl Iterator<Item = &IntOrString> {
        self.target_port.iter().chain(&self.further_ports)
    }

    /// Resolves the target ports in each of these workloads that has them.
    fn ports_of(&self, templates: &[Arc<PodTemplate>]) -> BTreeSet<PodPort> {
        let port = |template: &Arc<PodTemplate>, port: &IntOrString| {
            let number = match port {
                IntOrString::Int(number) => *number,
                IntOrString::String(name) => *template.ports.get(name)?,
            };
            Some(PodPort { workload: template.key.clone(), kind: template.kind.clone(), number })
        };
        templates
            .iter()
            .flat_map(|template| self.target_ports().filter_map(move |it| port(template, it)))
            .collect()
    }

    /// Returns what identifies the application. Unlike [`Self::may_overlap`], a common identifier leaves no doubt.
    pub(crate) fn into_landmarks(self) -> Vec<Landmark> {
        let addresses = self.endpoints.iter().map(ToString::to_string).chain(self.addresses);
        let mut all =
            Vec::from_iter(addresses.map(Landmark::Address).chain(self.pods.into_iter().map(Landmark::Pods)));
        for port in self.target_port.into_iter().chain(self.further_ports) {
            all.push(Landmark::Selector(
                self.key.object.namespace.clone(),
                self.selector.clone(),
                format!("{port:?}"),
            ));
        }
        all.push(Landmark::Backend(self.key));
        all
    }

    /// Returns the endpoints if they are written by hand, and not chosen by a selector, an address or a ServiceImport.
    pub(crate) fn written_endpoints(&self) -> &[SocketAddr] {
        let is_written = self.key.kind != BackendKind::ServiceImport
            && self.selector.is_empty()
            && self.addresses.is_empty();
        if is_written { &self.endpoints } else { &[] }
    }

    pub(crate) fn key(&self) -> &BackendKey {
        &self.key
    }

    /// Returns false only if the two destinations are known to share no endpoint.
    pub(crate) fn may_overlap(&self, other: &Self) -> bool {
        self.key.port.transport == other.key.port.transport
            && (!self.addresses.is_disjoint(&other.addresses)
                || self.lists_endpoint_of(other)
                || other.lists_endpoint_of(self)
                || self.endpoints.iter().any(|endpoint| other.endpoints.binary_search(endpoint).is_ok())
                || self.may_share_pods(other))
    }

    fn lists_endpoint_of(&self, other: &Self) -> bool {
        !self.addresses.is_empty()
            && other.endpoints.iter().any(|endpoint| self.addresses.contains(&endpoint.to_string()))
    }

    fn may_share_pods(&self, other: &Self) -> bool {
        if !self.pods.is_empty() && !other.pods.is_empty() {
            return !self.pods.is_disjoint(&other.pods);
        }
        // Only the pods know the number of a named port.
        let may_be_same =
            |own: &IntOrString, others| own == others || discriminant(own) != discriminant(others);
        let may_share_port =
            self.target_ports().any(|own| other.target_ports().any(|others| may_be_same(own, others)));
        let are_known = !self.endpoints.is_empty() && !other.endpoints.is_empty();
        may_share_port
            && !are_known
            && self.key.object.namespace == other.key.object.namespace
            && self
                .selector
                .iter()
                .all(|(label, value)| other.selector.get(label).is_none_or(|theirs| theirs == value))
    }

    fn add_service(&mut self, service: &Service) {
        let Some((_, port)) = ports(service).find(|(port, _)| *port == self.key.port) else { return };
        self.selector = service.spec.as_ref().and_then(|spec| spec.selector.clone()).unwrap_or_default();
        if !self.selector.is_empty() {
            let named = port.target_port.clone().filter(|target| matches!(target, IntOrString::String(_)));
            self.target_port = named.or(Some(IntOrString::Int(served_port(port))));
        }
        let list = service.metadata.annotations.as_ref().and_then(|all| all.get(SERVE_AT));
        for (host, own) in list.and_then(|list| serve_at(list).ok()).unwrap_or_default() {
            let host = host.trim_end_matches('.').to_ascii_lowercase();
            let host = if ["localhost", "::1", "[::1]"].contains(&&*host) { "127.0.0.1" } else { &host };
            self.addresses.insert(format!("{host}:{}", own.map_or(served_port(port), i32::from)));
        }
    }
}

fn ports(service: &Service) -> impl Iterator<Item = (Port, &ServicePort)> {
    service.spec.iter().flat_map(|spec| spec.ports.iter().flatten()).filter_map(|port| {
        let transport = if port.protocol.as_deref() == Some("UDP") { Transport::Udp } else { Transport::Tcp };
        Some((Port { number: port.port.try_into().ok()?, transport }, port))
    })
}

/// Returns the number of the target port, or else that of the port itself.
pub fn served_port(port: &ServicePort) -> i32 {
    match port.target_port {
        Some(IntOrString::Int(number)) if number > 0 => number,
        _ => port.port,
    }
}

/// Parses the value of [`SERVE_AT`] into hosts and ports. Fails with the reason.
pub fn serve_at(list: &str) -> Result<Vec<(&str, Option<u16>)>, String> {
    let entries = Vec::from_iter(list.split(',').map(str::trim));
    if entries.len() > MAX_SERVE_AT {
        return Err(format!("it has more than {MAX_SERVE_AT} entries"));
    }
    if entries.iter().any(|entry| entry.contains(['/', '@', ' '])) {
        return Err("an entry has a scheme, a user name, a path or a space".into());
    }
    entries.into_iter().map(authority::parse).collect()
}
