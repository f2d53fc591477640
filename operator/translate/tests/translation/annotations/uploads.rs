//! The body limits and request buffers of served Ingresses.

use postern_translate::{Translation, translate};
use serde_json::json;

use super::drop_in::replaced;
use super::{cluster, config, ingress, key, translated};

const MIB: Option<u64> = Some(1 << 20);

/// Returns the body limit and the request buffer of each TrafficPolicy.
fn body_settings(translation: &Translation) -> Vec<(Option<u64>, Option<u64>)> {
    let policies = config(translation).traffic_policies.values();
    policies.map(|policy| (policy.request_body, policy.request_buffer)).collect()
}

#[test]
fn data_plane_that_refuses_the_buffer_still_has_the_body_limit() {
    let translation = translated(&[ingress("a/app", "x.test/", "web", &[])]);
    assert_eq!(body_settings(&translation), [(MIB, None), (None, MIB)]);
}

#[test]
fn default_backend_of_the_controller_gets_the_length_of_bodies() {
    let mut snapshot = cluster(&[]);
    snapshot.settings.annotations.as_mut().expect("annotations").common.default_backend =
        Some((key("a/web"), 80));
    assert_eq!(body_settings(&translate(&snapshot)), [(MIB, MIB)]);
}

#[test]
fn with_the_switch_no_newer_field_is_beside_the_body_limit() {
    let app =
        ingress("a/app", "x.test/", "web", &[("custom-http-errors", "404"), ("default-backend", "next")]);
    let translation = translate(&replaced(&json!({ "use-gzip": "true", "gzip-disable": "msie6" }), &[app]));
    let limiting =
        config(&translation).traffic_policies.values().filter(|policy| policy.request_body.is_some());
    assert_eq!(json!(Vec::from_iter(limiting)), json!([{ "requestBody": MIB }]));
}
