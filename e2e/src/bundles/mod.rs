//! `bundles`: routes of all five kinds and a BackendTLSPolicy, in the versions that the cluster's bundle of the Gateway API serves.

mod clients;

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use clap::Args;
use kube::discovery::{self, ApiGroup};
use serde_json::{Value, json};
use tokio::time::timeout;

use crate::certificate::Certificate;
use crate::cluster::{Cluster, Error, is_true, observe, wait_for};
use crate::convergence::operator::becomes_quiet;
use crate::report::Report;
use crate::script::{command, postern};

/// Options of the suite.
#[derive(Args)]
pub struct Options {
    /// A kind that the cluster is known to lack; may be repeated. Any other that is missing fails the suite
    #[arg(long, value_name = "KIND")]
    without: Vec<String>,
}

const NAMESPACE: &str = "postern-bundles";
/// What every response of the backend in `fixture.yaml` contains.
const ECHO: &str = "echo-of-bundles";
const PLAIN_HOST: &str = "plain.example.com";
const GRPC_HOST: &str = "grpc.example.com";
const TLS_HOST: &str = "tls.example.com";
/// The limit for every wait: a busy machine may take long.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Runs the suite.
pub async fn run(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    cluster.with_namespace(NAMESPACE, run_all(cluster, report, options)).await
}

async fn run_all(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    let certificate = Certificate::generate()?;
    let secret = certificate.secret(NAMESPACE);
    let authority = json!({
        "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "ca" },
        "data": { "ca.crt": secret["stringData"]["tls.crt"] },
    });
    let manifests = format!("{secret}\n---\n{authority}\n---\n{}", include_str!("fixture.yaml"));
    cluster.apply(NAMESPACE, &manifests).await?;

    let has = |kind: &str| !options.without.iter().any(|it| it == kind);
    let group = discovery::group(&cluster.client, "gateway.networking.k8s.io").await?;
    for (kind, name, spec) in objects().into_iter().filter(|(kind, ..)| has(kind)) {
        apply(cluster, report, &group, (kind, name), spec).await?;
    }

    let ip: IpAddr = cluster.address(NAMESPACE, "web").await?.parse()?;
    let at = |port| SocketAddr::new(ip, port);
    answers(report, "HTTPRoute", ECHO, async || clients::http(at(80), PLAIN_HOST).await).await?;
    answers(report, "GRPCRoute", ECHO, async || clients::grpc(at(80), GRPC_HOST).await).await?;
    if has("TCPRoute") {
        answers(report, "TCPRoute", ECHO, async || clients::http(at(81), "any").await).await?;
    }
    if has("TLSRoute") {
        let ask = async || clients::tls(at(443), TLS_HOST, &certificate.client).await;
        answers(report, "TLSRoute", ECHO, ask).await?;
    }
    if has("UDPRoute") {
        answers(report, "UDPRoute", ECHO, async || clients::udp(at(53)).await).await?;
    }
    if has("BackendTLSPolicy") {
        let server_name = format!("\"serverName\": \"{TLS_HOST}\"");
        answers(report, "BackendTLSPolicy", &server_name, async || clients::http(at(80), TLS_HOST).await)
            .await?;
    }

    let is_quiet = becomes_quiet(cluster, Duration::from_secs(5), TIMEOUT).await?;
    report.check("the operator stops writing", is_quiet, "it still writes after 60 s");

    let status = command(&postern()?, &format!("status --cluster --namespace {NAMESPACE}")).output().await?;
    let printed = String::from_utf8_lossy(&status.stdout);
    let has_all = objects().iter().all(|(kind, ..)| printed.contains(&kind.to_uppercase()) == has(kind));
    let what = "`postern status --cluster` lists each kind, and finds no problem";
    report.check(what, has_all && status.status.success(), format_args!("{status:?}"));
    Ok(())
}

/// Returns the kind, name and spec of the objects under test.
fn objects() -> [(&'static str, &'static str, Value); 7] {
    let route = |listener: &str, host: Option<&str>, port: u16| {
        let mut spec = json!({
            "parentRefs": [{ "name": "web", "sectionName": listener }],
            "rules": [{ "backendRefs": [{ "name": "echo", "port": port }] }],
        });
        if let Some(host) = host {
            spec["hostnames"] = json!([host]);
        }
        spec
    };
    let policy = json!({
        "targetRefs": [{ "group": "", "kind": "Service", "name": "echo", "sectionName": "https" }],
        "validation": {
            "hostname": TLS_HOST, "caCertificateRefs": [{ "group": "", "kind": "ConfigMap", "name": "ca" }],
        },
    });
    [
        ("HTTPRoute", "plain", route("http", Some(PLAIN_HOST), 3000)),
        ("HTTPRoute", "encrypted", route("http", Some(TLS_HOST), 443)),
        ("GRPCRoute", "grpc", route("http", Some(GRPC_HOST), 4000)),
        ("TCPRoute", "tcp", route("tcp", None, 3000)),
        ("TLSRoute", "tls", route("tls", Some(TLS_HOST), 8443)),
        ("UDPRoute", "udp", route("udp", None, 8080)),
        ("BackendTLSPolicy", "https", policy),
    ]
}

/// Applies an object in the most stable version that the cluster serves, and checks that it is accepted.
async fn apply(
    cluster: &Cluster,
    report: &mut Report,
    group: &ApiGroup,
    (kind, name): (&str, &str),
    spec: Value,
) -> Result<(), Error> {
    let resource = group.resources_by_stability().into_iter().map(|(it, _)| it).find(|it| it.kind == kind);
    let resource = resource.ok_or_else(|| format!("the cluster does not serve {kind}: see --without"))?;
    let object = json!({ "apiVersion": resource.api_version, "kind": kind, "metadata": { "name": name }, "spec": spec });
    cluster.apply(NAMESPACE, &object.to_string()).await?;
    let api = cluster.api(&resource, Some(NAMESPACE));
    let entries = if kind.ends_with("Route") { "parents" } else { "ancestors" };
    let accepted = wait_for(TIMEOUT, &api, name, |it| {
        is_true(&it.data["status"][entries][0]["conditions"], "Accepted", it.metadata.generation)
    });
    report.succeeded(format_args!("{kind} {name} is accepted as {}", resource.version), accepted.await);
    Ok(())
}

/// Checks that a response comes to contain `wanted`. Until the backend runs, exchanges fail or get no response.
async fn answers(
    report: &mut Report,
    kind: &str,
    wanted: &str,
    ask: impl AsyncFn() -> Result<String, Error>,
) -> Result<(), Error> {
    let look = async || {
        Ok(match timeout(Duration::from_secs(2), ask()).await {
            Ok(response) => response.unwrap_or_else(|error| error.to_string()),
            Err(_) => "no response".to_owned(),
        })
    };
    let found = observe(TIMEOUT, |found: &String| found.contains(wanted), look).await?;
    report.check(format_args!("the backend responds through the {kind}"), found.contains(wanted), found);
    Ok(())
}
