//! ReferenceGrants that nobody uses.

use postern_config::ObjectKey;
use postern_translate::Translator;
use postern_translate::api::{GROUP, ReferenceGrant};
use postern_translate::kinds::Kind;
use postern_translate::manifest::DEFAULT_NAMESPACE;

use super::{Finding, FindingKind, Linted};

/// Translates without each ReferenceGrant in turn. Grants that change nothing can be removed, all together.
pub(super) fn check(linted: &Linted) -> Vec<Finding> {
    // Report nothing if objects are unreadable or invalid, since they may need the grants.
    let mut invalid = linted.input.snapshot.objects.invalid.keys();
    if linted.input.is_partial || invalid.any(|(kind, _)| kind.has_status()) {
        return Vec::new();
    }
    let mut snapshot = linted.input.snapshot.clone();
    let (mut translator, mut with) = (Translator::default(), None);
    let mut findings = Vec::new();
    let grants = linted.input.snapshot.objects.reference_grants.iter();
    // Check only the grants for Gateway API kinds in fully known namespaces: objects that we do not read may use the others.
    let is_ours = |grant: &ReferenceGrant| {
        let is_unseen = |namespace: &str| has_others(linted, namespace) || may_get_objects(linted, namespace);
        grant.spec.from.iter().all(|from| from.group == GROUP && !is_unseen(&from.namespace))
    };
    for (key, grant) in grants.filter(|(_, grant)| is_ours(grant)) {
        let with = with.get_or_insert_with(|| translator.translate(&snapshot));
        snapshot.objects.reference_grants.remove(key);
        let without = translator.translate(&snapshot);
        if (&without.plans, &without.statuses) == (&with.plans, &with.statuses) {
            let fact = "no object that Postern serves needs this ReferenceGrant";
            findings.push(linted.finding(
                FindingKind::NoEffect,
                Kind::ReferenceGrant,
                key,
                "spec",
                fact,
                "remove it, unless objects outside this input or another controller need it",
            ));
        } else {
            snapshot.objects.reference_grants.insert(key.clone(), grant.clone());
        }
    }
    findings
}

/// Returns whether a namespace may get Gateways or routes on deployment: the files have none in it, but have some in the default
/// namespace, which `kubectl apply -n` or Kustomize may put there.
fn may_get_objects(linted: &Linted, namespace: &str) -> bool {
    let objects = &linted.input.snapshot.objects;
    let has_any = |namespace: &str| {
        objects
            .gateways
            .keys()
            .chain(objects.routes().map(|route| route.key))
            .any(|key| key.namespace == namespace)
    };
    !linted.input.is_live() && !has_any(namespace) && has_any(DEFAULT_NAMESPACE)
}

/// Returns whether a namespace has a Gateway, or a route to a Gateway, that is not served here because it is another controller's
/// or was not read. Such objects may need ReferenceGrants.
fn has_others(linted: &Linted, namespace: &str) -> bool {
    let (objects, plans) = (&linted.input.snapshot.objects, &linted.input.translation.plans);
    let is_anothers = |gateway: &ObjectKey| !plans.contains_key(gateway);
    let mut gateways = objects.gateways.keys().filter(|gateway| gateway.namespace == namespace);
    let mut routes = objects.routes().filter(|route| route.key.namespace == namespace);
    gateways.any(is_anothers)
        || routes.any(|route| {
            route
                .parent_refs
                .iter()
                .filter(|parent| parent.kind == Kind::Gateway)
                .any(|parent| is_anothers(&parent.key(namespace)))
        })
}
