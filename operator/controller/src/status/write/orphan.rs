//! Resets the conditions of ListenerSets whose Gateway is gone.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_translate::api::{Condition, ConditionStatus, ListenerSet, ListenerSetStatus};
use postern_translate::kinds::{Kind, ObjectSet};

use crate::object::MANAGER;

/// Returns a `Pending` status for a ListenerSet whose conditions we wrote, and whose `parentRef` names no existing Gateway;
/// `None` if there is nothing to reset.
///
/// No other controller would reset these conditions. If the Gateway exists and has moved to another controller, that controller
/// is responsible for its ListenerSets.
pub fn orphaned(set: &ListenerSet, objects: &ObjectSet) -> Option<ListenerSetStatus> {
    let parent = &set.spec.parent_ref;
    let gateway = parent.gateway(set.metadata.namespace.as_deref().unwrap_or_default());
    let mut conditions = set.status.iter().flat_map(|present| &present.conditions);
    let says_more = conditions.any(|condition| condition.status != ConditionStatus::Unknown);
    if !says_more
        || !is_written_by_us(&set.metadata)
        || gateway.as_ref().is_some_and(|gateway| objects.gateways.contains_key(gateway))
    {
        return None;
    }
    let message = match gateway {
        Some(gateway) => {
            let otherwise = "does not exist: create it, or change `parentRef`";
            format!("Gateway `{gateway}` {}", objects.why_missing(Kind::Gateway, &gateway, otherwise))
        }
        None => format!("A {} cannot have ListenerSets: name a Gateway in `parentRef`", parent.kind),
    };
    let pending = |kind: &str| Condition {
        kind: kind.into(),
        status: ConditionStatus::Unknown,
        reason: "Pending".into(),
        message: message.clone(),
        observed_generation: set.metadata.generation,
        last_transition_time: None,
    };
    let conditions = ["Accepted", "Programmed"].map(pending).into();
    Some(ListenerSetStatus { conditions, listeners: Vec::new() })
}

/// Returns whether `managedFields` show us as the last writer of a status. This is for statuses that name no controller.
pub fn is_written_by_us(metadata: &ObjectMeta) -> bool {
    let writers = metadata.managed_fields.iter().flatten();
    let last = writers.max_by_key(|it| {
        let is_other = it.manager.as_deref() != Some(MANAGER);
        (it.time.as_ref().map(|time| time.0), is_other)
    });
    last.is_some_and(|it| it.manager.as_deref() == Some(MANAGER))
}
