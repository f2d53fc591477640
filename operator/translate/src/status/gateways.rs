//! The status of a Gateway and of its listeners: whether they are valid, and what was observed of them.

use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::types::{
    GROUP, GatewayStatus, GatewayStatusAddress, ListenerStatus, RouteGroupKind, UnknownFields,
};
use postern_config::ObjectKey;

use crate::conditions::{ConditionType, Conditions, RESOLVED, with_warning};
use crate::gateway::listeners::OurListener;
use crate::gateway::{OurGateway, clients, http3};
use crate::inputs::parents::{AttachedRoutes, Exposure};
use crate::installation::streams;
use crate::refusal::{Reason, Refusal, quoted};
use crate::snapshot::{Channel, Observed, ObservedGateway};
use crate::workload::addresses::Assignment;

/// Returns the status of a Gateway. `attached_routes` has the number of routes of each listener.
pub(super) fn status(
    key: &ObjectKey,
    ours: &OurGateway,
    observed: &Observed,
    attached_routes: &AttachedRoutes,
    channel: Channel,
) -> GatewayStatus {
    let (observed, mut assignment, not_yet) = observe(key, ours, observed);
    if channel == Channel::Standard {
        // The API server would drop `routability`, and the operator would rewrite it in an endless loop.
        assignment.addresses.iter_mut().for_each(|address| address.routability = None);
    }
    let states: Vec<Option<Refusal>> = ours
        .listeners
        .iter()
        .map(|listener| not_programmed(ours, listener, not_yet.as_ref(), &observed))
        .collect();
    let served = http3::served_messages(&ours.plan.config);
    let entries = ours.listeners.iter().zip(&states).map(|(listener, state)| {
        let attached = attached_routes.get(&listener.offer.key).copied().unwrap_or_default();
        entry(&ours.object.metadata, listener, state.as_ref(), &served(listener, &observed), attached)
    });
    let accepted_sets = ours.listener_sets.iter().filter(|set| set.refusal.is_none()).count();
    let allowed_listeners = ours.object.spec.allowed_listeners.as_ref();
    GatewayStatus {
        // The API allows entries only for the listeners of the spec.
        listeners: entries.filter(|entry| !streams::is_listener(&entry.name)).collect(),
        conditions: conditions(ours, &assignment, not_yet, &states, &observed),
        addresses: assignment.addresses,
        attached_listener_sets: allowed_listeners.map(|_| i32::try_from(accepted_sets).unwrap_or(i32::MAX)),
    }
}

/// Returns what was observed of a Gateway, which addresses it has, and why it is not programmed.
pub(super) fn observe(
    key: &ObjectKey,
    ours: &OurGateway,
    observed: &Observed,
) -> (ObservedGateway, Assignment, Option<Refusal>) {
    let asked = matches!(observed, Observed::Known(_));
    let observed = observation(key, ours, observed);
    let assignment = Assignment::new(&ours.object.spec.addresses, &observed);
    let not_yet = not_yet(ours, asked, &observed, &assignment);
    (observed, assignment, not_yet)
}

/// Returns what was observed of the Gateway. Without observations, a Gateway that serves anything is assumed at 127.0.0.1.
fn observation(key: &ObjectKey, ours: &OurGateway, observed: &Observed) -> ObservedGateway {
    match observed {
        Observed::Known(gateways) => {
            let mut known = gateways.get(key).cloned().unwrap_or_default();
            if let Some(addresses) = &ours.existing_addresses {
                known.addresses.clone_from(addresses);
            }
            known
        }
        Observed::Assumed => {
            let serves = ours.all_listeners().any(|listener| listener.offer.exposure != Exposure::None);
            let address = || GatewayStatusAddress::ip("127.0.0.1");
            ObservedGateway {
                addresses: serves.then(address).into_iter().collect(),
                ..ObservedGateway::default()
            }
        }
    }
}

fn conditions(
    ours: &OurGateway,
    assignment: &Assignment,
    not_yet: Option<Refusal>,
    states: &[Option<Refusal>],
    observed: &ObservedGateway,
) -> Vec<postern_api::types::Condition> {
    let conditions = Conditions::new(&ours.object.metadata);
    if let Some(pending) = pending(ours) {
        // These match the API server's default conditions for a Gateway that no controller has reconciled.
        return conditions.pending(pending);
    }
    let invalid = names(&ours.listeners, |listener| listener.refusal.is_some());
    let none_valid = invalid.len() == ours.listeners.len();
    let refusal =
        ours.refusal.clone().or_else(|| none_valid.then(|| Reason::ListenersNotValid.because(why(&invalid))));
    let (reason, message) = match invalid.as_slice() {
        [] => (Reason::Accepted, "the Gateway and all of its listeners are valid".into()),
        invalid => (Reason::ListenersNotValid, why(invalid)),
    };
    let message = with_warning(&message, ours.warning.as_deref());
    let mut conditions = conditions.unless(refusal.as_ref(), ConditionType::Accepted, reason, message);
    if let Some(assigned) = assignment.condition().filter(|_| refusal.is_none()) {
        let (kind, message) = (ConditionType::AddressesAssigned, "the Gateway has all of its addresses");
        conditions = conditions.unless(assigned.err().as_ref(), kind, Reason::AddressesAssigned, message);
    }

    let programmed = match refusal {
        Some(_) => Some(Reason::Invalid.because("the Gateway is not accepted: see the condition Accepted")),
        None => not_yet.or_else(|| {
            let none = states.iter().all(Option::is_some);
            none.then(|| {
                Reason::Invalid.because("no listener is programmed: see the conditions of the listeners")
            })
        }),
    };
    let warning = observed.pod_failure.as_ref().map(|why| format!("more pods cannot be created: {why}"));
    let warning =
        warning.map(|warning| observed.with_lagging_pods(warning)).or_else(|| observed.lagging_pods.clone());
    let programmed =
        programmed.map(|refusal| Refusal { message: observed.with_lagging_pods(refusal.message), ..refusal });
    let message = with_warning("the data plane is serving the current Gateway spec", warning.as_deref());
    let conditions = conditions.programmed(programmed.as_ref(), message);

    let unresolved = names(&ours.listeners, |listener| listener.unresolved.is_some());
    let unresolved = ours.unresolved.clone().or_else(|| {
        let [one, several] = [
            "has unresolved references: see its conditions",
            "have unresolved references: see their conditions",
        ];
        let message = listeners(&unresolved, one, several);
        (!unresolved.is_empty()).then(|| Reason::ListenersNotResolved.because(message))
    });
    let conditions = conditions.resolved(unresolved.as_ref());
    insecure_mode(ours, conditions).sorted()
}

/// Adds the condition that clients without a valid certificate are accepted. It is removed as soon as they are refused.
fn insecure_mode(ours: &OurGateway, conditions: Conditions) -> Conditions {
    if !clients::allows_insecure_fallback(&ours.object.spec) {
        return conditions;
    }
    let message = "clients without a valid certificate are accepted, so the backends must check clients themselves: use the mode \
         AllowValidOnly unless this is a test";
    conditions.yes(ConditionType::InsecureFrontendValidationMode, Reason::ConfigurationChanged, message)
}

/// Returns why the Gateway waits for its GatewayClass.
fn pending(ours: &OurGateway) -> Option<&Refusal> {
    ours.refusal.as_ref().filter(|refusal| refusal.reason == Reason::Pending)
}

/// Returns the names of the listeners that `which` selects.
pub(super) fn names(listeners: &[Arc<OurListener>], which: impl Fn(&OurListener) -> bool) -> Vec<&str> {
    let chosen = listeners.iter().filter(|listener| which(listener));
    chosen.map(|listener| listener.offer.key.name.as_str()).collect()
}

/// Returns a sentence about one or several listeners.
fn listeners(names: &[&str], one: &str, several: &str) -> String {
    match names {
        [name] => format!("listener `{name}` {one}"),
        names => format!("listeners {} {several}", quoted(names)),
    }
}

/// Returns a message that names the invalid listeners.
pub(super) fn why(invalid: &[&str]) -> String {
    match invalid {
        [] => "the Gateway has no listeners: add one".into(),
        invalid => {
            let [one, several] = ["is not valid: see its conditions", "are not valid: see their conditions"];
            listeners(invalid, one, several)
        }
    }
}

/// Returns why the Gateway as a whole is not programmed, according to the observed state.
fn not_yet(
    ours: &OurGateway,
    asked: bool,
    observed: &ObservedGateway,
    assignment: &Assignment,
) -> Option<Refusal> {
    if let Some(obstacle) = &observed.obstacle {
        return Some(Reason::Invalid.because(obstacle.as_str()));
    }
    if let Some(why) = observed.pod_failure.as_ref().filter(|_| observed.acknowledged_generation.is_none()) {
        return Some(
            Reason::NoResources.because(format!("the pods of the data plane cannot be created: {why}")),
        );
    }
    if let Some(why) = &observed.load_balancer_failure {
        return Some(
            Reason::LoadBalancerFailed.because(format!("the load balancer reports an error: {why}")),
        );
    }
    let refusal = assignment.not_programmed();
    if refusal.is_some() || !asked {
        return refusal;
    }
    if assignment.addresses.is_empty() {
        return Some(Reason::AddressNotAssigned.because("no address has been assigned to the Gateway yet"));
    }
    (observed.acknowledged_generation != ours.object.metadata.generation)
        .then(|| Reason::Pending.because("waiting for the data plane pods to load the current Gateway spec"))
}

/// Returns why a listener is not programmed.
pub(super) fn not_programmed(
    gateway: &OurGateway,
    listener: &OurListener,
    not_yet: Option<&Refusal>,
    observed: &ObservedGateway,
) -> Option<Refusal> {
    let invalid = |message: &str| Some(Reason::Invalid.because(message));
    match &listener.refusal {
        Some(refusal) if listener.conflicted => return Some(refusal.clone()),
        Some(_) => return invalid("the listener is not accepted: see the condition Accepted"),
        None => {}
    }
    if let Some(pending) = pending(gateway) {
        return Some(pending.clone());
    }
    if gateway.refusal.is_some() {
        return invalid("the Gateway is not accepted: see its condition Accepted");
    }
    if let Some(message) = listener.idle() {
        return invalid(message);
    }
    let name = listener.offer.key.config_name();
    if let Some(problem) = observed.failed_listeners.get(&name) {
        return Some(Reason::PortUnavailable.because(problem.as_str()));
    }
    if let Some(problem) = observed.refused_listeners.get(&name) {
        return Some(Reason::RefusedByDataPlane.because(format!("the data plane rejected {problem}")));
    }
    not_yet.map(|refusal| Reason::Pending.because(refusal.message.as_str()))
}

/// Returns the entry of a listener in the status of its object. `served` is its message if it is programmed.
pub(super) fn entry(
    metadata: &ObjectMeta,
    listener: &OurListener,
    not_programmed: Option<&Refusal>,
    served: &str,
    attached_routes: i32,
) -> ListenerStatus {
    let valid = with_warning("the listener is valid", listener.warning.as_deref());
    let conditions = Conditions::new(metadata)
        .accepted(listener.refusal.as_ref(), valid)
        .programmed(not_programmed, served)
        .unless(
            listener.unresolved.as_ref(),
            ConditionType::ResolvedRefs,
            Reason::ResolvedRefs,
            resolved(listener),
        );
    let conditions = match &listener.refusal {
        Some(conflict) if listener.conflicted => {
            conditions.yes(ConditionType::Conflicted, conflict.reason, conflict.message.as_str())
        }
        _ => {
            let none = Reason::NoConflicts.because("no conflict with other listeners");
            conditions.no(ConditionType::Conflicted, &none)
        }
    };
    let conditions = match overlap(listener) {
        None => conditions,
        Some((reason, message)) => conditions.yes(ConditionType::OverlappingTLSConfig, reason, message),
    };
    let supported_kinds = listener.offer.kinds.iter().map(|kind| RouteGroupKind {
        group: Some(GROUP.into()),
        kind: kind.to_string(),
        unknown: UnknownFields::new(),
    });
    ListenerStatus {
        name: listener.offer.key.name.clone(),
        supported_kinds: supported_kinds.collect(),
        attached_routes,
        conditions: conditions.sorted(),
    }
}

/// Returns the message of a listener's `ResolvedRefs=True`, which says how long its certificates are valid.
fn resolved(listener: &OurListener) -> String {
    let of_secrets = listener.certificates.iter().filter(|(key, _)| key.name != postern_config::SELF_SIGNED);
    let validity = of_secrets.map(|(key, pair)| format!("`{key}` is valid until {}", pair.until));
    let validity = validity.collect::<Vec<_>>().join(", ");
    if validity.is_empty() { RESOLVED.into() } else { format!("{RESOLVED}; {validity}") }
}

/// Returns the reason and the message of `OverlappingTLSConfig`, if a listener has that condition.
fn overlap(listener: &OurListener) -> Option<(Reason, String)> {
    const RESULT: &str =
        "if a client reuses a connection to one listener for a host of the other, it gets status 421";
    let hostnames =
        listener.overlap.as_ref().map(|others| format!("the hostname overlaps with that of {others}"));
    let Some(name) = &listener.shared_name else {
        return Some((Reason::OverlappingHostnames, format!("{}: {RESULT}", hostnames?)));
    };
    let names =
        format!("the certificate for `{name}` overlaps with that of another listener on this port: {RESULT}");
    let message = match hostnames {
        Some(hostnames) => format!("{hostnames}, and {names}"),
        // One wildcard certificate for several listeners is common, and must not make `postern status` fail.
        None => with_warning("the hostname is distinct", Some(names.as_str())),
    };
    Some((Reason::OverlappingCertificates, message))
}
