//! Where AccessPolicies are attached. Their names are written into the listeners and routes that they protect.

use std::collections::BTreeSet;
use std::sync::Arc;

use postern_api::types::AccessPolicy;
use postern_config::{self as config, Config, Guards, ObjectKey, PolicyName, RouteName};

use super::attached::{Planned, PolicyPlan, PolicyPlans};
use crate::inputs::Inputs;
use crate::inputs::targets::Target;
use crate::policy::access::{AccessPolicies, closes_layer4};
use crate::policy::{Attached, AttachedPolicy, Scope, levels, named_guards};
use crate::refusal::Reason;
use crate::route::rules::ServedRoute;
use crate::stage::Context;

/// The AccessPolicies of the Gateways that have any.
pub(crate) type AccessPlans = PolicyPlans<AccessPolicy>;

impl Planned for AccessPolicy {
    type Translated = AccessPolicies;
    type Settings = config::AccessPolicy;
    type OnListener = Guards;
    type OnRoute = ServedRoute;

    const COVERS_LAYER4: bool = true;

    fn of_listener(levels: &[Vec<AttachedPolicy<'_, Self>>]) -> Self::OnListener {
        let named = levels.iter().flatten().filter(|policy| policy.section.is_some());
        let needing_http = named.filter(|policy| closes_layer4(&policy.object.spec));
        Guards {
            needing_http: needing_http.map(|policy| policy.key.to_string()).collect(),
            ..named_guards(levels)
        }
    }

    fn of_route(
        _: &mut PolicyPlan<Self>,
        context: &Context<'_>,
        name: &RouteName,
        route: &ServedRoute,
    ) -> Option<Self::OnRoute> {
        let (inputs, target) = (&context.inputs, Target::route(name));
        Attached::<AccessPolicy>::new(inputs, &target).iter().next()?;
        let mut route = route.clone();
        match &mut route {
            ServedRoute::Http(route) => {
                for rule in &mut Arc::make_mut(route).rules {
                    let scope = Scope::default().rule(name, rule.name.as_deref());
                    let required = std::mem::take(&mut rule.guards.required);
                    rule.guards =
                        Guards { required, ..named_guards(&levels::<AccessPolicy>(inputs, &scope)) };
                }
            }
            ServedRoute::Layer4(route) => {
                Arc::make_mut(route).guards = named_guards(&layer4_levels(inputs, &target))
            }
        }
        (!Self::on_route(&route).is_empty()).then_some(route)
    }

    fn on_listener(entry: &Self::OnListener) -> Vec<&PolicyName> {
        entry.levels.iter().flatten().collect()
    }

    fn on_route(entry: &Self::OnRoute) -> Vec<&PolicyName> {
        match entry {
            ServedRoute::Http(route) => {
                route.rules.iter().flat_map(|it| &it.guards.levels).flatten().collect()
            }
            ServedRoute::Layer4(route) => route.guards.levels.iter().flatten().collect(),
        }
    }

    fn update(plan: &mut PolicyPlan<Self>, context: &Context<'_>, outdated: &BTreeSet<PolicyName>) {
        for name in outdated.iter().filter(|name| plan.uses.contains_key(*name)) {
            let policy = name.parse().ok().and_then(|key| context.results::<AccessPolicies>().peek(&key));
            plan.config.policies.set(name, policy.map(|policy| policy.settings.clone()));
        }
    }

    fn without_secrets(settings: &Self::Settings) -> Self::Settings {
        let refusal =
            Reason::RefNotPermitted.because("no ReferenceGrant lets this Gateway get the policy's Secrets");
        settings.with_fault((&refusal).into())
    }
}

impl AccessPlans {
    /// Returns a configuration whose listeners name the AccessPolicies that protect them.
    pub(super) fn guarded(&self, gateway: &ObjectKey, mut base: Arc<Config>) -> Arc<Config> {
        for (name, guards) in self.0.get(gateway).into_iter().flat_map(|plan| &plan.config.listeners) {
            let Some(mut listener) = base.listeners.get(name).cloned() else { continue };
            let edited = Arc::make_mut(&mut listener);
            edited.guards.clone_from(guards);
            if !edited.protocol.is_layer4() {
                edited.guards.needing_http.clear();
            }
            Arc::make_mut(&mut base).listeners.insert(name.clone(), listener);
        }
        base
    }

    /// Returns a route with the names of its AccessPolicies; `None` if no policy targets it.
    pub(super) fn route(&self, gateway: &ObjectKey, name: &RouteName) -> Option<&ServedRoute> {
        self.0.get(gateway)?.config.routes.get(name)
    }
}

/// Returns the AccessPolicies of a TCPRoute, TLSRoute or UDPRoute, grouped by level of attachment. The route's rules share their
/// traffic, and so are one level.
pub(crate) fn layer4_levels<'i>(
    inputs: &'i Inputs<'_>,
    route: &Target,
) -> Vec<Vec<AttachedPolicy<'i, AccessPolicy>>> {
    let (of_route, of_rules) =
        Attached::new(inputs, route).widened(inputs).partition(|it| it.section.is_none());
    [of_route, of_rules].into_iter().filter(|level: &Vec<_>| !level.is_empty()).collect()
}
