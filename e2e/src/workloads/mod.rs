//! `workloads`: what the operator may run, patches of a class, pods with an arbitrary user, and DaemonSets with host ports.

mod admission;

use std::net::SocketAddr;
use std::time::Duration;

use k8s_openapi::api::core::v1::Pod;
use kube::ResourceExt;
use kube::api::{Api, DynamicObject, ListParams, LogParams};
use kube::core::GroupVersionKind;
use kube::core::discovery::ApiResource;
use serde_json::{Value, json};

use crate::cluster::{CONTROLLER, Cluster, Error, is_programmed, poll, wait_for};
use crate::report::Report;
use crate::script::script;
use crate::{manifests, request};

/// The namespace of everything, and the name of the GatewayClass.
const NAMESPACE: &str = "postern-workloads";
const GATEWAY: &str = "web";
/// The name of the generated objects.
const NAME: &str = "web-postern-workloads";
/// A user of the kind that OpenShift assigns. The image knows nothing of it.
const USER: i64 = 1_000_680_000;
const ADMIN_PORT: u16 = 9021;
/// The limit for every wait: a busy machine may take long.
const TIMEOUT: Duration = Duration::from_secs(90);

/// Runs the suite.
pub async fn run(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let suite = async {
        patched_deployment(cluster, report).await?;
        invalid_patch(cluster, report).await?;
        daemon_set(cluster, report).await
    };
    let result = cluster.with_namespace(NAMESPACE, suite).await;
    let delete = ["kubectl", "delete", "gatewayclass", NAMESPACE, "--ignore-not-found", "--wait=false"];
    result.and(script("e2e/cluster", &delete).await.map(drop))
}

async fn patched_deployment(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let pod =
        json!({ "securityContext": { "runAsUser": USER, "runAsGroup": 0 }, "enableServiceLinks": null });
    let service = json!({ "spec": { "ports": [{ "port": 80, "appProtocol": "http" }] } });
    let patches = json!({ "deployment": { "spec": { "template": { "spec": pod } } }, "service": service });
    set_parameters(cluster, json!({ "patches": patches })).await?;
    let reference = json!({ "group": "postern.dev", "kind": "PosternParameters", "name": "class", "namespace": NAMESPACE });
    let class = json!({
        "apiVersion": "gateway.networking.k8s.io/v1", "kind": "GatewayClass", "metadata": { "name": NAMESPACE },
        "spec": { "controllerName": CONTROLLER, "parametersRef": reference },
    });
    cluster.apply(NAMESPACE, &format!("{class}\n---\n{}", manifests::gateway(GATEWAY, NAMESPACE))).await?;
    let gateway =
        wait_for(TIMEOUT, &cluster.gateway_api("Gateway", NAMESPACE), GATEWAY, is_programmed).await?;
    report.check(
        "a data plane with an arbitrary user reads its token and CA, and serves",
        answers(&gateway).await?,
        "no 404",
    );

    let pods = Api::<Pod>::namespaced(cluster.client.clone(), NAMESPACE);
    let pod = pods.list(&ListParams::default()).await?.items.pop().ok_or("the Gateway has no pod")?;
    let context = pod.spec.as_ref().and_then(|it| it.security_context.clone()).unwrap_or_default();
    report.equal(
        "it has that user and no fsGroup",
        (context.run_as_user, context.fs_group),
        (Some(USER), None),
    );
    let log = pods.logs(&pod.name_any(), &LogParams::default()).await?;
    report.check("it saves its configuration without complaint", !log.contains("cannot save"), &log);
    let address = pod.status.and_then(|it| it.pod_ip).unwrap_or_default().parse()?;
    let metrics = request::get(SocketAddr::new(address, ADMIN_PORT), "localhost", "/metrics", &[]).await?;
    report.equal("it has its metrics on the port of `dataPlane.adminPort`", metrics.status, 200);

    let deployment = generated(cluster, "apps", "Deployment").get(NAME).await?;
    let links = &deployment.data["spec"]["template"]["spec"]["enableServiceLinks"];
    report.equal("null in a patch deletes a field", links, &Value::Null);
    let service = generated(cluster, "", "Service").get(NAME).await?;
    let port = ["name", "appProtocol"].map(|field| service.data["spec"]["ports"][0][field].clone());
    report.equal("a patch of the Service is merged into its port", port, ["tcp-80", "http"]);
    admission::check(cluster, report, "Deployment", &deployment).await?;
    admission::check_earlier_release(cluster, report, &deployment).await
}

async fn invalid_patch(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let deployments = generated(cluster, "apps", "Deployment");
    let before = deployments.get(NAME).await?.metadata.generation;
    let pod = json!({ "containers": [{ "name": "other", "image": "localhost/other:1" }] });
    set_parameters(
        cluster,
        json!({ "patches": { "deployment": { "spec": { "template": { "spec": pod } } } } }),
    )
    .await?;
    let refused = wait_for_message(cluster, "a patch cannot add containers").await;
    report.succeeded("a patch that adds a container is refused in the Gateway's status", refused);
    report.equal("the Deployment stays as it is", deployments.get(NAME).await?.metadata.generation, before);
    Ok(())
}

async fn daemon_set(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    set_parameters(cluster, json!({ "daemonSet": {} })).await?;
    let refused = wait_for_message(cluster, "allow host ports").await;
    report.succeeded("in a restricted namespace, the status says why the DaemonSet has no pod", refused);
    let (deployments, daemon_sets) =
        (generated(cluster, "apps", "Deployment"), generated(cluster, "apps", "DaemonSet"));
    report.check("the Deployment stays meanwhile", deployments.get_opt(NAME).await?.is_some(), "it is gone");
    let labels = json!({ "pod-security.kubernetes.io/enforce": "privileged" });
    let metadata = json!({ "name": NAMESPACE, "labels": labels });
    cluster.change_one(json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": metadata })).await?;
    let is_gone = poll(TIMEOUT, async || Ok(deployments.get_opt(NAME).await?.is_none())).await?;
    report.check(
        "with host ports permitted, the DaemonSet replaces the Deployment",
        is_gone,
        "it is still there",
    );

    let pods = Api::<Pod>::namespaced(cluster.client.clone(), NAMESPACE);
    let pods = pods.list(&ListParams::default().labels("controller-revision-hash")).await?;
    let nodes = Vec::from_iter(pods.into_iter().filter_map(|pod| pod.status?.host_ip));
    let is_on_node = |it: &DynamicObject| {
        is_programmed(it) && nodes.iter().any(|node| it.data["status"]["addresses"][0]["value"] == *node)
    };
    let gateway = wait_for(TIMEOUT, &cluster.gateway_api("Gateway", NAMESPACE), GATEWAY, is_on_node).await?;
    report.check(
        "the Gateway has the address of its node, and answers on port 80 there",
        answers(&gateway).await?,
        "no 404",
    );
    admission::check(cluster, report, "DaemonSet", &daemon_sets.get(NAME).await?).await?;

    set_parameters(cluster, json!({})).await?;
    let is_gone = poll(TIMEOUT, async || Ok(daemon_sets.get_opt(NAME).await?.is_none())).await?;
    report.check("without `daemonSet`, a Deployment replaces it again", is_gone, "it is still there");
    Ok(())
}

/// Applies the parameters of the class, with these fields besides those that all checks share.
async fn set_parameters(cluster: &Cluster, mut spec: Value) -> Result<(), Error> {
    spec["replicas"] = 1.into();
    spec["service"] = json!({ "type": "ClusterIP" });
    spec["dataPlane"] = json!({ "adminPort": ADMIN_PORT });
    let parameters = json!({
        "apiVersion": "postern.dev/v1alpha1", "kind": "PosternParameters", "metadata": { "name": "class" }, "spec": spec,
    });
    cluster.apply(NAMESPACE, &parameters.to_string()).await
}

/// Waits until a condition of the Gateway contains a text.
async fn wait_for_message(cluster: &Cluster, text: &str) -> Result<DynamicObject, Error> {
    let says = |it: &DynamicObject| it.data["status"]["conditions"].to_string().contains(text);
    wait_for(TIMEOUT, &cluster.gateway_api("Gateway", NAMESPACE), GATEWAY, says).await
}

/// Returns whether a Gateway, which has no routes, comes to answer 404 at its first address.
async fn answers(gateway: &DynamicObject) -> Result<bool, Error> {
    let address = gateway.data["status"]["addresses"][0]["value"].as_str().unwrap_or_default().parse()?;
    let ask = async || request::get(SocketAddr::new(address, 80), "workloads.test", "/", &[]).await;
    poll(TIMEOUT, async || Ok(ask().await.is_ok_and(|it| it.status == 404))).await
}

fn resource(group: &str, kind: &str) -> ApiResource {
    ApiResource::from_gvk(&GroupVersionKind::gvk(group, "v1", kind))
}

fn generated(cluster: &Cluster, group: &str, kind: &str) -> Api<DynamicObject> {
    cluster.api(&resource(group, kind), Some(NAMESPACE))
}
