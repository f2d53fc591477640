//! `ipv4`: the operator and a data plane start and serve where IPv6 sockets are unavailable.
//!
//! Copies of their pods run with a seccomp profile of the node, which fails such sockets as `ipv6.disable=1` does.

use std::net::SocketAddr;
use std::time::Duration;

use k8s_openapi::api::core::v1::{Pod, SeccompProfile};
use kube::api::{DeleteParams, LogParams, ObjectMeta, PostParams};

use crate::cluster::{Cluster, Error, OPERATOR, OPERATOR_NAMESPACE, wait_for};
use crate::manifests::{CLASS, echo, gateway};
use crate::report::Report;
use crate::request;

const NAMESPACE: &str = "postern-ipv4";
/// The name of the copies, and of the profile that `e2e/node/settings.sh` writes.
const NAME: &str = "without-ipv6";
const ROUTE: &str = "
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: echo}
spec: {parentRefs: [{name: web}], rules: [{backendRefs: [{name: echo, port: 80}]}]}";
/// The limit for every wait: a busy machine may take long.
const TIMEOUT: Duration = Duration::from_secs(90);

/// Runs the suite.
pub async fn run(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let result = cluster.with_namespace(NAMESPACE, run_all(cluster, report)).await;
    let deleted =
        cluster.pods(OPERATOR_NAMESPACE).delete(NAME, &DeleteParams::default().grace_period(0)).await;
    result.and(deleted.map(drop).map_err(Into::into))
}

async fn run_all(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let manifests = format!("{}\n---{ROUTE}{}", gateway("web", CLASS), echo("echo", 80, 1));
    cluster.apply(NAMESPACE, &manifests).await?;
    let (_, log) = ready_copy(cluster, OPERATOR_NAMESPACE, OPERATOR).await?;
    let is_ipv4 = ["admin=0.0.0.0:", "channel=0.0.0.0:"].iter().all(|part| log.contains(part));
    report.check("without IPv6 sockets, the operator listens on 0.0.0.0 and becomes ready", is_ipv4, log);

    cluster.address(NAMESPACE, "web").await?;
    let (ip, log) = ready_copy(cluster, NAMESPACE, &format!("web-{CLASS}")).await?;
    let is_ipv4 = log.contains("\"0.0.0.0:80\"") && !log.contains("[::]");
    report.check("without IPv6 sockets, a data plane listens on 0.0.0.0 and becomes ready", is_ipv4, log);
    let address = SocketAddr::new(ip.parse()?, 80);
    let status = async || Ok(request::get(address, "a.test", "/", &[]).await.map_or(0, |it| it.status));
    report.eventually("it forwards requests", TIMEOUT, 200, status).await
}

/// Runs the pod of a Deployment once more, with the profile. Returns its IP address and its log once it is ready.
async fn ready_copy(cluster: &Cluster, namespace: &str, deployment: &str) -> Result<(String, String), Error> {
    let original = cluster.deployments(namespace).get(deployment).await?;
    let mut spec = original.spec.and_then(|spec| spec.template.spec).ok_or("the Deployment has no pod")?;
    let profile =
        SeccompProfile { type_: "Localhost".into(), localhost_profile: Some(format!("{NAME}.json")) };
    for container in &mut spec.containers {
        container.security_context.get_or_insert_default().seccomp_profile = Some(profile.clone());
    }
    spec.termination_grace_period_seconds = Some(1);
    // Without labels, it belongs to no ReplicaSet and no Service.
    let metadata = ObjectMeta { name: Some(NAME.into()), ..ObjectMeta::default() };
    let pods = cluster.pods(namespace);
    pods.create(&PostParams::default(), &Pod { metadata, spec: Some(spec), status: None }).await?;
    let is_ready = |pod: &Pod| {
        let mut conditions = pod.status.iter().flat_map(|status| status.conditions.iter().flatten());
        conditions.any(|condition| condition.type_ == "Ready" && condition.status == "True")
    };
    let pod = wait_for(TIMEOUT, &pods, NAME, is_ready).await?;
    let ip = pod.status.and_then(|status| status.pod_ip).unwrap_or_default();
    Ok((ip, pods.logs(NAME, &LogParams::default()).await?))
}
