//! Who may connect to the data planes of a Gateway: everybody to its listeners, and chosen peers to its metrics.

use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use serde_json::{Value, json};

use super::{selector, typed};

/// Returns the policy for the pods of the Deployment of the same name. Kubernetes lets nodes reach their pods in any case, and with
/// that their probes.
pub(super) fn network_policy(metrics_from: &Value, admin_port: u16, metadata: ObjectMeta) -> NetworkPolicy {
    let name = metadata.name.as_deref().unwrap_or_default();
    let range =
        |protocol: &str, from: u16, to: u16| json!({ "protocol": protocol, "port": from, "endPort": to });
    // A policy can only permit. The ports of listeners may be any but that one.
    let below = (admin_port > 1).then(|| range("TCP", 1, admin_port - 1));
    let above = admin_port.checked_add(1).map(|next| range("TCP", next, u16::MAX));
    let listeners = Vec::from_iter(below.into_iter().chain(above).chain([range("UDP", 1, u16::MAX)]));
    let mut ingress = vec![json!({ "ports": listeners })];
    // An empty list of peers would permit everybody.
    if metrics_from.as_array().is_some_and(|peers| !peers.is_empty()) {
        ingress.push(json!({ "from": metrics_from, "ports": [{ "protocol": "TCP", "port": admin_port }] }));
    }
    let spec = json!({
        "podSelector": { "matchLabels": selector(name) },
        "policyTypes": ["Ingress"],
        "ingress": ingress,
    });
    NetworkPolicy { metadata, spec: Some(typed(spec)) }
}
