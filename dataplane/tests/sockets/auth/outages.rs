//! `timeout` and `onFailure` of an AccessPolicy's service: only an outage lets a request pass, and only if the policy says so.

use std::net::SocketAddr;
use std::time::Duration;

use http::Response;
use postern_dataplane::AccessLogOutput;
use postern_dataplane_support::blocking::guards::on_listener;
use postern_dataplane_support::blocking::{Backend, Gateway, Log, config, h2c, rule};
use serde_json::{Value, json};

use super::external_auth::{ALLOWED, GET, service};
use super::external_auth_grpc::{decide, service_with};

pub(super) const AUTH: &str = "shop/auth:80";
const SKIPPED: &str =
    "postern_access_refusals_total{policy=\"shop/guard\",reason=\"auth_skipped\",mode=\"audit\"}";

/// Returns each way to ask over HTTP.
pub(super) fn checks() -> [Value; 3] {
    let copied = json!(["authorization", "x-user-*"]);
    let http = json!({ "type": "http", "responseHeaders": copied });
    let forward = json!({ "backend": AUTH, "path": "/check", "responseHeaders": copied });
    [
        json!({ "service": { "backend": AUTH, "service": http, "maxBody": 3 } }),
        json!({ "forwardAuth": forward }),
        json!({ "authRequest": forward }),
    ]
}

pub(super) fn protected(policy: Value, auth: SocketAddr, backend: &Backend) -> Value {
    let config = config(&[rule("/", "shop/web:80")], &[("shop/web:80", backend.address()), (AUTH, auth)]);
    on_listener(config, "shop/guard", policy)
}

fn failing_open(external: &Value, auth: SocketAddr) -> (Gateway, Backend) {
    let (backend, policy) = (Backend::echo(), json!({ "external": external, "externalFailsOpen": true }));
    (Gateway::with(|_| (), protected(policy, auth, &backend)), backend)
}

fn responding(status: u16) -> Backend {
    service(&format!("HTTP/1.1 {status} No\r\nX-User-Name: ada\r\nContent-Length: 0\r\n\r\n"))
}

fn get(gateway: &Gateway, target: &str) -> u16 {
    gateway.ask(&format!("GET {target} HTTP/1.1\r\nHost: a\r\n\r\n")).status
}

#[test]
fn request_passes_an_outage_without_the_headers_of_the_service() {
    let services = [responding(500), responding(503), Backend::start(drop)];
    // The port stays reserved, and nothing listens on it.
    let dead = tokio::net::TcpSocket::new_v4().expect("a socket");
    dead.bind(([127, 0, 0, 1], 0).into()).expect("a port");
    for (index, auth) in services.iter().map(Backend::address).chain(dead.local_addr()).enumerate() {
        for external in checks() {
            let (gateway, backend) = failing_open(&external, auth);
            let answer = gateway.ask(
                "POST / HTTP/1.1\r\nHost: a\r\nAuthorization: eve\r\nX-User-Name: eve\r\nX_User_Name: eve\r\n\
                 Content-Length: 3\r\n\r\nabc",
            );
            assert_eq!(answer.status, 200, "service {index} of {external}");
            let forwarded = &backend.received()[0];
            assert_eq!(forwarded.body, b"abc");
            for name in ["authorization", "x-user-name", "x_user_name"] {
                assert!(forwarded.header(name).is_empty(), "{name} with service {index} of {external}");
            }
            gateway.await_value(SKIPPED, 1);
        }
    }
}

#[test]
fn response_of_a_service_that_works_is_no_outage() {
    let large = service(&format!("HTTP/1.1 403 No\r\nContent-Length: 300000\r\n\r\n{}", "x".repeat(300_000)));
    let broken = Backend::start(|mut peer| {
        peer.request();
        peer.send("HTTP/1.1 403 No\r\nContent-Length: 9\r\n\r\nno");
    });
    let unreadable = ["x".repeat(1 << 20), "a\0b".into()].map(|quoted| {
        Backend::start(move |mut peer| {
            peer.request();
            peer.send(format!("HTTP/1.1 403 No\r\nX-Quoted: {quoted}\r\nContent-Length: 0\r\n\r\n"));
        })
    });
    for (index, auth) in [304, 403, 431, 501, 505]
        .map(responding)
        .into_iter()
        .chain([large, broken])
        .chain(unreadable)
        .enumerate()
    {
        for external in checks() {
            let (gateway, backend) = failing_open(&external, auth.address());
            assert!(gateway.ask(GET).status >= 400, "service {index} of {external}");
            assert_eq!(backend.connections(), 0, "service {index} of {external}");
        }
    }
}

#[test]
fn request_that_cannot_be_asked_about_does_not_pass() {
    let auth = responding(503);
    let (gateway, _backend) = failing_open(&checks()[0], auth.address());
    assert_eq!(gateway.ask("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 4\r\n\r\nabcd").status, 413);

    let external =
        json!({ "authRequest": { "backend": AUTH, "path": "/check/%{http.request.header.x-tenant}" } });
    let (gateway, _backend) = failing_open(&external, auth.address());
    let status =
        |tenant| gateway.ask(&format!("GET / HTTP/1.1\r\nHost: a\r\nX-Tenant: {tenant}\r\n\r\n")).status;
    assert_eq!(["shop", ".."].map(status), [200, 500]);
}

#[test]
fn failure_for_one_spelling_of_a_path_does_not_skip_the_other() {
    let auth = Backend::start(|mut peer| {
        while let Some(request) = peer.request() {
            let status = if request.line().starts_with("GET /private") { 403 } else { 500 };
            peer.send(format!("HTTP/1.1 {status} No\r\nContent-Length: 0\r\n\r\n"));
        }
    });
    let (gateway, _backend) = failing_open(&checks()[0], auth.address());
    assert_eq!(["//private", "//public"].map(|path| get(&gateway, path)), [403, 200]);
}

#[test]
fn grpc_service_is_down_only_with_an_error_of_its_own() {
    let external =
        json!({ "service": { "backend": AUTH, "protocol": "h2c", "service": { "type": "grpc" } } });
    let (auth, runtime) = service_with(decide);
    let (gateway, _backend) = failing_open(&external, auth);
    assert_eq!(["/error", "/deny", "/host", "/both"].map(|path| get(&gateway, path)), [200, 403, 503, 503]);
    // A message that is too large gets RESOURCE_EXHAUSTED.
    for (code, status) in [("14", 200), ("13", 200), ("8", 503), ("7", 503)] {
        let auth = runtime.block_on(h2c::serve(move |request, mut respond| async move {
            let mut body = request.into_body();
            while let Some(Ok(_)) = body.data().await {}
            let head =
                Response::builder().header("content-type", "application/grpc").header("grpc-status", code);
            respond.send_response(head.body(()).expect("a response"), true).expect("a stream");
        }));
        let (gateway, _backend) = failing_open(&external, auth);
        assert_eq!(get(&gateway, "/"), status, "{code}");
    }
}

#[test]
fn timeout_ends_the_wait_and_the_log_names_the_policy() {
    let (silent, backend) = (service(""), Backend::echo());
    for (external, closed) in checks().into_iter().zip([503, 503, 500]) {
        for (fails_open, status) in [(false, closed), (true, 200)] {
            let policy =
                json!({ "external": external, "externalTimeout": 20, "externalFailsOpen": fails_open });
            let log = Log::default();
            let gateway = Gateway::with(
                |settings| {
                    settings.limits.callout = Duration::from_secs(3600);
                    settings.access_log = AccessLogOutput::Writer(Box::new(log.clone()));
                },
                protected(policy, silent.address(), &backend),
            );
            assert_eq!(gateway.ask(GET).status, status, "{external}");
            drop(gateway);
            let line: Value = serde_json::from_str(&log.text()).expect("one line");
            assert_eq!((line["policy"].as_str(), line["reason"].is_null()), (Some("shop/guard"), fails_open));
        }
    }
}

#[test]
fn timeout_may_be_longer_than_that_of_callouts() {
    let slow = Backend::start(|mut peer| {
        peer.request();
        std::thread::sleep(Duration::from_millis(50));
        peer.send(ALLOWED);
    });
    let (backend, policy) =
        (Backend::echo(), json!({ "external": checks()[0], "externalTimeout": 3_600_000 }));
    let config = protected(policy, slow.address(), &backend);
    let gateway = Gateway::with(|settings| settings.limits.callout = Duration::from_millis(1), config);
    assert_eq!(gateway.ask(GET).status, 200);
}

#[test]
fn denial_whose_http2_head_is_too_large_is_no_outage() {
    let external =
        json!({ "service": { "backend": AUTH, "protocol": "h2c", "service": { "type": "http" } } });
    let (_, runtime) = service_with(decide);
    let auth = runtime.block_on(h2c::serve(|_, mut respond| async move {
        let head = Response::builder().status(403).header("x-quoted", "x".repeat(1 << 20));
        let _ = respond.send_response(head.body(()).expect("a response"), true);
    }));
    let (gateway, _backend) = failing_open(&external, auth);
    assert_eq!(get(&gateway, "/"), 503);
}
