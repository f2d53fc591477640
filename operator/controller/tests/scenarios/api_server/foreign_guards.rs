//! The guards of other implementations close their targets, and kinds that cannot be read stop nothing else.

use http::StatusCode;
use postern_config::RuleAction;
use postern_controller_support::shop::{condition, parents};
use serde_json::json;

use super::access_policies::POLICY;
use super::{Fault, Unreliable, is_discovery, pass};
use crate::Running;

const PLURAL: &str = "securitypolicies";
const LOGIN: &str = "
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: login, namespace: shop}
spec: {targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}], basicAuth: {users: {name: staff}}}
";

/// Lets time pass, and returns what becomes of the shop's route: `unserved`, `served` or `closed`.
async fn route(running: &Running) -> &'static str {
    pass(60).await;
    let Some(desired) = running.desired.borrow().clone() else { return "unserved" };
    let config = &desired.translation.plans.values().next().expect("the Gateway").config;
    match config.routes.values().next().expect("the route").rules[0].action {
        RuleAction::Fail(_) => "closed",
        RuleAction::Forward { .. } => "served",
    }
}

fn with_login() -> Unreliable {
    let server = Unreliable::new();
    server.cluster.install_envoy_gateway();
    server.cluster.put(LOGIN);
    server
}

#[tokio::test(start_paused = true)]
async fn guard_whose_crd_comes_later_closes_its_route_until_it_is_resolved() {
    let server = Unreliable::new();
    let (cluster, running) = (&server.cluster, server.start());
    assert_eq!(route(&running).await, "served");
    cluster.install_envoy_gateway();
    cluster.put(LOGIN);
    assert_eq!(route(&running).await, "closed");
    let conditions = &parents(cluster)[0]["conditions"];
    assert_eq!(condition(conditions, "Accepted"), "False/ForeignGuard");
    assert!(conditions.to_string().contains("SecurityPolicy `shop/login`"), "{conditions}");

    cluster.put(&POLICY.replace("shop}", "shop, annotations: {postern.dev/replaces: SecurityPolicy/login}}"));
    assert_eq!(route(&running).await, "served");
    cluster.remove("accesspolicies", "shop", "office");
    assert_eq!(route(&running).await, "closed");
    cluster.put(&LOGIN.replace("shop}", "shop, annotations: {postern.dev/ignore-foreign: 'true'}}"));
    assert_eq!(route(&running).await, "served");
    cluster.put(LOGIN);
    assert_eq!(route(&running).await, "closed");
    cluster.remove(PLURAL, "shop", "login");
    assert_eq!(route(&running).await, "served");

    for (plural, name) in [("httproutes", "app"), ("services", "app")] {
        for (ignores, expected) in [("false", "closed"), ("true", "served")] {
            cluster.change(plural, "shop", name, |it| {
                it["metadata"]["annotations"] =
                    json!({ "konghq.com/plugins": "key-auth", "postern.dev/ignore-foreign": ignores });
            });
            assert_eq!(route(&running).await, expected, "{plural}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn neither_a_restart_nor_a_gap_in_discovery_opens_the_route() {
    let server = with_login();
    let first = server.start();
    assert_eq!(route(&first).await, "closed");
    server.fail(|line| is_discovery(line).then_some(Fault::Refused(StatusCode::NOT_FOUND)));
    assert_eq!(route(&first).await, "closed");

    drop(first);
    server
        .fail(|line| line.contains("/securitypolicies?").then_some(Fault::Refused(StatusCode::BAD_GATEWAY)));
    let second = server.start();
    assert_eq!(route(&second).await, "unserved");
    server.recover();
    assert_eq!(route(&second).await, "closed");

    server.cluster.uninstall(PLURAL, true);
    assert_eq!(route(&second).await, "served");
}

#[tokio::test(start_paused = true)]
async fn kind_that_cannot_be_read_stops_nothing() {
    for error in [StatusCode::FORBIDDEN, StatusCode::INTERNAL_SERVER_ERROR] {
        let server = with_login();
        server.cluster.hide(PLURAL, Some(error));
        let running = server.start();
        assert_eq!(route(&running).await, "served", "{error}");
        server.cluster.hide(PLURAL, None);
        assert_eq!(route(&running).await, "closed", "{error}");
    }
}
