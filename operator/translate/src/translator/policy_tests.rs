//! Tests of policy attachment through the whole translation, with kinds that can target everything.
//!
//! The kinds are defined here. Their objects are stored as XBackendTrafficPolicies, so that changes of them are noticed.

use std::any::Any;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::marker::PhantomData;

use postern_api::kinds::{AnyObject, Kind};
use postern_api::types::{BackendTrafficPolicy, GROUP, X_GROUP};
use postern_config::{ObjectKey, RouteKind, RouteName};
use serde_json::{Value, json};

use super::{Translator, stage};
use crate::inputs::targets::ObjectKind;
use crate::inputs::{Changes, Inputs, Memo};
use crate::policy::{AttachedPolicy, Merge, Policy, Scope, Unattached, effective, unattached};
use crate::refusal::{Reason, Refusal};
use crate::route::RouteResults;
use crate::snapshot::{Claim, Snapshot};
use crate::stage::{Context, Stage};
use crate::status::policies::{Problems, statuses};

const KIND: &str = "XBackendTrafficPolicy";
const EVERYTHING: &[ObjectKind] = &[
    ObjectKind::Gateway,
    ObjectKind::ListenerSet,
    ObjectKind::Route(RouteKind::Http),
    ObjectKind::Route(RouteKind::Tcp),
    ObjectKind::Service,
    ObjectKind::XBackend,
];

#[derive(Debug, Default)]
struct Guard;

impl Policy for Guard {
    type Object = BackendTrafficPolicy;
    const TARGETS: &[ObjectKind] = EVERYTHING;
    const MERGE: Merge = Merge::Guards;
}

#[derive(Debug, Default)]
struct Exclusive;

impl Policy for Exclusive {
    type Object = BackendTrafficPolicy;
    const TARGETS: &[ObjectKind] = EVERYTHING;
    const MERGE: Merge = Merge::Exclusive;
}

/// A test kind whose settings are the fields that an XBackendTrafficPolicy does not know.
#[derive(Debug, Default)]
struct Setting;

impl Policy for Setting {
    type Object = BackendTrafficPolicy;
    const TARGETS: &[ObjectKind] = EVERYTHING;
    const MERGE: Merge = Merge::Settings;

    fn conflict(earlier: &AttachedPolicy<'_, Self>, later: &AttachedPolicy<'_, Self>) -> Option<Refusal> {
        let field =
            later.object.spec.unknown.keys().find(|it| earlier.object.spec.unknown.contains_key(*it))?;
        Some(Reason::Conflicted.because(format!("`{}` sets `{field}`", earlier.key)))
    }
}

/// The stage that applies a kind to routes and backends, and writes its statuses.
#[derive(Debug, Default)]
struct Applied<P> {
    /// For each route, the names of the effective policies by `LISTENER RULE` and by `BACKEND:PORT`.
    routes: Memo<RouteName, BTreeMap<String, String>>,
    /// The routes that the last run computed.
    computed: Vec<String>,
    unattached: Vec<Unattached>,
    kind: PhantomData<P>,
}

trait TestKind: Policy<Object = BackendTrafficPolicy> + Debug + Default + Send + 'static {}

impl<P: Policy<Object = BackendTrafficPolicy> + Debug + Default + Send + 'static> TestKind for P {}

impl<P: TestKind> Stage for Applied<P> {
    type Changed = ();

    fn run(&mut self, context: &mut Context<'_>) {
        let Context { inputs, changes, .. } = &*context;
        let refreshed =
            self.routes.refresh(inputs, changes, changes.routes(), |name| apply::<P>(context, name));
        self.computed = refreshed.made.iter().map(|name| name.key.name.clone()).collect();
        let policies = inputs.all::<BackendTrafficPolicy>().values();
        self.unattached =
            policies.flat_map(|it| unattached::<P>(inputs, "shop", &it.spec.target_refs)).collect();
        context.translation.statuses.descendants =
            statuses::<P>(context, |_, _, _| Problems::default()).into_iter().collect();
    }

    fn is_affected(&self, inputs: &Inputs<'_>, changes: &Changes) -> bool {
        self.routes.is_outdated(inputs, changes)
    }
}

fn apply<P: Policy>(context: &Context<'_>, name: &RouteName) -> Option<BTreeMap<String, String>> {
    let inputs = &context.inputs;
    let result = context.results::<RouteResults>().get(inputs, name)?;
    let names = |scope: Scope<'_>| {
        Vec::from_iter(effective::<P>(inputs, &scope).iter().map(|it| &*it.key.name)).join(" ")
    };
    let mut all = BTreeMap::new();
    let (_, route) = result.served.first()?;
    let rules =
        route.http().map_or(vec![None], |it| it.rules.iter().map(|rule| rule.name.as_deref()).collect());
    for listener in &result.attached_listeners {
        for rule in &rules {
            let place = format!("{} {}", listener.key.name, rule.unwrap_or("-"));
            let served = listener.key.config_name();
            all.insert(place, names(Scope::listener(&listener.gateway, &served).rule(name, *rule)));
        }
    }
    for backend in route.backends() {
        all.insert(
            format!("{}:{}", backend.object.name, backend.port),
            names(Scope::backend(inputs, backend)),
        );
    }
    Some(all)
}

/// A snapshot with its translator.
struct Cluster<P> {
    snapshot: Snapshot,
    translator: Translator,
    kind: PhantomData<P>,
}

impl<P: TestKind> Cluster<P> {
    /// Returns the Gateways `web` and `other`, and the ListenerSet `extra` of `web`. The HTTPRoute `app` is attached to all three, the
    /// HTTPRoute `blog` to `other`, and the TCPRoute `db` to `web`.
    fn new() -> Self {
        let mut cluster =
            Self { snapshot: Snapshot::default(), translator: translator::<P>(), kind: PhantomData };
        cluster.snapshot.settings.claim = Claim::OurAndMissingClasses;
        let listener = |name, port, protocol| json!({ "name": name, "port": port, "protocol": protocol });
        let listeners =
            [listener("http", 80, "HTTP"), listener("alt", 81, "HTTP"), listener("tcp", 5432, "TCP")];
        let allowed = json!({ "namespaces": { "from": "Same" } });
        let web =
            json!({ "gatewayClassName": "postern", "listeners": listeners, "allowedListeners": allowed });
        cluster.add("Gateway", "web", web);
        let other = json!({ "gatewayClassName": "postern", "listeners": [listener("far", 80, "HTTP")] });
        cluster.add("Gateway", "other", other);
        let extra = json!({ "parentRef": { "name": "web" }, "listeners": [listener("more", 82, "HTTP")] });
        cluster.add("ListenerSet", "extra", extra);
        cluster.add_app("admin");
        let api = json!({ "group": X_GROUP, "kind": "XBackend", "name": "api" });
        let rules = json!([{ "backendRefs": [{ "name": "cart", "port": 81 }, api] }]);
        cluster.add("HTTPRoute", "blog", json!({ "parentRefs": [{ "name": "other" }], "rules": rules }));
        let rules = json!([{ "name": "sql", "backendRefs": [{ "name": "cart", "port": 80 }] }]);
        cluster.add("TCPRoute", "db", json!({ "parentRefs": [{ "name": "web" }], "rules": rules }));
        let ports = json!([{ "name": "front", "port": 80 }, { "name": "back", "port": 81 }]);
        cluster.add("Service", "cart", json!({ "ports": ports }));
        let host = json!({ "hostname": "api.example.com" });
        let api = json!({ "type": "ExternalHostname", "port": { "number": 443 }, "externalHostname": host });
        cluster.add("XBackend", "api", api);
        cluster
    }

    /// Adds the route `app`, with one rule of this name and one without a name.
    fn add_app(&mut self, rule: &str) {
        let parents =
            json!([{ "name": "web" }, { "name": "other" }, { "kind": "ListenerSet", "name": "extra" }]);
        self.add("HTTPRoute", "app", json!({ "parentRefs": parents, "rules": [{ "name": rule }, {}] }));
    }

    fn add(&mut self, kind: &str, name: &str, spec: Value) {
        self.insert(kind, json!({ "metadata": { "name": name, "namespace": "shop" }, "spec": spec }));
    }

    fn insert(&mut self, kind: &str, object: Value) {
        let object = AnyObject::parse(Kind::find(kind).expect("a known kind"), &object).expect("well-formed");
        self.snapshot.objects.insert(object);
    }

    /// Adds a policy with a creation time in `year`. Its targets are written `KIND/NAME` or `KIND/NAME/SECTION`.
    fn attach(&mut self, name: &str, year: u16, targets: &[&str]) {
        self.attach_with(name, year, targets, json!({}));
    }

    fn attach_with(&mut self, name: &str, year: u16, targets: &[&str], mut spec: Value) {
        let reference = |target: &&str| {
            let parts = Vec::from_iter(target.split('/'));
            json!({ "group": group(parts[0]), "kind": parts[0], "name": parts[1], "sectionName": parts.get(2) })
        };
        spec["targetRefs"] = targets.iter().map(reference).collect();
        let created = format!("{year}-01-01T00:00:00Z");
        let metadata = json!({ "name": name, "namespace": "shop", "creationTimestamp": created });
        self.insert(KIND, json!({ "metadata": metadata, "spec": spec }));
    }

    /// Translates incrementally, and checks that a new translator comes to the same result.
    fn translate(&mut self) -> Outcome {
        let outcome = Outcome::new::<P>(&mut self.translator, &self.snapshot);
        let fresh = Outcome::new::<P>(&mut translator::<P>(), &self.snapshot);
        assert_eq!((&outcome.effective, &outcome.accepted), (&fresh.effective, &fresh.accepted));
        outcome
    }
}

fn group(kind: &str) -> &'static str {
    match kind {
        "Service" => "",
        "XBackend" | KIND => X_GROUP,
        _ => GROUP,
    }
}

fn translator<P: TestKind>() -> Translator {
    let mut translator = Translator::default();
    translator.stages.push(stage::<Applied<P>>());
    translator
}

struct Outcome {
    /// The effective policies by `ROUTE LISTENER RULE` and `ROUTE BACKEND:PORT`.
    effective: BTreeMap<String, String>,
    /// The condition Accepted of each policy as `GATEWAY=REASON`, for each ancestor.
    accepted: BTreeMap<String, Vec<String>>,
    /// The messages of the policies' `Accepted` conditions.
    messages: BTreeSet<String>,
    computed: Vec<String>,
    unattached: Vec<Unattached>,
}

impl Outcome {
    fn new<P: TestKind>(translator: &mut Translator, snapshot: &Snapshot) -> Self {
        let translation = translator.translate(snapshot);
        let last: &dyn Any = &**translator.stages.last().expect("there are stages");
        let Applied::<P> { routes, computed, unattached, .. } =
            last.downcast_ref().expect("it was added last");
        let effective = routes.iter().flat_map(|(route, places)| {
            places.iter().map(|(place, policies)| (format!("{} {place}", route.key.name), policies.clone()))
        });
        let (mut accepted, mut messages) = (BTreeMap::<_, Vec<_>>::new(), BTreeSet::new());
        for ((_, key), status) in &translation.statuses.descendants {
            for ancestor in &status.ancestors {
                let condition =
                    ancestor.conditions.iter().find(|it| it.kind == "Accepted").expect("it is set");
                let entry = format!("{}={}", ancestor.ancestor_ref.name, condition.reason);
                accepted.entry(key.name.clone()).or_default().push(entry);
                messages.insert(condition.message.clone());
            }
        }
        let (computed, unattached) = (computed.clone(), unattached.clone());
        Self { effective: effective.collect(), accepted, messages, computed, unattached }
    }

    fn has_message(&self, part: &str) -> bool {
        self.messages.iter().any(|message| message.contains(part))
    }
}

/// Returns a cluster with one policy at each level. The higher levels have the older policies.
fn all_levels<P: TestKind>() -> Cluster<P> {
    let mut cluster = Cluster::new();
    let levels = [
        ("gateway", "Gateway/web"),
        ("listener", "Gateway/web/http"),
        ("set", "ListenerSet/extra"),
        ("set-listener", "ListenerSet/extra/more"),
        ("route", "HTTPRoute/app"),
        ("rule", "HTTPRoute/app/admin"),
        ("service", "Service/cart"),
        ("port", "Service/cart/front"),
        ("x-backend", "XBackend/api"),
    ];
    for (year, (name, target)) in (2000..).zip(levels) {
        cluster.attach(name, year, &[target]);
    }
    cluster
}

#[test]
fn policies_of_all_levels_are_effective_from_the_most_specific_one_on() {
    for Outcome { effective, .. } in [all_levels::<Guard>().translate(), all_levels::<Setting>().translate()]
    {
        assert_eq!(effective["app http admin"], "rule route listener gateway");
        assert_eq!(effective["app http -"], "route listener gateway");
        assert_eq!(effective["app alt -"], "route gateway");
        assert_eq!(effective["app more admin"], "rule route set-listener set gateway");
        assert_eq!(effective["app far admin"], "rule route");
        assert_eq!(effective["blog far -"], "");
        assert_eq!(effective["db tcp -"], "gateway");
        assert_eq!(effective["db cart:80"], "port service");
        assert_eq!(effective["blog cart:81"], "service");
        assert_eq!(effective["blog api:443"], "x-backend");
    }
}

#[test]
fn exclusive_policy_of_the_most_specific_level_decides_alone() {
    let Outcome { effective, accepted, .. } = all_levels::<Exclusive>().translate();
    let places = ["app http admin", "app http -", "db tcp -", "db cart:80", "blog cart:81"];
    assert_eq!(places.map(|place| &*effective[place]), ["rule", "route", "gateway", "port", "service"]);
    assert!(accepted.values().flatten().all(|entry| entry.ends_with("=Accepted")), "{accepted:?}");
    assert_eq!(
        accepted["service"],
        ["other=Accepted"],
        "`web` forwards only to the port with its own policy"
    );
}

#[test]
fn ancestors_are_the_gateways_that_serve_the_target() {
    let mut cluster = all_levels::<Guard>();
    cluster.attach("tcp-rule", 2020, &["TCPRoute/db/sql"]);
    cluster.attach("two", 2020, &["HTTPRoute/blog", "ListenerSet/extra"]);
    let accepted = cluster.translate().accepted;
    for name in ["gateway", "listener", "set", "set-listener", "port", "tcp-rule"] {
        assert_eq!(accepted[name], ["web=Accepted"], "{name}");
    }
    for name in ["route", "rule", "service", "two"] {
        assert_eq!(accepted[name], ["other=Accepted", "web=Accepted"], "{name}");
    }
    assert_eq!(accepted["x-backend"], ["other=Accepted"]);
}

#[test]
fn target_that_no_gateway_of_ours_serves_has_no_ancestor() {
    let mut cluster = Cluster::<Guard>::new();
    let class =
        json!({ "metadata": { "name": "theirs" }, "spec": { "controllerName": "example.com/other" } });
    cluster.insert("GatewayClass", class);
    let listeners = json!([{ "name": "http", "port": 83, "protocol": "HTTP" }]);
    cluster.add("Gateway", "theirs", json!({ "gatewayClassName": "theirs", "listeners": listeners }));
    cluster.add(
        "ListenerSet",
        "refused",
        json!({ "parentRef": { "name": "other" }, "listeners": listeners }),
    );
    let parents = json!([{ "name": "web", "sectionName": "none" }]);
    cluster.add("HTTPRoute", "stray", json!({ "parentRefs": parents, "rules": [{}] }));
    cluster.add("Service", "unused", json!({ "ports": [{ "port": 80 }] }));
    cluster.attach(
        "idle",
        2020,
        &["Gateway/theirs", "ListenerSet/refused", "HTTPRoute/stray", "Service/unused"],
    );
    let outcome = cluster.translate();
    assert!(outcome.accepted.is_empty(), "{:?}", outcome.accepted);
    assert!(outcome.unattached.is_empty(), "all targets exist");
}

/// Returns the outcome of three policies on one target: `b` and `c` are older than `a`, and only `a` and `c` set the same field.
fn rivals<P: TestKind>(target: &str) -> Outcome {
    let mut cluster = Cluster::<P>::new();
    cluster.attach_with("a", 2021, &[target], json!({ "timeout": 1 }));
    cluster.attach_with("b", 2020, &[target, target], json!({ "retries": 1 }));
    cluster.attach_with("c", 2020, &[target], json!({ "timeout": 2 }));
    cluster.translate()
}

#[test]
fn oldest_exclusive_policy_wins_and_the_others_are_conflicted() {
    for (target, place, named) in [
        ("Gateway/web", "app alt -", "Gateway `shop/web`"),
        ("Gateway/web/http", "app http -", "listener `http` of Gateway `shop/web`"),
        ("ListenerSet/extra", "app more -", "ListenerSet `shop/extra`"),
        ("HTTPRoute/app/admin", "app http admin", "rule `admin` of HTTPRoute `shop/app`"),
        ("Service/cart/front", "db cart:80", "port `front` of Service `shop/cart`"),
    ] {
        let outcome = rivals::<Exclusive>(target);
        assert_eq!(outcome.effective[place], "b", "{target}");
        let at_web = ["a", "b", "c"].map(|name| outcome.accepted[name].last().expect("an ancestor"));
        assert_eq!(at_web, ["web=Conflicted", "web=Accepted", "web=Conflicted"], "{target}");
        assert!(outcome.has_message(&format!("`shop/b` also targets {named},")), "{:?}", outcome.messages);
    }
}

#[test]
fn conflict_at_any_target_is_reported_at_their_gateway() {
    let targets = ["Gateway/web", "ListenerSet/extra"];
    for contested in targets {
        let mut cluster = Cluster::<Exclusive>::new();
        cluster.attach("older", 2020, &[contested]);
        cluster.attach("two", 2021, &targets);
        assert_eq!(cluster.translate().accepted["two"], ["web=Conflicted"], "{contested}");
    }
}

#[test]
fn guards_on_one_target_all_hold() {
    let outcome = rivals::<Guard>("Gateway/web");
    assert_eq!(outcome.effective["app http -"], "b c a");
    assert_eq!(["a", "b", "c"].map(|name| &*outcome.accepted[name][0]), ["web=Accepted"; 3]);
}

#[test]
fn settings_on_one_target_conflict_only_where_their_kind_says_so() {
    let outcome = rivals::<Setting>("Gateway/web");
    assert_eq!(outcome.effective["app http -"], "b c a");
    let accepted = ["a", "b", "c"].map(|name| &*outcome.accepted[name][0]);
    assert_eq!(accepted, ["web=Conflicted", "web=Accepted", "web=Accepted"]);
    assert!(outcome.has_message("`shop/c` sets `timeout`"), "{:?}", outcome.messages);
}

#[test]
fn missing_section_widens_a_guard_and_drops_other_policies() {
    fn outcome<P: TestKind>(target: &str) -> Outcome {
        let mut cluster = Cluster::<P>::new();
        cluster.attach("lost", 2020, &[&format!("{target}/gone"), &format!("{target}/more-gone")]);
        cluster.translate()
    }
    for (target, place, message) in [
        ("Gateway/web", "app alt -", "has no listener named `gone`: it has `http`, `alt`, `tcp`"),
        ("ListenerSet/extra", "app more -", "has no listener named `gone`: it has `more`"),
        ("HTTPRoute/app", "app far -", "has no rule named `gone`: it has `admin`"),
        ("HTTPRoute/blog", "blog far -", "has no rule named `gone`: it has only unnamed ones"),
        ("Service/cart", "blog cart:81", "has no port named `gone`: it has `front`, `back`"),
        ("XBackend/api", "blog api:443", "has no section named `gone`"),
    ] {
        let outcomes = [outcome::<Guard>(target), outcome::<Setting>(target), outcome::<Exclusive>(target)];
        assert_eq!(outcomes.each_ref().map(|it| &*it.effective[place]), ["lost", "", ""], "{target}");
        assert_eq!(outcomes.each_ref().map(|it| it.has_message("covers all of")), [true, false, false]);
        for outcome in outcomes {
            assert!(outcome.accepted["lost"].iter().all(|entry| entry.ends_with("=TargetNotFound")));
            assert!(outcome.has_message(message), "{:?}", outcome.messages);
            assert!(outcome.unattached.is_empty(), "the target exists");
        }
    }
}

#[test]
fn renaming_a_rule_keeps_its_guard() {
    let mut cluster = Cluster::<Guard>::new();
    cluster.attach("login", 2020, &["HTTPRoute/app/admin"]);
    assert_eq!(cluster.translate().effective["app http -"], "");
    cluster.add_app("staff");
    let Outcome { effective, accepted, .. } = cluster.translate();
    assert_eq!([&effective["app http staff"], &effective["app http -"]], ["login"; 2]);
    assert_eq!(accepted["login"], ["other=TargetNotFound", "web=TargetNotFound"]);
}

#[test]
fn missing_target_and_unsupported_kind_are_reported_without_an_ancestor() {
    for (target, is_missing, message) in [
        ("Gateway/wbe/http", true, "did you mean `web`?"),
        ("ListenerSet/extar", true, "did you mean `extra`?"),
        ("HTTPRoute/blgo", true, "the target HTTPRoute `shop/blgo` does not exist"),
        ("TCPRoute/app", true, "the target TCPRoute `shop/app` does not exist"),
        ("Service/crat", true, "did you mean `cart`?"),
        ("XBackend/aip", true, "did you mean `api`?"),
        ("GRPCRoute/app", false, "only Gateways, ListenerSets, HTTPRoutes, TCPRoutes, core Services"),
        ("GatewayClass/postern", false, "the target GatewayClass of group"),
    ] {
        let mut cluster = Cluster::<Guard>::new();
        cluster.attach("lost", 2020, &[target]);
        let Outcome { effective, accepted, unattached, .. } = cluster.translate();
        assert!(accepted.is_empty() && effective.values().all(String::is_empty), "{target}");
        let [found] = &unattached[..] else { panic!("{target}: {unattached:?}") };
        assert_eq!(matches!(found, Unattached::MissingTarget(_)), is_missing, "{found:?}");
        assert!(found.clone().into_message().contains(message), "{found:?}");
    }
}

#[test]
fn policy_of_another_namespace_has_no_effect() {
    let mut cluster = Cluster::<Guard>::new();
    let spec = json!({ "targetRefs": [{ "group": GROUP, "kind": "Gateway", "name": "web" }] });
    cluster.insert(KIND, json!({ "metadata": { "name": "far", "namespace": "stock" }, "spec": spec }));
    let Outcome { effective, accepted, .. } = cluster.translate();
    assert!(accepted.is_empty() && effective.values().all(String::is_empty));
}

#[test]
fn changed_policy_concerns_only_the_routes_below_its_old_and_new_targets() {
    let mut cluster = Cluster::<Guard>::new();
    assert_eq!(cluster.translate().computed, ["app", "blog", "db"]);
    for (target, computed) in [
        ("HTTPRoute/blog", &["blog"][..]),
        ("TCPRoute/db", &["blog", "db"]),
        ("HTTPRoute/missing", &["db"]),
        ("ListenerSet/extra", &["app"]),
        ("Gateway/other", &["app", "blog"]),
    ] {
        cluster.attach("moving", 2020, &[target]);
        // The operator calls `is_affected` before it translates, and the changes found there must be kept for the translation.
        assert!(cluster.translator.is_affected(&cluster.snapshot));
        assert_eq!(cluster.translate().computed, computed, "{target}");
    }
    cluster.snapshot.objects.remove(Kind::BackendTrafficPolicy, &ObjectKey::new("shop", "moving"));
    let outcome = cluster.translate();
    assert_eq!(outcome.computed, ["app", "blog"]);
    assert!(outcome.effective.values().all(String::is_empty));
    assert!(cluster.translate().computed.is_empty());
}
