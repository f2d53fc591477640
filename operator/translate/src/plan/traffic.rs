//! The stage that finds the TrafficPolicies of each Gateway, and the listeners, routes and rules that they are attached to.
//!
//! Routes are translated without a look at policies, so that no edit of a policy translates a route again.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_api::kinds::RouteObject;
use postern_api::types::TrafficPolicy;
use postern_config::{
    self as config, Config, DefaultRetry, ListenerName, ObjectKey, PolicyLevel, PolicyName, Protocol, Route,
    RouteName, RoutePolicies, SharedMap, TrafficField, inherit,
};

use super::recount;
use crate::gateway::Gateways;
use crate::inputs::parents::ParentKey;
use crate::inputs::targets::{ObjectKind, Target};
use crate::inputs::{Changes, Input, Inputs};
use crate::policy::traffic::TrafficPolicies;
use crate::policy::{Attached, Scope, levels};
use crate::route::RouteResults;
use crate::route::owners::Owners;
use crate::stage::{Context, Stage};

/// The TrafficPolicies of the Gateways that have any.
#[derive(Debug, Default)]
pub(crate) struct TrafficPlans(BTreeMap<ObjectKey, TrafficPlan>);

/// The parts of a configuration that are about TrafficPolicies, without the listeners of single hosts.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct TrafficConfig {
    pub(super) policies: SharedMap<PolicyName, Arc<config::TrafficPolicy>>,
    pub(super) listeners: SharedMap<ListenerName, Arc<Vec<PolicyLevel>>>,
    pub(super) routes: SharedMap<RouteName, Arc<RoutePolicies>>,
}

#[derive(Debug, Default)]
struct TrafficPlan {
    config: TrafficConfig,
    /// How often listeners and routes name each policy.
    uses: BTreeMap<PolicyName, usize>,
    /// The routes with a rule that turns retries off. Their entries depend on what the policies above them set.
    retryless: BTreeSet<RouteName>,
}

/// What has to be brought up to date at one Gateway.
#[derive(Default)]
pub(super) struct Outdated {
    pub(super) listeners: bool,
    pub(super) routes: BTreeSet<RouteName>,
    pub(super) policies: BTreeSet<PolicyName>,
}

impl Outdated {
    /// Returns the Gateways that have changed or serve other routes, and those at which targets of the kind `P` have other policies.
    pub(super) fn of_targets<P: Input>(context: &Context<'_>) -> BTreeMap<ObjectKey, Self> {
        let mut all: BTreeMap<ObjectKey, Self> = BTreeMap::new();
        all.extend(context.changed::<Owners>().keys().map(|key| (key.clone(), Self::default())));
        for gateway in context.changed::<Gateways>().keys() {
            all.entry(gateway.clone()).or_default().listeners = true;
        }
        for Target { kind, key } in context.changes.policy_targets::<P>() {
            match *kind {
                ObjectKind::Gateway => all.entry(key.clone()).or_default().listeners = true,
                ObjectKind::ListenerSet => {
                    let listeners = context.inputs.parent(&ParentKey::listener_set(key.clone()));
                    if let Some(listener) = listeners.and_then(<[_]>::first) {
                        all.entry(listener.gateway.clone()).or_default().listeners = true;
                    }
                }
                ObjectKind::Route(kind) => {
                    let name = RouteName { key: key.clone(), kind };
                    for (gateway, _) in
                        context.results::<RouteResults>().peek(&name).iter().flat_map(|it| &it.served)
                    {
                        all.entry(gateway.clone()).or_default().routes.insert(name.clone());
                    }
                }
                ObjectKind::Service | ObjectKind::ServiceImport | ObjectKind::XBackend => {}
            }
        }
        all
    }
}

impl Stage for TrafficPlans {
    /// The Gateways whose part of the configuration has changed.
    type Changed = Vec<ObjectKey>;

    fn run(&mut self, context: &mut Context<'_>) -> Vec<ObjectKey> {
        let touched = context.changed::<Owners>();
        let mut changed = Vec::new();
        for (key, outdated) in self.outdated(context) {
            let mut plan = self.0.remove(&key).unwrap_or_default();
            let before = plan.config.clone();
            match context.results::<Gateways>().peek(&key) {
                Some(Some(gateway)) => {
                    plan.refresh(context, &key, &gateway.plan.config, outdated, touched.get(&key));
                }
                _ => plan = TrafficPlan::default(),
            }
            changed.extend((plan.config != before).then(|| key.clone()));
            if !plan.uses.is_empty() || !plan.retryless.is_empty() {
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

impl TrafficPlans {
    /// Returns the part of a Gateway's configuration.
    pub(super) fn config(&self, gateway: &ObjectKey) -> TrafficConfig {
        self.0.get(gateway).map(|plan| plan.config.clone()).unwrap_or_default()
    }

    fn outdated(&self, context: &Context<'_>) -> BTreeMap<ObjectKey, Outdated> {
        let mut all = Outdated::of_targets::<TrafficPolicy>(context);
        for name in context.changed::<TrafficPolicies>().keys().map(ToString::to_string) {
            for (gateway, _) in self.0.iter().filter(|(_, plan)| plan.uses.contains_key(&name)) {
                all.entry(gateway.clone()).or_default().policies.insert(name.clone());
            }
        }
        all
    }
}

impl TrafficPlan {
    /// Brings the plan of a Gateway up to date. `base` has its listeners, and `touched` are the routes that it serves otherwise now.
    fn refresh(
        &mut self,
        context: &Context<'_>,
        gateway: &ObjectKey,
        base: &Config,
        Outdated { listeners, mut routes, mut policies }: Outdated,
        touched: Option<&BTreeSet<RouteName>>,
    ) {
        if listeners {
            let now = of_listeners(&context.inputs, gateway, base);
            for change in self.config.listeners.clone().changes(&now) {
                let [old, new] =
                    [change.old, change.new].map(|it| it.into_iter().flat_map(|it| it.iter().flatten()));
                self.count(old, new, &mut policies);
                self.config.listeners.set(change.key, change.new.cloned());
            }
        }
        if !policies.is_empty() {
            routes.extend(self.retryless.iter().cloned());
        }
        for name in routes.iter().chain(touched.into_iter().flatten()) {
            let now = self.of_route(context, gateway, name).map(Arc::new);
            let before = self.config.routes.get(name).cloned();
            if now != before {
                self.count(names(before.as_deref()), names(now.as_deref()), &mut policies);
                self.config.routes.set(name, now);
            }
        }
        for name in policies {
            let settings = settings(context, &name).filter(|_| self.uses.contains_key(&name));
            self.config.policies.set(&name, settings.cloned());
        }
    }

    /// Counts other uses of policies in place of some, and adds all of these policies to `outdated`.
    fn count<'n>(
        &mut self,
        old: impl Iterator<Item = &'n PolicyName>,
        new: impl Iterator<Item = &'n PolicyName>,
        outdated: &mut BTreeSet<PolicyName>,
    ) {
        let (old, new) = (Vec::from_iter(old), Vec::from_iter(new));
        outdated.extend(old.iter().chain(&new).copied().cloned());
        recount(&mut self.uses, old, new);
    }

    /// Returns the entry of a route, if it needs one. The routes of Ingresses are objects, and so targets, only if they are converted.
    fn of_route(
        &mut self,
        context: &Context<'_>,
        gateway: &ObjectKey,
        name: &RouteName,
    ) -> Option<RoutePolicies> {
        self.retryless.remove(name);
        let route =
            context.results::<Owners>().rest(gateway, name, context.results::<RouteResults>())?.http()?;
        let object = context.inputs.route(name)?.object;
        let target = Target { kind: ObjectKind::Route(name.kind), key: name.key.clone() };
        let attached = Attached::<TrafficPolicy>::new(&context.inputs, &target);
        let level = |section: Option<&str>| -> PolicyLevel {
            attached.iter().filter(|it| it.section == section).map(|it| it.key.to_string()).collect()
        };
        let rules =
            route.rules.iter().filter_map(|rule| Some((rule.index, level(Some(rule.name.as_deref()?)))));
        let rules = rules.filter(|(_, level)| !level.is_empty()).collect();
        let mut policies = RoutePolicies { route: level(None), rules, without_retries: Vec::new() };
        for index in route.rules.iter().map(|rule| rule.index).filter(|it| turns_retries_off(object, *it)) {
            self.retryless.insert(name.clone());
            if self.inherits_retries(context, route, &policies, index) {
                policies.without_retries.push(index);
            }
        }
        (policies != RoutePolicies::default()).then_some(policies)
    }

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

/// Returns the listeners of a configuration that TrafficPolicies apply to, as far as their names begin with `prefix`.
pub(crate) fn http_listeners<'c>(config: &'c Config, prefix: &str) -> impl Iterator<Item = &'c ListenerName> {
    let named =
        config.listeners.range(prefix.to_owned()..).take_while(move |(name, _)| name.starts_with(prefix));
    let http = named.filter(|(_, it)| matches!(it.protocol, Protocol::Http | Protocol::Https { .. }));
    http.map(|(name, _)| name)
}

fn of_listeners(
    inputs: &Inputs<'_>,
    gateway: &ObjectKey,
    base: &Config,
) -> SharedMap<ListenerName, Arc<Vec<PolicyLevel>>> {
    // Thousands of listeners may have the same levels, and then share them.
    let mut distinct: BTreeSet<Arc<Vec<PolicyLevel>>> = BTreeSet::new();
    let has_policies = !inputs.all::<TrafficPolicy>().is_empty();
    let entries = http_listeners(base, "").take_while(|_| has_policies).filter_map(|name| {
        let levels = levels::<TrafficPolicy>(inputs, &Scope::listener(gateway, name));
        let names = levels.iter().map(|level| level.iter().map(|it| it.key.to_string()).collect());
        let names = Arc::new(names.collect::<Vec<PolicyLevel>>());
        let shared = distinct.get(&names).cloned().unwrap_or(names);
        distinct.insert(shared.clone());
        (!shared.is_empty()).then(|| (name.clone(), shared))
    });
    entries.collect()
}

fn settings<'a>(context: &Context<'a>, name: &str) -> Option<&'a Arc<config::TrafficPolicy>> {
    Some(&context.results::<TrafficPolicies>().peek(&name.parse().ok()?)?.settings)
}

fn names(policies: Option<&RoutePolicies>) -> impl Iterator<Item = &PolicyName> {
    policies.into_iter().flat_map(|it| it.route.iter().chain(it.rules.values().flatten()))
}

fn turns_retries_off(route: RouteObject<'_>, rule: usize) -> bool {
    let RouteObject::HttpRoute(route) = route else { return false };
    let retry = route.spec.rules.get(rule).and_then(|rule| rule.retry.as_ref());
    retry.is_some_and(|retry| retry.attempts == Some(0))
}
