//! Tracks the changes since the last translation.

use std::collections::{BTreeMap, BTreeSet};

use postern_api::kinds::{Kind, ObjectRef, ObjectSet, Role};
use postern_api::types::ConfigMap;
use postern_api::{kinds, types};
use postern_config::{ObjectKey, RouteKind, RouteName, SharedMap};

use super::class_policies::ClassPolicies;
use super::dependency::{Subject, Topic};
use super::foreign::ForeignGuards;
use super::parents::Parents;
use super::parsed::Parsed;
use super::quotas::Usage;
use super::selectors::Labeled;
use super::slices::Slices;
use super::targets::{Target, Targets};
use super::{Dependency, Input, Inputs, Refreshed};
use crate::snapshot::{Absence, LastContents, Observed, ObservedGateway, Settings, Snapshot};

/// The previous snapshot with its indexes, and the changes that are still to be translated.
#[derive(Debug, Default)]
pub(crate) struct Previous {
    settings: Option<(Settings, BTreeMap<Kind, Absence>)>,
    objects: ObjectSet,
    observed: SharedMap<ObjectKey, ObservedGateway>,
    last_good: LastContents,
    pub(super) parents: Parents,
    parsed: Parsed,
    usage: Usage,
    pub(super) slices: Slices,
    pub(super) targets: Targets,
    pub(super) class_policies: ClassPolicies,
    pub(super) foreign: ForeignGuards,
    /// Changes that an earlier comparison has found, and that are not translated yet.
    changes: Changes,
}

impl Previous {
    /// Returns the changes in a snapshot, which then becomes the previous one. A caller that finds relevant changes and does not
    /// translate them has to [keep](Self::keep) them.
    pub(crate) fn compare(&mut self, snapshot: &Snapshot) -> Changes {
        let mut changes = std::mem::take(&mut self.changes);
        let is_same = |(settings, absent): &(Settings, BTreeMap<Kind, Absence>)| {
            *settings == snapshot.settings && *absent == snapshot.absent_kinds
        };
        if !self.settings.as_ref().is_some_and(is_same) {
            changes.all = true;
            self.settings = Some((snapshot.settings.clone(), snapshot.absent_kinds.clone()));
        }
        let previous = std::mem::replace(&mut self.objects, snapshot.objects.clone());
        changes.compare([&previous, &self.objects]);
        let remembered = std::mem::replace(&mut self.last_good, snapshot.last_good.clone());
        remembered
            .changed_keys(&self.last_good)
            .for_each(|(map, _)| changes.add(<ConfigMap as Input>::KIND, map));
        let services = self.slices.refresh([&previous.endpoint_slices, &self.objects.endpoint_slices]);
        changes.note(services.iter().map(Subject::EndpointSlices));
        changes.follow_policies(&mut self.targets, [&previous, &self.objects]);
        self.usage.refresh(&snapshot.settings, [&previous, &self.objects], &mut changes);
        self.foreign.refresh([&previous, &self.objects], &mut changes);
        let records_changed = self.follow_workloads(&snapshot.observed, &mut changes);
        self.class_policies.refresh(snapshot, records_changed, &mut changes);
        changes
    }

    /// Notes the changed names and records of workloads. Returns whether any record has changed.
    fn follow_workloads(&mut self, observed: &Observed, changes: &mut Changes) -> bool {
        let now = match observed {
            Observed::Known(gateways) => gateways.clone(),
            Observed::Assumed => SharedMap::default(),
        };
        let before = std::mem::replace(&mut self.observed, now);
        let renamed = before.changes(&self.observed).filter(|change| {
            let [old, new] = [change.old, change.new].map(|it| it.and_then(|it| it.workload_name.as_ref()));
            old != new
        });
        changes.note(renamed.map(|change| Subject::WorkloadName(change.key)));
        let recorded = Vec::from_iter(before.changes(&self.observed).filter(|change| {
            let [old, new] = [change.old, change.new].map(|gateway| gateway?.record.as_ref());
            old != new
        }));
        changes.note(recorded.iter().map(|change| Subject::Record(change.key)));
        !recorded.is_empty()
    }

    /// Stores changes that `compare` has found and that were not translated, so that its next call returns them too.
    pub(crate) fn keep(&mut self, changes: Changes) {
        self.changes = changes;
    }

    /// Keeps the listeners that routes attach to, the parse cache and the quota usage of a finished translation.
    pub(crate) fn take_over(&mut self, inputs: Inputs<'_>) {
        (self.parents, self.parsed, self.usage) = (inputs.parents, inputs.parsed, inputs.usage);
    }

    /// Takes the parse cache, without the entries of removed objects.
    pub(super) fn take_parsed(&mut self) -> Parsed {
        std::mem::take(&mut self.parsed).without_removed()
    }

    /// Takes the quota usage of the namespaces.
    pub(super) fn take_usage(&mut self) -> Usage {
        std::mem::take(&mut self.usage)
    }
}

/// The objects and other inputs that have changed since the previous translation.
#[derive(Debug, Default)]
pub(crate) struct Changes {
    /// Whether the settings changed, which invalidates every result.
    pub(super) all: bool,
    /// Objects that were added, removed or changed, by kind.
    objects: BTreeMap<Kind, BTreeSet<ObjectKey>>,
    /// The targets whose policies were added, removed or changed, each with the kind of those policies.
    targets: BTreeSet<(Kind, Target)>,
    /// The hash of each changed input (a `Subject`), including those of `objects`. Cached results that depend on one of them are
    /// outdated. Nothing is added while `all` is set.
    pub(super) topics: BTreeSet<Topic>,
}

impl Changes {
    /// Adds the differences between the old and the new objects. Changes of listeners are added later, by the Gateway stage.
    fn compare(&mut self, states: [&ObjectSet; 2]) {
        self.compare_all(states);
        let services = states[0].services.changes(&states[1].services);
        let readdressed = services.filter(|change| change.differs_in(|service| &service.status));
        self.note(readdressed.map(|change| Subject::ServiceStatus(change.key)));
        states[0].invalid.changed_keys(&states[1].invalid).for_each(|(kind, key)| self.add(*kind, key));
        let sets = self.objects.get(&Kind::ListenerSet).into_iter().flatten();
        let gateways = sets.flat_map(|key| {
            let states = states.map(|objects| objects.listener_sets.get(key));
            states.into_iter().flatten().filter_map(|set| set.spec.parent_ref.gateway(&key.namespace))
        });
        let gateways: Vec<ObjectKey> = gateways.collect();
        // `Workloads` is always marked as changed, without a comparison. That is cheap, because few results depend on whether a
        // workload exists, and each of them is recomputed only if its answer differs.
        self.note(gateways.iter().map(Subject::ListenerSets).chain([Subject::Workloads]));
    }

    /// Updates the index of policy targets for the policies and labels that changed, and marks the old and new targets as
    /// changed.
    fn follow_policies(&mut self, index: &mut Targets, states: [&ObjectSet; 2]) {
        let (mut targets, mut labeled) = (Vec::new(), Labeled::new(states[1]));
        for ((kind, policy), target) in index.follow_labels(states) {
            self.note([Subject::Selected(kind, &policy)]);
            targets.push((kind, target));
        }
        for (kind, keys) in self.objects.iter().filter(|(kind, _)| kind.role() == Role::Descendant) {
            let of_kind = keys.iter().flat_map(|key| index.refresh(&(*kind, key.clone()), &mut labeled));
            targets.extend(of_kind.map(|target| (*kind, target)));
        }
        targets.into_iter().for_each(|(kind, target)| self.add_policy_target(kind, target));
    }

    /// Records that policies of a kind were added to a target, removed from it or changed.
    pub(super) fn add_policy_target(&mut self, kind: Kind, target: Target) {
        self.note([Subject::Policies(kind, &target)]);
        self.targets.insert((kind, target));
    }

    /// Records that a policy's target may now be served by other Gateways, or served differently.
    pub(crate) fn add_served(&mut self, target: &Target) {
        self.note([Subject::Served(target)]);
    }

    /// Returns the targets whose policies of a kind were added, removed or changed.
    pub(crate) fn policy_targets<K: Input>(&self) -> impl Iterator<Item = &Target> {
        self.targets.iter().filter(|(kind, _)| *kind == K::KIND).map(|(_, target)| target)
    }

    pub(super) fn note<'a>(&mut self, subjects: impl IntoIterator<Item = Subject<'a>>) {
        if !self.all {
            self.topics.extend(subjects.into_iter().map(Subject::topic));
        }
    }

    /// Adds the Ingresses that were translated again, or are gone.
    pub(crate) fn add_ingresses<V>(&mut self, refreshed: &Refreshed<ObjectKey, V>) {
        self.note(refreshed.keys().map(Subject::Ingress));
    }

    /// Adds the Ingresses that were converted again, or are gone.
    pub(crate) fn add_conversions(&mut self, ingresses: &BTreeSet<ObjectKey>) {
        ingresses.iter().for_each(|key| self.add(Kind::Ingress, key));
    }

    /// Marks an object as changed: either the object itself, or something that decides how it is translated.
    pub(super) fn add(&mut self, kind: Kind, key: &ObjectKey) {
        self.objects.entry(kind).or_default().insert(key.clone());
        self.note([
            Subject::Object(kind, key),
            Subject::Namespace(kind, &key.namespace),
            Subject::Kind(kind),
        ]);
    }

    fn compare_kind<K: Input>(&mut self, states: [&ObjectSet; 2]) {
        let [old, new] = states.map(K::objects);
        for change in old.changes(new) {
            if !change.old.zip(change.new).is_some_and(|(old, new)| is_same(&**old, &**new)) {
                self.add(K::KIND, change.key);
            }
        }
    }

    /// Returns whether any of these dependencies has changed.
    pub(crate) fn invalidate(&self, dependencies: &[Dependency], inputs: &Inputs<'_>) -> bool {
        let is_outdated = |dependency: &Dependency| match dependency {
            _ if !self.topics.contains(&dependency.topic()) => false,
            Dependency::About(_) => true,
            Dependency::Grant(reference, answer) => inputs.is_granted(reference) != *answer,
            Dependency::Workload(gateway, answer) => inputs.observes_workload(gateway) != *answer,
        };
        self.all || dependencies.iter().any(is_outdated)
    }

    /// Returns whether a translation is needed regardless of any dependencies: the settings, a policy's target, or an object such
    /// as a route has changed. A change of a supporting object, such as a Secret, needs one only if a cached result depends on
    /// it.
    pub(crate) fn matter_by_themselves(&self) -> bool {
        self.all || !self.targets.is_empty() || self.objects.keys().any(|kind| kind.role() != Role::Support)
    }

    /// Returns the objects of a kind that were added, removed or changed.
    pub(crate) fn objects<K: Input>(&self) -> impl Iterator<Item = ObjectKey> {
        self.objects.get(&K::KIND).into_iter().flatten().cloned()
    }

    /// Returns the objects of all kinds that were added, removed or changed.
    pub(super) fn by_kind(&self) -> impl Iterator<Item = (Kind, &BTreeSet<ObjectKey>)> {
        self.objects.iter().map(|(kind, keys)| (*kind, keys))
    }

    /// Returns the routes, Ingresses, Gateways and ListenerSets that were added, removed or changed, by kind and name.
    pub(super) fn routes_and_parents(&self) -> Vec<ObjectRef> {
        let changed = self
            .by_kind()
            .filter(|(kind, _)| kind.is_route() || matches!(kind, Kind::Gateway | Kind::ListenerSet));
        changed.flat_map(|(kind, keys)| keys.iter().map(move |key| (kind, key.clone()))).collect()
    }

    /// Returns the routes that were added, removed or changed.
    pub(crate) fn routes(&self) -> impl Iterator<Item = RouteName> {
        let of_kind = |kind: &'static RouteKind| {
            let changed = self.objects.get(&(*kind).into()).into_iter().flatten();
            changed.map(move |key| RouteName { key: key.clone(), kind: *kind })
        };
        RouteKind::ALL.iter().flat_map(of_kind)
    }
}

/// Returns whether two versions of an object translate to the same result.
fn is_same<K: Input>(old: &K, new: &K) -> bool {
    let identity = |object: &K| {
        let metadata = object.metadata();
        (metadata.generation, metadata.creation_timestamp.as_ref().map(|time| time.0))
    };
    identity(old) == identity(new)
        && old.metadata().uid == new.metadata().uid
        && old.metadata().owner_references == new.metadata().owner_references
        // Watches keep only the annotations that translation reads, so all of them can be compared.
        && old.metadata().annotations == new.metadata().annotations
        && old.content() == new.content()
}

macro_rules! compare_all {
    (
        $($role:ident { $($field:ident: $type:ident = $group:tt $kind:literal $versions:tt $scope:ident $($schema:ident)?,)+ })+
    ) => {
        impl Changes {
            fn compare_all(&mut self, states: [&ObjectSet; 2]) {
                $($(self.compare_kind::<types::$type>(states);)+)+
            }
        }
    };
}
kinds!(compare_all);
