//! Gives Services the endpoints that `--backend` and the annotation `postern.dev/serve-at` name.

mod names;

use std::net::SocketAddr;

use k8s_openapi::api::core::v1::Service;
use postern_config::{BackendKind, ObjectKey, destination};
pub use postern_explain::describe::destination::SERVE_AT;
use postern_explain::describe::destination::{serve_at, served_port};
use postern_output::notice::Notice;
use postern_translate::kinds::{Kind, ObjectSet};

use self::names::Names;
use super::endpoints::{BackendOverride, ServiceEndpoints};
use super::poller::Trigger;

/// The endpoints that `--backend` and the annotation `postern.dev/serve-at` give, instead of EndpointSlices.
pub struct Backends {
    overrides: Vec<BackendOverride>,
    names: Names,
    /// The addresses that the `--backend` arguments resolved to at the last reload. They get cleartext even if a policy asks for
    /// TLS.
    pub cleartext: Vec<SocketAddr>,
}

/// A port of a Service with the annotation `postern.dev/serve-at`.
struct Annotated {
    service: ObjectKey,
    port: u16,
    /// The hosts and ports that get the requests for this port.
    targets: Vec<(String, u16)>,
}

impl Backends {
    /// Takes the `--backend` arguments. `trigger` asks for a reload when a hostname resolves to other addresses.
    pub fn new(overrides: Vec<BackendOverride>, trigger: Trigger) -> Self {
        Self { overrides, names: Names::new(trigger), cleartext: Vec::new() }
    }

    /// Replaces the endpoints in the objects, and returns messages about those that get no requests.
    pub async fn add_to(&mut self, objects: &mut ObjectSet) -> Vec<Notice> {
        let mut lines = slices_with_names(objects);
        let annotated = annotated(objects, &mut lines);
        let hosts = annotated.iter().flat_map(|port| &port.targets).map(|(host, _)| host.as_str());
        let hosts = hosts.chain(self.overrides.iter().map(|backend| backend.host.as_str())).collect();
        lines.extend(self.names.follow(hosts).await);
        let mut slices = postern_input::slices::by_service(objects);
        for Annotated { service, port, targets } in annotated {
            let mut addresses = Vec::new();
            for (host, port) in &targets {
                let mut found = self.names.addresses(host, *port);
                lines.extend(remove_forbidden(host, &mut found));
                addresses.extend(found);
            }
            ServiceEndpoints { kind: BackendKind::Service, service, port: Some(port), h2c: false, addresses }
                .replace_slices(objects, &mut slices);
        }
        self.cleartext.clear();
        let mut all = Vec::new();
        for backend in &self.overrides {
            backend.at(self.names.addresses(&backend.host, backend.host_port)).add_to(&mut all);
        }
        for endpoints in all {
            self.cleartext.extend(&endpoints.addresses);
            if !endpoints.apply_to(objects, &mut slices) {
                lines.push(unused(&endpoints, objects));
            }
        }
        lines
    }
}

/// Removes the link-local and other special addresses that a name resolves to, and returns a warning: the owner of a DNS name
/// must not reach a cloud's metadata service. A literal IP address is trusted, as in an EndpointSlice.
fn remove_forbidden(host: &str, addresses: &mut Vec<SocketAddr>) -> Option<Notice> {
    let is_allowed =
        |address: &SocketAddr| names::literal(host).is_some() || destination::is_allowed(address.ip(), true);
    let forbidden = addresses.iter().find(|address| !is_allowed(address))?.ip();
    addresses.retain(is_allowed);
    let fact = format!(
        "the backend `{host}` gets no requests at {forbidden}, which is a link-local, metadata or other special address"
    );
    Some(Notice::warning(fact).hint(format!("if it is right, write the address itself in {SERVE_AT}")))
}

fn unused(ServiceEndpoints { kind, service, port, .. }: &ServiceEndpoints, objects: &ObjectSet) -> Notice {
    let port = port.map(|port| format!(":{port}")).unwrap_or_default();
    let why = match objects.invalid.get(&(Kind::from(*kind), service.clone())) {
        Some(invalid) => format!("the {kind} is invalid: {invalid}"),
        None => format!("no such {kind} or port in the files"),
    };
    Notice::warning(format!("--backend {service}{port}: {why}"))
}

/// The hosts and ports of the annotation [`SERVE_AT`], or why it is invalid.
type Addresses<'s> = Result<Vec<(&'s str, Option<u16>)>, String>;

/// Parses the annotation `postern.dev/serve-at` of a Service, if it has one.
pub(super) fn served_at(service: &Service) -> Option<Addresses<'_>> {
    let list = service.metadata.annotations.as_ref()?.get(SERVE_AT)?;
    Some(serve_at(list).map_err(|why| format!("the annotation {SERVE_AT} is invalid: {why}")))
}

/// Returns the ports of the Services with `postern.dev/serve-at`. An invalid annotation is reported, and gives no endpoints.
fn annotated(objects: &ObjectSet, lines: &mut Vec<Notice>) -> Vec<Annotated> {
    let mut found = Vec::new();
    for (key, service) in &objects.services {
        let Some(entries) = served_at(service) else { continue };
        let entries = entries.unwrap_or_else(|why| {
            lines.push(
                Notice::error(format!("Service {key} has no endpoints: {why}"))
                    .hint("list HOST or HOST:PORT with commas between them, as in 127.0.0.1:3000"),
            );
            Vec::new()
        });
        for port in service.spec.iter().flat_map(|spec| spec.ports.iter().flatten()) {
            let (Ok(port), Ok(target)) = (u16::try_from(port.port), u16::try_from(served_port(port))) else {
                continue;
            };
            let targets =
                entries.iter().map(|(host, own)| (String::from(*host), own.unwrap_or(target))).collect();
            found.push(Annotated { service: key.clone(), port, targets });
        }
    }
    found
}

fn slices_with_names(objects: &ObjectSet) -> Vec<Notice> {
    let ignored = objects.endpoint_slices.iter().filter(|(_, slice)| slice.address_type == "FQDN");
    let warnings = ignored.map(|(key, _)| {
        Notice::warning(format!("EndpointSlice {key} is ignored, because its addressType is FQDN"))
            .hint(format!("list the names in the annotation {SERVE_AT} of its Service"))
    });
    warnings.collect()
}
