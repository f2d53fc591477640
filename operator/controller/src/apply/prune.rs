//! Prunes objects of Gateways that are gone or have another class, and Services of backends that no route needs. Kubernetes
//! would collect those of missing owners by their references as well, but may take half a minute for it while the Gateway API is
//! new to the cluster.
//!
//! Every deletion needs positive evidence. An object that the watch does not show may be missing for a moment, unreadable, or
//! deleted by mistake, and deleting a workload loses the Gateway's address.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{ObjectMeta, OwnerReference};
use postern_config::ObjectKey;
use postern_translate::kinds::{Kind, ObjectRef, key};
use postern_translate::workload::orphans::{INSTANCE_LABEL, is_name_for, label_of};
use postern_translate::workload::{self, Workload};
use tokio::time::timeout;

use super::adopt::is_being_deleted;
use super::{Applier, TIMEOUT, budgets, delete_params, owner_name};
use crate::object::{ManagedRef, gateway_api_owner, is_made_by};
use crate::sync::lock;
use crate::translate::DesiredState;
use crate::translate::daemon_sets::{POD_KINDS, has_ready_pod};
use crate::translate::names::gateway_of_orphan;
use crate::watch::ClusterState;

/// An object that may have to be deleted.
#[derive(PartialEq)]
pub struct Orphan {
    name: ManagedRef,
    cause: Cause,
}

#[derive(PartialEq)]
enum Cause {
    /// The owner of the object no longer needs it.
    Unneeded,
    /// The object has no owner reference. It was made for the given Gateway, which does not need it.
    Leftover(OwnerReference),
    /// The watch does not show the Gateway or backend that owns the object. That is no proof: the kind may be missing for a
    /// moment, or the watch may lag.
    OwnerMissing(OwnerReference),
}

impl Applier {
    /// Returns the generated objects that may have to be deleted, each with the Gateway or backend that it was made for.
    pub(super) fn orphans(
        &self,
        desired: &DesiredState,
        withdrawn_budgets: &BTreeSet<ObjectKey>,
    ) -> Vec<(ObjectRef, Orphan)> {
        let all = desired.cluster.managed.iter().filter_map(|(name @ (kind, key), object)| {
            let metadata = &object.metadata;
            let is_withdrawn = *kind == budgets::KIND && withdrawn_budgets.contains(key);
            let (owner, cause) = match self.owner_of_leftover(desired, kind, metadata, is_withdrawn) {
                Some(owner) => (owner, Cause::Leftover(owner.clone())),
                None => {
                    let owner = gateway_api_owner(metadata)?;
                    (owner, self.judge(desired, name, metadata, owner, is_withdrawn)?)
                }
            };
            Some((owner_name(&key.namespace, owner), Orphan { name: name.clone(), cause }))
        });
        all.collect()
    }

    /// Deletes the generated objects that one Gateway or backend has left behind. Returns whether nothing is left to do.
    pub(super) async fn prune(&self, cluster: &ClusterState, orphans: &[Orphan]) -> bool {
        // Whether an owner is gone is cached by uid: anybody may write owner references, so two owners may have the same name.
        let (mut is_done, mut proofs) = (true, BTreeMap::new());
        for orphan in orphans {
            if let Cause::OwnerMissing(owner) = &orphan.cause {
                if !proofs.contains_key(&owner.uid) {
                    let is_gone =
                        timeout(TIMEOUT, self.is_gone(cluster, &orphan.name.1.namespace, owner)).await;
                    proofs.insert(&owner.uid, is_gone.unwrap_or(None));
                }
                if proofs[&owner.uid] != Some(true) {
                    is_done &= proofs[&owner.uid].is_some();
                    continue;
                }
            }
            if timeout(TIMEOUT, self.delete(cluster, orphan)).await.unwrap_or(false) {
                // Forget the last apply, so that recreating the object later does not look like a fight with another writer.
                lock(&self.state).records.remove(&orphan.name);
            } else {
                is_done = false;
            }
        }
        is_done
    }

    /// Returns why an object with an owner may have to be deleted.
    fn judge(
        &self,
        desired: &DesiredState,
        (kind, key): &ManagedRef,
        metadata: &ObjectMeta,
        owner: &OwnerReference,
        is_withdrawn: bool,
    ) -> Option<Cause> {
        if !is_made_by(&self.controller, metadata) || metadata.deletion_timestamp.is_some() {
            return None;
        }
        if is_withdrawn {
            return Some(Cause::Unneeded);
        }
        if owner.kind != Kind::Gateway {
            return judge_pod_selector(desired, key, metadata, owner);
        }
        let gateway = ObjectKey::new(key.namespace.as_str(), owner.name.as_str());
        let object = desired.cluster.objects.gateways.get(&gateway);
        let Some(object) = object.filter(|object| workload::is_of(metadata, object)) else {
            return Some(Cause::OwnerMissing(owner.clone()));
        };
        let is_needed = match desired.translation.plans.get(&gateway) {
            Some(plan) => plan.workload.as_ref().is_none_or(|workload| {
                workload.has(kind, &key.name) || awaits_successor(desired, workload, kind, key)
            }),
            None => !self.is_anothers(desired, &object.spec.gateway_class_name),
        };
        (!is_needed).then_some(Cause::Unneeded)
    }

    /// Returns the Gateway for which an ownerless object was generated, if the Gateway's workload no longer needs the object.
    /// Such objects are pruned, because an autoscaler or NetworkPolicy that was restored from a backup would still act on the
    /// pods.
    fn owner_of_leftover<'a>(
        &self,
        desired: &'a DesiredState,
        kind: &str,
        metadata: &ObjectMeta,
        is_withdrawn: bool,
    ) -> Option<&'a OwnerReference> {
        let gateway = gateway_of_orphan(&desired.cluster, metadata)?;
        let plan = desired.translation.plans.get(gateway)?;
        let workload = plan.workload.as_ref()?;
        let account = &workload.service_account.metadata;
        let owner = gateway_api_owner(account).filter(|owner| self.may_adopt(metadata, owner))?;
        let (key, instance) = (key(metadata), label_of(metadata, INSTANCE_LABEL)?);
        let is_leftover = if Some(instance) == account.name.as_deref() {
            !workload.has(kind, &key.name) || is_withdrawn && workload.disruption_budget.is_none()
        } else {
            // A Service may hold the published address, which would be lost for good.
            kind != "Service"
                && is_name_for(&owner.name, instance)
                && !workload.has(kind, &key.name)
                && runs_under_usual_name(desired, gateway)
        };
        (is_leftover && !is_being_deleted(&desired.cluster, &key.namespace, owner)).then_some(owner)
    }

    /// Returns whether a GatewayClass exists and names another controller.
    fn is_anothers(&self, desired: &DesiredState, class: &str) -> bool {
        let class = desired.cluster.objects.gateway_classes.get(&ObjectKey::new("", class));
        class.is_some_and(|class| class.spec.controller_name != self.controller)
    }

    /// Asks the API server whether an owner is gone; `None` if it does not answer.
    async fn is_gone(&self, cluster: &ClusterState, namespace: &str, owner: &OwnerReference) -> Option<bool> {
        let [kind, name, uid] = [&owner.kind, &owner.name, &owner.uid].map(String::as_str);
        let Some(resource) = cluster.resources.get(kind) else { return Some(false) };
        match self.api(resource, namespace).get_metadata(name).await {
            Ok(present) => Some(present.metadata.uid.as_deref() != Some(uid)),
            // A 404 without the name of the object means that the kind is not served.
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
    async fn delete(
        &self,
        cluster: &ClusterState,
        Orphan { name: name @ (kind, key), cause }: &Orphan,
    ) -> bool {
        let found = cluster.resources.get(kind).zip(cluster.managed.get(name));
        let Some((resource, object)) = found else { return true };
        // Adopt an ownerless object first: the admission policy that restricts the operator lets it delete only objects with an
        // owner.
        if let Cause::Leftover(owner) = cause
            && !matches!(self.adopt(cluster, name, owner).await, Ok(true))
        {
            tracing::warn!(kind, object = %key, "cannot adopt an object in order to prune it, will retry");
            return false;
        }
        let params = delete_params(object.metadata.uid.clone());
        match self.api(resource, &key.namespace).delete(&key.name, &params).await {
            Ok(_) => tracing::info!(kind, object = %key, "deleted an object that is no longer needed"),
            Err(kube::Error::Api(status)) if matches!(status.code, 404 | 409) => {}
            Err(error) => {
                tracing::warn!(kind, object = %key, %error, "cannot prune, will retry");
                return false;
            }
        }
        true
    }
}

/// Returns whether a Gateway has a Service and a ready pod named `<gateway>-<class>`, with its current class. Restored objects
/// that are named after an earlier class are then duplicates. They can be adopted in order to delete them, without the workload
/// taking on their name.
fn runs_under_usual_name(desired: &DesiredState, key: &ObjectKey) -> bool {
    let Some(gateway) = desired.cluster.objects.gateways.get(key) else { return false };
    let name =
        ObjectKey::new(key.namespace.as_str(), workload::name(&key.name, &gateway.spec.gateway_class_name));
    let own = |kind: &'static str| {
        let object = desired.cluster.managed.get(&(kind, name.clone()));
        object.filter(|object| {
            workload::is_of(&object.metadata, gateway) && object.metadata.deletion_timestamp.is_none()
        })
    };
    own("Service").is_some() && POD_KINDS.into_iter().filter_map(own).any(|pods| has_ready_pod(pods))
}

/// Returns whether an object is a Deployment that a DaemonSet replaces, or the reverse, while the new one has no ready pod.
fn awaits_successor(desired: &DesiredState, workload: &Workload, kind: &str, key: &ObjectKey) -> bool {
    let (new_kind, new) = workload.pods();
    let successor = || desired.cluster.managed.get(&(new_kind, key.clone()));
    POD_KINDS.contains(&kind)
        && new.name.as_ref() == Some(&key.name)
        && !successor().is_some_and(|it| has_ready_pod(it))
}

/// Returns why the Service that selects the pods of a backend may have to be deleted, if at all.
fn judge_pod_selector(
    desired: &DesiredState,
    key: &ObjectKey,
    metadata: &ObjectMeta,
    owner: &OwnerReference,
) -> Option<Cause> {
    let backend = owner_name(&key.namespace, owner);
    let object = desired.cluster.objects.descendant(backend.0, &backend.1);
    if !object.is_some_and(|object| workload::is_of_any_kind(metadata, object.kind, object.metadata)) {
        return Some(Cause::OwnerMissing(owner.clone()));
    }
    let wanted = desired.translation.pod_selectors.get(&backend);
    let is_needed = wanted.is_some_and(|service| service.metadata.name.as_ref() == Some(&key.name));
    // While the cluster does not serve Gateways, nobody knows which backends their routes need.
    let is_known = desired.cluster.resources.contains_key(Kind::Gateway.as_str());
    (!is_needed && is_known).then_some(Cause::Unneeded)
}
