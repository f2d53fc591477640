//! The cases behind a load balancer that sends to pods, and needs 30 seconds to add one and to drop one.

use std::time::Duration;

use k8s_openapi::api::core::v1::{Pod, Service};
use kube::ResourceExt;
use kube::api::{Api, EvictParams};
use tokio::time::sleep;

use super::disruptions::{address_of, check_replaced, pod_names};
use super::fixture::{DATA_PLANE, Fixture, NAMESPACE, TIMEOUT};
use crate::cluster::{Error, poll};
use crate::load::{Target, wait_for_response};
use crate::report::Report;

/// How soon an eviction that the budget has refused is tried again. `kubectl drain` waits five seconds, which is less demanding.
const EVICTION_RETRY: Duration = Duration::from_millis(200);
/// How long a terminating data plane may take to serve a new route.
const FOLLOW_TIMEOUT: Duration = Duration::from_secs(10);

/// Fails unless the load balancer has taken the address over from kube-proxy: the cases would pass without proving anything.
pub async fn check_balancer(fixture: &Fixture) -> Result<(), Error> {
    let service = Api::<Service>::namespaced(fixture.client(), NAMESPACE).get(DATA_PLANE).await?;
    if serde_json::to_value(service)?["status"]["loadBalancer"]["ingress"][0]["ipMode"] != "Proxy" {
        return Err("it needs the slow load balancer of e2e/cluster".into());
    }
    Ok(())
}

/// Replaces both data planes.
pub async fn rollout(fixture: &Fixture, report: &mut Report) -> Result<(), Error> {
    let before = pod_names(fixture, DATA_PLANE).await?;
    fixture.cluster.deployments(NAMESPACE).restart(DATA_PLANE).await?;
    fixture.cluster.wait_for_rollout(NAMESPACE, DATA_PLANE).await?;
    let after = pod_names(fixture, DATA_PLANE).await?;
    check_replaced(report, "a restart of the Deployment replaces both data planes", &before, &after);
    Ok(())
}

/// Removes two of three data planes.
pub async fn scale_down(fixture: &Fixture, report: &mut Report) -> Result<(), Error> {
    let before = pod_names(fixture, DATA_PLANE).await?.len();
    fixture.cluster.scale(NAMESPACE, DATA_PLANE, 1).await?;
    let after = pod_names(fixture, DATA_PLANE).await?.len();
    report.equal("one of three data planes is left", (before, after), (3, 1));
    Ok(())
}

/// Evicts both data planes, as the drain of a node that has both does.
pub async fn eviction(fixture: &Fixture, report: &mut Report) -> Result<(), Error> {
    let evicted = fixture.cluster.pods_of(NAMESPACE, DATA_PLANE).await?;
    for pod in &evicted {
        if !poll(TIMEOUT, async || try_to_evict(fixture, pod).await).await? {
            return Err(
                format!("the budget does not allow to evict {} within {TIMEOUT:?}", pod.name_any()).into()
            );
        }
        let has_one = fixture.cluster.pods_of(NAMESPACE, DATA_PLANE).await?.iter().any(is_in_service);
        report.equal(
            format_args!("another data plane is ready when {} is evicted", pod.name_any()),
            has_one,
            true,
        );
    }
    let last = evicted.last().ok_or("there is no data plane")?;
    let target = Target { address: address_of(last)?, ..fixture.target_of("during-delay") };
    fixture.create_route("during-delay").await?;
    report.succeeded(
        "a terminating data plane serves a new route",
        wait_for_response(&target, FOLLOW_TIMEOUT).await,
    );
    fixture.cluster.wait_for_rollout(NAMESPACE, DATA_PLANE).await?;
    let before = Vec::from_iter(evicted.iter().map(ResourceExt::name_any));
    check_replaced(report, "both data planes are replaced", &before, &pod_names(fixture, DATA_PLANE).await?);
    Ok(())
}

/// Returns whether the API server has accepted the eviction of a pod.
async fn try_to_evict(fixture: &Fixture, pod: &Pod) -> Result<bool, Error> {
    match fixture.cluster.pods(NAMESPACE).evict(&pod.name_any(), &EvictParams::default()).await {
        Ok(_) => Ok(true),
        Err(kube::Error::Api(status)) if status.code == 429 => {
            sleep(EVICTION_RETRY).await;
            Ok(false)
        }
        Err(error) => Err(error.into()),
    }
}

/// Returns whether a pod is ready and not terminating.
fn is_in_service(pod: &Pod) -> bool {
    let mut conditions = pod.status.iter().flat_map(|status| status.conditions.iter().flatten());
    pod.metadata.deletion_timestamp.is_none()
        && conditions.any(|it| it.type_ == "Ready" && it.status == "True")
}
