//! Floods of HTTP/2 frames that are neither requests nor their bodies, and clients that have reason to send many.

use std::io::Write as _;
use std::thread;

use bytes::Bytes;
use http::{Request, Response};
use postern_dataplane_support::blocking::{
    Backend, Gateway, TIMEOUT, certificate, config, echo, h2c, h2c_rule, handshake, rule,
};
use postern_dataplane_support::frames::{
    DATA, END_STREAM_AND_HEADERS, GET, HEADERS, HTTP, PREFACE, ROOT, RST_STREAM, SETTINGS, WINDOW_UPDATE,
    frame, literal,
};
use serde_json::json;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::time::timeout;

use super::http2::h2c_gateway;
use super::http2_frames::{outcomes, read_frame};

const PRIORITY: u8 = 2;
const PING: u8 = 6;
const GOAWAY: u8 = 7;

/// Returns the frames of a flood for the number of a new stream.
type Next = fn(u32) -> Vec<u8>;

fn get(stream: u32, path: &[u8], fields: &[u8]) -> Vec<u8> {
    let block = [&[GET, HTTP], path, &literal(Ok(1), b"a"), fields].concat();
    frame(HEADERS, END_STREAM_AND_HEADERS, stream, &block)
}

fn ping() -> Vec<u8> {
    frame(PING, 0, 0, &[0; 8])
}

/// Sends a flood, and reads until the gateway closes. Returns the reason in its GOAWAY.
fn flood(gateway: &Gateway, next: Next) -> Option<h2::Reason> {
    const FRAMES: u32 = 30_000;
    let mut client = gateway.client();
    client.send([PREFACE, &frame(SETTINGS, 0, 0, &[]), &get(1, &[ROOT], &[])].concat());
    assert_eq!(outcomes(&mut client, 1), [(1, 0x88)].into());
    let mut stream = client.stream.try_clone().expect("a socket");
    let flood = thread::spawn(move || {
        for first in (0..FRAMES).step_by(100) {
            let frames: Vec<u8> = (first..first + 100).flat_map(|number| next(2 * number + 3)).collect();
            if stream.write_all(&frames).is_err() {
                return;
            }
        }
    });
    let reason = loop {
        match read_frame(&mut client) {
            Some((GOAWAY, _, payload)) => {
                let code = payload[4..8].try_into().expect("four bytes");
                break Some(u32::from_be_bytes(code).into());
            }
            Some(_) => {}
            None => break None,
        }
    };
    flood.join().expect("no panic");
    reason
}

#[test]
fn floods_of_frames_get_goaway_and_leave_others_alone() {
    let (gateway, _backend) = echo();
    let ask = |sender| {
        let reply = gateway.runtime().block_on(h2c::ask(sender, h2c::get("a", "/")));
        assert_eq!(reply.expect("a response").head.status, 200);
    };
    let other = gateway.runtime().block_on(h2c::connect(gateway.address(80)));
    let floods: [(_, Next); 8] = [
        ("SETTINGS", |_| frame(SETTINGS, 0, 0, &[])),
        ("windows that open and close", |stream| {
            frame(SETTINGS, 0, 0, &[0, 4, 0, 0, 0, u8::from(stream % 4 == 1)])
        }),
        ("PING", |_| ping()),
        ("WINDOW_UPDATE", |_| frame(WINDOW_UPDATE, 0, 0, &[0, 0, 0, 1])),
        ("PRIORITY", |stream| frame(PRIORITY, 0, stream, &[0, 0, 0, 0, 16])),
        ("RST_STREAM after the end", |_| frame(RST_STREAM, 0, 1, &[0; 4])),
        ("an unknown type", |_| frame(0xbb, 0, 0, &[0; 16])),
        // A field of 153 bytes enters the table of HPACK, and then each byte stands for it.
        ("heads that are too large when decoded", |stream| {
            let field = [&[0x40, 1, b'x', 120], &[b'y'; 120][..]].concat();
            get(stream, &[ROOT], &[&field[..], &[0xbe; 500]].concat())
        }),
    ];
    for (count, (name, next)) in (1..).zip(floods) {
        assert_eq!(flood(&gateway, next), Some(h2::Reason::ENHANCE_YOUR_CALM), "{name}");
        let counted = format!("postern_connections_refused_total{{reason=\"frames\"}} {count}\n");
        assert!(gateway.metrics().contains(&counted), "{name}");
        ask(&other);
    }
}

#[test]
fn flood_over_tls_gets_goaway() {
    let nowhere = ([127, 0, 0, 1], 9).into();
    let mut config = config(&[rule("/", "shop/web:80")], &[("shop/web:80", nowhere)]);
    config["listeners"]["http"] =
        json!({ "port": 443, "protocol": { "type": "https", "certificates": ["shop/c"] } });
    config["certificates"] = json!({ "shop/c": certificate(&["a.example"]) });
    let gateway = Gateway::with(|_| (), config);
    let received = gateway.runtime().block_on(async {
        let tls = handshake(gateway.address(443), "a.example", &["h2"]).await;
        let (mut read, mut write) = tokio::io::split(tls);
        let flood = async {
            let mut frames = [PREFACE, &frame(SETTINGS, 0, 0, &[])].concat();
            while write.write_all(&frames).await.is_ok() {
                frames = ping().repeat(100);
            }
        };
        let mut received = Vec::new();
        // However it ends, all that came before is there.
        let _ = timeout(TIMEOUT, async { tokio::join!(read.read_to_end(&mut received), flood) }).await;
        received
    });
    const ENHANCE_YOUR_CALM: [u8; 4] = [0, 0, 0, 11];
    assert!(received.ends_with(&frame(GOAWAY, 0, 0, &[[0; 4], ENHANCE_YOUR_CALM].concat())));
}

/// gRPC clients measure the network with each part of a response, some clients confirm each one, and browsers say in what order they
/// want responses.
#[test]
fn clients_with_reason_to_send_many_frames_stay_connected() {
    const PARTS: usize = 5000;
    let (gateway, _runtime) = h2c_gateway(|request: Request<h2::RecvStream>, mut respond| async move {
        let is_long = request.uri().path() == "/long";
        let mut body = respond.send_response(Response::new(()), !is_long).expect("a stream");
        for _ in 0..if is_long { PARTS } else { 0 } {
            body.send_data(Bytes::from_static(b"\0\0\0\0\0"), false).expect("a stream");
            tokio::task::yield_now().await;
        }
        if is_long {
            body.send_data(Bytes::new(), true).expect("a stream");
        }
    });
    let mut client = gateway.client();
    client.send([PREFACE, &frame(SETTINGS, 0, 0, &[]), &get(1, &literal(Ok(4), b"/long"), &[])].concat());
    let update = |stream| frame(WINDOW_UPDATE, 0, stream, &[0, 0, 0, 5]);
    let confirmation = [update(0), update(1), ping()].concat();
    let mut size = 0;
    while size < 5 * PARTS {
        let (kind, _, payload) = read_frame(&mut client).expect("the connection stays open");
        if kind == DATA {
            size += payload.len();
            client.send(&confirmation);
        }
    }
    for stream in (3..).step_by(2).take(200) {
        client.send(frame(PRIORITY, 0, stream, &[0, 0, 0, 0, 16]).repeat(90));
        client.send(get(stream, &[ROOT], &[]));
        assert_eq!(outcomes(&mut client, 1), [(stream, 0x88)].into());
    }
}

#[test]
fn endpoint_that_floods_its_connection_is_502() {
    let backend = Backend::start(|mut peer| {
        peer.send(frame(SETTINGS, 0, 0, &[]));
        for _ in 0..300 {
            peer.send(ping().repeat(100));
        }
        peer.closed();
    });
    let gateway = Gateway::start(&[h2c_rule("/", "shop/web:80")], &[("shop/web:80", backend.address())]);
    assert_eq!(gateway.ask("GET / HTTP/1.1\r\nHost: a\r\n\r\n").status, 502);
}
