//! A route is not served before an older policy, however their watches are interrupted.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

use http::StatusCode;
use postern_config::ObjectKey;
use postern_controller::DesiredState;
use postern_controller_support::Cluster;
use postern_controller_support::shop::{route, route_in};
use postern_translate::kinds::{Kind, ObjectSet};
use serde_json::json;
use tokio::time::{sleep, timeout};

use super::silence::SLICE;
use super::{Fault, Unreliable, metric, pass};
use crate::Running;

/// Policies named `shop/older`, by kind and plural.
pub const POLICIES: [(&str, &str, &str); 2] = [
    (
        "AccessPolicy",
        "accesspolicies",
        "{apiVersion: postern.dev/v1alpha1, kind: AccessPolicy, metadata: {name: older, namespace: shop}, spec: {
          targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: r1}], addresses: {allow: [192.0.2.0/24]}}}",
    ),
    (
        "BackendTLSPolicy",
        "backendtlspolicies",
        "{apiVersion: gateway.networking.k8s.io/v1, kind: BackendTLSPolicy, metadata: {name: older, namespace: shop}, spec: {
          targetRefs: [{group: '', kind: Service, name: app}], validation: {hostname: app.test, wellKnownCACertificates: System}}}",
    ),
];

/// Creates a policy and then the route `shop/r1`. Returns whether the first state with that route has the policy, or `None` if there
/// is no such state within `time`.
pub async fn is_in_order(
    cluster: &Cluster,
    running: &Running,
    kind: &str,
    policy: &str,
    time: Duration,
) -> Option<bool> {
    cluster.put(policy);
    cluster.put(&route(1));
    let (mut desired, uid) =
        (running.desired.clone(), cluster.get("httproutes", "shop", "r1")["metadata"]["uid"].take());
    let has_route = |state: &Option<Arc<DesiredState>>| {
        let mut routes = state.iter().flat_map(|state| state.cluster.objects.http_routes.values());
        routes.any(|route| route.metadata.uid.as_deref() == uid.as_str())
    };
    let state = timeout(time, desired.wait_for(has_route)).await.ok()?.ok()?.clone()?;
    Some(
        state
            .cluster
            .objects
            .get(Kind::find(kind).expect("a known kind"), &ObjectKey::new("shop", "older"))
            .is_some(),
    )
}

/// Returns a route with a backend. One without any refuses its requests, and so counts as a guard.
pub fn open_route(number: usize) -> String {
    route(number).replace("[{}]", "[{backendRefs: [{name: app, port: 80}]}]")
}

async fn steady(can_resume: bool) -> (Unreliable, Running) {
    let server = Unreliable::new();
    if can_resume {
        server.cluster.compact();
    }
    let running = server.start();
    pass(50).await;
    (server, running)
}

fn served(running: &Running) -> ObjectSet {
    running.desired.borrow().as_ref().expect("a translation").cluster.objects.clone()
}

fn edit(cluster: &Cluster) {
    cluster.change("httproutes", "shop", "app", |route| {
        route["spec"]["rules"][0]["matches"] = json!([{ "method": "GET" }])
    });
}

fn served_generation(running: &Running) -> Option<i64> {
    served(running).http_routes.get(&ObjectKey::new("shop", "app"))?.metadata.generation
}

/// Lets the next watch of a kind fail, while its lists work.
fn fail_next_watch(server: &Unreliable, plural: &'static str, fault: Fault) {
    let mut fault = Some(fault);
    server.fail(move |line| fault.take_if(|_| line.contains(plural) && line.contains("watch=true")));
}

#[tokio::test(start_paused = true)]
async fn route_follows_its_policy_when_that_watch_returns_last() {
    // The last one is a watch that is accepted, and does not deliver.
    for fault in
        [Fault::Refused(StatusCode::NOT_FOUND), Fault::Throttled(5), Fault::Silent, Fault::SilentBody]
    {
        for ((kind, plural, policy), can_resume) in POLICIES.into_iter().zip([true, false]) {
            let (server, running) = steady(can_resume).await;
            fail_next_watch(&server, plural, fault);
            server.cluster.close_watches();
            sleep(Duration::from_millis(200)).await;
            let order = is_in_order(&server.cluster, &running, kind, policy, Duration::from_secs(45)).await;
            assert_eq!(order, Some(true), "{kind}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn missing_policy_is_awaited_although_its_watch_looks_healthy_again() {
    let ((server, running), (kind, plural, policy)) = (steady(true).await, POLICIES[0]);
    fail_next_watch(&server, plural, Fault::SilentBody);
    // Just after the regular renewal.
    sleep(Duration::from_millis(10_050)).await;
    assert_eq!(
        is_in_order(&server.cluster, &running, kind, policy, Duration::from_secs(45)).await,
        Some(true)
    );
}

#[tokio::test(start_paused = true)]
async fn first_state_has_the_policy_that_was_created_between_two_lists() {
    let (server, (kind, plural, policy)) = (Unreliable::new(), POLICIES[0]);
    server.fail(move |line| match line.contains("watch=true") {
        true => line.contains(plural).then_some(Fault::Slow(Duration::from_secs(15))),
        false => line.contains("/httproutes?").then_some(Fault::Slow(Duration::from_secs(5))),
    });
    let running = server.start();
    pass(2).await;
    assert_eq!(
        is_in_order(&server.cluster, &running, kind, policy, Duration::from_secs(30)).await,
        Some(true)
    );
}

#[tokio::test(start_paused = true)]
async fn edits_wait_and_say_why_while_endpoints_and_deletions_pass() {
    for can_resume in [true, false] {
        let (server, running) = steady(can_resume).await;
        let cluster = &server.cluster;
        cluster.put(&open_route(2));
        pass(1).await;
        cluster.hide("accesspolicies", Some(StatusCode::INTERNAL_SERVER_ERROR));
        cluster.close_watches();
        edit(cluster);
        cluster.put(&route(3));
        cluster.put(&route(4).replace("name: web", "name: of-another-controller"));
        cluster.put(SLICE);
        cluster.remove("httproutes", "shop", "r2");
        pass(2).await;
        assert_eq!((served(&running).http_routes.len(), served(&running).endpoint_slices.len()), (1, 1));

        pass(100).await;
        assert_eq!(
            (served_generation(&running), metric(&running, "postern_waiting_routes")),
            (Some(1), Some(3.0))
        );
        let mut events = cluster.all("events");
        events.retain(|event| event["reason"] == "WaitingForPolicies");
        assert_eq!(Vec::from_iter(events.iter().map(|event| &event["regarding"]["name"])), ["app", "r3"]);
        assert!(events[0]["note"].to_string().contains("watch of AccessPolicy has"), "{events:?}");

        cluster.remove("httproutes", "shop", "r3");
        pass(2).await;
        cluster.hide("accesspolicies", None);
        // The pauses are random: up to 4 s before the watch, 0.8 s before its list, and 2 s before the next round.
        pass(7).await;
        assert_eq!((served_generation(&running), served(&running).http_routes.len()), (Some(2), 2));
        assert_eq!(metric(&running, "postern_waiting_routes"), Some(0.0));
    }
}

#[tokio::test(start_paused = true)]
async fn edit_waits_for_a_broken_watch_only_if_that_has_missed_a_change() {
    for is_deleted in [false, true] {
        let ((server, running), (_, plural, policy)) = (steady(true).await, POLICIES[0]);
        server.cluster.put(policy);
        pass(1).await;
        fail_next_watch(&server, plural, Fault::Silent);
        server.cluster.close_watches();
        if is_deleted {
            server.cluster.remove(plural, "shop", "older");
        }
        edit(&server.cluster);
        pass(1).await;
        assert_eq!(served_generation(&running), Some(if is_deleted { 1 } else { 2 }));
    }
}

#[tokio::test(start_paused = true)]
async fn ordinary_edit_costs_no_list_and_no_time() {
    let ((server, running), lists) = (steady(true).await, Arc::new(AtomicUsize::new(0)));
    server.cluster.close_watches();
    pass(45).await;
    let counted = Arc::clone(&lists);
    server.fail(move |line| {
        counted.fetch_add(line.contains("limit=").into(), Relaxed);
        None
    });
    // Watches are renewed meanwhile.
    pass(20).await;
    server.cluster.change("httproutes", "shop", "app", |route| {
        route["spec"]["rules"][0]["backendRefs"][0]["weight"] = 7.into()
    });
    sleep(Duration::from_millis(3)).await;
    assert_eq!((served_generation(&running), lists.load(Relaxed)), (Some(2), 0));
}

/// Lets the watch of one kind deliver nothing for 30 seconds, without any sign of a fault.
async fn silence(server: &Unreliable, plural: &'static str) {
    fail_next_watch(server, plural, Fault::SilentBody);
    pass(15).await;
}

#[tokio::test(start_paused = true)]
async fn no_new_target_overtakes_a_policy_whose_watch_has_gone_silent() {
    let grant = "{apiVersion: gateway.networking.k8s.io/v1, kind: ReferenceGrant, metadata: {name: new, namespace: shop}, spec: {
        from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: other}], to: [{group: '', kind: Service}]}}";
    let service = "{apiVersion: v1, kind: Service, metadata: {name: new, namespace: shop}, spec: {ports: [{port: 80}]}}";
    let ((server, running), (kind, plural, policy)) = (steady(true).await, POLICIES[0]);
    let versions = || {
        let names = [
            (kind, "older"),
            ("HTTPRoute", "r1"),
            ("ReferenceGrant", "new"),
            ("Service", "new"),
            ("Gateway", "web"),
            ("HTTPRoute", "app"),
        ];
        let objects = names.map(|(kind, name)| {
            served(&running).get(Kind::find(kind).expect("a known kind"), &ObjectKey::new("shop", name))
        });
        objects.map(|object| object.map_or(0, |object| object.metadata().generation.unwrap_or(1)))
    };
    silence(&server, plural).await;
    for object in [policy, &route(1), grant, service] {
        server.cluster.put(object);
    }
    server
        .cluster
        .change("gateways", "shop", "web", |gateway| gateway["spec"]["listeners"][0]["name"] = "new".into());
    server
        .cluster
        .change("httproutes", "shop", "app", |route| route["spec"]["rules"][0]["name"] = "new".into());
    // The watch is restarted after the second list that it does not catch up with.
    pass(4).await;
    assert_eq!(versions(), [0, 0, 0, 0, 1, 1]);
    let events = server.cluster.all("events");
    assert!(
        events
            .iter()
            .any(|event| event["reason"] == "WaitingForPolicies" && event["regarding"]["name"] == "web")
    );
    pass(3).await;
    assert_eq!(versions(), [1, 1, 1, 1, 2, 2]);
}

#[tokio::test(start_paused = true)]
async fn new_match_does_not_overtake_a_policy_whose_watch_has_gone_silent() {
    let ((server, running), (_, plural, policy)) = (steady(true).await, POLICIES[0]);
    silence(&server, plural).await;
    server.cluster.put(&policy.replace("r1", "app"));
    edit(&server.cluster);
    for expected in [(Some(1), None), (Some(2), Some(1))] {
        pass(4).await;
        assert_eq!((served_generation(&running), policy_generation(&running)), expected);
    }
}

#[tokio::test(start_paused = true)]
async fn replica_whose_lists_fail_reports_the_age_of_its_waiting_change() {
    let (server, running) = steady(true).await;
    server.fail(|line| line.contains("limit=").then_some(Fault::Refused(StatusCode::INTERNAL_SERVER_ERROR)));
    server.cluster.put(&route(1));
    pass(70).await;
    let age = || metric(&running, "postern_waiting_change_age_seconds");
    assert!(age() >= Some(69.0), "{:?}", age());
    server.recover();
    pass(3).await;
    assert_eq!(age(), Some(0.0));
}

fn policy_generation(running: &Running) -> Option<i64> {
    served(running).access_policies.values().next()?.metadata.generation
}

#[tokio::test(start_paused = true)]
async fn policy_outlasts_the_route_that_was_deleted_before_it() {
    let ((server, running), (_, plural, policy)) = (steady(true).await, POLICIES[0]);
    server.cluster.put(policy);
    silence(&server, "httproutes").await;
    server.cluster.remove("httproutes", "shop", "app");
    server.cluster.remove(plural, "shop", "older");
    // The watch is restarted after the second list that it does not catch up with.
    pass(4).await;
    assert_eq!((served_generation(&running), policy_generation(&running)), (Some(1), Some(1)));
    pass(30).await;
    assert_eq!((served_generation(&running), policy_generation(&running)), (None, None));
}

#[tokio::test(start_paused = true)]
async fn policy_stays_as_it_is_only_while_a_route_of_its_namespace_waits() {
    for (is_route_edited, changed) in [(true, None), (true, Some(2)), (false, None), (false, Some(2))] {
        let ((server, running), (_, plural, policy)) = (steady(true).await, POLICIES[0]);
        let cluster = &server.cluster;
        cluster.put(policy);
        pass(1).await;
        cluster.hide("backendtlspolicies", Some(StatusCode::INTERNAL_SERVER_ERROR));
        cluster.close_watches();
        match is_route_edited {
            true => edit(cluster),
            false => cluster.put(&route_in("other", 2)),
        }
        pass(1).await;
        match changed {
            None => cluster.remove(plural, "shop", "older"),
            Some(_) => cluster.change(plural, "shop", "older", |policy| {
                policy["spec"]["targetRefs"][0]["name"] = "r2".into()
            }),
        }
        pass(10).await;
        assert_eq!(policy_generation(&running), if is_route_edited { Some(1) } else { changed });
        cluster.hide("backendtlspolicies", None);
        pass(8).await;
        assert_eq!(policy_generation(&running), changed);
    }
}

#[tokio::test(start_paused = true)]
async fn changes_keep_their_order_behind_a_new_route() {
    let ((server, running), (_, plural, policy)) = (steady(true).await, POLICIES[0]);
    let cluster = &server.cluster;
    cluster.put(policy);
    cluster.put(&route(1));
    pass(1).await;
    server.fail(|line| line.contains("limit=").then_some(Fault::Slow(Duration::from_millis(200))));
    let state = || {
        let names = Vec::from_iter(served(&running).http_routes.keys().map(|key| key.name.clone()));
        (names.join(" "), served_generation(&running), policy_generation(&running))
    };
    // The second one arrives while the round of the first is under way.
    for number in [2, 3] {
        cluster.put(&route(number));
        sleep(Duration::from_millis(50)).await;
    }
    cluster.remove("httproutes", "shop", "r1");
    edit(cluster);
    cluster.change(plural, "shop", "older", |policy| policy["spec"]["targetRefs"][0]["name"] = "r3".into());
    let mut states = Vec::new();
    // The deleted route has had a guard.
    for _ in 0..600 {
        sleep(Duration::from_millis(10)).await;
        states.push(state());
    }
    states.dedup();
    assert_eq!(states, [("app r1".into(), Some(1), Some(1)), ("app r2 r3".into(), Some(2), Some(2))]);
}
