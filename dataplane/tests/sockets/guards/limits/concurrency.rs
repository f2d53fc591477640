//! Limits on requests in progress.

use std::time::{Duration, Instant};

use postern_dataplane_support::blocking::guards::{limiting_listener, limiting_route};
use postern_dataplane_support::blocking::{Backend, Client, Gateway, TIMEOUT};
use serde_json::{Value, json};

use super::{exceeded, get, hourly, limit, policy};
use crate::guards::{logging, outcomes, send, two_rules};

/// Starts a backend that never ends the response for `/a/slow`, and accepts WebSockets at `/a/socket`.
fn backend() -> Backend {
    Backend::start(|mut peer| {
        while let Some(request) = peer.request() {
            peer.send(match request.line().split(' ').nth(1) {
                Some("/a/slow") => "HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\na",
                Some("/a/socket") => {
                    "HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n"
                }
                _ => "HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n",
            });
        }
    })
}

fn one_at_a_time(backend: &Backend) -> Value {
    limiting_listener(two_rules(backend), "shop/p", policy([limit("one", &[], json!({ "concurrent": 1 }))]))
}

fn begin(gateway: &Gateway, path: &str, headers: &str, status: u16) -> Client {
    let mut client = gateway.client();
    client.send(format!("GET {path} HTTP/1.1\r\nHost: a\r\n{headers}\r\n"));
    let answer = client.head();
    let described = Some("\"one\";q=1;qu=\"concurrent-requests\"");
    assert_eq!((answer.status, answer.header("ratelimit-policy")), (status, described));
    client
}

/// Waits until the gateway has noticed the end of the request in progress.
fn await_admission(gateway: &Gateway) {
    let began = Instant::now();
    while get(gateway, ["/b"]) != [200] {
        assert!(began.elapsed() < TIMEOUT, "the permit is not released");
        std::thread::sleep(Duration::from_millis(10));
    }
}

#[test]
fn permit_lasts_until_the_response_ends_also_across_an_edit() {
    let backend = backend();
    let (mut gateway, log) = logging(one_at_a_time(&backend));
    let slow = begin(&gateway, "/a/slow", "", 200);
    gateway.apply(limiting_route(
        one_at_a_time(&backend),
        Some(0),
        "shop/q",
        policy([hourly("more", &[], 9)]),
    ));
    let refused = send(&gateway, "GET /b", "");
    assert_eq!(refused.status, 429);
    assert_eq!(
        [refused.header("ratelimit"), refused.header("retry-after")],
        [Some("\"one\";r=0"), Some("1")]
    );
    assert_eq!(exceeded(&gateway, "one", "enforce"), 1);
    drop(slow);
    await_admission(&gateway);
    drop(gateway);
    assert_eq!(outcomes(&log)[0], json!(["concurrency_limited", "RateLimitPolicy/shop/p"]));
}

#[test]
fn permit_lasts_as_long_as_a_websocket() {
    let backend = backend();
    let gateway = Gateway::with(|_| (), one_at_a_time(&backend));
    let upgrade = "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n\
                   Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n";
    let socket = begin(&gateway, "/a/socket", upgrade, 101);
    assert_eq!(get(&gateway, ["/b"]), [429]);
    drop(socket);
    await_admission(&gateway);
}

#[test]
fn request_that_has_ended_or_is_refused_holds_no_permit() {
    let backend = backend();
    let config = limiting_route(one_at_a_time(&backend), Some(0), "shop/q", policy([hourly("rate", &[], 1)]));
    let gateway = Gateway::with(|_| (), config);
    let mut client = gateway.client();
    let statuses = ["/a", "/a", "/b", "/c", "/b"].map(|path| {
        client.send(format!("GET {path} HTTP/1.1\r\nHost: a\r\n\r\n"));
        client.answer().status
    });
    assert_eq!(statuses, [200, 429, 200, 404, 200]);
}
