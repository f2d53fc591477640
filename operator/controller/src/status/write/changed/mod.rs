//! Finds the objects whose status may differ from the desired one, and queues them.

mod ingresses;
mod shadows;

use std::collections::BTreeSet;
use std::sync::Arc;

use postern_config::ObjectKey;
use postern_translate::kinds::{Kind, ObjectRef};
use tokio::time::Instant;

use super::StatusWriter;
use super::compare::COUNT_INTERVAL;
use crate::translate::DesiredState;

impl StatusWriter {
    /// Queues the objects that have changed since the last desired state, and those that are due for another comparison.
    pub(super) fn queue_changed(&mut self, desired: Arc<DesiredState>) {
        self.log_failures();
        let (last, now) = (self.last.take().unwrap_or_default(), Instant::now());
        let mut names = Vec::from_iter(classes(&last, &desired).map(|key| (Kind::GatewayClass, key.clone())));
        names.extend(gateways(&last, &desired).map(|key| (Kind::Gateway, key.clone())));
        names.extend(listener_sets(&last, &desired).map(|key| (Kind::ListenerSet, key.clone())));
        names.extend(self.pace.next_turns(now));
        names.extend(self.again.iter().filter(|(_, due)| **due <= now).map(|(name, _)| name.clone()));
        names.extend(descendants(&last, &desired));
        names.extend(waiting(&last, &desired));
        names.extend(routes(&last, &desired));
        names
            .extend(self.changed_shadows(&desired).into_iter().map(|name| (Kind::from(name.kind), name.key)));
        names.extend(ingresses::changed(&last, &desired));
        // Queue Gateways and ListenerSets before the routes that changed with them. Routes that are already queued keep their
        // place.
        names.sort_by_key(|(kind, _)| !matches!(*kind, Kind::Gateway | Kind::ListenerSet));
        for name in &names {
            self.again.remove(name);
            self.queue.push(name.clone(), ());
        }
        for name in BTreeSet::from_iter(names.iter().filter(|(kind, _)| *kind == Kind::Ingress)) {
            self.publish_warnings(&last, &desired, name);
        }
        self.wake_at = self.again.values().copied().min();
        self.counted_at.retain(|_, at| at.elapsed() < COUNT_INTERVAL);
        // Forget the writes that the watch has caught up with, which can happen before their responses arrive. Also forget those
        // to deleted objects, which the watch may never show.
        self.in_flight.retain(|(kind, key), written| {
            let watched = desired.cluster.objects.get(*kind, key);
            watched.is_some_and(|object| written.is_newer_than(object.metadata()))
        });
        self.last = Some(desired);
    }
}

fn classes<'a>(last: &'a DesiredState, desired: &'a DesiredState) -> impl Iterator<Item = &'a ObjectKey> {
    let (before, now) =
        (&last.translation.statuses.gateway_classes, &desired.translation.statuses.gateway_classes);
    let changed = desired.cluster.objects.gateway_classes.iter().filter(|(key, class)| {
        let is_same = last.cluster.objects.gateway_classes.get(*key).is_some_and(|it| Arc::ptr_eq(it, class));
        !is_same || before.get(&key.name) != now.get(&key.name)
    });
    changed.map(|(key, _)| key)
}

fn gateways<'a>(last: &'a DesiredState, desired: &'a DesiredState) -> impl Iterator<Item = &'a ObjectKey> {
    let objects = last.cluster.objects.gateways.changed_keys(&desired.cluster.objects.gateways);
    objects.chain(last.translation.statuses.gateways.changed_keys(&desired.translation.statuses.gateways))
}

fn listener_sets<'a>(
    last: &'a DesiredState,
    desired: &'a DesiredState,
) -> impl Iterator<Item = &'a ObjectKey> {
    let (objects, statuses) = (&desired.cluster.objects, &desired.translation.statuses.listener_sets);
    let mut keys = Vec::from_iter(last.cluster.objects.listener_sets.changed_keys(&objects.listener_sets));
    keys.extend(last.translation.statuses.listener_sets.changed_keys(statuses));
    // When a Gateway is created or deleted, check the ListenerSets without a desired status too: our conditions on them have to
    // be reset if their Gateway is gone.
    if last.cluster.objects.gateways.changes(&objects.gateways).any(|it| it.old.is_none() || it.new.is_none())
    {
        keys.extend(objects.listener_sets.keys().filter(|key| !statuses.contains_key(*key)));
    }
    keys.into_iter()
}

fn descendants<'a>(last: &'a DesiredState, desired: &'a DesiredState) -> impl Iterator<Item = ObjectRef> {
    let statuses =
        last.translation.statuses.descendants.changed_keys(&desired.translation.statuses.descendants);
    last.cluster.objects.changed_descendants(&desired.cluster.objects).chain(statuses.cloned())
}

fn routes<'a>(last: &'a DesiredState, desired: &'a DesiredState) -> impl Iterator<Item = ObjectRef> {
    let statuses = last.translation.statuses.routes.changed_keys(&desired.translation.statuses.routes);
    let names =
        last.cluster.objects.changed_routes(&desired.cluster.objects).into_iter().chain(statuses.cloned());
    names.map(|name| (Kind::from(name.kind), name.key))
}

/// Returns the objects whose condition `postern.dev/Waiting` may differ between two states.
fn waiting(last: &DesiredState, desired: &DesiredState) -> Vec<ObjectRef> {
    match (&last.cluster.waiting, &desired.cluster.waiting) {
        (Some(before), Some(now)) if Arc::ptr_eq(before, now) => Vec::new(),
        (Some(before), Some(now)) if before.kinds == now.kinds => {
            before.affected.symmetric_difference(&now.affected).cloned().collect()
        }
        (before, now) => before.iter().chain(now).flat_map(|waiting| &waiting.affected).cloned().collect(),
    }
}
