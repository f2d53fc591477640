//! Laws of translation: the order of objects changes nothing, neither does what was translated before, and a broken object
//! changes no other one.

mod classes;
mod policies;
mod quotas;
mod referred;
mod relations;
mod rivals;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_config::{BackendKey, Config, Filter, ObjectKey, Protocol, RouteName, RouteRule, SharedMap};
use postern_translate::api::{ListenerSetStatus, RouteStatus};
use postern_translate::kinds::Kind;
use postern_translate::snapshot::{
    Claim, Hosts, Infrastructure, Observed, ObservedGateway, Quotas, Snapshot,
};
use postern_translate::{Translation, Translator, translate};
use postern_translate_support::graphs::{gateway_mistakes, graph, rule_mistakes};
use postern_translate_support::pairs;
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use serde_json::{Value, json};

proptest! {
    #![proptest_config(postern_translate_support::cases(256))]

    #[test]
    fn order_of_objects_changes_nothing((objects, shuffled) in graph().prop_flat_map(|graph| {
        (Just(graph.clone()), Just(graph).prop_shuffle())
    })) {
        prop_assert_eq!(translated(&objects), translated(&shuffled));
    }

    #[test]
    fn translation_is_deterministic(objects in graph()) {
        let snapshot = snapshot(&objects);
        prop_assert_eq!(translate(&snapshot), translate(&snapshot));
    }

    #[test]
    fn incremental_translation_equals_translation_from_nothing(
        one in graph(), other in graph(), steps in prop::collection::vec(any::<u64>(), 1..6),
    ) {
        let mut translator = Translator::default();
        let mut now: BTreeMap<_, Value> = one.into_iter().map(named).collect();
        let other: BTreeMap<_, Value> = other.into_iter().map(named).collect();
        let names: BTreeSet<_> = now.keys().chain(other.keys()).cloned().collect();
        for step in std::iter::once(0).chain(steps) {
            // Some objects become those of the other graph, or go, or come.
            for name in names.iter().enumerate().filter(|(i, _)| step >> (i % 64) & 3 == 3).map(|(_, name)| name) {
                match other.get(name) {
                    Some(object) => drop(now.insert(name.clone(), object.clone())),
                    None => drop(now.remove(name)),
                }
            }
            let objects: Vec<Value> = now.values().cloned().collect();
            let mut snapshot = snapshot(&objects);
            if step & 4 == 0 {
                snapshot.settings.claim = Claim::OurClasses;
            }
            snapshot.settings.infrastructure = (step & 8 == 0).then(Infrastructure::default);
            if step & 16 == 0 {
                let guards = json!({ "class": ObjectKey::new("a", "postern") });
                let record = (step & 1024 == 0).then(|| json!({ "guards": guards }).to_string());
                let running = ObservedGateway { has_workload: true, record, ..ObservedGateway::default() };
                let gateways = snapshot.objects.gateways.keys();
                snapshot.observed = Observed::Known(gateways.map(|key| (key.clone(), running.clone())).collect());
            }
            if step & 32 == 0 {
                snapshot.settings.quotas = Quotas { routes: 2, rules: 4, listeners: 4, ..Quotas::default() };
            }
            snapshot.settings.hosts = Hosts {
                ingresses: step & 128 == 0,
                have_owners: step & 256 == 0,
                cross_namespace_paths: step & 512 == 0,
            };
            // Whoever asks first gets the same.
            if step & 64 == 0 {
                translator.is_affected(&snapshot);
            }
            prop_assert_eq!(translator.translate(&snapshot), translate(&snapshot));
            prop_assert_eq!(translator.translate(&snapshot), translate(&snapshot));
        }
    }

    /// Other settings make everything anew, and many changes at once nearly everything. So these stay, and one object changes.
    #[test]
    fn single_changes_translate_to_what_their_result_does(
        graphs in prop::collection::vec(graph(), 3),
        rivals in prop::collection::vec(rivals::rival(), 16),
        steps in prop::collection::vec((any::<Index>(), prop::bool::weighted(0.3)), 60),
        (ingresses, have_owners, cross_namespace_paths) in (prop::bool::weighted(0.8), any::<bool>(), any::<bool>()),
    ) {
        let (mut translator, mut snapshot) = (Translator::default(), snapshot(&graphs[0]));
        snapshot.settings.hosts = Hosts { ingresses, have_owners, cross_namespace_paths };
        let contested = rivals::contested().into_iter().chain(rivals.clone());
        contested.for_each(|object| _ = snapshot.objects.insert(postern_translate_support::object(object)));
        let all = [graphs.concat(), rivals::contested(), rivals.clone(), rivals].concat();
        for (index, goes) in steps {
            let mut object = index.get(&all).clone();
            pairs::fill(&mut object);
            let parsed = postern_translate_support::object(object.clone());
            match goes {
                true => snapshot.objects.remove(parsed.kind(), &parsed.key()),
                false => _ = snapshot.objects.insert(parsed),
            }
            // Now and then, another Gateway is the one of which anything is known.
            if index.index(1 << 16) % 4 == 0 {
                let blocked = ObservedGateway { obstacle: Some("a stranger".into()), ..ObservedGateway::default() };
                let gateway = snapshot.objects.gateways.keys().nth(index.index(4));
                snapshot.observed = Observed::Known(gateway.map(|key| (key.clone(), blocked)).into_iter().collect());
            }
            prop_assert_eq!(translator.translate(&snapshot), translate(&snapshot), "after {}", object);
        }
    }

    #[test]
    fn what_affects_nothing_translates_to_the_same(objects in graph(), others in graph()) {
        let (snapshot, mut translator) = (snapshot(&objects), Translator::default());
        let before = translator.translate(&snapshot);
        let there = snapshot.objects.names();
        let gone = there.into_iter().map(|(kind, key)| {
            let mut changed = snapshot.clone();
            changed.objects.remove(kind, &key);
            changed
        });
        let changed = others.iter().map(|object| {
            let mut changed = snapshot.clone();
            changed.objects.insert(postern_translate_support::object(object.clone()));
            changed
        });
        for changed in gone.chain(changed) {
            if !translator.is_affected(&changed) {
                prop_assert_eq!(translate(&changed), before.clone());
            }
            translator.translate(&snapshot);
        }
    }

    #[test]
    fn served_routes_are_attached_and_their_backends_exist(objects in graph(), ingresses in any::<bool>()) {
        let mut snapshot = snapshot(&objects);
        snapshot.settings.hosts = Hosts { ingresses, have_owners: true, ..Hosts::default() };
        for plan in translate(&snapshot).plans.values() {
            let config = &plan.config;
            for route in config.routes.values() {
                prop_assert!(!route.attachments.is_empty());
                prop_assert!(route.attachments.iter().all(|a| config.listeners.contains_key(&a.listener)));
                let mut backends = route.rules.iter().flat_map(RouteRule::backends);
                prop_assert!(backends.all(|key| config.backends.contains_key(key)));
            }
            for route in config.layer4_routes.values() {
                prop_assert!(!route.attachments.is_empty());
                prop_assert!(route.attachments.iter().all(|a| config.listeners.contains_key(&a.listener)));
                prop_assert!(route.backends().all(|key| config.backends.contains_key(key)));
            }
            prop_assert!(config.backend_settings.keys().all(|key| config.backends.contains_key(key)));
            for (key, settings) in &config.backend_settings {
                let Some(fallback) = &settings.fallback else { continue };
                let [target, standby] = [key, &fallback.backend].map(|key| config.backends.get(key).expect("it is sent"));
                prop_assert!(*key != fallback.backend);
                prop_assert!(target.tls.is_none() || standby.tls.is_some() || standby.fault.is_some());
                let is_unverified = [target, standby].map(|backend| Some(backend.tls.as_ref()?.verify == Some(postern_config::LeafCheck::None)));
                prop_assert!(is_unverified != [Some(false), Some(true)]);
            }
            prop_assert!(of_listeners(config).all(|key| config.backends.contains_key(key)));
        }
    }

    #[test]
    fn invalid_rule_changes_no_other_route(
        objects in graph(), which in any::<Index>(), rule in any::<Index>(), mistake in rule_mistakes(),
    ) {
        let mut broken = objects.clone();
        let routes: Vec<&mut Value> = broken.iter_mut().filter(|o| kind(o).ends_with("Route")).collect();
        let route = which.index(routes.len());
        let route = routes.into_iter().nth(route).expect("a graph has routes");
        let name = RouteName {
            key: key(route),
            kind: kind(route).parse().expect("the kind of a route"),
        };
        let rules = route["spec"]["rules"].as_array_mut().expect("a route has rules");
        let rule = rule.index(rules.len());
        rules[rule][mistake.0] = mistake.1;
        let (before, after) = (translated(&objects), translated(&broken));
        for (gateway, plan) in &before.plans {
            prop_assert_eq!(without(&plan.config, &name), without(&after.plans[gateway].config, &name));
        }
        prop_assert_eq!(uncounted(&before), uncounted(&after));
        prop_assert_eq!(uncounted_sets(&before), uncounted_sets(&after));
        prop_assert_eq!(routes_without(&before, &name), routes_without(&after, &name));
    }

    #[test]
    fn invalid_gateway_changes_no_other_gateway(objects in graph(), which in any::<Index>(), mistake in gateway_mistakes()) {
        let mut broken = objects.clone();
        let gateways: Vec<&mut Value> = broken.iter_mut().filter(|o| kind(o) == "Gateway").collect();
        let gateway = which.index(gateways.len());
        let gateway = gateways.into_iter().nth(gateway).expect("a graph has Gateways");
        let name = key(gateway);
        gateway["spec"][mistake.0] = mistake.1;
        let (before, after) = (translated(&objects), translated(&broken));
        for (other, plan) in before.plans.iter().filter(|(other, _)| **other != name) {
            // A Gateway that shares a login with the invalid one keeps its sessions, but seals new ones with its own keys.
            let mut plan = plan.clone();
            for policy in before.plans.get(&name).iter().flat_map(|invalid| invalid.config.access_policies.keys()) {
                if let Some(login) = Arc::make_mut(&mut plan.config).domain_logins.get_mut(policy) {
                    let is_shared = after.plans[other].config.domain_logins.get(policy).is_some_and(|now| now.is_shared);
                    Arc::make_mut(login).is_shared &= is_shared;
                }
            }
            prop_assert_eq!(&plan, &after.plans[other]);
            prop_assert_eq!(&before.statuses.gateways[other], &after.statuses.gateways[other]);
        }
        let sets = sets_of(&objects, &name);
        let others = |it: &Translation| {
            let sets = it.statuses.listener_sets.iter().filter(|(key, _)| !sets.contains(key));
            sets.map(|(key, status)| (key.clone(), status.clone())).collect::<Vec<_>>()
        };
        prop_assert_eq!(others(&before), others(&after));
        let parents: Vec<ObjectKey> = sets.iter().chain([&name]).cloned().collect();
        prop_assert_eq!(parents_without(&before, &parents), parents_without(&after, &parents));
    }

    #[test]
    fn listener_set_that_cannot_be_served_takes_nothing_from_others(
        objects in graph(), which in any::<Index>(), protocol in prop::sample::select(vec!["example.com/quic", "ODD"]),
    ) {
        let sets: Vec<usize> = (0..objects.len()).filter(|at| kind(&objects[*at]) == "ListenerSet").collect();
        prop_assume!(!sets.is_empty());
        let at = sets[which.index(sets.len())];
        let name = key(&objects[at]);
        let (mut broken, mut without) = (objects.clone(), objects);
        for listener in broken[at]["spec"]["listeners"].as_array_mut().expect("a ListenerSet has listeners") {
            listener["protocol"] = protocol.into();
        }
        without.remove(at);
        let (broken, without) = (translated(&broken), translated(&without));
        let configs = |it: &Translation| it.plans.values().map(|plan| plan.config.clone()).collect::<Vec<_>>();
        prop_assert_eq!(configs(&broken), configs(&without));
        prop_assert_eq!(&broken.statuses.gateways, &without.statuses.gateways);
        let mut sets = broken.statuses.listener_sets.clone();
        sets.remove(&name);
        prop_assert_eq!(&sets, &without.statuses.listener_sets);
    }
}

/// ListenerSets of one port more than a Gateway may have: the last one gets none.
#[test]
fn ports_of_a_gateway_are_bounded() {
    const GROUP: &str = "gateway.networking.k8s.io/v1";
    let listener = |port: usize| json!({ "name": format!("p{port}"), "port": port, "protocol": "HTTP" });
    let set = |number: usize| {
        let ports = 1_000 + 64 * number..1_000 + 64 * (number + 1);
        json!({ "apiVersion": GROUP, "kind": "ListenerSet", "metadata": { "name": format!("s{number}"), "namespace": "a" },
            "spec": { "parentRef": { "name": "w" }, "listeners": ports.map(listener).collect::<Vec<_>>() } })
    };
    let gateway = json!({ "apiVersion": GROUP, "kind": "Gateway", "metadata": { "name": "w", "namespace": "a" },
        "spec": { "gatewayClassName": "postern", "listeners": [listener(80)],
            "allowedListeners": { "namespaces": { "from": "Same" } } } });
    let objects: Vec<Value> = (0..6).map(set).chain([gateway]).collect();
    let translation = translated(&objects);
    let ports = translation.plans.values().map(|plan| plan.config.listeners.len()).sum::<usize>();
    assert_eq!(ports, 1 + 4 * 64, "one set may pass the bound");
    let last = &translation.statuses.listener_sets[&ObjectKey::new("a", "s4")].listeners[0].conditions;
    let reasons: Vec<&str> = last.iter().map(|condition| condition.reason.as_str()).collect();
    assert_eq!(reasons, ["TooManyListeners", "NoConflicts", "Invalid", "ResolvedRefs"]);
}

/// A kind that no graph has is one that the laws say nothing about.
#[test]
fn graphs_have_objects_of_every_kind() {
    let mut runner = TestRunner::deterministic();
    let mut missing: BTreeSet<&str> = Kind::all().map(Kind::as_str).collect();
    for _ in 0..200 {
        let graph = graph().new_tree(&mut runner).expect("a graph").current();
        graph.iter().for_each(|object| _ = missing.remove(kind(object)));
    }
    assert!(missing.is_empty(), "tests/support/src/graphs.rs makes no {missing:?}");
}

fn snapshot(objects: &[Value]) -> Snapshot {
    let mut snapshot = Snapshot::default();
    snapshot.settings.claim = Claim::OurAndMissingClasses;
    for object in objects {
        snapshot.objects.insert(postern_translate_support::object(object.clone()));
    }
    snapshot
}

fn named(object: Value) -> ((String, ObjectKey), Value) {
    ((kind(&object).to_owned(), key(&object)), object)
}

fn translated(objects: &[Value]) -> Translation {
    translate(&snapshot(objects))
}

fn kind(object: &Value) -> &str {
    object["kind"].as_str().unwrap_or_default()
}

fn key(object: &Value) -> ObjectKey {
    let text = |field: &str| object["metadata"][field].as_str().unwrap_or_default().to_owned();
    ObjectKey::new(text("namespace"), text("name"))
}

/// The backends that no route names: those of the listeners' filters, collectors, and the Services of error pages.
fn of_listeners(config: &Config) -> impl Iterator<Item = &BackendKey> {
    config
        .listeners
        .values()
        .flat_map(|listener| &listener.filters)
        .filter_map(Filter::backend)
        .chain(config.collectors())
        .chain(config.traffic_policies.values().flat_map(|policy| policy.backends()))
        .chain(config.access_policies.values().flat_map(|policy| policy.backends()))
        .chain(config.rate_limit_policies.values().filter_map(|policy| policy.backend()))
}

/// A config without a route and the backends that only it needs.
fn without(config: &Config, route: &RouteName) -> Config {
    let mut config = config.clone();
    config.routes.remove(route);
    config.layer4_routes.remove(route);
    config.route_policies.remove(route);
    let named = policies::named(&config);
    config.traffic_policies.retain(|name, _| named.contains(name));
    config.route_limits.remove(route);
    let limits = policies::limits(&config);
    config.rate_limit_policies.retain(|name, _| limits.contains(name));
    let guards = policies::guards(&config);
    config.access_policies.retain(|name, _| guards.contains(name));
    let http = config.routes.values().flat_map(|route| route.rules.iter().flat_map(RouteRule::backends));
    let layer4 = config.layer4_routes.values().flat_map(|route| route.backends());
    let mut needed: Vec<_> = http.chain(layer4).chain(of_listeners(&config)).cloned().collect();
    // Standbys go with their targets, and have no fallback unless something else needs them.
    config.backend_settings.for_each_mut(|key, settings| {
        if !needed.contains(key) {
            let settings = Arc::make_mut(settings);
            settings.fallback = None;
            settings.origins.remove("fallback");
        }
    });
    config.backend_settings.retain(|_, settings| !settings.origins.is_empty());
    needed.extend(
        config.backend_settings.values().filter_map(|settings| Some(settings.fallback.clone()?.backend)),
    );
    config.backends.retain(|key, _| needed.contains(key));
    config.backend_settings.retain(|key, _| needed.contains(key));
    // What TLS with backends needs goes with them.
    let (mut authorities, mut certificates) = (BTreeSet::new(), BTreeSet::new());
    for tls in config.backends.values().filter_map(|backend| backend.tls.clone()) {
        authorities.extend(tls.authorities);
        certificates.extend(tls.client_certificate);
    }
    for listener in config.listeners.values() {
        if let Protocol::Https { certificates: own, client_validation } = listener.protocol.clone() {
            certificates.extend(own);
            authorities.extend(
                client_validation.into_iter().flat_map(|it| [it.authorities, it.revocation_lists].concat()),
            );
        }
    }
    config.authorities.retain(|key, _| authorities.contains(key));
    config.certificates.retain(|key, _| certificates.contains(key));
    config
}

/// The statuses of Gateways but for their counts of routes: a route that is not accepted any more does not count.
fn uncounted(translation: &Translation) -> SharedMap<ObjectKey, Arc<postern_translate::api::GatewayStatus>> {
    let mut gateways = translation.statuses.gateways.clone();
    gateways
        .for_each_mut(|_, it| Arc::make_mut(it).listeners.iter_mut().for_each(|it| it.attached_routes = 0));
    gateways
}

/// The same of ListenerSets.
fn uncounted_sets(translation: &Translation) -> SharedMap<ObjectKey, Arc<ListenerSetStatus>> {
    let mut sets = translation.statuses.listener_sets.clone();
    sets.for_each_mut(|_, it| Arc::make_mut(it).listeners.iter_mut().for_each(|it| it.attached_routes = 0));
    sets
}

/// The ListenerSets that name a Gateway.
fn sets_of(objects: &[Value], gateway: &ObjectKey) -> Vec<ObjectKey> {
    let names_it = |set: &&Value| {
        let parent = &set["spec"]["parentRef"];
        let namespace = parent["namespace"].as_str().or(set["metadata"]["namespace"].as_str());
        (namespace, parent["name"].as_str()) == (Some(&*gateway.namespace), Some(&*gateway.name))
    };
    objects.iter().filter(|object| kind(object) == "ListenerSet").filter(names_it).map(key).collect()
}

type RouteStatuses = SharedMap<RouteName, Arc<RouteStatus>>;

fn routes_without(translation: &Translation, route: &RouteName) -> RouteStatuses {
    let mut routes = without_risks(translation);
    routes.remove(route);
    routes
}

/// The statuses of routes without their risks, which compare a route with others and so have to follow those.
fn without_risks(translation: &Translation) -> RouteStatuses {
    let mut routes = translation.statuses.routes.clone();
    routes.for_each_mut(|name, status| {
        for condition in Arc::make_mut(status).parents.iter_mut().flat_map(|parent| &mut parent.conditions) {
            for found in translation.risks.iter().filter(|found| found.object == name.key) {
                let starts = [". Warning: ", "; "]
                    .map(|separator| condition.message.find(&format!("{separator}{}", found.risk)));
                starts.into_iter().flatten().for_each(|start| condition.message.truncate(start));
            }
        }
    });
    routes
}

/// What routes are told of other parents than these.
fn parents_without(translation: &Translation, parents: &[ObjectKey]) -> RouteStatuses {
    let mut routes = without_risks(translation);
    for name in translation.statuses.routes.keys() {
        Arc::make_mut(&mut routes[name]).parents.retain(|parent| {
            let reference = &parent.parent_ref;
            let namespace = reference.namespace.as_deref().unwrap_or_default();
            !parents.contains(&ObjectKey::new(namespace, &*reference.name))
        });
    }
    routes.retain(|_, status| !status.parents.is_empty());
    routes
}
