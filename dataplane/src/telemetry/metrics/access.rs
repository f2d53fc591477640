//! Counts the refusals of AccessPolicies.

use std::sync::Arc;

use super::encode::sorted;
use super::exposition::{Exposition, Kind};
use super::tally::Tally;
use super::{Metrics, OVERFLOW_NAME, Served, update};

/// The labels of a series of refusals.
#[derive(Clone, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub(super) struct RefusalKey {
    policy: Arc<str>,
    reason: &'static str,
    audits: bool,
}

impl Metrics {
    /// Counts a request, a connection or a datagram that a policy has refused, or would have if it did not only audit.
    pub(crate) fn access_refused(&self, policy: &Arc<str>, reason: &'static str, audits: bool) {
        update(|shard| {
            shard.tally.add_refusals(RefusalKey { policy: Arc::clone(policy), reason, audits }, 1)
        });
    }
}

impl RefusalKey {
    pub(super) fn is_overflow(&self) -> bool {
        *self.policy == *OVERFLOW_NAME
    }

    /// Returns whether its series stays. That of an invalid policy does, since the policy may be missing from the configuration.
    pub(super) fn is_kept(&self, served: &Served) -> bool {
        self.is_overflow() || self.reason == "invalid_policy" || served.policies.contains_key(&*self.policy)
    }
}

impl Tally {
    pub(super) fn add_refusals(&mut self, mut key: RefusalKey, count: u64) {
        if self.refusals.len() >= self.max_series() && !self.refusals.contains_key(&key) {
            key.policy = OVERFLOW_NAME.into();
        }
        *self.refusals.entry(key).or_default() += count;
    }

    pub(super) fn encode_refusals(&self, out: &mut Exposition) {
        let all = sorted(&self.refusals).into_iter().map(|(key, count)| {
            let mode = if key.audits { "audit" } else { "enforce" };
            let labels = [("policy", &*key.policy), ("reason", key.reason), ("mode", mode)];
            (labels.map(|(name, value)| (name, value.to_owned())).into(), *count as f64)
        });
        let help = "Requests, connections and datagrams that an AccessPolicy refused, or would have refused in audit mode";
        out.numbers(Kind::Counter, "postern_access_refusals", help, all);
    }
}
