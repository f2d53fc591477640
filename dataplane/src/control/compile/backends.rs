//! The backends that compiled rules refer to.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use postern_config::{self as config, BackendKey, BackendSettings, Balancing, Config, SharedMap};

use super::persistence;
use crate::backend::resolver::HostAddresses;
use crate::backend::{Backend, BackendIndex, Endpoint, Picker, Placements, RetryBudget, Succession};
use crate::state::Addresses;
use crate::tls::{Credentials, EndpointTlsSettings};

/// Backends by index. An index stays valid as long as a compiled action may refer to it.
#[derive(Default)]
pub(super) struct Backends {
    index: HashMap<BackendKey, usize>,
    pub(super) all: Vec<Arc<Backend>>,
    /// The addresses of all endpoints.
    pub(super) addresses: Addresses,
    /// The names of those that the configuration has.
    pub(super) names: SharedMap<Arc<str>, ()>,
    /// Those that have changed, and whose active health checks have yet to follow.
    pub(super) checked: Vec<Arc<Backend>>,
    /// The changes that requests must not see until their state is served, oldest first.
    pub(super) unpublished: Vec<Succession>,
    tls: EndpointTlsSettings,
    /// What they were made of.
    wanted: SharedMap<BackendKey, Arc<config::Backend>>,
    balancing: SharedMap<BackendKey, Arc<Balancing>>,
    settings: SharedMap<BackendKey, Arc<BackendSettings>>,
    /// The zone of this data plane, if it is known.
    zone: Option<String>,
    hosts: Arc<HostAddresses>,
    pub(super) placements: Arc<Placements>,
}

/// How many removed backends may keep their index, on top of as many as there are live ones, before all are
/// renumbered.
pub(super) const MAX_STALE_BACKENDS: usize = 1024;

impl Backends {
    /// Returns whether to begin anew, since most indices are those of removed backends.
    pub(super) fn is_stale(&self, config: &Config) -> bool {
        self.index.len() > 2 * config.backends.len() + MAX_STALE_BACKENDS
    }

    /// Returns the index of a backend. Adds it if it is new.
    pub(super) fn index(&mut self, key: &BackendKey) -> BackendIndex {
        let index = self.index.get(key).copied().unwrap_or_else(|| {
            self.all.push(Arc::new(Backend::new(key, [], None, None, None, None)));
            self.index.insert(key.clone(), self.all.len() - 1);
            self.all.len() - 1
        });
        BackendIndex(index)
    }

    /// Begins anew. TLS settings keep their identities, by which connections are kept, and endpoints their health.
    pub(super) fn forget_indices(&mut self) {
        let (tls, wanted) = (std::mem::take(&mut self.tls), std::mem::take(&mut self.wanted));
        let (balancing, zone) = (std::mem::take(&mut self.balancing), self.zone.take());
        let (settings, hosts) = (std::mem::take(&mut self.settings), Arc::clone(&self.hosts));
        let (unpublished, placements) = (std::mem::take(&mut self.unpublished), Arc::clone(&self.placements));
        let renumbered = Self {
            unpublished,
            tls,
            wanted,
            balancing,
            settings,
            zone,
            hosts,
            placements,
            ..Self::default()
        };
        let before = std::mem::replace(self, renumbered);
        for (key, backend) in &self.wanted.clone() {
            if let Some(kept) = before.index.get(key).map(|index| &before.all[*index]) {
                let BackendIndex(index) = self.index(key);
                self.count_addresses(kept, 1);
                self.all[index] = Arc::clone(kept);
            }
            self.replace(key, Some(backend));
        }
    }

    /// Updates the backends that changed, and those that depend on credentials, addresses of hostnames or the zone if these are new.
    pub(super) fn update(
        &mut self,
        config: &Config,
        (credentials, new_credentials): (&Credentials, bool),
        hosts: Arc<HostAddresses>,
        zone: Option<&str>,
    ) {
        let before = std::mem::replace(&mut self.wanted, config.backends.clone());
        let mut changed: BTreeSet<&BackendKey> = before.changed_keys(&config.backends).collect();
        let balanced = std::mem::replace(&mut self.balancing, config.balancing.clone());
        changed.extend(balanced.changed_keys(&config.balancing));
        let settings = std::mem::replace(&mut self.settings, config.backend_settings.clone());
        changed.extend(settings.changed_keys(&config.backend_settings));
        if self.zone.as_deref() != zone {
            tracing::info!(zone, "the zone of this data plane has changed");
            self.zone = zone.map(str::to_owned);
            changed.extend(config.balancing.keys());
        }
        if std::mem::replace(&mut self.hosts, hosts) != self.hosts || new_credentials {
            let depends = |it: &config::Backend| it.tls.is_some() || it.external_hostname.is_some();
            changed.extend(config.backends.iter().filter(|(_, it)| depends(it)).map(|(key, _)| key));
        }
        for key in changed {
            let wanted = config.backends.get(key).map(Arc::as_ref);
            self.tls.update(key, wanted.and_then(|it| it.tls.as_ref()), credentials);
            self.replace(key, wanted);
        }
    }

    /// Makes a backend what is wanted. One that is removed keeps its index, and has no endpoints.
    fn replace(&mut self, key: &BackendKey, wanted: Option<&config::Backend>) {
        let BackendIndex(index) = self.index(key);
        let before = Arc::clone(&self.all[index]);
        self.names.set(&Arc::from(&*before.name), wanted.map(drop));
        // A backend that is invalid, or that this data plane has refused, fails closed.
        let standby = wanted.filter(|wanted| wanted.fault.is_none()).and_then(|_| self.standby(key));
        let Some(mut next) =
            self.successor(key, &before, wanted.unwrap_or(&config::Backend::default()), standby)
        else {
            return;
        };
        let picker = wanted.and_then(|wanted| wanted.picker.as_ref());
        next.picker = picker.map(|picker| Arc::new(Picker::new(picker, self.index(&picker.backend))));
        next = next.placing(&self.placements, &before).succeeding(&before);
        self.count_addresses(&next, 1);
        self.count_addresses(&before, -1);
        // A request that waits must not reach the last endpoints against a fault, or with outdated TLS settings.
        let same_tls = next.tls.as_ref().map(|tls| tls.id) == before.tls.as_ref().map(|tls| tls.id);
        let is_withdrawn =
            next.endpoints().is_empty() && wanted.is_none_or(|wanted| wanted.fault.is_none() && same_tls);
        let (next, succession) = if is_withdrawn { next.withdraw(&before) } else { next.supersede(&before) };
        self.all[index] = next;
        self.unpublished.push(succession);
        if before.active_check().or(self.all[index].active_check()).is_some() {
            self.checked.push(Arc::clone(&self.all[index]));
        }
    }

    /// Returns the index of the standby that the settings of a backend name.
    fn standby(&mut self, key: &BackendKey) -> Option<BackendIndex> {
        let standby = self.settings.get(key)?.fallback.as_ref()?.backend.clone();
        Some(self.index(&standby))
    }

    fn count_addresses(&mut self, backend: &Backend, more: i32) {
        for endpoint in backend.endpoints() {
            let address = (endpoint.address, backend.tls.as_ref().map(|tls| tls.id));
            let count = self.addresses.get(&address).unwrap_or(&0) + more;
            self.addresses.set(&address, (count > 0).then_some(count));
        }
    }

    /// Returns what takes the place of a backend; `None` if it is as wanted. Endpoints that stay keep their in-flight counts and
    /// their health, and a retry budget what was counted.
    fn successor(
        &self,
        key: &BackendKey,
        now: &Backend,
        wanted: &config::Backend,
        standby: Option<BackendIndex>,
    ) -> Option<Backend> {
        let addresses = self.hosts.endpoints(wanted);
        let tls = self.tls.get(key);
        let same_tls = now.tls.as_ref().map(|tls| tls.id) == tls.map(|tls| tls.id);
        let limits = wanted.retry_budget.as_ref();
        let same_budget = now.retry_budget.as_ref().map(|budget| budget.limits()) == limits;
        let sessions = &wanted.session_persistence;
        let same_sessions = now.persistence.as_ref().map(|kept| kept.settings()) == sessions.as_ref();
        let same_settings =
            same_tls && same_budget && same_sessions && now.proxy_protocol == wanted.proxy_protocol;
        let balancing = self.balancing.get(key).map(Arc::as_ref);
        let is_plain = balancing.is_none() && !now.has_preference();
        let settings = self.settings.get(key);
        if same_settings
            && now.settings.as_ref() == settings
            && now.external_hostname == wanted.external_hostname
            && now.standby == standby
            && now.picker.is_none()
            && wanted.picker.is_none()
            && now.has_fault == wanted.fault.is_some()
            && is_plain
            && now.endpoints().iter().map(|endpoint| &endpoint.address).eq(addresses.iter())
        {
            return None;
        }
        let budget = match same_budget {
            true => now.retry_budget.clone(),
            false => limits.map(|limits| Arc::new(RetryBudget::new(limits))),
        };
        let persistence = match same_sessions {
            true => now.persistence.clone(),
            false => persistence(sessions, key),
        };
        let kept: HashMap<_, _> =
            now.endpoints().iter().map(|endpoint| (endpoint.address, endpoint)).collect();
        let endpoints = addresses.iter().map(|address| {
            kept.get(address).map_or_else(|| Arc::new(Endpoint::new(*address)), |kept| Arc::clone(kept))
        });
        let mut next = Backend::new(key, endpoints, tls.cloned(), budget, persistence, wanted.proxy_protocol);
        next.standby = standby;
        next.has_fault = wanted.fault.is_some();
        next.external_hostname.clone_from(&wanted.external_hostname);
        Some(next.balanced(balancing, self.zone.as_deref()).with_settings(settings))
    }
}
