//! Lost protection lingers and only refuses, and nothing else waits for it.

use super::{
    ADMIN, ALL, Client, Effect, FORBIDDEN, HOME, LIMITS, MEMBERS, Object, Outcome, Probe, REPORTS, admin,
    app, guard, home, pass, policy, reports, route, rule, service, serving, shared_guard, slice,
};

const MEMBER: Probe = Probe(ADMIN.0, Client::Member);
const NO_ROUTE: Outcome = Outcome::Refused("no route");

#[tokio::test(start_paused = true)]
async fn guard_that_moves_applies_to_its_new_target_at_once() {
    let world = serving(ALL, 20, &[admin(1), shared_guard(&[&admin(1)])]).await;
    world.put(&reports());
    pass(300).await;
    world.release(&[shared_guard(&[&reports()])], &[admin(1)]).await;
    pass(200).await;
    world.assert_serves(Probe(REPORTS.0, Client::Stranger), FORBIDDEN);
    world.assert_serves(REPORTS, Outcome::Admitted);
    world.finish().await;
}

#[tokio::test(start_paused = true)]
async fn repeated_deletion_of_a_guard_neither_shortens_nor_renews_its_stay() {
    let world = serving(ALL, 0, &[admin(1)]).await;
    world.put(&guard(1));
    pass(1000).await;
    world.delete(&guard(1));
    for (pause, outcome) in [(1000, FORBIDDEN), (10_000, Outcome::Admitted)] {
        pass(pause).await;
        world.fail("accesspolicies", "", Effect::Rewind(6), 0);
        pass(500).await;
        world.assert_serves(ADMIN, outcome);
    }
    world.finish().await;
}

#[tokio::test(start_paused = true)]
async fn application_is_removed_safely_after_many_others() {
    let others = Vec::from_iter(
        (2..8).map(|it| route("a", &format!("admin{it}"), "other.test", &[rule("/", &app("a"))])),
    );
    let guards = Vec::from_iter((1..8).map(guard));
    let world = serving(ALL, 20, &[&others[..], &guards[..], &[home("a"), admin(1)]].concat()).await;
    for (guard, route) in guards[1..].iter().zip(&others) {
        world.release(&[], &[guard.clone(), route.clone()]).await;
        pass(2100).await;
    }
    for object in [guard(1), admin(1), home("a")] {
        world.assert_serves(ADMIN, FORBIDDEN);
        world.delete(&object);
        pass(300).await;
    }
    world.assert_serves(ADMIN, NO_ROUTE);
    world.finish().await;
}

#[tokio::test(start_paused = true)]
async fn neighbor_of_a_removed_application_leaves_its_backend_at_once() {
    let canary = service("a", "canary", "name: web");
    let (endpoints, to_canary) = (
        slice(&canary, 0, &["name: web"], 2),
        route("a", "reports", "reports.a.test", &[rule("/", &canary)]),
    );
    let world = serving(ALL, 20, &[admin(1), guard(1), canary, endpoints.clone(), to_canary]).await;
    world.release(&[], &[guard(1), admin(1)]).await;
    world.put(&reports());
    pass(500).await;
    assert!(world.judge().is_current());
    world.delete(&endpoints);
    pass(200).await;
    world.assert_serves(REPORTS, Outcome::Admitted);
    world.finish().await;
}

#[tokio::test(start_paused = true)]
async fn new_route_waits_for_none_of_the_selectors_that_keep_going() {
    let selecting = |number: usize| {
        let selectors = format!("targetSelectors: [{{kind: HTTPRoute, matchLabels: {{app: a{number}}}}}]");
        Object::with_spec("AccessPolicy", "a", &format!("guard{number}"), &format!("{selectors}, {MEMBERS}"))
    };
    let world = serving(ALL, 20, &Vec::from_iter((0..4).map(selecting))).await;
    world.delete(&selecting(0));
    world.put(&home("a"));
    for number in 1..4 {
        pass(500).await;
        world.assert_serves(HOME, Outcome::Admitted);
        world.delete(&selecting(number));
    }
    world.finish().await;
}

#[tokio::test(start_paused = true)]
async fn lost_match_refuses_strangers_and_gives_members_to_the_current_route() {
    let narrowed = route("a", "admin1", "a.test", &[rule("/other", &app("a"))]);
    let moved = route("a", "admin1", "other.test", &[rule("/admin", &app("a"))]);
    for edit in [Some(narrowed), Some(moved), None] {
        let limits = policy("RateLimitPolicy", "limits", &[&admin(1)], LIMITS);
        let world = serving(ALL, 20, &[home("a"), admin(1), guard(1), limits]).await;
        edit.map_or_else(|| world.delete(&admin(1)), |edited| world.put(&edited));
        for time in [200, 4600] {
            pass(time).await;
            world.assert_serves(ADMIN, FORBIDDEN);
            world.assert_serves(Probe(ADMIN.0, Client::Flood), Outcome::Refused("limit"));
            world.assert_serves(HOME, Outcome::Admitted);
            world.assert_serves(MEMBER, Outcome::Admitted);
            assert_eq!(world.judge().served[&MEMBER].route, Some(home("a").key));
        }
        pass(500).await;
        world.assert_serves(ADMIN, Outcome::Admitted);
        world.finish().await;
    }
}

#[tokio::test(start_paused = true)]
async fn lost_route_refuses_while_its_successor_lacks_a_guard() {
    for namespace in ["a", "b"] {
        let successor = route(namespace, "moved", "a.test", &[rule("/admin", &app(namespace))]);
        let world = serving(ALL, 20, &[admin(1), guard(1)]).await;
        world.release(std::slice::from_ref(&successor), &[admin(1)]).await;
        pass(1000).await;
        world.assert_serves(ADMIN, FORBIDDEN);
        world.assert_serves(MEMBER, Outcome::Admitted);
        assert_eq!(world.judge().served[&MEMBER].route, Some(successor.key));
        world.settle().await;
        world.assert_serves(ADMIN, Outcome::Admitted);
    }
}

#[tokio::test(start_paused = true)]
async fn renamed_route_with_other_keys_admits_their_clients_at_once() {
    let ([old, old_secret], [_, new_secret]) = (keys("member"), keys("guest"));
    let check = "authentication: {anyOf: [{apiKey: {secretRefs: [{name: guest}]}}]}";
    let new = policy("AccessPolicy", "guest", &[&admin(2)], check);
    let world = serving(ALL, 20, &[admin(1), old.clone(), old_secret, new_secret]).await;
    world.release(&[new, admin(2)], &[old, admin(1)]).await;
    pass(500).await;
    world.assert_serves(Probe(ADMIN.0, Client::Guest), Outcome::Admitted);
    world.assert_serves(ADMIN, FORBIDDEN);
    world.finish().await;
}

#[tokio::test(start_paused = true)]
async fn lost_route_lingers_until_the_changes_of_its_time_are_served() {
    let world = serving(ALL, 4000, &[home("a"), admin(1), guard(1)]).await;
    world.delete(&admin(1));
    pass(8000).await;
    world.delete(&home("a"));
    for _ in 0..80 {
        pass(100).await;
        assert!(matches!(world.judge().served[&ADMIN].outcome, Outcome::Refused(_)));
    }
    world.finish().await;
}

#[tokio::test(start_paused = true)]
async fn ingress_and_route_keep_the_annotation_and_the_label_that_they_drop() {
    let spec = "controller: postern.dev/ingress-controller, \
        parameters: {apiGroup: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: edge, scope: Namespace}";
    let class = Object::with_spec("IngressClass", "", "web", spec);
    let spec = "ingressClassName: web, rules: [{host: a.test, http: {paths: [{path: /admin, pathType: Prefix, \
        backend: {service: {name: app, port: {number: 80}}}}]}}]";
    let ingress = Object::with_spec("Ingress", "a", "admin", spec);
    let selectors = "targetSelectors: [{kind: HTTPRoute, matchLabels: {protected: 'true'}}]";
    let selecting = Object::with_spec("AccessPolicy", "a", "guard", &format!("{selectors}, {MEMBERS}"));
    for (open, metadata, other) in [
        (ingress, "annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: 192.0.2.0/24}", class),
        (admin(1), "labels: {protected: 'true'}", selecting),
    ] {
        let world = serving(ALL, 20, &[open.clone().with_metadata(metadata), other]).await;
        world.put(&open);
        pass(4800).await;
        world.assert_serves(ADMIN, FORBIDDEN);
        world.assert_serves(MEMBER, Outcome::Admitted);
        pass(500).await;
        world.assert_serves(ADMIN, Outcome::Admitted);
        world.finish().await;
    }
}

fn keys(name: &str) -> [Object; 2] {
    let check = format!("authentication: {{anyOf: [{{apiKey: {{secretRefs: [{{name: {name}}}]}}}}]}}");
    let secret =
        Object::new("Secret", "a", name, &format!("stringData: {{{name}: the-key-of-a-client-in-a-test}}"));
    [policy("AccessPolicy", name, &[&admin(1)], &check), secret]
}

#[tokio::test(start_paused = true)]
async fn lingering_guard_keeps_its_secret_unless_another_guard_uses_that() {
    let [guard, secret] = keys("member");
    let check = "authentication: {anyOf: [{apiKey: {secretRefs: [{name: member}]}}]}";
    for (others, outcome) in [
        (vec![], Outcome::Admitted),
        (
            vec![reports(), policy("AccessPolicy", "other", &[&reports()], check)],
            Outcome::Refused("broken policy"),
        ),
    ] {
        let world = serving(ALL, 20, &[others, vec![admin(1), guard.clone(), secret.clone()]].concat()).await;
        world.release(&[], &[guard.clone(), secret.clone()]).await;
        pass(1000).await;
        assert!(matches!(world.judge().served[&ADMIN].outcome, Outcome::Refused(_)));
        world.assert_serves(MEMBER, outcome);
        assert_ne!(world.judge().served[&REPORTS].outcome, Outcome::Admitted);
        world.settle().await;
        let published = world.judge().published.clone().expect("a state");
        assert!(!published.cluster.objects.secrets.contains_key(&secret.key));
    }
}

#[tokio::test(start_paused = true)]
async fn lingering_guard_keeps_the_grant_for_its_secret() {
    let check = "authentication: {anyOf: [{basic: {secretRef: {name: staff, namespace: b}}}]}";
    let guard = policy("AccessPolicy", "staff", &[&admin(1)], check);
    let users =
        Object::new("Secret", "b", "staff", "stringData: {auth: 'ada:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g='}");
    let spec =
        "from: [{group: postern.dev, kind: AccessPolicy, namespace: a}], to: [{group: '', kind: Secret}]";
    let grant = Object::with_spec("ReferenceGrant", "b", "a", spec);
    let world = serving(ALL, 20, &[admin(1), guard.clone(), users, grant.clone()]).await;
    world.assert_serves(ADMIN, FORBIDDEN);
    world.release(&[], &[guard, grant.clone()]).await;
    pass(1000).await;
    world.assert_serves(ADMIN, FORBIDDEN);
    world.settle().await;
    let published = world.judge().published.clone().expect("a state");
    assert!(!published.cluster.objects.reference_grants.contains_key(&grant.key));
}

#[tokio::test(start_paused = true)]
async fn replaced_guard_does_not_linger_in_either_order() {
    let (old, new) = (keys("member"), keys("guest"));
    for deletes_first in [false, true] {
        let world = serving(ALL, 20, &[&old[..], &[admin(1)]].concat()).await;
        world.release(&[], if deletes_first { &old } else { &[] }).await;
        world.release(&[new[1].clone(), new[0].clone()], if deletes_first { &[] } else { &old }).await;
        pass(500).await;
        assert!(world.judge().is_settled());
        world.assert_serves(Probe(ADMIN.0, Client::Guest), Outcome::Admitted);
        world.finish().await;
    }
}

#[tokio::test(start_paused = true)]
async fn guard_of_a_removed_rule_does_not_spread_to_the_other_rules() {
    let rules = [rule("/", &app("a")), format!("name: admin, {}", rule("/admin", &app("a")))];
    let target = format!("targetRefs: [{{{}, sectionName: admin}}]", home("a").reference());
    let guard = Object::with_spec("AccessPolicy", "a", "guard", &format!("{target}, {MEMBERS}"));
    let world = serving(ALL, 20, &[route("a", "home", "a.test", &rules), guard.clone()]).await;
    world.delete(&guard);
    pass(300).await;
    world.put(&home("a"));
    pass(1000).await;
    world.assert_serves(HOME, Outcome::Admitted);
    world.assert_serves(ADMIN, FORBIDDEN);
    world.finish().await;
}

#[tokio::test(start_paused = true)]
async fn backend_keeps_its_tls_for_five_seconds() {
    let settings = "validation: {hostname: app.test, wellKnownCACertificates: System}";
    for tls in [
        policy("BackendTLSPolicy", "tls", &[&app("a")], settings),
        policy("BackendPolicy", "tls", &[&app("a")], "tls: {verify: None}"),
    ] {
        let world = serving(ALL, 20, &[home("a"), tls.clone()]).await;
        world.delete(&tls);
        for (time, outcome) in [(4800, Outcome::Refused("encrypted")), (500, Outcome::Admitted)] {
            pass(time).await;
            world.assert_serves(Probe(HOME.0, Client::Cleartext), outcome);
        }
        world.finish().await;
    }
}

#[tokio::test(start_paused = true)]
async fn tls_of_a_removed_port_does_not_fail_the_other_ports() {
    let ports = "ports: [{name: web, port: 80}, {name: https, port: 443}]";
    let spec = format!(
        "targetRefs: [{{{}, sectionName: https}}], validation: {{hostname: app.test, wellKnownCACertificates: System}}",
        app("a").reference()
    );
    let tls = Object::with_spec("BackendTLSPolicy", "a", "tls", &spec);
    let world =
        serving(ALL, 20, &[home("a"), Object::with_spec("Service", "a", "app", ports), tls.clone()]).await;
    world.release(&[], &[tls]).await;
    world.put(&app("a"));
    pass(1000).await;
    world.assert_serves(HOME, Outcome::Admitted);
    world.finish().await;
}
