//! Turns HTTP/3 on, off and on. Kubernetes merges some lists of ports by their numbers, which TCP and UDP share here.

use std::time::Duration;

use kube::core::GroupVersionKind;
use kube::core::discovery::ApiResource;
use serde_json::{Value, json};
use tokio::time::timeout;

use super::fixture::{self, Client, Fixture};
use super::{NAME, NAMESPACE, TIMEOUT};
use crate::cluster::Error;
use crate::report::Report;

/// A list of ports: the group and the kind of its object, and its place there.
type List = [&'static str; 3];

const SERVICE: List = ["", "Service", "/spec/ports"];
const POLICY: List = ["networking.k8s.io", "NetworkPolicy", "/spec/ingress/0/ports"];
const HOST_PORTS: List = ["apps", "DaemonSet", "/spec/template/spec/containers/0/ports"];
const STEPS: [(&str, bool); 3] = [("on", true), ("off", false), ("on again", true)];
/// Below the range from which Kubernetes chooses.
const NODE_PORT: u16 = 30_043;
/// The time for one of many attempts: packets vanish while the node changes its rules.
const ATTEMPT: Duration = Duration::from_secs(5);

/// Switches with a LoadBalancer Service, first with a chosen node port and then with a fixed one. Leaves HTTP/3 on.
pub async fn behind_service(fixture: &Fixture, report: &mut Report) -> Result<(), Error> {
    let (client, pods) = (fixture.client().await?, fixture.pods().await?);
    let chosen = fields(fixture, SERVICE, "nodePort").await?;
    for (step, is_on) in STEPS {
        fixture.set_parameters(is_on, json!({})).await?;
        check(fixture, report, &client, (step, is_on), [SERVICE, POLICY]).await?;
        let now = fields(fixture, SERVICE, "nodePort").await?;
        report.equal(format!("{step}: TCP keeps its node port"), now.first(), chosen.first());
    }
    let fixed = json!({ "service": { "nodePorts": [{ "port": 443, "nodePort": NODE_PORT }] } });
    for (step, is_on) in STEPS {
        let step = format!("{step}, with a fixed node port");
        fixture.set_parameters(is_on, fixed.clone()).await?;
        let node_ports = async || fields(fixture, SERVICE, "nodePort").await;
        let expected = vec![NODE_PORT; 1 + usize::from(is_on)];
        report.eventually(format!("{step}: each protocol has it"), TIMEOUT, expected, node_ports).await?;
        check(fixture, report, &client, (&step, is_on), [SERVICE, POLICY]).await?;
    }
    report.equal("no pod was replaced", fixture.pods().await?, pods);
    Ok(())
}

/// Switches with a DaemonSet, and sends the requests to the node.
pub async fn on_host_ports(fixture: &Fixture, report: &mut Report) -> Result<(), Error> {
    let metadata =
        json!({ "name": NAMESPACE, "labels": { "pod-security.kubernetes.io/enforce": "privileged" } });
    fixture
        .cluster
        .change_one(json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": metadata }))
        .await?;
    let mut client = fixture.client().await?;
    client.address.set_ip(fixture.cluster.node_address().await?);
    for (step, is_on) in STEPS {
        fixture.set_parameters(is_on, json!({ "daemonSet": {} })).await?;
        check(fixture, report, &client, (&format!("{step}, with host ports"), is_on), [SERVICE, HOST_PORTS])
            .await?;
    }
    Ok(())
}

async fn check(
    fixture: &Fixture,
    report: &mut Report,
    client: &Client,
    (step, is_on): (&str, bool),
    lists: [List; 2],
) -> Result<(), Error> {
    let expected = if is_on { vec!["TCP", "UDP"] } else { vec!["TCP"] };
    for list @ [_, kind, _] in lists {
        let what = format!("{step}: the {kind} has port 443 for {}", expected.join(" and "));
        report
            .eventually(what, TIMEOUT, expected.clone(), async || fields(fixture, list, "protocol").await)
            .await?;
    }
    let alt_svc = is_on.then(|| String::from("h3=\":443\"; ma=3600"));
    let what = format!("{step}: TCP is served {} Alt-Svc", if is_on { "with" } else { "without" });
    let over_tcp = async || Ok(timeout(ATTEMPT, client.over_tcp()).await.ok().and_then(Result::ok));
    report.eventually(what, TIMEOUT, Some((200, alt_svc)), over_tcp).await?;
    let request = async || fixture::edit(&client.connect().await?).await;
    let is_served = async || Ok(matches!(timeout(ATTEMPT, request()).await, Ok(Ok(_))));
    let what = format!("{step}: HTTP/3 is {}", if is_on { "served" } else { "not served" });
    report.eventually(what, TIMEOUT, is_on, is_served).await
}

/// Returns a field of each entry for port 443 in a list.
async fn fields(fixture: &Fixture, [group, kind, place]: List, field: &str) -> Result<Vec<Value>, Error> {
    let resource = ApiResource::from_gvk(&GroupVersionKind::gvk(group, "v1", kind));
    let object = fixture.cluster.api(&resource, Some(NAMESPACE)).get_opt(NAME).await?;
    let entries = object.iter().filter_map(|object| object.data.pointer(place)?.as_array()).flatten();
    let entries = entries.filter(|entry| entry["port"] == 443 || entry["hostPort"] == 443);
    Ok(entries.map(|entry| entry[field].clone()).collect())
}
