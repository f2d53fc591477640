//! Relates objects by the names that they mention. Namespaces are left out, since an unread patch may change them.

use std::collections::BTreeSet;

use postern_translate::kinds::Kind;
use postern_translate::relations::{Reference, Relations};
use serde_json::{Value, json};

/// Names of objects, and hostnames.
pub type Words = BTreeSet<String>;

/// Returns all that could be a name or a host in the strings of a value.
pub fn all(value: &Value) -> Words {
    let is_separator = |letter: char| !letter.is_ascii_alphanumeric() && !"-.".contains(letter);
    let words = strings(value).into_iter().flat_map(|text| text.split(is_separator));
    words.filter(|word| !word.is_empty()).map(String::from).collect()
}

/// Returns the strings at any depth of a value.
pub fn strings(value: &Value) -> Vec<&str> {
    match value {
        Value::String(text) => vec![text],
        Value::Array(items) => items.iter().flat_map(strings).collect(),
        Value::Object(fields) => fields.values().flat_map(strings).collect(),
        _ => Vec::new(),
    }
}

/// Returns the values of the fields with a name, at any depth.
pub fn fields<'v>(value: &'v Value, name: &str) -> Vec<&'v Value> {
    match value {
        Value::Array(items) => items.iter().flat_map(|item| fields(item, name)).collect(),
        Value::Object(entries) => {
            let inner = entries.values().flat_map(|field| fields(field, name));
            entries.get(name).into_iter().chain(inner).collect()
        }
        _ => Vec::new(),
    }
}

/// Returns the names in the references at any depth of a value.
pub fn names(value: &Value) -> Words {
    fields(value, "name").into_iter().filter_map(Value::as_str).map(String::from).collect()
}

/// Returns the names of the objects that references lead to.
pub fn of_references<'r>(references: impl IntoIterator<Item = &'r Reference>) -> Words {
    references.into_iter().map(|it| it.key.name.clone()).collect()
}

/// Returns the word that stands for a namespace. Its slash keeps it distinct from the names of other objects.
pub fn of_namespace(name: &str) -> String {
    format!("{name}/")
}

/// Returns the hostnames of an object, in the form that [`all`] finds in a patch.
pub fn hosts(relations: &Relations) -> Words {
    all(&json!(relations.hosts))
}

/// Returns whether an object can affect other objects without a reference by name in either direction, as a ReferenceGrant or a
/// policy with selectors does.
pub fn is_wide(kind: Kind, relations: &Relations) -> bool {
    [Kind::GatewayClass, Kind::IngressClass, Kind::Namespace, Kind::Parameters, Kind::ReferenceGrant]
        .contains(&kind)
        || !relations.selected_kinds.is_empty()
        || relations.targets.iter().any(|target| target.kind == Kind::GatewayClass)
}
