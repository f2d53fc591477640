//! `undecodable`: objects that Kubernetes stores and kube cannot decode affect no other tenant, also after a restart of the operator.

use std::time::Duration;

use k8s_openapi::api::core::v1::{Pod, Service};
use kube::{Api, ResourceExt};
use serde_json::{Value, json};

use crate::cluster::{Cluster, Error, OPERATOR, OPERATOR_NAMESPACE};
use crate::load::{Load, Target};
use crate::loss::print_causes;
use crate::manifests::quick_parameters;
use crate::policies::fixture::{Fixture, HOST, WORKLOAD, secret, target};
use crate::report::Report;
use crate::script::{command, postern, script};

/// The namespaces of the tenant with these objects, and of another one.
const OWNER: &str = "postern-undecodable";
const OTHER: &str = "postern-decodable";
const TIME: &str = "9999-12-31T23:59:59Z";
/// The limit for every wait, which may include an election.
const TIMEOUT: Duration = Duration::from_secs(45);

/// Runs the suite. Fails when the API server does not store the objects.
pub async fn run(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let suite = async {
        let (owner, other) =
            tokio::try_join!(Fixture::create(cluster, OWNER), Fixture::create(cluster, OTHER))?;
        let load = Load::start(Target::new(other.address, HOST, OTHER), 20.0);
        let checks = async {
            store(&owner).await?;
            check(&owner, &other, report, "before").await?;
            restart(cluster, report).await?;
            check(&owner, &other, report, "after").await
        };
        let result = checks.await;
        let outcome = load.stop(1).await?;
        report.equal(format_args!("the other tenant loses none of {outcome}"), outcome.lost.len(), 0);
        print_causes(&outcome);
        result
    };
    cluster.with_namespace(OWNER, cluster.with_namespace(OTHER, suite)).await?;
    // The clients of other suites could not list these kinds meanwhile.
    cluster.wait_for_terminating_namespaces().await?;
    cluster.wait_for_rollout(OPERATOR_NAMESPACE, OPERATOR).await
}

async fn store(owner: &Fixture<'_>) -> Result<(), Error> {
    let policy =
        json!({ "targetRefs": target("Gateway", "web"), "addresses": { "allow": ["192.0.2.0/24"] } });
    owner.apply("AccessPolicy", "office", &policy).await?;
    owner.apply("PosternParameters", "unused", &json!({ "replicas": 1 })).await?;
    owner.cluster.create_one(secret(OWNER, "unused", &json!({ "a": "b" }))).await?;
    for object in ["accesspolicy/office", "secret/unused", "httproute/app", "service/echo"] {
        if !patch(object, "/metadata/managedFields/0/time", &TIME.into()).await?.contains(TIME) {
            return Err(format!("the API server has not stored the date in {object}").into());
        }
    }
    let nested = (0..130).fold(json!(1), |inner, _| json!({ "a": inner }));
    patch("posternparameters/unused", "/spec/patches", &json!({ "service": nested })).await.map(drop)
}

/// Sets a field, and returns the stored object. It uses kubectl, since the client of this program cannot decode the response.
async fn patch(object: &str, path: &str, value: &Value) -> Result<String, Error> {
    // The API server discards an update that changes nothing but times in `managedFields`.
    let label = json!({ "op": "add", "path": "/metadata/labels", "value": { "patched": "yes" } });
    let patch = json!([{ "op": "add", "path": path, "value": value }, label]).to_string();
    let arguments = [
        "kubectl",
        "patch",
        object,
        "-n",
        OWNER,
        "--type=json",
        "-p",
        &patch,
        "-ojson",
        "--show-managed-fields",
    ];
    script("e2e/cluster", &arguments).await
}

async fn restart(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let replicas = cluster.pods_of(OPERATOR_NAMESPACE, OPERATOR).await?.len();
    cluster.kill_pods(OPERATOR_NAMESPACE, OPERATOR).await?;
    let is_ready = |pod: &&Pod| {
        let mut conditions = pod.status.iter().flat_map(|status| status.conditions.iter().flatten());
        conditions.any(|it| it.type_ == "Ready" && it.status == "True")
    };
    let ready =
        async || Ok(cluster.pods_of(OPERATOR_NAMESPACE, OPERATOR).await?.iter().filter(is_ready).count());
    report.eventually("all replicas of a restarted operator become ready", TIMEOUT, replicas, ready).await
}

/// Changes objects of the affected kinds. `when` is a word for their names and for the report.
async fn check(
    owner: &Fixture<'_>,
    other: &Fixture<'_>,
    report: &mut Report,
    when: &str,
) -> Result<(), Error> {
    let host = format!("{when}.test");
    for (tenant, what, expected) in [
        (other, "the other tenant's new route is served", 200),
        (owner, "the policy with the date holds", 403),
    ] {
        tenant.write_route(when, "all", None).await?;
        let status = async || Ok(tenant.get(&host, "/").await.status);
        report.eventually(format_args!("{when} the restart, {what}"), TIMEOUT, expected, status).await?;
    }

    let mut spec = quick_parameters();
    spec["replicas"] = 1.into();
    spec["service"] = json!({ "annotations": { when: "yes" } });
    other.apply("PosternParameters", "web", &spec).await?;
    let services = Api::<Service>::namespaced(other.cluster.client.clone(), OTHER);
    let is_annotated = async || Ok(services.get(WORKLOAD).await?.annotations().contains_key(when));
    report
        .eventually("an edit of the other tenant's parameters takes effect", TIMEOUT, true, is_annotated)
        .await?;

    let output = command(&postern()?, "status --cluster").output().await?;
    let is_listed = String::from_utf8_lossy(&output.stdout).contains(&format!("{OTHER}/{when}"));
    report.check(
        "`postern status --cluster` lists its route",
        is_listed,
        String::from_utf8_lossy(&output.stderr),
    );
    Ok(())
}
