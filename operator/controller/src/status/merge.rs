//! Merges our conditions and entries into the status that an object has, and keeps those of other controllers.

use k8s_openapi::api::networking::v1::{IngressLoadBalancerIngress, IngressStatus};
use k8s_openapi::jiff::Timestamp;
use postern_translate::api::{
    Condition, ConditionStatus, GatewayClassStatus, GatewayStatus, ListenerSetStatus, ListenerStatus,
    MAX_ANCESTORS, PolicyStatus, RouteStatus, StatusEntry,
};
use postern_translate::{
    ACCESS_AFFECTED, AFFECTED, BACKENDS_AFFECTED, CONDITION_TYPES, LIMITS_AFFECTED, SHADOWED,
};

use crate::status::conditions::{WAITING, set_transition_times};
use crate::status::events::{Notice, transitions};

/// Maximum number of parents in the status of a route.
const MAX_PARENTS: usize = 32;
/// Maximum number of conditions of a Gateway, a listener or a parent.
const MAX_CONDITIONS: usize = 8;

/// A status that other controllers may write to as well.
pub trait Merge: Clone + Default + PartialEq {
    /// Merges `self`, written by this controller at this time, into `present`.
    fn merged(&self, present: &Self, controller: &str, now: Timestamp) -> Self;

    /// Returns the Events that tell the object's author about the difference from `present`.
    fn notices(&self, present: &Self) -> Vec<Notice>;

    /// Returns whether only numbers of attached objects differ from `present`, so that the write can wait.
    fn is_deferrable(&self, _present: &Self) -> bool {
        false
    }

    /// Returns whether the difference from `present` is that data planes have not followed an edit yet. Most follow within
    /// milliseconds, and users should not see the intermediate status.
    fn is_premature(&self, _present: &Self) -> bool {
        false
    }

    /// Returns whether this status can be merged into one that somebody wrote meanwhile. If not, the write waits for the watch.
    fn can_be_rebased(&self) -> bool {
        true
    }

    /// Returns whether the status has the condition [`WAITING`].
    fn is_waiting(&self) -> bool {
        false
    }

    /// Returns the newest generation that conditions of ours were written for.
    fn observed_generation(&self, controller: &str) -> Option<i64>;
}

impl Merge for GatewayClassStatus {
    fn merged(&self, present: &Self, _: &str, now: Timestamp) -> Self {
        Self { conditions: merge_conditions(&self.conditions, &present.conditions, now), ..self.clone() }
    }

    fn notices(&self, present: &Self) -> Vec<Notice> {
        transitions(&self.conditions, &present.conditions)
    }

    fn observed_generation(&self, _: &str) -> Option<i64> {
        newest_generation(&self.conditions)
    }
}

/// Implements [`Merge`] for statuses with `conditions` and `listeners`, and optionally a count of attached objects.
macro_rules! merge_with_listeners {
    ($($status:ty { $($number:ident)? })+) => {
        $(impl Merge for $status {
            fn merged(&self, present: &Self, _: &str, now: Timestamp) -> Self {
                let mut status = self.clone();
                status.conditions = merge_conditions(&self.conditions, &present.conditions, now);
                status.listeners = merge_listeners(&self.listeners, &present.listeners, now);
                status
            }

            fn notices(&self, present: &Self) -> Vec<Notice> {
                let mut all = transitions(&self.conditions, &present.conditions);
                all.extend(listener_notices(&self.listeners, &present.listeners));
                all
            }

            fn is_deferrable(&self, present: &Self) -> bool {
                let mut recounted = present.clone();
                $(recounted.$number = self.$number;)?
                for (ours, theirs) in self.listeners.iter().zip(&mut recounted.listeners) {
                    theirs.attached_routes = ours.attached_routes;
                }
                recounted == *self
            }

            fn is_premature(&self, present: &Self) -> bool {
                let (now, before) = (programmed(&self.conditions), programmed(&present.conditions));
                let waits = |it: &Condition| ["Pending", "ParentNotProgrammed"].contains(&it.reason.as_str());
                now.is_some_and(|it| it.status == ConditionStatus::False && waits(it))
                    && before.is_some_and(|it| it.status == ConditionStatus::True)
            }

            fn is_waiting(&self) -> bool {
                self.conditions.iter().any(|condition| condition.kind == WAITING)
            }

            fn observed_generation(&self, _: &str) -> Option<i64> {
                newest_generation(&self.conditions)
            }
        })+
    };
}
merge_with_listeners! {
    GatewayStatus { attached_listener_sets }
    ListenerSetStatus {}
}

impl Merge for RouteStatus {
    fn merged(&self, present: &Self, controller: &str, now: Timestamp) -> Self {
        Self { parents: merge_entries(&self.parents, &present.parents, controller, now, MAX_PARENTS) }
    }

    fn notices(&self, present: &Self) -> Vec<Notice> {
        transitions_of_entries(&self.parents, &present.parents)
    }

    fn is_waiting(&self) -> bool {
        self.parents.iter().flat_map(|parent| &parent.conditions).any(|condition| condition.kind == WAITING)
    }

    fn observed_generation(&self, controller: &str) -> Option<i64> {
        newest_generation_of_entries(&self.parents, controller)
    }
}

impl Merge for IngressStatus {
    /// Keeps the `present` status of an Ingress if it has the same addresses. An empty object, which the API server stores where
    /// there is no address, makes no difference. Nor does the order, since ingress-nginx may write the addresses in another
    /// order.
    fn merged(&self, present: &Self, _: &str, _: Timestamp) -> Self {
        let covers =
            |all: &Self, some: &Self| addresses(some).all(|one| addresses(all).any(|other| one == other));
        if covers(self, present) && covers(present, self) { present.clone() } else { self.clone() }
    }

    fn notices(&self, _: &Self) -> Vec<Notice> {
        Vec::new()
    }

    /// A write that clears the addresses of an Ingress is not retried on a newer status. Another controller may have written its
    /// own addresses meanwhile, and the status does not say whose they are.
    fn can_be_rebased(&self) -> bool {
        addresses(self).next().is_some()
    }

    fn observed_generation(&self, _: &str) -> Option<i64> {
        None
    }
}

fn addresses(status: &IngressStatus) -> impl Iterator<Item = &IngressLoadBalancerIngress> {
    status.load_balancer.iter().flat_map(|balancer| balancer.ingress.iter().flatten())
}

fn programmed(conditions: &[Condition]) -> Option<&Condition> {
    conditions.iter().find(|condition| condition.kind == "Programmed")
}

fn merge_listeners(
    desired: &[ListenerStatus],
    present: &[ListenerStatus],
    now: Timestamp,
) -> Vec<ListenerStatus> {
    let merged = desired.iter().map(|listener| {
        let conditions = merge_conditions(&listener.conditions, conditions_of(present, listener), now);
        ListenerStatus { conditions, ..listener.clone() }
    });
    merged.collect()
}

fn listener_notices<'a>(
    desired: &'a [ListenerStatus],
    present: &'a [ListenerStatus],
) -> impl Iterator<Item = Notice> + 'a {
    desired.iter().flat_map(|listener| {
        let notices = transitions(&listener.conditions, conditions_of(present, listener));
        let warnings = notices.into_iter().filter(Notice::is_warning);
        warnings.map(|notice| notice.of_listener(&listener.name))
    })
}

fn conditions_of<'a>(present: &'a [ListenerStatus], listener: &ListenerStatus) -> &'a [Condition] {
    present.iter().find(|before| before.name == listener.name).map_or(&[], |before| &before.conditions)
}

impl Merge for PolicyStatus {
    fn merged(&self, present: &Self, controller: &str, now: Timestamp) -> Self {
        Self { ancestors: merge_entries(&self.ancestors, &present.ancestors, controller, now, MAX_ANCESTORS) }
    }

    fn notices(&self, present: &Self) -> Vec<Notice> {
        transitions_of_entries(&self.ancestors, &present.ancestors)
    }

    fn is_premature(&self, present: &Self) -> bool {
        let has = |status: &Self, holds: fn(&Condition) -> bool| {
            status.ancestors.iter().filter_map(|entry| programmed(&entry.conditions)).any(holds)
        };
        has(self, |it| it.reason == "Reconciling") && has(present, |it| it.status == ConditionStatus::True)
    }

    fn observed_generation(&self, controller: &str) -> Option<i64> {
        newest_generation_of_entries(&self.ancestors, controller)
    }
}

/// Merges our entries into a list that several controllers write, and keeps those of the others. The API server refuses a status
/// with more than `max`.
fn merge_entries<E: StatusEntry>(
    desired: &[E],
    present: &[E],
    controller: &str,
    now: Timestamp,
    max: usize,
) -> Vec<E> {
    let is_ours = |entry: &E| match entry.controller_name() {
        // Before v1.1, the CRD of InferencePool drops the name.
        "" => desired.iter().any(|it| it.reference() == entry.reference()),
        name => name == controller,
    };
    let mut ours = desired.to_vec();
    for entry in &mut ours {
        let before = present.iter().find(|before| is_ours(before) && before.reference() == entry.reference());
        let before = before.map_or(&[][..], |before| before.conditions());
        *entry.conditions_mut() = merge_conditions(entry.conditions(), before, now);
    }
    // Entries keep their positions: two controllers that disagree on the order would rewrite the status for ever.
    let mut all = Vec::new();
    for before in present {
        if !is_ours(before) {
            all.push(before.clone());
        } else if let Some(at) = ours.iter().position(|entry| entry.reference() == before.reference()) {
            let mut entry = before.clone();
            *entry.conditions_mut() = std::mem::take(ours.remove(at).conditions_mut());
            all.push(entry);
        }
    }
    all.append(&mut ours);
    // Our new entries come last. The Gateway API says: "If this slice is full, implementations MUST NOT add further entries."
    all.truncate(max);
    all
}

fn transitions_of_entries<E: StatusEntry>(desired: &[E], present: &[E]) -> Vec<Notice> {
    let of_entry = |entry: &E| {
        let is_same = |before: &&E| {
            before.controller_name() == entry.controller_name() && before.reference() == entry.reference()
        };
        let before = present.iter().find(is_same);
        transitions(entry.conditions(), before.map_or(&[], |before| before.conditions()))
    };
    desired.iter().flat_map(of_entry).collect()
}

fn newest_generation_of_entries<E: StatusEntry>(entries: &[E], controller: &str) -> Option<i64> {
    let ours = entries.iter().filter(|entry| entry.controller_name() == controller);
    ours.filter_map(|entry| newest_generation(entry.conditions())).max()
}

/// Merges our conditions into the present ones. Those of other controllers stay, all keep their positions, and
/// `lastTransitionTime` changes only with the status of a condition.
fn merge_conditions(desired: &[Condition], present: &[Condition], now: Timestamp) -> Vec<Condition> {
    let mut ours = desired.to_vec();
    set_transition_times(&mut ours, present, now);
    let mut all = Vec::new();
    for before in present {
        if !CONDITION_TYPES.contains(&before.kind.as_str()) && before.kind != WAITING {
            all.push(before.clone());
        } else if let Some(at) = ours.iter().position(|condition| condition.kind == before.kind) {
            all.push(ours.remove(at));
        }
    }
    all.append(&mut ours);
    // The API server refuses a status with too many conditions, counting those of other controllers. Our own types are dropped,
    // beginning with the one that protects least.
    for mark in [SHADOWED, AFFECTED, LIMITS_AFFECTED, BACKENDS_AFFECTED, ACCESS_AFFECTED, WAITING] {
        if all.len() > MAX_CONDITIONS {
            all.retain(|condition| condition.kind != mark);
        }
    }
    all
}

fn newest_generation(conditions: &[Condition]) -> Option<i64> {
    let ours = conditions.iter().filter(|condition| CONDITION_TYPES.contains(&condition.kind.as_str()));
    ours.filter_map(|condition| condition.observed_generation).max()
}

#[cfg(test)]
mod tests {
    use postern_translate::api::{AncestorStatus, ParentStatus};
    use serde_json::json;

    use super::*;

    fn ancestor(gateway: &str, controller: &str) -> AncestorStatus {
        let entry =
            json!({ "ancestorRef": { "name": gateway }, "controllerName": controller, "conditions": [] });
        serde_json::from_value(entry).expect("an entry")
    }

    #[test]
    fn route_status_has_32_parents_and_keeps_those_of_others() {
        let parent = |name: &str, controller: &str| {
            let entry =
                json!({ "parentRef": { "name": name }, "controllerName": controller, "conditions": [] });
            serde_json::from_value::<ParentStatus>(entry).expect("an entry")
        };
        let theirs: Vec<_> =
            (0..31).map(|number| parent(&format!("g{number}"), "example.com/other")).collect();
        let ours = RouteStatus { parents: vec![parent("a", "ours"), parent("b", "ours")] };
        let merged = ours.merged(&RouteStatus { parents: theirs.clone() }, "ours", Timestamp::default());
        assert_eq!(merged.parents, [theirs, vec![parent("a", "ours")]].concat());
        assert_eq!(ours.merged(&merged, "ours", Timestamp::default()), merged, "it comes to rest");
    }

    #[test]
    fn entry_takes_no_conditions_from_another_controller_of_the_same_ancestor() {
        let condition = json!({ "type": "example.com/Audited", "status": "True", "reason": "Done", "message": "",
            "observedGeneration": 1, "lastTransitionTime": "2024-01-01T00:00:00Z" });
        let mut theirs = ancestor("a", "example.com/other");
        theirs.conditions.push(serde_json::from_value(condition).expect("a condition"));
        let ours = PolicyStatus { ancestors: vec![ancestor("a", "ours")] };
        let present = PolicyStatus { ancestors: vec![theirs.clone()] };
        let merged = ours.merged(&present, "ours", Timestamp::default());
        assert_eq!(merged.ancestors, [theirs, ancestor("a", "ours")]);
    }

    #[test]
    fn policy_status_has_16_ancestors_and_keeps_those_of_others() {
        let theirs: Vec<_> =
            (0..15).map(|number| ancestor(&format!("g{number}"), "example.com/other")).collect();
        let ours = PolicyStatus { ancestors: vec![ancestor("a", "ours"), ancestor("b", "ours")] };
        let present = PolicyStatus { ancestors: theirs.clone() };
        let merged = ours.merged(&present, "ours", Timestamp::default());
        assert_eq!(merged.ancestors, [theirs, vec![ancestor("a", "ours")]].concat());
        assert_eq!(ours.merged(&merged, "ours", Timestamp::default()), merged, "it comes to rest");
    }
}
