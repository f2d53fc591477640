//! The groups that backends are offered for the key exchange.

use std::sync::Arc;

use postern_config::KeyExchangeGroup::{self, P384, X25519, X25519MlKem768};
use postern_config::{AppProtocol, BackendTls};
use postern_dataplane_support::builder::rule_to;
use postern_dataplane_support::tls::key_and_chain;
use postern_dataplane_support::tls_origin::{TlsOrigin, server};
use postern_dataplane_support::{CertificateAuthority, ConfigBuilder, apply};
use rustls::{NamedGroup, ServerConfig};

use crate::plane::backend_tls::{BOTH, get, routes, start, trust};

fn offering(groups: &[KeyExchangeGroup]) -> BackendTls {
    BackendTls { groups: groups.into(), ..trust("a.test") }
}

/// Returns an origin that also has X25519MLKEM768.
async fn modern_origin(ca: &CertificateAuthority) -> TlsOrigin {
    let (key, chain) = key_and_chain(&ca.certificate(&["a.test"]));
    let config = ServerConfig::builder().with_no_client_auth().with_single_cert(chain, key);
    let mut config = config.expect("a certificate");
    config.alpn_protocols = BOTH.iter().map(|name| name.as_bytes().into()).collect();
    TlsOrigin::start("web", Arc::new(config)).await
}

#[tokio::test]
async fn backends_get_the_hybrid_group_on_request_and_share_no_connection_or_session() {
    let ca = CertificateAuthority::new();
    for protocol in [AppProtocol::Http1, AppProtocol::H2c] {
        let origin = modern_origin(&ca).await;
        let builder = |of_b: &[KeyExchangeGroup]| {
            ConfigBuilder::new()
                .http("web", 80)
                .authority("ca", &[&ca])
                .route("r", &["web"], ["a", "b"].map(|name| rule_to(&format!("/{name}"), name, protocol)))
                .tls_backend("a", [origin.address], offering(&[]))
                .tls_backend("b", [origin.address], offering(of_b))
        };
        let (plane, mut client) = start(&builder(&[X25519MlKem768, X25519])).await;
        for path in ["/a", "/b", "/a", "/b"] {
            assert_eq!(get(&mut client, path).await.status, 200);
        }
        apply(&plane, builder(&[P384, X25519MlKem768]).build()).await;
        assert_eq!(get(&mut client, "/b").await.status, 200);
        let handshakes = Vec::from_iter(origin.handshakes().iter().map(|it| (it.group, it.is_resumed)));
        let expected = [NamedGroup::X25519, NamedGroup::X25519MLKEM768, NamedGroup::secp384r1];
        assert_eq!(handshakes, expected.map(|group| (Some(group), false)), "{protocol:?}");
    }
}

#[tokio::test]
async fn backend_without_the_hybrid_group_needs_another_in_the_list() {
    let ca = CertificateAuthority::new();
    let origin = TlsOrigin::start("web", server(&ca.certificate(&["a.test"]), BOTH)).await;
    for (groups, status) in [(&[X25519MlKem768, X25519][..], 200), (&[X25519MlKem768], 502)] {
        let builder = routes(&ca, &["web"]).tls_backend("web", [origin.address], offering(groups));
        let (_plane, mut client) = start(&builder).await;
        assert_eq!(get(&mut client, "/web").await.status, status, "{groups:?}");
    }
}
