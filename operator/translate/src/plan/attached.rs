//! The stage that finds the policies of one kind at each Gateway, and the listeners and routes that they are attached to.
//!
//! Routes are translated without reading policies, so that no edit of a policy translates a route again.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::sync::Arc;

use postern_config::{Config, ListenerName, ObjectKey, PolicyName, RouteName, SharedMap};

use super::{recount, served_listeners};
use crate::gateway::Gateways;
use crate::inputs::parents::ParentKey;
use crate::inputs::targets::{ObjectKind, Target};
use crate::inputs::{Changes, Input, Inputs};
use crate::policy::{AttachedPolicy, Policy, Scope, levels};
use crate::route::RouteResults;
use crate::route::owners::Owners;
use crate::route::rules::ServedRoute;
use crate::stage::{Context, Stage};

/// A kind of policy that data planes get together with the listeners and routes that it is attached to.
pub(crate) trait Planned: Policy + Debug + 'static {
    /// The stage that translates the policies.
    type Translated: Stage<Changed = Vec<ObjectKey>>;
    /// One policy as data planes get it.
    type Settings: Clone + Debug + PartialEq + Send + Sync;
    /// What the configuration stores about the policies of one listener.
    type OnListener: Clone + Debug + Ord + Send + Sync;
    /// What the configuration stores about the policies of one route.
    type OnRoute: Clone + Debug + PartialEq + Send + Sync;
    /// Whether [`Self::of_route`] records in [`PolicyPlan::inheriting`] the routes that depend on inherited settings. It is then
    /// called for every route, and not only for those that a policy targets.
    const TRACKS_INHERITANCE: bool = false;
    /// Whether this kind of policy applies to TCP, TLS and UDP listeners, too.
    const COVERS_LAYER4: bool = false;

    /// Returns what the configuration stores for a listener, given its policies by level of attachment. `levels` is not empty.
    fn of_listener(levels: &[Vec<AttachedPolicy<'_, Self>>]) -> Self::OnListener;

    /// Returns what the configuration stores about the policies of a route as the Gateway serves it; `None` if nothing is needed.
    fn of_route(
        plan: &mut PolicyPlan<Self>,
        context: &Context<'_>,
        name: &RouteName,
        route: &ServedRoute,
    ) -> Option<Self::OnRoute>;

    /// Returns the names of the policies that the configuration stores for a listener.
    fn on_listener(entry: &Self::OnListener) -> Vec<&PolicyName>;

    /// Returns the names of the policies that the configuration stores for a route.
    fn on_route(entry: &Self::OnRoute) -> Vec<&PolicyName>;

    /// Brings the settings of the `outdated` policies in `plan` up to date. The caller has already removed those that no listener
    /// or route uses any more.
    fn update(plan: &mut PolicyPlan<Self>, context: &Context<'_>, outdated: &BTreeSet<PolicyName>);

    /// Returns the settings of a policy for a class without all that leads to a Secret, for a Gateway that may not get one.
    fn without_secrets(settings: &Self::Settings) -> Self::Settings;
}

/// The policies of one kind with their attachments, for each Gateway that has any.
#[derive(Debug)]
pub(crate) struct PolicyPlans<P: Planned>(pub(super) BTreeMap<ObjectKey, PolicyPlan<P>>);

/// The policies of one kind at one Gateway.
#[derive(Debug)]
pub(crate) struct PolicyPlan<P: Planned> {
    pub(super) config: PolicyConfig<P>,
    /// How often listeners and routes name each policy.
    pub(super) uses: BTreeMap<PolicyName, usize>,
    /// The routes whose stored policies depend on the settings that they inherit from listeners and the Gateway.
    pub(super) inheriting: BTreeSet<RouteName>,
    /// The policies that exceed a quota, each with the number of its limits that fit.
    pub(super) cut: SharedMap<PolicyName, usize>,
}

/// The parts of a configuration that are about one kind of policy. The dedicated listeners of Ingress hosts have no entries here:
/// they get the policies of the listener that they are derived from.
pub(super) type PolicyConfig<P> =
    Parts<<P as Planned>::Settings, <P as Planned>::OnListener, <P as Planned>::OnRoute>;

/// The policies of one kind by name, and their attachments to listeners and routes. See [`PolicyConfig`].
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Parts<S, L, R> {
    pub(super) policies: SharedMap<PolicyName, Arc<S>>,
    pub(super) listeners: SharedMap<ListenerName, L>,
    pub(super) routes: SharedMap<RouteName, R>,
}

/// The attachments of policies that have changed at one Gateway.
pub(crate) struct Reattached {
    /// Whether the policies attached to any listener have changed.
    pub(super) listeners: bool,
    /// The routes whose attached policies have changed.
    pub(super) routes: Vec<RouteName>,
}

impl<P: Planned> Stage for PolicyPlans<P> {
    /// The Gateways at which the policies of one kind, or their attachments, have changed.
    type Changed = BTreeMap<ObjectKey, Reattached>;

    fn run(&mut self, context: &mut Context<'_>) -> Self::Changed {
        let mut changed = BTreeMap::new();
        if !P::TRACKS_INHERITANCE && self.0.is_empty() && context.inputs.all::<P::Object>().is_empty() {
            return changed;
        }
        let mut all = Outdated::of_targets::<P::Object>(context);
        for name in context.changed::<P::Translated>().iter().map(ToString::to_string) {
            for (gateway, _) in self.0.iter().filter(|(_, plan)| plan.uses.contains_key(&name)) {
                all.entry(gateway.clone()).or_default().policies.insert(name.clone());
            }
        }
        for (key, outdated) in all {
            let mut plan = self.0.remove(&key).unwrap_or_default();
            let before = plan.config.clone();
            let cut = plan.cut.clone();
            match context.results::<Gateways>().peek(&key) {
                Some(Some(gateway)) => plan.refresh(context, &key, &gateway.plan.config, outdated),
                _ => plan = PolicyPlan::default(),
            }
            if plan.config != before {
                let routes = before.routes.changed_keys(&plan.config.routes).cloned().collect();
                changed.insert(
                    key.clone(),
                    Reattached { listeners: before.listeners != plan.config.listeners, routes },
                );
            }
            if plan.cut != cut {
                context.changes.add_served(&Target::gateway(&key));
            }
            if !plan.uses.is_empty() || !plan.inheriting.is_empty() {
                self.0.insert(key, plan);
            }
        }
        changed
    }

    fn is_affected(&self, _: &Inputs<'_>, _: &Changes) -> bool {
        // A change of a policy or its targets always causes a translation. Everything else that this stage reads comes from
        // earlier stages.
        false
    }
}

impl<P: Planned> PolicyPlans<P> {
    /// Returns the part of a Gateway's configuration that is about this kind of policy.
    pub(super) fn config(&self, gateway: &ObjectKey) -> PolicyConfig<P> {
        self.0.get(gateway).map(|plan| plan.config.clone()).unwrap_or_default()
    }

    /// Returns the listeners of a Gateway that name a policy.
    pub(crate) fn listeners_of(
        context: &Context<'_>,
        gateway: &ObjectKey,
        policy: &PolicyName,
    ) -> Vec<ListenerName> {
        context.inputs.depend_on_serving(&Target::gateway(gateway));
        let all =
            context.results::<Self>().0.get(gateway).into_iter().flat_map(|plan| &plan.config.listeners);
        all.filter(|(_, entry)| P::on_listener(entry).contains(&policy))
            .map(|(name, _)| name.clone())
            .collect()
    }
}

impl<P: Planned> PolicyPlan<P> {
    /// Brings the policies of this kind at a Gateway up to date. `base` has its listeners.
    fn refresh(&mut self, context: &Context<'_>, gateway: &ObjectKey, base: &Config, mut outdated: Outdated) {
        let of_class = context.inputs.inherited(gateway).into_iter().flat_map(|it| &it.policies);
        let of_class = Vec::from_iter(of_class.filter(|it| it.kind == P::Object::KIND));
        if outdated.listeners {
            outdated.policies.extend(of_class.iter().map(|it| it.key.to_string()));
            let now = Self::of_listeners(&context.inputs, gateway, base);
            for change in self.config.listeners.clone().changes(&now) {
                self.count(
                    [change.old, change.new].map(|entry| entry.map(P::on_listener)),
                    &mut outdated.policies,
                );
                self.config.listeners.set(change.key, change.new.cloned());
            }
        }
        if !outdated.policies.is_empty() {
            outdated.routes.extend(self.inheriting.iter().cloned());
        }
        let touched = context.changed::<Owners>();
        let none = BTreeSet::new();
        for name in outdated.routes.union(touched.get(gateway).unwrap_or(&none)) {
            let has_no_policy = || context.inputs.policies_of::<P::Object>(&Target::route(name)).is_empty();
            if !P::TRACKS_INHERITANCE && !self.config.routes.contains_key(name) && has_no_policy() {
                continue;
            }
            self.inheriting.remove(name);
            let served = context.results::<Owners>().rest(gateway, name, context.results::<RouteResults>());
            // A policy can target the route of an Ingress only if the Ingress is converted with its annotations. Otherwise the
            // route is not among the input objects.
            let now = context.inputs.route(name).and_then(|_| P::of_route(self, context, name, served?));
            let before = self.config.routes.get(name).cloned();
            if now != before {
                self.count(
                    [&before, &now].map(|entry| entry.as_ref().map(P::on_route)),
                    &mut outdated.policies,
                );
                self.config.routes.set(name, now);
            }
        }
        for unused in outdated.policies.iter().filter(|name| !self.uses.contains_key(*name)) {
            self.config.policies.remove(unused);
            self.cut.remove(unused);
        }
        P::update(self, context, &outdated.policies);
        for name in of_class.iter().filter(|it| it.withheld.is_some()).map(|it| it.key.to_string()) {
            let rest = self.config.policies.get(&name).map(|settings| Arc::new(P::without_secrets(settings)));
            self.config.policies.set(&name, rest);
        }
    }

    /// Returns what the configuration stores about policies, for each listener in `base` that has any.
    fn of_listeners(
        inputs: &Inputs<'_>,
        gateway: &ObjectKey,
        base: &Config,
    ) -> SharedMap<ListenerName, P::OnListener> {
        // Thousands of listeners may have the same policies, and then share their entry.
        let mut distinct = BTreeSet::new();
        let has_policies = !inputs.all::<P::Object>().is_empty();
        let served = served_listeners(base, "").take_while(|_| has_policies);
        let covered = served.filter(|(_, listener)| P::COVERS_LAYER4 || !listener.protocol.is_layer4());
        let entries = covered.filter_map(|(name, _)| {
            let levels = levels::<P>(inputs, &Scope::listener(gateway, name));
            let entry = (!levels.is_empty()).then(|| P::of_listener(&levels))?;
            distinct.insert(entry.clone());
            Some((name.clone(), distinct.get(&entry)?.clone()))
        });
        entries.collect()
    }

    /// Updates how often each policy is used, given the old and new policies of a listener or route. Adds all to `outdated`.
    fn count(&mut self, entries: [Option<Vec<&PolicyName>>; 2], outdated: &mut BTreeSet<PolicyName>) {
        let [old, new] = entries.map(Option::unwrap_or_default);
        outdated.extend(old.iter().chain(&new).copied().cloned());
        recount(&mut self.uses, old, new);
    }
}

/// The listeners, routes and policies whose attachments have to be recomputed at one Gateway.
#[derive(Default)]
struct Outdated {
    listeners: bool,
    routes: BTreeSet<RouteName>,
    policies: BTreeSet<PolicyName>,
}

impl Outdated {
    /// Returns what has to be recomputed at each Gateway, because the Gateway or its routes have changed, or the policies of the
    /// kind `P` that target it, its ListenerSets or its routes.
    fn of_targets<P: Input>(context: &Context<'_>) -> BTreeMap<ObjectKey, Self> {
        let mut all: BTreeMap<ObjectKey, Self> = BTreeMap::new();
        all.extend(context.changed::<Owners>().keys().map(|key| (key.clone(), Self::default())));
        for gateway in context.changed::<Gateways>().keys() {
            all.entry(gateway.clone()).or_default().listeners = true;
        }
        for Target { kind, key } in context.changes.policy_targets::<P>() {
            match *kind {
                ObjectKind::Gateway => all.entry(key.clone()).or_default().listeners = true,
                ObjectKind::ListenerSet => {
                    if let Some(gateway) = context.inputs.gateway_of(&ParentKey::listener_set(key.clone())) {
                        all.entry(gateway.clone()).or_default().listeners = true;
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
                ObjectKind::Service
                | ObjectKind::ServiceImport
                | ObjectKind::XBackend
                | ObjectKind::InferencePool => {}
            }
        }
        all
    }
}

impl<P: Planned> Default for PolicyPlans<P> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<P: Planned> Default for PolicyPlan<P> {
    fn default() -> Self {
        let (config, uses, inheriting, cut) = Default::default();
        Self { config, uses, inheriting, cut }
    }
}

impl<S, L, R> Default for Parts<S, L, R> {
    fn default() -> Self {
        let (policies, listeners, routes) = Default::default();
        Self { policies, listeners, routes }
    }
}
