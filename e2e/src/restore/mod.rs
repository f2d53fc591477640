//! `restore`: a namespace is saved in one cluster and restored into another, where its Gateways serve without manual steps.
//!
//! `e2e/run restore` runs both halves, and replaces the cluster between them.

mod backup;

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use k8s_openapi::api::core::v1::Service;
use kube::api::{Api, DeleteParams};
use serde_json::{Value, json};
use tokio::time::Instant;

use crate::certificate::Certificate;
use crate::cluster::{CONTROLLER, Cluster, Error, is_programmed};
use crate::manifests::{self, echo};
use crate::report::{Report, print_line};
use crate::request;

/// The name of the namespace, and of the class that a Gateway moves to.
const NAMESPACE: &str = "postern-restore";
/// The address of the cluster that the Gateway `web` asks for.
const CLUSTER_ADDRESS: &str = "10.96.0.77";
/// The limit for every wait. Kubelet takes up to 90 s to bring the CA of the new cluster into a pod that was restored with the old one.
const TIMEOUT: Duration = Duration::from_secs(180);

/// Which half to run.
#[derive(clap::Args)]
#[group(required = true, multiple = false)]
pub struct Options {
    /// Create a namespace with Gateways, and save its objects in this file
    #[arg(long, value_name = "FILE")]
    save: Option<PathBuf>,
    /// Restore the objects of this file, and check that the Gateways serve
    #[arg(long, value_name = "FILE")]
    from: Option<PathBuf>,
}

/// Runs one half of the suite.
pub async fn run(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    let class = json!({
        "apiVersion": "gateway.networking.k8s.io/v1", "kind": "GatewayClass", "metadata": { "name": NAMESPACE },
        "spec": { "controllerName": CONTROLLER },
    });
    cluster.apply(NAMESPACE, &class.to_string()).await?;
    let suite = async {
        match (&options.save, &options.from) {
            (Some(file), _) => save(cluster, report, file).await,
            (None, file) => restore(cluster, report, file.as_ref().ok_or("name a file")?).await,
        }
    };
    let result = cluster.with_namespace(NAMESPACE, suite).await;
    crate::script::script("e2e/cluster", &["kubectl", "delete", "gatewayclass", NAMESPACE, "--wait=false"])
        .await?;
    result
}

async fn save(cluster: &Cluster, report: &mut Report, file: &Path) -> Result<(), Error> {
    cluster.create_one(Certificate::generate()?.secret(NAMESPACE)).await?;
    cluster.apply(NAMESPACE, &(include_str!("fixture.yaml").to_owned() + &echo("echo", 80, 1))).await?;
    // The move replaces its pods, which takes over two minutes with the default parameters.
    cluster.apply(NAMESPACE, &manifests::quick_gateway("moved")).await?;
    all_serve(cluster, report, "before the backup").await?;

    let services = Api::<Service>::namespaced(cluster.client.clone(), NAMESPACE);
    let before = services.get("moved-postern").await?;
    let mut moved = manifests::gateway("moved", NAMESPACE);
    moved["metadata"]["namespace"] = NAMESPACE.into();
    cluster.change_one(moved).await?;
    all_serve(cluster, report, "after a move to another class").await?;
    let after = services.get("moved-postern").await?;
    let what = "the Gateway that has moved keeps its Service and address";
    report.equal(what, (after.metadata.uid, after.status), (before.metadata.uid, before.status));
    cluster.wait_for_rollout(NAMESPACE, "moved-postern").await?;

    let objects = backup::save(cluster, NAMESPACE).await?;
    let kinds =
        ["ConfigMap", "EndpointSlice", "HorizontalPodAutoscaler", "Pod", "ReplicaSet", "ServiceAccount"];
    let missing =
        kinds.into_iter().filter(|kind| !objects.iter().any(|it| it["kind"] == *kind && is_generated(it)));
    let what = format!("the backup of {} objects has generated ones of all kinds", objects.len());
    report.equal(what, Vec::from_iter(missing), Vec::<&str>::new());
    Ok(std::fs::write(file, serde_json::to_vec(&objects)?)?)
}

async fn restore(cluster: &Cluster, report: &mut Report, file: &Path) -> Result<(), Error> {
    let mut saved: Vec<Value> = serde_json::from_slice(&std::fs::read(file)?)?;
    // One Gateway gets its old pods back on every version of Kubernetes. They start with the CA of the old cluster.
    saved.iter_mut().filter(|it| name(it).starts_with("Pod/web-")).for_each(backup::unmerge_label_keys);
    let began = Instant::now();
    backup::restore(cluster, NAMESPACE, saved.clone()).await?;
    all_serve(cluster, report, "after the restore").await?;
    print_line(format_args!("        they served {} s after the restore began", began.elapsed().as_secs()));

    let ownerless = async || -> Result<_, Error> {
        let objects = backup::save(cluster, NAMESPACE).await?;
        let has_no_owner =
            |it: &&Value| it["kind"] != "Endpoints" && it["metadata"]["ownerReferences"].is_null();
        let concerned = objects.iter().filter(|it| is_generated(it) || it["kind"] == "EndpointSlice");
        Ok(Vec::from_iter(concerned.filter(has_no_owner).map(name)))
    };
    let what = "all generated objects, pods, ReplicaSets and EndpointSlices have owners";
    report.eventually(what, TIMEOUT, Vec::<String>::new(), ownerless).await?;
    let now = backup::save(cluster, NAMESPACE).await?;
    let workloads = |objects: &[Value]| {
        let of_kinds = objects.iter().filter(|it| it["kind"] == "Service" || it["kind"] == "Deployment");
        BTreeSet::from_iter(of_kinds.map(name))
    };
    report.equal(
        "Services and Deployments have their names, and there are no others",
        workloads(&now),
        workloads(&saved),
    );
    let ca = |objects: &[Value]| {
        objects.iter().find(|it| name(it) == "ConfigMap/web-postern").map(|it| it["data"].clone())
    };
    report.check(
        "the CA is that of the new cluster",
        ca(&now) != ca(&saved),
        "it is the saved one: is this the same cluster?",
    );

    removed_listener_closes_its_port(cluster, report).await?;
    successor_adopts_orphans(cluster, report).await
}

/// The tool that has restored the Service must not keep a port in it.
async fn removed_listener_closes_its_port(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let mut gateway = manifests::gateway("web", manifests::CLASS);
    gateway["metadata"]["namespace"] = NAMESPACE.into();
    cluster.change_one(gateway).await?;
    let services = Api::<Service>::namespaced(cluster.client.clone(), NAMESPACE);
    let ports = async || -> Result<_, Error> {
        let ports = services.get("web-postern").await?.spec.and_then(|spec| spec.ports);
        Ok(Vec::from_iter(ports.into_iter().flatten().map(|it| (it.port, it.node_port))))
    };
    let what =
        "the port of a removed listener leaves the restored Service, and the other has its fixed node port";
    report.eventually(what, TIMEOUT, [(80, Some(30_080))], ports).await
}

async fn successor_adopts_orphans(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let services = Api::<Service>::namespaced(cluster.client.clone(), NAMESPACE);
    let before = services.get("moved-postern").await?.metadata.uid;
    let gateways = cluster.gateway_api("Gateway", NAMESPACE);
    gateways.delete("moved", &DeleteParams::orphan()).await?;
    let is_gone = async || Ok(gateways.get_opt("moved").await?.is_none());
    report.eventually("a Gateway is deleted without its objects", TIMEOUT, true, is_gone).await?;
    let successor = manifests::gateway("moved", NAMESPACE);
    cluster.apply(NAMESPACE, &manifests::with_parameters(successor, &manifests::quick_parameters())).await?;
    all_serve(cluster, report, "after a Gateway was created again").await?;
    report.equal(
        "it has the Service of its predecessor",
        services.get("moved-postern").await?.metadata.uid,
        before,
    );
    Ok(())
}

/// Checks that all Gateways are programmed, and that requests at all of their addresses reach both backends.
async fn all_serve(cluster: &Cluster, report: &mut Report, when: &str) -> Result<(), Error> {
    let gateways = cluster.gateway_api("Gateway", NAMESPACE);
    let problems = async || -> Result<_, Error> {
        let mut problems = Vec::new();
        for name in ["web", "plain", "moved"] {
            let gateway = gateways.get(name).await?;
            let status = &gateway.data["status"];
            let Some(address) = status["addresses"][0]["value"].as_str().filter(|_| is_programmed(&gateway))
            else {
                problems.push(format!("{name}: {}", status["conditions"]));
                continue;
            };
            for address in std::iter::once(address).chain((name == "web").then_some(CLUSTER_ADDRESS)) {
                for path in ["/", "/pods"] {
                    let response =
                        request::get(SocketAddr::new(address.parse()?, 80), "shop.example.com", path, &[])
                            .await;
                    if !response.as_ref().is_ok_and(|it| it.status == 200 && it.body.contains(NAMESPACE)) {
                        problems.push(format!("{name} at {address}{path}: {response:?}"));
                    }
                }
            }
        }
        Ok(problems)
    };
    report.eventually(format!("all Gateways serve {when}"), TIMEOUT, Vec::<String>::new(), problems).await
}

fn is_generated(object: &Value) -> bool {
    object["metadata"]["labels"]["app.kubernetes.io/part-of"] == "postern"
}

/// Returns `KIND/NAME`.
fn name(object: &Value) -> String {
    [&object["kind"], &object["metadata"]["name"]].map(|it| it.as_str().unwrap_or_default()).join("/")
}
