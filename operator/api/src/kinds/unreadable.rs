//! Stand-ins for AccessPolicies that cannot be read. Any other invalid object is left out, but without an AccessPolicy its targets
//! would be open to everyone. The stand-in has the same targets, as far as they can be told, and refuses their requests.

use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_config::ObjectKey;
use serde::Deserialize;
use serde_json::Value;

use super::AnyObject;
use crate::types::{
    AccessPolicy, AccessPolicySpec, GROUP, GuardMode, Kind, LabelRequirement, PolicyStatus,
    PolicyTargetReference, TargetSelector, UnknownFields,
};

impl AnyObject {
    /// Returns what takes the place of an invalid object; `None` for the kinds that are left out.
    ///
    /// `object` is what could be read of it, and `why` tells its author where the error is. If a target cannot be told, the stand-in
    /// covers everything in the namespace.
    pub fn stand_in(kind: &str, key: &ObjectKey, object: &Value, why: &str) -> Option<Self> {
        if kind != AccessPolicySpec::KIND {
            return None;
        }
        let spec = &object["spec"];
        let (target_refs, target_selectors) = targets(spec).unwrap_or_else(|| (Vec::new(), everything()));
        let spec = AccessPolicySpec {
            target_refs,
            target_selectors,
            mode: (spec["mode"] == "Audit").then_some(GuardMode::Audit),
            unreadable: Some(why.into()),
            ..AccessPolicySpec::default()
        };
        let (namespace, name) = (Some(key.namespace.to_string()), Some(key.name.to_string()));
        let metadata = ObjectMeta { namespace, name, ..ObjectMeta::default() };
        let status = PolicyStatus::deserialize(&object["status"]).ok();
        Some(Self::AccessPolicy(Arc::new(AccessPolicy { metadata, spec, status })))
    }
}

/// Returns the targets of a spec; `None` if it has none, or if any cannot be told.
fn targets(spec: &Value) -> Option<(Vec<PolicyTargetReference>, Vec<TargetSelector>)> {
    // A misspelled list of targets may stand beside a correct one.
    let is_misspelled = |name: &String| {
        name.to_lowercase().starts_with("target") && !["targetRefs", "targetSelectors"].contains(&&**name)
    };
    if spec.as_object()?.keys().any(is_misspelled) {
        return None;
    }
    let list = |name: &str| match &spec[name] {
        Value::Null => Some(&[][..]),
        list => list.as_array().map(Vec::as_slice),
    };
    let references: Vec<_> = list("targetRefs")?.iter().map(reference).collect::<Option<_>>()?;
    let selectors: Vec<_> = list("targetSelectors")?.iter().map(selector).collect::<Option<_>>()?;
    (!references.is_empty() || !selectors.is_empty()).then_some((references, selectors))
}

fn kind(target: &Value) -> Option<&'static str> {
    let written = target["kind"].as_str()?;
    AccessPolicySpec::TARGET_KINDS.into_iter().find(|kind| kind.eq_ignore_ascii_case(written))
}

fn reference(target: &Value) -> Option<PolicyTargetReference> {
    Some(PolicyTargetReference {
        group: GROUP.into(),
        kind: kind(target)?.into(),
        name: target["name"].as_str().filter(|name| !name.is_empty())?.into(),
        section_name: target["sectionName"].as_str().map(Into::into),
        unknown: UnknownFields::new(),
    })
}

/// Reads a selector. One whose conditions cannot be read selects all objects of its kind.
fn selector(target: &Value) -> Option<TargetSelector> {
    let all = all_of(kind(target)?);
    let is_valid =
        |selector: &TargetSelector| selector.match_expressions.iter().all(LabelRequirement::is_valid);
    Some(match TargetSelector::deserialize(target).ok().filter(is_valid) {
        Some(read) => TargetSelector {
            match_labels: read.match_labels,
            match_expressions: read.match_expressions,
            ..all
        },
        None => all,
    })
}

fn everything() -> Vec<TargetSelector> {
    AccessPolicySpec::TARGET_KINDS.map(all_of).into()
}

fn all_of(kind: &str) -> TargetSelector {
    TargetSelector { group: None, kind: kind.into(), match_labels: None, match_expressions: Vec::new() }
}
