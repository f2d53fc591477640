//! Ports on which the PROXY protocol header is optional.

use std::net::{Shutdown, SocketAddr};
use std::time::Duration;

use postern_config::{Protocol, ProxyProtocol};
use postern_dataplane::{ProxyProtocolPorts, Settings};
use postern_dataplane_support::blocking::{Backend, Client};
use postern_dataplane_support::client::tls_over;
use postern_dataplane_support::{ConfigBuilder, Http1, serve, settings, within};
use proxy_protocol_rs::HeaderBuilder;
use rustls::version::TLS13;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;

use super::certificates::{Ca, Mutual};
use super::world::{World, get, trust};

const V1: &str = "PROXY TCP4 203.0.113.7 198.51.100.1 5000 443\r\n";
const TRUSTED: &str = "127.0.0.0/8";
const UNTRUSTED: &str = "10.0.0.0/8";

fn optional(settings: &mut Settings, trusted: &str) {
    (settings.proxy_protocol, settings.proxy_protocol_optional) = (ProxyProtocolPorts::All, true);
    trust(settings, &[trusted]);
}

fn v2() -> Vec<u8> {
    let [client, local] = ["203.0.113.7:5000", "198.51.100.1:443"].map(|it| it.parse().expect("an address"));
    HeaderBuilder::v2_proxy(client, local).build()
}

/// Sends the first bytes one by one, and the rest at once. Returns the status of the response.
fn in_pieces(world: &World, bytes: &[u8]) -> u16 {
    let (mut client, (first, rest)) = (world.gateway.client(), bytes.split_at(14));
    for byte in first {
        client.send([*byte]);
        std::thread::sleep(Duration::from_millis(3));
    }
    client.send(rest);
    client.answer().status
}

#[test]
fn trusted_proxy_may_send_the_header_or_leave_it_out() {
    let world = World::start(|settings| optional(settings, TRUSTED));
    let request = get("/plain", "");
    for (sent, client) in [
        (request.clone().into_bytes(), "127.0.0.1"),
        // These begin like a header of version 1 or 2.
        (request.replace("GET", "PROPFIND").into_bytes(), "127.0.0.1"),
        (format!("\r\n{request}").into_bytes(), "127.0.0.1"),
        (format!("{V1}{request}").into_bytes(), "203.0.113.7"),
        ([v2(), request.clone().into_bytes()].concat(), "203.0.113.7"),
    ] {
        assert_eq!(in_pieces(&world, &sent), 200, "{}", sent.escape_ascii());
        assert_eq!(world.forwarded("x-forwarded-for"), [client], "{}", sent.escape_ascii());
    }
    assert_eq!(in_pieces(&world, format!("PROXY TCP4 nowhere\r\n{request}").as_bytes()), 0);
    world.await_metric("postern_connections_refused_total{reason=\"proxy_protocol_invalid\"} 1");
}

#[test]
fn other_peer_connects_without_a_header_and_is_refused_with_one() {
    let world = World::start(|settings| optional(settings, UNTRUSTED));
    let request = get("/plain", "X-Forwarded-For: 203.0.113.7\r\n");
    assert_eq!(in_pieces(&world, request.as_bytes()), 200);
    assert_eq!(world.forwarded("x-forwarded-for"), ["127.0.0.1"]);
    for header in [V1.into(), v2()] {
        assert_eq!(in_pieces(&world, &[header, request.clone().into_bytes()].concat()), 0);
    }
    world.await_metric("postern_connections_refused_total{reason=\"proxy_protocol_untrusted\"} 2");
}

#[test]
fn tls_follows_with_or_without_a_header() {
    let mutual = Mutual::with(&[&Ca::root("root")], true, |settings| optional(settings, TRUSTED));
    for (header, client) in [("", "127.0.0.1"), (V1, "203.0.113.7")] {
        let answer = mutual.world.gateway.runtime().block_on(within("a response", async {
            let mut tcp = TcpStream::connect(mutual.world.gateway.address(443)).await?;
            tcp.write_all(header.as_bytes()).await?;
            Http1::over(tls_over(tcp, &mutual.client(&TLS13, None), "a.test").await?)
                .get("a.test", "/plain")
                .await
        }));
        assert_eq!(answer.expect("served").status, 200);
        assert_eq!(mutual.world.forwarded("x-forwarded-for"), [client]);
    }
}

#[test]
fn connection_without_a_header_counts_once_for_its_peer() {
    for trusted in [TRUSTED, UNTRUSTED] {
        let world = World::start(|settings| {
            optional(settings, trusted);
            settings.limits.connections_per_client = 1;
        });
        let mut first = world.gateway.client();
        first.send(get("/plain", ""));
        assert_eq!(first.answer().status, 200);
        assert_eq!(world.get("/plain", "").status, 0);
        world.await_metric("postern_connections_refused_total{reason=\"connections_per_client\"} 1");
    }
}

#[test]
fn http_client_may_stay_silent_for_longer_than_a_header_may_take() {
    let world = World::start(|settings| {
        optional(settings, TRUSTED);
        settings.limits.handshake = Duration::from_millis(50);
    });
    let mut client = world.gateway.client();
    std::thread::sleep(Duration::from_millis(300));
    client.send(get("/plain", ""));
    assert_eq!(client.answer().status, 200);
}

/// Returns the next line.
async fn line(tcp: &mut BufReader<TcpStream>) -> String {
    let mut line = String::new();
    within("a line", tcp.read_line(&mut line)).await.expect("open");
    line
}

/// Sends bytes to a TCP listener, and returns the greeting of its backend: the header with which the gateway names the client.
async fn greeting(address: SocketAddr, sent: &[u8]) -> (String, BufReader<TcpStream>) {
    let mut tcp = BufReader::new(TcpStream::connect(address).await.expect("open"));
    tcp.write_all(sent).await.expect("open");
    (line(&mut tcp).await, tcp)
}

#[tokio::test]
async fn backend_of_a_tcp_listener_may_speak_first() {
    let echo = Backend::start(|mut peer| {
        while let Some(byte) = peer.bytes(1) {
            peer.send(byte);
        }
    });
    let config = ConfigBuilder::new()
        .layer4("mail", 25, "", Protocol::Tcp)
        .layer4_route("mail", &["mail"], "", &[("mail", 1)])
        .backend("mail", [echo.address()])
        .proxy_protocol("mail", ProxyProtocol::V1);
    for trusted in [TRUSTED, UNTRUSTED] {
        let mut settings = settings([25]);
        optional(&mut settings, trusted);
        // A greeting that waited for this would fail the test.
        settings.limits.handshake = Duration::from_secs(600);
        let (_plane, applied) = serve(settings, config.build()).await;
        let address = applied.open[&25.into()];
        let (silent, mut tcp) = greeting(address, b"").await;
        assert!(silent.starts_with("PROXY TCP4 127.0.0.1 "), "{silent}");
        tcp.write_all(b"EHLO\r\n").await.expect("open");
        assert_eq!(line(&mut tcp).await, "EHLO\r\n");

        let (named, mut tcp) = greeting(address, V1.as_bytes()).await;
        if trusted == TRUSTED {
            assert_eq!(named, V1);
        } else {
            assert!(named.starts_with("PROXY TCP4 127.0.0.1 "), "{named}");
            assert_eq!(line(&mut tcp).await, V1, "it is data like any other");
        }

        // Clients that end their side with nothing, or with what could have become a header.
        for sent in ["", "\r\n"] {
            let mut client = Client::connect(address);
            client.send(sent);
            client.stream.shutdown(Shutdown::Write).expect("open");
            let echoed = String::from_utf8(client.bytes(1000)).expect("text");
            assert_eq!(echoed.split_once("\r\n").map(|(_, rest)| rest), Some(sent));
        }
    }
}
