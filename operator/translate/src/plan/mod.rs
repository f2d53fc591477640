//! Assembles the plan of each Gateway: its listeners, the routes that are attached to them, and the backends of those routes.

pub(crate) mod access;
mod assembly;
mod attached;
mod backends;
mod changed;
mod identity_headers;
mod limits;
mod logins;
mod origins;
mod traffic;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_config::{
    BackendKey, BackendKind, Config, Listener, ListenerName, ObjectKey, Protocol, RouteName, SharedMap,
};

pub(crate) use self::access::AccessPlans;
use self::assembly::Assembly;
pub(crate) use self::backends::{Standby, StandbyFlaw};
pub(crate) use self::changed::changed_routes;
pub(crate) use self::limits::{
    LEAST_CHARGED_KEYS, LimitPlans, MAX_NAMESPACE_KEYS, MAX_REDUCED_LIMITS, REDUCED_KEYS,
};
pub(crate) use self::traffic::TrafficPlans;
use crate::gateway::Gateways;
use crate::inputs::{Changes, Inputs};
use crate::plan::backends::{ServedBackend, ServedBackends};
use crate::route::RouteResults;
use crate::route::owners::{Owners, guards};
use crate::stage::{Context, Stage};
use crate::translation::Plan;

/// The workload and configuration of each of our Gateways. A refresh replaces only the changed parts of a plan.
#[derive(Debug, Default)]
pub(crate) struct Plans {
    of_gateways: SharedMap<ObjectKey, Plan>,
    assemblies: BTreeMap<ObjectKey, Assembly>,
    backends: ServedBackends,
    logins: logins::DomainLogins,
    origins: origins::Origins,
    trusted_headers: identity_headers::TrustedHeaders,
    /// The Gateways that forward to each backend.
    users: BTreeMap<BackendKey, Vec<ObjectKey>>,
}

impl Stage for Plans {
    /// The backends whose set of Gateways may have changed.
    type Changed = Vec<BackendKey>;

    fn run(&mut self, context: &mut Context<'_>) -> Vec<BackendKey> {
        let before = self.of_gateways.clone();
        let changed = self.refresh(context);
        self.trusted_headers.refresh(context, &before, &mut self.of_gateways);
        context.translation.plans = self.of_gateways.clone();
        changed
    }

    fn is_affected(&self, inputs: &Inputs<'_>, changes: &Changes) -> bool {
        self.backends.is_outdated(inputs, changes)
    }
}

impl Plans {
    /// Updates the plans for the Gateways, the routes and the backends that have changed.
    fn refresh(&mut self, context: &Context<'_>) -> Vec<BackendKey> {
        let (gateways, of_gateways) = (context.results::<Gateways>(), context.changed::<Gateways>());
        let (owners, touched) = (context.results::<Owners>(), context.changed::<Owners>());
        let routes = context.results::<RouteResults>();
        let (access, reguarded) = (context.results::<AccessPlans>(), context.changed::<AccessPlans>());
        let mut changed = BTreeSet::from_iter(of_gateways.keys());
        changed.extend(reguarded.iter().filter(|(_, it)| it.listeners).map(|(key, _)| key));
        let route = |key: &ObjectKey, name: &RouteName| {
            access.route(key, name).or_else(|| owners.rest(key, name, routes))
        };
        let gateway = |key: &ObjectKey| gateways.peek(key)?.as_ref();
        for key in &changed {
            // This also runs for a deleted Gateway, so that it drops its references to the backends that its AccessPolicies call.
            self.assembly(key).set_access(&access.config(key).policies);
            let base = gateway(key).map(|it| access.guarded(key, it.plan.config.clone()));
            self.assembly(key).set_base(base.unwrap_or_default());
        }
        for (key, names) in touched.iter() {
            let assembly = self.assembly(key);
            for name in names {
                assembly.set_route(name, route(key, name));
                assembly.set_route(&guards::name(name), owners.guard(key, name));
            }
        }
        let mut outdated: BTreeSet<ObjectKey> =
            changed.iter().copied().chain(touched.keys()).cloned().collect();
        for key in context.changed::<TrafficPlans>().keys() {
            self.assembly(key).set_traffic(context.results::<TrafficPlans>().config(key));
            outdated.insert(key.clone());
        }
        for key in context.changed::<LimitPlans>().keys() {
            self.assembly(key).set_limits(context.results::<LimitPlans>().config(key));
            outdated.insert(key.clone());
        }
        for (key, changed) in reguarded.iter() {
            let assembly = self.assembly(key);
            changed.routes.iter().for_each(|name| assembly.set_route(name, route(key, name)));
            assembly.set_access(&access.config(key).policies);
            outdated.insert(key.clone());
        }
        outdated.extend(self.origins.refresh(context));
        if self.logins.refresh(context) {
            outdated.extend(self.of_gateways.keys().cloned());
        }
        let mut referred = self.refresh_backends(context, &context.changes, &mut outdated, |assembly, _| {
            assembly.outdated_backends()
        });
        // A second pass resolves standbys and pickers, which are known only once the first pass has resolved the backends that
        // need them. It gets no changes, because the first pass has refreshed all cached backends.
        referred.extend(self.refresh_backends(
            context,
            &Changes::default(),
            &mut outdated,
            Assembly::follow_indirect,
        ));
        for key in outdated {
            let previous = self.of_gateways.remove(&key);
            let Some((gateway, assembly)) = gateway(&key).zip(self.assemblies.get_mut(&key)) else {
                self.assemblies.remove(&key);
                continue;
            };
            let mut config = assembly.finish(gateway, routes, &self.backends);
            config.domain_logins = self.logins.at(&config, |service| {
                self.users(BackendKind::Service, service).iter().any(|(_, users)| users.contains(&key))
            });
            config.route_origins = self.origins.at(&key);
            // The identity headers are computed later. Starting with the previous ones saves a copy of the configuration whenever
            // they stay the same, as they do after most edits.
            config.identity_headers =
                previous.as_ref().map(|plan| plan.config.identity_headers.clone()).unwrap_or_default();
            let config = Arc::new(config);
            // An unchanged workload keeps its `Arc`, so that the operator need not compare it with the cluster again.
            let same = previous
                .map(|previous| previous.workload)
                .filter(|previous| *previous == gateway.plan.workload);
            let workload = same.unwrap_or_else(|| gateway.plan.workload.clone());
            self.of_gateways.insert(key, Plan { config, workload, ..gateway.plan.clone() });
        }
        referred
    }

    /// Resolves the backends that `changes` invalidate, and those that the `outdated` Gateways newly need. Adds the Gateways that
    /// use these backends to `outdated`. `recounted` returns the backends that have gained or lost references at one Gateway, and
    /// this function returns those of all Gateways.
    fn refresh_backends(
        &mut self,
        context: &Context<'_>,
        changes: &Changes,
        outdated: &mut BTreeSet<ObjectKey>,
        recounted: impl Fn(&mut Assembly, &ServedBackends) -> Vec<BackendKey>,
    ) -> Vec<BackendKey> {
        let (mut referred, mut needed) = (Vec::new(), Vec::new());
        for gateway in outdated.iter() {
            let keys = recounted(self.assemblies.entry(gateway.clone()).or_default(), &self.backends);
            needed.extend(self.update_users(gateway, &keys));
            referred.extend(keys);
        }
        let resolve = |key: &BackendKey| ServedBackend::new(context, key);
        let refreshed = self.backends.refresh(&context.inputs, changes, needed.into_iter(), resolve);
        for backend in refreshed.keys() {
            for user in self.users.get(backend).cloned().unwrap_or_default() {
                self.assembly(&user).touch_backend(backend);
                outdated.insert(user);
            }
        }
        referred
    }

    /// Returns whether a Gateway needs a backend only as the fallback of others.
    pub(crate) fn is_only_standby(&self, gateway: &ObjectKey, backend: &BackendKey) -> bool {
        self.assemblies.get(gateway).is_some_and(|assembly| assembly.is_only_standby(backend))
    }

    /// Returns the ports of a Service or an XBackend that our Gateways forward to, each with those Gateways.
    pub(crate) fn users(&self, kind: BackendKind, object: &ObjectKey) -> Vec<(&BackendKey, &[ObjectKey])> {
        let first = BackendKey { kind, object: object.clone(), port: 0.into(), filter: None };
        let ports =
            self.users.range(first..).take_while(|(key, _)| key.kind == kind && key.object == *object);
        ports.map(|(key, gateways)| (key, gateways.as_slice())).collect()
    }

    fn assembly(&mut self, gateway: &ObjectKey) -> &mut Assembly {
        self.assemblies.entry(gateway.clone()).or_default()
    }

    /// Records which of these `backends` a Gateway needs, and drops those that no Gateway needs any more. Returns those that the
    /// Gateway needs, some of which may not be resolved yet.
    fn update_users(&mut self, gateway: &ObjectKey, backends: &[BackendKey]) -> Vec<BackendKey> {
        let mut needed = Vec::new();
        for key in backends {
            let users = self.users.entry(key.clone()).or_insert_with(|| Vec::with_capacity(1));
            users.retain(|user| user != gateway);
            if self.assemblies[gateway].needs(key) {
                users.push(gateway.clone());
                needed.push(key.clone());
            } else if users.is_empty() {
                self.users.remove(key);
                self.backends.remove(key);
            }
        }
        needed
    }
}

/// Decrements the counts of the `old` references, and increments those of the `new` ones.
fn recount<K: Clone + Ord>(counts: &mut BTreeMap<K, usize>, old: Vec<&K>, new: Vec<&K>) {
    new.into_iter().for_each(|key| *counts.entry(key.clone()).or_default() += 1);
    for key in old {
        match counts.get_mut(key) {
            Some(count) if *count > 1 => *count -= 1,
            _ => _ = counts.remove(key),
        }
    }
}

/// Returns the listeners of a configuration that AccessPolicies apply to, and whose names begin with `prefix`.
pub(crate) fn served_listeners<'c>(
    config: &'c Config,
    prefix: &str,
) -> impl Iterator<Item = (&'c ListenerName, &'c Arc<Listener>)> {
    let named =
        config.listeners.range(prefix.to_owned()..).take_while(move |(name, _)| name.starts_with(prefix));
    named.filter(|(_, listener)| listener.protocol != Protocol::Reserved)
}

/// Returns the listeners of a configuration that TrafficPolicies apply to, and whose names begin with `prefix`.
pub(crate) fn http_listeners<'c>(config: &'c Config, prefix: &str) -> impl Iterator<Item = &'c ListenerName> {
    let named = served_listeners(config, prefix);
    let http = named.filter(|(_, it)| matches!(it.protocol, Protocol::Http | Protocol::Https { .. }));
    http.map(|(name, _)| name)
}
