//! Holds changes back until they are safe (design/operator.md). The changes of a namespace take effect together, once list
//! requests show that the watches which can affect them are current, and no older change of those watches is held back.

mod batch;
mod early;
mod guards;
mod lingering;
mod needs;
mod overdue;
mod waits;

use std::collections::{BTreeMap, BTreeSet};

use batch::{Batch, Change};
pub use lingering::LINGER;
use lingering::{Endings, LingeringGuards};
pub use needs::GUARD_KINDS;
use needs::guards;
pub use overdue::Overdue;
use postern_config::ObjectKey;
use postern_config::lingering::is_lingering;
use postern_translate::Referred;
use postern_translate::kinds::{Kind, ObjectRef, ObjectSet};
use tokio::time::Instant;
use waits::{Hosts, Waits};

use super::contents::Contents;
use super::references::{Collection, Index};
use super::view::View;

/// The changes of the cluster that are held back from translation, in one batch for each namespace.
#[derive(Default)]
pub struct Order {
    /// The batches by namespace. Until the first state is complete, the batch of cluster-scoped objects has all changes.
    batches: BTreeMap<String, Batch>,
    lingering: BTreeMap<String, LingeringGuards>,
    endings: Endings,
    /// The deleted Secrets, CAs and grants that stay in force, because the temporary copies of lost policies use them.
    deleted: BTreeSet<ObjectRef>,
    /// Whether the first state after the operator's start is complete, and passed to translation.
    pub is_serving: bool,
    /// When [`Self::release`] is due without an event or a list.
    pub deadline: Option<Instant>,
    /// Whether any batch has changed since `handle_stuck` last processed the blocked batches. `stuck` has the namespaces that
    /// were blocked then, with the unreadable kinds.
    has_changed: bool,
    stuck: BTreeMap<String, BTreeSet<Kind>>,
}

impl Order {
    /// Starts the check that has to pass before the first state after the operator's start is served. The kinds were first listed
    /// at different times, so new list requests have to confirm that all their watches are current.
    pub fn begin(&mut self, view: &mut View) {
        let tick = Some(view.lists.tick());
        let all = view.index.collections().flat_map(|it| guards(it).chain([it.clone()]));
        self.batches.entry(String::new()).or_default().first_needs =
            Some(all.map(|it| (it.into(), tick)).collect());
    }

    fn batch_name(&self, name: &ObjectRef) -> String {
        if self.is_serving { Collection::of(name).namespace } else { String::new() }
    }

    /// Returns whether a change of an object is held back.
    pub fn has(&self, name: &ObjectRef) -> bool {
        self.batches.get(&self.batch_name(name)).is_some_and(|batch| batch.has(name))
    }

    /// Returns the Secrets and ConfigMaps that objects with held-back changes refer to, in their present or their next version.
    pub fn contents_in_use(&self, view: &View) -> BTreeSet<ObjectRef> {
        let all = self.batches.values().flat_map(|batch| batch.names().map(move |name| (batch, name)));
        all.flat_map(|(batch, name)| {
            [&view.served.objects, &batch.objects].map(|it| Referred::named_by(it, name))
        })
        .flatten()
        .collect()
    }

    /// Records the change of an object from `before` to the latest state. `version` is set if the change arrived in order.
    pub fn receive(&mut self, view: &mut View, before: &ObjectSet, name: ObjectRef, version: Option<u64>) {
        if early::is_unordered(view, &name) {
            view.serve_latest(&name);
            if !self.has(&name) {
                return;
            }
        }
        let namespace = self.batch_name(&name);
        let (served, latest) = (view.served.objects.get(name.0, &name.1), view.latest.get(name.0, &name.1));
        // Apply the deletion of a Gateway at once. Kubernetes deletes its workload, which the operator must not recreate
        // meanwhile.
        if name.0 == Kind::Gateway && !early::is_same_object(served.as_ref(), latest.as_ref()) {
            early::serve(view, &name, None);
        }
        self.add(view, name.clone(), version);
        if !self.is_serving {
            return;
        }
        let since = self.endings.time_of([before, &view.latest], &name, version.is_some());
        let guards = self.lingering.entry(namespace.clone()).or_default();
        guards.note(before, &view.latest, &name, since);
        // When a namespace is deleted, drop the temporary copies of its removed policies at once. Their later expiry would have
        // to be confirmed by list requests, which the operator may no longer be permitted to make there.
        if name.0 == Kind::Namespace && latest.is_none() {
            guards.expire(Instant::now() + LINGER);
        }
        self.pass_on_lingering(view, &namespace, version);
    }

    /// Adds the latest version of an object to its batch.
    fn add(&mut self, view: &mut View, name: ObjectRef, version: Option<u64>) {
        let tick = view.lists.tick();
        let change = Change {
            since: Instant::now(),
            first: tick,
            last: tick,
            versions: version.map(|version| [version; 2]),
            was_served: view.served.objects.get(name.0, &name.1).is_some(),
            hosts: Hosts::of(&[&view.served.objects, &view.latest], &name),
        };
        self.batches.entry(self.batch_name(&name)).or_default().add(&view.latest, name, change);
        self.has_changed = true;
    }

    /// Adds the new temporary copies of a namespace's removed policies to the latest state, and removes the expired copies.
    /// Returns whether anything has changed.
    fn pass_on_lingering(&mut self, view: &mut View, namespace: &str, version: Option<u64>) -> bool {
        let changes =
            self.lingering.get_mut(namespace).map(LingeringGuards::take_changes).unwrap_or_default();
        let has_changes = !changes.is_empty();
        // If the batch includes this resource version, let it take the copies too. They would otherwise go into the next batch,
        // and the removal of a policy could take effect without its temporary copy.
        if let Some(batch) = self.batches.get_mut(namespace)
            && has_changes
            && version <= batch.cut
        {
            batch.reopen(&view.latest, 0);
        }
        for (name, object) in changes {
            view.latest_index.count(&view.latest, &name, -1);
            view.latest.remove(name.0, &name.1);
            object.into_iter().for_each(|object| _ = view.latest.insert(object));
            view.latest_index.count(&view.latest, &name, 1);
            self.add(view, name, version);
        }
        has_changes
    }

    /// Passes the batches that need not wait any longer to translation, and starts the list requests for the others.
    pub fn release(&mut self, view: &mut View, contents: &Contents) {
        let now = Instant::now();
        loop {
            self.end_lingering(view, now);
            for (namespace, batch) in &mut self.batches {
                batch.advance(namespace, view, contents);
            }
            if !self.serve_confirmed(view) {
                break;
            }
        }
        self.drop_deleted(view);
        let ends = self.lingering.values().flat_map(LingeringGuards::ends).filter(|end| *end > now);
        let of_batches = self.batches.values().filter_map(|batch| batch.deadline);
        self.deadline = of_batches.chain(ends).chain(view.lists.start()).min();
        self.handle_stuck(view, contents);
    }

    /// Removes the expired temporary copies of removed policies. A namespace whose list requests are under way is skipped for
    /// now, because the removal would restart them.
    fn end_lingering(&mut self, view: &mut View, now: Instant) {
        for namespace in Vec::from_iter(self.lingering.keys().cloned()) {
            if self.batches.get(&namespace).is_some_and(|it| it.cut.is_some() && it.unreadable.is_empty()) {
                continue;
            }
            self.lingering.entry(namespace.clone()).or_default().expire(now);
            if self.pass_on_lingering(view, &namespace, None) {
                self.batches.entry(namespace).or_default().after_lingering = view.lists.tick();
            }
        }
        self.lingering.retain(|_, guards| !guards.is_empty());
    }

    /// Removes the Secrets, CAs and ReferenceGrants in `deleted` from the state for translation. An object stays for as long as
    /// temporary copies of removed policies use it and nothing else does.
    fn drop_deleted(&mut self, view: &mut View) {
        if self.deleted.is_empty() {
            return;
        }
        let (served, mut of_lingering) = (view.served.objects.clone(), Index::default());
        for guard in served.descendants().filter(|it| is_lingering(&it.key.name)) {
            of_lingering.count(&served, &(guard.kind, guard.key.clone()), 1);
        }
        let uses = |index: &Index, name: &ObjectRef| -> i32 {
            let referrers = index.referrers(name).map(|it| (it.kind, ObjectKey::new(&it.namespace, "")));
            referrers.map(|referrer| index.times(name, &referrer)).sum()
        };
        self.deleted.retain(|name| {
            // References do not name the ReferenceGrant that permits them, so the uses of all grants of a namespace are counted
            // as one.
            let any = (Kind::ReferenceGrant, ObjectKey::new(&name.1.namespace, ""));
            let used = if name.0 == any.0 { &any } else { name };
            let all = uses(&view.index, used);
            let is_kept = all > 0 && all == uses(&of_lingering, used);
            if !is_kept {
                view.serve(&ObjectSet::default(), name);
            }
            is_kept
        });
    }

    /// Passes each confirmed batch to translation, with the batches that it waits for. Returns whether any batch has changed.
    fn serve_confirmed(&mut self, view: &mut View) -> bool {
        if self.batches.values().all(|batch| batch.confirmed.is_none()) {
            return false;
        }
        let (namespaces, mut batches): (Vec<_>, Vec<_>) = self.batches.iter_mut().unzip();
        let (waits, all) = (Waits::new(&batches), 0..batches.len());
        for kind in BTreeSet::from_iter(batches.iter().flat_map(|batch| batch.unreadable.clone())) {
            for position in waits.behind(all.clone().filter(|it| batches[*it].unreadable.contains(&kind))) {
                batches[position].unreadable.insert(kind);
            }
        }
        let blocked = waits.behind(all.clone().filter(|it| batches[*it].confirmed.is_none()));
        let entangled = &waits.behind(waits.beyond_cut.iter().copied()) - &blocked;
        let ready = all.filter(|it| !blocked.contains(it) && !entangled.contains(it));
        let ready = Vec::from_iter(ready.map(|position| namespaces[position].clone()));
        if ready.is_empty() {
            // Each of these batches waits for a change that another batch has postponed to its next batch. Extend them all to the
            // same resource version, so that they can take effect together.
            let Some(cut) = entangled.iter().map(|it| batches[*it].newest()).max() else { return false };
            entangled.into_iter().for_each(|position| batches[position].cut_at(&view.latest, cut));
        }
        ready.iter().for_each(|namespace| self.serve(view, namespace));
        true
    }

    fn serve(&mut self, view: &mut View, namespace: &str) {
        let Some(batch) = self.batches.remove(namespace) else { return };
        let latest = view.latest.clone();
        for name in batch.changes.keys() {
            // Serve the latest version of the object, which may have a newer status. If the object has a further change that
            // belongs to the next batch, serve this batch's version instead.
            let objects = if batch.later.contains_key(name) { &batch.objects } else { &latest };
            let may_serve_guard =
                name.0.is_content() || [Kind::ClusterTrustBundle, Kind::ReferenceGrant].contains(&name.0);
            if may_serve_guard
                && objects.get(name.0, &name.1).is_none()
                && !objects.invalid.contains_key(name)
            {
                self.deleted.insert(name.clone());
                continue;
            }
            self.deleted.remove(name);
            view.serve(objects, name);
            early::version_names(name).for_each(|version| early::serve(view, &version, None));
        }
        self.has_changed = true;
        // Withhold a namespace in which a needed kind may not be read: a part of it is not safe to serve without the rest.
        if !std::mem::replace(&mut self.is_serving, true) {
            for (kind, key) in view.served.objects.names() {
                if !view.freezing_kinds(&key.namespace).is_empty() {
                    view.serve(&ObjectSet::default(), &(kind, key.clone()));
                    self.receive(view, &latest, (kind, key), None);
                }
            }
        }
        for (name, change) in batch.later {
            let change = Change { was_served: view.served.objects.get(name.0, &name.1).is_some(), ..change };
            self.batches.entry(self.batch_name(&name)).or_default().add(&latest, name, change);
        }
    }
}
