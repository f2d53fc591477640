//! A transfer that a drain or a crash breaks off does not look complete.

use std::io::ErrorKind;
use std::time::Duration;

use postern_config::Protocol;
use postern_dataplane_support::{ConfigBuilder, await_metric, rule, serve, settings, within};
use socket2::SockRef;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};

async fn read_through(peer: &mut TcpStream, end: &[u8]) {
    let mut read = Vec::new();
    while !read.ends_with(end) {
        read.push(within("a byte", peer.read_u8()).await.expect("an open connection"));
    }
}

async fn is_reset(peer: &mut TcpStream) -> bool {
    within("the end", peer.read_u8()).await.is_err_and(|error| error.kind() == ErrorKind::ConnectionReset)
}

#[tokio::test]
async fn drain_resets_transfers_that_end_with_their_connection() {
    for (port, is_forwarded) in [(80u16, false), (81, true)] {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let builder = ConfigBuilder::new()
            .http("http", 80)
            .route("r", &["http"], [rule("/", "web")])
            .layer4("tcp", 81, "", Protocol::Tcp)
            .layer4_route("tcp", &["tcp"], "", &[("web", 1)])
            .backend("web", [listener.local_addr().expect("an address")]);
        let (plane, applied) = serve(settings([80, 81]), builder.build()).await;
        let mut client = TcpStream::connect(applied.open[&port.into()]).await.expect("an open port");
        client.write_all(b"GET / HTTP/1.0\r\nhost: a\r\n\r\n").await.expect("an open connection");
        let (mut endpoint, _) = within("a connection", listener.accept()).await.expect("a socket");
        read_through(&mut endpoint, b"\r\n\r\n").await;
        endpoint.write_all(b"HTTP/1.1 200 OK\r\n\r\nfirst part").await.expect("an open connection");
        read_through(&mut client, b"first part").await;

        plane.drain(Duration::ZERO).await;
        assert!(is_reset(&mut client).await, "the client of port {port}");
        assert!(!is_forwarded || is_reset(&mut endpoint).await, "the endpoint");
    }
}

/// How a backend ends a response without a length.
#[derive(Clone, Copy, Debug, PartialEq)]
enum End {
    Close,
    /// A reset that the gateway learns of when it reads.
    ResetAtRead,
    /// A reset that it learns of when it sends more of the upload. The kernel then shows its reads an ordinary end.
    ResetAtWrite,
}

/// Returns whether the client of an unfinished request gets a last chunk. Only a POST has a body.
async fn is_completed(method: &str, status: u16, end: End) -> bool {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let builder = ConfigBuilder::new()
        .http("http", 80)
        .route("r", &["http"], [rule("/", "web")])
        .backend("web", [listener.local_addr().expect("an address")]);
    let (plane, applied) = serve(settings([80]), builder.build()).await;
    let mut client = TcpStream::connect(applied.open[&80.into()]).await.expect("an open port");
    let body = if method == "POST" { "content-length: 100\r\n\r\nx" } else { "\r\n" };
    client.write_all(format!("{method} / HTTP/1.1\r\nhost: a\r\n{body}").as_bytes()).await.expect("open");
    let (mut endpoint, _) = within("a connection", listener.accept()).await.expect("a socket");
    read_through(&mut endpoint, if method == "POST" { b"\r\n\r\nx" } else { b"\r\n\r\n" }).await;
    endpoint.write_all(format!("HTTP/1.1 {status} \r\n\r\nfirst part").as_bytes()).await.expect("open");
    read_through(&mut client, b"first part").await;

    if end == End::ResetAtWrite {
        // The gateway stops reading, because its client does.
        let (pause, part) = (Duration::from_millis(100), vec![b'x'; 1 << 16]);
        while let Ok(written) = tokio::time::timeout(pause, endpoint.write_all(&part)).await {
            written.expect("open");
        }
    }
    if end != End::Close {
        SockRef::from(&endpoint).set_linger(Some(Duration::ZERO)).expect("a socket");
    }
    drop(endpoint);
    if end == End::ResetAtWrite {
        client.write_all(b"more").await.expect("open");
    }
    let mut rest = Vec::new();
    // An abort may be a reset.
    let _ = within("the end", client.read_to_end(&mut rest)).await;
    let is_completed = rest.ends_with(b"\r\n0\r\n\r\n");
    if !is_completed {
        await_metric(&plane, "error_type=\"upstream\"").await;
    }
    is_completed
}

#[tokio::test]
async fn reset_breaks_a_response_without_a_length_unless_that_refuses_an_upload() {
    assert!(is_completed("POST", 200, End::Close).await);
    for end in [End::ResetAtWrite, End::ResetAtRead] {
        assert!(!is_completed("POST", 200, end).await, "{end:?}");
        assert!(is_completed("POST", 413, end).await, "{end:?}");
    }
    assert!(!is_completed("GET", 500, End::ResetAtRead).await);
}
