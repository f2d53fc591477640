//! Routes that linger after a change: they refuse as before, and the current routes serve what they admit.

use std::sync::Arc;

use postern_config::lingering::{LostRoute, of_policy};
use postern_config::{Config, with_secrets_exposed};
use postern_dataplane_support::blocking::guards::{limiting_listener, limiting_route, on_listener, on_rule};
use postern_dataplane_support::blocking::{Backend, Gateway, config, filtered, rule};
use serde_json::{Value, json};

use super::limits::hourly;
use super::{KEY, WEB, api_key, send};

const OLD: &str = "shop/old:80";
const AUTH: &str = "shop/auth:80";

/// Returns the configuration `after` a change, with what lingers from `before`.
pub(super) fn with_lingering(before: Value, after: Value) -> Value {
    let [before, mut after] =
        [before, after].map(|it| serde_json::from_value::<Config>(it).expect("a configuration"));
    LostRoute::between(&Arc::new(before), &after).iter().for_each(|route| route.add_to(&mut after, 1));
    with_secrets_exposed(|| serde_json::to_value(after)).0.expect("JSON")
}

fn open(backend: &Backend) -> Value {
    config(&[rule("/", WEB)], &[(WEB, backend.address())])
}

#[test]
fn lost_match_refuses_as_before_and_admits_to_the_current_backend() {
    let (old, current) = (Backend::echo(), Backend::echo());
    let before =
        config(&[rule("/", WEB), rule("/a:b", OLD)], &[(WEB, current.address()), (OLD, old.address())]);
    let before = on_rule(before, 1, "shop/keys", api_key());
    let mut gateway = Gateway::with(|_| (), with_lingering(before, open(&current)));
    let statuses = ["GET /a:b", "GET /a%3Ab", "GET /other"].map(|it| send(&gateway, it, "").status);
    assert_eq!(statuses, [401, 400, 200]);

    let admitted = send(&gateway, "GET /a:b", &format!("{KEY}X-User: forged\r\n"));
    let received = admitted.body.to_lowercase();
    assert!(
        admitted.status == 200 && received.contains("x-api-key") && !received.contains("x-user"),
        "{received}"
    );
    assert_eq!(old.connections(), 0);

    gateway.apply(open(&current));
    assert_eq!(send(&gateway, "GET /a:b", "").status, 200);
}

#[test]
fn lost_route_gives_way_only_to_a_guarded_route_of_its_namespace() {
    let backend = Backend::echo();
    let before = on_rule(open(&backend), 0, "shop/keys", api_key());
    let guarded =
        on_rule(open(&backend), 0, "shop/local", json!({ "addresses": { "allow": ["127.0.0.0/8"] } }));
    let mut audited = guarded.clone();
    audited["accessPolicies"]["shop/local"]["audits"] = true.into();
    for (mut after, name, status) in [
        (audited, "HTTPRoute/shop/renamed", 401),
        (open(&backend), "HTTPRoute/shop/renamed", 401),
        (guarded.clone(), "HTTPRoute/shop/renamed", 200),
        (guarded, "HTTPRoute/other/web", 401),
    ] {
        let mut route = after["routes"]["HTTPRoute/shop/web"].take();
        route["created"] = 9.into();
        after["routes"] = json!({ name: route });
        let gateway = Gateway::with(|_| (), with_lingering(before.clone(), after));
        assert_eq!(["", KEY].map(|headers| send(&gateway, "GET /", headers).status), [status, 200], "{name}");
    }
}

#[test]
fn broken_route_does_not_fail_its_successor() {
    let backend = Backend::echo();
    let mut broken = rule("/", WEB);
    broken["action"] =
        json!({ "type": "fail", "reason": "UnsupportedValue", "message": "its filter is unknown" });
    let mut after = open(&backend);
    let route = after["routes"]["HTTPRoute/shop/web"].take();
    after["routes"] = json!({ "HTTPRoute/shop/working": route });
    let gateway = Gateway::with(|_| (), with_lingering(config(&[broken], &[]), after));
    assert_eq!(send(&gateway, "GET /", "").status, 200);
}

#[test]
fn lost_match_without_a_current_rule_is_not_found() {
    let backend = Backend::echo();
    let with_rule = |path| config(&[rule(path, WEB)], &[(WEB, backend.address())]);
    let before = on_rule(with_rule("/a"), 0, "shop/keys", api_key());
    let gateway = Gateway::with(|_| (), with_lingering(before, with_rule("/b")));
    assert_eq!(["", KEY].map(|headers| send(&gateway, "GET /a", headers).status), [404, 404]);
}

#[test]
fn rule_keeps_the_filter_that_it_drops_and_the_service_of_that_filter() {
    let backend = Backend::echo();
    let service = Backend::start(|mut peer| {
        while let Some(request) = peer.request() {
            let status = if request.header("authorization").is_empty() { "403 Forbidden" } else { "200 OK" };
            peer.send(format!("HTTP/1.1 {status}\r\nContent-Length: 0\r\n\r\n"));
        }
    });
    let auth = json!([{ "type": "externalAuth", "backend": AUTH, "service": { "type": "http" } }]);
    let before = config(&[filtered("/", WEB, auth)], &[(WEB, backend.address()), (AUTH, service.address())]);
    let local = json!({ "addresses": { "allow": ["127.0.0.0/8"] } });
    for after in [open(&backend), on_rule(open(&backend), 0, "shop/local", local)] {
        let gateway = Gateway::with(|_| (), with_lingering(before.clone(), after));
        let statuses = ["", "Authorization: x\r\n"].map(|headers| send(&gateway, "GET /", headers).status);
        assert_eq!(statuses, [403, 200]);
    }
}

/// Returns a configuration in which the rule for `/a` lingers. It has the same filter as the current rule, which asks `service`.
fn with_lingering_filter(backend: &Backend, service: &Backend) -> Value {
    let auth = json!([{ "type": "externalAuth", "backend": AUTH, "service": { "type": "http" } }]);
    let rules = ["/", "/a"].map(|path| filtered(path, WEB, auth.clone()));
    let backends = [(WEB, backend.address()), (AUTH, service.address())];
    with_lingering(config(&rules, &backends), config(&rules[..1], &backends))
}

fn refusing_service() -> Backend {
    Backend::start(|mut peer| {
        while peer.request().is_some() {
            peer.send("HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n");
        }
    })
}

#[test]
fn service_of_a_lost_rule_gets_no_request_that_the_listener_refuses() {
    let (backend, service) = (Backend::echo(), refusing_service());
    let gateway =
        Gateway::with(|_| (), on_listener(with_lingering_filter(&backend, &service), "shop/keys", api_key()));
    assert_eq!((send(&gateway, "GET /a", "").status, service.connections()), (401, 0));
    assert_eq!(send(&gateway, "GET /a", KEY).status, 403);
}

#[test]
fn limit_of_the_class_counts_what_the_service_of_a_lost_rule_responds_to() {
    let (backend, service) = (Backend::echo(), refusing_service());
    let limit = json!({ "limits": [hourly("all", &[], 2)], "isOfClass": true });
    let gateway = Gateway::with(
        |_| (),
        limiting_listener(with_lingering_filter(&backend, &service), "platform/p", limit),
    );
    assert_eq!([(); 3].map(|()| send(&gateway, "GET /a", "").status), [403, 403, 429]);
}

#[test]
fn redirect_to_https_and_a_blocking_rule_linger_and_an_open_rule_does_not() {
    let backend = Backend::echo();
    let without_backends = |mut rule: Value| {
        rule["action"]["backends"] = json!([]);
        rule
    };
    let redirect = |to| json!([{ "type": "requestRedirect", "scheme": to, "statusCode": 301 }]);
    let (mut elsewhere, mut failing) = (redirect("https"), rule("/failing", WEB));
    elsewhere[0]["hostname"] = "www.test".into();
    failing["action"] =
        json!({ "type": "fail", "reason": "BackendNotFound", "message": "its service is missing" });
    let rules = [
        without_backends(filtered("/secure", WEB, redirect("https"))),
        without_backends(rule("/blocked", WEB)),
        without_backends(filtered("/moved", WEB, redirect("http"))),
        without_backends(filtered("/elsewhere", WEB, elsewhere)),
        rule("/blocked/public", WEB),
        failing,
    ];
    let gateway = Gateway::with(|_| (), with_lingering(config(&rules, &[]), open(&backend)));
    let statuses = ["/secure", "/blocked", "/failing", "/moved", "/elsewhere", "/blocked/public"]
        .map(|path| send(&gateway, &format!("GET {path}"), "").status);
    assert_eq!(statuses, [301, 500, 500, 200, 200, 200]);
}

#[test]
fn limit_counts_a_request_once_whether_the_current_rule_has_it_or_not() {
    let backend = Backend::echo();
    let limited =
        |config| limiting_route(config, None, "shop/p", json!({ "limits": [hourly("all", &[], 2)] }));
    for after in [limited(open(&backend)), open(&backend)] {
        let before = limited(config(&[rule("/a", WEB)], &[(WEB, backend.address())]));
        let gateway = Gateway::with(|_| (), with_lingering(before, after));
        assert_eq!([(); 3].map(|()| send(&gateway, "GET /a", "").status), [200, 200, 429]);
    }
}

#[test]
fn limit_of_the_listener_counts_a_request_once_and_goes_on_counting_while_it_lingers() {
    let backend = Backend::echo();
    let limited =
        |config, name: &str| limiting_listener(config, name, json!({ "limits": [hourly("all", &[], 2)] }));
    let before = on_rule(config(&[rule("/a", WEB)], &[(WEB, backend.address())]), 0, "shop/keys", api_key());
    let after = with_lingering(before, open(&backend));
    let mut gateway = Gateway::with(|_| (), limited(after.clone(), "shop/p"));
    assert_eq!([(); 3].map(|()| send(&gateway, "GET /a", KEY).status), [200, 200, 429]);
    gateway.apply(limited(after, &of_policy("shop/p")));
    assert_eq!(send(&gateway, "GET /a", KEY).status, 429);
}

#[test]
fn other_route_goes_on_removing_the_identity_header_of_a_lost_route() {
    let backend = Backend::echo();
    let mut before =
        on_rule(config(&[rule("/a", WEB)], &[(WEB, backend.address())]), 0, "shop/keys", api_key());
    let mut after = open(&backend);
    after["routes"] = json!({ "HTTPRoute/shop/open": after["routes"]["HTTPRoute/shop/web"] });
    before["routes"]["HTTPRoute/shop/open"] = after["routes"]["HTTPRoute/shop/open"].clone();
    before["identityHeaders"]["HTTPRoute/shop/open"] =
        json!([{ "listener": "http", "rule": 0, "names": ["x-user"] }]);
    let gateway = Gateway::with(|_| (), with_lingering(before, after));
    let answer = send(&gateway, "GET /other", "X-User: forged\r\n");
    assert!(answer.status == 200 && !answer.body.contains("forged"), "{}", answer.body);
}
