//! Draining: how connections end when the gateway shuts down.

use std::thread::sleep;
use std::time::Duration;

use postern_dataplane_support::blocking::{Backend, Gateway, Peer, gateway_with, h2c, rule};

fn slow(mut peer: Peer) {
    while peer.request().is_some() {
        sleep(Duration::from_millis(800));
        peer.send("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
    }
}

#[test]
fn drain_closes_idle_connections_and_announces_the_close_on_busy_ones() {
    let (mut gateway, _backend) = gateway_with(slow);
    let (mut idle, mut busy) = (gateway.client(), gateway.client());
    idle.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
    assert_eq!(idle.answer().header("connection"), None);
    busy.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
    sleep(Duration::from_millis(100));
    gateway.drain(Duration::from_secs(5));
    assert!(idle.is_closed());
    let answer = busy.answer();
    assert_eq!((&*answer.body, answer.header("connection")), ("ok", Some("close")));
    assert!(busy.is_closed());
}

#[test]
fn drain_deadline_cuts_unfinished_requests() {
    let (mut gateway, backend) = gateway_with(|mut peer| {
        peer.head();
        assert!(peer.closed());
    });
    let mut client = gateway.client();
    client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
    sleep(Duration::from_millis(50));
    gateway.drain(Duration::from_millis(200));
    assert!(client.is_closed());
    backend.await_closed(1);
}

#[test]
fn http2_drain_finishes_streams_after_goaway() {
    let backend = Backend::start(slow);
    let mut gateway = Gateway::start(&[rule("/", "shop/web:80")], &[("shop/web:80", backend.address())]);
    let address = gateway.address(80);
    let sender = gateway.runtime().block_on(h2c::connect(address));
    let asked: Vec<_> = (0..5)
        .map(|at| {
            let sender = sender.clone();
            let path = format!("/{at}");
            gateway.runtime().spawn(async move { h2c::ask(&sender, h2c::get("a", &path)).await })
        })
        .collect();
    sleep(Duration::from_millis(100));
    gateway.drain(Duration::from_secs(5));
    for asked in asked {
        let reply = gateway.runtime().block_on(asked).expect("no panic").expect("an answer");
        assert_eq!(reply.body, b"ok");
    }
    let refused = gateway.runtime().block_on(h2c::ask(&sender, h2c::get("a", "/late")));
    assert!(refused.is_err(), "{refused:?}");
}
