//! Finds the policies for a request or a connection.
//!
//! Compiled rules only name policies, so that an edit of a policy compiles only that policy, however many rules it reaches.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock, PoisonError, RwLock};

use foldhash::{HashMap, HashSet};
use postern_config::access::HeaderList;
use postern_config::{AccessPolicy, BackendKey, Config, Guards, PolicyName, RouteName, SharedMap};

use super::login::{self, Jar};
use super::provider::Providers;
use super::{Chain, Policy};
use crate::backend::BackendIndex;
use crate::codec::RequestHeader;

/// The compiled AccessPolicies of a configuration.
#[derive(Default)]
pub(crate) struct GuardTable {
    pub(crate) config: Arc<Config>,
    policies: SharedMap<PolicyName, Arc<Policy>>,
    /// The listeners that name a policy, with their indexes in `of_listeners`.
    listeners: Arc<HashMap<Box<str>, usize>>,
    /// Whether any policy writes a header.
    pub(crate) writes_headers: bool,
    /// Whether the chain of any rule can depend on more of its listener than the policies.
    depends_on_listeners: bool,
    /// The compiled `Config::identity_headers`.
    identity_headers: SharedMap<RouteName, Arc<Vec<Removal>>>,
    /// The [`login::owner`] of the cookies of each login; `None` if there is none.
    logins: Option<Arc<HashSet<Vec<u8>>>>,
    /// Whether a backend is another Gateway that needs the cookies of its login.
    pub(crate) passes_cookies: bool,
    /// The chains for requests whose rule names no policy, once they were needed.
    of_listeners: Box<[OnceLock<Arc<Chain>>]>,
    /// The other chains that were needed so far. The configuration bounds their number.
    of_rules: RwLock<HashMap<ChainKey, Arc<Chain>>>,
}

/// The listener and the index of a rule, and the headers that it removes there.
type Removal = (String, usize, HeaderList);

/// What tells the chains of rules apart.
#[derive(Eq, Hash, PartialEq)]
struct ChainKey {
    /// The index of the listener, if it names a policy.
    listener: Option<usize>,
    /// The address of its settings, if they matter: its filters may write a header that is read, and it may hide clients.
    filters: Option<usize>,
    /// The ID of the rule's guards.
    rule: u64,
}

/// The policies that a compiled rule names.
#[derive(Debug)]
pub(crate) struct RuleGuards {
    /// Unique in the process. It finds the chain of a request much faster than the names would.
    id: u64,
    guards: Guards,
    /// The headers that the matches of the rule read.
    matched: Vec<String>,
}

impl GuardTable {
    /// Returns the table for the next configuration. Policies that are unchanged are kept, unless backends `are_renumbered`.
    pub(crate) fn updated(
        &self,
        config: &Arc<Config>,
        are_renumbered: bool,
        providers: &Providers,
        backend: &mut dyn FnMut(&BackendKey) -> BackendIndex,
    ) -> Self {
        let (mut before, mut policies) = (self.config.access_policies.clone(), self.policies.clone());
        if are_renumbered {
            (before, policies) = Default::default();
        }
        for change in before.changes(&config.access_policies) {
            let previous = self.policies.get(change.key).map(Arc::as_ref);
            let compiled =
                change.new.map(|it| Arc::new(Policy::compile(change.key, it, previous, providers, backend)));
            match compiled {
                Some(policy) => policies.insert(change.key.clone(), policy),
                None => policies.remove(change.key),
            };
        }
        let listeners = match self.config.listeners == config.listeners {
            true => Arc::clone(&self.listeners),
            false => Arc::new(guarded_listeners(config)),
        };
        let writes_headers = match self.config.access_policies == config.access_policies {
            true => self.writes_headers,
            false => config.access_policies.values().any(|it| !it.written_headers.is_empty()),
        };
        let mut changes = self.config.access_policies.changes(&config.access_policies);
        let logins = match changes.any(|it| it.old.into_iter().chain(it.new).any(|it| may_log_in(it)))
            || self.config.domain_logins != config.domain_logins
        {
            true => cookie_owners(config),
            false => self.logins.clone(),
        };
        let mut identity_headers = self.identity_headers.clone();
        for change in self.config.identity_headers.changes(&config.identity_headers) {
            let Some(entries) = change.new else {
                identity_headers.remove(change.key);
                continue;
            };
            let removals = entries
                .iter()
                .map(|entry| (entry.listener.clone(), entry.rule, HeaderList::new(&entry.names)));
            identity_headers.insert(change.key.clone(), Arc::new(removals.collect()));
        }
        Self {
            depends_on_listeners: !config.hidden_clients.is_empty()
                || writes_headers && config.listeners.values().any(|listener| !listener.filters.is_empty()),
            identity_headers,
            config: Arc::clone(config),
            policies,
            of_listeners: listeners.iter().map(|_| OnceLock::new()).collect(),
            listeners,
            writes_headers,
            logins,
            passes_cookies: config.domain_logins.values().any(|login| !login.passes_to.is_empty()),
            of_rules: RwLock::default(),
        }
    }

    /// Removes the cookies of logins from a request and returns them. Browsers also send them to the rules that no login covers,
    /// and whoever serves those must not learn them.
    #[inline]
    pub(crate) fn take_cookies(&self, request: &mut RequestHeader) -> Option<Jar> {
        let logins = self.logins.as_ref()?;
        Jar::take(request, |owner| logins.contains(owner))
    }

    /// Returns the headers that the backend of a rule trusts, and that no guard of this rule writes.
    #[inline]
    pub(crate) fn identity_headers(
        &self,
        listener: &str,
        route: &RouteName,
        rule: usize,
    ) -> Option<&HeaderList> {
        if self.identity_headers.is_empty() {
            return None;
        }
        let mut removals = self.identity_headers.get(route)?.iter();
        removals.find(|(name, index, _)| *index == rule && name == listener).map(|(.., headers)| headers)
    }

    /// Returns whether a request has the address of a node or a proxy in place of the client's. `is_of_peer` says that it has the
    /// address of its connection, because no header of a trusted proxy has named another.
    #[inline]
    pub(crate) fn hides_client(&self, port: u16, is_of_peer: bool) -> bool {
        let (all, port) = (&self.config.hidden_clients, &port.into());
        !all.is_empty()
            && all.values().any(|hidden| {
                hidden.of_requests.contains(port) || is_of_peer && hidden.of_connections.contains(port)
            })
    }

    /// Returns the policies with a login that another Gateway applies behind a backend, which is named `namespace/name:port`.
    pub(crate) fn logins_behind<'a>(&'a self, backend: &'a str) -> impl Iterator<Item = &'a str> {
        let service = backend.split(':').next().unwrap_or_default();
        let logins = self.config.domain_logins.iter();
        logins
            .filter(move |(_, login)| login.passes_to.iter().any(|receiver| receiver == service))
            .map(|(policy, _)| policy.as_str())
    }

    /// Returns the policies for a rule on a listener, or without a rule for what matches none. `None` if neither names a policy.
    #[inline]
    pub(crate) fn chain(&self, listener: &str, rule: Option<&RuleGuards>) -> Option<Arc<Chain>> {
        if self.listeners.is_empty() && rule.is_none() { None } else { self.find(listener, rule) }
    }

    fn find(&self, listener: &str, rule: Option<&RuleGuards>) -> Option<Arc<Chain>> {
        let index = self.listeners.get(listener).copied();
        let compile = || {
            let none = Guards::default();
            let (guards, matched) = rule.map_or((&none, &[][..]), |rule| (&rule.guards, &rule.matched));
            Arc::new(Chain::new(
                &self.config,
                &self.policies,
                self.config.listeners.get(listener).map(Arc::as_ref),
                guards,
                matched,
            ))
        };
        let Some(rule) = rule else {
            return Some(Arc::clone(self.of_listeners[index?].get_or_init(compile)));
        };
        let matters = self.depends_on_listeners || !rule.matched.is_empty();
        let settings = if matters { self.config.listeners.get(listener) } else { None };
        let key = ChainKey {
            listener: index,
            filters: settings.map(|settings| Arc::as_ptr(settings).addr()),
            rule: rule.id,
        };
        if let Some(chain) = self.of_rules.read().unwrap_or_else(PoisonError::into_inner).get(&key) {
            return Some(Arc::clone(chain));
        }
        let chain = compile();
        self.of_rules.write().unwrap_or_else(PoisonError::into_inner).insert(key, Arc::clone(&chain));
        Some(chain)
    }
}

impl RuleGuards {
    /// Returns `None` if `guards` names no policy.
    pub(crate) fn new<'r>(
        guards: &Guards,
        matched: impl IntoIterator<Item = &'r String>,
    ) -> Option<Box<Self>> {
        static NEXT_ID: AtomicU64 = AtomicU64::new(0);
        (!guards.is_empty()).then(|| {
            Box::new(Self {
                id: NEXT_ID.fetch_add(1, Ordering::Relaxed),
                guards: guards.clone(),
                matched: matched.into_iter().cloned().collect(),
            })
        })
    }
}

/// Numbers the listeners that name a policy.
fn guarded_listeners(config: &Config) -> HashMap<Box<str>, usize> {
    let guarded = config.listeners.iter().filter(|(_, listener)| !listener.guards.is_empty());
    guarded.enumerate().map(|(index, (name, _))| (name.as_str().into(), index)).collect()
}

/// A policy that cannot be honored has no methods, and browsers may still have the sessions that it will accept again.
fn may_log_in(policy: &AccessPolicy) -> bool {
    policy.login().is_some() || policy.fault.is_some()
}

fn cookie_owners(config: &Config) -> Option<Arc<HashSet<Vec<u8>>>> {
    let policies = config.access_policies.iter().filter(|(_, policy)| may_log_in(policy));
    // Browsers send cookies with a domain to the hosts of all Gateways.
    let names = policies.map(|(name, _)| name).chain(config.domain_logins.keys());
    let owners = HashSet::from_iter(names.map(|name| login::owner(name).into_bytes()));
    (!owners.is_empty()).then(|| Arc::new(owners))
}
