//! Adds the condition `postern.dev/Waiting`, which translation does not know, to routes, Gateways and ListenerSets.

use std::sync::Arc;

use postern_translate::api::{Condition, ConditionStatus, GatewayStatus, ListenerSetStatus, RouteStatus};

use super::Target;
use crate::status::conditions::WAITING;
use crate::status::waiting::{REASON, affected_message};
use crate::translate::DesiredState;

/// A status that can have the condition `postern.dev/Waiting`.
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

/// Adds `postern.dev/Waiting` if changes that concern the object are held back because a kind cannot be read.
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
