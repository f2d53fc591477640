//! Streams and large uploads pass under all settings except buffering.

use std::io::{Read, Write};
use std::sync::{Mutex, mpsc};

use postern_dataplane_support::blocking::{Backend, TIMEOUT, h2c, h2c_rule};
use postern_dataplane_support::child::memory_of;
use postern_dataplane_support::{report, within};
use serde_json::{Value, json};

use super::{
    CHUNKED, LAST_CHUNK, OK, UPGRADE, WEB, call, chunk, echoed, get, grpc_echo, in_front_of, message, page,
    serving_grpc, websocket_echo,
};

/// Builds a policy with all settings except buffering.
fn everything(body_limit: u64) -> Value {
    json!({
        "timeouts": { "ofRule": { "request": 3_600_000, "backendRequest": 3_600_000 }, "idle": 60_000 },
        "retry": { "on": { "attempts": 2, "codes": [503] } },
        "requestBody": body_limit,
        "compression": { "encodings": ["gzip"], "minBytes": 0, "types": ["*/*"] },
        "responseHeaders": { "set": [{ "name": "x-policy", "value": "1" }] },
        "errorResponses": [page("400-599", "any", "page")],
    })
}

#[test]
fn each_event_arrives_before_the_next_is_sent() {
    let (next, wanted) = mpsc::channel::<String>();
    let wanted = Mutex::new(wanted);
    let backend = Backend::start(move |mut peer| {
        peer.request();
        peer.send("HTTP/1.1 200 OK\r\ncontent-type: text/event-stream\r\ntransfer-encoding: chunked\r\n\r\n");
        while let Ok(event) = wanted.lock().expect("no panic").recv_timeout(TIMEOUT) {
            peer.send(event);
        }
    });
    let gateway = in_front_of(&backend, everything(10));
    let mut client = gateway.client();
    client.send(get("/", "Accept: text/event-stream\r\n"));
    assert_eq!(client.head().header("x-policy"), Some("1"));
    for event in (0..20).map(|number| chunk(&format!("data: {number}\n\n"))) {
        next.send(event.clone()).expect("a backend");
        assert_eq!(client.bytes(event.len()), event.as_bytes());
    }
}

#[test]
fn websocket_carries_more_than_the_body_limit() {
    let backend = websocket_echo();
    let gateway = in_front_of(&backend, everything(10));
    let mut client = gateway.client();
    client.send(get("/", &format!("{UPGRADE}Accept-Encoding: gzip\r\n")));
    assert_eq!(client.head().status, 101);
    for _ in 0..5 {
        client.send([b'x'; 100]);
        assert_eq!(client.bytes(100), [b'x'; 100]);
    }
}

#[test]
fn grpc_stream_carries_more_than_the_body_limit() {
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let backend = runtime.block_on(h2c::serve(grpc_echo));
    let gateway = serving_grpc(everything(30_000), &[h2c_rule("/", WEB)], &[(WEB, backend)]);
    gateway.runtime().block_on(async {
        let (response, mut up) = call(&gateway, "/shop.Cart/Chat").await;
        let mut down = within("a response", response).await.expect("a response").into_body();
        for _ in 0..10 {
            echoed(&mut up, &mut down, message(30_000)).await;
        }
        up.send_data(bytes::Bytes::new(), true).expect("a stream");
        assert!(within("the end", down.data()).await.is_none());
        assert_eq!(down.trailers().await.expect("no reset").expect("trailers")["grpc-status"], "0");
    });
}

#[test]
#[ignore = "sends 5 GiB, and measures the memory of the whole process"]
fn upload_of_5_gib_passes_with_flat_memory() {
    const MIB: usize = 1 << 20;
    const SIZE: usize = 5 << 30;
    let (counted, count) = mpsc::channel();
    let backend = Backend::start(move |mut peer| {
        let (mut buffer, mut received, mut tail) = (vec![0; MIB], 0, Vec::new());
        while !tail.ends_with(b"\r\n0\r\n\r\n") {
            let read = peer.stream.read(&mut buffer).expect("more of the body");
            assert!(read > 0, "the body has ended after {received} bytes");
            received += read;
            tail.drain(..tail.len().saturating_sub(7));
            tail.extend_from_slice(&buffer[read.saturating_sub(7)..read]);
        }
        let _ = counted.send(received);
        peer.send(OK);
    });
    let gateway = in_front_of(&backend, everything(SIZE as u64));
    let (mut client, part) = (gateway.client(), chunk(&"x".repeat(MIB)));
    let memory = || memory_of(std::process::id()).expect("Linux");
    let (before, mut peak) = (memory(), 0);
    client.send(CHUNKED);
    for _ in 0..SIZE / MIB {
        client.stream.write_all(part.as_bytes()).expect("a gateway that reads");
        peak = peak.max(memory());
    }
    client.send(LAST_CHUNK);
    assert_eq!(client.answer().status, 200);
    // The framing adds a little.
    assert!(count.recv_timeout(TIMEOUT).is_ok_and(|received| received > SIZE));
    let growth = peak.saturating_sub(before);
    report(format_args!("memory has grown by {} KiB", growth / 1024));
    assert!(growth < 16 * MIB as u64, "{growth} bytes");
}
