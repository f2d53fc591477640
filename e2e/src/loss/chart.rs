//! The case `chart-upgraded`: the charts of an earlier release are upgraded to these, and rolled back. Both times, data planes of
//! the one release follow the operator of the other before they are replaced.

use std::path::{Path, PathBuf};

use clap::Args;
use k8s_openapi::api::core::v1::{Pod, Service};
use kube::Api;

use super::disruptions::address_of;
use super::fixture::{DATA_PLANE, Fixture, NAMESPACE, TIMEOUT};
use crate::cluster::{Error, OPERATOR, OPERATOR_NAMESPACE};
use crate::load::{Target, wait_for_response};
use crate::release::{self, Release, image_of, images};
use crate::report::{Report, print_line};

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

/// The charts of this release, from the current directory.
const CHARTS: &str = "charts";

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
    let revision = release::revision().await?;

    let checked = check(fixture, report, &earlier, &this).await;
    let restored = restore(fixture, &this, &revision).await;
    checked.and(restored)
}

async fn check(
    fixture: &Fixture,
    report: &mut Report,
    earlier: &Release<'_>,
    this: &Release<'_>,
) -> Result<(), Error> {
    earlier.install().await?;
    wait_for_image(fixture, earlier.image).await?;
    fixture.cluster.wait_for_rollout(NAMESPACE, DATA_PLANE).await?;
    let before = traffic_policy(fixture).await?;
    change_release(fixture, report, "upgrade", this.image, this.install()).await?;
    let what = format!("upgrade: the Service's externalTrafficPolicy goes from {before} to Local");
    report.equal(what, traffic_policy(fixture).await?.as_str(), "Local");
    change_release(fixture, report, "rollback", earlier.image, release::undo()).await
}

/// Brings back the revision that was installed with its values, whatever has failed.
async fn restore(fixture: &Fixture, this: &Release<'_>, revision: &str) -> Result<(), Error> {
    pause_rollout(fixture, false).await?;
    this.install_kinds().await?;
    release::return_to(revision).await?;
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

async fn traffic_policy(fixture: &Fixture) -> Result<String, Error> {
    let service =
        Api::<Service>::namespaced(fixture.cluster.client.clone(), NAMESPACE).get(DATA_PLANE).await?;
    Ok(service.spec.and_then(|spec| spec.external_traffic_policy).unwrap_or_default())
}

async fn pause_rollout(fixture: &Fixture, paused: bool) -> Result<(), Error> {
    fixture.cluster.pause_rollout(NAMESPACE, DATA_PLANE, paused).await
}

async fn wait_for_image(fixture: &Fixture, image: &str) -> Result<(), Error> {
    release::wait_for_image(&fixture.cluster, NAMESPACE, DATA_PLANE, image).await
}
