//! `latency`: how long it takes until a changed route and a new Gateway answer, and how much memory an idle Gateway needs.

mod change;
mod client;
pub mod fleet;
mod foreign;
mod gateway;
mod ingresses;
pub mod peak;
mod percentiles;
mod usage;
mod watched;

use std::time::Duration;

use clap::Args;
use serde_json::json;
use tokio::time::sleep;

use crate::cluster::{Cluster, Error};
use crate::manifests::{self, CLASS, echo};
use crate::report::{Report, print_line};
pub use change::{Change, Changes, Times};
pub use client::{Expected, PollingClient, REVISION};
use fleet::Fleet;
pub use percentiles::{Percentiles, print_header};
pub use usage::{OPERATOR_LABELS, Usage};

/// What is measured, and how often.
#[derive(Args)]
pub struct Options {
    /// The numbers of other routes beside which changes are measured
    #[arg(long, default_values_t = [10, 1_000])]
    routes: Vec<usize>,
    /// Changes of each kind
    #[arg(long, default_value_t = 200)]
    changes: usize,
    /// Fail if the median edit is served later than this multiple of the time that a plain watch takes to see it
    #[arg(long)]
    max_ratio: Option<f64>,
    /// Fail if an idle Gateway has more MiB resident. Most of them are pages of the program
    #[arg(long, default_value_t = 15.0)]
    max_resident: f64,
    /// Gateways to create, one after the other
    #[arg(long, default_value_t = 20)]
    gateways: usize,
    /// Seconds without a change before memory is measured
    #[arg(long, default_value_t = 30)]
    idle: u64,
    /// Also measure changes of Ingresses beside so many others
    #[arg(long)]
    ingresses: Option<usize>,
    /// Also measure what so many Secrets cost the operator, and a storm of EndpointSlices, when nothing refers to them
    #[arg(long)]
    foreign: Option<usize>,
    /// Measure beside so many other Gateways with two certificates each, whose data planes are simulated
    #[arg(long)]
    fleet: Option<usize>,
    /// The routes of those Gateways together. Each has one at least
    #[arg(long, default_value_t = 0, requires = "fleet")]
    fleet_routes: usize,
    /// The policies for those routes
    #[arg(long, default_value_t = 0, requires = "fleet")]
    fleet_policies: usize,
    /// Restart the operator after the changes, and fail if a replica has had more MiB resident before or after that
    #[arg(long)]
    max_operator: Option<f64>,
    /// Also measure what `postern watch-request` costs a data plane under full load, in so many rounds
    #[arg(long)]
    watched: Option<usize>,
}

/// The namespace of the Gateway, its backend and its routes.
pub const NAMESPACE: &str = "e2e-latency";
/// The targets on an otherwise idle machine.
const CHANGE_TARGET: Duration = Duration::from_millis(50);
const GATEWAY_TARGET: Duration = Duration::from_secs(3);
/// The most anonymous MiB of a data plane: while it is idle, and with up to [`MANY_ROUTES`].
const IDLE_ANONYMOUS_MIB: f64 = 4.0;
const LOADED_ANONYMOUS_MIB: f64 = 32.0;
const MANY_ROUTES: usize = 5_000;
/// A check fails only beyond this multiple of its target, which no ordinary load of the machine explains.
const TOLERANCE: u32 = 10;

/// Measures, prints a table, and checks that nothing exceeds its target by far.
pub async fn run(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    cluster.with_namespace(NAMESPACE, measure(cluster, report, options)).await
}

/// Creates a Gateway with a backend and a route, of which `count` changes of each kind can be measured.
pub async fn prepare(cluster: &Cluster, count: usize) -> Result<Changes, Error> {
    // With one data plane, the first response that shows a change proves that all of them have it.
    let gateway =
        manifests::with_parameters(manifests::gateway("web", CLASS), &serde_json::json!({ "replicas": 1 }));
    cluster.apply(NAMESPACE, &(gateway + &echo("backend", 80, 2))).await?;
    let address = cluster.address(NAMESPACE, "web").await?;
    let mut changes = Changes::new(cluster, &address, count).await?;
    changes.start().await?;
    Ok(changes)
}

async fn measure(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    let mut changes = prepare(cluster, options.changes).await?;

    sleep(Duration::from_secs(options.idle)).await;
    let idle = Usage::of_gateway(cluster, NAMESPACE, "web").await?;
    print_line(format_args!("an idle Gateway: {idle}"));
    check_anonymous(report, "an idle Gateway", &idle, IDLE_ANONYMOUS_MIB);
    print_line(format_args!("the operator: {}", Usage::of_operator(cluster).await?));

    if let Some(count) = options.foreign {
        foreign::measure(cluster, count).await?;
    }
    if let Some(rounds) = options.watched {
        watched::measure(cluster, report, rounds).await?;
    }
    let fleet =
        options.fleet.and_then(|count| Fleet::new(count, options.fleet_routes, options.fleet_policies));
    if let Some(fleet) = &fleet {
        fleet.start(cluster, report).await?;
    }
    print_header();
    if let Some(count) = options.ingresses {
        ingresses::measure(cluster, report, count, options.changes).await?;
    }
    let mut present = 0;
    for &count in &options.routes {
        let filled = changes.fill(present, count).await?;
        present = present.max(count);
        let before = usages(cluster).await?;
        for kind in [Change::Edit, Change::Create] {
            let times = changes.measure(kind).await?;
            let name = kind.as_str();
            times.watched.print(&format!("{name}: seen by a watch"), count);
            times.served.print(&format!("{name}: served"), count);
            times.reported.print(&format!("{name}: status written"), count);
            check_target(report, &format!("{name} beside {count} routes"), &times.served, CHANGE_TARGET);
            if let (Change::Edit, Some(limit)) = (kind, options.max_ratio) {
                let ratio = times.served.quantile(0.5).div_duration_f64(times.watched.quantile(0.5));
                let what = format!(
                    "edit beside {count} routes: p50 of {ratio:.2} times that of a watch, limit {limit}"
                );
                report.check(what, ratio <= limit, "it is over the limit");
            }
        }
        let deleted = changes.measure(Change::Delete).await?.served;
        deleted.print("delete: answers 404", count);
        check_target(report, &format!("delete beside {count} routes"), &deleted, CHANGE_TARGET);

        sleep(Duration::from_secs(options.idle)).await;
        let after = usages(cluster).await?;
        if let Some(filled) = filled {
            print_line(filled);
        }
        let writes = options.changes * Change::WRITES_PER_ROUND;
        for (name, before, after) in
            [("the operator", before.0, after.0), ("the data plane", before.1, after.1)]
        {
            let cpu = after.cpu_since(&before, writes);
            print_line(format_args!("{count} routes, {name}: {after}, {cpu}"));
        }
        if present + options.ingresses.unwrap_or_default() <= MANY_ROUTES {
            check_anonymous(
                report,
                &format!("a Gateway with {count} routes"),
                &after.1,
                LOADED_ANONYMOUS_MIB,
            );
        }
    }
    if let Some(limit) = options.max_operator {
        peak::check(cluster, report, "before a restart", limit).await?;
        peak::restart_operator(cluster).await?;
        if let Some(fleet) = &fleet {
            fleet.subscribe(cluster, report).await?;
        }
        // These end only when the data plane has found a new replica, and one of them leads.
        changes.measure(Change::Edit).await?.served.print("edit after a restart: served", present);
        peak::check(cluster, report, "after the restart", limit).await?;
    }

    let created = gateway::measure(cluster, NAMESPACE, options.gateways).await?;
    created.programmed.print("new Gateway: programmed", present);
    created.answered.print("new Gateway: answers", present);
    check_target(report, "a new Gateway is programmed", &created.programmed, GATEWAY_TARGET);
    check_target(report, "a new Gateway answers", &created.answered, GATEWAY_TARGET);
    if let Some(mib) = idle.resident_mib() {
        let what = format!("an idle Gateway has at most {} MiB resident", options.max_resident);
        report.check(what, mib <= options.max_resident, format_args!("{mib:.1} MiB"));
    }
    Ok(())
}

async fn usages(cluster: &Cluster) -> Result<(Usage, Usage), Error> {
    Ok((Usage::of_operator(cluster).await?, Usage::of_gateway(cluster, NAMESPACE, "web").await?))
}

fn check_anonymous(report: &mut Report, what: &str, usage: &Usage, limit: f64) {
    if let Some(mib) = usage.anonymous_mib() {
        let what = format!("{what} has at most {limit} MiB of anonymous memory");
        report.check(what, mib <= limit, format_args!("{mib:.1} MiB"));
    }
}

fn check_target(report: &mut Report, what: &str, times: &Percentiles, target: Duration) {
    let (p99, limit) = (times.quantile(0.99), target * TOLERANCE);
    let what = format!("{what}: p99 of {p99:.0?}, target {target:?}, limit {limit:?}");
    report.check(what, p99 <= limit, "it is over the limit");
}

/// Returns a route with a hostname of its own, whose responses carry a revision.
fn route(gateway: &str, name: &str, revision: &str) -> serde_json::Value {
    let revision = json!({ "set": [{ "name": REVISION, "value": revision }] });
    json!({
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "HTTPRoute",
        "metadata": { "name": name, "namespace": NAMESPACE },
        "spec": {
            "parentRefs": [{ "name": gateway }],
            "hostnames": [client::host(name)],
            "rules": [{
                "backendRefs": [{ "name": "backend", "port": 80 }],
                "filters": [{ "type": "ResponseHeaderModifier", "responseHeaderModifier": revision }],
            }],
        },
    })
}
