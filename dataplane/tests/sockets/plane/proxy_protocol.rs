//! The PROXY protocol on listener ports: who may name a client, how, and what follows the header.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use postern_config::{Protocol, ProxyProtocol};
use postern_dataplane::{Limits, ProxyProtocolPorts, Settings};
use postern_dataplane_support::client::tls_over;
use postern_dataplane_support::origin::http1;
use postern_dataplane_support::tls_origin::{TlsOrigin, server};
use postern_dataplane_support::{
    CertificateAuthority, ConfigBuilder, Http1, Http2, Origin, await_metric, rule, serve, settings, within,
};
use proxy_protocol_rs::HeaderBuilder;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

/// The header of a client at 203.0.113.7, and the same as the gateway passes it on.
const V1: &str = "PROXY TCP4 203.0.113.7 198.51.100.1 5000 443\r\n";
const CLIENT: &str = "PROXY TCP4 203.0.113.7 198.51.100.1 5000 443";

/// Reads the header of version 1 with which the gateway begins a connection.
pub async fn read_header(tcp: &mut TcpStream) -> io::Result<String> {
    let mut line = Vec::new();
    while !line.ends_with(b"\r\n") {
        line.push(tcp.read_u8().await?);
    }
    Ok(String::from_utf8_lossy(&line).trim_end().to_owned())
}

/// An HTTP/1.1 backend whose responses say `HEADER PATH`: so tests see whom the gateway takes for the client.
async fn origin() -> Origin {
    Origin::start("", |_, mut tcp| async move {
        if let Ok(header) = read_header(&mut tcp).await {
            let _ = http1(&header, tcp).await;
        }
    })
    .await
}

/// A listener on port 80 for that backend.
fn web(origin: &Origin) -> ConfigBuilder {
    ConfigBuilder::new()
        .http("web", 80)
        .route("r", &["web"], [rule("/", "web")])
        .backend("web", [origin.address])
        .proxy_protocol("web", ProxyProtocol::V1)
}

/// Returns settings that require headers on all ports, and trust tests to send them.
fn proxied(ports: impl IntoIterator<Item = u16>) -> Settings {
    let trusted_proxies = vec!["127.0.0.0/8".parse().expect("a network")];
    Settings { trusted_proxies, proxy_protocol: ProxyProtocolPorts::All, ..settings(ports) }
}

fn v2(client: &str, local: &str) -> HeaderBuilder {
    let [client, local] = [client, local].map(|address| address.parse().expect("an address"));
    HeaderBuilder::v2_proxy(client, local)
}

/// Connects and sends a header.
async fn connect(address: SocketAddr, header: &[u8]) -> TcpStream {
    let mut tcp = TcpStream::connect(address).await.expect("open");
    tcp.set_nodelay(true).expect("open");
    // The gateway may have closed.
    let _ = tcp.write_all(header).await;
    tcp
}

/// Sends bytes at once. Returns the response to a request among them, or nothing if the gateway closes.
async fn answer(address: SocketAddr, sent: &[u8]) -> Option<String> {
    let mut http = Http1::over(connect(address, sent).await);
    within("a response", http.answer()).await.ok().map(|answer| answer.text().to_owned())
}

#[tokio::test]
async fn proxy_protocol_header_names_the_client() {
    let origin = origin().await;
    let (_plane, applied) = serve(proxied([80]), web(&origin).build()).await;
    let address = applied.open[&80.into()];
    let v6 = || v2("[2001:db8::7]:5000", "[2001:db8::1]:443");
    for (header, expected) in [
        (V1.into(), CLIENT),
        (
            b"PROXY TCP6 2001:db8::7 2001:db8::1 5000 443\r\n".to_vec(),
            "PROXY TCP6 2001:db8::7 2001:db8::1 5000 443",
        ),
        (v2("203.0.113.7:5000", "198.51.100.1:443").build(), CLIENT),
        (v6().build(), "PROXY TCP6 2001:db8::7 2001:db8::1 5000 443"),
        // Further fields are skipped, but for the checksum.
        (
            v6().with_authority("a.test").with_raw_tlv(0xEA, *b"vpce").with_crc32c().build(),
            "PROXY TCP6 2001:db8::7",
        ),
        // Health checks, and clients that the proxy does not know, have the address of the proxy.
        (HeaderBuilder::v2_local().build(), "PROXY TCP4 127.0.0.1 127.0.0.1"),
        (b"PROXY UNKNOWN\r\n".to_vec(), "PROXY TCP4 127.0.0.1 127.0.0.1"),
        (b"PROXY UNKNOWN ::1 ::1 1 2\r\n".to_vec(), "PROXY TCP4 127.0.0.1 127.0.0.1"),
    ] {
        let request: &[u8] = b"GET / HTTP/1.1\r\nhost: x\r\n\r\n";
        let text = answer(address, &[&header, request].concat()).await.expect("served");
        assert!(text.starts_with(expected), "{text} for {}", header.escape_ascii());
    }
}

#[tokio::test]
async fn fragmented_proxy_protocol_header_is_put_together() {
    let origin = origin().await;
    let (_plane, applied) = serve(proxied([80]), web(&origin).build()).await;
    for header in [V1.into(), v2("203.0.113.7:5000", "198.51.100.1:443").build()] {
        let mut tcp = connect(applied.open[&80.into()], b"").await;
        for byte in header {
            tcp.write_all(&[byte]).await.expect("open");
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        let answer = within("a response", Http1::over(tcp).get("x", "/a")).await.expect("served");
        assert_eq!(answer.text(), format!("{CLIENT} /a"));
    }
}

#[tokio::test]
async fn connection_without_a_valid_proxy_protocol_header_is_refused() {
    let origin = origin().await;
    let (plane, applied) = serve(proxied([80]), web(&origin).build()).await;
    let address = applied.open[&80.into()];
    // Health checks that only connect are no failures.
    drop(connect(address, b"").await);
    let mut wrong_checksum = v2("203.0.113.7:5000", "198.51.100.1:443").with_crc32c().build();
    *wrong_checksum.last_mut().expect("a checksum") ^= 1;
    let refused = [
        b"GET / HTTP/1.1\r\nhost: x\r\n\r\n".to_vec(),
        b"PROXY TCP4 203.0.113.7 everywhere 5000 443\r\n".to_vec(),
        format!("PROXY {}\r\n", "x".repeat(200)).into(),
        v2("203.0.113.7:5000", "198.51.100.1:443").with_padding(5000).build(),
        wrong_checksum,
    ];
    for sent in &refused {
        assert_eq!(answer(address, sent).await, None, "{}", sent[..20].escape_ascii());
    }
    // The connection ends in the middle.
    let mut half = connect(address, b"PROXY TCP4").await;
    half.shutdown().await.expect("open");
    assert!(within("the close", Http1::over(half).is_closed()).await);
    let count = refused.len() + 1;
    let metric = format!("postern_connections_refused_total{{reason=\"proxy_protocol_invalid\"}} {count}\n");
    await_metric(&plane, &metric).await;
}

#[tokio::test]
async fn slow_proxy_protocol_header_is_refused() {
    let origin = origin().await;
    let limits = Limits { handshake: Duration::from_millis(200), ..Limits::default() };
    let (plane, applied) = serve(Settings { limits, ..proxied([80]) }, web(&origin).build()).await;
    let slow = connect(applied.open[&80.into()], b"PROXY ").await;
    assert!(within("the close", Http1::over(slow).is_closed()).await);
    await_metric(&plane, "postern_connections_refused_total{reason=\"proxy_protocol_timeout\"} 1\n").await;
}

#[tokio::test]
async fn only_trusted_proxies_connect_to_a_port_that_requires_the_proxy_protocol() {
    let origin = origin().await;
    let settings = Settings {
        trusted_proxies: vec!["10.0.0.0/8".parse().expect("a network")],
        proxy_protocol: "80,443".parse().expect("ports"),
        ..settings([80, 81])
    };
    let builder = web(&origin).http("open", 81).route("r", &["web", "open"], [rule("/", "web")]);
    let (plane, applied) = serve(settings, builder.build()).await;
    let request = "GET / HTTP/1.1\r\nhost: x\r\n\r\n";
    assert_eq!(answer(applied.open[&80.into()], format!("{V1}{request}").as_bytes()).await, None);
    await_metric(&plane, "postern_connections_refused_total{reason=\"proxy_protocol_untrusted\"} 1\n").await;
    let text =
        answer(applied.open[&81.into()], request.as_bytes()).await.expect("this port does not require it");
    assert!(text.starts_with("PROXY TCP4 127.0.0.1"), "{text}");
}

#[tokio::test]
async fn limit_on_connections_per_client_holds_for_the_client_that_is_named() {
    let origin = origin().await;
    let limits = Limits { connections_per_client: 1, ..Limits::default() };
    let (plane, applied) = serve(Settings { limits, ..proxied([80]) }, web(&origin).build()).await;
    let address = applied.open[&80.into()];
    let mut open = Vec::new();
    for client in ["203.0.113.7:1", "203.0.113.8:1"] {
        let mut http = Http1::over(connect(address, &v2(client, "198.51.100.1:443").build()).await);
        assert_eq!(within("a response", http.get("x", "/")).await.expect("served").status, 200);
        open.push(http);
    }
    let second = connect(address, &v2("203.0.113.7:2", "198.51.100.1:443").build()).await;
    assert!(within("the close", Http1::over(second).is_closed()).await);
    await_metric(&plane, "postern_connections_refused_total{reason=\"connections_per_client\"} 1\n").await;
}

#[tokio::test]
async fn tls_and_http2_follow_the_proxy_protocol_header() {
    let (origin, ca) = (origin().await, CertificateAuthority::new());
    let secure = TlsOrigin::start("secure", server(&ca.certificate(&["pass.test"]), &["http/1.1"])).await;
    let builder = web(&origin)
        .certificate("web", ca.certificate(&["web.test"]))
        .https("https", 443, "web.test", &["web"])
        .layer4("pass", 443, "pass.test", Protocol::TlsPassthrough)
        .route("r", &["web", "https"], [rule("/", "web")])
        .layer4_route("pass", &["pass"], "", &[("secure", 1)])
        .backend("secure", [secure.address]);
    let (_plane, applied) = serve(proxied([80, 443]), builder.build()).await;

    let h2c = connect(applied.open[&80.into()], V1.as_bytes()).await;
    let mut http = within("a handshake", Http2::over(h2c)).await.expect("HTTP/2");
    let answer = within("a response", http.get("http://x/a")).await.expect("served");
    assert_eq!(answer.text(), format!("{CLIENT} /a"));

    for (protocols, name, expected) in [
        (["http/1.1"], "web.test", format!("{CLIENT} /b")),
        (["h2"], "web.test", format!("{CLIENT} /b")),
        (["http/1.1"], "pass.test", "secure /b".into()),
    ] {
        let tcp = connect(applied.open[&443.into()], V1.as_bytes()).await;
        let stream = within("a handshake", tls_over(tcp, &ca.client(&protocols), name)).await.expect(name);
        let answer = match protocols {
            ["h2"] => {
                let mut http = within("a handshake", Http2::over(stream)).await.expect("HTTP/2");
                within("a response", http.get("https://web.test/b")).await.expect("served")
            }
            _ => within("a response", Http1::over(stream).get(name, "/b")).await.expect("served"),
        };
        assert_eq!(answer.text(), expected);
    }
}
