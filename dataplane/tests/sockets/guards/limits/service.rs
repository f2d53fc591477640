//! Limits that a service with Envoy's rate limit protocol counts.

use std::net::SocketAddr;
use std::sync::mpsc::{Receiver, channel};

use bytes::Bytes;
use http::{HeaderMap, Response};
use postern_dataplane_support::blocking::guards::{limiting_listener, on_listener};
use postern_dataplane_support::blocking::{Backend, Gateway, h2c};
use postern_dataplane_support::reserved_address;
use prost::Message as _;
use serde_json::{Value, json};
use tokio::runtime::Runtime;

use self::messages::{Code, DescriptorStatus, RateLimit, RateLimitRequest, RateLimitResponse, Unit};
use super::{exceeded, get, hourly, limit, policy};
use crate::guards::{KEY, api_key, logging, outcomes, send, two_rules, with};

mod messages {
    include!("../../../../proto/ratelimit/generated.rs");
}

const SERVICE: &str = "shop/limits:8081";

struct Service {
    address: SocketAddr,
    asked: Receiver<RateLimitRequest>,
    _runtime: Runtime,
}

/// Starts a service that responds to every call with this message, or never.
fn service(message: Option<Vec<u8>>) -> Service {
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build();
    let (runtime, (sender, asked)) = (runtime.expect("a runtime"), channel());
    let address = runtime.block_on(h2c::serve(move |request, mut respond| {
        let (sender, message) = (sender.clone(), message.clone());
        async move {
            assert_eq!(request.uri().path(), "/envoy.service.ratelimit.v3.RateLimitService/ShouldRateLimit");
            let body = h2c::read(Response::new(request.into_body())).await.expect("a body").body;
            let _ = sender.send(RateLimitRequest::decode(&body[5..]).expect("a message"));
            let Some(message) = message else { return std::future::pending().await };
            let length = u32::try_from(message.len()).expect("a short message").to_be_bytes();
            let mut stream = respond.send_response(Response::new(()), false).expect("a stream");
            stream.send_data(Bytes::from([&[0][..], &length, &message].concat()), false).expect("a stream");
            let status = ("grpc-status".parse().expect("a name"), 0.into());
            stream.send_trailers(HeaderMap::from_iter([status])).expect("a stream");
        }
    }));
    Service { address, asked, _runtime: runtime }
}

fn responding(overall: Code, statuses: &[DescriptorStatus]) -> Service {
    service(Some(
        RateLimitResponse { overall_code: overall.into(), statuses: statuses.into() }.encode_to_vec(),
    ))
}

fn status(code: Code, remaining: u32) -> DescriptorStatus {
    DescriptorStatus {
        code: code.into(),
        current_limit: Some(RateLimit { requests_per_unit: 50, unit: Unit::Minute.into() }),
        limit_remaining: remaining,
        duration_until_reset: Some(messages::Duration { seconds: 41, nanos: 1 }),
    }
}

/// Returns a configuration whose listener has a policy with this service.
fn asking(backend: &Backend, service: SocketAddr, policy: Value, on_failure: &str) -> Value {
    let settings = json!({ "backend": SERVICE, "domain": "shop", "timeout": 4000, "onFailure": on_failure });
    let mut config = limiting_listener(two_rules(backend), "shop/p", with(policy, "service", settings));
    config["backends"][SERVICE] = json!({ "endpoints": [service] });
    config
}

fn once() -> Value {
    policy([hourly("one", &[], 1)])
}

/// Returns the entries and the numbers of each descriptor.
fn described(call: &RateLimitRequest) -> Vec<String> {
    let describe = |it: &messages::RateLimitDescriptor| {
        let entries = it.entries.iter().map(|it| format!("{}={}", it.key, it.value));
        let numbers = it.limit.map(|it| format!("{}/{:?}", it.requests_per_unit, it.unit()));
        Vec::from_iter(entries.chain(numbers)).join(" ")
    };
    call.descriptors.iter().map(describe).collect()
}

#[test]
fn service_gets_calls_for_each_phase_no_credential_and_numbers_only_without_a_key() {
    let (backend, service) = (Backend::echo(), responding(Code::Ok, &[]));
    let odd = json!({ "rate": { "requests": 5, "per": 10_000, "burst": 5 } });
    let limits = policy([
        hourly("total", &[], 8),
        hourly("network", &["client.address", "url.path"], 7),
        limit("key", &["http.request.header.x-api-key", "http.request.cookie.id"], odd),
        limit("local", &[], json!({ "concurrent": 1 })),
        hourly("user", &["client.id"], 9),
    ]);
    let config = on_listener(asking(&backend, service.address, limits, "deny"), "shop/key", api_key());
    assert_eq!(send(&Gateway::with(|_| (), config), "GET /a//b", KEY).status, 200);
    let calls = Vec::from_iter(service.asked.try_iter());
    assert!(calls.iter().all(|it| it.domain == "shop" && it.hits_addend == 1));
    let descriptor = |limit, rest| format!("policy=shop/p limit={limit} target=Gateway/web {rest}");
    let digest = "http.request.header.x-api-key=d16a80956c32f3f5fb979bea408abac8c3eef6c54ecb234279e337146cf87b47 \
                  http.request.cookie.id=-";
    let expected = [
        vec![descriptor("network", "client.address=127.0.0.1/32 url.path=/a/b"), descriptor("key", digest)],
        vec![descriptor("total", "8/Hour")],
        vec![descriptor("user", "client.id=alice client.policy=shop/key client.issuer=-")],
    ];
    assert_eq!(Vec::from_iter(calls.iter().map(described)), expected);
}

#[test]
fn decision_and_numbers_of_the_service_are_followed() {
    let backend = Backend::echo();
    let admitting = responding(Code::Ok, &[status(Code::Ok, 8)]);
    let gateway = Gateway::with(|_| (), asking(&backend, admitting.address, once(), "deny"));
    for answer in [(); 2].map(|()| send(&gateway, "GET /a", "")) {
        assert_eq!((answer.status, answer.header("ratelimit")), (200, Some("\"one\";r=8;t=42")));
        assert_eq!(answer.header("ratelimit-policy"), Some("\"one\";q=50;w=60"));
    }
    let refusing = responding(Code::OverLimit, &[status(Code::Ok, 8), status(Code::OverLimit, 0)]);
    let limits = policy([hourly("one", &[], 1), hourly("two", &[], 1)]);
    let gateway = Gateway::with(|_| (), asking(&backend, refusing.address, limits, "allow"));
    let answer = send(&gateway, "GET /a", "");
    assert_eq!((answer.status, answer.header("retry-after")), (429, Some("42")));
    assert_eq!(
        (answer.header("ratelimit"), exceeded(&gateway, "two", "enforce")),
        (Some("\"two\";r=0;t=42"), 1)
    );
    let terse = responding(Code::OverLimit, &[]);
    assert_eq!(get(&Gateway::with(|_| (), asking(&backend, terse.address, once(), "allow")), ["/a"]), [429]);
}

#[test]
fn service_is_not_asked_about_a_request_that_a_local_limit_refuses() {
    let (backend, service) = (Backend::echo(), responding(Code::Ok, &[]));
    let config = limiting_listener(asking(&backend, service.address, once(), "deny"), "shop/q", once());
    assert_eq!(get(&Gateway::with(|_| (), config), ["/a", "/a"]), [200, 429]);
    assert_eq!(service.asked.try_iter().count(), 1);
}

#[test]
fn limit_that_the_service_does_not_know_is_counted_locally() {
    let unknown = DescriptorStatus { code: Code::Ok.into(), ..DescriptorStatus::default() };
    let (backend, service) = (Backend::echo(), responding(Code::Ok, &[unknown]));
    let gateway = Gateway::with(|_| (), asking(&backend, service.address, once(), "allow"));
    assert_eq!(get(&gateway, ["/a", "/a"]), [200, 429]);
}

#[test]
fn failure_mode_covers_dead_slow_and_confused_services() {
    let backend = Backend::echo();
    let too_many = responding(Code::Ok, &[status(Code::Ok, 1); 2]);
    let (slow, garbage, empty) = (service(None), service(Some(vec![0xff; 9])), service(Some(Vec::new())));
    let dead = reserved_address();
    for address in [dead, slow.address, garbage.address, empty.address, too_many.address, backend.address()] {
        for (mode, statuses) in [("local", [200, 429]), ("allow", [200, 200]), ("deny", [503, 503])] {
            let mut config = asking(&backend, address, once(), mode);
            config["rateLimitPolicies"]["shop/p"]["service"]["timeout"] = 100.into();
            let gateway = Gateway::with(|_| (), config);
            assert_eq!(get(&gateway, ["/a", "/a"]), statuses, "{mode} at {address}");
            assert_eq!(gateway.counter("postern_rate_limit_service_failures_total{policy=\"shop/p\"}"), 2);
        }
    }
}

#[test]
fn unresolved_service_never_lifts_a_limit_and_an_audit_never_refuses() {
    let (backend, service) = (Backend::echo(), service(Some(Vec::new())));
    let name = "RateLimitPolicy/shop/p";
    for (mode, is_resolved, audits, status, reason) in [
        ("allow", false, false, 429, Some("rate_limited")),
        ("deny", false, false, 500, Some("invalid_policy")),
        ("deny", true, false, 503, Some("rate_limit_failed")),
        ("deny", false, true, 200, None),
        ("deny", true, true, 200, None),
    ] {
        let mut config = asking(&backend, service.address, with(once(), "audits", audits), mode);
        config["rateLimitPolicies"]["shop/p"]["service"]["backend"] = is_resolved.then_some(SERVICE).into();
        let (gateway, log) = logging(config);
        assert_eq!(get(&gateway, ["/a", "/a"])[1], status);
        drop(gateway);
        assert_eq!(outcomes(&log)[1], json!([reason, name]));
    }
}

#[test]
fn calls_that_wait_are_bounded() {
    const MAX_CALLS: usize = 1024;
    let (backend, service) = (Backend::echo(), service(None));
    let mut config = asking(&backend, service.address, once(), "deny");
    config["rateLimitPolicies"]["shop/p"]["service"]["timeout"] = 60_000.into();
    let gateway = Gateway::with(|_| (), config);
    let waiting = gateway.runtime().block_on(async {
        let mut waiting = Vec::new();
        for _ in 0..MAX_CALLS / 64 {
            let mut client = h2c::connect(gateway.address(80)).await;
            for _ in 0..64 {
                client = client.ready().await.expect("a connection");
                waiting.push(client.send_request(h2c::get("a", "/a").map(drop), true).expect("a stream"));
            }
        }
        waiting
    });
    for _ in &waiting {
        service.asked.recv_timeout(postern_dataplane_support::blocking::TIMEOUT).expect("a call");
    }
    assert_eq!(get(&gateway, ["/a"]), [503]);
}

#[test]
fn service_gets_no_digest_of_a_credential_for_another_namespace() {
    let (backend, service) = (Backend::echo(), responding(Code::Ok, &[]));
    let header = "http.request.header.x-api-key";
    let limits = policy([hourly("before", &[header], 1), hourly("after", &[header, "client.id"], 1)]);
    let config = on_listener(asking(&backend, service.address, limits, "deny"), "infra/key", api_key());
    assert_eq!(send(&Gateway::with(|_| (), config), "GET /a", KEY).status, 200);
    let entries = service.asked.try_iter().flat_map(|it| it.descriptors).flat_map(|it| it.entries);
    assert_eq!(Vec::from_iter(entries.filter(|it| it.key == header).map(|it| it.value)), ["-", "-"]);
}

#[test]
fn total_is_not_asked_about_after_a_refusal_or_a_failure_for_a_key() {
    let backend = Backend::echo();
    let limits = policy([hourly("total", &[], 1), hourly("client", &["client.address"], 9)]);
    for (service, statuses) in
        [(responding(Code::OverLimit, &[]), [429, 429]), (service(Some(Vec::new())), [200, 429])]
    {
        let gateway = Gateway::with(|_| (), asking(&backend, service.address, limits.clone(), "local"));
        assert_eq!(get(&gateway, ["/a", "/a"]), statuses);
        let asked = Vec::from_iter(service.asked.try_iter().flat_map(|it| described(&it)));
        assert_eq!(asked, ["policy=shop/p limit=client target=Gateway/web client.address=127.0.0.1/32"; 2]);
    }
}
