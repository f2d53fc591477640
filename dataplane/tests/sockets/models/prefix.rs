//! The algorithm `Prefix`.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, mpsc};
use std::time::Duration;

use postern_dataplane_support::blocking::{Backend, Gateway, TIMEOUT};
use serde_json::json;

use super::{JSON, POOL, chat, chunked, pool, post, series, server};

#[test]
fn prompts_return_to_their_servers_in_every_shape_of_request() {
    let servers = [(); 4].map(|()| server());
    let gateway = Gateway::with(|_| (), pool(servers.iter().map(Backend::address)));
    for (shape, member) in
        ["messages", "prompt", "input", "system", "tools", "instructions"].into_iter().enumerate()
    {
        let body = |number: usize, rest: &str| {
            json!({ "model": "llama", member: format!("{shape}{number:>7}").repeat(4000) + rest }).to_string()
        };
        let first = [0, 1, 2, 3].map(|number| gateway.ask(&post("/", "", &body(number, "a"))).body);
        assert_eq!(BTreeSet::from_iter(&first).len(), 4);
        for number in [2, 0, 3, 1] {
            assert_eq!(gateway.ask(&chunked("/", JSON, &body(number, "b"))).body, first[number], "{member}");
        }
    }
    gateway.await_value(&series("postern_model_first_byte_seconds_count"), 48);
    let [all, matched] =
        ["prompt", "matched"].map(|it| gateway.counter(&series(&format!("postern_model_{it}_bytes_total"))));
    assert!(all == 2 * matched && all > 48 * 30_000, "{matched} of {all}");
}

#[test]
fn body_that_is_too_large_or_no_json_or_beyond_the_budget_is_served_whole() {
    let server = server();
    let gateway = Gateway::with(|_| (), pool([server.address()]));
    let large = chat(0, 9 << 20);
    let bodies = ["{\"model\":", "[1]", "", &large];
    for (number, body) in bodies.into_iter().enumerate() {
        assert_eq!(gateway.ask(&post("/", JSON, body)).status, 200);
        assert!(server.received()[number].body == body.as_bytes());
    }
    assert_eq!(gateway.ask(&chunked("/", JSON, &large)).status, 200);
    assert!(server.received()[4].body == large.as_bytes());
    assert_eq!(gateway.counter(&series("postern_model_prompt_bytes_total")), 0);

    let gateway = Gateway::with(|it| it.limits.buffered_total = Some(128 << 10), pool([server.address()]));
    let (mut slow, request) = (gateway.client(), post("/", JSON, &chat(1, 60_000)));
    slow.send(&request[..40_000]);
    for _ in 0..3 {
        assert_eq!(gateway.ask(&request).status, 200);
    }
    slow.send(&request[40_000..]);
    assert_eq!(slow.answer().status, 200);
    assert!(server.received()[5..].iter().all(|it| it.body == chat(1, 60_000).as_bytes()));
}

#[test]
fn stream_in_both_directions_is_not_held_back() {
    let server = Backend::start(|mut peer| {
        peer.head();
        peer.send("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
        peer.closed();
    });
    let gateway = Gateway::with(|_| (), pool([server.address()]));
    assert_eq!(
        gateway.ask("POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n").body,
        "ok"
    );
}

#[test]
fn server_that_is_down_loses_its_prompts() {
    let (server, closed) =
        (server(), std::net::TcpListener::bind("127.0.0.1:0").and_then(|it| it.local_addr()));
    let gateway = Gateway::with(|_| (), pool([server.address(), closed.expect("a port")]));
    for number in [0, 1, 2, 0, 1, 2] {
        assert_eq!(gateway.ask(&post("/", JSON, &chat(number, 100_000))).status, 200);
    }
}

#[test]
fn limit_for_each_endpoint_leaves_no_server_idle_and_queues_the_rest() {
    let (release, released) = mpsc::channel::<()>();
    let released = Arc::new(Mutex::new(released));
    let servers = [(); 2].map(|()| {
        let released = Arc::clone(&released);
        Backend::start(move |mut peer| {
            while peer.request().is_some() {
                _ = released.lock().expect("no panic").recv_timeout(TIMEOUT);
                peer.send("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
            }
        })
    });
    let mut config = pool(servers.iter().map(Backend::address));
    config["backendSettings"][POOL]["limits"] = json!({ "requests": 1, "pending": 1, "isPerEndpoint": true });
    let (gateway, request) = (Gateway::with(|_| (), config), post("/", JSON, &chat(0, 4000)));
    let mut clients = [(); 3].map(|()| gateway.client());
    clients.iter_mut().for_each(|client| client.send(&request));
    gateway.await_value("postern_backend_pending_requests", 1);
    servers.iter().for_each(|server| assert_eq!(server.await_received(1).len(), 1));
    assert_eq!(gateway.ask(&request).status, 503);
    drop(release);
    assert_eq!(clients.map(|mut client| client.answer().status), [200; 3]);
    gateway.await_value(&series("postern_model_queue_seconds_count"), 3);
}

#[test]
fn model_server_may_be_silent_for_longer_than_others_unless_a_policy_says_otherwise() {
    let server = Backend::start(|mut peer| {
        peer.request();
        std::thread::sleep(Duration::from_millis(400));
        peer.send("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n");
    });
    let mut config = pool([server.address()]);
    let mut gateway = Gateway::with(|it| it.limits.backend_idle = Duration::from_millis(50), config.clone());
    assert_eq!(gateway.ask(&post("/", JSON, &chat(0, 80))).status, 200);
    config["trafficPolicies"] = json!({ "ai/short": { "timeouts": { "idle": 100 } } });
    config["listenerPolicies"] = json!({ "http": [["ai/short"]] });
    gateway.apply(config);
    assert_eq!(gateway.ask(&post("/", JSON, &chat(0, 80))).status, 504);
}

#[test]
fn tokens_pass_one_by_one_and_a_client_that_leaves_cancels_its_request() {
    let server = Backend::start(|mut peer| {
        if peer.request().is_some_and(|request| request.line().contains("/stream")) {
            peer.send(
                "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nContent-Length: 99\r\n\r\ndata: a\n\n",
            );
        }
        assert!(peer.closed());
    });
    let gateway = Gateway::with(|_| (), pool([server.address()]));
    let (mut streaming, mut waiting) = (gateway.client(), gateway.client());
    streaming.send(post("/stream", JSON, &chat(0, 80)));
    assert_eq!((streaming.head().status, streaming.bytes(9)), (200, b"data: a\n\n".to_vec()));
    waiting.send(post("/", JSON, &chat(0, 80)));
    server.await_received(2);
    drop((streaming, waiting));
    server.await_closed(2);
}

#[test]
fn pool_with_another_algorithm_follows_that() {
    let servers = [(); 4].map(|()| server());
    let mut config = pool(servers.iter().map(Backend::address));
    config["backendSettings"][POOL]["loadBalancing"]["algorithm"] = json!({ "consistentHash": ["url.path"] });
    let gateway = Gateway::with(|_| (), config);
    let chosen = (0..20).map(|number| gateway.ask(&post("/same", JSON, &chat(number, 4000))).body);
    assert_eq!(BTreeSet::from_iter(chosen).len(), 1);
}

#[test]
fn pool_with_a_minor_weight_gets_its_share_and_sometimes_several_requests_in_a_row() {
    const CANARY: &str = "InferencePool/ai/canary:8000";
    let (main, canary) = (server(), server());
    let mut config = pool([main.address()]);
    config["backends"][CANARY] = json!({ "endpoints": [canary.address()] });
    config["routes"]["HTTPRoute/shop/web"]["rules"][0]["action"]["backends"] = json!([
        { "target": { "backend": POOL }, "weight": 70 },
        { "target": { "backend": CANARY }, "weight": 30 },
    ]);
    let gateway = Gateway::with(|_| (), config);
    let name = canary.address().to_string();
    let is_canary = Vec::from_iter((0..400).map(|_| gateway.ask(&post("/", JSON, "{}")).body == name));
    let count = is_canary.iter().filter(|is_canary| **is_canary).count();
    assert!((65..=175).contains(&count), "{count} of 400");
    assert!(is_canary.windows(2).any(|run| run == [true; 2]));
}
