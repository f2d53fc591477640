//! The worst manifests that the API server accepts, beside 99 healthy routes that must keep answering and changing.

mod healthy;
mod manifest;

use std::time::Duration;

use kube::api::{DeleteParams, DynamicObject, Patch, PatchParams, PostParams};
use serde_json::{Value, json};

use self::healthy::HealthyRoutes;
use self::manifest::{ExpectedCondition, MANIFESTS, expand};
use super::operator;
use crate::cluster::{CONTROLLER, Cluster, Error, poll, wait_for};
use crate::report::Report;

/// The namespaces that this part creates.
pub const NAMESPACES: &[&str] = &["convergence-poison", "convergence-elsewhere"];

const NAMESPACE: &str = NAMESPACES[0];
/// The limit for the status of a hostile object. Healthy routes, which matter here, have a shorter one.
const STATUS_TIMEOUT: Duration = Duration::from_secs(20);
/// The API server takes no more entries in the status of a route.
const MAX_PARENTS: u32 = 32;

/// Runs this part.
pub async fn run(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    for namespace in NAMESPACES {
        cluster.recreate_namespace(namespace).await?;
    }
    let mut healthy = HealthyRoutes::start(cluster, NAMESPACE).await?;
    let restarts = operator::own_restarts(cluster).await?;
    for (name, text) in MANIFESTS {
        let applied = cluster.apply(NAMESPACE, &expand(text)).await;
        report.succeeded(format_args!("the API server accepts {name}"), applied.map_err(shorten));
        healthy.check(report, name).await?;
        for expected in ExpectedCondition::all(text) {
            let status = status_unlike(cluster, &expected).await?;
            report.check(format_args!("{name}: {expected}"), status.is_none(), status.unwrap_or_default());
        }
    }
    full_status_gets_an_entry_later(cluster, report, &mut healthy).await?;
    churn(cluster, report, &mut healthy).await?;
    healthy.check_all(report).await?;

    report.equal("the operator has not restarted", operator::own_restarts(cluster).await?, restarts);
    let panics = operator::metrics(cluster).await?.get("postern_translation_panics_total").copied();
    report.equal("no manifest made translation panic", panics, Some(0.0));
    healthy.check_pods(report).await
}

/// Cuts an error to the length of a readable line: the API server repeats the whole object.
fn shorten(text: impl ToString) -> Error {
    text.to_string().chars().take(500).collect::<String>().into()
}

/// Waits until an object has the expected condition; returns its status when it does not get it.
async fn status_unlike(cluster: &Cluster, expected: &ExpectedCondition<'_>) -> Result<Option<String>, Error> {
    let api = cluster.gateway_api(expected.kind, NAMESPACE);
    let mut last = Value::Null;
    let is_met = poll(STATUS_TIMEOUT, async || {
        let object = api.get(expected.name).await?;
        last = object.data["status"].clone();
        Ok(expected.is_met_by(&object))
    });
    Ok((!is_met.await?).then(|| format!("its status is {}", shorten(&last))))
}

/// Other controllers have filled the status of a route. Our entry is written once there is room.
async fn full_status_gets_an_entry_later(
    cluster: &Cluster,
    report: &mut Report,
    healthy: &mut HealthyRoutes,
) -> Result<(), Error> {
    let entry = |number: u32| {
        json!({
            "controllerName": format!("example.com/number-{number}"), "parentRef": { "name": "none" },
            "conditions": [{ "type": "Accepted", "status": "True", "reason": "Accepted", "message": "", "lastTransitionTime": "2024-01-01T00:00:00Z" }],
        })
    };
    let routes = cluster.gateway_api("HTTPRoute", NAMESPACE);
    let route = json!({
        "apiVersion": "gateway.networking.k8s.io/v1", "kind": "HTTPRoute", "metadata": { "name": "crowded" },
        // Not our Gateway yet, so that the others' entries come first.
        "spec": { "parentRefs": [{ "name": "none" }] },
    });
    routes.create(&PostParams::default(), &serde_json::from_value(route)?).await?;
    let write = async |entries: Vec<Value>| {
        let status = json!({ "status": { "parents": entries } });
        routes.patch_status("crowded", &PatchParams::default(), &Patch::Merge(&status)).await
    };
    write((0..MAX_PARENTS).map(entry).collect()).await?;
    let spec = json!({ "spec": { "parentRefs": [{ "name": "web" }] } });
    routes.patch("crowded", &PatchParams::default(), &Patch::Merge(&spec)).await?;
    healthy.check(report, "a full status").await?;
    write((1..MAX_PARENTS).map(entry).collect()).await?;
    let accepted = ExpectedCondition {
        kind: "HTTPRoute",
        name: "crowded",
        listener: None,
        condition: Some(("Accepted", "True", "Accepted")),
    };
    let has_entry = |object: &DynamicObject| {
        let entries = object.data["status"]["parents"].as_array();
        let ours = entries.into_iter().flatten().filter(|entry| entry["controllerName"] == CONTROLLER);
        ours.into_iter().any(|entry| accepted.is_in(&entry["conditions"], object.metadata.generation))
    };
    let found = wait_for(STATUS_TIMEOUT * 2, &routes, "crowded", has_entry).await;
    report.succeeded("a full status: our entry is written once there is room", found);
    Ok(())
}

/// Creates and deletes routes as fast as the API server allows.
async fn churn(cluster: &Cluster, report: &mut Report, healthy: &mut HealthyRoutes) -> Result<(), Error> {
    let routes = cluster.gateway_api("HTTPRoute", NAMESPACE);
    let churning = async {
        for round in 0..10 {
            for number in 0..20 {
                let route = json!({
                    "apiVersion": "gateway.networking.k8s.io/v1", "kind": "HTTPRoute",
                    "metadata": { "name": format!("brief-{number}") },
                    "spec": { "parentRefs": [{ "name": "web" }], "hostnames": [format!("round-{round}.test")] },
                });
                routes.create(&PostParams::default(), &serde_json::from_value(route)?).await?;
            }
            for number in 0..20 {
                routes.delete(&format!("brief-{number}"), &DeleteParams::default()).await?;
            }
        }
        Ok::<_, Error>(())
    };
    let (churned, checked) = tokio::join!(churning, healthy.check(report, "routes that come and go"));
    churned?;
    checked
}
