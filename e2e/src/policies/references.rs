//! An error page follows its ConfigMap, and keeps the last content when the ConfigMap is deleted.

use k8s_openapi::api::core::v1::ConfigMap;
use kube::api::{Api, DeleteParams};
use serde_json::json;

use super::TIMEOUT;
use super::fixture::{Fixture, HOST, IN_EFFECT, marked, marking, target};
use crate::cluster::{Cluster, Error};
use crate::report::Report;

const POLICY: (&str, &str) = ("TrafficPolicy", "pages");

/// Runs this part.
pub async fn run(cluster: &Cluster, report: &mut Report, namespace: &str) -> Result<(), Error> {
    let fixture = Fixture::create(cluster, namespace).await?;
    let write_page = async |text: &str| {
        let map = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "pages" }, "data": { "sorry.txt": text } });
        cluster.apply(namespace, &map.to_string()).await
    };
    let write_policy = async |mark: &str| {
        let mut spec = marking(&target("Gateway", "web"), mark);
        let body =
            json!({ "contentType": "text/plain", "configMapRef": { "name": "pages", "key": "sorry.txt" } });
        spec["errorResponses"] = json!([{ "statuses": ["500-599"], "from": "Any", "bodies": [body] }]);
        fixture.apply(POLICY.0, POLICY.1, &spec).await
    };
    let page = async || {
        let response = fixture.get(HOST, "/status/503").await;
        Ok(format!("{}: {}", marked(&response), response.body))
    };
    let resolved = [IN_EFFECT[0], IN_EFFECT[1], "ResolvedRefs=True/ResolvedRefs"];

    // The ConfigMap is older than its reference, so the operator has to fetch it.
    write_page("first").await?;
    write_policy("one").await?;
    fixture.expect(report, "a policy with a ConfigMap is resolved and programmed", POLICY, &resolved).await?;
    report.eventually("the page replaces a backend's error", TIMEOUT, "503 one: first", page).await?;
    write_page("second").await?;
    report.eventually("it follows an edit of the ConfigMap", TIMEOUT, "503 one: second", page).await?;

    let maps = Api::<ConfigMap>::namespaced(cluster.client.clone(), namespace);
    maps.delete("pages", &DeleteParams::default()).await?;
    let unresolved = ["Accepted=True/Accepted", "ResolvedRefs=False/ReferenceUnresolved: pages"];
    fixture.expect(report, "the status names a deleted ConfigMap", POLICY, &unresolved).await?;
    // The new mark proves that the data plane has a configuration from after the deletion.
    write_policy("two").await?;
    report.eventually("its last content stays in use", TIMEOUT, "503 two: second", page).await?;

    write_page("third").await?;
    fixture.expect(report, "the reference is resolved when the ConfigMap returns", POLICY, &resolved).await?;
    report.eventually("and its new content is served", TIMEOUT, "503 two: third", page).await
}
