//! The stage that marks the direct targets of policies with a condition such as `postern.dev/TrafficPolicyAffected` (GEP-713).
//!
//! The Gateways of a class count as targets of its policies. Other objects that only inherit a policy are not marked: one edit of
//! a Gateway's policy would write the statuses of all of its routes.

use std::collections::BTreeSet;
use std::marker::PhantomData;

use postern_api::types::{
    AccessPolicy, Condition, ConditionStatus, GatewayStatus, ListenerSetStatus, ListenerStatus,
    RateLimitPolicy, RouteStatus, TrafficPolicy,
};
use postern_config::{ObjectKey, RouteName};

use super::findings::Findings;
use super::{OwnPolicy, OwnStatuses};
use crate::conditions::{ACCESS_AFFECTED, AFFECTED, LIMITS_AFFECTED, is_accepted};
use crate::inputs::targets::{ObjectKind, Target};
use crate::inputs::{Changes, Input, Inputs};
use crate::refusal::{Reason, quoted};
use crate::stage::{Context, Stage};
use crate::status::marked::Marked;
use crate::status::routes::gateway_of;

/// The most policies that a condition such as `postern.dev/TrafficPolicyAffected` names.
const FEW: usize = 8;

/// A kind of policy whose targets get a condition such as `postern.dev/TrafficPolicyAffected`.
pub(crate) trait Marking: OwnPolicy {
    /// The type of the condition that the policy's targets get.
    const CONDITION: &str;
    /// The plural of the kind, for messages.
    const PLURAL: &str;
}

impl Marking for AccessPolicy {
    const CONDITION: &str = ACCESS_AFFECTED;
    const PLURAL: &str = "AccessPolicies";
}

impl Marking for RateLimitPolicy {
    const CONDITION: &str = LIMITS_AFFECTED;
    const PLURAL: &str = "RateLimitPolicies";
}

impl Marking for TrafficPolicy {
    const CONDITION: &str = AFFECTED;
    const PLURAL: &str = "TrafficPolicies";
}

/// The statuses of all targets, with and without the condition of one kind of policy.
#[derive(Debug)]
pub(crate) struct AffectedTargets<P> {
    gateways: Marked<ObjectKey, GatewayStatus>,
    listener_sets: Marked<ObjectKey, ListenerSetStatus>,
    routes: Marked<RouteName, RouteStatus>,
    kind: PhantomData<fn() -> P>,
}

impl<P> Default for AffectedTargets<P> {
    fn default() -> Self {
        let (gateways, listener_sets, routes, kind) = Default::default();
        Self { gateways, listener_sets, routes, kind }
    }
}

impl<P: Marking> Stage for AffectedTargets<P> {
    type Changed = ();

    fn run(&mut self, context: &mut Context<'_>) {
        let targets = &context.results::<OwnStatuses<P>>().targets;
        if targets.iter().next().is_none() {
            *self = Self::default();
            return;
        }
        let examined = context.changed::<OwnStatuses<P>>();
        let of_kind = |kind| examined.iter().filter(move |it| it.kind == kind).map(|it| it.key.clone());
        let findings = |kind, key: &ObjectKey| targets.peek(&Target { kind, key: key.clone() });
        let (inputs, statuses) = (&context.inputs, &mut context.translation.statuses);
        self.gateways.refresh(&mut statuses.gateways, of_kind(ObjectKind::Gateway), |key, status| {
            let (findings, mut status) = (findings(ObjectKind::Gateway, key)?, status.clone());
            mark_parent::<P>(findings, &mut status.conditions, &mut status.listeners);
            Some(status)
        });
        self.listener_sets.refresh(
            &mut statuses.listener_sets,
            of_kind(ObjectKind::ListenerSet),
            |key, status| {
                let (findings, mut status) = (findings(ObjectKind::ListenerSet, key)?, status.clone());
                mark_parent::<P>(findings, &mut status.conditions, &mut status.listeners);
                Some(status)
            },
        );
        let routes = examined.iter().filter_map(Target::route_name);
        self.routes.refresh(&mut statuses.routes, routes, |name, status| {
            Some(marked_route::<P>(inputs, name, targets.peek(&Target::route(name))?, status.clone()))
        });
    }

    fn is_affected(&self, _: &Inputs<'_>, _: &Changes) -> bool {
        // This stage depends only on the results of earlier stages.
        false
    }
}

fn mark_parent<P: Marking>(
    findings: &Findings,
    conditions: &mut Vec<Condition>,
    listeners: &mut [ListenerStatus],
) {
    let naming = |wanted: Option<&str>| {
        let mut naming =
            Vec::from_iter(findings.affecting.iter().filter(|(_, section, _)| section.as_deref() == wanted));
        // The policies for the class come first, since only this condition tells the Gateway's owner of them.
        naming.sort_by_key(|(gateway, _, policy)| gateway.namespace == policy.namespace);
        Vec::from_iter(naming.into_iter().map(|(.., policy)| policy))
    };
    mark::<P>(conditions, &naming(None));
    for listener in listeners {
        mark::<P>(&mut listener.conditions, &naming(Some(&listener.name)));
    }
}

fn marked_route<P: Marking>(
    inputs: &Inputs<'_>,
    name: &RouteName,
    findings: &Findings,
    mut status: RouteStatus,
) -> RouteStatus {
    for parent in status.parents.iter_mut().filter(|parent| is_accepted(&parent.conditions)) {
        let gateway = gateway_of(inputs, name, parent);
        let there = findings.affecting.iter().filter(|(other, ..)| Some(other) == gateway);
        mark::<P>(
            &mut parent.conditions,
            &Vec::from_iter(BTreeSet::from_iter(there.map(|(.., policy)| policy))),
        );
    }
    status
}

/// Adds the condition that says which policies of kind `P` affect an object, if there are any.
fn mark<P: Marking>(conditions: &mut Vec<Condition>, policies: &[&ObjectKey]) {
    let names = quoted(policies.iter().take(FEW));
    let message = match policies.len() {
        0 => return,
        1 => format!("{} {names} applies", P::Object::KIND),
        2..=FEW => format!("{} {names} apply", P::PLURAL),
        _ => format!("{} {names} and others apply", P::PLURAL),
    };
    add_condition(conditions, P::CONDITION, message);
}

/// Appends a True condition with the reason `PolicyAffected`. The list stays sorted, as long as `kind` sorts after the types that
/// earlier stages have set.
pub(super) fn add_condition(conditions: &mut Vec<Condition>, kind: &str, message: String) {
    conditions.push(Condition {
        kind: kind.into(),
        status: ConditionStatus::True,
        reason: Reason::PolicyAffected.as_str().into(),
        message,
        observed_generation: conditions.first().and_then(|it| it.observed_generation),
        last_transition_time: None,
    });
}
