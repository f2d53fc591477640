//! Heads, bodies, interim responses and trailers.

use std::time::{Duration, Instant};

use bytes::Bytes;
use futures::future::join_all;
use postern_dataplane_support::{await_metric, http3, within};
use tokio::io::AsyncWriteExt as _;

use super::{DATA, Site, frame, head, request, response, rest};

#[tokio::test]
async fn head_is_translated_in_both_directions() {
    let site = Site::start(|_| ()).await;
    let client = site.client().await;
    let headers = [("cookie", "a=1"), ("x-padded", " text "), ("cookie", "b=2")];
    let mut stream = client.send(request("GET", "/manual?q", &headers)).await.expect("a stream");
    stream.finish().await.expect("an open stream");
    let (mut backend, head) = site.forwarded().await;
    for line in
        ["GET /manual?q HTTP/1.1", "host: a", "cookie: a=1; b=2", "x-padded: text", "via: 3.0 postern"]
    {
        assert!(head.lines().any(|sent| sent == line), "{line} in {head}");
    }
    assert!(!head.contains("transfer-encoding"), "{head}");
    let response = "HTTP/1.1 201 Created\r\nX-Twice: 1\r\nX-Twice: 1\r\nX-Twice: 2\r\nKeep-Alive: 5\r\n\
        Transfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\nX-Sum: 7\r\n\r\n";
    backend.write_all(response.as_bytes()).await.expect("an open connection");
    let answer = http3::answer(&mut stream).await.expect("a response");
    assert_eq!((answer.status.as_u16(), answer.text()), (201, "ok"));
    assert_eq!(Vec::from_iter(answer.headers.get_all("x-twice")), ["1", "1", "2"]);
    let present = ["date", "keep-alive", "transfer-encoding"].map(|name| answer.headers.contains_key(name));
    assert_eq!(present, [true, false, false]);
    assert_eq!(answer.trailers.expect("trailers")["x-sum"], "7");
    assert_eq!(site.logged(1).await, ["3 201 null"]);
    await_metric(&site.plane, r#"network_protocol_version="3""#).await;
}

#[tokio::test]
async fn get_whose_stream_ends_in_a_later_packet_has_no_body() {
    let site = Site::start(|_| ()).await;
    let raw = site.raw().await;
    // The plane waits one second for the end, which a stalled machine can miss.
    for _ in 0..30 {
        let began = Instant::now();
        let (send, _receive) = raw.open(&head("GET", "/manual", &[])).await;
        assert_eq!(raw.ask(&head("GET", "/", &[])).await.0, 200);
        drop(send);
        if !site.forwarded().await.1.contains("transfer-encoding") {
            return;
        }
        assert!(began.elapsed() >= Duration::from_secs(1));
    }
    panic!("the request always had a body");
}

#[tokio::test]
async fn invalid_heads_get_400() {
    let site = Site::start(|_| ()).await;
    let raw = site.raw().await;
    let cases: [&[(&str, &str)]; 15] = [
        &[("transfer-encoding", "chunked")],
        &[("connection", "close")],
        &[("upgrade", "websocket")],
        &[("te", "gzip")],
        &[("content-length", "")],
        &[("content-length", "+0")],
        &[("content-length", "0000000000000000000")],
        &[("content-length", "1"), ("content-length", "0")],
        &[("host", "b")],
        &[("host", "a"), ("host", "b")],
        &[("Upper", "case")],
        &[("x", "line\r\nbreak: 1")],
        &[(":protocol", "webtransport")],
        &[(":unknown", "1")],
        &[(":authority", "user@a")],
    ];
    for headers in cases {
        assert_eq!(raw.ask(&head("POST", "/", headers)).await.0, 400, "{headers:?}");
    }
    for path in ["", "?q", "relative", "/a b", "/a\\b", "*"] {
        assert_eq!(raw.ask(&head("GET", path, &[])).await.0, 400, "{path}");
    }
    assert_eq!(raw.ask(b"").await.0, 400);
    assert_eq!(raw.ask(&head("GET", "/", &[("host", "a"), ("te", "trailers")])).await.0, 200);
}

#[tokio::test]
async fn body_that_differs_from_its_length_never_arrives_whole() {
    let site = Site::start(|_| ()).await;
    let raw = site.raw().await;
    for body in ["abc", "abcdGET /smuggled HTTP/1.1\r\nhost: a\r\n\r\n"] {
        let (mut send, receive) = raw.open(&head("POST", "/manual", &[("content-length", "4")])).await;
        let (backend, _) = site.forwarded().await;
        send.write_all(&frame(DATA, body.as_bytes())).await.expect("an open stream");
        drop(send);
        assert_eq!(response(receive).await.0, 400);
        assert!(rest(backend).await.len() < 4);
    }
    let unannounced = [head("POST", "/", &[("content-length", "0")]), frame(DATA, b"x")];
    assert_eq!(raw.ask(&unannounced.concat()).await.0, 400);
}

#[tokio::test]
async fn interim_responses_arrive_before_the_body_is_sent() {
    let site = Site::start(|_| ()).await;
    let client = site.client().await;
    let headers = [("expect", "100-continue"), ("content-length", "2")];
    let mut stream = client.send(request("PUT", "/manual", &headers)).await.expect("a stream");
    let (mut backend, _) = site.forwarded().await;
    for status in [103_u16, 100, 204] {
        backend
            .write_all(format!("HTTP/1.1 {status} X\r\n\r\n").as_bytes())
            .await
            .expect("an open connection");
        assert_eq!(within("a head", stream.recv_response()).await.expect("no reset").status(), status);
    }
}

#[tokio::test]
async fn grpc_call_streams_both_ways_and_ends_with_trailers() {
    let site = Site::start(|_| ()).await;
    let body = Bytes::from_iter((0..1_000_000_u32).map(|index| (index % 251) as u8));
    let call = request("POST", "/echo", &[("content-type", "application/grpc"), ("te", "trailers")]);
    let answer = site.client().await.ask_with(call, body.clone()).await.expect("a response");
    assert!(answer.body == body);
    assert_eq!(answer.trailers.expect("trailers")["grpc-status"], "0");
}

#[tokio::test]
async fn downloads_that_share_a_window_end_beside_unread_and_cancelled_ones() {
    let site = Site::start(|_| ()).await;
    let raw = &site.raw().await;
    let _unread = raw.open(&head("GET", "/bytes/2000000", &[("content-length", "0")])).await;
    let downloads = (0..30_usize).map(|index| async move {
        let (_, mut receive) = raw.open(&head("GET", &format!("/bytes/{}", index * 8000), &[])).await;
        match index % 3 {
            0 => within("a response", receive.read_exact(&mut [0])).await.expect("no reset"),
            _ => assert_eq!(response(receive).await.1.len(), index * 8000),
        }
    });
    join_all(downloads).await;
}

#[tokio::test]
async fn response_to_head_has_a_length_and_no_body() {
    let site = Site::start(|_| ()).await;
    let answer = site.client().await.ask(request("HEAD", "/bytes/9", &[])).await.expect("a response");
    assert_eq!((answer.headers["content-length"].as_bytes(), answer.text()), (&b"9"[..], ""));
}
