//! Which Gateways inherit a policy of their class, and what the statuses say about it.

use postern_translate::kinds::Kind;
use postern_translate::manifest::{Source, load};
use postern_translate::snapshot::{Observed, ObservedGateway};
use postern_translate::unread::read_stored;
use serde_json::json;

use super::{ACCESS, LIMIT, LIMITS, LOGIN, OFFICE, World, assert_has, manifest, parsed, web};

const EXEMPTING: &str = "targetRefs: [{CLASS, exemptNamespaces: {matchLabels: {open: agreed, tier: lab}}}]";

#[test]
fn class_is_a_level_above_each_of_its_gateways() {
    let mut world = World::new();
    let before = world.now.clone();
    world.put("AccessPolicy red/own", "ON_WEB, csrf: {}");
    world.put("TrafficPolicy red/own", "ON_WEB, compression: {}");
    let policies =
        [(ACCESS, LOGIN), (LIMITS, LIMIT), ("TrafficPolicy platform/p", "ON_CLASS, timeouts: {request: 9s}")];
    for (name, spec) in policies {
        world.put(name, spec);
        assert_has(&world.status(name), &["GatewayClass internal\n", "Accepted=True", "Programmed=True"]);
        let kind = parsed(name).0;
        let mark = format!("postern.dev/{kind}Affected=True/PolicyAffected: {kind} `platform/p` applies");
        assert_has(&world.gateway_status("blue"), &[&mark]);
    }
    assert_eq!([world.guards("red"), world.guards("blue")], ["platform/p > red/own", "platform/p"]);
    let red = world.config("red");
    assert_eq!(json!(*red.listener_policies["http"]), json!([["platform/p"], ["red/own"]]));
    assert_eq!(red.listener_limits["http"][0].target, "GatewayClass/internal");
    assert_eq!(world.now.statuses.routes, before.statuses.routes);
    for name in
        policies.map(|(name, _)| name).into_iter().chain(["AccessPolicy red/own", "TrafficPolicy red/own"])
    {
        world.remove(name);
    }
    assert_eq!(world.now, before);
}

#[test]
fn gateway_has_the_guards_of_its_current_class_from_its_first_translation() {
    let mut world = World::new();
    world.put(ACCESS, LOGIN);
    world.put("GatewayClass /public", "OURS, parametersRef: {PARAMETERS, name: all, namespace: platform}");
    world.put("PosternParameters green/own", "");
    for (class, guards) in [("internal", "platform/p"), ("public", ""), ("internal", "platform/p")] {
        world.listen("green", class, "WEB");
        assert_eq!(world.guards("green"), guards, "{class}");
    }
}

#[test]
fn only_policies_beside_the_parameters_of_the_class_count() {
    let mut world = World::new();
    world.put(ACCESS, LOGIN);
    world.put("AccessPolicy red/p", LOGIN);
    assert_eq!([world.guards("red"), world.guards("blue")], ["platform/p"; 2]);
    assert_has(
        &world.status("AccessPolicy red/p"),
        &["Accepted=False/NotAllowed", "to namespace `platform`"],
    );
    world.put("GatewayClass /internal", "OURS, parametersRef: {PARAMETERS, name: own, namespace: red}");
    assert_eq!(world.guards("blue"), "red/p");
    assert_has(&world.status(ACCESS), &["Accepted=False/NotAllowed", "to namespace `red`"]);
    world.put("GatewayClass /internal", "OURS");
    assert_eq!(world.guards("blue"), "");
    assert_has(&world.status(ACCESS), &["Accepted=False/NotAllowed", "give the class a `parametersRef`"]);
}

#[test]
fn namespace_is_exempt_only_with_all_labels() {
    let mut world = World::new();
    world.put(ACCESS, &format!("{EXEMPTING}, csrf: {{}}"));
    for (labels, guards) in [
        ("open: agreed", "platform/p"),
        ("open: agreed, tier: lab, other: label", ""),
        ("open: denied, tier: lab", "platform/p"),
        ("open: agreed, tier: lab", ""),
    ] {
        world.put_fields("Namespace /red", &format!("metadata: {{labels: {{{labels}}}}}"));
        assert_eq!([world.guards("red"), world.guards("blue")], [guards, "platform/p"], "{labels}");
        assert_eq!(world.gateway_status("red").contains("platform/p"), !guards.is_empty(), "{labels}");
    }
    world.remove("Namespace /red");
    assert_eq!(world.guards("red"), "platform/p");
}

#[test]
fn status_has_one_ancestor_and_few_findings_with_40_gateways() {
    let mut world = World::new();
    for team in (2..40).map(|number| format!("team-{number}")) {
        world.put(&format!("PosternParameters {team}/own"), "");
        world.listen(&team, "internal", "WEB, {name: raw, port: 9000, protocol: TCP}");
    }
    world.put(ACCESS, LOGIN);
    assert_eq!(world.now.plans.keys().filter(|it| world.guards(&it.namespace) == "platform/p").count(), 40);
    let status = world.status(ACCESS);
    assert_has(&status, &["GatewayClass internal\n", "Accepted=True"]);
    assert_eq!(status.matches("is refused").count(), 8, "{status}");
}

#[test]
fn policy_is_programmed_once_all_gateways_have_it() {
    let mut world = World::new();
    world.put(ACCESS, LOGIN);
    for (of_red, expected) in [(0, "Programmed=False/Reconciling: Gateway `red/web`"), (1, "Programmed=True")]
    {
        let observed = [("blue", 1), ("red", of_red)].map(|(team, generation)| {
            let acknowledged_policies = Some([(parsed(ACCESS), generation)].into());
            (web(team), ObservedGateway { acknowledged_policies, ..ObservedGateway::default() })
        });
        world.snapshot.observed = Observed::Known(observed.into());
        world.follow();
        assert_has(&world.status(ACCESS), &[expected]);
    }
}

#[test]
fn class_without_gateways_is_a_target_and_a_missing_class_is_not() {
    let mut world = World::new();
    world.put(ACCESS, LOGIN);
    world.remove("Gateway red/web");
    world.remove("Gateway blue/web");
    assert_has(&world.status(ACCESS), &["GatewayClass internal\n", "Accepted=True"]);
    world.remove("GatewayClass /internal");
    assert_has(&world.status(ACCESS), &["Accepted=False/TargetNotFound", "GatewayClass `internal`"]);
}

#[test]
fn valid_edit_sends_only_the_policy_and_changes_no_status_of_a_route() {
    let mut world = World::new();
    world.put(ACCESS, OFFICE);
    let before = world.now.clone();
    world.put(ACCESS, &OFFICE.replace("198.51.100", "192.0.2"));
    assert!(before.statuses.routes.is_identical(&world.now.statuses.routes));
    assert_eq!(before.statuses.gateways, world.now.statuses.gateways);
    for team in ["red", "blue"] {
        let delta = before.plans[&web(team)].config.diff(world.config(team));
        assert_eq!(
            Vec::from_iter(delta.set.iter().map(|it| it.key().to_string())),
            ["access-policy/platform/p"]
        );
    }
}

#[test]
fn unreadable_policy_closes_the_gateways_that_it_would_cover() {
    let mut world = World::new();
    world.put_fields("Namespace /blue", "metadata: {labels: {open: agreed, tier: lab}}");
    for (spec, closed) in [
        ("ON_CLASS, adresses: {allow: []}".to_owned(), [true, true]),
        (format!("{EXEMPTING}, csrf: 1"), [true, false]),
        ("ON_CLASS, mode: Audit, csrf: 1".to_owned(), [false, false]),
    ] {
        let text = manifest(ACCESS, &format!("spec: {{{spec}}}")).to_string();
        let loaded = load(&[Source { name: "policy.yaml".into(), text }]);
        assert!(!loaded.errors.is_empty(), "{spec}");
        world.snapshot.objects.access_policies = loaded.objects.access_policies;
        world.follow();
        let is_closed = |team: &str| {
            let policy = world.config(team).access_policies.get("platform/p");
            world.guards(team) == "platform/p" && policy.is_some_and(|it| it.fault.is_some() && !it.audits)
        };
        assert_eq!(["red", "blue"].map(is_closed), closed, "{spec}");
    }
    // An error that hides other targets makes files unservable, but in a cluster the class still has to be covered.
    let stored = manifest(ACCESS, "spec: {ON_CLASS, targetSelectors: 1, csrf: {}}");
    let unread = read_stored(Kind::AccessPolicy, stored).expect_err("the policy is not understood");
    world.snapshot.objects.insert(unread.stand_in.expect("a stand-in"));
    world.follow();
    assert!(world.config("red").access_policies.values().any(|it| it.fault.is_some() && !it.audits));
}
