//! The deprecated fields of PosternParameters become their successors while an object is read.

use postern_translate::api::Parameters;
use serde_json::{Value, json};

fn read(spec: &Value) -> Value {
    serde_json::from_value::<Parameters>(json!({ "spec": spec })).expect("any spec can be read").spec
}

#[test]
fn log_level_moves_to_telemetry_unless_that_has_one() {
    for (stored, expected) in [
        (json!({ "dataPlane": { "logLevel": "Debug" } }), json!({ "telemetry": { "logLevel": "Debug" } })),
        (
            json!({ "dataPlane": { "logLevel": "Debug", "workers": 2 }, "telemetry": { "logLevel": null, "metrics": {} } }),
            json!({ "dataPlane": { "workers": 2 }, "telemetry": { "logLevel": "Debug", "metrics": {} } }),
        ),
        (
            json!({ "dataPlane": { "logLevel": "Debug" }, "telemetry": { "logLevel": "Warn" } }),
            json!({ "telemetry": { "logLevel": "Warn" } }),
        ),
        (json!({ "dataPlane": { "logLevel": null } }), json!({})),
        (json!({ "dataPlane": { "logLevel": "Debug" }, "telemetry": 1 }), json!({ "telemetry": 1 })),
    ] {
        assert_eq!(read(&stored), expected, "{stored}");
    }
}

#[test]
fn lock_follows_the_log_level() {
    for (data_plane, locked, expected) in [
        (json!({}), json!(["replicas", "dataPlane.logLevel"]), json!(["replicas", "telemetry.logLevel"])),
        (json!({ "logLevel": "Warn" }), json!(["dataPlane"]), json!(["dataPlane", "telemetry.logLevel"])),
        (json!({ "workers": 2 }), json!(["dataPlane"]), json!(["dataPlane"])),
        (json!({ "logLevel": "Warn" }), json!(["replicas"]), json!(["replicas"])),
    ] {
        assert_eq!(
            read(&json!({ "dataPlane": data_plane, "locked": locked }))["locked"],
            expected,
            "{locked}"
        );
    }
}

#[test]
fn malformed_spec_is_left_for_validation() {
    for spec in
        [json!(null), json!([]), json!({ "dataPlane": 1, "locked": "dataPlane" }), json!({ "locked": [1] })]
    {
        assert_eq!(read(&spec), spec);
    }
}
