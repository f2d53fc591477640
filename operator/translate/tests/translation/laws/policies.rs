//! The laws for Postern's own policies, on objects that nearly always refer to each other.

use std::collections::BTreeSet;

use postern_config::{Config, PolicyName, RouteName, TrafficField, TrafficPolicy, inherit};
use postern_translate::kinds::Kind;
use postern_translate::snapshot::{Hosts, Observed, ObservedGateway, Snapshot};
use postern_translate::{LastGood, Translation, Translator, translate};
use postern_translate_support::{
    access_policies, class_policies, object, rate_limit_policies, traffic_policies,
};
use proptest::prelude::*;
use proptest::sample::{Index, select};
use serde_json::{Value, json};

use super::{key, kind, rivals, snapshot};

const GROUP: &str = "gateway.networking.k8s.io/v1";
const TARGETS: &[&str] = &[
    "Gateway/open",
    "Gateway/open/http",
    "Gateway/second",
    "ListenerSet/extra",
    "ListenerSet/extra/more",
    "HTTPRoute/r0",
    "HTTPRoute/r1",
    "HTTPRoute/r1/first",
    "HTTPRoute/r2/second",
];

proptest! {
    #![proptest_config(postern_translate_support::cases(64))]

    #[test]
    fn single_changes_translate_to_what_their_result_does(
        first in world(),
        steps in prop::collection::vec((any_change(), prop::bool::weighted(0.25), 0..12_u8), 50),
    ) {
        let (mut translator, mut last_good, mut snapshot) = (Translator::default(), LastGood::default(), served(&first));
        snapshot.last_good = last_good.follow(&snapshot.objects);
        let mut before = translator.translate(&snapshot);
        for (changed, goes, report) in steps {
            match goes {
                true => snapshot.objects.remove(Kind::find(kind(&changed)).expect("a known kind"), &key(&changed)),
                false => _ = snapshot.objects.insert(object(changed.clone())),
            }
            snapshot.last_good = last_good.follow(&snapshot.objects);
            if !translator.is_affected(&snapshot) {
                prop_assert_eq!(&translate(&snapshot), &before, "{} affects nothing", changed);
            }
            if let Some(observed) = reported(&before, report) {
                snapshot.observed = observed;
            }
            before = translator.translate(&snapshot);
            prop_assert_eq!(&before, &translate(&snapshot), "after {}", changed);
        }
    }

    #[test]
    fn configurations_have_exactly_the_policies_that_they_name(objects in world()) {
        for plan in translate(&served(&objects)).plans.values() {
            let config = &plan.config;
            prop_assert_eq!(named(config), config.traffic_policies.keys().cloned().collect::<BTreeSet<_>>());
            prop_assert_eq!(guards(config), config.access_policies.keys().cloned().collect::<BTreeSet<_>>());
            prop_assert_eq!(limits(config), config.rate_limit_policies.keys().cloned().collect::<BTreeSet<_>>());
            prop_assert!(config.listener_limits.keys().all(|name| config.listeners.contains_key(name)));
            prop_assert!(config.route_limits.keys().all(|name| config.routes.contains_key(name)));
            let keys = config.rate_limit_policies.values().flat_map(|it| &it.limits).map(|it| it.max_keys);
            // A limit beyond the quota keeps up to 1,024 keys.
            prop_assert!(keys.filter(|keys| *keys > 1024).sum::<u32>() <= 1 << 22, "all policies are in one namespace");
            prop_assert!(super::of_listeners(config).all(|key| config.backends.contains_key(key)));
            prop_assert!(config.listener_policies.keys().all(|name| config.listeners.contains_key(name)));
            prop_assert!(config.route_policies.keys().all(|name| config.routes.contains_key(name)));
            for (name, origin) in config.listeners.keys().filter_map(|it| Some((it, it.split_once(':')?.0))) {
                prop_assert_eq!(config.listener_policies.get(name), config.listener_policies.get(origin));
                prop_assert_eq!(config.listener_limits.get(name), config.listener_limits.get(origin));
                prop_assert_eq!(&config.listeners[name].guards, &config.listeners[origin].guards);
            }
        }
    }

    /// Names only break ties, so it does not matter which of two policies of different ages has which name or comes first.
    #[test]
    fn order_of_policies_changes_nothing_but_ties(
        (objects, order) in (world(), Just(Vec::from_iter(0..5_usize)).prop_shuffle()),
    ) {
        let (mut aged, mut renamed) = (Vec::new(), Vec::new());
        for mut object in objects {
            let mut name = object["metadata"]["name"].clone();
            if kind(&object) == "TrafficPolicy" && key(&object).name.starts_with('p') {
                let number: usize = key(&object).name[1..].parse().expect("a number");
                object["metadata"]["creationTimestamp"] = format!("2026-01-0{}T00:00:00Z", number + 1).into();
                name = format!("p{}", order[number]).into();
            }
            aged.push(object.clone());
            object["metadata"]["name"] = name;
            renamed.push(object);
        }
        prop_assert_eq!(effective(&aged, |_| true), effective(&renamed, |_| true));
    }

    #[test]
    fn broken_policy_changes_no_other_rule(
        objects in world(), route in 0..3_usize, mistake in mistakes(), which in any::<Index>(),
    ) {
        let name = format!("r{route}");
        let with = |target: &str, mut spec: Value| {
            spec["targetRefs"] = json!([traffic_policies::target(target)]);
            let metadata = json!({ "name": "broken", "namespace": "left" });
            let policy = json!({ "apiVersion": "postern.dev/v1alpha1", "kind": "TrafficPolicy", "metadata": metadata, "spec": spec });
            [objects.clone(), vec![policy]].concat()
        };
        // What is left of a policy applies to its own target alone.
        let mut partly = mistake.clone();
        partly["requestBuffer"] = json!({ "size": "1Ki" });
        let is_other = |route: &RouteName| route.key.name != name;
        prop_assert_eq!(effective(&with(&format!("HTTPRoute/{name}"), partly), is_other), effective(&objects, is_other));
        // If nothing is left, it changes nothing at all, although it is the oldest. An invalid body limit is the smallest one.
        let target = which.get::<&str>(TARGETS);
        let expected = match mistake.get("requestBody") {
            Some(_) => with(target, json!({ "requestBody": { "max": 1 } })),
            None => objects.clone(),
        };
        prop_assert_eq!(effective(&with(target, mistake), |_| true), effective(&expected, |_| true));
    }
}

/// Returns the names of the policies that listeners and routes have.
pub(super) fn named(config: &Config) -> BTreeSet<PolicyName> {
    let of_listeners = config.listener_policies.values().flat_map(|levels| levels.iter());
    let of_routes = config.route_policies.values().flat_map(|it| it.rules.values().chain([&it.route]));
    of_listeners.chain(of_routes).flatten().cloned().collect()
}

/// Returns the value of each setting for each listener and rule of some routes.
fn effective(objects: &[Value], is_wanted: impl Fn(&RouteName) -> bool) -> Vec<String> {
    let mut lines = Vec::new();
    for (gateway, plan) in &translate(&served(objects)).plans {
        let config = &plan.config;
        for (name, route) in config.routes.iter().filter(|(name, _)| is_wanted(name)) {
            let places = route
                .attachments
                .iter()
                .flat_map(|it| route.rules.iter().map(move |rule| (&it.listener, rule)));
            for (listener, rule) in places {
                let values = TrafficField::ALL.map(|field| {
                    let found =
                        inherit(config.traffic_levels(listener, Some((name, rule.index))), |policy| {
                            let policy: &TrafficPolicy = &config.traffic_policies[policy];
                            policy.sets(field).then(|| {
                                (json!(policy)[field.as_str()].take(), policy.enforce.contains(&field))
                            })
                        });
                    found.map(|it| it.value)
                });
                lines.push(format!("{gateway} {listener} {name} {rule:?}: {values:?}"));
            }
        }
    }
    lines
}

fn served(objects: &[Value]) -> Snapshot {
    let mut snapshot = snapshot(objects);
    snapshot.settings.hosts = Hosts { ingresses: true, have_owners: true, cross_namespace_paths: false };
    snapshot
}

/// Returns what data planes say of a translation now and then: that they have it, that they refuse a policy, or nothing.
fn reported(translation: &Translation, choice: u8) -> Option<Observed> {
    let refused = ["traffic-policy/left/p0", "listener-limits/http", "backend-settings/left/s0:80"]
        .into_iter()
        .filter(|_| choice == 3);
    let refused = refused.map(|key| (key.parse().expect("a key"), "it is new".to_owned()));
    let gateways = translation.policy_generations.iter().map(|(key, policies)| {
        let (acknowledged_policies, refused) = (Some(policies.clone()), refused.clone().collect());
        (key.clone(), ObservedGateway { acknowledged_policies, refused, ..ObservedGateway::default() })
    });
    match choice {
        0..=3 => Some(Observed::Known(gateways.collect())),
        4 => Some(Observed::Assumed),
        _ => None,
    }
}

/// Returns the AccessPolicies that the levels of listeners and routes name.
pub(super) fn guards(config: &Config) -> BTreeSet<PolicyName> {
    let rules = config.routes.values().flat_map(|route| &route.rules).map(|rule| &rule.guards);
    let layer4 = config.layer4_routes.values().map(|route| &route.guards);
    let all = config.listeners.values().map(|listener| &listener.guards).chain(rules).chain(layer4);
    all.flat_map(|guards| &guards.levels).flatten().cloned().collect()
}

/// Returns the RateLimitPolicies that listeners and routes name.
pub(super) fn limits(config: &Config) -> BTreeSet<PolicyName> {
    let of_listeners = config.listener_limits.values().map(|it| &**it);
    let of_routes = config.route_limits.values().flat_map(|it| it.rules.values().chain([&it.route]));
    of_listeners.chain(of_routes).flatten().map(|it| it.policy.clone()).collect()
}

fn mistakes() -> impl Strategy<Value = Value> {
    let missing = json!({ "contentType": "text/html", "configMapRef": { "name": "nowhere", "key": "a" } });
    select(vec![
        json!({ "retry": { "codes": [200] }, "enforce": ["retry"] }),
        json!({ "requestBody": { "max": "-1" }, "surprise": 1 }),
        json!({ "compression": { "types": ["html"] }, "enforce": ["compression", "requestBody"] }),
        json!({ "errorResponses": [{ "statuses": [503], "bodies": [missing] }], "enforce": ["errorResponses"] }),
        json!({ "errorResponses": [{ "statuses": [503], "backendRef": { "name": "web", "namespace": "right", "port": 80 } }] }),
    ])
}

fn world() -> impl Strategy<Value = Vec<Value>> {
    (prop::option::of(platform()), prop::collection::vec(any_object(), 30))
        .prop_map(|(platform, objects)| [rivals::contested(), platform.unwrap_or_default(), objects].concat())
}

/// Returns the class of the Gateways, with its policies.
fn platform() -> impl Strategy<Value = Vec<Value>> {
    class_policies::platform("open", ["left", "right"])
}

fn any_change() -> impl Strategy<Value = Value> {
    let of_platform =
        (platform(), any::<Index>()).prop_map(|(all, index)| all[index.index(all.len())].clone());
    prop_oneof![4 => any_object().boxed(), 1 => of_platform.boxed()]
}

/// Returns an object for the Gateway of [`rivals::contested`]. Many have the same name.
fn any_object() -> impl Strategy<Value = Value> {
    let traffic =
        (0..5, traffic_policies::policy(TARGETS)).prop_map(|(number, it)| (format!("p{number}"), it));
    let access = (0..4, access_policies::policy(TARGETS)).prop_map(|(number, it)| (format!("a{number}"), it));
    let limits = (0..4, rate_limit_policies::policy(TARGETS, &[64, 1 << 21, 1 << 22]));
    let limits = limits.prop_map(|(number, it)| (format!("l{number}"), it));
    let own = prop_oneof![6 => traffic, 5 => access, 5 => limits, 2 => backend_policy(), 5 => route(), 3 => parent(), 3 => support()];
    let own = (own, prop::option::of(select(&["gold", "tin"][..])), 1..3).prop_map(
        |((name, mut object), tier, generation)| {
            let labels = tier.map(|tier| json!({ "tier": tier }));
            object["metadata"] =
                json!({ "name": name, "namespace": "left", "labels": labels, "generation": generation });
            object
        },
    );
    prop_oneof![8 => own, 1 => rivals::rival()]
}

fn route() -> impl Strategy<Value = (String, Value)> {
    let parents = vec![
        json!({ "name": "open" }),
        json!({ "name": "second" }),
        json!({ "kind": "ListenerSet", "name": "extra" }),
    ];
    let parents = prop::sample::subsequence(parents, 1..3);
    (0..3, parents, prop::option::of(0..2), 0..2).prop_map(|(number, parents, attempts, service)| {
        let backends = json!([{ "name": format!("s{service}"), "port": 80 }]);
        let rules = json!([
            { "name": "first", "backendRefs": backends, "retry": attempts.map(|it| json!({ "attempts": it })) },
            { "name": (service == 0).then_some("second"), "matches": [{ "path": { "value": "/b" } }] },
        ]);
        let spec = json!({ "parentRefs": parents, "hostnames": ["a.test"], "rules": rules });
        (format!("r{number}"), json!({ "apiVersion": GROUP, "kind": "HTTPRoute", "spec": spec }))
    })
}

fn parent() -> impl Strategy<Value = (String, Value)> {
    (any::<bool>(), select(&["HTTP", "HTTP", "TCP"][..])).prop_map(|(is_set, protocol)| {
        let listeners = |port: u16| json!([{ "name": "more", "port": port, "protocol": protocol }]);
        let (name, kind, spec) = match is_set {
            true => (
                "extra",
                "ListenerSet",
                json!({ "parentRef": { "name": "second" }, "listeners": listeners(81) }),
            ),
            false => (
                "second",
                "Gateway",
                json!({ "gatewayClassName": "open", "listeners": listeners(80),
                "allowedListeners": { "namespaces": { "from": "Same" } } }),
            ),
        };
        (name.to_owned(), json!({ "apiVersion": GROUP, "kind": kind, "spec": spec }))
    })
}

fn support() -> impl Strategy<Value = (String, Value)> {
    let pages = select(vec![json!({ "sorry": "one" }), json!({ "sorry": "two" }), json!({})]);
    let pages = pages.prop_map(|data| {
        ("pages".to_owned(), json!({ "apiVersion": "v1", "kind": "ConfigMap", "data": data }))
    });
    let service = (0..2, select(&["http", "other"][..])).prop_map(|(number, port)| {
        let spec = json!({ "ports": [{ "name": port, "port": 80 }] });
        (format!("s{number}"), json!({ "apiVersion": "v1", "kind": "Service", "spec": spec }))
    });
    prop_oneof![1 => pages, 2 => service]
}

fn backend_policy() -> impl Strategy<Value = (String, Value)> {
    let specs = vec![
        json!({ "targetRefs": [{ "group": "", "kind": "Service", "name": "s0", "sectionName": "http" }] }),
        json!({ "targetRefs": [{ "group": "", "kind": "Service", "name": "s0" }], "enforce": ["limits"] }),
        json!({ "targetSelectors": [{ "kind": "Service", "matchLabels": { "tier": "gold" } }] }),
    ];
    (0..3, select(specs)).prop_map(|(number, mut spec)| {
        spec["limits"] = json!({ "requests": 1 + number });
        (
            format!("b{number}"),
            json!({ "apiVersion": "postern.dev/v1alpha1", "kind": "BackendPolicy", "spec": spec }),
        )
    })
}
