//! Two versions share the channel of configuration. An older data plane refuses what it does not know, so translation must
//! not use a new field before its users do; and a newer one must read all that older operators send.
#![expect(clippy::disallowed_methods, reason = "a test reads its cases from files")]

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use postern_config::{Config, Inventory, Resource, ResourceKey, VersionedConfig};
use postern_translate::snapshot::Snapshot;
use postern_translate::translate;
use postern_translate_support::given;
use serde_json::{Value, json};

/// Manifests (`NAME.yaml`), and the resources that the last release made of them (`NAME.json`).
///
/// `RECORD=VERSION` makes the second of the first, before a release. Until the next one, both stay as they are.
const RECORDS: &str = "tests/skew";

#[test]
fn unknown_fields_are_refused_in_every_resource() {
    let goldens = files("tests/golden", ".in.yaml");
    let resources: Vec<Resource> =
        goldens.iter().flat_map(|golden| resources(golden, given::snapshot)).collect();
    assert!(resources.len() > 100, "only {} resources", resources.len());
    let mut places = 0;
    for resource in resources {
        let (key, body) = (resource.key(), serde_json::from_str(&resource.body()).expect("JSON"));
        assert_eq!(Resource::parse(&key, resource.body().as_bytes()), Ok(resource));
        for (path, changed) in with_unknown_field(&body) {
            places += 1;
            let refused = Resource::parse(&key, changed.to_string().as_bytes());
            assert!(
                refused.is_err(),
                "{key} is accepted with an unknown field: add deny_unknown_fields at {path}"
            );
        }
    }
    assert!(places > 1000, "only {places} places");
}

#[test]
fn resources_of_the_last_release_are_supported() {
    for (name, resources) in records() {
        for (key, body) in resources {
            let parsed = Resource::parse(&key, body.to_string().as_bytes());
            assert!(parsed.is_ok(), "{key} of {name} is refused: {parsed:?}");
        }
    }
}

#[test]
fn features_that_are_not_used_add_no_fields() {
    for (name, recorded) in records() {
        let known: BTreeSet<String> = recorded.iter().flat_map(|(key, body)| fields(key, body)).collect();
        for resource in
            resources(&Path::new(RECORDS).join(format!("{name}.yaml")), given::snapshot_with_defaults)
        {
            let body = serde_json::from_str(&resource.body()).expect("JSON");
            let unknown: Vec<_> = fields(&resource.key(), &body).difference(&known).cloned().collect();
            assert!(
                unknown.is_empty(),
                "data planes of the last release refuse {}: leave these out unless they are used: {unknown:?}",
                resource.key()
            );
        }
    }
}

fn records() -> Vec<(String, BTreeMap<ResourceKey, Value>)> {
    let outdated = if std::env::var_os("RECORD").is_some() { files(RECORDS, ".yaml") } else { Vec::new() };
    for input in outdated {
        let made = resources(&input, given::snapshot_with_defaults).into_iter().map(|resource| {
            let body = match &resource {
                // No key, not even one that was made for this test, lies in the repository.
                Resource::Certificate(..) => json!({ "chain": "PEM", "key": "PEM" }),
                _ => serde_json::from_str(&resource.body()).expect("JSON"),
            };
            (resource.key(), body)
        });
        let made = serde_json::to_string_pretty(&made.collect::<BTreeMap<_, Value>>()).expect("JSON");
        fs::write(input.with_extension("json"), made + "\n").expect("writable");
    }
    let records = files(RECORDS, ".json");
    assert!(!records.is_empty(), "there is no record: run this test with RECORD=VERSION");
    let record = |file: PathBuf| {
        let name = file.file_stem().expect("a name").to_string_lossy().into_owned();
        (name, serde_json::from_slice(&fs::read(&file).expect("readable")).expect("resources"))
    };
    records.into_iter().map(record).collect()
}

fn files(folder: &str, end: &str) -> Vec<PathBuf> {
    let files = fs::read_dir(folder).expect("the folder is there");
    let mut files: Vec<PathBuf> = files.map(|entry| entry.expect("readable").path()).collect();
    files.retain(|path| path.to_string_lossy().ends_with(end));
    files.sort();
    files
}

/// Translates a file of manifests, and returns the resources of all of its Gateways.
fn resources(input: &Path, snapshot: fn(&str) -> Snapshot) -> Vec<Resource> {
    let text = fs::read_to_string(input).expect("readable");
    let plans = translate(&snapshot(&text)).plans;
    let all = |config: &Config| VersionedConfig::new(config).delta_from(&Inventory::default()).set;
    plans.values().flat_map(|plan| all(&plan.config)).collect()
}

/// Returns the value once for each object in it, with a field more there, and the path of that object.
fn with_unknown_field(value: &Value) -> Vec<(String, Value)> {
    let mut changed = Vec::new();
    if let Value::Object(fields) = value {
        let mut more = fields.clone();
        more.insert("unknownField".into(), json!(1));
        changed.push((String::new(), more.into()));
    }
    let names: Vec<String> = match value {
        Value::Object(fields) => fields.keys().cloned().collect(),
        Value::Array(items) => (0..items.len()).map(|index| index.to_string()).collect(),
        _ => Vec::new(),
    };
    for name in names {
        let place = format!("/{}", name.replace('~', "~0").replace('/', "~1"));
        for (path, field) in with_unknown_field(value.pointer(&place).expect("the field is there")) {
            let mut value = value.clone();
            *value.pointer_mut(&place).expect("the field is there") = field;
            changed.push((format!("{place}{path}"), value));
        }
    }
    changed
}

/// Returns the paths of all fields of a resource, with the values of those that tell types apart.
fn fields(key: &ResourceKey, body: &Value) -> BTreeSet<String> {
    fn walk(path: &str, value: &Value, all: &mut BTreeSet<String>) {
        match value {
            Value::Object(fields) => {
                for (name, field) in fields {
                    let tag = field.as_str().filter(|_| name == "type");
                    let path =
                        format!("{path}.{name}{}", tag.map(|tag| format!("={tag}")).unwrap_or_default());
                    walk(&path, field, all);
                    all.insert(path);
                }
            }
            Value::Array(items) => items.iter().for_each(|item| walk(path, item, all)),
            _ => {}
        }
    }
    let mut all = BTreeSet::new();
    let kind = key.to_string();
    walk(kind.split('/').next().unwrap_or_default(), body, &mut all);
    all
}
