//! Keeps the contents of the Secrets and ConfigMaps that something refers to, and only the names of all others.
//!
//! The watches deliver every object whole, so a change of one that is referred to takes effect like any other change. One that
//! becomes referred to later is fetched.

mod budget;
mod fetch;

use std::collections::{BTreeMap, BTreeSet};

use budget::Budgets;
use fetch::Fetches;
use futures::stream::{self, BoxStream, StreamExt};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube::Client;
use postern_translate::kinds::{AnyObject, Invalid, Kind, ObjectRef, ObjectSet};
use postern_translate::snapshot::Settings;
use postern_translate::{AUTHORITY_ENTRY, Referred};
use tokio::sync::{mpsc, watch};

use super::WatchTarget;
use super::lists::Verdict;
use super::reflector::{Event, Parsed, WatchEvent};
use super::trim::is_well_known_entry;
use crate::telemetry::Telemetry;

/// Maximum number of events in the store's queue when another Secret or ConfigMap is added to it. Each may have 1 MiB.
const MAX_QUEUED: usize = 32;

/// Decides which Secrets and ConfigMaps are in the cluster's state.
pub struct Contents {
    /// All Secrets and ConfigMaps.
    known: BTreeMap<ObjectRef, Known>,
    /// The Secrets and ConfigMaps that have changed in the latest state. The store drains this set.
    pub changed: BTreeSet<ObjectRef>,
    referred: Referred,
    budgets: Budgets,
    fetches: Fetches,
    /// The Secrets and ConfigMaps that no latest object refers to. They are kept while an older version of an object, which is
    /// still in force, may refer to them.
    unused: BTreeSet<ObjectRef>,
    may_list: watch::Sender<bool>,
    telemetry: Telemetry,
}

/// The facts that are kept of every Secret and ConfigMap, even without its contents.
struct Known {
    /// The resource version; `None` if the object is malformed.
    version: Option<String>,
    /// When the object was created, in seconds since 1970.
    created: i64,
    /// The bytes that the object takes when it is kept.
    size: usize,
}

/// Returns whether a watch delivers the Secrets or ConfigMaps that translation reads.
pub fn is_content(target: WatchTarget) -> bool {
    target.input().is_some_and(Kind::is_content)
}

impl Contents {
    /// Creates an empty set. The settings say how many bytes are kept of each namespace at most.
    pub fn new(client: Client, settings: &Settings, telemetry: Telemetry) -> Self {
        Self {
            known: BTreeMap::new(),
            changed: BTreeSet::new(),
            referred: Referred::new(settings),
            budgets: Budgets::new(settings.quotas.secret_bytes, settings.quotas.total_secret_bytes),
            fetches: Fetches::new(client),
            unused: BTreeSet::new(),
            may_list: watch::Sender::new(false),
            telemetry,
        }
    }

    /// Slows down the `events` of a watch of Secrets or ConfigMaps. The events of other kinds are returned unchanged.
    ///
    /// The watch begins only once all objects that can refer to Secrets and ConfigMaps are listed, so that the referenced ones
    /// can be kept from its first list and need no fetch. It also pauses while `queue` is long, so that large unreferenced
    /// objects do not pile up there.
    pub fn pace(
        &self,
        target: WatchTarget,
        events: BoxStream<'static, Event>,
        queue: &mpsc::Sender<WatchEvent>,
    ) -> BoxStream<'static, Event> {
        if !is_content(target) {
            return events;
        }
        let state = (events, self.may_list.subscribe(), queue.clone());
        let paced = stream::unfold(state, |(mut events, mut may_list, queue)| async move {
            drop(may_list.wait_for(|may_list| *may_list).await.ok()?);
            let event = events.next().await?;
            drop(queue.reserve_many(queue.max_capacity().saturating_sub(MAX_QUEUED)).await.ok()?);
            Some((event, (events, may_list, queue)))
        });
        paced.boxed()
    }

    /// Waits until a fetch has succeeded or failed. It is cancel safe.
    pub async fn progress(&mut self, latest: &mut ObjectSet) {
        let Some((name, object)) = self.fetches.next().await else { return };
        // The watch may have delivered a newer version meanwhile.
        if self.known.get(&name).is_some_and(|it| it.version == object.metadata().resource_version) {
            self.settle(&name, Some(slim(object)), latest);
        }
    }

    /// Fetches or releases Secrets and ConfigMaps whose references have changed. `unlisted` are required kinds not listed yet.
    pub fn follow_references(
        &mut self,
        latest: &mut ObjectSet,
        mut unlisted: impl Iterator<Item = WatchTarget>,
    ) {
        let changed = self.referred.refresh(latest);
        // Update all memory budgets before deciding which objects to keep. Otherwise an object could be dropped for lack of space
        // that another is about to free.
        let moved: Vec<ObjectRef> = changed.iter().flat_map(|name| self.count(name)).collect();
        changed.iter().chain(&moved).for_each(|name| self.settle(name, None, latest));
        self.telemetry.pending_fetches.set(self.fetches.pending.len().try_into().unwrap_or(i64::MAX));
        if !*self.may_list.borrow()
            && !unlisted.any(|target| target.input().is_some_and(|kind| Referred::KINDS.contains(&kind)))
        {
            self.may_list.send_replace(true);
        }
    }

    /// Returns whether an object of the latest state refers to a Secret or ConfigMap.
    pub fn is_referred_to(&self, name: &ObjectRef) -> bool {
        self.referred.referrers(name).next().is_some()
    }

    /// Returns whether an object refers to a Secret or ConfigMap that is being fetched.
    pub fn is_awaited_by(&self, referrer: &ObjectRef) -> bool {
        self.fetches.pending.keys().flat_map(|name| self.referred.referrers(name)).any(|it| it == referrer)
    }

    /// Returns the kind and the fetch state (pending or failing) of each Secret or ConfigMap that is being fetched for an object
    /// for which `is_changed` holds. With `is_first`, for the first state after the operator's start, the fetches for all objects
    /// count, because running data planes may already use those Secrets.
    pub fn verdicts(
        &self,
        served: &ObjectSet,
        is_first: bool,
        is_changed: impl Fn(&ObjectRef) -> bool,
    ) -> Vec<(Kind, Verdict)> {
        let awaited = self.fetches.pending.iter().filter(|(name, fetch)| {
            // At the start, do not wait for forbidden Secrets: a tenant could otherwise keep a replica from starting by deleting
            // the RoleBinding in its namespace.
            if is_first {
                return !fetch.is_forbidden;
            }
            // Do not wait for a Secret that we may not read if the object's version in force refers to it too: holding back the
            // edit would gain nothing.
            self.referred.referrers(name).any(|it| {
                is_changed(it) && !(fetch.is_forbidden && Referred::named_by(served, it).contains(name))
            })
        });
        awaited
            .map(|((kind, _), it)| {
                (*kind, if it.is_failing { Verdict::Unreadable } else { Verdict::Pending })
            })
            .collect()
    }

    /// Returns whether an object is kept although nothing in the latest state refers to it.
    pub fn has_unused(&self) -> bool {
        !self.unused.is_empty()
    }

    /// Drops the Secrets and ConfigMaps that no latest object refers to, except those `in_use` by older versions of objects.
    pub fn drop_unused(&mut self, in_use: &BTreeSet<ObjectRef>, latest: &mut ObjectSet) {
        for name in self.unused.extract_if(.., |name| !in_use.contains(name)) {
            latest.remove(name.0, &name.1);
            self.changed.insert(name);
        }
    }

    /// Records a new version of an object, or that it is gone.
    pub fn update(&mut self, name: &ObjectRef, object: Option<Parsed>, latest: &mut ObjectSet) {
        let (known, content) = match object {
            Some(Parsed::Input(object)) => {
                let ObjectMeta { resource_version, creation_timestamp, .. } = object.metadata();
                let created = creation_timestamp.as_ref().map_or(0, |time| time.0.as_second());
                let version = Some(resource_version.clone().unwrap_or_default());
                (Some(Known { version, created, size: size(&object) }), Some(slim(object)))
            }
            malformed => (malformed.map(|_| Known { version: None, created: 0, size: 0 }), None),
        };
        let created = known.as_ref().map(|known| known.created);
        let before = match known {
            Some(known) => self.known.insert(name.clone(), known),
            None => self.known.remove(name),
        };
        let mut moved = match before.filter(|before| Some(before.created) != created) {
            Some(before) => self.budgets.set(&(before.created, name.clone()), None),
            None => Vec::new(),
        };
        moved.extend(self.count(name));
        self.settle(name, content, latest);
        moved.iter().for_each(|other| self.settle(other, None, latest));
    }

    /// Charges a referenced Secret or ConfigMap to its namespace's budget. Returns the objects that may have crossed the limit.
    fn count(&mut self, name: &ObjectRef) -> Vec<ObjectRef> {
        let Some(known) = self.known.get(name) else { return Vec::new() };
        let size = self.referred.referrers(name).next().map(|_| known.size);
        self.budgets.set(&(known.created, name.clone()), size)
    }

    /// Keeps, fetches or drops an object, as references and budget demand. `content` is its latest version, if that is at hand.
    fn settle(&mut self, name: &ObjectRef, content: Option<AnyObject>, latest: &mut ObjectSet) {
        let known = self.known.get(name);
        let admits = known.and_then(|known| self.budgets.admits(&(known.created, name.clone())));
        let content = content.or_else(|| latest.get(name.0, &name.1));
        let is_kept = latest.get(name.0, &name.1).is_some();
        let (content, invalid) = match (known.map(|known| &known.version), admits) {
            (None, _) => (None, None),
            (Some(None), _) => (None, admits.map(|_| Invalid::InCluster)),
            (_, None) => (content.filter(|_| is_kept), None),
            (_, Some(false)) => (None, Some(self.budgets.refusal())),
            (_, Some(true)) if content.is_some() => (content, None),
            (Some(Some(version)), Some(true)) => {
                self.fetches.start(name, version);
                (None, Some(Invalid::NotFetched))
            }
        };
        if invalid != Some(Invalid::NotFetched) {
            self.fetches.pending.remove(name);
        }
        match admits.is_none() && content.is_some() {
            true => self.unused.insert(name.clone()),
            false => self.unused.remove(name),
        };
        // Ignore updates that change nothing for us. Other controllers rewrite their leader election ConfigMaps every few
        // seconds.
        let is_unchanged = content.as_ref().map_or(!is_kept, |it| latest.is_unchanged(it));
        if is_unchanged && latest.invalid.get(name) == invalid.as_ref() {
            return;
        }
        latest.remove(name.0, &name.1);
        content.into_iter().for_each(|object| _ = latest.insert(object));
        latest.invalid.set(name, invalid);
        self.changed.insert(name.clone());
    }
}

/// Drops the metadata that translation does not read. Owners and finalizers may be as large as the entries.
fn slim(object: AnyObject) -> AnyObject {
    let ObjectMeta { name, namespace, uid, resource_version, creation_timestamp, .. } =
        object.metadata().clone();
    let kept =
        ObjectMeta { name, namespace, uid, resource_version, creation_timestamp, ..ObjectMeta::default() };
    if kept == *object.metadata() { object } else { object.with_metadata(kept) }
}

/// Returns the bytes in the entries of a trimmed object, and in the type of a Secret, which may be any text.
fn size(object: &AnyObject) -> usize {
    match object {
        AnyObject::Secret(secret) => {
            let entries: usize = secret.data.iter().flatten().map(|(_, entry)| entry.0.len()).sum();
            // The author of a Secret chooses how many custom entries it has, and how long their names are.
            let others = secret.data.iter().flatten().filter(|(name, _)| !is_well_known_entry(name));
            let names: usize = others.map(|(name, _)| name.len() + size_of::<(String, Vec<u8>)>()).sum();
            entries + names + secret.type_.as_ref().map_or(0, String::len)
        }
        AnyObject::ConfigMap(map) => {
            // The author of a ConfigMap chooses how many custom entries it has, and how long their names are.
            let overhead =
                |name: &str| if name == AUTHORITY_ENTRY { 0 } else { name.len() + size_of::<[String; 2]>() };
            map.data.iter().flatten().map(|(name, entry)| overhead(name) + entry.len()).sum()
        }
        _ => 0,
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use futures::FutureExt;
    use k8s_openapi::api::core::v1::Secret;
    use postern_controller_support::Cluster;

    use super::*;

    const SECRETS: WatchTarget = WatchTarget::Input(Kind::Secret);

    #[tokio::test]
    async fn object_that_nothing_refers_to_is_dropped_before_its_list_ends() {
        let mut contents =
            Contents::new(Cluster::default().client(), &Settings::default(), Telemetry::default());
        let secret = Arc::new(Secret::default());
        let object = Parsed::Input(AnyObject::Secret(Arc::clone(&secret)));
        let mut latest = ObjectSet::default();
        contents.update(&(Kind::Secret, object.key()), Some(object), &mut latest);
        assert!(contents.changed.is_empty());
        assert_eq!((Arc::strong_count(&secret), contents.known.len()), (1, 1));
    }

    #[tokio::test]
    async fn list_waits_for_references_and_for_thestore() {
        let mut contents =
            Contents::new(Cluster::default().client(), &Settings::default(), Telemetry::default());
        let (queue, store) = mpsc::channel(1024);
        let mut events = contents.pace(SECRETS, stream::repeat_with(|| Event::Init).boxed(), &queue);
        for (kind, queued) in [(Kind::Gateway, 0), (Kind::EndpointSlice, MAX_QUEUED + 1)] {
            let unlisted = [WatchTarget::Input(kind)];
            contents.follow_references(&mut ObjectSet::default(), unlisted.into_iter());
            while let Some(Some(event)) = tokio::task::unconstrained(events.next()).now_or_never() {
                assert!(queue.try_send(WatchEvent { target: SECRETS, epoch: 0, event }).is_ok());
            }
            assert_eq!(store.len(), queued);
        }
    }
}
