//! Uses consistent lists of metadata to confirm that watches have delivered all changes up to some moment.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures::future::{BoxFuture, FutureExt};
use futures::stream::{FuturesUnordered, StreamExt};
use postern_common::Backoff;
use postern_config::ObjectKey;
use postern_translate::kinds::{Kind, ObjectRef};
use tokio::time::Instant;

use super::confirm::MissingKind;
use super::references::Collection;
use super::source::{Listed, Source, Versions};

/// How long a watch that is behind a list may go without delivering any of the missing changes.
const MAX_SILENCE: Duration = Duration::from_secs(2);
/// Time after which a kind counts as unreadable while its list is still awaited.
const SLOW_LIST: Duration = Duration::from_secs(15);
/// The pause after a list that has failed, or that the watch has not caught up with.
const BACKOFF: Backoff = Backoff::new(Duration::from_millis(500), Duration::from_secs(2));
/// How many list requests for one kind run at a time. If more are due and the whole cluster is watched, one list replaces them.
const LISTS_PER_KIND: usize = 8;

/// A logical time that orders watch events and list requests. A real clock can show the same time for two of them.
pub type Tick = u64;

/// The objects for which a list request checks that their watch is current: all objects of a kind in one namespace or in the
/// cluster, or a single one.
#[derive(Clone, Eq, Ord, PartialEq, PartialOrd)]
pub struct Scope {
    pub collection: Collection,
    name: Option<String>,
}

impl Scope {
    /// Returns the scope of one object.
    pub fn object(kind: Kind, key: &ObjectKey) -> Self {
        Self { collection: Collection::of(&(kind, key.clone())), name: Some(key.name.clone()) }
    }

    fn has(&self, name: &str) -> bool {
        self.name.as_ref().is_none_or(|only| only == name)
    }
}

impl From<Collection> for Scope {
    fn from(collection: Collection) -> Self {
        Self { collection, name: None }
    }
}

/// Whether a watch has delivered all changes to a set of objects, as of some [`Tick`].
#[derive(Clone, Copy, Eq, PartialEq)]
pub enum Verdict {
    /// The watch has delivered all changes from before the tick.
    Current,
    /// A list is under way, or the watch has yet to deliver the changes that a list has shown.
    Pending,
    /// The list requests fail, or the watch does not deliver the changes that they show.
    Unreadable,
}

/// The object versions that the watches have delivered, and the list requests that check whether the watches are current.
#[derive(Default)]
pub struct Lists {
    /// The watches of the kinds that have been listed once. Changes wait only for these kinds and for those in `missing`.
    pub sources: BTreeMap<Kind, Vec<Arc<Source>>>,
    /// The protecting policy kinds whose objects are not known yet, because the CRD is missing or the first list is not complete.
    pub missing: BTreeMap<Kind, MissingKind>,
    delivered: BTreeMap<Collection, Versions>,
    checks: BTreeMap<Scope, Check>,
    requests: FuturesUnordered<BoxFuture<'static, (Vec<Scope>, Option<Listed>)>>,
    running: BTreeMap<Kind, usize>,
    tick: Tick,
}

/// The comparison of a watch with list requests, for one collection or object.
#[derive(Default)]
struct Check {
    /// The latest logical time up to which `verdict` was asked to confirm the watch, since the last call of [`Lists::start`].
    wanted: Option<Tick>,
    /// When the last list request began (`began`), and the same time for the last list that the watch has caught up with
    /// (`confirmed`).
    began: Tick,
    confirmed: Tick,
    phase: Phase,
    /// When the pause after a failure ends, or when the list or the watch's catching up becomes overdue.
    until: Option<Instant>,
    /// The versions of the events since the last list began, by name.
    events: BTreeMap<String, u64>,
    failures: u32,
    is_unreadable: bool,
}

#[derive(Default)]
enum Phase {
    #[default]
    Idle,
    Listing,
    CatchingUp(Versions),
}

impl Lists {
    /// Returns a logical time that is later than all that were returned before.
    pub fn tick(&mut self) -> Tick {
        self.tick += 1;
        self.tick
    }

    /// Returns the names of the objects in a collection.
    pub fn names(&self, collection: &Collection) -> impl Iterator<Item = &String> + use<'_> {
        self.delivered.get(collection).into_iter().flat_map(|versions| versions.by_name.keys())
    }

    /// Returns the keys of the objects of a kind that the watches have delivered.
    pub fn keys(&self, kind: Kind) -> impl Iterator<Item = ObjectKey> {
        self.delivered.keys().filter(move |it| it.kind == kind).flat_map(|collection| {
            let namespace = if collection.kind == Kind::Namespace { "" } else { &collection.namespace };
            self.names(collection).map(move |name| ObjectKey::new(namespace, name))
        })
    }

    /// Records a watch event. Returns whether its resource `version` is the highest so far for the object's kind and namespace.
    /// `version` is `None` for a deletion that was noticed only because a list lacks the object.
    pub fn deliver(&mut self, name: &ObjectRef, version: Option<u64>, exists: bool) -> bool {
        let collection = Collection::of(name);
        let of_kind = self.checks.range_mut(Scope::from(Collection::of_cluster(name.0))..);
        for (checked, check) in of_kind.take_while(|(checked, _)| checked.collection.kind == name.0) {
            if checked.collection == collection && checked.has(&name.1.name) {
                check.events.insert(name.1.name.clone(), version.unwrap_or(u64::MAX));
            }
            // An event no newer than the list shows that the watch is catching up, even if it is for another namespace, so give
            // it more time.
            if matches!(&check.phase, Phase::CatchingUp(listed) if version <= Some(listed.newest)) {
                check.until = Some(Instant::now() + MAX_SILENCE);
            }
        }
        let (known, version) = (self.delivered.entry(collection).or_default(), version.unwrap_or(0));
        let is_newest = version > known.newest;
        known.newest = known.newest.max(version);
        if exists {
            known.by_name.insert(name.1.name.clone(), version);
        } else if known.by_name.remove(&name.1.name).is_some() && name.0 == Kind::Namespace {
            self.delivered.retain(|_, versions| !versions.by_name.is_empty());
        }
        is_newest
    }

    /// Returns whether a list of an object's collection has shown changes that the watch has not delivered yet.
    pub fn is_catching_up(&self, name: &ObjectRef) -> bool {
        let check = self.checks.get(&Collection::of(name).into());
        check.is_some_and(|it| matches!(it.phase, Phase::CatchingUp(_)))
    }

    /// Returns the watches that deliver a collection.
    pub fn sources_of(&self, collection: &Collection) -> impl Iterator<Item = &Arc<Source>> {
        self.sources.get(&collection.kind).into_iter().flatten().filter(|it| it.covers(&collection.namespace))
    }

    /// Returns whether the watch has delivered all changes to the objects of `scope` from before the logical time `tick`. If that
    /// is not known yet, the next [`Self::start`] sends a list request for these objects to find out.
    pub fn verdict(&mut self, scope: &Scope, tick: Tick) -> Verdict {
        let collection = &scope.collection;
        let sources = Vec::from_iter(self.sources_of(collection).cloned());
        if sources.is_empty() && !self.missing.contains_key(&collection.kind) {
            return Verdict::Current;
        }
        let check = self.checks.entry(scope.clone()).or_default();
        let is_overdue = check.until.take_if(|until| *until <= Instant::now()).is_some();
        let is_first_question = check.wanted.is_none();
        check.wanted = check.wanted.max(Some(tick));
        if let Phase::CatchingUp(listed) = &check.phase
            && (is_first_question || is_overdue)
        {
            let known = self.delivered.entry(collection.clone()).or_default();
            if check.has_caught_up(scope, known, listed) {
                if scope.name.is_none() {
                    known.newest = known.by_name.values().copied().fold(listed.newest, u64::max);
                }
                *check = Check { wanted: check.wanted, confirmed: check.began, ..Check::default() };
            } else if is_overdue {
                sources.iter().filter(|_| check.failures > 0).for_each(|source| source.restart());
                check.fail();
                check.is_unreadable = true;
            }
        }
        check.is_unreadable |= is_overdue && matches!(check.phase, Phase::Listing);
        if check.confirmed > tick {
            return Verdict::Current;
        }
        if check.is_unreadable { Verdict::Unreadable } else { Verdict::Pending }
    }

    /// Starts the list requests that calls of `verdict` have needed since the last call, and forgets the scopes that no such call
    /// named. Returns the next time at which a pause or a time limit ends, so that `verdict` should be called again.
    pub fn start(&mut self) -> Option<Instant> {
        let (mut due, mut deadlines) = (BTreeMap::<_, BTreeSet<_>>::new(), Vec::new());
        self.checks.retain(|scope, check| {
            let Some(wanted) = check.wanted.take() else { return matches!(check.phase, Phase::Listing) };
            if matches!(check.phase, Phase::Idle) && check.until.is_none() && check.confirmed <= wanted {
                due.entry(scope.collection.kind).or_default().insert((wanted, scope.clone()));
            }
            deadlines.extend(check.until);
            true
        });
        for (kind, oldest_first) in due {
            let all = Vec::from_iter(oldest_first.into_iter().map(|(_, scope)| scope));
            let missing = self.missing.get(&kind).cloned();
            let is_whole = missing.is_some()
                || all.len() > LISTS_PER_KIND && self.sources[&kind].iter().all(|it| it.covers(""));
            let free = LISTS_PER_KIND - self.running.get(&kind).unwrap_or(&0);
            for scopes in all.chunks(if is_whole { all.len() } else { 1 }).take(free) {
                let (began, until) = (self.tick(), Some(Instant::now() + SLOW_LIST));
                for scope in scopes {
                    let check = self.checks.entry(scope.clone()).or_default();
                    (check.phase, check.began, check.until) = (Phase::Listing, began, until);
                    check.events.clear();
                }
                deadlines.extend(until);
                *self.running.entry(kind).or_default() += 1;
                let sources = Vec::from_iter(self.sources_of(&scopes[0].collection).cloned());
                let Scope { collection, name } =
                    if is_whole { Collection::of_cluster(kind).into() } else { scopes[0].clone() };
                let scopes = scopes.to_vec();
                let list = match missing.clone() {
                    Some(missing) => missing.list(kind).boxed(),
                    None => Source::list(sources, collection, name).map(Result::ok).boxed(),
                };
                self.requests.push(list.map(|it| (scopes, it)).boxed());
            }
        }
        deadlines.into_iter().min()
    }

    /// Waits for the end of a list. Returns whether it was the last one under way. It is cancel safe.
    pub async fn progress(&mut self) -> bool {
        let Some((scopes, listed)) = self.requests.next().await else {
            return std::future::pending().await;
        };
        *self.running.entry(scopes[0].collection.kind).or_default() -= 1;
        for scope in scopes {
            let check = self.checks.entry(scope.clone()).or_default();
            match &listed {
                Some(listed) => {
                    check.phase = Phase::CatchingUp(listed.part(&scope.collection, |name| scope.has(name)));
                    check.until = Some(Instant::now() + MAX_SILENCE);
                }
                None => check.fail(),
            }
        }
        self.requests.is_empty()
    }
}

impl Check {
    /// Returns whether the watch has caught up with a list: each object has its listed version, or got a newer event after the
    /// list began. An object that was already newer before the list began shows that the watch is wrong, as after a restore of
    /// etcd.
    fn has_caught_up(&self, scope: &Scope, known: &Versions, listed: &Versions) -> bool {
        known.by_name.keys().chain(listed.by_name.keys()).filter(|name| scope.has(name)).all(|name| {
            let version = listed.by_name.get(name);
            known.by_name.get(name) == version || self.events.get(name) > version.or(Some(&listed.newest))
        })
    }

    fn fail(&mut self) {
        (self.phase, self.until) = (Phase::Idle, Some(Instant::now() + BACKOFF.delay(self.failures)));
        self.is_unreadable |= self.failures > 0;
        self.failures = self.failures.saturating_add(1);
    }
}
