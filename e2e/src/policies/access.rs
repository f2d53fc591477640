//! An AccessPolicy fails closed: while its Secret, its section, the operator or the policy itself come and go, a client without
//! credentials keeps sending requests, and none of them may reach the backend.

use std::cell::Cell;
use std::net::SocketAddr;
use std::time::Duration;

use k8s_openapi::api::core::v1::Secret;
use kube::api::{Api, DeleteParams};
use serde_json::{Value, json};
use tokio::time::sleep;

use super::TIMEOUT;
use super::fixture::{Fixture, HOST, IN_EFFECT, api, secret, target};
use crate::cluster::{Cluster, Error, OPERATOR, OPERATOR_NAMESPACE};
use crate::report::Report;
use crate::request::get;

const POLICY: (&str, &str) = ("AccessPolicy", "partners");
const GUARDED: &str = "guarded.test";
const KEY: &str = "marked-key-of-acme";

/// Runs this part.
pub async fn run(cluster: &Cluster, report: &mut Report, namespace: &str) -> Result<(), Error> {
    let fixture = Fixture::create(cluster, namespace).await?;
    let (sent, admitted) = (Cell::new(0), Cell::new(0));
    let without_key = async {
        loop {
            sent.set(sent.get() + 1);
            admitted.set(admitted.get() + usize::from(fixture.get(GUARDED, "/").await.status == 200));
            sleep(Duration::from_millis(10)).await;
        }
    };
    tokio::select! {
        changed = changes(&fixture, report) => changed?,
        () = without_key => {}
    }
    let what = format!("none of {} requests without a key has reached the backend", sent.get());
    report.equal(what, admitted.get(), 0);
    Ok(())
}

async fn changes(fixture: &Fixture<'_>, report: &mut Report) -> Result<(), Error> {
    let Fixture { cluster, namespace, address } = *fixture;
    let keyed = async || Ok::<_, Error>(status(address, KEY).await);
    let keyless = async || Ok::<_, Error>(fixture.get(GUARDED, "/").await.status);

    fixture.write_route("guarded", "api", Some(POLICY.1)).await?;
    report.eventually("a rule gets 500 until its required policy exists", TIMEOUT, 500, keyed).await?;
    fixture.apply(POLICY.0, POLICY.1, &policy()).await?;
    fixture
        .expect(
            report,
            "the status names a missing Secret",
            POLICY,
            &["ResolvedRefs=False/ReferenceUnresolved: keys"],
        )
        .await?;
    report.equal("the rule gets 500 without the Secret", keyed().await?, 500);
    write_key(fixture, KEY).await?;
    fixture.expect(report, "the policy is programmed with the Secret", POLICY, &IN_EFFECT).await?;
    report.eventually("the key is accepted", TIMEOUT, 200, keyed).await?;
    report.equal("a request without it gets 401", keyless().await?, 401);
    report.equal("another route stays open", fixture.get(HOST, "/").await.status, 200);
    let seen = get(address, GUARDED, "/", &[("X-API-Key", KEY), ("X-Client", "forged")]).await?.body;
    let is_clean = seen.contains("\"acme\"") && !seen.contains(KEY) && !seen.contains("forged");
    report.check("the backend gets the key's name, and neither the key nor a forged name", is_clean, seen);

    write_key(fixture, "another").await?;
    report.eventually("a replaced key is refused", TIMEOUT, 401, keyed).await?;
    Api::<Secret>::namespaced(cluster.client.clone(), namespace)
        .delete("keys", &DeleteParams::default())
        .await?;
    report
        .eventually("no key outlives its Secret", TIMEOUT, 500, async || Ok(status(address, "another").await))
        .await?;
    write_key(fixture, KEY).await?;
    report.eventually("the restored Secret is used", TIMEOUT, 200, keyed).await?;

    api(cluster, namespace, POLICY.0).delete(POLICY.1, &DeleteParams::default()).await?;
    report.eventually("deleting a required policy closes its rule", TIMEOUT, 500, keyed).await?;
    fixture.apply(POLICY.0, POLICY.1, &policy()).await?;
    report.eventually("the restored policy is used", TIMEOUT, 200, keyed).await?;

    // From here on, only the policy's own target protects the rule.
    fixture.write_route("guarded", "renamed", None).await?;
    fixture
        .expect(report, "the status names a renamed section", POLICY, &["Accepted=False/TargetNotFound: api"])
        .await?;
    report.equal("the policy then covers the whole route", (keyless().await?, keyed().await?), (401, 200));

    cluster.kill_pods(OPERATOR_NAMESPACE, OPERATOR).await?;
    report.equal("the policy holds without the operator", (keyless().await?, keyed().await?), (401, 200));
    write_key(fixture, "another").await?;
    report.eventually("a new operator follows the Secret", TIMEOUT, 401, keyed).await?;
    cluster.wait_for_rollout(OPERATOR_NAMESPACE, OPERATOR).await
}

/// Returns the status of a request with a key, or 0 if there is no response.
async fn status(address: SocketAddr, key: &str) -> u16 {
    get(address, GUARDED, "/", &[("X-API-Key", key)]).await.map_or(0, |response| response.status)
}

fn policy() -> Value {
    let mut targets = target("HTTPRoute", "guarded");
    targets[0]["sectionName"] = "api".into();
    let method = json!({ "apiKey": { "secretRefs": [{ "name": "keys" }], "header": "X-Client" } });
    json!({ "targetRefs": targets, "authentication": { "anyOf": [method] } })
}

async fn write_key(fixture: &Fixture<'_>, key: &str) -> Result<(), Error> {
    let secret = secret(fixture.namespace, "keys", &json!({ "acme": key }));
    fixture.cluster.apply(fixture.namespace, &secret.to_string()).await
}
