//! Keeps the number of pods when parameters no longer set it, until an autoscaler or somebody else changes it.

use kube::Api;
use kube::api::{DynamicObject, Patch, PatchParams};
use serde_json::{Value, json};

use super::Applier;

/// The field manager that holds the number which we no longer set. Whoever scales the Deployment takes it over.
const HOLDER: &str = "postern-replicas";

impl Applier {
    /// Hands over the number of replicas of a Deployment, if `desired` does not have one. The API server removes a field with the last
    /// manager that has set it, and one pod would be left.
    pub(super) async fn keep_replicas(
        &self,
        api: &Api<DynamicObject>,
        present: &DynamicObject,
        desired: &Value,
    ) -> kube::Result<()> {
        let replicas = &present.data["spec"]["replicas"];
        // Without the field, there is one.
        if !desired["spec"]["replicas"].is_null() || matches!(replicas.as_i64(), None | Some(1)) {
            return Ok(());
        }
        let name = present.metadata.name.as_deref().unwrap_or_default();
        // With the version, a number that somebody sets in the meantime is not overwritten: the API server answers 409.
        let held = json!({
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": { "name": name, "resourceVersion": present.metadata.resource_version },
            "spec": { "replicas": replicas },
        });
        api.patch(name, &PatchParams::apply(HOLDER).force(), &Patch::Apply(&held)).await?;
        Ok(())
    }
}
