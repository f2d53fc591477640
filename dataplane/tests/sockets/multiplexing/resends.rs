//! Requests that an HTTP/2 endpoint has not processed are sent again.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::sync::{Arc, Mutex, mpsc};
use std::thread::sleep;
use std::time::Duration;

use postern_dataplane_support::TIMEOUT;
use postern_dataplane_support::blocking::{Gateway, config, echo, filtered, h2c_rule};
use postern_dataplane_support::frames::{
    DATA, END_HEADERS, END_STREAM_AND_HEADERS, GET, HEADERS, POST, RST_STREAM, SETTINGS, WINDOW_UPDATE, frame,
};
use serde_json::json;

use super::wire::{self, END_STREAM, OK, REFUSED_STREAM, Wire, go_away, request};

const ASK: &str = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";
const SUBMIT: &str = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\nabc";

fn ok(stream: u32) -> Vec<u8> {
    frame(HEADERS, END_STREAM_AND_HEADERS, stream, &[OK])
}

/// Responds to all requests once they have ended.
fn serve(mut wire: Wire) {
    while let Some(next) = wire.read() {
        if matches!(next.kind, HEADERS | DATA) && next.flags & END_STREAM != 0 {
            wire.send(ok(next.stream));
        }
    }
}

/// Reads the heads of `count` responses. Returns how many are 200.
fn count_served(client: &mut Wire, count: usize) -> usize {
    (0..count).filter(|_| client.until(HEADERS).payload[0] == OK).count()
}

#[test]
fn each_request_is_processed_once_however_early_connections_retire() {
    for limit in [1, 7, 40] {
        let bodies = Arc::new(Mutex::new(Vec::new()));
        let processed = Arc::clone(&bodies);
        let (gateway, _backend) = wire::gateway(move |mut wire, _| {
            let (last, mut open) = (2 * limit - 1, BTreeMap::<u32, Vec<u8>>::new());
            // Lets the gateway fill the connection.
            sleep(Duration::from_millis(20));
            while let Some(next) = wire.read() {
                match next.kind {
                    HEADERS if next.stream == last => wire.send(go_away(last, 0)),
                    DATA if next.stream <= last => {
                        open.entry(next.stream).or_default().extend(next.payload);
                        if next.flags & END_STREAM != 0 {
                            processed.lock().expect("no panic").extend(open.remove(&next.stream));
                            wire.send(ok(next.stream));
                        }
                    }
                    _ => {}
                }
            }
        });
        let mut client = Wire::connect(&gateway, &[]);
        let sent: Vec<_> = (0..100_u8).map(|number| vec![number; 100]).collect();
        let post = |(stream, body): (u32, &Vec<u8>)| {
            [request(stream, END_HEADERS, POST, "/"), frame(DATA, END_STREAM, stream, body)].concat()
        };
        client.send((1..).step_by(2).zip(&sent).flat_map(post).collect::<Vec<_>>());
        assert_eq!(count_served(&mut client, 100), 100, "{limit} requests a connection");
        let mut bodies = bodies.lock().expect("no panic");
        bodies.sort();
        assert_eq!(*bodies, sent, "{limit} requests a connection");
    }
}

/// The gateway has sent a whole window of the body by the time that it learns of the refusal.
#[test]
fn large_upload_is_sent_again_after_it_has_filled_the_window() {
    const SIZE: usize = 3_000_000;
    for window in [65_535_u32, 1 << 20] {
        let backend = wire::backend(move |mut wire, number| {
            wire.send(frame(SETTINGS, 0, 0, &[&[0, 4], &window.to_be_bytes()[..]].concat()));
            wire.send(frame(WINDOW_UPDATE, 0, 0, &(1_u32 << 30).to_be_bytes()));
            let mut body = Vec::new();
            while let Some(next) = wire.read() {
                match next.kind {
                    HEADERS if number > 2 => {
                        wire.send(frame(WINDOW_UPDATE, 0, next.stream, &(1_u32 << 30).to_be_bytes()))
                    }
                    DATA => body.extend(next.payload),
                    _ => continue,
                }
                if number <= 2 && body.len() == window as usize {
                    wire.send(go_away(0, 0));
                } else if next.flags & END_STREAM != 0 && body == pattern(SIZE) {
                    wire.send(ok(next.stream));
                }
            }
        });
        let gateway = wire::in_front_of(&backend);
        let mut client = gateway.client();
        client.send(format!("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: {SIZE}\r\n\r\n"));
        client.send(pattern(SIZE));
        assert_eq!(client.answer().status, 200, "a window of {window}");
    }
}

fn pattern(size: usize) -> Vec<u8> {
    (0..size).map(|at| (at % 251) as u8).collect()
}

#[test]
fn refused_request_is_sent_ten_more_times_and_prefers_other_endpoints() {
    let count = Arc::new(AtomicUsize::new(0));
    let refusals = Arc::clone(&count);
    let (gateway, refusing) = wire::gateway(move |mut wire, _| {
        while let Some(next) = wire.read() {
            if next.kind == HEADERS {
                refusals.fetch_add(1, SeqCst);
                wire.send(frame(RST_STREAM, 0, next.stream, &REFUSED_STREAM));
            }
        }
    });
    assert_eq!(gateway.ask(SUBMIT).status, 502);
    assert_eq!((count.swap(0, SeqCst), refusing.connections()), (11, 1));

    let (_, serving) = wire::gateway(|wire, _| serve(wire));
    let mut config = config(&[h2c_rule("/", "shop/web:80")], &[]);
    let mut endpoints = [refusing.address(), serving.address()];
    endpoints.sort();
    config["backends"]["shop/web:80"] = json!({ "endpoints": endpoints });
    let gateway = Gateway::with(|_| (), config);
    for _ in 0..20 {
        assert_eq!(gateway.ask(SUBMIT).status, 200);
        assert!(count.swap(0, SeqCst) <= 1);
    }
}

#[test]
fn mirrored_request_without_a_body_is_sent_again() {
    let (processed, arrivals) = mpsc::channel();
    let (_, mirror) = wire::gateway(move |mut wire, number| {
        let stream = wire.until(HEADERS).stream;
        if number > 2 {
            processed.send(number).expect("the test waits");
        }
        wire.send(if number > 2 { ok(stream) } else { go_away(0, 0) });
        while wire.read().is_some() {}
    });
    let (_, backend) = echo();
    let filter = json!({ "type": "requestMirror", "backend": "shop/copy:80", "protocol": "h2c", "numerator": 1, "denominator": 1 });
    let backends = [("shop/web:80", backend.address()), ("shop/copy:80", mirror.address())];
    let gateway = Gateway::start(&[filtered("/", "shop/web:80", json!([filter]))], &backends);
    assert_eq!(gateway.ask(ASK).status, 200);
    assert_eq!(arrivals.recv_timeout(TIMEOUT), Ok(3));
}

#[test]
fn end_of_a_kept_connection_repeats_only_what_is_safe() {
    const INTERNAL_ERROR: u32 = 2;
    for (goaway, request, status) in [
        (Some(go_away(1, INTERNAL_ERROR)), SUBMIT, 200),
        (Some(go_away(3, 0)), SUBMIT, 502),
        (None, SUBMIT, 502),
        (None, ASK, 200),
    ] {
        let end = goaway.clone().unwrap_or_default();
        let (gateway, _backend) = wire::gateway(move |mut wire, number| {
            if number > 1 {
                return serve(wire);
            }
            wire.until(HEADERS);
            wire.send(ok(1));
            if wire.until(HEADERS).flags & END_STREAM == 0 {
                wire.until(DATA);
            }
            wire.send(&end);
        });
        assert_eq!(gateway.ask(ASK).status, 200);
        assert_eq!(gateway.ask(request).status, status, "{goaway:?} {request}");
    }
}

#[test]
fn streams_of_a_closed_connection_share_the_next_one() {
    let (gateway, backend) = wire::gateway(|mut wire, number| {
        if number > 1 {
            return serve(wire);
        }
        wire.until(HEADERS);
        wire.send(ok(1));
        (0..50).for_each(|_| drop(wire.until(HEADERS)));
    });
    let mut client = Wire::connect(&gateway, &[]);
    let get = |number: u32| request(2 * number + 1, END_STREAM_AND_HEADERS, GET, "/");
    client.send(get(0));
    assert_eq!(count_served(&mut client, 1), 1);
    client.send((1..=50).flat_map(get).collect::<Vec<_>>());
    assert_eq!((count_served(&mut client, 50), backend.connections()), (50, 2));
}

#[test]
fn new_connection_takes_one_stream_until_its_settings_arrive() {
    const FOUR_STREAMS: [u8; 6] = [0, 3, 0, 0, 0, 4];
    let backend = wire::backend(|mut wire, _| {
        // Like a server that tells protocols apart by their first request.
        let mut open = vec![wire.first_request()];
        sleep(Duration::from_millis(30));
        wire.send([frame(SETTINGS, 0, 0, &FOUR_STREAMS), frame(SETTINGS, 1, 0, &[])].concat());
        open.extend((0..3).map(|_| wire.until(HEADERS).stream));
        // Streams beyond the limit would be on their way by now. They get no response.
        open.into_iter().for_each(|stream| wire.send(frame(HEADERS, END_HEADERS, stream, &[OK])));
        while wire.read().is_some() {}
    });
    let gateway = wire::in_front_of(&backend);
    let mut client = Wire::connect(&gateway, &[]);
    client.send(
        (0..20)
            .flat_map(|number| request(2 * number + 1, END_STREAM_AND_HEADERS, GET, "/"))
            .collect::<Vec<_>>(),
    );
    assert_eq!((count_served(&mut client, 20), backend.connections()), (20, 5));
}
