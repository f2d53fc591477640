//! `XBackendTrafficPolicy` (experimental): traffic to the backends of a Service, from all routes together.

use serde::{Deserialize, Serialize};

use crate::types::{DescendantSpec, PolicyTargetReference, SessionPersistence, UnknownFields};

/// `XBackendTrafficPolicy.spec`
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BackendTrafficPolicySpec {
    /// The Services that the policy applies to.
    pub target_refs: Vec<PolicyTargetReference>,
    /// The limit on retries.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub retry_constraint: Option<RetryConstraint>,
    /// Session persistence.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub session_persistence: Option<SessionPersistence>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// The limit on retries.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RetryConstraint {
    /// The largest share of retries among the requests to a backend.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub budget: Option<RetryBudgetDetails>,
    /// The retries that are permitted however few requests there are; 10 in `1s` by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub min_retry_rate: Option<RequestRate>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// The largest share of retries among the requests to a backend.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RetryBudgetDetails {
    /// At most this many retries for 100 requests; 20 by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub percent: Option<u32>,
    /// The time over which requests and retries are counted, in the GEP-2257 format; `10s` by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub interval: Option<String>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// A number of requests in some time.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RequestRate {
    /// The number of requests in each `interval`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub count: Option<u32>,
    /// The time in which `count` requests are allowed, in the GEP-2257 format.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub interval: Option<String>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

impl DescendantSpec for BackendTrafficPolicySpec {
    fn target_refs(&self) -> &[PolicyTargetReference] {
        &self.target_refs
    }
}
