//! `skew`: data planes and operators of different versions. A data plane refuses what it does not know, and fails closed.

mod features;
mod operator;

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use clap::Args;
use features::{LATER_KIND, Ports};
use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::core::v1::{ConfigMap, Pod};
use kube::api::{Api, PostParams};
use operator::NextOperator;
use postern_config::wire::{self, ClientState};
use postern_config_next::wire as next;
use prost::Message;
use serde_json::{Value, json};

use crate::channel::{AUDIENCE, Channel, request_token};
use crate::cluster::{Cluster, Error, is_programmed, wait_for};
use crate::manifests::{CLASS, gateway};
use crate::report::{Report, print_line};
use crate::request::get;

/// Options of the suite.
#[derive(Args)]
pub struct Options {
    /// An image with the data plane of an older version, to run beside today's operator
    #[arg(long, value_name = "NAME:TAG")]
    older: Option<String>,
}

const NAMESPACE: &str = "skew";
const GATEWAY: &str = "web";
/// The name of the objects that the operator creates for the Gateway.
const WORKLOAD: &str = "web-postern";
const HOST: &str = "skew.test";
/// For a pod to start, or a change to arrive, on a busy machine.
const SLOW: Duration = Duration::from_secs(60);

/// Runs the suite.
pub async fn run(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    cluster.with_namespace(NAMESPACE, run_all(cluster, report, options)).await
}

async fn run_all(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    cluster.apply(NAMESPACE, &gateway(GATEWAY, CLASS).to_string()).await?;
    route(cluster, 301).await?;
    cluster.address(NAMESPACE, GATEWAY).await?;
    let channel = Channel::of(cluster, NAMESPACE, WORKLOAD).await?;
    newer_operator(cluster, report, channel.replicas[0]).await?;
    newer_data_plane(cluster, report, &channel).await?;
    refusals_are_in_the_status(cluster, report, &channel).await?;
    match &options.older {
        Some(image) => older_data_plane(cluster, report, image).await,
        None => {
            print_line("        not checked: the data plane of an older version, which --older IMAGE names");
            Ok(())
        }
    }
}

/// Applies a route that answers with a redirect of this status.
async fn route(cluster: &Cluster, status: u16) -> Result<(), Error> {
    let filter = json!({ "type": "RequestRedirect", "requestRedirect": { "statusCode": status } });
    let route = json!({
        "apiVersion": "gateway.networking.k8s.io/v1", "kind": "HTTPRoute", "metadata": { "name": "app" },
        "spec": { "parentRefs": [{ "name": GATEWAY }], "hostnames": [HOST], "rules": [{ "filters": [filter] }] },
    });
    cluster.apply(NAMESPACE, &route.to_string()).await
}

/// Today's data plane follows an operator of the next version.
async fn newer_operator(cluster: &Cluster, report: &mut Report, replica: SocketAddr) -> Result<(), Error> {
    // The address from which pods are reached is one that they can reach.
    let ip = tokio::net::TcpStream::connect(replica).await?.local_addr()?.ip();
    let mut operator = NextOperator::start(ip).await?;
    let bundle = json!({
        "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "next-operator" },
        "data": { "ca.crt": operator.ca },
    });
    let maps = Api::<ConfigMap>::namespaced(cluster.client.clone(), NAMESPACE);
    maps.create(&PostParams::default(), &serde_json::from_value(bundle)?).await?;
    let address = format!("https://{}", operator.address);
    let ip = data_plane(cluster, NAMESPACE, "with-next-operator", |pod| {
        for variable in pod["containers"][0]["env"].as_array_mut().into_iter().flatten() {
            if variable["name"] == "POSTERN_CHANNEL" {
                variable["value"] = address.as_str().into();
            }
        }
        for volume in pod["volumes"].as_array_mut().into_iter().flatten() {
            if volume["name"] == "ca" {
                volume["configMap"]["name"] = "next-operator".into();
            }
        }
    });
    features::check(report, &mut operator, ip.await?, Ports { http: 80, https: 443 }).await
}

/// A data plane of the next version follows today's operator, after one of the next version was rolled back.
async fn newer_data_plane(cluster: &Cluster, report: &mut Report, channel: &Channel) -> Result<(), Error> {
    let token = request_token(cluster, (NAMESPACE, WORKLOAD), Some(AUDIENCE), None).await?;
    let state = next::ClientState { release: next::RELEASE.into(), ..next::ClientState::default() };
    let held = [(LATER_KIND.to_owned().into(), postern_config_next::Digest::of(b"{}"))].into();
    let hello = next::hello(&state, &held);
    let hello: Result<_, _> =
        hello.iter().map(|report| wire::Report::decode(&*report.encode_to_vec())).collect();
    let mut stream = channel.subscribe_with(channel.replicas[0], Some(&token), hello?).await??;
    let snapshot = stream.snapshot().await??;
    // Protocol Buffers merges the parts into one message.
    let update = next::Update { more: false, ..next::Update::decode(&*snapshot.bytes)? };
    let update = next::IncomingUpdate::default().add(update)?.ok_or("the update is not complete")?;
    report.equal(
        "a data plane of the next version supports all of today's operator",
        update.refused.len(),
        0,
    );
    let removed: Vec<String> = update.delta.removed.iter().map(ToString::to_string).collect();
    report.equal("and is told to drop what today's operator does not know", removed, vec![LATER_KIND]);
    Ok(())
}

/// While a data plane refuses a listener and a route, their conditions say so.
async fn refusals_are_in_the_status(
    cluster: &Cluster,
    report: &mut Report,
    channel: &Channel,
) -> Result<(), Error> {
    let token = request_token(cluster, (NAMESPACE, WORKLOAD), Some(AUDIENCE), None).await?;
    let why = String::from("unknown field `later`");
    let refused =
        ["listener/http", "route/HTTPRoute/skew/app"].map(|key| (key.to_owned().into(), why.clone()));
    let state = ClientState { release: "0.0.9".into(), refused: refused.into(), ..ClientState::default() };
    let mut streams = Vec::new();
    for replica in &channel.replicas {
        let mut stream = channel.subscribe(*replica, Some(&token)).await??;
        stream.snapshot_with(&state).await??;
        streams.push(stream);
    }
    let (gateways, routes) =
        (cluster.gateway_api("Gateway", NAMESPACE), cluster.gateway_api("HTTPRoute", NAMESPACE));
    let listener = async || Ok(programmed(&gateways.get(GATEWAY).await?.data["status"]["listeners"][0]));
    let parent = async || Ok(programmed(&routes.get("app").await?.data["status"]["parents"][0]));
    let refusal = |key: &str| format!("The data plane rejected {key}: {why} (data plane 0.0.9)");
    let (of_listener, of_route) = (refusal("listener/http"), refusal("route/HTTPRoute/skew/app"));
    report.eventually("the listener names the release that refuses it", SLOW, of_listener, listener).await?;
    let of_route = format!("{of_route}; matching requests get an error response");
    report.eventually("and so does the route", SLOW, of_route, parent).await?;
    drop(streams);
    let is_over = wait_for(SLOW, &gateways, GATEWAY, is_programmed).await.map(drop);
    report.succeeded("the Gateway is programmed when no data plane refuses anything", is_over);
    Ok(())
}

/// Returns the message of the condition Programmed where it is false.
fn programmed(status: &Value) -> String {
    let conditions = status["conditions"].as_array().into_iter().flatten();
    let mut refusals = conditions.filter(|it| it["type"] == "Programmed" && it["status"] == "False");
    refusals.next().and_then(|it| it["message"].as_str()).unwrap_or_default().into()
}

/// A data plane of an older version follows today's operator.
async fn older_data_plane(cluster: &Cluster, report: &mut Report, image: &str) -> Result<(), Error> {
    let ip =
        data_plane(cluster, NAMESPACE, "older", |pod| pod["containers"][0]["image"] = image.into()).await?;
    let status = async || Ok(get((ip, 80).into(), HOST, "/", &[]).await?.status);
    report.eventually("an older data plane serves the route", SLOW, 301, status).await?;
    route(cluster, 302).await?;
    report.eventually("and follows a change of it", SLOW, 302, status).await?;
    let programmed = cluster.address(NAMESPACE, GATEWAY).await.map(drop);
    report.succeeded("the Gateway is programmed with it", programmed);
    Ok(())
}

/// Runs a pod like those of the Gateway `web` after a change to its spec, and returns its address once it has one.
pub async fn data_plane(
    cluster: &Cluster,
    namespace: &str,
    name: &str,
    change: impl FnOnce(&mut Value),
) -> Result<IpAddr, Error> {
    let deployments = Api::<Deployment>::namespaced(cluster.client.clone(), namespace);
    let deployment = serde_json::to_value(deployments.get(WORKLOAD).await?)?;
    let mut spec = deployment["spec"]["template"]["spec"].clone();
    // They count the pods of the Deployment.
    spec["topologySpreadConstraints"] = json!([]);
    change(&mut spec);
    // Neither the Service nor the Deployment of the Gateway selects it.
    let pod = json!({ "apiVersion": "v1", "kind": "Pod", "metadata": { "name": name }, "spec": spec });
    let pods = Api::<Pod>::namespaced(cluster.client.clone(), namespace);
    pods.create(&PostParams::default(), &serde_json::from_value(pod)?).await?;
    let has_address = |pod: &Pod| pod.status.as_ref().is_some_and(|status| status.pod_ip.is_some());
    let pod = wait_for(SLOW, &pods, name, has_address).await?;
    Ok(pod.status.and_then(|status| status.pod_ip).unwrap_or_default().parse()?)
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;
    use std::sync::Arc;

    use postern_dataplane::{AccessLogOutput, Binds, Channel, Plane, Settings, Subscriber};
    use postern_dataplane_support::reserved_address;

    use super::*;

    #[tokio::test]
    async fn data_plane_refuses_features_of_the_next_version_and_fails_closed() {
        let ip = Ipv4Addr::LOCALHOST.into();
        let mut operator = NextOperator::start(ip).await.expect("an operator");
        let folder = std::env::temp_dir().join(format!("postern-skew-{}", std::process::id()));
        std::fs::create_dir_all(&folder).expect("a folder");
        let (ca, token) = (folder.join("ca.crt"), folder.join("token"));
        std::fs::write(&ca, &operator.ca).expect("a file");
        std::fs::write(&token, "token").expect("a file");
        let binds = Binds { ip, offset: 0, ..Binds::default() };
        let settings =
            Settings { workers: 1, binds, access_log: AccessLogOutput::Off, ..Settings::default() };
        let plane = Arc::new(Plane::start(settings).expect("a data plane"));
        let address = format!("https://{}", operator.address).parse().expect("an address");
        let run = tokio::spawn(Subscriber::new(plane).run(Channel { address, ca, token }));
        let mut report = Report::default();
        let ports = Ports { http: reserved_address().port(), https: reserved_address().port() };
        let checked = features::check(&mut report, &mut operator, ip, ports).await;
        run.abort();
        let _ = std::fs::remove_dir_all(&folder);
        checked.expect("all checks run");
        assert!(report.has_passed(), "{report:?}");
    }
}
