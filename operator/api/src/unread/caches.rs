//! Turns off caches for a TrafficPolicy with the setting `cache`, which may have exempted personal responses from an inherited one.

use std::sync::Arc;

use super::Unread;
use crate::kinds::{AnyObject, ObjectSet};
use crate::types::{CacheSettings, Quantity, TrafficPolicy, TrafficPolicySpec, TrafficSetting};

/// The fields of the setting. Its own name proves less, since `Cache-Control` has that word too.
const FIELDS: &[&str] = &["maxObject", "defaultTTL"];

/// Returns whether a TrafficPolicy may have the setting.
pub(super) fn may_be_set(policy: &Unread) -> bool {
    policy.value["spec"].as_object().is_none_or(|spec| spec.contains_key("cache"))
        || policy.doubts("spec.cache", &["cache"])
        || policy.words.has_any(FIELDS)
}

/// Returns whether a document of which only the words are known could be such a policy, among `objects` that have a cache.
pub(super) fn may_exempt(Unread { words, .. }: &Unread, objects: &ObjectSet) -> bool {
    words.has_any(&["TrafficPolicy", "targetRefs", "targetSelectors"])
        && (words.has_any(&["cache"]) || words.has_any(FIELDS))
        && objects.traffic_policies.values().any(|policy| policy.spec.cache.is_some())
}

/// Returns whether a policy turns the cache off.
pub(super) fn is_off(policy: &TrafficPolicySpec) -> bool {
    policy.cache.iter().flat_map(|cache| &cache.max_object).any(|size| size.rounded_up() == Some(0))
}

/// Turns the cache off for the targets of a stand-in, and for all below them.
pub(super) fn turn_off(policy: &mut TrafficPolicySpec) {
    policy.cache = Some(off());
    policy.enforce.push(TrafficSetting::Cache);
}

/// Turns off the caches of all policies. A further policy could not do that, since an older one for the same target would win.
pub(super) fn turn_all_off(objects: &mut ObjectSet) {
    let caching = objects.traffic_policies.values().filter(|policy| policy.spec.cache.is_some());
    for mut policy in Vec::from_iter(caching.map(|policy| TrafficPolicy::clone(policy))) {
        policy.spec.cache = Some(off());
        objects.insert(AnyObject::TrafficPolicy(Arc::new(policy)));
    }
}

fn off() -> CacheSettings {
    CacheSettings { max_object: Some(Quantity::Number(0)), ..CacheSettings::default() }
}
