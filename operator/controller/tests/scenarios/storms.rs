//! Bursts of changes: every route gets its status, and `attachedRoutes` is written at a limited rate.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::FutureExt;
use http::{Method, Request, StatusCode};
use kube::Client;
use kube::client::Body;
use postern_controller_support::shop::{route, route_in};
use postern_controller_support::{Cluster, failure};
use postern_translate::snapshot::Hosts;
use postern_translate::workload::CONTROLLER_ANNOTATION;
use serde_json::json;
use tokio::time::{Instant, sleep};

use super::{CONTROLLER, Running, SHOP, has_no_workload, has_workload, shop, start, start_with};

#[tokio::test(start_paused = true)]
async fn attached_routes_are_written_at_a_limited_rate_during_a_burst() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    let began = Instant::now();
    for number in 0..150 {
        cluster.put(&route(number));
        sleep(Duration::from_millis(5)).await;
    }
    running
        .until("all are counted", |it| {
            it.get("gateways", "shop", "web")["status"]["listeners"][0]["attachedRoutes"] == 151
        })
        .await;
    let windows = began.elapsed().as_millis() / 300 + 2;
    let written = running.at_rest().await;
    let of_gateway = written.iter().filter(|it| it.contains("gateways/shop/web/status")).count();
    let of_routes = written.iter().filter(|it| it.contains("httproutes/shop/r")).count();
    assert!((2..=windows).contains(&(of_gateway as u128)), "{of_gateway} writes in {windows} windows");
    assert_eq!(of_routes, 150);
}

#[tokio::test(start_paused = true)]
async fn attached_routes_are_written_at_once_after_a_single_change() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    let began = Instant::now();
    cluster.put(&route(0));
    running
        .until("it is counted", |it| {
            it.get("gateways", "shop", "web")["status"]["listeners"][0]["attachedRoutes"] == 2
        })
        .await;
    // No earlier write defers this one.
    assert!(began.elapsed() < Duration::from_millis(250), "{:?}", began.elapsed());
}

#[tokio::test(start_paused = true)]
async fn writes_that_hang_in_one_namespace_delay_no_other() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    cluster.hang("slow");
    (0..100).for_each(|number| cluster.put(&route_in("slow", number)));
    sleep(Duration::from_secs(1)).await;
    let began = Instant::now();
    cluster.put(&route(0));
    let has_status = |it: &Cluster| !it.get("httproutes", "shop", "r0")["status"]["parents"].is_null();
    running.until("it has a status", has_status).await;
    // By the clock of the test, which stands still while anybody works. A write is given up after five seconds.
    assert!(began.elapsed() < Duration::from_secs(4), "{:?}", began.elapsed());
}

#[tokio::test(start_paused = true)]
async fn workload_that_hangs_in_one_namespace_delays_no_other() {
    let cluster = Cluster::default();
    cluster.hang("slow");
    let in_slow = SHOP.replace("namespace: shop", "namespace: slow");
    (0..20).for_each(|number| cluster.put(&in_slow.replace("name: web", &format!("name: web-{number}"))));
    let running = start(&cluster);
    sleep(Duration::from_secs(2)).await;
    let began = Instant::now();
    cluster.put(SHOP);
    running.until("its workload is there", has_workload).await;
    // An object is given up after 15 seconds, and each workload has several.
    assert!(began.elapsed() < Duration::from_secs(10), "{:?}", began.elapsed());
}

/// Puts ConfigMaps that look like ours, each with an owner that does not exist.
fn put_orphans(cluster: &Cluster, namespace: &str, owners_version: &str) {
    for name in (0..40).map(|number| format!("orphan-{number}")) {
        let owner = json!({ "apiVersion": owners_version, "kind": "Gateway", "name": name, "uid": name });
        let metadata = json!({
            "labels": { "app.kubernetes.io/managed-by": "postern" }, "ownerReferences": [owner],
            "annotations": { CONTROLLER_ANNOTATION: CONTROLLER },
        });
        cluster.change("configmaps", namespace, &name, |map| *map = json!({ "metadata": metadata }));
    }
}

#[tokio::test(start_paused = true)]
async fn pruning_that_hangs_in_one_namespace_delays_no_other() {
    let cluster = Cluster::default();
    cluster.hang("slow");
    put_orphans(&cluster, "slow", "gateway.networking.k8s.io/v1");
    let running = start(&cluster);
    sleep(Duration::from_secs(2)).await;
    let began = Instant::now();
    cluster.put(SHOP);
    running.until("its workload is there", has_workload).await;
    cluster.remove("gateways", "shop", "web");
    running.until("its workload is pruned", has_no_workload).await;
    assert!(began.elapsed() < Duration::from_secs(10), "{:?}", began.elapsed());
}

#[tokio::test(start_paused = true)]
async fn pruning_that_is_refused_backs_off_and_spares_gateways_of_other_apis() {
    let (cluster, deletions) = (Cluster::default(), Arc::new(Mutex::new(Vec::new())));
    put_orphans(&cluster, "guarded", "gateway.networking.k8s.io/v1");
    put_orphans(&cluster, "mesh", "networking.istio.io/v1");
    let (server, seen) = (cluster.clone(), deletions.clone());
    let refusing = tower::service_fn(move |request: Request<Body>| {
        if request.method() == Method::DELETE {
            seen.lock().expect("no panic").push(request.uri().path().to_owned());
            return async { Ok(failure(StatusCode::FORBIDDEN, "Forbidden")) }.boxed();
        }
        server.clone().answer(request)
    });
    let _running = start_with(&cluster, Client::new(refusing, "default"), "postern:1", Hosts::default());
    // Each begins a round.
    for number in 0..20 {
        cluster.put(&SHOP.replace("name: web,", &format!("name: web-{number},")));
        sleep(Duration::from_millis(500)).await;
    }
    let deletions = deletions.lock().expect("no panic");
    assert!(deletions.iter().all(|path| path.contains("/guarded/")), "{deletions:?}");
    assert!((2 * 40..=7 * 40).contains(&deletions.len()), "{}", deletions.len());
}

#[tokio::test(start_paused = true)]
async fn status_write_that_keeps_failing_backs_off() {
    let (cluster, attempts) = (Cluster::default(), Arc::new(Mutex::new(Vec::new())));
    cluster.put(SHOP);
    let (server, seen) = (cluster.clone(), attempts.clone());
    let failing = tower::service_fn(move |request: Request<Body>| {
        if request.uri().path().ends_with("/httproutes/app/status") {
            seen.lock().expect("no panic").push(Instant::now());
            return async { Ok(failure(StatusCode::INTERNAL_SERVER_ERROR, "InternalError")) }.boxed();
        }
        server.clone().answer(request)
    });
    let _running = start_with(&cluster, Client::new(failing, "default"), "postern:1", Hosts::default());
    sleep(Duration::from_secs(100)).await;
    let attempts = attempts.lock().expect("no panic");
    let delays = Vec::from_iter(attempts.windows(2).map(|pair| (pair[1] - pair[0]).as_millis()));
    assert_eq!(delays, [250, 500, 1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000]);
}

#[tokio::test(start_paused = true)]
async fn large_statuses_of_a_namespace_take_a_tenth_of_the_api_servers_time() {
    let (cluster, busy) = (Cluster::default(), Arc::new(Mutex::new(Duration::ZERO)));
    cluster
        .put(&SHOP.replace("  listeners:", "  allowedListeners: {namespaces: {from: Same}}\n  listeners:"));
    for set in 0..20 {
        let listener = |it| json!({ "name": format!("l{it}"), "port": 80, "protocol": "HTTP", "hostname": format!("{it}.{set}.test") });
        cluster.put_object(json!({
            "apiVersion": "gateway.networking.k8s.io/v1", "kind": "ListenerSet",
            "metadata": { "name": format!("s{set}"), "namespace": "shop" },
            "spec": { "parentRef": { "name": "web" }, "listeners": Vec::from_iter((0..64).map(listener)) },
        }));
    }
    let (server, spent) = (cluster.clone(), busy.clone());
    let slow = tower::service_fn(move |request: Request<Body>| {
        let is_slow = request.uri().path().contains("/listenersets/");
        let took = Duration::from_millis(if is_slow { 500 } else { 0 });
        *spent.lock().expect("no panic") += took;
        let answer = server.clone().answer(request);
        async move {
            sleep(took).await;
            answer.await
        }
    });
    let _running =
        start_with(&cluster, Client::new(slow, "default"), "example.com/postern:1", Hosts::default());
    sleep(Duration::from_secs(40)).await;
    // Two seconds were saved up, and the last write may have just begun.
    let busy = *busy.lock().expect("no panic");
    assert!((5_500..=6_500).contains(&busy.as_millis()), "{busy:?}");
    cluster.put(&route(0));
    sleep(Duration::from_secs(2)).await;
    let are_written =
        || cluster.all("listenersets").iter().all(|set| set["status"]["listeners"][63].is_object());
    let is_small_written = cluster.all("httproutes").iter().all(|it| it["status"]["parents"][0].is_object());
    assert!(is_small_written && !are_written(), "a small status of the namespace waits for none of them");
    sleep(Duration::from_secs(60)).await;
    assert!(are_written());
}

/// Returns how often anything was translated.
fn translations(running: &Running) -> String {
    let text = running.telemetry.text();
    let mut lines = text.lines().filter_map(|line| line.strip_prefix("postern_translation_seconds_count "));
    lines.next().expect("the metric").to_owned()
}

#[tokio::test(start_paused = true)]
async fn objects_that_no_gateway_needs_are_not_translated() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    let before = translations(&running);
    for number in 0..50 {
        cluster.put(&format!(
            "apiVersion: v1\nkind: Service\nmetadata: {{name: s{number}, namespace: other}}\nspec: {{ports: [{{port: 80}}]}}\n---\n\
             apiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\nmetadata: {{name: s{number}, namespace: other, \
             labels: {{kubernetes.io/service-name: s{number}}}}}\naddressType: IPv4\nendpoints: [{{addresses: [10.0.0.{number}]}}]"
        ));
        sleep(Duration::from_millis(5)).await;
    }
    running.at_rest().await;
    let desired = running.desired.borrow().clone().expect("a translation");
    assert!(desired.cluster.objects.services.len() > 50, "they are seen");
    assert_eq!(translations(&running), before);
}

#[tokio::test(start_paused = true)]
async fn routes_are_not_kept_twice_after_their_statuses_are_written() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    running.leads.send_replace(false);
    (0..1_200).for_each(|number| cluster.put(&route(number)));
    let mut desired = running.desired.clone();
    let state =
        desired.wait_for(|it| it.as_ref().is_some_and(|it| it.cluster.objects.http_routes.len() > 1_200));
    let state = state.await.expect("a running operator").clone().expect("a translation");
    let without_status = Vec::from_iter(state.cluster.objects.http_routes.values().map(Arc::downgrade));
    drop(state);

    running.leads.send_replace(true);
    running.at_rest().await;
    let kept = without_status.iter().filter(|route| route.strong_count() > 0).count();
    assert!(kept <= 500, "{kept}");
}
