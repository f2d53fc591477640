//! The data planes of a Gateway share their placements and one queue for model servers, and balance alone without the operator.

use std::collections::BTreeSet;
use std::io::Write as _;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use postern_config::Config;
use postern_dataplane_support::blocking::{Backend, Client, Peer};
use postern_dataplane_support::{ConfigBuilder, rule};
use serde_json::{Value, json};
use tokio::time::sleep;

use super::sharing::{Link, Replica, WAY, three};
use super::stalls::{let_run, repeat_after_stalls};
use super::world::{World, within};

/// Servers that keep each request until the test responds to it.
struct Servers {
    all: Vec<Backend>,
    /// The request lines so far, each with its connection.
    received: Arc<Mutex<Vec<(String, Peer)>>>,
}

impl Servers {
    fn start(count: usize) -> Self {
        let received = Arc::<Mutex<Vec<_>>>::default();
        let start = |_| {
            let received = Arc::clone(&received);
            Backend::start(move |mut peer| {
                let line = peer.request().map(|request| request.line().to_owned());
                received.lock().expect("no panic").extend(line.map(|line| (line, peer)));
            })
        };
        Self { all: (0..count).map(start).collect(), received }
    }

    fn config(&self, limits: Value) -> Config {
        let endpoints = BTreeSet::from_iter(self.all.iter().map(Backend::address));
        let builder = ConfigBuilder::new().http("web", 80).backend("app", endpoints);
        let mut config = Config::clone(&builder.route("app", &["web"], [rule("/", "app")]).build());
        let key = config.backends.keys().next().expect("a backend").clone();
        let settings = json!({ "loadBalancing": { "algorithm": "prefix" }, "limits": limits });
        config.backend_settings.insert(key, serde_json::from_value(settings).expect("settings"));
        config
    }

    fn count(&self) -> usize {
        self.received.lock().expect("no panic").len()
    }

    /// Waits for the request with an index, and returns its line and its server.
    async fn request(&self, index: usize) -> (String, SocketAddr) {
        let arrived = async {
            while self.count() <= index {
                sleep(Duration::from_millis(5)).await;
            }
        };
        within("a request", arrived).await;
        let (line, peer) = &self.received.lock().expect("no panic")[index];
        (line.clone(), peer.stream.local_addr().expect("it is bound"))
    }

    fn respond(&self, index: usize) {
        let stream = &mut self.received.lock().expect("no panic")[index].1.stream;
        stream
            .write_all(b"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n")
            .expect("it is open");
    }
}

/// Sends the prompt with a number, which is also the path.
fn send(replica: &Replica, number: usize) -> Client {
    let body = json!({ "prompt": format!("{number:>8}").repeat(500) }).to_string();
    let mut client = Client::connect(([127, 0, 0, 1], replica.port).into());
    client
        .send(format!("POST /{number} HTTP/1.1\r\nHost: a\r\nContent-Length: {}\r\n\r\n{body}", body.len()));
    client
}

#[tokio::test]
async fn replicas_and_newcomers_send_a_prompt_to_the_same_server() {
    repeat_after_stalls(share_placements).await;
}

async fn share_placements() {
    let (world, servers) = (World::start().await, Servers::start(4));
    world.publish(1, servers.config(Value::Null), Config::default());
    let mut all = Vec::from(three(&world).await);
    let mut rounds = Vec::new();
    for round in 0..3 {
        if round == 2 {
            all.insert(2, Replica::start(&world, "shop@d", Link::Open).await);
            all[2].reaches([4, 4, 0]).await;
        }
        let_run(WAY).await;
        let mut placed = Vec::new();
        for number in 0..12 {
            let (_client, index) = (send(&all[round], number), 12 * round + number);
            placed.push(servers.request(index).await.1);
            servers.respond(index);
        }
        rounds.push(placed);
    }
    assert!(rounds.iter().all(|placed| *placed == rounds[0]), "{rounds:?}");
    assert_eq!(BTreeSet::from_iter(&rounds[0]).len(), 4);
}

#[tokio::test]
async fn replicas_have_one_queue_in_the_order_of_arrival_until_one_is_cut_off() {
    repeat_after_stalls(share_one_queue).await;
}

async fn share_one_queue() {
    let (world, servers) = (World::start().await, Servers::start(2));
    let limits = json!({ "requests": 1, "pending": 9, "isPerEndpoint": true });
    world.publish(1, servers.config(limits), Config::default());
    let (all, mut clients) = (three(&world).await, Vec::new());
    for (number, replica) in [0, 1, 2, 0, 1, 2].into_iter().enumerate() {
        clients.push(send(&all[replica], number));
        let_run(WAY / 2).await;
    }
    assert_eq!(servers.count(), 2);
    assert_ne!(servers.request(0).await.1, servers.request(1).await.1);

    // The replica whose request ends has a request in its own queue, but another has an older one.
    for ended in 0..3 {
        let (_, server) = servers.request(ended).await;
        servers.respond(ended);
        assert_eq!(servers.request(ended + 2).await, (format!("POST /{} HTTP/1.1", ended + 2), server));
        let_run(WAY / 2).await;
        assert_eq!(servers.count(), ended + 3);
    }
    all[2].link.send_replace(Link::Frozen);
    assert_eq!(servers.request(5).await.0, "POST /5 HTTP/1.1");
}
