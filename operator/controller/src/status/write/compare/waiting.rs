//! Adds the condition `postern.dev/Waiting`, which translation does not know, to routes, Gateways and ListenerSets.

use std::sync::Arc;

use postern_translate::api::{Condition, ConditionStatus, GatewayStatus, ListenerSetStatus, RouteStatus};

use super::Target;
use crate::object::ObjectRef;
use crate::status::conditions::WAITING;
use crate::status::waiting::{REASON, affected_message};
use crate::translate::DesiredState;

/// A status that can have the condition.
pub(super) trait Mark: Clone {
    fn mark(&mut self, condition: Condition);
}

impl Mark for GatewayStatus {
    fn mark(&mut self, condition: Condition) {
        self.conditions.push(condition);
    }
}

impl Mark for ListenerSetStatus {
    fn mark(&mut self, condition: Condition) {
        self.conditions.push(condition);
    }
}

impl Mark for RouteStatus {
    fn mark(&mut self, condition: Condition) {
        self.parents.iter_mut().for_each(|parent| parent.conditions.push(condition.clone()));
    }
}

/// Returns the objects whose condition may differ between two states.
pub(super) fn changed(last: &DesiredState, desired: &DesiredState) -> Vec<ObjectRef> {
    match (&last.cluster.waiting, &desired.cluster.waiting) {
        (Some(before), Some(now)) if Arc::ptr_eq(before, now) => Vec::new(),
        (Some(before), Some(now)) if before.kinds == now.kinds => {
            before.affected.symmetric_difference(&now.affected).cloned().collect()
        }
        (before, now) => before.iter().chain(now).flat_map(|waiting| &waiting.affected).cloned().collect(),
    }
}

/// Adds the condition if the object is affected by changes that wait.
pub(super) fn with_waiting<S: Mark>(
    desired: &DesiredState,
    target: &Target<'_, S>,
    mut wanted: Arc<S>,
) -> Arc<S> {
    if let Some(waiting) = &desired.cluster.waiting
        && waiting.affected.contains(&(target.kind, target.key.clone()))
    {
        Arc::make_mut(&mut wanted).mark(Condition {
            kind: WAITING.into(),
            status: ConditionStatus::True,
            reason: REASON.into(),
            message: affected_message(&waiting.kinds),
            observed_generation: target.metadata.generation,
            last_transition_time: None,
        });
    }
    wanted
}
