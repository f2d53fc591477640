//! How many connections a pod, a Gateway and a namespace may have.

use futures::{StreamExt, stream};
use postern_config::wire::{self, ClientState};
use postern_config::{Config, Inventory};
use postern_controller::channel::Limits;
use tonic::Code;

use super::world::{self, Client, World, next_update, within};

/// Returns a data plane that has acknowledged its first configuration.
async fn follower(world: &World, token: &str) -> Client {
    let mut client = Client::new(world, token).await;
    let update = client.update().await;
    client.acknowledge(&update).await;
    client
}

#[tokio::test]
async fn further_stream_of_a_pod_ends_the_one_that_it_replaces() {
    let world = World::start().await;
    world.publish(1, Config::default(), Config::default());
    let mut first = follower(&world, "shop@web-1").await;
    let mut others = Vec::new();
    for token in ["shop@web-2", "bank@web-1", "shop@web-1"] {
        others.push(follower(&world, token).await);
    }
    assert!(first.next().await.is_err());
    world.publish(2, super::listens(80), super::listens(80));
    for other in &mut others {
        other.update().await;
    }
}

#[tokio::test]
async fn gateway_may_have_hundreds_of_pods() {
    let world = World::start().await;
    world.publish(1, Config::default(), Config::default());
    let mut pods = Vec::new();
    // Both ends are in this process, which may be limited to 1,024 files.
    for number in 0..260 {
        pods.push(follower(&world, &format!("shop@web-{number}")).await);
    }
    assert!(world.telemetry.text().contains("postern_connected_dataplanes 260\n"));
}

#[tokio::test]
async fn further_stream_on_the_same_connection_ends_the_one_that_it_replaces() {
    let world = World::start().await;
    world.publish(1, Config::default(), Config::default());
    let channel = world.channel("shop@web-1");
    let mut client = within("connecting", channel.connect(world.address)).await.expect("a connection");
    let mut streams = Vec::new();
    for _ in 0..2 {
        let hello = wire::hello(&ClientState::default(), &Inventory::default());
        let mut request = tonic::Request::new(stream::iter(hello).chain(stream::pending()));
        request.metadata_mut().insert("authorization", channel.credential().expect("a token"));
        let mut updates =
            within("subscribing", client.subscribe(request)).await.expect("a stream").into_inner();
        assert!(matches!(within("an update", next_update(&mut updates)).await, Ok(Some(_))));
        streams.push(updates);
    }
    let ended = within("the end", next_update(&mut streams[0])).await;
    assert_eq!(ended.err().map(|status| status.code()), Some(Code::Aborted));
}

async fn refusal(world: &World, token: &str) -> String {
    let client = Client::subscribe(world, token, &ClientState::default(), &Inventory::default()).await;
    let status = client.err().expect("there is no room");
    assert_eq!(status.code(), Code::ResourceExhausted);
    status.message().into()
}

#[tokio::test]
async fn tenant_that_takes_all_it_can_keeps_no_other_namespace_out() {
    let world = World::with_limits(Limits { pending: 8, authenticated: 4, per_namespace: 3 }).await;
    world.publish(1, Config::default(), Config::default());
    let mut shop = Vec::new();
    for token in ["shop", "shop@web-1", "shop@web-2"] {
        shop.push(follower(&world, token).await);
    }
    assert!(refusal(&world, "shop").await.starts_with("the namespace has 3 connections"));
    shop[2] = follower(&world, "shop@web-2").await;

    let mut bank = [follower(&world, "bank@web-1").await, follower(&world, "bank@web-2").await];
    assert!(shop[2].next().await.is_err(), "the newest connection of the shop has made room");
    assert!(
        refusal(&world, "shop@web-2")
            .await
            .starts_with("the operator has reached its limit of 4 connections")
    );
    world.publish(2, super::listens(80), super::listens(80));
    for client in bank.iter_mut().chain(&mut shop[..2]) {
        client.update().await;
    }
}

#[tokio::test]
async fn connections_without_a_token_make_room_for_a_data_plane() {
    let world = World::with_limits(Limits { pending: 4, authenticated: 1, per_namespace: 1 }).await;
    world.publish(1, Config::default(), Config::default());
    let oldest = world.dial().await;
    let mut flood = Vec::new();
    for _ in 0..20 {
        flood.push(world.dial().await);
    }
    follower(&world, "shop@web-1").await;
    within("the eviction", world::end(oldest)).await;
}
