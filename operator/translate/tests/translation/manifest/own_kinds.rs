//! Postern's own policies and filters in files. The test `oracle` gives the same examples to their CRDs.

use std::collections::BTreeSet;

use postern_translate::kinds::Kind;
use postern_translate::manifest::{FieldError, openapi, validate};
use postern_translate_support::object;
use postern_translate_support::own_kinds::{Mistake, refused, valid};
use serde_json::{Value, json};

const KINDS: [&str; 5] = ["TrafficPolicy", "BackendPolicy", "HTTPFilter", "AccessPolicy", "RateLimitPolicy"];

#[test]
fn valid_objects_are_accepted_and_lose_no_field() {
    for example in valid() {
        assert_eq!(validate(&example), [], "{example}");
        assert_eq!(json!(object(example.clone()))["spec"], example["spec"]);
    }
}

#[test]
fn mistakes_are_refused_with_their_field() {
    for Mistake { object, path, message } in refused() {
        let errors = validate(&object);
        let says_it =
            |it: &FieldError| it.hint.iter().chain([&it.message]).any(|text| text.contains(&message));
        let is_expected = matches!(&errors[..], [it] if it.path == path && says_it(it));
        assert!(is_expected, "expected `{message}` at {path}, and found {errors:#?}");
    }
}

#[test]
fn every_rule_has_a_mistake_that_breaks_it() {
    for kind in KINDS {
        let mut messages = BTreeSet::new();
        visit(&Kind::find(kind).and_then(openapi).expect("a schema"), "spec", &mut |schema, _| {
            let rules = schema["x-kubernetes-validations"].as_array().into_iter().flatten();
            messages.extend(rules.filter_map(|rule| rule["message"].as_str().map(str::to_owned)));
        });
        assert!(messages.len() > 5, "{kind}: {messages:?}");
        for error in refused().iter().flat_map(|mistake| validate(&mistake.object)) {
            messages.remove(&error.message);
        }
        assert!(messages.is_empty(), "add cases for {kind} to refused.yaml: {messages:#?}");
    }
}

/// The API server estimates the cost of rules from these bounds.
#[test]
fn every_list_map_and_string_is_bounded() {
    for kind in KINDS {
        visit(&Kind::find(kind).and_then(openapi).expect("a schema"), "spec", &mut |schema, path| {
            let bound = match schema["type"].as_str() {
                Some("array") => "maxItems",
                Some("object") if schema["properties"].is_null() => "maxProperties",
                Some("string") if schema["enum"].is_null() => "maxLength",
                Some("integer") if schema["enum"].is_null() => "maximum",
                _ => return,
            };
            assert!(schema[bound].is_u64(), "{kind} has no {bound} for {path}");
        });
    }
}

/// Calls a function for a schema and for all schemas inside it.
fn visit(schema: &Value, path: &str, each: &mut impl FnMut(&Value, &str)) {
    each(schema, path);
    for (name, field) in schema["properties"].as_object().into_iter().flatten() {
        visit(field, &format!("{path}.{name}"), each);
    }
    for inner in ["items", "additionalProperties"].into_iter().filter_map(|keyword| schema.get(keyword)) {
        visit(inner, &format!("{path}[]"), each);
    }
}
