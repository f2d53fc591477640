//! Moves the Gateways of Envoy Gateway to a class of Postern, each with its own PosternParameters.

use std::collections::{BTreeMap, BTreeSet};

use postern_api::kinds::{Kind, ObjectSet};
use postern_api::manifest::ENVOY_GATEWAY;
use postern_api::types::OWN_GROUP;
use postern_config::ObjectKey;
use serde_json::{Value, json};

use super::context::{Context, Written, invalid, label};
use super::fields::{Fields, set};
use super::proxy;
use crate::Verdict;
use crate::json::{object, text};
use crate::targets::Target;

/// Returns whether a class is in `named` or, if that list is empty, whether the class seems to be Envoy Gateway's.
pub fn is_converted(objects: &ObjectSet, class: &str, named: &[String]) -> bool {
    match objects.gateway_classes.get(&ObjectKey::new("", class)) {
        _ if !named.is_empty() => named.iter().any(|name| name == class),
        Some(found) => found.spec.controller_name.starts_with(ENVOY_GATEWAY),
        None => class == "eg" || class.contains("envoy"),
    }
}

/// Moves the Gateways to the new class, and derives their parameters from their EnvoyProxies. Returns the Gateways whose
/// EnvoyProxy is missing.
pub fn start(context: &mut Context<'_>, classes: &[String], new_class: &str) -> BTreeSet<ObjectKey> {
    let objects = context.index.objects;
    let mut proxies = BTreeMap::new();
    for source in context.of_kind("EnvoyProxy") {
        let mut fields = Fields::new(source);
        proxies.insert(source.key.clone(), (proxy::convert(context, &mut fields), fields));
    }
    let (mut used, mut incomplete) = (BTreeSet::new(), BTreeSet::new());
    for (key, gateway) in
        objects.gateways.iter().filter(|(_, it)| is_converted(objects, &it.spec.gateway_class_name, classes))
    {
        let target = Target::new(Kind::Gateway, key);
        let class = objects.gateway_classes.get(&ObjectKey::new("", &gateway.spec.gateway_class_name));
        let references = [
            json!(class)["spec"]["parametersRef"].take(),
            json!(gateway.spec)["infrastructure"]["parametersRef"].take(),
        ];
        let references = references.iter().filter(|reference| reference["kind"] == "EnvoyProxy");
        let mut names =
            Vec::from_iter(references.map(|it| {
                ObjectKey::new(it["namespace"].as_str().unwrap_or(&key.namespace), text(&it["name"]))
            }));
        let merges = |name: &ObjectKey| {
            proxies
                .get(name)
                .is_some_and(|(_, it)| ["StrategicMerge", "JSONMerge"].contains(&text(it.peek("mergeType"))))
        };
        if names.len() == 2 && !merges(&names[1]) {
            names.remove(0);
        }
        if class.is_none() && names.is_empty() {
            let effect = "its GatewayClass is missing from the input, so the settings of an EnvoyProxy there are not converted";
            context.judge(&target, "parameters", Verdict::Changed(effect.into()));
        }
        // The default of Envoy Gateway, which preserves the addresses of clients.
        let mut spec = json!({ "service": { "externalTrafficPolicy": "Local" } });
        let mut sources = Vec::new();
        for name in names {
            if let Some((settings, fields)) = proxies.get(&name) {
                merge(&mut spec, settings);
                sources.push(label(fields.source));
                used.insert(name);
            } else {
                let fix = format!(
                    "EnvoyProxy {name} is missing from the input and may restrict the Service, so the Gateway is not accepted: add it"
                );
                context.judge(&target, "parameters", Verdict::Unsupported(fix));
                incomplete.insert(key.clone());
            }
        }
        fit_to_type(&mut spec["service"]);
        context.parameters.insert(key.clone(), spec);
        context.judge(&target, "listeners", Verdict::Kept);
        if let Some(edited) = context.edit(&target) {
            edited.value["spec"]["gatewayClassName"] = new_class.into();
            edited.sources.append(&mut sources);
        }
    }
    for (name, (_, mut fields)) in proxies {
        if !used.contains(&name) {
            fields = Fields::new(fields.source);
            let fix = "no converted Gateway or its class names it: add them to the input, or select the class with --from-class";
            fields.judge_all(Verdict::Unsupported(fix.into()));
        }
        context.finish(&fields);
    }
    incomplete
}

/// Writes the PosternParameters of each Gateway. The Gateways in `incomplete`, whose EnvoyProxy is missing, get only a reference
/// to parameters that do not exist, so that no load balancer is created for them.
pub fn finish(context: &mut Context<'_>, incomplete: &BTreeSet<ObjectKey>) {
    for (key, spec) in std::mem::take(&mut context.parameters) {
        let (target, mut value) = (Target::new(Kind::Gateway, &key), object(Kind::Parameters, &key, spec));
        let name = context.reserve(&mut value);
        if let Some(fix) = invalid(&value) {
            context.judge(&target, "parameters", Verdict::Unsupported(fix));
        }
        let Some(gateway) = context.edit(&target) else { continue };
        let reference = json!({ "group": OWN_GROUP, "kind": "PosternParameters", "name": name });
        set(&mut gateway.value, "spec.infrastructure.parametersRef", reference);
        let sources = gateway.sources[1..].to_vec();
        if !incomplete.contains(&key) {
            context.written.push(Written { value, sources });
        }
    }
}

/// Removes the settings that have no meaning for the type of the Service. Envoy Gateway ignores them, and Postern rejects them.
fn fit_to_type(service: &mut Value) {
    let (is_internal, is_node_port) = (service["type"] == "ClusterIP", service["type"] == "NodePort");
    let Some(fields) = service.as_object_mut() else { return };
    fields.retain(|name, _| match name.as_str() {
        "externalTrafficPolicy" => !is_internal,
        "allocateLoadBalancerNodePorts" | "loadBalancerClass" | "loadBalancerSourceRanges" => {
            !is_internal && !is_node_port
        }
        _ => true,
    });
}

fn merge(into: &mut Value, other: &Value) {
    match (into.as_object_mut(), other.as_object()) {
        (Some(into), Some(fields)) => {
            fields.iter().for_each(|(name, value)| merge(into.entry(name).or_insert(Value::Null), value))
        }
        _ => *into = other.clone(),
    }
}
