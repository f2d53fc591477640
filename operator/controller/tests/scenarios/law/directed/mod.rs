//! Directed histories: changes that are safe in the order written, and what they may cost in time and lists.

mod classes;
mod early;
mod lingering;

use std::time::Duration;

use http::StatusCode;
use tokio::time::sleep;

use super::network::{Effect, Fault, List, Pace, Scope};
use super::objects::{
    INTERNAL, LIMITS, MEMBERS, Object, certificate, class, extension, filter, gateway, listeners, policy,
    route, rule, service, slice,
};
use super::probes::{Client, Outcome, Probe, Url};
use super::world::World;

const HOME: Probe = Probe(Url::new(80, "a.test", "/"), Client::Stranger);
const ADMIN: Probe = Probe(Url::new(80, "a.test", "/admin"), Client::Stranger);
const REPORTS: Probe = Probe(Url::new(80, "reports.a.test", "/"), Client::Member);
const NEIGHBOR: Probe = Probe(Url::new(80, "b.test", "/"), Client::Member);
const FORBIDDEN: Outcome = Outcome::Refused("policy");
const BROKEN: Effect = Effect::Unreadable(StatusCode::INTERNAL_SERVER_ERROR);
/// In place of a number of watched namespaces.
const ALL: usize = 0;

fn app(namespace: &str) -> Object {
    service(namespace, "app", "name: web")
}

fn home(namespace: &str) -> Object {
    route(namespace, "home", &format!("{namespace}.test"), &[rule("/", &app(namespace))])
}

fn admin(number: usize) -> Object {
    route("a", &format!("admin{number}"), "a.test", &[rule("/admin", &app("a"))])
}

fn reports() -> Object {
    route("a", "reports", "reports.a.test", &[rule("/", &app("a"))])
}

/// Returns the policy of the route with the same number.
fn guard(number: usize) -> Object {
    policy("AccessPolicy", &format!("guard{number}"), &[&admin(number)], MEMBERS)
}

fn shared_guard(targets: &[&Object]) -> Object {
    policy("AccessPolicy", "shared", targets, MEMBERS)
}

fn secret(number: usize) -> Object {
    certificate("edge", &format!("certificate{number}"), number)
}

fn web(certificate: usize, infrastructure: &str) -> Object {
    gateway(&listeners(&secret(certificate), "from: All"), infrastructure)
}

fn parameters(name: &str, service: &str) -> Object {
    Object::with_spec("PosternParameters", "edge", name, &format!("replicas: 2, service: {{{service}}}"))
}

/// Returns a cluster with the shared Gateway, the backends of two tenants, and further objects.
fn cluster(watched: usize, more: &[Object]) -> World {
    let defaults = parameters("defaults", "");
    let mut objects = vec![class("postern", &defaults), defaults, secret(1), web(1, "")];
    for app in ["a", "b"].map(app) {
        objects.extend([slice(&app, 0, &["name: web"], 1), app]);
    }
    objects.extend_from_slice(more);
    let names = ["edge", "a", "b"].map(String::from).into_iter().chain((0..).map(|it| format!("team{it}")));
    World::new(0, Pace { lists: 0..=0, max_lag: 0 }, &Vec::from_iter(names.take(watched)), &objects)
}

/// The same with an operator that serves it. From then on, lists take so many milliseconds.
async fn serving(watched: usize, lists: u64, more: &[Object]) -> World {
    let world = cluster(watched, more);
    world.start();
    world.settle().await;
    world.cluster.run_controllers();
    pass(10_000).await;
    world.network.slow_lists(lists..=lists);
    world.network.take_lists();
    world
}

async fn pass(milliseconds: u64) {
    sleep(Duration::from_millis(milliseconds)).await;
}

impl World {
    fn fail(&self, plural: &str, namespace: &str, effect: Effect, seconds: u64) {
        self.inject(Fault {
            scope: Scope::new(plural, namespace),
            effect,
            time: Duration::from_secs(seconds),
        });
    }

    /// Applies objects and then deletes others, 10 ms apart.
    async fn release(&self, applied: &[Object], deleted: &[Object]) {
        for object in applied {
            self.put(object);
            pass(10).await;
        }
        for object in deleted {
            self.delete(object);
            pass(10).await;
        }
    }

    #[track_caller]
    fn assert_serves(&self, probe: Probe, outcome: Outcome) {
        let judge = self.judge();
        assert_eq!(judge.served[&probe].outcome, outcome, "{probe:?}\n{}", judge.timeline.render());
    }

    /// Requires that the operator catches up, and has kept the law.
    async fn finish(&self) {
        self.settle().await;
        let judge = self.judge();
        assert!(judge.breaches.is_empty(), "{:?}\n{}", judge.breaches, judge.timeline.render());
    }
}

/// Creates an equally protected successor of the route for `/admin`, and deletes the old route and then its policy.
async fn rename_admin(world: &World) {
    world.assert_serves(ADMIN, FORBIDDEN);
    world.release(&[guard(2), admin(2)], &[admin(1), guard(1)]).await;
}

async fn rename_stays_protected(watched: usize, lists: u64) {
    let world = serving(watched, lists, &[home("a"), guard(1), admin(1)]).await;
    rename_admin(&world).await;
    world.finish().await;
}

#[tokio::test(start_paused = true)]
async fn renamed_route_stays_protected_with_fast_lists() {
    rename_stays_protected(ALL, 20).await;
}

#[tokio::test(start_paused = true)]
async fn renamed_route_stays_protected_with_slow_lists() {
    rename_stays_protected(ALL, 2000).await;
}

#[tokio::test(start_paused = true)]
async fn renamed_route_stays_protected_with_thirty_watched_namespaces() {
    rename_stays_protected(30, 60).await;
}

#[tokio::test(start_paused = true)]
async fn renamed_route_stays_protected_while_another_namespace_is_forbidden() {
    let world = serving(4, 20, &[home("a"), guard(1), admin(1)]).await;
    world.fail("", "team0", Effect::Unreadable(StatusCode::FORBIDDEN), 30);
    rename_admin(&world).await;
    world.finish().await;
    assert_eq!(world.judge().excused.len(), 0);
}

#[tokio::test(start_paused = true)]
async fn policy_leaves_a_route_only_after_the_new_route_for_its_path_is_served() {
    let world = serving(ALL, 2000, &[home("a"), shared_guard(&[&home("a"), &admin(1)])]).await;
    world.release(&[admin(1), shared_guard(&[&admin(1)])], &[]).await;
    world.finish().await;
    world.assert_serves(HOME, Outcome::Admitted);
}

#[tokio::test(start_paused = true)]
async fn renamed_route_is_neither_opened_nor_lost_while_a_kind_is_unreadable() {
    for open_routes in [vec![], vec![home("a")]] {
        let world = serving(ALL, 20, &[open_routes, vec![guard(1), admin(1)]].concat()).await;
        world.fail("backendtlspolicies", "", BROKEN, 30);
        rename_admin(&world).await;
        world.finish().await;
    }
}

#[tokio::test(start_paused = true)]
async fn pruned_certificate_is_served_until_its_successor_is() {
    for lists in [20, 2000] {
        let world = serving(ALL, lists, &[home("a")]).await;
        world.assert_serves(Probe(Url::new(443, "a.test", "/"), Client::Member), Outcome::Admitted);
        world.release(&[secret(2), web(2, "")], &[secret(1)]).await;
        world.finish().await;
    }
}

#[tokio::test(start_paused = true)]
async fn annotation_that_moves_from_parameters_to_the_gateway_stays_on_the_service() {
    let own = parameters("own", "");
    let reference = format!("parametersRef: {{{}}}", own.reference());
    for source in ["own", "defaults"] {
        let world = serving(ALL, 20, &[own.clone(), parameters(source, INTERNAL), web(1, &reference)]).await;
        world.release(&[web(1, &format!("{reference}, {INTERNAL}")), parameters(source, "")], &[]).await;
        world.finish().await;
        let service = world.cluster.get("services", "edge", "web-postern");
        assert_eq!(service["metadata"]["annotations"]["example.com/internal"], "true");
    }
}

#[tokio::test(start_paused = true)]
async fn port_that_is_renamed_in_a_service_and_its_slice_keeps_its_endpoints() {
    let world = serving(ALL, 2000, &[home("a")]).await;
    world.release(&[service("a", "app", "name: new"), slice(&app("a"), 0, &["name: new"], 1)], &[]).await;
    // The cluster itself has no endpoints for 10 ms, so the law alone would permit any outage.
    for _ in 0..200 {
        pass(50).await;
        world.assert_serves(HOME, Outcome::Admitted);
    }
    world.finish().await;
}

#[tokio::test(start_paused = true)]
async fn slow_lists_only_delay_a_new_route() {
    for lists in [6000, 30_000] {
        let world = serving(ALL, lists, &[]).await;
        world.put(&home("a"));
        pass(4 * lists).await;
        world.assert_serves(HOME, Outcome::Admitted);
        world.finish().await;
    }
}

#[tokio::test(start_paused = true)]
async fn slow_lists_only_delay_the_start() {
    let world = cluster(ALL, &[home("a")]);
    world.network.slow_lists(6000..=6000);
    world.start();
    pass(60_000).await;
    world.assert_serves(HOME, Outcome::Admitted);
    world.finish().await;
}

#[tokio::test(start_paused = true)]
async fn watch_starts_anew_after_a_restore_of_etcd() {
    for are_watches_resumed in [false, true] {
        let world = serving(ALL, 20, &[]).await;
        let (backup, lost) = (world.cluster.save(), shared_guard(&[&home("a")]));
        world.put(&lost);
        world.settle().await;
        world.cluster.restore(backup);
        // Only the judge learns of this, since the cluster no longer has the object.
        world.delete(&lost);
        if are_watches_resumed {
            world.cluster.close_watches();
        }
        pass(2000).await;
        world.put(&home("a"));
        pass(60_000).await;
        world.assert_serves(HOME, Outcome::Admitted);
        world.finish().await;
    }
}

#[tokio::test(start_paused = true)]
async fn edit_of_a_policy_does_not_overtake_the_deletion_of_its_route() {
    for effect in [Effect::Error, Effect::Silence, BROKEN] {
        let world = serving(ALL, 20, &[admin(1), reports(), shared_guard(&[&admin(1), &reports()])]).await;
        world.fail("httproutes", "", effect, 20);
        world.release(&[], &[reports()]).await;
        world.put(&shared_guard(&[&admin(1)]));
        world.finish().await;
    }
}

#[tokio::test(start_paused = true)]
async fn list_from_before_a_route_does_not_let_the_route_overtake_its_policy() {
    let world = serving(ALL, 20, &[]).await;
    // The first route waits for this kind, long after a list has confirmed the watch of AccessPolicies.
    world.fail("backendtlspolicies", "", BROKEN, 5);
    world.put(&reports());
    pass(2000).await;
    world.fail("accesspolicies", "", BROKEN, 30);
    world.release(&[guard(1), admin(1)], &[]).await;
    pass(20_000).await;
    world.assert_serves(ADMIN, Outcome::Refused("no route"));
    world.finish().await;
    world.assert_serves(ADMIN, FORBIDDEN);
}

#[tokio::test(start_paused = true)]
async fn deleted_policy_does_not_wait_for_a_kind_that_it_does_not_reach() {
    let (limits, flood) =
        (policy("RateLimitPolicy", "tight", &[&home("a")], LIMITS), Probe(HOME.0, Client::Flood));
    let world = serving(ALL, 20, &[home("a"), limits.clone()]).await;
    world.fail("udproutes", "", BROKEN, 60);
    pass(5000).await;
    world.assert_serves(flood, Outcome::Refused("limit"));
    world.delete(&limits);
    pass(10_000).await;
    world.assert_serves(flood, Outcome::Admitted);
    world.finish().await;
}

#[tokio::test(start_paused = true)]
#[expect(clippy::print_stdout, reason = "the count is a result of the test")]
async fn new_route_costs_few_lists_with_thirty_watched_namespaces() {
    let world = serving(30, 20, &[]).await;
    world.put(&home("a"));
    world.finish().await;
    pass(10_000).await;
    let lists = world.network.take_lists();
    println!("a new route costs {} lists", lists.len());
    assert!(lists.len() <= 20, "{} lists, which begin with {:?}", lists.len(), &lists[..20]);
}

#[tokio::test(start_paused = true)]
async fn new_route_reads_only_its_own_gateway_and_nothing_for_another_controller() {
    let listener = "listeners: [{name: http, port: 80, protocol: HTTP}]";
    let foreign = [
        Object::with_spec("GatewayClass", "", "other", "controllerName: example.com/other"),
        Object::with_spec("Gateway", "edge", "other", &format!("gatewayClassName: other, {listener}")),
    ];
    let world =
        serving(ALL, 20, &[&foreign[..], &[slice(&app("edge"), 0, &["name: web"], 1), app("edge")]].concat())
            .await;
    for (namespace, gateway, reads) in [("edge", "web", 6), ("a", "web", 10), ("b", "other", 0)] {
        let rule = rule("/", &app(namespace));
        let spec = format!("parentRefs: [{{name: {gateway}, namespace: edge}}], rules: [{{{rule}}}]");
        world.put(&Object::with_spec("HTTPRoute", namespace, "new", &spec));
        pass(200).await;
        assert!(world.judge().is_current());
        let lists = world.network.take_lists();
        assert_eq!(lists.len(), reads, "{lists:?}");
        let mut of_gateways = lists.iter().filter(|list| list.scope.plural == "gateways");
        assert!(of_gateways.all(|list| list.name.as_deref() == Some("web")), "{lists:?}");
    }
    world.finish().await;
}

#[tokio::test(start_paused = true)]
async fn services_that_nothing_refers_to_cost_no_list() {
    let world = serving(10, 20, &[home("a")]).await;
    for (number, namespace) in ["a", "a", "b", "edge", "team0"].into_iter().enumerate() {
        world.put(&service(namespace, &format!("unused{number}"), "name: web"));
        pass(3000).await;
    }
    world.finish().await;
    assert_eq!(world.network.take_lists().len(), 0);
}

#[tokio::test(start_paused = true)]
async fn deleted_policy_costs_no_list_of_the_routes_of_other_namespaces() {
    let foreign =
        Object::with_spec("HTTPRoute", "other", "foreign", "parentRefs: [{name: of-another-controller}]");
    let world = serving(ALL, 20, &[admin(1), guard(1), foreign]).await;
    world.delete(&guard(1));
    pass(20_000).await;
    let mut lists = world.network.take_lists();
    lists.retain(|List { scope: list, .. }| {
        list.plural.ends_with("routes") && ["", "other"].contains(&list.namespace.as_str())
    });
    assert_eq!(lists, []);
    world.finish().await;
}

#[tokio::test(start_paused = true)]
async fn operator_stays_unready_while_a_kind_fails_that_a_route_refers_to() {
    let filter = filter("a", "rewrite");
    let filtered =
        route("a", "home", "a.test", &[format!("{}, {}", rule("/", &app("a")), extension(&filter))]);
    for (route, is_ready) in [(home("a"), true), (filtered, false)] {
        let world = cluster(ALL, &[route, filter.clone()]);
        world.fail("httpfilters", "", Effect::Unreadable(StatusCode::TOO_MANY_REQUESTS), 90);
        world.start();
        pass(80_000).await;
        assert_eq!(world.judge().published.is_some(), is_ready);
        world.finish().await;
        world.assert_serves(HOME, Outcome::Admitted);
    }
}

#[tokio::test(start_paused = true)]
async fn route_stays_protected_when_helm_deletes_its_policy_first() {
    // An upgrade that renames both, and an uninstallation.
    for (others, successors) in [(vec![home("a")], vec![guard(2), admin(2)]), (vec![], vec![])] {
        let world = serving(ALL, 20, &[others, vec![guard(1), admin(1)]].concat()).await;
        world.release(&successors, &[guard(1)]).await;
        pass(500).await;
        world.delete(&admin(1));
        world.finish().await;
    }
}

#[tokio::test(start_paused = true)]
async fn lost_policy_stays_for_five_seconds_and_delays_no_other_tenant() {
    for is_deleted in [true, false] {
        let guard = shared_guard(&[&admin(1), &reports()]);
        let world = serving(ALL, 20, &[admin(1), reports(), guard.clone()]).await;
        if is_deleted {
            world.delete(&guard)
        } else {
            world.put(&shared_guard(&[&reports()]))
        }
        pass(100).await;
        world.put(&home("b"));
        pass(400).await;
        world.assert_serves(NEIGHBOR, Outcome::Admitted);
        pass(4400).await;
        world.assert_serves(ADMIN, FORBIDDEN);
        pass(1100).await;
        world.assert_serves(ADMIN, Outcome::Admitted);
        world.finish().await;
    }
}

#[tokio::test(start_paused = true)]
async fn namespace_that_never_pauses_gets_its_changes_served_with_slow_lists() {
    let world = serving(ALL, 3000, &[home("a"), guard(0), admin(0)]).await;
    for number in 1..=60 {
        world.release(&[guard(number), admin(number)], &[admin(number - 1), guard(number - 1)]).await;
        if number == 5 {
            world.release(&[reports(), home("b")], &[]).await;
        }
        pass(700).await;
    }
    world.assert_serves(REPORTS, Outcome::Admitted);
    world.assert_serves(NEIGHBOR, Outcome::Admitted);
    let served = world.judge().served[&ADMIN].route.clone();
    assert!((25..=60).any(|number| served == Some(admin(number).key)), "/admin goes to {served:?}");
    world.finish().await;
}

#[tokio::test(start_paused = true)]
async fn grant_does_not_overtake_the_tls_of_its_backend() {
    let settings = "validation: {hostname: app.test, wellKnownCACertificates: System}";
    let target = "to: [{group: '', kind: Service}], from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: a}]";
    let world = serving(ALL, 20, &[route("a", "home", "a.test", &[rule("/", &app("b"))])]).await;
    world.fail("backendtlspolicies", "", Effect::Silence, 20);
    let objects = [
        policy("BackendTLSPolicy", "tls", &[&app("b")], settings),
        Object::with_spec("ReferenceGrant", "b", "a", target),
    ];
    world.release(&objects, &[]).await;
    world.finish().await;
    world.assert_serves(Probe(HOME.0, Client::Cleartext), Outcome::Refused("encrypted"));
}
