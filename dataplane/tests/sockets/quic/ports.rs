//! Opening, advertising and draining the sockets of HTTP/3.

use std::net::{Ipv4Addr, UdpSocket};
use std::sync::Arc;
use std::time::Duration;

use postern_config::{Http3, Port, Protocol};
use postern_dataplane::admin::{self, Readiness};
use postern_dataplane::{Plane, Settings};
use postern_dataplane_support::{TIMEOUT, apply, settings, within};
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use super::{LARGE, World, download, finish, status, until, with_http3};

fn advertising(port: u16) -> Option<String> {
    Some(format!("h3=\":{port}\"; ma=3600"))
}

#[tokio::test]
async fn turned_off_it_finishes_its_requests_and_can_be_turned_on_again() {
    let mut world = World::new().await;
    assert_eq!(world.alt_svc("a.test").await, advertising(443));
    let (address, client) = (world.address(), world.connect("a.test").await.expect("a handshake"));
    let running = download(&client, LARGE).await;
    world.apply(world.builder.build()).await;
    assert_eq!((world.applied.http3.len(), world.alt_svc("a.test").await), (0, None));
    until("GOAWAY", || client.is_going_away()).await;
    assert!(world.connect_to(address, "a.test").await.is_err());
    assert_eq!(finish(running).await, LARGE);

    let mut config = world.builder.build();
    Arc::make_mut(&mut config).set_http3(Http3 { advertised_port: Some(8443), ..Http3::default() });
    world.apply(config).await;
    assert_eq!(world.alt_svc("a.test").await, advertising(8443));
    assert_eq!(status(&world.connect("a.test").await.expect("a handshake"), "a.test").await, 200);
}

/// It has an address of its own, so that no socket of another test gets its port meanwhile.
async fn alone_at(ip: Ipv4Addr) -> World {
    let mut settings = Settings { advertise_bound_ports: true, drain: 10 * TIMEOUT, ..settings([443]) };
    settings.binds.overrides.insert(443.into(), (ip, 0).into());
    let mut binds = settings.binds.clone();
    let world = World::with(settings).await;
    let tcp = world.applied.open[&443.into()];
    if world.address() != tcp {
        return Box::pin(alone_at(ip)).await;
    }
    binds.overrides.extend([(443.into(), tcp), (Port::udp(443), tcp)]);
    world.plane.rebind(binds).await;
    world
}

#[tokio::test]
async fn port_that_is_taken_is_reported_and_not_advertised() {
    let mut world = alone_at(Ipv4Addr::new(127, 0, 61, 1)).await;
    let (address, mut other) = (world.address(), None);
    world.apply(world.builder.build()).await;
    until("the socket to close", || UdpSocket::bind(address).map(|socket| other = Some(socket)).is_ok())
        .await;
    world.apply(with_http3(&world.builder)).await;
    assert!(world.applied.failed[&Port::udp(443)].contains("stop the process that listens there"));
    assert_eq!(world.alt_svc("a.test").await, None);
    drop(other);
    until_open(&mut world, None).await;
    assert_eq!(world.alt_svc("a.test").await, advertising(address.port()));
}

/// Applies until all ports are open. A child process of another test holds copies of closed sockets while it starts.
async fn until_open(world: &mut World, config: Option<Arc<postern_config::Config>>) {
    let config = config.unwrap_or_else(|| with_http3(&world.builder));
    let applying = async {
        world.apply(Arc::clone(&config)).await;
        while !world.applied.failed.is_empty() {
            tokio::time::sleep(Duration::from_millis(2)).await;
            world.apply(Arc::clone(&config)).await;
        }
    };
    within("the ports", applying).await;
}

#[tokio::test]
async fn udp_listener_gets_the_port_when_the_open_requests_have_ended() {
    let mut world = alone_at(Ipv4Addr::new(127, 0, 61, 2)).await;
    let (address, client) = (world.address(), world.connect("a.test").await.expect("a handshake"));
    let running = download(&client, LARGE).await;
    let config = with_http3(&world.builder.clone().layer4("udp", Port::udp(443), "", Protocol::Udp));
    world.apply(Arc::clone(&config)).await;
    assert!(world.applied.failed[&Port::udp(443)].contains("opens when the earlier HTTP/3 connections"));
    assert_eq!(finish(running).await, LARGE);
    client.quic.close(0x100u32.into(), b"");
    until_open(&mut world, Some(config)).await;
    assert_eq!((world.applied.open[&Port::udp(443)], world.alt_svc("a.test").await), (address, None));
}

#[tokio::test]
async fn successor_serves_http3_when_the_open_requests_have_ended() {
    let world = alone_at(Ipv4Addr::new(127, 0, 61, 3)).await;
    let old = world.connect("a.test").await.expect("a handshake");
    let running = download(&old, LARGE).await;
    let settings = Settings { advertise_bound_ports: true, drain: 10 * TIMEOUT, ..settings([443]) };
    let mut successor = Plane::start(settings).expect("threads");
    within("the hand-over", world.plane.hand_over(&mut successor)).await;
    apply(&successor, with_http3(&world.builder)).await;
    assert_eq!(world.alt_svc("a.test").await, None);
    assert_eq!(finish(running).await, LARGE);
    drop(old);
    within("Alt-Svc", async { while world.alt_svc("a.test").await.is_none() {} }).await;
    let applied = apply(&successor, with_http3(&world.builder)).await;
    let new = world.connect_to(applied.http3[&443], "a.test").await.expect("a handshake");
    assert_eq!(status(&new, "a.test").await, 200);
}

#[tokio::test]
async fn reopened_port_serves_new_clients_on_all_workers_and_finishes_its_requests() {
    let mut world = World::with(Settings { drain: 10 * TIMEOUT, ..settings([443]) }).await;
    let old = world.connect("a.test").await.expect("a handshake");
    let running = download(&old, LARGE).await;
    for _ in 0..2 {
        world.apply(world.builder.build()).await;
        until("GOAWAY", || old.is_going_away()).await;
        world.apply(with_http3(&world.builder)).await;
        assert_eq!(world.alt_svc("a.test").await, advertising(443));
        for _ in 0..6 {
            let new = world.connect("a.test").await.expect("a handshake");
            assert_eq!((status(&new, "a.test").await, new.is_going_away()), (200, false));
        }
    }
    assert_eq!(finish(running).await, LARGE);
}

#[tokio::test]
async fn deadline_of_the_drain_ends_only_the_old_connections_of_a_reopened_port() {
    let mut world = World::with(Settings { drain: Duration::from_millis(300), ..settings([443]) }).await;
    let old = world.connect("a.test").await.expect("a handshake");
    let _unread = download(&old, LARGE).await;
    world.apply(world.builder.build()).await;
    world.apply(with_http3(&world.builder)).await;
    let new = world.connect("a.test").await.expect("a handshake");
    within("the deadline", old.quic.closed()).await;
    assert_eq!(status(&new, "a.test").await, 200);
}

#[tokio::test]
async fn advertised_port_is_offered_to_the_clients_of_one_port() {
    let mut world = World::with(settings([443, 8443])).await;
    for (advertised, behind, of_443) in [(30443, 443, advertising(30443)), (8443, 8443, None)] {
        let mut config = world.builder.clone().https("other", 8443, "a.test", &["server"]).build();
        Arc::make_mut(&mut config).set_http3(Http3 { advertised_port: Some(advertised), ..Http3::default() });
        world.apply(config).await;
        assert_eq!(Vec::from_iter(world.applied.http3.keys().copied()), [behind]);
        assert_eq!(world.alt_svc("a.test").await, of_443);
    }
}

#[tokio::test]
async fn goaway_precedes_the_drain_and_the_probe_passes_until_requests_have_ended() {
    let world = World::new().await;
    let client = world.connect("a.test").await.expect("a handshake");
    let running = download(&client, LARGE).await;
    world.plane.leave();
    until("GOAWAY", || client.is_going_away()).await;
    let late = world.connect("a.test").await.expect("a load balancer may still send clients here");
    until("its GOAWAY", || late.is_going_away()).await;
    drop(late);

    let (plane, (_readiness, ready)) =
        (Arc::new(world.plane), tokio::sync::watch::channel(Readiness::Leaving));
    let admin =
        admin::start((Ipv4Addr::LOCALHOST, 0).into(), Arc::downgrade(&plane), ready).await.expect("a port");
    let passes = async |path: &str| {
        let (mut tcp, mut status) = (tokio::net::TcpStream::connect(admin).await.expect("open"), [0; 12]);
        tcp.write_all(format!("GET {path} HTTP/1.1\r\nhost: a\r\n\r\n").as_bytes()).await.expect("open");
        tcp.read_exact(&mut status).await.expect("a response");
        status.ends_with(b"200")
    };
    assert!(!passes("/readyz").await);
    let drained = tokio::spawn(Arc::into_inner(plane).expect("one owner").drain(10 * TIMEOUT));
    assert!(passes("/readyz?serving").await);
    assert_eq!(finish(running).await, LARGE);
    drop(client);
    within("the drain", drained).await.expect("no panic");
    assert!(!passes("/readyz?serving").await);
}
