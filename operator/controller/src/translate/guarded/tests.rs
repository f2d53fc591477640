//! Tests with poisoned objects, whose metadata makes translation panic, among objects that translate well.

use std::fmt::Write;
use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_config::{RouteKind, RuleAction};
use postern_translate::api::GROUP;
use postern_translate::kinds::AnyObject;
use serde_json::Value;

use super::*;

/// Objects with this `generateName`, and rules with this name, make translation panic.
pub const PANICS: &str = "panics";

pub fn panic_if_poisoned(snapshot: &Snapshot) {
    let objects = &snapshot.objects;
    let panics = |metadata: &ObjectMeta| {
        assert_ne!(metadata.generate_name.as_deref(), Some(PANICS), "for the test");
    };
    objects.http_routes.values().for_each(|it| panics(&it.metadata));
    let mut rules = objects.http_routes.values().flat_map(|route| &route.spec.rules);
    assert!(rules.all(|rule| rule.name.as_deref() != Some(PANICS)), "for the test");
    objects.gateways.values().for_each(|it| panics(&it.metadata));
    objects.services.values().for_each(|it| panics(&it.metadata));
    if !objects.http_routes.is_empty() {
        objects.backend_tls_policies.values().for_each(|it| panics(&it.metadata));
        objects.access_policies.values().for_each(|policy| panics(&policy.metadata));
        objects.backend_policies.values().for_each(|it| panics(&it.metadata));
    }
}

/// Two Gateways, one with a hundred routes and one with one.
pub fn shop() -> String {
    let mut yaml = String::from(
        "apiVersion: gateway.networking.k8s.io/v1\nkind: GatewayClass\nmetadata: {name: postern}\n\
         spec: {controllerName: postern.dev/gateway-controller}\n",
    );
    for (name, routes) in [("web", 100), ("other", 1)] {
        let _ = write!(
            yaml,
            "---\napiVersion: gateway.networking.k8s.io/v1\nkind: Gateway\nmetadata: {{name: {name}, namespace: shop}}\n\
             spec: {{gatewayClassName: postern, listeners: [{{name: http, port: 80, protocol: HTTP}}]}}\n\
             ---\napiVersion: v1\nkind: Service\nmetadata: {{name: {name}, namespace: shop}}\nspec: {{ports: [{{port: 80}}]}}\n"
        );
        (0..routes).for_each(|number| yaml.push_str(&route(name, number, "")));
    }
    yaml
}

pub fn route(gateway: &str, number: u32, metadata: &str) -> String {
    format!(
        "---\napiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRoute\n\
         metadata: {{name: {gateway}-{number}, namespace: shop, generation: 7{metadata}}}\n\
         spec: {{parentRefs: [{{name: {gateway}}}], hostnames: [h{number}.test], rules: [{{}}]}}\n"
    )
}

fn snapshot(yaml: &str) -> Snapshot {
    let mut snapshot = Snapshot::default();
    for document in serde_saphyr::from_multiple::<Value>(yaml).expect("the test's YAML is right") {
        let kind = document["kind"].as_str().expect("a kind").to_owned();
        let object = AnyObject::parse(Kind::find(&kind).expect("a known kind"), &document);
        snapshot.objects.insert(object.expect("an object"));
    }
    snapshot
}

fn key(name: &str) -> ObjectKey {
    ObjectKey::new("shop", name)
}

/// Returns the routes that a Gateway serves.
fn served(guarded: &Guarded, gateway: &str) -> Vec<RouteName> {
    let translation = guarded.translation.as_ref().expect("a translation");
    translation
        .plans
        .get(&key(gateway))
        .map(|plan| plan.config.routes.keys().cloned().collect())
        .unwrap_or_default()
}

fn poison(mut snapshot: Snapshot, kind: &str, name: &str) -> Snapshot {
    let objects = &mut snapshot.objects;
    let metadata = match kind {
        "Gateway" => &mut Arc::make_mut(objects.gateways.get_mut(&key(name)).expect("it")).metadata,
        "Service" => &mut Arc::make_mut(objects.services.get_mut(&key(name)).expect("it")).metadata,
        _ => &mut Arc::make_mut(objects.http_routes.get_mut(&key(name)).expect("it")).metadata,
    };
    metadata.generation = Some(8);
    metadata.generate_name = Some(PANICS.into());
    snapshot
}

/// Returns the manifests of `shop()` with backends, since a rule without any blocks requests and so counts as protected.
fn open_shop() -> String {
    shop().replace("[{}]", "[{backendRefs: [{name: web, port: 80}]}]")
}

#[test]
fn poisoned_route_without_a_good_state_is_left_out() {
    let snapshot = poison(snapshot(&open_shop()), "HTTPRoute", "web-42");
    let guarded = guarded(&mut Translator::default(), snapshot, &ObjectSet::default(), &Suspects::default());
    assert_eq!(guarded.suspects.names, [(Kind::HttpRoute, key("web-42"))]);
    assert_eq!((served(&guarded, "web").len(), served(&guarded, "other").len()), (99, 1));
    let statuses = guarded.translation.expect("a translation").statuses.routes;
    let name = RouteName { key: key("web-42"), kind: RouteKind::Http };
    let told = &statuses[&name].parents[0].conditions[0];
    assert_eq!(
        (told.kind.as_str(), told.status, told.observed_generation),
        ("Accepted", ConditionStatus::False, Some(8))
    );
    let fine = statuses.values().filter(|it| it.parents[0].conditions[0].status == ConditionStatus::True);
    assert_eq!(fine.count(), 100);
}

#[test]
fn poisoned_backend_tls_policy_leaves_no_backend_in_cleartext() {
    let policy = "---\napiVersion: gateway.networking.k8s.io/v1\nkind: BackendTLSPolicy\n\
                  metadata: {name: tls, namespace: shop, generateName: panics}\n\
                  spec: {targetRefs: [{group: \"\", kind: Service, name: web}], validation: {hostname: web.test}}\n";
    let route = route("web", 100, "").replace("[{}]", "[{backendRefs: [{name: web, port: 80}]}]");
    let snapshot = snapshot(&[shop(), route, policy.into()].concat());
    let guarded = guarded(&mut Translator::default(), snapshot, &ObjectSet::default(), &Suspects::default());
    assert_eq!(guarded.suspects.names, [(Kind::BackendTlsPolicy, key("tls"))]);
    assert_eq!(served(&guarded, "web").len(), 101);
    let plans = guarded.translation.expect("a translation").plans;
    assert_eq!(
        Vec::from_iter(plans[&key("web")].config.backends.values().map(|backend| backend.fault.is_some())),
        [true]
    );
}

#[test]
fn poisoned_backend_policy_with_tls_leaves_no_backend_in_cleartext() {
    let policy = "---\napiVersion: postern.dev/v1alpha1\nkind: BackendPolicy\n\
                  metadata: {name: tls, namespace: shop, generateName: panics}\n\
                  spec: {targetRefs: [{group: \"\", kind: Service, name: web}], tls: {verify: None}}\n";
    let route = route("web", 100, "").replace("[{}]", "[{backendRefs: [{name: web, port: 80}]}]");
    let snapshot = snapshot(&[shop(), route, policy.into()].concat());
    let guarded = guarded(&mut Translator::default(), snapshot, &ObjectSet::default(), &Suspects::default());
    assert_eq!(guarded.suspects.names, [(Kind::BackendPolicy, key("tls"))]);
    let plans = guarded.translation.expect("a translation").plans;
    assert_eq!(
        Vec::from_iter(plans[&key("web")].config.backends.values().map(|backend| backend.fault.is_some())),
        [true]
    );
}

fn guard(route: &str, metadata: &str) -> String {
    format!(
        "---\napiVersion: postern.dev/v1alpha1\nkind: AccessPolicy\nmetadata: {{name: office, namespace: shop{metadata}}}\n\
         spec: {{targetRefs: [{{group: {GROUP}, kind: HTTPRoute, name: {route}}}], addresses: {{allow: [192.0.2.0/24]}}}}\n"
    )
}

#[test]
fn poisoned_guard_closes_targets_that_no_good_state_protects() {
    for (before, closes) in [(String::new(), true), (guard("web-1", ""), true), (guard("web-42", ""), false)]
    {
        let now = snapshot(&(shop() + &guard("web-42", ", generateName: panics")));
        let former = snapshot(&(shop() + &before)).objects;
        let guarded = guarded(&mut Translator::default(), now, &former, &Suspects::default());
        let config = &guarded.translation.expect("a translation").plans[&key("web")].config;
        let rule = &config.routes[&RouteName { key: key("web-42"), kind: RouteKind::Http }].rules[0];
        let guards =
            config.guards(&config.listeners["http"].guards, &rule.guards).expect("no policy is missing");
        assert_eq!(
            Vec::from_iter(guards.iter().map(|guard| guard.policy.fault.is_some())),
            [closes],
            "{before}"
        );
    }
}

#[test]
fn poisoned_route_with_a_guard_keeps_its_requests() {
    let snapshot = poison(snapshot(&(open_shop() + &guard("web-42", ""))), "HTTPRoute", "web-42");
    let guarded = guarded(&mut Translator::default(), snapshot, &ObjectSet::default(), &Suspects::default());
    let config = &guarded.translation.expect("a translation").plans[&key("web")].config;
    let rule = &config.routes[&RouteName { key: key("web-42"), kind: RouteKind::Http }].rules[0];
    assert!(matches!(rule.action, RuleAction::Fail(_)));
}

#[test]
fn route_whose_stand_in_panics_too_stops_no_other() {
    let route = route("web", 100, "").replace("[{}]", "[{name: panics}]");
    let snapshot = snapshot(&[shop(), route, guard("web-100", "")].concat());
    let guarded = guarded(&mut Translator::default(), snapshot, &ObjectSet::default(), &Suspects::default());
    assert_eq!((served(&guarded, "web").len(), guarded.suspects.needs_minimal), (101, true));
}

#[test]
fn poisoned_object_keeps_its_last_good_state() {
    let former = snapshot(&shop());
    for (kind, name) in [("HTTPRoute", "web-42"), ("Gateway", "other"), ("Service", "web")] {
        let guarded = guarded(
            &mut Translator::default(),
            poison(former.clone(), kind, name),
            &former.objects,
            &Suspects::default(),
        );
        assert_eq!(guarded.suspects.names, [(Kind::find(kind).expect("a known kind"), key(name))]);
        assert_eq!((served(&guarded, "web").len(), served(&guarded, "other").len()), (100, 1), "{kind}");
    }
}

#[test]
fn poisoned_objects_are_remembered_until_they_are_mended() {
    let former = snapshot(&shop());
    let name = (Kind::HttpRoute, key("web-42"));
    let one = poison(former.clone(), "HTTPRoute", "web-42");
    let suspects = Suspects::new(vec![name.clone()], &one.objects);
    let mut translator = Translator::default();
    let again = guarded(&mut translator, one.clone(), &former.objects, &suspects);
    assert_eq!(again.suspects.names, suspects.names);
    let two = poison(one, "HTTPRoute", "web-77");
    let two = guarded(&mut translator, two, &former.objects, &suspects);
    assert_eq!(two.suspects.names, [name, (Kind::HttpRoute, key("web-77"))]);
    assert!(guarded(&mut translator, former.clone(), &former.objects, &suspects).suspects.names.is_empty());
}

#[test]
fn changes_beside_a_poisoned_object_are_translated_incrementally() {
    let (former, mut translator) = (snapshot(&shop()), Translator::default());
    translator.translate(&former);
    let poisoned = poison(former.clone(), "HTTPRoute", "web-42");
    let before = guarded(&mut translator, poisoned.clone(), &former.objects, &Suspects::default());
    let mut changed = poisoned;
    let route = changed.objects.http_routes.get_mut(&key("web-1")).expect("it");
    Arc::make_mut(route).metadata.generation = Some(9);
    let after = guarded(&mut translator, changed, &before.objects, &before.suspects);
    assert_eq!(after.suspects.names, [(Kind::HttpRoute, key("web-42"))]);
    let [before, after] = [before, after].map(|it| it.translation.expect("a translation").statuses.routes);
    let is_kept = |name: &str| {
        let name = RouteName { key: key(name), kind: RouteKind::Http };
        Arc::ptr_eq(&before[&name], &after[&name])
    };
    assert_eq!([is_kept("web-1"), is_kept("web-2")], [false, true], "all routes were translated again");
}

#[test]
fn poisoned_gateway_affects_no_other() {
    let guarded = guarded(
        &mut Translator::default(),
        poison(snapshot(&shop()), "Gateway", "other"),
        &ObjectSet::default(),
        &Suspects::default(),
    );
    assert_eq!(guarded.suspects.names, [(Kind::Gateway, key("other"))]);
    assert_eq!(served(&guarded, "web").len(), 100);
    let statuses = guarded.translation.expect("a translation").statuses.gateways;
    assert_eq!(statuses[&key("other")].conditions[0].reason, "InternalError");
}
