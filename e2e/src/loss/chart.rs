//! The case `chart-upgraded`: the charts of an earlier release are upgraded to these, and rolled back. Both times, data planes of
//! the one release follow the operator of the other before they are replaced.

use std::path::{Path, PathBuf};

use clap::Args;
use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::core::v1::{Pod, PodSpec};
use kube::api::{Patch, PatchParams};
use serde_json::{Value, json};

use super::disruptions::address_of;
use super::fixture::{DATA_PLANE, Fixture, NAMESPACE, TIMEOUT};
use crate::cluster::{Error, OPERATOR, OPERATOR_NAMESPACE, wait_for};
use crate::load::{Target, wait_for_response};
use crate::report::{Report, print_line};
use crate::script::script;

/// The earlier release.
#[derive(Args)]
pub struct Earlier {
    /// For chart-upgraded: the image of the release from which it upgrades
    #[arg(long, value_name = "NAME:TAG")]
    from_image: Option<String>,
    /// For chart-upgraded: the folder with the charts of that release; by default those of this one
    #[arg(long, value_name = "FOLDER")]
    from_charts: Option<PathBuf>,
}

/// An image with the folder of its charts.
struct Release<'a> {
    image: &'a str,
    charts: &'a Path,
}

/// The charts of this release, from the current directory.
const CHARTS: &str = "charts";
/// The chart of the operator, and that of the kind PosternParameters. What the README installs has the same names.
const CHART: &str = "postern";
const CHART_OF_KINDS: &str = "postern-crds";

/// Installs the earlier release, upgrades from it and returns to it, and brings back what was installed before.
pub async fn upgrade_and_roll_back(
    fixture: &Fixture,
    earlier: &Earlier,
    report: &mut Report,
) -> Result<(), Error> {
    let image = earlier.from_image.as_deref();
    let image = image.ok_or("it needs the image of an earlier release: name one with --from-image")?;
    if earlier.from_charts.is_none() {
        print_line(format_args!(
            "        {image} has these charts, too: 'loss --from REVISION' of e2e/run upgrades from others"
        ));
    }
    let charts = earlier.from_charts.as_deref().unwrap_or(Path::new(CHARTS));
    let earlier = Release { image, charts };
    let operator = fixture.cluster.deployments(OPERATOR_NAMESPACE).get(OPERATOR).await?;
    let image = image_of(&operator).ok_or("the operator has no image")?;
    let this = Release { image, charts: Path::new(CHARTS) };
    let status: Value = serde_json::from_str(&helm(&["status", CHART, "--output", "json"]).await?)?;
    let revision = status["version"].as_i64().ok_or("Helm does not say which revision is installed")?;

    let checked = check(fixture, report, &earlier, &this).await;
    let restored = restore(fixture, &this, &revision.to_string()).await;
    checked.and(restored)
}

async fn check(
    fixture: &Fixture,
    report: &mut Report,
    earlier: &Release<'_>,
    this: &Release<'_>,
) -> Result<(), Error> {
    install(earlier).await?;
    wait_for_image(fixture, earlier.image).await?;
    fixture.cluster.wait_for_rollout(NAMESPACE, DATA_PLANE).await?;
    change_release(fixture, report, "upgrade", this.image, install(this)).await?;
    let rollback = change(&["rollback", CHART]);
    change_release(fixture, report, "rollback", earlier.image, rollback).await
}

/// Brings back the revision that was installed with its values, whatever has failed.
async fn restore(fixture: &Fixture, this: &Release<'_>, revision: &str) -> Result<(), Error> {
    pause_rollout(fixture, false).await?;
    install_kinds(this).await?;
    change(&["rollback", CHART, revision]).await?;
    wait_for_image(fixture, this.image).await?;
    fixture.cluster.wait_for_rollout(NAMESPACE, DATA_PLANE).await
}

/// Lets `change` replace the operator, and then the data planes with this image. Those that are there stay until they have
/// followed the new operator.
async fn change_release(
    fixture: &Fixture,
    report: &mut Report,
    name: &str,
    image: &str,
    change: impl Future<Output = Result<(), Error>>,
) -> Result<(), Error> {
    let before = fixture.cluster.pods_of(NAMESPACE, DATA_PLANE).await?;
    pause_rollout(fixture, true).await?;
    change.await?;
    wait_for_image(fixture, image).await?;
    let followed = follow(fixture, &format!("during-{name}"), &before).await;
    report.succeeded(format_args!("{name}: data planes of the other release follow the operator"), followed);
    let meanwhile = fixture.cluster.pods_of(NAMESPACE, DATA_PLANE).await?;
    report.equal(format_args!("{name}: none was replaced until then"), images(&meanwhile), images(&before));

    pause_rollout(fixture, false).await?;
    fixture.cluster.wait_for_rollout(NAMESPACE, DATA_PLANE).await?;
    let after = fixture.cluster.pods_of(NAMESPACE, DATA_PLANE).await?;
    let expected = vec![image; before.len()];
    report.equal(format_args!("{name}: all of them are replaced"), images(&after), expected);
    let followed = follow(fixture, &format!("after-{name}"), &after).await;
    report.succeeded(format_args!("{name}: the new ones follow the operator"), followed);
    Ok(())
}

/// Creates a route, and waits until it is accepted and each of these data planes serves it.
async fn follow(fixture: &Fixture, route: &str, data_planes: &[Pod]) -> Result<(), Error> {
    fixture.check_convergence(route).await?;
    for pod in data_planes {
        let target = Target { address: address_of(pod)?, ..fixture.target_of(route) };
        wait_for_response(&target, TIMEOUT).await?;
    }
    Ok(())
}

/// Holds back the rollout of the data planes, or lets it go on. The operator does not set this field.
async fn pause_rollout(fixture: &Fixture, paused: bool) -> Result<(), Error> {
    let patch = Patch::Merge(json!({ "spec": { "paused": paused } }));
    fixture.cluster.deployments(NAMESPACE).patch(DATA_PLANE, &PatchParams::default(), &patch).await?;
    Ok(())
}

/// Waits until the operator has given this image to the Deployment of the data planes.
async fn wait_for_image(fixture: &Fixture, image: &str) -> Result<(), Error> {
    let deployments = fixture.cluster.deployments(NAMESPACE);
    let has_image = |deployment: &Deployment| image_of(deployment) == Some(image);
    wait_for(TIMEOUT, &deployments, DATA_PLANE, has_image).await.map(drop)
}

/// Installs a release, or upgrades to it, as docs/guides/install.md says: the kinds first.
async fn install(release: &Release<'_>) -> Result<(), Error> {
    let Release { image, charts } = release;
    let (repository, tag) = image.rsplit_once(':').ok_or_else(|| format!("the image {image} has no tag"))?;
    let chart = charts.join(CHART).display().to_string();
    let values = format!("image.registry=,image.repository={repository},image.tag={tag}");
    install_kinds(release).await?;
    change(&["upgrade", CHART, &chart, "--reset-values", "--set-string", &values]).await
}

async fn install_kinds(release: &Release<'_>) -> Result<(), Error> {
    let chart = release.charts.join(CHART_OF_KINDS).display().to_string();
    change(&["upgrade", "--install", CHART_OF_KINDS, &chart]).await
}

/// Runs a command of Helm that changes something, and waits until that is ready.
async fn change(arguments: &[&str]) -> Result<(), Error> {
    helm(&[arguments, &["--wait", "--timeout", "180s"]].concat()).await.map(drop)
}

/// Runs Helm for the operator's namespace, and returns what it prints.
async fn helm(arguments: &[&str]) -> Result<String, Error> {
    script("charts/helm", &[arguments, &["--namespace", OPERATOR_NAMESPACE]].concat()).await
}

fn image_of(deployment: &Deployment) -> Option<&str> {
    image_in(deployment.spec.as_ref()?.template.spec.as_ref()?)
}

fn images(pods: &[Pod]) -> Vec<&str> {
    pods.iter().filter_map(|pod| image_in(pod.spec.as_ref()?)).collect()
}

fn image_in(pod: &PodSpec) -> Option<&str> {
    pod.containers.first()?.image.as_deref()
}
