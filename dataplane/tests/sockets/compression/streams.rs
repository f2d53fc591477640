//! Compressed streams: what is sent arrives at once, a broken stream looks broken, and memory is bounded.

use std::sync::{Mutex, mpsc};

use h2::RecvStream;
use http::{Request, Response};
use postern_dataplane_support::ControlGroup;
use postern_dataplane_support::blocking::{Backend, Gateway, TIMEOUT, h2c};
use tokio::time::timeout;

use super::{ENCODINGS, decode, gateway, text};

fn head(content_type: &str) -> String {
    format!("HTTP/1.1 200 OK\r\nContent-Type: {content_type}\r\nTransfer-Encoding: chunked\r\n\r\n")
}

fn chunk(text: &str) -> String {
    format!("{:x}\r\n{text}\r\n", text.len())
}

/// Starts a backend that sends each text of the channel as a chunk, and closes when the channel does.
fn sending(content_type: &'static str) -> (Backend, mpsc::Sender<String>) {
    let (sender, texts) = mpsc::channel::<String>();
    let texts = Mutex::new(texts);
    let backend = Backend::start(move |mut peer| {
        peer.request();
        peer.send(head(content_type));
        texts.lock().unwrap().iter().for_each(|text| peer.send(chunk(&text)));
    });
    (backend, sender)
}

fn open(gateway: &Gateway, accepted: &str) -> Response<RecvStream> {
    open_path(gateway, "/", accepted)
}

fn open_path(gateway: &Gateway, path: &str, accepted: &str) -> Response<RecvStream> {
    gateway.runtime().block_on(async {
        let request =
            Request::get(format!("http://shop.example{path}")).header("accept-encoding", accepted).body(());
        let mut sender = h2c::connect(gateway.address(80)).await.ready().await.unwrap();
        timeout(TIMEOUT, sender.send_request(request.unwrap(), true).unwrap().0).await.unwrap().unwrap()
    })
}

fn next(gateway: &Gateway, response: &mut Response<RecvStream>) -> Option<Result<bytes::Bytes, h2::Error>> {
    gateway
        .runtime()
        .block_on(async { timeout(TIMEOUT, response.body_mut().data()).await.expect("data in time") })
}

fn encoding(response: &Response<RecvStream>) -> Option<&str> {
    response.headers().get("content-encoding").map(|value| value.to_str().unwrap())
}

#[test]
fn each_event_arrives_before_the_next_is_sent() {
    for content_type in ["text/event-stream", "application/json"] {
        for name in ENCODINGS {
            let (backend, events) = sending(content_type);
            let gateway = gateway(&backend, |_| ());
            let mut response = open(&gateway, name);
            assert_eq!(encoding(&response), Some(name));
            let (mut sent, mut received) = (String::new(), Vec::new());
            for event in ["data: 1\n\n".to_owned(), text(20_000), "data: 1\n\n".to_owned()] {
                sent += &event;
                events.send(event).unwrap();
                while decode(name, &received).0 != sent {
                    received.extend(next(&gateway, &mut response).unwrap().unwrap());
                }
            }
            events.send(String::new()).unwrap();
            while let Some(data) = next(&gateway, &mut response) {
                received.extend(data.unwrap());
            }
            assert!(decode(name, &received) == (sent, true), "{name}, {content_type}");
        }
    }
}

#[test]
fn body_that_breaks_off_is_not_completed() {
    let (backend, events) = sending("text/html");
    let gateway = gateway(&backend, |_| ());
    let mut response = open(&gateway, "gzip");
    events.send(text(500)).unwrap();
    drop(events);
    let ended = std::iter::from_fn(|| next(&gateway, &mut response)).find_map(Result::err);
    assert!(ended.is_some_and(|error| error.is_reset()));
}

#[test]
fn responses_beyond_the_memory_are_uncompressed_and_event_streams_need_none() {
    let backend = Backend::start(|mut peer| {
        let Some(request) = peer.request() else { return };
        let is_events = request.header("accept-encoding") == ["gzip, zstd"];
        peer.send(head(if is_events { "text/event-stream" } else { "text/html" }) + &chunk("data: 1\n\n"));
        peer.request();
    });
    // An eighth of it is for encoders, and three quarters of that for the streams of one route.
    let container = ControlGroup::new(36 << 20);
    container.set_memory(0, 0);
    let gateway = gateway(&backend, |settings| settings.cgroups = vec![container.path().into()]);
    let streams = Vec::from_iter((0..5).map(|_| open(&gateway, "zstd")));
    let zstd = Some("zstd");
    assert_eq!(Vec::from_iter(streams.iter().map(encoding)), [zstd, zstd, zstd, None, None]);
    assert_eq!(encoding(&open(&gateway, "gzip, zstd")), Some("gzip"));
    assert_eq!(gateway.counter("postern_compression_memory_bytes"), 3 * (1152 << 10));
    assert_eq!(gateway.counter("postern_compression_skipped_total"), 2);

    drop(streams);
    backend.await_closed(6);
    assert_eq!(encoding(&open(&gateway, "zstd")), zstd);
}

#[test]
fn streams_of_one_route_leave_encoders_to_another_and_go_on_with_gzip() {
    let backend = Backend::start(|mut peer| {
        peer.request();
        peer.send(head("application/json") + &chunk(&text(500)));
        peer.request();
    });
    let gateway = gateway(&backend, |settings| settings.limits.compression_memory = Some(4 * (1152 << 10)));
    let mut streams = ["/", "/", "/", "/", "/other"].map(|path| open_path(&gateway, path, "gzip, zstd"));
    assert_eq!(streams.each_ref().map(encoding), ["zstd", "zstd", "zstd", "gzip", "zstd"].map(Some));
    assert_eq!(gateway.counter("postern_compression_skipped_total"), 0);
    let mut received = Vec::new();
    while decode("gzip", &received).0 != text(500) {
        received.extend(next(&gateway, &mut streams[3]).unwrap().unwrap());
    }
}
