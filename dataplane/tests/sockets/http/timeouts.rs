//! Timeouts: of the whole request, of one attempt, and of idle exchanges.

use std::io::Write as _;
use std::thread::sleep;
use std::time::{Duration, Instant};

use postern_dataplane::Settings;
use postern_dataplane_support::blocking::{
    self, Answer, Backend, Gateway, TIMEOUT, config, h2c, h2c_rule, rule, until,
};
use postern_dataplane_support::set_idle;
use serde_json::{Value, json};

use crate::stalls::repeat_after_stalls;

fn limited(timeouts: Value, handler: impl Fn(blocking::Peer) + Send + Sync + 'static) -> (Gateway, Backend) {
    let backend = Backend::start(handler);
    let mut rule = rule("/", "shop/web:80");
    rule["action"]["timeouts"] = timeouts;
    (Gateway::start(&[rule], &[("shop/web:80", backend.address())]), backend)
}

#[test]
fn request_and_backend_request_timeouts_are_504() {
    repeat_after_stalls(|| {
        for timeouts in [
            json!({ "request": 200 }),
            json!({ "backendRequest": 200 }),
            json!({ "request": 5000, "backendRequest": 200 }),
        ] {
            let (gateway, backend) = limited(timeouts.clone(), |mut peer| {
                peer.head();
                assert!(peer.closed());
            });
            let mut client = gateway.client();
            for at in 1..=2 {
                let began = Instant::now();
                client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
                let answer = client.answer();
                let took = began.elapsed();
                assert_eq!(
                    (answer.status, &*answer.body),
                    (504, "the backend did not respond in time\n"),
                    "{timeouts}"
                );
                assert!((200..4000).contains(&took.as_millis()), "{took:?}");
                backend.await_closed(at);
            }
        }
    });
}

#[test]
fn requests_within_their_timeouts_succeed() {
    for timeouts in [json!({ "request": 60_000, "backendRequest": 60_000 }), json!({})] {
        let (gateway, _backend) = limited(timeouts, |mut peer| {
            while peer.request().is_some() {
                sleep(Duration::from_millis(150));
                peer.send("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
            }
        });
        let mut client = gateway.client();
        for _ in 0..3 {
            client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
            assert_eq!(client.answer().body, "ok");
        }
    }
}

#[test]
fn request_timeout_covers_the_response_body() {
    repeat_after_stalls(|| {
        let (gateway, backend) = limited(json!({ "request": 1000 }), |mut peer| {
            peer.head();
            peer.send("HTTP/1.1 200 OK\r\nContent-Length: 1000\r\n\r\n");
            // All of it takes 20 seconds.
            for _ in 0..1000 {
                if peer.stream.write_all(b"x").is_err() {
                    return;
                }
                sleep(Duration::from_millis(20));
            }
        });
        let began = Instant::now();
        let answer = gateway.ask("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
        assert_eq!((answer.status, answer.whole), (200, false));
        assert!(began.elapsed() < TIMEOUT, "{:?}", began.elapsed());
        drop(backend);
    });
}

#[test]
fn idle_request_body_is_408() {
    repeat_after_stalls(|| {
        let backend = Backend::start(|mut peer| {
            peer.head();
            assert!(peer.closed());
        });
        let idle = |settings: &mut Settings| set_idle(settings, Duration::from_millis(200));
        let gateway =
            Gateway::with(idle, config(&[rule("/", "shop/web:80")], &[("shop/web:80", backend.address())]));
        // A client that has begun to send waits for no 100 (Continue) any more.
        for header in ["", "Expect: 100-continue\r\n"] {
            let answer =
                gateway.ask(&format!("POST / HTTP/1.1\r\nHost: a\r\n{header}Content-Length: 10\r\n\r\nabc"));
            assert_eq!((answer.status, answer.header("connection")), (408, Some("close")), "{header}");
        }
        backend.await_closed(2);
        await_reason(&gateway, "client_silent");
        assert!(!gateway.metrics().contains("client_too_slow"));
    });
}

fn await_reason(gateway: &Gateway, reason: &str) {
    until(reason, || gateway.metrics().contains(&format!("error_type=\"{reason}\"")));
}

#[test]
fn idle_backend_is_504_and_a_slow_one_is_not() {
    repeat_after_stalls(|| {
        let backend = Backend::start(|mut peer| {
            while let Some(received) = peer.request() {
                if received.line().contains("/silent") {
                    assert!(peer.closed());
                    return;
                }
                peer.send("HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\n");
                for _ in 0..10 {
                    sleep(Duration::from_millis(100));
                    peer.send("x");
                }
            }
        });
        let idle = |settings: &mut Settings| set_idle(settings, Duration::from_millis(800));
        let gateway =
            Gateway::with(idle, config(&[rule("/", "shop/web:80")], &[("shop/web:80", backend.address())]));
        assert_eq!(gateway.ask("GET /trickle HTTP/1.1\r\nHost: a\r\n\r\n").body, "xxxxxxxxxx");
        assert_eq!(gateway.ask("GET /silent HTTP/1.1\r\nHost: a\r\n\r\n").status, 504);
    });
}

#[test]
fn grpc_content_type_does_not_extend_the_idle_timeout() {
    let backend = Backend::start(|mut peer| {
        peer.head();
        assert!(peer.closed());
    });
    let idle = |settings: &mut Settings| set_idle(settings, Duration::from_millis(200));
    let gateway =
        Gateway::with(idle, config(&[rule("/", "shop/web:80")], &[("shop/web:80", backend.address())]));
    let mut client = gateway.client();
    client.send(
        "POST / HTTP/1.1\r\nHost: a\r\nContent-Type: application/grpc\r\nContent-Length: 10\r\n\r\nabc",
    );
    assert_eq!(client.answer().header("grpc-status"), Some("4"));
    gateway.runtime().block_on(async {
        let sender = h2c::connect(gateway.address(80)).await;
        let call = http::Request::post("http://a/").header("content-type", "application/grpc").body("");
        let reply = h2c::ask(&sender, call.expect("a request")).await.expect("an answer");
        assert_eq!(reply.head.headers["grpc-status"], "4");
    });
}

#[test]
fn grpc_content_type_does_not_extend_the_idle_timeout_of_other_h2c_backends() {
    repeat_after_stalls(|| {
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build();
        let runtime = runtime.expect("a runtime");
        let address = runtime.block_on(h2c::serve(|request, mut respond| async move {
            let is_post = request.method() == "POST";
            let _body = is_post.then(|| respond.send_response(http::Response::new(()), false));
            std::future::pending::<()>().await;
        }));
        let idle = |settings: &mut Settings| set_idle(settings, Duration::from_millis(500));
        let gateway =
            Gateway::with(idle, config(&[h2c_rule("/", "shop/web:80")], &[("shop/web:80", address)]));
        gateway.runtime().block_on(async {
            let sender = h2c::connect(gateway.address(80)).await;
            let ask = async |request: http::request::Builder| {
                let request = request.header("content-type", "application/grpc").body("");
                h2c::ask(&sender, request.expect("a request")).await
            };
            assert!(ask(http::Request::post("http://a/")).await.is_err(), "its response is none of gRPC");
            let reply = ask(http::Request::get("http://a/")).await.expect("an answer");
            assert_eq!(reply.head.headers["grpc-status"], "4", "calls are POST");
        });
    });
}

#[test]
fn backend_that_neither_responds_nor_continues_is_504() {
    let backend = Backend::start(|mut peer| {
        peer.head();
        assert!(peer.closed());
    });
    let idle = |settings: &mut Settings| set_idle(settings, Duration::from_millis(200));
    for timeouts in [json!({}), json!({ "backendRequest": 200 })] {
        let mut rule = rule("/", "shop/web:80");
        rule["action"]["timeouts"] = timeouts;
        let gateway = Gateway::with(idle, config(&[rule], &[("shop/web:80", backend.address())]));
        let request = "POST / HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 3\r\n\r\n";
        assert_eq!(gateway.ask(request).status, 504);
    }
}

#[test]
fn idle_request_body_is_504_if_the_backend_stops_reading() {
    repeat_after_stalls(|| {
        const BODY: usize = 16 << 20;
        let backend = Backend::start(|mut peer| {
            peer.head();
            // Stays open and never reads.
            sleep(2 * TIMEOUT);
        });
        backend.accept_little();
        let idle = |settings: &mut Settings| set_idle(settings, Duration::from_millis(400));
        let gateway =
            Gateway::with(idle, config(&[rule("/", "shop/web:80")], &[("shop/web:80", backend.address())]));
        let mut client = gateway.client();
        let mut sender = client.stream.try_clone().expect("a socket");
        std::thread::spawn(move || {
            // In one piece: with a pause, it would be the client that everybody waits for.
            let mut request =
                format!("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: {BODY}\r\n\r\n").into_bytes();
            request.resize(request.len() + BODY, b'x');
            // The gateway closes before all of it is sent.
            let _ = sender.write_all(&request);
        });
        assert_eq!(client.answer().status, 504);
    });
}

/// Sends a request whose body comes in pieces, one every 20 ms, and returns the response.
fn slow_upload(gateway: &Gateway, pieces: usize, size: usize) -> Answer {
    let mut client = gateway.client();
    client.send(format!("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: {}\r\n\r\n", pieces * size));
    let mut sender = client.stream.try_clone().expect("a socket");
    std::thread::spawn(move || {
        for _ in 0..pieces {
            sleep(Duration::from_millis(20));
            // The gateway may have closed.
            let _ = sender.write_all(&vec![b'x'; size]);
        }
    });
    client.answer()
}

#[test]
fn request_body_below_the_minimum_rate_is_408_unless_it_is_answered() {
    let backend = Backend::start(|mut peer| {
        let is_early = peer.head().is_some_and(|head| head.contains("content-length: 99\r\n"));
        peer.send(if is_early { "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\no" } else { "" });
        let length = if is_early { 99 } else { 10_000 };
        if peer.bytes(length).is_some() {
            peer.send(if is_early { "k" } else { "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok" });
        }
    });
    let limits = |settings: &mut Settings| {
        set_idle(settings, Duration::from_millis(500));
        settings.limits.idle_bytes = 200;
    };
    let gateway =
        Gateway::with(limits, config(&[rule("/", "shop/web:80")], &[("shop/web:80", backend.address())]));
    repeat_after_stalls(|| {
        assert_eq!(slow_upload(&gateway, 100, 1).status, 408);
        await_reason(&gateway, "client_too_slow");
    });
    repeat_after_stalls(|| assert_eq!(slow_upload(&gateway, 100, 100).body, "ok"));
    repeat_after_stalls(|| assert_eq!(slow_upload(&gateway, 99, 1).body, "ok", "both sides may talk"));
}

#[test]
fn heartbeats_keep_a_request_body_open_only_where_buffering_is_turned_off() {
    let backend = Backend::echo();
    let with_buffer = |size: u64| {
        let mut config = config(&[rule("/", "shop/web:80")], &[("shop/web:80", backend.address())]);
        config["trafficPolicies"] = json!({ "shop/all": { "requestBuffer": size } });
        config["listenerPolicies"] = json!({ "http": [["shop/all"]] });
        Gateway::with(|settings| set_idle(settings, Duration::from_millis(500)), config)
    };
    let (streaming, buffering) = (with_buffer(0), with_buffer(1000));
    repeat_after_stalls(|| assert_eq!(slow_upload(&streaming, 60, 1).status, 200));
    repeat_after_stalls(|| {
        assert_eq!(slow_upload(&buffering, 60, 1).status, 408);
        await_reason(&buffering, "client_too_slow");
    });
    repeat_after_stalls(|| {
        assert_eq!(streaming.ask("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 10\r\n\r\nabc").status, 408);
        await_reason(&streaming, "client_silent");
    });
}
