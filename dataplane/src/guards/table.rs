//! Finds the policies for a request or a connection.
//!
//! Compiled rules only name policies, so that an edit of a policy compiles only that policy, however many rules it reaches.

use std::sync::{Arc, PoisonError, RwLock};

use foldhash::{HashMap, HashSet};
use postern_config::{BackendKey, Config, Guards, PolicyName, SharedMap};

use super::login::{self, Jar};
use super::provider::Providers;
use super::{Chain, Policy};
use crate::backend::BackendIndex;
use crate::codec::RequestHeader;

/// The compiled AccessPolicies of a configuration.
#[derive(Default)]
pub(crate) struct GuardTable {
    config: Arc<Config>,
    policies: SharedMap<PolicyName, Arc<Policy>>,
    /// Whether any listener names a policy.
    pub(crate) guards_listeners: bool,
    /// The IDs of the cookies of all logins; `None` if there is none.
    logins: Option<Arc<HashSet<Vec<u8>>>>,
    /// The chains that were needed so far, by the guards of the listener and of the rule. The configuration bounds their number.
    chains: RwLock<HashMap<Guards, HashMap<Guards, Arc<Chain>>>>,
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
        let guards_listeners = match self.config.listeners == config.listeners {
            true => self.guards_listeners,
            false => config.listeners.values().any(|it| !it.guards.is_empty()),
        };
        let mut changes = self.config.access_policies.changes(&config.access_policies);
        let logins = match changes.any(|it| it.old.into_iter().chain(it.new).any(|it| it.login().is_some())) {
            true => login_ids(config),
            false => self.logins.clone(),
        };
        Self { config: Arc::clone(config), policies, guards_listeners, logins, chains: RwLock::default() }
    }

    /// Removes the cookies of logins from a request and returns them. Browsers also send them to the rules that no login covers,
    /// and whoever serves those must not learn them.
    #[inline]
    pub(crate) fn take_cookies(&self, request: &mut RequestHeader) -> Option<Jar> {
        let logins = self.logins.as_ref()?;
        Jar::take(request, |id| logins.contains(id))
    }

    /// Returns the policies for a rule on a listener, or without a rule for what matches none. `None` if neither names a policy.
    #[inline]
    pub(crate) fn chain(&self, listener: &str, rule: Option<&Guards>) -> Option<Arc<Chain>> {
        if self.guards_listeners | rule.is_some() { self.find(listener, rule) } else { None }
    }

    fn find(&self, listener: &str, rule: Option<&Guards>) -> Option<Arc<Chain>> {
        let none = Guards::default();
        let listener = self.config.listeners.get(listener).map_or(&none, |it| &it.guards);
        let rule = rule.unwrap_or(&none);
        if listener.is_empty() && rule.is_empty() {
            return None;
        }
        let chains = self.chains.read().unwrap_or_else(PoisonError::into_inner);
        if let Some(chain) = chains.get(listener).and_then(|it| it.get(rule)) {
            return Some(Arc::clone(chain));
        }
        drop(chains);
        let chain = Arc::new(Chain::new(&self.config, &self.policies, listener, rule));
        let mut chains = self.chains.write().unwrap_or_else(PoisonError::into_inner);
        chains.entry(listener.clone()).or_default().insert(rule.clone(), Arc::clone(&chain));
        Some(chain)
    }
}

fn login_ids(config: &Config) -> Option<Arc<HashSet<Vec<u8>>>> {
    let ids = config.access_policies.iter().filter_map(|(name, it)| Some(login::id(name, it.login()?)));
    let ids = HashSet::from_iter(ids.map(String::into_bytes));
    (!ids.is_empty()).then(|| Arc::new(ids))
}
