//! A rule that requires its AccessPolicy stays closed while Postern returns to a version without AccessPolicies, and while it is
//! upgraded again. Both times, the data plane of one version follows the operator of the other before it is replaced.

use std::cell::Cell;
use std::path::Path;
use std::time::Duration;

use serde_json::{Value, json};
use tokio::time::sleep;

use super::TIMEOUT;
use super::fixture::{Fixture, HOST, WORKLOAD, secret, target};
use crate::cluster::{Cluster, Error, OPERATOR, OPERATOR_NAMESPACE};
use crate::manifests::quick_parameters;
use crate::release::{self, Release, image_of, images};
use crate::report::{Report, print_line};
use crate::request::get;

const KEY: &str = "key-of-acme";
/// The routes. One policy targets both, and only the first requires it.
const REQUIRING: &str = "requiring";
const TARGETED: &str = "targeted";

/// Runs this part, and leaves the installation as it was.
pub async fn run(
    cluster: &Cluster,
    report: &mut Report,
    namespace: &str,
    older: Option<(&str, &Path)>,
) -> Result<(), Error> {
    let Some((image, charts)) = older else {
        print_line(
            "        not checked: the rollback to an older version, which --older and --older-charts name",
        );
        return Ok(());
    };
    let fixture = Fixture::create(cluster, namespace).await?;
    let targets = [REQUIRING, TARGETED].map(|name| target("HTTPRoute", name)[0].take());
    let method = json!({ "apiKey": { "secretRefs": [{ "name": "keys" }] } });
    cluster.create_one(secret(namespace, "keys", &json!({ "acme": KEY }))).await?;
    let spec = json!({ "targetRefs": targets, "authentication": { "anyOf": [method] } });
    fixture.apply("AccessPolicy", "partners", &spec).await?;
    fixture.write_route(REQUIRING, "api", Some("partners")).await?;
    fixture.write_route(TARGETED, "api", None).await?;
    expect(&fixture, report, "both routes need the key", [200, 401, 401]).await?;

    let (sent, admitted, host) = (Cell::new(0), Cell::new(0), format!("{REQUIRING}.test"));
    let without_key = async {
        loop {
            sent.set(sent.get() + 1);
            admitted.set(admitted.get() + usize::from(fixture.get(&host, "/").await.status == 200));
            sleep(Duration::from_millis(10)).await;
        }
    };
    let older = Release { image, charts };
    tokio::select! {
        changed = there_and_back(&fixture, report, &older) => changed?,
        () = without_key => {}
    }
    let what =
        format!("none of {} requests without a key has passed the rule that requires its policy", sent.get());
    report.equal(what, admitted.get(), 0);
    Ok(())
}

async fn there_and_back(
    fixture: &Fixture<'_>,
    report: &mut Report,
    older: &Release<'_>,
) -> Result<(), Error> {
    let Fixture { cluster, namespace, .. } = *fixture;
    let operator = cluster.deployments(OPERATOR_NAMESPACE).get(OPERATOR).await?;
    let current = image_of(&operator).ok_or("the operator has no image")?;
    let revision = release::revision().await?;

    let rolled_back = roll_back(fixture, report, older).await;
    let paused = cluster.pause_rollout(namespace, WORKLOAD, true).await;
    release::return_to(&revision).await?;
    cluster.wait_for_rollout(OPERATOR_NAMESPACE, OPERATOR).await?;
    rolled_back.and(paused)?;
    set_parameters(fixture, quick_parameters()).await?;
    expect(fixture, report, "upgrade: the older data plane refuses both routes", [500, 500, 500]).await?;
    replace_data_plane(fixture, report, "upgrade", current).await?;
    expect(fixture, report, "upgrade: both routes need the key again", [200, 401, 401]).await
}

async fn roll_back(fixture: &Fixture<'_>, report: &mut Report, older: &Release<'_>) -> Result<(), Error> {
    let Fixture { cluster, namespace, .. } = *fixture;
    cluster.pause_rollout(namespace, WORKLOAD, true).await?;
    // As docs/guides/install.md says: newer parameters are removed first, and the CRDs stay.
    set_parameters(fixture, json!({})).await?;
    older.install_operator().await?;
    cluster.wait_for_rollout(OPERATOR_NAMESPACE, OPERATOR).await?;
    // The changelog warns that the other route becomes open. That also shows that the older operator is in charge.
    expect(
        fixture,
        report,
        "rollback: the older operator closes the rule that requires its policy",
        [500, 500, 200],
    )
    .await?;
    replace_data_plane(fixture, report, "rollback", older.image).await?;
    expect(fixture, report, "rollback: the rule stays closed with the older data plane", [500, 500, 200])
        .await
}

/// Lets the rollout go on, which the operator has begun.
async fn replace_data_plane(
    fixture: &Fixture<'_>,
    report: &mut Report,
    step: &str,
    image: &str,
) -> Result<(), Error> {
    let Fixture { cluster, namespace, .. } = *fixture;
    release::wait_for_image(cluster, namespace, WORKLOAD, image).await?;
    cluster.pause_rollout(namespace, WORKLOAD, false).await?;
    cluster.wait_for_rollout(namespace, WORKLOAD).await?;
    let pods = cluster.pods_of(namespace, WORKLOAD).await?;
    report.equal(format_args!("{step}: the data plane is replaced"), images(&pods), [image]);
    let open = async || Ok(fixture.get(HOST, "/").await.status);
    report.eventually(format_args!("{step}: it serves the open route"), TIMEOUT, 200, open).await
}

/// Replaces the parameters of the Gateway, which keeps its one pod.
async fn set_parameters(fixture: &Fixture<'_>, mut spec: Value) -> Result<(), Error> {
    spec["replicas"] = 1.into();
    fixture.apply("PosternParameters", "web", &spec).await
}

/// Checks the statuses of the requiring route with the key and without it, and of the other route without it.
async fn expect(
    fixture: &Fixture<'_>,
    report: &mut Report,
    what: &str,
    expected: [u16; 3],
) -> Result<(), Error> {
    let status = async |route: &str, headers: &[(&str, &str)]| {
        get(fixture.address, &format!("{route}.test"), "/", headers).await.map_or(0, |it| it.status)
    };
    let look = async || {
        Ok([
            status(REQUIRING, &[("X-API-Key", KEY)]).await,
            status(REQUIRING, &[]).await,
            status(TARGETED, &[]).await,
        ])
    };
    report.eventually(what, TIMEOUT, expected, look).await
}
