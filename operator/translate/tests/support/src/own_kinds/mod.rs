//! Valid and invalid examples of Postern's own policies and filters, for the tests of their schemas.

use std::collections::BTreeMap;

use serde_json::{Value, json};

/// An object with one mistake.
pub struct Mistake {
    /// The object.
    pub object: Value,
    /// The field that is blamed, such as `spec.enforce[0]`.
    pub path: String,
    /// A part of the message or of its hint.
    pub message: String,
}

/// Returns objects that together have every field.
pub fn valid() -> Vec<Value> {
    serde_saphyr::from_multiple(include_str!("valid.yaml")).expect("valid.yaml is YAML")
}

/// Returns objects that together break every rule.
pub fn refused() -> Vec<Mistake> {
    // Few enough characters, but too many bytes.
    let text = include_str!("refused.yaml").replace("@65538 bytes", &"\u{20ac}".repeat(21_846));
    let kinds: BTreeMap<String, Vec<(String, String, Value)>> =
        serde_saphyr::from_str(&text).expect("refused.yaml has cases by kind");
    let cases =
        kinds.into_iter().flat_map(|(kind, cases)| cases.into_iter().map(move |it| (kind.clone(), it)));
    let mistakes = cases.map(|(kind, (path, message, mut spec))| {
        let target = match kind.as_str() {
            "AccessPolicy" | "RateLimitPolicy" | "TrafficPolicy" => {
                Some(json!({ "group": "gateway.networking.k8s.io", "kind": "Gateway", "name": "a" }))
            }
            "BackendPolicy" => Some(json!({ "group": "", "kind": "Service", "name": "a" })),
            _ => None,
        };
        if let Some(target) = target.filter(|_| spec.get("targetRefs").is_none()) {
            spec["targetRefs"] = json!([target]);
        }
        let metadata = json!({ "name": "a", "namespace": "shop" });
        let object =
            json!({ "apiVersion": "postern.dev/v1alpha1", "kind": kind, "metadata": metadata, "spec": spec });
        Mistake { object, path, message }
    });
    mistakes.collect()
}
