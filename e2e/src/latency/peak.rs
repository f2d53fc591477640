//! The peak of the operator's memory, before and after a restart, in which it reads the whole cluster at once.

use std::time::Duration;

use k8s_openapi::api::core::v1::Pod;
use tokio::time::Instant;

use super::Usage;
use crate::cluster::{Cluster, Error, OPERATOR, OPERATOR_NAMESPACE, poll};
use crate::convergence::operator;
use crate::report::{Report, print_line};

/// The limit for new replicas to have read the cluster.
const TIMEOUT: Duration = Duration::from_secs(600);

/// Checks that no replica has ever had more than `limit` MiB resident, or was killed. That fails if they run on another machine.
pub async fn check(cluster: &Cluster, report: &mut Report, when: &str, limit: f64) -> Result<(), Error> {
    // A container that is started again forgets its peak.
    let restarts: i32 = operator::own_restarts(cluster).await?.values().sum();
    report.equal(format_args!("{when}, no replica of the operator was killed"), restarts, 0);
    let usage = Usage::of_operator(cluster).await?;
    let peak = usage.peak_mib().ok_or("the operator's memory can only be read on the machine of its node")?;
    let what = format!("{when}, the operator's peak is {peak:.0} MiB, limit {limit} MiB");
    report.check(what, peak <= limit, format_args!("it now has {usage}"));
    Ok(())
}

/// Kills all replicas of the operator, and waits until new ones are available.
pub async fn restart_operator(cluster: &Cluster) -> Result<(), Error> {
    let start = Instant::now();
    cluster.kill_pods(OPERATOR_NAMESPACE, OPERATOR).await?;
    // At first, the status of the Deployment still speaks of the old pods.
    let are_ready = poll(TIMEOUT, async || {
        let pods = cluster.pods_of(OPERATOR_NAMESPACE, OPERATOR).await?;
        Ok(!pods.is_empty() && pods.iter().all(is_ready))
    });
    if !are_ready.await? {
        return Err(format!("the operator is not ready {TIMEOUT:?} after its restart").into());
    }
    print_line(format_args!("the operator is ready {:.0?} after it was killed", start.elapsed()));
    cluster.wait_for_rollout(OPERATOR_NAMESPACE, OPERATOR).await
}

fn is_ready(pod: &Pod) -> bool {
    let mut conditions = pod.status.iter().filter_map(|status| status.conditions.as_ref()).flatten();
    conditions.any(|condition| condition.type_ == "Ready" && condition.status == "True")
}
