//! An index of the policies that each Gateway inherits from its GatewayClass.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_api::kinds::{AnyDescendant, DescendantObject, Kind, ObjectRef, ObjectSet};
use postern_api::relations::{BACKEND_KINDS, CLASS_POLICY_KINDS, Protection};
use postern_api::types::{AccessPolicy, PolicyTargetReference, RateLimitPolicy};
use postern_api::unread::selects_classes;
use postern_config::{ObjectKey, RequestAttribute, SharedMap};

use super::Changes;
use super::dependency::Subject;
use super::grants::{Grants, Reference, Referrer};
use super::namespaces::with_name;
use super::record::{GuardRecord, Record};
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

/// The fields of parameters with which a peer could choose the client's address.
const ADDRESS_SOURCES: [&str; 4] = [
    "dataPlane.clientAddress",
    "dataPlane.ingressHeaders",
    "dataPlane.proxyProtocol",
    "dataPlane.trustedProxies",
];
/// The field of parameters that overwrites a header of its author's choice, before guards read it.
const ID_HEADER: &str = "dataPlane.requestId.header";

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
    /// Whether the guard compares the client's address with networks, or counts by it. False in the policy's own namespace, whose
    /// Gateways are trusted.
    pub(crate) reads_addresses: bool,
    /// The fields of the Gateway's own parameters that could mislead the guard. Empty in the policy's own namespace.
    pub(crate) misleading: Vec<&'static str>,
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
                let is_for_class = policy
                    .is_some_and(|it| it.is_for_class() || it.target_selectors.iter().any(selects_classes));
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
        // Any team can write a policy that names a class, so the policies are grouped by class and then by namespace.
        let mut by_class = BTreeMap::<_, BTreeMap<_, Vec<_>>>::new();
        for policy in self.policies.keys().filter_map(|(kind, key)| objects.descendant(*kind, key)) {
            let named = policy.target_refs.iter().filter(|it| it.is_class()).map(|it| (&it.name, Some(it)));
            let classes = objects
                .gateway_classes
                .keys()
                .filter(|_| policy.target_selectors.iter().any(selects_classes));
            for (class, target) in named.chain(classes.map(|class| (&class.name, None))) {
                let described =
                    LazyCell::new(move || (ClassPolicy::new(objects, &policy), secrets(objects, &policy)));
                let entries =
                    by_class.entry(class.as_str()).or_default().entry(policy.key.namespace.as_str());
                entries.or_default().push((target, described));
            }
        }
        let has_policies =
            |class: &str, namespace: &str| by_class.get(class).is_some_and(|it| it.contains_key(namespace));
        let grants = LazyCell::new(|| Grants::new(&objects.reference_grants));
        let inherited = objects.gateways.iter().filter_map(|(key, gateway)| {
            let name = &gateway.spec.gateway_class_name;
            let (class, only) = match objects.gateway_classes.get(&ObjectKey::new("", name)) {
                Some(class) => (name.clone(), Some(class.spec.policy_namespace()?.to_owned())),
                None if snapshot.settings.is_in_cluster() => last_class(snapshot, key, has_policies)
                    .map(|(class, namespace)| (class, Some(namespace)))?,
                // Files that lack the class cannot tell which namespace counts, so all do.
                None => (name.clone(), None),
            };
            let from = Referrer { kind: Kind::Gateway, namespace: &key.namespace };
            let is_withheld = |secret: &&ObjectKey| {
                secret.namespace != key.namespace
                    && !grants.permit(&Reference::new(from, Kind::Secret, secret))
            };
            let counted = by_class
                .get(class.as_str())?
                .iter()
                .filter(|(it, _)| only.as_ref().is_none_or(|only| only == **it));
            let covering = counted
                .flat_map(|(_, all)| all)
                .filter(|(target, _)| !target.is_some_and(|it| is_exempt(objects, it, key)));
            let mut policies = Vec::from_iter(covering.map(|(_, described)| {
                let (policy, secrets) = &**described;
                let mut policy =
                    ClassPolicy { withheld: secrets.iter().find(is_withheld).cloned(), ..policy.clone() };
                if policy.key.namespace == key.namespace {
                    (policy.reads_addresses, policy.misleading) = Default::default();
                }
                policy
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
        let (mut reads_requests, mut reads_addresses, mut reads_headers, mut asks_service) =
            (false, false, false, false);
        match policy.object {
            DescendantObject::AccessPolicy(AccessPolicy { spec, .. }) => {
                reads_requests = spec.http_checks().next().is_some();
                // The stand-in for an unreadable policy must not let pods start that would mislead the repaired one.
                reads_addresses = spec.reads_addresses() || spec.unreadable.is_some();
                reads_headers = spec.csrf.is_some() || spec.rules().any(|rule| !rule.headers.is_empty());
                asks_service = spec.external.is_some();
            }
            DescendantObject::RateLimitPolicy(RateLimitPolicy { spec, .. }) => {
                reads_requests = true;
                for limit in spec.limits.iter().flat_map(|limit| limit.read()) {
                    let key = Vec::from_iter(limit.key.iter().flat_map(|part| part.parse()));
                    reads_addresses |=
                        key.contains(&RequestAttribute::ClientAddress) || !limit.exempt_addresses.is_empty();
                    reads_headers |= key.iter().any(|part| matches!(part, RequestAttribute::Header(_)))
                        || limit.r#match.iter().any(|request| !request.headers.is_empty());
                }
            }
            _ => {}
        }
        let of_addresses = ADDRESS_SOURCES.into_iter().filter(|_| reads_addresses || asks_service);
        let misleading = of_addresses.chain((reads_headers || asks_service).then_some(ID_HEADER)).collect();
        let protection = objects.relations(policy.kind, policy.key).protection;
        let audits = protection == Some(Protection::Audit);
        let (kind, key, is_guard) =
            (policy.kind, policy.key.clone(), audits || protection == Some(Protection::Guard));
        Self { kind, key, is_guard, audits, reads_requests, reads_addresses, misleading, withheld: None }
    }
}

/// Returns the class whose policies cover a Gateway that names a missing one, with the namespace of those policies. The Gateway's
/// pods keep running, so it keeps its last class. If that is not known, any class that `has_policies` is safer than none.
fn last_class(
    snapshot: &Snapshot,
    gateway: &ObjectKey,
    has_policies: impl Fn(&str, &str) -> bool,
) -> Option<(String, String)> {
    let classes = &snapshot.objects.gateway_classes;
    let record = snapshot.observed.of(gateway).and_then(|it| Record::parse(it.record.as_deref()?));
    let GuardRecord { class, policy_namespace, .. } = record.map(|it| it.guards).unwrap_or_default();
    if let Some(existing) = classes.get(&ObjectKey::new("", &class)) {
        return Some((class, existing.spec.policy_namespace()?.into()));
    }
    let ours = classes.iter().filter(|(_, it)| it.spec.controller_name == snapshot.settings.controller_name);
    let others = ours.filter_map(|(key, it)| Some((key.name.clone(), it.spec.policy_namespace()?.into())));
    let mut candidates = policy_namespace.map(|namespace| (class, namespace)).into_iter().chain(others);
    candidates.find(|(class, namespace)| has_policies(class, namespace))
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
