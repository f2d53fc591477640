//! The desired configuration of each Gateway, with its version.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use postern_config::wire::{self, Update};
use postern_config::{Config, Inventory, ObjectKey, VersionedConfig};
use tokio::sync::watch;
use tokio::time::Instant;

use crate::cluster::observe::{Generations, listener_sets};
use crate::cluster::session_keys::SessionSecrets;
use crate::cluster::tracker::Tracker;
use crate::cluster::translation::DesiredState;

/// The configuration that the data planes of one Gateway should have.
#[derive(Clone, Debug, Default)]
pub struct DesiredConfig {
    /// The configuration.
    pub config: VersionedConfig,
    /// As it was translated, without session keys.
    pub translated: Arc<Config>,
    /// The digests of the configuration before.
    pub before: Inventory,
    /// What leads from there to this one, once a data plane needs it.
    pub update: OnceLock<Vec<Update>>,
    /// The generation of the Gateway that it was translated from.
    pub generation: Option<i64>,
    /// The generations of its ListenerSets that it was translated from.
    pub listener_sets: Generations,
    /// When the change that led to it was observed.
    pub since: Option<Instant>,
}

impl DesiredConfig {
    /// Returns the parts of the update for a data plane that holds these resources. Most have those of the configuration before, and
    /// get the same.
    pub fn update_from(&self, held: &Inventory) -> Vec<Update> {
        let update = || wire::update(held, &self.config);
        if held.is_identical(&self.before) { self.update.get_or_init(update).clone() } else { update() }
    }
}

/// The desired configuration of every Gateway; `None` before the cluster is known.
pub type DesiredConfigs = Option<BTreeMap<ObjectKey, Arc<DesiredConfig>>>;

/// Publishes the desired configuration of every Gateway until the operator ends.
///
/// Waits for `sessions`: data planes that held the keys already would drop them, and with them all sessions.
pub async fn publish(
    mut current: watch::Receiver<Option<Arc<DesiredState>>>,
    mut sessions: watch::Receiver<Option<SessionSecrets>>,
    desired: watch::Sender<DesiredConfigs>,
    tracker: Arc<Tracker>,
) {
    let mut published = 0;
    loop {
        let has_new_keys = sessions.has_changed().unwrap_or(false);
        let newest = current.borrow_and_update().clone().zip(sessions.borrow_and_update().clone());
        if let Some((newest, sessions)) = newest {
            tracker.telemetry.traces.publishing(newest.cluster.revision);
            let since = newest.cluster.changed_after(published);
            published = newest.cluster.revision;
            let before = desired.borrow().clone();
            let refresh = move || refresh(before.as_ref(), &newest, since, &sessions, has_new_keys);
            let refreshed = tokio::task::spawn_blocking(refresh).await;
            if let Ok((newest, true)) = refreshed {
                tracker.set_desired(&newest);
                desired.send_replace(Some(newest));
            }
        }
        tokio::select! {
            changed = current.changed() => if changed.is_err() { return },
            Ok(()) = sessions.changed() => {}
        }
    }
}

/// Returns the desired configurations, reusing those that did not change, and whether any of them differs from `before`.
/// `since` is when the first change that is new in `current` was observed, and `has_new_keys` says whether the secrets are others than
/// before.
fn refresh(
    before: Option<&BTreeMap<ObjectKey, Arc<DesiredConfig>>>,
    current: &DesiredState,
    since: Option<Instant>,
    sessions: &SessionSecrets,
    has_new_keys: bool,
) -> (BTreeMap<ObjectKey, Arc<DesiredConfig>>, bool) {
    let mut changed = before.is_none_or(|before| before.len() != current.translation.plans.len());
    let mut desired = BTreeMap::new();
    let mut sets = listener_sets(&current.cluster.objects, |set| set.metadata.generation);
    for (key, plan) in &current.translation.plans {
        let gateway = current.cluster.objects.gateways.get(key);
        let generation = gateway.and_then(|gateway| gateway.metadata.generation);
        let old = before.and_then(|before| before.get(key)).cloned().unwrap_or_default();
        let is_translated_anew = has_new_keys || !Arc::ptr_eq(&old.translated, &plan.config);
        let config = match is_translated_anew {
            true => old.config.updated(&sessions.add_to(key, &plan.config)),
            false => old.config.clone(),
        };
        let listener_sets = sets.remove(key).unwrap_or_default();
        let is_same =
            !is_translated_anew && (generation, &listener_sets) == (old.generation, &old.listener_sets);
        let is_known = before.is_some_and(|before| before.contains_key(key));
        changed |= !is_same || !is_known;
        let desired_config = match is_same {
            true => old,
            false => Arc::new(DesiredConfig {
                config,
                translated: plan.config.clone(),
                before: old.config.inventory.clone(),
                update: OnceLock::new(),
                generation,
                listener_sets,
                since,
            }),
        };
        desired.insert(key.clone(), desired_config);
    }
    (desired, changed)
}

#[cfg(test)]
mod tests {
    use postern_config::{Authority, Digest, ResourceKey};

    use super::*;

    #[test]
    fn update_is_made_once_for_all_data_planes_with_the_configuration_before() {
        let authority = Arc::new(Authority { certificates: "a".into() });
        let config = Config { authorities: [("ca".into(), authority)].into(), ..Config::default() };
        let desired = DesiredConfig { config: VersionedConfig::new(&config), ..DesiredConfig::default() };
        let body = |held: &Inventory| desired.update_from(held)[0].set[0].body.clone();
        let [one, other] = [body(&desired.before), body(&desired.before)];
        assert_eq!(one.as_ptr(), other.as_ptr());
        let stale = [(ResourceKey::Listener("gone".into()), Digest::REFUSED)].into();
        assert_eq!(body(&stale), one);
        assert_eq!(
            desired.update_from(&stale)[0].removed.len(),
            1,
            "one that holds something else gets its own"
        );
    }
}
