//! Finds the ingress-nginx Service whose address is kept, and checks each port of all Services that will select Postern's pods.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::{Service, ServicePort, ServiceSpec};
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use postern_config::ObjectKey;
use postern_convert::Verdict;
use postern_translate::api::{ExistingServiceParameters, NamedPort, PortProtocol};
use postern_translate::workload::existing::{is_free_label, selects};

use super::ports::{self, Purpose};
use super::replacement::Replacement;
use super::{balancer, labels, objects};

/// Sets `existingService`, if a Service or a host port leads to the controller.
pub(super) fn keep(to: &mut Replacement<'_>) {
    let controller = to.controller;
    let all = services(to);
    let has_traffic =
        |service: &Service| ports_of(service).any(|port| matches!(purpose(to, port), Purpose::Traffic(_)));
    let public = Vec::from_iter(all.iter().copied().filter(|(_, service)| has_traffic(service)));
    let main = public.iter().min_by_key(|(key, service)| {
        let kind = service.spec.as_ref().and_then(|spec| spec.type_.as_deref());
        (to.class.publish_service.as_ref() != Some(*key), kind != Some("LoadBalancer"))
    });
    let mut selectors =
        Vec::from_iter(public.iter().filter_map(|(_, service)| service.spec.as_ref()?.selector.clone()));
    let main = &match main {
        Some((key, _)) => ObjectKey::clone(key),
        None if to.host_ports.is_empty() => {
            let what = "no Service of the input leads to its pods, so the Gateway gets a Service and an address of its own";
            return to.judge(&controller.key, "address", Verdict::Changed(what.into()));
        }
        None => {
            selectors.push(labels::transferable(controller));
            to.service = Some(for_host_ports(to));
            to.service_name()
        }
    };
    let (selector, reserved): (BTreeMap<String, String>, BTreeMap<String, String>) =
        selectors.into_iter().flatten().partition(|(label, _)| is_free_label(label));
    for label in reserved.keys() {
        let fix = format!(
            "Postern's pods cannot have the label `{label}`: remove it from the selectors of the Services"
        );
        to.judge(main, "Service selector", Verdict::Unsupported(fix));
    }
    let mut named = Vec::new();
    for (key, service) in all {
        for port in ports_of(service) {
            let verdict = convert_port(to, port, &mut named);
            to.judge(key, format!("Service port {}", port.port), verdict);
        }
        balancer::examine(to, key, service);
    }
    name_other_ports(to, &mut named);
    let gateway = to.gateway();
    to.parameters.existing_service = Some(ExistingServiceParameters {
        namespace: gateway.namespace.clone(),
        name: main.name.clone(),
        gateway: gateway.name.clone(),
        selector,
        ports: Some(named),
        initial_replicas: Some(0),
    });
}

/// Returns the Services that select the controller's pods, except for the Service that the generated values create.
fn services<'a>(of: &Replacement<'a>) -> Vec<(&'a ObjectKey, &'a Service)> {
    let (controller, own) = (of.controller, of.service_name());
    let near =
        of.found.services.iter().filter(|(key, _)| key.namespace == controller.key.namespace && **key != own);
    near.filter(|(_, service)| selects(service, &controller.labels)).collect()
}

/// Returns the controller's Services that have a port other than that of the admission webhook.
pub(super) fn lasting_services<'a>(of: &Replacement<'a>) -> impl Iterator<Item = &'a ObjectKey> {
    let is_lasting = |service: &Service| ports_of(service).any(|port| purpose(of, port) != Purpose::Webhook);
    services(of).into_iter().filter(move |(_, service)| is_lasting(service)).map(|(key, _)| key)
}

/// Returns a Service to create for an ingress-nginx that has only host ports. NetworkPolicies select the `app.kubernetes.io`
/// labels of ingress-nginx, and Postern's pods can get those only from the selector of an `existingService`.
fn for_host_ports(of: &Replacement<'_>) -> Service {
    let port = |(number, protocol): &(i32, PortProtocol)| ServicePort {
        name: Some(format!("{}-{number}", protocol.as_str().to_lowercase())),
        port: *number,
        protocol: Some(protocol.as_str().into()),
        ..ServicePort::default()
    };
    let spec = ServiceSpec {
        selector: Some(labels::transferable(of.controller)),
        ports: Some(of.host_ports.iter().map(port).collect()),
        ..ServiceSpec::default()
    };
    Service { metadata: objects::metadata(&of.service_name()), spec: Some(spec), status: None }
}

/// Adds the names of the container's ports that no Service uses, since NetworkPolicies may name them.
fn name_other_ports(to: &Replacement<'_>, named: &mut Vec<NamedPort>) {
    for port in to.controller.container.ports.iter().flatten() {
        let protocol = ports::protocol(port.protocol.as_deref());
        if let (Purpose::Traffic(own), Some(name)) =
            (ports::purpose(to, port.container_port, protocol), &port.name)
        {
            let entry = named_port(name, own, protocol);
            if named
                .iter()
                .all(|other| other.name != *name && (other.port, other.protocol) != (own, entry.protocol))
            {
                named.push(entry);
            }
        }
    }
}

fn named_port(name: &str, port: i32, protocol: PortProtocol) -> NamedPort {
    NamedPort {
        name: name.into(),
        port,
        protocol: Some(protocol).filter(|protocol| *protocol == PortProtocol::Udp),
    }
}

/// Returns the ports of a Service.
pub(super) fn ports_of(service: &Service) -> impl Iterator<Item = &ServicePort> {
    service.spec.iter().flat_map(|spec| spec.ports.iter().flatten())
}

/// Returns the port of ingress-nginx's pods that a port of a Service leads to.
fn target(to: &Replacement<'_>, port: &ServicePort) -> Option<i32> {
    let mut declared =
        to.controller.pod.containers.iter().flat_map(|container| container.ports.iter().flatten());
    match &port.target_port {
        None => Some(port.port),
        Some(IntOrString::Int(number)) => Some(*number),
        Some(IntOrString::String(name)) => {
            Some(declared.find(|other| other.name.as_ref() == Some(name))?.container_port)
        }
    }
}

fn purpose(to: &Replacement<'_>, port: &ServicePort) -> Purpose {
    let protocol = ports::protocol(port.protocol.as_deref());
    target(to, port).map_or(Purpose::Unknown, |number| ports::purpose(to, number, protocol))
}

/// Adds the port name that a Service needs in Postern's pods, and returns whether the Service's port keeps working.
fn convert_port(to: &mut Replacement<'_>, port: &ServicePort, named: &mut Vec<NamedPort>) -> Verdict {
    let name = match &port.target_port {
        Some(IntOrString::String(name)) => Some(name.as_str()),
        _ => None,
    };
    let refused = || {
        let fix = "Postern's pods would refuse these connections: put the name of the container's port into `targetPort`, \
                   and run this command again";
        Verdict::Unsupported(fix.into())
    };
    let purpose = purpose(to, port);
    let Some(own) = to.listen(purpose) else {
        return match (purpose, name) {
            (Purpose::Metrics, None | Some("metrics")) => Verdict::Kept,
            (Purpose::Metrics, Some(_)) => Verdict::Changed(
                "it does not reach Postern's pods: put the port's number into `targetPort`".into(),
            ),
            (Purpose::Webhook, Some(_)) => Verdict::Unneeded(
                "Postern's pods have no port of that name, so they get no calls of the webhook".into(),
            ),
            (_, Some(_)) if target(to, port).is_none() => {
                Verdict::Unneeded("the pods of ingress-nginx have no port of that name either".into())
            }
            (_, Some(_)) => {
                let fix = "only the pods of ingress-nginx serve it: add a listener, a route and an entry in `existingService.ports`";
                Verdict::Unsupported(fix.into())
            }
            (_, None) => refused(),
        };
    };
    let Some(name) = name else {
        return if target(to, port) == Some(own) { Verdict::Kept } else { refused() };
    };
    let entry = named_port(name, own, ports::protocol(port.protocol.as_deref()));
    match named.iter().position(|other| (other.port, other.protocol) == (own, entry.protocol)) {
        Some(index) if named[index].name != name => {
            let first = &named[index].name;
            return Verdict::Unsupported(format!(
                "a port can have only one name: put `{first}` into `targetPort`"
            ));
        }
        Some(_) => {}
        None => named.push(entry),
    }
    Verdict::Kept
}
