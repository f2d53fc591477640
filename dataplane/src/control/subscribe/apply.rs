//! Applies the operator's updates to the plane, records what is refused, and saves the result.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use postern_config::wire::{ClientState, ReceivedUpdate};
use postern_config::{Config, Digest, Port, Resource, ResourceKey};
use tokio::sync::watch;

use super::{Saved, Subscriber};
use crate::control::{last_good, ticket_keys};
use crate::telemetry::log_level::log_filter;
use crate::tls::check_certificate;

/// Minimum time between two writes of the state file: endpoints may change many times a second.
const SAVE_INTERVAL: Duration = Duration::from_secs(1);

impl Subscriber {
    /// Applies an update, and with it the replacements for resources that are refused. A certificate that does not load has
    /// none: the previous one is kept.
    pub(super) async fn apply(&mut self, mut update: ReceivedUpdate) {
        if let Some(keys) = ticket_keys::take(&mut update) {
            self.plane.share_ticket_keys(&keys);
            let state = self.state.borrow();
            let is_only_keys = update.delta.is_empty() && update.digests.is_empty();
            if is_only_keys && state.version == update.version {
                return;
            }
        }
        let ReceivedUpdate { version, mut delta, digests, refused: mut newly_refused } = update;
        delta.set.retain(|resource| match validate(resource) {
            Err(why) => {
                newly_refused.insert(resource.key(), why);
                false
            }
            Ok(()) => true,
        });
        for (key, why) in &newly_refused {
            tracing::warn!(resource = %key, why, "refused a resource");
        }
        let mut refused = self.state.borrow().refused.clone();
        refused.retain(|key, _| !digests.contains_key(key) && !delta.removed.contains(key));
        refused.append(&mut newly_refused);
        let inventory = &mut self.held.inventory;
        for key in &delta.removed {
            inventory.remove(key);
        }
        for (key, digest) in &digests {
            let digest = if refused.contains_key(key) { Digest::REFUSED } else { *digest };
            inventory.insert(key.clone(), digest);
        }
        let mut config = Config::clone(&self.held.config);
        config.apply(delta);
        if let Some(log) = self.log.as_ref().filter(|_| config.log_level != self.held.config.log_level) {
            // Fails only if nothing is logged any more.
            let _ = log.reload(log_filter(&config));
        }
        self.held.config = Arc::new(config);
        if let Some(version) = version {
            self.held.version = version;
        }
        let failed = self.plane.apply(self.served(&refused)).await.failed;
        let has_shared_limit = self.held.config.rate_limit_policies.values().any(|it| it.is_shared());
        self.shares_counts.send_replace(has_shared_limit || self.plane.placements.is_used());
        tracing::debug!(version = %self.held.version, "serving a new version of the configuration");
        self.to_save.send_replace(Some((self.held.clone(), refused.clone())));
        self.state.send_modify(|state| {
            *state = ClientState {
                release: std::mem::take(&mut state.release),
                version: Some(self.held.version.clone()),
                refused,
                failed,
            };
        });
    }

    /// Returns the configuration to serve. The held one stays as it was received, so that nothing outlasts a refusal.
    fn served(&self, refused: &BTreeMap<ResourceKey, String>) -> Arc<Config> {
        let mut config = Arc::clone(&self.held.config);
        if !refused.is_empty() {
            Arc::make_mut(&mut config).turn_off_caches_of(refused.keys());
        }
        config
    }

    /// Tries to open the ports that could not be opened. Returns whether anything changed.
    pub(super) async fn retry_ports(&mut self) -> bool {
        if self.state.borrow().failed.is_empty() {
            return false;
        }
        let config = self.served(&self.state.borrow().refused);
        let failed: BTreeMap<Port, String> = self.plane.apply(config).await.failed;
        self.state.send_if_modified(|state| {
            let changed = state.failed != failed;
            state.failed = failed;
            changed
        })
    }
}

/// Checks whether a parsed resource can be served.
fn validate(resource: &Resource) -> Result<(), String> {
    match resource {
        Resource::Certificate(_, certificate) => check_certificate(certificate),
        // Authorities that cannot be parsed are not trusted, which needs no refusal: keeping the previous ones would.
        Resource::Listener(..)
        | Resource::ListenerGroups(..)
        | Resource::WildcardCertificates(..)
        | Resource::Route(..)
        | Resource::Layer4Route(..)
        | Resource::Backend(..)
        | Resource::Balancing(..)
        | Resource::Zones(..)
        | Resource::BackendSettings(..)
        | Resource::TrafficPolicy(..)
        | Resource::ListenerPolicies(..)
        | Resource::RoutePolicies(..)
        | Resource::AccessPolicy(..)
        | Resource::HiddenClients(..)
        | Resource::IdentityHeaders(..)
        | Resource::RateLimitPolicy(..)
        | Resource::ListenerLimits(..)
        | Resource::RouteLimits(..)
        | Resource::DomainLogin(..)
        | Resource::Authority(..)
        | Resource::SessionKey(..)
        | Resource::TicketKeys(..)
        | Resource::Tracing(..)
        | Resource::AccessLog(..)
        | Resource::Metrics(..)
        | Resource::Http3(..)
        | Resource::IngressMetrics(..)
        | Resource::RouteOrigin(..)
        | Resource::LogLevel(..) => Ok(()),
    }
}

/// Saves configurations to the file, skipping those that are superseded meanwhile.
pub(super) async fn save_all(path: PathBuf, mut to_save: watch::Receiver<Option<Saved>>) {
    let mut journal = last_good::Journal::new(path.clone());
    while to_save.changed().await.is_ok() {
        let Some((config, refused)) = to_save.borrow_and_update().clone() else { continue };
        let save = move || (journal.save(&config, &refused), journal);
        let Ok((saved, returned)) = tokio::task::spawn_blocking(save).await else { return };
        journal = returned;
        if let Err(error) = saved {
            tracing::warn!(
                %error,
                path = %path.display(),
                "cannot save the configuration: after a restart, nothing is served until the operator is reachable"
            );
        }
        tokio::time::sleep(SAVE_INTERVAL).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::control::plane::Plane;
    use crate::settings::Settings;

    #[tokio::test]
    async fn cache_is_off_only_while_a_list_of_policies_is_refused() {
        let plane = Arc::new(Plane::start(Settings { workers: 1, ..Settings::default() }).expect("threads"));
        let mut subscriber = Subscriber::new(Arc::clone(&plane));
        let (policy, list) = ("traffic-policy/shop/cached", "route-policies/HTTPRoute/shop/app");
        for (key, body, are_on) in [
            (policy, r#"{"cache": {"maxObject": 9}}"#, vec![true]),
            (list, r#"{"newer": 1}"#, vec![false, true]),
            (policy, r#"{"cache": {"maxObject": 8}}"#, vec![false, true]),
            (list, r#"{"route": ["shop/cached"]}"#, vec![true]),
        ] {
            let mut update = ReceivedUpdate::default();
            update.set(ResourceKey::from(key.to_owned()), Digest::of(body.as_bytes()), body.as_bytes());
            subscriber.apply(update).await;
            let served = plane.config().await;
            let caches = served.traffic_policies.values().filter_map(|policy| policy.cache.as_ref());
            assert_eq!(Vec::from_iter(caches.map(|cache| cache.is_on())), are_on, "{body}");
        }
    }
}
