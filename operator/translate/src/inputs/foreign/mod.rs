//! Indexes the access checks of other implementations by target. Postern cannot apply these checks, so their targets fail closed.

mod listeners;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::kinds::{Kind, ObjectSet, Role};
use postern_api::manifest::{ENVOY_GATEWAY, Foreign};
use postern_config::{ObjectKey, SharedMap};
use postern_convert::foreign::IGNORE;
use postern_convert::foreign::annotations::{self, Annotation};
use postern_convert::foreign::policies::{self, Replaced};
use postern_convert::targets::{Index, REPLACES};

pub(crate) use self::listeners::ParentGuards;
use super::dependency::Subject;
use super::selectors::Selectable;
use super::targets::ObjectKind;
use super::{Changes, Inputs};
use crate::refusal::{Reason, Refusal};

/// Another implementation's access check on one object, from a policy or an annotation.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ForeignGuard {
    /// The listener, rule or port that the access check names; `None` is the whole object.
    pub(crate) section: Option<String>,
    /// Whether the access check works only for HTTP requests.
    pub(crate) needs_http: bool,
    /// The error for the target's status, which names the access check and the fix.
    pub(crate) refusal: Refusal,
}

impl ForeignGuard {
    /// Returns whether the check covers `section`, one of `all` in its target. A check for an unknown section covers them all.
    pub(crate) fn covers<'a>(&self, section: Option<&str>, mut all: impl Iterator<Item = &'a str>) -> bool {
        self.section.as_deref().is_none_or(|own| Some(own) == section || all.all(|name| name != own))
    }
}

/// Other implementations' access policies, by the name and kind of their targets. A policy is in the namespace of its targets.
#[derive(Clone, Debug, Default)]
pub(super) struct ForeignGuards(SharedMap<(ObjectKey, Kind), Arc<[ForeignGuard]>>);

impl ForeignGuards {
    /// Updates the index from the old to the new objects. A target whose access checks differ counts as changed.
    pub(super) fn refresh(&mut self, states @ [_, objects]: [&ObjectSet; 2], changes: &mut Changes) {
        let namespaces = outdated_namespaces(states, changes);
        if namespaces.is_empty() {
            return;
        }
        let by_policies = Replaced::by(objects.descendants().map(|it| (it.key, it.metadata)));
        for namespace in namespaces {
            let before = self.0.clone();
            let before = before.range((ObjectKey::new(&namespace, ""), Kind::FIRST)..).map(|(name, _)| name);
            let before = before.take_while(|(key, _)| key.namespace == namespace);
            let mut now = of_namespace(objects, &namespace, &by_policies);
            before.for_each(|name| _ = now.entry(name.clone()).or_default());
            for (name, guards) in now {
                if self.0.get(&name).is_none_or(|before| **before != *guards) {
                    changes.add(name.1, &name.0);
                    self.0.set(&name, (!guards.is_empty()).then(|| guards.into()));
                }
            }
        }
    }
}

impl Inputs<'_> {
    /// Returns other implementations' access checks on an object: from its annotations, if it exists, and from policies.
    pub(crate) fn foreign_guards(
        &self,
        kind: Kind,
        key: &ObjectKey,
        metadata: Option<&ObjectMeta>,
    ) -> Vec<ForeignGuard> {
        self.read(Subject::Object(kind, key));
        let annotated = metadata.and_then(|it| annotations::of(kind, it).find(|it| it.is_guard));
        let annotated = annotated.map(|Annotation { name, vendor, .. }| ForeignGuard {
            section: None,
            needs_http: false,
            refusal: Reason::ForeignGuard.because(format!(
                "requests are refused, because Postern cannot apply the annotation `{name}` of {vendor} on {kind} `{key}`: \
                 replace it with an AccessPolicy, or add the annotation `{IGNORE}: \"true\"` there"
            )),
        });
        let policies = self.foreign.0.get(&(key.clone(), kind));
        annotated.into_iter().chain(policies.into_iter().flat_map(|all| all.iter().cloned())).collect()
    }
}

fn policies_in<'a>(objects: &'a ObjectSet, namespace: &'a str) -> impl Iterator<Item = &'a Foreign> {
    let rest = objects.foreign.range((ObjectKey::new(namespace, ""), String::new())..).map(|(_, it)| &**it);
    rest.take_while(move |policy| policy.key.namespace == namespace)
}

/// Returns the namespaces in which other implementations' policies may have other targets than before.
fn outdated_namespaces(states @ [old, new]: [&ObjectSet; 2], changes: &Changes) -> BTreeSet<String> {
    let mut outdated =
        BTreeSet::from_iter(old.foreign.changed_keys(&new.foreign).map(|(key, _)| key.namespace.clone()));
    if new.foreign.is_empty() {
        return outdated;
    }
    let mut touched = BTreeSet::new();
    for (kind, keys) in changes.by_kind() {
        match kind {
            // Some policies of other implementations cover all Gateways of their vendor's GatewayClasses.
            Kind::GatewayClass => touched.extend(new.foreign.keys().map(|(key, _)| &key.namespace)),
            Kind::Namespace => touched.extend(keys.iter().map(|key| &key.name)),
            _ if kind.is_service() || kind.role() != Role::Support => {
                touched.extend(keys.iter().map(|key| &key.namespace))
            }
            _ => {}
        }
    }
    let relabeled = ObjectKind::all().flat_map(|kind| (Selectable::new(kind).relabeled)(states));
    touched.extend(relabeled.map(|(key, _)| &key.namespace));
    outdated.extend(touched.into_iter().filter(|it| policies_in(new, it).next().is_some()).cloned());
    outdated
}

/// Returns the access checks that other implementations' policies put on the objects of a namespace, by target. `by_policies`
/// lists the policies that one of Postern's has replaced, which do not count.
fn of_namespace(
    objects: &ObjectSet,
    namespace: &str,
    by_policies: &Replaced,
) -> BTreeMap<(ObjectKey, Kind), Vec<ForeignGuard>> {
    let mut found = BTreeMap::<_, Vec<_>>::new();
    let is_open =
        |policy: &&Foreign| policies::is_guard(policy) && !policies::is_resolved(policy, by_policies);
    let guards = Vec::from_iter(policies_in(objects, namespace).filter(is_open));
    if guards.is_empty() {
        return found;
    }
    let candidates = ObjectKind::all().flat_map(|kind| {
        let all = (Selectable::new(kind).in_namespace)(objects, namespace).into_iter();
        // No other implementation sees the routes that Ingresses are converted into.
        let written = all.filter(|(key, _)| !key.is_converted());
        written.filter_map(move |(key, metadata)| Some((kind.kind(), key, metadata?)))
    });
    let candidates = Vec::from_iter(candidates);
    let by_targets = Replaced::by(candidates.iter().map(|(_, key, metadata)| (*key, *metadata)));
    let index = Index::among(objects, candidates);
    for policy in guards.into_iter().filter(|policy| !policies::is_resolved(policy, &by_targets)) {
        let (refusal, needs_http) = (refusal(policy), policies::needs_http(policy));
        for target in
            policies::targets(policy, &index).into_iter().filter(|it| policies::may_close(policy, it))
        {
            let guard = ForeignGuard { section: target.section, needs_http, refusal: refusal.clone() };
            found.entry((target.key, target.kind)).or_default().push(guard);
        }
    }
    found
}

fn refusal(Foreign { group, kind, key, .. }: &Foreign) -> Refusal {
    let fix = match group.as_str() {
        ENVOY_GATEWAY => "convert it with `postern from-envoy-gateway`".into(),
        _ => format!("write an AccessPolicy with the annotation `{REPLACES}: {kind}/{}`", key.name),
    };
    Reason::ForeignGuard.because(format!(
        "requests are refused, because Postern cannot apply {kind} `{key}` of `{group}`: {fix}, or annotate it with \
         `{IGNORE}: \"true\"`"
    ))
}
