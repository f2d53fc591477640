//! Converts references to Backends with `fallback`. A fallback belongs to a rule in Envoy Gateway, and to a backend in Postern.

use std::collections::BTreeMap;

use postern_api::kinds::Kind;
use postern_api::manifest::ENVOY_GATEWAY;
use postern_config::ObjectKey;
use serde_json::{Value, json};

use super::backends;
use super::context::{Context, Written};
use super::fields::set;
use crate::Verdict;
use crate::json::{items, key_of, object, text};
use crate::targets::Target;

/// The kind under which [`Context::references`] keeps Backends with `fallback`, so that none becomes an ordinary backendRef.
pub const STANDBY: &str = "standby";
/// The message for a reference to a fallback Backend that cannot be converted.
pub const MISMATCH: &str = "a fallback is converted only beside one other backend of its namespace, with the same filters and \
    no second fallback, and neither for UDP nor with a credential on the backendRef, so its share of the traffic fails: move a \
    credential to the rule, or remove the reference and, except for UDP, set `fallback` in a BackendPolicy";
const EFFECT: &str = "a BackendPolicy makes it the standby of the rule's other backend, in every route. It gets requests only \
    while no endpoint of that backend is healthy, and needs TLS and its verification if that backend has them";

/// The fallback that each backend has been given so far, by the namespace and the `targetRef` of the backend.
#[derive(Default)]
pub struct Standbys(BTreeMap<String, Value>);

impl Standbys {
    /// Moves the references to fallback Backends in the `spec` of a route to BackendPolicies. Returns whether it has moved any.
    pub fn convert(&mut self, context: &mut Context<'_>, route: &Target, spec: &mut Value) -> bool {
        if route.kind == Kind::UdpRoute {
            return false;
        }
        let (namespace, mut is_changed) = (route.key.namespace.as_str(), false);
        let rules = spec.get_mut("rules").and_then(Value::as_array_mut).into_iter().flatten();
        for (number, rule) in rules.enumerate() {
            let Some(references) = rule.get_mut("backendRefs").and_then(Value::as_array_mut) else {
                continue;
            };
            let Some((index, target, standby)) = pair(context, references, namespace) else { continue };
            let identity = format!("{namespace} {target}");
            match self.0.get(&identity) {
                Some(earlier) if *earlier != standby => continue,
                Some(_) => {}
                None => {
                    let key = ObjectKey::new(namespace, format!("{}-fallback", text(&target["name"])));
                    let mut value = object(
                        Kind::BackendPolicy,
                        &key,
                        json!({ "targetRefs": [target], "fallback": standby }),
                    );
                    context.reserve(&mut value);
                    context.written.push(Written { value, sources: vec![route.to_string()] });
                    self.0.insert(identity, standby);
                }
            }
            let subject = format!("Backend {} in rule {number}", text(&references.remove(index)["name"]));
            context.judge(route, &subject, Verdict::Changed(EFFECT.into()));
            is_changed = true;
        }
        is_changed
    }
}

/// Returns the replacement for a reference in `namespace`, if the reference names a Backend with `fallback` in that namespace.
pub fn replacement<'c>(context: &'c Context<'_>, reference: &Value, namespace: &str) -> Option<&'c Value> {
    let is_backend = reference["group"] == ENVOY_GATEWAY && reference["kind"] == "Backend";
    let found = context.references.get(&(STANDBY, ObjectKey::new(namespace, text(&reference["name"]))));
    found.filter(|_| is_backend && is_in(reference, namespace))
}

/// Recognizes backendRefs that consist of one ordinary backend and one fallback Backend. Returns the index of the fallback, and
/// the `targetRef` and the `fallback` for a BackendPolicy of the ordinary backend.
fn pair(context: &Context<'_>, references: &[Value], namespace: &str) -> Option<(usize, Value, Value)> {
    let [first, second] = references else { return None };
    let (index, standby) =
        (0..2_usize).find_map(|index| Some((index, replacement(context, &references[index], namespace)?)))?;
    let mut backend = references[1 - index].clone();
    let is_equivalent = items(&first["filters"]) == items(&second["filters"])
        && !items(&first["filters"])
            .iter()
            .any(|filter| is_credential(context, &filter["extensionRef"], namespace))
        && references.iter().all(|reference| reference["weight"] != 0)
        && is_in(&backend, namespace)
        && backends::redirect(context, &mut backend, namespace);
    let kind = backend["kind"].as_str().unwrap_or("Service");
    let mut target = json!({ "group": text(&backend["group"]), "kind": kind, "name": backend["name"] });
    set(&mut target, "sectionName", backend["port"].as_u64().map(|port| port.to_string()));
    is_equivalent.then(|| (index, target, standby.clone()))
}

/// Returns whether an `extensionRef` is or becomes a `Credential` filter. A backendRef with that filter uses no fallback.
fn is_credential(context: &Context<'_>, reference: &Value, namespace: &str) -> bool {
    let key = ObjectKey::new(namespace, text(&reference["name"]));
    let filter = match text(&reference["kind"]) {
        "HTTPFilter" => json!(context.index.objects.get(Kind::OwnFilter, &key)),
        "HTTPRouteFilter" => {
            let Some(converted) = context.references.get(&("HTTPRouteFilter", key)) else { return false };
            let key = ObjectKey::new(namespace, text(&converted["name"]));
            let mut written = context.written.iter().map(|written| &written.value);
            json!(written.find(|value| value["kind"] == Kind::OwnFilter && key_of(value) == key))
        }
        _ => return false,
    };
    filter["spec"]["type"] == "Credential"
}

fn is_in(reference: &Value, namespace: &str) -> bool {
    reference["namespace"].as_str().is_none_or(|named| named == namespace)
}
