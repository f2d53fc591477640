//! Clients whose address changes.

use std::net::Ipv4Addr;
use std::sync::atomic::Ordering::SeqCst;

use bytes::Bytes;
use postern_dataplane_support::{Http3, await_metric, settings, within};

use super::link::Link;
use super::{LARGE, World, download, finish, status, until};

const OTHER: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 2);

async fn seen_as(client: &Http3) -> Bytes {
    within("a response", client.get("https://a.test/client")).await.expect("a response").body
}

/// The kernel gives about half of the new ports to the other worker.
#[tokio::test]
async fn all_connections_survive_a_new_port_with_two_workers() {
    let world = World::new().await;
    for _ in 0..100 {
        let client = world.connect("a.test").await.expect("a handshake");
        assert_eq!(status(&client, "a.test").await, 200);
        client.rebind(Ipv4Addr::LOCALHOST.into()).expect("a free port");
        assert_eq!(status(&client, "a.test").await, 200);
    }
}

#[tokio::test]
async fn requests_have_the_new_address_and_downloads_go_on() {
    let world = World::new().await;
    let client = world.connect("a.test").await.expect("a handshake");
    assert_eq!(seen_as(&client).await, "127.0.0.1");
    let running = download(&client, LARGE).await;
    client.rebind(OTHER.into()).expect("a free port");
    assert_eq!(finish(running).await, LARGE);
    assert_eq!(seen_as(&client).await, "127.0.0.2");
}

#[tokio::test]
async fn address_at_which_the_client_receives_nothing_is_never_used() {
    let world = World::new().await;
    let link = Link::to(world.address(), 0).await;
    let client = world.connect_to(link.address, "a.test").await.expect("a handshake");
    assert_eq!(seen_as(&client).await, "127.0.0.1");
    link.state.is_one_way.store(true, SeqCst);
    let come_back = async {
        until("a challenge", || link.state.unanswered.load(SeqCst) > 0).await;
        link.state.is_one_way.store(false, SeqCst);
    };
    assert_eq!(tokio::join!(seen_as(&client), come_back).0, "127.0.0.1");
}

#[tokio::test]
async fn connection_counts_for_its_new_address() {
    let mut settings = settings([443]);
    settings.limits.connections_per_client = 1;
    let world = World::with(settings).await;
    let first = world.connect("a.test").await.expect("a handshake");
    assert_eq!(status(&first, "a.test").await, 200);
    assert!(world.connect("a.test").await.is_err());
    await_metric(&world.plane, "reason=\"connections_per_client\"").await;
    first.rebind(OTHER.into()).expect("a free port");
    assert_eq!(seen_as(&first).await, "127.0.0.2");

    let second = world.connect("a.test").await.expect("the first address has room again");
    assert_eq!(status(&second, "a.test").await, 200);
    second.rebind(OTHER.into()).expect("a free port");
    assert!(within("the end", second.get("https://a.test/")).await.is_err());
    assert_eq!(status(&first, "a.test").await, 200);
}

/// Opens a stream from the first address, and sends its head after `change`. Returns the frames of the response.
async fn late_head(client: &Http3, change: impl FnOnce()) -> Vec<u8> {
    /// `GET https://a.test/client`, as a frame.
    const HEAD: &[u8] = b"\x01\x15\0\0\xd1\xd7\x50\x06a.test\x51\x07/client";
    let (mut send, mut receive) = client.quic.open_bi().await.expect("open");
    // A later stream opens all earlier ones.
    assert_eq!(seen_as(client).await, "127.0.0.1");
    change();
    send.write_all(HEAD).await.expect("open");
    drop(send);
    within("a response", receive.read_to_end(1000)).await.expect("a response")
}

#[tokio::test]
async fn request_has_the_address_of_its_head_if_that_is_validated() {
    let world = World::new().await;
    let client = world.connect("a.test").await.expect("a handshake");
    let response = late_head(&client, || client.rebind(OTHER.into()).expect("a free port")).await;
    assert!(response.ends_with(b"127.0.0.2"), "{}", response.escape_ascii());

    let link = Link::to(world.address(), 0).await;
    let client = world.connect_to(link.address, "a.test").await.expect("a handshake");
    let come_back = async {
        until("a challenge", || link.state.unanswered.load(SeqCst) > 0).await;
        link.state.is_one_way.store(false, SeqCst);
    };
    let forged = late_head(&client, || link.state.is_one_way.store(true, SeqCst));
    assert!(tokio::join!(forged, come_back).0.ends_with(b"127.0.0.1"));
}
