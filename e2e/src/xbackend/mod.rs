//! `xbackend`: an XBackend that selects pods by their labels, with no Service of the user's.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::time::Duration;

use k8s_openapi::api::core::v1::{Pod, Service};
use kube::ResourceExt;
use kube::api::{Api, DeleteParams, ListParams};

use crate::cluster::{Cluster, Error};
use crate::manifests::{CLASS, echo, gateway};
use crate::report::Report;
use crate::request;

const NAMESPACE: &str = "postern-xbackend";
const HOST: &str = "xbackend.example.com";
/// The number of pods.
const PODS: usize = 2;
/// Enough requests to reach every pod.
const ROUND: usize = 20;
/// The limit for every wait: a busy machine may take long.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Runs the suite.
pub async fn run(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    cluster.with_namespace(NAMESPACE, run_all(cluster, report)).await
}

async fn run_all(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let manifests = format!("{}\n---\n{}", gateway("web", CLASS), include_str!("fixture.yaml"));
    cluster.apply(NAMESPACE, &(manifests + &echo("echo", 80, PODS as u32))).await?;
    let address = SocketAddr::new(cluster.address(NAMESPACE, "web").await?.parse()?, 80);
    let answering = async || answering_pods(address).await;
    let count = async || Ok(answering().await?.len());
    report.eventually("all pods of the XBackend answer through the Gateway", TIMEOUT, PODS, count).await?;

    let before = answering().await?;
    let gone = before.first().ok_or("no pod answers")?;
    let pods = Api::<Pod>::namespaced(cluster.client.clone(), NAMESPACE);
    pods.delete(gone, &DeleteParams::default()).await?;
    let replaced = async || -> Result<_, Error> {
        let now = answering().await?;
        Ok((now.contains(gone), now.len()))
    };
    let what = "a deleted pod answers no more, and the one that replaces it does";
    report.eventually(what, TIMEOUT, (false, PODS), replaced).await?;

    let selectors = async || pod_selectors(cluster).await;
    report.equal("one Service finds the pods", selectors().await?, 1);
    cluster.gateway_api("HTTPRoute", NAMESPACE).delete("pods", &DeleteParams::default()).await?;
    report.eventually("it is deleted after the route", TIMEOUT, 0, selectors).await
}

/// Returns the names of the pods that answer a round of requests; none if a request of it is not answered by a pod. A new address
/// refuses connections for a moment.
async fn answering_pods(address: SocketAddr) -> Result<BTreeSet<String>, Error> {
    let mut pods = BTreeSet::new();
    for _ in 0..ROUND {
        let Ok(response) = request::get(address, HOST, "/", &[]).await else { return Ok(BTreeSet::new()) };
        let after = response.body.split_once("\"pod\": \"").map(|(_, after)| after);
        let Some(pod) = after.and_then(|after| after.split('"').next()) else { return Ok(BTreeSet::new()) };
        pods.insert(pod.to_owned());
    }
    Ok(pods)
}

/// Returns the number of Services that the operator has made for XBackends.
async fn pod_selectors(cluster: &Cluster) -> Result<usize, Error> {
    let services = Api::<Service>::namespaced(cluster.client.clone(), NAMESPACE);
    let all = services.list(&ListParams::default().labels("app.kubernetes.io/part-of=postern")).await?;
    let is_of_x_backend =
        |service: &&Service| service.owner_references().iter().any(|owner| owner.kind == "XBackend");
    Ok(all.iter().filter(is_of_x_backend).count())
}
