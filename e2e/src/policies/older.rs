//! A data plane that does not know policies ignores them and keeps serving, and the policy is not `Programmed` while it runs.

use std::net::SocketAddr;

use kube::api::DeleteParams;
use postern_config::wire::ClientState;
use serde_json::json;

use super::TIMEOUT;
use super::fixture::{Fixture, HOST, IN_EFFECT, WORKLOAD, marked, marking, request, route, target};
use crate::channel::{AUDIENCE, Channel, request_token};
use crate::cluster::{Cluster, Error};
use crate::report::{Report, print_line};
use crate::skew::data_plane;

const POLICY: (&str, &str) = ("TrafficPolicy", "web");
const WAITING: [&str; 2] = ["Accepted=True/Accepted", "Programmed=False/Reconciling"];

/// Runs this part. `image` has a data plane of a version without policies.
pub async fn run(
    cluster: &Cluster,
    report: &mut Report,
    namespace: &str,
    image: Option<&str>,
) -> Result<(), Error> {
    let fixture = Fixture::create(cluster, namespace).await?;
    fixture.apply(POLICY.0, POLICY.1, &marking(&target("Gateway", "web"), "one")).await?;
    fixture
        .expect(report, "a policy is programmed while all data planes know it", POLICY, &IN_EFFECT)
        .await?;
    refusing_client(&fixture, report).await?;
    match image {
        Some(image) => older_pod(&fixture, report, image).await,
        None => {
            print_line("        not checked: the data plane of an older version, which --older IMAGE names");
            Ok(())
        }
    }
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

async fn older_pod(fixture: &Fixture<'_>, report: &mut Report, image: &str) -> Result<(), Error> {
    let Fixture { cluster, namespace, .. } = *fixture;
    let ip =
        data_plane(cluster, namespace, "older", |pod| pod["containers"][0]["image"] = image.into()).await?;
    let of_older = async |host| Ok(marked(&request(SocketAddr::new(ip, 80), host, "/").await));
    let what = "an older data plane serves the route without the policy";
    report.eventually(what, TIMEOUT, "200 unmarked", async || of_older(HOST).await).await?;
    fixture.expect(report, "the policy is reconciling while it runs", POLICY, &WAITING).await?;
    report.equal(
        "the current data plane applies the policy",
        marked(&fixture.get(HOST, "/").await),
        "200 one",
    );

    let rule = json!({ "backendRefs": [{ "name": "echo", "port": 80 }] });
    cluster.create_one(route(namespace, "later", "later.test", &rule)).await?;
    let what = "the older data plane follows other changes";
    report.eventually(what, TIMEOUT, "200 unmarked", async || of_older("later.test").await).await?;
    report.succeeded("the Gateway is programmed with it", cluster.address(namespace, "web").await);

    cluster.pods(namespace).delete("older", &DeleteParams::default().grace_period(1)).await?;
    fixture
        .expect(report, "the policy is programmed when the older data plane is gone", POLICY, &IN_EFFECT)
        .await
}
