//! Ingresses that are served with the annotations of ingress-nginx.

mod alike;
mod built_in;
mod changes;
mod classes;
mod cleartext;
mod defaults;
mod drop_in;
mod hosts;
mod mistakes;
mod quotas;
mod reach;
mod retries;
mod risks;
mod solvers;
mod tolerance;
mod uploads;

use postern_config::routing::{Request, RouteTable};
use postern_config::{Config, Filter, ObjectKey, RouteRule, RuleAction, Target};
use postern_translate::snapshot::Snapshot;
use postern_translate::{Translation, translate};
use postern_translate_support::{given, object, pairs};
use serde_json::{Map, Value, json};

/// A password file with one user.
const PASSWORDS: &str = "ann:$2y$10$canarycanarycanarycan.canarycanarycanarycanarycanary.";

/// Returns a cluster with the Gateway `infra/web` for the class `nginx`, and the Services `web` and `next` in `a` and `b`.
fn cluster(objects: &[Value]) -> Snapshot {
    let mut snapshot = given::snapshot(
        "
given: {hosts: [ingresses], annotations: {}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: infra}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}
  - {name: https, port: 443, protocol: HTTPS, allowedRoutes: {namespaces: {from: All}}, tls: {certificateRefs: [{name: default}]}}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: nginx}
spec:
  controller: postern.dev/ingress-controller
  parameters: {apiGroup: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: infra, scope: Namespace}
",
    );
    let services = ["a/web", "a/next", "b/web", "b/next"].map(service);
    services
        .iter()
        .chain(&[certificate("infra/default")])
        .chain(objects)
        .for_each(|it| put(&mut snapshot, it));
    snapshot
}

fn put(snapshot: &mut Snapshot, value: &Value) {
    let mut value = value.clone();
    pairs::fill(&mut value);
    if let Some(entries) = value.as_object_mut().and_then(|it| it.remove("stringData")) {
        let bytes = |text: &Value| k8s_openapi::ByteString(text.as_str().unwrap_or_default().into());
        let entries =
            entries.as_object().into_iter().flatten().map(|(name, it)| (name.clone(), json!(bytes(it))));
        value["data"] = entries.collect::<Map<_, _>>().into();
    }
    snapshot.objects.insert(object(value));
}

fn key(name: &str) -> ObjectKey {
    name.parse().expect("NAMESPACE/NAME")
}

/// Returns an object with the fields of `rest`.
fn named(api_version: &str, kind: &str, name: &str, mut rest: Value) -> Value {
    let key = key(name);
    let (namespace, name) = key.parts();
    (rest["apiVersion"], rest["kind"]) = (api_version.into(), kind.into());
    rest["metadata"] =
        json!({ "namespace": namespace, "name": name, "creationTimestamp": "2020-01-01T00:00:00Z" });
    rest
}

fn service(name: &str) -> Value {
    named("v1", "Service", name, json!({ "spec": { "ports": [{ "name": "http", "port": 80 }] } }))
}

fn certificate(name: &str) -> Value {
    let entries = json!({ "tls.crt": "@certificate x.test", "tls.key": "@key x.test", "ca.crt": "@certificate ca.test" });
    named("v1", "Secret", name, json!({ "stringData": entries }))
}

fn config_map(name: &str, data: &Value) -> Value {
    named("v1", "ConfigMap", name, json!({ "data": data }))
}

/// Returns a grant in `b` for objects of a kind in `a`.
fn grant(group: &str, kind: &str) -> Value {
    let to = ["ConfigMap", "Secret", "Service"].map(|kind| json!({ "group": "", "kind": kind }));
    let spec = json!({ "from": [{ "group": group, "kind": kind, "namespace": "a" }], "to": to });
    named("gateway.networking.k8s.io/v1", "ReferenceGrant", "b/grant", json!({ "spec": spec }))
}

/// Returns an Ingress that sends `HOST/PATH` to a Service.
fn ingress(name: &str, url: &str, service: &str, annotations: &[(&str, &str)]) -> Value {
    let (host, path) = url.split_at(url.find('/').expect("a path"));
    let backend = json!({ "service": { "name": service, "port": { "number": 80 } } });
    let paths = json!([{ "path": path, "pathType": "Prefix", "backend": backend }]);
    let spec =
        json!({ "ingressClassName": "nginx", "rules": [{ "host": host, "http": { "paths": paths } }] });
    let mut ingress = named("networking.k8s.io/v1", "Ingress", name, json!({ "spec": spec }));
    let all =
        annotations.iter().map(|(name, value)| (format!("nginx.ingress.kubernetes.io/{name}"), json!(value)));
    ingress["metadata"]["annotations"] = all.collect::<Map<_, _>>().into();
    ingress
}

fn exact(mut ingress: Value) -> Value {
    ingress["spec"]["rules"][0]["http"]["paths"][0]["pathType"] = "Exact".into();
    ingress
}

fn younger(mut object: Value) -> Value {
    object["metadata"]["creationTimestamp"] = "2024-01-01T00:00:00Z".into();
    object
}

fn with_tls(mut ingress: Value, secret: &str) -> Value {
    ingress["spec"]["tls"] =
        json!([{ "hosts": [ingress["spec"]["rules"][0]["host"]], "secretName": secret }]);
    ingress
}

/// Returns an HTTPRoute that sends all requests for a host to a Service.
fn route(name: &str, host: &str, service: &str) -> Value {
    let service = key(service);
    let (namespace, service) = service.parts();
    let spec = json!({ "parentRefs": [{ "namespace": "infra", "name": "web" }], "hostnames": [host],
        "rules": [{ "backendRefs": [{ "namespace": namespace, "name": service, "port": 80 }] }] });
    named("gateway.networking.k8s.io/v1", "HTTPRoute", name, json!({ "spec": spec }))
}

fn translated(objects: &[Value]) -> Translation {
    translate(&cluster(objects))
}

fn config(translation: &Translation) -> &Config {
    &translation.plans[&key("infra/web")].config
}

/// Returns the reasons of the problems of an Ingress, each once.
fn problems<'t>(translation: &'t Translation, ingress: &str) -> Vec<&'t str> {
    let all = translation.statuses.ingresses[&key(ingress)].warnings.iter().filter(|it| it.is_problem());
    let mut reasons = Vec::from_iter(all.map(|it| it.reason.as_str()));
    reasons.dedup();
    reasons
}

fn has_address(translation: &Translation, ingress: &str) -> bool {
    translation.statuses.ingresses[&key(ingress)].status.load_balancer.is_some()
}

/// Returns the backends of the rule that gets a request for `HOST/PATH`, or its response, and whether it requires an AccessPolicy.
fn answer(translation: &Translation, port: u16, url: &str) -> String {
    let (host, path) = url.split_at(url.find('/').expect("a path"));
    let table = RouteTable::build(config(translation), |_, _, rule| action(rule));
    let listener = table.port(port).and_then(|port| port.listener(host)).expect("a listener");
    let headers = http::HeaderMap::new();
    let request = Request { host, path, query: None, method: &http::Method::GET, headers: &headers };
    listener.select(&request).expect("a short path").map_or_else(|| "404".into(), |it| it.action.clone())
}

fn action(rule: &RouteRule) -> String {
    let RuleAction::Forward { filters, backends, .. } = &rule.action else { return "500".into() };
    let names = backends.iter().map(|it| match &it.target {
        Target::Backend(key) => key.object.to_string(),
        Target::Invalid(_) => "500".into(),
    });
    let local = filters.iter().find_map(|filter| match filter {
        Filter::RequestRedirect(_) | Filter::RegexRedirect(_) => Some("redirect".to_owned()),
        Filter::DirectResponse(response) => Some(response.status_code.to_string()),
        _ => None,
    });
    let names = Some(Vec::from_iter(names).join(" ")).filter(|it| !it.is_empty());
    let guard = if rule.guards.required.is_empty() { "" } else { "guarded " };
    format!("{guard}{}", names.or(local).unwrap_or_else(|| "500".into()))
}
