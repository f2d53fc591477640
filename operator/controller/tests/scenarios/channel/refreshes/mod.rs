//! Data planes use each refresh token once, whatever happens to the operator's replicas and to the one that is elected.
//!
//! Leases and the waits for a replica last a few seconds. If stalls use them up, a second data plane rightly refreshes.

mod login;

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use postern_config::Config;
use postern_dataplane::{Channel, Plane, Subscriber};
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::sleep;

use self::login::{Browser, EXPIRY, Provider};
use super::plane;
use super::sharing::{Link, forward};
use super::stalls::repeat_after_stalls;
use super::world::{World, free_port, within};

const BOTH: [Link; 2] = [Link::Open; 2];
const FIRST: [Link; 2] = [Link::Open, Link::Cut];
const SECOND: [Link; 2] = [Link::Cut, Link::Open];

/// Two replicas of the operator, of which the first leads, and a provider.
struct Site {
    worlds: [World; 2],
    provider: Provider,
}

/// A data plane whose way to each replica can fail.
struct Pod {
    plane: Arc<Plane>,
    port: u16,
    links: Vec<watch::Sender<Link>>,
    subscription: JoinSet<()>,
    _forwarding: JoinSet<()>,
}

async fn until(what: &str, holds: impl Fn() -> bool) {
    let reached = async {
        while !holds() {
            sleep(Duration::from_millis(10)).await;
        }
    };
    within(what, reached).await;
}

/// Sends 20 requests at once, which all have to be admitted.
async fn race(browser: &Browser, pods: &[Pod]) {
    assert_eq!(join_all(pods.iter().cycle().take(20).map(|pod| browser.fetch(pod.port))).await, [200; 20]);
}

impl Site {
    async fn start() -> Self {
        let (worlds, provider) = ([World::start().await, World::start().await], Provider::start());
        let mut bundle = String::new();
        for world in &worlds {
            world.publish(1, provider.config(1), Config::default());
            bundle += &std::fs::read_to_string(world.folder.join("ca.crt")).expect("a CA");
        }
        std::fs::write(worlds[0].folder.join("ca.crt"), bundle).expect("a file");
        worlds[1].set_leads(false);
        Self { worlds, provider }
    }

    async fn pod(&self, name: &str, links: [Link; 2]) -> Pod {
        let replicas = [0, 1].map(|index| (self.worlds[index].address, links[index]));
        let pod = Pod::start(self.worlds[0].channel(&format!("shop@{name}")), &replicas).await;
        pod.reaches(links.iter().filter(|link| **link == Link::Open).count()).await;
        pod
    }

    /// Returns the number of refreshes, none of which may have reused a token.
    fn refreshes(&self) -> usize {
        let state = self.provider.state();
        assert_eq!(state.reused, 0, "a refresh token was used twice");
        state.refreshes
    }
}

impl Pod {
    async fn start(channel: Channel, replicas: &[(SocketAddr, Link)]) -> Self {
        let (mut links, mut addresses, mut forwarding) = (Vec::new(), Vec::new(), JoinSet::new());
        for (replica, link) in replicas {
            let (listener, link) =
                (TcpListener::bind("127.0.0.1:0").await.expect("a free port"), watch::Sender::new(*link));
            addresses.push(listener.local_addr().expect("an address"));
            forwarding.spawn(forward(listener, *replica, link.subscribe()));
            links.push(link);
        }
        let (port, mut subscription) = (free_port(), JoinSet::new());
        let plane = plane(port);
        let subscriber = Subscriber::new(Arc::clone(&plane)).with_addresses(&addresses);
        let state = subscriber.state();
        subscription.spawn(subscriber.run(channel));
        until("a configuration", || state.borrow().version.is_some()).await;
        Self { plane, port, links, subscription, _forwarding: forwarding }
    }

    async fn reaches(&self, arbiters: usize) {
        until(&format!("reaching {arbiters} arbiters"), || self.plane.arbiters() == arbiters).await;
    }

    /// Returns browsers whose tokens have expired.
    async fn browsers(&self, count: usize) -> Vec<Browser> {
        let browsers = join_all((0..count).map(|_| Browser::log_in(self.port))).await;
        sleep(EXPIRY).await;
        browsers
    }
}

#[tokio::test]
async fn one_pod_refreshes_whichever_replica_leads_and_when_one_falls_silent() {
    repeat_after_stalls(|| async {
        let site = Site::start().await;
        let pods = join_all(["a", "b", "c"].map(|name| site.pod(name, BOTH))).await;
        let browsers = pods[0].browsers(5).await;
        for (browser, leads) in
            browsers.iter().zip([[true, false], [false, false], [true, true], [false, true]])
        {
            site.worlds.iter().zip(leads).for_each(|(world, leads)| world.set_leads(leads));
            race(browser, &pods).await;
        }
        for pod in &pods[1..] {
            pod.links[1].send_replace(Link::Frozen);
        }
        race(&browsers[4], &pods).await;
        assert_eq!(site.refreshes(), 5);
    })
    .await;
}

#[tokio::test]
async fn leader_that_ends_during_a_refresh_causes_no_second_one() {
    repeat_after_stalls(|| async {
        let site = Site::start().await;
        let pods = join_all(["a", "b", "c"].map(|name| site.pod(name, BOTH))).await;
        let browsers = pods[0].browsers(1).await;
        site.provider.state().is_held = true;
        let failover = async {
            until("a refresh", || site.refreshes() > 0).await;
            site.worlds[0].stop();
            join_all(pods.iter().map(|pod| pod.reaches(1))).await;
            site.provider.state().is_held = false;
        };
        tokio::join!(race(&browsers[0], &pods), failover);
        assert_eq!(site.refreshes(), 1);
    })
    .await;
}

#[tokio::test]
async fn lost_response_is_made_up_for_after_its_pod_its_tokens_and_the_leader_are_gone() {
    repeat_after_stalls(|| async {
        let site = Site::start().await;
        let winner = site.pod("a", BOTH).await;
        let browsers = winner.browsers(1).await;
        site.provider.state().shortens_next = true;
        assert_eq!(browsers[0].fetch(winner.port).await, 200);
        drop(winner);
        site.worlds[0].stop();
        sleep(EXPIRY).await;
        race(&browsers[0], &[site.pod("b", SECOND).await, site.pod("c", SECOND).await]).await;
        assert_eq!(site.refreshes(), 2);
    })
    .await;
}

#[tokio::test]
async fn winner_that_drains_publishes_its_result_though_its_client_has_left() {
    repeat_after_stalls(|| async {
        let site = Site::start().await;
        let (mut winner, other) = (site.pod("a", BOTH).await, site.pod("b", BOTH).await);
        let browsers = winner.browsers(1).await;
        winner.subscription.shutdown().await;
        site.provider.state().is_held = true;
        let client = browsers[0].send(winner.port, "/", "cors").await;
        until("a refresh", || site.refreshes() > 0).await;
        drop(client);
        until("the end of the connection", || winner.plane.connections() == 0).await;
        let respond = async {
            // A drain that did not wait would be over by then.
            sleep(Duration::from_millis(300)).await;
            site.provider.state().is_held = false;
        };
        let plane = Arc::into_inner(winner.plane).expect("the subscriber is gone");
        tokio::join!(within("the drain", plane.drain(Duration::from_secs(60))), respond);
        race(&browsers[0], &[other]).await;
        assert_eq!(site.refreshes(), 1);
    })
    .await;
}

#[tokio::test]
async fn winner_that_dies_is_replaced_by_one_other_pod() {
    repeat_after_stalls(|| async {
        let site = Site::start().await;
        let mut pods = join_all(["a", "b", "c"].map(|name| site.pod(name, FIRST))).await;
        let (browsers, winner) = (pods[0].browsers(1).await, pods.remove(0));
        site.provider.state().ignores_next = true;
        let _client = browsers[0].send(winner.port, "/", "cors").await;
        until("a refresh", || site.refreshes() > 0).await;
        // It has no chance to give up its lease.
        winner.links[0].send_replace(Link::Frozen);
        drop(winner);
        race(&browsers[0], &pods).await;
        assert_eq!(site.refreshes(), 2);
    })
    .await;
}

#[tokio::test]
async fn pod_refreshes_while_the_operator_is_away_and_tells_the_next_one() {
    repeat_after_stalls(|| async {
        let site = Site::start().await;
        let alone = [site.pod("a", FIRST).await];
        site.worlds[0].stop();
        alone[0].reaches(0).await;
        let browsers = alone[0].browsers(1).await;
        race(&browsers[0], &alone).await;
        // An edit of the policy loses no result.
        alone[0].plane.apply(site.provider.config(2).into()).await;
        race(&browsers[0], &alone).await;
        alone[0].links[1].send_replace(Link::Open);
        alone[0].reaches(1).await;
        race(&browsers[0], &[site.pod("b", SECOND).await]).await;
        assert_eq!(site.refreshes(), 1);
    })
    .await;
}
