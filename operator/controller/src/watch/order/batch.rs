//! The held-back changes of one namespace, and whether list requests have confirmed that no related change is missing.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;
use std::time::Duration;

use postern_config::ObjectKey;
use postern_translate::kinds::{Kind, ObjectRef, ObjectSet};
use tokio::time::Instant;

use super::needs::needs;
use super::waits::Hosts;
use crate::watch::contents::Contents;
use crate::watch::lists::{Scope, Tick, Verdict};
use crate::watch::references::{Collection, references};
use crate::watch::view::{View, copy};

/// How many times a batch adds the changes that arrived during its list requests, and repeats those requests. After that, new
/// changes go into the next batch, so that a busy namespace is still served.
const MAX_ROUNDS: u32 = 3;
/// How long a batch waits for Secrets and ConfigMaps that cannot be read: `CONTENTS_WAIT` if it changes existing objects, and
/// `CONTENTS_WAIT_OF_NEW` if it only creates objects (design/operator.md).
const CONTENTS_WAIT: Duration = Duration::from_secs(120);
const CONTENTS_WAIT_OF_NEW: Duration = Duration::from_secs(5);

/// The held-back changes of one object.
#[derive(Clone)]
pub struct Change {
    /// When the first change arrived.
    pub since: Instant,
    /// When the first and the last change arrived, in logical time.
    pub first: Tick,
    pub last: Tick,
    /// The resource versions of the first and the last change; `None` if any arrived out of order or with a list.
    pub versions: Option<[u64; 2]>,
    /// Whether the object was passed to translation before these changes.
    pub was_served: bool,
    /// The hostnames of a route, in both the version that is in force and the latest version.
    pub hosts: Hosts,
}

/// Changes of one namespace that are passed to translation together.
#[derive(Default)]
pub struct Batch {
    /// The changes up to the resource version [`Self::cut`], and the versions of their objects.
    pub changes: BTreeMap<ObjectRef, Change>,
    pub objects: ObjectSet,
    /// The last resource version that the batch includes, fixed while its list requests are under way. Newer changes wait in
    /// `later`.
    pub cut: Option<u64>,
    pub later: BTreeMap<ObjectRef, Change>,
    /// The sets of objects that can affect the changes. Each has the logical time up to which a list request has to confirm that
    /// its watch is current, or `None` if it needs no list request.
    pub needs: BTreeMap<Scope, Option<Tick>>,
    /// Set only for the batch that completes the first state after the operator's start: the objects whose watches list requests
    /// have to confirm, in addition to those that the changes need.
    pub first_needs: Option<BTreeMap<Scope, Option<Tick>>>,
    /// Since when list requests have shown that no related change is missing, so that the batch waits only for other batches.
    pub confirmed: Option<Tick>,
    /// The unreadable kinds that block this batch, or a batch that it waits for.
    pub unreadable: BTreeSet<Kind>,
    /// All kinds that have ever blocked the batch by being unreadable. They are remembered because the urgent changes that were
    /// applied ahead of the batch stay in force until the whole batch takes effect.
    pub stuck_on: BTreeSet<Kind>,
    /// Whether the namespace's own RBAC blocks the batch. Other namespaces then do not wait for it.
    pub is_isolated: bool,
    /// When the batch can advance without an event or a list.
    pub deadline: Option<Instant>,
    /// The logical time at which the temporary copy of a removed policy last expired. List requests have to begin after it, so
    /// that they show all writes that were made while the copy was in force.
    pub after_lingering: Tick,
    has_needs: bool,
    rounds: u32,
    lacks_contents_since: Option<Instant>,
}

impl Batch {
    /// Returns the name of each object with a held-back change.
    pub fn names(&self) -> impl Iterator<Item = &ObjectRef> {
        self.changes.keys().chain(self.later.keys().filter(|name| !self.changes.contains_key(name)))
    }

    /// Returns whether an object has a held-back change.
    pub fn has(&self, name: &ObjectRef) -> bool {
        self.changes.contains_key(name) || self.later.contains_key(name)
    }

    /// Returns whether an earlier version of an object was passed to translation before its changes were held back.
    pub fn was_served(&self, name: &ObjectRef) -> bool {
        self.changes.get(name).or(self.later.get(name)).is_some_and(|change| change.was_served)
    }

    /// Returns whether a change is known to be newer than the last resource version that the batch takes.
    pub fn is_after_cut(&self, change: &Change) -> bool {
        change.versions.zip(self.cut).is_some_and(|([first, _], cut)| first > cut)
    }

    /// Adds the latest version of an object.
    pub fn add(&mut self, latest: &ObjectSet, name: ObjectRef, change: Change) {
        if change.versions.is_none() {
            self.reopen(latest, 0);
        }
        let changes = if self.is_after_cut(&change) || self.later.contains_key(&name) {
            &mut self.later
        } else {
            copy(latest, &mut self.objects, &name);
            (self.has_needs, self.confirmed) = (false, None);
            &mut self.changes
        };
        let all = changes.entry(name).or_insert_with(|| change.clone());
        all.last = change.last;
        all.versions = all.versions.zip(change.versions).map(|(old, new)| [old[0], old[1].max(new[1])]);
        all.hosts = change.hosts;
    }

    /// Removes the batch's upper bound on resource versions (`cut`), and moves the changes from `later` into the batch.
    pub fn reopen(&mut self, latest: &ObjectSet, rounds: u32) {
        (self.cut, self.rounds, self.confirmed) = (None, rounds, None);
        take(&mut self.later).into_iter().for_each(|(name, change)| self.add(latest, name, change));
    }

    /// Returns the newest resource version among the changes of the batch.
    pub fn newest(&self) -> u64 {
        self.changes
            .values()
            .chain(self.later.values())
            .filter_map(|it| Some(it.versions?[1]))
            .max()
            .unwrap_or(0)
    }

    /// Makes `version` the last resource version that the batch includes, and stops it from absorbing newer changes. `version`
    /// must be no older than [`Self::newest`].
    pub fn cut_at(&mut self, latest: &ObjectSet, version: u64) {
        self.reopen(latest, MAX_ROUNDS);
        self.cut = Some(version);
    }

    /// Updates which watches the batch depends on, and whether list requests have confirmed that they are current.
    pub fn advance(&mut self, namespace: &str, view: &mut View, contents: &Contents) {
        let own = (Kind::Namespace, ObjectKey::new("", namespace));
        let is_deleted = self.has(&own) && !view.latest.namespaces.contains_key(&own.1);
        self.unreadable = if is_deleted { BTreeSet::new() } else { view.freezing_kinds(namespace) };
        (self.is_isolated, self.deadline) = (!self.unreadable.is_empty(), None);
        if self.is_isolated {
            return self.reopen(&view.latest, 0);
        }
        self.cut = self.cut.or_else(|| Some(self.newest()));
        if !std::mem::replace(&mut self.has_needs, true) {
            self.find_needs(view);
        }
        let is_confirmed = self.is_confirmed(view, contents);
        self.is_isolated = self.unreadable.contains(&Kind::Secret)
            && view.is_refused(&Collection::of(&own).with(Kind::Secret));
        let must_reopen = if is_confirmed { !self.may_be_cut(view) } else { !self.unreadable.is_empty() };
        if must_reopen && !self.later.is_empty() {
            self.reopen(&view.latest, if is_confirmed { self.rounds + 1 } else { 0 });
            return self.advance(namespace, view, contents);
        }
        self.confirmed = is_confirmed.then(|| self.confirmed.unwrap_or_else(|| view.lists.tick()));
    }

    fn find_needs(&mut self, view: &View) {
        self.needs = self.first_needs.clone().unwrap_or_default();
        for (name, change) in &self.changes {
            let mut all = needs(view, &self.objects, name);
            all.extend(
                (change.versions.is_none() && !all.is_empty()).then(|| (Collection::of(name).into(), true)),
            );
            for (scope, is_listed) in all {
                let tick = self.needs.entry(scope).or_default();
                *tick = is_listed.then_some(change.last.max(self.after_lingering)).max(*tick);
            }
        }
    }

    fn is_confirmed(&mut self, view: &mut View, contents: &Contents) -> bool {
        let is_first = self.first_needs.is_some();
        let mut verdicts =
            contents.verdicts(&view.served.objects, is_first, |it| self.changes.contains_key(it));
        for (scope, tick) in &self.needs {
            if let Some(tick) = tick.filter(|_| !view.is_refused(&scope.collection)) {
                verdicts.push((scope.collection.kind, view.lists.verdict(scope, tick)));
            }
        }
        self.unreadable
            .extend(verdicts.iter().filter(|(_, it)| *it == Verdict::Unreadable).map(|(kind, _)| kind));
        if !is_first && self.unreadable.iter().any(|kind| kind.is_content()) {
            let has_edit = self.changes.values().any(|change| change.was_served);
            let end = *self.lacks_contents_since.get_or_insert_with(Instant::now)
                + if has_edit { CONTENTS_WAIT } else { CONTENTS_WAIT_OF_NEW };
            self.deadline = Some(end).filter(|end| *end > Instant::now());
            verdicts.retain(|(kind, _)| self.deadline.is_some() || !kind.is_content());
        }
        verdicts.iter().all(|(_, verdict)| *verdict == Verdict::Current)
    }

    /// Returns whether the batch may take effect without the newer changes in `later`. It has to have absorbed newer changes for
    /// `MAX_ROUNDS` rounds first. It waits up to three times as long if its outdated version of an object refers to something
    /// that is gone by now, or was never fetched.
    fn may_be_cut(&self, view: &View) -> bool {
        let is_missing = |(kind, key): &ObjectRef| {
            !key.name.is_empty()
                && [&view.served.objects, &self.objects].iter().all(|it| it.get(*kind, key).is_none())
        };
        let is_incomplete = |name: &ObjectRef| {
            let latest = references(&view.latest, name);
            references(&self.objects, name).iter().any(|it| !latest.contains(it) && is_missing(&it.target))
        };
        self.rounds >= 3 * MAX_ROUNDS || self.rounds >= MAX_ROUNDS && !self.later.keys().any(is_incomplete)
    }
}
