//! Policies for a GatewayClass: no Gateway or route overtakes them, their exemptions, or the grants for their Secrets.

use std::time::Duration;

use postern_config::with_secrets_exposed;
use serde_json::json;

use super::super::objects::{NO_OUTSIDERS, class_policy, edge};
use super::{
    Client, Effect, FORBIDDEN, HOME, LIMITS, Object, Outcome, Pace, Probe, World, app, class, pass, route,
    rule, secret, slice, web,
};

const OUTSIDER: Probe = Probe(HOME.0, Client::Outsider);
const MEMBER: Probe = Probe(HOME.0, Client::Member);
const FLOOD: Probe = Probe(HOME.0, Client::Flood);
const NO_ROUTE: Outcome = Outcome::Refused("no route");
const LAG: Effect = Effect::Lag(Duration::from_secs(8));
const KEYS: &str = "authentication: {anyOf: [{apiKey: {secretRefs: [{name: keys}]}}]}";

fn defaults() -> Object {
    Object::with_spec(
        "PosternParameters",
        "system",
        "defaults",
        "replicas: 2, service: {externalTrafficPolicy: Local}",
    )
}

fn postern() -> Object {
    class("postern", &defaults())
}

fn company(exempt: Option<&str>) -> Object {
    class_policy("AccessPolicy", "company", exempt, NO_OUTSIDERS)
}

/// Returns a route in the Gateway's own namespace, so that only an exemption makes its requests depend on a Namespace.
fn shop() -> Object {
    route("edge", "shop", "a.test", &[rule("/", &app("edge"))])
}

fn keys() -> Object {
    Object::new("Secret", "system", "keys", "stringData: {member: the-key-of-the-member-in-a-test}")
}

/// Returns a grant of [`keys`] to the Gateways of a namespace.
fn grant(namespace: &str) -> Object {
    let from = format!("group: gateway.networking.k8s.io, kind: Gateway, namespace: {namespace}");
    let spec = format!("from: [{{{from}}}], to: [{{{}}}]", keys().reference());
    Object::with_spec("ReferenceGrant", "system", namespace, &spec)
}

/// Returns a cluster with the parameters of the class, what the Gateway and the route refer to, and further objects.
fn cluster(seed: u64, more: &[Object]) -> World {
    let objects = [defaults(), secret(1), app("edge"), slice(&app("edge"), 0, &["name: web"], 1)];
    World::new(seed, Pace { lists: 0..=0, max_lag: 0 }, &[], &[&objects[..], more].concat())
}

async fn serving(more: &[Object]) -> World {
    let world = cluster(0, more);
    world.start();
    world.settle().await;
    world.cluster.run_controllers();
    pass(10_000).await;
    world.network.slow_lists(20..=20);
    world
}

/// Returns whether data planes get the contents of a Secret with an AccessPolicy.
fn sends_secret(world: &World) -> bool {
    let desired = world.judge().published.clone().expect("a state");
    let config = desired.config(&web(1, "").key).expect("the Gateway is served");
    assert_eq!(config.access_policies.len(), 1);
    config.access_policies.values().any(|policy| with_secrets_exposed(|| json!(policy)).1)
}

#[tokio::test(start_paused = true)]
async fn new_gateway_does_not_overtake_the_guards_of_its_class() {
    let limits = class_policy("RateLimitPolicy", "company", None, LIMITS);
    for (plural, guard, probe, refusal) in [
        ("accesspolicies", company(None), OUTSIDER, FORBIDDEN),
        ("ratelimitpolicies", limits, FLOOD, Outcome::Refused("limit")),
    ] {
        for effect in [LAG, Effect::Silence, Effect::Error] {
            let world = serving(&[postern(), shop()]).await;
            world.fail(plural, "", effect, 20);
            world.release(&[guard.clone(), web(1, "")], &[]).await;
            world.finish().await;
            world.assert_serves(probe, refusal);
            world.assert_serves(MEMBER, Outcome::Admitted);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn new_gateway_does_not_overtake_the_guard_of_a_new_class() {
    for release in [
        [postern(), company(None), web(1, "")],
        [company(None), postern(), web(1, "")],
        [company(None), web(1, ""), postern()],
    ] {
        for class_lag in [0, 1, 4] {
            let world = serving(&[shop()]).await;
            world.fail("accesspolicies", "", LAG, 20);
            world.fail("gatewayclasses", "", Effect::Lag(Duration::from_secs(class_lag)), 20);
            world.release(&release, &[]).await;
            world.finish().await;
            world.assert_serves(OUTSIDER, FORBIDDEN);
            world.assert_serves(MEMBER, Outcome::Admitted);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn gateway_that_is_created_during_the_start_does_not_overtake_the_guard_of_its_class() {
    // Each seed gives the first lists another order.
    for seed in 0..8 {
        let world = cluster(seed, &[postern(), shop()]);
        world.network.slow_lists(0..=3000);
        world.fail("accesspolicies", "", LAG, 20);
        world.start();
        pass(500 + 300 * seed).await;
        world.release(&[company(None), web(1, "")], &[]).await;
        world.finish().await;
        world.assert_serves(OUTSIDER, FORBIDDEN);
        world.assert_serves(MEMBER, Outcome::Admitted);
    }
}

#[tokio::test(start_paused = true)]
async fn new_gateway_or_route_does_not_overtake_the_end_of_an_exemption() {
    for (old, new) in [(shop(), web(1, "")), (web(1, ""), shop())] {
        let world = serving(&[postern(), company(Some("open")), edge(&["open"]), old]).await;
        world.fail("namespaces", "", LAG, 20);
        world.release(&[edge(&["closed"]), new], &[]).await;
        world.finish().await;
        world.assert_serves(OUTSIDER, FORBIDDEN);
        world.assert_serves(MEMBER, Outcome::Admitted);
    }
}

#[tokio::test(start_paused = true)]
async fn exemption_does_not_overtake_the_deletion_of_a_route() {
    for exemption in [edge(&["open"]), company(Some("closed"))] {
        let world = serving(&[postern(), company(Some("open")), edge(&["closed"]), web(1, ""), shop()]).await;
        world.assert_serves(OUTSIDER, FORBIDDEN);
        world.fail("httproutes", "", LAG, 20);
        world.release(&[], &[shop()]).await;
        world.put(&exemption);
        world.finish().await;
        world.assert_serves(OUTSIDER, NO_ROUTE);
        world.put(&shop());
        world.finish().await;
        world.assert_serves(OUTSIDER, Outcome::Admitted);
    }
}

#[tokio::test(start_paused = true)]
async fn deleted_guard_of_a_class_stays_for_five_seconds() {
    let world = serving(&[postern(), company(None), web(1, ""), shop()]).await;
    world.delete(&company(None));
    for time in [200, 4600] {
        pass(time).await;
        world.assert_serves(OUTSIDER, FORBIDDEN);
        world.assert_serves(MEMBER, Outcome::Admitted);
    }
    pass(1200).await;
    world.assert_serves(OUTSIDER, Outcome::Admitted);
    world.finish().await;
}

#[tokio::test(start_paused = true)]
async fn valid_edit_of_a_policy_for_a_class_writes_no_status_of_a_route() {
    for (kind, before, after) in [
        ("AccessPolicy", NO_OUTSIDERS, "addresses: {deny: [203.0.113.0/24]}"),
        ("RateLimitPolicy", LIMITS, "limits: [{name: all, requests: 2, per: 1h}]"),
        ("TrafficPolicy", "timeouts: {request: 30s}", "timeouts: {request: 40s}"),
    ] {
        let world =
            serving(&[postern(), class_policy(kind, "company", None, before), web(1, ""), shop()]).await;
        world.cluster.at_rest().await;
        world.put(&class_policy(kind, "company", None, after));
        world.finish().await;
        let written = world.cluster.at_rest().await;
        assert!(written.iter().any(|it| it.ends_with("/system/company/status")), "{kind}: {written:?}");
        assert!(written.iter().all(|it| !it.contains("httproutes/")), "{kind}: {written:?}");
    }
}

/// The judge knows nothing of what the ServiceAccount records, so this test asks only what is served.
#[tokio::test(start_paused = true)]
async fn gateway_that_names_a_missing_class_keeps_the_guard_of_its_last_one() {
    let world = serving(&[postern(), company(None), web(1, ""), shop()]).await;
    world.cluster.change("gateways", "edge", "web", |it| it["spec"]["gatewayClassName"] = "missing".into());
    for restarts in [false, true] {
        if restarts {
            world.start();
        }
        for _ in 0..300 {
            pass(100).await;
            world.assert_serves(OUTSIDER, FORBIDDEN);
            world.assert_serves(MEMBER, Outcome::Admitted);
        }
        let desired = world.judge().published.clone().expect("a state");
        assert_eq!(desired.cluster.objects.gateways[&web(1, "").key].spec.gateway_class_name, "missing");
    }
}

#[tokio::test(start_paused = true)]
async fn data_plane_gets_the_secret_of_a_class_only_with_a_grant_for_its_namespace() {
    let login = class_policy("AccessPolicy", "company", None, KEYS);
    let world = serving(&[postern(), login, keys(), grant("other"), web(1, ""), shop()]).await;
    let assert_is_withheld = || {
        assert!(!sends_secret(&world));
        world.assert_serves(MEMBER, Outcome::Refused("broken policy"));
    };
    assert_is_withheld();
    world.put(&grant("edge"));
    world.finish().await;
    assert!(sends_secret(&world));
    world.assert_serves(MEMBER, Outcome::Admitted);
    world.assert_serves(HOME, FORBIDDEN);
    world.delete(&grant("edge"));
    world.finish().await;
    assert_is_withheld();
}

#[tokio::test(start_paused = true)]
async fn policy_for_a_class_and_the_grant_for_its_secret_do_not_overtake_each_other() {
    // Both watches are healthy, so no refusal is excused.
    let lag = Effect::Lag(Duration::from_millis(1500));
    let world = serving(&[postern(), company(None), keys(), web(1, ""), shop()]).await;
    world.fail("referencegrants", "", lag, 1);
    world.release(&[grant("edge"), class_policy("AccessPolicy", "company", None, KEYS)], &[]).await;
    world.finish().await;
    world.assert_serves(HOME, FORBIDDEN);
    world.fail("accesspolicies", "", lag, 1);
    world.release(&[company(None)], &[grant("edge")]).await;
    world.finish().await;
    world.assert_serves(HOME, Outcome::Admitted);
    assert_eq!(world.judge().excused.len(), 0);
}
