//! Tells how a change could let requests through if it overtook an older change of another kind.

use postern_translate::kinds::{AnyObject, KindInfo, Role};
use serde_json::Value;

/// The policies that can guard the requests of a route, or encrypt them.
const POLICY_KINDS: [&str; 5] =
    ["AccessPolicy", "BackendPolicy", "BackendTLSPolicy", "RateLimitPolicy", "TrafficPolicy"];
/// The kinds besides those of [`serves`] that can put an existing route into service, or give it another backend.
const ENABLING_KINDS: [&str; 4] = ["IngressClass", "Namespace", "Service", "ServiceImport"];
/// The fields of routes that name nothing that a policy could target.
const TUNING_FIELDS: [&str; 9] = [
    "matches",
    "requestHeaderModifier",
    "requestRedirect",
    "responseHeaderModifier",
    "retry",
    "sessionPersistence",
    "timeouts",
    "urlRewrite",
    "weight",
];

/// What a change has to be ordered against.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum Risk {
    /// Nothing: it adds a policy, or changes a status or a kind whose order does not matter.
    None,
    /// It deletes something whose replacement may be waiting.
    Removal,
    /// It can bring requests to a target that had none, and that an older policy protects.
    NewTarget,
    /// It changes a route that is already served, which keeps its hosts, rules, parents and backends.
    Tuning,
    /// It edits protection that the previous version of a route may need.
    PolicyEdit,
    /// It deletes such protection.
    PolicyDeletion,
}

/// Returns whether objects of a kind can protect requests. Routes name the last two, and so fail closed without them.
pub fn protects(kind: &str) -> bool {
    POLICY_KINDS.contains(&kind) || ["HTTPFilter", "XBackend"].contains(&kind)
}

/// Returns whether a kind is a route or an Ingress.
pub fn is_route(kind: &str) -> bool {
    KindInfo::find(kind).is_some_and(|info| matches!(info.role, Role::Route | Role::Ingress))
}

/// Returns whether objects of a kind take requests, or let them reach another namespace.
pub(super) fn serves(kind: &str) -> bool {
    is_route(kind) || ["Gateway", "ListenerSet", "ReferenceGrant"].contains(&kind)
}

impl Risk {
    /// Judges the change from a `stored` version to a different `new` one. `None` is an object that does not exist.
    pub fn of(kind: &str, stored: Option<&AnyObject>, new: Option<&AnyObject>) -> Self {
        match (stored, new) {
            (Some(_), None) if POLICY_KINDS.contains(&kind) => Self::PolicyDeletion,
            (Some(_), Some(_)) if protects(kind) => Self::PolicyEdit,
            _ if POLICY_KINDS.contains(&kind) => Self::None,
            _ if !protects(kind) && !serves(kind) && !ENABLING_KINDS.contains(&kind) => Self::None,
            (None, None) => Self::None,
            (Some(_), None) => Self::Removal,
            (Some(stored), Some(new)) if targets(kind, stored) == targets(kind, new) => {
                match is_route(kind) {
                    true => Self::Tuning,
                    false => Self::None,
                }
            }
            (_, Some(_)) => Self::NewTarget,
        }
    }
}

/// Returns whether the spec of an object refers to a namespace by its name.
pub fn refers_to(object: &AnyObject, namespace: &str) -> bool {
    fn search(value: &Value, namespace: &str) -> bool {
        match value {
            Value::Array(items) => items.iter().any(|item| search(item, namespace)),
            Value::Object(fields) => {
                value["namespace"] == namespace || fields.values().any(|field| search(field, namespace))
            }
            _ => false,
        }
    }
    search(&serde_json::to_value(object).unwrap_or_default()["spec"], namespace)
}

/// Returns the parts of an object that decide which policies apply to its requests.
fn targets<'a>(kind: &str, object: &'a AnyObject) -> impl PartialEq + use<'a> {
    let mut whole = serde_json::to_value(object).unwrap_or_default();
    let mut spec = whole["spec"].take();
    if is_route(kind) {
        remove_tuning(&mut spec);
    }
    let metadata = object.metadata();
    (spec, &metadata.labels, (kind == "Ingress").then_some(&metadata.annotations))
}

fn remove_tuning(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(remove_tuning),
        Value::Object(fields) => {
            // A backend with the weight 0 has had no requests.
            fields.retain(|name, value| !TUNING_FIELDS.contains(&name.as_str()) || *value == 0);
            fields.values_mut().for_each(remove_tuning);
        }
        _ => {}
    }
}
