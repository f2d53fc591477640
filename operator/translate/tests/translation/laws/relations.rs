//! Translation reads no object that another one uses, unless that declares it in its relations or [`is_implicit`] lists it.
#![expect(clippy::disallowed_methods, reason = "a test reads its cases from files")]

use std::collections::BTreeSet;
use std::path::Path;

use postern_config::ObjectKey;
use postern_translate::kinds::{AnyObject, Kind, ObjectRef, ObjectSet};
use postern_translate::relations::{Protection, Relations};
use postern_translate::snapshot::{CONTROLLER_NAME, Snapshot};
use postern_translate::workload::{pod_selector_name, selecting_backends};
use postern_translate::{Referred, translate};
use postern_translate_support::graphs::graph;
use postern_translate_support::{given, object};
use proptest::prelude::*;
use serde_json::json;

use super::snapshot;

/// The kinds that have an effect only through the objects that use them.
const USED: [&str; 7] = [
    "ClusterTrustBundle",
    "ConfigMap",
    "EndpointSlice",
    "PosternParameters",
    "Secret",
    "Service",
    "ServiceImport",
];
/// Those of which that is true except for their own statuses.
const USED_WITH_STATUS: [&str; 3] = ["HTTPFilter", "InferencePool", "XBackend"];

fn names(objects: &ObjectSet) -> impl Iterator<Item = ObjectRef> + use<> {
    objects.names().into_iter()
}

/// Returns whether translation may read an object that nothing declares. It may also read all Namespaces and ReferenceGrants.
fn is_implicit(Snapshot { objects, settings, .. }: &Snapshot, (kind, key): &ObjectRef) -> bool {
    let is_in_settings = settings.annotations.iter().flat_map(|it| it.all()).any(|class| {
        class.config_map.as_ref() == Some(key) || class.default_backend.iter().any(|(name, _)| name == key)
    });
    // The operator makes a Service for each Gateway, and one that finds the pods of an XBackend or an InferencePool.
    let of_gateways = objects.gateways.iter().map(|(key, it)| {
        ObjectKey::new(&key.namespace, format!("{}-{}", key.name, it.spec.gateway_class_name))
    });
    let selectors =
        selecting_backends(objects).map(|(kind, key)| pod_selector_name(CONTROLLER_NAME, kind, key));
    let made = BTreeSet::from_iter(of_gateways.chain(selectors));
    let is_made = match *kind {
        Kind::Service => made.contains(key),
        Kind::EndpointSlice => objects.relations(*kind, key).parents.iter().any(|it| made.contains(&it.key)),
        _ => false,
    };
    // The ports of an existing Service are compared with those of its neighbors.
    let is_existing =
        objects.parameters.values().any(|it| it.spec["existingService"]["namespace"] == *key.namespace);
    is_in_settings || is_made || *kind == Kind::Service && is_existing
}

/// Returns the objects that are not of these `kinds` or are implicit, and all that their relations lead to.
fn declared(snapshot: &Snapshot, kinds: &[&str]) -> BTreeSet<ObjectRef> {
    let objects = &snapshot.objects;
    let mut open = Vec::from_iter(
        names(objects).filter(|it| !kinds.contains(&it.0.as_str()) || is_implicit(snapshot, it)),
    );
    let mut all = BTreeSet::new();
    while let Some(name) = open.pop() {
        if !all.insert(name.clone()) {
            continue;
        }
        let relations = objects.relations(name.0, &name.1);
        let named = relations.used().chain(&relations.parents).chain(&relations.targets);
        open.extend(named.map(|it| (it.kind, it.key.clone())));
        let neighbors = names(objects).filter(|(_, key)| key.namespace == name.1.namespace);
        open.extend(neighbors.filter(|(kind, key)| {
            let belongs = || {
                objects.relations(*kind, key).parents.iter().any(|it| (it.kind, &it.key) == (name.0, &name.1))
            };
            // The message about a missing object suggests a similar name.
            let is_suggested = *kind == name.0 && objects.get(*kind, &name.1).is_none();
            relations.selected_kinds.contains(kind)
                || *kind == Kind::EndpointSlice && belongs()
                || is_suggested
        }));
    }
    all
}

fn only_declared(snapshot: &Snapshot, kinds: &[&str]) -> Snapshot {
    let (declared, mut fewer) = (declared(snapshot, kinds), snapshot.clone());
    names(&snapshot.objects)
        .filter(|it| !declared.contains(it))
        .for_each(|(kind, key)| fewer.objects.remove(kind, &key));
    fewer
}

/// Checks the law, and returns how many objects were not needed.
fn check(whole: &Snapshot, case: &str) -> usize {
    let (expected, fewer) = (translate(whole), only_declared(whole, &USED));
    let dropped = || {
        Vec::from_iter(names(&whole.objects).filter(|(kind, key)| fewer.objects.get(*kind, key).is_none()))
    };
    assert!(translate(&fewer) == expected, "{case}: one of these is read but not declared: {:?}", dropped());
    let fewest = only_declared(whole, &[&USED[..], &USED_WITH_STATUS].concat());
    assert!(translate(&fewest).plans == expected.plans, "{case}: an HTTPFilter or a backend is not declared");
    names(&whole.objects).count() - names(&fewest.objects).count()
}

/// Returns the snapshot with one route or Ingress at a time, so that the references of the others hide no omission.
fn with_single_routes(whole: &Snapshot) -> impl Iterator<Item = (ObjectRef, Snapshot)> {
    let routes = || names(&whole.objects).filter(|(kind, _)| kind.is_route());
    routes().map(move |kept| {
        let mut single = whole.clone();
        routes().filter(|it| *it != kept).for_each(|(kind, key)| single.objects.remove(kind, &key));
        (kept, single)
    })
}

fn golden_inputs() -> impl Iterator<Item = (String, Snapshot)> {
    let files = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/golden").read_dir().expect("a folder");
    let paths = files.map(|entry| entry.expect("a file").path().display().to_string());
    paths.filter(|path| path.ends_with(".in.yaml")).map(|path| {
        let snapshot = given::snapshot(&std::fs::read_to_string(&path).expect("a file"));
        (path, snapshot)
    })
}

#[test]
fn golden_inputs_translate_the_same_with_only_what_is_declared() {
    let mut dropped = 0;
    for (path, whole) in golden_inputs() {
        dropped += check(&whole, &path);
        for ((kind, key), single) in with_single_routes(&whole) {
            dropped += check(&single, &format!("{path} with only {kind} {key}"));
        }
    }
    assert!(dropped > 100, "{dropped}");
}

/// An Ingress and a ConfigMap that name Services only in ingress-nginx's ways.
const ANNOTATED: &str = "
given: {hosts: [ingresses], annotations: {dropIn: true, configMap: shop/nginx}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: nginx}
spec:
  controller: postern.dev/ingress-controller
  parameters: {apiGroup: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: shop, scope: Namespace}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: nginx, namespace: shop}
data: {global-auth-url: 'http://global.shop.svc/check'}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: app, namespace: shop, annotations: {ANNOTATION}}
spec:
  ingressClassName: nginx
  rules: [{host: shop.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}]}}]
";

#[test]
fn services_of_annotations_are_declared() {
    for (annotation, service) in [
        ("auth-url: 'http://Login.shop.svc.cluster.local./check'", "login"),
        ("mirror-target: 'http://copy.shop.svc$request_uri'", "copy"),
        ("default-backend: pages", "pages"),
        ("enable-global-auth: 'true'", "global"),
    ] {
        let text = ANNOTATED.replace("ANNOTATION", &format!("nginx.ingress.kubernetes.io/{annotation}"));
        let mut whole = given::snapshot(&text);
        for name in ["app", "copy", "global", "login", "pages"] {
            let (metadata, spec) =
                (json!({ "namespace": "shop", "name": name }), json!({ "ports": [{ "port": 80 }] }));
            whole.objects.insert(object(
                json!({ "apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": spec }),
            ));
        }
        assert!(check(&whole, annotation) > 0);
        let mut without = whole.clone();
        without.objects.remove(Kind::Service, &ObjectKey::new("shop", service));
        assert!(translate(&without) != translate(&whole), "{annotation} has no effect");
    }
}

#[test]
fn hosts_of_annotations_are_declared() {
    for (annotation, host) in [
        ("server-alias: '~^a.*, Store.test'", "store.test"),
        ("from-to-www-redirect: 'true'", "www.shop.test"),
    ] {
        let text = ANNOTATED.replace("ANNOTATION", &format!("nginx.ingress.kubernetes.io/{annotation}"));
        let relations =
            given::snapshot(&text).objects.relations(Kind::Ingress, &ObjectKey::new("shop", "app"));
        assert_eq!(relations.hosts, ["shop.test", host]);
    }
}

#[test]
fn operator_follows_each_kind_that_names_secrets_or_config_maps() {
    for (path, Snapshot { objects, .. }) in golden_inputs() {
        for (kind, key) in names(&objects).filter(|(kind, _)| !Referred::KINDS.contains(kind)) {
            let references = objects.relations(kind, &key).references;
            assert!(!references.iter().any(|it| it.is_to_content()), "{path}: {kind} {key}");
        }
    }
}

fn route(rule: serde_json::Value) -> AnyObject {
    let spec = json!({ "parentRefs": [{ "name": "web" }], "rules": [rule] });
    let metadata = json!({ "namespace": "shop", "name": "app" });
    object(
        json!({ "apiVersion": "gateway.networking.k8s.io/v1", "kind": "HTTPRoute", "metadata": metadata, "spec": spec }),
    )
}

#[test]
fn references_have_their_defaults_and_backends_are_never_secrets() {
    let relations = Relations::of(&route(json!({
        "filters": [{ "type": "RequestMirror", "requestMirror": { "backendRef": { "name": "copy", "port": 81 } } }],
        "backendRefs": [
            { "name": "app", "namespace": "other", "port": 80 },
            { "kind": "Unknown", "name": "b" },
            { "kind": "Secret", "name": "c" },
        ],
    })));
    let all = relations.parents.iter().chain(relations.used());
    assert_eq!(
        Vec::from_iter(all.map(|it| format!("{} {} {:?}", it.kind, it.key, it.need))),
        ["Gateway shop/web Whole", "Service shop/copy Port(81)", "Service other/app Port(80)"]
    );
    assert_eq!(relations.protection, None);
}

#[test]
fn route_protects_itself_by_a_filter_a_blocking_rule_or_an_unknown_field() {
    let backends = json!([{ "name": "app", "port": 80 }]);
    let redirect = |to| json!({ "filters": [{ "type": "RequestRedirect", "requestRedirect": to }] });
    for (rule, is_declared, is_protected) in [
        (json!({}), true, true),
        (json!({ "backendRefs": backends, "filters": [{ "type": "ExtensionRef" }] }), true, true),
        (redirect(json!({ "scheme": "https" })), true, true),
        (redirect(json!({ "hostname": "other.test" })), false, false),
        (json!({ "backendRefs": backends, "future": { "externalAuth": {} } }), false, true),
        (json!({ "backendRefs": backends, "future": {} }), false, false),
    ] {
        let mut objects = ObjectSet::default();
        objects.insert(route(rule.clone()));
        let route = objects.routes().next().expect("a route");
        assert_eq!(
            Relations::of_route(&route).protection,
            is_declared.then_some(Protection::OwnGuard),
            "{rule}"
        );
        assert_eq!(postern_translate::unread::has_own_guard(&route), is_protected, "{rule}");
    }
}

proptest! {
    #![proptest_config(postern_translate_support::cases(64))]

    #[test]
    fn objects_that_nothing_declares_change_nothing(objects in graph()) {
        let mut whole = snapshot(&objects);
        whole.settings.hosts.ingresses = true;
        check(&whole, "the graph");
    }
}
