//! RateLimitPolicies as data planes get them. Translation has validated them.
//!
//! Listeners and routes do not name them, so a data plane that does not know limits keeps serving, without them.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::{PolicyName, RequestAttribute};
use crate::model::milliseconds;
use crate::{BackendKey, RouteMatch};

/// The valid limits of one RateLimitPolicy.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct RateLimitPolicy {
    /// The limits, with unique names.
    pub limits: Vec<Limit>,
    /// Whether requests over a limit are only counted and logged.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub audits: bool,
    /// Whether it targets a GatewayClass, so that the owner of the Gateway must not get around it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_of_class: bool,
    /// Whether each replica has the whole limit, instead of all replicas together.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_per_replica: bool,
    /// Whether responses say nothing about the limits.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub omits_headers: bool,
    /// The status of a refusal, if it is not 429.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status_code: Option<u16>,
    /// Whether all of its targets count together. A request that several of them cover counts once.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub shares_counters: bool,
    /// The service that counts the rates.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service: Option<LimitService>,
}

impl RateLimitPolicy {
    /// What stands for the target in the counters of a policy that `shares_counters`.
    pub const ALL_TARGETS: &str = "all";

    /// Returns the backend of its service, if it has one that can be resolved.
    pub fn backend(&self) -> Option<&BackendKey> {
        self.service.as_ref()?.backend.as_ref()
    }
}

impl RateLimitPolicy {
    /// Returns whether the replicas of a Gateway have a limit together.
    pub fn is_shared(&self) -> bool {
        !self.is_per_replica && !self.limits.is_empty()
    }
}

/// One limit.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Limit {
    /// Its name, which is a DNS label.
    pub name: String,
    /// The requests that it counts; all if there are none. A request counts if any reading of its path matches.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub matches: Vec<RouteMatch>,
    /// The networks, in CIDR notation, whose requests it does not count.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub exempt_addresses: Vec<String>,
    /// What requests are counted by.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub key: Vec<KeyPart>,
    /// The bits of an IPv4 address that are part of the key.
    pub ipv4_prefix: u8,
    /// The bits of an IPv6 address that are part of the key.
    pub ipv6_prefix: u8,
    /// What each key may use.
    pub quota: Quota,
    /// The number of keys that a data plane remembers.
    pub max_keys: u32,
}

impl Limit {
    /// The quota of the stand-in for a limit with a mistake. The requests that it counts get 500. It is no variant of its own,
    /// because a data plane that refuses a policy applies none of its limits.
    pub const INVALID: Quota = Quota::Concurrent(0);

    /// Returns whether it has the quota [`Self::INVALID`].
    pub fn is_invalid(&self) -> bool {
        self.quota == Self::INVALID
    }

    /// Returns whether its key is known only after authentication.
    pub fn needs_identity(&self) -> bool {
        self.key.iter().any(|part| !matches!(part, KeyPart::Request(_)))
    }
}

/// A part of the key of a limit.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum KeyPart {
    /// A part of the request.
    Request(RequestAttribute),
    /// `client.id`: the subject that an AccessPolicy has verified.
    ClientId,
    /// `claim.NAME`: a claim that an AccessPolicy has verified.
    Claim(String),
}

/// What one key may use. No number is zero.
#[derive(Clone, Copy, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub enum Quota {
    /// Requests over time.
    Rate {
        /// The number of requests in each period.
        requests: u32,
        /// The period.
        #[serde(with = "milliseconds")]
        per: Duration,
        /// The number of requests that are admitted at once after a pause.
        burst: u32,
    },
    /// This many requests in progress.
    Concurrent(u32),
}

/// A service with Envoy's rate limit protocol.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LimitService {
    /// Its backend; `None` if the reference cannot be resolved. Requests then get 500 with `OnFailure::Deny`, and are otherwise
    /// counted locally, since a failure mode covers only outages.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backend: Option<BackendKey>,
    /// The domain in its configuration.
    pub domain: String,
    /// The time that a request waits for it.
    #[serde(with = "milliseconds")]
    pub timeout: Duration,
    /// What happens to a request if it does not respond.
    pub on_failure: OnFailure,
}

/// What happens to a request if the rate limit service does not respond.
#[derive(Clone, Copy, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum OnFailure {
    /// The data planes count it.
    Local,
    /// It is admitted.
    Allow,
    /// It gets 503.
    Deny,
}

/// A policy on one of its targets. All requests with an equal attachment share their counters.
#[derive(Clone, Debug, Eq, Hash, Ord, PartialEq, PartialOrd, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AttachedLimits {
    /// The policy.
    pub policy: PolicyName,
    /// The target, as `KIND/NAME` or `KIND/NAME/SECTION`. It is in the namespace of the policy.
    pub target: String,
}

/// The RateLimitPolicies that target a route or its rules.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct RouteLimits {
    /// Those for the whole route.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub route: Vec<AttachedLimits>,
    /// Those for single rules, by [`RouteRule::index`](crate::RouteRule::index).
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub rules: BTreeMap<usize, Vec<AttachedLimits>>,
}

impl RouteLimits {
    /// Returns those that cover the rule with this index, from those of the route down.
    pub(crate) fn of_rule(&self, index: usize) -> impl Iterator<Item = &AttachedLimits> {
        self.route.iter().chain(self.rules.get(&index).into_iter().flatten())
    }
}
