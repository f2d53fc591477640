//! Converts HTTPRouteFilters into HTTPFilters, and points routes at the new filters and backends.

use postern_api::kinds::Kind;
use postern_api::manifest::ENVOY_GATEWAY;
use postern_api::types::OWN_GROUP;
use postern_config::ObjectKey;
use serde_json::{Value, json};

use super::context::Context;
use super::fields::{Fields, set};
use super::{backends, standbys};
use crate::Verdict;
use crate::json::{object, text};
use crate::targets::Target;

/// Converts an HTTPRouteFilter. If that fails, no object is written, so that the rules which use the filter respond with 500.
pub fn filter(context: &mut Context<'_>, fields: &mut Fields<'_>) {
    let mut spec = Value::Null;
    if fields.has("directResponse") {
        let mut response = json!({});
        fields.accept("directResponse", json!({}));
        fields.copy(
            "directResponse.",
            &mut response,
            &[("statusCode", "statusCode"), ("header.set", "headers")],
        );
        set(&mut response, "bodies", bodies(fields, "directResponse"));
        spec = json!({ "type": "DirectResponse", "directResponse": response });
    } else if fields.accept("urlRewrite.path.type", "ReplaceRegexMatch") {
        spec = json!({ "type": "RegexRewrite", "regexRewrite": fields.take("urlRewrite.path.replaceRegexMatch") });
    } else if fields.has("credentialInjection") {
        let secret = json!({ "name": fields.local("credentialInjection.credential.valueRef", Kind::Secret), "key": "credential" });
        spec = json!({ "type": "Credential", "credential": { "secretRef": secret } });
        fields.copy("credentialInjection.", &mut spec, &[("header", "credential.header")]);
        if !fields.flag("credentialInjection.overwrite") {
            fields.note_change("a credential of the client", "the header of the client is always replaced");
        }
    }
    if fields.has_hole("") || spec.is_null() {
        return fields.note_hole("rules that use it", "they respond with 500 until you replace the filter");
    }
    let key = fields.source.key.clone();
    let name = context.write(fields, object(Kind::OwnFilter, &key, spec));
    context
        .references
        .insert(("HTTPRouteFilter", key), json!({ "group": OWN_GROUP, "kind": "HTTPFilter", "name": name }));
}

/// Reads the `body` and `contentType` below a path into Postern's `bodies` field. Returns null if there is no body.
pub fn bodies(fields: &mut Fields<'_>, path: &str) -> Value {
    let mut body = Value::Null;
    fields.text(&format!("{path}.body.type"));
    if let Some(inline) = fields.text(&format!("{path}.body.inline")) {
        set(&mut body, "text", inline);
        let is_operator = |part: &str| {
            part.len() > 3 && part.starts_with(|it: char| it.is_ascii_uppercase()) && !part.contains(' ')
        };
        if inline.rsplit_once('%').is_some_and(|(before, _)| before.split('%').skip(1).any(is_operator)) {
            fields.changed(
                &format!("{path}.body.inline"),
                "Envoy's operators, such as `%RESPONSE_CODE%`, are sent as they are",
            );
        }
    } else if fields.has(&format!("{path}.body.valueRef")) {
        let name = fields.local(&format!("{path}.body.valueRef"), Kind::ConfigMap);
        set(&mut body, "configMapRef", json!({ "name": name, "key": "response.body" }));
    }
    let content_type = fields.text(&format!("{path}.contentType")).unwrap_or("text/plain");
    if body.is_null() {
        return body;
    }
    set(&mut body, "contentType", content_type);
    json!([body])
}

/// Replaces the references to Envoy Gateway's kinds in all routes.
pub fn convert(context: &mut Context<'_>) {
    let objects = context.index.objects;
    let mut standbys = standbys::Standbys::default();
    for route in objects.routes() {
        let target = Target::new(route.kind.into(), route.key);
        let edited = context.edited.get(&target).map(|it| it.value["spec"].clone());
        let mut spec = edited.unwrap_or_else(|| json!(route.object)["spec"].take());
        let mut verdicts = Vec::new();
        let has_standby = standbys.convert(context, &target, &mut spec);
        replace(context, &mut spec, &route.key.namespace, &mut verdicts);
        if (has_standby || verdicts.iter().any(|(_, verdict)| *verdict == Verdict::Kept))
            && let Some(edited) = context.edit(&target)
        {
            edited.value["spec"] = spec;
        }
        verdicts.sort();
        verdicts.dedup();
        verdicts.into_iter().for_each(|(subject, verdict)| context.judge(&target, &subject, verdict));
    }
}

fn replace(context: &Context<'_>, value: &mut Value, namespace: &str, verdicts: &mut Vec<(String, Verdict)>) {
    if value["group"] != ENVOY_GATEWAY {
        match value {
            Value::Array(items) => {
                items.iter_mut().for_each(|item| replace(context, item, namespace, verdicts))
            }
            Value::Object(fields) => {
                fields.values_mut().for_each(|field| replace(context, field, namespace, verdicts))
            }
            _ => {}
        }
        return;
    }
    let subject = format!("{} {}", text(&value["kind"]), text(&value["name"]));
    let is_replaced = if value["kind"] == "Backend" {
        replace(context, &mut value["filters"], namespace, verdicts);
        if let Some(fields) = value.as_object_mut() {
            fields.retain(|_, field| !field.is_null());
        }
        backends::redirect(context, value, namespace)
    } else {
        let found =
            context.references.get(&("HTTPRouteFilter", ObjectKey::new(namespace, text(&value["name"]))));
        found.filter(|_| value["kind"] == "HTTPRouteFilter").map(|found| *value = found.clone()).is_some()
    };
    let fix = match standbys::replacement(context, value, namespace) {
        Some(_) => standbys::MISMATCH,
        None => {
            "it is missing from the input, is in another namespace or was not converted, so its requests get 500"
        }
    };
    verdicts.push((subject, if is_replaced { Verdict::Kept } else { Verdict::Unsupported(fix.into()) }));
}
