//! Lists the fields of a part of the configuration, so that a change shows even if no description mentions it.

use std::collections::BTreeSet;

use aws_lc_rs::digest::{SHA256, digest};
use base64::prelude::{BASE64_STANDARD, Engine};
use serde::Serialize;
use serde_json::Value;

use crate::describe::unordered::comparable;

/// Values with their paths, one each: `filters[0].path.value: "/orders"`.
pub type Fields = BTreeSet<String>;

const PEM_START: &str = "-----BEGIN ";

/// Returns the fields of a value, with paths that begin with `path`. Secrets are redacted.
pub fn of(value: &impl Serialize, path: &str) -> Fields {
    let mut fields = Fields::new();
    flatten(&comparable(value), path, &mut fields);
    fields
}

/// Returns the fields of an object, except those below the `described` names.
pub fn except(object: &impl Serialize, described: &[&str]) -> Fields {
    let mut fields = of(object, "");
    fields.retain(|field| !described.contains(&section(field)));
    fields
}

/// Returns the first name in the path of a field.
pub fn section(field: &str) -> &str {
    field.split(['.', '[', ':']).next().unwrap_or_default()
}

/// Returns the fields of each side that the other side lacks.
pub fn differing([old, new]: [&Fields; 2]) -> [Vec<String>; 2] {
    [old.difference(new), new.difference(old)].map(|fields| fields.cloned().collect())
}

/// Returns `CERTIFICATE with SHA-256 9f86…` for each block of a PEM text.
pub fn fingerprints(pem: &str) -> impl Iterator<Item = String> {
    pem.split(PEM_START).skip(1).map(|block| {
        let mut parts = block.split("-----");
        let label = parts.next().unwrap_or_default();
        let text = String::from_iter(parts.next().unwrap_or_default().split_whitespace());
        let hash = digest(&SHA256, &BASE64_STANDARD.decode(&text).unwrap_or_else(|_| text.into_bytes()));
        let digits = String::from_iter(hash.as_ref().iter().map(|byte| format!("{byte:02x}")));
        format!("{} with SHA-256 {digits}", label.escape_debug())
    })
}

/// Adds each leaf of a value to `all`. An empty list or object is a leaf: it can mean the opposite of a missing field.
fn flatten(value: &Value, path: &str, all: &mut Fields) {
    match value {
        Value::Object(fields) if !fields.is_empty() || path.is_empty() => {
            let dot = if path.is_empty() { "" } else { "." };
            fields.iter().for_each(|(name, value)| flatten(value, &format!("{path}{dot}{name}"), all));
        }
        Value::Array(items) if !items.is_empty() => {
            let items = items.iter().enumerate();
            items.for_each(|(index, value)| flatten(value, &format!("{path}[{index}]"), all));
        }
        Value::String(pem) if path.ends_with(".authorities") && pem.contains(PEM_START) => {
            all.extend(fingerprints(pem).map(|fingerprint| format!("{path}: {fingerprint}")));
        }
        value => _ = all.insert(format!("{path}: {value}")),
    }
}
