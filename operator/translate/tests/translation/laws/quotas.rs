//! Laws of quotas: what is beyond one is as if it were not there, and takes nothing from what is within. Only a protected route
//! remains, and fails.

use std::collections::BTreeSet;

use postern_config::{RouteName, RuleAction};
use postern_translate::kinds::Kind;
use postern_translate::snapshot::Quotas;
use postern_translate::{Translation, translate};
use postern_translate_support::graphs::graph;
use proptest::prelude::*;
use proptest::sample::Index;
use serde_json::Value;

use super::{key, kind, snapshot};

proptest! {
    #![proptest_config(postern_translate_support::cases(256))]

    #[test]
    fn routes_beyond_a_quota_are_as_if_they_were_not_there(mut objects in graph(), quotas in quotas()) {
        let mut all = limited(&objects, quotas);
        while let failing = failing_routes(&all) && !failing.is_empty() {
            objects.retain(|object| name(object).is_none_or(|name| !failing.contains(&name)));
            all = limited(&objects, quotas);
        }
        let (within, beyond) = judged(&all);
        prop_assert!(within.len() <= 2 * quotas.routes, "there are two namespaces");
        objects.retain(|object| name(object).is_none_or(|name| !beyond.contains(&name)));
        let mut rest = limited(&objects, quotas);
        // A policy tells its author which of its targets do not exist, and a route beyond a quota does exist.
        for policy in objects.iter().filter(|it| it["spec"].to_string().contains("Route")) {
            let Some(own) = [Kind::AccessPolicy, Kind::RateLimitPolicy, Kind::TrafficPolicy].into_iter().find(|it| kind(policy) == *it) else { continue };
            let name = (own, key(policy));
            if beyond.iter().any(|route| route.key.namespace == name.1.namespace) {
                all.statuses.descendants.remove(&name);
                rest.statuses.descendants.remove(&name);
            }
        }
        all.statuses.routes.retain(|name, _| !beyond.contains(name));
        prop_assert_eq!(&all.plans, &rest.plans);
        prop_assert_eq!(&all.policy_generations, &rest.policy_generations);
        prop_assert_eq!(&all.statuses, &rest.statuses);
    }

    #[test]
    fn route_that_goes_takes_no_quota_from_others(mut objects in graph(), which in any::<Index>(), quotas in quotas()) {
        let (mut before, _) = judged(&limited(&objects, quotas));
        let routes: Vec<usize> = (0..objects.len()).filter(|at| name(&objects[*at]).is_some()).collect();
        let gone = objects.remove(routes[which.index(routes.len())]);
        before.retain(|route| Some(route) != name(&gone).as_ref());
        let (after, _) = judged(&limited(&objects, quotas));
        prop_assert!(before.is_subset(&after), "{before:?} were served, and now {after:?}");
    }

    #[test]
    fn listeners_of_a_namespace_are_bounded(objects in graph(), listeners in 1..5_usize) {
        let translation = limited(&objects, Quotas { listeners, ..Quotas::default() });
        for namespace in ["a", "b"] {
            let served = translation.plans.iter().flat_map(|(gateway, plan)| {
                plan.config.listeners.keys().map(move |name| match name.split_once('/') {
                    Some((namespace, _)) => namespace,
                    None => gateway.namespace.as_str(),
                })
            });
            prop_assert!(served.filter(|of| *of == namespace).count() <= listeners);
        }
    }
}

fn quotas() -> impl Strategy<Value = Quotas> {
    (1..4_usize, 1..8_usize).prop_map(|(routes, rules)| Quotas { routes, rules, ..Quotas::default() })
}

fn limited(objects: &[Value], quotas: Quotas) -> Translation {
    let mut snapshot = snapshot(objects);
    snapshot.settings.quotas = quotas;
    translate(&snapshot)
}

/// The routes with a status: those within the quotas, and those beyond.
fn judged(translation: &Translation) -> (BTreeSet<RouteName>, BTreeSet<RouteName>) {
    let (beyond, within): (Vec<_>, Vec<_>) = translation.statuses.routes.iter().partition(|(_, status)| {
        let mut conditions = status.parents.iter().flat_map(|parent| &parent.conditions);
        conditions.any(|condition| condition.reason == "QuotaExceeded")
    });
    let names = |routes: Vec<(&RouteName, _)>| routes.into_iter().map(|(name, _)| name.clone()).collect();
    (names(within), names(beyond))
}

/// The routes beyond the quotas whose statuses say that they are protected. Checks that they forward nothing.
fn failing_routes(translation: &Translation) -> BTreeSet<RouteName> {
    let (_, mut beyond) = judged(translation);
    beyond.retain(|name| {
        translation.statuses.routes[name].parents[0].conditions[0].message.contains("is protected")
    });
    for config in translation.plans.values().map(|plan| &plan.config) {
        let mut rules =
            beyond.iter().filter_map(|name| config.routes.get(name)).flat_map(|route| &route.rules);
        assert!(rules.all(|rule| matches!(rule.action, RuleAction::Fail(_))));
        assert!(
            beyond
                .iter()
                .filter_map(|name| config.layer4_routes.get(name))
                .all(|route| route.backends.is_empty())
        );
    }
    beyond
}

/// The name of a route.
fn name(object: &Value) -> Option<RouteName> {
    Some(RouteName { key: key(object), kind: kind(object).parse().ok()? })
}
