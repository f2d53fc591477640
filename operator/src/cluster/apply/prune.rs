//! Prunes objects of Gateways that are gone or have another class, and Services of XBackends that no route needs. Kubernetes would
//! collect those of missing owners by their references as well, but may take half a minute for it while the Gateway API is new to
//! the cluster.
//!
//! Both need proof. An object that the watch does not show may be missing for a moment, unreadable, or deleted by mistake, and a
//! workload takes its address along.

use std::collections::BTreeMap;

use futures::{StreamExt, stream};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{ObjectMeta, OwnerReference};
use kube::core::discovery::ApiResource;
use postern_config::ObjectKey;
use postern_translate::api::{GatewaySpec, Kind, XBackendSpec};
use postern_translate::workload::{self, CONTROLLER_ANNOTATION};
use tokio::sync::watch;
use tokio::time::timeout;

use super::{Applier, MAX_CONCURRENT, TIMEOUT, delete_params};
use crate::cluster::ObjectRef;
use crate::cluster::translation::DesiredState;

/// An object that may have to be deleted.
struct Candidate<'a> {
    resource: &'a ApiResource,
    name: &'a ObjectRef,
    metadata: &'a ObjectMeta,
}

enum Verdict<'a> {
    Keep,
    Prune,
    /// The watch does not show the Gateway or XBackend that owns the object. That is no proof: the kind may be missing for a
    /// moment, or the watch may lag.
    OwnerMissing(&'a OwnerReference),
}

impl Applier {
    /// Deletes objects that nothing needs, as long as this replica `leads`. Returns those that are gone, and whether to retry.
    pub(super) async fn prune(
        &self,
        desired: &DesiredState,
        leads: &watch::Receiver<bool>,
    ) -> (Vec<ObjectRef>, bool) {
        let (mut orphans, mut unowned) = (Vec::new(), BTreeMap::<_, Vec<_>>::new());
        for (name @ (kind, key), object) in &desired.cluster.managed {
            let Some(resource) = desired.cluster.resources.get(kind) else { continue };
            let candidate = Candidate { resource, name, metadata: &object.metadata };
            match self.judge(desired, kind, key, &object.metadata) {
                Verdict::Keep => {}
                Verdict::Prune => orphans.push(candidate),
                Verdict::OwnerMissing(owner) => {
                    let OwnerReference { kind, name, uid, .. } = owner;
                    let owner = [kind.as_str(), key.namespace.as_str(), name.as_str(), uid.as_str()];
                    unowned.entry(owner).or_default().push(candidate);
                }
            }
        }
        let mut checks = Vec::new();
        for (owner, objects) in unowned {
            checks.push(async move {
                let is_gone = timeout(TIMEOUT, self.is_gone(desired, owner)).await;
                (is_gone.unwrap_or(None), objects)
            });
        }
        let mut retry = false;
        for (is_gone, objects) in
            stream::iter(checks).buffer_unordered(MAX_CONCURRENT).collect::<Vec<_>>().await
        {
            retry |= is_gone.is_none();
            orphans.extend(objects.into_iter().filter(|_| is_gone == Some(true)));
        }
        let mut deletions = Vec::new();
        for candidate in &orphans {
            deletions.push(async move {
                let still_leads = *leads.borrow();
                let is_gone = still_leads && timeout(TIMEOUT, self.delete(candidate)).await.unwrap_or(false);
                (candidate.name.clone(), is_gone)
            });
        }
        let deleted: Vec<_> = stream::iter(deletions).buffer_unordered(MAX_CONCURRENT).collect().await;
        let (gone, left): (Vec<_>, Vec<_>) = deleted.into_iter().partition(|(_, is_gone)| *is_gone);
        (gone.into_iter().map(|(name, _)| name).collect(), retry || !left.is_empty())
    }

    fn judge<'a>(
        &self,
        desired: &DesiredState,
        kind: &str,
        key: &ObjectKey,
        metadata: &'a ObjectMeta,
    ) -> Verdict<'a> {
        let annotations = metadata.annotations.as_ref();
        let is_ours = annotations.and_then(|all| all.get(CONTROLLER_ANNOTATION)) == Some(&self.controller);
        let mut owners = metadata.owner_references.iter().flatten();
        let owner =
            owners.find(|owner| [GatewaySpec::KIND, XBackendSpec::KIND].contains(&owner.kind.as_str()));
        let Some(owner) = owner.filter(|_| is_ours && metadata.deletion_timestamp.is_none()) else {
            return Verdict::Keep;
        };
        if owner.kind == XBackendSpec::KIND {
            return judge_pod_selector(desired, key, metadata, owner);
        }
        let gateway = ObjectKey::new(key.namespace.as_str(), owner.name.as_str());
        let object = desired.cluster.objects.gateways.get(&gateway);
        let Some(object) = object.filter(|object| workload::is_of(metadata, object)) else {
            return Verdict::OwnerMissing(owner);
        };
        let is_needed = match desired.translation.plans.get(&gateway) {
            Some(plan) => plan.workload.as_ref().is_none_or(|workload| workload.has(kind, &key.name)),
            None => !self.is_anothers(desired, &object.spec.gateway_class_name),
        };
        if is_needed { Verdict::Keep } else { Verdict::Prune }
    }

    /// Returns whether a GatewayClass exists and names another controller.
    fn is_anothers(&self, desired: &DesiredState, class: &str) -> bool {
        let class = desired.cluster.objects.gateway_classes.get(&ObjectKey::new("", class));
        class.is_some_and(|class| class.spec.controller_name != self.controller)
    }

    /// Asks the API server whether an owner is gone; `None` if it does not answer.
    async fn is_gone(&self, desired: &DesiredState, [kind, namespace, name, uid]: [&str; 4]) -> Option<bool> {
        let Some(resource) = desired.cluster.resources.get(kind) else { return Some(false) };
        match self.api(resource, namespace).get_metadata(name).await {
            Ok(present) => Some(present.metadata.uid.as_deref() != Some(uid)),
            // A 404 without the name of the object is about the kind.
            Err(kube::Error::Api(status))
                if status.code == 404
                    && status.details.as_ref().is_some_and(|details| details.name == name) =>
            {
                Some(true)
            }
            Err(error) => {
                tracing::warn!(kind, owner = %format_args!("{namespace}/{name}"), %error, "cannot check whether an owner is gone, will retry");
                None
            }
        }
    }

    /// Deletes an object; returns whether it is gone or has been replaced.
    async fn delete(&self, Candidate { resource, name: (kind, key), metadata }: &Candidate<'_>) -> bool {
        let params = delete_params(metadata.uid.clone());
        match self.api(resource, &key.namespace).delete(&key.name, &params).await {
            Ok(_) => tracing::info!(kind, object = %key, "pruned: nothing needs it"),
            Err(kube::Error::Api(status)) if matches!(status.code, 404 | 409) => {}
            Err(error) => {
                tracing::warn!(kind, object = %key, %error, "cannot prune, will retry");
                return false;
            }
        }
        true
    }
}

/// Judges the Service that finds the pods of an XBackend.
fn judge_pod_selector<'a>(
    desired: &DesiredState,
    key: &ObjectKey,
    metadata: &ObjectMeta,
    owner: &'a OwnerReference,
) -> Verdict<'a> {
    let x_backend = ObjectKey::new(key.namespace.as_str(), owner.name.as_str());
    let object = desired.cluster.objects.x_backends.get(&x_backend);
    if !object.is_some_and(|object| workload::is_of(metadata, object)) {
        return Verdict::OwnerMissing(owner);
    }
    let wanted = desired.translation.pod_selectors.get(&x_backend);
    let is_needed = wanted.is_some_and(|service| service.metadata.name.as_ref() == Some(&key.name));
    // While the cluster does not serve Gateways, nobody knows what they forward to.
    let is_known = desired.cluster.resources.contains_key(GatewaySpec::KIND);
    if is_needed || !is_known { Verdict::Keep } else { Verdict::Prune }
}
