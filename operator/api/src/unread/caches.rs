//! Turns off caches for a TrafficPolicy with the setting `cache`, which may have exempted personal responses from an inherited one.

use super::Unread;
use crate::kinds::ObjectSet;
use crate::types::{CacheSettings, Quantity, TrafficPolicySpec, TrafficSetting};

/// Returns whether a TrafficPolicy may have the setting.
pub(super) fn may_be_set(policy: &Unread) -> bool {
    policy.has_lost_spec()
        || policy.keys.has_any(&["cache", "defaultTTL", "ignoreCookies", "maxObject", "maxTTL"])
}

/// Returns whether it may exempt responses from the cache of another policy.
pub(super) fn may_exempt(policy: &Unread, objects: &ObjectSet) -> bool {
    may_be_set(policy) && objects.traffic_policies.values().any(|other| other.spec.cache.is_some())
}

/// Returns whether a policy turns the cache off.
pub(super) fn is_off(policy: &TrafficPolicySpec) -> bool {
    policy.cache.iter().flat_map(|cache| &cache.max_object).any(|size| size.rounded_up() == Some(0))
}

/// Returns the settings of a TrafficPolicy that protect: its limit on bodies, and its exemption from a cache. `None` if it has neither.
pub fn protecting_part(policy: &TrafficPolicySpec) -> Option<TrafficPolicySpec> {
    let mut part = TrafficPolicySpec::default();
    if policy.request_body.as_ref().is_some_and(|limit| limit.max.rounded_up() != Some(0)) {
        part.request_body.clone_from(&policy.request_body);
    }
    if is_off(policy) {
        part.cache.clone_from(&policy.cache);
    }
    (part.request_body.is_some() || part.cache.is_some()).then_some(part)
}

/// Turns the cache off for the targets of a stand-in, and for all below them.
pub(super) fn turn_off(policy: &mut TrafficPolicySpec) {
    policy.cache = Some(CacheSettings { max_object: Some(Quantity::Number(0)), ..CacheSettings::default() });
    policy.enforce.push(TrafficSetting::Cache);
}
