//! Our schemas against upstream's CRDs, keyword by keyword: what upstream says, we say.

use std::collections::BTreeMap;

use postern_translate::kinds::Kind;
use postern_translate::manifest::openapi_of_version;
use serde_json::Value;

use crate::{seeds, upstream};

#[test]
fn our_schemas_say_what_upstreams_say() {
    let mut differences = Vec::new();
    for crd in upstream::crds() {
        let kind = crd["spec"]["names"]["kind"].as_str().expect("a CRD has a kind");
        if !seeds::is_read(kind) {
            continue;
        }
        for version in crd["spec"]["versions"].as_array().expect("a CRD has versions") {
            let name = version["name"].as_str().expect("a version has a name");
            if !seeds::is_version_read(kind, name) {
                continue;
            }
            let ours = keywords(
                &openapi_of_version(Kind::find(kind).expect("a known kind"), name)
                    .expect("it is one of our kinds"),
            );
            let theirs = keywords(&version["schema"]["openAPIV3Schema"]["properties"]["spec"]);
            differences.extend(theirs.iter().filter(|(place, theirs)| ours.get(*place) != Some(theirs)).map(
                |(place, theirs)| format!("{kind} {name} {place}: {theirs}; ours {:?}", ours.get(place)),
            ));
            differences.extend(
                ours.iter()
                    .filter(|(place, _)| !theirs.contains_key(*place))
                    .map(|(place, ours)| format!("{kind} {name} {place}: ours alone, {ours}")),
            );
        }
    }
    differences.retain(|difference| !KNOWN.iter().any(|(known, _)| difference.contains(known)));
    assert_eq!(differences, Vec::<String>::new());
}

/// What differs, and why.
const KNOWN: [(&str, &str); 13] = [
    ("field is immutable", "a manifest has no object before it"),
    ("addresses[].oneOf", "a rule of ours says it, with a message"),
    ("value must be an IPv4 or IPv6 address when type is IPAddress", "that rule"),
    ("minProperties", "a rule of ours says it, with a message"),
    ("must have a number", "that rule, for the port of an XBackend"),
    ("must have at least one label", "that rule, for the labels of an XBackend"),
    ("Hostnames must be valid based on RFC-1123", "the pattern of each hostname says the same"),
    ("Wildcards on hostnames must be the first label", "that pattern"),
    ("type must be one of ['Exact', 'PathPrefix', 'RegularExpression']", "the enum beside it says the same"),
    (
        "must not list control headers: ours alone",
        "upstream's admission policy says it, and a test compares with that",
    ),
    ("allowedResponseHeaders[].minLength: ours alone", "that policy"),
    ("allowedResponseHeaders[].maxLength: ours alone", "that policy"),
    ("allowedResponseHeaders[].pattern: ours alone", "that policy"),
];

/// Every keyword of a schema by its place; of rules the messages.
pub fn keywords(schema: &Value) -> BTreeMap<String, Value> {
    let mut found = BTreeMap::new();
    collect(schema, "spec", &mut found);
    found
}

fn collect(schema: &Value, place: &str, found: &mut BTreeMap<String, Value>) {
    for (keyword, value) in schema.as_object().expect("a schema is an object") {
        match (keyword.as_str(), value) {
            ("properties", Value::Object(fields)) => {
                fields.iter().for_each(|(name, field)| collect(field, &format!("{place}.{name}"), found));
            }
            ("items", _) => collect(value, &format!("{place}[]"), found),
            ("additionalProperties", _) => collect(value, &format!("{place}[key]"), found),
            ("x-kubernetes-validations", Value::Array(rules)) => {
                for rule in rules {
                    let message = rule["message"].as_str().expect("a rule has a message");
                    found.insert(format!("{place} rule {message}"), Value::Bool(true));
                }
            }
            ("enum" | "required", Value::Array(values)) => {
                let values = values.iter().map(|value| (format!("{place}.{keyword} {value}"), true.into()));
                found.extend(values);
            }
            // Words for people, how to merge, and limits that say nothing.
            ("description" | "x-kubernetes-map-type", _) => {}
            ("x-kubernetes-list-type", value) if value == "atomic" => {}
            ("minLength", value) if value == 0 => {}
            // Every integer of the API server has 64 bits.
            ("format", value) if value == "int64" => {}
            _ => {
                found.insert(format!("{place}.{keyword}"), value.clone());
            }
        }
    }
}
