//! TLS to endpoints whose certificates are pinned, or not verified at all.

use std::fmt::Write;
use std::sync::Arc;

use aws_lc_rs::digest::{SHA256, digest};
use postern_config::{AppProtocol, BackendTls, LeafCheck};
use postern_dataplane_support::builder::rule_to;
use postern_dataplane_support::tls_origin::{TlsOrigin, leaf, mutual_server, server};
use postern_dataplane_support::{CertificateAuthority, ConfigBuilder, Origin, apply};
use rcgen::{BasicConstraints, IsCa, date_time_ymd};
use rustls::{ServerConfig, SupportedProtocolVersion};

use super::revocation::presenting;
use crate::identity::certificates::{Ca, Credential, VALID, VERSIONS, key};
use crate::plane::backend_tls::{BOTH, get, routes, start, trust};

fn unverified() -> BackendTls {
    BackendTls { authorities: Vec::new(), verify: Some(LeafCheck::None), ..trust("nas.test") }
}

fn pinned(certificates: &[&[u8]]) -> BackendTls {
    let fingerprint = |der: &&[u8]| {
        let mut text = String::new();
        digest(&SHA256, der).as_ref().iter().for_each(|byte| _ = write!(text, "{byte:02x}"));
        text
    };
    BackendTls {
        verify: Some(LeafCheck::Pinned(certificates.iter().map(fingerprint).collect())),
        ..unverified()
    }
}

async fn origin(credential: &Credential, version: &'static SupportedProtocolVersion) -> TlsOrigin {
    let config = ServerConfig::builder_with_protocol_versions(&[version]).with_no_client_auth();
    TlsOrigin::start("web", Arc::new(config.with_cert_resolver(Arc::new(presenting(credential))))).await
}

/// Returns the statuses of backends that share an endpoint, and so would share connections and sessions if they could.
async fn statuses<const N: usize>(origin: &TlsOrigin, settings: [BackendTls; N]) -> Vec<u16> {
    let names: Vec<_> = (0..N).map(|index| format!("s{index}")).collect();
    let mut builder = routes(&CertificateAuthority::new(), &Vec::from_iter(names.iter().map(String::as_str)));
    for (name, tls) in names.iter().zip(settings) {
        builder = builder.tls_backend(name, [origin.address], tls);
    }
    let (_plane, mut client) = start(&builder).await;
    let mut statuses = Vec::new();
    for name in names {
        statuses.push(get(&mut client, &format!("/{name}")).await.status.as_u16());
    }
    statuses
}

#[tokio::test]
async fn certificates_of_appliances_are_accepted_unverified_or_by_their_own_pin() {
    let ca = Ca::root("vendor");
    let marked = ca.issue_with(|params| params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained));
    let expired = ca.issue_with(|params| params.not_after = date_time_ymd(2001, 1, 1));
    let expired_version1 = ca.issue_version1(["000101000000Z", "010101000000Z"]);
    let other = ca.issue();
    for credential in [ca.issue(), marked, expired, ca.issue_version1(VALID), expired_version1] {
        let credential = credential.with(&ca);
        for version in VERSIONS {
            let origin = origin(&credential, version).await;
            let settings = [
                unverified(),
                pinned(&[&other.chain[0], &credential.chain[0]]),
                pinned(&[&other.chain[0]]),
                // Anybody can send the certificate of the issuer along.
                pinned(&[&credential.chain[1]]),
                pinned(&[]),
                trust("nas.test"),
            ];
            assert_eq!(statuses(&origin, settings).await, [200, 200, 502, 502, 502, 502], "{version:?}");
            let handshakes = origin.handshakes();
            assert_eq!(handshakes.len(), 2);
            assert!(
                handshakes.iter().all(|it| !it.is_resumed && it.server_name.as_deref() == Some("nas.test"))
            );
        }
    }
}

#[tokio::test]
async fn pinned_certificate_without_its_key_is_refused() {
    let ca = Ca::root("vendor");
    for credential in [ca.issue(), ca.issue_version1(VALID)] {
        let copied = Credential { key: key(), ..credential };
        for version in VERSIONS {
            assert_eq!(statuses(&origin(&copied, version).await, [pinned(&[&copied.chain[0]])]).await, [502]);
        }
    }
}

#[tokio::test]
async fn changed_verification_holds_for_the_next_request() {
    let ca = CertificateAuthority::new();
    let certificate = ca.certificate(&["other.test"]);
    let origin = TlsOrigin::start("web", server(&certificate, BOTH)).await;
    for protocol in [AppProtocol::Http1, AppProtocol::H2c] {
        let with = |tls| {
            let builder =
                ConfigBuilder::new().http("web", 80).route("r", &["web"], [rule_to("/", "web", protocol)]);
            builder.tls_backend("web", [origin.address], tls)
        };
        let (plane, mut client) = start(&with(unverified())).await;
        let (right, wrong) = (pinned(&[&leaf(&certificate)]), pinned(&[b"other"]));
        for (tls, status) in [(unverified(), 200), (wrong.clone(), 502), (right, 200), (wrong, 502)] {
            apply(&plane, with(tls).build()).await;
            assert_eq!(get(&mut client, "/").await.status, status, "{protocol:?}");
        }
    }
}

#[tokio::test]
async fn unverified_backend_gets_the_client_certificate_and_never_cleartext() {
    let (ca, clients) = (CertificateAuthority::new(), CertificateAuthority::new());
    let origin = TlsOrigin::start("web", mutual_server(&ca.certificate(&["other.test"]), &clients)).await;
    let (own, cleartext) = (clients.certificate(&["gateway.test"]), Origin::http1("plain").await);
    let tls = BackendTls { client_certificate: Some("test/own".parse().expect("a key")), ..unverified() };
    let builder = routes(&ca, &["mutual", "plain"])
        .certificate("own", own.clone())
        .tls_backend("mutual", [origin.address], tls)
        .tls_backend("plain", [cleartext.address], unverified());
    let (_plane, mut client) = start(&builder).await;
    assert_eq!(get(&mut client, "/mutual").await.text(), "web /mutual");
    assert_eq!(origin.handshakes().pop().expect("a handshake").client_certificate, Some(leaf(&own)));
    assert_eq!(get(&mut client, "/plain").await.status, 502);
}
