//! Checks that each replica of the operator still learns of changes, by the ages of its watches in its metrics.

use futures::future::join_all;
use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::core::v1::Pod;
use kube::api::{Api, ListParams};
use kube::{Client, ResourceExt};
use postern_config::ObjectKey;
use postern_translate::kinds::key;

use super::report::{Check, Problem};
use crate::input::live::pods::{is_running, metrics};
use crate::input::live::unread;

const NAME: &str = "watches";
/// The age in seconds above which a watch is stale, as in the chart's alert. One that works is renewed every 30 seconds.
const MAX_AGE: u64 = 120;

/// Reads the metrics of all running replicas through the API server. Is skipped if no stale watch is found and some cannot be read.
pub async fn check(client: &Client, operators: &[Deployment]) -> Check {
    let mut replicas = Vec::new();
    for operator in operators {
        match running_pods(client, operator).await {
            Ok(pods) => replicas.extend(pods),
            Err(error) => return Check::skipped(NAME, unread("list the operator's pods", &error)),
        }
    }
    let responses = join_all(replicas.iter().map(|pod| metrics(client, pod))).await;
    let (mut problems, mut failure, mut with_ages) = (Vec::new(), None, 0);
    for (pod, response) in replicas.iter().zip(responses) {
        match response {
            Ok(text) => {
                with_ages += usize::from(ages(&text).next().is_some());
                problems.extend(stale(&key(&pod.metadata), &text));
            }
            Err(why) => failure = Some(why),
        }
    }
    match failure {
        Some(why) if problems.is_empty() => Check::skipped(NAME, why),
        None if with_ages == 0 => Check::skipped(NAME, "no operator replica reports the age of its watches"),
        _ => {
            Check::new(NAME, format!("{with_ages} of {} operator replicas checked", replicas.len()), problems)
        }
    }
}

async fn running_pods(client: &Client, operator: &Deployment) -> kube::Result<Vec<Pod>> {
    let labels = operator.spec.iter().flat_map(|spec| spec.selector.match_labels.iter().flatten());
    let selector = Vec::from_iter(labels.map(|(label, value)| format!("{label}={value}"))).join(",");
    let api = Api::<Pod>::namespaced(client.clone(), &operator.namespace().unwrap_or_default());
    let mut pods = api.list(&ListParams::default().labels(&selector)).await?.items;
    pods.retain(is_running);
    Ok(pods)
}

/// Returns each kind with the age of its watch in seconds.
fn ages(metrics: &str) -> impl Iterator<Item = (&str, u64)> {
    metrics.lines().filter_map(|line| {
        let (kind, age) = line.strip_prefix("postern_watch_age_seconds{kind=\"")?.split_once("\"} ")?;
        kind.chars().all(|it| it.is_ascii_alphanumeric()).then_some((kind, age.parse().ok()?))
    })
}

/// Returns a problem if a replica has stale watches.
fn stale(pod: &ObjectKey, metrics: &str) -> Option<Problem> {
    let (mut kinds, ages): (Vec<_>, Vec<_>) = ages(metrics).filter(|(_, age)| *age > MAX_AGE).unzip();
    let oldest = ages.into_iter().max()?;
    kinds.sort_unstable();
    let message = format!(
        "it has received no updates of {} from the API server for up to {oldest} s, and serves their last known state: \
         see `kubectl logs --namespace {} {}`",
        kinds.join(", "),
        pod.namespace,
        pod.name
    );
    Some(Problem::new(format!("Pod {pod}"), message))
}
