//! Checks that the histories use every field of the policy CRDs, and every pair of their settings.

use std::collections::BTreeSet;

use postern_dataplane_support::grammar::items;
use serde_json::Value;

use crate::FULL_SEEDS;
use crate::generate::{GRAMMAR, history_with_cache, read_yaml};

#[test]
fn every_field_of_a_policy_is_generated_or_has_a_reason() {
    let generated = BTreeSet::from_iter((0..FULL_SEEDS).flat_map(generated_fields));
    let reasons = GRAMMAR["notGenerated"].as_object().expect("a map");
    let excused = Vec::from_iter(reasons.values().flat_map(items).filter_map(Value::as_str));
    let (mut unused, mut missing) = (excused.clone(), Vec::new());
    let mut open = policy_schemas();
    while let Some((path, schema)) = open.pop() {
        if excused.iter().any(|end| path.ends_with(end)) {
            unused.retain(|end| !path.ends_with(end));
        } else if let Some(fields) = schema.get("items").unwrap_or(&schema)["properties"].as_object() {
            open.extend(fields.iter().map(|(name, field)| (format!("{path}.{name}"), field.clone())));
        } else if !generated.contains(&in_steps(&path)) {
            missing.push(path);
        }
    }
    assert!(
        missing.is_empty(),
        "generate these fields in grammar.yaml, or list them under notGenerated: {missing:#?}"
    );
    assert!(unused.is_empty(), "no policy has these fields of notGenerated: {unused:?}");
}

#[test]
fn every_pair_of_settings_is_in_some_history() {
    let is_setting = |path: &String| match path.split('.').collect::<Vec<_>>()[..] {
        ["service", _] | ["route", _] | ["route", "traffic", _] => true,
        ["route", _, name] => ["external", "service"].contains(&name),
        _ => false,
    };
    let histories = Vec::from_iter((0..FULL_SEEDS).map(generated_fields));
    let settings = BTreeSet::from_iter(histories.iter().flatten().filter(|path| is_setting(path)));
    for (one, other) in settings.iter().flat_map(|one| settings.iter().map(move |other| (*one, *other))) {
        assert!(
            histories.iter().any(|fields| fields.contains(one) && fields.contains(other)),
            "no history has both {one} and {other}"
        );
    }
}

/// Returns the kind of each policy CRD with the schema of its spec.
fn policy_schemas() -> Vec<(String, Value)> {
    let files = std::fs::read_dir("../crds").expect("the CRDs").flatten();
    let policies = files.filter(|file| file.file_name().to_string_lossy().ends_with("policies.yaml"));
    policies
        .map(|file| {
            let crd = read_yaml(file.path());
            let schema =
                crd.pointer("/spec/versions/0/schema/openAPIV3Schema/properties/spec").expect("a schema");
            (crd["spec"]["names"]["kind"].as_str().expect("a kind").to_owned(), schema.clone())
        })
        .collect()
}

/// Returns the paths of all fields in the steps of a seed.
fn generated_fields(seed: u64) -> BTreeSet<String> {
    let (steps, mut paths) = (history_with_cache(seed), BTreeSet::new());
    let mut open = Vec::from_iter(steps.iter().map(|step| (String::new(), step)));
    while let Some((prefix, value)) = open.pop() {
        open.extend(items(value).iter().map(|item| (prefix.clone(), item)));
        for (name, field) in value.as_object().into_iter().flatten().filter(|(_, field)| !field.is_null()) {
            paths.insert(format!("{prefix}{name}"));
            open.push((format!("{prefix}{name}."), field));
        }
    }
    paths
}

/// Returns the path in steps for that of a field in its CRD.
fn in_steps(path: &str) -> String {
    match (GRAMMAR["names"][path].as_str(), path.rsplit_once('.')) {
        (Some(renamed), _) => renamed.to_owned(),
        (None, Some((parent, name))) => format!("{}.{name}", in_steps(parent)),
        (None, None) => path.to_owned(),
    }
}
