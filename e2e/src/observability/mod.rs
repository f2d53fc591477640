//! `observability`: what Jaeger and Prometheus make of what Gateways and the operator tell them.

mod collector;
mod metrics;
mod program;
mod promtool;
mod traces;
mod trouble;

use std::env;
use std::fs;
use std::io::ErrorKind;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use tokio::net::UdpSocket;

use crate::cluster::{Cluster, Error};
use crate::manifests::{cpu_request, echo};
use crate::report::Report;
use crate::script::{roll_back, set_values};
pub use metrics::Alerts;

/// The size of the load.
#[derive(Args)]
pub struct Options {
    /// Requests per second while the collector is out of order
    #[arg(long, default_value_t = 5_000.0)]
    rate: f64,
}

/// The namespace of the Gateways and their backends.
const NAMESPACE: &str = "postern-observability";
/// The hostname of all HTTPRoutes.
const HOST: &str = "traced.example.com";
/// The limit for every wait: a busy machine may take long.
const TIMEOUT: Duration = Duration::from_secs(120);

/// The Gateways of `observability/fixture.yaml`. `front` sends requests to `web`, which is a backend that tells the collector, too.
struct Gateways {
    front: SocketAddr,
    web: SocketAddr,
    /// Has little memory.
    small: SocketAddr,
}

/// Runs the suite.
pub async fn run(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    recreate_folder()?;
    let suite = async {
        let collector = own_address().await?;
        // The operator is told to read Secrets for which it has no role, which a panel shows.
        let secrets = format!(
            "rbac.secrets=namespaces,rbac.secretNamespaces={{{NAMESPACE}}},operator.extraArgs={{--secrets=default}}"
        );
        set_values(cluster, &format!("operator.tracing.endpoint=http://{collector}:4317,{secrets}")).await?;
        let result = run_all(cluster, report, options, collector).await;
        result.and(roll_back(cluster).await)
    };
    cluster.with_namespace(NAMESPACE, suite).await
}

fn recreate_folder() -> Result<(), Error> {
    match fs::remove_dir_all(folder()) {
        Err(error) if error.kind() != ErrorKind::NotFound => return Err(error.into()),
        _ => fs::create_dir(folder())?,
    }
    Ok(())
}

async fn run_all(
    cluster: &Cluster,
    report: &mut Report,
    options: &Options,
    collector: IpAddr,
) -> Result<(), Error> {
    // What ends elsewhere could be in the trace of a change.
    cluster.wait_for_terminating_namespaces().await?;
    let jaeger = program::jaeger().await?;
    let manifests = include_str!("fixture.yaml").replace("COLLECTOR", &collector.to_string());
    cluster.apply(NAMESPACE, &(manifests + &echo("echo", 8080, 1) + &cpu_request(100))).await?;
    for deployment in ["echo", "calls"] {
        cluster.wait_for_rollout(NAMESPACE, deployment).await?;
    }
    let address = async |name: &str| -> Result<SocketAddr, Error> {
        Ok(SocketAddr::new(cluster.address(NAMESPACE, name).await?.parse()?, 80))
    };
    let gateways = Gateways {
        front: address("front").await?,
        web: address("web").await?,
        small: address("small").await?,
    };

    traces::of_requests(report, &jaeger, &gateways).await?;
    let has_records = async || {
        Ok(fs::read_to_string(folder().join("jaeger.log"))?.contains("http.response.status_code: Int(200)"))
    };
    report.eventually("the collector gets the access log", TIMEOUT, true, has_records).await?;
    traces::of_changes(cluster, report, &jaeger).await?;
    let prometheus = metrics::run(cluster, report, &gateways).await?;
    collector::run(cluster, report, &jaeger, &gateways, options.rate).await?;
    metrics::lost_spans_are_counted(report, &prometheus).await
}

/// Returns a path at which the echo server answers 503 first, and 200 when it is asked again.
fn retried_path() -> String {
    format!("/retry/1?uuid={}&succeedAfter=1&responseCode=503", fastrand::u64(..))
}

/// Returns where the programs have their logs and files. They are kept until the next run.
fn folder() -> PathBuf {
    env::temp_dir().join(NAMESPACE)
}

/// Returns the address at which pods reach this machine. The socket sends nothing: connecting it chooses the address.
async fn own_address() -> Result<IpAddr, Error> {
    let socket = UdpSocket::bind("0.0.0.0:0").await?;
    socket.connect("192.0.2.1:9").await?;
    Ok(socket.local_addr()?.ip())
}
