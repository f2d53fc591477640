//! Describes the limits of RateLimitPolicies that cover a rule.

use std::sync::Arc;

use postern_config::{
    AttachedLimits, Config, KeyPart, Limit, OnFailure, PolicyName, Quota, RateLimitPolicy, RequestAttribute,
    RouteName, durations,
};
use serde::{Serialize, Serializer};
use serde_json::json;

use crate::describe;

/// One limit of a policy at one of its targets. It is described only when it is shown, since it can reach thousands of rules.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct CoveringLimit {
    attached: AttachedLimits,
    settings: Arc<RateLimitPolicy>,
    /// The index of the limit in `settings.limits`.
    index: usize,
}

/// Returns the limits that cover a rule on a listener, or the requests that match no rule, in the order in which they count.
pub(crate) fn covering(
    config: &Config,
    listener: &str,
    rule: Option<(&RouteName, usize)>,
) -> Vec<CoveringLimit> {
    let mut all = Vec::new();
    for attached in config.limits(listener, rule) {
        let Some(settings) = config.rate_limit_policies.get(&attached.policy) else { continue };
        let limit =
            |index| CoveringLimit { attached: attached.clone(), settings: Arc::clone(settings), index };
        all.extend((0..settings.limits.len()).map(limit));
    }
    all.sort_by_key(|it| it.limit().needs_identity());
    all
}

impl CoveringLimit {
    /// Returns the limit.
    pub fn limit(&self) -> &Limit {
        &self.settings.limits[self.index]
    }

    /// Returns the policy of the limit.
    pub fn settings(&self) -> &RateLimitPolicy {
        &self.settings
    }

    /// Returns the name of the limit's policy.
    pub(crate) fn policy(&self) -> &PolicyName {
        &self.attached.policy
    }

    /// Returns whether the limit's policy only audits, and refuses no request.
    pub fn audits(&self) -> bool {
        self.settings.audits
    }

    /// Returns the limit's policy and its target, as in `shop/api (HTTPRoute/orders)`.
    pub fn origin(&self) -> String {
        format!("{} ({})", self.attached.policy, self.attached.target)
    }

    /// Returns whether clients cannot tell this limit from another one. The names of the policy and of the target do not matter
    /// for that, but the level of the target does: it decides which requests share a counter.
    pub(crate) fn has_effect_of(&self, other: &Self) -> bool {
        let [own, others] = [self, other].map(|covering| {
            let target = &covering.attached.target;
            let rest = RateLimitPolicy { limits: Vec::new(), service: None, ..*covering.settings };
            (
                covering.limit(),
                covering.service(),
                rest,
                target.split('/').next(),
                target.matches('/').count(),
            )
        });
        own == others
    }

    /// Describes the limit, as in `100 requests per 1m for each client.address`.
    pub fn summary(&self) -> String {
        let limit = self.limit();
        if limit.is_invalid() {
            return if self.audits() { "invalid (audit)" } else { "invalid, so its requests get 500" }.into();
        }
        let part = |part: &KeyPart| match (part, limit.ipv4_prefix, limit.ipv6_prefix) {
            (KeyPart::Request(RequestAttribute::ClientAddress), v4, v6) if (v4, v6) != (32, 64) => {
                format!("{part} (IPv4 /{v4}, IPv6 /{v6})")
            }
            _ => part.to_string(),
        };
        let key = Vec::from_iter(limit.key.iter().map(part)).join(" and ");
        let key = if key.is_empty() { "in total".into() } else { format!("for each {key}") };
        let replica =
            if self.settings.is_per_replica && self.service().is_none() { ", in each replica" } else { "" };
        format!("{} {key}{replica}{}", limit.quota, if self.settings.audits { " (audit)" } else { "" })
    }

    /// Returns which requests the limit leaves out, and how it differs from the usual way of counting.
    pub fn details(&self) -> Vec<String> {
        let Limit { matches, exempt_addresses, .. } = self.limit();
        let mut lines =
            Vec::from_iter(matches.iter().map(|it| format!("counts {}", describe::conditions(it))));
        lines.extend(
            (!exempt_addresses.is_empty())
                .then(|| format!("exempts {}", describe::first_few(exempt_addresses))),
        );
        lines.extend(self.service().map(|service| {
            let Some(backend) = &service.backend else { return "its service cannot be used".into() };
            let otherwise = match service.on_failure {
                OnFailure::Local => "counted locally",
                OnFailure::Allow => "admitted",
                OnFailure::Deny => "refused with 503",
            };
            let timeout = durations::format(service.timeout);
            format!("counted by {backend} in domain {}, or {otherwise} after {timeout}", service.domain)
        }));
        lines.extend(
            self.settings.shares_counters.then(|| "counts all targets of the policy together".into()),
        );
        lines.extend(self.settings.status_code.map(|code| format!("refuses with {code}")));
        lines.extend(self.settings.omits_headers.then(|| "adds no headers".into()));
        lines
    }

    /// Returns the service that counts the limit. Requests in progress are always counted by the data planes.
    fn service(&self) -> Option<&postern_config::LimitService> {
        self.settings.service.as_ref().filter(|_| matches!(self.limit().quota, Quota::Rate { .. }))
    }
}

impl Serialize for CoveringLimit {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let limit = self.limit();
        let mut view = json!({
            "policy": self.attached.policy,
            "target": self.attached.target,
            "name": limit.name,
            "key": Vec::from_iter(limit.key.iter().map(ToString::to_string)),
            "maxKeys": limit.max_keys,
            "isAudit": self.settings.audits,
            "isPerReplica": self.settings.is_per_replica,
            "isAfterAuthentication": limit.needs_identity(),
            "description": ([vec![self.summary()], self.details()].concat()),
        });
        match limit.quota {
            Quota::Rate { requests, per, burst } => {
                view["requests"] = requests.into();
                view["per"] = durations::format(per).into();
                view["burst"] = burst.into();
            }
            Quota::Concurrent(requests) => view["concurrent"] = requests.into(),
        }
        view.serialize(serializer)
    }
}
