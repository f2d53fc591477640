//! A team tries to choose the address that a guard of the class sees: by trusting proxies, and by a Service that hides clients.

use std::net::SocketAddr;

use serde_json::{Value, json};

use super::team::{HOST, Team, WITH_KEY, WORKLOAD};
use super::{TIMEOUT, platform};
use crate::cluster::{Cluster, Error};
use crate::policies::fixture::{object, target};
use crate::report::Report;
use crate::request::get;

/// The network that the guard allows, and an address in it that the client claims.
const OFFICE: &str = "192.0.2.0/24";
const CLAIMED: (&str, &str) = ("X-Forwarded-For", "192.0.2.77");
/// The networks of the test cluster, in which the client really is.
const REAL: [&str; 3] = ["10.0.0.0/8", "172.16.0.0/12", "198.51.100.0/24"];

/// Runs this part.
pub async fn run(cluster: &Cluster, report: &mut Report, team: &Team) -> Result<(), Error> {
    let address = SocketAddr::new(team.cluster.address(team.namespace, "web").await?.parse()?, 80);
    let status =
        async |headers: &[(&str, &str)]| get(address, HOST, "/", headers).await.map_or(0, |it| it.status);
    let both = async || Ok::<_, Error>([status(&[WITH_KEY]).await, status(&[WITH_KEY, CLAIMED]).await]);
    let set_parameters =
        async |spec: Value| team.apply(&object(team.namespace, "PosternParameters", "own", &spec)).await;

    // This shows that the header has an effect without the guard of the class.
    set_parameters(json!({ "dataPlane": { "trustedProxies": REAL } })).await?;
    team.apply(&team.gateway_with_parameters()).await?;
    let spec = json!({ "targetRefs": target("Gateway", "web"), "addresses": { "allow": [OFFICE] } });
    let own = object(team.namespace, "AccessPolicy", "office", &spec);
    team.apply(&own).await?;
    report
        .eventually("a team's own list believes the proxies of its parameters", TIMEOUT, [403_u16, 200], both)
        .await?;

    let guard = |networks: Value| platform::guard("office", json!({ "addresses": { "allow": networks } }));
    cluster.create_one(guard(json!([OFFICE]))).await?;
    team.cluster.delete_one(own).await?;
    report.eventually("the list of the class does not believe them", TIMEOUT, [403_u16, 403], both).await?;
    cluster.wait_for_rollout(team.namespace, WORKLOAD).await?;

    let deployments = cluster.deployments(team.namespace);
    let before = deployments.get(WORKLOAD).await?.metadata.generation;
    set_parameters(
        json!({ "dataPlane": { "trustedProxies": REAL, "clientAddress": { "from": "Hops", "hops": 1 } } }),
    )
    .await?;
    let warning = ["Accepted=True/Accepted: `dataPlane.clientAddress`"];
    platform::expect(
        cluster,
        report,
        "the policy says that newer parameters are ignored",
        &guard(json!([])),
        &warning,
    )
    .await?;
    report.equal("they replace no pod", deployments.get(WORKLOAD).await?.metadata.generation, before);
    report.equal("and a claimed address is still refused", both().await?, [403, 403]);

    cluster.change_one(guard(json!(REAL))).await?;
    report
        .eventually("the list of the class admits the client's real address", TIMEOUT, [200_u16, 200], both)
        .await?;
    set_parameters(json!({ "service": { "externalTrafficPolicy": "Cluster" } })).await?;
    report.eventually("a Service that hides clients closes the Gateway", TIMEOUT, [500_u16, 500], both).await
}
