//! InferencePools: their status, the Service that finds their pods, and a CRD that comes late.

use std::time::Duration;

use postern_config::{Backend, BackendKind, ObjectKey};
use postern_controller_support::Cluster;
use postern_translate::kinds::Kind;
use postern_translate::workload::pod_selector_name;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::{CONTROLLER, Running, SHOP, condition, start};

const POOL: &str = "
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: {name: llama, namespace: shop}
spec:
  selector: {matchLabels: {app: llama}}
  targetPorts: [{number: 8000}, {number: 8001}]
  endpointPickerRef: {name: epp, port: {number: 9002}}
";
const PICKER: &str =
    "{apiVersion: v1, kind: Service, metadata: {name: epp, namespace: shop}, spec: {ports: [{port: 9002}]}}";

/// Lets the route `shop/app` refer to the pool, or to a Service.
fn refer(cluster: &Cluster, to_pool: bool) {
    let reference = match to_pool {
        true => json!({ "group": "inference.networking.k8s.io", "kind": "InferencePool", "name": "llama" }),
        false => json!({ "name": "app", "port": 80 }),
    };
    cluster.change("httproutes", "shop", "app", |it| {
        it["spec"]["rules"] = json!([{ "backendRefs": [reference] }])
    });
}

fn name() -> String {
    pod_selector_name(CONTROLLER, Kind::InferencePool, &ObjectKey::new("shop", "llama")).name.clone()
}

fn is_made(cluster: &Cluster) -> bool {
    let service = cluster.get("services", "shop", &name());
    service["metadata"]["ownerReferences"][0]["kind"] == "InferencePool"
        && service["spec"]["selector"]["app"] == "llama"
}

fn parents(cluster: &Cluster) -> Value {
    cluster.get("inferencepools", "shop", "llama")["status"]["parents"].clone()
}

/// Returns a condition of our entry as `STATUS/REASON`.
fn ours(cluster: &Cluster, kind: &str) -> Option<String> {
    let parents = parents(cluster);
    let entry = parents.as_array()?.iter().find(|entry| entry["controllerName"] == CONTROLLER)?;
    Some(condition(&entry["conditions"], kind))
}

/// Returns the pool as data planes get it, and the number of all backends.
fn served(running: &Running) -> (Backend, usize) {
    let state = running.desired.borrow().clone().expect("a state");
    let backends = &state.translation.plans.values().next().expect("the Gateway").config.backends;
    let pool = backends.iter().find(|(key, _)| key.kind == BackendKind::InferencePool);
    (pool.map(|(_, pool)| Backend::clone(pool)).unwrap_or_default(), backends.len())
}

async fn shop_with_pool() -> (Cluster, Running) {
    let cluster = Cluster::default();
    [SHOP, POOL, PICKER].into_iter().for_each(|yaml| cluster.put(yaml));
    refer(&cluster, true);
    let running = start(&cluster);
    running.until("the Service is made", is_made).await;
    running.at_rest().await;
    (cluster, running)
}

#[tokio::test]
async fn pool_follows_its_pods_and_fails_closed_without_its_picker() {
    let (cluster, running) = shop_with_pool().await;
    cluster.put(&format!(
        "{{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4, endpoints: [{{addresses: [10.0.0.1]}}],
           metadata: {{name: llama-1, namespace: shop, labels: {{kubernetes.io/service-name: {}}}}},
           ports: [{{name: port-8000, port: 8000}}, {{name: port-8001, port: 8001}}]}}",
        name()
    ));
    running.until("each port is an endpoint", |_| served(&running).0.endpoints.len() == 2).await;
    assert_eq!((served(&running).0.picker.is_some(), served(&running).1), (true, 2));

    cluster.remove("services", "shop", "epp");
    let is_unresolved =
        |it: &Cluster| ours(it, "ResolvedRefs").as_deref() == Some("False/InvalidExtensionRef");
    running.until("the pool says that its picker is gone", is_unresolved).await;
    let (pool, backends) = served(&running);
    assert!(pool.fault.is_some() && pool.endpoints.is_empty() && backends == 1, "{pool:?}");

    cluster.change("inferencepools", "shop", "llama", |it| {
        it["spec"]["endpointPickerRef"]["failureMode"] = "FailOpen".into()
    });
    running.until("it fails open", |_| served(&running).0.endpoints.len() == 2).await;
    assert!(served(&running).0.picker.is_none() && is_unresolved(&cluster));
}

#[tokio::test]
async fn pool_loses_its_service_and_only_our_entry_with_the_last_route() {
    let (cluster, running) = shop_with_pool().await;
    assert_eq!(ours(&cluster, "Accepted").as_deref(), Some("True/Accepted"));
    assert_eq!(parents(&cluster)[0]["parentRef"]["namespace"], "shop");
    let gateway = json!({ "group": "gateway.networking.k8s.io", "kind": "Gateway", "name": "other" });
    let theirs = json!({ "parentRef": gateway, "conditions": [] });
    cluster.change("inferencepools", "shop", "llama", |it| it["status"]["parents"] = json!([theirs]));
    running.until("our entry is put back", |it| ours(it, "Accepted").is_some()).await;

    refer(&cluster, false);
    running.until("only the other entry is left", |it| parents(it) == json!([theirs])).await;
    running.until("the Service is gone", |it| it.get("services", "shop", &name()).is_null()).await;
}

#[tokio::test]
async fn entry_that_has_lost_the_name_of_its_controller_is_updated_in_place() {
    let (cluster, running) = shop_with_pool().await;
    cluster.change("inferencepools", "shop", "llama", |it| {
        it["status"]["parents"][0].as_object_mut().expect("an entry").remove("controllerName");
    });
    cluster.remove("services", "shop", "epp");
    let is_unresolved =
        |it: &Cluster| condition(&parents(it)[0]["conditions"], "ResolvedRefs").starts_with("False");
    running.until("the entry is updated", is_unresolved).await;
    running.at_rest().await;
    assert_eq!(parents(&cluster).as_array().map(Vec::len), Some(1));
}

#[tokio::test(start_paused = true)]
async fn pool_is_served_once_its_kind_is_installed() {
    let cluster = Cluster::default();
    cluster.uninstall("inferencepools", true);
    [SHOP, PICKER].into_iter().for_each(|yaml| cluster.put(yaml));
    refer(&cluster, true);
    let running = start(&cluster);
    let resolved = |it: &Cluster| {
        condition(&it.get("httproutes", "shop", "app")["status"]["parents"][0]["conditions"], "ResolvedRefs")
    };
    running
        .until("the route says that the pool is missing", |it| resolved(it) == "False/BackendNotFound")
        .await;
    cluster.uninstall("inferencepools", false);
    cluster.put(POOL);
    sleep(Duration::from_secs(60)).await;
    running.until("the pool is served", |it| is_made(it) && resolved(it) == "True/ResolvedRefs").await;
}
