//! When a request is refused, and what its client gets.

use postern_dataplane::ClientAddress;
use postern_dataplane_support::blocking::guards::{on_listener, on_rule};
use postern_dataplane_support::blocking::{Backend, Gateway, config, filtered};
use serde_json::json;

use super::{KEY, WEB, api_key, closed, logging, outcomes, send, two_rules, with};

const PREFLIGHT: &str = "Origin: https://app\r\nAccess-Control-Request-Method: PUT\r\n";

#[test]
fn request_is_refused_before_its_body_is_asked_for() {
    let backend = Backend::echo();
    let gateway = Gateway::with(|_| (), on_rule(two_rules(&backend), 0, "shop/key", api_key()));
    let mut client = gateway.client();
    client.send("POST /a HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 9\r\n\r\n");
    let answer = client.head();
    assert!(answer.status == 401 && answer.header("www-authenticate").is_some(), "{}", answer.head);
    assert_eq!(backend.connections(), 0);
}

#[test]
fn csrf_comes_before_authentication_and_authorization_after_it() {
    let backend = Backend::echo();
    let rules =
        json!({ "allow": [{ "claims": [{ "name": "sub", "anyOf": ["alice"] }], "methods": ["POST"] }] });
    let policy = with(with(api_key(), "csrf", json!([])), "authorization", rules);
    let (gateway, log) = logging(on_listener(two_rules(&backend), "shop/p", policy));
    let requests = [
        ("POST /a", "Origin: http://b\r\n"),
        ("POST /a", "Origin: http://a\r\n"),
        ("PUT /a", KEY),
        ("POST /a", KEY),
    ];
    assert_eq!(
        requests.map(|(request, headers)| send(&gateway, request, headers).status),
        [403, 401, 403, 200]
    );
    drop(gateway);
    let [csrf, unknown, forbidden] = ["csrf_denied", "unauthenticated", "forbidden"].map(|it| [it, "shop/p"]);
    assert_eq!(outcomes(&log), json!([csrf, unknown, forbidden, [null, null]]));
}

#[test]
fn only_a_cors_filter_answers_a_preflight_without_credentials() {
    let backend = Backend::echo();
    let cors = json!([{ "type": "cors", "allowOrigins": ["https://app"], "maxAge": 5 }]);
    let rules =
        [filtered("/a", WEB, cors.clone()), filtered("/b", WEB, json!([])), filtered("/c", WEB, cors)];
    let config = on_listener(config(&rules, &[(WEB, backend.address())]), "shop/key", api_key());
    let gateway = Gateway::with(|_| (), on_rule(config, 2, "shop/closed", closed()));
    assert_eq!(
        ["OPTIONS /a", "OPTIONS /b", "OPTIONS /c"].map(|it| send(&gateway, it, PREFLIGHT).status),
        [200, 401, 403]
    );
    assert_eq!(send(&gateway, "OPTIONS /a", "Origin: https://app\r\n").status, 401);
    let refused = send(&gateway, "PUT /a", PREFLIGHT);
    assert_eq!((refused.status, refused.header("access-control-allow-origin")), (401, Some("https://app")));
    assert_eq!(backend.connections(), 0);
}

#[test]
fn redirect_to_https_asks_for_no_credentials() {
    let rules = [("/a", "https"), ("/b", "http"), ("/c", "https")].map(|(path, scheme)| {
        let mut rule =
            filtered(path, WEB, json!([{ "type": "requestRedirect", "scheme": scheme, "statusCode": 301 }]));
        rule["action"]["backends"] = json!([]);
        rule
    });
    let config = on_rule(on_listener(config(&rules, &[]), "shop/key", api_key()), 2, "shop/closed", closed());
    let gateway = Gateway::with(|_| (), config);
    assert_eq!(["GET /a", "GET /b", "GET /c"].map(|it| send(&gateway, it, "").status), [301, 401, 403]);
}

#[test]
fn error_responses_replace_refusals_and_keep_the_challenge() {
    let backend = Backend::echo();
    let mut config = on_listener(two_rules(&backend), "shop/key", api_key());
    config["trafficPolicies"] =
        json!({ "shop/pages": { "errorResponses": [crate::traffic::page("401", "gateway", "ours")] } });
    config["listenerPolicies"] = json!({ "http": [["shop/pages"]] });
    let gateway = Gateway::with(|_| (), config);
    for request in ["GET /a", "GET /none"] {
        let answer = send(&gateway, request, "");
        assert_eq!((answer.status, &*answer.body), (401, "ours"));
        assert!(answer.header("www-authenticate").is_some());
    }
}

#[test]
fn grpc_and_grpc_web_clients_get_a_grpc_status() {
    let backend = Backend::echo();
    let mut config =
        on_rule(on_listener(two_rules(&backend), "shop/key", api_key()), 1, "shop/closed", closed());
    config["routes"] = json!({ "GRPCRoute/shop/web": config["routes"]["HTTPRoute/shop/web"] });
    let gateway = Gateway::with(|it| it.grpc_web = true, config);
    for kind in ["application/grpc", "application/grpc-web"] {
        for (request, status) in [("POST /a/Get", "16"), ("POST /b/Get", "7")] {
            let answer = send(&gateway, request, &format!("Content-Type: {kind}\r\n"));
            assert_eq!((answer.status, answer.header("grpc-status")), (200, Some(status)));
            assert!(answer.header("content-type").is_some_and(|it| it.starts_with(kind)), "{}", answer.head);
        }
    }
    assert_eq!(
        ["OPTIONS /a/Get", "OPTIONS /b/Get"].map(|it| send(&gateway, it, PREFLIGHT).status),
        [204, 403]
    );
    assert_eq!(backend.connections(), 0);
}

#[test]
fn forwarded_address_counts_only_behind_a_trusted_proxy() {
    let backend = Backend::echo();
    let config = on_listener(
        two_rules(&backend),
        "shop/office",
        json!({ "addresses": { "allow": ["192.0.2.0/24"] } }),
    );
    for (proxies, status) in [("127.0.0.0/8", 200), ("198.51.100.0/24", 403)] {
        let trust = |settings: &mut postern_dataplane::Settings| {
            settings.trusted_proxies = vec![proxies.parse().expect("a network")];
            settings.client_address = ClientAddress::TrustedProxies;
        };
        let gateway = Gateway::with(trust, config.clone());
        assert_eq!(send(&gateway, "GET /a", "X-Forwarded-For: 192.0.2.1\r\n").status, status);
        assert_eq!(send(&gateway, "GET /a", "X-Forwarded-For: 192.0.2.1, 203.0.113.1\r\n").status, 403);
    }
}

#[test]
fn computed_headers_are_on_refusals_and_never_reveal_a_credential() {
    let backend = Backend::echo();
    let mut config = on_listener(two_rules(&backend), "shop/key", api_key());
    let computed = json!([{ "name": "x-seen", "value": "%{url.path}:%{http.request.header.x-api-key}" }]);
    config["trafficPolicies"] = json!({ "shop/t": { "responseHeaders": {}, "computedHeaders": computed } });
    config["listenerPolicies"] = json!({ "http": [["shop/t"]] });
    let gateway = Gateway::with(|_| (), config);
    for (path, key, status) in [("/a", KEY, 200), ("/a", "X-Api-Key: wrong\r\n", 401), ("/unknown", KEY, 404)]
    {
        let answer = send(&gateway, &format!("GET {path}"), key);
        assert_eq!((answer.status, answer.header("x-seen")), (status, Some(&*format!("{path}:"))));
    }
}

#[test]
fn only_a_template_for_the_same_url_in_https_redirects_without_credentials() {
    for (location, status) in
        [("https://%{server.address}%{url.target}", 308), ("https://b%{url.target}", 401)]
    {
        let redirect = json!({
            "type": "regexRedirect", "pattern": "^", "location": location, "statusCode": 308, "keepQuery": false, "template": true,
        });
        let mut rule = filtered("/", WEB, json!([redirect]));
        rule["action"]["backends"] = json!([]);
        let gateway = Gateway::with(|_| (), on_listener(config(&[rule], &[]), "shop/key", api_key()));
        assert_eq!(send(&gateway, "GET /a", "").status, status);
    }
}
