//! TLS to endpoints: whom the settings of a backend trust.

use std::time::{Duration, Instant};

use postern_config::{AppProtocol, BackendTls, Filter, RequestMirror, RuleAction, SubjectAltName};
use postern_dataplane::{Plane, Settings};
use postern_dataplane_support::builder::rule_to;
use postern_dataplane_support::tls_origin::{TlsOrigin, leaf, mutual_server, server};
use postern_dataplane_support::{
    Answer, CertificateAuthority, ConfigBuilder, Http1, Http2, Origin, await_metric, rule, serve, settings,
    within,
};

pub const BOTH: &[&str] = &["h2", "http/1.1"];

/// Returns settings that trust the authority `ca`.
pub fn trust(hostname: &str) -> BackendTls {
    BackendTls {
        hostname: hostname.parse().expect("a hostname"),
        subject_alt_names: Vec::new(),
        authorities: vec!["ca".into()],
        client_certificate: None,
        verify: None,
        groups: Vec::new(),
    }
}

pub fn dns(name: &str) -> SubjectAltName {
    SubjectAltName::Hostname(name.parse().expect("a hostname"))
}

pub fn uri(uri: &str) -> SubjectAltName {
    SubjectAltName::Uri(uri.into())
}

/// Returns a listener with a route for each Service: `/NAME` leads to it.
pub fn routes(ca: &CertificateAuthority, services: &[&str]) -> ConfigBuilder {
    let rules = services.iter().map(|name| rule(&format!("/{name}"), name));
    ConfigBuilder::new().http("web", 80).authority("ca", &[ca]).route("r", &["web"], rules)
}

/// Starts a plane with one worker, and so with one pool of connections.
pub async fn start(builder: &ConfigBuilder) -> (Plane, Http1) {
    let (plane, applied) = serve(Settings { workers: 1, ..settings([80]) }, builder.build()).await;
    let client = Http1::connect(applied.open[&80.into()]).await.expect("open");
    (plane, client)
}

pub async fn get(client: &mut Http1, path: &str) -> Answer {
    within("a response", client.get("x", path)).await.expect("answered")
}

#[tokio::test]
async fn backend_tls_verifies_the_hostname_and_sends_it_as_server_name() {
    let ca = CertificateAuthority::new();
    let origin = TlsOrigin::start("web", server(&ca.certificate(&["a.test"]), BOTH)).await;
    let builder = routes(&ca, &["right", "wrong"])
        .tls_backend("right", [origin.address], trust("a.test"))
        .tls_backend("wrong", [origin.address], trust("b.test"));
    let (plane, mut client) = start(&builder).await;
    assert_eq!(get(&mut client, "/right").await.text(), "web /right");
    let handshake = origin.handshakes().pop().expect("a handshake");
    assert_eq!(
        (handshake.server_name.as_deref(), handshake.protocol.as_deref()),
        (Some("a.test"), Some("http/1.1"))
    );
    assert_eq!(get(&mut client, "/wrong").await.status, 502);
    await_metric(&plane, "postern_endpoint_tls_handshakes_failed_total 1\n").await;
    await_metric(&plane, "error_type=\"backend_tls\"").await;
}

#[tokio::test]
async fn backend_tls_accepts_any_of_the_subject_alt_names() {
    let ca = CertificateAuthority::new();
    let spiffe = "spiffe://cluster.local/ns/shop/sa/web";
    let certificate = ca.certificate_for(&["a.test", "*.wild.test"], &[spiffe]);
    let origin = TlsOrigin::start("web", server(&certificate, BOTH)).await;
    for (names, status) in [
        (vec![dns("a.test")], 200),
        (vec![uri(spiffe)], 200),
        (vec![dns("b.test"), uri(spiffe)], 200),
        (vec![dns("x.wild.test")], 200),
        (vec![dns("*.wild.test")], 200),
        (vec![dns("b.test")], 502),
        (vec![dns("*.test")], 502),
        (vec![uri("spiffe://cluster.local/ns/shop/sa/other"), dns("b.test")], 502),
        (vec![uri("a.test")], 502),
    ] {
        // The hostname is the server name only, whether the certificate has it or not.
        for hostname in ["a.test", "other.test"] {
            let tls = BackendTls { subject_alt_names: names.clone(), ..trust(hostname) };
            let builder = routes(&ca, &["web"]).tls_backend("web", [origin.address], tls);
            let (_plane, mut client) = start(&builder).await;
            assert_eq!(get(&mut client, "/web").await.status, status, "{names:?} {hostname}");
        }
    }
}

#[tokio::test]
async fn backend_tls_trusts_its_authorities_only() {
    let (ca, other) = (CertificateAuthority::new(), CertificateAuthority::new());
    let origin = TlsOrigin::start("web", server(&ca.certificate(&["a.test"]), BOTH)).await;
    let with = |authorities: &[&str]| BackendTls {
        authorities: authorities.iter().map(|name| (*name).into()).collect(),
        ..trust("a.test")
    };
    let builder = routes(&ca, &["one", "several", "other", "none", "missing", "system"])
        .authority("other", &[&other])
        .authority("bundle", &[&other, &ca])
        .authority("none", &[])
        .tls_backend("one", [origin.address], with(&["ca"]))
        .tls_backend("several", [origin.address], with(&["none", "missing", "bundle"]))
        .tls_backend("other", [origin.address], with(&["other"]))
        .tls_backend("none", [origin.address], with(&["none"]))
        .tls_backend("missing", [origin.address], with(&["missing"]))
        .tls_backend("system", [origin.address], with(&[]));
    let (_plane, mut client) = start(&builder).await;
    for (path, status) in [
        ("/one", 200),
        ("/several", 200),
        ("/other", 502),
        ("/none", 502),
        ("/missing", 502),
        ("/system", 502),
    ] {
        assert_eq!(get(&mut client, path).await.status, status, "{path}");
    }
}

#[tokio::test]
async fn client_certificate_is_presented_to_backends_that_ask() {
    let (ca, clients) = (CertificateAuthority::new(), CertificateAuthority::new());
    let (certificate, own) = (ca.certificate(&["a.test"]), clients.certificate(&["gateway.test"]));
    let asking = TlsOrigin::start("asking", mutual_server(&certificate, &clients)).await;
    let plain = TlsOrigin::start("plain", server(&certificate, BOTH)).await;
    let with = |name: &str| BackendTls {
        client_certificate: Some(format!("test/{name}").parse().expect("a key")),
        ..trust("a.test")
    };
    for protocol in [AppProtocol::Http1, AppProtocol::H2c] {
        let services = ["asking", "plain", "without", "wrong", "missing"];
        let rules = services.map(|name| rule_to(&format!("/{name}"), name, protocol));
        let builder = ConfigBuilder::new()
            .http("web", 80)
            .authority("ca", &[&ca])
            .route("r", &["web"], rules)
            .certificate("own", own.clone())
            .certificate("wrong", ca.certificate(&["gateway.test"]))
            .tls_backend("asking", [asking.address], with("own"))
            .tls_backend("plain", [plain.address], with("own"))
            .tls_backend("without", [asking.address], trust("a.test"))
            .tls_backend("wrong", [asking.address], with("wrong"))
            .tls_backend("missing", [asking.address], with("missing"));
        let (plane, mut client) = start(&builder).await;
        for (path, status) in
            [("/asking", 200), ("/plain", 200), ("/without", 502), ("/wrong", 502), ("/missing", 502)]
        {
            assert_eq!(get(&mut client, path).await.status, status, "{path} {protocol:?}");
        }
        let presented = |origin: &TlsOrigin| origin.handshakes().pop().expect("one").client_certificate;
        assert_eq!(presented(&asking), Some(leaf(&own)), "{protocol:?}");
        assert_eq!(presented(&plain), None, "{protocol:?}");
        // In TLS 1.3, the refusal arrives after our part of the handshake. It is told from other failures, unless the
        // connection breaks before it is read.
        for (path, rule) in [("/without", 2), ("/wrong", 3)] {
            let reason = format!("rule=\"{rule}\",error_type=\"backend_tls\"");
            within("the reason", async {
                while !plane.metrics().contains(&reason) {
                    assert_eq!(client.get("x", path).await.expect("answered").status, 502);
                }
            })
            .await;
        }
    }
}

#[tokio::test]
async fn http2_backend_over_tls_has_to_choose_h2() {
    let ca = CertificateAuthority::new();
    let certificate = ca.certificate(&["a.test"]);
    let http2 = TlsOrigin::start("http2", server(&certificate, BOTH)).await;
    let http1 = TlsOrigin::start("http1", server(&certificate, &["http/1.1"])).await;
    let silent = TlsOrigin::start("silent", server(&certificate, &[])).await;
    let names = ["http2", "http1", "silent"];
    let rules = names.map(|name| rule_to(&format!("/{name}"), name, AppProtocol::H2c));
    let builder = ConfigBuilder::new()
        .http("web", 80)
        .authority("ca", &[&ca])
        .route("r", &["web"], rules)
        .tls_backend("http2", [http2.address], trust("a.test"))
        .tls_backend("http1", [http1.address], trust("a.test"))
        .tls_backend("silent", [silent.address], trust("a.test"));
    let (plane, mut client) = start(&builder).await;
    for _ in 0..3 {
        assert_eq!(get(&mut client, "/http2").await.text(), "http2 /http2");
    }
    assert_eq!(http2.handshakes().len(), 1);
    assert_eq!(get(&mut client, "/http1").await.status, 502);
    assert_eq!(get(&mut client, "/silent").await.status, 502);
    await_metric(&plane, "postern_endpoint_tls_handshakes_failed_total 2\n").await;
}

#[tokio::test]
async fn websocket_over_tls_to_the_backend() {
    use futures::{SinkExt, StreamExt};
    let ca = CertificateAuthority::new();
    let origin = TlsOrigin::start("web", server(&ca.certificate(&["a.test"]), BOTH)).await;
    let builder = routes(&ca, &["web"]).tls_backend("web", [origin.address], trust("a.test"));
    let (_plane, applied) = serve(settings([80]), builder.build()).await;
    let tcp = tokio::net::TcpStream::connect(applied.open[&80.into()]).await.expect("open");
    let opened = within("a handshake", tokio_tungstenite::client_async("ws://x/web", tcp)).await;
    let (mut socket, _) = opened.expect("a WebSocket");
    for text in ["hello".to_owned(), "x".repeat(200_000)] {
        socket.send(text.clone().into()).await.expect("open");
        let answer = within("a message", socket.next()).await.expect("open").expect("a message");
        assert_eq!(answer.into_text().expect("text").as_str(), text);
    }
}

#[tokio::test]
async fn failed_backend_handshake_is_a_quick_502() {
    let ca = CertificateAuthority::new();
    // It takes the ClientHello for a request, and closes.
    let closing = Origin::start("closing", |_, mut tcp| async move {
        use tokio::io::{AsyncReadExt, AsyncWriteExt};
        let _ = tcp.read(&mut [0; 16]).await;
        let _ = tcp.write_all(b"HTTP/1.1 400 Bad Request\r\ncontent-length: 0\r\n\r\n").await;
    })
    .await;
    let stalled = Origin::stalled().await;
    let builder = routes(&ca, &["closing", "stalled"])
        .tls_backend("closing", [closing.address], trust("a.test"))
        .tls_backend("stalled", [stalled.address], trust("a.test"));
    let mut settings = settings([80]);
    settings.limits.connect = Duration::from_millis(500);
    let (plane, applied) = serve(settings, builder.build()).await;
    let mut client = Http1::connect(applied.open[&80.into()]).await.expect("open");
    for path in ["/closing", "/stalled"] {
        let began = Instant::now();
        assert_eq!(get(&mut client, path).await.status, 502, "{path}");
        assert!(began.elapsed() < Duration::from_secs(10), "{path}: {:?}", began.elapsed());
    }
    // One attempt each: there is no other endpoint.
    await_metric(&plane, "postern_endpoint_tls_handshakes_failed_total 2\n").await;
}

#[tokio::test]
async fn failed_backend_handshake_is_retried_on_another_endpoint() {
    let (ca, other) = (CertificateAuthority::new(), CertificateAuthority::new());
    let good = TlsOrigin::start("good", server(&ca.certificate(&["a.test"]), BOTH)).await;
    let bad = TlsOrigin::start("bad", server(&other.certificate(&["a.test"]), BOTH)).await;
    let builder = routes(&ca, &["web"]).tls_backend("web", [good.address, bad.address], trust("a.test"));
    for _ in 0..10 {
        let (_plane, mut client) = start(&builder).await;
        let request = b"POST /web HTTP/1.1\r\nhost: x\r\ncontent-length: 4\r\n\r\nbody";
        client.send(request).await.expect("open");
        assert_eq!(within("a response", client.answer()).await.expect("served").text(), "good /web");
    }
}

#[tokio::test]
async fn mirrored_requests_use_the_tls_settings_of_their_backend() {
    let ca = CertificateAuthority::new();
    let origin = Origin::http1("web").await;
    let copy = TlsOrigin::start("copy", server(&ca.certificate(&["copy.test"]), BOTH)).await;
    let mut mirrored = rule("/", "web");
    let RuleAction::Forward { filters, .. } = &mut mirrored.action else { panic!("it forwards") };
    filters.push(Filter::RequestMirror(RequestMirror {
        backend: "test/copy:80".parse().expect("a key"),
        protocol: AppProtocol::H2c,
        numerator: 1,
        denominator: 1,
    }));
    let builder = ConfigBuilder::new()
        .http("web", 80)
        .authority("ca", &[&ca])
        .route("r", &["web"], [mirrored])
        .backend("web", [origin.address])
        .tls_backend("copy", [copy.address], trust("copy.test"));
    let (_plane, mut client) = start(&builder).await;
    assert_eq!(get(&mut client, "/").await.text(), "web /");
    within("the copy", async {
        while copy.handshakes().is_empty() {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    })
    .await;
    assert_eq!(copy.handshakes()[0].server_name.as_deref(), Some("copy.test"));
}

#[tokio::test]
async fn request_from_an_http2_client_reaches_a_tls_backend() {
    let ca = CertificateAuthority::new();
    let origin = TlsOrigin::start("web", server(&ca.certificate(&["a.test"]), BOTH)).await;
    let builder = ConfigBuilder::new()
        .http("web", 80)
        .authority("ca", &[&ca])
        .route("r", &["web"], [rule_to("/", "web", AppProtocol::H2c)])
        .tls_backend("web", [origin.address], trust("a.test"));
    let (_plane, applied) = serve(Settings { workers: 1, ..settings([80]) }, builder.build()).await;
    let tcp = tokio::net::TcpStream::connect(applied.open[&80.into()]).await.expect("open");
    let client = within("a handshake", Http2::over(tcp)).await.expect("open");
    let all = (0..50).map(|_| {
        let mut client = client.clone();
        async move { client.get("http://x/").await.expect("served").text().to_owned() }
    });
    let answers = within("responses", futures::future::join_all(all)).await;
    assert!(answers.iter().all(|answer| answer == "web /"));
    assert_eq!(origin.handshakes().len(), 1);
}
