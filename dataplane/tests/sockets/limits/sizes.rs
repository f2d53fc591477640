//! Larger heads and more streams than the defaults allow.

use std::sync::Arc;

use futures::future::join_all;
use postern_dataplane::Settings;
use postern_dataplane_support::blocking::{Backend, Gateway, h2c, h2c_rule, rule};
use postern_dataplane_support::within;
use serde_json::json;
use tokio::runtime::Runtime;
use tokio::sync::{Barrier, Semaphore};

use super::gateway;

const STREAMS: u32 = 1500;

fn large_heads(settings: &mut Settings) {
    settings.limits.head_bytes = 1 << 20;
}

/// Returns one header of 300 kB, and 1,000 of 300 bytes each.
fn large_headers() -> Vec<(String, String)> {
    let many = (0..1000).map(|number| (format!("x-{number}"), "v".repeat(300)));
    many.chain([("authorization".into(), "t".repeat(300_000))]).collect()
}

/// Sends these headers over HTTP/1.1 and over HTTP/2, and returns both statuses.
fn statuses(gateway: &Gateway, headers: &[(String, String)]) -> (u16, u16) {
    let lines: String = headers.iter().flat_map(|(name, value)| [name, ": ", value, "\r\n"]).collect();
    let first = gateway.ask(&format!("GET / HTTP/1.1\r\nHost: a\r\n{lines}\r\n")).status;
    let request =
        headers.iter().fold(http::Request::get("http://a/"), |it, (name, value)| it.header(name, value));
    let second = gateway.runtime().block_on(async {
        h2c::ask(&h2c::connect(gateway.address(80)).await, request.body("").expect("a request")).await
    });
    (first, second.expect("a response").head.status.as_u16())
}

#[test]
fn large_head_passes_between_both_protocols() {
    let headers = large_headers();
    let backend = Backend::echo();
    let to_http1 = gateway(large_heads, rule("/", "shop/web:80"), &json!({}), backend.address());
    assert_eq!(statuses(&to_http1, &headers), (200, 200));
    for received in backend.await_received(2) {
        assert_eq!((received.header("authorization")[0].len(), received.header("x-999").len()), (300_000, 1));
    }
    let runtime = Runtime::new().expect("a runtime");
    let address = runtime.block_on(h2c::serve(|request, mut respond| async move {
        let is_whole = request.headers()["authorization"].len() == 300_000 && request.headers().len() > 1000;
        let response = http::Response::builder().status(if is_whole { 200 } else { 400 }).body(());
        respond.send_response(response.expect("a response"), true).expect("an open stream");
    }));
    let to_http2 = gateway(large_heads, h2c_rule("/", "shop/web:80"), &json!({}), address);
    assert_eq!(statuses(&to_http2, &headers), (200, 200));
}

#[test]
fn what_no_head_size_makes_room_for_is_refused() {
    let backend = Backend::echo();
    let gateway = gateway(large_heads, rule("/", "shop/web:80"), &json!({}), backend.address());
    let names: Vec<_> = (0..5000).map(|number| (format!("x-{number}"), String::from("v"))).collect();
    assert_eq!(statuses(&gateway, &names), (400, 431));
    let url = |length: usize| format!("GET /{} HTTP/1.1\r\nHost: a\r\n\r\n", "a".repeat(length - 1));
    assert_eq!((gateway.ask(&url(65_534)).status, gateway.ask(&url(65_535)).status), (200, 431));
}

fn many_streams(settings: &mut Settings) {
    settings.limits.streams = STREAMS;
}

#[test]
fn all_streams_of_a_connection_can_be_opened_at_once() {
    let runtime = Runtime::new().expect("a runtime");
    let all_open = Arc::new(Barrier::new(STREAMS as usize));
    let address = runtime.block_on(h2c::serve(move |_, mut respond| {
        let all_open = Arc::clone(&all_open);
        async move {
            all_open.wait().await;
            respond.send_response(http::Response::new(()), true).expect("an open stream");
        }
    }));
    let gateway = gateway(many_streams, h2c_rule("/", "shop/web:80"), &json!({}), address);
    let responses = gateway.runtime().block_on(async {
        let sender = h2c::connect(gateway.address(80)).await;
        let open = async |_| {
            let request = http::Request::get("http://a/").body(()).expect("a request");
            sender.clone().ready().await?.send_request(request, true)?.0.await
        };
        within("all responses", join_all((0..STREAMS).map(open))).await
    });
    assert!(responses.into_iter().all(|response| response.expect("a response").status() == 200));
}

#[test]
fn all_streams_of_a_connection_can_be_cancelled_at_once() {
    let runtime = Runtime::new().expect("a runtime");
    let (opened, cancelled) = (Arc::new(Semaphore::new(0)), Arc::new(Semaphore::new(0)));
    let counts = (Arc::clone(&opened), Arc::clone(&cancelled));
    let address = runtime.block_on(h2c::serve(move |request, mut respond| {
        let (opened, cancelled) = counts.clone();
        async move {
            if request.uri().path() == "/" {
                return drop(respond.send_response(http::Response::new(()), true));
            }
            opened.add_permits(1);
            let _ = std::future::poll_fn(|cx| respond.poll_reset(cx)).await;
            cancelled.add_permits(1);
        }
    }));
    let gateway = gateway(many_streams, h2c_rule("/", "shop/web:80"), &json!({}), address);
    gateway.runtime().block_on(async {
        let sender = h2c::connect(gateway.address(80)).await;
        let mut streams = Vec::new();
        for _ in 0..STREAMS {
            let request = http::Request::get("http://a/watch").body(()).expect("a request");
            let mut sender = sender.clone().ready().await.expect("room for a stream");
            streams.push(sender.send_request(request, true).expect("an open connection"));
        }
        drop(within("all streams", opened.acquire_many(STREAMS)).await);
        streams.iter_mut().for_each(|(_, stream)| stream.send_reset(h2::Reason::CANCEL));
        drop(within("all resets", cancelled.acquire_many(STREAMS)).await);
        let reply = h2c::ask(&sender, h2c::get("a", "/")).await.expect("the connection goes on");
        assert_eq!(reply.head.status, 200);
    });
}
