//! The messages about values of the wrong type.

use k8s_openapi::api::core::v1::{ServicePort, ServiceSpec};
use postern_api::plain;
use postern_api::types::{BackendPolicySpec, Part, TrafficPolicySpec};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

fn message<T: DeserializeOwned>(value: Value) -> String {
    serde_json::from_value::<T>(value).err().map(|error| plain::message(&error)).unwrap_or_default()
}

#[test]
fn messages_name_no_type_of_rust() {
    for (found, expected) in [
        (message::<i32>(json!("a, expected b")), r#"must be a whole number, not the string "a, expected b""#),
        (message::<i32>(json!(1.5)), "must be a whole number, not 1.5"),
        (message::<u16>(json!(70_000)), "must be a whole number from 0 to 65535, not 70000"),
        (message::<bool>(json!(null)), "must be true or false, not null"),
        (message::<String>(json!(true)), "must be a string, not true"),
        (message::<ServiceSpec>(json!({ "ports": {} })), "must be a list, not a mapping"),
        (message::<ServiceSpec>(json!({ "ports": [80] })), "must be a mapping, not 80"),
        (
            message::<ServicePort>(json!({ "targetPort": [] })),
            "must be a whole number or a string, not a list",
        ),
    ] {
        assert_eq!(found, expected);
    }
}

fn why_unreadable<T: DeserializeOwned>(value: Value) -> String {
    match serde_json::from_value::<Part<T>>(value) {
        Ok(Part::Unreadable { why, .. }) => why,
        _ => String::new(),
    }
}

#[test]
fn messages_about_policies_name_no_type_of_rust() {
    for (found, expected) in [
        (why_unreadable::<TrafficPolicySpec>(json!({ "retry": 3 })), "must be a mapping, not 3"),
        (
            why_unreadable::<TrafficPolicySpec>(json!({ "requestBody": { "max": true } })),
            "must be a whole number or a string",
        ),
        (
            why_unreadable::<BackendPolicySpec>(json!({ "tls": { "verify": "No" } })),
            "unsupported value `No`, expected `Pinned` or `None`",
        ),
        (why_unreadable::<BackendPolicySpec>(json!({ "tls": {} })), "missing field `verify`"),
    ] {
        assert_eq!(found, expected);
    }
}
