//! What is served although its namespace waits for an unreadable kind, and what other namespaces notice of that.

use postern_translate::kinds::ObjectSet;

use super::{
    ADMIN, ALL, BROKEN, Client, Effect, FORBIDDEN, HOME, MEMBERS, NEIGHBOR, Object, Outcome, Probe, REPORTS,
    StatusCode, World, admin, app, certificate, gateway, guard, home, listeners, pass, policy, reports,
    route, rule, secret, serving, shared_guard, slice, web,
};

const MEMBER: Probe = Probe(ADMIN.0, Client::Member);
const BANNED: Probe = Probe(ADMIN.0, Client::Banned);
const BAN: &str = "addresses: {deny: [192.0.2.66/32]}";

/// Returns a world in which a new route of the namespace `a` waits, for a minute.
async fn stuck(more: &[Object]) -> World {
    let world = serving(ALL, 20, &[&[home("a"), admin(1)], more].concat()).await;
    world.fail("backendtlspolicies", "", BROKEN, 60);
    world.put(&reports());
    pass(2_000).await;
    assert_eq!(outcomes(&world, [REPORTS]), [Outcome::Refused("no route")]);
    world
}

fn outcomes<const N: usize>(world: &World, probes: [Probe; N]) -> [Outcome; N] {
    probes.map(|probe| world.judge().served[&probe].outcome)
}

fn served(world: &World) -> ObjectSet {
    world.judge().published.as_ref().expect("a state").cluster.objects.clone()
}

fn says_why(world: &World, route: &str) -> bool {
    let status = world.cluster.get("httproutes", "a", route)["status"].to_string();
    status.contains("postern.dev/Waiting") && status.contains("BackendTLSPolicy")
}

#[tokio::test(start_paused = true)]
async fn new_guard_applies_and_only_its_target_says_so() {
    let world = stuck(&[]).await;
    world.put(&guard(1));
    pass(500).await;
    assert_eq!(outcomes(&world, [ADMIN, MEMBER, HOME]), [FORBIDDEN, Outcome::Admitted, Outcome::Admitted]);
    assert!(says_why(&world, "admin1") && !says_why(&world, "home"));
    pass(70_000).await;
    assert!(world.judge().is_current() && !says_why(&world, "admin1"));
}

#[tokio::test(start_paused = true)]
async fn edited_guard_refuses_what_either_version_refuses() {
    let world = stuck(&[guard(1)]).await;
    assert_eq!(outcomes(&world, [BANNED]), [Outcome::Admitted]);
    world.put(&policy("AccessPolicy", "guard1", &[&admin(1)], BAN));
    pass(500).await;
    assert_eq!(outcomes(&world, [ADMIN, BANNED, MEMBER]), [FORBIDDEN, FORBIDDEN, Outcome::Admitted]);
    world.put(&policy("AccessPolicy", "guard1", &[&home("a")], MEMBERS));
    pass(7_000).await;
    assert_eq!(outcomes(&world, [ADMIN, MEMBER, HOME]), [FORBIDDEN, Outcome::Admitted, FORBIDDEN]);
    pass(70_000).await;
    assert!(world.judge().is_current());
}

#[tokio::test(start_paused = true)]
async fn new_guard_replaces_no_default_while_it_waits() {
    let default = policy("AccessPolicy", "default", &[&web(1, "")], &format!("replaceable: true, {MEMBERS}"));
    let world = stuck(&[default]).await;
    world.put(&policy("AccessPolicy", "open", &[&home("a")], BAN));
    pass(5_000).await;
    assert_eq!(outcomes(&world, [HOME]), [FORBIDDEN]);
    pass(70_000).await;
    assert_eq!(outcomes(&world, [HOME]), [Outcome::Admitted]);
}

#[tokio::test(start_paused = true)]
async fn addresses_certificates_and_revocations_apply() {
    let keys = |key: &str| Object::new("Secret", "a", "keys", &format!("stringData: {{member: {key}}}"));
    let settings = "authentication: {anyOf: [{apiKey: {secretRefs: [{name: keys}]}}]}";
    let world = stuck(&[keys("one"), policy("AccessPolicy", "keys", &[&admin(1)], settings)]).await;
    world.put(&gateway(&listeners(&secret(1), "from: Same"), ""));
    pass(2_000).await;
    for object in
        [slice(&app("a"), 0, &["name: web"], 2), certificate("edge", "certificate1", 2), keys("two")]
    {
        let before = served(&world).get(object.kind, &object.key).expect("it is in use");
        world.put(&object);
        pass(200).await;
        assert!(
            served(&world).get(object.kind, &object.key).is_some_and(|it| it != before),
            "{}",
            object.key
        );
    }
    world.delete(&keys("two"));
    pass(200).await;
    assert_eq!(outcomes(&world, [MEMBER, HOME]), [Outcome::Refused("broken policy"), Outcome::Admitted]);
}

#[tokio::test(start_paused = true)]
async fn deleted_grant_stops_permitting_while_a_kind_is_unreadable() {
    let spec = "to: [{group: '', kind: Service}], from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: a}]";
    let grant = Object::with_spec("ReferenceGrant", "b", "a", spec);
    let world =
        serving(ALL, 20, &[route("a", "home", "a.test", &[rule("/", &app("b"))]), grant.clone()]).await;
    world.assert_serves(HOME, Outcome::Admitted);
    world.fail("backendtlspolicies", "", BROKEN, 60);
    world.delete(&grant);
    pass(2_000).await;
    assert!(!world.judge().is_current(), "the namespace of the grant should wait");
    world.assert_serves(HOME, Outcome::Refused("no grant"));
    world.finish().await;
}

#[tokio::test(start_paused = true)]
async fn deleted_gateway_gets_no_new_workload() {
    let world = stuck(&[]).await;
    world.delete(&web(1, ""));
    pass(100).await;
    world.cluster.remove("services", "edge", "web-postern");
    pass(10_000).await;
    assert!(world.cluster.get("services", "edge", "web-postern").is_null());
}

#[tokio::test(start_paused = true)]
async fn tenant_that_keeps_losing_guards_or_refuses_the_operator_stops_no_other() {
    for is_refusing in [false, true] {
        let world = serving(3, 20, &[home("a"), admin(1), guard(1)]).await;
        if is_refusing {
            world.fail("accesspolicies", "a", Effect::Unreadable(StatusCode::FORBIDDEN), 600);
        }
        world.delete(&guard(1));
        world.put(&route("a", "squatter", "b.test", &[rule("/other", &app("a"))]));
        world.put(&web(1, "").with_metadata("labels: {release: two}"));
        world.put(&home("b"));
        for _ in 0..22 {
            world.put(&guard(1));
            world.delete(&guard(1));
            pass(1_000).await;
        }
        assert_eq!(outcomes(&world, [ADMIN, NEIGHBOR]), [FORBIDDEN, Outcome::Admitted], "{is_refusing}");
    }
}

#[tokio::test(start_paused = true)]
async fn reference_to_an_impossible_namespace_stops_neither_a_change_nor_the_start() {
    let odd = |name: &str| {
        Object::with_spec("Ingress", "a", name, "ingressClassName: other")
            .with_metadata("annotations: {nginx.ingress.kubernetes.io/auth-secret: a b/keys}")
    };
    let world = serving(ALL, 20, &[odd("first")]).await;
    world.release(&[odd("second"), home("a")], &[]).await;
    pass(500).await;
    assert_eq!(outcomes(&world, [HOME]), [Outcome::Admitted]);
}

#[tokio::test(start_paused = true)]
async fn wildcard_does_not_overtake_the_protected_route_of_another_namespace() {
    let world = serving(ALL, 20, &[reports(), policy("AccessPolicy", "old", &[&reports()], MEMBERS)]).await;
    world.delete(&reports());
    world.release(&[guard(1), admin(1), route("b", "all", "'*.test'", &[rule("/", &app("b"))])], &[]).await;
    pass(7_000).await;
    assert_eq!(outcomes(&world, [ADMIN, HOME]), [FORBIDDEN, Outcome::Admitted]);
    assert_eq!(world.judge().breaches, [].into());
}

#[tokio::test(start_paused = true)]
async fn wildcard_waits_for_the_older_route_of_a_blocked_namespace() {
    let world = serving(ALL, 20, &[]).await;
    world.fail("backendtlspolicies", "a", BROKEN, 30);
    world.release(&[guard(1), admin(1), home("b")], &[]).await;
    pass(2_000).await;
    // A route for another host does not wait, so only its hosts can hold the wildcard back.
    world.assert_serves(NEIGHBOR, Outcome::Admitted);
    world.put(&route("b", "all", "'*.test'", &[rule("/", &app("b"))]));
    pass(2_000).await;
    world.assert_serves(ADMIN, Outcome::Refused("no route"));
    world.finish().await;
    assert_eq!(outcomes(&world, [ADMIN, HOME]), [FORBIDDEN, Outcome::Admitted]);
}

#[tokio::test(start_paused = true)]
async fn guards_and_secrets_that_come_and_go_do_not_pile_up() {
    let world = stuck(&[]).await;
    for number in 1..=12 {
        let name = &format!("keys{number}");
        let keys = Object::new("Secret", "a", name, "stringData: {member: key}");
        let settings = format!("authentication: {{anyOf: [{{apiKey: {{secretRefs: [{{name: {name}}}]}}}}]}}");
        let guard = policy("AccessPolicy", name, &[&admin(1)], &settings);
        world.release(&[keys, guard.clone()], &[]).await;
        pass(500).await;
        assert_eq!(
            (served(&world).access_policies.len(), served(&world).secrets.len()),
            (number.min(9), number.min(9) + 1)
        );
        world.delete(&guard);
    }
}

#[tokio::test(start_paused = true)]
async fn moved_backend_tls_applies_to_both_targets() {
    let settings = "validation: {hostname: app.test, wellKnownCACertificates: System}";
    let other = super::service("a", "other", "name: web");
    let objects = [home("a"), policy("BackendTLSPolicy", "tls", &[&other], settings), other];
    let world = serving(3, 20, &objects).await;
    world.fail("udproutes", "a", Effect::Unreadable(StatusCode::FORBIDDEN), 600);
    pass(20_000).await;
    world.put(&policy("BackendTLSPolicy", "tls", &[&app("a")], settings));
    pass(500).await;
    assert_eq!(outcomes(&world, [Probe(HOME.0, Client::Cleartext)]), [Outcome::Refused("encrypted")]);
    assert_eq!(served(&world).backend_tls_policies.len(), 2);
}

#[tokio::test(start_paused = true)]
async fn guard_that_applies_early_stays_while_its_deleted_route_is_served() {
    let world = stuck(&[]).await;
    let [old, new] = [1, 2].map(admin);
    for (applied, deleted) in [
        (vec![shared_guard(&[&old])], vec![]),
        (vec![shared_guard(&[&old, &new]), new.clone()], vec![old.clone()]),
        (vec![shared_guard(&[&new])], vec![]),
        (vec![guard(2)], vec![shared_guard(&[&new])]),
    ] {
        world.release(&applied, &deleted).await;
        pass(7_000).await;
        assert_eq!(outcomes(&world, [ADMIN, MEMBER]), [FORBIDDEN, Outcome::Admitted]);
    }
    pass(40_000).await;
    assert!(world.judge().is_current());
}

#[tokio::test(start_paused = true)]
async fn completed_rename_of_a_protected_route_delays_nothing() {
    for deleted in [[guard(1), admin(1)], [admin(1), guard(1)]] {
        let world = serving(ALL, 20, &[home("a"), admin(1), guard(1)]).await;
        world.release(&[guard(2), admin(2), reports()], &deleted).await;
        pass(500).await;
        assert!(world.judge().is_current());
        assert_eq!(world.judge().breaches, [].into());
    }
}

#[tokio::test(start_paused = true)]
async fn edit_that_loosens_a_policy_waits_with_the_outdated_routes() {
    let backend = |settings| policy("BackendPolicy", "secure", &[&app("a")], settings);
    let has_tls = |world: &World| served(world).backend_policies.values().any(|it| it.spec.tls.is_some());
    let world = stuck(&[backend("tls: {verify: None}")]).await;
    world.put(&backend("loadBalancing: {algorithm: RoundRobin}"));
    pass(10_000).await;
    assert!(has_tls(&world));
    pass(70_000).await;
    assert!(world.judge().is_current() && !has_tls(&world));
}

#[tokio::test(start_paused = true)]
async fn guard_that_a_route_drops_stays_until_its_policy_follows() {
    let blocking = route("a", "admin1", "a.test", &["matches: [{path: {value: /admin}}]".into()]);
    let world = serving(ALL, 20, &[home("a"), blocking]).await;
    world.put(&admin(1));
    pass(2_000).await;
    assert_ne!(outcomes(&world, [ADMIN]), [Outcome::Admitted]);
    world.put(&guard(1));
    pass(4_000).await;
    assert_eq!(outcomes(&world, [ADMIN, MEMBER]), [FORBIDDEN, Outcome::Admitted]);
}
