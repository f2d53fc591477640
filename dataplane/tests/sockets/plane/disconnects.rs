//! Clients that leave, fall silent, or ignore that the connection is closing.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::time::Duration;

use http::Request;
use postern_dataplane::{Limits, Plane, Settings};
use postern_dataplane_support::{
    CertificateAuthority, ConfigBuilder, Http1, Http2, Origin, await_metric, client, rule, serve, settings,
    stops, within,
};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use crate::stalls::repeat_async_after_stalls;

const POST: &[u8] = b"POST / HTTP/1.1\r\nhost: a.test\r\ncontent-length: 4\r\n\r\n";

/// Returns a plane with one route to one backend, and its address.
async fn web(limits: Limits) -> (Origin, Plane, SocketAddr) {
    let origin = Origin::http1("web").await;
    let builder = ConfigBuilder::new()
        .http("web", 80)
        .route("r", &["web"], [rule("/", "web")])
        .backend("web", [origin.address]);
    let (plane, applied) = serve(Settings { limits, ..settings([80]) }, builder.build()).await;
    (origin, plane, applied.open[&80.into()])
}

/// The request has to arrive in two pieces: a read that fills its buffer exactly leaves the reactor believing
/// that there is more.
#[test]
fn idle_timeout_after_post_closes_without_408() {
    repeat_async_after_stalls(|| async {
        let limits = Limits {
            keep_alive: Duration::from_secs(1),
            head_time: Duration::from_millis(200),
            ..Limits::default()
        };
        let (_origin, plane, address) = web(limits).await;
        // Some clients add an empty line to a body (RFC 9112 section 2.2).
        for body in ["body", "body\r\n"] {
            let mut client = Http1::connect(address).await.expect("open");
            client.send(POST).await.expect("open");
            tokio::time::sleep(Duration::from_millis(100)).await;
            client.send(body.as_bytes()).await.expect("open");
            assert_eq!(within("a response", client.answer()).await.expect("served").text(), "web /");
            assert!(within("the close", client.is_closed()).await, "a response to no request after {body:?}");
        }
        assert!(["client_too_slow", "client_silent"].iter().all(|it| !plane.metrics().contains(it)));
    });
}

/// A backend that counts the requests it got and the connections that were closed. It responds to `/partial`
/// with the beginning of a response, and else not at all.
async fn unfinished(received: Arc<AtomicUsize>, closed: Arc<AtomicUsize>) -> Origin {
    Origin::start("unfinished", move |_, mut tcp| {
        let (received, closed) = (Arc::clone(&received), Arc::clone(&closed));
        async move {
            let mut request = Vec::new();
            while !request.ends_with(b"body") {
                if !matches!(tcp.read_buf(&mut request).await, Ok(1..)) {
                    return;
                }
            }
            if request.starts_with(b"POST /partial") {
                let _ = tcp.write_all(b"HTTP/1.1 200 OK\r\ncontent-length: 10\r\n\r\npart").await;
            }
            received.fetch_add(1, SeqCst);
            while matches!(tcp.read(&mut [0; 100]).await, Ok(1..)) {}
            closed.fetch_add(1, SeqCst);
        }
    })
    .await
}

async fn reaches(count: &AtomicUsize, value: usize) {
    while count.load(SeqCst) < value {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

#[tokio::test]
async fn disconnect_after_post_aborts_the_upstream_request() {
    let (received, closed) = (Arc::new(AtomicUsize::new(0)), Arc::new(AtomicUsize::new(0)));
    let origin = unfinished(Arc::clone(&received), Arc::clone(&closed)).await;
    let ca = CertificateAuthority::new();
    let builder = ConfigBuilder::new()
        .certificate("any", ca.certificate(&["a.test"]))
        .http("clear", 80)
        .https("secure", 443, "", &["any"])
        .route("r", &["clear", "secure"], [rule("/", "web")])
        .backend("web", [origin.address]);
    let (_plane, applied) = serve(settings([80, 443]), builder.build()).await;
    let mut count = 0;
    for path in ["/silent", "/partial"] {
        for pipelined in ["", "GET / HTTP/1.1\r\nhost: a.test\r\n\r\n"] {
            for port in [80, 443] {
                count += 1;
                let mut client = match port {
                    80 => Http1::connect(applied.open[&80.into()]).await.expect("open"),
                    _ => Http1::over(
                        client::tls(applied.open[&443.into()], &ca.client(&["http/1.1"]), "a.test")
                            .await
                            .expect("served"),
                    ),
                };
                let head = String::from_utf8_lossy(POST).replace(" / ", &format!(" {path} "));
                client.send(head.as_bytes()).await.expect("open");
                tokio::time::sleep(Duration::from_millis(50)).await;
                client.send(b"body").await.expect("open");
                within("the request", reaches(&received, count)).await;
                client.send(pipelined.as_bytes()).await.expect("open");
                tokio::time::sleep(Duration::from_millis(50)).await;
                client.into_inner().shutdown().await.expect("open");
                let what = format!("the backend of {path} on {port} after {pipelined:?} to be left alone");
                within(&what, reaches(&closed, count)).await;
            }
        }
    }
}

#[tokio::test]
async fn reset_of_stalled_http2_upload_aborts_the_upstream_request() {
    let origin = Origin::stalled().await;
    let builder = ConfigBuilder::new()
        .http("web", 80)
        .route("r", &["web"], [rule("/", "web")])
        .backend("web", [origin.address]);
    let (plane, applied) = serve(settings([80]), builder.build()).await;
    let tcp = TcpStream::connect(applied.open[&80.into()]).await.expect("open");
    let mut h2 = within("a handshake", Http2::over(tcp)).await.expect("open");
    let request = Request::post("http://x/").body(()).expect("a request");
    let (response, body) = within("a stream", h2.send(request, false)).await.expect("open");
    let sent = Arc::new(AtomicUsize::new(0));
    let upload = tokio::spawn(client::upload(body, 4_000_000, Arc::clone(&sent)));
    within("the upload to stall", stops(&sent)).await;
    await_metric(&plane, "http_client_open_connections 1\n").await;
    // Dropping both halves resets the stream.
    upload.abort();
    drop(response);
    await_metric(&plane, "http_client_open_connections 0\n").await;
}

/// Returns whether the kernel probes the peer of a connection to `port`, at either end (proc(5),
/// `/proc/net/tcp`).
#[cfg(target_os = "linux")]
fn has_keepalive(port: u16, is_local: bool) -> bool {
    const ESTABLISHED: &str = "01";
    let connections = std::fs::read_to_string("/proc/net/tcp").expect("a process may read it");
    connections.lines().any(|line| {
        let fields: Vec<_> = line.split_whitespace().collect();
        let address = fields[if is_local { 1 } else { 2 }];
        // The timer of an idle connection is that of its keep-alive probes.
        address.ends_with(&format!(":{port:04X}")) && fields[3] == ESTABLISHED && fields[5].starts_with("02:")
    })
}

#[cfg(target_os = "linux")]
#[tokio::test]
async fn tcp_keepalive_probes_clients_and_endpoints() {
    let (origin, _plane, address) = web(Limits::default()).await;
    let mut client = Http1::connect(address).await.expect("open");
    assert_eq!(within("a response", client.get("x", "/")).await.expect("served").text(), "web /");
    within("probes", async {
        while !has_keepalive(address.port(), true) || !has_keepalive(origin.address.port(), false) {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    })
    .await;
}

/// The connection preface of HTTP/2 and an empty SETTINGS frame.
const HTTP2_PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0";

/// Reads until the connection closes, and responds to nothing: not to GOAWAY, and not to the PING after it.
async fn ignore_all(mut read: impl AsyncReadExt + Unpin) {
    while matches!(read.read(&mut [0; 4096]).await, Ok(1..)) {}
}

#[tokio::test]
async fn idle_http2_client_that_ignores_ping_is_closed() {
    let limits = Limits { keep_alive: Duration::from_millis(200), ..Limits::default() };
    let (_origin, _plane, address) = web(limits).await;
    let mut tcp = TcpStream::connect(address).await.expect("open");
    tcp.write_all(HTTP2_PREFACE).await.expect("open");
    within("the close", ignore_all(tcp)).await;
}

#[tokio::test]
async fn drain_does_not_wait_for_http2_clients_that_ignore_ping() {
    let (_origin, plane, address) = web(Limits::default()).await;
    let mut tcp = TcpStream::connect(address).await.expect("open");
    tcp.write_all(HTTP2_PREFACE).await.expect("open");
    within("SETTINGS", tcp.read_exact(&mut [0; 9])).await.expect("open");
    within("the drain", plane.drain(Duration::from_secs(600))).await;
}

#[tokio::test]
async fn request_limit_holds_for_http2_clients_that_ignore_goaway() {
    let (_origin, _plane, address) = web(Limits { requests: 3, ..Limits::default() }).await;
    let tcp = TcpStream::connect(address).await.expect("open");
    let (read, mut write) = tcp.into_split();
    let requests = async {
        write.write_all(HTTP2_PREFACE).await?;
        for stream in (1_u32..).step_by(2) {
            // HEADERS with END_STREAM and END_HEADERS: GET, http, / and the authority x (RFC 7541 appendix
            // A).
            write.write_all(b"\0\0\x06\x01\x05").await?;
            write.write_all(&stream.to_be_bytes()).await?;
            write.write_all(b"\x82\x86\x84\x41\x01x").await?;
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        std::io::Result::Ok(())
    };
    within("the close", futures::future::join(ignore_all(read), requests)).await.1.expect_err("closed");
}
