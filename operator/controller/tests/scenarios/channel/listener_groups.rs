//! Listeners that name X25519MLKEM768, as data planes get them.

use std::sync::Arc;

use postern_config::KeyExchangeGroup::{self, P256, X25519MlKem768};
use postern_config::wire::{self, ClientState, IncomingUpdate};
use postern_config::{Config, Listener, Protocol};

use super::world::{Client, World};

fn with(groups: [&[KeyExchangeGroup]; 2]) -> Config {
    let mut config = Config::default();
    for (name, groups) in ["a", "b"].into_iter().zip(groups) {
        let protocol = Protocol::Https { certificates: Vec::new(), client_validation: None };
        let mut listener = Listener::new(443, protocol, None);
        listener.tls.groups = groups.into();
        config.listeners.insert(name.into(), Arc::new(listener));
    }
    config
}

#[tokio::test]
async fn hybrid_group_is_sent_apart_from_a_listener_that_has_others() {
    let mut world = World::start().await;
    let (mixed, plain, only) = (&[X25519MlKem768, P256][..], &[P256][..], &[X25519MlKem768][..]);
    world.publish(1, Config::default(), Config::default());
    let (mut client, mut held) = (Client::new(&world, "shop").await, Config::default());
    let first = client.update().await;
    client.acknowledge(&first).await;
    for (generation, translated, sent, added) in [
        (2, [mixed, plain], [plain, plain], Some("a")),
        (3, [only, mixed], [only, plain], Some("b")),
        (4, [plain, mixed], [plain, plain], Some("b")),
        (5, [plain, plain], [plain, plain], None),
    ] {
        world.publish(generation, with(translated), Config::default());
        let update = client.update().await;
        let refused = added.map(|name| (format!("listener-groups/{name}").into(), "not supported".into()));
        let state = ClientState { refused: refused.into_iter().collect(), ..Client::state(&update) };
        client.report(wire::report(&state)).await;
        held.apply(IncomingUpdate::default().add(update).expect("valid").expect("complete").delta);
        let listener_groups =
            added.map(|name| (name.to_owned(), Arc::new(only.to_vec()))).into_iter().collect();
        assert_eq!(held, Config { listener_groups, ..with(sent) }, "{generation}");
        world.generation(generation).await;
        world.acknowledged(|it| it.is_some_and(|it| it.refused_listeners.is_empty())).await;
    }
}
