//! Selection of listeners and certificates by server name, and changes of both while serving.

use std::io;
use std::net::SocketAddr;

use http::StatusCode;
use postern_config::{Certificate, ObjectKey, PrivateKey};
use postern_dataplane::Plane;
use postern_dataplane_support::{
    CertificateAuthority, ConfigBuilder, Http1, Http2, Origin, apply, await_metric, client, rule, serve,
    settings, within,
};
use rustls::HandshakeKind;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;

/// Returns listeners of all kinds on one port, each with a route of its own to the same backend.
fn builder(ca: &CertificateAuthority, origin: &Origin) -> ConfigBuilder {
    ConfigBuilder::new()
        .certificate("exact", ca.certificate(&["a.example.com"]))
        .certificate("wild", ca.certificate(&["*.example.com", "*.b.example.com"]))
        .certificate("any", ca.certificate(&["other.test"]))
        .https("exact", 443, "a.example.com", &["exact"])
        .https("wild", 443, "*.example.com", &["wild"])
        .https("any", 443, "", &["any"])
        .https("none", 443, "none.example.com", &[])
        .route("on-exact", &["exact"], [rule("/exact", "web")])
        .route("on-wild", &["wild"], [rule("/wild", "web")])
        .route("on-any", &["any"], [rule("/any", "web")])
        .backend("web", [origin.address])
}

fn der(certificate: &Certificate) -> CertificateDer<'static> {
    CertificateDer::from_pem_slice(certificate.chain.as_bytes()).expect("PEM")
}

async fn start() -> (Plane, SocketAddr, CertificateAuthority, Origin, ConfigBuilder) {
    let ca = CertificateAuthority::new();
    let origin = Origin::http1("web").await;
    let builder = builder(&ca, &origin);
    let (plane, applied) = serve(settings([443, 80]), builder.build()).await;
    (plane, applied.open[&443.into()], ca, origin, builder)
}

/// Returns the certificate presented for a server name.
async fn shown(
    address: SocketAddr,
    ca: &CertificateAuthority,
    name: &str,
) -> io::Result<CertificateDer<'static>> {
    let stream = within("a handshake", client::tls(address, &ca.client(&["http/1.1"]), name)).await?;
    Ok(client::leaf(&stream))
}

#[tokio::test]
async fn sni_selects_exact_then_wildcard_then_catch_all_listener() {
    let (_plane, address, ca, _origin, builder) = start().await;
    let expected = |name: &str| der(&builder.build().certificates[&ObjectKey::new("test", name)]);
    for (name, certificate) in [
        ("a.example.com", "exact"),
        ("A.Example.COM", "exact"),
        ("c.example.com", "wild"),
        ("x.b.example.com", "wild"),
        ("other.test", "any"),
    ] {
        let shown = shown(address, &ca, name).await.unwrap_or_else(|error| panic!("{name}: {error}"));
        assert_eq!(shown, expected(certificate), "{name}");
    }
}

#[tokio::test]
async fn unknown_sni_gets_unrecognized_name_alert() {
    let (plane, address, ca, origin, _) = start().await;
    let refused = shown(address, &ca, "none.example.com").await.expect_err("the listener has no certificate");
    assert!(refused.to_string().contains("UnrecognisedName"), "{refused}");
    assert!(shown(address, &ca, "a.example.com").await.is_ok());

    // Without a catch-all listener, a client that sends no server name is rejected, too.
    let only = ConfigBuilder::new()
        .certificate("exact", ca.certificate(&["a.example.com", "127.0.0.1"]))
        .https("exact", 443, "a.example.com", &["exact"])
        .route("r", &["exact"], [rule("/", "web")])
        .backend("web", [origin.address]);
    apply(&plane, only.build()).await;
    for name in ["127.0.0.1", "b.example.com"] {
        let refused = shown(address, &ca, name).await.expect_err("nobody serves it");
        assert!(refused.to_string().contains("UnrecognisedName"), "{name}: {refused}");
    }
    await_metric(&plane, "postern_tls_handshakes_failed_total 3").await;
}

#[tokio::test]
async fn invalid_certificate_affects_only_its_listener() {
    let (plane, address, ca, _origin, builder) = start().await;
    let mut broken = ca.certificate(&["a.example.com"]);
    broken.key = ca.certificate(&["b.example.com"]).key;
    let not_pem = Certificate { chain: "nonsense".into(), key: PrivateKey::new("nonsense") };
    for wrong in [broken, not_pem] {
        let applied = plane.apply(builder.clone().certificate("exact", wrong).build()).await;
        assert_eq!(applied.refused.keys().collect::<Vec<_>>(), [&ObjectKey::new("test", "exact")]);
        assert!(applied.failed.is_empty(), "{applied:?}");
        let refused = shown(address, &ca, "a.example.com").await.expect_err("its certificate does not load");
        assert!(refused.to_string().contains("UnrecognisedName"), "{refused}");
        assert!(shown(address, &ca, "c.example.com").await.is_ok());
    }
}

#[tokio::test]
async fn certificate_is_selected_by_server_name() {
    let ca = CertificateAuthority::new();
    let (one, two) = (ca.certificate(&["one.test"]), ca.certificate(&["two.test", "*.three.test"]));
    let builder = ConfigBuilder::new().certificate("one", one.clone()).certificate("two", two.clone()).https(
        "all",
        443,
        "",
        &["one", "two"],
    );
    let (_plane, applied) = serve(settings([443]), builder.build()).await;
    let address = applied.open[&443.into()];
    assert_eq!(shown(address, &ca, "one.test").await.expect("served"), der(&one));
    assert_eq!(shown(address, &ca, "two.test").await.expect("served"), der(&two));
    assert_eq!(shown(address, &ca, "x.three.test").await.expect("served"), der(&two));
    // The client rejects it, but it was presented the first one.
    let refused = shown(address, &ca, "four.test").await.expect_err("no certificate covers it");
    assert!(refused.to_string().contains("one.test"), "{refused}");
}

#[tokio::test]
async fn rotated_certificate_is_presented_and_open_connections_continue() {
    let (plane, address, ca, _origin, builder) = start().await;
    let stream = client::tls(address, &ca.client(&["http/1.1"]), "a.example.com").await.expect("served");
    let mut open = Http1::over(stream);
    assert_eq!(
        within("a response", open.get("a.example.com", "/exact")).await.expect("served").text(),
        "web /exact"
    );
    for _ in 0..3 {
        let new = ca.certificate(&["a.example.com"]);
        apply(&plane, builder.clone().certificate("exact", new.clone()).build()).await;
        assert_eq!(shown(address, &ca, "a.example.com").await.expect("served"), der(&new));
        let answer = within("a response", open.get("a.example.com", "/exact")).await.expect("still open");
        assert_eq!(answer.text(), "web /exact");
    }
}

#[tokio::test]
async fn tls_sessions_resume_across_configuration_changes() {
    let (plane, address, ca, _origin, builder) = start().await;
    for version in [&rustls::version::TLS12, &rustls::version::TLS13] {
        let config = ca.client_of(&[version], &["http/1.1"]);
        for (round, expected) in
            [HandshakeKind::Full, HandshakeKind::Resumed, HandshakeKind::Resumed].into_iter().enumerate()
        {
            let stream =
                within("a handshake", client::tls(address, &config, "a.example.com")).await.expect("served");
            assert_eq!(
                stream.get_ref().1.handshake_kind(),
                Some(expected),
                "{version:?}, connection {round}"
            );
            // The ticket for the next session arrives with the response.
            let answer = within("a response", Http1::over(stream).get("a.example.com", "/exact")).await;
            assert_eq!(answer.expect("served").text(), "web /exact");
            apply(&plane, builder.clone().certificate("exact", ca.certificate(&["a.example.com"])).build())
                .await;
        }
    }
}

#[tokio::test]
async fn host_of_another_listener_than_sni_is_misdirected() {
    let (plane, address, ca, _origin, builder) = start().await;
    let stream = client::tls(address, &ca.client(&["h2"]), "c.example.com").await.expect("served");
    let mut h2 = within("a handshake", Http2::over(stream)).await.expect("served");
    let stream = client::tls(address, &ca.client(&["http/1.1"]), "c.example.com").await.expect("served");
    let mut h1 = Http1::over(stream);
    let statuses = [
        ("c.example.com", "/wild", 200),
        ("d.example.com", "/wild", 200),
        ("d.example.com", "/exact", 404),
        ("a.example.com", "/exact", 421),
        ("other.test", "/any", 421),
    ];
    for (host, path, status) in statuses {
        let answer = within("a response", h2.get(&format!("https://{host}{path}"))).await.expect("served");
        assert_eq!(answer.status.as_u16(), status, "HTTP/2 {host}{path}");
    }
    for (host, path, status) in statuses {
        let answer = within("a response", h1.get(host, path)).await.expect("served");
        assert_eq!(answer.status.as_u16(), status, "HTTP/1.1 {host}{path}");
        if h1.closing {
            let stream =
                client::tls(address, &ca.client(&["http/1.1"]), "c.example.com").await.expect("served");
            h1 = Http1::over(stream);
        }
    }
    // A more specific listener takes over the server name of the open connections.
    let builder =
        builder.certificate("c", ca.certificate(&["c.example.com"])).https("c", 443, "c.example.com", &["c"]);
    apply(&plane, builder.route("on-c", &["c"], [rule("/c", "web")]).build()).await;
    for (host, path, status) in [("c.example.com", "/c", 200), ("d.example.com", "/wild", 421)] {
        let answer = within("a response", h2.get(&format!("https://{host}{path}"))).await.expect("served");
        assert_eq!(answer.status.as_u16(), status, "{host}{path}");
    }
}

#[tokio::test]
async fn port_switches_between_http_and_https_without_closing() {
    let ca = CertificateAuthority::new();
    let origin = Origin::http1("web").await;
    let base = ConfigBuilder::new()
        .certificate("exact", ca.certificate(&["a.example.com"]))
        .route("r", &["web"], [rule("/", "web")])
        .backend("web", [origin.address]);
    let (plain, secure) = (base.clone().http("web", 80), base.https("web", 80, "", &["exact"]));
    let (plane, applied) = serve(settings([80]), plain.build()).await;
    let address = applied.open[&80.into()];
    let mut before = Http1::connect(address).await.expect("open");
    assert_eq!(
        within("a response", before.get("a.example.com", "/")).await.expect("served").status,
        StatusCode::OK
    );

    assert_eq!(apply(&plane, secure.build()).await.open[&80.into()], address);
    assert!(shown(address, &ca, "a.example.com").await.is_ok());
    // Cleartext connections opened earlier must not reach the routes of an HTTPS listener.
    let answer = within("a response", before.get("a.example.com", "/")).await.expect("answered");
    assert_eq!(answer.status, StatusCode::MISDIRECTED_REQUEST);

    assert_eq!(apply(&plane, plain.build()).await.open[&80.into()], address);
    let mut again = Http1::connect(address).await.expect("open");
    assert_eq!(
        within("a response", again.get("a.example.com", "/")).await.expect("served").status,
        StatusCode::OK
    );
}
