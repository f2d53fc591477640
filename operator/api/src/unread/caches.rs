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

/// Turns the cache off for the targets of a stand-in, and for all below them.
pub(super) fn turn_off(policy: &mut TrafficPolicySpec) {
    policy.cache = Some(CacheSettings { max_object: Some(Quantity::Number(0)), ..CacheSettings::default() });
    policy.enforce.push(TrafficSetting::Cache);
}
