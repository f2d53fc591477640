//! What the options of a TLS listener do: ALPN, and the messages of PostgreSQL before the handshake.

use std::net::SocketAddr;

use postern_config::{BackendTls, Listener, ObjectKey, Protocol, StartTls};
use postern_dataplane::Plane;
use postern_dataplane_support::client::{tls, tls_over};
use postern_dataplane_support::tls_origin::{TlsOrigin, server};
use postern_dataplane_support::{
    CertificateAuthority, ConfigBuilder, Origin, await_metric, serve, settings, within,
};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio_rustls::TlsAcceptor;

const SSL_REQUEST: &[u8] = b"\0\0\0\x08\x04\xd2\x16\x2f";
const GSSENC_REQUEST: &[u8] = b"\0\0\0\x08\x04\xd2\x16\x30";
const CANCEL_REQUEST: &[u8] = b"\0\0\0\x10\x04\xd2\x16\x2epid.key.";
const STARTUP: &[u8] = b"\0\0\0\x10\0\x03\0\0user\0a\0\0";
const NAMES: [&str; 5] = ["pass.test", "end.test", "again.test", "plain.test", "other.test"];

fn listener(hostname: &str, is_passthrough: bool) -> Listener {
    let protocol = match is_passthrough {
        true => Protocol::TlsPassthrough,
        false => Protocol::Tls { certificates: vec![ObjectKey::new("test", "c")] },
    };
    Listener::new(443, protocol, Some(hostname.parse().expect("a hostname")))
}

fn postgresql(hostname: &str, is_passthrough: bool) -> Listener {
    Listener { starttls: Some(StartTls::Postgresql), ..listener(hostname, is_passthrough) }
}

fn trust() -> BackendTls {
    BackendTls {
        hostname: "pass.test".parse().expect("a hostname"),
        subject_alt_names: Vec::new(),
        authorities: vec!["ca".into()],
        client_certificate: None,
        verify: None,
        groups: Vec::new(),
    }
}

fn builder(ca: &CertificateAuthority) -> ConfigBuilder {
    ConfigBuilder::new().certificate("c", ca.certificate(&NAMES)).authority("ca", &[ca])
}

async fn start(builder: &ConfigBuilder) -> (Plane, SocketAddr) {
    let (plane, applied) = serve(settings([443]), builder.build()).await;
    (plane, applied.open[&443.into()])
}

/// Begins like a server of PostgreSQL 17, which declines TLS unless `has_tls`. Responds to a message of 16 bytes with how it has come,
/// and the message.
async fn database(ca: &CertificateAuthority, has_tls: bool) -> Origin {
    async fn respond(mut stream: impl AsyncRead + AsyncWrite + Unpin, how: &str) -> std::io::Result<()> {
        let mut message = [0; 16];
        stream.read_exact(&mut message).await?;
        stream.write_all(&[how.as_bytes(), &message].concat()).await?;
        stream.shutdown().await
    }
    let acceptor = TlsAcceptor::from(server(&ca.certificate(&NAMES), &["postgresql"]));
    Origin::start("db", move |_, mut tcp| {
        let acceptor = acceptor.clone();
        let session = async move {
            let mut first = [0; 8];
            tcp.peek(&mut first).await?;
            if first == SSL_REQUEST {
                tcp.read_exact(&mut first).await?;
                tcp.write_all(if has_tls { b"S" } else { b"N" }).await?;
                return respond(acceptor.accept(tcp).await?, "requested").await;
            }
            match first[0] {
                0x16 => respond(acceptor.accept(tcp).await?, "direct").await,
                _ => respond(tcp, "cleartext").await,
            }
        };
        // The gateway may close connections at any time.
        async { _ = session.await }
    })
    .await
}

/// Sends a message, and returns all that comes back.
async fn exchange(mut stream: impl AsyncRead + AsyncWrite + Unpin, message: &[u8]) -> Vec<u8> {
    stream.write_all(message).await.expect("open");
    let mut response = Vec::new();
    // A connection that is refused may be reset.
    let _ = within("the end", stream.read_to_end(&mut response)).await;
    response
}

/// Connects, and sends requests byte by byte, each of which has to get its response.
async fn negotiate(address: SocketAddr, steps: &[(&[u8], u8)]) -> TcpStream {
    let mut tcp = TcpStream::connect(address).await.expect("open");
    tcp.set_nodelay(true).expect("a socket");
    for (request, response) in steps {
        for byte in *request {
            tcp.write_u8(*byte).await.expect("open");
        }
        assert_eq!(within("a response", tcp.read_u8()).await.expect("open"), *response);
    }
    tcp
}

#[tokio::test]
async fn listener_chooses_among_its_alpn_protocols_and_offers_the_choice_to_a_tls_backend() {
    let ca = CertificateAuthority::new();
    let origin = TlsOrigin::start("web", server(&ca.certificate(&NAMES), &["h2", "http/1.1"])).await;
    let alpn = vec!["http/1.1".into(), "h2".into()];
    let builder = builder(&ca)
        .listener("alpn", Listener { alpn, ..listener("end.test", false) })
        .listener("none", listener("other.test", false))
        .layer4_route("r", &["alpn", "none"], "", &[("web", 1)])
        .tls_backend("web", [origin.address], trust());
    let (_plane, address) = start(&builder).await;
    let cases: [(&str, &[&str], Option<&str>); 4] = [
        ("end.test", &["h2", "http/1.1"], Some("http/1.1")),
        ("end.test", &["h2"], Some("h2")),
        ("end.test", &[], None),
        ("other.test", &["h2"], None),
    ];
    for (count, (name, offer, chosen)) in cases.into_iter().enumerate() {
        let stream = tls(address, &ca.client(offer), name).await.expect("a handshake");
        assert_eq!(stream.get_ref().1.alpn_protocol(), chosen.map(str::as_bytes));
        let reached = async {
            while origin.handshakes().len() == count {
                tokio::time::sleep(std::time::Duration::from_millis(2)).await;
            }
        };
        within("the backend", reached).await;
        assert_eq!(origin.handshakes()[count].protocol.as_deref(), chosen);
    }
    tls(address, &ca.client(&["mqtt"]), "end.test").await.expect_err("no protocol in common");
}

#[tokio::test]
async fn postgresql_is_routed_by_server_name_beside_other_listeners_of_its_port() {
    let ca = CertificateAuthority::new();
    let (db, plain) = (database(&ca, true).await, database(&ca, false).await);
    let builder = builder(&ca)
        .listener("pass", postgresql("pass.test", true))
        .listener("end", postgresql("end.test", false))
        .listener("again", postgresql("again.test", false))
        .listener("plain", postgresql("plain.test", false))
        .listener("other", listener("other.test", false))
        .layer4_route("db", &["pass", "end", "other"], "", &[("db", 1)])
        .layer4_route("secure", &["again"], "", &[("secure", 1)])
        .layer4_route("plain", &["plain"], "", &[("plain", 1)])
        .backend("db", [db.address])
        .tls_backend("secure", [db.address], trust())
        .tls_backend("plain", [plain.address], trust());
    let (plane, address) = start(&builder).await;
    let client = ca.client(&["postgresql"]);
    let ssl: &[(&[u8], u8)] = &[(SSL_REQUEST, b'S')];
    for (name, steps, how) in [
        ("pass.test", ssl, "requested"),
        ("pass.test", &[(GSSENC_REQUEST, b'N'), (SSL_REQUEST, b'S')], "requested"),
        ("pass.test", &[], "direct"),
        ("end.test", ssl, "cleartext"),
        ("end.test", &[], "cleartext"),
        ("again.test", ssl, "requested"),
        ("again.test", &[], "requested"),
        ("other.test", &[], "cleartext"),
    ] {
        let stream =
            within(name, tls_over(negotiate(address, steps).await, &client, name)).await.expect(name);
        assert_eq!(stream.get_ref().1.alpn_protocol().is_some(), name != "other.test", "{name}");
        assert_eq!(exchange(stream, STARTUP).await, [how.as_bytes(), STARTUP].concat(), "{name} {steps:?}");
    }
    let refused = tls_over(negotiate(address, ssl).await, &client, "other.test").await;
    refused.expect_err("that listener is not for PostgreSQL");

    let stream = tls_over(negotiate(address, ssl).await, &client, "plain.test").await.expect("a handshake");
    assert_eq!(exchange(stream, STARTUP).await, b"", "the backend declines TLS");
    await_metric(&plane, "error_type=\"backend_tls\"} 1").await;
}

#[tokio::test]
async fn postgresql_in_cleartext_is_told_to_use_tls_and_reaches_no_backend() {
    let ca = CertificateAuthority::new();
    let db = database(&ca, true).await;
    let builder = builder(&ca).listener("pass", postgresql("pass.test", true));
    let builder = builder.layer4_route("db", &["pass"], "", &[("db", 1)]).backend("db", [db.address]);
    let (plane, address) = start(&builder).await;
    let error = exchange(negotiate(address, &[]).await, STARTUP).await;
    assert_eq!(error[..5], [b'E', 0, 0, 0, u8::try_from(error.len() - 1).expect("short")]);
    assert!(String::from_utf8_lossy(&error).contains("sslmode=require"));
    // Cleartext behind the request is taken for the ClientHello.
    assert_eq!(exchange(negotiate(address, &[]).await, &[SSL_REQUEST, STARTUP].concat()).await, b"S");
    assert_eq!(exchange(negotiate(address, &[(GSSENC_REQUEST, b'N')]).await, GSSENC_REQUEST).await, b"");
    assert_eq!(exchange(negotiate(address, &[]).await, &[0; 8]).await, b"");
    await_metric(&plane, "postern_tls_handshakes_failed_total 4").await;
}

#[tokio::test]
async fn cancel_request_is_forwarded_only_where_one_route_can_be_meant() {
    let ca = CertificateAuthority::new();
    let (report, mut received) = tokio::sync::mpsc::unbounded_channel();
    let acceptor = TlsAcceptor::from(server(&ca.certificate(&NAMES), &[]));
    // Reports all that arrives before a pause, and responds with something that the client must not get.
    async fn record(mut stream: impl AsyncRead + AsyncWrite + Unpin) -> Vec<u8> {
        let mut all = vec![0; CANCEL_REQUEST.len()];
        stream.read_exact(&mut all).await.expect("a request");
        let _ = tokio::time::timeout(std::time::Duration::from_millis(100), stream.read_buf(&mut all)).await;
        stream.write_all(b"response").await.expect("open");
        all
    }
    let db = Origin::start("db", move |_, mut tcp| {
        let (acceptor, report) = (acceptor.clone(), report.clone());
        async move {
            let mut first = [0; 8];
            tcp.peek(&mut first).await.expect("open");
            let seen = if first == SSL_REQUEST {
                tcp.read_exact(&mut first).await.expect("open");
                tcp.write_all(b"S").await.expect("open");
                ("requested", record(acceptor.accept(tcp).await.expect("a handshake")).await)
            } else {
                ("cleartext", record(tcp).await)
            };
            report.send(seen).expect("the test waits");
        }
    })
    .await;
    for (is_passthrough, how) in [(true, "cleartext"), (false, "requested")] {
        let one = builder(&ca)
            .listener("db", postgresql("*.db.test", is_passthrough))
            .listener("other", listener("other.test", true))
            .layer4_route("a", &["db"], "*.a.db.test", &[("db", 1)])
            .layer4_route("other", &["other"], "", &[("db", 1)])
            .tls_backend("db", [db.address], trust());
        let (_plane, address) = start(&one).await;
        // The request opens no way around the handshake, in either direction.
        assert_eq!(exchange(negotiate(address, &[]).await, &[CANCEL_REQUEST, STARTUP].concat()).await, b"");
        assert_eq!(within("the request", received.recv()).await, Some((how, CANCEL_REQUEST.to_vec())));

        let (plane, address) = start(&one.layer4_route("b", &["db"], "b.db.test", &[("db", 1)])).await;
        assert_eq!(exchange(negotiate(address, &[]).await, CANCEL_REQUEST).await, b"");
        await_metric(&plane, "postern_connections_refused_total{reason=\"postgresql_cancel\"} 1").await;
    }
}
