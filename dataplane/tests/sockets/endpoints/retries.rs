//! Retries after broken connections, and what the client gets when all attempts have failed.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};

use http::{Request, Response};
use postern_dataplane_support::blocking::{Backend, h2c};
use serde_json::json;

use super::{GET, Server, gateway_to, refusing};

#[test]
fn broken_connection_is_retried_if_the_rule_lists_502_and_the_method_is_idempotent() {
    for (method, code, status, requests) in
        [("GET", 502, 200, 3), ("PUT", 502, 200, 3), ("POST", 502, 502, 1), ("GET", 503, 502, 1)]
    {
        let backend = Backend::start(|mut peer| {
            peer.request();
            if peer.number > 2 {
                peer.send("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
            }
        });
        let retry = json!({ "retry": { "attempts": 2, "codes": [code], "backoff": 1 } });
        let gateway = gateway_to(retry, &[backend.address()]);
        let answer = gateway.ask(&format!("{method} / HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\nabc"));
        assert_eq!((answer.status, backend.received().len()), (status, requests), "{method}, {code}");
        assert!(backend.received().iter().all(|request| request.body == b"abc"));
    }
}

#[test]
fn retries_reach_the_endpoint_that_responds_beside_those_that_refuse() {
    for attempts in 1..=4 {
        let (busy, refusing) = (Server::start(503), [refusing(), refusing()]);
        let retry = json!({ "retry": { "attempts": attempts, "codes": [503], "backoff": 1 } });
        let gateway = gateway_to(retry, &[busy.address(), refusing[0].1, refusing[1].1]);
        assert!((0..10).all(|_| gateway.ask(GET).status == 503), "{attempts} attempts");
        assert_eq!(busy.requests(), 10 * (attempts + 1));
    }
}

#[test]
fn client_gets_the_last_response_if_later_attempts_get_none() {
    let backend = Backend::start(|mut peer| {
        peer.request();
        if peer.number == 1 {
            let head = "HTTP/1.1 503 \r\nRetry-After: 7\r\nConnection: close, x-hop\r\nX-Hop: 1\r\nTransfer-Encoding: chunked";
            peer.send(format!("{head}\r\n\r\n4\r\nbusy\r\n0\r\n\r\n"));
        }
    });
    let gateway =
        gateway_to(json!({ "retry": { "attempts": 2, "codes": [502, 503] } }), &[backend.address()]);
    let answer = gateway.ask(GET);
    assert_eq!((answer.status, &*answer.body, backend.connections()), (503, "busy", 3));
    assert_eq!(answer.header("retry-after"), Some("7"));
    assert!(answer.header("x-hop").is_none() && answer.header("connection").is_none());
}

#[test]
fn last_response_to_head_keeps_its_length() {
    for (field, length) in [("Content-Length: 70000", Some("70000")), ("Retry-After: 7", None)] {
        let backend = Backend::start(move |mut peer| {
            peer.request();
            if peer.number == 1 {
                peer.send(format!("HTTP/1.1 503 \r\nConnection: close\r\n{field}\r\n\r\n"));
            }
        });
        let gateway = gateway_to(json!({ "retry": { "attempts": 1, "codes": [503] } }), &[backend.address()]);
        let mut client = gateway.client();
        client.send("HEAD / HTTP/1.1\r\nHost: a\r\n\r\n");
        let answer = client.answer_to("HEAD");
        assert_eq!((answer.status, answer.header("content-length")), (503, length));
    }
}

#[test]
fn grpc_call_that_is_rejected_as_unavailable_is_retried_only_if_the_rule_lists_503() {
    assert_eq!(grpc_status_with(json!({ "attempts": 2, "codes": [503] })), "13");
    assert_eq!(grpc_status_with(json!({ "attempts": 2, "codes": [502] })), "14");
    assert_eq!(grpc_status_with(json!({ "attempts": 2 })), "14");
}

/// Returns the status that a gRPC call gets under a rule with these retries.
fn grpc_status_with(retry: serde_json::Value) -> http::HeaderValue {
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build();
    let (runtime, count) = (runtime.expect("a runtime"), Arc::new(AtomicUsize::new(0)));
    let address = runtime.block_on(h2c::serve(move |_, mut respond| {
        // UNAVAILABLE, and then INTERNAL, which is not retried.
        let status = [14, 13, 0][count.fetch_add(1, SeqCst)];
        let head =
            Response::builder().header("content-type", "application/grpc").header("grpc-status", status);
        async move { drop(respond.send_response(head.body(()).expect("a head"), true)) }
    }));
    let backends = json!([{ "target": { "backend": "shop/web:80" }, "weight": 1, "protocol": "h2c" }]);
    let gateway = gateway_to(json!({ "retry": retry, "backends": backends }), &[address]);
    let reply = runtime.block_on(async {
        let call = Request::post("http://a/cafe.Menu/Order").header("content-type", "application/grpc");
        h2c::ask(&h2c::connect(gateway.address(80)).await, call.body("").expect("a request")).await
    });
    reply.expect("a response").head.headers["grpc-status"].clone()
}
