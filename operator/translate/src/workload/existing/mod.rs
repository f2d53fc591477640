//! Puts the pods of a Gateway behind a Service of another proxy, by giving them the labels and the port names that it asks for.

mod fit;

use std::collections::BTreeMap;

use k8s_openapi::api::apps::v1::DeploymentSpec;
use k8s_openapi::api::core::v1::{ContainerPort, PodSpec, Service};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;
use postern_api::types::{ExistingServiceParameters, GatewayStatusAddress, NamedPort, PosternParametersSpec};
use postern_config::ObjectKey;

pub(crate) use self::fit::examine;
pub use self::fit::selects;
use super::{
    GATEWAY_LABEL, INITIAL_REPLICAS_ANNOTATION, MANAGED_BY, Workload, address_services, label, selector,
};
use crate::inputs::Inputs;
pub use crate::parameters::service::is_free_label;

/// Returns the existing Service of a Gateway with these parameters, if it has one.
pub(crate) fn of_gateway<'p>(
    parameters: &'p PosternParametersSpec,
    gateway: &ObjectKey,
) -> Option<&'p ExistingServiceParameters> {
    let existing = parameters.existing_service.as_ref()?;
    (existing.namespace == gateway.namespace && existing.gateway == gateway.name).then_some(existing)
}

/// Returns the host ports of a Gateway that is behind an `existingService`: only those that `daemonSet.ports` lists. Opening the
/// other listener ports on the nodes would let clients go around the Service's load balancer.
pub(crate) fn host_ports(parameters: &PosternParametersSpec) -> &[i32] {
    parameters.daemon_set.as_ref().and_then(|on_nodes| on_nodes.ports.as_deref()).unwrap_or_default()
}

fn key(existing: &ExistingServiceParameters) -> ObjectKey {
    ObjectKey::new(existing.namespace.as_str(), existing.name.as_str())
}

/// Returns the Service that `existingService` names with its status, unless it is missing.
pub(crate) fn service<'a>(inputs: &Inputs<'a>, existing: &ExistingServiceParameters) -> Option<&'a Service> {
    inputs.service_with_status(&key(existing))
}

/// Returns the addresses of the Service that `existingService` names.
pub(crate) fn addresses(
    inputs: &Inputs<'_>,
    existing: &ExistingServiceParameters,
) -> Vec<GatewayStatusAddress> {
    service(inputs, existing).map(|service| address_services::of_service(service).0).unwrap_or_default()
}

/// Changes a workload so that the existing Service, that of another proxy, selects its pods.
///
/// The labels of that Service's selector overwrite the pod labels by which our own objects, such as the Deployment, usually
/// select the pods. Our objects therefore select by the labels for the Gateway's name and for `managed-by`, which the other
/// proxy's pods lack.
pub(super) fn join(workload: &mut Workload, existing: &ExistingServiceParameters) {
    let usual = Some(selector(workload.deployment.metadata.name.as_deref().unwrap_or_default()));
    let own = BTreeMap::from([
        (GATEWAY_LABEL.to_owned(), label(&existing.gateway)),
        (MANAGED_BY.0.to_owned(), MANAGED_BY.1.to_owned()),
    ]);
    if let Some(count) = existing.initial_replicas.filter(|_| workload.autoscaler.is_none()) {
        let annotations = workload.deployment.metadata.annotations.get_or_insert_default();
        annotations.insert(INITIAL_REPLICAS_ANNOTATION.into(), count.to_string());
    }
    let mut selectors: Vec<&mut LabelSelector> = Vec::new();
    if let Some(DeploymentSpec { selector, template, .. }) = &mut workload.deployment.spec {
        template
            .metadata
            .get_or_insert_default()
            .labels
            .get_or_insert_default()
            .extend(existing.selector.clone());
        let pod = template.spec.get_or_insert_default();
        for container in &mut pod.containers {
            container.ports.get_or_insert_default().extend(existing.ports().into_iter().map(container_port));
        }
        selectors.extend(placement_selectors(pod).chain([selector]));
    }
    let budgets = workload.disruption_budget.iter_mut().chain(&mut workload.default_budget);
    selectors.extend(budgets.filter_map(|budget| budget.spec.as_mut()?.selector.as_mut()));
    if let Some(policy) = workload.network_policy.as_mut().and_then(|policy| policy.spec.as_mut()) {
        selectors.extend(policy.pod_selector.as_mut());
    }
    let services = workload.service.iter_mut().chain(workload.other_services.values_mut().flatten());
    let of_services = services.filter_map(|service| Some(&mut service.spec.as_mut()?.selector));
    for labels in selectors.into_iter().map(|selector| &mut selector.match_labels).chain(of_services) {
        if *labels == usual {
            *labels = Some(own.clone());
        }
    }
}

fn container_port(NamedPort { name, port, protocol }: NamedPort) -> ContainerPort {
    ContainerPort {
        name: Some(name),
        container_port: port,
        protocol: Some(protocol.unwrap_or_default().as_str().into()),
        ..ContainerPort::default()
    }
}

/// Returns the selectors by which pods are spread over nodes and zones.
fn placement_selectors(pod: &mut PodSpec) -> impl Iterator<Item = &mut LabelSelector> {
    let spread = pod.topology_spread_constraints.iter_mut().flatten();
    let apart = pod.affinity.iter_mut().flat_map(|affinity| &mut affinity.pod_anti_affinity);
    let terms = apart
        .flat_map(|rules| rules.preferred_during_scheduling_ignored_during_execution.iter_mut().flatten());
    let of_terms = terms.flat_map(|term| &mut term.pod_affinity_term.label_selector);
    spread.flat_map(|constraint| &mut constraint.label_selector).chain(of_terms)
}
