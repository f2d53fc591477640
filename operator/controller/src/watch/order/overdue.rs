//! Reports the held-back changes, and applies the urgent changes of batches that an unreadable kind blocks.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_config::ObjectKey;
use postern_translate::kinds::{Kind, ObjectRef, ObjectSet};
use postern_translate::selects;
use tokio::time::Instant;

use super::Order;
use super::batch::Batch;
use super::early::serve_urgent;
use super::needs::{GUARD_KINDS, targets};
use super::waits::Hosts;
use crate::telemetry::Telemetry;
use crate::watch::contents::Contents;
use crate::watch::references::Collection;
use crate::watch::view::View;

/// The changes that wait for unreadable kinds.
#[derive(Debug, Default)]
pub struct Overdue {
    /// The versions of objects that are held back from translation.
    pub objects: ObjectSet,
    /// The objects in force that keep an outdated version or policy, or that a held-back protecting policy applies to.
    pub affected: BTreeSet<ObjectRef>,
    /// The kinds that the changes wait for.
    pub kinds: BTreeSet<Kind>,
}

impl Order {
    /// Returns when the oldest held-back change of each namespace arrived.
    pub fn waiting_since(&self) -> BTreeMap<String, Instant> {
        let oldest = |batch: &Batch| batch.changes.values().map(|change| change.since).min();
        self.batches
            .iter()
            .filter_map(|(namespace, batch)| Some((namespace.clone(), oldest(batch)?)))
            .collect()
    }

    /// Updates the metrics for the number of held-back routes and the age of the oldest held-back change. The age ignores
    /// namespaces that are blocked by their own RBAC rules, so that no tenant can trigger an alert on that metric.
    pub fn export(&self, latest: &ObjectSet, telemetry: &Telemetry) {
        let routes = self
            .batches
            .values()
            .flat_map(|batch| batch.names())
            .filter(|(kind, key)| kind.is_route() && latest.get(*kind, key).is_some());
        telemetry.waiting_routes.set(routes.count().try_into().unwrap_or(i64::MAX));
        let shared = self.batches.values().filter(|batch| !batch.is_isolated);
        telemetry
            .watch_ages
            .set_waiting_since(shared.flat_map(|it| it.changes.values()).map(|it| it.since).min());
    }

    pub(super) fn handle_stuck(&mut self, view: &mut View, contents: &Contents) {
        let mut stuck = BTreeMap::new();
        for (namespace, batch) in &mut self.batches {
            batch.stuck_on.extend(&batch.unreadable);
            if batch.is_isolated || !batch.stuck_on.is_empty() {
                stuck.insert(namespace.clone(), batch.unreadable.clone());
            }
        }
        if stuck == self.stuck && (stuck.is_empty() || !self.has_changed) {
            return;
        }
        let names = self.batches.values().flat_map(|batch| batch.names());
        let new_hosts = names.flat_map(|name| Hosts::of(&[&view.latest], name).own).collect();
        let mut overdue = Overdue::default();
        for (namespace, batch) in self.batches.iter_mut().filter(|(it, _)| stuck.contains_key(*it)) {
            let kinds = batch.stuck_on.clone();
            if !kinds.is_empty() && !self.stuck.contains_key(namespace) {
                let changes = batch.names().count();
                tracing::warn!(
                    ?kinds,
                    changes,
                    namespace,
                    "changes wait until the watches of these kinds have caught up"
                );
            }
            for name in batch.names().filter(|_| !kinds.is_empty()) {
                if batch.was_served(name) || !GUARD_KINDS.contains(&name.0) {
                    overdue.objects.copy_from(&view.latest, name.0, &name.1);
                }
                let of_policy = [&view.served.objects, &view.latest].map(|it| served_targets(view, it, name));
                overdue.affected.extend(
                    of_policy.into_iter().flatten().chain(batch.was_served(name).then(|| name.clone())),
                );
            }
            overdue.kinds.extend(kinds);
            let is_moving_again = batch.unreadable.is_empty() && batch.cut.is_some();
            if is_moving_again {
                continue;
            }
            // `serve_urgent` applies the latest versions of objects. Move the later changes into the batch first, or the batch
            // would overwrite those versions with older ones when it takes effect.
            if !batch.later.is_empty() {
                batch.reopen(&view.latest, 0);
                self.deadline = Some(Instant::now());
            }
            serve_urgent(view, contents, batch, &new_hosts);
            // Drop objects that were created and deleted while the batch waited, so that they do not pile up.
            let exists = |it: &ObjectSet, name: &ObjectRef| {
                it.get(name.0, &name.1).is_some() || it.invalid.contains_key(name)
            };
            batch.changes.retain(|name, it| {
                it.was_served || exists(&view.served.objects, name) || exists(&view.latest, name)
            });
        }
        view.served.waiting = (!overdue.kinds.is_empty()).then(|| Arc::new(overdue));
        (self.stuck, self.has_changed) = (stuck, false);
    }
}

/// Returns the objects in force that a policy in `objects` names or selects.
fn served_targets(view: &View, objects: &ObjectSet, policy: &ObjectRef) -> Vec<ObjectRef> {
    let selectors = objects.descendant(policy.0, &policy.1).map_or(&[][..], |it| it.target_selectors);
    let mut all = Vec::new();
    for target @ (kind, key) in &targets(objects, policy) {
        let candidates = view.lists.names(&Collection::of(target)).take_while(|_| key.name.is_empty());
        let candidates = candidates
            .filter_map(|name| view.served.objects.get(*kind, &ObjectKey::new(&key.namespace, name)));
        let selected =
            candidates.filter(|object| selectors.iter().any(|it| selects(it, *kind, object.metadata())));
        all.extend(selected.chain(view.served.objects.get(*kind, key)).map(|object| (*kind, object.key())));
    }
    all
}
