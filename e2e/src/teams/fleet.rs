//! Times the edits of a class's policy for many Gateways, each in a namespace of its own. Their pods fit on no node, and
//! clients of the channel acknowledge in their place.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::Duration;

use futures::future::try_join_all;
use futures::{StreamExt, TryStreamExt, stream};
use k8s_openapi::api::core::v1::Pod;
use kube::ResourceExt;
use kube::api::{Api, ListParams};
use kube::core::GroupVersionKind;
use kube::core::discovery::ApiResource;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use super::platform::{self, CLASS, HOME};
use super::team::{HOST, WORKLOAD};
use crate::channel::{AUDIENCE, Channel, Stream, request_token};
use crate::cluster::{Cluster, Error, poll};
use crate::convergence::operator::becomes_quiet;
use crate::latency::fleet::PARAMETERS;
use crate::manifests::gateway;
use crate::objects::WRITERS;
use crate::policies::fixture::{GATEWAY_API, api, route};
use crate::report::{Report, print_line};

/// The start of the names of the namespaces.
const PREFIX: &str = "teams-fleet-";
const EDITS: usize = 5;
/// The goals for an edit, and for the bytes of the policy's status.
const MAX_TIME: Duration = Duration::from_secs(2);
const MAX_STATUS: usize = 4096;
/// The limit for all pods and statuses to be written, after which the operator writes nothing for [`QUIET`].
const TIMEOUT: Duration = Duration::from_secs(420);
const QUIET: Duration = Duration::from_secs(3);

/// Runs the measurement.
pub async fn run(cluster: &Cluster, report: &mut Report, gateways: usize) -> Result<(), Error> {
    let names = Vec::from_iter((0..gateways).map(|number| format!("{PREFIX}{number}")));
    let measured = async {
        create(cluster, &names).await?;
        measure(cluster, report, &names).await
    };
    let measured = measured.await;
    let deletions = stream::iter(&names).map(|name| cluster.delete_namespace(name)).buffer_unordered(WRITERS);
    measured.and(deletions.try_collect::<()>().await)
}

/// Returns the path by which a version of the policy is recognized in a configuration.
fn mark(edit: usize) -> String {
    format!("/edit-{edit}-of-the-class")
}

fn policy(edit: usize) -> Value {
    platform::guard(
        "fleet",
        json!({ "csrf": {}, "exempt": [{ "path": { "type": "Exact", "value": mark(edit) } }] }),
    )
}

/// Creates the class with its policy, and a Gateway with a route in each namespace. Waits until Kubernetes has made their pods.
async fn create(cluster: &Cluster, names: &[String]) -> Result<(), Error> {
    let mut class = platform::class();
    class["spec"]["parametersRef"]["name"] = "fleet".into();
    cluster.apply(HOME, &format!("{PARAMETERS}---\n{class}\n---\n{}", policy(0))).await?;
    let namespace =
        |name: &String| json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": name } });
    cluster.create_all(names.iter().map(namespace)).await?;
    let objects = names.iter().flat_map(|name| {
        let mut gateway = gateway("web", CLASS);
        gateway["metadata"]["namespace"] = name.as_str().into();
        [gateway, route(name, "app", HOST, &json!({}))]
    });
    cluster.create_all(objects).await?;
    let pods = Api::<Pod>::all(cluster.client.clone());
    let has_pods = async || -> Result<_, Error> {
        sleep(QUIET).await;
        let all = pods.list_metadata(&ListParams::default()).await?;
        Ok(all.iter().filter(|pod| is_ours(pod.namespace())).count() >= names.len())
    };
    if poll(TIMEOUT, has_pods).await? {
        Ok(())
    } else {
        Err(format!("not all Gateways have a pod after {TIMEOUT:?}").into())
    }
}

async fn measure(cluster: &Cluster, report: &mut Report, names: &[String]) -> Result<(), Error> {
    let channel = Channel::of(cluster, names.first().ok_or("there are no Gateways")?, WORKLOAD).await?;
    let subscriptions = names.iter().zip(channel.replicas.iter().cycle());
    let subscriptions = subscriptions.map(|(name, replica)| subscribe(cluster, &channel, *replica, name));
    let mut streams: Vec<Stream> =
        stream::iter(subscriptions).buffer_unordered(WRITERS).try_collect().await?;
    settle(cluster).await?;
    let (routes, gateways) = (versions(cluster, "HTTPRoute").await?, versions(cluster, "Gateway").await?);
    let mut times = Vec::new();
    for edit in 1..=EDITS {
        let began = Instant::now();
        cluster.change_one(policy(edit)).await?;
        try_join_all(streams.iter_mut().map(|stream| receive(stream, edit))).await?;
        times.push(began.elapsed());
        settle(cluster).await?;
    }
    let count = names.len();
    print_line(format_args!("        all {count} Gateways have an edit after {times:.2?}"));
    let slowest = times.into_iter().max().unwrap_or_default();
    report.check(
        format_args!("the slowest edit takes at most {MAX_TIME:?}"),
        slowest <= MAX_TIME,
        format_args!("{slowest:.2?}"),
    );

    platform::expect(cluster, report, "the policy has one entry", &policy(0), &["Accepted=True/Accepted"])
        .await?;
    let status = api(cluster, HOME, "AccessPolicy").get("fleet").await?.data["status"].to_string();
    report.check(
        format_args!("its status has {} bytes, of at most {MAX_STATUS}", status.len()),
        status.len() <= MAX_STATUS,
        &status,
    );
    let written = |before: &BTreeMap<String, String>, now: BTreeMap<String, String>| {
        now.iter().filter(|(name, version)| before.get(*name) != Some(*version)).count()
    };
    let found = (routes.len(), written(&routes, versions(cluster, "HTTPRoute").await?));
    report.equal(format_args!("the edits have written none of {count} routes"), found, (count, 0));
    let found = written(&gateways, versions(cluster, "Gateway").await?);
    print_line(format_args!("        they have written {found} of {count} Gateways"));
    Ok(())
}

/// Subscribes for the Gateway of a namespace, and acknowledges its first configuration.
async fn subscribe(
    cluster: &Cluster,
    channel: &Channel,
    replica: SocketAddr,
    namespace: &str,
) -> Result<Stream, Error> {
    let token = request_token(cluster, (namespace, WORKLOAD), Some(AUDIENCE), None).await?;
    let mut stream = channel.subscribe(replica, Some(&token)).await??;
    receive(&mut stream, 0).await?;
    Ok(stream)
}

/// Acknowledges updates up to the one that has this edit of the policy.
async fn receive(stream: &mut Stream, edit: usize) -> Result<(), Error> {
    let mark = mark(edit);
    loop {
        if memchr::memmem::find(&stream.snapshot().await??.bytes, mark.as_bytes()).is_some() {
            return Ok(());
        }
    }
}

async fn settle(cluster: &Cluster) -> Result<(), Error> {
    if becomes_quiet(cluster, QUIET, TIMEOUT).await? {
        Ok(())
    } else {
        Err(format!("the operator still writes after {TIMEOUT:?}").into())
    }
}

/// Returns the resourceVersion of the one object of a kind in each namespace of the fleet.
async fn versions(cluster: &Cluster, kind: &str) -> Result<BTreeMap<String, String>, Error> {
    let resource = ApiResource::from_gvk(&GroupVersionKind::gvk(GATEWAY_API, "v1", kind));
    let all = cluster.api(&resource, None).list(&ListParams::default()).await?;
    Ok(all
        .iter()
        .filter(|it| is_ours(it.namespace()))
        .filter_map(|it| it.namespace().zip(it.resource_version()))
        .collect())
}

fn is_ours(namespace: Option<String>) -> bool {
    namespace.is_some_and(|name| name.starts_with(PREFIX))
}
