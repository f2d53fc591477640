//! Opening, advertising and draining the sockets of HTTP/3.

use std::net::{Ipv4Addr, UdpSocket};
use std::sync::Arc;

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
    let mut settings = Settings { advertise_bound_ports: true, ..settings([443]) };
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
            world.apply(Arc::clone(&config)).await;
        }
    };
    within("the ports", applying).await;
}

#[tokio::test]
async fn udp_listener_takes_the_port_from_open_connections() {
    let mut world = alone_at(Ipv4Addr::new(127, 0, 61, 2)).await;
    let (address, client) = (world.address(), world.connect("a.test").await.expect("a handshake"));
    let _running = download(&client, LARGE).await;
    let config = with_http3(&world.builder.clone().layer4("udp", Port::udp(443), "", Protocol::Udp));
    until_open(&mut world, Some(config)).await;
    assert_eq!((world.applied.open[&Port::udp(443)], world.alt_svc("a.test").await), (address, None));
}

#[tokio::test]
async fn successor_serves_http3() {
    let world = World::new().await;
    let old = world.connect("a.test").await.expect("a handshake");
    assert_eq!(status(&old, "a.test").await, 200);
    let mut successor = Plane::start(settings([443])).expect("threads");
    within("the hand-over", world.plane.hand_over(&mut successor)).await;
    let applied = apply(&successor, with_http3(&world.builder)).await;
    within("the old connection to end", old.quic.closed()).await;
    let new = world.connect_to(applied.http3[&443], "a.test").await.expect("a handshake");
    assert_eq!(status(&new, "a.test").await, 200);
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
