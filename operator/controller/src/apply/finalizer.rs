//! Keeps GatewayClasses from being deleted while Gateways use them, by the finalizer that the Gateway API has for it.

use std::collections::BTreeSet;

use kube::Api;
use kube::api::{DynamicObject, Patch, PatchParams};
use postern_config::ObjectKey;
use postern_translate::api::GatewayClass;
use serde_json::json;
use tokio::time::timeout;

use super::record::ApplyRecord;
use super::{Applier, TIMEOUT};
use crate::object::MANAGER;
use crate::watch::ClusterState;

/// The Gateway API says: "Whenever one or more Gateways are using a GatewayClass, implementations SHOULD add the [..] finalizer
/// on the associated GatewayClass."
const FINALIZER: &str = "gateway-exists-finalizer.gateway.networking.k8s.io";

impl Applier {
    /// Returns our GatewayClasses that have to gain or lose the finalizer, each with whether Gateways use it.
    pub(super) fn outdated_finalizers<'a>(&self, cluster: &'a ClusterState) -> Vec<(&'a ObjectKey, bool)> {
        // While the cluster does not serve Gateways, nobody knows which classes they use.
        if !cluster.resources.contains_key("Gateway") {
            return Vec::new();
        }
        let gateways = cluster.objects.gateways.values();
        let used: BTreeSet<&str> = gateways.map(|gateway| gateway.spec.gateway_class_name.as_str()).collect();
        let ours = cluster
            .objects
            .gateway_classes
            .iter()
            .filter(|(_, class)| class.spec.controller_name == self.controller);
        let outdated = ours.filter_map(|(key, class)| {
            let is_used = used.contains(key.name.as_str());
            needs_change(class, is_used).then_some((key, is_used))
        });
        outdated.collect()
    }

    /// Adds the finalizer to a GatewayClass, or removes it. Returns whether nothing is left to do.
    pub(super) async fn set_finalizer(&self, cluster: &ClusterState, key: &ObjectKey, is_used: bool) -> bool {
        let found = cluster.resources.get("GatewayClass").zip(cluster.objects.gateway_classes.get(key));
        let Some((resource, class)) = found else { return true };
        let (name, base) = (("GatewayClass", key.clone()), class.metadata.resource_version.clone());
        let last = self.last_apply(&name);
        let last = last.as_ref();
        // Record whether the class is used, so that Gateways which come and go do not look like another writer undoing our patch.
        let state = if is_used { "used" } else { "unused" };
        if last.is_some_and(|last| last.must_wait(base.as_ref(), state)) {
            return false;
        }
        let others = class.metadata.finalizers.iter().flatten().filter(|it| *it != FINALIZER);
        let finalizers: Vec<&str> = others.map(String::as_str).chain(is_used.then_some(FINALIZER)).collect();
        // The `resourceVersion` keeps the patch from dropping finalizers that others add in the meantime.
        let patch = json!({ "metadata": { "resourceVersion": base, "finalizers": finalizers } });
        let api = Api::<DynamicObject>::all_with(self.client.clone(), resource);
        let params = PatchParams { field_manager: Some(MANAGER.into()), ..PatchParams::default() };
        let patch = Patch::Merge(&patch);
        match timeout(TIMEOUT, api.patch(&key.name, &params, &patch)).await {
            Ok(Ok(_)) => {
                tracing::info!(class = %key.name, is_used, "updated the finalizer of the GatewayClass");
                let record = ApplyRecord::new(last, base, state, &[], Vec::new());
                self.remember(name, record);
                false
            }
            // The GatewayClass has changed or is gone, which the watch will report.
            Ok(Err(kube::Error::Api(status))) if matches!(status.code, 404 | 409) => true,
            Ok(Err(error)) => {
                tracing::warn!(class = %key.name, %error, "cannot update the finalizer of the GatewayClass, will retry");
                false
            }
            Err(_) => false,
        }
    }
}

fn needs_change(class: &GatewayClass, is_used: bool) -> bool {
    let has_finalizer = class.metadata.finalizers.iter().flatten().any(|it| it == FINALIZER);
    // The API server takes no new finalizer for an object that is being deleted.
    has_finalizer != is_used && (has_finalizer || class.metadata.deletion_timestamp.is_none())
}
