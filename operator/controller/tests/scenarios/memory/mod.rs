//! The memory of the operator: what others store in their objects is not kept.

mod references;

use std::sync::Arc;

use postern_controller_support::Cluster;
use postern_controller_support::shop::route;
use serde_json::json;

use super::{SHOP, has_workload, parents, start};

/// How many large objects of each kind there are, and how large each is.
const COUNT: usize = 100;
const SIZE: usize = 256 * 1024;

#[tokio::test(start_paused = true)]
async fn large_objects_of_others_cost_no_memory() {
    let cluster = Cluster::default();
    cluster.put(SHOP);
    let junk = "QUJD".repeat(SIZE / 4);
    for number in 0..COUNT {
        let name = format!("big-{number}");
        cluster.change("secrets", "shop", &name, |secret| {
            *secret = json!({
                "type": "Opaque", "metadata": { "annotations": { "example.com/junk": junk } },
                "data": { "password": junk, "tls.key": junk },
            });
        });
        let labels = json!({ "app.kubernetes.io/managed-by": "postern" });
        let owners = json!([{ "apiVersion": "v1", "kind": "Gateway", "name": "web", "uid": "other" }]);
        cluster.change("configmaps", "shop", &name, |map| {
            let metadata = json!({ "labels": labels, "ownerReferences": owners });
            *map = json!({ "metadata": metadata, "data": { "junk": junk, "ca.crt": junk } });
        });
        cluster.change("deployments", "shop", &name, |deployment| {
            *deployment = json!({ "metadata": { "labels": labels }, "spec": { "junk": junk } });
        });
    }
    let running = start(&cluster);
    running.until("the route is accepted", |it| parents(it).len() == 1).await;

    let desired = running.desired.borrow().clone().expect("a translation");
    let kept: usize = desired.cluster.managed.values().map(|it| it.to_json().to_string().len()).sum();
    let objects = &desired.cluster.objects;
    assert_eq!((objects.secrets.len(), objects.config_maps.len()), (0, 0), "nothing refers to them");
    assert!(kept < COUNT * 1024, "{kept} bytes of {}", 2 * COUNT * SIZE);
}

#[tokio::test(start_paused = true)]
async fn earlier_versions_of_objects_with_new_statuses_are_released() {
    const ROUTES: usize = 600;
    let cluster = Cluster::default();
    cluster.put(SHOP);
    (0..ROUTES).for_each(|number| cluster.put(&route(number)));
    let running = start(&cluster);
    running.until("the workload exists", has_workload).await;
    cluster.at_rest().await;
    let state = || running.desired.borrow().clone().expect("a translation");
    let earlier = Vec::from_iter(state().cluster.objects.http_routes.values().map(Arc::downgrade));
    let revision = state().cluster.revision;

    let foreign =
        json!({ "parentRef": { "name": "other" }, "controllerName": "example.com/other", "conditions": [] });
    for number in 0..ROUTES {
        cluster.change("httproutes", "shop", &format!("r{number}"), |route| {
            route["status"]["parents"].as_array_mut().expect("our status").push(foreign.clone());
        });
    }
    cluster.at_rest().await;
    assert_eq!(state().cluster.revision, revision, "nothing but statuses has changed");
    let kept = earlier.iter().filter(|route| route.strong_count() > 0).count();
    assert!(kept < ROUTES / 2, "{kept} routes are kept twice");
}
