//! Limits on handshakes and connections, and Retry.

use std::sync::atomic::Ordering::SeqCst;
use std::time::Duration;

use postern_dataplane::Settings;
use postern_dataplane_support::{await_metric, http3, settings};

use super::link::Link;
use super::{World, status, until};

/// Begins a handshake that cannot end, since the client gets no response.
async fn unfinished(world: &World) -> (Link, quinn::Connecting) {
    let link = Link::to(world.address(), 0).await;
    link.state.is_one_way.store(true, SeqCst);
    let endpoint = http3::endpoint_for(link.address).expect("a free port");
    let connecting = endpoint.connect_with(http3::config(&world.ca.client(&[])), link.address, "a.test");
    until("a response", || link.state.unanswered.load(SeqCst) > 0).await;
    (link, connecting.expect("a configuration"))
}

#[tokio::test]
async fn unvalidated_handshakes_are_bounded_and_then_clients_get_a_retry() {
    let mut settings = Settings { workers: 1, ..settings([443]) };
    settings.limits.handshake = Duration::from_secs(600);
    let world = World::with(settings).await;
    let calm = Link::to(world.address(), 0).await;
    let early = world.connect_to(calm.address, "a.test").await.expect("a handshake");
    assert_eq!((status(&early, "a.test").await, calm.state.retries.load(SeqCst)), (200, 0));

    let _held = futures::future::join_all((0..70).map(|_| unfinished(&world))).await;
    assert_eq!(world.plane.connections(), 1 + 64);
    let busy = Link::to(world.address(), 0).await;
    let late = world.connect_to(busy.address, "a.test").await.expect("a handshake");
    assert_eq!(status(&late, "a.test").await, 200);
    assert!(busy.state.retries.load(SeqCst) > 0);
}

#[tokio::test]
async fn unfinished_handshake_times_out() {
    let mut settings = settings([443]);
    settings.limits.handshake = Duration::from_millis(100);
    let world = World::with(settings).await;
    drop(unfinished(&world).await);
    await_metric(&world.plane, "reason=\"timeout\"").await;
    until("its slot", || world.plane.connections() == 0).await;
}

#[tokio::test]
async fn connections_share_the_limit_with_tcp() {
    let mut settings = settings([443]);
    (settings.limits.connections, settings.limits.handshake) = (2, Duration::from_secs(600));
    let world = World::with(settings).await;
    let _tcp = tokio::net::TcpStream::connect(world.applied.open[&443.into()]).await.expect("open");
    let client = world.connect("a.test").await.expect("a handshake");
    assert_eq!(status(&client, "a.test").await, 200);
    until("both", || world.plane.connections() == 2).await;
    assert!(world.connect("a.test").await.is_err());
    client.quic.close(0x100_u32.into(), b"");
    until("its slot", || world.plane.connections() == 1).await;
    assert!(world.connect("a.test").await.is_ok());
}
