//! The order of changes (design/operator.md): those of a namespace are served together, once lists have confirmed the collections that
//! can affect them, and no older change waits in one of those.

mod batch;
mod early;
mod grace;
mod needs;
mod overdue;
mod waits;

use std::collections::{BTreeMap, BTreeSet};

use batch::{Batch, Change};
use grace::Grace;
pub use needs::GUARD_KINDS;
use needs::guards;
pub use overdue::Overdue;
use postern_translate::Referred;
use postern_translate::kinds::ObjectSet;
use tokio::time::Instant;
use waits::{Hosts, Waits};

use super::contents::Contents;
use super::references::Collection;
use super::view::View;
use crate::object::ObjectRef;

/// The changes that wait.
#[derive(Default)]
pub struct Order {
    /// By namespace. Until the first state is complete, the batch of cluster-scoped objects has all changes.
    batches: BTreeMap<String, Batch>,
    graces: BTreeMap<String, Grace>,
    /// Whether the first state is complete.
    pub is_serving: bool,
    /// When [`Self::release`] is due without an event or a list.
    pub deadline: Option<Instant>,
    /// Whether the batches have changed since the last report on those that are stuck, and which were stuck then.
    has_changed: bool,
    stuck: BTreeMap<String, BTreeSet<&'static str>>,
}

impl Order {
    /// Begins to confirm the first state, whose kinds were listed at different times.
    pub fn begin(&mut self, view: &mut View) {
        let tick = Some(view.lists.tick());
        let all = view.index.collections().flat_map(|it| guards(it).chain([it.clone()]));
        self.batches.entry(String::new()).or_default().first_needs = Some(all.map(|it| (it, tick)).collect());
    }

    fn batch_name(&self, name: &ObjectRef) -> String {
        if self.is_serving { Collection::of(name).namespace } else { String::new() }
    }

    /// Returns whether a change of an object waits.
    pub fn has(&self, name: &ObjectRef) -> bool {
        self.batches.get(&self.batch_name(name)).is_some_and(|batch| batch.has(name))
    }

    /// Returns the Secrets and ConfigMaps that the served and the next versions of waiting objects refer to.
    pub fn contents_in_use(&self, view: &View) -> BTreeSet<ObjectRef> {
        let all = self.batches.values().flat_map(|batch| batch.names().map(move |name| (batch, name)));
        all.flat_map(|(batch, name)| {
            [&view.served.objects, &batch.objects].map(|it| Referred::named_by(it, name))
        })
        .flatten()
        .collect()
    }

    /// Takes the change of an object from `before` to the latest state. It has a `version` if it has arrived in order.
    pub fn receive(&mut self, view: &mut View, before: &ObjectSet, name: ObjectRef, version: Option<u64>) {
        if early::is_unordered(view, &name) {
            view.serve_latest(&name);
            if !self.has(&name) {
                return;
            }
        }
        let namespace = self.batch_name(&name);
        let (served, latest) = (view.served.objects.get(name.0, &name.1), view.latest.get(name.0, &name.1));
        // Kubernetes deletes the workload with its Gateway, and the operator must not create it again meanwhile.
        if name.0 == "Gateway" && !early::is_same_object(served.as_ref(), latest.as_ref()) {
            early::serve(view, &name, None);
        }
        let (tick, versions) = (view.lists.tick(), version.map(|version| [version; 2]));
        let hosts = Hosts::of(&[&view.served.objects, &view.latest], &name);
        let change = Change {
            since: Instant::now(),
            first: tick,
            last: tick,
            versions,
            was_served: served.is_some(),
            hosts,
        };
        let batch = self.batches.entry(namespace.clone()).or_default();
        let loses_guard =
            self.is_serving && self.graces.entry(namespace).or_default().note(before, &view.latest, &name);
        if loses_guard && !batch.is_after_cut(&change) {
            batch.reopen(&view.latest, 0);
        }
        batch.add(&view.latest, name, change);
        self.has_changed = true;
    }

    /// Serves the batches that need not wait any longer, and starts the lists for the others.
    pub fn release(&mut self, view: &mut View, contents: &Contents) {
        loop {
            for (namespace, batch) in &mut self.batches {
                batch.advance(namespace, view, contents, self.graces.entry(namespace.clone()).or_default());
            }
            if !self.serve_confirmed(view) {
                break;
            }
        }
        self.graces.retain(|namespace, grace| {
            self.batches.get(namespace).is_some_and(|it| !it.is_isolated) || grace.expire()
        });
        self.deadline =
            self.batches.values().filter_map(|batch| batch.deadline).chain(view.lists.start()).min();
        self.handle_stuck(view, contents);
    }

    /// Serves each confirmed batch together with those that it waits for. Returns whether any batch has changed.
    fn serve_confirmed(&mut self, view: &mut View) -> bool {
        if self.batches.values().all(|batch| batch.confirmed.is_none()) {
            return false;
        }
        let (namespaces, mut batches): (Vec<_>, Vec<_>) = self.batches.iter_mut().unzip();
        let (waits, all) = (Waits::new(&batches), 0..batches.len());
        for kind in BTreeSet::from_iter(batches.iter().flat_map(|batch| batch.unreadable.clone())) {
            for position in waits.behind(all.clone().filter(|it| batches[*it].unreadable.contains(kind))) {
                batches[position].unreadable.insert(kind);
            }
        }
        let blocked = waits.behind(all.clone().filter(|it| batches[*it].confirmed.is_none()));
        let entangled = &waits.behind(waits.beyond_cut.iter().copied()) - &blocked;
        let ready = all.filter(|it| !blocked.contains(it) && !entangled.contains(it));
        let ready = Vec::from_iter(ready.map(|position| namespaces[position].clone()));
        if ready.is_empty() {
            // Each needs a change beyond the cut of another, so they get one cut.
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
            // The latest version may have a newer status.
            view.serve(if batch.later.contains_key(name) { &batch.objects } else { &latest }, name);
            early::version_names(name).for_each(|version| early::serve(view, &version, None));
        }
        self.has_changed = true;
        // A part of a frozen namespace is not safe to serve without the rest.
        if !std::mem::replace(&mut self.is_serving, true) {
            for (info, key) in view.served.objects.names() {
                if !view.freezing_kinds(&key.namespace).is_empty() {
                    view.serve(&ObjectSet::default(), &(info.kind, key.clone()));
                    self.receive(view, &latest, (info.kind, key), None);
                }
            }
        }
        for (name, change) in batch.later {
            let change = Change { was_served: view.served.objects.get(name.0, &name.1).is_some(), ..change };
            self.batches.entry(self.batch_name(&name)).or_default().add(&latest, name, change);
        }
    }
}
