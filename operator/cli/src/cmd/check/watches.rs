//! Checks that each replica of the operator still learns of changes and serves them, by the ages in its metrics.

use futures::future::join_all;
use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::core::v1::Pod;
use kube::api::{Api, ListParams};
use kube::{Client, ResourceExt};
use postern_config::ObjectKey;
use postern_input::live::pods::{is_running, metrics};
use postern_input::live::unread;
use postern_translate::kinds::key;

use super::report::{Check, Problem};

const NAME: &str = "watches";
/// The age in seconds above which a watch is stale, as in the chart's alert. A working watch is renewed every 30 seconds.
const MAX_AGE: u64 = 120;
/// The most seconds that a change may wait in the operator. With a slow API server, it waits for a few lists of up to 30 s each.
const MAX_WAIT: u64 = 120;

/// The metrics of the operator's running replicas.
#[derive(Default)]
struct Scrape {
    metrics: Vec<(ObjectKey, String)>,
    /// Why the metrics of some replica are missing.
    failure: Option<String>,
    replicas: usize,
}

/// Checks the operator by the metrics of its running replicas, which are read through the API server. A check that finds no
/// problem counts as skipped if the metrics of some replica cannot be read.
pub async fn check(client: &Client, operators: &[Deployment]) -> Vec<Check> {
    let mut replicas = Vec::new();
    for operator in operators {
        match running_pods(client, operator).await {
            Ok(pods) => replicas.extend(pods),
            Err(error) => return vec![Check::skipped(NAME, unread("list the operator's pods", &error))],
        }
    }
    let responses = join_all(replicas.iter().map(|pod| metrics(client, pod))).await;
    let mut scrape = Scrape { replicas: replicas.len(), ..Scrape::default() };
    for (pod, response) in replicas.iter().zip(responses) {
        match response {
            Ok(text) => scrape.metrics.push((key(&pod.metadata), text)),
            Err(why) => scrape.failure = Some(why),
        }
    }
    [scrape.watches()].into_iter().chain(scrape.waiting_changes()).collect()
}

impl Scrape {
    fn watches(&self) -> Check {
        let with_ages = self.metrics.iter().filter(|(_, text)| ages(text).next().is_some()).count();
        if with_ages == 0 && self.failure.is_none() {
            return Check::skipped(NAME, "no operator replica reports the age of its watches");
        }
        self.judge(NAME, format!("{with_ages} of {} operator replicas checked", self.replicas), stale)
    }

    /// Checks how long changes wait in the operator before they are served. Returns `None` if no replica reports that metric.
    fn waiting_changes(&self) -> Option<Check> {
        let seen = match self.metrics.iter().filter_map(|(_, text)| longest_wait(text)).max()? {
            0 => "no change is waiting".to_owned(),
            seconds => format!("the oldest has waited for {seconds} s"),
        };
        Some(self.judge("waiting changes", seen, overdue))
    }

    fn judge(
        &self,
        name: &'static str,
        seen: String,
        problem: fn(&ObjectKey, &str) -> Option<Problem>,
    ) -> Check {
        let problems = Vec::from_iter(self.metrics.iter().filter_map(|(pod, text)| problem(pod, text)));
        match &self.failure {
            Some(why) if problems.is_empty() => Check::skipped(name, why),
            _ => Check::new(name, seen, problems),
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

/// Returns the age of the oldest waiting change in seconds.
fn longest_wait(metrics: &str) -> Option<u64> {
    metrics.lines().find_map(|line| line.strip_prefix("postern_waiting_change_age_seconds ")?.parse().ok())
}

/// Returns a problem if a change has waited in a replica for too long.
fn overdue(pod: &ObjectKey, metrics: &str) -> Option<Problem> {
    let seconds = longest_wait(metrics).filter(|seconds| *seconds > MAX_WAIT)?;
    let message = format!(
        "it has not served a change from {seconds} s ago, because it cannot read all kinds that may affect it: \
         see the Events with the reason `WaitingForPolicies`, and `kubectl logs --namespace {} {}`",
        pod.namespace, pod.name
    );
    Some(Problem::new(format!("Pod {pod}"), message))
}
