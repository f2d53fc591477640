//! What a change of a RateLimitPolicy costs, and how the namespaces of a Gateway share its memory for counters.

use postern_translate::kinds::Kind;
use postern_translate::{Translator, translate};
use serde_json::{Value, json};

use super::changes::sent;
use super::{add, assert_says, config, key, policy, route, shop};

/// Returns a policy with one limit of this many keys.
fn limit(name: &str, targets: &[&str], keys: u32) -> Value {
    let mut policy =
        policy(name, targets, json!({ "limits": [{ "name": "open", "concurrent": 1, "maxKeys": keys }] }));
    policy["kind"] = "RateLimitPolicy".into();
    policy
}

#[test]
fn edit_of_a_policy_is_one_resource_and_translates_no_route() {
    let (mut snapshot, mut translator) = (shop(), Translator::default());
    let first = translator.translate(&snapshot);
    add(&mut snapshot, limit("p", &["Gateway/web", "HTTPRoute/app"], 64));
    let before = translator.translate(&snapshot);
    assert_eq!(
        sent(&first, &before),
        ["rate-limit-policy/shop/p", "listener-limits/http", "route-limits/HTTPRoute/shop/app"]
    );
    add(&mut snapshot, limit("p", &["Gateway/web", "HTTPRoute/app"], 128));
    let after = translator.translate(&snapshot);
    assert_eq!(sent(&before, &after), ["rate-limit-policy/shop/p"]);
    assert!(config(&first, "web").routes.is_identical(&config(&after, "web").routes));
}

#[test]
fn refused_limit_comes_into_force_when_an_older_one_makes_room() {
    let (mut snapshot, mut translator) = (shop(), Translator::default());
    for (name, keys, day) in [("old", 1 << 22, 1), ("new", 5000, 2)] {
        let mut policy = limit(name, &["HTTPRoute/app"], keys);
        policy["metadata"]["creationTimestamp"] = format!("2026-01-0{day}T00:00:00Z").into();
        add(&mut snapshot, policy);
    }
    let full = translator.translate(&snapshot);
    assert_says(&full, "new", "Accepted", "False/QuotaExceeded", &["`open`", "lower `maxKeys`"]);
    assert_eq!(config(&full, "web").rate_limit_policies["shop/new"].limits[0].max_keys, 1024);
    snapshot.objects.remove(Kind::RateLimitPolicy, &key("old"));
    let freed = translator.translate(&snapshot);
    assert_says(&freed, "new", "Programmed", "True/Programmed", &[]);
    assert_eq!(config(&freed, "web").rate_limit_policies["shop/new"].limits[0].max_keys, 5000);
}

#[test]
fn one_namespace_takes_no_keys_from_another() {
    let mut snapshot = shop();
    let mut gateway = super::gateway("web");
    gateway["spec"]["listeners"][0]["allowedRoutes"] = json!({ "namespaces": { "from": "All" } });
    add(&mut snapshot, gateway);
    // The name of one namespace begins with that of the other.
    for namespace in ["shop", "shop-2"] {
        let mut route = route("app");
        route["spec"]["parentRefs"][0]["namespace"] = "shop".into();
        for mut object in [route, limit("p", &["HTTPRoute/app"], 1 << 22)] {
            object["metadata"]["namespace"] = namespace.into();
            add(&mut snapshot, object);
        }
    }
    let translation = translate(&snapshot);
    let policies = config(&translation, "web").rate_limit_policies.values();
    assert_eq!(Vec::from_iter(policies.map(|policy| policy.limits[0].max_keys)), [1 << 22; 2]);
}

#[test]
fn small_limits_are_bounded_in_number() {
    let mut snapshot = shop();
    // Each policy has 16 limits. The first 128 limits fit, and the next 2,048 get small tables.
    for number in 0..137 {
        let mut policy = limit(&format!("p{number:03}"), &["HTTPRoute/app"], 64);
        let limits =
            (0..16).map(|index| json!({ "name": format!("l{index}"), "concurrent": 1, "maxKeys": 2000 }));
        policy["spec"]["limits"] = limits.collect();
        add(&mut snapshot, policy);
    }
    let translation = translate(&snapshot);
    let limits = Vec::from_iter(
        config(&translation, "web").rate_limit_policies.values().flat_map(|policy| &policy.limits),
    );
    let groups = limits.chunk_by(|one, other| one.max_keys == other.max_keys);
    assert_eq!(
        Vec::from_iter(groups.map(|group| (group.len(), group[0].max_keys, group[0].is_invalid()))),
        [(128, 2000, false), (2048, 1024, false), (16, 1, true)]
    );
    assert_says(&translation, "p008", "Accepted", "False/QuotaExceeded", &["at least 32768"]);
}
