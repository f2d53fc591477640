//! The configuration of one Gateway, with the indexes that let single parts of it be replaced.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_api::types::{RateLimitPolicy, TrafficPolicy};
use postern_config::{
    AccessPolicy, BackendKey, Config, Delta, Filter, ListenerName, ListenerParts, PolicyName, Resource,
    ResourceKey, RouteKind, RouteName, SharedMap,
};

use super::recount;
use crate::gateway::OurGateway;
use crate::plan::attached::PolicyConfig;
use crate::plan::backends::ServedBackends;
use crate::route::rules::ServedRoute;
use crate::route::{RouteResults, host_listeners, passthrough};

/// The configuration of a Gateway. Changes mark the affected parts as [`Outdated`], and [`Self::finish`] recomputes those.
#[derive(Debug, Default)]
pub(super) struct Assembly {
    config: Config,
    /// The part of the configuration that does not depend on routes.
    base: Arc<Config>,
    /// How many references there are to each backend.
    backends: BTreeMap<BackendKey, usize>,
    /// The indirect backends of each referenced backend that has any: its standby (the `fallback` of a BackendPolicy) and its
    /// picker.
    indirect_of: BTreeMap<BackendKey, Vec<BackendKey>>,
    /// For each indirect backend, the number of backends that need it.
    indirect: BTreeMap<BackendKey, usize>,
    /// The routes of each listener that is dedicated to one host, in order.
    host_listeners: BTreeMap<ListenerName, Vec<RouteName>>,
    /// The certificates and CAs that the hosts' listeners and the backends need.
    credentials: BTreeMap<ResourceKey, Vec<Resource>>,
    /// The Gateway's TrafficPolicies.
    traffic: PolicyConfig<TrafficPolicy>,
    /// The Gateway's AccessPolicies.
    access: SharedMap<PolicyName, Arc<AccessPolicy>>,
    /// The Gateway's RateLimitPolicies.
    limits: PolicyConfig<RateLimitPolicy>,
    outdated: Outdated,
}

#[derive(Debug, Default)]
struct Outdated {
    backends: BTreeSet<BackendKey>,
    host_listeners: BTreeSet<ListenerName>,
    listener_policies: bool,
    credentials: bool,
}

impl Assembly {
    /// Replaces the part of the configuration that does not depend on routes.
    pub(super) fn set_base(&mut self, base: Arc<Config>) {
        let before = std::mem::replace(&mut self.base, base.clone());
        self.refer(own_backends(&before), own_backends(&base));
        let Config { routes, layer4_routes, backends, balancing, backend_settings, .. } =
            std::mem::take(&mut self.config);
        self.config =
            Config { routes, layer4_routes, backends, balancing, backend_settings, ..Config::clone(&base) };
        // Backends depend on the parameters and the client certificate of the Gateway.
        self.outdated.backends.extend(self.backends.keys().chain(self.indirect.keys()).cloned());
        (self.outdated.credentials, self.outdated.listener_policies) = (true, true);
    }

    /// Replaces the TrafficPolicies, and the references to the backends of their error pages.
    pub(super) fn set_traffic(&mut self, traffic: PolicyConfig<TrafficPolicy>) {
        let before = std::mem::replace(&mut self.traffic, traffic.clone());
        for change in before.policies.changes(&traffic.policies) {
            let [old, new] =
                [change.old, change.new].map(|it| it.into_iter().flat_map(|it| it.backends()).collect());
            self.refer(old, new);
        }
        self.outdated.listener_policies |= before.listeners != traffic.listeners;
    }

    /// Replaces the AccessPolicies, and the references to the backends that they call.
    pub(super) fn set_access(&mut self, policies: &SharedMap<PolicyName, Arc<AccessPolicy>>) {
        let before = std::mem::replace(&mut self.access, policies.clone());
        for change in before.changes(policies) {
            let [old, new] =
                [change.old, change.new].map(|it| it.into_iter().flat_map(|it| it.backends()).collect());
            self.refer(old, new);
        }
    }

    /// Replaces the RateLimitPolicies, and the references to their services.
    pub(super) fn set_limits(&mut self, limits: PolicyConfig<RateLimitPolicy>) {
        let before = std::mem::replace(&mut self.limits, limits.clone());
        for change in before.policies.changes(&limits.policies) {
            let [old, new] =
                [change.old, change.new].map(|it| Vec::from_iter(it.and_then(|it| it.backend())));
            self.refer(old, new);
        }
        self.outdated.listener_policies |= before.listeners != limits.listeners;
    }

    /// Replaces a route, or removes it.
    pub(super) fn set_route(&mut self, name: &RouteName, route: Option<&ServedRoute>) {
        let Config { routes, layer4_routes, .. } = &mut self.config;
        let before = match route {
            Some(ServedRoute::Http(route)) => {
                routes.insert(name.clone(), route.clone()).map(ServedRoute::Http)
            }
            Some(ServedRoute::Layer4(route)) => {
                layer4_routes.insert(name.clone(), route.clone()).map(ServedRoute::Layer4)
            }
            None => routes
                .remove(name)
                .map(ServedRoute::Http)
                .or_else(|| layer4_routes.remove(name).map(ServedRoute::Layer4)),
        };
        let [old, new] =
            [before.as_ref(), route].map(|route| route.map(ServedRoute::backends).unwrap_or_default());
        self.refer(old, new);
        for (route, is_new) in [(before.as_ref(), false), (route, true)] {
            let attachments = match route {
                Some(ServedRoute::Http(route)) => route.attachments.as_slice(),
                Some(ServedRoute::Layer4(route)) => route.attachments.as_slice(),
                None => continue,
            };
            // Wildcard listeners track only the routes made from Ingresses. Other routes have no certificates, and may be
            // thousands.
            let is_wanted = |listener: &ListenerName| name.key.is_converted() || !listener.contains('*');
            for listener in host_listeners::additions(attachments).filter(is_wanted) {
                let names = self.host_listeners.entry(listener.clone()).or_default();
                match names.binary_search(name) {
                    Ok(place) if !is_new => _ = names.remove(place),
                    Err(place) if is_new => names.insert(place, name.clone()),
                    _ => {}
                }
                self.outdated.host_listeners.insert(listener);
            }
        }
    }

    /// Updates the reference counts of backends: removes the `old` references, and adds the `new` ones.
    fn refer(&mut self, old: Vec<&BackendKey>, new: Vec<&BackendKey>) {
        self.outdated.backends.extend(old.iter().chain(&new).copied().cloned());
        recount(&mut self.backends, old, new);
    }

    /// Returns the backends that may have got their first reference or lost their last one.
    pub(super) fn outdated_backends(&self) -> Vec<BackendKey> {
        self.outdated.backends.iter().cloned().collect()
    }

    /// Returns whether the data planes need a backend.
    pub(super) fn needs(&self, key: &BackendKey) -> bool {
        self.backends.contains_key(key) || self.indirect.contains_key(key)
    }

    /// Returns whether the data planes need a backend only as the fallback or the picker of others.
    pub(super) fn is_only_standby(&self, key: &BackendKey) -> bool {
        self.indirect.contains_key(key) && !self.backends.contains_key(key)
    }

    /// Updates which indirect backends each outdated backend has. Returns those that have gained or lost a backend.
    pub(super) fn follow_indirect(&mut self, backends: &ServedBackends) -> Vec<BackendKey> {
        let mut changed = Vec::new();
        for key in &self.outdated.backends {
            let referred = backends.peek(key).filter(|_| self.backends.contains_key(key));
            let new = referred.map(|backend| backend.indirect()).unwrap_or_default();
            let old = self.indirect_of.remove(key).unwrap_or_default();
            if new != old {
                recount(&mut self.indirect, Vec::from_iter(&old), Vec::from_iter(&new));
                changed.extend(old.into_iter().chain(new.iter().cloned()));
            }
            self.indirect_of.extend((!new.is_empty()).then(|| (key.clone(), new)));
        }
        self.outdated.backends.extend(changed.iter().cloned());
        changed
    }

    /// Marks a backend as outdated.
    pub(super) fn touch_backend(&mut self, key: &BackendKey) {
        self.outdated.backends.insert(key.clone());
    }

    /// Recomputes the outdated parts of the configuration, and returns it.
    pub(super) fn finish(
        &mut self,
        gateway: &OurGateway,
        routes: &RouteResults,
        backends: &ServedBackends,
    ) -> Config {
        for key in std::mem::take(&mut self.outdated.backends) {
            let backend = backends.peek(&key).filter(|_| self.needs(&key));
            let settings =
                backend.and_then(|backend| backend.settings(self.is_only_standby(&key), gateway.backends));
            self.config.backend_settings.set(&key, settings);
            let served = backend.map(|it| it.at_gateway(&key, gateway));
            self.config.balancing.set(&key, served.as_ref().and_then(|it| it.balancing.clone()));
            let (backend, credentials) = served.map(|it| (it.backend, it.credentials)).unzip();
            self.config.backends.set(&key, backend);
            self.set_credentials(ResourceKey::Backend(key), credentials);
        }
        self.config.access_policies = self.access.clone();
        self.config.traffic_policies = self.traffic.policies.clone();
        self.config.route_policies = self.traffic.routes.clone();
        self.config.rate_limit_policies = self.limits.policies.clone();
        self.config.route_limits = self.limits.routes.clone();
        let has_guards = !self.access.is_empty() || !self.limits.policies.is_empty();
        self.config.hidden_clients =
            if has_guards { self.base.hidden_clients.clone() } else { SharedMap::default() };
        if std::mem::take(&mut self.outdated.listener_policies) {
            // The dedicated listeners of hosts are derived from the Gateway's listeners, and have the same policies.
            self.outdated.host_listeners.extend(self.host_listeners.keys().cloned());
            self.config.listener_limits = self.limits.listeners.clone();
            self.config.listener_policies = self.traffic.listeners.clone();
        }
        for name in std::mem::take(&mut self.outdated.host_listeners) {
            self.update_host(name, routes);
        }
        if std::mem::take(&mut self.outdated.credentials) {
            self.config.certificates = self.base.certificates.clone();
            self.config.authorities = self.base.authorities.clone();
            self.config.apply(Delta {
                set: self.credentials.values().flatten().cloned().collect(),
                removed: Vec::new(),
            });
        }
        self.config.clone()
    }

    /// Recomputes what the routes of a host add to a listener of the Gateway.
    fn update_host(&mut self, name: ListenerName, routes: &RouteResults) {
        if self.host_listeners.get(&name).is_some_and(Vec::is_empty) {
            self.host_listeners.remove(&name);
        }
        let names = self.host_listeners.get(&name).map(Vec::as_slice).unwrap_or_default();
        let offered = names.iter().filter_map(|name| routes.peek(name)?.certificate.as_ref());
        if ListenerParts::of(&name).hostname().is_some_and(|host| host.is_wildcard()) {
            let (keys, credentials) = host_listeners::of_wildcard(&self.base, &name, offered).unzip();
            self.config.wildcard_certificates.set(&name, keys);
            return self.set_credentials(ResourceKey::WildcardCertificates(name), credentials);
        }
        let is_passed_through = names.iter().any(|route| route.kind == RouteKind::Tls);
        let (listener, credentials) = match names {
            [] => (None, None),
            _ if is_passed_through => (passthrough::listener(&self.base, &self.config, &name), None),
            _ => {
                let clients = names.iter().find_map(|name| routes.peek(name)?.clients.as_deref());
                let tls = names.iter().find_map(|name| routes.peek(name)?.tls.as_deref());
                host_listeners::listener(&self.base, &name, offered, clients, tls).unzip()
            }
        };
        let origin = (listener.is_some() && !is_passed_through).then(|| ListenerParts::of(&name).origin);
        self.config
            .listener_policies
            .set(&name, origin.and_then(|origin| self.traffic.listeners.get(origin)).cloned());
        self.config
            .listener_limits
            .set(&name, origin.and_then(|origin| self.limits.listeners.get(origin)).cloned());
        self.config.listeners.set(&name, listener);
        self.set_credentials(ResourceKey::Listener(name), credentials);
    }

    fn set_credentials(&mut self, user: ResourceKey, credentials: Option<Vec<Resource>>) {
        let credentials = credentials.filter(|all| !all.is_empty());
        self.outdated.credentials |= self.credentials.remove(&user) != credentials;
        self.credentials.extend(credentials.map(|all| (user, all)));
    }
}

/// Returns the backends that a Gateway needs regardless of its routes: those of its listeners' filters, and collectors.
fn own_backends(config: &Config) -> Vec<&BackendKey> {
    let filters = config.listeners.values().flat_map(|listener| &listener.filters);
    filters.filter_map(Filter::backend).chain(config.collectors()).collect()
}
