//! The targets of policies, and an index of the policies of all kinds by their targets.

use std::collections::BTreeSet;
use std::fmt;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::kinds::{AnyDescendant, Kind, ObjectRef, ObjectSet};
use postern_api::types::PolicyTargetReference;
use postern_config::{BackendKind, ObjectKey, RouteKind, RouteName, SharedMap};

use super::selectors::{self, Labeled, Selectable};

/// A kind of object that policies can target.
#[derive(Clone, Copy, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub(crate) enum ObjectKind {
    /// A Gateway. Its sections are its own listeners.
    Gateway,
    /// A ListenerSet. Its sections are its listeners.
    ListenerSet,
    /// A route. Its sections are the rules that have a name.
    Route(RouteKind),
    /// A Service. Its sections are the TCP ports that have a name.
    Service,
    /// A ServiceImport. Its sections are like those of a Service.
    ServiceImport,
    /// An XBackend, which has no sections.
    XBackend,
    /// An InferencePool, which has no sections.
    InferencePool,
}

impl From<BackendKind> for ObjectKind {
    fn from(kind: BackendKind) -> Self {
        match kind {
            BackendKind::Service => Self::Service,
            BackendKind::ServiceImport => Self::ServiceImport,
            BackendKind::XBackend => Self::XBackend,
            BackendKind::InferencePool => Self::InferencePool,
        }
    }
}

impl ObjectKind {
    /// Returns all kinds that policies can target.
    pub(super) fn all() -> impl Iterator<Item = Self> {
        let others = [
            Self::Gateway,
            Self::ListenerSet,
            Self::Service,
            Self::ServiceImport,
            Self::XBackend,
            Self::InferencePool,
        ];
        others.into_iter().chain(RouteKind::ALL.iter().copied().map(Self::Route))
    }

    /// Returns the matching [`BackendKind`], if this is a kind of backend.
    pub(crate) fn backend(self) -> Option<BackendKind> {
        BackendKind::ALL.iter().copied().find(|kind| Self::from(*kind) == self)
    }

    /// Returns the matching [`Kind`].
    pub(crate) fn kind(self) -> Kind {
        match self {
            Self::Gateway => Kind::Gateway,
            Self::ListenerSet => Kind::ListenerSet,
            Self::Route(kind) => kind.into(),
            Self::Service => Kind::Service,
            Self::ServiceImport => Kind::ServiceImport,
            Self::XBackend => Kind::XBackend,
            Self::InferencePool => Kind::InferencePool,
        }
    }

    /// Returns what messages call a section of such an object.
    pub(crate) fn section_noun(self) -> &'static str {
        match self {
            Self::Gateway | Self::ListenerSet => "listener",
            Self::Route(_) => "rule",
            Self::Service | Self::ServiceImport => "port",
            Self::XBackend | Self::InferencePool => "section",
        }
    }
}

/// An object that policies can target. It need not exist.
#[derive(Clone, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub(crate) struct Target {
    pub(crate) kind: ObjectKind,
    pub(crate) key: ObjectKey,
}

impl Target {
    /// Returns a Gateway as a target.
    pub(crate) fn gateway(key: &ObjectKey) -> Self {
        Self { kind: ObjectKind::Gateway, key: key.clone() }
    }

    /// Returns a route as a target.
    pub(crate) fn route(name: &RouteName) -> Self {
        Self { kind: ObjectKind::Route(name.kind), key: name.key.clone() }
    }

    /// Returns the name of the route, if the target is a route.
    pub(crate) fn route_name(&self) -> Option<RouteName> {
        let ObjectKind::Route(kind) = self.kind else { return None };
        Some(RouteName { key: self.key.clone(), kind })
    }

    /// Returns the object that a reference of a policy in `namespace` names; `None` if no policy can target its kind.
    pub(crate) fn named(reference: &PolicyTargetReference, namespace: &str) -> Option<Self> {
        let named = Kind::find_in(&reference.group, &reference.kind)?;
        let kind = ObjectKind::all().find(|it| it.kind() == named)?;
        Some(Self { kind, key: ObjectKey::new(namespace, &*reference.name) })
    }
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} `{}`", self.kind.kind(), self.key)
    }
}

/// One `targetRef` of one policy, or one object that it selects. The order of the fields is that of the index.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub(crate) struct TargetEntry {
    /// The kind of the policy.
    kind: Kind,
    pub(crate) target: Target,
    pub(crate) policy: ObjectKey,
    /// The `sectionName`; `None` is the whole target.
    pub(crate) section: Option<String>,
}

/// A target and the section of it that a policy names.
type Place = (Target, Option<String>);

/// The targets of all policies. It is updated only for the policies that change, and for the objects whose labels do.
#[derive(Clone, Debug, Default)]
pub(super) struct Targets {
    entries: SharedMap<TargetEntry, ()>,
    /// The entries by policy. `None` is never stored: it is the lower bound of range queries.
    by_policy: SharedMap<(ObjectRef, Option<Place>), ()>,
    /// The policies that have `targetSelectors`, as a set of (selected kind, policy's namespace and name, policy's kind).
    selecting: SharedMap<(ObjectKind, ObjectKey, Kind), ()>,
}

impl Targets {
    /// Updates the index for one changed policy. Returns the policy's old and new targets.
    pub(super) fn refresh(&mut self, name: &ObjectRef, labeled: &mut Labeled<'_>) -> Vec<Target> {
        let (namespace, policy) = (&name.1.namespace, labeled.objects.descendant(name.0, &name.1));
        let mut now = BTreeSet::from_iter(policy.iter().flat_map(named));
        let may_select =
            !self.selecting.is_empty() || policy.is_some_and(|policy| !policy.target_selectors.is_empty());
        for kind in ObjectKind::all().filter(|_| may_select) {
            let has_kind = |it: &AnyDescendant<'_>| {
                it.target_selectors.iter().any(|it| selectors::kind(it) == Some(kind))
            };
            let policy = policy.filter(has_kind);
            self.selecting.set(&(kind, name.1.clone(), name.0), policy.map(drop));
            let Some(policy) = policy else { continue };
            for selector in policy.target_selectors.iter().filter(|it| selectors::kind(it) == Some(kind)) {
                let selected = labeled.selected(kind, namespace, selector);
                now.extend(selected.into_iter().map(|key| (Target { kind, key: key.clone() }, None)));
            }
        }
        let before = BTreeSet::from_iter(self.places(name).cloned());
        before.symmetric_difference(&now).for_each(|place| self.set(name, place, now.contains(place)));
        before.union(&now).map(|(target, _)| target.clone()).collect()
    }

    /// Updates the index for added, removed and relabeled objects. Each is compared only with the selectors of its own namespace.
    /// Returns the policies that have gained or lost a target, each with that target.
    pub(super) fn follow_labels(&mut self, states: [&ObjectSet; 2]) -> Vec<(ObjectRef, Target)> {
        let (selecting, mut changed) = (self.selecting.clone(), Vec::new());
        let from = |kind, namespace: &str| {
            let rest = selecting
                .range((kind, ObjectKey::new(namespace, ""), Kind::FIRST)..)
                .map(|(entry, ())| entry);
            rest.take_while(move |(other, ..)| *other == kind)
        };
        for kind in ObjectKind::all().filter(|kind| from(*kind, "").next().is_some()) {
            for (key, object) in (Selectable::new(kind).relabeled)(states) {
                let place = (Target { kind, key: key.clone() }, None);
                let policies =
                    from(kind, &key.namespace).take_while(|(_, it, _)| it.namespace == key.namespace);
                for policy in policies.filter_map(|(_, key, kind)| states[1].descendant(*kind, key)) {
                    let is_target = selects(&policy, kind, object) || named(&policy).any(|it| it == place);
                    let name = (policy.kind, policy.key.clone());
                    if is_target != self.by_policy.contains_key(&(name.clone(), Some(place.clone()))) {
                        self.set(&name, &place, is_target);
                        changed.push((name, place.0.clone()));
                    }
                }
            }
        }
        changed
    }

    fn set(&mut self, name: &ObjectRef, place: &Place, is_target: bool) {
        let ((kind, policy), (target, section)) = (name.clone(), place.clone());
        let (entry, of_policy) =
            (TargetEntry { kind, target, policy, section }, (name.clone(), Some(place.clone())));
        if is_target {
            self.entries.insert(entry, ());
            self.by_policy.insert(of_policy, ());
        } else {
            self.entries.remove(&entry);
            self.by_policy.remove(&of_policy);
        }
    }

    /// Returns the targets of a policy, each with the section that it names.
    pub(super) fn places(&self, name: &ObjectRef) -> impl Iterator<Item = &Place> + use<'_> {
        let (rest, name) = (self.by_policy.range((name.clone(), None)..), name.clone());
        rest.take_while(move |((other, _), ())| *other == name).filter_map(|((_, place), ())| place.as_ref())
    }

    /// Returns the entries of the policies of a kind that name a target.
    pub(super) fn of(&self, kind: Kind, target: &Target) -> Vec<&TargetEntry> {
        let first =
            TargetEntry { kind, target: target.clone(), policy: ObjectKey::new("", ""), section: None };
        let rest = self.entries.range(first..).map(|(entry, ())| entry);
        rest.take_while(|entry| entry.kind == kind && entry.target == *target).collect()
    }

    /// Returns the targets of the policies of a kind, in order and each once.
    pub(super) fn all(&self, kind: Kind) -> Vec<&Target> {
        let least = ObjectKey::new("", "");
        let first = TargetEntry { kind, target: Target::gateway(&least), policy: least, section: None };
        let entries =
            self.entries.range(first..).map(|(entry, ())| entry).take_while(|entry| entry.kind == kind);
        let mut targets = Vec::from_iter(entries.map(|entry| &entry.target));
        targets.dedup();
        targets
    }
}

/// Returns what the `targetRefs` of a policy name.
fn named<'a>(policy: &AnyDescendant<'a>) -> impl Iterator<Item = Place> + use<'a> {
    let (key, is_for_tls) = (policy.key, policy.kind == Kind::BackendTlsPolicy);
    policy.target_refs.iter().filter_map(move |reference| {
        let target = match is_for_tls && reference.is_misspelled_service() {
            // A misspelled target kind or group makes a BackendTLSPolicy invalid, so the Service fails closed instead of getting
            // cleartext.
            true => {
                Target { kind: ObjectKind::Service, key: ObjectKey::new(&key.namespace, &reference.name) }
            }
            false => Target::named(reference, &key.namespace)?,
        };
        Some((target, reference.section().map(str::to_owned)))
    })
}

/// Returns whether a policy selects an object of its namespace; `object` is `None` if it was removed.
fn selects(policy: &AnyDescendant<'_>, kind: ObjectKind, object: Option<&ObjectMeta>) -> bool {
    let mut of_kind = policy.target_selectors.iter().filter(|it| selectors::kind(it) == Some(kind));
    object.is_some_and(|object| of_kind.any(|selector| selectors::matches(selector, object)))
}
