//! What `policy`, `route`, `table` and `status` say of policies.

use insta::assert_snapshot;
use serde_json::json;

use super::{edited, json, object, seen, target};

#[test]
fn policy_shows_each_setting_with_its_origin() {
    assert_snapshot!("policy", seen("policy -f policies.yaml", ""));
    assert_snapshot!("policy-json", seen("policy -f policies.yaml web --route httproute/api -o json", ""));
    assert_snapshot!("policy-without-policies", seen("policy -f layer4.yaml -f edge.yaml -n edge", ""));
}

#[test]
fn policy_lists_the_rules_that_an_object_reaches() {
    for name in ["shop/defaults", "backendpolicy/shop/services", "token"] {
        let line = format!("policy -f policies.yaml --affected-by {name}");
        assert_snapshot!(format!("affected-by-{}", name.replace('/', "-")), seen(&line, ""));
    }
}

#[test]
fn policy_explains_names_that_match_nothing_or_too_much() {
    let input =
        edited(&[]) + &object("TrafficPolicy", "cart", &(target("Gateway", "gone") + ", compression: {}"));
    for (arguments, code, text) in [
        ("--affected-by shop/cart", 2, "choose one of `TrafficPolicy/shop/cart`, `BackendPolicy/shop/cart`"),
        ("--affected-by TrafficPolicy/shop/cart", 0, "TrafficPolicy shop/cart reaches no rule"),
        ("--affected-by shop/app", 2, "no valid TrafficPolicy, BackendPolicy or HTTPFilter `shop/app`"),
        ("--route other/app", 2, "no route `other/app`"),
        ("north", 2, "no Gateway `north`"),
    ] {
        let seen = seen(&format!("policy -f - {arguments}"), &input);
        assert!(seen.contains(&format!("exit code: {code}")) && seen.contains(text), "{seen}");
    }
}

#[test]
fn levels_of_a_listener_set_are_named() {
    let set = "---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: more, namespace: shop, labels: {team: a}}
spec: {parentRef: {name: web}, listeners: [{name: http, port: 83, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: more, namespace: shop}
spec: {parentRefs: [{kind: ListenerSet, name: more}], rules: [{retry: {attempts: 0}, backendRefs: [{name: files, port: 8080}]}]}
";
    let allowed = ("  listeners:\n", "  allowedListeners: {namespaces: {from: Same}}\n  listeners:\n");
    let of_set = "targetSelectors: [{kind: ListenerSet, matchLabels: {team: a}}], compression: {}, retry: {}";
    let of_listener = target("ListenerSet", "more, sectionName: http") + ", requestBuffer: {size: 1Ki}";
    let input = [edited(&[allowed]), set.into(), object("TrafficPolicy", "set", of_set)].concat()
        + &object("TrafficPolicy", "one", &of_listener);
    let entries = json("policy -f - --route more", &input);
    let settings = entries[0]["settings"].as_array().expect("the rule has settings");
    let origin = |name: &str| {
        let setting = settings.iter().find(|it| it["name"] == name).expect(name);
        json!([setting["policy"], setting["level"], setting["overrides"]])
    };
    assert_eq!(origin("requestBody"), json!(["shop/defaults", "gateway", null]));
    assert_eq!(origin("compression"), json!(["shop/set", "listenerSet", null]));
    assert_eq!(origin("requestBuffer"), json!(["shop/one", "listener", null]));
    assert_eq!(origin("retry"), json!([null, "rule", ["shop/set"]]));
}

#[test]
fn route_shows_the_settings_and_what_they_do_to_the_request() {
    for (name, request) in [
        ("route", "http://a.test/cart"),
        ("route-own-field", "PUT http://a.test/upload -H 'content-length: 2000000'"),
        ("route-413", "PUT http://a.test/cart -H 'content-length: 1048577' -H 'accept: application/json'"),
        ("route-404", "http://a.test/nothing"),
        ("route-500-json", "http://a.test/empty -o json"),
    ] {
        assert_snapshot!(name, seen(&format!("route -f policies.yaml {request}"), ""));
    }
}

#[test]
fn table_and_status_name_the_policies() {
    assert_snapshot!("table", seen("table -f policies.yaml", ""));
    assert_snapshot!("status", seen("status -f policies.yaml", ""));
}

#[test]
fn no_command_prints_a_credential() {
    let other = edited(&[("prefix: \"Bearer \"", "prefix: \"Token \"")]);
    let commands = ["policy -f -", "table -f -", "route -f - http://a.test/api", "status -f -", "lint -f -"];
    for command in commands.into_iter().chain(["diff shop.yaml -", "diff policies.yaml -"]) {
        for format in ["text", "json", "yaml"] {
            let seen = seen(&format!("{command} -o {format}"), &other);
            assert!(!seen.contains("exit code: 2") && !seen.contains("exit code: 3"), "{seen}");
            assert!(!seen.contains("hunter2") && !seen.contains("aHVudGVyMg"), "{seen}");
        }
    }
}
