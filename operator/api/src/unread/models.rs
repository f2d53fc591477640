//! A safe replacement for an invalid TrafficPolicy's `modelRouting`. Without it, clients could set the header that rules match.

use super::Unread;
use super::policies::Targets;
use crate::kinds::parse;
use crate::types::{ModelRoutingSettings, TrafficPolicySpec, TrafficSetting};

/// Returns whether an invalid TrafficPolicy may have the setting `modelRouting`. If that line is lost, `paths` ends up in any
/// other setting.
pub(super) fn may_be_set(policy: &Unread) -> bool {
    policy.keys.has_any(&["modelRouting", "paths"])
}

/// Gives the placeholder for an invalid TrafficPolicy its `modelRouting`. If an error may have changed the setting, where it
/// applies or whether it is enforced, the placeholder enforces it for all paths.
pub(super) fn keep(policy: &Unread, stand_in: &mut TrafficPolicySpec) {
    let spec = &policy.value["spec"];
    let is_certain = Targets::of(policy).is_some()
        && policy.namespace().is_some()
        && !policy.doubts("spec.modelRouting", &["modelRouting", "paths"])
        && !policy.doubts("spec.enforce", &["enforce"]);
    let own =
        parse(&spec["modelRouting"]).ok().filter(|own: &ModelRoutingSettings| is_certain && own.is_valid());
    // Any list of strings may be a misspelled `enforce`.
    let lists = spec.as_object().into_iter().flatten().filter_map(|(_, value)| value.as_array());
    if own.is_none() || lists.flatten().any(|name| name == "modelRouting") {
        stand_in.enforce.push(TrafficSetting::ModelRouting);
    }
    stand_in.model_routing = Some(own.unwrap_or_else(ModelRoutingSettings::everywhere));
}
