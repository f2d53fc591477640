//! Server-side apply of the fake API server: a field belongs to those who have applied it, and goes with the last of them that leaves it
//! out.

use std::collections::BTreeMap;

use serde_json::{Map, Value, json};

use super::Key;

/// The fields that each manager has applied last, by object.
#[derive(Clone, Default)]
pub struct FieldOwners(BTreeMap<Key, BTreeMap<String, Value>>);

/// The metadata that managers own. The rest names the object, or the version that is expected.
const OWNED_METADATA: [&str; 3] = ["annotations", "labels", "ownerReferences"];

impl FieldOwners {
    /// Applies fields to an object.
    pub fn apply(&mut self, key: &Key, manager: &str, applied: &Value, object: &mut Value) {
        let mut fields = applied.clone();
        if let Some(metadata) = fields.get_mut("metadata").and_then(Value::as_object_mut) {
            metadata.retain(|field, _| OWNED_METADATA.contains(&field.as_str()));
        }
        let managers = self.0.entry(key.clone()).or_default();
        if let Some(before) = managers.insert(manager.into(), fields) {
            remove(object, &before, &managers.values().collect::<Vec<_>>());
        }
        merge(object, applied);
        // A selector is an atomic mapping, which is replaced as a whole.
        if let Some(selector) = applied.pointer("/spec/selector") {
            object["spec"]["selector"] = selector.clone();
        }
    }

    /// Forgets an object that is gone.
    pub fn forget(&mut self, key: &Key) {
        self.0.remove(key);
    }
}

/// Removes the fields that were applied `before`, and that nobody applies any more.
fn remove(object: &mut Value, before: &Value, applied: &[&Value]) {
    let (Some(object), Some(before)) = (object.as_object_mut(), before.as_object()) else { return };
    for (name, before) in before {
        let Some(field) = object.get_mut(name) else { continue };
        let applied: Vec<&Value> = applied.iter().filter_map(|fields| fields.get(name)).collect();
        remove(field, before, &applied);
        // Others may have added fields of their own to a mapping.
        if applied.is_empty() && field.as_object().is_none_or(Map::is_empty) {
            object.remove(name);
        }
    }
}

/// JSON merge patch (RFC 7386).
pub fn merge(target: &mut Value, patch: &Value) {
    let Value::Object(fields) = patch else {
        *target = patch.clone();
        return;
    };
    if !target.is_object() {
        *target = json!({});
    }
    for (field, value) in fields {
        if value.is_null() {
            target.as_object_mut().expect("made above").remove(field);
        } else {
            merge(&mut target[field], value);
        }
    }
}
