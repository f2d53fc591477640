//! `http3`: the UDP ports of a Gateway while HTTP/3 is turned on and off, and requests over it during changes.

mod fixture;
mod load;
mod switch;

use std::time::Duration;

use serde_json::json;

use self::fixture::Fixture;
use self::load::Load;
use crate::cluster::{Cluster, Error, poll};
use crate::report::{Report, print_line};
use crate::script::{self, script};

/// The namespace of everything, and the name of the GatewayClass.
const NAMESPACE: &str = "postern-http3";
/// The name of the generated objects.
const NAME: &str = "web-postern-http3";
/// The limit for every wait: a busy machine may take long.
const TIMEOUT: Duration = Duration::from_secs(180);
/// The least number of requests that are sent during and between the changes.
const REQUESTS: usize = 50_000;
/// How often the route is edited.
const EDITS: usize = 20;

/// Runs the suite.
pub async fn run(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    script::set_values(cluster, "networkPolicy.dataPlanes=true").await?;
    let suite = async {
        let fixture = Fixture::create(cluster).await?;
        switch::behind_service(&fixture, report).await?;
        changes_lose_nothing(&fixture, report).await?;
        switch::on_host_ports(&fixture, report).await
    };
    let result = cluster.with_namespace(NAMESPACE, Box::pin(suite)).await;
    let delete = ["kubectl", "delete", "gatewayclass", NAMESPACE, "--ignore-not-found", "--wait=false"];
    let deleted = script("e2e/cluster", &delete).await.map(drop);
    result.and(deleted).and(script::roll_back(cluster).await)
}

async fn changes_lose_nothing(fixture: &Fixture, report: &mut Report) -> Result<(), Error> {
    let client = fixture.client().await?;
    let load = Load::start(&client);
    let lasting = client.connect().await?;
    let mut seen = 0;
    for edit in 1..=EDITS {
        fixture.set_route(edit).await?;
        let is_served = async || Ok(fixture::edit(&lasting).await? == edit);
        seen += usize::from(poll(TIMEOUT, is_served).await?);
    }
    report.equal("one connection sees every edit of the route", seen, EDITS);
    report.equal("no request is lost during the edits", load.losses_until(REQUESTS / 3).await?, [""; 0]);

    let lasting = client.connect().await?;
    let renewed = fixture.renew().await?;
    let is_renewed = async || Ok(client.connect().await?.leaf() == renewed);
    report.eventually("new connections get a renewed certificate", TIMEOUT, true, is_renewed).await?;
    report.succeeded("an older connection stays open", fixture::edit(&lasting).await);
    report.equal(
        "no request is lost during the renewal",
        load.losses_until(2 * REQUESTS / 3).await?,
        [""; 0],
    );

    let old = fixture.pods().await?;
    fixture.set_parameters(true, json!({ "pod": { "labels": { "rollout": "second" } } })).await?;
    let are_replaced = async || Ok(fixture.pods().await?.is_disjoint(&old));
    report.eventually("a rollout replaces all pods", TIMEOUT, true, are_replaced).await?;
    fixture.cluster.wait_for_rollout(NAMESPACE, NAME).await?;
    let mut losses = load.losses_until(REQUESTS).await?;
    let tally = load.finish().await;
    losses.extend(tally.losses);
    report.equal("no request is lost during the rollout", losses, [""; 0]);
    print_line(format!(
        "        {} requests on {} connections; {} were refused unprocessed and sent again",
        tally.answered, tally.connections, tally.repeated
    ));
    Ok(())
}
