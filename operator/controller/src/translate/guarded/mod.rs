//! Translates despite panics: an object that causes one keeps its last good state, and its status says so. Without such a state
//! it is left out, unless it protects requests: then a placeholder object refuses those requests.

use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::{Duration, Instant};

use postern_config::{ObjectKey, RouteName};
use postern_translate::api::{Condition, ConditionStatus, ParentStatus, RouteStatus};
use postern_translate::kinds::{AnyRoute, Kind, ObjectRef, ObjectSet, Role};
use postern_translate::snapshot::Snapshot;
use postern_translate::{Translation, Translator, unread};

/// A translation, and the objects that had to be held back because they make translation panic.
#[derive(Debug)]
pub struct Guarded {
    /// The translation; `None` if it panics whichever objects are left out. The last translation then stays in force.
    pub translation: Option<Translation>,
    /// The objects as they were translated, with earlier versions or placeholders in place of the `suspects`.
    pub objects: ObjectSet,
    /// The objects that make translation panic: each was translated in an earlier version, or not at all.
    pub suspects: Suspects,
}

/// Objects that made translation panic.
#[derive(Clone, Debug, Default)]
pub struct Suspects {
    /// The names of the objects.
    pub names: Vec<ObjectRef>,
    /// The versions of the objects that caused the panic.
    states: ObjectSet,
    /// Whether these objects need the minimal fail-closed placeholders, without matches or targets, because translation also
    /// panics on placeholders that keep them.
    needs_minimal: bool,
    /// When translation last panicked on these objects. They are tried again `RETRY_INTERVAL` later.
    tried: Option<Instant>,
}

/// How often unchanged objects that made translation panic are tried again: another object may have contributed to the panic.
const RETRY_INTERVAL: Duration = Duration::from_secs(60);

impl Suspects {
    /// Records the named objects, which have just made translation panic, in their present versions.
    fn new(names: Vec<ObjectRef>, objects: &ObjectSet) -> Self {
        let mut states = ObjectSet::default();
        names.iter().for_each(|(kind, key)| states.copy_from(objects, *kind, key));
        Self { names, states, needs_minimal: false, tried: Some(Instant::now()) }
    }

    /// Returns whether translation would most likely panic again.
    fn are_unchanged(&self, objects: &ObjectSet) -> bool {
        let is_unchanged =
            |(kind, key): &ObjectRef| objects.get(*kind, key).is_some_and(|it| self.states.is_unchanged(&it));
        self.tried.is_some_and(|at| at.elapsed() < RETRY_INTERVAL)
            && !self.names.is_empty()
            && self.names.iter().all(is_unchanged)
    }
}

/// Translates a `snapshot` of the cluster's objects, without the changes that make translation panic. `former` has the objects of
/// the last translation, and `suspects` those that caused a panic then.
pub fn guarded(
    translator: &mut Translator,
    snapshot: Snapshot,
    former: &ObjectSet,
    suspects: &Suspects,
) -> Guarded {
    // If the objects that caused the last panic are unchanged, hold them back again without searching for the cause, so that one
    // broken object does not slow down every translation.
    if suspects.are_unchanged(&snapshot.objects)
        && let Some((translation, objects)) =
            isolated(translator, &snapshot, former, &suspects.names, suspects.needs_minimal)
    {
        return Guarded { translation: Some(translation), objects, suspects: suspects.clone() };
    }
    if let Some(translation) = try_incremental(translator, &snapshot) {
        let suspects = Suspects::default();
        return Guarded { translation: Some(translation), objects: snapshot.objects, suspects };
    }
    let (nothing, names) = (ObjectSet::default(), &suspects.names);
    let is_known = !names.is_empty() && try_translate(&replace(&snapshot, names, &nothing)).is_some();
    let names = if is_known { names.clone() } else { find_poisoned(&snapshot) };
    let mut suspects = Suspects::new(names, &snapshot.objects);
    for (earlier, is_minimal) in [(former, false), (&nothing, false), (&nothing, true)] {
        suspects.needs_minimal = is_minimal;
        if let Some((translation, objects)) =
            isolated(translator, &snapshot, earlier, &suspects.names, is_minimal)
        {
            return Guarded { translation: Some(translation), objects, suspects };
        }
    }
    Guarded { translation: None, objects: snapshot.objects, suspects }
}

/// Translates with the earlier versions of the `poisoned` objects, which cause panics, and says so in their statuses. Also
/// returns the objects that were translated, or `None` if this translation panics as well.
fn isolated(
    translator: &mut Translator,
    snapshot: &Snapshot,
    earlier: &ObjectSet,
    poisoned: &[ObjectRef],
    is_minimal: bool,
) -> Option<(Translation, ObjectSet)> {
    let mut harmless = replace(snapshot, poisoned, earlier);
    for (kind, key) in poisoned {
        let targets = |objects| {
            ObjectSet::descendant(objects, *kind, key)
                .map(|policy| (policy.target_refs, policy.target_selectors))
        };
        // Use a fail-closed placeholder if the object has no earlier version, or is a policy whose targets have changed: the
        // earlier version would not protect the new targets.
        if (earlier.get(*kind, key).is_none() || targets(earlier) != targets(&snapshot.objects))
            && let Some(stand_in) = unread::untranslatable(&snapshot.objects, *kind, key, is_minimal)
        {
            harmless.objects.insert(stand_in);
        }
    }
    let mut translation = try_incremental(translator, &harmless)?;
    for (kind, key) in poisoned {
        report(&mut translation, snapshot, *kind, key);
    }
    Some((translation, harmless.objects))
}

fn try_translate(snapshot: &Snapshot) -> Option<Translation> {
    try_incremental(&mut Translator::default(), snapshot)
}

/// Translates incrementally; `None` if translation panics. The translator has then kept nothing, and starts afresh.
fn try_incremental(translator: &mut Translator, snapshot: &Snapshot) -> Option<Translation> {
    let translate = || {
        #[cfg(test)]
        tests::panic_if_poisoned(snapshot);
        translator.translate(snapshot)
    };
    catch_unwind(AssertUnwindSafe(translate)).ok()
}

/// Finds the objects that make translation panic. Kinds are added in stages, because an object has no effect without those that
/// it attaches to: classes and supporting objects, Gateways, ListenerSets, routes, and last policies.
fn find_poisoned(snapshot: &Snapshot) -> Vec<ObjectRef> {
    let mut stages: [Vec<ObjectRef>; 5] = Default::default();
    for (kind, key) in snapshot.objects.names() {
        let stage = match kind.role() {
            Role::Gateway => 1,
            Role::ListenerSet => 2,
            Role::Route | Role::Ingress => 3,
            Role::Descendant => 4,
            Role::Class | Role::Support => 0,
        };
        stages[stage].push((kind, key));
    }
    let nothing = ObjectSet::default();
    let mut poisoned = Vec::new();
    let mut harmless = replace(snapshot, &stages[1..].concat(), &nothing);
    for stage in stages {
        harmless = replace(&harmless, &stage, &snapshot.objects);
        let found = bisect(&harmless, &stage, 0..stage.len());
        harmless = replace(&harmless, &found, &nothing);
        poisoned.extend(found);
    }
    poisoned
}

/// Returns which of `all[range]` make translation panic when the rest of `all` is left out.
fn bisect(snapshot: &Snapshot, all: &[ObjectRef], range: Range<usize>) -> Vec<ObjectRef> {
    let nothing = ObjectSet::default();
    let without_rest = replace(snapshot, &all[..range.start], &nothing);
    if range.is_empty() || try_translate(&replace(&without_rest, &all[range.end..], &nothing)).is_some() {
        return Vec::new();
    }
    if range.len() == 1 {
        return all[range].to_vec();
    }
    let middle = range.start + range.len() / 2;
    [bisect(snapshot, all, range.start..middle), bisect(snapshot, all, middle..range.end)].concat()
}

/// Returns the snapshot with some objects as they are in another set, or without them.
fn replace(snapshot: &Snapshot, some: &[ObjectRef], other: &ObjectSet) -> Snapshot {
    let mut snapshot = snapshot.clone();
    some.iter().for_each(|(kind, key)| snapshot.objects.copy_from(other, *kind, key));
    snapshot
}

/// Sets the status of an object that makes translation panic. Its other conditions describe its earlier version.
fn report(translation: &mut Translation, snapshot: &Snapshot, kind: Kind, key: &ObjectKey) {
    let (objects, statuses) = (&snapshot.objects, &mut translation.statuses);
    let entries = |route: &AnyRoute<'_>| {
        let parents = route.parent_refs.iter().cloned().filter_map(|mut parent_ref| {
            let namespace = parent_ref.namespace.get_or_insert_with(|| key.namespace.clone());
            let parent = ObjectKey::new(namespace.as_str(), parent_ref.name.as_str());
            let is_ours = match Kind::find_in(&parent_ref.group, &parent_ref.kind) {
                Some(Kind::Gateway) => statuses.gateways.contains_key(&parent),
                Some(Kind::ListenerSet) => statuses.listener_sets.contains_key(&parent),
                _ => false,
            };
            let controller_name = snapshot.settings.controller_name.clone();
            let conditions = vec![internal_error(route.metadata.generation)];
            is_ours.then_some(ParentStatus { parent_ref, controller_name, conditions })
        });
        RouteStatus { parents: parents.collect() }
    };
    if let Some(kind) = kind.as_route() {
        let name = RouteName { key: key.clone(), kind };
        let status = objects.route(&name).map(|route| Arc::new(entries(&route)));
        statuses.routes.extend(status.map(|status| (name, status)));
        return;
    }
    // Besides routes, only Gateways and ListenerSets report the panic in their `Accepted` condition.
    let (conditions, generation) = match kind {
        Kind::Gateway => {
            let Some(gateway) = objects.gateways.get(key) else { return };
            let present = || Arc::new(gateway.status.clone().unwrap_or_default());
            let status = statuses.gateways.entry(key.clone()).or_insert_with(present);
            (&mut Arc::make_mut(status).conditions, gateway.metadata.generation)
        }
        Kind::ListenerSet => {
            let Some(set) = objects.listener_sets.get(key) else { return };
            let present = || Arc::new(set.status.clone().unwrap_or_default());
            let status = statuses.listener_sets.entry(key.clone()).or_insert_with(present);
            (&mut Arc::make_mut(status).conditions, set.metadata.generation)
        }
        _ => return,
    };
    conditions.retain(|condition| condition.kind != "Accepted");
    conditions.insert(0, internal_error(generation));
}

fn internal_error(generation: Option<i64>) -> Condition {
    Condition {
        kind: "Accepted".into(),
        status: ConditionStatus::False,
        reason: "InternalError".into(),
        message:
            "Postern cannot process this object because of a bug; its last working version, if any, is still served: change \
             the object, and please report the bug with the operator's log"
            .into(),
        observed_generation: generation.or(Some(1)),
        last_transition_time: None,
    }
}

#[cfg(test)]
pub mod tests;
