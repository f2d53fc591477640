//! What Kubernetes and cloud providers report about pods that cannot be created, and about load balancers that refuse ports.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::Service;

use crate::watch::ManagedObject;

/// The longest failure message that is copied into a status, in bytes. Each listener repeats it in its status.
const MAX_MESSAGE: usize = 1024;
/// The reason of a load balancer that cannot have TCP and UDP ports together.
const MIXED_PROTOCOLS: &str = "LoadBalancerMixedProtocolNotSupported";

/// Returns why a Deployment cannot create pods, such as a ResourceQuota or an admission policy.
pub fn of_pods(deployment: &ManagedObject) -> Option<String> {
    let mut conditions = deployment.data["status"]["conditions"].as_array()?.iter();
    let failure = conditions.find(|it| it["type"] == "ReplicaFailure" && it["status"] == "True")?;
    // Ignore the reason FailedDelete, which keeps no pod from serving.
    let message = failure["message"].as_str().filter(|_| failure["reason"] != "FailedDelete")?;
    Some(shortened(message))
}

/// Returns why the load balancer of a Service does not serve all of its ports.
pub fn of_load_balancer(service: &Service) -> Option<String> {
    let spec = service.spec.as_ref().filter(|spec| spec.type_.as_deref() == Some("LoadBalancer"))?;
    let status = service.status.as_ref()?;
    let ports = spec.ports.iter().flatten().map(|it| (it.port, it.protocol.as_deref().unwrap_or("TCP")));
    let ports = BTreeSet::from_iter(ports);
    let is_mixed = BTreeSet::from_iter(ports.iter().map(|(_, protocol)| protocol)).len() > 1;
    // Google's cloud provider never removes its condition about mixed protocols, so ignore it once the ports no longer mix them.
    let conditions = status.conditions.iter().flatten().filter(|it| {
        it.type_ == "LoadBalancerPortsError"
            && it.status == "True"
            && (is_mixed || it.reason != MIXED_PROTOCOLS)
    });
    let of_service =
        conditions.map(|it| if it.message.is_empty() { &it.reason } else { &it.message }).cloned();
    let ingress = status.load_balancer.iter().flat_map(|balancer| balancer.ingress.iter().flatten());
    let of_ports = ingress.flat_map(|it| it.ports.iter().flatten()).filter_map(|it| {
        let is_current = ports.contains(&(it.port, it.protocol.as_str()));
        let error = it.error.as_deref().filter(|error| is_current && !error.is_empty())?;
        (is_mixed || error != MIXED_PROTOCOLS).then(|| format!("port {}/{}: {error}", it.port, it.protocol))
    });
    // Each address of the load balancer repeats the errors of the ports.
    let all = Vec::from_iter(of_service.chain(BTreeSet::from_iter(of_ports)));
    (!all.is_empty()).then(|| shortened(&all.join("; ")))
}

fn shortened(message: &str) -> String {
    message[..message.floor_char_boundary(MAX_MESSAGE)].into()
}
