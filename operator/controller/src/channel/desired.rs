//! The desired configuration of each Gateway, with its version.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use postern_config::wire::{self, Update};
use postern_config::{Inventory, ObjectKey, VersionedConfig};
use postern_translate::snapshot::PolicyGenerations;
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::Instant;

use crate::channel::listener_groups::SentListeners;
use crate::channel::session_keys::{Keyless, SessionSecrets};
use crate::channel::ticket_keys::TicketSeeds;
use crate::channel::tracker::Tracker;
use crate::translate::DesiredState;
use crate::translate::observe::{Generations, listener_sets, parents};

/// The name of the configuration resource that holds the keys of TLS session tickets.
const TICKET_KEYS: &str = "listeners";

/// Watches of the secrets that the keys of each Gateway are derived from.
pub struct KeySources {
    /// The secrets for session persistence, logins and shared limits; `None` until they are known.
    pub sessions: watch::Receiver<Option<SessionSecrets>>,
    /// The seeds for TLS session tickets.
    pub tickets: watch::Receiver<TicketSeeds>,
}

/// The configuration that the data planes of one Gateway should have.
#[derive(Clone, Debug, Default)]
pub struct DesiredConfig {
    /// The configuration as it is sent, with its version.
    pub config: VersionedConfig,
    /// The configuration as it was translated, without the keys of sessions and TLS tickets.
    pub translated: Keyless,
    /// The listeners, as translated and as sent.
    pub listeners: SentListeners,
    /// The digests of the resources in the previous configuration.
    pub before: Inventory,
    /// The update from the previous configuration to this one, computed when a data plane first needs it.
    pub update: OnceLock<Vec<Update>>,
    /// The generation of the Gateway that the configuration was translated from.
    pub generation: Option<i64>,
    /// The generations of the ListenerSets that the configuration was translated from.
    pub listener_sets: Generations,
    /// The generations of the policies that the configuration was translated from.
    pub policies: PolicyGenerations,
    /// Whether clients can still reach the data planes after the Gateway is deleted.
    pub has_lasting_address: bool,
    /// When the change that led to this configuration was observed.
    pub since: Option<Instant>,
}

impl DesiredConfig {
    /// Returns the parts of the update for a data plane that holds these resources. Most data planes hold the previous
    /// configuration, and share one cached update.
    pub fn update_from(&self, held: &Inventory) -> Vec<Update> {
        let update = || wire::update(held, &self.config);
        if held.is_identical(&self.before) { self.update.get_or_init(update).clone() } else { update() }
    }
}

/// The desired configuration of every Gateway; `None` before the cluster is known. Each has a channel of its own, so that a
/// change wakes only the streams that it is for.
pub type DesiredConfigs = Option<BTreeMap<ObjectKey, watch::Sender<Arc<DesiredConfig>>>>;

/// Some Gateways, each with its desired configuration, or `None` if it no longer has one.
pub type SomeConfigs = Vec<(ObjectKey, Option<Arc<DesiredConfig>>)>;

/// Publishes the desired configuration of every Gateway until the operator ends.
///
/// Publishes nothing until `sessions` has its secrets: a configuration without session keys would make data planes drop their
/// keys, and so lose all sessions. It need not wait for `tickets`: data planes do not report their TLS ticket keys among the
/// resources that they hold, so a new stream without such keys does not remove them.
pub async fn publish(
    mut current: watch::Receiver<Option<Arc<DesiredState>>>,
    KeySources { mut sessions, mut tickets }: KeySources,
    desired: watch::Sender<DesiredConfigs>,
    tracker: Arc<Tracker>,
) {
    let mut published = Arc::<DesiredState>::default();
    let mut has_new_keys = false;
    loop {
        let secrets = {
            let secrets = sessions.borrow_and_update();
            has_new_keys |= secrets.has_changed();
            secrets.clone()
        };
        let seeds = {
            let seeds = tickets.borrow_and_update();
            has_new_keys |= seeds.has_changed();
            seeds.clone()
        };
        let newest = current.borrow_and_update().clone();
        if let Some((newest, secrets)) = newest.zip(secrets) {
            tracker.telemetry.traces.publishing(newest.cluster.revision);
            let since = newest.cluster.changed_after(published.cluster.revision);
            let mut changed = Changed::between(&published, &newest);
            changed.gateways.extend(newest.translation.plans.keys().take_while(|_| has_new_keys).cloned());
            let (state, before) = (newest.clone(), desired.subscribe());
            let refreshed = match changed.gateways.is_empty() {
                true => Ok(Vec::new()),
                false => {
                    spawn_blocking(move || changed.refresh(&before.borrow(), &state, since, &secrets, &seeds))
                        .await
                }
            };
            if let Ok(refreshed) = refreshed {
                tracker.set_desired(&refreshed);
                desired.send_if_modified(|all| replace(all, refreshed));
                (published, has_new_keys) = (newest, false);
            }
        }
        tokio::select! {
            changed = current.changed() => if changed.is_err() { return },
            Ok(()) = sessions.changed() => has_new_keys = true,
            Ok(()) = tickets.changed() => has_new_keys = true,
        }
    }
}

/// The Gateways that may need another configuration.
struct Changed {
    gateways: BTreeSet<ObjectKey>,
    /// The Gateways among `gateways` of which a ListenerSet has a new `metadata.generation`.
    by_listener_sets: BTreeSet<ObjectKey>,
}

impl Changed {
    fn between(before: &DesiredState, now: &DesiredState) -> Self {
        let (old, new) = (&before.cluster.objects, &now.cluster.objects);
        let sets = old.listener_sets.changes(&new.listener_sets);
        let sets =
            sets.filter(|change| change.differs_in(|it| (it.metadata.generation, &it.spec.parent_ref)));
        let by_listener_sets = BTreeSet::from_iter(sets.flat_map(parents));
        let gateways = old.gateways.changes(&new.gateways);
        let edited = gateways
            .filter(|change| change.differs_in(|it| (it.metadata.generation, &it.metadata.uid)))
            .map(|it| it.key);
        let planned = before.translation.plans.changed_keys(&now.translation.plans);
        let planned = planned
            .chain(before.lingering.changed_keys(&now.lingering))
            .chain(before.translation.policy_generations.changed_keys(&now.translation.policy_generations));
        let namespaces = old.namespaces.changes(&new.namespaces);
        let deleted = namespaces.filter(|it| it.differs_in(|it| it.metadata.deletion_timestamp.is_some()));
        let of_deleted = deleted.flat_map(|namespace| {
            let from_first = now.translation.plans.range(ObjectKey::new(namespace.key.name.as_str(), "")..);
            from_first.map(|(key, _)| key).take_while(move |key| key.namespace == namespace.key.name)
        });
        let gateways = planned.chain(edited).chain(of_deleted).chain(&by_listener_sets).cloned().collect();
        Self { gateways, by_listener_sets }
    }

    /// Returns the configurations of the changed Gateways. `since` is when the first new change in `state` was observed.
    fn refresh(
        &self,
        before: &DesiredConfigs,
        state: &DesiredState,
        since: Option<Instant>,
        secrets: &SessionSecrets,
        seeds: &TicketSeeds,
    ) -> SomeConfigs {
        let objects = &state.cluster.objects;
        let sets = LazyCell::new(|| listener_sets(objects, |set| set.metadata.generation));
        let config = |key: &ObjectKey| {
            // Treat the Gateways of a terminating namespace as deleted. Kubernetes may delete the pods before the Gateways, and
            // the pods must learn in time that they can skip their shutdown delay.
            let namespace = objects.namespaces.get(&ObjectKey::new("", key.namespace.as_str()));
            let is_deleted = namespace.is_some_and(|it| it.metadata.deletion_timestamp.is_some());
            let plan = state.translation.plans.get(key).filter(|_| !is_deleted)?;
            let old = before.as_ref().and_then(|all| Some(all.get(key)?.borrow().clone()));
            let listener_sets = match &old {
                Some(old) if !self.by_listener_sets.contains(key) => old.listener_sets.clone(),
                _ => sets.get(key).cloned().unwrap_or_default(),
            };
            let old = old.unwrap_or_default();
            let translated = old.translated.updated(state.config(key)?.clone());
            let metadata = objects.gateways.get(key).map(|gateway| &gateway.metadata);
            let listeners = old.listeners.updated(&plan.config.listeners);
            let mut config = listeners.put_into(secrets.add_to(key, &translated));
            // Check for certificates instead of TLS listeners: each TLS listener has one, and there may be thousands.
            if !config.certificates.is_empty() && !seeds.is_empty() {
                let keys = seeds.keys(key, metadata.and_then(|it| it.uid.as_deref()).unwrap_or_default());
                config.to_mut().ticket_keys.insert(TICKET_KEYS.into(), Arc::new(keys));
            }
            let config = old.config.updated(&config);
            Some(Arc::new(DesiredConfig {
                config,
                translated,
                listeners,
                before: old.config.inventory.clone(),
                update: OnceLock::new(),
                generation: metadata.and_then(|it| it.generation),
                listener_sets,
                policies: state.translation.policy_generations.get(key).cloned().unwrap_or_default(),
                has_lasting_address: plan.has_lasting_address,
                since,
            }))
        };
        self.gateways.iter().map(|key| (key.clone(), config(key))).collect()
    }
}

/// Sends each configuration to the streams of its Gateway. Returns whether a Gateway was added or removed.
fn replace(all: &mut DesiredConfigs, some: SomeConfigs) -> bool {
    let mut has_others = all.is_none();
    let all = all.get_or_insert_default();
    for (key, config) in some {
        match (all.get(&key), config) {
            (Some(channel), Some(config)) => _ = channel.send_replace(config),
            (None, Some(config)) => has_others |= all.insert(key, watch::Sender::new(config)).is_none(),
            (_, None) => has_others |= all.remove(&key).is_some(),
        }
    }
    has_others
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use postern_config::{Authority, Config, Digest, ResourceKey};
    use postern_controller_support::Cluster;
    use postern_controller_support::shop::{SHOP, route};
    use postern_translate::snapshot::Snapshot;
    use postern_translate::translate;
    use tokio::time::{sleep, timeout};

    use super::*;
    use crate::telemetry::Telemetry;
    use crate::watch::ClusterState;

    #[test]
    fn update_is_made_once_for_all_data_planes_with_the_configuration_before() {
        let authority = Arc::new(Authority { certificates: "a".into(), ..Default::default() });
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

    #[tokio::test(start_paused = true)]
    async fn propagation_is_measured_from_the_first_change_that_waits_for_translation() {
        let (cluster, gateway) = (Cluster::default(), ObjectKey::new("shop", "web"));
        cluster.put(SHOP);
        let (state_to, mut state) = watch::channel(None);
        tokio::spawn(crate::watch::run(cluster.client(), Default::default(), state_to, Telemetry::default()));
        let (current_to, current) = watch::channel(None);
        let (desired_to, mut desired) = watch::channel(None);
        let (_, sessions) = watch::channel(Some(SessionSecrets::new([])));
        let tracker = Tracker::new(watch::Sender::default(), Telemetry::default());
        let (_, tickets) = watch::channel(TicketSeeds::default());
        tokio::spawn(publish(current, KeySources { sessions, tickets }, desired_to, tracker));
        let mut translate_with = async |routes: usize| {
            let has_them = |it: &Option<Arc<ClusterState>>| {
                it.as_ref().is_some_and(|state| state.objects.http_routes.len() == routes)
            };
            let cluster = state.wait_for(has_them).await.expect("it is watched").clone().expect("a state");
            let snapshot = Snapshot { objects: cluster.objects.clone(), ..Snapshot::default() };
            let translation = Arc::new(translate(&snapshot));
            current_to.send_replace(Some(Arc::new(DesiredState {
                cluster,
                translation,
                ..DesiredState::default()
            })));
            sleep(Duration::from_millis(1)).await;
            desired
                .borrow_and_update()
                .as_ref()
                .and_then(|all| all[&gateway].borrow().since)
                .expect("it is measured")
        };
        let limit = Duration::from_secs(20);
        timeout(limit, translate_with(1)).await.expect("the first state is translated");

        let began = Instant::now();
        cluster.put(&route(0));
        sleep(Duration::from_secs(5)).await;
        cluster.put(&route(1));
        let since = timeout(limit, translate_with(3)).await.expect("both routes are translated");
        assert!(since - began < Duration::from_secs(5), "{:?}", since - began);
    }
}
