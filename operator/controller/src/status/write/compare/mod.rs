//! Finds the statuses that differ from the desired ones.

mod ingresses;
mod shadows;
mod waiting;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_config::{ObjectKey, RouteName};
use postern_translate::api::{GatewayClassSpec, GatewaySpec, Kind, ListenerSetSpec, Object};
use postern_translate::kinds::{AnyDescendant, AnyRoute};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::time::Instant;

use self::waiting::with_waiting;
use super::StatusWriter;
use super::orphan::orphaned;
use super::update::{StatusChange, StatusUpdate, parse};
use crate::object::{ObjectRef, regarding};
use crate::status::merge::Merge;
use crate::translate::DesiredState;

/// The shortest time between two writes of an object that change nothing but the numbers of what is attached.
const COUNT_INTERVAL: Duration = Duration::from_millis(300);
/// Time for data planes to follow an edit before the status says that they have not.
const DATA_PLANE_GRACE: Duration = Duration::from_secs(1);

/// An object whose status may be ours to write.
struct Target<'a, S> {
    kind: &'static str,
    key: &'a ObjectKey,
    metadata: &'a ObjectMeta,
    /// As the watch returned it last.
    status: Option<&'a S>,
}

impl<'a, S> Target<'a, S> {
    fn new<K: Kind<Status = S>>(key: &'a ObjectKey, object: &'a Object<K>) -> Self {
        Self { kind: K::KIND, key, metadata: &object.metadata, status: object.status.as_ref() }
    }
}

impl StatusWriter {
    /// Queues the writes of all statuses that differ. Most objects and their desired statuses are those of the last state.
    pub(super) fn compare(&mut self, desired: Arc<DesiredState>) {
        // What becomes due while this lasts may have been passed already, and has its turn the next time.
        let began = Instant::now();
        // One line for all objects while the API server is down.
        if let Some((count, first)) = self.failed.take() {
            tracing::warn!(count, first, "could not write statuses, will retry");
        }
        self.again.extend(self.pace.next_turns(began).into_iter().map(|name| (name, began)));
        let last = self.last.take().unwrap_or_default();
        self.again.extend(waiting::changed(&last, &desired).into_iter().map(|name| (name, began)));
        self.classes(&last, &desired);
        self.gateways(&last, &desired);
        self.listener_sets(&last, &desired);
        self.descendants(&last, &desired);
        self.routes(&last, &desired);
        self.ingresses(&last, &desired);
        // What is left of these are objects that are gone.
        self.again.retain(|_, due| *due > began);
        self.wake_at = self.again.values().copied().min();
        let comes_again = |name: &ObjectRef| self.again.contains_key(name) || self.pace.is_waiting(name);
        self.failures.retain(|name, _| comes_again(name));
        self.premature_since.retain(|name, _| comes_again(name));
        self.unpublished.retain(|name, _| comes_again(name));
        self.end_turns();
        self.counted_at.retain(|_, at| at.elapsed() < COUNT_INTERVAL);
        // The watch may have returned a write before its response came, and never returns one to an object that was deleted at once.
        self.in_flight.retain(|(kind, key), written| {
            let watched = desired.cluster.objects.get(kind, key);
            watched.is_some_and(|object| written.is_newer_than(object.metadata()))
        });
        self.last = Some(desired);
    }

    fn classes(&mut self, last: &DesiredState, desired: &DesiredState) {
        let (objects, statuses) = (&desired.cluster.objects, &desired.translation.statuses);
        let due = self.due_of(GatewayClassSpec::KIND);
        for (key, class) in &objects.gateway_classes {
            let status = statuses.gateway_classes.get(&key.name);
            let is_settled =
                last.cluster.objects.gateway_classes.get(key).is_some_and(|it| Arc::ptr_eq(it, class))
                    && last.translation.statuses.gateway_classes.get(&key.name) == status;
            if !is_settled || due.contains(key) {
                self.add(desired, Target::new(key, class), status.cloned().map(Arc::new));
            }
        }
    }

    fn gateways(&mut self, last: &DesiredState, desired: &DesiredState) {
        let (objects, statuses) = (&desired.cluster.objects.gateways, &desired.translation.statuses.gateways);
        let mut keys = self.due_of(GatewaySpec::KIND);
        keys.extend(last.cluster.objects.gateways.changed_keys(objects).cloned());
        keys.extend(last.translation.statuses.gateways.changed_keys(statuses).cloned());
        for (key, gateway) in keys.iter().filter_map(|key| objects.get_key_value(key)) {
            let target = Target::new(key, gateway);
            let wanted = statuses.get(key).map(|status| with_waiting(desired, &target, Arc::clone(status)));
            self.add(desired, target, wanted);
        }
    }

    fn listener_sets(&mut self, last: &DesiredState, desired: &DesiredState) {
        let (objects, statuses) = (&desired.cluster.objects, &desired.translation.statuses.listener_sets);
        let mut keys = self.due_of(ListenerSetSpec::KIND);
        keys.extend(last.cluster.objects.listener_sets.changed_keys(&objects.listener_sets).cloned());
        keys.extend(last.translation.statuses.listener_sets.changed_keys(statuses).cloned());
        // Without a status of ours, it depends on whether its Gateway exists if the last one has to be taken back.
        if last
            .cluster
            .objects
            .gateways
            .changes(&objects.gateways)
            .any(|it| it.old.is_none() || it.new.is_none())
        {
            keys.extend(objects.listener_sets.keys().filter(|key| !statuses.contains_key(*key)).cloned());
        }
        for (key, set) in keys.iter().filter_map(|key| objects.listener_sets.get_key_value(key)) {
            let retracted = || orphaned(set, objects).map(Arc::new);
            let target = Target::new(key, set);
            let wanted = statuses.get(key).map(|status| with_waiting(desired, &target, Arc::clone(status)));
            self.add(desired, target, wanted.or_else(retracted));
        }
    }

    fn routes(&mut self, last: &DesiredState, desired: &DesiredState) {
        let (objects, statuses) = (&desired.cluster.objects, &desired.translation.statuses);
        let mut names = BTreeSet::from_iter(last.cluster.objects.changed_routes(objects));
        names.extend(last.translation.statuses.routes.changed_keys(&statuses.routes).cloned());
        names.extend(
            self.due()
                .filter_map(|(kind, key)| Some(RouteName { kind: kind.parse().ok()?, key: key.clone() })),
        );
        names.extend(self.changed_shadows(desired));
        for name in names {
            let Some(AnyRoute { kind, key, metadata, status, .. }) = objects.route(&name) else {
                self.queue.remove(&(name.kind.as_str(), name.key));
                continue;
            };
            // A route that is detached from our Gateways loses our entries.
            let wanted = statuses.routes.get(&name).cloned().unwrap_or_default();
            let wanted = self.with_shadows(&name, wanted, status);
            let target = Target { kind: kind.as_str(), key, metadata, status };
            let wanted = with_waiting(desired, &target, wanted);
            self.add(desired, target, Some(wanted));
        }
    }

    fn descendants(&mut self, last: &DesiredState, desired: &DesiredState) {
        let (objects, statuses) = (&desired.cluster.objects, &desired.translation.statuses);
        let mut names = BTreeSet::from_iter(last.cluster.objects.changed_descendants(objects));
        names.extend(last.translation.statuses.descendants.changed_keys(&statuses.descendants).cloned());
        names.extend(self.due().cloned());
        for name in names {
            let Some(AnyDescendant { kind, key, metadata, status, .. }) = objects.descendant(name.0, &name.1)
            else {
                continue;
            };
            // The waiting version of an edited policy is served under a name that the cluster does not have.
            if metadata.uid.is_none() && metadata.resource_version.is_none() {
                continue;
            }
            // One without an effect on our Gateways loses our entries.
            let wanted = statuses.descendants.get(&name).cloned().unwrap_or_default();
            self.add(desired, Target { kind, key, metadata, status }, Some(wanted));
        }
    }

    /// Returns the objects that it is time to compare again.
    fn due(&self) -> impl Iterator<Item = &ObjectRef> {
        let now = Instant::now();
        self.again.iter().filter(move |(_, due)| **due <= now).map(|(name, _)| name)
    }

    /// Returns those of one kind.
    fn due_of(&self, kind: &str) -> BTreeSet<ObjectKey> {
        self.due().filter(|(other, _)| *other == kind).map(|(_, key)| key.clone()).collect()
    }

    /// Queues the write of one object if its status differs. Without a desired status, the object is left alone.
    fn add<S: Merge + Serialize + DeserializeOwned + Send + Sync + 'static>(
        &mut self,
        desired: &DesiredState,
        target: Target<'_, S>,
        wanted: Option<Arc<S>>,
    ) {
        let name = (target.kind, target.key.clone());
        // What waits was meant for an older state. Keep its turn, or a status that changes often would never have one.
        match self.update(desired, target, wanted) {
            Some(update) => self.queue.push(name, Box::new(update)),
            None => self.queue.remove(&name),
        }
    }

    /// Returns until when a change has to wait, if at all.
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

    /// Returns what to write to an object now, if anything.
    fn update<S: Merge + Serialize + DeserializeOwned + Send + Sync + 'static>(
        &mut self,
        desired: &DesiredState,
        target: Target<'_, S>,
        wanted: Option<Arc<S>>,
    ) -> Option<StatusUpdate> {
        let Target { kind, key, metadata, status } = target;
        let name = (kind, key.clone());
        self.again.remove(&name);
        let (resource, wanted) = (desired.cluster.resources.get(kind)?, wanted?);
        if self.pace.is_waiting(&name) {
            return None;
        }
        let written = self.in_flight.get(&name);
        let written = written.filter(|written| written.is_newer_than(metadata)).cloned();
        if written.is_none() {
            // The watch has returned our last write, or something newer.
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
        if is_large && !self.pace.admit(&name, self.queue.is_waiting(&name)) {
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
            regarding: regarding(resource, kind, metadata),
            failures: self.failures.remove(&name).unwrap_or_default(),
        })
    }
}
