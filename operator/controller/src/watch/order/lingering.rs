//! Keeps a protecting policy in force for [`LINGER`] on the targets from which it was removed. Helm deletes a policy just before
//! its route, which would otherwise leave the route unprotected for a moment.
//!
//! This temporary ("lingering") copy of the policy is added to the latest state like any object. Its creation and deletion are
//! held back and confirmed like any other change.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{ObjectMeta, Time};
use k8s_openapi::jiff::Timestamp;
use postern_config::{ObjectKey, lingering};
use postern_translate::kinds::{AnyObject, Kind, ObjectRef, ObjectSet};
use tokio::time::Instant;

use super::guards::{Target, Targets, guards_of, refusing_part, targets_of};

/// How long a protecting policy or a protected route stays in force after it is removed.
pub const LINGER: Duration = Duration::from_secs(5);

/// The protecting policies that targets in one namespace have just lost or gained. Lost ones stay in force for a few seconds.
#[derive(Default)]
pub struct LingeringGuards {
    lost: BTreeMap<ObjectRef, LostGuard>,
    /// The policies that were recently attached to each target, by policy kind and target. Until the given time, each can count
    /// as the replacement of a policy that is removed from that target.
    gained: BTreeMap<(Kind, String), (Vec<ObjectRef>, Instant)>,
    /// The policies whose temporary copy has gained or lost a target since the last call of `take_changes`.
    changed: BTreeSet<ObjectRef>,
}

struct LostGuard {
    /// The last version of the policy that has lost a target.
    object: AnyObject,
    /// The lost targets, each with the time until which the policy stays in force on it.
    targets: BTreeMap<String, (Target, Instant)>,
}

/// When the latest versions of protecting policies were replaced or deleted. A watch that repeats such a change must not make the
/// policy refuse requests again.
#[derive(Default)]
pub struct Endings(VecDeque<(SpecVersion, Instant)>);

/// The UID and the generation of an object.
type SpecVersion = (String, i64);

/// Older endings are forgotten, so their policies would stay in force once more.
const MAX_ENDINGS: usize = 256;

impl Endings {
    /// Returns when a change was first received. `is_newest` says whether it certainly is no repetition.
    pub fn time_of(&mut self, states: [&ObjectSet; 2], name: &ObjectRef, is_newest: bool) -> Instant {
        let now = Instant::now();
        let [old, new] = states.map(|objects| {
            let metadata = objects.descendant(name.0, &name.1)?.metadata;
            metadata.uid.clone().zip(metadata.generation)
        });
        let Some(ended) = old.filter(|old| new.as_ref() != Some(old)) else { return now };
        if !is_newest {
            return self.0.iter().find(|(version, _)| *version == ended).map_or(now, |(_, time)| *time);
        }
        self.0.truncate(MAX_ENDINGS - 1);
        self.0.push_front((ended, now));
        now
    }
}

impl LingeringGuards {
    /// Notes the change of a protecting policy, or of the labels that such policies select, from `before` to `latest`. The change
    /// was first received at `since`.
    pub fn note(&mut self, before: &ObjectSet, latest: &ObjectSet, name: &ObjectRef, since: Instant) {
        let [old, new] = [before, latest]
            .map(|objects| if refuses(objects, name) { targets_of(objects, name) } else { Targets::new() });
        for (text, target) in old.iter().filter(|(text, _)| !new.contains_key(*text)) {
            self.lose(before, name, text, target, since);
        }
        new.keys().filter(|text| !old.contains_key(*text)).for_each(|text| self.gain(name, text));

        let [Some(old), Some(new)] = [before, latest].map(|objects| objects.get(name.0, &name.1)) else {
            return;
        };
        if old.metadata().labels != new.metadata().labels {
            let (text, target) = Target::naming(name).into_entry();
            let [old, new] = [before, latest].map(|objects| {
                BTreeSet::from_iter(guards_of(objects, name).into_iter().filter(|it| refuses(objects, it)))
            });
            old.difference(&new).for_each(|guard| self.lose(before, guard, &text, &target, since));
            new.difference(&old).for_each(|guard| self.gain(guard, &text));
        }
    }

    /// Records that the policy `guard` no longer applies to `target`, so that it stays in force there for a few seconds. That is
    /// skipped if the target has just gained a replacement of the same kind, since clients may be unable to pass both policies.
    fn lose(&mut self, before: &ObjectSet, guard: &ObjectRef, text: &str, target: &Target, since: Instant) {
        let now = Instant::now();
        if let Some((gained, end)) = self.gained.get_mut(&(guard.0, text.to_owned())) {
            // If the removed policy was itself attached just now, the policies that were attached with it are not its
            // replacements.
            if *end <= now || gained.contains(guard) {
                gained.clear();
            }
            if gained.pop().is_some() {
                return;
            }
        }
        let Some(object) = before.get(guard.0, &guard.1).filter(|_| now < since + LINGER) else { return };
        let mut targets = self.lost.remove(guard).map(|lost| lost.targets).unwrap_or_default();
        targets.insert(text.to_owned(), (target.clone(), since + LINGER));
        self.lost.insert(guard.clone(), LostGuard { object, targets });
        self.changed.insert(guard.clone());
    }

    fn gain(&mut self, guard: &ObjectRef, text: &str) {
        let rivals =
            self.lost.iter_mut().filter(|(it, lost)| it.0 == guard.0 && lost.targets.contains_key(text));
        if let Some((replaced, lost)) = rivals.max_by_key(|(name, _)| *name == guard) {
            lost.targets.remove(text);
            self.changed.insert(replaced.clone());
            return;
        }
        let end = Instant::now() + LINGER;
        let gained = self.gained.entry((guard.0, text.to_owned())).or_insert((Vec::new(), end));
        gained.0.push(guard.clone());
        gained.1 = end;
    }

    /// Forgets the recently gained and lost policy targets whose time has expired by `time`.
    pub fn expire(&mut self, time: Instant) {
        self.gained.retain(|_, (_, end)| *end > time);
        for (guard, lost) in &mut self.lost {
            if lost.targets.extract_if(.., |_, (_, end)| *end <= time).count() > 0 {
                self.changed.insert(guard.clone());
            }
        }
    }

    /// Returns until when a policy stays in force on each target that it has lost.
    pub fn ends(&self) -> impl Iterator<Item = Instant> {
        self.lost.values().flat_map(|lost| lost.targets.values()).map(|(_, end)| *end)
    }

    /// Returns whether no loss or gain of a protecting policy is recorded.
    pub fn is_empty(&self) -> bool {
        self.lost.is_empty() && self.gained.is_empty()
    }

    /// Takes the changed temporary copies of policies that have lost targets, each with its name. `None` marks an expired copy.
    pub fn take_changes(&mut self) -> Vec<(ObjectRef, Option<AnyObject>)> {
        let mut changes = Vec::new();
        for guard in std::mem::take(&mut self.changed) {
            if self.lost.get(&guard).is_some_and(|lost| lost.targets.is_empty()) {
                self.lost.remove(&guard);
            }
            let key = ObjectKey::new(&guard.1.namespace, lingering::of_policy(&guard.1.name));
            // Give the copy the latest possible creation time. It then loses every conflict with a real policy, and is the first
            // to be left out when a quota is exceeded.
            let metadata = ObjectMeta {
                name: Some(key.name.clone()),
                namespace: Some(key.namespace.clone()),
                creation_timestamp: Some(Time(Timestamp::MAX)),
                ..ObjectMeta::default()
            };
            let object = self.lost.get(&guard).and_then(|lost| {
                refusing_part(&lost.object, lost.targets.values().map(|(target, _)| target))
            });
            changes.push(((guard.0, key), object.map(|object| object.with_metadata(metadata))));
        }
        changes
    }
}

/// Returns whether an object is a policy that can refuse a request, and not the temporary copy of a lost one.
fn refuses(objects: &ObjectSet, (kind, key): &ObjectRef) -> bool {
    !lingering::is_lingering(&key.name)
        && objects.get(*kind, key).is_some_and(|object| refusing_part(&object, [].iter()).is_some())
}
