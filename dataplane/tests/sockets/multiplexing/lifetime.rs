//! HTTP/2 connections survive what a long life brings: stalled streams, cancellations, late frames and empty ones.

use std::sync::mpsc;
use std::thread::sleep;
use std::time::Duration;

use postern_dataplane_support::TIMEOUT;
use postern_dataplane_support::blocking::{Backend, Gateway, echo, filtered};
use postern_dataplane_support::frames::{
    DATA, END_HEADERS, END_STREAM_AND_HEADERS, GET, HEADERS, POST, RST_STREAM, WINDOW_UPDATE, frame, literal,
};
use serde_json::json;

use super::wire::{self, CANCEL, END_STREAM, GOAWAY, OK, Wire, request};

/// The setting with which a client takes nothing of any response.
const NO_WINDOW: [u8; 6] = [0, 4, 0, 0, 0, 0];
/// Messages of four bytes that fit into the window of one stream. They are more than h2 holds by default for a whole connection.
const MESSAGES: u32 = 60_000;

fn messages(stream: u32) -> Vec<u8> {
    (0..MESSAGES).flat_map(|number| frame(DATA, 0, stream, &number.to_be_bytes())).collect()
}

fn joined_messages() -> Vec<u8> {
    (0..MESSAGES).flat_map(u32::to_be_bytes).collect()
}

fn get(stream: u32) -> Vec<u8> {
    request(stream, END_STREAM_AND_HEADERS, GET, "/")
}

#[test]
fn stalled_response_of_small_messages_arrives_whole_and_ends_no_other() {
    let (sent, is_sent) = mpsc::channel();
    let (gateway, backend) = wire::gateway(move |mut wire, _| {
        let [watch, feed] = [(); 2].map(|()| wire.until(HEADERS).stream);
        wire.sync();
        wire.send([frame(HEADERS, END_HEADERS, feed, &[OK]), messages(feed)].concat());
        wire.send(frame(HEADERS, END_STREAM_AND_HEADERS, feed, &literal(Err("grpc-status"), b"0")));
        wire.send(frame(wire::PING, 0, 0, &[0; 8]));
        let mut before_pong = std::iter::from_fn(|| wire.read()).take_while(|next| next.kind != wire::PING);
        sent.send(before_pong.any(|next| next.kind == WINDOW_UPDATE && next.stream == feed))
            .expect("the test waits");
        wire.send(frame(HEADERS, END_STREAM_AND_HEADERS, watch, &[OK]));
        while wire.read().is_some() {}
    });
    let mut client = Wire::connect(&gateway, &NO_WINDOW);
    client.send([get(1), get(3)].concat());
    assert!(
        !is_sent.recv_timeout(TIMEOUT).expect("a backend"),
        "what waits in the gateway keeps the window closed"
    );
    let heads = [(); 2].map(|()| client.until(HEADERS)).map(|head| (head.stream, head.payload[0]));
    assert_eq!(heads, [(3, OK), (1, OK)]);
    client.send([0, 3].map(|stream| frame(WINDOW_UPDATE, 0, stream, &(1_u32 << 20).to_be_bytes())).concat());
    let mut body = Vec::new();
    while body.len() < 4 * MESSAGES as usize {
        body.extend(client.until(DATA).payload);
    }
    assert!(body == joined_messages());
    assert_eq!(
        (client.until(HEADERS).flags & END_STREAM, backend.connections()),
        (END_STREAM, 1),
        "the trailers"
    );
}

#[test]
fn stalled_upload_of_small_messages_arrives_whole() {
    let (decide, decision) = mpsc::channel::<()>();
    let decision = std::sync::Mutex::new(decision);
    let auth = Backend::start(move |mut peer| {
        peer.request();
        let _ = decision.lock().expect("no panic").recv_timeout(TIMEOUT);
        peer.send("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
    });
    let web = Backend::echo();
    let filter = json!({ "type": "externalAuth", "backend": "shop/auth:80", "service": { "type": "http" } });
    let rules = [filtered("/", "shop/web:80", json!([filter]))];
    let gateway = Gateway::start(&rules, &[("shop/web:80", web.address()), ("shop/auth:80", auth.address())]);
    let mut client = Wire::connect(&gateway, &[]);
    client.sync();
    client.send([request(1, END_HEADERS, POST, "/"), messages(1), frame(DATA, END_STREAM, 1, &[])].concat());
    client.sync();
    drop(decide);
    assert_eq!(client.until(HEADERS).payload[0], OK);
    assert!(web.await_received(1)[0].body == joined_messages());
}

#[test]
fn late_frames_of_cancelled_streams_end_no_other() {
    let (gateway, backend) = wire::gateway(|mut wire, _| {
        while let Some(next) = wire.read() {
            match next.kind {
                HEADERS if next.stream % 4 == 1 => wire.send(frame(HEADERS, END_HEADERS, next.stream, &[OK])),
                HEADERS => wire.send(frame(HEADERS, END_STREAM_AND_HEADERS, next.stream, &[OK])),
                // Messages that were under way (RFC 9113 section 5.1).
                RST_STREAM if next.payload == CANCEL => {
                    wire.send(frame(DATA, 0, next.stream, b"x").repeat(30))
                }
                _ => {}
            }
        }
    });
    let mut client = Wire::connect(&gateway, &[]);
    client.send(get(1));
    client.until(HEADERS);
    for round in 0..75 {
        let streams = (160 * round + 3..).step_by(2).take(80);
        client.send(streams.clone().flat_map(get).collect::<Vec<_>>());
        let heads: Vec<_> = (0..80).map(|_| client.until(HEADERS)).collect();
        assert!(heads.iter().all(|head| head.payload[0] == OK), "round {round}");
        let open = heads.iter().filter(|head| head.flags & END_STREAM == 0);
        client.send(open.flat_map(|head| frame(RST_STREAM, 0, head.stream, &CANCEL)).collect::<Vec<_>>());
        client.sync();
    }
    assert_eq!(backend.connections(), 1);
}

#[test]
fn late_frames_of_uploads_that_were_answered_early_keep_the_connection() {
    let gateway = Gateway::start(&[], &[]);
    let mut client = Wire::connect(&gateway, &[]);
    client.send(frame(WINDOW_UPDATE, 0, 0, &(1_u32 << 20).to_be_bytes()));
    for round in 0..40 {
        let streams = (160 * round + 1..).step_by(2).take(80);
        client.send(
            streams.clone().flat_map(|stream| request(stream, END_HEADERS, POST, "/")).collect::<Vec<_>>(),
        );
        let mut open: Vec<_> = streams.clone().collect();
        while !open.is_empty() {
            let reset = client.until(RST_STREAM);
            open.retain(|stream| *stream != reset.stream);
        }
        client.send(streams.flat_map(|stream| frame(DATA, 0, stream, b"x").repeat(30)).collect::<Vec<_>>());
    }
    client.sync();
}

#[test]
fn empty_data_frames_pass_in_both_directions_however_they_arrive() {
    const COUNT: usize = 20_000;
    let flushed = |stream| [frame(DATA, 0, stream, b"x"), frame(DATA, 0, stream, &[])].concat().repeat(COUNT);
    let send = move |wire: &mut Wire, stream| {
        wire.send(flushed(stream));
        for byte in [frame(DATA, 0, stream, &[]), frame(DATA, END_STREAM, stream, &[])].concat() {
            sleep(Duration::from_millis(5));
            wire.send([byte]);
        }
    };
    let size = |wire: &mut Wire| {
        let mut size = 0;
        loop {
            let next = wire.until(DATA);
            size += next.payload.len();
            if next.flags & END_STREAM != 0 {
                return size;
            }
        }
    };
    let (gateway, _backend) = wire::gateway(move |mut wire, _| {
        assert_eq!(size(&mut wire), COUNT);
        wire.send(frame(HEADERS, END_HEADERS, 1, &[OK]));
        send(&mut wire, 1);
        while wire.read().is_some() {}
    });
    let mut client = Wire::connect(&gateway, &[]);
    client.send(request(1, END_HEADERS, POST, "/"));
    send(&mut client, 1);
    assert_eq!(size(&mut client), COUNT);
}

#[test]
fn floods_of_data_frames_that_carry_nothing_or_reach_nobody_get_goaway() {
    const ENHANCE_YOUR_CALM: [u8; 4] = [0, 0, 0, 11];
    for (payload, count) in [(&b""[..], 30_000), (b"x", 300_000)] {
        let gateway = Gateway::start(&[], &[]);
        let mut client = Wire::connect(&gateway, &[]);
        client.send(request(1, END_HEADERS, POST, "/"));
        client.until(RST_STREAM);
        client.send(frame(DATA, 0, 1, payload).repeat(count));
        assert_eq!(client.until(GOAWAY).payload[4..8], ENHANCE_YOUR_CALM, "{payload:?}");
        assert!(gateway.metrics().contains("postern_connections_refused_total{reason=\"frames\"} 1\n"));
    }
}

#[test]
fn streams_that_are_reset_at_once_count_like_other_resets() {
    let cancelled = |first: u32, count: usize| {
        let both = |stream| [get(stream), frame(RST_STREAM, 0, stream, &CANCEL)].concat();
        (first..).step_by(2).take(count).flat_map(both).collect::<Vec<_>>()
    };
    let (gateway, backend) = echo();
    let mut client = Wire::connect(&gateway, &[]);
    client.send([cancelled(1, 450), get(1001)].concat());
    let head = std::iter::repeat_with(|| client.until(HEADERS)).find(|head| head.stream == 1001);
    assert_eq!(head.expect("a response").payload[0], OK);
    assert!(backend.received().len() < 10, "cancelled requests are not forwarded");
    client.send(cancelled(1003, 450));
    client.until(GOAWAY);
    assert!(gateway.metrics().contains("postern_connections_refused_total{reason=\"resets\"} 1\n"));
}

#[test]
fn interim_responses_of_an_http2_backend_pass_up_to_a_limit() {
    let interim = |stream, status: &[u8]| {
        let block = [literal(Ok(8), status), literal(Err("link"), b"</a.css>")].concat();
        frame(HEADERS, END_HEADERS, stream, &block)
    };
    for (status, count, last) in [(b"103", 3, 200), (b"102", 1001, 502), (b"101", 1, 502)] {
        let (gateway, _backend) = wire::gateway(move |mut wire, _| {
            wire.until(HEADERS);
            wire.send(interim(1, status).repeat(count));
            wire.send([frame(HEADERS, END_HEADERS, 1, &[OK]), frame(DATA, END_STREAM, 1, b"ok")].concat());
            while wire.read().is_some() {}
        });
        let mut client = gateway.client();
        client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
        let mut hints = 0;
        let answer = loop {
            let answer = client.answer();
            if !(100..200).contains(&answer.status) {
                break answer;
            }
            assert_eq!(answer.header("link"), Some("</a.css>"));
            hints += 1;
        };
        assert_eq!(answer.status, last);
        assert!(last != 200 || (hints, &*answer.body) == (count, "ok"), "{hints} hints, {answer:?}");
    }
}
