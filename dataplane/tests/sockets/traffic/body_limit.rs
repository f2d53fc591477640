//! The limit on request bodies, with and without `Content-Length`.

use std::io::{Read, Write};
use std::sync::{Arc, mpsc};
use std::time::Duration;

use h2::Reason;
use http::Request;
use postern_dataplane_support::blocking::{Backend, Gateway, TIMEOUT, config, filtered, h2c, h2c_rule, rule};
use postern_dataplane_support::{client, within};
use serde_json::json;

use super::{
    CHUNKED, LAST_CHUNK, OK, WEB, answering, auth, call, chunk, echoed, ejections, grpc_echo, in_front_of,
    logged, logging, message, post, post_head, serving, under,
};

#[test]
fn announced_body_over_the_limit_is_413_before_a_filter_or_a_backend_sees_it() {
    let (backend, service) = (answering(OK), answering(OK));
    let backends = [(WEB, backend.address()), ("shop/auth:80", service.address())];
    let guard = json!([auth("shop/auth:80", Some(1000))]);
    let mut of_listener = config(&[rule("/", WEB)], &backends);
    of_listener["listeners"]["http"]["filters"] = guard.clone();
    for config in
        [config(&[rule("/", WEB)], &backends), config(&[filtered("/", WEB, guard)], &backends), of_listener]
    {
        let (gateway, log) = logging(under(json!({ "requestBody": 100 }), config));
        let answer = gateway.ask(&post_head("/", 101, "Expect: 100-continue\r\n"));
        assert_eq!((answer.status, answer.header("connection")), (413, Some("close")));
        assert_eq!(logged(&log, 0)["reason"], "body_too_large");
        assert!(gateway.metrics().contains("error_type=\"body_too_large\""));
    }
    assert_eq!((backend.connections(), service.connections()), (0, 0));
}

#[test]
fn filter_gets_no_chunked_body_over_the_limit_and_a_route_may_raise_that_of_its_listener() {
    let (backend, service) = (answering(OK), answering(OK));
    let backends = [(WEB, backend.address()), ("shop/auth:80", service.address())];
    let mut config =
        under(json!({ "requestBody": 5 }), config(&[rule("/", WEB), rule("/big", WEB)], &backends));
    config["listeners"]["http"]["filters"] = json!([auth("shop/auth:80", Some(1000))]);
    config["trafficPolicies"]["shop/big"] = json!({ "requestBody": 8 });
    config["routePolicies"] = json!({ "HTTPRoute/shop/web": { "rules": { "1": ["shop/big"] } } });
    let gateway = Gateway::with(|_| (), config);
    assert_eq!(gateway.ask(&[CHUNKED, &chunk("123456789"), LAST_CHUNK].concat()).status, 413);
    assert_eq!(service.connections(), 0);
    assert_eq!(gateway.ask(&[CHUNKED, &chunk("123456"), LAST_CHUNK].concat()).status, 413);
    assert_eq!(backend.connections(), 0);
    assert_eq!(gateway.ask(&post("/big", 8)).status, 200);
}

#[test]
fn lingering_policy_lowers_a_limit_and_raises_none() {
    let (backend, name) = (answering(OK), postern_config::lingering::of_policy("shop/old"));
    for (old, largest) in [(3, 3), (8, 5)] {
        let mut config =
            under(json!({ "requestBody": 5 }), config(&[rule("/", WEB)], &[(WEB, backend.address())]));
        config["trafficPolicies"][&name] = json!({ "requestBody": old });
        config["routePolicies"] = json!({ "HTTPRoute/shop/web": { "route": [name] } });
        let gateway = Gateway::with(|_| (), config);
        assert_eq!([largest, largest + 1].map(|length| gateway.ask(&post("/", length)).status), [200, 413]);
    }
}

#[test]
fn body_of_exactly_the_limit_passes_and_limits_above_4_gib_are_exact() {
    let backend = answering(OK);
    let gateway = in_front_of(&backend, json!({ "requestBody": 4 }));
    assert_eq!(gateway.ask(&post("/", 4)).status, 200);
    assert_eq!(gateway.ask(&[CHUNKED, &chunk("ab"), &chunk("cd"), LAST_CHUNK].concat()).status, 200);
    let early = Backend::start(|mut peer| {
        peer.head();
        peer.send(OK);
        peer.closed();
    });
    let gateway = in_front_of(&early, json!({ "requestBody": 5_u64 << 30 }));
    assert_eq!(gateway.ask(&post_head("/", 5 << 30, "")).status, 200);
    assert_eq!(gateway.ask(&post_head("/", (5 << 30) + 1, "")).status, 413);
}

#[test]
fn chunked_body_is_streamed_up_to_the_limit_and_never_completed() {
    let (seen, parts) = mpsc::channel();
    let backend = Backend::start(move |mut peer| {
        peer.head();
        let _ = seen.send(peer.bytes(chunk("abcd").len()).expect("the first chunk"));
        let _ = seen.send(std::iter::from_fn(|| peer.bytes(1)).flatten().collect());
    });
    let gateway = in_front_of(&backend, json!({ "requestBody": 5 }));
    let mut client = gateway.client();
    client.send([CHUNKED, &chunk("abcd")].concat());
    assert_eq!(parts.recv_timeout(TIMEOUT), Ok(chunk("abcd").into_bytes()));
    client.send(chunk("ef") + LAST_CHUNK);
    assert_eq!(client.answer().status, 413);
    assert_eq!(parts.recv_timeout(TIMEOUT), Ok(Vec::new()));
}

#[test]
fn refused_bodies_are_neither_retried_nor_held_against_the_endpoint() {
    let (seen, chosen) = mpsc::channel();
    let backends = [true, false].map(|is_victim| {
        let seen = seen.clone();
        Backend::start(move |mut peer| {
            while peer.head().is_some()
                && seen.send(is_victim).is_ok()
                && peer.bytes(LAST_CHUNK.len()).is_some()
            {
                peer.send(OK);
            }
        })
    });
    let retry = json!({ "on": { "attempts": 3, "codes": [413, 502], "backoff": 1 } });
    let mut config = under(json!({ "requestBody": 1, "retry": retry }), config(&[rule("/", WEB)], &[]));
    let mut endpoints = backends.each_ref().map(Backend::address);
    endpoints.sort_unstable();
    config["backends"][WEB] = json!({ "endpoints": endpoints });
    let gateway = Gateway::with(|_| (), config);
    // Endpoints are compared with each other, so only one of them gets bodies that are too large.
    for _ in 0..100 {
        let mut client = gateway.client();
        client.send(CHUNKED);
        let is_victim = chosen.recv_timeout(TIMEOUT).expect("a request");
        client.send(if is_victim { chunk("ab") } else { LAST_CHUNK.to_owned() });
        assert_eq!(client.answer().status, if is_victim { 413 } else { 200 });
    }
    assert_eq!((ejections(&gateway, WEB), chosen.try_recv().ok()), (0, None));
}

#[test]
fn client_that_reads_only_after_its_whole_upload_gets_the_413() {
    let backend = answering(OK);
    let gateway = in_front_of(&backend, json!({ "requestBody": 1000 }));
    let part = "x".repeat(4 << 20);
    let uploads =
        [(post_head("/", 8 << 20, ""), part.clone(), ""), (CHUNKED.to_owned(), chunk(&part), LAST_CHUNK)];
    std::thread::scope(|scope| {
        for (head, part, end) in &uploads {
            let mut stream = gateway.client().stream;
            scope.spawn(move || {
                stream.write_all([head.as_str(), part].concat().as_bytes()).expect("a gateway that reads");
                // Longer than the pauses that are waited for after other responses.
                std::thread::sleep(Duration::from_millis(1200));
                stream.write_all([part.as_str(), end].concat().as_bytes()).expect("a gateway that reads");
                let mut response = String::new();
                stream.read_to_string(&mut response).expect("no reset");
                assert!(response.starts_with("HTTP/1.1 413 "), "{response}");
            });
        }
    });
    assert!(backend.received().is_empty());
}

#[test]
fn http2_client_gets_the_413_while_it_uploads_and_keeps_its_connection() {
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let (seen, ends) = mpsc::channel();
    let begun = Arc::new(tokio::sync::Notify::new());
    let of_backend = Arc::clone(&begun);
    let backend = runtime.block_on(h2c::serve(move |request, respond| {
        let seen = seen.clone();
        of_backend.notify_one();
        async move {
            let (_respond, mut body, mut count) = (respond, request.into_body(), 0);
            let end = loop {
                match body.data().await {
                    Some(Ok(data)) => count += data.len(),
                    end => break end.and_then(|it| it.err()?.reason()),
                }
            };
            let _ = seen.send((count, end));
        }
    }));
    let gateway = serving(json!({ "requestBody": 40_000 }), &[h2c_rule("/up", WEB)], &[(WEB, backend)]);
    gateway.runtime().block_on(async {
        let sender = h2c::connect(gateway.address(80)).await;
        for length in [Some(8 << 20), None] {
            let mut request = Request::post("http://a/up").body(()).expect("a request");
            request.headers_mut().extend(length.map(|it: u64| (http::header::CONTENT_LENGTH, it.into())));
            let mut sender = sender.clone().ready().await.expect("a connection");
            let (response, body) = sender.send_request(request, false).expect("a stream");
            if length.is_none() {
                within("the request at the backend", begun.notified()).await;
            }
            let upload = tokio::spawn(client::upload(body, 8 << 20, Arc::default()));
            let response = within("a response", response).await.expect("a response");
            assert_eq!(response.status(), 413);
            let text =
                within("a body", response.into_body().data()).await.expect("a body").expect("no error");
            assert_eq!(text, "the request body is too large\n");
            within("the end of the upload", upload).await.expect("no panic");
        }
        assert_eq!(h2c::ask(&sender, h2c::get("a", "/")).await.expect("a response").head.status, 404);
    });
    let (count, end) = ends.recv_timeout(TIMEOUT).expect("the end of the request");
    assert!(count <= 40_000 && end == Some(Reason::CANCEL), "{count} bytes, then {end:?}");
}

#[test]
fn limit_applies_to_each_message_of_a_grpc_call() {
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let echo = runtime.block_on(h2c::serve(grpc_echo));
    let silent = runtime.block_on(h2c::serve(|request, respond| async move {
        let _held = (request, respond);
        std::future::pending().await
    }));
    let http1 = answering(OK);
    let rules =
        [h2c_rule("/echo", WEB), h2c_rule("/unary", "shop/unary:80"), rule("/http1", "shop/http1:80")];
    let backends = [(WEB, echo), ("shop/unary:80", silent), ("shop/http1:80", http1.address())];
    let gateway = super::serving_grpc(json!({ "requestBody": 100 }), &rules, &backends);
    let of_http_route = serving(json!({ "requestBody": 100 }), &rules, &backends);
    gateway.runtime().block_on(async {
        // On an HTTPRoute, a client does not lift the limit by claiming to make a call.
        let (response, mut up) = call(&of_http_route, "/unary").await;
        up.send_data([message(90), message(90)].concat().into(), true).expect("a stream");
        assert_eq!(within("a response", response).await.expect("a response").headers()["grpc-status"], "8");

        // A backend that cannot serve gRPC has the limit for the whole body, whatever the client claims.
        for (path, body) in [("/unary", message(101)), ("/http1", [message(90), message(90)].concat().into())]
        {
            let (response, mut up) = call(&gateway, path).await;
            up.send_data(body, true).expect("a stream");
            let response = within("a response", response).await.expect("a response");
            assert_eq!(response.headers()["grpc-status"], "8", "{path}");
        }
        let (response, mut up) = call(&gateway, "/echo").await;
        let mut down = within("a response", response).await.expect("a response").into_body();
        for _ in 0..5 {
            echoed(&mut up, &mut down, message(100)).await;
        }
        up.send_data(message(101), false).expect("a stream");
        let reset = within("the end", down.data()).await.expect("a reset").expect_err("a reset");
        assert_eq!(reset.reason(), Some(Reason::ENHANCE_YOUR_CALM));
    });
}

#[test]
fn browser_can_read_the_413_of_a_rule_with_cors() {
    let backend = answering(OK);
    let rules = [filtered("/", WEB, json!([{ "type": "cors", "allowOrigins": ["https://b"], "maxAge": 5 }]))];
    let gateway = serving(json!({ "requestBody": 1 }), &rules, &[(WEB, backend.address())]);
    let answer = gateway.ask(&post_head("/", 2, "Origin: https://b\r\n"));
    assert_eq!((answer.status, answer.header("access-control-allow-origin")), (413, Some("https://b")));
}
