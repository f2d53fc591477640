//! The oracle: a cluster has to be as a fresh operator makes it from the same objects of users.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::ObjectKey;
use postern_controller_support::{Cluster, Key, is_managed};
use postern_translate::Translation;
use serde_json::{Value, json};

/// Fields that may differ: times, versions, and whether a rollout had to prove something.
const IGNORED: [&str; 4] = ["lastTransitionTime", "managedFields", "postern.dev/watched", "resourceVersion"];

/// Returns whether an object is an Event or a Lease. Neither users nor comparisons deal with those.
pub fn is_bookkeeping(key: &Key) -> bool {
    ["events", "leases"].contains(&key[0].as_str())
}

/// Returns the objects of users, without what an operator has written to them.
pub fn given(cluster: &Cluster) -> Vec<Value> {
    let mut objects = cluster.objects();
    objects.retain(|key, object| !is_bookkeeping(key) && !is_managed(object));
    for object in objects.values_mut() {
        object["status"] = Value::Null;
        object["metadata"]["finalizers"] = Value::Null;
        object["metadata"]["managedFields"] = Value::Null;
    }
    objects.into_values().collect()
}

/// Returns how a cluster differs from one in which a fresh operator has made everything, by this translation.
pub fn differences(fresh: &Cluster, translation: &Translation, found: &Cluster) -> Vec<String> {
    let (fresh, found) = (comparable(fresh), comparable(found));
    let keys: BTreeSet<&Key> = fresh.keys().chain(found.keys()).collect();
    let mut all = Vec::new();
    for key in keys {
        let [wanted, found] = [&fresh, &found].map(|objects| objects.get(key).unwrap_or(&Value::Null));
        let object = if found.is_null() { wanted } else { found };
        if !depends_on_the_past(&fresh, translation, key, object) {
            let [wanted, found] = [wanted, found].map(|it| without_reports_of_kept_pods(translation, it));
            compare(&key.join("/"), &wanted, &found, &mut all);
        }
    }
    all
}

/// Returns a policy or a filter without the condition `Programmed` for the Gateways that are refused. It says what their pods have
/// loaded, and those run only if the Gateway was accepted before. The entry for a class sums up its Gateways.
fn without_reports_of_kept_pods(translation: &Translation, object: &Value) -> Value {
    let mut object = object.clone();
    for entry in object.pointer_mut("/status/ancestors").and_then(Value::as_array_mut).into_iter().flatten() {
        let [namespace, name] =
            ["namespace", "name"].map(|it| entry["ancestorRef"][it].as_str().unwrap_or_default());
        let plan = translation.plans.get(&ObjectKey::new(namespace, name));
        let is_refused = match entry["ancestorRef"]["kind"].as_str() {
            Some("Gateway") => plan.is_some_and(|plan| plan.workload.is_none()),
            Some("GatewayClass") => translation.plans.values().any(|plan| plan.workload.is_none()),
            _ => false,
        };
        if is_refused && let Some(conditions) = entry["conditions"].as_array_mut() {
            conditions.retain(|it| it["type"] != "Programmed");
        }
    }
    object
}

/// Returns whether it is decided that an object may be as it was before.
///
/// A Gateway that is refused keeps what runs for it, and one without a port its Service. One that another controller has taken over
/// keeps its status, as do its Ingresses, and nothing runs for it any more.
fn depends_on_the_past(
    objects: &BTreeMap<Key, Value>,
    translation: &Translation,
    [plural, namespace, name]: &Key,
    object: &Value,
) -> bool {
    let text = |value: &Value, otherwise: &str| value.as_str().unwrap_or(otherwise).to_owned();
    let (owner, parent) = (&object["metadata"]["ownerReferences"][0], &object["spec"]["parentRef"]);
    let gateway = match plural.as_str() {
        "gateways" => ObjectKey::new(namespace.as_str(), name.as_str()),
        "ingresses" => {
            let key = ObjectKey::new(namespace.as_str(), name.as_str());
            return !translation.statuses.ingresses.contains_key(&key);
        }
        "listenersets" => ObjectKey::new(text(&parent["namespace"], namespace), text(&parent["name"], "")),
        _ if owner["kind"] == "Gateway" => ObjectKey::new(namespace.as_str(), text(&owner["name"], "")),
        _ => return false,
    };
    let Some(plan) = translation.plans.get(&gateway) else {
        let is_anothers =
            objects.contains_key(&["gateways".into(), gateway.namespace.clone(), gateway.name.clone()]);
        return is_anothers && !is_managed(object);
    };
    let Some(workload) = &plan.workload else { return true };
    workload.service.is_none() || workload.other_services.values().any(Option::is_none)
}

/// Returns all objects but Events and Leases, without what may differ.
fn comparable(cluster: &Cluster) -> BTreeMap<Key, Value> {
    let mut objects = cluster.objects();
    objects.retain(|key, _| !is_bookkeeping(key));
    for (key, object) in &mut objects {
        if is_managed(object) {
            // The number of pods stays when parameters no longer set it. The rest is for other controllers to say.
            for [part, field] in [["metadata", "generation"], ["metadata", "uid"], ["spec", "replicas"]] {
                object[part][field] = Value::Null;
            }
            object["status"] = Value::Null;
        }
        // What a ListenerSet without a Gateway has is what it has without an operator.
        let conditions = object["status"]["conditions"].as_array();
        let is_pending = |all: &Vec<Value>| all.iter().all(|condition| condition["status"] == "Unknown");
        if key[0] == "listenersets" && conditions.is_some_and(is_pending) {
            object["status"] = Value::Null;
        }
        normalize(object);
    }
    objects
}

/// Removes what is empty or ignored, and sorts lists: entries of a status are in the order in which they were added.
fn normalize(value: &mut Value) {
    match value {
        Value::Object(fields) => fields.retain(|name, field| {
            normalize(field);
            let is_empty = field.is_null() || *field == json!([]) || *field == json!({});
            !is_empty && !IGNORED.contains(&name.as_str())
        }),
        Value::Array(entries) => {
            entries.iter_mut().for_each(normalize);
            entries.sort_by_cached_key(|entry| (entry["type"].to_string(), entry.to_string()));
        }
        _ => {}
    }
}

/// Adds the fields that differ.
fn compare(place: &str, wanted: &Value, found: &Value, all: &mut Vec<String>) {
    match (wanted, found) {
        _ if wanted == found => {}
        (Value::Object(one), Value::Object(other)) => {
            let fields: BTreeSet<&String> = one.keys().chain(other.keys()).collect();
            for field in fields {
                compare(&format!("{place}.{field}"), &wanted[field], &found[field], all);
            }
        }
        (Value::Array(one), Value::Array(other)) if one.len() == other.len() => {
            for (index, (wanted, found)) in one.iter().zip(other).enumerate() {
                compare(&format!("{place}[{index}]"), wanted, found, all);
            }
        }
        _ => all.push(format!("{place} is {found}, and a fresh start makes it {wanted}")),
    }
}
