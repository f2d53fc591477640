//! gRPC: trailers, bidirectional streams, and faults as gRPC statuses.

use std::time::Duration;

use bytes::Bytes;
use h2::Reason;
use http::{HeaderMap, Request, Response};
use postern_dataplane_support::blocking::{self, Gateway, h2c, h2c_rule};
use postern_dataplane_support::{set_idle, within};
use serde_json::json;

use super::http2::h2c_gateway;
use crate::stalls::repeat_after_stalls;

fn call(path: &str) -> Request<&'static str> {
    Request::post(format!("http://a{path}"))
        .header("content-type", "application/grpc")
        .header("te", "trailers")
        .header("grpc-timeout", "1S")
        .body("\0\0\0\0\u{3}abc")
        .expect("a request")
}

fn trailers(status: &str) -> HeaderMap {
    HeaderMap::from_iter([(
        http::HeaderName::from_static("grpc-status"),
        http::HeaderValue::from_str(status).expect("a status"),
    )])
}

/// Echoes every message as it arrives.
async fn repeat(request: Request<h2::RecvStream>, mut respond: h2::server::SendResponse<Bytes>) {
    assert_eq!(request.headers()["te"], "trailers");
    assert_eq!(request.headers()["grpc-timeout"], "1S");
    let response = || Response::builder().header("content-type", "application/grpc");
    if request.uri().path() == "/s/Fail" {
        let failed = response().header("grpc-status", "7").header("grpc-message", "no").body(());
        respond.send_response(failed.expect("a response"), true).expect("a stream");
        return;
    }
    let mut stream =
        respond.send_response(response().body(()).expect("a response"), false).expect("a stream");
    let mut body = request.into_body();
    while let Some(piece) = body.data().await {
        let piece = piece.expect("a piece");
        let _ = body.flow_control().release_capacity(piece.len());
        stream.send_data(piece, false).expect("a stream");
    }
    stream.send_trailers(trailers("0")).expect("a stream");
}

#[test]
fn grpc_call_keeps_its_trailers() {
    let (gateway, _runtime) = h2c_gateway(repeat);
    gateway.runtime().block_on(async {
        let sender = h2c::connect(gateway.address(80)).await;
        let reply = h2c::ask(&sender, call("/s/Unary")).await.expect("an answer");
        assert_eq!(reply.body, b"\0\0\0\0\x03abc");
        assert_eq!(reply.trailers, Some(trailers("0")));
        let reply = h2c::ask(&sender, call("/s/Fail")).await.expect("an answer");
        assert_eq!(
            (reply.head.status.as_u16(), &reply.head.headers["grpc-status"]),
            (200, &"7".parse().expect("a value"))
        );
        assert_eq!(reply.trailers, None);
    });
}

#[test]
fn grpc_bidirectional_stream() {
    let (gateway, _runtime) = h2c_gateway(repeat);
    gateway.runtime().block_on(async {
        let mut sender = h2c::connect(gateway.address(80)).await.ready().await.expect("a connection");
        let (parts, _) = call("/s/Bidi").into_parts();
        let (response, mut up) =
            sender.send_request(Request::from_parts(parts, ()), false).expect("a stream");
        let mut down = response.await.expect("an answer").into_body();
        for message in ["one", "two", "three"] {
            up.send_data(Bytes::from_static(message.as_bytes()), false).expect("a stream");
            let piece = down.data().await.expect("a piece").expect("a piece");
            assert_eq!(piece, message);
            let _ = down.flow_control().release_capacity(piece.len());
        }
        up.send_data(Bytes::new(), true).expect("a stream");
        assert!(down.data().await.is_none());
        assert_eq!(down.trailers().await.expect("trailers"), Some(trailers("0")));
    });
}

#[test]
fn grpc_status_of_local_replies() {
    let gone = postern_dataplane_support::reserved_address();
    let mut failed = h2c_rule("/failed", "shop/gone:80");
    failed["action"] = json!({ "type": "fail", "reason": "UnsupportedValue", "message": "no such filter" });
    // GRPCRouteRule.backendRefs: "requests that would have otherwise been routed to an invalid backend" get UNAVAILABLE.
    let [mut invalid, mut empty, mut zero] =
        ["/invalid", "/empty", "/zero"].map(|path| h2c_rule(path, "shop/gone:80"));
    invalid["action"]["backends"][0]["target"] =
        json!({ "invalid": { "reason": "BackendNotFound", "message": "no Service shop/x" } });
    empty["action"]["backends"] = json!([]);
    zero["action"]["backends"][0]["weight"] = json!(0);
    let rules =
        [failed, h2c_rule("/gone", "shop/gone:80"), h2c_rule("/none", "shop/none:80"), invalid, empty, zero];
    let mut config = blocking::config(&rules, &[("shop/gone:80", gone)]);
    config["backends"]["shop/none:80"] = json!({ "endpoints": [] });
    let gateway = Gateway::with(|_| (), config);
    gateway.runtime().block_on(async {
        let sender = h2c::connect(gateway.address(80)).await;
        for (path, status) in [
            ("/other", "12"),
            ("/failed", "13"),
            ("/none", "14"),
            ("/gone", "14"),
            ("/invalid", "14"),
            ("/empty", "14"),
            ("/zero", "14"),
        ] {
            let reply = h2c::ask(&sender, call(path)).await.expect("an answer");
            assert_eq!(reply.head.status, 200, "{path}");
            assert_eq!(reply.head.headers["content-type"], "application/grpc", "{path}");
            assert_eq!(reply.head.headers["grpc-status"], status, "{path}");
            assert!(reply.head.headers.contains_key("grpc-message") && reply.body.is_empty(), "{path}");
        }
    });
}

#[test]
fn grpc_stream_outlives_the_idle_timeout() {
    repeat_after_stalls(|| {
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build();
        let runtime = runtime.expect("a runtime");
        let address = runtime.block_on(h2c::serve(repeat));
        let idle =
            |settings: &mut postern_dataplane::Settings| set_idle(settings, Duration::from_millis(200));
        let config = blocking::config(&[h2c_rule("/", "shop/web:80")], &[("shop/web:80", address)]);
        let gateway = Gateway::with(idle, config);
        gateway.runtime().block_on(async {
            let mut sender = h2c::connect(gateway.address(80)).await.ready().await.expect("a connection");
            let (parts, _) = call("/s/Bidi").into_parts();
            let (response, mut up) =
                sender.send_request(Request::from_parts(parts, ()), false).expect("a stream");
            let mut down = response.await.expect("an answer").into_body();
            for message in ["one", "two"] {
                tokio::time::sleep(Duration::from_millis(600)).await;
                up.send_data(Bytes::from_static(message.as_bytes()), false).expect("a stream");
                assert_eq!(down.data().await.expect("a piece").expect("a piece"), message);
            }
        });
    });
}

#[test]
fn grpc_call_beyond_its_timeout_is_deadline_exceeded() {
    let (mut gateway, runtime) = h2c_gateway(repeat);
    let address = runtime.block_on(h2c::serve(|_request, respond| async move {
        tokio::time::sleep(Duration::from_secs(3)).await;
        drop(respond);
    }));
    let mut rule = h2c_rule("/", "shop/web:80");
    rule["action"]["timeouts"] = json!({ "request": 200 });
    gateway.apply(blocking::config(&[rule], &[("shop/web:80", address)]));
    gateway.runtime().block_on(async {
        let sender = h2c::connect(gateway.address(80)).await;
        let reply = h2c::ask(&sender, call("/s/Slow")).await.expect("an answer");
        assert_eq!(
            (reply.head.status.as_u16(), &reply.head.headers["grpc-status"]),
            (200, &"4".parse().expect("a value"))
        );
    });
}

/// As UNAVAILABLE, a call whose deadline is over would be retried.
#[test]
fn grpc_call_is_reset_with_the_code_of_its_backend() {
    let (gateway, _runtime) = h2c_gateway(|request, mut respond| async move {
        if request.uri().path() == "/s/Early" {
            return respond.send_reset(Reason::CANCEL);
        }
        let response = Response::builder().header("content-type", "application/grpc").body(());
        let mut stream = respond.send_response(response.expect("a response"), false).expect("a stream");
        tokio::time::sleep(Duration::from_millis(50)).await;
        stream.send_reset(Reason::ENHANCE_YOUR_CALM);
    });
    gateway.runtime().block_on(async {
        let sender = h2c::connect(gateway.address(80)).await;
        for (path, code) in [("/s/Early", Reason::CANCEL), ("/s/Late", Reason::ENHANCE_YOUR_CALM)] {
            let reset = h2c::ask(&sender, call(path)).await.expect_err("a reset");
            assert_eq!(reset.reason(), Some(code), "{path}");
        }
        let other = h2c::ask(&sender, h2c::get("a", "/s/Early")).await.expect("an answer");
        assert_eq!(other.head.status, 502);
    });
}

/// Clients reconnect after UNAVAILABLE, and take a reset for INTERNAL.
#[test]
fn grpc_backend_that_dies_between_messages_is_unavailable() {
    const MESSAGE: &[u8] = b"\0\0\0\0\x03abc";
    for (sent, is_request_open) in [(MESSAGE, false), (MESSAGE, true), (&MESSAGE[..6], false)] {
        let (gateway, backend) = h2c_gateway(move |_request, mut respond| async move {
            let response = Response::builder().header("content-type", "application/grpc").body(());
            let mut stream = respond.send_response(response.expect("a response"), false).expect("a stream");
            stream.send_data(Bytes::from_static(sent), false).expect("a stream");
            std::future::pending::<()>().await;
        });
        gateway.runtime().block_on(async {
            let mut sender = h2c::connect(gateway.address(80)).await.ready().await.expect("a connection");
            let request = call("/s/Watch").map(drop);
            let (response, _up) = sender.send_request(request, !is_request_open).expect("a stream");
            let mut down = within("a response", response).await.expect("a response").into_body();
            assert_eq!(within("a message", down.data()).await.expect("data").expect("no reset"), sent);
            backend.shutdown_background();
            let end = within("the end", down.data()).await;
            if sent == MESSAGE {
                assert!(end.is_none(), "{end:?}");
                assert_eq!(down.trailers().await.expect("no reset").expect("trailers")["grpc-status"], "14");
            } else {
                assert!(matches!(end, Some(Err(_))), "half of a message ends with {end:?}");
            }
        });
    }
}
