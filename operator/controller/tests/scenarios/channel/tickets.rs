//! The keys of session tickets: where the operator keeps them, and what data planes get.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use k8s_openapi::ByteString;
use postern_config::wire::Update;
use postern_config::{Config, TicketKeys, VersionedConfig};
use postern_controller::channel::{TicketSeeds, TicketStore};
use postern_controller_support::Cluster;
use postern_dataplane::{Plane, Subscriber};
use postern_dataplane_support::client::ask_once;
use postern_dataplane_support::{CertificateAuthority, ConfigBuilder, reserved_address, settings};
use serde_json::json;
use tokio::sync::watch;
use tokio::time::sleep;

use super::listens;
use super::world::{Client, World, within};

const KEY: &str = "ticket-keys/listeners";
const HOUR: Duration = Duration::from_secs(3600);

fn https(ca: &CertificateAuthority) -> Config {
    let builder = ConfigBuilder::new().certificate("server", ca.certificate(&["a.test"]));
    Config::clone(&builder.https("web", 443, "", &["server"]).build())
}

fn seeds() -> TicketSeeds {
    TicketSeeds::default().rotated(SystemTime::now()).expect("random numbers")
}

fn keys(update: &Update) -> Option<TicketKeys> {
    let resource = update.set.iter().find(|it| it.key == KEY)?;
    Some(serde_json::from_slice(&resource.body).expect("keys"))
}

#[tokio::test]
async fn each_gateway_with_certificates_gets_ticket_keys_of_its_own() {
    let (world, config) = (World::start().await, https(&CertificateAuthority::new()));
    world.tickets.send_replace(seeds());
    world.publish(1, config.clone(), config.clone());
    let of = async |token| keys(&Client::new(&world, token).await.update().await).expect("keys").keys;
    let (shop, bank) = (of("shop").await, of("bank").await);
    assert!(shop.len() == 2 && shop == of("shop").await);
    assert!(shop.iter().all(|key| bank.iter().all(|other| other.secret != key.secret)));

    let mut client = Client::new(&world, "shop").await;
    let first = client.update().await;
    client.acknowledge(&first).await;
    world.publish(2, listens(80), config);
    assert!(client.update().await.removed.contains(&KEY.into()));
}

#[tokio::test]
async fn rotation_of_ticket_keys_changes_no_version_and_no_status() {
    let (mut world, config) = (World::start().await, https(&CertificateAuthority::new()));
    world.tickets.send_replace(seeds());
    world.publish(1, config.clone(), Config::default());
    let mut client = Client::new(&world, "shop").await;
    let first = client.update().await;
    client.acknowledge(&first).await;
    world.generation(1).await;
    world
        .acknowledged(|it| it.is_some_and(|it| it.refused.is_empty() && it.refused_listeners.is_empty()))
        .await;

    let acknowledgements = world.acknowledgements();
    for hours in [6, 12] {
        let next = world.tickets.borrow().rotated(SystemTime::now() + hours * HOUR).expect("random numbers");
        world.tickets.send_replace(next);
        let update = client.update().await;
        assert_eq!((update.set.len(), keys(&update).map(|it| it.keys.len())), (1, Some(3)));
        assert_eq!(update.version, VersionedConfig::new(&config).version.as_str());
        client.acknowledge(&update).await;
    }
    assert_eq!(acknowledgements.has_changed().ok(), Some(false));
    assert!(world.telemetry.text().lines().any(|line| line == "postern_config_rejects_total 0"));
}

#[tokio::test]
async fn data_planes_resume_each_others_sessions_and_save_no_ticket_key() {
    let (mut world, ca) = (World::start().await, CertificateAuthority::new());
    world.tickets.send_replace(seeds());
    world.publish(1, https(&ca), Config::default());
    let (file, channel) = (world.folder.join("state"), world.channel("shop"));
    let (mut addresses, mut states) = (Vec::<SocketAddr>::new(), Vec::new());
    for is_saving in [true, false] {
        let (mut settings, address) = (settings([443]), reserved_address());
        settings.binds.overrides.insert(443.into(), address);
        let mut subscriber = Subscriber::new(Arc::new(Plane::start(settings).expect("threads")));
        if is_saving {
            subscriber.persist(file.clone()).await;
        }
        let mut state = subscriber.state();
        tokio::spawn(subscriber.run(channel.clone()));
        within("a configuration", state.wait_for(|it| it.version.is_some())).await.expect("it runs");
        addresses.push(address);
        states.push(state);
    }
    world.generation(1).await;
    let is_resumed = async |replica: usize, client| {
        ask_once(addresses[replica], &client, "a.test", "/").await.expect("a response").1
    };
    let visitors = Vec::from_iter((0..50).map(|_| ca.client(&[])));
    for client in &visitors {
        assert!(!is_resumed(0, Arc::clone(client)).await);
    }
    let mut visitors = visitors.into_iter();
    assert!(is_resumed(1, visitors.next().expect("a client")).await);

    // Nothing tells when a data plane has new keys, so one visitor after the other tries its old ticket.
    world.tickets.send_replace(seeds());
    while is_resumed(1, visitors.next().expect("the old key is dropped in time")).await {
        sleep(Duration::from_millis(200)).await;
    }
    assert!(states.iter().all(|state| state.has_changed().ok() == Some(false)), "nothing was applied");
    within("the file", async {
        while !file.exists() {
            sleep(Duration::from_millis(20)).await;
        }
    })
    .await;
    let saved = std::fs::read_to_string(&file).expect("the file");
    assert!(saved.contains("listener/web") && !saved.contains("ticket"));
}

/// Starts the store of one replica of the operator, and returns what it publishes.
fn store(cluster: &Cluster, leads: &watch::Sender<bool>) -> watch::Receiver<TicketSeeds> {
    let (published, seeds) = watch::channel(TicketSeeds::default());
    tokio::spawn(TicketStore::new(cluster.client(), "system", "authority", leads.subscribe()).run(published));
    seeds
}

/// Returns a cluster with the Secret of the CA, which has this entry for tickets.
fn cluster_with(entry: &[u8]) -> Cluster {
    let data = json!({ "authority.json": "e30=", "tickets.json": ByteString(entry.into()) });
    let (cluster, metadata) = (Cluster::default(), json!({ "namespace": "system", "name": "authority" }));
    cluster.put_object(json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "data": data }));
    cluster
}

#[tokio::test(start_paused = true)]
async fn replicas_of_the_operator_agree_on_ticket_seeds_and_only_the_leader_writes() {
    let cluster = cluster_with(b"damaged");
    let (leads, follows) = (watch::Sender::new(true), watch::Sender::new(false));
    let follower = store(&cluster, &follows);
    sleep(HOUR / 30).await;
    assert!(cluster.written().is_empty() && *follower.borrow() == TicketSeeds::default());

    let leader = store(&cluster, &leads);
    sleep(HOUR / 30).await;
    assert_eq!(cluster.written(), ["PUT secrets/system/authority"]);
    assert_eq!(cluster.get("secrets", "system", "authority")["data"]["authority.json"], "e30=");
    let first = leader.borrow().clone();
    assert!(first != TicketSeeds::default() && first == *follower.borrow());

    drop(leads);
    let restarted = store(&cluster, &follows);
    follows.send_replace(true);
    sleep(HOUR / 30).await;
    assert!(cluster.written().is_empty() && first == *restarted.borrow());
    cluster.down(true);
    sleep(HOUR / 30).await;
    assert!(first == *restarted.borrow() && first == *follower.borrow());
}

#[tokio::test(start_paused = true)]
async fn expired_ticket_seeds_are_not_published_and_are_removed_from_the_secret() {
    let old = TicketSeeds::default().rotated(SystemTime::now() - 19 * HOUR).expect("random numbers");
    let cluster = cluster_with(&serde_json::to_vec(&old).expect("JSON"));
    let leads = watch::Sender::new(false);
    let published = store(&cluster, &leads);
    sleep(HOUR / 30).await;
    assert_eq!(*published.borrow(), TicketSeeds::default());
    leads.send_replace(true);
    sleep(HOUR / 30).await;
    let entry = cluster.get("secrets", "system", "authority")["data"]["tickets.json"].take();
    let ByteString(entry) = serde_json::from_value(entry).expect("base64");
    let stored: TicketSeeds = serde_json::from_slice(&entry).expect("seeds");
    assert!(stored != TicketSeeds::default() && stored == *published.borrow());
}
