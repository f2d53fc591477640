//! Compares the limits that cover requests, whichever RateLimitPolicies they come from.

use std::collections::BTreeMap;

use postern_compare::{ListenerPair, Undecided};
use postern_config::{Limit, Quota};
use serde::Serialize;

use super::fields::{self, Fields};
use super::reach::{self, Both, Reach};
use crate::describe::policy::Policies;
use crate::describe::policy::limits::{CoveringLimit, covering};

/// A limit that is added, removed or changed in the same way for some rules.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct LimitChange {
    /// The name of the limit.
    pub name: String,
    /// The old limit; absent if the limit is added.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub old: Option<CoveringLimit>,
    /// The new limit; absent if the limit is removed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub new: Option<CoveringLimit>,
    /// The old values of the changed fields that descriptions may leave out.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub removed: Vec<String>,
    /// The new values of the changed fields that descriptions may leave out.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub added: Vec<String>,
    /// The requests that the change concerns.
    #[serde(flatten)]
    pub reach: Reach,
}

impl LimitChange {
    /// Returns whether a limit was enforced, and has changed in any other way than by a lower quota.
    pub fn may_weaken(&self) -> bool {
        let Some(old) = self.old.as_ref().filter(|old| !old.audits()) else { return false };
        let Some(new) = self.new.as_ref().filter(|new| !new.audits()) else { return true };
        let is_lower = match (old.limit().quota, new.limit().quota) {
            (Quota::Concurrent(before), Quota::Concurrent(after)) => after <= before,
            (
                Quota::Rate { requests, per, burst },
                Quota::Rate { requests: fewer, per: longer, burst: smaller },
            ) => fewer <= requests && longer >= per && smaller <= burst,
            _ => false,
        };
        let with_old_quota = Limit { quota: old.limit().quota, ..new.limit().clone() };
        let counts_alike = old.settings().shares_counters == new.settings().shares_counters;
        !(is_lower && with_old_quota == *old.limit() && counts_alike && self.removed == self.added)
    }
}

/// The limits of a rule. Two lists are equal if they have the same effect.
struct Limits(Vec<CoveringLimit>);

impl PartialEq for Limits {
    fn eq(&self, other: &Self) -> bool {
        differing([&self.0, &other.0]).is_empty()
    }
}

/// Returns the limits that change, and the hosts that could not be compared. `listeners` take the same requests in both versions.
pub fn compare(
    versions: &Both<Policies<'_>>,
    listeners: &[ListenerPair<'_>],
) -> (Vec<LimitChange>, Vec<Undecided>) {
    if versions.iter().all(|version| version.config.rate_limit_policies.is_empty()) {
        return Default::default();
    }
    // The key is the name of the limit and its origins, so that one edit is one change however many rules it reaches.
    let mut changes = BTreeMap::new();
    let undecided = reach::compare(
        versions,
        listeners,
        |config, listener| config.listener_limits.get(listener),
        |version, listener, rule| covering(version.config, listener, rule.map(|(of, rule)| (of, rule.index))),
        Limits,
        |[old, new], note| {
            for pair @ [old, new] in differing([old, new]) {
                let name = old.or(new).map(|either| either.limit().name.clone()).unwrap_or_default();
                let identity = (name.clone(), pair.map(|limit| limit.map(CoveringLimit::origin)));
                note(&mut changes.entry(identity).or_insert_with(|| change(name, pair)).reach);
            }
        },
    );
    (changes.into_values().collect(), undecided)
}

pub(super) fn change(name: String, [old, new]: Both<Option<&CoveringLimit>>) -> LimitChange {
    let differing = old.zip(new).map(|(old, new)| fields::differing([&undescribed(old), &undescribed(new)]));
    let [removed, added] = differing.unwrap_or_default();
    LimitChange { name, old: old.cloned(), new: new.cloned(), removed, added, reach: Reach::default() }
}

/// Returns the limits that only one version has. Limits with the same name are paired, first within each policy.
pub(super) fn differing([old, new]: Both<&[CoveringLimit]>) -> Vec<Both<Option<&CoveringLimit>>> {
    let mut added = Vec::from_iter(new);
    let mut take = |is_wanted: &dyn Fn(&CoveringLimit) -> bool| {
        added.iter().position(|it| is_wanted(it)).map(|place| added.remove(place))
    };
    let removed = Vec::from_iter(old.iter().filter(|old| take(&|new| old.has_effect_of(new)).is_none()));
    let mut pairs = Vec::from_iter(removed.into_iter().map(|old| {
        [Some(old), take(&|new| new.policy() == old.policy() && new.limit().name == old.limit().name)]
    }));
    for [old, new] in pairs.iter_mut().filter(|[_, new]| new.is_none()) {
        *new = old.and_then(|old| take(&|new| new.limit().name == old.limit().name));
    }
    pairs.extend(added.into_iter().map(|new| [None, Some(new)]));
    pairs
}

/// Returns the fields of a rate limit and of its policy that the limit's summary for people may not show.
fn undescribed(limit: &CoveringLimit) -> Fields {
    let mut all = fields::except(limit.limit(), &["name", "matches", "key", "quota", "exemptAddresses"]);
    // Networks are listed without their positions, so that one new network is one line.
    all.extend(limit.limit().exempt_addresses.iter().map(|network| format!("exemptAddresses: {network}")));
    all.extend(fields::except(
        limit.settings(),
        &["limits", "audits", "omitsHeaders", "statusCode", "sharesCounters"],
    ));
    all
}
