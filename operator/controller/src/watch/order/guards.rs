//! Finds the targets of guards (policies that protect requests), and which part of a guard can refuse a request.

use std::collections::BTreeMap;

use postern_config::{ObjectKey, RouteName};
use postern_translate::api::{
    AccessPolicySpec, BackendPolicySpec, BackendTlsPolicySpec, DescendantSpec, GuardMode, Object,
    PolicyTargetReference, RateLimitPolicySpec, TargetSelector, TrafficPolicySpec,
};
use postern_translate::kinds::{AnyObject, Kind, ObjectRef, ObjectSet, Objects};
use postern_translate::relations::{Protection, protecting_part};
use postern_translate::{selects, unread};

use super::needs::GUARD_KINDS;

/// An entry of the `targetRefs` or `targetSelectors` of a policy that protects requests.
#[derive(Clone)]
pub enum Target {
    Named(PolicyTargetReference),
    Selected(TargetSelector),
}

/// The targets of a policy, keyed by a text that identifies each.
pub type Targets = BTreeMap<String, Target>;

impl Target {
    /// Returns the target for a whole object, without a section.
    pub fn naming((kind, key): &ObjectRef) -> Self {
        Self::Named(PolicyTargetReference {
            group: kind.group().into(),
            kind: (*kind).into(),
            name: key.name.clone(),
            section_name: None,
            exempt_namespaces: None,
            unknown: Default::default(),
        })
    }

    /// Returns the target as an entry of [`Targets`].
    pub fn into_entry(self) -> (String, Self) {
        let text = match &self {
            Self::Named(it) => format!("{} {} {:?}", it.kind, it.name, it.section_name),
            Self::Selected(it) => format!("{} {:?} {:?}", it.kind, it.match_labels, it.match_expressions),
        };
        (text, self)
    }
}

/// Returns the targets of a policy that protects requests; nothing for any other object.
pub fn targets_of(objects: &ObjectSet, (kind, key): &ObjectRef) -> Targets {
    let guard = objects.descendant(*kind, key).filter(|_| GUARD_KINDS.contains(kind));
    let named = guard.iter().flat_map(|it| it.target_refs).cloned().map(Target::Named);
    let selected = guard.iter().flat_map(|it| it.target_selectors).cloned().map(Target::Selected);
    named.chain(selected).map(Target::into_entry).collect()
}

/// Returns the protecting policies that name or select an object.
pub fn guards_of(objects: &ObjectSet, target @ (kind, key): &ObjectRef) -> Vec<ObjectRef> {
    let Some(object) = objects.get(*kind, key) else { return Vec::new() };
    attached(&objects.access_policies, target, &object)
        .chain(attached(&objects.rate_limit_policies, target, &object))
        .chain(attached(&objects.traffic_policies, target, &object))
        .chain(attached(&objects.backend_policies, target, &object))
        .collect()
}

/// Returns whether a policy, a filter, a rule or an annotation can refuse the requests of a route or an Ingress.
pub fn is_protected(objects: &ObjectSet, name @ (kind, key): &ObjectRef) -> bool {
    let route = kind.as_route().and_then(|kind| objects.route(&RouteName { key: key.clone(), kind }));
    guards_of(objects, name).iter().any(|(kind, _)| *kind != Kind::TrafficPolicy)
        || route.as_ref().is_some_and(unread::has_own_guard)
        || objects.relations(*kind, key).protection == Some(Protection::OwnGuard)
}

/// Returns the policies of one kind that name or select an object.
fn attached<S: DescendantSpec>(
    policies: &Objects<Object<S>>,
    (kind, key): &ObjectRef,
    object: &AnyObject,
) -> impl Iterator<Item = ObjectRef> {
    let neighbors = policies.range(ObjectKey::new(&key.namespace, "")..);
    let attached =
        neighbors.take_while(|(other, _)| other.namespace == key.namespace).filter(|(_, policy)| {
            policy.spec.target_refs().iter().any(|it| it.kind == *kind && it.name == key.name)
                || policy.spec.target_selectors().iter().any(|it| selects(it, *kind, object.metadata()))
        });
    attached.map(|(key, _)| (S::KIND, key.clone()))
}

/// Returns a copy of the policy `guard` that applies to `targets` instead of its own, without metadata. The copy keeps only the
/// settings that can refuse a request, or forbid cleartext or caching, and replaces no other policy. `None` if there are none.
pub fn refusing_part<'t>(guard: &AnyObject, targets: impl Iterator<Item = &'t Target>) -> Option<AnyObject> {
    fn object<S: DescendantSpec>(spec: S) -> std::sync::Arc<Object<S>> {
        Object { metadata: Default::default(), spec, status: None }.into()
    }
    let (mut target_refs, mut target_selectors) = (Vec::new(), Vec::new());
    for target in targets.cloned() {
        match target {
            Target::Named(reference) => target_refs.push(reference),
            Target::Selected(selector) => target_selectors.push(selector),
        }
    }
    let is_enforced = |mode: Option<GuardMode>| mode != Some(GuardMode::Audit);
    Some(match guard {
        AnyObject::AccessPolicy(it) if is_enforced(it.spec.mode) && it.spec.has_check() => {
            let spec = AccessPolicySpec { target_refs, target_selectors, ..it.spec.clone() };
            AnyObject::AccessPolicy(object(AccessPolicySpec { additive: Some(true), ..spec }))
        }
        AnyObject::RateLimitPolicy(it) if is_enforced(it.spec.mode) => {
            let spec = RateLimitPolicySpec { target_refs, target_selectors, ..it.spec.clone() };
            AnyObject::RateLimitPolicy(object(spec))
        }
        AnyObject::TrafficPolicy(it) => {
            let spec = protecting_part(&it.spec)?;
            AnyObject::TrafficPolicy(object(TrafficPolicySpec { target_refs, target_selectors, ..spec }))
        }
        AnyObject::BackendPolicy(it) if it.spec.tls.is_some() => {
            let spec = BackendPolicySpec { tls: it.spec.tls.clone(), ..BackendPolicySpec::default() };
            AnyObject::BackendPolicy(object(BackendPolicySpec { target_refs, target_selectors, ..spec }))
        }
        AnyObject::BackendTlsPolicy(it) => {
            AnyObject::BackendTlsPolicy(object(BackendTlsPolicySpec { target_refs, ..it.spec.clone() }))
        }
        _ => return None,
    })
}
