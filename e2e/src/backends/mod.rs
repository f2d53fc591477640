//! `backends`: balancing by zone, sending to cluster IPs, and ServiceImports.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::time::Duration;

use k8s_openapi::api::core::v1::{Node, Pod};
use k8s_openapi::api::discovery::v1::EndpointSlice;
use k8s_openapi::apiextensions_apiserver::pkg::apis::apiextensions::v1::CustomResourceDefinition;
use kube::ResourceExt;
use kube::api::{Api, ListParams, Patch, PatchParams};
use serde_json::{Value, json};

use crate::cluster::{Cluster, Error, poll};
use crate::manifests::echo;
use crate::report::Report;
use crate::request;

const NAMESPACE: &str = "postern-backends";
const ZONE_LABEL: &str = "topology.kubernetes.io/zone";
/// Enough requests to reach both pods.
const ROUND: usize = 20;
/// The limit for every wait: a busy machine may take long.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Runs the suite. Nodes without a zone have one meanwhile. The kind ServiceImport stays installed, so that the suite `rights` finds
/// the operator's right to read it in use.
pub async fn run(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let crds = Api::<CustomResourceDefinition>::all(cluster.client.clone());
    if crds.get_metadata_opt("serviceimports.multicluster.x-k8s.io").await?.is_none() {
        cluster.apply(NAMESPACE, include_str!("crd.yaml")).await?;
    }
    let nodes = Api::<Node>::all(cluster.client.clone());
    let without_zone = nodes.list(&ListParams::default().labels(&format!("!{ZONE_LABEL}"))).await?;
    let set_zone = async |zone: Value| -> Result<(), Error> {
        let patch = json!({ "metadata": { "labels": { ZONE_LABEL: zone } } });
        for node in &without_zone {
            nodes.patch(&node.name_any(), &PatchParams::default(), &Patch::Merge(&patch)).await?;
        }
        Ok(())
    };
    set_zone("here".into()).await?;
    let result = cluster.with_namespace(NAMESPACE, run_all(cluster, report)).await;
    set_zone(Value::Null).await?;
    result
}

async fn run_all(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    set_backends(cluster, json!({ "zones": "FollowHints" })).await?;
    cluster.apply(NAMESPACE, &(include_str!("fixture.yaml").to_owned() + &echo("echo", 80, 2))).await?;
    let address = SocketAddr::new(cluster.address(NAMESPACE, "web").await?.parse()?, 80);
    let [(first, first_ip), (second, second_ip)] = echo_pods(cluster).await?;
    let zone = zone_of_data_plane(cluster).await?;
    let hinted =
        |ip: &str, zone: &str| json!({ "addresses": [ip], "hints": { "forZones": [{ "name": zone }] } });
    let answering = async || Ok(answering_pods(address, "/hinted").await);
    let both = BTreeSet::from([first.clone(), second.clone()]);
    for (what, zones, expected) in [
        ("requests stay in the data plane's zone", [&*zone, "elsewhere"], [first.clone()].into()),
        ("they follow when the hints change", ["elsewhere", &*zone], [second.clone()].into()),
        ("without a hint for its zone, all pods answer", ["elsewhere", "elsewhere"], both.clone()),
    ] {
        let endpoints = json!([hinted(&first_ip, zones[0]), hinted(&second_ip, zones[1])]);
        apply_slice(cluster, "kubernetes.io/service-name", "hinted", endpoints).await?;
        report.eventually(what, TIMEOUT, expected, &answering).await?;
    }

    // The operator notices a new kind within 20 seconds.
    let import = json!({ "apiVersion": "multicluster.x-k8s.io/v1alpha1", "kind": "ServiceImport", "metadata": { "name": "imported" },
        "spec": { "type": "Headless", "ports": [{ "port": 80 }] } });
    cluster.apply(NAMESPACE, &import.to_string()).await?;
    let endpoints = json!([{ "addresses": [second_ip] }]);
    apply_slice(cluster, "multicluster.kubernetes.io/service-name", "imported", endpoints).await?;
    let imported = async || Ok(answering_pods(address, "/imported").await);
    report
        .eventually(
            "a ServiceImport gets requests at its endpoints",
            TIMEOUT,
            BTreeSet::from([second]),
            imported,
        )
        .await?;

    // The data plane balances every request, and kube-proxy every connection, of which the data plane needs one.
    set_backends(cluster, json!({ "sendTo": "ClusterIP" })).await?;
    let count = async || Ok(answering_pods(address, "/hinted").await.len());
    report.eventually("behind the cluster IP, one connection leads to one pod", TIMEOUT, 1, count).await?;
    set_backends(cluster, json!({ "sendTo": "Endpoints" })).await?;
    report.eventually("at the endpoints, all pods answer again", TIMEOUT, both, &answering).await
}

/// Applies the parameters of the Gateway, which has one pod with one worker.
async fn set_backends(cluster: &Cluster, backends: Value) -> Result<(), Error> {
    let parameters = json!({ "apiVersion": "postern.dev/v1alpha1", "kind": "PosternParameters", "metadata": { "name": "web" },
        "spec": { "replicas": 1, "dataPlane": { "workers": 1 }, "backends": backends } });
    cluster.apply(NAMESPACE, &parameters.to_string()).await
}

async fn apply_slice(cluster: &Cluster, label: &str, name: &str, endpoints: Value) -> Result<(), Error> {
    let slice = json!({ "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "metadata": { "name": name, "labels": { label: name } },
        "addressType": "IPv4", "ports": [{ "name": "", "port": 3000 }], "endpoints": endpoints });
    cluster.apply(NAMESPACE, &slice.to_string()).await
}

/// Returns the names and addresses of the two echo pods, once they have addresses.
async fn echo_pods(cluster: &Cluster) -> Result<[(String, String); 2], Error> {
    let pods = Api::<Pod>::namespaced(cluster.client.clone(), NAMESPACE);
    let list = async || -> Result<Vec<_>, Error> {
        let all = pods.list(&ListParams::default().labels("app=echo")).await?;
        Ok(all.into_iter().filter_map(|pod| Some((pod.name_any(), pod.status?.pod_ip?))).collect())
    };
    poll(TIMEOUT, async || Ok(list().await?.len() == 2)).await?;
    list().await?.try_into().map_err(|found| format!("two pods should have addresses: {found:?}").into())
}

/// Returns the zone that Kubernetes has written into the EndpointSlice of the Gateway's Service.
async fn zone_of_data_plane(cluster: &Cluster) -> Result<String, Error> {
    let slices = Api::<EndpointSlice>::namespaced(cluster.client.clone(), NAMESPACE);
    let find = async || -> Result<_, Error> {
        let all =
            slices.list(&ListParams::default().labels("kubernetes.io/service-name=web-postern")).await?;
        Ok(all.into_iter().flat_map(|slice| slice.endpoints).find_map(|endpoint| endpoint.zone))
    };
    poll(TIMEOUT, async || Ok(find().await?.is_some())).await?;
    Ok(find().await?.ok_or("the data plane's endpoint has no zone")?)
}

/// Returns the names of the pods that answer a round of requests; none if a request of it is not answered by a pod.
async fn answering_pods(address: SocketAddr, path: &str) -> BTreeSet<String> {
    let mut pods = BTreeSet::new();
    for _ in 0..ROUND {
        let response = request::get(address, "backends.example.com", path, &[]).await;
        let echoed = response.ok().and_then(|response| serde_json::from_str::<Value>(&response.body).ok());
        let Some(pod) = echoed.as_ref().and_then(|echoed| echoed["pod"].as_str()) else {
            return BTreeSet::new();
        };
        pods.insert(pod.to_owned());
    }
    pods
}
