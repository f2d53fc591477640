//! Compiles a configuration into the state that serves it, while the workers keep serving the previous one.
//!
//! A change costs what it changes: one of endpoints keeps the routing table, one of a route keeps the actions of all others, and each
//! certificate is parsed once.

mod backends;
mod rule_names;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::io;
use std::sync::Arc;

use postern_config::lingering::is_lingering;
use postern_config::routing::{Layer4Table, RouteTable};
use postern_config::{
    self as config, BackendKey, CertificateKey, Config, Layer4Route, Protocol, RouteName, RouteRule,
    RuleAction, SessionPersistence,
};

use self::backends::Backends;
use self::rule_names::{Named, RuleNames};
use crate::backend::persistence::{Persistence, SessionKeys};
use crate::backend::resolver::HostAddresses;
use crate::backend::{Backend, BackendIndex, Placements, Weighted};
use crate::filters::traffic::TrafficTable;
use crate::filters::{Filters, next_edition};
use crate::guards::RuleGuards;
use crate::guards::authentication::claims_filter;
use crate::guards::counters::Counters;
use crate::guards::limits::LimitTable;
use crate::guards::provider::Providers;
use crate::settings::Location;
use crate::state::{
    Action, BackendRef, Behavior, Destination, Forward, Forwarding, LingeringTables, ListenerFilters, State,
    Target,
};
use crate::telemetry::metrics::Served;
use crate::telemetry::observation::Observer;
use crate::telemetry::traces::Tracer;
use crate::tls::{Carries, Credentials, ServerConfigs, SharedTicketKeys, TlsPort};

/// Compiles successive configurations, reusing what did not change.
pub(crate) struct Compiler {
    /// The latest configuration.
    pub(crate) config: Arc<Config>,
    /// Where this data plane runs.
    pub(crate) location: Location,
    /// The identity providers that policies and filters rely on.
    pub(crate) providers: Providers,
    /// The counts of rate limits.
    pub(crate) counters: Arc<Counters>,
    /// The parts of the latest state that the next one may reuse. It has no backends and no telemetry.
    kept: State,
    rules: RuleNames,
    /// The lingering routes of the latest configuration.
    lingering: BTreeSet<RouteName>,
    backends: Backends,
    credentials: Credentials,
    server_configs: ServerConfigs,
    /// Used while a configuration has none.
    own_session_keys: Arc<SessionKeys>,
}

impl Compiler {
    /// Fails if the operating system provides no random numbers.
    pub(crate) fn new() -> io::Result<Self> {
        let own_session_keys = Arc::new(SessionKeys::random()?);
        Ok(Self {
            config: Arc::default(),
            location: Location::default(),
            providers: Providers::default(),
            counters: Arc::default(),
            kept: State { session_keys: Arc::clone(&own_session_keys), ..State::default() },
            rules: RuleNames::default(),
            lingering: BTreeSet::new(),
            backends: Backends::default(),
            credentials: Credentials::new(),
            server_configs: ServerConfigs::new()?,
            own_session_keys,
        })
    }

    /// Takes over the keys that another compiler has made up, so that the sessions of its clients go on. Has to come before the
    /// first configuration.
    pub(crate) fn inherit_session_keys(&mut self, other: &Self) {
        self.own_session_keys = Arc::clone(&other.own_session_keys);
        self.kept.session_keys = Arc::clone(&other.own_session_keys);
    }

    /// Returns what its backends know of the prompts that model servers were sent.
    pub(crate) fn placements(&self) -> Arc<Placements> {
        Arc::clone(&self.backends.placements)
    }

    /// Returns where all listeners that it compiles read the shared keys of session tickets.
    pub(crate) fn ticket_keys(&self) -> Arc<SharedTicketKeys> {
        Arc::clone(&self.server_configs.shared_keys)
    }

    /// Returns the state for the latest configuration with other addresses of external hostnames.
    pub(crate) fn update_hosts(&mut self, hosts: Arc<HostAddresses>) -> State {
        let config = Arc::clone(&self.config);
        self.compile(&config, hosts).0
    }

    /// Returns the state for a configuration, and the certificates that do not load.
    pub(crate) fn compile(
        &mut self,
        config: &Arc<Config>,
        hosts: Arc<HostAddresses>,
    ) -> (State, BTreeMap<CertificateKey, String>) {
        let new_credentials = self.credentials.update(config);
        if new_credentials {
            self.server_configs.update(&self.credentials);
        }
        let before = std::mem::replace(&mut self.config, Arc::clone(config));
        self.counters.follow(config);
        self.update_tables(&before, config);
        if new_credentials
            || before.listeners != config.listeners
            || before.listener_groups != config.listener_groups
            || before.wildcard_certificates != config.wildcard_certificates
            || before.http3 != config.http3
        {
            self.kept.tls = Arc::new(self.tls(config));
            self.kept.has_http3 = self.kept.tls.values().any(TlsPort::has_http3);
            self.kept.tcp = Arc::new(tcp(config));
        }
        self.backends.update(config, (&self.credentials, new_credentials), hosts, self.location.zone(config));
        if before.session_keys != config.session_keys {
            if let Some(key) = config.session_keys.values().find(|key| key.is_current) {
                self.backends.placements.derive_key(&key.secret);
            }
            self.kept.session_keys = match config.session_keys.is_empty() {
                true => Arc::clone(&self.own_session_keys),
                false => Arc::new(SessionKeys::new(&config.session_keys)),
            };
        }
        self.kept.observer = Observer::new(config, self.kept.observer.as_deref());
        let tracing = config.tracing.values().next();
        let tracer = tracing.map(|settings| Arc::new(Tracer::new(settings)));
        let span_destination =
            tracing.map(|it| Destination::of_spans(config, it, self.backends.index(&it.collector)));
        let log_destination = config.access_log.values().find_map(|it| it.export.as_ref()).map(|it| {
            Destination::new(
                config,
                it.gateway.clone(),
                (&it.collector, self.backends.index(&it.collector)),
                &it.otlp,
            )
        });
        let state = State {
            backends: self.backends.all.iter().cloned().collect(),
            addresses: self.backends.addresses.clone(),
            tracer,
            span_destination,
            log_destination,
            ..self.kept.clone()
        };
        (state, self.credentials.refused())
    }

    /// Moves the requests that are under way to the backends of the latest state. Has to come right before that state is served.
    pub(crate) fn publish_backends(&mut self) {
        for succession in std::mem::take(&mut self.backends.unpublished) {
            succession.publish();
        }
    }

    /// Returns the rules, backends and policies of the latest configuration.
    pub(crate) fn served(&self) -> Served {
        Served {
            rules: self.rules.ids.clone(),
            backends: self.backends.names.clone(),
            policies: self.config.access_policies.clone(),
            limits: self.config.rate_limit_policies.clone(),
        }
    }

    /// Returns the backends that have changed since the last call, and that have an active health check or had one.
    pub(crate) fn take_checked_backends(&mut self) -> Vec<Arc<Backend>> {
        std::mem::take(&mut self.backends.checked)
    }

    /// Brings everything up to date that refers to backends by their index.
    fn update_tables(&mut self, before: &Config, config: &Arc<Config>) {
        let renumber = self.backends.is_stale(config);
        if renumber {
            self.backends.forget_indices();
            (self.kept.table, self.kept.lingering) = Default::default();
        }
        for change in before.routes.changes(&config.routes) {
            if let (Some(old), Some(new)) = (change.old, change.new) {
                self.rules.follow(change.key, old, new);
            }
        }
        let new_listeners = renumber || before.listeners != config.listeners;
        let current = self.without_lingering(before, config);
        let new_rules =
            new_listeners || before.routes != config.routes || before.route_limits != config.route_limits;
        if new_rules {
            self.kept.table = Arc::new(self.table(&Arc::clone(&self.kept.table), &current));
        }
        if new_listeners {
            self.kept.listener_filters = Arc::new(self.listener_filters(before, config));
        }
        let index = &mut |key: &BackendKey| self.backends.index(key);
        let previous = self.kept.traffic.take().filter(|_| !renumber);
        self.kept.traffic = TrafficTable::new(config, previous.as_deref(), index).map(Arc::new);
        self.kept.waits_before_routing = !self.kept.listener_filters.is_empty()
            || self.kept.traffic.as_ref().is_some_and(|it| it.routes_by_model());
        self.kept.guards = Arc::new(self.kept.guards.updated(config, renumber, &self.providers, index));
        self.kept.limits =
            LimitTable::updated(self.kept.limits.as_ref(), config, renumber, &self.counters, index);
        let new_layer4 = renumber || before.layer4_routes != config.layer4_routes;
        if new_layer4 {
            self.kept.layer4 = Arc::new(self.layer4_table(&current));
        }
        if self.lingering.is_empty() {
            self.kept.lingering = None;
        } else if new_rules || new_layer4 || before.access_policies != config.access_policies {
            let (previous, current) = (self.kept.lingering.take(), Arc::clone(&self.kept.table));
            let table = self.table(previous.as_ref().map_or(&current, |it| &it.table), config);
            self.kept.lingering = Some(Arc::new(LingeringTables {
                config: Arc::clone(config),
                table,
                layer4: self.layer4_table(config),
            }));
        }
        let of_layer4 = before.layer4_routes.changed_keys(&config.layer4_routes);
        for route in before.routes.changed_keys(&config.routes).chain(of_layer4) {
            self.rules.prune(route, |index| has_rule(config, route, index));
        }
    }

    /// Follows the names of the lingering routes, and returns the configuration without those routes.
    fn without_lingering<'c>(&mut self, before: &Config, config: &'c Config) -> Cow<'c, Config> {
        let of_layer4 = before.layer4_routes.changed_keys(&config.layer4_routes);
        let changed = before.routes.changed_keys(&config.routes).chain(of_layer4);
        self.lingering.extend(changed.filter(|name| is_lingering(&name.key.name)).cloned());
        self.lingering
            .retain(|name| config.routes.contains_key(name) || config.layer4_routes.contains_key(name));
        let mut current = Cow::Borrowed(config);
        for name in &self.lingering {
            current.to_mut().routes.remove(name);
            current.to_mut().layer4_routes.remove(name);
        }
        current
    }

    fn table(&mut self, previous: &RouteTable<Arc<Action>>, config: &Config) -> RouteTable<Arc<Action>> {
        previous.rebuild(config, |name, route, rule| {
            Arc::new(self.action(name, rule, config::acme::is_plain_solver(route)))
        })
    }

    fn layer4_table(&mut self, config: &Config) -> Layer4Table<Arc<Forwarding>> {
        Layer4Table::build(config, |name, route| Arc::new(self.forwarding(name, route)))
    }

    fn action(&mut self, route: &RouteName, rule: &RouteRule, solves_challenges: bool) -> Action {
        let Named { name, edition } = self.rules.name(route, rule.index);
        let behavior = match &rule.action {
            RuleAction::Fail(fault) => Behavior::Fail(fault.clone()),
            RuleAction::Forward { filters, backends, timeouts, retry } => {
                let index = &mut |key: &BackendKey| self.backends.index(key);
                let rule_filters =
                    Filters::compile(filters, index, &|it| claims_filter::compile(it, &self.providers))
                        .with_edition(edition);
                let backend_ref = |(backend, position): (&config::BackendRef, u64)| {
                    let target = target(&backend.target, index);
                    let filters =
                        Filters::of_backend_ref(&backend.filters, filters, index).with_edition(position);
                    let persistence = match &backend.target {
                        config::Target::Backend(key) => persistence(&backend.session_persistence, key),
                        config::Target::Invalid(_) => None,
                    };
                    let protocol = backend.protocol;
                    let has_credential =
                        backend.filters.iter().any(|filter| matches!(filter, config::Filter::Credential(_)));
                    (backend.weight, BackendRef { target, protocol, filters, persistence, has_credential })
                };
                // The conformance suite of InferencePool expects a pool with a minor weight to get several requests in a row.
                let mut keys = backends.iter().filter_map(|backend| backend.target.backend());
                let has_pool = keys.any(|key| key.kind == config::BackendKind::InferencePool);
                let backends = Weighted::new(backends.iter().zip(1..).map(backend_ref).collect::<Vec<_>>());
                let backends = backends.at_random(has_pool);
                Behavior::Forward(Forward {
                    may_wait: rule_filters.wait() || backends.all().any(|backend| backend.filters.wait()),
                    filters: rule_filters,
                    timeouts: *timeouts,
                    retry: retry.clone(),
                    backends,
                })
            }
        };
        Action {
            rule: name,
            behavior,
            guards: RuleGuards::new(&rule.guards, rule.matched_headers()),
            only_redirects_to_https: rule.only_redirects_to_https(),
            solves_challenges,
        }
    }

    fn listener_filters(&mut self, before: &Config, config: &Config) -> ListenerFilters {
        let index = &mut |key: &BackendKey| self.backends.index(key);
        let claims = &|it: &_| claims_filter::compile(it, &self.providers);
        let filtered = config.listeners.iter().filter(|(_, listener)| !listener.filters.is_empty());
        filtered
            .map(|(name, listener)| {
                let is_same = before.listeners.get(name).is_some_and(|old| old.filters == listener.filters);
                let kept = self.kept.listener_filters.get(name.as_str()).filter(|_| is_same);
                let edition = kept.map_or_else(next_edition, |kept| kept.edition);
                (
                    name.as_str().into(),
                    Arc::new(Filters::compile(&listener.filters, index, claims).with_edition(edition)),
                )
            })
            .collect()
    }

    fn forwarding(&mut self, name: &RouteName, route: &Layer4Route) -> Forwarding {
        let index = &mut |key: &BackendKey| self.backends.index(key);
        let backends = route.backends.iter().map(|backend| (backend.weight, target(&backend.target, index)));
        let backends = Weighted::new(backends.collect::<Vec<_>>());
        // These routes have one rule.
        Forwarding {
            rule: self.rules.name(name, 0).name,
            backends,
            guards: RuleGuards::new(&route.guards, []),
        }
    }

    fn tls(&mut self, config: &Config) -> HashMap<u16, TlsPort> {
        let mut ports: HashMap<u16, TlsPort> = HashMap::new();
        let http3 = config.http3_offers();
        let mut wildcards = HashMap::<&str, Vec<_>>::new();
        for (name, certificates) in &config.wildcard_certificates {
            let parts = config::ListenerParts::of(name);
            wildcards.entry(parts.origin).or_default().extend(parts.hostname().zip(Some(certificates)));
        }
        for (name, listener) in &config.listeners {
            if listener.protocol == Protocol::TlsPassthrough {
                ports.entry(listener.port.number).or_default().pass_through(name);
            }
            if listener.starttls == Some(config::StartTls::Postgresql) && listener.protocol.begins_with_tls()
            {
                ports.entry(listener.port.number).or_default().add_postgresql(name);
            }
            let Some((certificates, validation)) = listener.protocol.termination() else { continue };
            let carries = match listener.protocol {
                Protocol::Tls { .. } => Carries::Any,
                _ => Carries::Http,
            };
            let mut parameters = Cow::Borrowed(&listener.tls);
            if let Some(added) = config.listener_groups.get(name).filter(|_| !listener.tls.groups.is_empty())
            {
                parameters.to_mut().groups.extend_from_slice(added);
            }
            let offer = (&listener.protocols()[..], &*parameters);
            let tls = self.server_configs.get(certificates, validation, carries, offer, &self.credentials);
            let port = ports.entry(listener.port.number).or_default();
            port.terminate(name, tls, validation.is_some());
            if http3.of(listener).is_ok() {
                port.add_http3(name);
            }
            for (hostname, own) in wildcards.remove(name.as_str()).unwrap_or_default() {
                let all = [own.as_slice(), certificates].concat();
                if let Some(tls) =
                    self.server_configs.get(&all, validation, carries, offer, &self.credentials)
                {
                    port.add_wildcard(name, hostname, tls);
                }
            }
        }
        ports
    }
}

/// Returns whether a configuration has a rule. Routes that forward connections have one.
fn has_rule(config: &Config, route: &RouteName, index: usize) -> bool {
    match config.routes.get(route) {
        Some(route) => route.rules.iter().any(|rule| rule.index == index),
        None => config.layer4_routes.contains_key(route),
    }
}

/// Returns the ports whose connections are forwarded whatever they carry.
fn tcp(config: &Config) -> HashMap<u16, Arc<str>> {
    let listeners = config.listeners.iter().filter(|(_, listener)| listener.protocol == Protocol::Tcp);
    listeners.map(|(name, listener)| (listener.port.number, name.as_str().into())).collect()
}

/// Compiles the target of a reference.
fn target(target: &config::Target, index: &mut impl FnMut(&BackendKey) -> BackendIndex) -> Target {
    match target {
        config::Target::Backend(key) => Target::Backend(index(key)),
        config::Target::Invalid(fault) => Target::Invalid(fault.clone()),
    }
}

/// Compiles the session persistence of a backend or a reference to it.
fn persistence(settings: &Option<SessionPersistence>, backend: &BackendKey) -> Option<Arc<Persistence>> {
    Persistence::new(settings.as_ref()?, backend).map(Arc::new)
}

#[cfg(test)]
mod tests;
