//! An operator that watches only some namespaces, and may lose its permissions in one of them.

use std::sync::mpsc;
use std::time::Duration;

use http::StatusCode;
use postern_controller_support::shop::route;
use postern_translate::snapshot::Hosts;

use super::access_policies::{POLICY, protection};
use super::order::open_route;
use super::{Fault, Unreliable, is_discovery, pass};
use crate::{Running, SHOP, condition, has_workload, parents, start_adjusted};

/// Returns a cluster that has the shop's objects in the namespaces `stall` and `other` too.
fn three_shops() -> Unreliable {
    let server = Unreliable::new();
    for namespace in ["stall", "other"] {
        server.cluster.put(&SHOP.replace("shop", namespace));
    }
    server.cluster.put(POLICY);
    server
}

fn start(server: &Unreliable) -> Running {
    start_adjusted(&server.cluster, server.client(), "example.com/postern:1", Hosts::default(), |options| {
        options.translation.namespaces = ["shop", "stall"].map(String::from).into();
    })
}

fn forbid(server: &Unreliable, path: &'static str) {
    server.fail(move |line| line.contains(path).then_some(Fault::Refused(StatusCode::FORBIDDEN)));
    server.cluster.close_watches();
}

/// Returns the routes that are served once refusals have become final.
async fn served(running: &Running) -> String {
    pass(40).await;
    let Some(desired) = running.desired.borrow().clone() else { return "unready".into() };
    let routes = desired.translation.plans.values().flat_map(|plan| plan.config.routes.keys());
    Vec::from_iter(routes.map(|name| name.key.to_string())).join(" ")
}

#[tokio::test(start_paused = true)]
async fn nothing_is_read_elsewhere_and_references_to_there_fail() {
    let (server, (log, requests)) = (three_shops(), mpsc::channel());
    server.fail(move |line| log.send(line.to_owned()).ok().and(None));
    let running = start(&server);
    server.cluster.change("httproutes", "shop", "app", |route| {
        route["spec"]["rules"][0]["backendRefs"][0]["namespace"] = "other".into()
    });
    assert_eq!(served(&running).await, "shop/app stall/app");
    assert!(has_workload(&server.cluster));
    let conditions = &parents(&server.cluster)[0]["conditions"];
    assert_eq!(condition(conditions, "ResolvedRefs"), "False/RefNotPermitted");
    assert!(conditions.to_string().contains("watchNamespaces"), "{conditions}");
    let allowed = [
        "/namespaces/shop/",
        "/namespaces/stall/",
        "/namespaces?",
        "/gatewayclasses",
        "/clustertrustbundles",
        "/customresourcedefinitions/",
    ];
    for line in requests.try_iter() {
        assert!(is_discovery(&line) || allowed.iter().any(|path| line.contains(path)), "{line}");
    }
}

#[tokio::test(start_paused = true)]
async fn forbidden_namespace_holds_up_no_other_and_returns_with_its_policies() {
    let server = three_shops();
    forbid(&server, "/namespaces/shop/");
    let running = start(&server);
    assert_eq!(served(&running).await, "stall/app");
    forbid(&server, "/shop/accesspolicies");
    assert_eq!(served(&running).await, "stall/app");
    server.recover();
    assert_eq!(served(&running).await, "shop/app stall/app");
    assert_eq!(protection(&running), "guarded");
}

#[tokio::test(start_paused = true)]
async fn namespace_whose_policies_are_forbidden_keeps_its_routes_and_gets_no_new_ones() {
    let server = three_shops();
    let running = start(&server);
    assert_eq!(served(&running).await, "shop/app stall/app");
    forbid(&server, "/shop/accesspolicies");
    // This one arrives before the refusal counts as final.
    server.cluster.put(&route(1));
    pass(20).await;
    for route in [route(2), route(1).replace("shop", "stall")] {
        server.cluster.put(&route);
    }
    assert_eq!(served(&running).await, "shop/app stall/app stall/r1");
    assert_eq!(protection(&running), "guarded");
    server.cluster.remove("httproutes", "shop", "r2");
    server.recover();
    assert_eq!(served(&running).await, "shop/app shop/r1 stall/app stall/r1");
}

#[tokio::test(start_paused = true)]
async fn no_route_is_served_at_the_start_without_the_permissions_that_it_depends_on() {
    for (path, expected) in [
        ("/shop/accesspolicies", "stall/app"),
        ("/backendtlspolicies?", "unready"),
        ("/xbackends?", "shop/app stall/app"),
    ] {
        let server = three_shops();
        forbid(&server, path);
        let running = start(&server);
        assert_eq!(served(&running).await, expected, "{path}");
        server.recover();
        assert_eq!(served(&running).await, "shop/app stall/app", "{path}");
    }
}

#[tokio::test(start_paused = true)]
async fn route_that_is_deleted_while_another_namespace_is_listed_stays_deleted() {
    let server = three_shops();
    server.fail(|line| line.contains("/stall/httproutes?").then_some(Fault::Slow(Duration::from_secs(5))));
    let running = start(&server);
    pass(2).await;
    server.cluster.remove("httproutes", "shop", "app");
    assert_eq!(served(&running).await, "stall/app");
}

#[tokio::test(start_paused = true)]
async fn routes_of_a_kind_that_is_installed_later_wait_for_forbidden_policies() {
    let server = three_shops();
    server.cluster.uninstall("httproutes", true);
    forbid(&server, "/shop/accesspolicies");
    let running = start(&server);
    assert_eq!(served(&running).await, "");
    server.cluster.uninstall("httproutes", false);
    assert_eq!(served(&running).await, "stall/app");
    let state = running.desired.borrow().clone().expect("a state");
    assert_eq!(state.cluster.objects.routes().count(), 1);
}

#[tokio::test(start_paused = true)]
async fn route_that_is_created_again_in_a_frozen_namespace_is_not_served_in_its_deleted_version() {
    let server = three_shops();
    server.cluster.put(&open_route(1));
    let running = start(&server);
    assert_eq!(served(&running).await, "shop/app shop/r1 stall/app");
    forbid(&server, "/namespaces/shop/");
    pass(90).await;
    server.cluster.remove("httproutes", "shop", "r1");
    server.cluster.put(&route(1));
    server
        .fail(|line| line.contains("/shop/accesspolicies").then_some(Fault::Refused(StatusCode::FORBIDDEN)));
    assert_eq!(served(&running).await, "shop/app stall/app");
    server.recover();
    assert_eq!(served(&running).await, "shop/app shop/r1 stall/app");
}

#[tokio::test(start_paused = true)]
async fn namespace_that_withdraws_a_single_verb_holds_up_no_other() {
    for verb in ["limit=", "watch=true"] {
        let server = three_shops();
        server.cluster.compact();
        let running = start(&server);
        assert_eq!(served(&running).await, "shop/app stall/app");
        server.fail(move |line| {
            (line.contains("/shop/accesspolicies") && line.contains(verb))
                .then_some(Fault::Refused(StatusCode::FORBIDDEN))
        });
        pass(40).await;
        server.cluster.put(&route(1).replace("shop", "stall"));
        assert_eq!(served(&running).await, "shop/app stall/app stall/r1", "{verb}");
    }
}
