//! An index of the policies that each Gateway inherits from its GatewayClass.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_api::kinds::{AnyDescendant, DescendantObject, Kind, ObjectRef, ObjectSet};
use postern_api::relations::{BACKEND_KINDS, CLASS_POLICY_KINDS, Protection};
use postern_api::types::{Gateway, PolicyTargetReference};
use postern_config::{ObjectKey, RequestAttribute, SharedMap};

use super::Changes;
use super::dependency::Subject;
use super::grants::{Grants, Reference, Referrer};
use super::namespaces::with_name;
use super::record::Record;
use super::targets::Target;
use crate::snapshot::Snapshot;

/// The kinds, besides those of the policies, whose objects decide what a Gateway inherits.
const RELEVANT: [Kind; 6] = [
    Kind::Gateway,
    Kind::GatewayClass,
    Kind::Namespace,
    Kind::ReferenceGrant,
    Kind::BackendPolicy,
    Kind::XBackend,
];

/// The policies of its class that cover one Gateway. An ordinary edit of a policy leaves this value as it is.
#[derive(Debug, PartialEq)]
pub(crate) struct Inherited {
    pub(crate) gateway: Target,
    /// The name of the class.
    pub(crate) class: String,
    pub(crate) policies: Vec<ClassPolicy>,
}

/// A policy for a GatewayClass, at one Gateway.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ClassPolicy {
    pub(crate) kind: Kind,
    pub(crate) key: ObjectKey,
    /// Whether the policy refuses requests, or would if it did not only audit.
    pub(crate) is_guard: bool,
    pub(crate) audits: bool,
    /// Whether the guard has a check that needs HTTP requests.
    pub(crate) reads_requests: bool,
    /// Whether the guard decides by the client's address, and the Gateway is not in the policy's own namespace.
    pub(crate) doubts_addresses: bool,
    /// A Secret that the policy needs, and that no ReferenceGrant permits the Gateway to get.
    pub(crate) withheld: Option<ObjectKey>,
}

/// The policies for classes, and the Gateways that they cover.
#[derive(Clone, Debug, Default)]
pub(super) struct ClassPolicies {
    policies: SharedMap<ObjectRef, ()>,
    pub(super) by_gateway: SharedMap<ObjectKey, Arc<Inherited>>,
}

impl ClassPolicies {
    /// Updates the index, and marks the Gateways whose inherited policies have changed. `records_changed` says whether the
    /// [`Record`] of any Gateway has.
    pub(super) fn refresh(&mut self, snapshot: &Snapshot, records_changed: bool, changes: &mut Changes) {
        let mut edited = BTreeSet::new();
        for (kind, keys) in changes.by_kind().filter(|(kind, _)| CLASS_POLICY_KINDS.contains(kind)) {
            for key in keys {
                let policy = snapshot.objects.descendant(kind, key);
                let is_for_class = policy.is_some_and(|it| it.is_for_class());
                let name = (kind, key.clone());
                if is_for_class || self.policies.contains_key(&name) {
                    self.policies.set(&name, is_for_class.then_some(()));
                    edited.insert(name);
                }
            }
        }
        let may_differ =
            changes.all || records_changed || changes.by_kind().any(|(kind, _)| RELEVANT.contains(&kind));
        if edited.is_empty() && (self.policies.is_empty() || !may_differ) {
            return;
        }
        let (before, now) = (std::mem::take(&mut self.by_gateway), self.find(snapshot));
        for gateway in BTreeSet::from_iter(before.keys().chain(now.keys())) {
            let [old, new] = [before.get(gateway), now.get(gateway)];
            changes.note((old != new).then_some(Subject::ClassPolicies(gateway)));
            for policy in old.iter().chain(&new).flat_map(|it| &it.policies) {
                if old != new || edited.contains(&(policy.kind, policy.key.clone())) {
                    changes.add_policy_target(policy.kind, Target::gateway(gateway));
                }
            }
        }
        self.by_gateway = now;
    }

    fn find(&self, snapshot: &Snapshot) -> SharedMap<ObjectKey, Arc<Inherited>> {
        let objects = &snapshot.objects;
        // Any team can write a policy that names a class, so the policies are grouped by namespace.
        let mut by_class = BTreeMap::<_, BTreeMap<_, Vec<_>>>::new();
        for policy in self.policies.keys().filter_map(|(kind, key)| objects.descendant(*kind, key)) {
            let (described, secrets) = (ClassPolicy::new(objects, &policy), secrets(objects, &policy));
            for target in policy.target_refs.iter().filter(|it| it.is_class()) {
                let entries = by_class.entry(target.name.as_str()).or_default().entry(&policy.key.namespace);
                entries.or_default().push((target, described.clone(), secrets.clone()));
            }
        }
        let grants = std::cell::LazyCell::new(|| Grants::new(&objects.reference_grants));
        let inherited = objects.gateways.iter().filter_map(|(key, gateway)| {
            let (class, home) = class_of(snapshot, key, gateway)?;
            let from = Referrer { kind: Kind::Gateway, namespace: &key.namespace };
            let is_withheld = |secret: &&ObjectKey| {
                secret.namespace != key.namespace
                    && !grants.permit(&Reference::new(from, Kind::Secret, secret))
            };
            let counted = by_class
                .get(class.as_str())?
                .iter()
                .filter(|(it, _)| home.as_ref().is_none_or(|home| home == **it));
            let covering =
                counted.flat_map(|(_, all)| all).filter(|(target, ..)| !is_exempt(objects, target, key));
            let mut policies = Vec::from_iter(covering.map(|(_, policy, secrets)| ClassPolicy {
                doubts_addresses: policy.doubts_addresses && policy.key.namespace != key.namespace,
                withheld: secrets.iter().find(is_withheld).cloned(),
                ..policy.clone()
            }));
            policies.dedup();
            let inherited = Inherited { gateway: Target::gateway(key), class, policies };
            (!inherited.policies.is_empty()).then(|| (key.clone(), Arc::new(inherited)))
        });
        inherited.collect()
    }
}

impl ClassPolicy {
    fn new(objects: &ObjectSet, policy: &AnyDescendant<'_>) -> Self {
        let (reads_requests, doubts_addresses) = match policy.object {
            DescendantObject::AccessPolicy(it) => {
                // The stand-in for an unreadable policy must not let pods start that would mislead the repaired one.
                (
                    it.spec.http_checks().next().is_some(),
                    it.spec.reads_addresses() || it.spec.unreadable.is_some(),
                )
            }
            DescendantObject::RateLimitPolicy(it) => {
                let is_address = |part: &String| matches!(part.parse(), Ok(RequestAttribute::ClientAddress));
                let mut limits = it.spec.limits.iter().flat_map(|limit| limit.read());
                (
                    true,
                    limits
                        .any(|limit| limit.key.iter().any(is_address) || !limit.exempt_addresses.is_empty()),
                )
            }
            _ => (false, false),
        };
        let protection = objects.relations(policy.kind, policy.key).protection;
        let audits = protection == Some(Protection::Audit);
        let is_guard = audits || protection == Some(Protection::Guard);
        Self {
            kind: policy.kind,
            key: policy.key.clone(),
            is_guard,
            audits,
            reads_requests,
            doubts_addresses,
            withheld: None,
        }
    }
}

/// Returns the class of a Gateway with the namespace whose policies count; `None` if no policy can count for the class. Files that lack the class cannot
/// tell that namespace, so all of their policies count.
fn class_of(snapshot: &Snapshot, key: &ObjectKey, gateway: &Gateway) -> Option<(String, Option<String>)> {
    let name = &gateway.spec.gateway_class_name;
    match snapshot.objects.gateway_classes.get(&ObjectKey::new("", name)) {
        Some(class) => Some((name.clone(), Some(class.spec.policy_namespace()?.into()))),
        // The pods of such a Gateway keep running, so naming a missing class must not lift the guards of the last one.
        None if snapshot.settings.is_in_cluster() => {
            let class = Record::parse(snapshot.observed.of(key)?.record.as_deref()?)?.guards.class?;
            Some((class.name.clone(), Some(class.namespace.clone())))
        }
        None => Some((name.clone(), None)),
    }
}

fn is_exempt(objects: &ObjectSet, target: &PolicyTargetReference, gateway: &ObjectKey) -> bool {
    target.exempt_namespaces.as_ref().is_some_and(|exempt| {
        let namespace = objects.namespaces.get(&ObjectKey::new("", &gateway.namespace));
        let labels = with_name(namespace.and_then(|it| it.metadata.labels.as_ref()), &gateway.namespace);
        !exempt.match_labels.is_empty()
            && exempt.match_labels.iter().all(|(name, value)| labels.get(name) == Some(value))
    })
}

/// Returns the Secrets whose contents data planes get with a policy: its own, and the client certificates for the services that it
/// calls and for their standbys.
fn secrets(objects: &ObjectSet, policy: &AnyDescendant<'_>) -> BTreeSet<ObjectKey> {
    let (mut open, mut seen) = (vec![(policy.kind, policy.key.clone())], BTreeSet::new());
    while let Some((kind, key)) = open.pop() {
        if !seen.insert((kind, key.clone())) {
            continue;
        }
        open.extend(objects.relations(kind, &key).references.into_iter().map(|it| (it.kind, it.key)));
        if BACKEND_KINDS.contains(&kind) {
            let neighbors =
                objects.backend_policies.range(ObjectKey::new(&key.namespace, "")..).map(|(it, _)| it);
            let neighbors = neighbors.take_while(|it| it.namespace == key.namespace);
            let policies = neighbors.filter_map(|it| objects.descendant(Kind::BackendPolicy, it));
            open.extend(policies.filter(|it| it.may_target(kind, &key)).map(|it| (it.kind, it.key.clone())));
        }
    }
    seen.into_iter().filter(|(kind, _)| *kind == Kind::Secret).map(|(_, key)| key).collect()
}
