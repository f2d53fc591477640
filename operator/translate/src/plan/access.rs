//! The stage that finds the AccessPolicies of each Gateway, and writes their names into the listeners and routes that they protect.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_api::types::AccessPolicy;
use postern_config::{
    self as config, Config, Guards, Listener, ListenerName, ObjectKey, PolicyName, Protocol, RouteName,
    SharedMap,
};

use super::recount;
use super::traffic::Outdated;
use crate::gateway::Gateways;
use crate::inputs::targets::{ObjectKind, Target};
use crate::inputs::{Changes, Inputs};
use crate::policy::access::AccessPolicies;
use crate::policy::{Attached, AttachedPolicy, Scope, levels, named_guards};
use crate::route::RouteResults;
use crate::route::owners::Owners;
use crate::route::rules::ServedRoute;
use crate::stage::{Context, Stage};

/// The AccessPolicies of the Gateways that have any.
#[derive(Debug, Default)]
pub(crate) struct AccessPlans(BTreeMap<ObjectKey, AccessPlan>);

#[derive(Debug, Default)]
struct AccessPlan {
    policies: SharedMap<PolicyName, Arc<config::AccessPolicy>>,
    /// The guards of the listeners that have any. The listener of a single host is a copy of one of these.
    listeners: BTreeMap<ListenerName, Guards>,
    /// The routes that policies target, with their guards.
    routes: BTreeMap<RouteName, ServedRoute>,
    /// How often listeners and routes name each policy.
    uses: BTreeMap<PolicyName, usize>,
}

/// What has changed at one Gateway, apart from the content of its policies.
#[derive(Default)]
pub(crate) struct Reguarded {
    /// Whether any listener has other guards.
    pub(super) listeners: bool,
    /// The routes that are not what they were.
    pub(super) routes: Vec<RouteName>,
}

impl Stage for AccessPlans {
    /// The Gateways whose part of the configuration has changed.
    type Changed = BTreeMap<ObjectKey, Reguarded>;

    fn run(&mut self, context: &mut Context<'_>) -> Self::Changed {
        let mut changed = BTreeMap::new();
        if self.0.is_empty() && context.inputs.all::<AccessPolicy>().is_empty() {
            return changed;
        }
        let mut all = Outdated::of_targets::<AccessPolicy>(context);
        for name in context.changed::<AccessPolicies>().keys().map(ToString::to_string) {
            for (gateway, _) in self.0.iter().filter(|(_, plan)| plan.uses.contains_key(&name)) {
                all.entry(gateway.clone()).or_default().policies.insert(name.clone());
            }
        }
        let touched = context.changed::<Owners>();
        for (key, outdated) in all {
            let mut plan = self.0.remove(&key).unwrap_or_default();
            let Some(Some(gateway)) = context.results::<Gateways>().peek(&key) else { continue };
            let before = plan.policies.clone();
            let reguarded = plan.refresh(context, &key, &gateway.plan.config, outdated, touched.get(&key));
            if reguarded.listeners || !reguarded.routes.is_empty() || plan.policies != before {
                changed.insert(key.clone(), reguarded);
            }
            if !plan.uses.is_empty() {
                self.0.insert(key, plan);
            }
        }
        changed
    }

    fn is_affected(&self, _: &Inputs<'_>, _: &Changes) -> bool {
        // A change of the targets of policies matters by itself, and the rest follows from earlier stages.
        false
    }
}

impl AccessPlans {
    /// Returns the policies that the listeners and routes of a Gateway name.
    pub(super) fn policies(&self, gateway: &ObjectKey) -> SharedMap<PolicyName, Arc<config::AccessPolicy>> {
        self.0.get(gateway).map(|plan| plan.policies.clone()).unwrap_or_default()
    }

    /// Returns a configuration with the guards of its listeners.
    pub(super) fn guarded(&self, gateway: &ObjectKey, mut base: Arc<Config>) -> Arc<Config> {
        for (name, guards) in self.0.get(gateway).into_iter().flat_map(|plan| &plan.listeners) {
            let Some(mut listener) = base.listeners.get(name).cloned() else { continue };
            Arc::make_mut(&mut listener).guards.clone_from(guards);
            Arc::make_mut(&mut base).listeners.insert(name.clone(), listener);
        }
        base
    }

    /// Returns a route with its guards; `None` if no policy targets it.
    pub(super) fn route(&self, gateway: &ObjectKey, name: &RouteName) -> Option<&ServedRoute> {
        self.0.get(gateway)?.routes.get(name)
    }

    /// Returns the listeners of a Gateway that name a policy.
    pub(crate) fn listeners_of(&self, gateway: &ObjectKey, policy: &PolicyName) -> Vec<&ListenerName> {
        let all = self.0.get(gateway).into_iter().flat_map(|plan| &plan.listeners);
        all.filter(|(_, guards)| guards.levels.iter().any(|it| it.contains(policy)))
            .map(|(name, _)| name)
            .collect()
    }
}

impl AccessPlan {
    /// Brings the plan of a Gateway up to date. `base` has its listeners, and `touched` are the routes that it serves otherwise now.
    fn refresh(
        &mut self,
        context: &Context<'_>,
        gateway: &ObjectKey,
        base: &Config,
        Outdated { listeners, routes, mut policies }: Outdated,
        touched: Option<&BTreeSet<RouteName>>,
    ) -> Reguarded {
        let mut changed = Reguarded::default();
        let mut count = |old: Vec<&PolicyName>, new: Vec<&PolicyName>| {
            policies.extend(BTreeSet::from_iter(old.iter().chain(&new).copied()).into_iter().cloned());
            recount(&mut self.uses, old, new);
        };
        if listeners {
            let now = of_listeners(&context.inputs, gateway, base);
            changed.listeners = now != self.listeners;
            let [old, new] =
                [&self.listeners, &now].map(|it| it.values().flat_map(|it| &it.levels).flatten().collect());
            count(old, new);
            self.listeners = now;
        }
        for name in routes.iter().chain(touched.into_iter().flatten()) {
            let (before, now) = (self.routes.remove(name), of_route(context, gateway, name));
            if before != now {
                let [old, new] = [&before, &now].map(|it| it.as_ref().map(named_by).unwrap_or_default());
                count(old, new);
                changed.routes.push(name.clone());
            }
            self.routes.extend(now.map(|route| (name.clone(), route)));
        }
        for name in policies {
            let key = name.parse().ok().filter(|_| self.uses.contains_key(&name));
            let policy = key.and_then(|key| context.results::<AccessPolicies>().peek(&key));
            self.policies.set(&name, policy.map(|it| it.settings.clone()));
        }
        changed
    }
}

/// Returns the listeners of a configuration that AccessPolicies apply to, as far as their names begin with `prefix`.
pub(crate) fn served_listeners<'c>(
    config: &'c Config,
    prefix: &str,
) -> impl Iterator<Item = (&'c ListenerName, &'c Arc<Listener>)> {
    let named =
        config.listeners.range(prefix.to_owned()..).take_while(move |(name, _)| name.starts_with(prefix));
    named.filter(|(_, listener)| listener.protocol != Protocol::Reserved)
}

/// Returns the policies of a TCPRoute, TLSRoute or UDPRoute by level. Its rules share their traffic, and so are one level.
pub(crate) fn layer4_levels<'i>(
    inputs: &'i Inputs<'_>,
    route: &Target,
) -> Vec<Vec<AttachedPolicy<'i, AccessPolicy>>> {
    let (of_route, of_rules) =
        Attached::new(inputs, route).widened(inputs).partition(|it| it.section.is_none());
    [of_route, of_rules].into_iter().filter(|level: &Vec<_>| !level.is_empty()).collect()
}

fn of_listeners(inputs: &Inputs<'_>, gateway: &ObjectKey, base: &Config) -> BTreeMap<ListenerName, Guards> {
    let entries = served_listeners(base, "").filter_map(|(name, _)| {
        let guards = named_guards(&levels::<AccessPolicy>(inputs, &Scope::listener(gateway, name)));
        (!guards.is_empty()).then(|| (name.clone(), guards))
    });
    entries.collect()
}

/// Returns a route with its guards, if it has any.
fn of_route(context: &Context<'_>, gateway: &ObjectKey, name: &RouteName) -> Option<ServedRoute> {
    let (inputs, target) =
        (&context.inputs, Target { kind: ObjectKind::Route(name.kind), key: name.key.clone() });
    Attached::<AccessPolicy>::new(inputs, &target).iter().next()?;
    // The routes of Ingresses are objects, and so targets, only if they are converted.
    inputs.route(name)?;
    let mut route =
        context.results::<Owners>().rest(gateway, name, context.results::<RouteResults>())?.clone();
    match &mut route {
        ServedRoute::Http(route) => {
            for rule in &mut Arc::make_mut(route).rules {
                let scope = Scope::default().rule(name, rule.name.as_deref());
                let required = std::mem::take(&mut rule.guards.required);
                rule.guards = Guards { required, ..named_guards(&levels::<AccessPolicy>(inputs, &scope)) };
            }
        }
        ServedRoute::Layer4(route) => {
            Arc::make_mut(route).guards = named_guards(&layer4_levels(inputs, &target))
        }
    }
    (!named_by(&route).is_empty()).then_some(route)
}

fn named_by(route: &ServedRoute) -> Vec<&PolicyName> {
    match route {
        ServedRoute::Http(route) => route.rules.iter().flat_map(|it| &it.guards.levels).flatten().collect(),
        ServedRoute::Layer4(route) => route.guards.levels.iter().flatten().collect(),
    }
}
