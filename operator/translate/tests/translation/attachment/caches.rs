//! An exemption from a cache and a body limit hold when the operator cannot read their targets.

use postern_config::{RouteKind, RouteName, TrafficField, inherit};
use postern_translate::kinds::Kind;
use postern_translate::{translate, unread};
use serde_json::{Value, json};

use super::{add, config, key, policy, shop};

/// Returns a policy for the route or its Gateway that was created in this year.
fn created(year: u16, target: &str, spec: Value) -> Value {
    let mut policy = policy(&format!("of-{year}"), &[target], spec);
    policy["metadata"]["creationTimestamp"] = format!("{year}-01-01T00:00:00Z").into();
    policy
}

#[test]
fn exemption_with_unreadable_targets_precedes_older_policies_and_lifts_no_body_limit() {
    let mut snapshot = shop();
    let limited = json!({ "cache": {}, "requestBody": { "max": 100 }, "enforce": ["requestBody"] });
    add(&mut snapshot, created(2020, "Gateway/web", limited));
    add(&mut snapshot, created(2021, "HTTPRoute/app", json!({ "cache": {}, "requestBody": { "max": 900 } })));
    for (spec, body_limit) in [
        (json!({ "cache": { "maxObject": 0 } }), 100),
        (json!({ "cache": { "maxObject": 0 }, "requestBody": { "max": 50 } }), 1),
        (json!({ "requestBody": { "max": 50 } }), 1),
    ] {
        let is_cached = spec["cache"].is_null();
        let mut exemption = created(2022, "HTTPRoute/app", spec);
        exemption["spec"]["targetRefs"][0]["sectionName"] = json!(["personal"]);
        let read = unread::read_stored(Kind::TrafficPolicy, exemption);
        snapshot.objects.insert(read.expect_err("a list is no name").stand_in.expect("a stand-in"));
        let translation = translate(&snapshot);
        let (config, route) =
            (config(&translation, "web"), RouteName { key: key("app"), kind: RouteKind::Http });
        let decided = |field: TrafficField| {
            let found = inherit(config.traffic_levels("http", Some((&route, 0))), |name| {
                let policy = config.traffic_policies.get(name).filter(|policy| policy.sets(field))?;
                Some((policy, policy.enforce.contains(&field)))
            });
            found.expect("a policy sets it")
        };
        assert_eq!(
            decided(TrafficField::Cache).value.cache.as_ref().map(|cache| cache.is_on()),
            Some(is_cached)
        );
        let bodies = decided(TrafficField::RequestBody);
        assert_eq!((bodies.value.request_body, bodies.is_enforced), (Some(body_limit), true));
    }
}
