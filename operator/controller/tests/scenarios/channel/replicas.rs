//! Data planes follow a fresh replica of the operator, and the operator knows of ready pods that follow none.

use std::sync::Arc;
use std::time::Duration;

use postern_config::Config;
use postern_dataplane::{Plane, Subscriber};
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::sleep;

use super::sharing::{Link, forward, limited};
use super::world::{Client, World, free_port, within};
use super::{listens, plane};

/// A data plane that follows the first of two replicas, and reports to the second. Only the first leads.
struct Pod {
    worlds: [World; 2],
    links: [watch::Sender<Link>; 2],
    plane: Arc<Plane>,
    _tasks: JoinSet<()>,
}

impl Pod {
    async fn start(config: &Config) -> Self {
        let mut worlds = [World::start().await, World::start().await];
        let (links, mut tasks, mut addresses) =
            ([Link::Open, Link::Cut].map(watch::Sender::new), JoinSet::new(), Vec::new());
        let mut bundle = String::new();
        for (world, link) in worlds.iter().zip(&links) {
            world.publish(1, config.clone(), Config::default());
            let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
            addresses.push(listener.local_addr().expect("an address"));
            tasks.spawn(forward(listener, world.address, link.subscribe()));
            bundle += &std::fs::read_to_string(world.folder.join("ca.crt")).expect("a CA");
        }
        worlds[1].set_leads(false);
        let (channel, plane) = (worlds[0].channel("shop@a"), plane(free_port()));
        std::fs::write(&channel.ca, bundle).expect("a file");
        tasks.spawn(Subscriber::new(Arc::clone(&plane)).with_addresses(&addresses).run(channel));
        worlds[0].generation(1).await;
        links[1].send_replace(Link::Open);
        worlds[1].acknowledged(|state| state.is_some()).await;
        Self { worlds, links, plane, _tasks: tasks }
    }

    fn metric(&self, name: &str) -> f64 {
        let value = |line: &str| line.strip_prefix(name)?.trim().parse().ok();
        self.plane.metrics().lines().find_map(value).expect("it is exported")
    }

    async fn until(&self, name: &str, holds: impl Fn(f64) -> bool) {
        let reached = async {
            while !holds(self.metric(name)) {
                sleep(Duration::from_millis(20)).await;
            }
        };
        within(name, reached).await;
    }
}

#[tokio::test]
async fn data_plane_leaves_a_stale_replica_and_does_not_return_to_it() {
    let mut pod = Pod::start(&Config::default()).await;
    pod.worlds[1].publish(2, listens(80), Config::default());
    pod.worlds[0].age.send_replace(Duration::from_secs(3600));
    pod.worlds[1].generation(2).await;
    pod.until("postern_config_age_seconds", |age| age < 3600.0).await;

    pod.worlds[1].stop();
    pod.until("postern_config_disconnected_seconds", |away| away >= 4.0).await;
    assert!(pod.metric("postern_config_age_seconds") < 3600.0);
    pod.worlds[0].age.send_replace(Duration::ZERO);
    pod.until("postern_config_connected", |is_connected| is_connected > 0.0).await;
}

/// The age that a replica reports once a change has waited for long.
const LONG_WAIT: Duration = Duration::from_secs(45);

#[tokio::test]
async fn data_plane_leaves_a_replica_whose_changes_wait_unless_all_do() {
    let mut pod = Pod::start(&Config::default()).await;
    pod.worlds[1].publish(2, listens(80), Config::default());
    pod.worlds[1].age.send_replace(Duration::from_secs(30));
    pod.worlds[0].age.send_replace(LONG_WAIT);
    pod.worlds[1].generation(2).await;

    pod.worlds[1].age.send_replace(LONG_WAIT);
    pod.until("postern_config_age_seconds", |age| age >= 45.0).await;
    pod.worlds[1].stop();
    pod.worlds[0].publish(3, listens(81), Config::default());
    pod.worlds[0].generation(3).await;
}

#[tokio::test]
async fn new_pod_starts_while_changes_wait() {
    let mut world = World::start().await;
    world.age.send_replace(LONG_WAIT);
    world.publish(1, Config::default(), Config::default());
    tokio::spawn(Subscriber::new(plane(free_port())).run(world.channel("shop@a")));
    world.generation(1).await;
}

#[tokio::test]
async fn data_plane_leaves_a_silent_replica_without_being_disconnected() {
    let mut pod = Pod::start(&Config::default()).await;
    pod.links[0].send_replace(Link::Frozen);
    pod.worlds[1].publish(2, listens(80), Config::default());
    let plane = Arc::clone(&pod.plane);
    let stays_connected = async {
        while plane.metrics().contains("\npostern_config_connected 1\n") {
            sleep(Duration::from_millis(10)).await;
        }
    };
    tokio::select! {
        () = pod.worlds[1].generation(2) => {}
        () = stays_connected => panic!("it has waited for the keepalive"),
    }
}

#[tokio::test]
async fn last_leader_relays_counts_without_the_api_server_until_another_leads() {
    let pod = Pod::start(&limited("one")).await;
    // By these numbers, the metrics tell the replicas apart.
    pod.worlds[0].set_ready_pods(2);
    pod.worlds[1].set_ready_pods(3);
    // No token is accepted from now on, and the other replica does not know yet that it is stale too.
    std::fs::write(pod.worlds[0].channel("shop@a").token, "unreviewed").expect("a file");
    pod.worlds[0].leads.send_replace(false);
    pod.worlds[0].age.send_replace(Duration::from_secs(3600));
    pod.until("postern_config_age_seconds", |age| age > 3600.0).await;
    pod.until("postern_rate_limit_alone", |is_alone| is_alone < 1.0).await;
    assert_eq!(
        [pod.metric("postern_config_connected"), pod.metric("postern_rate_limit_replicas")],
        [1.0, 2.0]
    );

    pod.worlds[1].set_leads(true);
    pod.until("postern_rate_limit_replicas", |replicas| replicas > 2.0).await;
    pod.until("postern_rate_limit_alone", |is_alone| is_alone < 1.0).await;
}

#[tokio::test]
async fn ready_pod_is_absent_until_it_reports_or_becomes_unready() {
    let mut world = World::start().await;
    world.publish(1, listens(80), Config::default());
    world.set_pods(&[("a", true), ("b", true)]);
    let mut clients = Vec::new();
    for (token, is_absent) in [("shop@a", true), ("shop@b", false)] {
        let mut client = Client::new(&world, token).await;
        let update = client.update().await;
        client.acknowledge(&update).await;
        clients.push(client);
        world.generation(1).await;
        world.acknowledged(|state| state.is_some_and(|state| state.has_absent_pods == is_absent)).await;
    }
    clients.pop();
    world.acknowledged(|state| state.is_some_and(|state| state.has_absent_pods)).await;
    world.set_pods(&[("a", true), ("b", false)]);
    world.acknowledged(|state| state.is_some_and(|state| !state.has_absent_pods)).await;
}

#[tokio::test(start_paused = true)]
async fn absent_pod_is_named_once_it_has_had_the_time_to_connect() {
    let mut world = World::start().await;
    world.publish(1, listens(80), Config::default());
    world.set_pods(&[("a", true), ("b", false)]);
    sleep(Duration::from_secs(55)).await;
    world.acknowledged(|state| state.is_some_and(|state| state.lagging_pods.is_none())).await;
    world.set_pods(&[("a", true), ("b", true)]);
    let message = "1 of 2 ready pods have not confirmed the current configuration: `a`";
    world
        .acknowledged(|state| state.is_some_and(|state| state.lagging_pods.as_deref() == Some(message)))
        .await;
    world.remove_all();
    world.acknowledged(|state| state.is_none()).await;
}
