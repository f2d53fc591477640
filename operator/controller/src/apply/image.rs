//! Updates the image in the pods of a Gateway that is not accepted, so that a mistake in its spec does not block security fixes.
//!
//! Such a Gateway has no workload to apply, so everything else in its pod template is left unchanged.

use kube::api::{Patch, PatchParams};
use postern_config::ObjectKey;
use postern_translate::workload::{REVISION_ANNOTATION, is_of};
use serde_json::{Value, json};
use tokio::time::timeout;

use super::object::{ApplyError, Outcome};
use super::record::ApplyRecord;
use super::{Applier, TIMEOUT, rollout};
use crate::object::{MANAGER, ManagedRef, annotation, is_made_by};
use crate::translate::daemon_sets::POD_KINDS;
use crate::translate::names::workload_name;
use crate::watch::{ClusterState, ManagedObject};

/// The name of the container that runs the data plane.
const CONTAINER: &str = "postern";

impl Applier {
    /// Returns the Deployment or DaemonSet that this controller has made for a Gateway.
    pub(super) fn running_pods<'a>(
        &self,
        cluster: &'a ClusterState,
        key: &ObjectKey,
    ) -> Option<(ManagedRef, &'a ManagedObject)> {
        let gateway = cluster.objects.gateways.get(key)?;
        let name = workload_name(cluster, key, gateway);
        POD_KINDS.into_iter().find_map(|kind| {
            let present = cluster.managed.get(&(kind, name.clone()))?;
            let is_ours =
                is_of(&present.metadata, gateway) && is_made_by(&self.controller, &present.metadata);
            is_ours.then(|| ((kind, name.clone()), &**present))
        })
    }

    /// Returns whether a Deployment or DaemonSet already has the image of this release. The revision annotation counts too,
    /// because a webhook may have rewritten the image to that of a mirror.
    pub(super) fn has_image(&self, present: &ManagedObject) -> bool {
        let image = self.infrastructure.image.as_str();
        annotation(&present.metadata, REVISION_ANNOTATION) == Some(image)
            || container(&mut present.pod_spec()).is_none_or(|container| container["image"] == image)
    }

    /// Updates the image of a Gateway's pods; `None` if there is nothing to update.
    pub(super) async fn update_image(
        &self,
        cluster: &ClusterState,
        gateway: Option<&ObjectKey>,
        is_dry_run: bool,
    ) -> Option<(ManagedRef, Result<Outcome, ApplyError>)> {
        let (name, present) =
            self.running_pods(cluster, gateway?).filter(|(_, present)| !self.has_image(present))?;
        let result = timeout(TIMEOUT, self.patch_image(cluster, &name, present, is_dry_run)).await;
        Some((name, result.unwrap_or(Err(ApplyError::Transient))))
    }

    async fn patch_image(
        &self,
        cluster: &ClusterState,
        name @ (kind, key): &ManagedRef,
        present: &ManagedObject,
        is_dry_run: bool,
    ) -> Result<Outcome, ApplyError> {
        let Some(resource) = cluster.resources.get(kind) else { return Ok(Outcome::InSync) };
        let (image, base, last) =
            (&self.infrastructure.image, &present.metadata.resource_version, self.last_apply(name));
        if last.as_ref().is_some_and(|last| last.must_wait(base.as_ref(), image)) {
            return Ok(Outcome::Waiting);
        }
        let mut pod = present.pod_spec();
        container(&mut pod).into_iter().for_each(|container| container["image"] = json!(image));
        // The new image may be in another registry than the old one, and need other pull secrets.
        let mut secrets = pod["imagePullSecrets"].as_array().cloned().unwrap_or_default();
        for secret in self.infrastructure.image_pull_secrets.iter().map(|name| json!({ "name": name })) {
            if !secrets.contains(&secret) {
                secrets.push(secret);
            }
        }
        // A merge patch replaces whole lists, so the `resourceVersion` guards against overwriting others' changes.
        let patch = json!({
            "metadata": { "resourceVersion": base, "annotations": rollout::marks(present, image) },
            "spec": { "template": { "spec": {
                "containers": pod["containers"], "imagePullSecrets": (!secrets.is_empty()).then_some(secrets),
            } } },
        });
        let params = PatchParams {
            dry_run: is_dry_run,
            field_manager: Some(MANAGER.into()),
            ..PatchParams::default()
        };
        match self.api(resource, &key.namespace).patch(&key.name, &params, &Patch::Merge(&patch)).await {
            Ok(_) if is_dry_run => Ok(Outcome::Waiting),
            Ok(_) => {
                self.count(kind, "written");
                tracing::info!(kind, object = %key, "updated the image of a Gateway that is not accepted");
                Ok(Outcome::Applied(ApplyRecord::new(last.as_ref(), base.clone(), image, &[], Vec::new())))
            }
            Err(error) => {
                self.count(kind, "failed");
                Err(ApplyError::of(name, error))
            }
        }
    }
}

fn container(pod: &mut Value) -> Option<&mut Value> {
    pod.get_mut("containers")?.as_array_mut()?.iter_mut().find(|container| container["name"] == CONTAINER)
}
