//! Leader election: one replica writes at a time.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

use http::{Method, Request};
use kube::Client;
use kube::client::Body;
use postern_translate::snapshot::Hosts;
use tokio::sync::{oneshot, watch};
use tokio::time::{advance, sleep};

use super::{SHOP, shop, start_with};
use crate::leader::Election;
use postern_controller_support::Cluster;

#[tokio::test]
async fn leader_election_keeps_other_replicas_from_writing() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    running.leads.send_replace(false);
    cluster.change("gateways", "shop", "web", |it| it["spec"]["listeners"][0]["port"] = 8080.into());
    assert_eq!(running.at_rest().await, Vec::<String>::new());
    running.leads.send_replace(true);
    running
        .until("the Service follows", |it| {
            it.get("services", "shop", "web-postern")["spec"]["ports"][0]["port"] == 8080
        })
        .await;
}

#[tokio::test(start_paused = true)]
async fn writes_that_are_queued_end_with_the_lead() {
    let (cluster, writes) = (Cluster::default(), Arc::new(AtomicUsize::new(0)));
    for number in 0..20 {
        cluster.put(&SHOP.replace("name: web", &format!("name: web-{number}")));
    }
    let (server, begun) = (cluster.clone(), writes.clone());
    let slow = tower::service_fn(move |request: Request<Body>| {
        let is_write = request.method() == Method::PATCH;
        begun.fetch_add(is_write.into(), Relaxed);
        let answer = server.clone().answer(request);
        async move {
            sleep(Duration::from_millis(if is_write { 300 } else { 0 })).await;
            answer.await
        }
    });
    let running = start_with(&cluster, Client::new(slow, "default"), "postern:1", Hosts::default());
    running.until("some writes have begun", |_| writes.load(Relaxed) >= 10).await;
    running.leads.send_replace(false);
    // Those that are on their way arrive.
    sleep(Duration::from_millis(1)).await;
    let before = writes.load(Relaxed);
    sleep(Duration::from_secs(60)).await;
    assert_eq!(writes.load(Relaxed), before);
    assert!(cluster.all("deployments").len() < 20, "more were queued");
}

#[tokio::test(start_paused = true)]
async fn replica_that_is_not_ready_leaves_the_lease_to_others() {
    let cluster = Cluster::default();
    let election = Election::new(cluster.client(), "postern-system", "postern", "one");
    let ((ready_to, ready), (leads_to, leads), (stop_to, stop)) =
        (oneshot::channel(), watch::channel(false), watch::channel(false));
    let running = tokio::spawn(election.run(async { _ = ready.await }, leads_to, stop));
    sleep(Duration::from_secs(60)).await;
    assert!(cluster.get("leases", "postern-system", "postern").is_null());
    ready_to.send(()).expect("it waits");
    sleep(Duration::from_secs(1)).await;
    assert!(*leads.borrow());
    stop_to.send_replace(true);
    running.await.expect("it ends");
}

#[tokio::test(start_paused = true)]
async fn leader_election_waits_until_the_lease_has_expired_by_its_own_clock() {
    let cluster = Cluster::default();
    let elections =
        ["one", "two"].map(|name| Election::new(cluster.client(), "postern-system", "postern", name));
    let [(one_to, one), (two_to, two)] = [watch::channel(false), watch::channel(false)];
    let [mut first, mut second] = elections;
    first.acquire_or_renew(&one_to).await;
    second.acquire_or_renew(&two_to).await;
    assert!(*one.borrow() && !*two.borrow());

    // While the API server is down the first gives up in time, and the second cannot know.
    cluster.down(true);
    advance(Duration::from_secs(11)).await;
    first.acquire_or_renew(&one_to).await;
    assert!(!*one.borrow(), "a holder that cannot renew stops before another may begin");
    cluster.down(false);
    second.acquire_or_renew(&two_to).await;
    assert!(!*two.borrow());
    advance(Duration::from_secs(5)).await;
    second.acquire_or_renew(&two_to).await;
    assert!(*two.borrow());
    first.acquire_or_renew(&one_to).await;
    assert!(!*one.borrow());
}
