//! Deployments of the cluster under test: their pods, and the end of their rollouts.

use std::time::Duration;

use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::core::v1::Pod;
use kube::ResourceExt;
use kube::api::{Api, DeleteParams, ListParams, Patch, PatchParams};
use serde_json::json;

use crate::cluster::{Cluster, Error, poll};

/// The limit for a rollout: one with default parameters takes over two minutes, and a busy machine may take long.
const TIMEOUT: Duration = Duration::from_secs(300);

impl Cluster {
    pub fn deployments(&self, namespace: &str) -> Api<Deployment> {
        Api::namespaced(self.client.clone(), namespace)
    }

    pub fn pods(&self, namespace: &str) -> Api<Pod> {
        Api::namespaced(self.client.clone(), namespace)
    }

    /// Returns the pods of a Deployment in the order of their names, terminating ones included.
    pub async fn pods_of(&self, namespace: &str, deployment: &str) -> Result<Vec<Pod>, Error> {
        let owner = self.deployments(namespace).get(deployment).await?;
        let selector = owner.spec.and_then(|spec| spec.selector.match_labels).unwrap_or_default();
        let selector: Vec<String> = selector.iter().map(|(key, value)| format!("{key}={value}")).collect();
        let params = ListParams::default().labels(&selector.join(","));
        let mut pods = self.pods(namespace).list(&params).await?.items;
        pods.sort_by_key(ResourceExt::name_any);
        Ok(pods)
    }

    /// Waits until a Deployment is rolled out and no pod of an earlier template is left.
    pub async fn wait_for_rollout(&self, namespace: &str, deployment: &str) -> Result<(), Error> {
        let deployments = self.deployments(namespace);
        let is_complete = poll(TIMEOUT, async || {
            let current = deployments.get(deployment).await?;
            Ok(is_rolled_out(&current)
                && self.pods_of(namespace, deployment).await?.len() == replicas(&current))
        });
        if is_complete.await? {
            return Ok(());
        }
        // Say who has last spoken about each pod: kubelet, or the controller of nodes.
        let pods = self.pods_of(namespace, deployment).await?.into_iter();
        let pods =
            Vec::from_iter(pods.map(|pod| (pod.metadata.name, pod.status.and_then(|it| it.conditions))));
        let state = json!({ "status": deployments.get(deployment).await?.status, "pods": pods });
        Err(format!("Deployment {deployment} is not rolled out within {TIMEOUT:?}: {state}").into())
    }

    /// Holds back the rollout of a Deployment, or lets it go on. The operator does not set this field.
    pub async fn pause_rollout(&self, namespace: &str, deployment: &str, paused: bool) -> Result<(), Error> {
        let patch = Patch::Merge(json!({ "spec": { "paused": paused } }));
        self.deployments(namespace).patch(deployment, &PatchParams::default(), &patch).await?;
        Ok(())
    }

    /// Deletes the pods of a Deployment without a grace period.
    pub async fn kill_pods(&self, namespace: &str, deployment: &str) -> Result<(), Error> {
        for pod in self.pods_of(namespace, deployment).await? {
            self.pods(namespace).delete(&pod.name_any(), &DeleteParams::default().grace_period(0)).await?;
        }
        Ok(())
    }

    /// Scales a Deployment, and waits until that is done.
    pub async fn scale(&self, namespace: &str, deployment: &str, replicas: usize) -> Result<(), Error> {
        let scale = Patch::Merge(json!({ "spec": { "replicas": replicas } }));
        self.deployments(namespace).patch_scale(deployment, &PatchParams::default(), &scale).await?;
        self.wait_for_rollout(namespace, deployment).await
    }
}

fn replicas(deployment: &Deployment) -> usize {
    let replicas = deployment.spec.as_ref().and_then(|spec| spec.replicas);
    usize::try_from(replicas.unwrap_or(1)).unwrap_or_default()
}

fn is_rolled_out(deployment: &Deployment) -> bool {
    let status = deployment.status.clone().unwrap_or_default();
    let counts = [status.replicas, status.updated_replicas, status.available_replicas];
    status.observed_generation >= deployment.metadata.generation
        && counts.iter().all(|count| usize::try_from(count.unwrap_or_default()) == Ok(replicas(deployment)))
}
