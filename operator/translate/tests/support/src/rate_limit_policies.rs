//! Generated RateLimitPolicies.

use proptest::prelude::*;
use proptest::sample::select;
use serde_json::{Value, json};

use crate::traffic_policies::target;

/// A policy without metadata that names some of these targets, and may select others. Its first limit has one of these `maxKeys`.
pub fn policy(targets: &'static [&'static str], keys: &'static [u32]) -> impl Strategy<Value = Value> {
    let selector = select(vec![
        json!({ "kind": "HTTPRoute", "matchLabels": { "tier": "gold" } }),
        json!({ "kind": "Gateway" }),
        json!({ "kind": "ListenerSet", "matchExpressions": [{ "key": "tier", "operator": "Exists" }] }),
    ]);
    let rate = json!({ "name": "rate", "key": ["client.address"], "requests": 10, "per": "1s" });
    let service = json!({ "backendRef": { "name": "s0", "port": 80 }, "domain": "shop" });
    let specs = select(vec![
        json!({ "limits": [rate] }),
        json!({ "limits": [{ "name": "open", "concurrent": 2 }, rate], "mode": "Audit", "scope": "Replica" }),
        json!({ "limits": [rate, { "name": "wrong", "key": ["nothing"], "concurrent": 2 }] }),
        json!({ "limits": [rate], "service": service }),
    ]);
    let named = prop::collection::vec(select(targets), 0..3);
    (named, prop::option::weighted(0.4, selector), specs, select(keys)).prop_map(
        |(named, selector, mut spec, keys)| {
            spec["targetRefs"] = named.into_iter().map(target).collect();
            spec["targetSelectors"] = selector.into_iter().collect();
            spec["limits"][0]["maxKeys"] = keys.into();
            json!({ "apiVersion": "postern.dev/v1alpha1", "kind": "RateLimitPolicy", "spec": spec })
        },
    )
}
