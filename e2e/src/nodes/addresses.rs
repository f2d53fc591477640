//! Which address an address list sees of a client outside of the cluster.

use serde_json::json;

use super::TIMEOUT;
use super::fixture::create;
use crate::cluster::{Cluster, Error};
use crate::manifests::quick_parameters;
use crate::policies::fixture::{Fixture, HOST, IN_EFFECT, api, described, target};
use crate::report::Report;

/// The address from which `e2e/node/network.sh` lets this program reach load balancers.
const CLIENT: [&str; 1] = ["198.51.100.7/32"];
/// These contain the addresses of nodes and pods.
const PRIVATE: [&str; 2] = ["10.0.0.0/8", "172.16.0.0/12"];
const WARNING: &str = "sees the addresses of nodes";
/// Enough new connections to pass every node.
const ROUND: usize = 30;

/// Tries both lists with both policies of the Service.
pub async fn run(cluster: &Cluster, report: &mut Report, namespace: &str) -> Result<(), Error> {
    let mut parameters = quick_parameters();
    let fixture = create(cluster, namespace, &parameters).await?;
    let policies = api(cluster, namespace, "AccessPolicy");
    let warns = async || Ok(described(&policies.get("list").await?).contains(WARNING));
    try_list(&fixture, report, "by default, a list of private networks refuses the client", &PRIVATE, 403)
        .await?;
    try_list(&fixture, report, "the list with its address admits it", &CLIENT, 200).await?;
    fixture.expect(report, "the policy is in effect", ("AccessPolicy", "list"), &IN_EFFECT).await?;
    report.eventually("its status has no warning", TIMEOUT, false, &warns).await?;

    parameters["service"] = json!({ "externalTrafficPolicy": "Cluster" });
    fixture.apply("PosternParameters", "web", &parameters).await?;
    try_list(&fixture, report, "with Cluster, the list with its address refuses it", &CLIENT, 403).await?;
    try_list(&fixture, report, "the list of private networks admits it", &PRIVATE, 200).await?;
    report.eventually("the policy's status warns of that", TIMEOUT, true, &warns).await
}

/// Allows only these networks, and checks that a whole round of requests comes to get this status.
async fn try_list(
    fixture: &Fixture<'_>,
    report: &mut Report,
    what: &str,
    allowed: &[&str],
    status: u16,
) -> Result<(), Error> {
    let spec = json!({ "targetRefs": target("HTTPRoute", "app"), "addresses": { "allow": allowed } });
    fixture.apply("AccessPolicy", "list", &spec).await?;
    let round = async || {
        for _ in 0..ROUND {
            let found = fixture.get(HOST, "/").await.status;
            if found != status {
                return Ok(found);
            }
        }
        Ok(status)
    };
    report.eventually(what, TIMEOUT, status, round).await
}
