//! Makes the rules of a route fail if another implementation's access check, such as a login policy, is meant to protect them.

use postern_api::kinds::{AnyRoute, Kind};
use postern_api::types::{Gateway, Listener, ListenerSet, ParentReference, Service, ServiceImport};
use postern_config::{BackendKey, BackendKind, Hostname, RouteKind, RuleAction, Target};

use super::rules::failed::FailedRule;
use super::rules::{Rules, ServedRules};
use crate::inputs::Inputs;
use crate::inputs::foreign::ForeignGuard;
use crate::inputs::parents::ParentKey;
use crate::refusal::{Reason, Refusal};

/// Rejects each rule for which another implementation's access check targets the rule, its route, one of its Services, or a
/// parent that another implementation serves.
pub(super) fn close(inputs: &Inputs<'_>, route: &AnyRoute<'_>, rules: &mut Rules) {
    // The annotations of an Ingress are judged when the Ingress is translated, so they are skipped here.
    let metadata = (!route.key.is_converted()).then_some(route.metadata);
    let own = inputs.foreign_guards(route.kind.into(), route.key, metadata);
    let inherited = route.parent_refs.iter().find_map(|parent| of_other_parent(inputs, route, parent));
    let of_target = |target: &Target| match target {
        Target::Backend(key) => of_backend(inputs, route, key),
        Target::Invalid(_) => None,
    };
    let mut closed = Vec::new();
    match &mut rules.served {
        ServedRules::Http(all) => {
            let names =
                Vec::from_iter(all.iter().filter(|_| !own.is_empty()).filter_map(|it| it.name.clone()));
            for rule in all {
                let RuleAction::Forward { backends, .. } = &rule.action else { continue };
                let guard =
                    own.iter().find(|it| it.covers(rule.name.as_deref(), names.iter().map(|it| &**it)));
                let refusal = guard.map(|it| it.refusal.clone()).or_else(|| inherited.clone());
                if let Some(refusal) =
                    refusal.or_else(|| backends.iter().find_map(|it| of_target(&it.target)))
                {
                    rules.failed.extend(FailedRule::of(rule));
                    rule.action = RuleAction::Fail((&refusal).into());
                    closed.push((rule.index, refusal));
                }
            }
        }
        ServedRules::Layer4(backends) if rules.rejected.is_empty() => {
            let refusal = own.first().map(|it| it.refusal.clone()).or(inherited);
            if let Some(refusal) = refusal.or_else(|| backends.iter().find_map(|it| of_target(&it.target))) {
                backends.clear();
                closed.push((0, refusal));
            }
        }
        ServedRules::Layer4(_) => {}
    }
    rules.rejected.append(&mut closed);
    rules.rejected.sort_by_key(|(index, _)| *index);
}

/// Returns the refusal if one access check of another implementation rejects all rules, so that the status need not repeat it for
/// each rule.
pub(super) fn of_whole_route(rules: &Rules) -> Option<Refusal> {
    let (_, first) = rules.rejected.first().filter(|(_, it)| it.reason == Reason::ForeignGuard)?;
    let is_whole = rules.rejected.iter().all(|(_, it)| it == first) && rules.refusal().is_some();
    is_whole.then(|| first.clone())
}

/// Returns whether another implementation's access check on a parent or a Service could apply to the traffic of a route.
fn can_check(guard: &ForeignGuard, route: &AnyRoute<'_>) -> bool {
    !guard.needs_http || matches!(route.kind, RouteKind::Http | RouteKind::Grpc)
}

/// Returns the error for a route whose parent belongs to another implementation, and has an access check of that implementation.
/// `None` for Postern's own parents: such a check makes their listeners fail, not the route.
fn of_other_parent(
    inputs: &Inputs<'_>,
    route: &AnyRoute<'_>,
    reference: &ParentReference,
) -> Option<Refusal> {
    let parent =
        ParentKey::named(reference, &route.key.namespace).filter(|it| inputs.parent(it).is_none())?;
    let (metadata, listeners, gateway) = if parent.kind == Kind::Gateway {
        let gateway = inputs.object::<Gateway>(&parent.key);
        (gateway.map(|it| &it.metadata), gateway.map(|it| &it.spec.listeners), None)
    } else {
        let set = inputs.object::<ListenerSet>(&parent.key);
        let gateway = set.and_then(|it| it.spec.parent_ref.gateway(&parent.key.namespace));
        (set.map(|it| &it.metadata), set.map(|it| &it.spec.listeners), gateway)
    };
    let is_passed = |guard: &ForeignGuard| {
        guard.section.as_ref().is_none_or(|section| {
            let is_taken =
                |listener: &Listener| listener.name == *section && takes(listener, reference, route);
            reference.section_name.as_ref().is_none_or(|name| name == section)
                && listeners.is_none_or(|all| all.iter().any(is_taken))
        })
    };
    let mut guards = inputs.foreign_guards(parent.kind, &parent.key, metadata);
    guards.retain(is_passed);
    if let Some(gateway) = gateway {
        let metadata = inputs.object::<Gateway>(&gateway).map(|it| &it.metadata);
        let above = inputs.foreign_guards(Kind::Gateway, &gateway, metadata);
        guards.extend(above.into_iter().filter(|guard| guard.section.is_none()));
    }
    guards.into_iter().find(|guard| can_check(guard, route)).map(|guard| guard.refusal)
}

/// Returns whether a listener has the port of a parentRef, and a host of its route.
fn takes(listener: &Listener, reference: &ParentReference, route: &AnyRoute<'_>) -> bool {
    let hostname = listener.hostname.as_ref().and_then(|it| it.parse::<Hostname>().ok());
    let has_host = hostname.is_none_or(|own| {
        let overlaps = |text: &String| text.parse::<Hostname>().is_ok_and(|it| it.intersect(&own).is_some());
        route.hostnames.is_empty() || route.hostnames.iter().any(overlaps)
    });
    has_host && reference.port.is_none_or(|port| port == listener.port)
}

fn of_backend(inputs: &Inputs<'_>, route: &AnyRoute<'_>, backend: &BackendKey) -> Option<Refusal> {
    // ingress-nginx ignores other implementations' access checks on a Service, so its drop-in replacement does too.
    if inputs.follows_nginx() {
        return None;
    }
    let (metadata, ports) = match backend.kind {
        BackendKind::Service => {
            let service = inputs.object::<Service>(&backend.object)?;
            (&service.metadata, service.spec.as_ref().and_then(|it| it.ports.as_deref()).unwrap_or_default())
        }
        BackendKind::ServiceImport => (&inputs.object::<ServiceImport>(&backend.object)?.metadata, &[][..]),
        BackendKind::XBackend | BackendKind::InferencePool => return None,
    };
    let port =
        ports.iter().find(|it| it.port == i32::from(backend.port.number)).and_then(|it| it.name.as_deref());
    let names = || ports.iter().filter_map(|it| it.name.as_deref());
    let mut guards = inputs.foreign_guards(backend.kind.into(), &backend.object, Some(metadata)).into_iter();
    guards.find(|guard| guard.covers(port, names()) && can_check(guard, route)).map(|guard| guard.refusal)
}
