//! Generated TrafficPolicies.

use proptest::prelude::*;
use proptest::sample::select;
use serde_json::{Value, json};

/// The targets of the graphs, each as `KIND/NAME` or `KIND/NAME/SECTION`.
pub(crate) const OF_GRAPHS: &[&str] = &[
    "Gateway/w0",
    "Gateway/w1",
    "Gateway/w0/l0",
    "ListenerSet/l0",
    "ListenerSet/l1/l1",
    "HTTPRoute/r0",
    "GRPCRoute/r1",
    "TCPRoute/r0",
];

/// A policy without metadata that names some of these targets, and may select others by the label `tier`.
pub fn policy(targets: &'static [&'static str]) -> impl Strategy<Value = Value> {
    let selector = select(vec![
        json!({ "kind": "HTTPRoute" }),
        json!({ "kind": "HTTPRoute", "matchLabels": { "tier": "gold" } }),
        json!({ "kind": "Gateway", "matchExpressions": [{ "key": "tier", "operator": "NotIn", "values": ["gold"] }] }),
        json!({ "kind": "ListenerSet", "matchExpressions": [{ "key": "tier", "operator": "Exists" }] }),
    ]);
    let page = json!({ "contentType": "text/html", "configMapRef": { "name": "pages", "key": "sorry" } });
    let settings = select(vec![
        json!({ "retry": { "attempts": 2 }, "requestBody": { "max": "1Mi" } }),
        json!({ "modelRouting": { "paths": ["/one"] }, "retry": { "attempts": 1 } }),
        json!({ "retry": { "attempts": 0 }, "compression": {} }),
        json!({ "retry": { "codes": [503] }, "enforce": ["retry"] }),
        json!({ "requestBody": { "max": "2Mi" }, "timeouts": { "request": "soon" } }),
        json!({ "errorResponses": [{ "statuses": [503], "bodies": [page] }] }),
        json!({ "errorResponses": [{ "statuses": ["500-599"], "backendRef": { "name": "s0", "port": 80 } }] }),
    ]);
    let named = prop::collection::vec(select(targets), 0..3);
    (named, prop::option::weighted(0.4, selector), settings).prop_map(|(named, selector, mut spec)| {
        spec["targetRefs"] = named.into_iter().map(target).collect();
        spec["targetSelectors"] = selector.into_iter().collect();
        json!({ "apiVersion": "postern.dev/v1alpha1", "kind": "TrafficPolicy", "spec": spec })
    })
}

/// Returns the `targetRef` for `KIND/NAME` or `KIND/NAME/SECTION`.
pub fn target(path: &str) -> Value {
    let mut parts = path.split('/');
    json!({ "group": "gateway.networking.k8s.io", "kind": parts.next(), "name": parts.next(), "sectionName": parts.next() })
}
