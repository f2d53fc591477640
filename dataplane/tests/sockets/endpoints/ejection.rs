//! Endpoints that fail lose their traffic, and get it back when they work again.

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::atomic::Ordering::SeqCst;
use std::time::{Duration, Instant};

use http::{HeaderMap, Request, Response};
use postern_config::Protocol;
use postern_dataplane_support::ConfigBuilder;
use postern_dataplane_support::blocking::{Backend, Gateway, h2c};
use serde_json::json;

use super::{GET, Server, config_to, gateway_to, refusing, until};

/// Sends a request so many times, and returns how many responses were no 200.
fn failures(gateway: &Gateway, request: &str, count: usize) -> usize {
    (0..count).filter(|_| gateway.ask(request).status != 200).count()
}

fn ejections(gateway: &Gateway) -> u64 {
    let name = "postern_endpoint_ejections_total{backend=\"shop/web:80\"}";
    if gateway.metrics().contains(name) { gateway.counter(name) } else { 0 }
}

fn await_ejection(gateway: &Gateway) {
    until("an ejection", || gateway.ask(GET).status != 200 && ejections(gateway) > 0);
}

/// Returns an endpoint whose queue of connections is full, so that it drops SYNs, and what keeps it full.
fn dropping_syns() -> (TcpListener, SocketAddr, TcpStream) {
    let (socket, address) = refusing();
    socket.listen(0).expect("a listening socket");
    (socket.into(), address, TcpStream::connect(address).expect("room for one"))
}

#[test]
fn failing_endpoint_gets_at_most_5_percent_also_after_a_change_and_returns_when_it_works() {
    let (broken, working, added) = (Server::start(503), Server::start(200), Server::start(200));
    let mut gateway = gateway_to(json!({}), &[broken.address(), working.address()]);
    assert!(failures(&gateway, GET, 100) < 12);
    assert!(failures(&gateway, GET, 100) <= 5);
    assert_eq!(ejections(&gateway), 1);
    gateway.apply(config_to(json!({}), &[broken.address(), working.address(), added.address()]));
    assert!(failures(&gateway, GET, 100) <= 5);
    broken.status.store(200, SeqCst);
    let before = broken.requests();
    until("its share of the requests", || failures(&gateway, GET, 5) == 0 && broken.requests() > before + 30);
}

#[test]
fn all_endpoints_are_tried_when_all_fail() {
    let servers = [Server::start(503), Server::start(200)];
    let gateway = gateway_to(json!({}), &servers.each_ref().map(Server::address));
    await_ejection(&gateway);
    servers[1].status.store(503, SeqCst);
    let before = servers.each_ref().map(Server::requests);
    assert_eq!(failures(&gateway, GET, 200), 200);
    assert!(servers.iter().zip(before).all(|(server, before)| server.requests() > before + 50));
}

#[test]
fn bad_requests_eject_no_endpoint() {
    let servers = [Server::start(200), Server::start(200), Server::start(200)];
    let gateway = gateway_to(json!({}), &servers.each_ref().map(Server::address));
    for _ in 0..4 {
        assert_eq!(failures(&gateway, "GET /bad HTTP/1.1\r\nHost: a\r\n\r\n", 50), 50);
        assert_eq!(failures(&gateway, GET, 30), 0);
    }
    assert_eq!(ejections(&gateway), 0);
}

#[test]
fn session_cannot_eject_its_endpoint_and_leaves_only_one_that_keeps_failing_it() {
    let servers = [Server::start(200), Server::start(200)];
    let backends = json!([{
        "target": { "backend": "shop/web:80" }, "weight": 1,
        "sessionPersistence": { "token": { "type": "header", "name": "x-session" } },
    }]);
    let mut config = config_to(json!({ "backends": backends }), &servers.each_ref().map(Server::address));
    config["sessionKeys"] = json!({ "a": { "secret": vec![1; 32], "isCurrent": true } });
    let gateway = Gateway::with(|_| (), config);
    let token = gateway.ask(GET).header("x-session").expect("a token").to_owned();
    let own = servers.iter().find(|server| server.requests() == 1).expect("one has served it");
    let pinned = |path: &str| format!("GET {path} HTTP/1.1\r\nHost: a\r\nX-Session: {token}\r\n\r\n");
    assert_eq!(failures(&gateway, &pinned("/bad"), 50), 50);
    assert_eq!((own.requests(), ejections(&gateway)), (51, 0));
    own.status.store(503, SeqCst);
    await_ejection(&gateway);
    until("a failed trial", || gateway.ask(GET).status == 503);
    let before = own.requests();
    assert_eq!(failures(&gateway, &pinned("/good"), 10), 0);
    assert_eq!(own.requests(), before + 10, "the endpoint still serves the session");
    until("another endpoint", || gateway.ask(&pinned("/")).status == 200);
}

#[test]
fn resets_truncated_responses_and_timeouts_eject_an_endpoint() {
    let closing = Backend::start(|mut peer| drop(peer.request()));
    let hanging = || {
        Backend::start(|mut peer| {
            peer.request();
            peer.closed();
        })
    };
    for (broken, timeouts) in [
        (closing, json!({})),
        (hanging(), json!({ "request": 100 })),
        (hanging(), json!({ "backendRequest": 100 })),
    ] {
        let working = Server::start(200);
        await_ejection(&gateway_to(json!({ "timeouts": timeouts }), &[broken.address(), working.address()]));
    }
    let truncating = Backend::start(|mut peer| {
        peer.request();
        peer.send("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nab");
    });
    let working = Server::start(200);
    let gateway = gateway_to(json!({}), &[truncating.address(), working.address()]);
    until("an ejection", || {
        let mut client = TcpStream::connect(gateway.address(80)).expect("it listens");
        client.write_all(b"GET / HTTP/1.0\r\nHost: a\r\n\r\n").expect("it is open");
        // It may be reset.
        let _ = client.read_to_end(&mut Vec::new());
        ejections(&gateway) > 0
    });
}

#[test]
fn grpc_errors_of_the_server_eject_an_endpoint_and_those_of_the_client_do_not() {
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build();
    let runtime = runtime.expect("a runtime");
    let server = |status: u16, in_trailers: bool| {
        runtime.block_on(h2c::serve(move |_, mut respond| async move {
            let status = HeaderMap::from_iter([("grpc-status".parse().expect("a name"), status.into())]);
            let mut head =
                Response::builder().header("content-type", "application/grpc").body(()).expect("a head");
            if in_trailers {
                respond
                    .send_response(head, false)
                    .and_then(|mut it| it.send_trailers(status))
                    .expect("a stream");
            } else {
                head.headers_mut().extend(status);
                respond.send_response(head, true).expect("a stream");
            }
        }))
    };
    let backends = json!([{ "target": { "backend": "shop/web:80" }, "weight": 1, "protocol": "h2c" }]);
    for (status, in_trailers, expected) in [(14, false, 1), (14, true, 1), (5, false, 0)] {
        let gateway =
            gateway_to(json!({ "backends": backends }), &[server(status, in_trailers), server(0, true)]);
        runtime.block_on(async {
            let sender = h2c::connect(gateway.address(80)).await;
            for _ in 0..80 {
                let call =
                    Request::post("http://a/cafe.Menu/Order").header("content-type", "application/grpc");
                h2c::ask(&sender, call.body("").expect("a request")).await.expect("a response");
            }
        });
        assert_eq!(ejections(&gateway), expected, "{status}, in trailers: {in_trailers}");
    }
}

#[test]
fn endpoint_that_drops_syns_delays_one_request_and_is_then_tried_in_the_background() {
    // The request gives up before the connection attempt does, or after it.
    for (timeouts, connect) in [(json!({}), 300), (json!({ "request": 300 }), 1000)] {
        let ((listener, dead, _filler), working) = (dropping_syns(), Server::start(200));
        let config = config_to(json!({ "timeouts": timeouts }), &[dead, working.address()]);
        let gateway = Gateway::with(|it| it.limits.connect = Duration::from_millis(connect), config);
        until("an ejection", || gateway.ask(GET).status > 0 && ejections(&gateway) > 0);
        let (began, failed) = (Instant::now(), gateway.counter("postern_endpoint_connects_failed_total"));
        until("a failed probe", || {
            assert_eq!(gateway.ask(GET).status, 200);
            began.elapsed() > Duration::from_millis(1800)
        });
        assert_eq!(gateway.counter("postern_endpoint_connects_failed_total"), failed);
        drop(listener);
    }
}

#[test]
fn unreachable_endpoint_returns_when_it_accepts_connections() {
    let ((socket, address), working) = (refusing(), Server::start(200));
    let gateway = gateway_to(json!({}), &[address, working.address()]);
    assert_eq!(failures(&gateway, GET, 40), 0);
    assert_eq!(ejections(&gateway), 1);
    socket.listen(16).expect("a listening socket");
    let listener = TcpListener::from(socket);
    // No request is under way, so this is the probe.
    listener.set_nonblocking(true).expect("a socket");
    until("a probe", || listener.accept().is_ok());
    until("a request", || {
        let mut client = gateway.client();
        client.send(GET);
        std::thread::sleep(Duration::from_millis(20));
        listener.accept().is_ok()
    });
}

#[test]
fn endpoint_that_closes_forwarded_connections_at_once_is_ejected() {
    let closing = Backend::start(drop);
    let greeting = Backend::start(|mut peer| {
        peer.send("!");
        peer.closed();
    });
    let config = ConfigBuilder::new()
        .layer4("db", 80, "", Protocol::Tcp)
        .layer4_route("db", &["db"], "", &[("db", 1)])
        .backend("db", [closing.address(), greeting.address()]);
    let gateway = Gateway::with(|_| (), json!(*config.build()));
    // The connections that work stay open, so their endpoint is always the busier one.
    let clients = (0..100).map(|_| TcpStream::connect(gateway.address(80)).expect("it listens"));
    let served: Vec<_> = clients.filter(|client| (&*client).read_exact(&mut [0]).is_ok()).collect();
    assert!(served.len() >= 85, "{} of 100", served.len());
}

#[test]
fn failing_endpoints_of_authorization_services_and_mirrors_are_ejected() {
    for filter in [
        json!({ "type": "externalAuth", "backend": "shop/web:80", "service": { "type": "http" } }),
        json!({ "type": "requestMirror", "backend": "shop/web:80", "numerator": 1, "denominator": 1 }),
    ] {
        let (broken, working, main) = (Server::start(503), Server::start(200), Server::start(200));
        let backends = json!([{ "target": { "backend": "shop/main:80" }, "weight": 1 }]);
        let action = json!({ "filters": [filter], "backends": backends });
        let mut config = config_to(action, &[broken.address(), working.address()]);
        config["backends"]["shop/main:80"] = json!({ "endpoints": [main.address()] });
        let gateway = Gateway::with(|_| (), config);
        until("an ejection", || gateway.ask(GET).status > 0 && ejections(&gateway) > 0);
        let before = broken.requests();
        assert!(failures(&gateway, GET, 100) <= 5 && broken.requests() <= before + 5, "{filter}");
    }
}
