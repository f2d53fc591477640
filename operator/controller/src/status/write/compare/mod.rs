//! Compares the status of one object with the desired one, and decides whether to write it now.

mod shadows;
mod waiting;

use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::api::networking::v1::IngressStatus;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_config::{ObjectKey, RouteName};
use postern_translate::api::{Object, ObjectSpec, PolicyStatus, RouteStatus};
use postern_translate::kinds::{AnyDescendant, AnyRoute, Kind, ObjectRef};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::time::Instant;

use self::waiting::with_waiting;
use super::StatusWriter;
use super::orphan::{is_written_by_us, orphaned};
use super::update::{StatusChange, StatusUpdate, parse};
use crate::object::regarding;
use crate::status::merge::Merge;
use crate::translate::DesiredState;

/// The shortest time between two writes of an object that change only its counts of attached routes or ListenerSets.
pub(super) const COUNT_INTERVAL: Duration = Duration::from_millis(300);
/// Time for data planes to follow an edit before the status says that they have not.
const DATA_PLANE_GRACE: Duration = Duration::from_secs(1);

/// An object whose status may be ours to write.
struct Target<'a, S> {
    kind: Kind,
    key: &'a ObjectKey,
    metadata: &'a ObjectMeta,
    /// The status as the watch returned it last.
    status: Option<&'a S>,
}

impl<'a, S> Target<'a, S> {
    fn new<K: ObjectSpec<Status = S>>(key: &'a ObjectKey, object: &'a Object<K>) -> Self {
        Self { kind: K::KIND, key, metadata: &object.metadata, status: object.status.as_ref() }
    }
}

impl StatusWriter {
    /// Returns what to write to an object now, if anything. An object that is gone, or has no desired status, is left alone.
    pub(super) fn compare(
        &mut self,
        desired: &DesiredState,
        (kind, key): &ObjectRef,
    ) -> Option<StatusUpdate> {
        match *kind {
            Kind::GatewayClass => self.class(desired, key),
            Kind::Gateway => self.gateway(desired, key),
            Kind::ListenerSet => self.listener_set(desired, key),
            Kind::Ingress => self.ingress(desired, key),
            _ => match kind.as_route() {
                Some(kind) => self.route(desired, &RouteName { kind, key: key.clone() }),
                None => self.descendant(desired, *kind, key),
            },
        }
    }

    /// Logs one line for all writes that have failed since the last call, which are many while the API server is down.
    pub(super) fn log_failures(&mut self) {
        if let Some((count, first)) = self.failed.take() {
            tracing::warn!(count, first, "could not write statuses, will retry");
        }
    }

    fn class(&mut self, desired: &DesiredState, key: &ObjectKey) -> Option<StatusUpdate> {
        let target = Target::new(key, desired.cluster.objects.gateway_classes.get(key)?);
        let wanted = desired.translation.statuses.gateway_classes.get(&key.name)?;
        self.update(desired, target, Arc::new(wanted.clone()))
    }

    fn gateway(&mut self, desired: &DesiredState, key: &ObjectKey) -> Option<StatusUpdate> {
        let target = Target::new(key, desired.cluster.objects.gateways.get(key)?);
        let wanted =
            with_waiting(desired, &target, Arc::clone(desired.translation.statuses.gateways.get(key)?));
        self.update(desired, target, wanted)
    }

    fn listener_set(&mut self, desired: &DesiredState, key: &ObjectKey) -> Option<StatusUpdate> {
        let set = desired.cluster.objects.listener_sets.get(key)?;
        let target = Target::new(key, set);
        let wanted = match desired.translation.statuses.listener_sets.get(key) {
            Some(status) => with_waiting(desired, &target, Arc::clone(status)),
            None => Arc::new(orphaned(set, &desired.cluster.objects)?),
        };
        self.update(desired, target, wanted)
    }

    fn ingress(&mut self, desired: &DesiredState, key: &ObjectKey) -> Option<StatusUpdate> {
        let ingress = desired.cluster.objects.ingresses.get(key)?;
        let outcome = desired.translation.statuses.ingresses.get(key)?;
        let (metadata, status) = (&ingress.metadata, ingress.status.as_ref());
        // If we have no address for the Ingress, clear only a status that we wrote: another controller's addresses are
        // overwritten only with our own.
        let is_ours = outcome.status != IngressStatus::default() || is_written_by_us(metadata);
        if !is_ours || outcome.keeps_status {
            return None;
        }
        self.update(
            desired,
            Target { kind: Kind::Ingress, key, metadata, status },
            Arc::new(outcome.status.clone()),
        )
    }

    fn route(&mut self, desired: &DesiredState, name: &RouteName) -> Option<StatusUpdate> {
        let AnyRoute { kind, key, metadata, status, .. } = desired.cluster.objects.route(name)?;
        // A route that is detached from our Gateways loses our entries.
        let wanted = desired.translation.statuses.routes.get(name).cloned().unwrap_or_default();
        let wanted = self.with_shadows(name, wanted, status);
        let target = Target { kind: kind.into(), key, metadata, status };
        let wanted = with_waiting(desired, &target, wanted);
        self.update(desired, target, wanted)
    }

    fn descendant(&mut self, desired: &DesiredState, kind: Kind, key: &ObjectKey) -> Option<StatusUpdate> {
        let AnyDescendant { kind, key, metadata, status, .. } =
            desired.cluster.objects.descendant(kind, key)?;
        // Skip an internal copy of a policy, such as the one that enforces a held-back edit. The cluster has no object with its
        // name.
        if metadata.uid.is_none() && metadata.resource_version.is_none() {
            return None;
        }
        // A policy without an effect on our Gateways loses our entries.
        let wanted =
            desired.translation.statuses.descendants.get(&(kind, key.clone())).cloned().unwrap_or_default();
        if kind == Kind::InferencePool {
            let status = status.cloned().map(RouteStatus::from);
            let wanted = Arc::new(PolicyStatus::clone(&wanted).into());
            return self.update(desired, Target { kind, key, metadata, status: status.as_ref() }, wanted);
        }
        self.update(desired, Target { kind, key, metadata, status }, wanted)
    }

    /// Returns until when the write of a status change has to wait, if at all.
    fn deferral(&mut self, name: &ObjectRef, change: &StatusChange) -> Option<Instant> {
        let now = Instant::now();
        let due = if change.is_deferrable {
            *self.counted_at.get(name)? + COUNT_INTERVAL
        } else if change.is_premature {
            *self.premature_since.entry(name.clone()).or_insert(now) + DATA_PLANE_GRACE
        } else {
            return None;
        };
        (due > now).then_some(due)
    }

    /// Returns the update to the `wanted` status, unless the object has that status or has to wait.
    fn update<S: Merge + Serialize + DeserializeOwned + Send + Sync + 'static>(
        &mut self,
        desired: &DesiredState,
        target: Target<'_, S>,
        wanted: Arc<S>,
    ) -> Option<StatusUpdate> {
        let Target { kind, key, metadata, status } = target;
        let name = (kind, key.clone());
        let resource = desired.cluster.resources.get(kind.as_str())?;
        if self.pace.is_waiting(&name) {
            return None;
        }
        let written = self.in_flight.get(&name);
        let written = written.filter(|written| written.is_newer_than(metadata)).cloned();
        if written.is_none() {
            // The watch has caught up with our last write, so that write need not be remembered.
            self.in_flight.remove(&name);
        }
        let present = match &written {
            Some(written) => parse(written.status.clone()),
            None => status.cloned().unwrap_or_default(),
        };
        let change = StatusChange::between(&present, &*wanted, &self.controller, metadata.generation)?;
        if let Some(until) = self.deferral(&name, &change) {
            self.compare_again(name, until);
            return None;
        }
        let is_large = change.is_large();
        if is_large && !self.pace.admit(&name) {
            return None;
        }
        if change.is_deferrable {
            self.counted_at.insert(name.clone(), Instant::now());
        }
        let (controller, generation) = (self.controller.clone(), metadata.generation);
        Some(StatusUpdate {
            resource: resource.clone(),
            watched_version: metadata.resource_version.clone(),
            base_version: written.map_or_else(|| metadata.resource_version.clone(), |it| it.version),
            generation,
            reports_waiting: wanted.is_waiting() || present.is_waiting(),
            change,
            is_large,
            rebase: Box::new(move |present, generation| {
                let change = || StatusChange::between(&parse(present), &*wanted, &controller, generation);
                wanted.can_be_rebased().then(change).flatten()
            }),
            regarding: regarding(resource, metadata),
            failures: self.failures.remove(&name).unwrap_or_default(),
        })
    }
}
