//! No transient response removes configuration: a kind is gone only when the API server says so of its CRD.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use http::StatusCode;
use postern_controller::ClusterState;
use postern_translate::snapshot::Channel;

use super::{Fault, Unreliable, is_discovery, pass};
use crate::addresses::EXPERIMENTAL;
use crate::{Running, parents};

const NOT_FOUND: Fault = Fault::Refused(StatusCode::NOT_FOUND);
const FORBIDDEN: Fault = Fault::Refused(StatusCode::FORBIDDEN);

/// One object of each sort of kind: required and optional, with a CRD and built in.
const OBJECTS: &str = r#"
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: app, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: app}]
  validation: {hostname: app.test, wellKnownCACertificates: System}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: small, namespace: shop}
spec: {}
---
apiVersion: certificates.k8s.io/v1beta1
kind: ClusterTrustBundle
metadata: {name: ca}
spec: {trustBundle: ""}
"#;
const EVERYTHING: &str = "BackendTLSPolicy ClusterTrustBundle HTTPRoute PosternParameters Service";

fn server() -> Unreliable {
    let server = Unreliable::new();
    server.cluster.put(OBJECTS);
    server
}

/// Names those kinds of [`EVERYTHING`] of which a state has objects.
fn kinds_in(state: &ClusterState) -> String {
    let names = state.objects.names();
    let present = EVERYTHING.split(' ').filter(|kind| names.iter().any(|(other, _)| *kind == *other));
    Vec::from_iter(present).join(" ")
}

/// The kinds in every state that an operator has translated.
struct History(Arc<Mutex<BTreeSet<String>>>);

impl History {
    fn of(running: &Running) -> Self {
        let (seen, mut desired) = (Arc::new(Mutex::new(BTreeSet::new())), running.desired.clone());
        let history = Self(seen.clone());
        tokio::spawn(async move {
            while desired.changed().await.is_ok() {
                let kinds = desired.borrow_and_update().as_ref().map(|it| kinds_in(&it.cluster));
                seen.lock().expect("nothing panics here").extend(kinds);
            }
        });
        history
    }

    fn states(&self) -> Vec<String> {
        self.0.lock().expect("nothing panics here").iter().cloned().collect()
    }
}

/// Ways in which an API server denies kinds that it has.
const DENIALS: [fn(&str) -> Option<Fault>; 5] = [
    |request| request.ends_with("/gateway.networking.k8s.io/v1").then_some(NOT_FOUND),
    |request| is_discovery(request).then_some(NOT_FOUND),
    |request| match request.contains("/customresourcedefinitions/") {
        true => Some(FORBIDDEN),
        false => is_discovery(request).then_some(NOT_FOUND),
    },
    |request| Some(if is_discovery(request) { NOT_FOUND } else { FORBIDDEN }),
    |_| Some(NOT_FOUND),
];

#[tokio::test(start_paused = true)]
async fn kind_that_the_api_server_denies_stays_configured() {
    let server = server();
    let running = server.start();
    let history = History::of(&running);
    running.until("the route is accepted", |it| parents(it).len() == 1).await;
    for (number, denial) in DENIALS.into_iter().enumerate() {
        server.fail(denial);
        server.cluster.close_watches();
        pass(70).await;
        server.recover();
        pass(25).await;
        assert_eq!(history.states(), [EVERYTHING], "denial {number}");
    }
}

#[tokio::test(start_paused = true)]
async fn operator_that_starts_while_kinds_are_denied_sends_nothing_without_them() {
    for (number, denial) in DENIALS.into_iter().enumerate() {
        let server = server();
        server.fail(denial);
        let running = server.start();
        let history = History::of(&running);
        pass(8).await;
        server.recover();
        pass(25).await;
        assert_eq!(history.states(), [EVERYTHING], "denial {number}");
    }
}

#[tokio::test(start_paused = true)]
async fn optional_kind_that_is_refused_for_a_moment_at_the_start_is_not_left_out() {
    for fault in [FORBIDDEN, NOT_FOUND, Fault::Refused(StatusCode::INTERNAL_SERVER_ERROR)] {
        let server = server();
        server.fail(move |request| request.contains("/posternparameters?").then_some(fault));
        let running = server.start();
        let history = History::of(&running);
        pass(8).await;
        server.recover();
        pass(10).await;
        assert_eq!(history.states(), [EVERYTHING]);
    }
}

#[tokio::test(start_paused = true)]
async fn optional_kind_gets_another_attempt_after_a_long_refusal_of_all_kinds() {
    let server = server();
    server.fail(|request| request.contains("limit=").then_some(FORBIDDEN));
    let running = server.start();
    let history = History::of(&running);
    pass(60).await;
    server.fail(|request| request.contains("/posternparameters?").then_some(FORBIDDEN));
    pass(4).await;
    server.recover();
    pass(15).await;
    assert_eq!(history.states(), [EVERYTHING]);
}

#[tokio::test(start_paused = true)]
async fn operator_that_may_not_get_crds_starts_without_a_kind_that_stays_missing() {
    let server = server();
    server.cluster.uninstall("grpcroutes", true);
    server.fail(|request| request.contains("/customresourcedefinitions/").then_some(FORBIDDEN));
    let running = server.start();
    running.until("the route is accepted", |it| parents(it).len() == 1).await;
}

#[tokio::test(start_paused = true)]
async fn kinds_that_are_installed_together_are_published_together() {
    let server = server();
    let uninstall = |is_missing| {
        ["httproutes", "backendtlspolicies"].map(|plural| server.cluster.uninstall(plural, is_missing))
    };
    uninstall(true);
    let running = server.start();
    let history = History::of(&running);
    pass(5).await;
    uninstall(false);
    let slow = Fault::Slow(Duration::from_secs(40));
    server.fail(move |request| request.contains("/backendtlspolicies?").then_some(slow));
    pass(25).await;
    server.cluster.change("gateways", "shop", "web", |it| it["spec"]["listeners"][0]["port"] = 8080.into());
    running
        .until("other kinds are followed meanwhile", |it| {
            it.get("services", "shop", "web-postern")["spec"]["ports"][0]["port"] == 8080
        })
        .await;
    pass(40).await;
    assert_eq!(history.states(), [EVERYTHING, "ClusterTrustBundle PosternParameters Service"]);
    assert_eq!(parents(&server.cluster).len(), 1);
}

#[tokio::test(start_paused = true)]
async fn channel_stays_while_its_crd_cannot_be_read() {
    let server = server();
    server.cluster.put(EXPERIMENTAL);
    let running = server.start();
    pass(5).await;
    for fault in [FORBIDDEN, NOT_FOUND] {
        server.fail(move |request| request.contains("/customresourcedefinitions/").then_some(fault));
        pass(45).await;
        let desired = running.desired.borrow().clone().expect("a translation");
        assert_eq!(desired.cluster.channel, Channel::Experimental);
    }
}

#[tokio::test(start_paused = true)]
async fn status_is_written_again_after_a_404_that_names_no_object() {
    let server = server();
    server.fail(|request| request.contains("/httproutes/app/status").then_some(NOT_FOUND));
    let running = server.start();
    running.at_rest().await;
    pass(3).await;
    server.recover();
    running.until("the route is accepted", |it| parents(it).len() == 1).await;
}
