//! Which policy decides a setting for a request.

use postern_dataplane_support::blocking::{Gateway, config, rule};
use serde_json::{Value, json};

use super::{OK, WEB, answering, get, post};

/// Builds a policy that names itself in the response header `x-by`.
fn named(name: &str) -> Value {
    json!({ "responseHeaders": { "set": [{ "name": "x-by", "value": name }] } })
}

#[test]
fn lowest_level_decides_each_setting_unless_a_higher_one_enforces_and_edits_apply_at_once() {
    let backend = answering(OK);
    let mut config = config(&[rule("/route", WEB), rule("/rule", WEB)], &[(WEB, backend.address())]);
    let mut other = config["routes"]["HTTPRoute/shop/web"].clone();
    other["rules"] = json!([other["rules"][0]]);
    other["rules"][0]["matches"][0]["path"]["value"] = json!("/other");
    config["routes"]["HTTPRoute/shop/other"] = other;
    config["trafficPolicies"] = json!({
        "shop/gateway": named("gateway"), "shop/listener": named("listener"), "shop/older": named("older"),
        "shop/younger": named("younger"), "shop/rule": named("rule"),
    });
    config["trafficPolicies"]["shop/gateway"]["requestBody"] = json!(10);
    config["trafficPolicies"]["shop/younger"]["requestBody"] = json!(20);
    config["trafficPolicies"]["shop/rule"]["requestBody"] = json!(0);
    config["listenerPolicies"] = json!({ "http": [["shop/gateway"], ["shop/listener"]] });
    // A policy that the data plane has refused is missing.
    let route = ["shop/missing", "shop/older", "shop/younger"];
    config["routePolicies"] =
        json!({ "HTTPRoute/shop/web": { "route": route, "rules": { "1": ["shop/rule"] } } });
    let mut gateway = Gateway::with(|_| (), config.clone());
    // It stays open through all edits.
    let mut client = gateway.client();
    let mut deciding = || {
        ["/unknown", "/other", "/route", "/rule"].map(|path| {
            client.send(get(path, ""));
            client.answer().headers("x-by").join(",")
        })
    };
    let largest = |gateway: &Gateway| {
        ["/other", "/route", "/rule"]
            .map(|path| [30, 20, 10].into_iter().find(|size| gateway.ask(&post(path, *size)).status == 200))
    };
    assert_eq!(deciding(), ["listener", "listener", "older", "rule"]);
    assert_eq!(largest(&gateway), [Some(10), Some(20), Some(30)]);

    config["trafficPolicies"]["shop/older"]["enforce"] = json!(["responseHeaders"]);
    config["trafficPolicies"]["shop/gateway"]["enforce"] = json!(["requestBody"]);
    gateway.apply(config.clone());
    assert_eq!(deciding(), ["listener", "listener", "older", "older"]);
    assert_eq!(largest(&gateway), [Some(10); 3]);

    config["listenerPolicies"] = json!({ "http": [["shop/gateway"]] });
    config["routePolicies"] = json!({});
    gateway.apply(config.clone());
    assert_eq!(deciding(), ["gateway"; 4]);

    (config["trafficPolicies"], config["listenerPolicies"]) = (json!({}), json!({}));
    gateway.apply(config);
    assert_eq!(deciding(), [""; 4]);
    assert_eq!(largest(&gateway), [Some(30); 3]);
}

#[test]
fn route_on_two_listeners_inherits_from_the_one_that_takes_the_request() {
    let backend = answering(OK);
    let mut config = config(&[rule("/", WEB)], &[(WEB, backend.address())]);
    config["listeners"]["b"] = json!({ "port": 80, "hostname": "b", "protocol": { "type": "http" } });
    config["routes"]["HTTPRoute/shop/web"]["attachments"] =
        json!([{ "listener": "http" }, { "listener": "b" }]);
    config["trafficPolicies"] = json!({ "shop/b": named("b"), "shop/route": { "requestBody": 1 } });
    config["listenerPolicies"] = json!({ "b": [["shop/b"]] });
    config["routePolicies"] = json!({ "HTTPRoute/shop/web": { "route": ["shop/route"] } });
    let gateway = Gateway::with(|_| (), config);
    for (host, by) in [("a", None), ("b", Some("b"))] {
        let answer = gateway.ask(&post("/", 2).replace("Host: a", &format!("Host: {host}")));
        assert_eq!((answer.status, answer.header("x-by")), (413, by));
    }
}
