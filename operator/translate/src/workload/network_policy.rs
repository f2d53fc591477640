//! The NetworkPolicy of a Gateway's data planes: all peers may connect to its listeners, and chosen peers to its metrics.

use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_config::Config;
use serde_json::{Value, json};

use super::{selector, service, typed};

/// Returns the policy for the pods of the Deployment of the same name. Kubernetes lets nodes reach their pods in any case, and with
/// that their probes.
pub(super) fn network_policy(
    metrics_from: &Value,
    metrics_ports: &[u16],
    config: &Config,
    metadata: ObjectMeta,
) -> NetworkPolicy {
    let name = metadata.name.as_deref().unwrap_or_default();
    // Each port is named, because some networks ignore `endPort` and open only the first port of a range.
    let ports = service::ports(config).into_iter();
    let ports =
        Vec::from_iter(ports.map(|it| json!({ "protocol": service::protocol(it), "port": it.number })));
    // An empty list of ports would permit all of them.
    let mut ingress = Vec::from_iter((!ports.is_empty()).then(|| json!({ "ports": ports })));
    // An empty list of peers would permit everybody.
    if metrics_from.as_array().is_some_and(|peers| !peers.is_empty()) {
        let ports =
            Vec::from_iter(metrics_ports.iter().map(|port| json!({ "protocol": "TCP", "port": port })));
        ingress.push(json!({ "from": metrics_from, "ports": ports }));
    }
    let spec = json!({
        "podSelector": { "matchLabels": selector(name) },
        "policyTypes": ["Ingress"],
        "ingress": ingress,
    });
    NetworkPolicy { metadata, spec: Some(typed(spec)) }
}
