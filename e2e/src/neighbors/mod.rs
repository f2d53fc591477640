//! `neighbors`: cert-manager gets certificates from Pebble by HTTP-01, for hosts that external-dns has published.
//!
//! Pebble and cert-manager's self check resolve hosts from the records of external-dns, so a challenge passes only if both work.

pub mod certificates;
mod dns;
pub mod programs;
mod tenant;

use std::net::IpAddr;
use std::time::Duration;

use k8s_openapi::api::networking::v1::IngressClass;
use kube::api::{Api, DeleteParams, DynamicObject};
use tokio::time::{Instant, sleep};

use crate::certificate::Certificate;
use crate::cluster::{Cluster, Error, wait_for};
use crate::manifests::echo;
use crate::report::{Report, print_line};
use crate::script::{return_to, revision, set_values};
use certificates::Client;
use programs::Programs;

/// The namespaces of fixture.yaml.
const INFRA: &str = "neighbors-infra";
const CERTS: &str = "neighbors-certs";
const TEAM: &str = "neighbors-team";
const OTHER: &str = "neighbors-other";
const NAMESPACES: [&str; 4] = [INFRA, CERTS, TEAM, OTHER];
/// The IngressClass of fixture.yaml.
const CLASS: &str = "neighbors";
/// The zone of all hosts.
const ZONE: &str = "acme.test";
/// The limit for every wait: a busy machine may take long.
const TIMEOUT: Duration = Duration::from_secs(180);

/// Runs the suite, and leaves the installation as it was.
pub async fn run(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let revision = revision().await?;
    let programs = Programs::start(ZONE).await?;
    let result = run_all(cluster, report, &programs).await;
    for namespace in NAMESPACES {
        cluster.delete_namespace(namespace).await?;
    }
    programs.stop().await?;
    let class =
        Api::<IngressClass>::all(cluster.client.clone()).delete(CLASS, &DeleteParams::default()).await;
    return_to(cluster, &revision).await?;
    result?;
    Ok(class.map(drop)?)
}

async fn run_all(cluster: &Cluster, report: &mut Report, programs: &Programs) -> Result<(), Error> {
    set_values(cluster, "ingress.enabled=true,hosts.haveOwners=false").await?;
    for namespace in NAMESPACES {
        cluster.recreate_namespace(namespace).await?;
        cluster.apply(namespace, &certificates::issuers(&programs.pebble_certificate)).await?;
    }
    cluster.create_one(Certificate::generate()?.secret(INFRA)).await?;
    cluster.apply(TEAM, &format!("{}{}", include_str!("fixture.yaml"), echo("web", 80, 1))).await?;
    let address = first_address(cluster, INFRA, "web").await?;
    dns::check(cluster, report, address, first_address(cluster, OTHER, "own").await?).await?;
    let client = Client::new(address, programs.root().await?)?;

    print_line("without hosts.haveOwners");
    certificates::issue_and_renew(cluster, report, &client).await?;
    tenant::check(cluster, report, address, &[("docs", "by-ingress"), ("help", "by-gateway")]).await?;

    print_line("with hosts.haveOwners");
    set_values(cluster, "hosts.haveOwners=true").await?;
    certificates::delete_secrets(cluster).await?;
    certificates::issue_and_renew(cluster, report, &client).await?;
    let attempts =
        [("docs", "by-gateway"), ("help", "by-ingress"), ("shop", "by-gateway"), ("blog", "by-ingress")];
    tenant::check(cluster, report, address, &attempts).await
}

/// Waits for the address of a Gateway, whose listeners may still lack their certificates.
async fn first_address(cluster: &Cluster, namespace: &str, gateway: &str) -> Result<IpAddr, Error> {
    let gateways = cluster.gateway_api("Gateway", namespace);
    let address = |gateway: &DynamicObject| {
        gateway.data["status"]["addresses"][0]["value"].as_str().and_then(|it| it.parse().ok())
    };
    let found = wait_for(TIMEOUT, &gateways, gateway, |it| address(it).is_some()).await?;
    Ok(address(&found).ok_or("the Gateway has no address")?)
}

fn host(name: &str) -> String {
    format!("{name}.{ZONE}")
}

/// Polls like [`crate::cluster::observe`] for up to [`TIMEOUT`], but slowly: the waits here are long, and others need the processors.
pub async fn await_value<T>(
    is_wanted: impl Fn(&T) -> bool,
    mut look: impl AsyncFnMut() -> Result<T, Error>,
) -> Result<T, Error> {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let found = look().await?;
        if is_wanted(&found) || Instant::now() >= deadline {
            return Ok(found);
        }
        sleep(Duration::from_millis(500)).await;
    }
}
