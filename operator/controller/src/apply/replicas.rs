//! The number of pods where parameters do not set it: a new Deployment starts with two, and an existing one keeps its number
//! until an autoscaler or somebody else changes it.

use kube::Api;
use kube::api::{DynamicObject, Patch, PatchParams};
use postern_translate::workload::INITIAL_REPLICAS_ANNOTATION;
use serde_json::{Value, json};

use crate::watch::ManagedObject;

/// The field manager to which we hand `spec.replicas` when we stop setting it, so that the API server does not reset the field.
/// An autoscaler or user that scales the Deployment takes the field over.
const HOLDER: &str = "postern-replicas";
/// The number of pods of a new Deployment. With two, one keeps serving while the node of the other is drained.
const INITIAL: i64 = 2;

/// Prepares the apply of a Deployment. `watched` is the Deployment as the watch shows it, and `desired` has a uid if it exists.
///
/// Fails if the API server does not answer, or if the Deployment has changed meanwhile.
pub(super) async fn prepare(
    api: &Api<DynamicObject>,
    watched: Option<&ManagedObject>,
    desired: &mut Value,
) -> kube::Result<()> {
    if !desired["spec"]["replicas"].is_null() {
        return Ok(());
    }
    if desired["metadata"]["uid"].is_null() {
        // A Deployment that is recreated keeps its number of replicas.
        let kept = watched.and_then(|replaced| replaced.data["spec"]["replicas"].as_i64());
        let chosen = desired["metadata"]["annotations"][INITIAL_REPLICAS_ANNOTATION].as_str();
        let count = kept.or_else(|| chosen?.parse().ok()).unwrap_or(INITIAL);
        desired["spec"]["replicas"] = count.into();
        return Ok(());
    }
    match watched {
        Some(present) => hand_over(api, present).await,
        // The watch lags, or somebody has removed our label.
        None => {
            let present = api.get(desired["metadata"]["name"].as_str().unwrap_or_default()).await?;
            hand_over(api, &present.into()).await
        }
    }
}

/// Lets another field manager hold the number of replicas. The API server removes a field with the last manager that has set it,
/// and one pod would be left.
async fn hand_over(api: &Api<DynamicObject>, present: &ManagedObject) -> kube::Result<()> {
    let replicas = &present.data["spec"]["replicas"];
    // Without the field, Kubernetes defaults to one replica.
    if matches!(replicas.as_i64(), None | Some(1)) {
        return Ok(());
    }
    let name = present.metadata.name.as_deref().unwrap_or_default();
    // The `resourceVersion` protects a number that somebody sets in the meantime: the API server answers 409.
    let held = json!({
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": { "name": name, "resourceVersion": present.metadata.resource_version },
        "spec": { "replicas": replicas },
    });
    api.patch(name, &PatchParams::apply(HOLDER).force(), &Patch::Apply(&held)).await?;
    Ok(())
}
