//! Certificates, listeners' options and session tickets in handshakes of QUIC.

use std::sync::Arc;

use postern_config::{CipherSuite, ClientValidation, Protocol};
use postern_dataplane_support::{Http3, await_metric, within};
use rustls::ClientConfig;
use rustls::crypto::aws_lc_rs::{cipher_suite, default_provider};

use super::{World, status, with_http3};

#[tokio::test]
async fn host_that_validates_clients_or_passes_tls_through_is_never_reached() {
    let mut world = World::new().await;
    let validating = |insecure_fallback| {
        let validation =
            ClientValidation { authorities: vec!["clients".into()], insecure_fallback, ..Default::default() };
        world.builder.clone().validation("b", validation)
    };
    let passing = world.builder.clone().layer4("b", 443, "b.test", Protocol::TlsPassthrough);
    let edits = [(validating(false), true), (validating(true), true), (passing, false)];
    let (a, b) = (world.connect("a.test").await.expect("a"), world.connect("b.test").await.expect("b"));
    assert_eq!(status(&b, "b.test").await, 200);
    for (edit, is_https) in edits {
        world.apply(with_http3(&edit)).await;
        assert!(world.connect("b.test").await.is_err());
        assert_eq!(
            [status(&a, "a.test").await, status(&a, "b.test").await, status(&b, "b.test").await],
            [200, 421, 421]
        );
        assert!(world.alt_svc("a.test").await.is_some());
        assert!(!is_https || world.alt_svc("b.test").await.is_none());
    }
    assert!(world.connect("c.test").await.is_err());
    await_metric(&world.plane, "reason=\"unknown_server_name\"").await;
}

#[tokio::test]
async fn renewal_keeps_connections_and_sessions() {
    let mut world = World::new().await;
    let returning = world.ca.client(&[]);
    let before = Http3::connect(world.address(), &returning, "a.test").await.expect("a handshake");
    assert_eq!(status(&before, "a.test").await, 200);
    let renewed = world.builder.clone().certificate("server", world.ca.certificate(&["a.test"]));
    world.apply(with_http3(&renewed)).await;
    assert_eq!(status(&before, "a.test").await, 200);
    assert_ne!(world.connect("a.test").await.expect("a handshake").leaf(), before.leaf());
    let resumed = Http3::connect(world.address(), &returning, "a.test").await.expect("a handshake");
    assert_eq!((resumed.leaf(), status(&resumed, "a.test").await), (before.leaf(), 200));
}

#[tokio::test]
async fn each_listener_has_its_own_cipher_suites() {
    let mut world = World::new().await;
    let mut provider = default_provider();
    provider.cipher_suites = vec![cipher_suite::TLS13_AES_128_GCM_SHA256];
    let only_aes = ClientConfig::builder_with_provider(provider.into()).with_safe_default_protocol_versions();
    let only_aes = only_aes.expect("TLS 1.3").with_root_certificates(world.ca.roots()).with_no_client_auth();
    let address = world.address();
    let connect = async |name: &str| within("a handshake", Http3::connect(address, &only_aes, name)).await;
    let before = connect("b.test").await.expect("a handshake");
    assert_eq!(status(&before, "b.test").await, 200);

    let mut config = with_http3(&world.builder);
    let listener = Arc::make_mut(&mut config).listeners.get_mut("b").expect("a listener");
    Arc::make_mut(listener).tls.cipher_suites = vec![CipherSuite::ChaCha20];
    world.apply(config).await;
    assert_eq!(status(&before, "b.test").await, 421);
    assert!(connect("b.test").await.is_err() && connect("a.test").await.is_ok());
    assert_eq!(status(&world.connect("b.test").await.expect("a handshake"), "b.test").await, 200);
}
