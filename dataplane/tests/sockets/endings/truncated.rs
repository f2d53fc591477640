//! A transfer that a drain aborts does not look complete.

use std::io::ErrorKind;
use std::time::Duration;

use postern_config::Protocol;
use postern_dataplane_support::{ConfigBuilder, rule, serve, settings, within};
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
