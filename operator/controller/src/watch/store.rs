//! Applies the events of all watches to the latest state, and passes each change to `order`, which decides when it takes effect.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::ObjectKey;
use postern_translate::kinds::{Invalid, Kind, ObjectRef, ObjectSet, Role};
use tokio::time::Instant;

use super::contents::is_content;
use super::reflector::{Event, Parsed, WatchEvent};
use super::{Store, WatchTarget};
use crate::object::ManagedRef;

impl Store {
    /// Applies an event; returns whether there is something to publish or to decide.
    pub(super) fn apply(&mut self, event: WatchEvent) -> bool {
        let WatchEvent { target, epoch, event } = event;
        // A watch that has ended may have left events in the queue.
        let Some(watch) = self.watches.get_mut(&target).filter(|watch| watch.epoch == epoch) else {
            return false;
        };
        match event {
            Event::Init => watch.listed.clear(),
            // Handle Secrets and ConfigMaps at once: most are dropped, and should not stay in memory until the list ends.
            Event::InitApply(object) if is_content(target) => {
                watch.listed.insert(object.key(), None);
                return self.receive(target, object.key(), Some(object), None);
            }
            Event::InitApply(object) => _ = watch.listed.insert(object.key(), Some(object)),
            Event::InitDone => {
                let listed = std::mem::take(&mut watch.listed);
                self.receive_list(target, listed);
                self.set_synced(target);
                return true;
            }
            Event::Apply(object) => {
                let version = object.version();
                return self.receive(target, object.key(), Some(object), Some(version));
            }
            Event::Relisted(object) => return self.receive(target, object.key(), Some(object), None),
            Event::Delete(key, version) => {
                // The list of another namespace may still be under way.
                watch.listed.remove(&key);
                return self.receive(target, key, None, version);
            }
            Event::Refused(namespaces) => {
                self.last_listed = Some(Instant::now());
                self.view.refused.insert(target, namespaces);
                return true;
            }
            Event::Unread(absence) => return self.leave_out(target, absence),
        }
        false
    }

    /// Takes a complete list from a watch. Objects that are not in it are deleted, except in the namespaces that refuse the kind.
    pub(super) fn receive_list(&mut self, target: WatchTarget, listed: BTreeMap<ObjectKey, Option<Parsed>>) {
        self.view.served.revision +=
            u64::from(!matches!(target, WatchTarget::Managed(_)) && !is_content(target));
        let known: BTreeSet<ObjectKey> = match target {
            WatchTarget::Input(kind) => self.view.lists.keys(kind).collect(),
            WatchTarget::Managed(kind) => {
                self.view.served.managed_of(kind, None).map(|(key, _)| key.clone()).collect()
            }
            WatchTarget::Foreign(kind) => self.foreign_keys(kind).collect(),
        };
        let refusing = self.view.refused.get(&target).cloned().unwrap_or_default();
        for key in
            known.into_iter().filter(|key| !listed.contains_key(key) && !refusing.contains(&key.namespace))
        {
            self.receive(target, key, None, None);
        }
        for object in listed.into_values().flatten() {
            self.receive(target, object.key(), Some(object), None);
        }
    }

    /// Records a new version of an object, or its deletion. `version` is that of the event, and `None` for a list.
    fn receive(
        &mut self,
        target: WatchTarget,
        key: ObjectKey,
        object: Option<Parsed>,
        version: Option<u64>,
    ) -> bool {
        let name = match target {
            WatchTarget::Input(kind) => (kind, key),
            WatchTarget::Managed(kind) => return self.receive_managed((kind, key), object),
            WatchTarget::Foreign(kind) => return self.receive_foreign(kind, key, object),
        };
        let is_newest = self.view.lists.deliver(
            &name,
            object.as_ref().map(Parsed::version).or(version),
            object.is_some(),
        );
        let (version, before) = (version.filter(|_| is_newest), self.view.latest.clone());
        if is_content(target) {
            self.contents.update(&name, object, &mut self.view.latest);
            let has_changed = self.contents.changed.remove(&name);
            if has_changed {
                self.pass_on(&before, name.clone(), version);
            }
            return has_changed || !self.contents.changed.is_empty() || self.view.lists.is_catching_up(&name);
        }
        self.view.latest.remove(name.0, &name.1);
        match object {
            Some(Parsed::Input(object)) => {
                self.view.latest.insert(object.clone());
                if before.is_unchanged(&object) {
                    if !self.order.has(&name) {
                        self.view.served.objects.insert(object);
                        self.view.served.unchanged_versions += 1;
                    }
                    return true;
                }
            }
            Some(_) => _ = self.view.latest.invalid.insert(name.clone(), Invalid::InCluster),
            None => {}
        }
        if name.0 != Kind::EndpointSlice {
            self.view.latest_index.count(&before, &name, -1);
            self.view.latest_index.count(&self.view.latest, &name, 1);
        }
        self.has_edit |= self.has_started && name.0.is_route();
        self.pass_on(&before, name, version);
        true
    }

    /// Passes the Secrets and ConfigMaps that were fetched or dropped on toward translation. They get the resource version 0,
    /// because they existed in the cluster before any held-back change.
    pub(super) fn pass_on_contents(&mut self) {
        for name in std::mem::take(&mut self.contents.changed) {
            self.pass_on(&ObjectSet::default(), name, Some(0));
        }
    }

    fn pass_on(&mut self, before: &ObjectSet, name: ObjectRef, version: Option<u64>) {
        // Routes were served without waiting for a kind that had never been listed. Its policies and supporting objects are
        // therefore already late, and take effect at once.
        let is_overdue = !self.view.lists.sources.contains_key(&name.0)
            && matches!(name.0.role(), Role::Descendant | Role::Support);
        if !self.has_started || is_overdue {
            self.view.serve_latest(&name);
        } else {
            self.order.receive(&mut self.view, before, name, version);
        }
    }

    fn receive_managed(&mut self, name: ManagedRef, object: Option<Parsed>) -> bool {
        let object = if let Some(Parsed::Managed(_, object)) = object { Some(object) } else { None };
        let served = &mut self.view.served;
        let before = served.managed.get(&name).cloned();
        served.managed.set(&name, object.clone());
        // Publish nothing if an autoscaler or PodDisruptionBudget has only a new `resourceVersion`, which happens every few
        // seconds. For other kinds, the code that applies them needs to see each new version.
        let is_busy = ["HorizontalPodAutoscaler", "PodDisruptionBudget"].contains(&name.0);
        if is_busy && before.zip(object).is_some_and(|(before, object)| before.is_same(&object)) {
            return false;
        }
        served.recent.add(&name.1.namespace);
        true
    }
}
