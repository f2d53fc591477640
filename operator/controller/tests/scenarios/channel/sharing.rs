//! Data planes share the counts of rate limits through the operator, and keep to their part without it.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use futures::stream::{self, StreamExt};
use postern_config::Config;
use postern_config::wire::{Bid, Told};
use postern_dataplane::{Channel, Plane, Subscriber, last_good};
use postern_dataplane_support::{ConfigBuilder, rule};
use serde_json::json;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::sleep;
use tonic::Code;

use super::plane;
use super::stalls::{let_run, repeat_after_stalls};
use super::world::{World, free_port, status_of, within};

/// Long enough for counts to arrive. Only a request could tell that they have, and it would use up the limit.
pub const WAY: Duration = Duration::from_millis(700);

/// Returns a configuration with a limit of 30 requests a day. Another `name` starts with new counts.
pub fn limited(name: &str) -> Config {
    let builder = ConfigBuilder::new().http("web", 80).backend("app", []);
    let mut config = Config::clone(&builder.route("app", &["web"], [rule("/", "app")]).build());
    let quota = json!({ "rate": { "requests": 30, "per": 86_400_000, "burst": 30 } });
    let limit = json!({ "name": name, "ipv4Prefix": 32, "ipv6Prefix": 64, "quota": quota, "maxKeys": 64 });
    let policy = serde_json::from_value(json!({ "limits": [limit] })).expect("a policy");
    config.rate_limit_policies.insert("shop/limits".into(), policy);
    let attached = serde_json::from_value(json!([{ "policy": "shop/limits", "target": "Gateway/web" }]));
    config.listener_limits.insert("web".into(), attached.expect("an attachment"));
    config
}

#[derive(Clone, Copy, PartialEq)]
pub enum Link {
    Open,
    /// Connections are closed.
    Cut,
    /// Connections stay open, and carry nothing.
    Frozen,
}

/// A data plane whose way to the operator can fail.
pub struct Replica {
    plane: Arc<Plane>,
    pub port: u16,
    /// Where it saves its configuration.
    file: PathBuf,
    pub link: watch::Sender<Link>,
    _tasks: JoinSet<()>,
}

impl Replica {
    pub async fn start(world: &World, token: &str, link: Link) -> Self {
        Self::start_at(world.address, world.channel(token), link).await
    }

    async fn start_at(operator: SocketAddr, mut channel: Channel, link: Link) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let address = listener.local_addr().expect("an address");
        channel.address = format!("https://{address}").parse().expect("an address");
        let (port, link, mut tasks) = (free_port(), watch::Sender::new(link), JoinSet::new());
        tasks.spawn(forward(listener, operator, link.subscribe()));
        let plane = plane(port);
        let mut subscriber = Subscriber::new(Arc::clone(&plane));
        let file = PathBuf::from(format!("{}.json", channel.token.display()));
        subscriber.persist(file.clone()).await;
        tasks.spawn(subscriber.run(channel));
        Self { plane, port, file, link, _tasks: tasks }
    }

    /// Waits for these numbers: all replicas, those that share, and whether this one is alone.
    pub async fn reaches(&self, expected: [u32; 3]) {
        let names = ["replicas", "sharing_replicas", "alone"].into_iter().zip(expected);
        let lines =
            Vec::from_iter(names.map(|(name, value)| format!("\npostern_rate_limit_{name} {value}\n")));
        let reached = async {
            while !lines.iter().all(|line| self.plane.metrics().contains(line)) {
                sleep(Duration::from_millis(20)).await;
            }
        };
        within(&lines.concat(), reached).await;
    }

    /// Waits until its file has the limits of this configuration.
    async fn saves(&self, expected: &Config) {
        let saved = async {
            let mut config = Config::default();
            while config.rate_limit_policies != expected.rate_limit_policies {
                sleep(Duration::from_millis(20)).await;
                if let Ok(Some(kept)) = last_good::load(&self.file) {
                    config = Config::default();
                    config.apply(kept.delta);
                }
            }
        };
        within("the file", saved).await;
    }

    /// Sends requests, and returns how many of them are admitted.
    async fn admits(&self, requests: usize) -> usize {
        stream::iter(0..requests).filter(|_| async { status_of(self.port).await != 429 }).count().await
    }
}

pub async fn forward(listener: TcpListener, operator: SocketAddr, link: watch::Receiver<Link>) {
    let mut connections = JoinSet::new();
    while let Ok((mut client, _)) = listener.accept().await {
        let mut link = link.clone();
        connections.spawn(async move {
            let Ok(mut server) = TcpStream::connect(operator).await else { return };
            tokio::select! {
                biased;
                _ = link.wait_for(|link| *link != Link::Open) => {}
                _ = tokio::io::copy_bidirectional(&mut client, &mut server) => return,
            }
            _ = link.wait_for(|link| *link != Link::Frozen).await;
        });
    }
}

pub async fn three(world: &World) -> [Replica; 3] {
    let start = |token| Replica::start(world, token, Link::Open);
    let all = [start("shop@a").await, start("shop@b").await, start("shop@c").await];
    all_reach(&all, [3, 3, 0]).await;
    all
}

async fn all_reach(replicas: &[Replica], expected: [u32; 3]) {
    for replica in replicas {
        replica.reaches(expected).await;
    }
}

#[tokio::test]
async fn replicas_share_one_limit_with_newcomers_and_not_with_other_gateways() {
    // After a stall of a second, replicas rightly count alone.
    repeat_after_stalls(share_one_limit).await;
}

async fn share_one_limit() {
    let world = World::start().await;
    world.publish(1, limited("one"), limited("one"));
    let (all, bank) = (three(&world).await, Replica::start(&world, "bank@a", Link::Open).await);
    bank.reaches([1, 1, 0]).await;
    for (replica, requests, admitted) in [(0, 20, 20), (1, 4, 4)] {
        assert_eq!(all[replica].admits(requests).await, admitted);
        let_run(WAY).await;
    }
    let newcomer = Replica::start(&world, "shop@d", Link::Open).await;
    newcomer.reaches([4, 4, 0]).await;
    let_run(WAY).await;
    assert_eq!(newcomer.admits(30).await, 6);
    let_run(WAY).await;
    assert_eq!([all[2].admits(5).await, bank.admits(40).await], [0, 30]);

    world.publish(2, Config::default(), limited("one"));
    all_reach(&all, [0, 0, 0]).await;
}

#[tokio::test]
async fn replicas_keep_to_their_parts_while_they_cannot_meet() {
    repeat_after_stalls(keep_to_parts).await;
}

async fn keep_to_parts() {
    let mut world = World::start().await;
    world.publish(1, limited("one"), Config::default());
    world.set_ready_pods(3);
    let all = three(&world).await;

    // One that is cut off still gets requests, so the others leave it its third.
    all[0].link.send_replace(Link::Frozen);
    all[0].reaches([3, 1, 1]).await;
    all_reach(&all[1..], [3, 2, 0]).await;
    assert_eq!([all[0].admits(30).await, all[1].admits(30).await], [10, 20]);
    all[0].link.send_replace(Link::Open);
    all_reach(&all, [3, 3, 0]).await;
    let_run(WAY).await;
    assert_eq!(all[2].admits(5).await, 0);

    world.publish(2, limited("two"), Config::default());
    world.set_ready_pods(3);
    world.generation(2).await;
    world.set_leads(false);
    all_reach(&all, [3, 1, 1]).await;
    assert_eq!([all[0].admits(5).await, all[1].admits(2).await], [5, 2]);
    world.set_leads(true);
    all_reach(&all, [3, 3, 0]).await;
    let_run(WAY).await;
    assert_eq!(all[2].admits(30).await, 15, "each takes the highest level of those that were alone");

    let [first, _others @ ..] = all;
    world.stop();
    first.reaches([3, 1, 1]).await;
    first.saves(&limited("two")).await;
    drop(first);
    let restarted = Replica::start(&world, "shop@a", Link::Cut).await;
    assert_eq!(restarted.admits(30).await, 10);
}

#[tokio::test]
async fn connection_without_a_subscription_cannot_share_or_bid() {
    let world = World::start().await;
    world.publish(1, limited("one"), Config::default());
    let mut client = world.channel("shop").connect(world.address).await.expect("a connection");
    let refused = client.share(stream::pending::<Told>()).await;
    assert_eq!(refused.err().map(|status| status.code()), Some(Code::Unauthenticated));
    let refused = client.elect(stream::pending::<Bid>()).await;
    assert_eq!(refused.err().map(|status| status.code()), Some(Code::Unauthenticated));
}
