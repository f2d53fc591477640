//! Compares the pods of a Gateway with the Services that select them because of `existingService`.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::api::core::v1::{ContainerPort, Service, ServicePort};
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use postern_api::types::ExistingServiceParameters;
use postern_config::{Config, ObjectKey, Protocol};

use crate::inputs::Inputs;
use crate::refusal::{Reason, Refusal};
use crate::workload::{Workload, service};

/// How many mismatches between the pods and an existing Service the status of a Gateway names.
const SHOWN: usize = 4;

/// Returns whether a Service of their namespace selects pods with these labels.
pub fn selects(service: &Service, labels: &BTreeMap<String, String>) -> bool {
    let selector = service.spec.as_ref().and_then(|spec| spec.selector.as_ref());
    selector
        .is_some_and(|all| !all.is_empty() && all.iter().all(|(key, value)| labels.get(key) == Some(value)))
}

/// Returns warnings about the ports of Services that select the Gateway's pods, but whose traffic would miss the pods or be
/// refused.
///
/// Fails if the pods do not run yet, and would refuse the existing Service's port 80 or 443: starting them would lose requests.
pub(crate) fn examine(
    inputs: &Inputs<'_>,
    existing: &ExistingServiceParameters,
    workload: &Workload,
    config: &Config,
) -> Result<Vec<String>, Refusal> {
    let (named, mut warnings) = (super::key(existing), Vec::new());
    let gateway = ObjectKey::new(existing.namespace.as_str(), existing.gateway.as_str());
    match super::service(inputs, existing) {
        None => warnings.push(format!("Service `{named}` of `existingService` does not exist: create it")),
        Some(service) if !selects(service, &existing.selector) => warnings.push(format!(
            "the selector of Service `{named}` differs from `existingService.selector`: copy it there"
        )),
        Some(_) => {}
    }
    let pods = Pods::new(existing, workload, config);
    let services = inputs.in_namespace::<Service>(&existing.namespace);
    for (key, service) in services.filter(|(_, service)| selects(service, &existing.selector)) {
        for port in service.spec.iter().flat_map(|spec| spec.ports.iter().flatten()) {
            let subject = format!("port {} of Service `{key}`", port.port);
            match pods.target(port) {
                Ok(target) if pods.open.contains(&target) => {}
                // HTTP/3 clients fall back to TCP, so a missing UDP port must not keep the pods from starting.
                Ok((number, protocol)) if protocol == "UDP" && is_https(config, number) => warnings.push(format!(
                    "{subject} leads to UDP port {number}, where the Gateway does not offer HTTP/3: set `dataPlane.http3` and see the \
                     status of the listener, or remove the port"
                )),
                Ok((number, _)) => {
                    let message = format!(
                        "{subject} leads to port {number}, where the Gateway has no listener, so its pods refuse those \
                         connections: add a listener, or use the name of a container port in `targetPort`"
                    );
                    if *key == named && [80, 443].contains(&port.port) && !inputs.has_workload(&gateway) {
                        return Err(Reason::InvalidParameters.because(message));
                    }
                    warnings.push(message);
                }
                Err(name) if *key == named => warnings.push(format!(
                    "{subject} does not reach the Gateway's pods: add its `targetPort` `{name}` to `existingService.ports`"
                )),
                // Kubernetes sends no traffic to pods that lack the named `targetPort`. For another Service that is intended: the
                // traffic of an admission webhook, for example, stays with the old proxy's pods.
                Err(_) => {}
            }
        }
    }
    if let Some(service) = super::service(inputs, existing) {
        let problems = config
            .http3_offers()
            .ports()
            .into_iter()
            .filter_map(|port| pods.http3_problem(service, config, port));
        warnings.extend(problems.map(|problem| format!("Service `{named}` {problem}")));
    }
    warnings.truncate(SHOWN);
    Ok(warnings)
}

fn is_https(config: &Config, port: i32) -> bool {
    config.listeners.values().any(|listener| {
        i32::from(listener.port.number) == port && matches!(listener.protocol, Protocol::Https { .. })
    })
}

/// The ports of the pods of a Gateway.
struct Pods<'w> {
    declared: Vec<&'w ContainerPort>,
    /// The ports that accept traffic, each with its protocol.
    open: BTreeSet<(i32, String)>,
}

impl<'w> Pods<'w> {
    fn new(existing: &ExistingServiceParameters, workload: &'w Workload, config: &Config) -> Self {
        let pods = workload.deployment.spec.iter().flat_map(|spec| &spec.template.spec);
        let containers = pods.flat_map(|pod| &pod.containers);
        let declared = Vec::from_iter(containers.flat_map(|container| container.ports.iter().flatten()));
        let mut open: BTreeSet<(i32, String)> = service::ports(config)
            .into_iter()
            .map(|port| (port.number.into(), service::protocol(port).as_str().into()))
            .collect();
        let named = existing.ports();
        let for_metrics =
            declared.iter().filter(|port| named.iter().all(|other| other.port != port.container_port));
        open.extend(for_metrics.map(|port| (port.container_port, "TCP".to_owned())));
        Self { declared, open }
    }

    /// Returns why clients that reach a listener port through a Service over TCP cannot reach its HTTP/3.
    fn http3_problem(&self, service: &Service, config: &Config, port: u16) -> Option<String> {
        let leading_there = |protocol: &str| {
            let wanted = Ok((i32::from(port), protocol.to_owned()));
            let entries = service.spec.iter().flat_map(|spec| spec.ports.iter().flatten());
            Vec::from_iter(entries.filter(|entry| self.target(entry) == wanted).map(|entry| entry.port))
        };
        let is_advertised = config.http3.values().any(|http3| http3.advertised_port.is_some());
        match leading_there("UDP").as_slice() {
            _ if leading_there("TCP").is_empty() => None,
            [] => Some(format!(
                "does not forward HTTP/3: add a port with `protocol: UDP` and `targetPort: {port}`"
            )),
            outer if is_advertised || outer.contains(&i32::from(port)) => None,
            [outer, ..] => Some(format!(
                "has HTTP/3 on port {outer}, but clients are sent to port {port}: set `dataPlane.http3.advertisedPort`"
            )),
        }
    }

    /// Returns where a port of a Service leads. Fails with its `targetPort` if the pods have no port of that name.
    fn target(&self, port: &ServicePort) -> Result<(i32, String), String> {
        let protocol = port.protocol.as_deref().unwrap_or("TCP");
        let number = match &port.target_port {
            None => port.port,
            Some(IntOrString::Int(number)) => *number,
            Some(IntOrString::String(name)) => {
                let found = self.declared.iter().find(|declared| {
                    declared.name.as_ref() == Some(name)
                        && declared.protocol.as_deref().unwrap_or("TCP") == protocol
                });
                found.ok_or_else(|| name.clone())?.container_port
            }
        };
        Ok((number, protocol.into()))
    }
}
