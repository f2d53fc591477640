//! Drift: the fields that we set and an object of the cluster has with another value. The API server adds defaults and normalizes
//! values, and others add fields of their own; neither is drift.

use kube::api::DynamicObject;
use postern_translate::api::billionths;
use serde_json::Value;

/// A field that is not as desired.
#[derive(Clone, Debug, PartialEq)]
pub struct Drift {
    /// Its path: `spec.template.spec.containers[0].image`.
    pub field: String,
    /// Its present value; null if it is missing. For an entry of a list, the whole list.
    pub present: Value,
}

/// Returns the desired fields that an object does not have, the hash annotation included.
pub fn drift(present: &DynamicObject, desired: &Value) -> Vec<Drift> {
    let mut drift = Vec::new();
    let metadata = serde_json::to_value(&present.metadata).unwrap_or_default();
    for (field, value) in desired.as_object().into_iter().flatten() {
        match field.as_str() {
            "apiVersion" | "kind" => {}
            "metadata" => compare(Some(&metadata), value, field, &mut drift),
            _ => compare(present.data.get(field), value, field, &mut drift),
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
                compare(present.get(name), value, &format!("{field}.{name}"), drift);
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

    /// Returns the paths that differ.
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
    fn drift_ignores_what_the_api_server_normalizes() {
        let desired = json!({ "resources": { "limits": { "cpu": "1.5", "memory": "1024Mi" } }, "affinity": { "a": [] } });
        let stored =
            json!({ "resources": { "limits": { "cpu": "1500m", "memory": "1Gi" } }, "affinity": {} });
        assert_eq!(fields(&stored, &desired), Vec::<String>::new());
        let other = json!({ "resources": { "limits": { "cpu": "1501m", "memory": "1Gi" } }, "affinity": {} });
        assert_eq!(fields(&other, &desired), ["spec.resources.limits.cpu"]);
    }
}
