//! `helm`: upgrades of a tenant's chart lose no request, and neither they nor its removal open a protected path.
//!
//! Helm retargets or deletes an AccessPolicy before it deletes the route, so the cluster itself passes through open states.

mod clients;
mod release;

use std::time::Duration;

use clap::Args;
use clients::{Clients, Exchange, Scheme, Visit};
use release::Part::{self, Certificate, Policy, Route};
use release::Release;
use serde_json::json;
use tokio::time::{Instant, sleep};

use crate::cluster::{Cluster, Error, poll};
use crate::manifests::{CLASS, cpu_request, echo, gateway, quick_parameters, with_parameters};
use crate::policies::fixture::{WORKLOAD, secret};
use crate::report::{Report, print_line};

/// The size of the suite.
#[derive(Args)]
pub struct Options {
    /// How often the chart is upgraded
    #[arg(long, default_value_t = 50)]
    upgrades: usize,
}

const NAMESPACE: &str = "postern-helm";
const HOST: &str = "shop.example.com";
const KEY: &str = "key-of-the-staff";
/// The limit for a change to take effect.
const TIMEOUT: Duration = Duration::from_secs(60);
/// How long requests continue after the last change. That is longer than the operator keeps a removed policy.
const AFTERWARDS: Duration = Duration::from_secs(10);
/// So many new connections in a row reach every data plane of the Gateway.
const STEADY_REQUESTS: usize = 20;
/// What the upgrades rename, in turn.
const RENAMES: [&[Part]; 7] = [
    &[Route],
    &[Policy],
    &[Certificate],
    &[Route, Policy],
    &[Route, Certificate],
    &[Policy, Certificate],
    &[Route, Policy, Certificate],
];
/// Whether an upgrade takes effect before the next one, in turn. 35 upgrades combine each entry with each of [`RENAMES`].
const IS_AWAITED: [bool; 5] = [true, true, false, false, true];

/// Runs the suite. Fails when Helm does, or a change does not take effect.
pub async fn run(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    let suite = async {
        let mut release = Release::new()?;
        let clients = install(cluster, &mut release).await?;

        let upgraded = clients.during(upgrade(&mut release, &clients, options.upgrades)).await;
        let when = format!("during {} upgrades", options.upgrades);
        check_admissions(report, &clients, &when);
        let what = format!("{when}, none of {} requests fails", clients.count(|_| true));
        report.equal(what, clients.count(Exchange::has_failed), 0);
        upgraded?;

        clients.counts.take();
        let uninstalled = clients.during(uninstall(release, &clients)).await;
        check_admissions(report, &clients, "during `helm uninstall`");
        uninstalled
    };
    cluster.with_namespace(NAMESPACE, suite).await
}

/// Installs the release. The Gateway, the keys and the backend are not part of it: their removal would hide an open path.
async fn install(cluster: &Cluster, release: &mut Release) -> Result<Clients, Error> {
    let mut gateway = gateway("web", CLASS);
    gateway["spec"]["allowedListeners"] = json!({ "namespaces": { "from": "Same" } });
    let gateway = with_parameters(gateway, &quick_parameters());
    let keys = secret(NAMESPACE, "keys", &json!({ "staff": KEY }));
    release.upgrade(&[]).await?;
    cluster
        .apply(NAMESPACE, &format!("{keys}\n---\n{gateway}{}{}", echo("echo", 80, 1), cpu_request(100)))
        .await?;
    cluster.wait_for_rollout(NAMESPACE, "echo").await?;
    let address = cluster.address(NAMESPACE, "web").await?.parse()?;
    cluster.wait_for_rollout(NAMESPACE, WORKLOAD).await?;
    let clients = Clients { address, tls: release.tls()?, counts: Default::default() };
    in_effect("the installation", async || release.is_served(&clients).await).await?;
    Ok(clients)
}

async fn upgrade(release: &mut Release, clients: &Clients, upgrades: usize) -> Result<(), Error> {
    let turns = RENAMES.into_iter().cycle().zip(IS_AWAITED.into_iter().cycle());
    for (number, (renamed, is_awaited)) in (1..=upgrades).zip(turns) {
        release.upgrade(renamed).await?;
        let (start, mut what) = (Instant::now(), format!("upgrade {number} of {renamed:?}"));
        if is_awaited || number == upgrades {
            in_effect(&what, async || release.is_served(clients).await).await?;
            what = format!("{what}, in effect after {:.1?}", start.elapsed());
        }
        print_line(format_args!(
            "        {what}: so far {} failed and {} admitted wrongly",
            clients.count(Exchange::has_failed),
            clients.count(Exchange::is_admitted_wrongly)
        ));
    }
    sleep(AFTERWARDS).await;
    Ok(())
}

async fn uninstall(release: Release, clients: &Clients) -> Result<(), Error> {
    release.uninstall().await?;
    let is_gone = async || matches!(clients.status(Visit::WithKey, Scheme::Http).await, Ok(404));
    in_effect("`helm uninstall`", is_gone).await?;
    sleep(AFTERWARDS).await;
    Ok(())
}

/// Waits until all data planes show a change.
async fn in_effect(change: &str, is_shown: impl AsyncFn() -> bool) -> Result<(), Error> {
    let mut in_a_row = 0;
    let is_steady = async || {
        in_a_row = if is_shown().await { in_a_row + 1 } else { 0 };
        Ok(in_a_row == STEADY_REQUESTS)
    };
    if poll(TIMEOUT, is_steady).await? {
        return Ok(());
    }
    Err(format!("{change} is not in effect within {TIMEOUT:?}").into())
}

/// Prints all counts, and checks that the protected path has stayed closed.
fn check_admissions(report: &mut Report, clients: &Clients, when: &str) {
    for (Exchange { visit, scheme, status }, count) in clients.counts.borrow().iter() {
        let result = status.as_ref().map_or_else(String::clone, u16::to_string);
        print_line(format_args!("        {count:>6} {visit:?} over {scheme:?}: {result}"));
    }
    let sent = clients.count(|it| it.visit == Visit::WithoutKey);
    let what = format!("{when}, none of {sent} requests without a key is admitted");
    report.equal(what, clients.count(Exchange::is_admitted_wrongly), 0);
}
