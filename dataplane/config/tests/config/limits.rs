//! Which rate limits cover a request, and which of them count it.

use postern_config::access::limits::{Counted, identifying};
use postern_config::{Config, KeyPart, Quota};
use serde_json::{Value, json};

use crate::support::Ask;

fn compile(field: &str, value: Value) -> Result<Counted, String> {
    let mut limit = json!({ "name": "a", "ipv4Prefix": 32, "ipv6Prefix": 64, "quota": { "concurrent": 1 }, "maxKeys": 64 });
    limit[field] = value;
    Counted::new(&serde_json::from_value(limit).expect("a limit"))
}

#[test]
fn limits_add_up_from_the_listener_down_and_each_attachment_counts_once() {
    let on = |target: &str| json!({ "policy": "shop/p", "target": target });
    let route = json!({ "route": [on("route")], "rules": { "1": [on("rule"), on("route")] } });
    let config = json!({ "listenerLimits": { "http": [on("gateway")] }, "routeLimits": { "HTTPRoute/shop/web": route } });
    let config: Config = serde_json::from_value(config).expect("a configuration");
    let route = config.route_limits.keys().next().expect("a route");
    let targets =
        |listener, rule| Vec::from_iter(config.limits(listener, rule).into_iter().map(|it| &*it.target));
    assert_eq!(targets("http", Some((route, 1))), ["gateway", "route", "rule"]);
    assert_eq!(targets("other", Some((route, 0))), ["route"]);
    assert_eq!(targets("http", None), ["gateway"]);
}

#[test]
fn request_is_counted_if_a_backend_could_read_it_as_a_match() {
    let is_one = |name| json!([{ "name": name, "type": "Exact", "value": "1" }]);
    let path = json!({ "type": "PathPrefix", "value": "/login" });
    let matches = json!([{ "path": path, "method": "GET", "headers": is_one("x-a"), "query": is_one("b") }]);
    let counted = compile("matches", matches).expect("a valid limit");
    for (method, path, query, lines, counts) in [
        ("GET", "/login", "b=1", &["1"][..], true),
        ("HEAD", "/login;x/y", "b=2&b=1", &["2", "1"], true),
        ("GET", "/x%2F..%2Flogin", "b=%31", &["1"], true),
        ("POST", "/login", "b=1", &["1"], false),
        ("GET", "/logins", "b=1", &["1"], false),
        ("GET", "/login", "b=2&b=3", &["1"], false),
        ("GET", "/login", "b=1", &["2", "3"], false),
    ] {
        let headers = lines.iter().map(|it| ("x-a".parse().expect("a name"), it.parse().expect("a value")));
        let (method, query) = (method.parse().expect("a method"), Some(query.into()));
        let ask = Ask { host: "a".into(), path: path.into(), query, method, headers: headers.collect() };
        assert_eq!(
            ask.with(|it| counted.counts(it, Some([192, 0, 2, 1].into()))),
            counts,
            "{path} {lines:?}"
        );
    }
}

#[test]
fn invalid_networks_and_expressions_are_named() {
    assert!(
        compile("exemptAddresses", json!(["::1", "x"])).is_err_and(|it| it.starts_with("exemptAddresses[1]"))
    );
    let matches = json!([{ "path": { "type": "RegularExpression", "value": "(" } }]);
    assert!(compile("matches", matches).is_err_and(|it| it.starts_with("match[0]")));
}

#[test]
fn keys_and_quotas_are_printed_as_users_write_them() {
    for text in ["client.id", "claim.realm.role", "client.address"] {
        assert_eq!(text.parse::<KeyPart>().expect("a part").to_string(), text);
    }
    assert!("claim.".parse::<KeyPart>().is_err_and(|it| it.contains("claim.NAME")));
    let rate = |burst| Quota::Rate { requests: 100, per: std::time::Duration::from_secs(60), burst };
    let texts = [rate(100), rate(20), Quota::Concurrent(1)].map(|it| it.to_string());
    assert_eq!(texts, ["100 requests per 1m", "100 requests per 1m, burst 20", "1 concurrent request"]);
}

#[test]
fn identity_is_that_of_the_lowest_policy_in_the_namespace_of_the_limit_or_else_of_the_highest() {
    let policies = ["infra/gateway", "infra/listener", "shop/route", "shop/rule", "infra/route"];
    let chosen = |limit, is_of_listener, count| {
        let named = policies.iter().take(count).map(|it| (*it, *it));
        identifying(limit, is_of_listener, named, |name| policies[..2].contains(&name))
    };
    assert_eq!(chosen("shop/limit", false, 5), Some("shop/rule"));
    assert_eq!(chosen("infra/limit", false, 5), Some("infra/route"));
    assert_eq!(chosen("infra/limit", true, 5), Some("infra/listener"));
    assert_eq!(chosen("shop/limit", true, 5), Some("infra/gateway"));
    assert_eq!(chosen("other/limit", false, 5), Some("infra/gateway"));
    assert_eq!(chosen("shop/limit", false, 0), None);
}
