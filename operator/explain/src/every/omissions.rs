//! Finds the signs that the input lacks something. A rule that returns 500 for a missing Service may be open in the cluster.

use postern_config::{Hostname, ObjectKey, RouteKind, RouteName};
use postern_translate::api::{Condition, ConditionStatus, GROUP, MAX_ANCESTORS};
use postern_translate::{Conditions, Part};

use super::entry::Entry;
use crate::conditions::{self, Finding};
use crate::input::Input;

/// The reasons behind which no request can hide. A listener without its certificate keeps its routes.
const HARMLESS: [&str; 5] = [
    "InvalidCertificateRef",
    "ListenersNotResolved",
    "NoMatchingListenerHostname",
    "Overridden",
    "TargetNotFound",
];

/// Returns why a cluster may serve requests that the input does not, and what to do.
pub(super) fn find(input: &Input, entry: &Entry) -> Option<String> {
    if input.is_partial || input.is_incomplete || input.has_errors {
        let fix = match (input.has_errors, input.is_live()) {
            (true, _) => "see the errors",
            (false, true) => "get permission to list all of them",
            (false, false) => "see the warnings, and try --render",
        };
        return Some(format!("some objects of the {} were not read: {fix}", input.place()));
    }
    // What a cluster lacks is really missing.
    if input.is_live() {
        return None;
    }
    input.omission.clone().or_else(|| missing_parent(input, entry)).or_else(|| {
        let matters = |of: &Conditions<'_>, condition: &Condition| {
            may_hide_requests(condition) && !is_unrelated(input, entry, of, condition)
        };
        let Finding { subject, fact, .. } =
            conditions::findings(&input.translation.statuses, &matters).into_iter().next()?;
        Some(format!(
            "a cluster may serve more than these files: {subject}: {fact}. Fix what `postern status` reports, or try --assume and \
             --assume-secrets for what only the cluster has"
        ))
    })
}

fn may_hide_requests(condition: &Condition) -> bool {
    let is_problem = match condition.kind.as_str() {
        "Accepted" | "ResolvedRefs" => condition.status != ConditionStatus::True,
        "Conflicted" | "PartiallyInvalid" => condition.status == ConditionStatus::True,
        _ => false,
    };
    is_problem && !HARMLESS.contains(&condition.reason.as_str())
}

/// Returns whether a problem is confined to another Gateway or to other hosts than the entry selects. Backends confine nothing,
/// since a missing Service can be an alias of any other.
fn is_unrelated(input: &Input, entry: &Entry, of: &Conditions<'_>, condition: &Condition) -> bool {
    let (Part::Parent(parent), objects) = (of.part, &input.snapshot.objects) else { return false };
    let key = parent.key(of.namespace);
    let is_elsewhere =
        parent.kind == "Gateway" && entry.every.gateway.as_ref().is_some_and(|own| *own != key);
    if of.kind.ends_with("Policy") {
        // A full status can leave out the selected Gateway.
        return is_elsewhere && objects.gateways.len() + objects.listener_sets.len() <= MAX_ANCESTORS;
    }
    // Once it is accepted, a route can take hostnames from others.
    condition.kind != "Accepted" && (is_elsewhere || is_for_other_hosts(input, entry, of))
}

fn is_for_other_hosts(input: &Input, entry: &Entry, of: &Conditions<'_>) -> bool {
    let kind = [RouteKind::Http, RouteKind::Grpc].into_iter().find(|kind| kind.as_str() == of.kind);
    let name = kind.map(|kind| RouteName { key: ObjectKey::new(of.namespace, of.name), kind });
    let route = name.and_then(|name| input.snapshot.objects.route(&name));
    let Some((route, selected)) = route.zip(entry.every.host.as_ref()) else { return false };
    let is_other =
        |host: &String| host.parse::<Hostname>().is_ok_and(|host| host.intersect(selected).is_none());
    !route.hostnames.is_empty() && route.hostnames.iter().all(is_other)
}

/// Names a route whose parent is not in the input. No status tells of it.
fn missing_parent(input: &Input, entry: &Entry) -> Option<String> {
    let objects = &input.snapshot.objects;
    let key = |namespace: Option<&str>, name: &str, from: &ObjectKey| {
        ObjectKey::new(namespace.unwrap_or(&from.namespace), name)
    };
    let lacks_gateway =
        |gateway: &ObjectKey| entry.every.gateway.is_none() && !objects.gateways.contains_key(gateway);
    for route in objects.routes() {
        for reference in route.parent_refs.iter().filter(|reference| reference.group == GROUP) {
            let parent = key(reference.namespace.as_deref(), &reference.name, route.key);
            let is_missing = match reference.kind.as_str() {
                "Gateway" => lacks_gateway(&parent),
                "ListenerSet" => objects.listener_sets.get(&parent).is_none_or(|set| {
                    let gateway = &set.spec.parent_ref;
                    lacks_gateway(&key(gateway.namespace.as_deref(), &gateway.name, &parent))
                }),
                _ => false,
            };
            if is_missing {
                return Some(format!(
                    "the input lacks a Gateway or ListenerSet of {} {}: add it with another -f",
                    route.kind, route.key
                ));
            }
        }
    }
    None
}
