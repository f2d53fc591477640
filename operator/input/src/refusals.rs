//! Translates the output of `from-ingress` or `from-envoy-gateway`, to find what the operator would refuse in any cluster.

use std::collections::BTreeSet;

use postern_config::ObjectKey;
use postern_convert::json::text;
use postern_translate::kinds::{Kind, ObjectSet};
use postern_translate::manifest::Loaded;
use postern_translate::snapshot::Observed;
use serde_json::Value;

use super::live::stand_ins;
use crate::conditions::is_unhealthy;

/// The reasons of conditions that no additional object could resolve.
const REASONS: [&str; 3] = ["IncompatibleFilters", "UnsupportedProtocol", "UnsupportedValue"];

/// Adds the `converted` objects to `objects`, and returns the kind, name and message of each that translation refuses.
pub fn after(mut objects: ObjectSet, converted: &[&Value]) -> BTreeSet<(String, ObjectKey, String)> {
    for value in converted {
        Kind::find(text(&value["kind"]))
            .into_iter()
            .for_each(|kind| stand_ins::insert(&mut objects, kind, value));
    }
    let loaded = Loaded { objects, ..Loaded::default() };
    let translation = postern_translate::translate(&super::snapshot(loaded, Observed::Assumed));
    let mut refusals = BTreeSet::new();
    for object in translation.statuses.conditions() {
        let refusing = object
            .conditions
            .iter()
            .filter(|condition| is_unhealthy(condition) && REASONS.contains(&condition.reason.as_str()));
        let key = ObjectKey::new(object.namespace, object.name);
        refusals.extend(
            refusing.map(|condition| (object.kind.to_string(), key.clone(), condition.message.clone())),
        );
    }
    refusals
}
