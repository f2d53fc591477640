//! TLS to endpoints: which connections and sessions are used again, and when settings or certificates change.

use std::time::{Duration, Instant};

use postern_config::{AppProtocol, BackendTls, SubjectAltName};
use postern_dataplane_support::builder::rule_to;
use postern_dataplane_support::tls_origin::{TlsOrigin, leaf, mutual_server, server};
use postern_dataplane_support::{
    CertificateAuthority, ConfigBuilder, Http1, apply, await_metric, serve, settings,
};

use super::backend_tls::{BOTH, dns, get, routes, start, trust, uri};

#[tokio::test]
async fn renewed_client_certificate_is_presented_at_once() {
    let (ca, clients) = (CertificateAuthority::new(), CertificateAuthority::new());
    let origin = TlsOrigin::start("web", mutual_server(&ca.certificate(&["a.test"]), &clients)).await;
    let tls = BackendTls { client_certificate: Some("test/own".parse().expect("a key")), ..trust("a.test") };
    let of = |protocol| {
        ConfigBuilder::new()
            .http("web", 80)
            .authority("ca", &[&ca])
            .route("r", &["web"], [rule_to("/", "web", protocol)])
            .tls_backend("web", [origin.address], tls.clone())
    };
    for protocol in [AppProtocol::Http1, AppProtocol::H2c] {
        let own: Vec<_> = (0..3).map(|_| clients.certificate(&["gateway.test"])).collect();
        let (plane, mut client) = start(&of(protocol).certificate("own", own[0].clone())).await;
        for certificate in &own {
            apply(&plane, of(protocol).certificate("own", certificate.clone()).build()).await;
            assert_eq!(get(&mut client, "/").await.text(), "web /", "{protocol:?}");
            let presented = origin.handshakes().pop().expect("a handshake").client_certificate;
            assert_eq!(presented, Some(leaf(certificate)), "{protocol:?}");
        }
        apply(&plane, of(protocol).certificate("own", ca.certificate(&["gateway.test"])).build()).await;
        assert_eq!(get(&mut client, "/").await.status, 502, "{protocol:?}");
    }
}

/// All Services have the same endpoint. What one may use must not serve another.
#[tokio::test]
async fn backend_connections_are_not_shared_between_tls_settings() {
    let (ca, other) = (CertificateAuthority::new(), CertificateAuthority::new());
    let origin = TlsOrigin::start("web", server(&ca.certificate_for(&["a.test"], &["urn:a"]), BOTH)).await;
    let names = |names: Vec<SubjectAltName>| BackendTls { subject_alt_names: names, ..trust("a.test") };
    let own = BackendTls { client_certificate: Some("test/own".parse().expect("a key")), ..trust("a.test") };
    let of_other = BackendTls { authorities: vec!["other".into()], ..trust("a.test") };
    for protocol in [AppProtocol::Http1, AppProtocol::H2c] {
        let services = ["plain", "ca", "sni", "san", "uri", "client", "first"];
        let rules = services.map(|name| rule_to(&format!("/{name}"), name, protocol));
        let builder = ConfigBuilder::new()
            .http("web", 80)
            .authority("ca", &[&ca])
            .authority("other", &[&other])
            .certificate("own", ca.certificate(&["gateway.test"]))
            .route("r", &["web"], rules)
            .backend("plain", [origin.address])
            .tls_backend("first", [origin.address], trust("a.test"))
            .tls_backend("ca", [origin.address], of_other.clone())
            .tls_backend("sni", [origin.address], trust("b.test"))
            .tls_backend("san", [origin.address], names(vec![dns("b.test")]))
            .tls_backend("uri", [origin.address], names(vec![uri("urn:a")]))
            .tls_backend("client", [origin.address], own.clone());
        let before = origin.handshakes().len();
        let (_plane, mut client) = start(&builder).await;
        for _ in 0..2 {
            for (path, status) in
                [("/first", 200), ("/ca", 502), ("/sni", 502), ("/san", 502), ("/uri", 200), ("/client", 200)]
            {
                assert_eq!(get(&mut client, path).await.status, status, "{path} {protocol:?}");
            }
            assert_ne!(get(&mut client, "/plain").await.status, 200, "{protocol:?}");
        }
        // One connection for each of the three that work. They are kept, and used the second time.
        let handshakes = origin.handshakes().split_off(before);
        assert_eq!(handshakes.len(), 3, "{protocol:?}: {handshakes:?}");
        assert!(handshakes.iter().all(|handshake| !handshake.is_resumed), "{handshakes:?}");
    }
}

#[tokio::test]
async fn backend_tls_sessions_resume_until_the_settings_change() {
    let ca = CertificateAuthority::new();
    let origin = TlsOrigin::start("web", server(&ca.certificate(&["a.test"]), BOTH)).await;
    let with = routes(&ca, &["web"]).tls_backend("web", [origin.address], trust("a.test"));
    let without = routes(&ca, &["web"]).tls_backend("web", [], trust("a.test"));
    let (plane, mut client) = start(&with).await;
    let mut expected = Vec::new();
    for is_resumed in [false, true, true] {
        assert_eq!(get(&mut client, "/web").await.status, 200);
        expected.push(is_resumed);
        // Closes the idle connection.
        apply(&plane, without.build()).await;
        await_metric(&plane, "http_client_open_connections 0\n").await;
        apply(&plane, with.build()).await;
    }
    let renewed = with.authority("ca", &[&ca, &CertificateAuthority::new()]);
    apply(&plane, renewed.build()).await;
    assert_eq!(get(&mut client, "/web").await.status, 200);
    expected.push(false);
    let resumed: Vec<_> = origin.handshakes().iter().map(|handshake| handshake.is_resumed).collect();
    assert_eq!(resumed, expected);
}

#[tokio::test]
async fn renewed_authority_holds_for_new_connections_and_loses_no_request() {
    let (old, new) = (CertificateAuthority::new(), CertificateAuthority::new());
    let origin = TlsOrigin::start("web", server(&old.certificate(&["a.test"]), BOTH)).await;
    let trusting = |authorities: &[&CertificateAuthority]| {
        routes(&old, &["web"])
            .tls_backend("web", [origin.address], trust("a.test"))
            .authority("ca", authorities)
            .build()
    };
    // On a fast machine, clients would reach the limit of requests on one connection.
    let mut settings = settings([80]);
    settings.limits.requests = u32::MAX;
    let (plane, applied) = serve(settings, trusting(&[&old])).await;
    let clients = (0..4).map(|_| {
        let address = applied.open[&80.into()];
        tokio::spawn(async move {
            let mut client = Http1::connect(address).await.expect("open");
            let until = Instant::now() + Duration::from_millis(1500);
            let mut count = 0;
            while Instant::now() < until {
                assert_eq!(get(&mut client, "/web").await.text(), "web /web");
                count += 1;
            }
            count
        })
    });
    let clients: Vec<_> = clients.collect();
    let pause = || tokio::time::sleep(Duration::from_millis(300));
    pause().await;
    apply(&plane, trusting(&[&old, &new])).await;
    pause().await;
    origin.set(server(&new.certificate(&["a.test"]), BOTH));
    apply(&plane, trusting(&[&new])).await;
    for client in clients {
        assert!(client.await.expect("no request is lost") > 0);
    }
    // The endpoint goes back to a certificate of the old authority, which is not trusted anymore.
    origin.set(server(&old.certificate(&["a.test"]), BOTH));
    let third = CertificateAuthority::new();
    apply(&plane, trusting(&[&new, &third])).await;
    let mut client = Http1::connect(applied.open[&80.into()]).await.expect("open");
    assert_eq!(get(&mut client, "/web").await.status, 502, "the kept connections were of other settings");
}
