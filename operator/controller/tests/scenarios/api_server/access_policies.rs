//! No configuration goes out without the AccessPolicies that protect it, whatever keeps the operator from reading them.

use http::StatusCode;
use postern_config::Config;
use serde_json::json;

use super::{Fault, Unreliable, pass};
use crate::Running;

const PLURAL: &str = "accesspolicies";

pub const POLICY: &str = r"
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: office, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  addresses: {allow: [192.0.2.0/24]}
";

/// Returns what protects the shop's route: `unserved`, `open`, `guarded` or `closed`.
pub fn protection(running: &Running) -> &'static str {
    let Some(desired) = running.desired.borrow().clone() else { return "unserved" };
    let config: &Config = &desired.translation.plans.values().next().expect("the Gateway").config;
    let listener = &config.listeners.values().next().expect("the listener").guards;
    let rule = &config.routes.values().next().expect("the route").rules[0].guards;
    match config.guards(listener, rule).expect("no policy is missing").first() {
        None => "open",
        Some(guard) if guard.policy.fault.is_some() => "closed",
        Some(_) => "guarded",
    }
}

async fn started(server: &Unreliable) -> Running {
    let running = server.start();
    // A kind that cannot be read holds the start back for some seconds.
    pass(60).await;
    running
}

fn with_policy() -> Unreliable {
    let server = Unreliable::new();
    server.cluster.put(POLICY);
    server
}

#[tokio::test(start_paused = true)]
async fn nothing_is_served_while_the_policies_cannot_be_listed() {
    let server = with_policy();
    server.fail(|line| line.contains("/accesspolicies?").then_some(Fault::Refused(StatusCode::BAD_GATEWAY)));
    let running = started(&server).await;
    assert_eq!(protection(&running), "unserved");

    server.recover();
    pass(60).await;
    assert_eq!(protection(&running), "guarded");
}

#[tokio::test(start_paused = true)]
async fn lost_permission_opens_nothing_before_or_after_a_restart() {
    let server = with_policy();
    let first = started(&server).await;
    server.cluster.forbid(PLURAL, true);
    server.cluster.close_watches();
    pass(60).await;
    assert_eq!(protection(&first), "guarded");

    drop(first);
    let second = started(&server).await;
    assert_eq!(protection(&second), "unserved");

    server.cluster.forbid(PLURAL, false);
    pass(60).await;
    assert_eq!(protection(&second), "guarded");
}

/// This is the state after an upgrade with `rbac.create=false` and the roles of an older release.
#[tokio::test(start_paused = true)]
async fn cluster_that_has_never_had_a_policy_is_served_without_the_permission() {
    let server = Unreliable::new();
    server.cluster.forbid(PLURAL, true);
    assert_eq!(protection(&started(&server).await), "open");
}

#[tokio::test(start_paused = true)]
async fn field_of_a_newer_version_closes_the_target() {
    let server = with_policy();
    let running = started(&server).await;
    server
        .cluster
        .change(PLURAL, "shop", "office", |it| it["spec"]["addresses"]["countries"] = json!(["CH"]));
    pass(5).await;
    assert_eq!(protection(&running), "closed");
    let status = server.cluster.get(PLURAL, "shop", "office")["status"].to_string();
    assert!(status.contains("spec.addresses.countries"), "{status}");
}

#[tokio::test(start_paused = true)]
async fn route_waits_for_a_policy_whose_crd_was_installed_just_before() {
    let server = Unreliable::new();
    let route = server.cluster.get("httproutes", "shop", "app");
    server.cluster.remove("httproutes", "shop", "app");
    server.cluster.uninstall(PLURAL, true);
    let mut running = server.start();
    pass(61).await;

    server.cluster.uninstall(PLURAL, false);
    server.cluster.put(POLICY);
    server.cluster.put_object(route);
    let has_route = running
        .desired
        .wait_for(|it| it.as_ref().is_some_and(|it| !it.cluster.objects.http_routes.is_empty()));
    let is_served = tokio::time::timeout(std::time::Duration::from_secs(5), has_route).await.is_ok();
    assert_eq!((is_served, protection(&running)), (true, "guarded"));
}

#[tokio::test(start_paused = true)]
async fn policy_arrives_within_a_minute_after_a_restore_to_a_much_older_revision() {
    let server = Unreliable::new();
    let running = started(&server).await;
    let backup = server.cluster.save();
    for number in 0..1000 {
        server.cluster.change("services", "shop", "app", |it| {
            it["metadata"]["labels"] = json!({ "edit": number.to_string() })
        });
    }
    server.cluster.bookmark();
    pass(5).await;

    server.cluster.restore(backup);
    server.cluster.close_watches();
    server.cluster.put(POLICY);
    pass(60).await;
    assert_eq!(protection(&running), "guarded");
}
