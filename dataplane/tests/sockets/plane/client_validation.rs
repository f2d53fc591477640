//! Validation of clients by their certificates: in handshakes, of resumed sessions, and on open connections.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use postern_config::{Certificate, ClientValidation};
use postern_dataplane_support::{
    CertificateAuthority, ConfigBuilder, Http1, Http2, Origin, apply, client, rule, serve, settings, within,
};
use rustls::{ClientConfig, SupportedProtocolVersion};

const VERSIONS: [&SupportedProtocolVersion; 2] = [&rustls::version::TLS12, &rustls::version::TLS13];

/// A server certificate, authorities of clients, and a backend.
struct World {
    ca: CertificateAuthority,
    clients: CertificateAuthority,
    others: CertificateAuthority,
    origin: Origin,
}

impl World {
    async fn new() -> Self {
        let authority = CertificateAuthority::new;
        let origin = Origin::http1("web").await;
        Self { ca: authority(), clients: authority(), others: authority(), origin }
    }

    /// Returns a configuration without listeners.
    fn builder(&self, listeners: &[&str]) -> ConfigBuilder {
        ConfigBuilder::new()
            .certificate("server", self.ca.certificate(&["a.test", "b.test"]))
            .authority("clients", &[&self.clients])
            .authority("others", &[&self.others])
            .authority("none", &[])
            .route("r", listeners, [rule("/", "web")])
            .backend("web", [self.origin.address])
    }

    fn client(
        &self,
        version: &'static SupportedProtocolVersion,
        certificate: Option<&Certificate>,
    ) -> Arc<ClientConfig> {
        self.ca.client_with(&[version], &["http/1.1"], certificate)
    }
}

/// Sends a request on a new connection. Returns its status, and whether the session was resumed.
async fn ask(address: SocketAddr, config: &Arc<ClientConfig>) -> io::Result<(u16, bool)> {
    client::ask_once(address, config, "a.test", "/").await
}

#[tokio::test]
async fn client_certificate_is_required_of_a_trusted_authority() {
    let world = World::new().await;
    let builder = world.builder(&["web"]).mutual_https("web", 443, "", &["server"], &["none", "clients"]);
    let (plane, applied) = serve(settings([443]), builder.build()).await;
    let address = applied.open[&443.into()];
    let (right, wrong) = (world.clients.certificate(&["me"]), world.others.certificate(&["me"]));
    for version in VERSIONS {
        let served = ask(address, &world.client(version, Some(&right))).await;
        assert_eq!(served.expect("a trusted client"), (200, false), "{version:?}");
        for certificate in [None, Some(&wrong)] {
            let refused = ask(address, &world.client(version, certificate)).await;
            assert!(refused.is_err(), "{version:?}: {refused:?}");
        }
    }
    postern_dataplane_support::await_metric(&plane, "postern_tls_handshakes_failed_total 4\n").await;
}

#[tokio::test]
async fn insecure_fallback_asks_for_a_certificate_and_accepts_any_or_none() {
    let world = World::new().await;
    let validation = ClientValidation {
        authorities: vec!["clients".into()],
        insecure_fallback: true,
        ..Default::default()
    };
    let builder = world.builder(&["web"]).https("web", 443, "", &["server"]).validation("web", validation);
    let (_plane, applied) = serve(settings([443]), builder.build()).await;
    let (right, wrong) = (world.clients.certificate(&["me"]), world.others.certificate(&["me"]));
    let expired = world.clients.certificate_until(&["me"], SystemTime::now() - Duration::from_secs(60));
    for version in VERSIONS {
        for certificate in [None, Some(&right), Some(&wrong), Some(&expired)] {
            let served = ask(applied.open[&443.into()], &world.client(version, certificate)).await;
            assert_eq!(served.expect("any client"), (200, false), "{version:?}");
        }
    }
}

#[tokio::test]
async fn listener_without_a_usable_authority_refuses_every_handshake() {
    let world = World::new().await;
    let right = world.clients.certificate(&["me"]);
    for authorities in [&["none"][..], &["missing"], &[]] {
        for insecure_fallback in [false, true] {
            let authorities = authorities.iter().map(|name| (*name).into()).collect();
            let validation = ClientValidation { authorities, insecure_fallback, ..Default::default() };
            let builder = world
                .builder(&["web", "other"])
                .https("web", 443, "a.test", &["server"])
                .validation("web", validation)
                .https("other", 443, "b.test", &["server"]);
            let (_plane, applied) = serve(settings([443]), builder.build()).await;
            let config = world.client(&rustls::version::TLS13, Some(&right));
            assert!(ask(applied.open[&443.into()], &config).await.is_err());
            assert!(client::tls(applied.open[&443.into()], &config, "b.test").await.is_ok());
        }
    }
}

#[tokio::test]
async fn sessions_resume_only_under_the_same_client_validation() {
    let world = World::new().await;
    let right = world.clients.certificate(&["me"]);
    // All have the same server name and certificate.
    let builder = world
        .builder(&["open", "validated", "same", "others"])
        .https("open", 443, "", &["server"])
        .mutual_https("validated", 8443, "", &["server"], &["clients"])
        .mutual_https("same", 9443, "", &["server"], &["clients"])
        .mutual_https("others", 80, "", &["server"], &["others"]);
    let (_plane, applied) = serve(settings([443, 8443, 9443, 80]), builder.build()).await;
    let ask =
        async |port: u16, config: &Arc<ClientConfig>| ask(applied.open[&port.into()], config).await.ok();
    for version in VERSIONS {
        let client = || world.client(version, Some(&right));
        // A session of a listener without validation is worth nothing elsewhere.
        let anonymous = world.client(version, None);
        assert_eq!(ask(443, &anonymous).await, Some((200, false)), "{version:?}");
        assert_eq!(ask(8443, &anonymous).await, None, "{version:?}");
        let config = client();
        assert_eq!(ask(443, &config).await, Some((200, false)), "{version:?}");
        assert_eq!(ask(8443, &config).await, Some((200, false)), "{version:?}");
        let config = client();
        assert_eq!(ask(8443, &config).await, Some((200, false)), "{version:?}");
        assert_eq!(ask(9443, &config).await, Some((200, true)), "{version:?}");
        assert_eq!(ask(80, &config).await, None, "{version:?}");
    }
}

#[tokio::test]
async fn resumption_is_refused_once_the_authority_of_a_client_is_gone() {
    let world = World::new().await;
    let right = world.clients.certificate(&["me"]);
    let builder = world.builder(&["web"]).mutual_https("web", 443, "", &["server"], &["clients"]);
    let (plane, applied) = serve(settings([443]), builder.build()).await;
    let address = applied.open[&443.into()];
    for version in VERSIONS {
        let config = world.client(version, Some(&right));
        assert_eq!(ask(address, &config).await.expect("trusted"), (200, false), "{version:?}");
        // Changes of anything else keep the tickets valid.
        let rotated = builder.clone().certificate("server", world.ca.certificate(&["a.test"]));
        apply(&plane, rotated.build()).await;
        assert_eq!(ask(address, &config).await.expect("trusted"), (200, true), "{version:?}");
        apply(&plane, builder.clone().authority("clients", &[&world.others]).build()).await;
        assert!(ask(address, &config).await.is_err(), "{version:?}");
        apply(&plane, builder.build()).await;
    }
}

#[tokio::test]
async fn resumption_is_refused_once_the_certificate_of_a_client_has_expired() {
    let world = World::new().await;
    let builder = world.builder(&["web"]).mutual_https("web", 443, "", &["server"], &["clients"]);
    let (_plane, applied) = serve(settings([443]), builder.build()).await;
    let until = SystemTime::now() + Duration::from_secs(4);
    let certificate = world.clients.certificate_until(&["me"], until);
    let config = world.client(&rustls::version::TLS13, Some(&certificate));
    assert_eq!(ask(applied.open[&443.into()], &config).await.expect("trusted"), (200, false));
    tokio::time::sleep(Duration::from_secs(5)).await;
    assert!(ask(applied.open[&443.into()], &config).await.is_err());
}

#[tokio::test]
async fn host_of_a_listener_with_other_client_validation_is_misdirected() {
    let world = World::new().await;
    let right = world.clients.certificate(&["me"]);
    let builder = world
        .builder(&["open", "validated"])
        .https("open", 443, "a.test", &["server"])
        .mutual_https("validated", 443, "b.test", &["server"], &["clients"]);
    let (_plane, applied) = serve(settings([443]), builder.build()).await;
    for (name, other) in [("a.test", "b.test"), ("b.test", "a.test")] {
        for (host, status) in [(name, 200), (other, 421)] {
            let connect = async |protocol: &str| {
                let config = world.ca.client_with(rustls::DEFAULT_VERSIONS, &[protocol], Some(&right));
                let stream =
                    within("a handshake", client::tls(applied.open[&443.into()], &config, name)).await;
                stream.expect("a trusted client")
            };
            let mut http1 = Http1::over(connect("http/1.1").await);
            let answer = within("a response", http1.get(host, "/")).await.expect("answered");
            assert_eq!(answer.status, status, "HTTP/1.1 {name} {host}");
            let mut http2 = Http2::over(connect("h2").await).await.expect("open");
            let answer = within("a response", http2.get(&format!("https://{host}/"))).await;
            assert_eq!(answer.expect("answered").status, status, "HTTP/2 {name} {host}");
        }
    }
}

#[tokio::test]
async fn open_connection_is_misdirected_once_its_client_is_not_trusted() {
    let world = World::new().await;
    let right = world.clients.certificate(&["me"]);
    let open = world.builder(&["web"]).https("web", 443, "", &["server"]);
    let validated = world.builder(&["web"]).mutual_https("web", 443, "", &["server"], &["clients"]);
    let (plane, applied) = serve(settings([443]), validated.build()).await;
    let connect = async |certificate: Option<&Certificate>| {
        let config = world.client(&rustls::version::TLS13, certificate);
        let stream = within("a handshake", client::tls(applied.open[&443.into()], &config, "a.test")).await;
        Http1::over(stream.expect("a trusted client"))
    };
    let get = async |client: &mut Http1| {
        within("a response", client.get("a.test", "/")).await.expect("answered").status.as_u16()
    };
    let mut known = connect(Some(&right)).await;
    assert_eq!(get(&mut known).await, 200);
    apply(&plane, open.build()).await;
    let mut anonymous = connect(None).await;
    assert_eq!((get(&mut known).await, get(&mut anonymous).await), (200, 200));
    // An authority that is renewed keeps the clients of the old one for as long as it has both.
    let renewed = validated.clone().authority("clients", &[&world.others, &world.clients]);
    apply(&plane, renewed.build()).await;
    assert_eq!((get(&mut known).await, get(&mut anonymous).await), (200, 421));
    apply(&plane, validated.authority("clients", &[&world.others]).build()).await;
    assert_eq!(get(&mut known).await, 421);
}

#[tokio::test]
async fn certificate_that_was_not_verified_is_worth_nothing_once_one_is_required() {
    let world = World::new().await;
    let builder = world.builder(&["web"]).https("web", 443, "", &["server"]);
    let with = |authorities: &[&str], insecure_fallback| {
        let authorities = authorities.iter().map(|name| (*name).into()).collect();
        builder
            .clone()
            .validation("web", ClientValidation { authorities, insecure_fallback, ..Default::default() })
            .build()
    };
    for (authority, status) in [(&world.clients, 200), (&world.others, 421)] {
        let (plane, applied) = serve(settings([443]), with(&["clients"], true)).await;
        let config = world.client(&rustls::version::TLS13, Some(&authority.certificate(&["me"])));
        let stream = within("a handshake", client::tls(applied.open[&443.into()], &config, "a.test")).await;
        let mut connection = Http1::over(stream.expect("any client"));
        assert_eq!(within("a response", connection.get("a.test", "/")).await.expect("answered").status, 200);
        apply(&plane, with(&["clients", "others"], false)).await;
        let answer = within("a response", connection.get("a.test", "/")).await.expect("answered");
        assert_eq!(answer.status, status);
    }
}

#[tokio::test]
async fn open_connection_is_misdirected_while_a_validating_listener_has_no_certificate() {
    let world = World::new().await;
    let builder = world.builder(&["web"]);
    let open = builder.clone().https("web", 443, "", &["server"]);
    let (plane, applied) = serve(settings([443]), open.build()).await;
    let config = world.client(&rustls::version::TLS13, None);
    let stream = within("a handshake", client::tls(applied.open[&443.into()], &config, "a.test")).await;
    let mut connection = Http1::over(stream.expect("any client"));
    let validated = builder.mutual_https("web", 443, "", &["missing"], &["clients"]);
    for (config, status) in [(open, 200), (validated, 421)] {
        apply(&plane, config.build()).await;
        let answer = within("a response", connection.get("a.test", "/")).await.expect("answered");
        assert_eq!(answer.status, status);
    }
}
