//! How long UDP sessions last, and which ones make room for others.

use std::net::SocketAddr;
use std::time::Duration;

use postern_config::{Port, Protocol};
use postern_dataplane::{Limits, Plane, Settings};
use postern_dataplane_support::{ConfigBuilder, await_metric, serve, settings, within};
use tokio::net::UdpSocket;
use tokio::time::sleep;

const PORTS: [Port; 2] = [Port::udp(1), Port::udp(2)];

/// A gateway with two ports that lead to one backend.
struct Setup {
    plane: Plane,
    ports: [SocketAddr; 2],
    backend: UdpSocket,
}

/// A client, and the address from which the backend hears it.
struct Client(UdpSocket, SocketAddr);

impl Setup {
    async fn start(workers: usize, limits: Limits) -> Self {
        let backend = UdpSocket::bind("127.0.0.1:0").await.expect("a free port");
        let builder = ConfigBuilder::new()
            .layer4("one", PORTS[0], "", Protocol::Udp)
            .layer4("two", PORTS[1], "", Protocol::Udp)
            .layer4_route("r", &["one", "two"], "", &[("b", 1)])
            .backend("b", [backend.local_addr().expect("bound")]);
        let (plane, applied) = serve(Settings { workers, limits, ..settings(PORTS) }, builder.build()).await;
        Self { plane, ports: PORTS.map(|port| applied.open[&port]), backend }
    }

    /// Sends one datagram from a new client, which has to reach the backend.
    async fn send(&self, port: usize) -> Client {
        let socket = UdpSocket::bind("127.0.0.1:0").await.expect("a free port");
        socket.send_to(b"?", self.ports[port]).await.expect("sent");
        let (_, session) = within("the datagram", self.backend.recv_from(&mut [0])).await.expect("received");
        Client(socket, session)
    }

    /// Sends one datagram from the backend, which has to reach the client.
    async fn respond(&self, Client(socket, session): &Client) {
        self.backend.send_to(b"!", session).await.expect("sent");
        within("the response", socket.recv(&mut [0])).await.expect("received");
    }

    async fn ask(&self, port: usize) -> Client {
        let client = self.send(port).await;
        self.respond(&client).await;
        client
    }
}

#[tokio::test]
async fn session_outlasts_its_first_response_unless_its_client_needs_the_room() {
    let free = Setup::start(1, Limits::default()).await;
    let limited = Setup::start(1, Limits { connections_per_client: 4, ..Limits::default() }).await;
    let client = free.ask(0).await;
    let _all = [limited.ask(0).await, limited.ask(0).await, limited.ask(0).await, limited.ask(0).await];
    await_metric(&limited.plane, "postern_udp_sessions 2").await;
    limited.ask(0).await;
    sleep(Duration::from_millis(1200)).await;
    free.respond(&client).await;
}

#[tokio::test]
async fn clients_with_their_response_make_room_before_one_that_waits() {
    let setup = Setup::start(1, Limits { udp_sessions: 4, ..Limits::default() }).await;
    let waiting = setup.send(0).await;
    let mut others = Vec::new();
    for _ in 0..20 {
        others.push(setup.ask(0).await);
    }
    setup.respond(&waiting).await;
}

#[tokio::test]
async fn sessions_of_another_port_and_worker_make_room() {
    let setup = Setup::start(4, Limits { udp_sessions: 8, ..Limits::default() }).await;
    let mut clients = Vec::new();
    for _ in 0..8 {
        clients.push(setup.ask(0).await);
    }
    // On a busy machine, the other workers may be too late for the first datagram, and the client asks again.
    let socket = UdpSocket::bind("127.0.0.1:0").await.expect("a free port");
    let asks = async {
        loop {
            socket.send_to(b"?", setup.ports[1]).await.expect("sent");
            sleep(Duration::from_millis(200)).await;
        }
    };
    let mut buffer = [0];
    tokio::select! {
        () = asks => {}
        received = within("the datagram", setup.backend.recv(&mut buffer)) => assert_eq!(received.ok(), Some(1)),
    }
}

#[cfg(target_os = "linux")]
#[test]
fn default_limit_on_sessions_leaves_local_ports_free() {
    let range = std::fs::read_to_string("/proc/sys/net/ipv4/ip_local_port_range").expect("the range");
    let ends: Vec<usize> = range.split_whitespace().map(|end| end.parse().expect("a port")).collect();
    assert!(Limits::default().udp_sessions < ends[1] - ends[0]);
}

#[tokio::test]
async fn datagram_long_after_a_refused_one_goes_to_another_endpoint() {
    let backend = UdpSocket::bind("127.0.0.1:0").await.expect("a free port");
    // Nobody listens on port 1.
    let endpoints = [backend.local_addr().expect("bound"), ([127, 0, 0, 1], 1).into()];
    let builder = ConfigBuilder::new().layer4("one", PORTS[0], "", Protocol::Udp);
    let config = builder.layer4_route("r", &["one"], "", &[("b", 1)]).backend("b", endpoints).build();
    // Each data plane remembers failures by itself, and for a short time only.
    let mut cases = Vec::new();
    for number in 0..12_u8 {
        let (plane, applied) = serve(Settings { workers: 1, ..settings([PORTS[0]]) }, config.clone()).await;
        let client = UdpSocket::bind("127.0.0.1:0").await.expect("a free port");
        client.connect(applied.open[&PORTS[0]]).await.expect("a local address");
        client.send(&[0, number]).await.expect("sent");
        cases.push((plane, client, number));
    }
    sleep(Duration::from_millis(1500)).await;
    for (_plane, client, number) in &cases {
        client.send(&[1, *number]).await.expect("sent");
        let mut received = [0; 2];
        while received != [1, *number] {
            within("the second datagram", backend.recv(&mut received)).await.expect("received");
        }
    }
}
