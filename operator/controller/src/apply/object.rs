//! One object of a workload, or the Service of a backend: its desired state, and the server-side apply that writes it.

use std::hash::{DefaultHasher, Hash, Hasher};

use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{ObjectMeta, OwnerReference};
use kube::api::{Patch, PatchParams};
use postern_config::ObjectKey;
use postern_translate::workload::orphans::{label_of, orphaned_by};
use postern_translate::workload::{CA_KEY, CLASS_LABEL, GATEWAY_LABEL, Workload};
use serde_json::{Value, json};

use super::adopt::is_being_deleted;
use super::drift::{Drift, drift};
use super::record::ApplyRecord;
use super::{Applier, delete_params, probe, replicas, rollout};
use crate::object::{MANAGER, ManagedRef, annotation, gateway_api_owner};
use crate::translate::daemon_sets::POD_KINDS;
use crate::watch::ClusterState;

/// The annotation with the hash of what was applied. It reveals fields that we have stopped setting.
const APPLIED_HASH: &str = "postern.dev/applied";
/// The API server's error message for a change to `loadBalancerClass` or to the first of `ipFamilies`.
const IMMUTABLE: &str = "may not change once set";

/// An object as it should be.
pub struct DesiredObject {
    /// The kind of the object, as written in `kind:`.
    pub kind: &'static str,
    /// The namespace and name of the object.
    pub key: ObjectKey,
    /// Whether the apply is a dry run, which the API server only validates.
    pub is_dry_run: bool,
    /// The hash of all fields of the object.
    hash: String,
    /// The Gateway or backend that owns the object.
    owner: OwnerReference,
    value: Value,
}

impl DesiredObject {
    /// Returns whether the `present` object has this object's owner, and not an earlier Gateway or backend of the same name.
    fn has_owner_of(&self, present: &ObjectMeta) -> bool {
        present.owner_references.iter().flatten().any(|owner| owner.uid == self.owner.uid)
    }

    /// Returns whether the cluster has a generated object of this name without an owner.
    pub fn is_orphan(&self, cluster: &ClusterState) -> bool {
        let present = cluster.managed.get(&(self.kind, self.key.clone()));
        present.is_some_and(|present| orphaned_by(&present.metadata).is_some())
    }

    /// Returns whether an object is the Service of a Gateway that is moving to another class.
    fn moves_service(&self, present: &ObjectMeta) -> bool {
        let class = self.value["metadata"]["labels"][CLASS_LABEL].as_str();
        self.kind == "Service" && label_of(present, CLASS_LABEL).is_some_and(|before| Some(before) != class)
    }

    /// Returns whether the watch shows an object of this name that has the desired owner.
    pub(super) fn exists(&self, cluster: &ClusterState) -> bool {
        cluster.managed.get(&(self.kind, self.key.clone())).is_some_and(|it| self.has_owner_of(&it.metadata))
    }

    /// Returns whether the last apply of an object had exactly the desired fields, whatever others have changed since.
    pub(super) fn was_applied_to(&self, present: &ObjectMeta) -> bool {
        annotation(present, APPLIED_HASH) == Some(&self.hash)
    }

    /// Leaves out our liveness probe where the object in the cluster has one of another type, since the two would collide.
    pub(super) fn keep_foreign_probe(&mut self, cluster: &ClusterState) {
        if let Some(present) = cluster.managed.get(&(self.kind, self.key.clone())) {
            probe::yield_to_present(&mut self.value, &present.pod_spec());
        }
    }

    /// Returns whether an apply would be useless: nothing has drifted, or the API server rewrote those fields last time too.
    fn tolerates(&self, drifted: &[Drift], last: Option<&ApplyRecord>) -> bool {
        drifted.is_empty() || last.is_some_and(|record| record.explains(&self.hash, drifted))
    }
}

/// The result of applying one object.
pub enum Outcome {
    /// Nothing to do: the object is as desired, the cluster does not serve the kind now, or its owner is being deleted.
    InSync,
    /// Nothing to do yet: the watch has not shown the last write, another writer keeps undoing it, or a dry run has passed.
    Waiting,
    /// The object was applied.
    Applied(ApplyRecord),
}

/// Why an object is not as desired.
pub enum ApplyError {
    /// The object exists and does not belong to this Gateway or backend.
    Foreign,
    /// The object would run pods as a ServiceAccount that is not known to be ours.
    NoAccount,
    /// The API server rejects the object.
    Rejected(String),
    /// The write has failed for a reason that may pass, so a retry may succeed.
    Transient,
}

impl ApplyError {
    /// Classifies the error of a write to an object.
    pub fn of((kind, key): &ManagedRef, error: kube::Error) -> Self {
        match error {
            kube::Error::Api(status) if matches!(status.code, 400 | 403 | 422) => {
                Self::Rejected(status.message)
            }
            error => {
                tracing::debug!(kind, object = %key, %error, "the API server did not take a write");
                Self::Transient
            }
        }
    }
}

impl Applier {
    /// Adopts an object that has the desired name but not the desired owner, if allowed. The apply follows its next watch event.
    async fn take_over(
        &self,
        cluster: &ClusterState,
        desired: &DesiredObject,
        present: &ObjectMeta,
    ) -> Result<Outcome, ApplyError> {
        if !self.may_adopt(present, &desired.owner) {
            return Err(ApplyError::Foreign);
        }
        self.adopt(cluster, &(desired.kind, desired.key.clone()), &desired.owner).await?;
        Ok(Outcome::Waiting)
    }

    /// Applies one object if it has drifted.
    pub(super) async fn object(
        &self,
        cluster: &ClusterState,
        desired: &DesiredObject,
    ) -> Result<Outcome, ApplyError> {
        let name = (desired.kind, desired.key.clone());
        let Some(resource) = cluster.resources.get(desired.kind) else { return Ok(Outcome::InSync) };
        if cluster.forbidden_kinds.contains(desired.kind) {
            let why =
                "the operator lacks RBAC permission to list and watch this kind: grant it in a ClusterRole";
            return Err(ApplyError::Rejected(why.into()));
        }
        let present = cluster.managed.get(&name);
        let base = present.and_then(|present| present.metadata.resource_version.clone());
        let is_owned = present.is_some_and(|present| desired.has_owner_of(&present.metadata));
        if !is_owned && is_being_deleted(cluster, &desired.key.namespace, &desired.owner) {
            return Ok(Outcome::InSync);
        }
        if let Some(present) = present.filter(|_| !is_owned) {
            return self.take_over(cluster, desired, &present.metadata).await;
        }
        let drifted = present.map(|present| drift(present, &desired.value)).unwrap_or_default();
        let record = self.last_apply(&name);
        let record = record.as_ref();
        if present.is_some() && desired.tolerates(&drifted, record) {
            return Ok(Outcome::InSync);
        }
        if record.is_some_and(|record| record.must_wait(base.as_ref(), &desired.hash)) {
            return Ok(Outcome::Waiting);
        }
        let api = self.api(resource, &desired.key.namespace);
        let mut uid = present.and_then(|present| present.metadata.uid.clone());
        if present.is_none() {
            // Objects without our label are not watched.
            let unlabeled =
                api.get_metadata_opt(&desired.key.name).await.map_err(|error| transient(desired, &error))?;
            if let Some(object) = unlabeled.as_ref().filter(|it| !desired.has_owner_of(&it.metadata)) {
                return self.take_over(cluster, desired, &object.metadata).await;
            }
            uid = unlabeled.and_then(|object| object.metadata.uid);
        }
        if let Some(field) = present.and_then(|present| immutable_change(&present.data, &desired.value)) {
            if desired.is_dry_run {
                return Ok(Outcome::Waiting);
            }
            api.delete(&desired.key.name, &delete_params(uid.take()))
                .await
                .map_err(|error| transient(desired, &error))?;
            tracing::info!(object = %desired.key, "recreating {}: {field} is immutable", desired.kind);
        }
        let mut value = desired.value.clone();
        // The uid keeps the apply from adopting an object that has replaced ours in the meantime: the API server answers 409.
        if let Some(uid) = uid {
            value["metadata"]["uid"] = uid.into();
        }
        // If the last apply had the same fields, it has already handed `spec.replicas` over to another field manager.
        let is_repair = present.is_some() && record.is_some_and(|it| it.has_updated_to(&desired.hash));
        if desired.kind == "Deployment" && !is_repair {
            let prepared = replicas::prepare(&api, present.map(AsRef::as_ref), &mut value).await;
            prepared.map_err(|error| transient(desired, &error))?;
        }
        if let Some(present) = present.filter(|_| POD_KINDS.contains(&desired.kind)) {
            rollout::mark(present, &drifted, &mut value);
        }
        let params = PatchParams { dry_run: desired.is_dry_run, ..PatchParams::apply(MANAGER).force() };
        match api.patch(&desired.key.name, &params, &Patch::Apply(&value)).await {
            Ok(_) if desired.is_dry_run => Ok(Outcome::Waiting),
            Ok(stored) => {
                self.count(desired.kind, "written");
                let rewritten = drift(&stored.into(), &desired.value);
                let record = ApplyRecord::new(record, base, &desired.hash, &drifted, rewritten);
                tracing::info!(kind = desired.kind, object = %desired.key, fields = record.repaired(), "applied");
                Ok(Outcome::Applied(record))
            }
            // Only the API server knows whether an immutable field changes: a webhook may have set `loadBalancerClass`.
            Err(kube::Error::Api(status))
                if status.code == 422
                    && status.message.contains(IMMUTABLE)
                    && present.is_some_and(|present| desired.moves_service(&present.metadata)) =>
            {
                let params = delete_params(present.and_then(|present| present.metadata.uid.clone()));
                api.delete(&desired.key.name, &params).await.map_err(|error| transient(desired, &error))?;
                tracing::info!(object = %desired.key, why = status.message, "recreating Service for its new GatewayClass");
                Ok(Outcome::Waiting)
            }
            Err(error) => {
                self.count(desired.kind, "failed");
                Err(ApplyError::of(&name, error))
            }
        }
    }
}

fn transient(desired: &DesiredObject, error: &kube::Error) -> ApplyError {
    tracing::debug!(kind = desired.kind, object = %desired.key, %error, "the API server did not respond to the apply request");
    ApplyError::Transient
}

/// Returns the objects of a workload in the order in which they depend on each other.
pub fn objects(workload: &Workload, ca: Option<&str>) -> Vec<DesiredObject> {
    let mut objects = vec![desired_object("ServiceAccount", "v1", json!(workload.service_account))];
    objects.extend(ca.map(|bundle| ca_bundle(&workload.ca.metadata, bundle)));
    let services = workload.service.iter().chain(workload.other_services.values().flatten());
    objects.extend(services.map(|service| desired_object("Service", "v1", json!(service))));
    let policy = workload.network_policy.as_ref();
    objects.extend(policy.map(|it| desired_object("NetworkPolicy", "networking.k8s.io/v1", json!(it))));
    // Create no pods before the ConfigMap with the CA: a pod that starts without it waits a long time for the volume.
    if ca.is_some() {
        objects.push(match &workload.daemon_set {
            Some(daemon_set) => desired_object("DaemonSet", "apps/v1", json!(daemon_set)),
            None => desired_object("Deployment", "apps/v1", json!(workload.deployment)),
        });
    }
    let autoscaler = workload.autoscaler.as_ref();
    objects
        .extend(autoscaler.map(|it| desired_object("HorizontalPodAutoscaler", "autoscaling/v2", json!(it))));
    let budget = workload.disruption_budget.as_ref();
    objects.extend(budget.map(|it| desired_object("PodDisruptionBudget", "policy/v1", json!(it))));
    objects
}

/// Returns the ConfigMap with the channel's CAs. `metadata` is that of a workload, or that of the ConfigMap as it exists.
pub fn ca_bundle(metadata: &ObjectMeta, bundle: &str) -> DesiredObject {
    let owner_references = gateway_api_owner(metadata).map(|owner| vec![owner.clone()]);
    let ObjectMeta { name, namespace, labels, mut annotations, .. } = metadata.clone();
    annotations.get_or_insert_default().remove(APPLIED_HASH);
    let metadata =
        ObjectMeta { name, namespace, labels, annotations, owner_references, ..ObjectMeta::default() };
    let data = Some([(CA_KEY.to_owned(), bundle.to_owned())].into());
    desired_object("ConfigMap", "v1", json!(ConfigMap { metadata, data, ..ConfigMap::default() }))
}

/// Builds an object to apply from its JSON, and annotates it with the hash of its fields.
pub fn desired_object(kind: &'static str, api_version: &str, mut value: Value) -> DesiredObject {
    value["apiVersion"] = api_version.into();
    value["kind"] = kind.into();
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let key = ObjectKey::new(text(&value["metadata"]["namespace"]), text(&value["metadata"]["name"]));
    let mut hasher = DefaultHasher::new();
    value.to_string().hash(&mut hasher);
    let hash = format!("{:016x}", hasher.finish());
    value["metadata"]["annotations"][APPLIED_HASH] = hash.as_str().into();
    let owner = serde_json::from_value(value["metadata"]["ownerReferences"][0].clone()).unwrap_or_default();
    DesiredObject { kind, key, is_dry_run: false, hash, owner, value }
}

/// Returns whether a Service would get or lose its cluster IP, or get another one, which the API server allows for new Services
/// only. A restored Service has another address than the one that its Gateway asks for.
fn changes_cluster_ip(present: &Value, desired: &Value) -> bool {
    let is_headless = |object: &Value| object["spec"]["clusterIP"] == "None";
    let addresses = present["spec"]["clusterIP"].as_str().zip(desired["spec"]["clusterIP"].as_str());
    let is_another = addresses.is_some_and(|(present, desired)| present != desired);
    desired["kind"] == "Service" && (is_headless(present) != is_headless(desired) || is_another)
}

/// Returns the name of an immutable field that `desired` changes, so that the object has to be recreated. The selector of a
/// Deployment changes when its Gateway starts or stops using an existing Service instead of a generated one.
fn immutable_change(present: &Value, desired: &Value) -> Option<&'static str> {
    let is_shared = |object: &Value| object["spec"]["selector"]["matchLabels"][GATEWAY_LABEL].is_string();
    if desired["kind"] == "Deployment" && is_shared(present) != is_shared(desired) {
        return Some("selector");
    }
    changes_cluster_ip(present, desired).then_some("clusterIP")
}
