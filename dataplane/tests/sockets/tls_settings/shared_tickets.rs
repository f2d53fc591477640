//! Session tickets among replicas that share their keys.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use postern_config::{ClientValidation, Config, KeyExchangeGroup, SecretKey, TicketKey, TicketKeys};
use postern_dataplane::{Applied, Plane};
use postern_dataplane_support::client::{self, ask_once};
use postern_dataplane_support::{
    CertificateAuthority, ConfigBuilder, Http1, Origin, apply, rule, serve, settings, within,
};
use rustls::ClientConfig;

use crate::identity::certificates::VERSIONS;

const HOUR: i64 = 3600;

struct World {
    ca: CertificateAuthority,
    /// Has a listener `web` without client validation, and trusts `ca` as `clients`.
    builder: ConfigBuilder,
    _origin: Origin,
}

struct Replica(Plane, Applied);

impl World {
    async fn new() -> Self {
        let (ca, origin) = (CertificateAuthority::new(), Origin::http1("web").await);
        let builder = ConfigBuilder::new()
            .certificate("server", ca.certificate(&["a.test"]))
            .authority("clients", &[&ca])
            .https("web", 443, "", &["server"])
            .route("r", &["web"], [rule("/", "web")])
            .backend("web", [origin.address]);
        Self { ca, builder, _origin: origin }
    }

    async fn replica(&self, keys: &[TicketKey]) -> Replica {
        let (plane, applied) = serve(settings([443]), self.builder.build()).await;
        let replica = Replica(plane, applied);
        replica.share(keys);
        replica
    }

    /// Returns a client of each version that has a certificate, and a ticket of this replica.
    async fn visitors(&self, replica: &Replica) -> Vec<Arc<ClientConfig>> {
        let certificate = self.ca.certificate(&["me"]);
        let clients = VERSIONS.map(|version| self.ca.client_with(&[version], &[], Some(&certificate)));
        assert!(!replica.resumes(&clients).await);
        clients.into()
    }
}

impl Replica {
    fn share(&self, keys: &[TicketKey]) {
        self.0.share_ticket_keys(&TicketKeys { keys: keys.into() });
    }

    /// Returns whether the sessions of these clients are resumed, which has to be the same for all of them.
    async fn resumes(&self, clients: &[Arc<ClientConfig>]) -> bool {
        let mut answers = Vec::new();
        for client in clients {
            answers.push(ask_once(self.1.open[&443.into()], client, "a.test", "/").await.expect("served"));
        }
        assert!(answers.iter().all(|it| *it == (200, answers[0].1)), "{answers:?}");
        answers[0].1
    }
}

/// Returns a key that encrypts for an hour, from so many seconds after now, and then decrypts for another.
pub(super) fn key(byte: u8, from: i64) -> TicketKey {
    let now = SystemTime::UNIX_EPOCH.elapsed().expect("a clock").as_secs();
    let [since, until, expires] = [0, HOUR, 2 * HOUR].map(|it| now.saturating_add_signed(from + it));
    TicketKey { secret: SecretKey::new([byte; 32]), since, until, expires }
}

#[tokio::test]
async fn ticket_resumes_on_another_replica_until_its_key_is_rotated_out() {
    let world = World::new().await;
    let first = [key(1, 0), key(2, HOUR)];
    let (one, other) = (world.replica(&first).await, world.replica(&first).await);
    let (early, late, too_late) =
        (world.visitors(&one).await, world.visitors(&one).await, world.visitors(&one).await);
    assert!(other.resumes(&early).await);
    let address = other.1.open[&443.into()];
    let open = within("a handshake", client::tls(address, &world.ca.client(&[]), "a.test")).await;
    let mut open = Http1::over(open.expect("accepted"));

    other.share(&[key(1, -HOUR), key(2, 0), key(3, HOUR)]);
    assert!(other.resumes(&late).await, "the previous key decrypts");
    assert!(
        one.resumes(&world.visitors(&other).await).await,
        "so does the next one, where it is not used yet"
    );

    other.share(&[key(2, -HOUR), key(3, 0), key(4, HOUR)]);
    assert!(!other.resumes(&too_late).await);
    assert!(other.resumes(&late).await, "they got tickets of the second key");
    assert_eq!(within("a response", open.get("a.test", "/")).await.expect("still open").status, 200);
}

#[tokio::test]
async fn replica_without_a_current_ticket_key_uses_its_own() {
    let world = World::new().await;
    for keys in [&[][..], &[key(1, -HOUR)], &[key(1, -2 * HOUR)], &[key(1, HOUR)]] {
        let (one, other) = (world.replica(keys).await, world.replica(keys).await);
        assert!(!other.resumes(&world.visitors(&one).await).await, "{keys:?}");
        let clients = world.visitors(&one).await;
        one.share(&[key(2, 0)]);
        assert!(one.resumes(&clients).await, "its own tickets outlast the arrival of shared keys");
    }
}

#[tokio::test]
async fn ticket_key_expires_without_an_update() {
    let world = World::new().await;
    let (one, current) = (world.replica(&[key(1, 0)]).await, key(1, 0));
    let (clients, other) = (world.visitors(&one).await, world.replica(&[]).await);
    other.share(&[TicketKey { expires: key(1, 2).since, ..current }]);
    tokio::time::sleep(Duration::from_secs(2)).await;
    assert!(!other.resumes(&clients).await);
}

#[tokio::test]
async fn shared_ticket_needs_the_same_gateway_client_validation_and_algorithms() {
    let world = World::new().await;
    let (one, other) = (world.replica(&[key(1, 0)]).await, world.replica(&[key(1, 0)]).await);
    let stranger = world.replica(&[key(2, 0)]).await;
    assert!(!stranger.resumes(&world.visitors(&one).await).await);

    let required = ClientValidation { authorities: vec!["clients".into()], ..ClientValidation::default() };
    let with = |validation: ClientValidation| world.builder.clone().validation("web", validation);
    let mut restricted = Config::clone(&world.builder.build());
    let mut listener = restricted.listeners.get("web").expect("a listener").clone();
    Arc::make_mut(&mut listener).tls.groups = vec![KeyExchangeGroup::X25519];
    restricted.listeners.insert("web".into(), listener);
    let configs = [
        world.builder.build(),
        Arc::new(restricted),
        with(required.clone()).build(),
        with(required.clone()).authority("clients", &[&world.ca, &CertificateAuthority::new()]).build(),
        with(ClientValidation { insecure_fallback: true, ..required.clone() }).build(),
        with(ClientValidation { allows_none: true, ..required.clone() }).build(),
    ];
    for (of_one, issuing) in configs.iter().enumerate() {
        apply(&one.0, Arc::clone(issuing)).await;
        for (of_other, resuming) in configs.iter().enumerate() {
            apply(&other.0, Arc::clone(resuming)).await;
            let is_resumed = other.resumes(&world.visitors(&one).await).await;
            assert_eq!(is_resumed, of_one == of_other, "from {of_one} to {of_other}");
        }
    }
}
