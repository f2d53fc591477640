//! Tests of the channel between an operator and data planes, over real sockets, with an API server that reviews tokens.

mod deletion;
mod lifetime;
mod limits;
mod listener_groups;
mod log_level;
mod models;
mod refreshes;
mod replicas;
mod sharing;
mod stalls;
mod tickets;
mod tokens;
pub mod world;

use std::time::Duration;

use postern_config::wire::{self, ClientState};
use postern_config::{
    Backend, BackendKey, Certificate, Config, Digest, Inventory, Listener, ObjectKey, PrivateKey, Protocol,
    Route, RouteName, VersionedConfig,
};
use postern_controller::Acknowledged;
use postern_controller::channel::IDLE_TIMEOUT;
use postern_dataplane::{Binds, Plane, Settings, Subscriber};
use serde_json::json;
use tokio::time::{Instant, sleep};
use tonic::Code;
use world::{Client, Pair, World, free_port, status_of, within};

fn listens(port: u16) -> Config {
    let mut config = Config::default();
    let listener = Listener::new(port, Protocol::Http, None);
    config.listeners.insert("web".into(), listener.into());
    config
}

fn with_endpoints(mut config: Config, count: u16) -> Config {
    for name in ["a", "b"] {
        let endpoints = (0..if name == "a" { count } else { 1 }).map(|n| ([10, 0, 0, 1], 8000 + n).into());
        let key = BackendKey::of_service(ObjectKey::new("shop", name), 80);
        config.backends.insert(key, Backend { endpoints: endpoints.collect(), ..Backend::default() }.into());
    }
    config
}

fn with_key(mut config: Config, chain: &str, key: &str) -> Config {
    let certificate = Certificate { chain: chain.into(), key: PrivateKey::new(key) };
    config.certificates.insert(ObjectKey::new("shop", "tls"), certificate.into());
    config
}

#[tokio::test]
async fn only_the_service_account_of_a_gateway_is_authenticated() {
    let world = World::start().await;
    world.publish(1, Config::default(), Config::default());
    for (token, code) in [
        ("", Code::Unauthenticated),
        ("nobody's", Code::Unauthenticated),
        ("expired", Code::Unauthenticated),
        ("for-another-audience", Code::Unauthenticated),
        ("of-a-server-without-audiences", Code::Unauthenticated),
        ("another-account-of-the-namespace", Code::PermissionDenied),
        ("same-names-in-another-namespace", Code::PermissionDenied),
        ("account-that-someone-else-made", Code::PermissionDenied),
        ("account-of-an-earlier-gateway", Code::PermissionDenied),
        ("a-person", Code::PermissionDenied),
    ] {
        let refused = Client::subscribe(&world, token, &ClientState::default(), &Inventory::default()).await;
        assert_eq!(refused.err().map(|status| status.code()), Some(code), "{token}");
    }
    let mut client = Client::new(&world, "shop").await;
    assert_eq!(client.update().await.set.len(), 0);
}

#[tokio::test]
async fn a_gateway_gets_no_private_key_of_another() {
    let world = World::start().await;
    let (ours, theirs) = ("canary-of-shop", "canary-of-bank");
    world.publish(1, with_key(listens(80), "chain", ours), with_key(listens(80), "chain", theirs));
    for (token, own, foreign) in [("shop", ours, theirs), ("bank", theirs, ours)] {
        let mut client = Client::new(&world, token).await;
        let seen = format!("{:?}", client.update().await);
        assert!(seen.contains(own) && !seen.contains(foreign), "{token}");
    }
}

#[tokio::test]
async fn data_planes_of_a_gateway_have_the_same_session_keys_if_a_route_needs_them() {
    let world = World::start().await;
    let persistence = json!({ "token": { "type": "header", "name": "x-session" } });
    let backend =
        json!({ "target": { "backend": "shop/a:80" }, "weight": 1, "sessionPersistence": persistence });
    let rule = json!({ "index": 0, "matches": [{}], "action": { "type": "forward", "backends": [backend] } });
    let route = json!({ "created": 0, "attachments": [], "rules": [rule] });
    let mut config = listens(80);
    let name: RouteName = "HTTPRoute/shop/app".parse().expect("a name");
    config.routes.insert(name, serde_json::from_value(route).expect("a route"));
    world.publish(1, config, listens(80));
    let keys = async |token| {
        let update = Client::new(&world, token).await.update().await;
        let keys = update.set.into_iter().filter(|resource| resource.key.starts_with("session-key/"));
        keys.map(|resource| resource.body).collect::<Vec<_>>()
    };
    let shop = keys("shop").await;
    assert!(shop.len() == 1 && shop == keys("shop").await && keys("bank").await.is_empty());
}

#[tokio::test]
async fn data_planes_get_session_keys_for_a_login_without_its_own() {
    let world = World::start().await;
    let [shop, bank] = [json!([]), json!([vec![7; 32]])].map(|keys| {
        let oidc = json!({
            "provider": { "issuer": "https://id.example" }, "clientId": "a", "scopes": ["openid"],
            "callbackPath": "/a", "logoutPath": "/b", "session": { "ttl": 1000, "keys": keys },
        });
        let policy = serde_json::from_value(json!({ "authentication": [{ "method": { "oidc": oidc } }] }));
        let mut config = listens(80);
        config.access_policies.insert("shop/login".into(), policy.expect("a policy"));
        config
    });
    world.publish(1, shop, bank);
    for (token, count) in [("shop", 1), ("bank", 0)] {
        let update = Client::new(&world, token).await.update().await;
        assert_eq!(update.set.iter().filter(|it| it.key.starts_with("session-key/")).count(), count);
    }
}

#[tokio::test]
async fn a_change_of_endpoints_sends_one_backend_and_a_reconnect_only_the_difference() {
    let world = World::start().await;
    let (first, second) = (with_endpoints(listens(80), 1), with_endpoints(listens(80), 2));
    world.publish(1, first.clone(), Config::default());
    let mut client = Client::new(&world, "shop").await;
    let update = client.update().await;
    assert_eq!(update.set.len(), 3);
    client.acknowledge(&update).await;
    world.publish(1, second.clone(), Config::default());
    let keys =
        |update: &wire::Update| -> Vec<String> { update.set.iter().map(|it| it.key.clone()).collect() };
    let update = client.update().await;
    assert_eq!((keys(&update), update.removed.len()), (vec!["backend/shop/a:80".into()], 0));
    drop(client);

    let held = VersionedConfig::new(&first);
    let state = ClientState { version: Some(held.version.clone()), ..ClientState::default() };
    let mut client = Client::subscribe(&world, "shop", &state, &held.inventory).await.expect("a stream");
    assert_eq!(keys(&client.update().await), ["backend/shop/a:80"]);
    drop(client);

    let held = VersionedConfig::new(&second);
    let state = ClientState { version: Some(held.version.clone()), ..ClientState::default() };
    let mut client = Client::subscribe(&world, "shop", &state, &held.inventory).await.expect("a stream");
    let silence = tokio::time::timeout(Duration::from_millis(300), client.next()).await;
    assert!(silence.is_err(), "there should be no difference: {silence:?}");
}

#[tokio::test]
async fn end_of_a_lingering_route_is_sent_without_another_change() {
    let world = World::start().await;
    let route = json!({ "created": 0, "attachments": [{ "listener": "web" }], "rules": [] });
    let mut with_route = listens(80);
    let name: RouteName = "HTTPRoute/shop/app".parse().expect("a name");
    with_route.routes.insert(name, serde_json::from_value::<Route>(route).expect("a route").into());
    world.publish(1, listens(80), Config::default());
    world.set_lingering(Some(with_route));
    let mut client = Client::new(&world, "shop").await;
    let update = client.update().await;
    client.acknowledge(&update).await;
    world.set_lingering(None);
    assert_eq!(client.update().await.removed, ["route/HTTPRoute/shop/app"]);
}

#[tokio::test]
async fn backpressure_skips_to_the_newest_difference() {
    let world = World::start().await;
    world.publish(1, with_endpoints(listens(80), 1), Config::default());
    let mut client = Client::new(&world, "shop").await;
    let first = client.update().await;
    for count in 2..50 {
        world.publish(1, with_endpoints(listens(80), count), Config::default());
        tokio::task::yield_now().await;
    }
    let newest = VersionedConfig::new(&with_endpoints(listens(80), 49)).version;
    world.published(&newest).await;
    client.acknowledge(&first).await;
    assert_eq!(client.update().await.version, newest.as_str());
}

#[tokio::test]
async fn stream_ends_before_its_token_expires_and_with_its_gateway() {
    let world = World::start().await;
    world.publish(1, Config::default(), Config::default());
    let mut short = Client::new(&world, "shop-for-two-seconds").await;
    let update = short.update().await;
    short.acknowledge(&update).await;
    assert_eq!(short.next().await, Ok(None), "the token ends");
    let mut client = Client::new(&world, "shop").await;
    let update = client.update().await;
    client.acknowledge(&update).await;
    world.remove_all();
    assert_eq!(client.next().await.map_err(|status| status.code()), Err(Code::PermissionDenied));
}

#[tokio::test]
async fn stream_ends_with_its_token_in_the_middle_of_an_update() {
    // It is larger than the client's flow-control window.
    let mut large = Config::default();
    for name in 0..300 {
        let endpoints = (0..1000).map(|n| ([10, 0, 0, 1], 8000 + n).into()).collect();
        let key = BackendKey::of_service(ObjectKey::new("shop", format!("s{name}")), 80);
        large.backends.insert(key, Backend { endpoints, ..Backend::default() }.into());
    }
    let world = World::start().await;
    world.publish(1, large, Config::default());
    let mut client = Client::new(&world, "shop-for-two-seconds").await;
    within("the end of the subscription", async {
        while !world.telemetry.text().contains("postern_connected_dataplanes 0\n") {
            sleep(Duration::from_millis(20)).await;
        }
    })
    .await;
    while let Some(part) = client.next().await.expect("no error") {
        assert!(part.more, "the update is cut off");
    }
}

#[tokio::test]
async fn stream_lasts_if_its_token_has_expired_only_by_the_clock_of_the_operator() {
    let world = World::start().await;
    world.publish(1, Config::default(), Config::default());
    let mut client = Client::new(&world, "shop-by-a-slow-clock").await;
    for generation in 2..20 {
        let update = client.update().await;
        client.acknowledge(&update).await;
        world.publish(i64::from(generation), listens(generation), Config::default());
    }
}

#[tokio::test]
async fn connection_without_authenticated_stream_times_out() {
    let world = World::start().await;
    world.publish(1, listens(80), Config::default());
    let mut member = Client::new(&world, "shop").await;
    let update = member.update().await;
    member.acknowledge(&update).await;
    let silent = tokio::spawn(world::end(world.dial().await));
    let encrypted = tokio::spawn(world::end(world.dial_tls().await));
    let (mut refused, connection) = h2::client::handshake(world.dial_tls().await).await.expect("HTTP/2");
    let connection = tokio::spawn(connection);
    // From here on, time advances only when all tasks wait.
    tokio::time::pause();
    let began = Instant::now();
    for _ in 0..3 {
        sleep(IDLE_TIMEOUT / 4).await;
        // A paused clock would jump to the timeout while the kernel delivers the request.
        tokio::time::resume();
        let request = http::Request::post("https://operator/postern.config.v1.Config/Subscribe");
        let request = request.header("content-type", "application/grpc").body(()).expect("a request");
        let (answer, _) = refused.send_request(request, true).expect("the connection is there");
        assert_eq!(answer.await.expect("an answer").headers()["grpc-status"], "16");
        tokio::time::pause();
    }
    let ends = within("the ends", futures::future::join3(silent, encrypted, connection)).await;
    assert!(matches!(ends, (Ok(()), Ok(()), Ok(_))), "{ends:?}");
    assert!(began.elapsed() <= IDLE_TIMEOUT + Duration::from_secs(1), "{:?}", began.elapsed());
    world.publish(2, listens(81), Config::default());
    assert_eq!(member.update().await.set.len(), 1, "one with a stream stays");
}

#[tokio::test]
async fn generation_is_acknowledged_once_all_data_planes_have_it() {
    let mut world = World::start().await;
    world.publish(1, listens(80), Config::default());
    let (mut one, mut two) = (Client::new(&world, "shop").await, Client::new(&world, "shop").await);
    let (first, also_first) = (one.update().await, two.update().await);
    one.acknowledge(&first).await;
    world.generation(1).await;
    two.acknowledge(&also_first).await;
    world.publish(2, listens(81), Config::default());
    let (second, also_second) = (one.update().await, two.update().await);
    one.acknowledge(&second).await;
    world.generation(1).await;
    two.acknowledge(&also_second).await;
    world.generation(2).await;
    // A generation that changes nothing that is served is acknowledged at once.
    world.publish(3, listens(81), Config::default());
    world.generation(3).await;
    drop((one, two));
    world.acknowledged(|state| state.is_none()).await;
}

#[tokio::test]
async fn data_plane_ahead_of_this_replica_keeps_its_generation() {
    let mut world = World::start().await;
    world.publish(1, listens(80), Config::default());
    let mut client = Client::new(&world, "shop").await;
    let update = client.update().await;
    client.acknowledge(&update).await;
    world.generation(1).await;
    // Another replica was faster to translate a change. The port marks the report.
    let ahead = VersionedConfig::new(&listens(81)).version;
    let state = ClientState {
        version: Some(ahead),
        failed: [(80.into(), "in use".into())].into(),
        ..Client::state(&update)
    };
    client.report(wire::report(&state)).await;
    let is_kept = |state: &Acknowledged| state.generation == Some(1) && !state.failed_listeners.is_empty();
    world.acknowledged(|state| state.is_some_and(is_kept)).await;
}

#[tokio::test]
async fn no_generation_is_acknowledged_while_a_data_plane_never_had_a_known_version() {
    let mut world = World::start().await;
    world.publish(1, listens(80), Config::default());
    let mut current = Client::new(&world, "shop").await;
    let update = current.update().await;
    current.acknowledge(&update).await;
    world.generation(1).await;

    // This replica has never desired that version, so the data plane may be arbitrarily far behind.
    let held = VersionedConfig::new(&listens(81));
    let state = ClientState { version: Some(held.version.clone()), ..ClientState::default() };
    let mut behind = Client::subscribe(&world, "shop", &state, &held.inventory).await.expect("a stream");
    let update = behind.update().await;
    world.acknowledged(|state| state.is_some_and(|state| state.generation.is_none())).await;
    behind.acknowledge(&update).await;
    world.generation(1).await;
}

#[tokio::test]
async fn a_port_that_cannot_be_opened_is_reported_by_listener() {
    let mut world = World::start().await;
    world.publish(1, listens(80), Config::default());
    let mut client = Client::new(&world, "shop").await;
    let update = client.update().await;
    let state = ClientState { failed: [(80.into(), "in use".into())].into(), ..Client::state(&update) };
    client.report(wire::report(&state)).await;
    let is_named =
        |state: &Acknowledged| state.failed_listeners.get("web").map(String::as_str) == Some("in use");
    world.acknowledged(|state| state.is_some_and(is_named)).await;
}

#[tokio::test]
async fn a_udp_port_that_cannot_be_opened_fails_no_listener_of_tcp() {
    let mut world = World::start().await;
    world.publish(1, listens(80), Config::default());
    let mut client = Client::new(&world, "shop").await;
    let update = client.update().await;
    let port = postern_config::Port::udp(80);
    let state = ClientState { failed: [(port, "in use".into())].into(), ..Client::state(&update) };
    client.report(wire::report(&state)).await;
    let is_named =
        |state: &Acknowledged| state.failed_ports.contains_key(&port) && state.failed_listeners.is_empty();
    world.acknowledged(|state| state.is_some_and(is_named)).await;
}

fn plane(port: u16) -> std::sync::Arc<Plane> {
    let binds = Binds { overrides: [(80.into(), ([127, 0, 0, 1], port).into())].into(), ..Binds::default() };
    Plane::start(Settings { workers: 1, binds, ..Settings::default() }).expect("threads").into()
}

#[tokio::test]
async fn refused_certificate_is_reported_and_the_previous_one_is_kept() {
    let mut world = World::start().await;
    let Pair { chain, key } = Pair::new();
    let good = with_key(listens(80), &chain, &key);
    world.publish(1, good.clone(), Config::default());
    let state = world.folder.join("refused.json");
    let mut subscriber = Subscriber::new(plane(free_port()));
    subscriber.persist(state.clone()).await;
    let run = tokio::spawn(subscriber.run(world.channel("shop")));
    world.generation(1).await;

    world.publish(2, with_key(with_endpoints(listens(80), 1), &chain, "no key"), Config::default());
    let refuses = |state: &Acknowledged| {
        state.generation == Some(2) && state.refused.keys().any(|it| it.to_string() == "certificate/shop/tls")
    };
    world.acknowledged(|state| state.is_some_and(refuses)).await;
    let metrics = world.telemetry.text();
    assert!(metrics.lines().any(|line| line == "postern_config_rejects_total 1"), "{metrics}");
    let kept = within("the file", async {
        loop {
            sleep(Duration::from_millis(50)).await;
            let Ok(Some(kept)) = postern_dataplane::last_good::load(&state) else { continue };
            if !kept.refused.is_empty() {
                return kept;
            }
        }
    });
    let kept = kept.await;
    let mut config = Config::default();
    config.apply(kept.delta);
    assert_eq!(config.certificates, good.certificates);

    world.publish(3, good, Config::default());
    world
        .acknowledged(|state| {
            state.is_some_and(|state| state.generation == Some(3) && state.refused.is_empty())
        })
        .await;
    run.abort();
}

#[tokio::test]
async fn refusals_are_reported_by_listener_and_route_with_the_release_of_the_data_plane() {
    let mut world = World::start().await;
    let route = json!({ "created": 0, "attachments": [{ "listener": "web" }], "rules": [] });
    let mut config = with_endpoints(listens(80), 1);
    let name: RouteName = "HTTPRoute/shop/app".parse().expect("a name");
    config.routes.insert(name.clone(), serde_json::from_value::<Route>(route).expect("a route").into());
    let filter = json!({ "type": "externalAuth", "backend": "shop/a:80", "service": { "type": "http" } });
    let rule = json!({ "index": 0, "matches": [{}], "action": { "type": "forward", "filters": [filter] } });
    let route = json!({ "created": 0, "attachments": [{ "listener": "web" }], "rules": [rule] });
    let login: RouteName = "HTTPRoute/shop/login".parse().expect("a name");
    config.routes.insert(login.clone(), serde_json::from_value::<Route>(route).expect("a route").into());
    world.publish(1, config, Config::default());
    let mut client = Client::new(&world, "shop").await;
    let update = client.update().await;
    let refused = ["listener/web", "route/HTTPRoute/shop/app", "backend/shop/a:80"]
        .map(|key| (key.to_owned().into(), "unknown field `x`".into()));
    let state = ClientState { release: "0.0.9".into(), refused: refused.into(), ..Client::state(&update) };
    client.report(wire::report(&state)).await;
    let why = |key: &str| format!("{key}: unknown field `x` (data plane 0.0.9)");
    let is_reported = |state: &Acknowledged| {
        state.refused_listeners.get("web") == Some(&why("listener/web"))
            && state.refused_routes.get(&name) == Some(&why("route/HTTPRoute/shop/app"))
            && state.refused_routes.get(&login) == Some(&why("backend/shop/a:80"))
    };
    world.acknowledged(|state| state.is_some_and(is_reported)).await;
}

#[tokio::test]
async fn resources_that_only_a_newer_operator_knew_are_removed() {
    let world = World::start().await;
    world.publish(1, listens(80), Config::default());
    let held = [("policy/shop/later".to_owned().into(), Digest::of(b"{}"))].into();
    let mut client =
        Client::subscribe(&world, "shop", &ClientState::default(), &held).await.expect("a stream");
    assert_eq!(client.update().await.removed, ["policy/shop/later"]);
}

#[tokio::test]
async fn propagation_time_is_measured_until_all_data_planes_acknowledge() {
    let mut world = World::start().await;
    world.publish(1, listens(80), Config::default());
    let mut one = Client::new(&world, "shop").await;
    let mut two = Client::new(&world, "shop").await;
    for client in [&mut one, &mut two] {
        let update = client.update().await;
        client.acknowledge(&update).await;
    }
    world.generation(1).await;
    let telemetry = world.telemetry.clone();
    let says = |line: &str| telemetry.text().lines().any(|it| it == line);
    assert!(says("postern_connected_dataplanes 2"), "{}", telemetry.text());
    assert!(
        says("postern_config_propagation_seconds_count 0"),
        "no data plane was connected when that was published"
    );

    world.publish(2, with_endpoints(listens(80), 1), Config::default());
    let update = one.update().await;
    one.acknowledge(&update).await;
    let update = two.update().await;
    assert!(says("postern_config_propagation_seconds_count 0"), "one of two does not have it");
    two.acknowledge(&update).await;
    world.generation(2).await;
    assert!(says("postern_config_propagation_seconds_count 1"), "{}", telemetry.text());
    assert!(says("postern_config_pushes_total 4"), "{}", telemetry.text());
}

#[tokio::test]
async fn data_plane_serves_without_the_operator_and_after_a_restart() {
    let mut world = World::start().await;
    world.publish(1, listens(80), Config::default());
    let (state, port) = (world.folder.join("state.json"), free_port());
    let mut subscriber = Subscriber::new(plane(port));
    subscriber.persist(state.clone()).await;
    let run = tokio::spawn(subscriber.run(world.channel("shop")));
    world.generation(1).await;
    assert_eq!(status_of(port).await, 404);
    within("the file", async {
        while !state.exists() {
            sleep(Duration::from_millis(20)).await;
        }
    })
    .await;
    let channel = world.channel("shop");
    world.stop();
    assert_eq!(status_of(port).await, 404, "the operator is gone");
    run.abort();

    let port = free_port();
    let mut subscriber = Subscriber::new(plane(port));
    subscriber.persist(state.clone()).await;
    let served = subscriber.state();
    let run = tokio::spawn(subscriber.run(channel));
    assert_eq!(served.borrow().version, Some(VersionedConfig::new(&listens(80)).version));
    assert_eq!(status_of(port).await, 404, "after a restart of the container");
    run.abort();

    let mut damaged = std::fs::read(&state).expect("the file");
    *damaged.last_mut().expect("not empty") ^= 1;
    std::fs::write(&state, damaged).expect("a folder of ours");
    let mut subscriber = Subscriber::new(plane(free_port()));
    subscriber.persist(state).await;
    assert_eq!(subscriber.state().borrow().version, None, "a damaged file is ignored");
}
