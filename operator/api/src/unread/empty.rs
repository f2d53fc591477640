//! Finds the fields that restrict access, but have a YAML key without a value.

use serde_json::Value;

use crate::kinds::Kind;
use crate::types::own::never_empty;

/// The error message for an empty field.
pub(crate) const MESSAGE: &str = "is empty, so it would protect nothing";
/// The hint on how to fix an empty field.
pub(crate) const HINT: &str = "give it a value, indent the lines that belong to it, or remove it";

/// Returns the paths of an object's access-restricting fields that have no value, such as `spec.exempt[0].path`.
pub(crate) fn checks(kind: Kind, object: &Value) -> Vec<String> {
    let mut found = Vec::new();
    for field in never_empty::fields(kind) {
        find(&object["spec"], "spec", field, &mut found);
    }
    found
}

/// Returns the paths of the empty fields of PosternParameters that would make access checks see a wrong client address.
///
/// This is only for files. The CRD lets the API server drop these fields, since null is how Helm and merge patches remove one.
pub(crate) fn address_sources(parameters: &Value) -> Vec<String> {
    let (data_plane, mut found) = (&parameters["spec"]["dataPlane"], Vec::new());
    find(data_plane, "spec.dataPlane", "clientAddress", &mut found);
    // An empty `trustedProxies` matters only with `from: Hops`, which then trusts every peer. Other values of `from` trust none.
    if data_plane["clientAddress"]["from"] == "Hops" {
        find(data_plane, "spec.dataPlane", "trustedProxies", &mut found);
    }
    found
}

/// Looks for a null at the field `rest` of `value`, which is at `path`.
fn find(value: &Value, path: &str, rest: &str, found: &mut Vec<String>) {
    match (value, rest.split_once('.')) {
        (Value::Array(items), _) => {
            for (index, item) in items.iter().enumerate() {
                find(item, &format!("{path}[{index}]"), rest, found);
            }
        }
        (_, Some((first, rest))) => find(&value[first], &format!("{path}.{first}"), rest, found),
        (_, None) => {
            found.extend(value.get(rest).and_then(Value::as_null).map(|()| format!("{path}.{rest}")))
        }
    }
}
