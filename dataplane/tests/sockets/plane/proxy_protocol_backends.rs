//! The PROXY protocol to endpoints: each connection names its client, and carries nothing of others.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};

use postern_config::{AppProtocol, Protocol, ProxyProtocol};
use postern_dataplane::Settings;
use postern_dataplane_support::builder::rule_to;
use postern_dataplane_support::client::tls_over;
use postern_dataplane_support::origin::{h2c, http1};
use postern_dataplane_support::tls_origin::server;
use postern_dataplane_support::{
    CertificateAuthority, ConfigBuilder, Http1, Http2, Origin, await_metric, serve, settings, within,
};
use proxy_protocol_rs::parse;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio_rustls::TlsAcceptor;

use super::backend_tls::trust;
use super::proxy_protocol::read_header;

/// A backend for one version of HTTP, whose responses say `HEADER#N PATH` on its Nth connection.
async fn origin(protocol: AppProtocol) -> Origin {
    let connections = Arc::new(AtomicUsize::new(0));
    Origin::start("", move |_, mut tcp| {
        let number = connections.fetch_add(1, SeqCst) + 1;
        async move {
            let Ok(header) = read_header(&mut tcp).await else { return };
            let name = format!("{header}#{number}");
            match protocol {
                AppProtocol::Http1 => _ = http1(&name, tcp).await,
                AppProtocol::H2c => _ = h2c(&name, tcp).await,
            }
        }
    })
    .await
}

fn web(origin: &Origin, protocol: AppProtocol) -> ConfigBuilder {
    ConfigBuilder::new()
        .http("web", 80)
        .route("r", &["web"], [rule_to("/", "web", protocol)])
        .backend("web", [origin.address])
        .proxy_protocol("web", ProxyProtocol::V1)
}

/// Returns the header that names the client of a connection to the gateway.
fn header_of(tcp: &TcpStream) -> String {
    let (client, gateway) = (tcp.local_addr().expect("open"), tcp.peer_addr().expect("open"));
    format!("PROXY TCP4 {} {} {} {}", client.ip(), gateway.ip(), client.port(), gateway.port())
}

#[tokio::test]
async fn http1_connections_are_kept_for_one_client_and_never_shared() {
    let origin = origin(AppProtocol::Http1).await;
    // One worker, and so one pool.
    let settings = Settings { workers: 1, ..settings([80]) };
    let (plane, applied) = serve(settings, web(&origin, AppProtocol::Http1).build()).await;
    let mut clients = Vec::new();
    for _ in 0..2 {
        let tcp = TcpStream::connect(applied.open[&80.into()]).await.expect("open");
        clients.push((header_of(&tcp), Http1::over(tcp)));
    }
    for path in ["/a", "/b", "/c"] {
        for (number, (header, http)) in clients.iter_mut().enumerate() {
            let answer = within("a response", http.get("x", path)).await.expect("served");
            assert_eq!(answer.text(), format!("{header}#{} {path}", number + 1));
        }
    }
    await_metric(&plane, "http_client_open_connections 2\n").await;
    // Nobody else could use the connection of a client that has gone.
    clients.pop();
    await_metric(&plane, "http_client_open_connections 1\n").await;
}

#[tokio::test]
async fn http2_connections_are_shared_by_the_streams_of_one_client_only() {
    let origin = origin(AppProtocol::H2c).await;
    let settings = Settings { workers: 1, ..settings([80]) };
    let (plane, applied) = serve(settings, web(&origin, AppProtocol::H2c).build()).await;
    for number in 1..=2 {
        let tcp = TcpStream::connect(applied.open[&80.into()]).await.expect("open");
        let expected = format!("{}#{number} /", header_of(&tcp));
        let http = within("a handshake", Http2::over(tcp)).await.expect("open");
        let streams = (0..10).map(|_| {
            let mut http = http.clone();
            async move { http.get("http://x/").await.expect("served").text().to_owned() }
        });
        let answers = within("responses", futures::future::join_all(streams.collect::<Vec<_>>())).await;
        assert_eq!(answers, vec![expected; 10]);
    }
    await_metric(&plane, "http_client_open_connections 0\n").await;
}

#[tokio::test]
async fn forwarded_connection_begins_with_the_proxy_protocol_header() {
    // Responds with the header in the notation of version 1, whichever it gets, and with what follows.
    let origin = Origin::start("", |_, mut tcp| async move {
        let (mut sent, mut text) = (Vec::new(), String::new());
        let _ = tcp.read_to_end(&mut sent).await;
        if let Ok((header, end)) = parse(&sent) {
            text = format!("{:?} {:?} {}", header.version, header.source_inet(), sent[end..].escape_ascii());
        }
        let _ = tcp.write_all(text.as_bytes()).await;
    })
    .await;
    let mut builder = ConfigBuilder::new();
    for (name, port, version) in [("v1", 1, ProxyProtocol::V1), ("v2", 2, ProxyProtocol::V2)] {
        builder = builder
            .layer4(name, port, "", Protocol::Tcp)
            .layer4_route(name, &[name], "", &[(name, 1)])
            .backend(name, [origin.address])
            .proxy_protocol(name, version);
    }
    let (_plane, applied) = serve(settings([1, 2]), builder.build()).await;
    for (port, version) in [(1, "V1"), (2, "V2")] {
        let mut tcp = TcpStream::connect(applied.open[&port.into()]).await.expect("open");
        let client = tcp.local_addr().expect("open");
        tcp.write_all(b"hello").await.expect("open");
        tcp.shutdown().await.expect("open");
        let mut answer = String::new();
        within("the answer", tcp.read_to_string(&mut answer)).await.expect("forwarded");
        assert_eq!(answer, format!("{version} Some({client:?}) hello"));
    }
}

#[tokio::test]
async fn proxy_protocol_header_precedes_tls_to_the_backend() {
    let ca = CertificateAuthority::new();
    let config = server(&ca.certificate(&["db.test"]), &["http/1.1"]);
    let origin = Origin::start("", move |_, mut tcp| {
        let acceptor = TlsAcceptor::from(Arc::clone(&config));
        async move {
            let Ok(header) = read_header(&mut tcp).await else { return };
            let Ok(stream) = acceptor.accept(tcp).await else { return };
            let _ = http1(&header, stream).await;
        }
    })
    .await;
    let builder = web(&origin, AppProtocol::Http1)
        .authority("ca", &[&ca])
        .tls_backend("web", [origin.address], trust("db.test"))
        .proxy_protocol("web", ProxyProtocol::V1)
        .layer4("pass", 443, "", Protocol::TlsPassthrough)
        .layer4_route("pass", &["pass"], "", &[("web", 1)]);
    let (_plane, applied) = serve(settings([80, 443]), builder.build()).await;

    let tcp = TcpStream::connect(applied.open[&80.into()]).await.expect("open");
    let expected = format!("{} /a", header_of(&tcp));
    let answer = within("a response", Http1::over(tcp).get("x", "/a")).await.expect("served");
    assert_eq!(answer.text(), expected);

    // The client's own TLS passes behind the header.
    let tcp = TcpStream::connect(applied.open[&443.into()]).await.expect("open");
    let expected = format!("{} /b", header_of(&tcp));
    let stream = within("a handshake", tls_over(tcp, &ca.client(&["http/1.1"]), "db.test")).await;
    let answer = within("a response", Http1::over(stream.expect("passed through")).get("x", "/b")).await;
    assert_eq!(answer.expect("served").text(), expected);
}
