//! Round robin and slow start, and the algorithms on routes that forward connections and datagrams.

use std::collections::BTreeSet;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::Ordering::SeqCst;

use postern_config::{Config, Port, Protocol};
use postern_dataplane_support::{ConfigBuilder, Origin, serve, settings, within};
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpSocket, UdpSocket};

use super::{EJECTIONS, addresses, check, config_to, counter, in_turn, servers, shares, start, until};

#[test]
fn round_robin_takes_the_endpoints_in_turn_on_all_workers() {
    let servers = servers::<3>();
    let config = config_to(&in_turn(json!({})), &addresses(&servers));
    let gateway = super::Gateway::with(|settings| settings.workers = 2, config);
    let mut clients = [gateway.client(), gateway.client()];
    let ask = |n: usize| {
        clients[n % 2].send(super::GET);
        clients[n % 2].answer().body
    };
    let names: Vec<_> = (0..30).map(ask).collect();
    assert!(names.windows(3).all(|round| BTreeSet::from_iter(round).len() == 3), "{names:?}");
}

#[test]
fn mirror_to_the_same_backend_takes_no_turns_from_requests() {
    let servers = servers::<2>();
    let mut config = config_to(&in_turn(json!({})), &addresses(&servers));
    super::action(&mut config)["filters"] =
        json!([{ "type": "requestMirror", "backend": super::WEB, "numerator": 1, "denominator": 1 }]);
    assert_eq!(shares(&start(config), &servers, 40), [20, 20]);
}

#[test]
fn new_and_recovered_endpoints_start_slowly_until_the_time_is_over() {
    for algorithm in ["roundRobin", "leastRequest"] {
        let servers = servers::<3>();
        let settings = |time: u32| json!({ "loadBalancing": { "algorithm": algorithm, "slowStart": time }, "health": { "active": check() } });
        let mut gateway = start(config_to(&settings(3_600_000), &addresses(&servers[..2])));
        gateway.apply(config_to(&settings(3_600_000), &addresses(&servers)));
        let [first, second, new] = shares(&gateway, &servers, 420);
        assert!(
            first > 130 && second > 130 && (1..60).contains(&new),
            "{algorithm}: {first}, {second}, {new}"
        );
        servers[1].ready.store(503, SeqCst);
        until("an ejection", || counter(&gateway, EJECTIONS) == 1);
        servers[1].ready.store(200, SeqCst);
        servers[1].await_checks(2);
        let [first, recovered, _] = shares(&gateway, &servers, 240);
        assert!(first > 150 && (1..60).contains(&recovered), "{algorithm}: {first}, {recovered}");
        gateway.apply(config_to(&settings(50), &addresses(&servers)));
        until("equal shares", || shares(&gateway, &servers, 150).iter().all(|it| *it > 35));
    }
}

/// Returns a route on a port to two backends with this algorithm, which have two of the endpoints each.
fn forwarding(port: Port, protocol: Protocol, algorithm: &Value, endpoints: &[SocketAddr]) -> Arc<Config> {
    let builder = ConfigBuilder::new()
        .layer4("in", port, "", protocol)
        .layer4_route("r", &["in"], "", &[("a", 1), ("b", 1)])
        .backend("a", endpoints[..2].to_vec())
        .backend("b", endpoints[2..].to_vec());
    let mut config = (*builder.build()).clone();
    for key in ["test/a:80", "test/b:80"] {
        let settings = serde_json::from_value(json!({ "loadBalancing": { "algorithm": algorithm } }));
        config.backend_settings.insert(key.parse().expect("a key"), Arc::new(settings.expect("settings")));
    }
    Arc::new(config)
}

/// Returns the address of a client on loopback.
fn client(number: u8) -> SocketAddr {
    (Ipv4Addr::new(127, 0, 1, number), 0).into()
}

/// Returns the number of the endpoint that a new connection or session of a client reaches.
async fn reached(port: Port, gateway: SocketAddr, client: SocketAddr) -> u8 {
    if port == Port::udp(port.number) {
        let (socket, mut answer) = (UdpSocket::bind(client).await.expect("a free port"), [0]);
        socket.send_to(b"?", gateway).await.expect("sent");
        within("an answer", socket.recv(&mut answer)).await.expect("an answer");
        return answer[0];
    }
    let socket = TcpSocket::new_v4().expect("a socket");
    socket.bind(client).expect("a free port");
    within("an answer", socket.connect(gateway).await.expect("open").read_u8()).await.expect("an answer")
}

#[tokio::test]
#[cfg_attr(not(target_os = "linux"), ignore = "only Linux has all of 127.0.0.0/8 on loopback")]
async fn connections_and_datagrams_follow_the_algorithm() {
    let (mut origins, mut udp) = (Vec::new(), Vec::new());
    for number in 0..4 {
        origins
            .push(Origin::start("", move |_, mut tcp| async move { _ = tcp.write_u8(number).await }).await);
        let socket = UdpSocket::bind("127.0.0.1:0").await.expect("a free port");
        udp.push(socket.local_addr().expect("it is bound"));
        tokio::spawn(async move {
            while let Ok((_, peer)) = socket.recv_from(&mut [0; 8]).await {
                socket.send_to(&[number], peer).await.expect("sent");
            }
        });
    }
    let tcp: Vec<_> = origins.iter().map(|it| it.address).collect();
    for (port, protocol, endpoints) in
        [(Port::from(90), Protocol::Tcp, tcp), (Port::udp(90), Protocol::Udp, udp)]
    {
        let run = async |algorithm: Value, clients: Vec<SocketAddr>| {
            let config = forwarding(port, protocol.clone(), &algorithm, &endpoints);
            let ((_plane, applied), mut numbers) = (serve(settings([port]), config).await, Vec::new());
            for client in clients {
                numbers.push(reached(port, applied.open[&port], client).await);
            }
            numbers
        };
        let (by_address, many) =
            (json!({ "consistentHash": ["client.address"] }), Vec::from_iter((1..=80).map(client)));
        let first = run(by_address.clone(), many.clone()).await;
        assert_eq!(BTreeSet::from_iter(&first).len(), 4);
        assert_eq!(run(by_address, many.clone()).await, first, "other client ports, and another replica");
        let by_port =
            run(json!({ "consistentHash": ["client.address", "client.port"] }), vec![client(1); 80]).await;
        assert_eq!(BTreeSet::from_iter(by_port).len(), 4);
        let mut turns = run(json!("roundRobin"), many).await;
        turns.retain(|number| *number < 2);
        assert!(turns.len() > 30 && turns.windows(2).all(|pair| pair[0] != pair[1]), "{turns:?}");
    }
}
