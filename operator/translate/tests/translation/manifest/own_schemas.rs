//! The conversion of Postern's CRDs into the schemas that files are checked against.

use postern_api::kinds::Kind;
use postern_api::manifest::{check_convertible, openapi};
use postern_api::types::crds;
use serde_json::json;

#[test]
fn every_keyword_pattern_and_rule_of_the_crds_has_a_counterpart() {
    for crd in crds() {
        let name = &crd["spec"]["names"]["kind"];
        let kind = Kind::all().find(|kind| *name == *kind).expect("the kind is known");
        // `openapi` converts the kind's file in `crds`, and panics with the reason if that fails.
        assert!(openapi(kind).is_some(), "{kind}");
    }
}

#[test]
fn what_has_no_counterpart_is_not_skipped() {
    let rules = json!([{ "rule": "self != 'a'", "message": "must not be a" }]);
    for (keyword, value, expected) in [
        ("x-kubernetes-validations", rules, "add a counterpart"),
        ("pattern", json!("^a$"), "with a description"),
        ("oneOf", json!([]), "`oneOf` is not converted"),
    ] {
        let schema =
            json!({ "type": "object", "properties": { "name": { "type": "string", keyword: value } } });
        let error = check_convertible(&schema).err().unwrap_or_default();
        assert!(error.starts_with("name: ") && error.contains(expected), "{keyword}: {error}");
    }
}
