//! The manifests that get the mistakes. Each file of this folder is served together with `base.yaml`, whose open routes take
//! every request that a protected rule no longer matches.

use std::collections::BTreeSet;
use std::fs;

use postern_translate::kinds::Kind;
use postern_translate::manifest::{self, Source};
use serde_json::Value;

/// The fields that protect, with all fields below them.
const PROTECTING: &[(&str, &str)] = &[
    ("AccessPolicy", "spec"),
    ("BackendPolicy", "spec.tls"),
    ("BackendTLSPolicy", "spec"),
    ("Gateway", "spec.tls.frontend"),
    ("HTTPFilter", "spec.backend.tls"),
    ("HTTPFilter", "spec.claims"),
    ("HTTPRoute", "spec.rules.filters.extensionRef"),
    ("HTTPRoute", "spec.rules.filters.externalAuth"),
    ("HTTPRoute", "spec.rules.matches"),
    ("PosternParameters", "spec.dataPlane.clientAddress"),
    ("PosternParameters", "spec.dataPlane.proxyProtocol"),
    ("PosternParameters", "spec.dataPlane.trustedProxies"),
    ("RateLimitPolicy", "spec"),
    ("TrafficPolicy", "spec.cache"),
    ("TrafficPolicy", "spec.modelRouting"),
    ("TrafficPolicy", "spec.requestBody"),
    ("XBackend", "spec.tls"),
];

pub(super) struct Sample {
    pub name: String,
    /// The objects that get the mistakes, with one key or item on each line.
    pub text: String,
    /// The objects that are served beside them, without mistakes.
    pub base: String,
}

/// Returns the samples. `base.yaml` is one too, beside `routes.yaml`.
pub(super) fn all() -> Vec<Sample> {
    let pair = rcgen::generate_simple_self_signed(["shop.test".to_owned()]).expect("a certificate");
    let folder = "tests/mistakes/samples";
    let read = |name: &str| {
        let text = fs::read_to_string(format!("{folder}/{name}.yaml")).expect("readable");
        let text = text.replace("@certificate", &pair.cert.pem().escape_default().to_string());
        let text = text.replace("@key", &pair.signing_key.serialize_pem().escape_default().to_string());
        let objects: Vec<Value> = serde_saphyr::from_multiple(&text).expect(name);
        Vec::from_iter(objects.iter().map(|object| block(object).join("\n") + "\n")).join("---\n")
    };
    let files = fs::read_dir(folder).expect("a folder").map(|entry| entry.expect("an entry").file_name());
    let names =
        BTreeSet::from_iter(files.filter_map(|file| Some(file.to_str()?.strip_suffix(".yaml")?.to_owned())));
    let sample = |name: String| Sample {
        text: read(&name),
        base: read(if name == "base" { "routes" } else { "base" }),
        name,
    };
    names.into_iter().map(sample).collect()
}

/// Returns the lines of a value in block style. Fields that say what an object applies to come first, as people write them.
fn block(value: &Value) -> Vec<String> {
    const FIRST: [&str; 10] = [
        "apiVersion",
        "kind",
        "metadata",
        "name",
        "type",
        "parentRefs",
        "targetRefs",
        "targetSelectors",
        "hostnames",
        "matches",
    ];
    let is_nested =
        |value: &Value| value.as_object().is_some_and(|fields| !fields.is_empty()) || value.get(0).is_some();
    let is_plain = |text: &str| {
        text.starts_with(|first: char| first.is_alphabetic() || first == '/') && !text.contains([' ', '\n'])
    };
    let indented = |value, first: &'static str| {
        block(value)
            .into_iter()
            .enumerate()
            .map(move |(index, line)| [if index == 0 { first } else { "  " }, &line].concat())
    };
    match value {
        Value::Object(fields) if is_nested(value) => {
            let mut fields = Vec::from_iter(fields);
            fields
                .sort_by_key(|(name, _)| FIRST.iter().position(|first| first == name).unwrap_or(FIRST.len()));
            let lines = fields.into_iter().flat_map(|(name, value)| match is_nested(value) {
                true => [format!("{name}:")].into_iter().chain(indented(value, "  ")).collect(),
                false => vec![format!("{name}: {}", block(value).concat())],
            });
            lines.collect()
        }
        Value::Array(items) if is_nested(value) => {
            items.iter().flat_map(|item| indented(item, "- ")).collect()
        }
        Value::String(text) if is_plain(text) && text != "true" => vec![text.clone()],
        _ => vec![value.to_string()],
    }
}

#[test]
fn every_protecting_field_has_a_sample() {
    let objects = Vec::from_iter(
        all().into_iter().flat_map(|Sample { name, text, .. }| manifest::documents(&Source { name, text })),
    );
    let mut missing = Vec::new();
    for (kind, top) in PROTECTING {
        let specs = objects.iter().filter(|object| object["kind"] == *kind).map(|object| &object["spec"]);
        let (schema, mut is_known) =
            (manifest::openapi(Kind::find(kind).expect("a known kind")).expect("a schema"), false);
        let mut open = vec![("spec".to_owned(), &schema, Vec::from_iter(specs))];
        while let Some((path, schema, values)) = open.pop() {
            is_known |= path == *top;
            if path.starts_with(top) && values.is_empty() {
                missing.push(format!("{kind} {path}"));
            } else if let Some(items) = schema.get("items") {
                open.push((path, items, values.into_iter().filter_map(Value::as_array).flatten().collect()));
            } else {
                for (name, field) in schema["properties"].as_object().into_iter().flatten() {
                    open.push((
                        format!("{path}.{name}"),
                        field,
                        values.iter().filter_map(|value| value.get(name)).collect(),
                    ));
                }
            }
        }
        assert!(is_known, "{kind} has no field {top}");
    }
    assert!(
        missing.is_empty(),
        "use these fields in operator/standalone/tests/mistakes/samples: {missing:#?}"
    );
}
