//! Counts the requests that are over a limit of a RateLimitPolicy, and the failures of rate limit services.

use std::sync::Arc;

use super::encode::sorted;
use super::exposition::{Exposition, Kind};
use super::tally::Tally;
use super::{Metrics, OVERFLOW_NAME, Served, update};

/// The labels of a series.
#[derive(Clone, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub(super) struct LimitKey {
    policy: Arc<str>,
    /// The limit that was exceeded, and whether its policy only audits; `None` for a failure of the service.
    exceeded: Option<(Arc<str>, bool)>,
}

impl Metrics {
    /// Counts a request that a limit has refused, or would have if its policy did not only audit.
    pub(crate) fn limit_exceeded(&self, policy: &Arc<str>, limit: &Arc<str>, audits: bool) {
        let key = LimitKey { policy: Arc::clone(policy), exceeded: Some((Arc::clone(limit), audits)) };
        update(|shard| shard.tally.add_limits(key, 1));
    }

    /// Counts a request for which the rate limit service of a policy has made no decision.
    pub(crate) fn limit_service_failed(&self, policy: &Arc<str>) {
        update(|shard| shard.tally.add_limits(LimitKey { policy: Arc::clone(policy), exceeded: None }, 1));
    }
}

impl LimitKey {
    pub(super) fn is_overflow(&self) -> bool {
        *self.policy == *OVERFLOW_NAME
    }

    /// Returns whether its series stays.
    pub(super) fn is_kept(&self, served: &Served) -> bool {
        self.is_overflow()
            || served.limits.get(&*self.policy).is_some_and(|policy| match &self.exceeded {
                Some((limit, _)) => policy.limits.iter().any(|it| *it.name == **limit),
                None => policy.service.is_some(),
            })
    }
}

impl Tally {
    pub(super) fn add_limits(&mut self, mut key: LimitKey, count: u64) {
        if self.limits.len() >= self.max_series() && !self.limits.contains_key(&key) {
            key.policy = OVERFLOW_NAME.into();
            key.exceeded = key.exceeded.map(|(_, audits)| (OVERFLOW_NAME.into(), audits));
        }
        *self.limits.entry(key).or_default() += count;
    }

    pub(super) fn encode_limits(&self, out: &mut Exposition) {
        let all = sorted(&self.limits);
        let exceeded = all.iter().filter_map(|(key, count)| {
            let (limit, audits) = key.exceeded.as_ref()?;
            let mode = if *audits { "audit" } else { "enforce" };
            let labels = [("policy", &*key.policy), ("limit", limit), ("mode", mode)];
            Some((labels.map(|(name, value)| (name, value.to_owned())).into(), **count as f64))
        });
        let help = "Requests that a limit of a RateLimitPolicy refused, or would have refused in audit mode";
        out.numbers(Kind::Counter, "postern_rate_limit_refusals", help, exceeded);
        let failed = all.iter().filter(|(key, _)| key.exceeded.is_none());
        let failed = failed.map(|(key, count)| (vec![("policy", key.policy.to_string())], **count as f64));
        let help = "Requests for which the rate limit service of a RateLimitPolicy made no decision";
        out.numbers(Kind::Counter, "postern_rate_limit_service_failures", help, failed);
    }
}
