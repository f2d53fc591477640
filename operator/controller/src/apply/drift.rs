//! Detects drift: fields that we set, and that have another value in the cluster. The API server adds defaults and normalizes
//! values, and others add fields of their own; neither is drift. An entry that somebody adds to one of our atomic lists or
//! mappings is drift, since such a value has one owner.

use postern_translate::api::billionths;
use serde_json::Value;

use crate::watch::ManagedObject;

/// The names of the fields that Kubernetes treats as one value, which an apply replaces as a whole. `ipFamilies` is left out: the
/// API server appends the second family to it.
const ATOMIC: [&str; 22] = [
    "add",
    "args",
    "command",
    "drop",
    "egress",
    "externalIPs",
    "ingress",
    "items",
    "labelSelector",
    "loadBalancerSourceRanges",
    "matchLabelKeys",
    "metrics",
    "nodeSelector",
    "podSelector",
    "policyTypes",
    "preferredDuringSchedulingIgnoredDuringExecution",
    "readinessGates",
    "requiredDuringSchedulingIgnoredDuringExecution",
    "selector",
    "sources",
    "sysctls",
    "tolerations",
];

/// A field that is not as desired.
#[derive(Clone, Debug, PartialEq)]
pub struct Drift {
    /// The path of the field: `spec.template.spec.containers[0].image`.
    pub field: String,
    /// The value in the cluster; null if it is missing. For an entry of a list, the whole list.
    pub present: Value,
}

/// Returns the desired fields that an object does not have, the hash annotation included.
pub fn drift(present: &ManagedObject, desired: &Value) -> Vec<Drift> {
    let mut drift = Vec::new();
    let present = present.to_json();
    for (field, value) in desired.as_object().into_iter().flatten() {
        if !["apiVersion", "kind"].contains(&field.as_str()) {
            compare(present.get(field), value, field, &mut drift);
        }
    }
    drift
}

fn compare(present: Option<&Value>, desired: &Value, field: &str, drift: &mut Vec<Drift>) {
    match (present, desired) {
        // The API server drops empty mappings and lists.
        (None, Value::Object(desired)) if desired.is_empty() => {}
        (None, Value::Array(desired)) if desired.is_empty() => {}
        (Some(Value::Object(present)), Value::Object(desired)) => {
            for (name, value) in desired {
                let (present, field) = (present.get(name), format!("{field}.{name}"));
                if !ATOMIC.contains(&name.as_str()) {
                    compare(present, value, &field, drift);
                } else if !is_equal(present, value, &field) {
                    drift.push(Drift { field, present: present.cloned().unwrap_or_default() });
                }
            }
        }
        (Some(Value::Array(present)), Value::Array(desired)) => {
            for (index, value) in desired.iter().enumerate() {
                compare_entry(present, value, &format!("{field}[{index}]"), drift);
            }
        }
        (Some(present), desired) if present == desired || is_same_quantity(field, present, desired) => {}
        (present, _) => {
            drift.push(Drift { field: field.into(), present: present.cloned().unwrap_or_default() });
        }
    }
}

/// Returns whether a value is the desired one with nothing added, apart from what the API server normalizes.
fn is_equal(present: Option<&Value>, desired: &Value, field: &str) -> bool {
    match (present, desired) {
        (None, Value::Object(desired)) => desired.is_empty(),
        (None, Value::Array(desired)) => desired.is_empty(),
        (None, desired) => desired.is_null(),
        (Some(Value::Object(present)), Value::Object(desired)) => {
            present.iter().all(|(name, value)| value.is_null() || desired.contains_key(name))
                && desired
                    .iter()
                    .all(|(name, it)| is_equal(present.get(name), it, &format!("{field}.{name}")))
        }
        (Some(Value::Array(present)), Value::Array(desired)) => {
            present.len() == desired.len()
                && present
                    .iter()
                    .zip(desired)
                    .all(|(present, desired)| is_equal(Some(present), desired, field))
        }
        (Some(present), desired) => present == desired || is_same_quantity(field, present, desired),
    }
}

/// Compares an entry of a list with the one of the same name; entries without names may be anywhere in the list.
fn compare_entry(present: &[Value], desired: &Value, field: &str, drift: &mut Vec<Drift>) {
    let name = |entry: &Value| entry.as_object().and_then(|entry| entry.get("name")).cloned();
    let wanted = name(desired);
    match present.iter().find(|entry| wanted.is_some() && name(entry) == wanted) {
        Some(same) => compare(Some(same), desired, field, drift),
        None => {
            let differs = |entry: &Value| {
                let mut drift = Vec::new();
                compare(Some(entry), desired, field, &mut drift);
                !drift.is_empty()
            };
            if present.iter().all(differs) {
                drift.push(Drift { field: field.into(), present: Value::Array(present.to_vec()) });
            }
        }
    }
}

/// Compares amounts of resources: `1Gi` is `1024Mi`, and `0.5` is `500m`.
fn is_same_quantity(field: &str, present: &Value, desired: &Value) -> bool {
    let amount = |value: &Value| value.as_str().and_then(billionths);
    let is_quantity = [".requests.", ".limits.", ".averageValue"].iter().any(|part| field.contains(part));
    is_quantity && amount(present).is_some_and(|present| Some(present) == amount(desired))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// Returns the paths of the desired fields that have another value in `present`.
    fn fields(present: &Value, desired: &Value) -> Vec<String> {
        let mut drift = Vec::new();
        compare(Some(present), desired, "spec", &mut drift);
        drift.into_iter().map(|drift| drift.field).collect()
    }

    #[test]
    fn drift_ignores_fields_that_others_add_and_names_those_that_they_change() {
        let desired = json!({ "a": [{ "name": "x", "port": 80 }], "b": { "c": "d" }, "e": ["f"] });
        let present = json!({ "a": [{ "name": "y" }, { "name": "x", "port": 80, "nodePort": 3 }], "b": { "c": "d" }, "e": ["g", "f"], "h": 1 });
        assert_eq!(fields(&present, &desired), Vec::<String>::new());
        let present = json!({ "a": [{ "name": "x", "port": 81 }], "b": {}, "e": ["g"] });
        assert_eq!(fields(&present, &desired), ["spec.a[0].port", "spec.b.c", "spec.e[0]"]);
    }

    #[test]
    fn atomic_values_are_compared_as_a_whole() {
        let rule = json!({ "ports": [{ "port": 80 }] });
        let desired = json!({ "ingress": [rule], "externalIPs": [], "selector": { "a": "b" },
            "metrics": [{ "target": { "averageValue": "0.5" } }] });
        let mut present = json!({ "ingress": [rule], "selector": { "a": "b" },
            "metrics": [{ "target": { "averageValue": "500m" } }] });
        assert_eq!(fields(&present, &desired), Vec::<String>::new());
        present["ingress"][0]["from"] = json!([{ "podSelector": {} }]);
        present["externalIPs"] = json!(["192.0.2.1"]);
        present["selector"]["c"] = "d".into();
        let mut found = fields(&present, &desired);
        found.sort();
        assert_eq!(found, ["spec.externalIPs", "spec.ingress", "spec.selector"]);
    }

    #[test]
    fn drift_ignores_what_the_api_server_normalizes() {
        let desired = json!({ "resources": { "limits": { "cpu": "1.5", "memory": "1024Mi" } }, "affinity": { "a": [] } });
        let stored =
            json!({ "resources": { "limits": { "cpu": "1500m", "memory": "1Gi" } }, "affinity": {} });
        assert_eq!(fields(&stored, &desired), Vec::<String>::new());
        let other = json!({ "resources": { "limits": { "cpu": "1501m", "memory": "1Gi" } }, "affinity": {} });
        assert_eq!(fields(&other, &desired), ["spec.resources.limits.cpu"]);
    }
}
