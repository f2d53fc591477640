//! Converts a SecurityPolicy into an AccessPolicy and CORS filters, and denies all requests to its targets if that fails.

use postern_api::kinds::Kind;
use postern_api::manifest::ENVOY_GATEWAY;
use postern_api::types::{GROUP, OWN_GROUP};
use postern_config::access::header_list::Patterns;
use serde_json::{Value, json};

use super::context::{Context, Written, invalid};
use super::fields::Fixed::{Changed, Unsupported};
use super::fields::{Fields, Fixed, nonempty, seconds, set};
use super::{authentication, authorization, backends};
use crate::Verdict;
use crate::json::{items, manifest};

const EXTERNAL: [(&str, Fixed); 2] = [
    (
        "recomputeRoute",
        Unsupported("to route by the service's headers, add an ExternalAuth filter to the listener"),
    ),
    ("statusOnError", Changed("requests get 503 while the service is down")),
];

/// Converts a SecurityPolicy.
pub fn convert(context: &mut Context<'_>, fields: &mut Fields<'_>) {
    let source = fields.source;
    let attachments = context.attachments(fields);
    let mut spec = Value::Null;
    set(&mut spec, "authentication.anyOf", nonempty(authentication::convert(context, fields)));
    authorization::convert(context, fields, &mut spec);
    set(&mut spec, "external", external(context, fields));
    if fields.has("csrf") {
        set(&mut spec, "csrf", json!({}));
        fields.accept("csrf", json!({}));
        fields.copy("csrf.", &mut spec, &[("additionalOrigins", "csrf.trustedOrigins")]);
        let effect = "requests without `Origin` and `Sec-Fetch-Site` are admitted, because they do not come from a browser";
        fields.note_change("protection against CSRF", effect);
    }
    let is_replaceable = levels(context, fields, spec.is_null());
    if !spec.is_null() {
        set(&mut spec, "replaceable", is_replaceable.then_some(true));
        if attachments.keys().any(|namespace| *namespace != source.key.namespace) {
            let fix = "an AccessPolicy covers only its own namespace: write one in each";
            fields.note_hole("targets in other namespaces", fix);
        }
    }
    let policies = Context::policies(source, Kind::AccessPolicy, &attachments, &spec);
    // The API server would reject an invalid policy, and nothing would protect the targets.
    if let Some(fix) = policies.iter().find_map(invalid).filter(|_| !fields.has_hole("")) {
        fields.note_hole("the result", fix);
    }
    // An unsupported field in `cors` need not block the policy's targets, since missing CORS headers only make browsers stricter.
    fields.judge("cors", Verdict::Kept);
    if fields.has_hole("") {
        context.close(fields, &attachments, is_replaceable);
    } else {
        for policy in policies {
            context.write(fields, policy);
        }
    }
    cors(context, fields);
}

/// Reports where Postern combines SecurityPolicies differently than Envoy Gateway. Returns whether a more specific policy, such
/// as a route's, replaces this one instead of adding to it.
fn levels(context: &Context<'_>, fields: &mut Fields<'_>, is_empty: bool) -> bool {
    let source = fields.source;
    let targets = context.index.targets(source);
    fields.changed(
        "mergeType",
        "requests must pass both this policy and the one above it, even where both have the same field",
    );
    if is_empty && !fields.has("mergeType") && !context.above(source).is_empty() {
        let effect =
            "it has no check of its own, so the policy above it still applies: add `exempt` to that policy";
        fields.note_change("the policy above it", effect);
    }
    if let Some(other) = context.others(source, |other| targets.contains(other)).first() {
        let effect = format!(
            "requests must also pass SecurityPolicy {}, where Envoy Gateway applies only one of the two",
            other.key
        );
        fields.note_change("a shared target", effect);
    }
    let selectors = items(fields.peek("targetSelectors"));
    let is_on_gateway = targets.iter().any(|it| it.kind.as_route().is_none())
        || selectors.iter().any(|it| it["kind"] == Kind::Gateway || it["kind"] == Kind::ListenerSet);
    let has_rules = !context
        .others(source, |other| other.section.is_some() && targets.contains(&other.whole()))
        .is_empty();
    // A policy with `mergeType` must add to this one, not replace it. Any such policy counts, since its
    // route may not be in the input.
    let merges = context
        .of_kind("SecurityPolicy")
        .iter()
        .any(|it| it.key != source.key && !it.value["spec"]["mergeType"].is_null());
    if (is_on_gateway || has_rules) && merges {
        let effect = "it also applies to routes with a policy of their own, because a SecurityPolicy of the input has `mergeType`";
        fields.note_change("policies below it", effect);
    }
    (is_on_gateway || has_rules) && !merges
}

fn external(context: &Context<'_>, fields: &mut Fields<'_>) -> Value {
    let Some(protocol) = ["http", "grpc"].into_iter().find(|it| fields.has(&format!("extAuth.{it}"))) else {
        fields.unsupported("extAuth", "it names no service: set `http` or `grpc`");
        return Value::Null;
    };
    let mut external = Value::Null;
    set(&mut external, "backendRef", backends::reference(context, fields, &format!("extAuth.{protocol}")));
    let mut settings = json!({});
    let names = [
        ("headersToExtAuth", "allowedHeaders"),
        ("http.headersToBackend", "allowedResponseHeaders"),
        ("http.path", "path"),
    ];
    fields.copy("extAuth.", &mut settings, &names);
    fields.header_patterns("extAuth.headersToExtAuth");
    fields.header_patterns("extAuth.http.headersToBackend");
    if let Some(path) = fields.text("extAuth.http.pathOverride") {
        set(&mut settings, "path", path);
        set(&mut external, "forwardAuth", settings);
        let effect =
            "the service gets a GET whatever the request's method is, and any 2xx status allows the request";
        fields.changed("extAuth.http.pathOverride", effect);
    } else {
        set(&mut external, protocol, settings);
        fields.copy("extAuth.", &mut external, &[("bodyToExtAuth.maxRequestBytes", "forwardBody.maxSize")]);
    }
    for name in ["recomputeRoute", "includeRouteMetadata"] {
        fields.accept(&format!("extAuth.{name}"), false);
    }
    fields.accept("extAuth.statusOnError", 503);
    fields.copy("extAuth.", &mut external, &[("timeout", "timeout")]);
    set(&mut external, "onFailure", fields.flag("extAuth.failOpen").then_some("Allow"));
    fields.fixed("extAuth.", &EXTERNAL);
    external
}

/// Adds a CORS filter to the rules that the policy covers.
fn cors(context: &mut Context<'_>, fields: &mut Fields<'_>) {
    let Some(mut cors) = fields.peek("cors").as_object().cloned() else { return };
    if let Some(age) = cors.get("maxAge").and_then(seconds) {
        cors.insert("maxAge".into(), age.max(1).into());
    }
    for list in ["allowHeaders", "exposeHeaders"] {
        let Some(Value::Array(names)) = cors.get_mut(list) else { continue };
        // Drop entries with a partial wildcard. They match nothing in browsers, and in a filter they would make the rule fail.
        names.retain(|name| {
            let pattern = name
                .as_str()
                .filter(|name| *name != "*")
                .and_then(|name| Patterns::Refused.check(name).err());
            let Some(error) = pattern else { return true };
            fields.note_hole(&format!("cors.{list}"), error.to_string());
            false
        });
    }
    let mut routes = context.routes(fields.source);
    routes.retain(|route| route.kind == Kind::HttpRoute);
    let targets = context.index.targets(fields.source);
    if routes.is_empty() {
        fields.unsupported(
            "cors",
            "the input has no HTTPRoute of this policy: add a filter of the type CORS to each rule",
        );
    } else if fields.has("targetSelectors") || targets.iter().any(|target| !routes.contains(target)) {
        fields
            .changed("cors", "only the HTTPRoutes of the input get a CORS filter: add it to any other route");
    }
    for route in routes {
        let Some(Written { value, .. }) = context.edit(&route) else { continue };
        for rule in value["spec"]["rules"].as_array_mut().into_iter().flatten() {
            let mut filters = items(&rule["filters"]).to_vec();
            if route.section.as_ref().is_none_or(|name| rule["name"] == *name)
                && filters.iter().all(|it| it["type"] != "CORS")
            {
                filters.insert(0, json!({ "type": "CORS", "cors": cors }));
                rule["filters"] = filters.into();
            }
        }
        if let Some(fix) = invalid(value) {
            fields.unsupported("cors", fix);
        }
    }
}

/// Denies all requests to the targets of a policy that runs or patches code of Envoy, because that code may restrict access.
pub fn refuse(context: &mut Context<'_>, fields: &mut Fields<'_>) {
    let attachments = context.attachments(fields);
    let code = Unsupported(
        "Postern runs no extensions or patches of Envoy: use an HTTPFilter, a policy or an authorization service",
    );
    fields.fixed("", &["dynamicModule", "extProc", "jsonPatches", "lua", "wasm"].map(|name| (name, code)));
    for name in ["type", "priority", "mergeType"] {
        fields.judge(name, Verdict::Unneeded("it has no meaning without the rest".into()));
    }
    if fields.has_hole("") {
        context.close(fields, &attachments, false);
    }
}

/// Writes ReferenceGrants that let AccessPolicies refer to the same Services as existing grants let SecurityPolicies.
pub fn grants(context: &mut Context<'_>) {
    let objects = context.index.objects;
    for (key, grant) in objects.reference_grants.iter() {
        let from = grant
            .spec
            .from
            .iter()
            .filter(|from| from.group == ENVOY_GATEWAY && from.kind == "SecurityPolicy");
        let from = Vec::from_iter(
            from.map(|it| json!({ "group": OWN_GROUP, "kind": "AccessPolicy", "namespace": it.namespace })),
        );
        let to = Vec::from_iter(grant.spec.to.iter().filter(|to| to.kind == Kind::Service));
        if !from.is_empty() && !to.is_empty() {
            let mut value = manifest(&format!("{GROUP}/v1beta1"), Kind::ReferenceGrant, key);
            value["metadata"]["name"] = format!("{}-postern", key.name).into();
            value["spec"] = json!({ "from": from, "to": to });
            context.reserve(&mut value);
            context.written.push(Written { value, sources: Vec::new() });
        }
    }
}
