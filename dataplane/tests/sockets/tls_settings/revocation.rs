//! Revocation lists for the certificates of clients.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use futures::{SinkExt as _, StreamExt as _};
use postern_config::{AppProtocol, Authority, ClientValidation, Config, TicketKeys};
use postern_dataplane::Plane;
use postern_dataplane_support::builder::rule_to;
use postern_dataplane_support::client::{self, ask_once};
use postern_dataplane_support::{
    CertificateAuthority, ConfigBuilder, Http1, Http2, Origin, apply, await_metric, rule, serve, settings,
    within,
};
use rcgen::{
    BasicConstraints, CertificateRevocationListParams, CrlDistributionPoint, CrlIssuingDistributionPoint,
    CrlScope, IsCa, KeyIdMethod, RevokedCertParams, SerialNumber, date_time_ymd,
};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{ClientConfig, SupportedProtocolVersion};
use x509_parser::prelude::{FromDer, X509Certificate};

use super::shared_tickets::key;
use crate::identity::certificates::{Ca, Credential, VALID, VERSIONS};

struct World {
    server: CertificateAuthority,
    builder: ConfigBuilder,
    plane: Plane,
    address: SocketAddr,
    _origins: [Origin; 2],
}

impl World {
    async fn new() -> Self {
        let (server, origin) = (CertificateAuthority::new(), Origin::http1("web").await);
        let echo = Origin::h2c("echo").await;
        let builder = ConfigBuilder::new()
            .certificate("server", server.certificate(&["a.test", "b.test"]))
            .https("checked", 443, "a.test", &["server"])
            .mutual_https("unchecked", 443, "b.test", &["server"], &["ca"])
            .route(
                "r",
                &["checked", "unchecked"],
                [rule("/", "web"), rule_to("/echo", "echo", AppProtocol::H2c)],
            )
            .backend("echo", [echo.address])
            .backend("web", [origin.address]);
        let (plane, applied) = serve(settings([443]), builder.build()).await;
        Self { server, builder, plane, address: applied.open[&443.into()], _origins: [origin, echo] }
    }

    /// Has both listeners trust these CAs, and `a.test` check these lists.
    async fn trust(&self, cas: &[&Ca], lists: &str) {
        let validation = ClientValidation {
            authorities: vec!["ca".into()],
            insecure_fallback: false,
            allows_none: false,
            revocation_lists: vec!["lists".into()],
            verify_depth: None,
        };
        let mut config = Config::clone(&self.builder.clone().validation("checked", validation).build());
        let certificates = cas.iter().map(|ca| ca.issuer.pem()).collect();
        config.authorities.insert("ca".into(), Arc::new(Authority { certificates, ..Authority::default() }));
        let lists = Authority { revocation_lists: lists.into(), ..Authority::default() };
        config.authorities.insert("lists".into(), Arc::new(lists));
        apply(&self.plane, Arc::new(config)).await;
    }

    fn client(
        &self,
        credential: &Credential,
        version: &'static SupportedProtocolVersion,
    ) -> Arc<ClientConfig> {
        let config = ClientConfig::builder_with_protocol_versions(&[version])
            .with_root_certificates(self.server.roots());
        Arc::new(config.with_client_cert_resolver(Arc::new(presenting(credential))))
    }

    /// Returns whether a new client gets a response, which has to be the same in both versions.
    async fn serves(&self, host: &str, credential: &Credential) -> bool {
        let mut statuses = Vec::new();
        for version in VERSIONS {
            let answer = ask_once(self.address, &self.client(credential, version), host, "/").await;
            statuses.push(answer.ok().map(|(status, _)| status));
        }
        assert!(statuses == [Some(200); 2] || statuses == [None; 2], "{statuses:?}");
        statuses[0].is_some()
    }

    async fn counts(&self, reason: &str, count: usize) {
        let line =
            format!("postern_tls_handshake_errors_total{{reason=\"client_certificate_{reason}\"}} {count}\n");
        await_metric(&self.plane, &line).await;
    }
}

/// Returns what presents a chain and signs with a key, whether or not they belong together.
pub(super) fn presenting(credential: &Credential) -> SingleCertAndKey {
    let key = credential.key.serialize_der().try_into().expect("a key");
    let key = rustls::crypto::aws_lc_rs::sign::any_supported_type(&key).expect("a key");
    CertifiedKey::new(credential.chain.clone(), key).into()
}

/// Returns a list in PEM that was issued in the first of these years, and expires in the second.
fn dated_list(ca: &Ca, revoked: &[&[u8]], years: [i32; 2]) -> String {
    changed_list(ca, revoked, years, |_| ())
}

fn changed_list(
    ca: &Ca,
    revoked: &[&[u8]],
    [issued, expires]: [i32; 2],
    change: impl FnOnce(&mut CertificateRevocationListParams),
) -> String {
    let entry = |der: &&[u8]| RevokedCertParams {
        serial_number: SerialNumber::from_slice(X509Certificate::from_der(der).expect("DER").1.raw_serial()),
        revocation_time: date_time_ymd(issued, 1, 1),
        reason_code: None,
        invalidity_date: None,
    };
    let mut list = CertificateRevocationListParams {
        this_update: date_time_ymd(issued, 1, 1),
        next_update: date_time_ymd(expires, 1, 1),
        crl_number: 1u64.into(),
        issuing_distribution_point: None,
        revoked_certs: revoked.iter().map(entry).collect(),
        key_identifier_method: KeyIdMethod::Sha256,
    };
    change(&mut list);
    list.signed_by(&ca.issuer).expect("a list").pem().expect("PEM")
}

fn list(ca: &Ca, revoked: &[&[u8]]) -> String {
    dated_list(ca, revoked, [2021, 2049])
}

/// Returns a usual certificate, and the two kinds that webpki does not accept by itself.
fn kinds(ca: &Ca) -> [Credential; 3] {
    let marked = ca.issue_with(|params| params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained));
    [ca.issue(), ca.issue_version1(VALID), marked]
}

#[tokio::test]
async fn revoked_certificate_of_any_kind_is_refused_by_listeners_that_check() {
    let (world, ca) = (World::new().await, Ca::root("root"));
    let other = ca.issue();
    for credential in kinds(&ca) {
        world.trust(&[&ca], &list(&ca, &[&other.chain[0]])).await;
        assert!(world.serves("a.test", &credential).await);
        world.trust(&[&ca], &list(&ca, &[&credential.chain[0]])).await;
        assert!(!world.serves("a.test", &credential).await);
        assert!(world.serves("a.test", &other).await && world.serves("b.test", &credential).await);
    }
    world.counts("revoked", 6).await;
}

#[tokio::test]
async fn client_is_refused_without_a_current_list_of_its_ca() {
    let (world, ca, other) = (World::new().await, Ca::root("root"), Ca::root("other"));
    let of_namesake = list(&Ca::root("root"), &[]);
    for lists in [list(&other, &[]), dated_list(&ca, &[], [2020, 2021]), of_namesake] {
        world.trust(&[&ca, &other], &lists).await;
        for credential in kinds(&ca) {
            assert!(!world.serves("a.test", &credential).await);
        }
    }
    world.counts("revocation_unknown", 18).await;
}

#[tokio::test]
async fn missing_or_unreadable_lists_refuse_every_client() {
    let (world, ca) = (World::new().await, Ca::root("root"));
    let broken = "-----BEGIN X509 CRL-----\nAAAA\n-----END X509 CRL-----\n";
    for lists in [String::new(), "text".into(), list(&ca, &[]) + broken] {
        world.trust(&[&ca], &lists).await;
        for credential in kinds(&ca) {
            assert!(!world.serves("a.test", &credential).await && world.serves("b.test", &credential).await);
        }
    }
}

#[tokio::test]
async fn newest_list_of_a_ca_counts_in_any_order() {
    let (world, ca) = (World::new().await, Ca::root("root"));
    for credential in kinds(&ca) {
        let (old, new) = (dated_list(&ca, &[], [2020, 2049]), list(&ca, &[&credential.chain[0]]));
        for lists in [format!("{old}{new}"), format!("{new}{old}")] {
            world.trust(&[&ca], &lists).await;
            assert!(!world.serves("a.test", &credential).await && world.serves("a.test", &ca.issue()).await);
        }
    }
}

#[tokio::test]
async fn whole_chain_is_checked_also_if_the_intermediate_is_trusted() {
    let (world, root) = (World::new().await, Ca::root("root"));
    let middle = root.intermediate("middle");
    let credential = middle.issue().with(&middle);
    let (of_root, of_middle) = (list(&root, &[]), list(&middle, &[]));
    let without_middle = list(&root, &[middle.issuer.der()]) + &of_middle;
    for (cas, lists, is_served) in [
        (&[&root][..], format!("{of_root}{of_middle}"), true),
        (&[&root], of_root.clone(), false),
        (&[&root], of_middle.clone(), false),
        (&[&root], without_middle.clone(), false),
        (&[&root], of_root.clone() + &list(&middle, &[&credential.chain[0]]), false),
        (&[&root, &middle], of_middle.clone(), true),
        (&[&root, &middle], without_middle, false),
    ] {
        world.trust(cas, &lists).await;
        assert_eq!(world.serves("a.test", &credential).await, is_served, "{} CAs, {lists}", cas.len());
    }
}

#[tokio::test]
async fn updated_list_ends_resumed_sessions_and_open_connections() {
    let (world, ca) = (World::new().await, Ca::root("root"));
    let (revoked, other) = (ca.issue(), ca.issue());
    for version in VERSIONS {
        world.trust(&[&ca], &list(&ca, &[])).await;
        let mut clients = Vec::new();
        for (credential, status) in [(&revoked, 421), (&other, 200)] {
            let config = world.client(credential, version);
            for is_resumed in [false, true] {
                assert_eq!(
                    ask_once(world.address, &config, "a.test", "/").await.ok(),
                    Some((200, is_resumed))
                );
            }
            let stream = within("a handshake", client::tls(world.address, &config, "a.test")).await;
            let mut open = Http1::over(stream.expect("trusted"));
            assert_eq!(within("a response", open.get("a.test", "/")).await.expect("answered").status, 200);
            clients.push((config, open, status));
        }
        world.trust(&[&ca], &list(&ca, &[&revoked.chain[0]])).await;
        for (config, mut open, status) in clients {
            assert_eq!(within("a response", open.get("a.test", "/")).await.expect("answered").status, status);
            let again = ask_once(world.address, &config, "a.test", "/").await;
            assert_eq!(again.ok(), (status == 200).then_some((200, false)), "{version:?}");
        }
    }
}

#[tokio::test]
async fn shared_ticket_needs_the_same_revocation_lists() {
    let (mut world, ca) = (World::new().await, Ca::root("root"));
    let (credential, before) = (ca.issue(), list(&ca, &[]));
    let after = list(&ca, &[&ca.issue().chain[0]]);
    for version in VERSIONS {
        let config = world.client(&credential, version);
        for (lists, is_resumed) in [(&before, false), (&before, true), (&after, false)] {
            let (plane, applied) = serve(settings([443]), world.builder.build()).await;
            (world.plane, world.address) = (plane, applied.open[&443.into()]);
            world.plane.share_ticket_keys(&TicketKeys { keys: vec![key(1, 0)] });
            world.trust(&[&ca], lists).await;
            let answer = ask_once(world.address, &config, "a.test", "/").await;
            assert_eq!(answer.ok(), Some((200, is_resumed)), "{version:?}");
        }
    }
}

#[tokio::test]
async fn each_key_of_a_renewed_ca_has_its_own_list() {
    let (world, root) = (World::new().await, Ca::root("root"));
    let (mut lists, mut clients) = (list(&root, &[]), Vec::new());
    for year in [2020, 2021] {
        let middle = root.intermediate("middle");
        let [valid, revoked] = [(); 2].map(|()| middle.issue().with(&middle));
        lists += &dated_list(&middle, &[&revoked.chain[0]], [year, 2049]);
        clients.extend([(valid, true), (revoked, false)]);
    }
    let without_list = root.intermediate("middle");
    clients.push((without_list.issue().with(&without_list), false));
    world.trust(&[&root], &lists).await;
    for (credential, is_served) in clients {
        assert_eq!(world.serves("a.test", &credential).await, is_served);
    }
    world.counts("revoked", 4).await;
    world.counts("revocation_unknown", 2).await;
}

#[tokio::test]
async fn newest_list_of_a_new_key_revokes_certificates_of_the_old_key() {
    let (world, old, new) = (World::new().await, Ca::root("root"), Ca::root("root"));
    let (revoked, released) = (old.issue(), old.issue());
    for year in [2020, 2022] {
        let lists = [
            dated_list(&old, &[], [year, 2049]),
            dated_list(&new, &[&released.chain[0]], [2019, 2049]),
            list(&new, &[&revoked.chain[0]]),
        ];
        world.trust(&[&old, &new], &lists.concat()).await;
        assert!(!world.serves("a.test", &revoked).await && world.serves("a.test", &released).await);
    }
}

#[tokio::test]
async fn older_list_does_not_stand_in_for_one_with_a_wrong_signature() {
    let (world, ca) = (World::new().await, Ca::root("root"));
    let lists = [(&ca, 2020), (&Ca::root("root"), 2021)].map(|(signer, year)| {
        changed_list(signer, &[], [year, 2049], |list| {
            list.key_identifier_method = KeyIdMethod::PreSpecified(vec![1])
        })
    });
    for (lists, is_served) in [(lists[0].clone(), true), (lists.concat(), false)] {
        world.trust(&[&ca], &lists).await;
        assert_eq!(world.serves("a.test", &ca.issue()).await, is_served);
    }
}

#[tokio::test]
async fn list_of_a_distribution_point_counts_only_within_its_scope() {
    let (world, ca) = (World::new().await, Ca::root("root"));
    let point = |name: &str| CrlDistributionPoint { uris: vec![format!("http://ca.test/{name}")] };
    let credential = ca.issue_with(|params| params.crl_distribution_points = vec![point("own")]);
    let part = |name, scope, revoked: &[&[u8]]| {
        let point = CrlIssuingDistributionPoint { distribution_point: point(name), scope };
        changed_list(&ca, revoked, [2021, 2049], |list| list.issuing_distribution_point = Some(point))
    };
    for (lists, is_served) in [
        (part("own", None, &[]), true),
        (part("own", Some(CrlScope::UserCertsOnly), &[]), true),
        (part("own", Some(CrlScope::CaCertsOnly), &[]), false),
        (part("other", None, &[]), false),
        (part("other", None, &[]) + &part("own", None, &[&credential.chain[0]]), false),
    ] {
        world.trust(&[&ca], &lists).await;
        assert_eq!(world.serves("a.test", &credential).await, is_served, "{lists}");
    }
}

#[tokio::test]
async fn updated_list_ends_websockets_and_streams_of_revoked_clients_only() {
    let (world, ca) = (World::new().await, Ca::root("root"));
    world.trust(&[&ca], &list(&ca, &[])).await;
    let expires = SystemTime::now() + Duration::from_secs(4);
    let (short_lived, revoked) = (ca.issue_with(|params| params.not_after = expires.into()), ca.issue());
    let mut clients = Vec::new();
    for (credential, stays) in [(&short_lived, true), (&ca.issue(), true), (&revoked, false)] {
        let mut config = world.client(credential, VERSIONS[1]);
        let tls = client::tls(world.address, &config, "a.test").await.expect("trusted");
        let (websocket, _) = tokio_tungstenite::client_async("wss://a.test/", tls).await.expect("an upgrade");
        Arc::make_mut(&mut config).alpn_protocols = vec![b"h2".into()];
        let tls = client::tls(world.address, &config, "a.test").await.expect("trusted");
        let request = http::Request::post("https://a.test/echo").body(()).expect("a request");
        let (response, up) =
            Http2::over(tls).await.expect("HTTP/2").send(request, false).await.expect("a stream");
        let down = within("a head", response.0).await.expect("a response").into_body();
        clients.push((websocket, up, down, stays));
    }
    // Certificates count in whole seconds.
    tokio::time::sleep(
        expires.duration_since(SystemTime::now()).unwrap_or_default() + Duration::from_secs(1),
    )
    .await;
    world.trust(&[&ca], &list(&ca, &[&revoked.chain[0]])).await;
    for (mut websocket, mut up, mut down, stays) in clients.into_iter().rev() {
        if stays {
            websocket.send("ping".into()).await.expect("an open WebSocket");
            up.send_data("ping".into(), false).expect("an open stream");
        }
        assert_eq!(matches!(within("the WebSocket", websocket.next()).await, Some(Ok(_))), stays);
        assert_eq!(matches!(within("the stream", down.data()).await, Some(Ok(_))), stays);
    }
    await_metric(&world.plane, "certificate_revoked").await;
}
