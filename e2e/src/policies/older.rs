//! A policy is not `Programmed` while a data plane refuses it, as one of the previous release does for a new field.

use postern_config::wire::ClientState;

use super::fixture::{Fixture, IN_EFFECT, WORKLOAD, marking, target};
use crate::channel::{AUDIENCE, Channel, request_token};
use crate::cluster::{Cluster, Error};
use crate::report::Report;

const POLICY: (&str, &str) = ("TrafficPolicy", "web");
const WAITING: [&str; 2] = ["Accepted=True/Accepted", "Programmed=False/Reconciling"];

/// Runs this part.
pub async fn run(cluster: &Cluster, report: &mut Report, namespace: &str) -> Result<(), Error> {
    let fixture = Fixture::create(cluster, namespace).await?;
    fixture.apply(POLICY.0, POLICY.1, &marking(&target("Gateway", "web"), "one")).await?;
    fixture
        .expect(report, "a policy is programmed while all data planes know it", POLICY, &IN_EFFECT)
        .await?;
    refusing_client(&fixture, report).await
}

/// A client of the channel refuses the resources of the policy, as an older data plane does.
async fn refusing_client(fixture: &Fixture<'_>, report: &mut Report) -> Result<(), Error> {
    let Fixture { cluster, namespace, .. } = *fixture;
    let channel = Channel::of(cluster, namespace, WORKLOAD).await?;
    let token = request_token(cluster, (namespace, WORKLOAD), Some(AUDIENCE), None).await?;
    let keys = [format!("traffic-policy/{namespace}/{}", POLICY.1), "listener-policies/http".into()];
    let refused = keys.map(|key| (key.into(), String::from("unknown kind of resource")));
    let state = ClientState { release: "0.0.9".into(), refused: refused.into(), ..ClientState::default() };
    let mut streams = Vec::new();
    for replica in &channel.replicas {
        let mut stream = channel.subscribe(*replica, Some(&token)).await??;
        stream.snapshot_with(&state).await??;
        streams.push(stream);
    }
    fixture
        .expect(report, "it is reconciling while a client of the channel refuses it", POLICY, &WAITING)
        .await?;
    drop(streams);
    fixture.expect(report, "and programmed when that client is gone", POLICY, &IN_EFFECT).await
}
