//! The status of a route: one entry for each parentRef to a Gateway or a ListenerSet of ours.

use postern_api::kinds::AnyRoute;
use postern_api::types::{Condition, ConditionStatus, ParentStatus, RouteStatus};

use super::attach::ParentResult;
use super::rules::{Rules, numbered};
use super::{foreign, required};
use crate::conditions::{ConditionType, Conditions, with_warning};
use crate::inputs::Inputs;
use crate::refusal::{Reason, Refusal, sentence};

/// The most lost hosts that a status message of a route names.
const FEW_HOSTS: usize = 8;

/// Returns the entries for our parents, in the order of the parentRefs.
pub(crate) fn status(
    inputs: &Inputs<'_>,
    route: &AnyRoute<'_>,
    parents: &[ParentResult],
    rules: &Rules,
) -> RouteStatus {
    RouteStatus { parents: parents.iter().map(|parent| entry(inputs, route, parent, rules)).collect() }
}

/// Returns the status of a route that is refused at all parents before its rules are translated.
pub(crate) fn unserved(
    controller: &str,
    route: &AnyRoute<'_>,
    parents: &[ParentResult],
    refusal: &Refusal,
) -> RouteStatus {
    let entry = |parent: &ParentResult| ParentStatus {
        parent_ref: parent.reference.clone(),
        controller_name: controller.into(),
        conditions: Conditions::new(route.metadata).no(ConditionType::Accepted, refusal).sorted(),
    };
    RouteStatus { parents: parents.iter().map(entry).collect() }
}

fn entry(inputs: &Inputs<'_>, route: &AnyRoute<'_>, parent: &ParentResult, rules: &Rules) -> ParentStatus {
    let conditions = Conditions::new(route.metadata);
    let refusal = parent
        .listeners
        .as_ref()
        .err()
        .cloned()
        .or_else(|| foreign::of_whole_route(rules))
        .or_else(|| rules.refusal());
    let accepted = refusal.is_none();
    let conditions = conditions
        .accepted(refusal.as_ref(), with_warning("the route is attached", rules.warning().as_deref()));
    // "This condition MUST NOT be set if a Route is fully valid, fully invalid, or not accepted."
    let conditions = if accepted && !rules.rejected.is_empty() {
        let (one, it) = if let [_] = rules.rejected.as_slice() { ("", "it") } else { ("s", "them") };
        let which = rules.rejected.iter().map(|(index, _)| index.to_string()).collect::<Vec<_>>().join(", ");
        let why = numbered(&rules.rejected);
        let message =
            format!("Dropped Rule{one} {which}, and requests that match {it} get status 500: {why}");
        let is_foreign = rules.rejected.iter().all(|(_, refusal)| refusal.reason == Reason::ForeignGuard);
        let reason = if is_foreign { Reason::ForeignGuard } else { Reason::UnsupportedValue };
        conditions.yes(ConditionType::PartiallyInvalid, reason, message)
    } else {
        conditions
    };
    let unresolved = [rules.unresolved.clone(), required::unmet(inputs, route, parent, rules)].concat();
    let unresolved = unresolved.first().map(|(_, first)| first.reason.because(numbered(&unresolved)));
    let conditions = conditions.resolved(unresolved.as_ref());
    ParentStatus {
        parent_ref: parent.reference.clone(),
        controller_name: inputs.settings.controller_name.clone(),
        conditions: conditions.sorted(),
    }
}

/// Adds a condition to the entries of those parents whose data planes refuse a part of the route.
///
/// The specification has no condition for this case: Accepted is about the route alone, which is valid.
pub(crate) fn refuse(parents: Vec<&mut ParentStatus>, route: &AnyRoute<'_>, why: &str) {
    let message = format!("the data plane rejected {why}; matching requests get an error response");
    let refusal = Reason::RefusedByDataPlane.because(message);
    for parent in parents {
        let refused = Conditions::new(route.metadata).no(ConditionType::Programmed, &refusal);
        parent.conditions.extend(refused.sorted());
        parent.conditions.sort_by(|a, b| a.kind.cmp(&b.kind));
    }
}

/// Adds to the route's status entries for these `parents` which hosts it has lost to other owners. If it has lost all of them
/// (`is_total`), it is not accepted by these parents.
pub(crate) fn take_hosts(
    parents: Vec<&mut ParentStatus>,
    route: &AnyRoute<'_>,
    refusals: &[Refusal],
    is_total: bool,
) {
    let mut reasons = refusals.iter().map(|refusal| refusal.reason);
    let is_below = is_total && reasons.all(|reason| reason == Reason::NotAllowedByListeners);
    let reason = if is_below { Reason::NotAllowedByListeners } else { Reason::HostnameConflict };
    let few = refusals.iter().take(FEW_HOSTS).map(|refusal| refusal.message.as_str());
    let refusal = reason.because(few.collect::<Vec<_>>().join("; "));
    for parent in parents {
        let is = |it: &Condition, kind: ConditionType| it.kind == kind.as_str();
        let accepted = parent.conditions.iter().find(|it| is(it, ConditionType::Accepted));
        // A parent that refuses the route for another reason keeps that reason.
        if accepted.is_none_or(|accepted| accepted.status != ConditionStatus::True) {
            continue;
        }
        let mut conditions = Conditions::new(route.metadata);
        if is_total {
            let is_outdated =
                |it: &Condition| is(it, ConditionType::Accepted) || is(it, ConditionType::PartiallyInvalid);
            parent.conditions.retain(|it| !is_outdated(it));
            conditions = conditions.no(ConditionType::Accepted, &refusal);
        } else if let Some(invalid) =
            parent.conditions.iter_mut().find(|it| is(it, ConditionType::PartiallyInvalid))
        {
            invalid.message = sentence(format!("{}; {}", invalid.message, refusal.message));
        } else {
            // "The message for this condition MUST start with the prefix "Dropped Rule"".
            let message = format!("Dropped Rules: all of them, for some hostnames. {}", refusal.message);
            conditions = conditions.yes(ConditionType::PartiallyInvalid, reason, message);
        }
        parent.conditions.extend(conditions.sorted());
        parent.conditions.sort_by(|a, b| a.kind.cmp(&b.kind));
    }
}
