//! The DaemonSet that runs a Gateway on every node, with a host port for each port of its listeners.

use std::collections::BTreeSet;

use postern_api::types::GatewayAddress;
use postern_config::{Config, Port};
use serde_json::{Value, json};

use super::address_services::has_default;
use super::addresses::Wanted;
use super::{Workload, service, typed};
use crate::snapshot::ServiceType;

/// Returns a workload with a DaemonSet in place of its Deployment. `requests` are the Gateway's `spec.addresses`. Behind an
/// existing Service, `only` has the ports that are opened on the nodes.
pub(super) fn on_nodes(
    workload: Workload,
    requests: &[GatewayAddress],
    config: &Config,
    only: Option<&[i32]>,
) -> Workload {
    let mut from = json!(workload.deployment.spec);
    let mut template = from["template"].take();
    if let Some(pod) = template["spec"].as_object_mut() {
        pod.remove("topologySpreadConstraints");
    }
    // A Gateway that asks for addresses of the cluster alone stays private.
    let mut ports = if has_default(requests) { service::ports(config) } else { BTreeSet::new() };
    ports.retain(|port| only.is_none_or(|only| only.contains(&port.number.into())));
    if let Some(declared) = template["spec"]["containers"][0]["ports"].as_array_mut() {
        ports.into_iter().for_each(|port| add_host_port(declared, port));
    }
    let pace = if only == Some(&[]) && from["strategy"]["rollingUpdate"]["maxUnavailable"] == 0 {
        from["strategy"]["rollingUpdate"].take()
    } else {
        // A second pod on a node could not get the ports, so the old one has to go first.
        json!({ "maxSurge": 0, "maxUnavailable": max_unavailable(&from["strategy"]) })
    };
    let spec = json!({
        "selector": from["selector"],
        "minReadySeconds": from["minReadySeconds"],
        "updateStrategy": { "type": "RollingUpdate", "rollingUpdate": pace },
        "template": template,
    });
    let daemon_set = typed(json!({ "metadata": workload.deployment.metadata, "spec": spec }));
    // An autoscaler and a disruption budget need an object that can be scaled, and a node drain skips the pods of DaemonSets.
    Workload {
        daemon_set: Some(daemon_set),
        autoscaler: None,
        disruption_budget: None,
        default_budget: None,
        ..workload
    }
}

/// Opens a port on the node. A port that an existing Service needs is declared already, and keeps its name.
fn add_host_port(declared: &mut Vec<Value>, port @ Port { number, transport }: Port) {
    let protocol = json!(service::protocol(port));
    match declared.iter_mut().find(|entry| entry["containerPort"] == number && entry["protocol"] == protocol)
    {
        Some(entry) => entry["hostPort"] = number.into(),
        None => {
            let name = format!("{}-{number}", transport.as_str());
            declared.push(
                json!({ "name": name, "containerPort": number, "hostPort": number, "protocol": protocol }),
            );
        }
    }
}

/// Returns on how many nodes pods are replaced at a time, given the strategy of a Deployment.
fn max_unavailable(strategy: &Value) -> Value {
    match &strategy["rollingUpdate"]["maxUnavailable"] {
        _ if strategy["type"] == "Recreate" => "100%".into(),
        wanted if wanted.is_null() || *wanted == 0 || *wanted == "0%" => 1.into(),
        wanted => wanted.clone(),
    }
}

/// Returns the Gateway's `spec.addresses` as its Services have to satisfy them. If the pods use host ports (`on_nodes`) and there
/// is no load balancer, a specific requested address is that of a node, so its value is removed.
pub(super) fn requests_to_services(
    requests: &[GatewayAddress],
    on_nodes: bool,
    kind: ServiceType,
) -> Vec<GatewayAddress> {
    let mut requests = requests.to_vec();
    if on_nodes && kind != ServiceType::LoadBalancer {
        requests.iter_mut().filter(|it| Wanted::new(it).is_default()).for_each(|it| it.value = None);
    }
    requests
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pods_of_at_least_one_node_are_replaced_at_a_time() {
        let rolling =
            |wanted: Value| max_unavailable(&json!({ "rollingUpdate": { "maxUnavailable": wanted } }));
        assert_eq!([rolling(0.into()), rolling("0%".into()), rolling(Value::Null)], [1, 1, 1]);
        assert_eq!([rolling(3.into()), rolling("10%".into())], [json!(3), json!("10%")]);
        assert_eq!(max_unavailable(&json!({ "type": "Recreate" })), "100%");
    }
}
