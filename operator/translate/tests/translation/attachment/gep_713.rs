//! The three end-to-end examples of GEP-713. The numbers in the comments are those of its expected outcomes.
//!
//! A color is a number here. Postern writes no status on Services, so "a backend is reported as affected" is checked in the
//! configuration, which is where `postern policy` reads it.

use std::collections::BTreeSet;

use postern_config::{BackendKey, RouteKind, RouteName, RouteRule, TrafficField, TrafficPolicy, inherit};
use postern_translate::{Translation, translate};

use super::{assert_says, config, golden, key, said};

const RED: u64 = 1;
const BLUE: u64 = 2;
const YELLOW: u64 = 3;
const BROWN: u64 = 5;
const OLIVE: u64 = 6;

/// The setting that stands for `color` and for `light`.
const LIGHT: TrafficField = TrafficField::RequestBody;
/// The setting that stands for `dark`.
const DARK: TrafficField = TrafficField::RequestBuffer;

/// Returns the policy that decides a setting for the requests of a route, and its value.
fn decided(
    translation: &Translation,
    gateway: &str,
    route: &str,
    field: TrafficField,
) -> Option<(String, u64)> {
    let (config, route) =
        (config(translation, gateway), RouteName { key: key(route), kind: RouteKind::Http });
    assert!(config.routes.contains_key(&route), "{gateway} serves {route}");
    let found = inherit(config.traffic_levels("http", Some((&route, 0))), |name| {
        let policy: &TrafficPolicy = &config.traffic_policies[name];
        let value = if field == LIGHT { policy.request_body } else { policy.request_buffer };
        Some((value?, policy.enforce.contains(&field)))
    });
    found.map(|it| (it.policy.trim_start_matches("shop/").to_owned(), it.value))
}

fn color(translation: &Translation, gateway: &str, route: &str, field: TrafficField) -> Option<u64> {
    decided(translation, gateway, route, field).map(|(_, value)| value)
}

/// Returns the policies that decide a setting for any request to a backend.
fn affecting(translation: &Translation, backend: &str) -> Vec<String> {
    let mut policies = BTreeSet::new();
    for (gateway, plan) in &translation.plans {
        for (name, route) in &plan.config.routes {
            if route.rules.iter().flat_map(RouteRule::backends).any(|it| it.object.name == backend) {
                let all =
                    [LIGHT, DARK].map(|field| decided(translation, &gateway.name, &name.key.name, field));
                policies.extend(all.into_iter().flatten().map(|(policy, _)| policy));
            }
        }
    }
    policies.into_iter().collect()
}

#[test]
fn example_1_direct_policy() {
    let translation = translate(&golden("gep-713-example-1"));
    let settings =
        |backend| config(&translation, "g1").backend_settings.get(&BackendKey::of_service(key(backend), 80));
    let b1 = settings("b1").expect("b1 has settings");
    assert_eq!(serde_json::json!(b1)["limits"]["requests"], RED); // 1
    assert_eq!(Vec::from_iter(b1.origins.values()), ["shop/p1"]); // 2
    assert_eq!(settings("b2"), None); // 3
    assert_says(&translation, "p1", "Programmed", "True/Programmed", &[]); // 4
    assert_says(&translation, "p2", "Accepted", "False/Conflicted", &["`shop/p1`", "`limits`"]); // 5
    assert_eq!(said(&translation, "p2", "Programmed"), "");
}

#[test]
fn example_2_defaults_and_overrides() {
    let translation = translate(&golden("gep-713-example-2"));
    assert_eq!(color(&translation, "g1", "r1", LIGHT), Some(BLUE)); // 1
    assert_eq!(color(&translation, "g1", "r2", LIGHT), Some(RED)); // 2
    assert_eq!(color(&translation, "g2", "r3", LIGHT), Some(YELLOW)); // 3
    assert_eq!(color(&translation, "g2", "r4", LIGHT), Some(YELLOW)); // 4
    assert_eq!(affecting(&translation, "b1"), ["p1", "p2", "p3"]); // 5
    assert_eq!(affecting(&translation, "b2"), ["p3"]); // 6
    assert_says(&translation, "p1", "Programmed", "True/PartiallyProgrammed", &["`shop/p2`"]); // 7
    assert_says(&translation, "p2", "Programmed", "True/Programmed", &[]); // 8
    assert_says(&translation, "p3", "Programmed", "True/Programmed", &[]); // 9
    assert_says(&translation, "p4", "Programmed", "False/Overridden", &["`shop/p3`"]); // 10
}

#[test]
fn example_3_merged_specs() {
    let translation = translate(&golden("gep-713-example-3"));
    let colors = |gateway, route| [DARK, LIGHT].map(|field| color(&translation, gateway, route, field));
    // Outcome 1 is the one that differs. The GEP has no `dark` here, because `p1` asks for atomic defaults, which any lower policy
    // replaces as a whole. Postern has no such strategy: a route's policy for one setting must not remove the Gateway's others.
    assert_eq!(colors("g1", "r1"), [Some(BROWN), Some(BLUE)]);
    assert_eq!(colors("g1", "r2"), [Some(BROWN), Some(RED)]); // 2
    assert_eq!(colors("g2", "r3"), [None, Some(YELLOW)]); // 3
    assert_eq!(colors("g2", "r4"), [Some(OLIVE), Some(YELLOW)]); // 4
    assert_eq!(affecting(&translation, "b1"), ["p1", "p2", "p3"]); // 5
    assert_eq!(affecting(&translation, "b2"), ["p3", "p4"]); // 6
    assert_says(&translation, "p1", "Programmed", "True/PartiallyProgrammed", &["`shop/p2`"]); // 7
    assert_says(&translation, "p2", "Programmed", "True/Programmed", &[]); // 8
    assert_says(&translation, "p3", "Programmed", "True/Programmed", &[]); // 9
    assert_says(&translation, "p4", "Programmed", "True/PartiallyProgrammed", &["`shop/p3`"]); // 10
}
