//! Which requests a rate counts, and what clients, the log and the metrics say.

use postern_dataplane_support::blocking::guards::{limiting_listener, limiting_route, on_listener, on_rule};
use postern_dataplane_support::blocking::{Backend, Gateway, config, filtered, gateway_with, h2c, rule};
use serde_json::json;

use super::{exceeded, get, get_with, hourly, limit, policy};
use crate::guards::{KEY, WEB, api_key, closed, logging, outcomes, send, two_rules, with};

#[test]
fn request_over_a_rate_gets_429_and_learns_when_to_return() {
    let backend = Backend::echo();
    let (gateway, log) =
        logging(limiting_listener(two_rules(&backend), "shop/p", policy([hourly("all", &[], 2)])));
    let [first, second, third] = ["GET /a", "GET /b", "GET /a"].map(|it| send(&gateway, it, ""));
    assert_eq!((first.status, first.header("ratelimit")), (200, Some("\"all\";r=1;t=1800")));
    assert_eq!(first.header("retry-after"), None);
    assert!(
        second.header("ratelimit").is_some_and(|it| it.starts_with("\"all\";r=0;t=3")),
        "{}",
        second.head
    );
    let wait: u32 = third.header("retry-after").expect("the header").parse().expect("seconds");
    assert!(third.status == 429 && (1700..=1800).contains(&wait), "{}", third.head);
    assert_eq!(third.header("ratelimit"), Some(&*format!("\"all\";r=0;t={wait}")));
    assert_eq!([&first, &third].map(|it| it.header("ratelimit-policy")), [Some("\"all\";q=2;w=3600"); 2]);
    assert_eq!((backend.received().len(), exceeded(&gateway, "all", "enforce")), (2, 1));
    drop(gateway);
    assert_eq!(
        outcomes(&log),
        json!([[null, null], [null, null], ["rate_limited", "RateLimitPolicy/shop/p"]])
    );
}

#[test]
fn headers_list_each_name_once_beside_those_of_the_backend() {
    let (mut gateway, backend) = gateway_with(|mut peer| {
        while peer.request().is_some() {
            peer.send("HTTP/1.1 200 OK\r\nRateLimit: \"own\";r=7\r\ncontent-length: 0\r\n\r\n");
        }
    });
    let fast = limit("fast", &[], json!({ "rate": { "requests": 5, "per": 100, "burst": 3 } }));
    let config = limiting_listener(two_rules(&backend), "shop/p", policy([hourly("same", &[], 9), fast]));
    let config = limiting_route(config, None, "shop/q", policy([hourly("same", &[], 4)]));
    let silent = with(policy([hourly("silent", &[], 1)]), "omitsHeaders", true);
    gateway.apply(limiting_route(config, Some(0), "shop/r", silent));
    let answer = send(&gateway, "GET /a", "");
    assert_eq!(answer.headers("ratelimit"), ["\"own\";r=7", "\"fast\";r=2;t=1, \"same\";r=3;t=900"]);
    assert_eq!(answer.headers("ratelimit-policy"), ["\"fast\";q=50;w=1, \"same\";q=4;w=3600"]);
    let refused = send(&gateway, "GET /a", "");
    assert!(
        refused.status == 429 && !refused.head.contains("ratelimit") && !refused.head.contains("retry-after")
    );
}

#[test]
fn each_target_has_its_own_counter_and_a_listener_counts_unrouted_requests() {
    let backend = Backend::echo();
    let one = || policy([hourly("one", &[], 1)]);
    let config = limiting_route(
        limiting_route(two_rules(&backend), Some(0), "shop/p", one()),
        Some(1),
        "shop/p",
        one(),
    );
    assert_eq!(
        get(&Gateway::with(|_| (), config), ["/a", "/b", "/a", "/b", "/c"]),
        [200, 200, 429, 429, 404]
    );
    let config = limiting_route(two_rules(&backend), None, "shop/p", one());
    assert_eq!(get(&Gateway::with(|_| (), config), ["/c", "/a", "/b"]), [404, 200, 429]);
    let config = limiting_listener(two_rules(&backend), "shop/p", one());
    assert_eq!(get(&Gateway::with(|_| (), config.clone()), ["/c", "/c", "/a"]), [404, 429, 429]);
    let config = on_listener(config, "shop/key", api_key());
    assert_eq!(get(&Gateway::with(|_| (), config), ["/c", "/c"]), [401, 429]);
}

#[test]
fn shared_counters_count_each_request_of_all_targets_once() {
    let backend = Backend::echo();
    let shared = || with(policy([hourly("all", &[], 3)]), "sharesCounters", true);
    let config = limiting_route(two_rules(&backend), Some(0), "shop/p", shared());
    let config = limiting_route(config, Some(1), "shop/p", shared());
    assert_eq!(get(&Gateway::with(|_| (), config.clone()), ["/a", "/b", "/a", "/b"]), [200, 200, 200, 429]);
    let config = limiting_listener(limiting_route(config, None, "shop/p", shared()), "shop/p", shared());
    assert_eq!(get(&Gateway::with(|_| (), config), ["/a", "/b", "/c", "/a"]), [200, 200, 404, 429]);
}

#[test]
fn refusal_has_the_status_of_its_policy() {
    let backend = Backend::echo();
    let config = limiting_listener(two_rules(&backend), "shop/p", policy([hourly("all", &[], 2)]));
    let own = with(policy([hourly("one", &[], 1)]), "statusCode", 503);
    let (gateway, log) = logging(limiting_route(config, Some(0), "shop/q", own));
    assert_eq!(get(&gateway, ["/a", "/a", "/b", "/b"]), [200, 503, 200, 429]);
    drop(gateway);
    assert_eq!(outcomes(&log)[1], json!(["rate_limited", "RateLimitPolicy/shop/q"]));
}

#[test]
fn refused_request_uses_up_no_other_limit() {
    let backend = Backend::echo();
    for key in [&[][..], &["client.id"]] {
        let config = limiting_listener(two_rules(&backend), "shop/p", policy([hourly("all", &[], 2)]));
        let config = limiting_route(config, Some(0), "shop/q", policy([hourly("one", key, 1)]));
        assert_eq!(
            get(&Gateway::with(|_| (), config), ["/a", "/a", "/a", "/b", "/b"]),
            [200, 429, 429, 200, 429]
        );
    }
}

#[test]
fn limit_counts_wrong_credentials_but_not_denied_addresses() {
    let backend = Backend::echo();
    let config = on_rule(on_listener(two_rules(&backend), "shop/key", api_key()), 1, "shop/closed", closed());
    let config = limiting_listener(config, "shop/p", policy([hourly("guesses", &["client.address"], 2)]));
    let gateway = Gateway::with(|_| (), config);
    assert_eq!(get(&gateway, ["/b", "/b", "/b"]), [403; 3]);
    assert_eq!(get_with(&gateway, ["X-Api-Key: a\r\n", "X-Api-Key: b\r\n", KEY]), [401, 401, 429]);
}

#[test]
fn refusal_passes_cors_and_error_responses_and_asks_for_no_body() {
    let backend = Backend::echo();
    let cors = json!([{ "type": "cors", "allowOrigins": ["https://app"], "maxAge": 5 }]);
    let mut config = config(&[filtered("/a", WEB, cors)], &[(WEB, backend.address())]);
    let page = json!({ "bodies": [{ "contentType": "text/html", "text": "slow down" }] });
    let pages = json!([{ "statuses": ["429"], "from": "gateway", "action": page }]);
    config["trafficPolicies"] = json!({ "shop/pages": { "errorResponses": pages } });
    config["listenerPolicies"] = json!({ "http": [["shop/pages"]] });
    let gateway = Gateway::with(|_| (), limiting_listener(config, "shop/p", policy([hourly("one", &[], 1)])));
    let preflight =
        || send(&gateway, "OPTIONS /a", "Origin: https://app\r\nAccess-Control-Request-Method: GET\r\n");
    assert_eq!([preflight().status, get(&gateway, ["/a"])[0], preflight().status], [200; 3]);
    let refused =
        send(&gateway, "POST /a", "Origin: https://app\r\nExpect: 100-continue\r\nContent-Length: 9\r\n");
    assert_eq!((refused.status, &*refused.body), (429, "slow down"));
    assert_eq!(refused.header("access-control-allow-origin"), Some("https://app"));
    assert!(refused.header("retry-after").is_some(), "{}", refused.head);
}

#[test]
fn http2_gets_the_headers_and_grpc_gets_resource_exhausted() {
    let backend = Backend::echo();
    let config = limiting_listener(two_rules(&backend), "shop/p", policy([hourly("one", &[], 1)]));
    let gateway = Gateway::with(|_| (), config);
    gateway.runtime().block_on(async {
        let client = h2c::connect(gateway.address(80)).await;
        let admitted = h2c::ask(&client, h2c::get("a", "/a")).await.expect("a response").head;
        assert_eq!(admitted.headers["ratelimit"], "\"one\";r=0;t=3600");
        let call = http::Request::post("http://a/a").header("content-type", "application/grpc").body("");
        let refused = h2c::ask(&client, call.expect("a request")).await.expect("a response").head;
        assert!(refused.status == 200 && refused.headers["grpc-status"] == "8", "{refused:?}");
    });
}

#[test]
fn audit_counts_and_logs_but_changes_no_response() {
    let backend = Backend::echo();
    let audit = with(policy([hourly("one", &[], 1)]), "audits", true);
    let (gateway, log) = logging(limiting_listener(two_rules(&backend), "shop/p", audit));
    for answer in [(); 2].map(|()| send(&gateway, "GET /a", "")) {
        assert!(answer.status == 200 && !answer.head.contains("ratelimit"), "{}", answer.head);
    }
    assert_eq!(exceeded(&gateway, "one", "audit"), 1);
    drop(gateway);
    assert_eq!(outcomes(&log), json!([[null, null], [null, "RateLimitPolicy/shop/p"]]));
}

#[test]
fn limit_counts_only_what_it_matches() {
    let backend = Backend::echo();
    let matches = json!([{ "path": { "type": "Exact", "value": "/a/login" } }]);
    let login = with(hourly("login", &[], 1), "matches", matches);
    let exempt = with(hourly("others", &[], 1), "exemptAddresses", json!(["127.0.0.0/8"]));
    let invalid = with(hourly("invalid", &[], 1), "exemptAddresses", json!(["nowhere"]));
    let config = limiting_listener(two_rules(&backend), "shop/p", policy([login, exempt, invalid]));
    let targets = ["/a", "/a/login", "/a", "/a//login", "/a/login;x"];
    assert_eq!(get(&Gateway::with(|_| (), config), targets), [200, 200, 200, 429, 429]);
}

#[test]
fn counts_outlive_edits_and_end_with_their_policy() {
    let backend = Backend::echo();
    let limited =
        |config, requests| limiting_listener(config, "shop/p", policy([hourly("all", &[], requests)]));
    let mut gateway = Gateway::with(|_| (), limited(two_rules(&backend), 1));
    assert_eq!(get(&gateway, ["/a", "/a"]), [200, 429]);
    gateway.apply(limited(config(&[rule("/", WEB)], &[(WEB, backend.address())]), 1));
    assert_eq!(get(&gateway, ["/a"]), [429]);
    gateway.apply(limited(two_rules(&backend), 2));
    assert_eq!(get(&gateway, ["/a", "/a"]), [200, 429]);
    assert_eq!(exceeded(&gateway, "all", "enforce"), 3);
    gateway.apply(with(limited(two_rules(&backend), 2), "rateLimitPolicies", json!({})));
    assert_eq!(get(&gateway, ["/a"]), [200]);
    assert!(!gateway.metrics().contains("postern_rate_limit_refusals_total{"));
}
