//! Turns caching off for an invalid TrafficPolicy with `cache`, which may have kept personal responses out of an inherited cache.

use super::Unread;
use crate::kinds::ObjectSet;
use crate::types::{CacheSettings, Quantity, TrafficPolicySpec, TrafficSetting};

/// Returns whether an invalid TrafficPolicy may have the setting `cache`.
pub(super) fn may_be_set(policy: &Unread) -> bool {
    policy.has_lost_spec()
        || policy.keys.has_any(&["cache", "defaultTTL", "ignoreCookies", "maxObject", "maxTTL"])
}

/// Returns whether an invalid TrafficPolicy may exempt responses from the cache of another policy.
pub(super) fn may_exempt(policy: &Unread, objects: &ObjectSet) -> bool {
    may_be_set(policy) && objects.traffic_policies.values().any(|other| other.spec.cache.is_some())
}

/// Turns the cache off for the targets of an invalid TrafficPolicy's placeholder, and for everything that inherits from them.
pub(super) fn turn_off(policy: &mut TrafficPolicySpec) {
    policy.cache = Some(CacheSettings { max_object: Some(Quantity::Number(0)), ..CacheSettings::default() });
    policy.enforce.push(TrafficSetting::Cache);
}
