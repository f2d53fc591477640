//! Upgrades take a connection of their own over HTTP/1.1, also to endpoints whose other requests share one over HTTP/2.

use futures::{SinkExt, StreamExt};
use postern_config::{AppProtocol, BackendTls};
use postern_dataplane_support::blocking::{Peer, gateway_with};
use postern_dataplane_support::builder::rule_to;
use postern_dataplane_support::tls_origin::{TlsOrigin, server};
use postern_dataplane_support::{
    CertificateAuthority, ConfigBuilder, Http1, Origin, origin, serve, settings, within,
};
use tokio::net::TcpStream;

/// Routes `/clear` and `/tls` to endpoints that are said to speak HTTP/2.
fn routes(ca: &CertificateAuthority, clear: &Origin, tls: &TlsOrigin) -> ConfigBuilder {
    let trust = BackendTls {
        hostname: "a.test".parse().expect("a hostname"),
        subject_alt_names: Vec::new(),
        authorities: vec!["ca".into()],
        client_certificate: None,
        verify: None,
        groups: Vec::new(),
    };
    ConfigBuilder::new()
        .http("web", 80)
        .authority("ca", &[ca])
        .route(
            "r",
            &["web"],
            ["clear", "tls"].map(|name| rule_to(&format!("/{name}"), name, AppProtocol::H2c)),
        )
        .backend("clear", [clear.address])
        .tls_backend("tls", [tls.address], trust)
}

#[tokio::test]
async fn websocket_reaches_an_http2_backend_over_http1() {
    // Like Go's `h2c` handler.
    let clear = Origin::start("web", |_, tcp| async move {
        let mut first = [0];
        match tcp.peek(&mut first).await.map(|_| first) {
            Ok([b'P']) => _ = origin::h2c("h2", tcp).await,
            _ => _ = origin::http1("h1", tcp).await,
        }
    })
    .await;
    let ca = CertificateAuthority::new();
    let tls = TlsOrigin::start("h2", server(&ca.certificate(&["a.test"]), &["h2", "http/1.1"])).await;
    let (_plane, applied) = serve(settings([80]), routes(&ca, &clear, &tls).build()).await;
    let address = applied.open[&80.into()];
    for path in ["/clear", "/tls"] {
        let tcp = TcpStream::connect(address).await.expect("open");
        let opened =
            within("a handshake", tokio_tungstenite::client_async(format!("ws://x{path}"), tcp)).await;
        let (mut socket, _) = opened.expect("a WebSocket");
        socket.send("hello".into()).await.expect("open");
        assert_eq!(within("an echo", socket.next()).await.expect("open").expect("a message"), "hello".into());
    }
    let mut client = Http1::connect(address).await.expect("open");
    for upgrade in
        ["", "connection: upgrade\r\nupgrade: TLS/1.2\r\n", "connection: upgrade\r\nupgrade: h2c\r\n"]
    {
        client
            .send(format!("GET /clear HTTP/1.1\r\nhost: x\r\n{upgrade}\r\n").as_bytes())
            .await
            .expect("open");
        assert_eq!(
            within("a response", client.answer()).await.expect("served").text(),
            "h2 /clear",
            "{upgrade}"
        );
    }
}

#[tokio::test]
async fn backend_that_speaks_only_http2_gets_the_request_without_its_upgrade() {
    let (clear, ca) = (Origin::h2c("h2").await, CertificateAuthority::new());
    let tls = TlsOrigin::start("h2", server(&ca.certificate(&["a.test"]), &["h2"])).await;
    let (_plane, applied) = serve(settings([80]), routes(&ca, &clear, &tls).build()).await;
    let mut client = Http1::connect(applied.open[&80.into()]).await.expect("open");
    for path in ["/clear", "/tls"].repeat(10) {
        let request =
            format!("GET {path} HTTP/1.1\r\nhost: x\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n");
        client.send(request.as_bytes()).await.expect("open");
        assert_eq!(within("a response", client.answer()).await.expect("served").text(), format!("h2 {path}"));
    }
    // Nothing shows whether the backend has acted on this one.
    let request = "POST /clear HTTP/1.1\r\nhost: x\r\nconnection: upgrade\r\nupgrade: SPDY/3.1\r\n\r\n";
    client.send(request.as_bytes()).await.expect("open");
    assert_eq!(within("a response", client.answer()).await.expect("answered").status, 502);
}

/// Switches to the protocols that are offered, or to those of `x-switch`, as soon as it has the head. Echoes all that follows it.
fn switching(mut peer: Peer) {
    let Some(head) = peer.head() else { return };
    let field = |name: &str| head.lines().find_map(|line| line.strip_prefix(name));
    let Some(protocol) = field("x-switch: ").or(field("upgrade: ")) else {
        return peer.send("HTTP/1.1 426 Upgrade Required\r\nConnection: close\r\nContent-Length: 0\r\n\r\n");
    };
    peer.send(format!(
        "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: {protocol}\r\n\r\n"
    ));
    while let Some(byte) = peer.bytes(1) {
        peer.send(byte);
    }
}

#[test]
fn all_protocols_but_http_are_offered() {
    let (gateway, _backend) = gateway_with(switching);
    for (headers, status, protocols) in [
        // `kubectl exec`.
        ("Upgrade: SPDY/3.1\r\nContent-Length: 0", 101, Some("SPDY/3.1")),
        ("Upgrade: websocket, IRC/6.9", 101, Some("websocket, IRC/6.9")),
        ("Upgrade: a\r\nUpgrade: H2C,b", 101, Some("a, b")),
        ("Upgrade: h2, h2c-14, HTTP/2.0, h2c/1", 426, None),
        ("Upgrade: websocket\r\nX-Switch: h2c", 502, None),
        // HTTP continues inside of it (RFC 2817).
        ("Upgrade: TLS/1.2, tls, websocket", 101, Some("websocket")),
        ("Upgrade: TLS/1.0, HTTP/1.1", 426, None),
        ("Upgrade: websocket\r\nX-Switch: TLS/1.2", 502, None),
    ] {
        let mut client = gateway.client();
        client.send(format!(
            "POST / HTTP/1.1\r\nHost: a\r\nConnection: keep-alive\r\nConnection: Upgrade\r\n{headers}\r\n\r\n"
        ));
        let answer = client.head();
        assert_eq!((answer.status, answer.header("upgrade")), (status, protocols), "{headers}");
    }
}

/// Docker's API attaches to a process with a POST that has a body.
#[test]
fn new_protocol_begins_behind_the_body_of_an_upgrade() {
    let (gateway, _backend) = gateway_with(switching);
    for (framing, parts, body) in [
        ("Content-Length: 4", ["abcd", ""], "abcd"),
        ("Content-Length: 4", ["ab", "cd"], "abcd"),
        ("Transfer-Encoding: chunked", ["2\r\nab\r\n", "0\r\n\r\nearly"], "2\r\nab\r\n0\r\n\r\nearly"),
    ] {
        let mut client = gateway.client();
        client.send(format!(
            "POST / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n{framing}\r\n\r\n{}",
            parts[0]
        ));
        std::thread::sleep(std::time::Duration::from_millis(50));
        client.send(parts[1]);
        assert_eq!(client.head().status, 101, "{parts:?}");
        client.send("!");
        assert_eq!(String::from_utf8_lossy(&client.bytes(body.len() + 1)), format!("{body}!"));
    }
}

#[test]
fn connection_is_not_reused_after_a_declined_upgrade_with_a_body() {
    let (gateway, backend) = postern_dataplane_support::blocking::echo();
    for _ in 0..2 {
        let answer = gateway.ask(
            "POST / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: tcp\r\nContent-Length: 1\r\n\r\nx",
        );
        assert_eq!(answer.status, 200);
    }
    assert_eq!(backend.connections(), 2);
}

/// uvicorn skips the body of an upgrade that it declines, and reads it as the next request unless it was told to close.
#[test]
fn body_of_a_declined_upgrade_is_no_request_and_an_optional_upgrade_loses_no_body() {
    let (gateway, _backend) = gateway_with(|mut peer| {
        let Some(head) = peer.head() else { return };
        let field = |name: &str| head.lines().find_map(|line| line.strip_prefix(name)).unwrap_or_default();
        let seen = match field("upgrade: ") {
            "" => "body",
            _ if field("connection: ").split(", ").any(|option| option == "close") => "nothing",
            _ => "request",
        };
        // Closing with unread data would reset the connection.
        peer.head();
        peer.send(format!("HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{seen}", seen.len()));
    });
    let body = "GET /admin HTTP/1.1\r\nHost: a\r\n\r\n";
    for (protocol, seen) in [("tcp", "nothing"), ("websocket", "nothing"), ("TLS/1.2", "body")] {
        let answer = gateway.ask(&format!(
            "POST / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: {protocol}\r\nContent-Length: {}\r\n\r\n{body}",
            body.len()
        ));
        assert_eq!(answer.body, seen, "{protocol}");
    }
}
