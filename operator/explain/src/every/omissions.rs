//! Finds signs that an `every` test lacks manifests. A rule that returns 500 for a missing Service may be open in the cluster.

use std::cell::LazyCell;

use postern_config::{Hostname, ObjectKey, RouteKind, RouteName};
use postern_translate::api::{Condition, ConditionStatus, MAX_ANCESTORS};
use postern_translate::kinds::Kind;
use postern_translate::relations::Reference;
use postern_translate::{Conditions, Part};

use super::entry::Entry;
use crate::conditions::{self, Finding};
use crate::input::Input;
use crate::input::gaps::words::{self, Words};
use crate::input::gaps::{self, Question};

/// The condition reasons that do not indicate that the cluster serves more than the files show. For example, a listener whose
/// certificate is missing still has its routes in the routing table.
const HARMLESS: [&str; 5] = [
    "InvalidCertificateRef",
    "ListenersNotResolved",
    "NoMatchingListenerHostname",
    "Overridden",
    "TargetNotFound",
];

/// Returns why a cluster may serve requests that the manifests do not, and what to do.
pub(super) fn find(input: &Input, entry: &Entry) -> Option<String> {
    let question =
        Question::Proof { host: entry.every.host.as_ref(), is_of_gateway: entry.every.gateway.is_some() };
    let gap = gaps::of(input, question).first().map(ToString::to_string);
    gap.or_else(|| unresolved(input, entry)).map(|cause| format!("it is undecided: {cause}"))
}

/// Names an object whose status shows that the files lack something. What a cluster lacks is really missing.
fn unresolved(input: &Input, entry: &Entry) -> Option<String> {
    if input.is_live() {
        return None;
    }
    let selected = LazyCell::new(|| selected_backends(input, entry));
    let matters = |of: &Conditions<'_>, condition: &Condition| {
        may_hide_requests(condition)
            && !is_unrelated(input, entry, of, condition)
            && !guards_others(input, entry, of, selected.as_ref())
    };
    let Finding { subject, fact, .. } =
        conditions::findings(&input.translation.statuses, &matters).into_iter().next()?;
    Some(format!(
        "a cluster may serve more than these files: {subject}: {fact}. Fix what `postern status` reports, or try --assume and \
         --assume-secrets for what only the cluster has"
    ))
}

fn may_hide_requests(condition: &Condition) -> bool {
    let is_problem = match condition.kind.as_str() {
        "Accepted" | "ResolvedRefs" => condition.status != ConditionStatus::True,
        "Conflicted" | "PartiallyInvalid" => condition.status == ConditionStatus::True,
        _ => false,
    };
    is_problem && !HARMLESS.contains(&condition.reason.as_str())
}

/// Returns whether the problem in a condition cannot affect the test, because it concerns only another Gateway, other hosts or
/// another namespace. Another backend name is not enough, since a missing Service could be an alias of the selected one.
fn is_unrelated(input: &Input, entry: &Entry, of: &Conditions<'_>, condition: &Condition) -> bool {
    let (Part::Parent(parent), objects) = (of.part, &input.snapshot.objects) else { return false };
    let key = parent.key(of.namespace);
    if parent.kind == Kind::GatewayClass {
        // Any team can write a policy for a class, which then has no effect.
        let class = objects.gateway_classes.get(&ObjectKey::new("", &parent.name));
        let is_stray = class.is_some_and(|class| class.spec.policy_namespace() != Some(of.namespace));
        return is_stray
            && objects
                .descendant(of.kind, &ObjectKey::new(of.namespace, of.name))
                .is_some_and(|it| it.is_for_class());
    }
    let is_elsewhere = parent.kind == Kind::Gateway && !entry.every.has_gateway(&key, input.class_of(&key));
    if of.kind.as_str().ends_with("Policy") {
        // A policy's status lists at most `MAX_ANCESTORS` ancestors. With more, the problem may also concern the unlisted
        // selected Gateway.
        return is_elsewhere && objects.gateways.len() + objects.listener_sets.len() <= MAX_ANCESTORS;
    }
    // A route that is not accepted always matters: once the missing object lets it be accepted, it can take hostnames from other
    // routes.
    condition.kind != "Accepted"
        && (is_elsewhere
            || is_for_other_hosts(input, entry, of.kind, ObjectKey::new(of.namespace, of.name))
            || is_kept_out(input, entry, of.namespace))
}

/// Returns whether the routes of `namespace` cannot reach the Service that the test selects, because no ReferenceGrant permits
/// it. They would need the grant even to reach it through an ExternalName Service.
fn is_kept_out(input: &Input, entry: &Entry, namespace: &str) -> bool {
    let (Some(named), objects) = (&entry.every.backend, &input.snapshot.objects) else { return false };
    let own = &named.object.namespace;
    let selector =
        objects.services.get(&named.object).and_then(|service| service.spec.as_ref()?.selector.as_ref());
    let mut grants = objects.reference_grants.iter().filter(|(key, _)| key.namespace == *own);
    own != namespace
        && selector.is_some()
        && !grants.any(|(_, grant)| grant.spec.from.iter().any(|from| from.namespace == namespace))
}

/// Returns the names of the backend that the test selects and of the backends that may share its endpoints. `None` if the test
/// selects no backend, or if a policy or an HTTPFilter refers to one of them, so that routes can reach it indirectly.
fn selected_backends(input: &Input, entry: &Entry) -> Option<Words> {
    let (named, objects) = (entry.every.backend.as_ref()?, &input.snapshot.objects);
    let backends = input.translation.plans.values().flat_map(|plan| plan.config.backends.keys());
    let names = Words::from_iter(backends.filter(|key| named.is(key)).map(|key| key.object.name.clone()));
    let is_mentioned = objects.descendants().any(|it| {
        objects.relations(it.kind, it.key).used().any(|reference| names.contains(&reference.key.name))
    });
    (!is_mentioned).then_some(names)
}

/// Returns whether the object with the conditions `of` is an AccessPolicy that cannot affect the test: it targets only routes for
/// other hosts than the test's, or routes that use none of the `selected` backends.
fn guards_others(input: &Input, entry: &Entry, of: &Conditions<'_>, selected: Option<&Words>) -> bool {
    let objects = &input.snapshot.objects;
    let is_other = |Reference { kind, key, .. }: &Reference| {
        let avoids = |selected: &Words| {
            words::of_references(objects.relations(*kind, key).used()).is_disjoint(selected)
        };
        kind.as_route().is_some()
            && (is_for_other_hosts(input, entry, *kind, key.clone()) || selected.is_some_and(avoids))
    };
    let policy = objects.relations(of.kind, &ObjectKey::new(of.namespace, of.name));
    of.kind == Kind::AccessPolicy
        && !words::is_wide(of.kind, &policy)
        && !policy.targets.is_empty()
        && policy.targets.iter().all(is_other)
}

fn is_for_other_hosts(input: &Input, entry: &Entry, kind: Kind, key: ObjectKey) -> bool {
    let kind = [RouteKind::Http, RouteKind::Grpc].into_iter().find(|known| known.as_str() == kind);
    let name = kind.map(|kind| RouteName { key, kind });
    let route = name.and_then(|name| input.snapshot.objects.route(&name));
    let Some((route, selected)) = route.zip(entry.every.host.as_ref()) else { return false };
    let is_other =
        |host: &String| host.parse::<Hostname>().is_ok_and(|host| host.intersect(selected).is_none());
    !route.hostnames.is_empty() && route.hostnames.iter().all(is_other)
}
