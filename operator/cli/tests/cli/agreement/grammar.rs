//! Loads `grammar.yaml`, and checks that it covers every field.

use std::sync::LazyLock;

use postern_dataplane_support::grammar::Generator;
use postern_translate::kinds::Kind;
use postern_translate::manifest;
use serde_json::Value;

use crate::ui::items;

static GRAMMAR: LazyLock<Value> =
    LazyLock::new(|| serde_saphyr::from_str(include_str!("grammar.yaml")).expect("YAML"));

pub fn generator(seed: u64) -> Generator<'static> {
    Generator::new(&GRAMMAR, seed)
}

#[test]
fn every_field_of_our_kinds_is_generated_or_has_a_reason() {
    let sets = Vec::from_iter((0..super::FULL_SETS).map(|seed| generator(seed).generate("objects")));
    let reasons = GRAMMAR["notGenerated"].as_object().expect("a map");
    let excused = Vec::from_iter(reasons.values().flat_map(items).filter_map(Value::as_str));
    let mut missing = Vec::new();
    for kind in Kind::all().filter(|kind| kind.group() == "postern.dev") {
        let schema = manifest::openapi(kind).expect("a schema");
        let objects = sets.iter().flat_map(items).filter(|object| object["kind"] == kind);
        let mut open = vec![(
            kind.to_string(),
            &schema,
            Vec::from_iter(objects.filter_map(|object| object.get("spec"))),
        )];
        while let Some((path, schema, values)) = open.pop() {
            if values.is_empty() {
                missing.extend(excused.iter().all(|end| !path.ends_with(end)).then_some(path));
            } else if let Some(item) = schema.get("items") {
                open.push((path, item, values.into_iter().flat_map(items).collect()));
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
    }
    assert!(
        missing.is_empty(),
        "generate these fields in grammar.yaml, or list them under notGenerated: {missing:#?}"
    );
}
