//! Generated objects in the form in which they are compared.

use std::collections::BTreeMap;

use postern_controller_support::Key;
use postern_translate::Translation;
use serde_json::{Value, json};

/// Returns the objects that a translation asks for.
pub fn asked_by(translation: &Translation) -> BTreeMap<Key, Value> {
    let mut all = Vec::from_iter(translation.pod_selectors.values().map(|it| ("services", json!(**it))));
    for workload in translation.plans.values().filter_map(|plan| plan.workload.as_ref()) {
        all.extend([
            ("configmaps", json!(workload.ca)),
            ("daemonsets", json!(workload.daemon_set)),
            ("deployments", json!(workload.deployment)),
            ("horizontalpodautoscalers", json!(workload.autoscaler)),
            ("networkpolicies", json!(workload.network_policy)),
            (
                "poddisruptionbudgets",
                json!(workload.disruption_budget.as_ref().or(workload.default_budget.as_ref())),
            ),
            ("serviceaccounts", json!(workload.service_account)),
            ("services", json!(workload.service)),
        ]);
    }
    let entry = |(plural, object): (&str, Value)| {
        let metadata = &object["metadata"];
        Some((
            [plural, metadata["namespace"].as_str()?, metadata["name"].as_str()?].map(String::from),
            form(&object),
        ))
    };
    all.into_iter().filter_map(entry).collect()
}

/// Returns whether two translations ask for the same objects.
pub fn are_equal(one: &Translation, other: &Translation) -> bool {
    let [workloads, others] = [one, other].map(|it| it.plans.values().map(|plan| &plan.workload));
    one.pod_selectors == other.pod_selectors && workloads.eq(others)
}

/// Returns an object without the operator's bookkeeping.
pub fn form(object: &Value) -> Value {
    let mut annotations = object["metadata"]["annotations"].as_object().cloned().unwrap_or_default();
    annotations.retain(|name, _| !name.starts_with("postern.dev/"));
    json!({ "annotations": annotations, "labels": object["metadata"]["labels"], "spec": object["spec"] })
}

/// Returns the fields in which a written form differs from a wanted one.
pub fn differences(place: &str, written: &Value, wanted: &Value) -> Vec<String> {
    match (written, wanted) {
        _ if written == wanted => Vec::new(),
        (Value::Object(one), Value::Object(other)) => {
            let fields = one.keys().chain(other.keys().filter(|field| !one.contains_key(*field)));
            fields.flat_map(|it| differences(&format!("{place}.{it}"), &written[it], &wanted[it])).collect()
        }
        _ => vec![format!("{place} is {:.80} instead of {:.80}", written.to_string(), wanted.to_string())],
    }
}
