//! Generated policies for a GatewayClass, with the objects that decide which Gateways they cover.

use proptest::prelude::*;
use proptest::sample::select;
use serde_json::{Value, json};

const GROUP: &str = "gateway.networking.k8s.io";

/// A class of ours, which mostly has parameters in one of the `namespaces`, and its policies, which are mostly there too. The
/// namespaces have labels, and the other one may have a grant for the Secret of the policies.
pub fn platform(class: &'static str, namespaces: [&'static str; 2]) -> BoxedStrategy<Vec<Value>> {
    let policies = prop::collection::vec((settings(), team(), prop::bool::weighted(0.85)), 1..5);
    let parameters = select(vec![
        json!({}),
        json!({ "tls": { "minVersion": "1.3" }, "locked": ["tls"] }),
        json!({ "service": { "externalTrafficPolicy": "Cluster" } }),
    ]);
    let choices = (0..2_usize, prop::bool::weighted(0.8), any::<bool>());
    let all = (choices, parameters, [team(), team()], policies);
    let all = all.prop_map(move |((place, has_parameters, is_granted), parameters, teams, policies)| {
        let (home, other) = (namespaces[place], namespaces[1 - place]);
        let mut spec = json!({ "controllerName": "postern.dev/gateway-controller" });
        if has_parameters {
            spec["parametersRef"] = json!({ "group": "postern.dev", "kind": "PosternParameters", "name": "defaults",
                "namespace": home });
        }
        let mut objects = vec![
            json!({ "apiVersion": format!("{GROUP}/v1"), "kind": "GatewayClass", "metadata": { "name": class, "generation": 1 },
                "spec": spec }),
            own("PosternParameters", home, "defaults", &parameters),
            json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "keys", "namespace": home },
                "stringData": { "staff": "a-key-of-the-company-with-32-bytes-or-more" } }),
        ];
        if is_granted {
            let spec = json!({ "from": [{ "group": GROUP, "kind": "Gateway", "namespace": other }],
                "to": [{ "group": "", "kind": "Secret", "name": "keys" }] });
            objects.push(json!({ "apiVersion": format!("{GROUP}/v1"), "kind": "ReferenceGrant",
                "metadata": { "name": "keys", "namespace": home }, "spec": spec }));
        }
        objects.extend(namespaces.into_iter().zip(teams).filter_map(|(name, team)| {
            let metadata = json!({ "name": name, "labels": { "team": team? } });
            Some(json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": metadata }))
        }));
        for (number, ((kind, mut spec), exempt, is_at_home)) in policies.into_iter().enumerate() {
            spec["targetRefs"] = json!([{ "group": GROUP, "kind": "GatewayClass", "name": class }]);
            if let Some(team) = exempt {
                spec["targetRefs"][0]["exemptNamespaces"] = json!({ "matchLabels": { "team": team } });
            }
            objects.push(own(kind, if is_at_home { home } else { other }, &format!("c{number}"), &spec));
        }
        objects
    });
    all.boxed()
}

/// The value of the label `team`, if there is one.
fn team() -> impl Strategy<Value = Option<&'static str>> {
    select(vec![None, Some("red"), Some("blue")])
}

/// The kind of a policy, and its spec without targets.
fn settings() -> impl Strategy<Value = (&'static str, Value)> {
    let keys = json!({ "anyOf": [{ "apiKey": { "secretRefs": [{ "name": "keys" }] } }] });
    let service = json!({ "name": "s0", "port": 80 });
    let rate =
        json!({ "name": "rate", "key": ["client.address"], "requests": 10, "per": "1s", "maxKeys": 64 });
    select(vec![
        ("AccessPolicy", json!({ "addresses": { "allow": ["192.0.2.0/24"] } })),
        ("AccessPolicy", json!({ "csrf": {}, "mode": "Audit" })),
        ("AccessPolicy", json!({ "authentication": keys })),
        ("AccessPolicy", json!({ "authentication": keys, "addresses": { "deny": ["192.0.2.1"] } })),
        ("AccessPolicy", json!({ "external": { "backendRef": service, "grpc": {} } })),
        ("RateLimitPolicy", json!({ "limits": [rate] })),
        ("RateLimitPolicy", json!({ "limits": [rate], "mode": "Audit" })),
        (
            "TrafficPolicy",
            json!({ "retry": { "attempts": 3 }, "requestBody": { "max": "3Mi" }, "enforce": ["requestBody"] }),
        ),
        ("TrafficPolicy", json!({ "errorResponses": [{ "statuses": [502], "backendRef": service }] })),
    ])
}

fn own(kind: &str, namespace: &str, name: &str, spec: &Value) -> Value {
    let metadata = json!({ "name": name, "namespace": namespace, "generation": 1 });
    json!({ "apiVersion": "postern.dev/v1alpha1", "kind": kind, "metadata": metadata, "spec": spec })
}
