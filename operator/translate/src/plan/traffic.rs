//! Where TrafficPolicies are attached: to listeners, routes and rules.

use std::collections::BTreeSet;
use std::sync::Arc;

use postern_api::kinds::RouteObject;
use postern_api::types::TrafficPolicy;
use postern_config::{
    self as config, DefaultRetry, PolicyLevel, PolicyName, Route, RouteName, RoutePolicies, TrafficField,
    inherit,
};

use super::attached::{Planned, PolicyPlan, PolicyPlans};
use crate::inputs::targets::Target;
use crate::policy::traffic::TrafficPolicies;
use crate::policy::{Attached, AttachedPolicy, named_guards};
use crate::route::rules::ServedRoute;
use crate::stage::Context;

/// The TrafficPolicies of the Gateways that have any.
pub(crate) type TrafficPlans = PolicyPlans<TrafficPolicy>;

impl Planned for TrafficPolicy {
    type Translated = TrafficPolicies;
    type Settings = config::TrafficPolicy;
    type OnListener = Arc<Vec<PolicyLevel>>;
    type OnRoute = Arc<RoutePolicies>;
    /// Routes depend on inherited settings here: the configuration records that a rule turns retries off only if the rule would
    /// otherwise inherit retries from a policy.
    const TRACKS_INHERITANCE: bool = true;

    fn of_listener(levels: &[Vec<AttachedPolicy<'_, Self>>]) -> Self::OnListener {
        Arc::new(named_guards(levels).levels)
    }

    fn of_route(
        plan: &mut PolicyPlan<Self>,
        context: &Context<'_>,
        name: &RouteName,
        route: &ServedRoute,
    ) -> Option<Self::OnRoute> {
        let route = route.http()?;
        let object = context.inputs.route(name)?.object;
        let target = Target::route(name);
        let attached = Attached::<TrafficPolicy>::new(&context.inputs, &target);
        let level = |section: Option<&str>| -> PolicyLevel {
            attached.iter().filter(|it| it.section == section).map(|it| it.key.to_string()).collect()
        };
        let rules =
            route.rules.iter().filter_map(|rule| Some((rule.index, level(Some(rule.name.as_deref()?)))));
        let rules = rules.filter(|(_, level)| !level.is_empty()).collect();
        let mut policies = RoutePolicies { route: level(None), rules, without_retries: Vec::new() };
        for index in route.rules.iter().map(|rule| rule.index).filter(|it| turns_retries_off(object, *it)) {
            plan.inheriting.insert(name.clone());
            if plan.inherits_retries(context, route, &policies, index) {
                policies.without_retries.push(index);
            }
        }
        (policies != RoutePolicies::default()).then(|| Arc::new(policies))
    }

    fn on_listener(entry: &Self::OnListener) -> Vec<&PolicyName> {
        entry.iter().flatten().collect()
    }

    fn on_route(entry: &Self::OnRoute) -> Vec<&PolicyName> {
        entry.route.iter().chain(entry.rules.values().flatten()).collect()
    }

    fn update(plan: &mut PolicyPlan<Self>, context: &Context<'_>, outdated: &BTreeSet<PolicyName>) {
        for name in outdated.iter().filter(|name| plan.uses.contains_key(*name)) {
            plan.config.policies.set(name, settings(context, name).cloned());
        }
    }

    fn without_secrets(settings: &Self::Settings) -> Self::Settings {
        Self::Settings { error_responses: None, ..settings.clone() }
    }
}

impl PolicyPlan<TrafficPolicy> {
    /// Returns whether policies would have the requests of a rule retried on any of its listeners.
    fn inherits_retries(
        &self,
        context: &Context<'_>,
        route: &Route,
        own: &RoutePolicies,
        rule: usize,
    ) -> bool {
        route.attachments.iter().any(|attachment| {
            let above = self.config.listeners.get(&attachment.listener).into_iter().flat_map(|it| it.iter());
            let retry = inherit(above.chain([&own.route]).chain(own.rules.get(&rule)), |name| {
                let policy = settings(context, name)?;
                Some((policy.retry.as_ref()?, policy.enforce.contains(&TrafficField::Retry)))
            });
            retry.is_some_and(|retry| *retry.value != DefaultRetry::Off)
        })
    }
}

fn settings<'a>(context: &Context<'a>, name: &str) -> Option<&'a Arc<config::TrafficPolicy>> {
    Some(&context.results::<TrafficPolicies>().peek(&name.parse().ok()?)?.settings)
}

fn turns_retries_off(route: RouteObject<'_>, rule: usize) -> bool {
    let RouteObject::HttpRoute(route) = route else { return false };
    let retry = route.spec.rules.get(rule).and_then(|rule| rule.retry.as_ref());
    retry.is_some_and(|retry| retry.attempts == Some(0))
}
