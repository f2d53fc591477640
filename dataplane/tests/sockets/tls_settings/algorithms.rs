//! The versions, cipher suites and groups of listeners: in handshakes, for resumed sessions, and on open connections.

use std::net::SocketAddr;
use std::sync::Arc;

use postern_config::{
    CipherSuite, Config, KeyExchangeGroup, Listener, ObjectKey, Protocol, TlsParameters, TlsVersion,
};
use postern_dataplane_support::client::{self, ask_once};
use postern_dataplane_support::{
    CertificateAuthority, ConfigBuilder, Http1, Http2, Origin, apply, await_metric, rule, serve, settings,
    within,
};
use rustls::CipherSuite as Id;
use rustls::crypto::aws_lc_rs::default_provider;
use rustls::version::{TLS12, TLS13};
use rustls::{ClientConfig, NamedGroup};

struct World {
    ca: CertificateAuthority,
    origin: Origin,
}

impl World {
    async fn new() -> Self {
        Self { ca: CertificateAuthority::new(), origin: Origin::http1("web").await }
    }

    /// Returns listeners with the same ECDSA certificate, each by its port, hostname and parameters.
    fn builder(&self, listeners: &[(u16, &str, TlsParameters)]) -> ConfigBuilder {
        let names: Vec<_> = listeners.iter().map(|(port, host, _)| format!("{host}-{port}")).collect();
        let mut builder = ConfigBuilder::new()
            .certificate("server", self.ca.certificate(&["a.test", "b.test"]))
            .route("r", &Vec::from_iter(names.iter().map(String::as_str)), [rule("/", "web")])
            .backend("web", [self.origin.address]);
        for (name, (port, host, tls)) in names.iter().zip(listeners) {
            let certificates = vec![ObjectKey::new("test", "server")];
            let protocol = Protocol::Https { certificates, client_validation: None };
            let listener = Listener::new(*port, protocol, Some(host.parse().expect("a hostname")));
            builder = builder.listener(name, Listener { tls: tls.clone(), ..listener });
        }
        builder
    }

    /// Returns a client that offers a single group.
    fn client_of_group(
        &self,
        version: &'static rustls::SupportedProtocolVersion,
        group: NamedGroup,
    ) -> Arc<ClientConfig> {
        let mut provider = default_provider();
        provider.kx_groups.retain(|it| it.name() == group);
        let config = ClientConfig::builder_with_provider(provider.into()).with_protocol_versions(&[version]);
        Arc::new(config.expect("a version").with_root_certificates(self.ca.roots()).with_no_client_auth())
    }
}

fn tls13() -> TlsParameters {
    TlsParameters { min_version: Some(TlsVersion::Tls13), ..TlsParameters::default() }
}

fn suites(suites: &[CipherSuite]) -> TlsParameters {
    TlsParameters { cipher_suites: suites.into(), ..TlsParameters::default() }
}

fn groups(groups: &[KeyExchangeGroup]) -> TlsParameters {
    TlsParameters { groups: groups.into(), ..TlsParameters::default() }
}

async fn connect(address: SocketAddr, config: &Arc<ClientConfig>) -> Http1 {
    Http1::over(within("a handshake", client::tls(address, config, "a.test")).await.expect("accepted"))
}

async fn status(connection: &mut Http1) -> u16 {
    within("a response", connection.get("a.test", "/")).await.expect("answered").status.as_u16()
}

#[tokio::test]
async fn minimum_version_holds_for_one_listener_of_a_port_and_for_coalesced_requests() {
    let world = World::new().await;
    let builder = world.builder(&[(443, "a.test", tls13()), (443, "b.test", TlsParameters::default())]);
    let (plane, applied) = serve(settings([443]), builder.build()).await;
    let address = applied.open[&443.into()];
    for (version, host, is_served) in
        [(&TLS13, "a.test", true), (&TLS12, "a.test", false), (&TLS12, "b.test", true)]
    {
        let answer = ask_once(address, &world.ca.client_of(&[version], &[]), host, "/").await;
        assert_eq!(answer.ok(), is_served.then_some((200, false)), "{version:?} {host}");
    }
    await_metric(&plane, "postern_tls_handshake_errors_total{reason=\"version\"} 1").await;
    let old = world.ca.client_of(&[&TLS12], &["h2"]);
    let stream = within("a handshake", client::tls(address, &old, "b.test")).await.expect("accepted");
    let mut http2 = Http2::over(stream).await.expect("open");
    for (uri, status) in [("https://b.test/", 200), ("https://a.test/", 421)] {
        assert_eq!(within("a response", http2.get(uri)).await.expect("answered").status, status);
    }
}

#[tokio::test]
async fn cipher_suites_are_chosen_in_the_order_of_the_listener() {
    use CipherSuite::*;
    let world = World::new().await;
    let (plane, applied) = serve(settings([443]), world.builder(&[(443, "a.test", tls13())]).build()).await;
    for (listed, expected) in [
        (
            &[ChaCha20, Aes128, RsaAes128, EcdsaAes256, EcdsaAes128][..],
            [Some(Id::TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384), Some(Id::TLS13_CHACHA20_POLY1305_SHA256)],
        ),
        (&[Aes256], [None, Some(Id::TLS13_AES_256_GCM_SHA384)]),
        (&[Aes128, RsaAes256, RsaChaCha20], [None, Some(Id::TLS13_AES_128_GCM_SHA256)]),
        (&[EcdsaChaCha20], [Some(Id::TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256), None]),
    ] {
        apply(&plane, world.builder(&[(443, "a.test", suites(listed))]).build()).await;
        for (version, expected) in [&TLS12, &TLS13].into_iter().zip(expected) {
            let config = world.ca.client_of(&[version], &[]);
            let stream =
                within("a handshake", client::tls(applied.open[&443.into()], &config, "a.test")).await;
            let chosen = stream.as_ref().ok().and_then(|it| it.get_ref().1.negotiated_cipher_suite());
            assert_eq!(chosen.map(|it| it.suite()), expected, "{listed:?} {version:?}");
            if let Ok(stream) = stream {
                assert_eq!(status(&mut Http1::over(stream)).await, 200);
            }
        }
    }
}

#[tokio::test]
async fn only_listed_groups_exchange_keys() {
    let world = World::new().await;
    let builder = world.builder(&[(443, "a.test", groups(&[KeyExchangeGroup::P384]))]);
    let (_plane, applied) = serve(settings([443]), builder.build()).await;
    let address = applied.open[&443.into()];
    for version in [&TLS12, &TLS13] {
        for group in [NamedGroup::X25519, NamedGroup::secp256r1, NamedGroup::secp384r1] {
            let answer = ask_once(address, &world.client_of_group(version, group), "a.test", "/").await;
            assert_eq!(
                answer.ok(),
                (group == NamedGroup::secp384r1).then_some((200, false)),
                "{version:?} {group:?}"
            );
        }
        // This client guesses X25519 first.
        let config = world.ca.client_of(&[version], &[]);
        let stream = within("a handshake", client::tls(address, &config, "a.test")).await.expect("accepted");
        let group = stream.get_ref().1.negotiated_key_exchange_group();
        assert_eq!(group.map(|it| it.name()), Some(NamedGroup::secp384r1));
    }
}

#[tokio::test]
async fn post_quantum_key_exchange_is_used_until_a_listener_lists_only_other_groups() {
    let world = World::new().await;
    let with = |parameters| world.builder(&[(443, "a.test", parameters)]).build();
    let (plane, applied) = serve(settings([443]), with(TlsParameters::default())).await;
    let address = applied.open[&443.into()];
    let browser =
        ClientConfig::builder_with_provider(default_provider().into()).with_safe_default_protocol_versions();
    let browser =
        Arc::new(browser.expect("versions").with_root_certificates(world.ca.roots()).with_no_client_auth());
    let negotiated = async || {
        let stream = within("a handshake", client::tls(address, &browser, "a.test")).await.expect("accepted");
        let group = stream.get_ref().1.negotiated_key_exchange_group().map(|it| it.name());
        (group, Http1::over(stream))
    };
    let (group, mut open) = negotiated().await;
    assert_eq!((group, status(&mut open).await), (Some(NamedGroup::X25519MLKEM768), 200));
    for version in [&TLS12, &TLS13] {
        let answer = ask_once(address, &world.ca.client_of(&[version], &[]), "a.test", "/").await;
        assert_eq!(answer.ok(), Some((200, false)), "{version:?}");
    }

    apply(&plane, with(tls13())).await;
    assert_eq!((negotiated().await.0, status(&mut open).await), (Some(NamedGroup::X25519MLKEM768), 200));

    let hybrid = KeyExchangeGroup::X25519MlKem768;
    let mut apart = Config::clone(&with(groups(&[KeyExchangeGroup::X25519])));
    apart.listener_groups.insert("a.test-443".into(), Arc::new(vec![hybrid]));
    for config in [with(groups(&[hybrid])), with(groups(&[KeyExchangeGroup::P256, hybrid])), Arc::new(apart)]
    {
        apply(&plane, config).await;
        assert_eq!((negotiated().await.0, status(&mut open).await), (Some(NamedGroup::X25519MLKEM768), 200));
    }

    apply(&plane, with(groups(&[KeyExchangeGroup::X25519]))).await;
    assert_eq!((negotiated().await.0, status(&mut open).await), (Some(NamedGroup::X25519), 421));
}

#[tokio::test]
async fn listener_with_only_the_hybrid_group_refuses_all_others() {
    let world = World::new().await;
    let builder = world.builder(&[(443, "a.test", groups(&[KeyExchangeGroup::X25519MlKem768]))]);
    let (_plane, applied) = serve(settings([443]), builder.build()).await;
    for (client, is_served) in [
        (world.client_of_group(&TLS13, NamedGroup::X25519MLKEM768), true),
        (world.ca.client_of(&[&TLS13], &[]), false),
        (world.ca.client_of(&[&TLS12], &[]), false),
    ] {
        assert_eq!(ask_once(applied.open[&443.into()], &client, "a.test", "/").await.is_ok(), is_served);
    }
}

#[tokio::test]
async fn sessions_resume_only_under_the_same_algorithms() {
    let world = World::new().await;
    let strict = || groups(&[KeyExchangeGroup::P384]);
    let listeners =
        [(443, "a.test", TlsParameters::default()), (8443, "a.test", strict()), (9443, "a.test", strict())];
    let (_plane, applied) = serve(settings([443, 8443, 9443]), world.builder(&listeners).build()).await;
    for version in [&TLS12, &TLS13] {
        let config = world.ca.client_of(&[version], &[]);
        for (port, is_resumed) in [(443u16, false), (443, true), (8443, false), (8443, true), (9443, true)] {
            let answer = ask_once(applied.open[&port.into()], &config, "a.test", "/").await;
            assert_eq!(answer.expect("accepted"), (200, is_resumed), "{version:?} {port}");
        }
    }
}

#[tokio::test]
async fn open_connection_is_misdirected_once_its_algorithms_are_not_allowed() {
    let world = World::new().await;
    let with = |parameters| world.builder(&[(443, "a.test", parameters)]).build();
    let (plane, applied) = serve(settings([443]), with(TlsParameters::default())).await;
    let address = applied.open[&443.into()];
    let classical = [KeyExchangeGroup::X25519, KeyExchangeGroup::P256, KeyExchangeGroup::P384];
    // The connections are of TLS 1.2, of TLS 1.2 with a resumed session, and of TLS 1.3. All use X25519 and AES-128.
    for (parameters, expected) in [
        (tls13(), [421, 421, 200]),
        (suites(&[CipherSuite::Aes256, CipherSuite::EcdsaAes128]), [200, 200, 421]),
        (groups(&[KeyExchangeGroup::P256]), [421, 421, 421]),
        (groups(&[KeyExchangeGroup::X25519]), [200, 421, 200]),
        (groups(&classical), [200, 200, 200]),
    ] {
        apply(&plane, with(TlsParameters::default())).await;
        let [old, new] = [&TLS12, &TLS13].map(|version| world.ca.client_of(&[version], &[]));
        let mut connections = Vec::new();
        for config in [&old, &old, &new] {
            let mut connection = connect(address, config).await;
            assert_eq!(status(&mut connection).await, 200);
            connections.push(connection);
        }
        apply(&plane, with(parameters.clone())).await;
        for (connection, expected) in connections.iter_mut().zip(expected) {
            assert_eq!(status(connection).await, expected, "{parameters:?}");
        }
    }
}
