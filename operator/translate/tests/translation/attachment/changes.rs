//! A change of a policy, a label or a route costs what it changes.

use std::sync::Arc;

use postern_config::{Resource, RouteKind, RouteName};
use postern_translate::{AFFECTED, Translation, Translator};
use serde_json::json;

use super::{add, config, key, line, policy, route, shop};

/// Returns the keys of the resources that data planes get, and with a minus those that they lose.
pub(super) fn sent(before: &Translation, after: &Translation) -> Vec<String> {
    let delta = config(before, "web").diff(config(after, "web"));
    let set = delta.set.iter().map(Resource::key).map(|key| key.to_string());
    set.chain(delta.removed.iter().map(|key| format!("-{key}"))).collect()
}

#[test]
fn edit_of_a_gateway_policy_above_5000_routes_is_one_resource_and_translates_no_route() {
    let (mut snapshot, mut translator) = (shop(), Translator::default());
    (1..5_000).for_each(|number| add(&mut snapshot, route(&format!("r{number}"))));
    add(&mut snapshot, policy("p", &["Gateway/web"], json!({ "timeouts": { "request": "10s" } })));
    let before = translator.translate(&snapshot);
    add(&mut snapshot, policy("p", &["Gateway/web"], json!({ "retry": {}, "compression": {} })));
    let after = translator.translate(&snapshot);
    assert_eq!(config(&after, "web").routes.len(), 5_000);
    assert_eq!(sent(&before, &after), ["traffic-policy/shop/p"]);
    // A route that is translated again replaces its entries in both maps, even by equal ones.
    assert!(config(&before, "web").routes.is_identical(&config(&after, "web").routes));
    assert!(before.statuses.routes.is_identical(&after.statuses.routes));
}

#[test]
fn label_attaches_and_detaches_a_route_without_translating_it() {
    let (mut snapshot, mut translator) = (shop(), Translator::default());
    let selectors = json!([{ "kind": "HTTPRoute", "matchLabels": { "tier": "gold" } }]);
    add(&mut snapshot, policy("p", &[], json!({ "targetSelectors": selectors, "compression": {} })));
    let first = translator.translate(&snapshot);
    let mut label = |tier: &str| {
        let mut labeled = route("app");
        labeled["metadata"]["labels"] = json!({ "tier": tier });
        add(&mut snapshot, labeled);
        translator.is_affected(&snapshot).then(|| translator.translate(&snapshot))
    };
    assert!(label("tin").is_none(), "no selector sees a difference");
    let gold = label("gold").expect("it is selected");
    assert_eq!(sent(&first, &gold), ["traffic-policy/shop/p", "route-policies/HTTPRoute/shop/app"]);
    assert!(config(&first, "web").routes.is_identical(&config(&gold, "web").routes));
    let status = &gold.statuses.routes[&RouteName { key: key("app"), kind: RouteKind::Http }];
    assert_eq!(
        line(&status.parents[0].conditions, AFFECTED),
        "True/PolicyAffected: TrafficPolicy `shop/p` applies"
    );
    assert_eq!(label("tin"), Some(first));
}

#[test]
fn edit_of_a_route_makes_no_status_of_a_policy_again() {
    let (mut snapshot, mut translator) = (shop(), Translator::default());
    add(&mut snapshot, policy("all", &["Gateway/web"], json!({ "compression": {} })));
    for name in (0..100).map(|number| format!("r{number}")) {
        add(&mut snapshot, route(&name));
        add(&mut snapshot, policy(&name, &[&format!("HTTPRoute/{name}")], json!({ "compression": {} })));
    }
    let before = translator.translate(&snapshot);
    for name in ["app", "r7"] {
        let mut edited = route(name);
        edited["spec"]["hostnames"] = json!(["shop.test"]);
        add(&mut snapshot, edited);
    }
    let after = translator.translate(&snapshot);
    let pairs = before.statuses.descendants.iter().zip(after.statuses.descendants.values());
    let again = pairs.filter(|((_, old), new)| !Arc::ptr_eq(old, new)).map(|(((_, key), _), _)| &key.name);
    assert_eq!(Vec::from_iter(again), ["r7"]);
}
