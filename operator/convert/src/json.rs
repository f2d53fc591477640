//! Reads and writes Kubernetes objects as untyped JSON.

use postern_api::kinds::Kind;
use postern_config::ObjectKey;
use serde_json::{Value, json};

/// Returns the items of a list, or no items for any other value.
pub fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// Returns a string, or an empty one for any other value.
pub fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// Returns the namespace and the name of an object.
pub fn key_of(object: &Value) -> ObjectKey {
    ObjectKey::new(text(&object["metadata"]["namespace"]), text(&object["metadata"]["name"]))
}

/// Returns an object without a `spec`.
pub(crate) fn manifest(api_version: &str, kind: Kind, key: &ObjectKey) -> Value {
    json!({ "apiVersion": api_version, "kind": kind, "metadata": { "name": key.name, "namespace": key.namespace } })
}

/// Returns an object of the Gateway API or of Postern.
pub(crate) fn object(kind: Kind, key: &ObjectKey, spec: Value) -> Value {
    let mut object = manifest(&kind.newest_api_version(), kind, key);
    object["spec"] = spec;
    object
}
