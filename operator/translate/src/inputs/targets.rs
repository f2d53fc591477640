//! The targets of policies, and an index of the policies of all kinds by their targets.

use std::fmt;

use postern_api::kinds::ObjectSet;
use postern_api::types::{GROUP, GatewaySpec, Kind, ListenerSetSpec, PolicyTargetReference, XBackendSpec};
use postern_config::{BackendKind, ObjectKey, RouteKind, SharedMap};

use super::grants::{SERVICE, SERVICE_IMPORT};

/// A kind of object that policies can target.
#[derive(Clone, Copy, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub(crate) enum ObjectKind {
    /// Its sections are its own listeners.
    Gateway,
    /// Its sections are its listeners.
    ListenerSet,
    /// Its sections are the rules that have a name.
    Route(RouteKind),
    /// Its sections are the TCP ports that have a name.
    Service,
    /// Its sections are like those of a Service.
    ServiceImport,
    /// It has no sections.
    XBackend,
}

impl From<BackendKind> for ObjectKind {
    fn from(kind: BackendKind) -> Self {
        match kind {
            BackendKind::Service => Self::Service,
            BackendKind::ServiceImport => Self::ServiceImport,
            BackendKind::XBackend => Self::XBackend,
        }
    }
}

impl ObjectKind {
    /// Returns the API group, which is empty for the core group.
    pub(crate) fn group(self) -> &'static str {
        match self {
            Self::Gateway | Self::ListenerSet | Self::Route(_) => GROUP,
            Self::Service => SERVICE.group,
            Self::ServiceImport => SERVICE_IMPORT.group,
            Self::XBackend => XBackendSpec::GROUP,
        }
    }

    /// Returns the name, as in `kind:`.
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::Gateway => GatewaySpec::KIND,
            Self::ListenerSet => ListenerSetSpec::KIND,
            Self::Route(kind) => kind.as_str(),
            Self::Service => SERVICE.kind,
            Self::ServiceImport => SERVICE_IMPORT.kind,
            Self::XBackend => XBackendSpec::KIND,
        }
    }

    /// Returns what messages call a section of such an object.
    pub(crate) fn section_noun(self) -> &'static str {
        match self {
            Self::Gateway | Self::ListenerSet => "listener",
            Self::Route(_) => "rule",
            Self::Service | Self::ServiceImport => "port",
            Self::XBackend => "section",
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
    /// Returns the object that a reference of a policy in `namespace` names; `None` if no policy can target its kind.
    pub(crate) fn named(reference: &PolicyTargetReference, namespace: &str) -> Option<Self> {
        let others = [
            ObjectKind::Gateway,
            ObjectKind::ListenerSet,
            ObjectKind::Service,
            ObjectKind::ServiceImport,
            ObjectKind::XBackend,
        ];
        let mut kinds = others.into_iter().chain(RouteKind::ALL.iter().copied().map(ObjectKind::Route));
        let kind = kinds.find(|kind| reference.group == kind.group() && reference.kind == kind.as_str())?;
        Some(Self { kind, key: ObjectKey::new(namespace, &*reference.name) })
    }
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} `{}`", self.kind.as_str(), self.key)
    }
}

/// One `targetRef` of one policy. The order of the fields is that of the index.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub(crate) struct TargetEntry {
    /// The kind of the policy, as in `kind:`.
    kind: &'static str,
    pub(crate) target: Target,
    pub(crate) policy: ObjectKey,
    /// The `sectionName`; `None` is the whole target.
    pub(crate) section: Option<String>,
}

/// The `targetRefs` of all policies. It is updated only for the policies that change.
#[derive(Clone, Debug, Default)]
pub(super) struct Targets(SharedMap<TargetEntry, ()>);

impl Targets {
    /// Follows the change of one policy between two states of all objects. Returns the targets that it has, or had before.
    pub(super) fn refresh(
        &mut self,
        kind: &str,
        key: &ObjectKey,
        [old, new]: [&ObjectSet; 2],
    ) -> Vec<Target> {
        let mut targets = Vec::new();
        for (objects, value) in [(old, None), (new, Some(()))] {
            let Some(policy) = objects.descendant(kind, key) else { continue };
            for reference in policy.target_refs {
                let Some(target) = Target::named(reference, &key.namespace) else { continue };
                let section = reference.section().map(str::to_owned);
                let entry = TargetEntry { kind: policy.kind, target, policy: key.clone(), section };
                self.0.set(&entry, value);
                targets.push(entry.target);
            }
        }
        targets
    }

    /// Returns the entries of the policies of a kind that name a target.
    pub(super) fn of(&self, kind: &'static str, target: &Target) -> Vec<&TargetEntry> {
        let first =
            TargetEntry { kind, target: target.clone(), policy: ObjectKey::new("", ""), section: None };
        let rest = self.0.range(first..).map(|(entry, ())| entry);
        rest.take_while(|entry| entry.kind == kind && entry.target == *target).collect()
    }

    /// Returns the targets of the policies of a kind, in order and each once.
    pub(super) fn all(&self, kind: &str) -> Vec<&Target> {
        let mut targets = Vec::from_iter(self.0.keys().filter(|it| it.kind == kind).map(|it| &it.target));
        targets.dedup();
        targets
    }
}
