//! `tenants`: how long the edits of one tenant take while another one does its worst in namespaces of its own.

mod attack;
mod tenant;

use std::time::Duration;

use clap::{Args, ValueEnum};
use tokio::time::Instant;

use crate::cluster::{Cluster, Error};
use crate::convergence::operator;
use crate::latency::{self, Change, Changes, Percentiles, Times, Usage, print_header};
use crate::report::{Report, print_line};
use attack::Attack;
use tenant::{NAMESPACE, Tenant};

/// What is measured, and beside what.
#[derive(Args)]
pub struct Options {
    /// Edits to measure, without the other tenant and beside it
    #[arg(long, default_value_t = 200)]
    changes: usize,
    /// Make the other tenant so many times slower, for an API server that cannot keep up with it
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..))]
    slower: u32,
    /// What the other tenant does at once; everything when none is named
    attacks: Vec<Attack>,
}

/// Beside the other tenant, an edit may take twice as long as a plain watch then takes to see it, which is the API server's own
/// delay, or twice as long as without that tenant.
const FACTOR: u32 = 2;
/// No edit that is served within this time is late: two processors that are shared with a busy API server explain it.
const FLOOR: Duration = Duration::from_millis(100);
/// The limit for the operator to look at everything that the other tenant has written at once.
const TIMEOUT: Duration = Duration::from_secs(180);

/// Measures both, prints them, and compares them.
pub async fn run(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    tenant::clean(cluster).await?;
    let suite = async {
        let result = measure(cluster, report, options).await;
        result.and(tenant::clean(cluster).await)
    };
    cluster.with_namespace(latency::NAMESPACE, suite).await
}

async fn measure(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    let attacks = match &*options.attacks {
        [] => Attack::value_variants(),
        some => some,
    };
    let tenant = Tenant::create(cluster).await?;
    let may_read = tenant.may_read(latency::NAMESPACE).await;
    report.equal("the other tenant has no rights in this one's namespace", may_read, false);
    let mut changes = latency::prepare(cluster, options.changes).await?;
    let restarts = operator::own_restarts(cluster).await?;

    print_line(format_args!("the operator: {}", Usage::of_operator(cluster).await?));
    print_header();
    let quiet = edits(&mut changes, "quiet", 0).await?;

    let start = Instant::now();
    let objects = tenant.fill(attacks).await?;
    print_line(format_args!("the other tenant has written {objects} objects in {:.1?}", start.elapsed()));
    if attacks.contains(&Attack::Routes) {
        exceeds_quota(cluster, report).await?;
    }
    print_header();
    let storm = tenant.storm(attacks, options.slower);
    let beside = edits(&mut changes, "storm", objects).await?;
    for (attack, rate) in storm.rates() {
        let name = attack.to_possible_value().map(|value| value.get_name().to_owned()).unwrap_or_default();
        report.check(
            format_args!("{name}: {rate:.1} changes a second meanwhile"),
            rate > 0.0,
            "there is none",
        );
    }
    drop(storm);
    print_line(format_args!("the operator: {}", Usage::of_operator(cluster).await?));

    let [quiet, watched, beside] =
        [quiet.served, beside.watched, beside.served].map(|times| times.quantile(0.99));
    let limit = (quiet.max(watched) * FACTOR).max(FLOOR);
    report.check(
        format_args!(
            "an edit beside the other tenant: p99 of {beside:.0?}, {watched:.0?} for a plain watch, limit {limit:.0?}"
        ),
        beside <= limit,
        "it is over the limit",
    );
    report.equal("the operator has not restarted", operator::own_restarts(cluster).await?, restarts);
    Ok(())
}

/// Measures edits and prints their times.
async fn edits(changes: &mut Changes, when: &str, objects: usize) -> Result<Times, Error> {
    let times = changes.measure(Change::Edit).await?;
    let print = |times: &Percentiles, what: &str| times.print(&format!("{when}: {what}"), objects);
    print(&times.watched, "seen by a watch");
    print(&times.served, "served");
    print(&times.reported, "status written");
    Ok(times)
}

/// Waits until the last route of the other tenant is refused, since the older ones have all rules of the quota.
async fn exceeds_quota(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let last = Attack::Routes.object(Attack::Routes.objects() - 1, 0);
    let name = last["metadata"]["name"].as_str().unwrap_or_default();
    let routes = cluster.gateway_api("HTTPRoute", NAMESPACE);
    let is_refused = async || -> Result<bool, Error> {
        let route = routes.get(name).await?;
        let parents = route.data["status"]["parents"].as_array().into_iter().flatten();
        let mut conditions = parents.filter_map(|parent| parent["conditions"].as_array()).flatten();
        Ok(conditions.any(|condition| condition["reason"] == "QuotaExceeded"))
    };
    report.eventually("the other tenant has more rules than its quota", TIMEOUT, true, is_refused).await
}
