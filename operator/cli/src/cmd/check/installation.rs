//! Checks what only a cluster can show: the CRDs, the operator with its RBAC permissions, and the pods of data planes.

use std::collections::BTreeSet;

use k8s_openapi::api::apps::v1::{DaemonSet, Deployment};
use k8s_openapi::api::core::v1::PodTemplateSpec;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube::Client;
use kube::api::Api;
use postern_input::Input;
use postern_input::live::pods::of_component;
use postern_input::live::unread;
use postern_translate::kinds::{Kind, key};
use postern_translate::minor_version;
use postern_translate::snapshot::{Absence, Channel, Snapshot};
use postern_translate::workload::GATEWAY_LABEL;

use super::report::{Check, Problem, count};
use super::{rights, watches};

/// The Deployments and DaemonSets that run Postern's pods.
pub struct Workloads {
    /// The operators.
    pub operators: Vec<Deployment>,
    /// The data planes that run as Deployments.
    pub deployments: Vec<Deployment>,
    /// The data planes that run on every node. Most clusters have none, so no check depends on the permission to list them.
    pub daemon_sets: Vec<DaemonSet>,
    /// Why Deployments are missing, if they cannot be listed.
    unread: Option<String>,
}

impl Workloads {
    /// Lists the workloads in all namespaces.
    pub async fn list(client: &Client) -> Self {
        let api = Api::<Deployment>::all(client.clone());
        let operators = api.list(&of_component("operator")).await;
        let deployments = api.list(&of_component("data-plane")).await;
        let daemon_sets = Api::<DaemonSet>::all(client.clone()).list(&of_component("data-plane")).await;
        let error = operators.as_ref().and(deployments.as_ref()).err();
        Self {
            unread: error.map(|error| unread("list Deployments", error)),
            operators: operators.into_iter().flatten().collect(),
            deployments: deployments.into_iter().flatten().collect(),
            daemon_sets: daemon_sets.into_iter().flatten().collect(),
        }
    }
}

/// Makes the checks that need a cluster.
pub async fn checks(client: &Client, input: &Input, workloads: &Workloads) -> Vec<Check> {
    let Workloads { operators, deployments, daemon_sets, unread } = workloads;
    let api = gateway_api(input);
    if let Some(why) = unread {
        return vec![api, Check::skipped("operator", why)];
    }
    let rights = rights::check(client, operators, input).await;
    let mut checks = vec![api, operator(operators), rights];
    checks.extend(watches::check(client, operators).await);
    checks.push(pods(deployments, daemon_sets, operators));
    checks
}

/// Reports which release of the Gateway API is installed. Each of its CRDs names the release.
fn gateway_api(input: &Input) -> Check {
    const NAME: &str = "Gateway API";
    let Snapshot { absent_kinds, settings, .. } = &input.snapshot;
    if absent_kinds.get(&Kind::Gateway) == Some(&Absence::NotInstalled) {
        let message = "the Gateway API CRDs are not installed: install them as guides/install.md in Postern's documentation describes";
        return Check::new(NAME, "none", vec![Problem::new("the cluster", message)]);
    }
    let Some(crds) = &settings.crds else {
        return Check::skipped(NAME, "you lack permission to get CustomResourceDefinitions");
    };
    let releases: BTreeSet<&str> = crds.values().map(String::as_str).collect();
    // CRDs before Gateway API v1.7 always count as `Channel::Standard`, even if they are experimental, so no channel is shown.
    let is_older = releases.iter().any(|release| minor_version(release).is_some_and(|minor| minor < 7));
    let channel = match settings.channel {
        Channel::Experimental => ", experimental channel",
        Channel::Standard if is_older => "",
        Channel::Standard => ", standard channel",
    };
    let seen = format!("{}{channel}", Vec::from_iter(releases.iter().copied()).join(" and "));
    let message = "the Gateway API CRDs are from different releases: apply all CRDs of one release";
    let problem = (releases.len() > 1).then(|| Problem::new("the cluster", message));
    Check::new(NAME, seen, problem.into_iter().collect())
}

fn operator(operators: &[Deployment]) -> Check {
    let seen =
        operators.iter().map(|it| format!("{} with image {}", key(&it.metadata), Pods::from(it).image));
    let mut problems = Vec::from_iter(operators.iter().filter_map(|operator| {
        let key = key(&operator.metadata);
        let (namespace, name) = key.parts();
        Pods::from(operator).unready(&format!("see `kubectl logs --namespace {namespace} deployment/{name}`"))
    }));
    if operators.is_empty() {
        let message = "Postern's operator is not installed, so changes to Gateways have no effect: install the Helm chart";
        problems.push(Problem::new("the cluster", message));
    }
    Check::new("operator", Vec::from_iter(seen).join(", "), problems)
}

/// Checks that the data planes are ready, and of the operator's version.
fn pods(deployments: &[Deployment], daemon_sets: &[DaemonSet], operators: &[Deployment]) -> Check {
    let data_planes =
        Vec::from_iter(deployments.iter().map(Pods::from).chain(daemon_sets.iter().map(Pods::from)));
    let mut problems = Vec::new();
    for data_plane in &data_planes {
        let Pods { metadata, image, .. } = data_plane;
        let namespace = key(metadata).namespace.clone();
        let gateway =
            metadata.labels.as_ref().and_then(|it| it.get(GATEWAY_LABEL)).map_or("", String::as_str);
        let describe = format!(
            "see `kubectl describe pods --namespace {namespace} --selector {GATEWAY_LABEL}={gateway}`"
        );
        problems.extend(data_plane.unready(&describe));
        if !operators.is_empty() && !operators.iter().any(|operator| Pods::from(operator).image == *image) {
            problems.push(data_plane.problem(format!(
                "its image {image} differs from the operator's: an upgrade replaces the pods of a few Gateways at a time, so wait for it, or fix the failed rollout that has paused it"
            )));
        }
    }
    Check::new("data planes", count(data_planes.len(), "data plane"), problems)
}

/// What Deployments and DaemonSets have in common.
struct Pods<'a> {
    kind: &'static str,
    metadata: &'a ObjectMeta,
    image: &'a str,
    ready: i32,
    wanted: i32,
}

impl Pods<'_> {
    /// Returns a problem if not all replicas are ready.
    fn unready(&self, advice: &str) -> Option<Problem> {
        let Self { ready, wanted, .. } = self;
        (ready < wanted).then(|| self.problem(format!("{ready} of {wanted} replicas are ready: {advice}")))
    }

    fn problem(&self, message: String) -> Problem {
        Problem::new(format!("{} {}", self.kind, key(self.metadata)), message)
    }
}

impl<'a> From<&'a Deployment> for Pods<'a> {
    fn from(Deployment { metadata, spec, status }: &'a Deployment) -> Self {
        let wanted = spec.as_ref().and_then(|it| it.replicas).unwrap_or(1);
        let ready = status.as_ref().and_then(|it| it.ready_replicas).unwrap_or_default();
        Self {
            kind: "Deployment",
            metadata,
            image: spec.as_ref().map_or("", |it| image(&it.template)),
            ready,
            wanted,
        }
    }
}

impl<'a> From<&'a DaemonSet> for Pods<'a> {
    fn from(DaemonSet { metadata, spec, status }: &'a DaemonSet) -> Self {
        let (ready, wanted) =
            status.as_ref().map_or((0, 0), |it| (it.number_ready, it.desired_number_scheduled));
        Self {
            kind: "DaemonSet",
            metadata,
            image: spec.as_ref().map_or("", |it| image(&it.template)),
            ready,
            wanted,
        }
    }
}

fn image(template: &PodTemplateSpec) -> &str {
    template.spec.as_ref().and_then(|pod| pod.containers.first()?.image.as_deref()).unwrap_or_default()
}
