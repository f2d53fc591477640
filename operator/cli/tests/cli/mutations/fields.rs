//! The fields, annotations and keys that Postern reads. Each needs a sample in which an edit of it has an effect.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use postern_translate::kinds::Kind;
use postern_translate::manifest;
use serde_json::Value;

use super::Tally;
use super::edits::nodes;
use super::rules::{RULES, any_matches};
use super::samples::{NGINX_PREFIX, SAMPLES, files, read};

const CONVERTER: &str = "../convert/src/ingress_nginx";

/// The fields without further fields below them, each with the values that its schema lists.
pub static FIELDS: LazyLock<BTreeMap<String, Vec<Value>>> = LazyLock::new(|| {
    let mut all = BTreeMap::new();
    for kind in Kind::all() {
        let (schema, further) = (manifest::openapi(kind), RULES.further_fields.get(kind.as_str()));
        assert!(schema.is_some() || further.is_some(), "list the fields of {kind} in rules.yaml");
        all.extend(further.into_iter().flatten().map(|path| (format!("{kind}.{path}"), Vec::new())));
        if let Some(schema) = schema {
            add_leaves(format!("{kind}.spec"), &schema, &mut all);
        }
    }
    all.extend(annotations().into_iter().chain(keys()).map(|field| (field, Vec::new())));
    all.retain(|field, _| !RULES.forbidden.contains(field));
    all
});

fn add_leaves(path: String, schema: &Value, all: &mut BTreeMap<String, Vec<Value>>) {
    if let Some(items) = schema.get("items") {
        add_leaves(path, items, all);
    } else if let Some(fields) = schema["properties"].as_object().filter(|fields| !fields.is_empty()) {
        fields.iter().for_each(|(name, field)| add_leaves(format!("{path}.{name}"), field, all));
    } else {
        all.insert(path, schema["enum"].as_array().cloned().unwrap_or_default());
    }
}

fn annotations() -> Vec<String> {
    let catalog = read(&format!("{CONVERTER}/catalog.rs"));
    let rows = catalog.lines().filter(|line| line.ends_with(", Converted),") || line.ends_with(", Guard),"));
    let all = Vec::from_iter(
        rows.flat_map(names).map(|name| format!("Ingress.metadata.annotations.{NGINX_PREFIX}{name}")),
    );
    assert!(all.len() > 100, "the catalog has changed its form");
    all
}

/// Returns the keys of the controller's ConfigMap. Those that configure a Gateway are in no table, so the code is searched for them.
fn keys() -> Vec<String> {
    let mut all = Vec::new();
    let tables = read(&format!("{CONVERTER}/controller.rs"));
    for table in ["const DEFAULTS", "const CONVERTED"] {
        all.extend(names(
            tables.split_once(table).and_then(|(_, rest)| rest.split("];").next()).expect(table),
        ));
    }
    let code = Vec::from_iter(files(&format!("{CONVERTER}/gateway"), ".rs").iter().map(|path| read(path)));
    let without_tests = code.iter().filter_map(|text| text.split("#[cfg(test)]").next());
    all.extend(without_tests.flat_map(names).filter(|name| name.contains('-')));
    all.into_iter().map(|name| format!("ConfigMap.data.{name}")).collect()
}

/// Returns the string literals that look like the name of a setting.
fn names(code: &str) -> impl Iterator<Item = &str> {
    let is_word =
        |word: &str| !word.is_empty() && word.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9'));
    code.split('"').filter(move |text| text.split('-').all(is_word))
}

/// Requires that each field is among the edits that had an effect.
pub fn check_effects(done: &BTreeSet<String>, tally: &mut Tally) {
    for field in FIELDS.keys() {
        let has_effect = ["change", "remove"].iter().any(|verb| {
            let (own, of_entry) = (format!("{verb} {field}"), format!("{verb} {field}."));
            done.contains(&own)
                || done.range(of_entry.clone()..).next().is_some_and(|next| next.starts_with(&of_entry))
        });
        tally.count(if has_effect { "fields with a reported edit" } else { "fields without one" });
        tally.require(
            has_effect || any_matches(&RULES.without_effect, field),
            field,
            "no edit has an effect",
        );
    }
}

#[test]
fn every_field_has_a_sample() {
    let objects = SAMPLES.iter().flat_map(|sample| &sample.objects[..sample.edited]);
    let used = BTreeSet::from_iter(objects.flat_map(nodes).map(|node| node.field));
    let missing = Vec::from_iter(FIELDS.keys().filter(|field| !used.contains(*field)));
    assert!(
        missing.is_empty(),
        "use these in a golden input, or in tests/cli/mutations/cases.yaml: {missing:#?}"
    );
}
