//! Builds the conditions of statuses.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::types::{Condition, ConditionStatus};

use crate::refusal::{Reason, Refusal, names, sentence};

/// The condition types that Postern sets and removes. Conditions of other types on the same object are left alone.
pub const CONDITION_TYPES: &[&str] = &[
    ConditionType::Accepted.as_str(),
    ConditionType::AddressesAssigned.as_str(),
    ConditionType::Conflicted.as_str(),
    ConditionType::InsecureFrontendValidationMode.as_str(),
    ConditionType::OverlappingTLSConfig.as_str(),
    ConditionType::PartiallyInvalid.as_str(),
    ConditionType::Programmed.as_str(),
    ConditionType::ResolvedRefs.as_str(),
    ConditionType::SupportedVersion.as_str(),
    ACCESS_AFFECTED,
    BACKENDS_AFFECTED,
    LIMITS_AFFECTED,
    AFFECTED,
    SHADOWED,
];

/// The type of the condition on routes with a match whose requests all go to other routes. It is a warning, and never False.
pub const SHADOWED: &str = "postern.dev/Shadowed";

/// The type of the condition on the targets of AccessPolicies.
pub const ACCESS_AFFECTED: &str = "postern.dev/AccessPolicyAffected";

/// The type of the condition on the Gateways for whose backends a BackendPolicy turns on TLS.
pub const BACKENDS_AFFECTED: &str = "postern.dev/BackendPolicyAffected";

/// The type of the condition on the targets of RateLimitPolicies.
pub const LIMITS_AFFECTED: &str = "postern.dev/RateLimitPolicyAffected";

/// The type of the condition on the targets of TrafficPolicies.
pub const AFFECTED: &str = "postern.dev/TrafficPolicyAffected";

names! {
    /// The types of our conditions.
    ConditionType {
        Accepted,
        AddressesAssigned,
        Conflicted,
        InsecureFrontendValidationMode,
        OverlappingTLSConfig,
        PartiallyInvalid,
        Programmed,
        ResolvedRefs,
        SupportedVersion,
    }
}

/// The message of `ResolvedRefs=True`.
pub(crate) const RESOLVED: &str = "all references are resolved";
/// The separator between the message of a True condition and its warning.
const WARNING: &str = ". Warning: ";

/// Returns the message of a condition `Accepted=True` or `Programmed=True`, followed by a warning if there is one.
///
/// A warning has no condition of its own, since tools take every unhealthy condition for a failure, and an older operator would
/// never remove a condition whose type it does not know.
pub(crate) fn with_warning(message: &str, warning: Option<&str>) -> String {
    warning.map_or_else(|| message.into(), |warning| [message, WARNING, warning].concat())
}

/// The phrase that identifies a `Programmed` message about lagging pods. It follows a count such as "1 of 2".
pub const LAGGING_PODS: &str = "ready pods have not confirmed the current configuration";

/// The phrase that identifies the warning that a policy checks an address which is not the client's.
pub const FOREIGN_ADDRESS: &str = "instead of the client's address";

/// The phrase that identifies the warning that the certificates of a listener are for other hosts.
pub const UNCOVERED_HOST: &str = "no certificate of the listener is valid for";

/// Adds a warning to the condition `Accepted`, if that is True.
pub(crate) fn add_warning(conditions: &mut [Condition], warning: &str) {
    let accepted = conditions.iter_mut().find(|condition| condition.kind == ConditionType::Accepted.as_str());
    if let Some(accepted) = accepted.filter(|accepted| accepted.status == ConditionStatus::True) {
        let separator = if accepted.message.contains(WARNING) { "; " } else { WARNING };
        accepted.message = sentence([&accepted.message, separator, warning].concat());
    }
}

/// Returns whether the condition `Accepted` is True.
pub(crate) fn is_accepted(conditions: &[Condition]) -> bool {
    conditions
        .iter()
        .any(|it| it.kind == ConditionType::Accepted.as_str() && it.status == ConditionStatus::True)
}

/// Returns the warning of a condition, if it has one: the object is accepted and served, but may not do what its author expects.
pub fn warning_of(condition: &Condition) -> Option<&str> {
    if condition.kind == SHADOWED {
        return Some(&condition.message);
    }
    let kinds = [ConditionType::Accepted, ConditionType::OverlappingTLSConfig, ConditionType::Programmed]
        .map(ConditionType::as_str);
    let can_warn = kinds.contains(&condition.kind.as_str()) && condition.status == ConditionStatus::True;
    condition.message.split_once(WARNING).filter(|_| can_warn).map(|(_, warning)| warning)
}

/// The conditions of one object, all of one generation.
pub(crate) struct Conditions {
    generation: i64,
    list: Vec<Condition>,
}

impl Conditions {
    /// Returns an empty list of conditions for the object with this metadata.
    ///
    /// The API server numbers generations from 1, so an object from a file, which has none, counts as generation 1.
    pub(crate) fn new(metadata: &ObjectMeta) -> Self {
        // Most objects are routes, which have two conditions.
        Self { generation: metadata.generation.unwrap_or(1), list: Vec::with_capacity(2) }
    }

    /// Adds a condition that is True.
    pub(crate) fn yes(self, kind: ConditionType, reason: Reason, message: impl Into<String>) -> Self {
        self.add(kind, ConditionStatus::True, reason, sentence(message.into()))
    }

    /// Adds a condition that is False.
    pub(crate) fn no(self, kind: ConditionType, refusal: &Refusal) -> Self {
        self.add(kind, ConditionStatus::False, refusal.reason, refusal.message.clone())
    }

    /// Returns the conditions of an object that waits for its GatewayClass.
    pub(crate) fn pending(self, Refusal { reason, message }: &Refusal) -> Vec<Condition> {
        let unknown = |all: Self, kind| all.add(kind, ConditionStatus::Unknown, *reason, message.clone());
        [ConditionType::Accepted, ConditionType::Programmed].into_iter().fold(self, unknown).sorted()
    }

    /// Adds a condition that is True unless there is a refusal.
    pub(crate) fn unless(
        self,
        refusal: Option<&Refusal>,
        kind: ConditionType,
        reason: Reason,
        message: impl Into<String>,
    ) -> Self {
        match refusal {
            Some(refusal) => self.no(kind, refusal),
            None => self.yes(kind, reason, message),
        }
    }

    /// Adds `Accepted`, which is True unless there is a refusal.
    pub(crate) fn accepted(self, refusal: Option<&Refusal>, message: impl Into<String>) -> Self {
        self.unless(refusal, ConditionType::Accepted, Reason::Accepted, message)
    }

    /// Adds `Programmed`, which is True unless there is a refusal.
    pub(crate) fn programmed(self, refusal: Option<&Refusal>, message: impl Into<String>) -> Self {
        self.unless(refusal, ConditionType::Programmed, Reason::Programmed, message)
    }

    /// Adds `ResolvedRefs`, which is True unless there is a refusal.
    pub(crate) fn resolved(self, refusal: Option<&Refusal>) -> Self {
        self.unless(refusal, ConditionType::ResolvedRefs, Reason::ResolvedRefs, RESOLVED)
    }

    fn add(mut self, kind: ConditionType, status: ConditionStatus, reason: Reason, message: String) -> Self {
        self.list.push(Condition {
            kind: kind.as_str().into(),
            status,
            reason: reason.as_str().into(),
            message,
            observed_generation: Some(self.generation),
            last_transition_time: None,
        });
        self
    }

    /// Returns the conditions in the order of their types.
    pub(crate) fn sorted(mut self) -> Vec<Condition> {
        self.list.sort_by(|a, b| a.kind.cmp(&b.kind));
        self.list
    }
}
