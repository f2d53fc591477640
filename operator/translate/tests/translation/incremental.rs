//! What is kept from one translation to the next: everything that does not depend on what changed.

use std::sync::Arc;

use postern_config::{ObjectKey, RouteName};
use postern_translate::kinds::Kind;
use postern_translate::snapshot::{CONTROLLER_NAME, Claim, Infrastructure, Snapshot};
use postern_translate::workload::pod_selector_name;
use postern_translate::{Translation, Translator};
use postern_translate_support::{given, pairs, render};
use serde_json::{Value, json};

const GROUP: &str = "gateway.networking.k8s.io/v1";

/// A Gateway with HTTPS, and two routes: `near` stays in its namespace, and `far` refers to one that needs a grant.
fn shop() -> Snapshot {
    let mut snapshot = Snapshot::default();
    snapshot.settings.claim = Claim::OurAndMissingClasses;
    let listener = json!({ "name": "https", "port": 443, "protocol": "HTTPS",
        "tls": { "certificateRefs": [{ "name": "cert" }] } });
    let mut secret = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata("cert", "shop"),
        "stringData": { "tls.crt": "@certificate x.test", "tls.key": "@key x.test" } });
    pairs::fill(&mut secret);
    let objects = [
        secret,
        json!({ "apiVersion": GROUP, "kind": "Gateway", "metadata": metadata("web", "shop"),
            "spec": { "gatewayClassName": "postern", "listeners": [listener],
                "allowedListeners": { "namespaces": { "from": "All" } } } }),
        route("near", "shop"),
        route("far", "stock"),
        service("shop", 80),
        service("stock", 80),
    ];
    objects.into_iter().for_each(|object| add(&mut snapshot, object));
    snapshot
}

fn metadata(name: &str, namespace: &str) -> Value {
    json!({ "name": name, "namespace": namespace, "generation": 1 })
}

fn route(name: &str, backend: &str) -> Value {
    json!({ "apiVersion": GROUP, "kind": "HTTPRoute", "metadata": metadata(name, "shop"), "spec": {
        "parentRefs": [{ "name": "web" }],
        "rules": [{ "backendRefs": [{ "name": "backend", "namespace": backend, "port": 80 }] }] } })
}

fn service(namespace: &str, port: u16) -> Value {
    json!({ "apiVersion": "v1", "kind": "Service", "metadata": metadata("backend", namespace),
        "spec": { "ports": [{ "port": 80 }, { "name": "other", "port": port + 1 }] } })
}

fn grant(namespace: &str, kind: &str) -> Value {
    json!({ "apiVersion": GROUP, "kind": "ReferenceGrant", "metadata": metadata("grant", namespace), "spec": {
        "from": [{ "group": "gateway.networking.k8s.io", "kind": kind, "namespace": "shop" }],
        "to": [{ "group": "", "kind": "Service" }] } })
}

fn add(snapshot: &mut Snapshot, object: Value) {
    snapshot.objects.insert(postern_translate_support::object(object));
}

/// Translates with one object more, and returns which of the routes `near` and `far` were translated again.
fn translated_again(object: Value) -> (bool, bool) {
    let (mut snapshot, mut translator) = (shop(), Translator::default());
    let before = translator.translate(&snapshot);
    add(&mut snapshot, object);
    let after = translator.translate(&snapshot);
    let certificate =
        |it: &Translation| it.plans.values().next()?.config.certificates.values().next().cloned();
    let (old, new) =
        (certificate(&before).expect("it is served"), certificate(&after).expect("it is served"));
    assert!(Arc::ptr_eq(&old, &new), "the certificate was parsed again");
    let is_new = |name: &str| {
        let name =
            RouteName { key: ObjectKey::new("shop", name), kind: "HTTPRoute".parse().expect("a kind") };
        !Arc::ptr_eq(&before.statuses.routes[&name], &after.statuses.routes[&name])
    };
    (is_new("near"), is_new("far"))
}

#[test]
fn reference_grant_concerns_only_routes_whose_reference_it_permits() {
    assert_eq!(translated_again(grant("stock", "HTTPRoute")), (false, true));
    assert_eq!(translated_again(grant("stock", "GRPCRoute")), (false, false));
    assert_eq!(translated_again(grant("elsewhere", "HTTPRoute")), (false, false));
}

#[test]
fn service_concerns_only_routes_that_refer_to_it() {
    assert_eq!(translated_again(service("shop", 90)), (true, false));
    assert_eq!(translated_again(service("elsewhere", 90)), (false, false));
}

#[test]
fn route_concerns_no_other_route() {
    assert_eq!(translated_again(route("third", "shop")), (false, false));
}

fn slice(namespace: &str) -> Value {
    json!({ "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice",
        "metadata": { "name": "backend-1", "namespace": namespace, "generation": 2,
            "labels": { "kubernetes.io/service-name": "backend" } },
        "addressType": "IPv4", "ports": [{ "port": 80 }], "endpoints": [{ "addresses": ["10.0.0.1"] }] })
}

/// Most objects of a cluster belong to people who have no Gateway.
#[test]
fn objects_that_nothing_refers_to_affect_nothing() {
    let (snapshot, mut translator) = (shop(), Translator::default());
    let mut is_affected = |object: Value| {
        translator.translate(&snapshot);
        let mut changed = snapshot.clone();
        add(&mut changed, object);
        translator.is_affected(&changed)
    };
    let named = |kind: &str, name: &str| json!({ "apiVersion": "v1", "kind": kind, "metadata": metadata(name, "shop") });
    for stranger in
        [service("elsewhere", 90), slice("elsewhere"), named("Secret", "other"), named("ConfigMap", "ca")]
    {
        assert!(!is_affected(stranger.clone()), "{stranger}");
    }
    for known in [service("shop", 90), slice("shop"), named("Secret", "cert"), route("third", "shop")] {
        assert!(is_affected(known.clone()), "{known}");
    }
}

#[test]
fn plan_of_a_gateway_is_kept_while_routes_and_endpoints_of_others_change() {
    let (mut snapshot, mut translator) = (shop(), Translator::default());
    let gateway = json!({ "apiVersion": GROUP, "kind": "Gateway", "metadata": metadata("other", "shop"),
        "spec": { "gatewayClassName": "postern", "listeners": [{ "name": "http", "port": 80, "protocol": "HTTP" }] } });
    add(&mut snapshot, gateway);
    let mut on_other = route("on-other", "elsewhere");
    on_other["spec"]["parentRefs"] = json!([{ "name": "other" }]);
    [on_other, grant("elsewhere", "HTTPRoute"), service("elsewhere", 80)]
        .into_iter()
        .for_each(|object| add(&mut snapshot, object));
    let mut before = translator.translate(&snapshot).plans;
    let (web, other) = (ObjectKey::new("shop", "web"), ObjectKey::new("shop", "other"));
    for change in [route("third", "shop"), slice("shop")] {
        add(&mut snapshot, change);
        let after = translator.translate(&snapshot).plans;
        assert!(!Arc::ptr_eq(&before[&web].config, &after[&web].config));
        assert!(Arc::ptr_eq(&before[&other].config, &after[&other].config), "it was put together again");
        before = after;
    }
}

#[test]
fn owners_of_hosts_are_kept_while_endpoints_change() {
    let (mut snapshot, mut translator) = (shop(), Translator::default());
    snapshot.settings.hosts.have_owners = true;
    let listener = json!({ "name": "http", "port": 80, "protocol": "HTTP", "allowedRoutes": { "namespaces": { "from": "All" } } });
    let gateway = json!({ "apiVersion": GROUP, "kind": "Gateway", "metadata": metadata("open", "shop"),
        "spec": { "gatewayClassName": "postern", "listeners": [listener] } });
    let on_open = |namespace: &str, hostnames: &[&str]| {
        let mut route = route("shared", namespace);
        route["metadata"]["namespace"] = namespace.into();
        route["spec"]["parentRefs"] = json!([{ "name": "open", "namespace": "shop" }]);
        route["spec"]["hostnames"] = json!(hostnames);
        route
    };
    [gateway, on_open("shop", &["a.test"]), on_open("stock", &["a.test", "b.test"])]
        .into_iter()
        .for_each(|object| add(&mut snapshot, object));
    let mut served = |snapshot: &Snapshot| {
        let config = translator.translate(snapshot).plans[&ObjectKey::new("shop", "open")].config.clone();
        let key = ObjectKey::new("stock", "shared");
        config.routes[&RouteName { key, kind: "HTTPRoute".parse().expect("a kind") }].clone()
    };
    let before = served(&snapshot);
    assert_eq!(before.attachments[0].hostnames.len(), 1, "the other one belongs to `shop`");
    add(&mut snapshot, slice("shop"));
    assert!(Arc::ptr_eq(&before, &served(&snapshot)), "its hosts were taken from it again");
}

#[test]
fn renewed_certificate_makes_no_new_workload() {
    let (mut snapshot, mut translator) = (shop(), Translator::default());
    snapshot.settings.infrastructure = Some(Infrastructure::default());
    let mut plan =
        |snapshot: &Snapshot| translator.translate(snapshot).plans.values().next().cloned().expect("it");
    let before = plan(&snapshot);
    let mut secret = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata("cert", "shop"),
        "stringData": { "tls.crt": "@certificate renewed", "tls.key": "@key renewed" } });
    pairs::fill(&mut secret);
    add(&mut snapshot, secret);
    let after = plan(&snapshot);
    assert_ne!(before.config.certificates, after.config.certificates);
    let [before, after] = [before, after].map(|plan| plan.workload.expect("a workload"));
    assert!(Arc::ptr_eq(&before, &after));
}

#[test]
fn listener_set_concerns_no_route_of_other_parents() {
    let set = |namespace: &str| {
        json!({ "apiVersion": GROUP, "kind": "ListenerSet", "metadata": metadata("extra", namespace), "spec": {
            "parentRef": { "name": "web", "namespace": "shop" },
            "listeners": [{ "name": "http", "port": 80, "protocol": "HTTP" }] } })
    };
    assert_eq!(translated_again(set("shop")), (false, false));
    assert_eq!(translated_again(set("elsewhere")), (false, false));
}

/// The one that was there before gets the hostname back when the other goes, and only its own routes notice.
#[test]
fn listener_set_takes_over_when_an_earlier_one_goes() {
    let (mut snapshot, mut translator) = (shop(), Translator::default());
    let set = |name: &str| {
        json!({ "apiVersion": GROUP, "kind": "ListenerSet", "metadata": metadata(name, "shop"), "spec": {
            "parentRef": { "name": "web" },
            "listeners": [{ "name": "http", "port": 80, "protocol": "HTTP", "hostname": "x.test" }] } })
    };
    let mut on_set = route("on-set", "shop");
    on_set["spec"]["parentRefs"] =
        json!([{ "kind": "ListenerSet", "name": "a" }, { "kind": "ListenerSet", "name": "b" }]);
    [set("a"), set("b"), on_set].into_iter().for_each(|object| add(&mut snapshot, object));
    let served = |it: &Translation| -> Vec<String> {
        it.plans.values().flat_map(|plan| plan.config.listeners.keys().cloned()).collect()
    };
    assert_eq!(served(&translator.translate(&snapshot)), ["https", "shop/a/http"]);
    snapshot.objects.remove(Kind::ListenerSet, &ObjectKey::new("shop", "a"));
    let after = translator.translate(&snapshot);
    assert_eq!(served(&after), ["https", "shop/b/http"]);
    let routes = after.plans.values().flat_map(|plan| &plan.config.routes);
    let mut attachments = routes.flat_map(|(_, route)| &route.attachments);
    assert!(attachments.any(|attachment| attachment.listener == "shop/b/http"));
}

fn policy(service: &str) -> Value {
    json!({ "apiVersion": GROUP, "kind": "BackendTLSPolicy", "metadata": metadata("tls", "shop"), "spec": {
        "targetRefs": [{ "group": "", "kind": "Service", "name": service }],
        "validation": { "hostname": "x.test", "wellKnownCACertificates": "System" } } })
}

#[test]
fn backend_tls_policy_concerns_no_route() {
    assert_eq!(translated_again(policy("backend")), (false, false));
}

#[test]
fn renewed_authority_replaces_that_of_its_policies() {
    let map = |name: &str| {
        let mut map = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata("ca", "shop"),
            "data": { "ca.crt": format!("@certificate {name}") } });
        pairs::fill(&mut map);
        map
    };
    let mut policy = policy("backend");
    policy["spec"]["validation"] = json!({ "hostname": "x.test",
        "caCertificateRefs": [{ "group": "", "kind": "ConfigMap", "name": "ca" }] });
    let (mut snapshot, mut translator) = (shop(), Translator::default());
    add(&mut snapshot, policy);
    let mut authorities = Vec::new();
    for name in ["old", "new"] {
        add(&mut snapshot, map(name));
        let translation = translator.translate(&snapshot);
        let config = &translation.plans.values().next().expect("the Gateway").config;
        authorities.push(config.authorities["ConfigMap/shop/ca"].certificates.clone());
    }
    assert_ne!(authorities[0], authorities[1]);
}

#[test]
fn pods_of_an_x_backend_are_lost_with_the_owner_of_their_service() {
    const X_GROUP: &str = "gateway.networking.x-k8s.io";
    let (mut snapshot, mut translator) = (shop(), Translator::default());
    let mut pods = route("pods", "shop");
    pods["spec"]["rules"] =
        json!([{ "backendRefs": [{ "group": X_GROUP, "kind": "XBackend", "name": "pods" }] }]);
    let x_backend = json!({ "apiVersion": format!("{X_GROUP}/v1alpha1"), "kind": "XBackend",
        "metadata": metadata("pods", "shop"), "spec": { "type": "EndpointSelector", "port": { "number": 80 },
            "endpointSelector": { "matchLabels": { "app": "pods" } } } });
    [pods, x_backend].into_iter().for_each(|object| add(&mut snapshot, object));
    let mut service = service("shop", 80);
    service["metadata"]["name"] =
        pod_selector_name(CONTROLLER_NAME, Kind::XBackend, &ObjectKey::new("shop", "pods"))
            .name
            .clone()
            .into();
    let mut is_refused = |kind: &str| {
        let owner = json!({ "apiVersion": "x/v1", "kind": kind, "name": "pods", "uid": "" });
        service["metadata"]["ownerReferences"] = json!([owner]);
        add(&mut snapshot, service.clone());
        let translation = translator.translate(&snapshot);
        let config = &translation.plans.values().next().expect("the Gateway").config;
        config.backends.values().any(|backend| backend.fault.is_some())
    };
    assert_eq!(["XBackend", "Deployment", "XBackend"].map(&mut is_refused), [false, true, false]);
}

#[test]
fn certificate_and_authority_are_parsed_once_for_all_gateways() {
    let (mut snapshot, mut translator) = (shop(), Translator::default());
    let mut map = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata("ca", "shop"),
        "data": { "ca.crt": "@certificate x.test" } });
    pairs::fill(&mut map);
    add(&mut snapshot, map);
    for name in ["web", "other", "third"] {
        let listener = json!({ "name": "https", "port": 443, "protocol": "HTTPS",
            "tls": { "certificateRefs": [{ "name": "cert" }] } });
        let references = json!([{ "group": "", "kind": "ConfigMap", "name": "ca" }]);
        add(
            &mut snapshot,
            json!({ "apiVersion": GROUP, "kind": "Gateway", "metadata": metadata(name, "shop"), "spec": {
                "gatewayClassName": "postern", "listeners": [listener],
                "tls": { "frontend": { "default": { "validation": { "caCertificateRefs": references } } } } } }),
        );
        translator.translate(&snapshot);
    }
    let plans = translator.translate(&snapshot).plans;
    let configs: Vec<_> = plans.values().map(|plan| &plan.config).collect();
    assert_eq!(configs.len(), 3);
    for pair in configs.windows(2) {
        let [one, other] = pair else { unreachable!("windows of two") };
        let (certificate, authority) = (ObjectKey::new("shop", "cert"), "ConfigMap/shop/ca");
        assert!(Arc::ptr_eq(&one.certificates[&certificate], &other.certificates[&certificate]));
        assert!(Arc::ptr_eq(&one.authorities[authority], &other.authorities[authority]));
    }
}

#[test]
fn standbys_follow_each_object_that_goes_and_returns() {
    remove_and_restore_each(include_str!("../golden/backendpolicy-fallback.in.yaml"));
    remove_and_restore_each(include_str!("../golden/backendpolicy-fallback-protocols.in.yaml"));
    remove_and_restore_each(include_str!("../golden/backendpolicy-fallback-risks.in.yaml"));
}

fn remove_and_restore_each(manifests: &str) {
    let whole = given::snapshot(manifests);
    let mut translator = Translator::default();
    let expected = render::yaml(&translator.translate(&whole));
    for (kind, key) in whole.objects.names() {
        let mut less = whole.clone();
        less.objects.remove(kind, &key);
        let fresh = render::yaml(&postern_translate::translate(&less));
        assert!(fresh == expected || translator.is_affected(&less), "{} {key}", kind);
        assert_eq!(render::yaml(&translator.translate(&less)), fresh, "without {} {key}", kind);
        assert_eq!(render::yaml(&translator.translate(&whole)), expected, "with {} {key}", kind);
    }
}
