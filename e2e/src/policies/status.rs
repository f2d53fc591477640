//! Policies and filters take effect, and their conditions and the columns of `kubectl get` say so.

use kube::api::DeleteParams;
use serde_json::json;

use super::TIMEOUT;
use super::fixture::{Fixture, HOST, IN_EFFECT, api, marked, marking, route, target};
use crate::cluster::{Cluster, Error};
use crate::report::Report;
use crate::script::script;

/// Runs this part.
pub async fn run(cluster: &Cluster, report: &mut Report, namespace: &str) -> Result<(), Error> {
    let fixture = Fixture::create(cluster, namespace).await?;
    traffic_policies(&fixture, report).await?;
    selectors(&fixture, report).await?;
    backend_policy(&fixture, report).await?;
    filter(&fixture, report).await
}

async fn traffic_policies(fixture: &Fixture<'_>, report: &mut Report) -> Result<(), Error> {
    let (web, first) = (target("Gateway", "web"), ("TrafficPolicy", "first"));
    for value in ["created", "edited"] {
        fixture.apply(first.0, first.1, &marking(&web, value)).await?;
        let what = format!("a TrafficPolicy that is {value} becomes accepted and programmed");
        fixture.expect(report, &what, first, &IN_EFFECT).await?;
        report.equal(
            "the next request shows it",
            marked(&fixture.get(HOST, "/").await),
            format!("200 {value}"),
        );
    }
    let arguments =
        ["kubectl", "get", "trafficpolicies.postern.dev", "--no-headers", "--namespace", fixture.namespace];
    let table = script("e2e/cluster", &arguments).await?;
    let columns = Vec::from_iter(table.split_whitespace().take(4));
    report.equal("`kubectl get` shows target and conditions", columns, ["first", "web", "True", "True"]);

    // Within one second the name decides, and it agrees with the age.
    fixture.apply("TrafficPolicy", "second", &marking(&web, "second")).await?;
    let what = "a younger policy for the same setting is conflicted, and names the setting";
    let conflicted = ["Accepted=False/Conflicted: responseHeaders"];
    fixture.expect(report, what, ("TrafficPolicy", "second"), &conflicted).await?;
    report.equal("the older one stays in effect", marked(&fixture.get(HOST, "/").await), "200 edited");
    api(fixture.cluster, fixture.namespace, first.0).delete(first.1, &DeleteParams::default()).await?;
    fixture
        .expect(
            report,
            "the younger one takes over from a deleted one",
            ("TrafficPolicy", "second"),
            &IN_EFFECT,
        )
        .await?;
    let response = async || Ok(marked(&fixture.get(HOST, "/").await));
    report.eventually("requests show that", TIMEOUT, "200 second", response).await?;

    let mut section = web;
    section[0]["sectionName"] = "missing".into();
    fixture.apply("TrafficPolicy", "section", &marking(&section, "section")).await?;
    let what = "a policy for a listener that does not exist says so";
    fixture
        .expect(report, what, ("TrafficPolicy", "section"), &["Accepted=False/TargetNotFound: missing"])
        .await
}

/// The operator has to keep the labels of routes, and to notice a change that leaves their generation as it is.
async fn selectors(fixture: &Fixture<'_>, report: &mut Report) -> Result<(), Error> {
    let mut spec = marking(&json!([]), "selected");
    spec["targetSelectors"] = json!([{ "kind": "HTTPRoute", "matchLabels": { "tier": "gold" } }]);
    fixture.apply("TrafficPolicy", "selector", &spec).await?;
    for (what, tier, expected) in [
        ("a route that gets the label of a selector gets its policy", "gold", "200 selected"),
        ("and without the label it has that of the Gateway again", "silver", "200 second"),
    ] {
        let metadata = json!({ "name": "app", "namespace": fixture.namespace, "labels": { "tier": tier } });
        let route = json!({ "apiVersion": "gateway.networking.k8s.io/v1", "kind": "HTTPRoute", "metadata": metadata });
        fixture.cluster.change_one(route).await?;
        report
            .eventually(what, TIMEOUT, expected, async || Ok(marked(&fixture.get(HOST, "/").await)))
            .await?;
    }
    Ok(())
}

async fn backend_policy(fixture: &Fixture<'_>, report: &mut Report) -> Result<(), Error> {
    let policy = ("BackendPolicy", "echo");
    let checking = |path: &str| {
        let health = json!({ "active": { "http": { "path": path }, "interval": "1s" } });
        json!({ "targetRefs": target("Service", "echo"), "health": health })
    };
    fixture.apply(policy.0, policy.1, &checking("/health")).await?;
    fixture.expect(report, "a BackendPolicy becomes accepted and programmed", policy, &IN_EFFECT).await?;
    // The CRD accepts a fragment, and translation does not.
    fixture.apply(policy.0, policy.1, &checking("/health#fragment")).await?;
    let what = "an invalid setting is named in the status";
    fixture.expect(report, what, policy, &["Accepted=False/Invalid: health.active.http.path"]).await?;
    report.equal("and its backend is still served", fixture.get(HOST, "/").await.status, 200);
    Ok(())
}

async fn filter(fixture: &Fixture<'_>, report: &mut Report) -> Result<(), Error> {
    let (host, filter) = ("filter.test", ("HTTPFilter", "teapot"));
    let reference = json!({ "group": "postern.dev", "kind": filter.0, "name": filter.1 });
    let rule = json!({ "filters": [{ "type": "ExtensionRef", "extensionRef": reference }] });
    fixture.cluster.create_one(route(fixture.namespace, "filtered", host, &rule)).await?;
    let status = async || Ok(fixture.get(host, "/").await.status);
    report.eventually("a rule whose HTTPFilter is missing responds with 500", TIMEOUT, 500, status).await?;
    let spec = json!({ "type": "DirectResponse", "directResponse": { "statusCode": 418 } });
    fixture.apply(filter.0, filter.1, &spec).await?;
    fixture.expect(report, "the HTTPFilter becomes accepted and programmed", filter, &IN_EFFECT).await?;
    report.eventually("and the rule responds as it says", TIMEOUT, 418, status).await
}
