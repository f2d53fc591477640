//! What arrives of a large transfer, how it ends, and what is reported about it.

use std::io::{self, ErrorKind};
use std::time::Duration;

use futures::future::join_all;
use postern_dataplane::Plane;
use postern_dataplane_support::client::skip_head;
use postern_dataplane_support::{TIMEOUT, await_metric, set_idle, until, within};
use serde_json::Value;
use socket2::SockRef;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

use super::{
    GET, KIB, KINDS, Kind, MIB, SPLICED, Site, Transfer, content, hello, last_response, post, receive, send,
};
use crate::stalls::repeat_async_after_stalls;

/// Around the sizes at which splicing begins, and at which a pipe is full.
const SIZES: [usize; 10] = [
    1,
    32 * KIB,
    64 * KIB,
    64 * KIB + 1,
    128 * KIB - 1,
    128 * KIB,
    128 * KIB + 1,
    256 * KIB,
    MIB,
    5 * MIB + 7,
];

/// Returns how many more bytes arrive before the stream ends.
async fn rest(receiver: &mut TcpStream) -> io::Result<usize> {
    within("the end", receiver.read_to_end(&mut Vec::new())).await
}

async fn await_reason(plane: &Plane, reason: &str) {
    await_metric(plane, &format!("error_type=\"{reason}\"")).await;
}

/// Returns the sum of all series of a metric.
fn total(plane: &Plane, name: &str) -> f64 {
    let value = |line: &str| line.strip_prefix(name)?.rsplit_once(' ')?.1.parse::<f64>().ok();
    plane.metrics().lines().filter_map(value).sum()
}

/// Ends a transfer in good order. The other direction of a stream stays open behind its end.
async fn finish(kind: Kind, Transfer { mut sender, mut receiver }: Transfer) {
    match kind {
        Kind::Download => {}
        Kind::Upload => {
            send(&mut receiver, last_response(0).as_bytes()).await;
            receive(&mut sender, b"HTTP/1.1 200").await;
            skip_head(&mut sender).await;
        }
        _ => {
            sender.shutdown().await.expect("open");
            assert_eq!(rest(&mut receiver).await.ok(), Some(0), "{kind:?}");
            send(&mut receiver, b"bye").await;
            receive(&mut sender, b"bye").await;
        }
    }
}

#[tokio::test]
async fn transfers_of_any_size_arrive_whole_and_are_counted_exactly() {
    let bytes = content(6 * MIB);
    for kind in KINDS {
        let (mut site, plane, log) = Site::start(|_| ()).await;
        for size in SIZES {
            let mut transfer = site.open(kind, size).await;
            transfer.pass(&bytes[..size]).await;
            finish(kind, transfer).await;
        }
        let (field, metric) = match kind {
            Kind::Upload => ("http.request.body.size", "http_server_request_body_bytes_total"),
            Kind::Download | Kind::Tunnel => {
                ("http.response.body.size", "http_server_response_body_bytes_total")
            }
            Kind::TcpFromClient | Kind::TlsFromClient => {
                ("bytes.received", "postern_layer4_received_bytes_total")
            }
            Kind::TcpFromBackend | Kind::TlsFromBackend => ("bytes.sent", "postern_layer4_sent_bytes_total"),
        };
        let opening = if kind == Kind::TlsFromClient { hello().len() } else { 0 };
        let sizes = SIZES.map(|size| opening + size);
        until(metric, || total(&plane, metric) == sizes.iter().sum::<usize>() as f64).await;
        plane.drain(TIMEOUT).await;
        let size = |line: &str| {
            let line: Value = serde_json::from_str(line).expect("JSON");
            assert!(line.get("reason").is_none(), "{line}");
            line[field].as_u64().expect("a size") as usize
        };
        let mut logged = Vec::from_iter(log.text().lines().map(size));
        logged.sort_unstable();
        assert_eq!(logged, sizes, "{kind:?}");
    }
}

#[tokio::test]
async fn pipelined_requests_behind_large_bodies_stay_apart_on_one_connection() {
    let (mut site, _plane, _) = Site::start(|_| ()).await;
    let bytes = content(6 * MIB);
    let mut client = TcpStream::connect(site.addresses[0]).await.expect("open");
    let (mut responses, mut requests) = client.split();
    let sending = async {
        let all = SIZES.map(|size| [post(size).as_bytes(), &bytes[..size]].concat()).concat();
        within("room for the requests", requests.write_all(&all)).await.expect("open");
    };
    let serving = async {
        let mut backend = site.accept().await;
        for size in SIZES {
            receive(&mut backend, b"POST / HTTP/1.1\r\n").await;
            skip_head(&mut backend).await;
            receive(&mut backend, &bytes[..size]).await;
            let head = format!("HTTP/1.1 200 OK\r\ncontent-length: {size}\r\n\r\n");
            send(&mut backend, &[head.as_bytes(), &bytes[..size]].concat()).await;
        }
        backend
    };
    let receiving = async {
        for size in SIZES {
            skip_head(&mut responses).await;
            let mut body = vec![0; size];
            within("a body", responses.read_exact(&mut body)).await.expect("open");
            assert!(body == bytes[..size], "{size} bytes have changed");
        }
    };
    tokio::join!(sending, serving, receiving);
}

#[tokio::test]
async fn bytes_behind_a_large_response_reach_no_client_and_end_its_connection() {
    let (mut site, _plane, _) = Site::start(|_| ()).await;
    let body = content(MIB + 1000);
    let mut client = TcpStream::connect(site.addresses[0]).await.expect("open");
    send(&mut client, GET.as_bytes()).await;
    let mut backend = site.accept().await;
    skip_head(&mut backend).await;
    send(&mut backend, format!("HTTP/1.1 200 OK\r\ncontent-length: {}\r\n\r\n", body.len()).as_bytes()).await;
    skip_head(&mut client).await;
    let mut transfer = Transfer { sender: backend, receiver: client };
    transfer.pass(&body[..MIB]).await;
    send(&mut transfer.sender, &[&body[MIB..], "HTTP/1.1 418 Excess\r\n\r\n".as_bytes()].concat()).await;
    receive(&mut transfer.receiver, &body[MIB..]).await;

    send(&mut transfer.receiver, GET.as_bytes()).await;
    let mut next = site.accept().await;
    skip_head(&mut next).await;
    send(&mut next, last_response(0).as_bytes()).await;
    receive(&mut transfer.receiver, b"HTTP/1.1 200").await;
}

#[tokio::test]
async fn truncated_body_ends_the_connection_of_its_receiver() {
    for (kind, reason) in [(Kind::Upload, "client_gone"), (Kind::Download, "upstream")] {
        let (mut site, plane, _) = Site::start(|_| ()).await;
        let mut transfer = site.open(kind, MIB + 1).await;
        transfer.pass(&content(MIB)).await;
        drop(transfer.sender);
        assert_eq!(rest(&mut transfer.receiver).await.ok(), Some(0), "{kind:?}");
        await_reason(&plane, reason).await;
    }
}

#[tokio::test]
async fn reset_in_the_middle_of_a_stream_reaches_its_receiver() {
    for kind in [Kind::TcpFromClient, Kind::TcpFromBackend].into_iter().chain(SPLICED) {
        let (mut site, plane, _) = Site::start(|_| ()).await;
        let mut transfer = site.open(kind, 0).await;
        transfer.pass(&content(MIB)).await;
        SockRef::from(&transfer.sender).set_linger(Some(Duration::ZERO)).expect("a socket");
        drop(transfer.sender);
        let end = rest(&mut transfer.receiver).await.map_err(|error| error.kind());
        assert_eq!(end, Err(ErrorKind::ConnectionReset), "{kind:?}");
        await_reason(&plane, "reset").await;
    }
}

/// Sends up to 1 GiB, until the gateway ends the connection.
async fn send_until_refused(sender: &mut TcpStream) {
    let bytes = content(MIB);
    for _ in 0..1024 {
        if within("the gateway to give up", sender.write_all(&bytes)).await.is_err() {
            return;
        }
    }
    panic!("the gateway takes everything");
}

#[tokio::test]
async fn receiver_that_leaves_ends_its_transfer_and_no_other() {
    let (mut site, plane, _) = Site::start(|_| ()).await;
    let bytes = content(MIB);
    for (kind, reason) in
        [(Kind::Download, "client_gone"), (Kind::TcpFromBackend, "reset"), (Kind::TlsFromBackend, "reset")]
    {
        let mut transfer = site.open(kind, 2048 * MIB).await;
        transfer.pass(&bytes).await;
        drop(transfer.receiver);
        send_until_refused(&mut transfer.sender).await;
        await_reason(&plane, reason).await;
        site.open(kind, MIB - 1).await.pass(&bytes[1..]).await;
    }
}

/// Lets one side stop in the middle of a transfer. Only the timeout of that side is short.
async fn stall(kind: Kind, is_sender: bool, reason: &str) {
    const SHORT: Duration = Duration::from_secs(1);
    let (mut site, plane, _) = Site::start(|settings| {
        set_idle(settings, 10 * TIMEOUT);
        match (kind, is_sender) {
            (Kind::Upload, true) | (Kind::Download, false) => settings.limits.client_idle = SHORT,
            (Kind::Upload, false) | (Kind::Download, true) => settings.limits.backend_idle = SHORT,
            _ => settings.limits.tunnel_idle = SHORT,
        }
    })
    .await;
    let mut transfer = site.open(kind, 2048 * MIB).await;
    transfer.pass(&content(MIB)).await;
    let sending = async {
        let bytes = content(MIB);
        // More than all buffers on the way can hold.
        for _ in 0..if is_sender { 0 } else { 256 } {
            if transfer.sender.write_all(&bytes).await.is_err() {
                break;
            }
        }
        std::future::pending::<()>().await;
    };
    tokio::select! {
        () = sending => {}
        () = await_reason(&plane, reason) => {}
    }
}

#[test]
fn side_that_stalls_has_its_own_idle_timeout() {
    repeat_async_after_stalls(|| async {
        join_all([
            stall(Kind::Upload, true, "client_silent"),
            stall(Kind::Upload, false, "idle"),
            stall(Kind::Download, true, "idle"),
            stall(Kind::Download, false, "idle"),
            stall(Kind::TcpFromBackend, true, "idle"),
            stall(Kind::TcpFromBackend, false, "idle"),
            stall(Kind::TlsFromBackend, true, "idle"),
            stall(Kind::TlsFromBackend, false, "idle"),
        ])
        .await;
    });
}

#[cfg(target_os = "linux")]
#[tokio::test]
async fn urgent_data_neither_stalls_nor_ends_a_stream() {
    let (mut site, _plane, _) = Site::start(|_| ()).await;
    let mut transfer = site.open(Kind::TlsFromClient, 0).await;
    transfer.pass(&content(MIB)).await;
    SockRef::from(&transfer.sender).send_out_of_band(b"!").expect("open");
    send(&mut transfer.sender, b"behind").await;
    transfer.sender.shutdown().await.expect("open");
    receive(&mut transfer.receiver, b"behind").await;
    assert_eq!(rest(&mut transfer.receiver).await.ok(), Some(0));
}
