//! The subscription to the operator: applies its updates, reports the result, and serves on while there is no operator.
//!
//! One stream brings updates. Every other replica of the operator gets reports on a stream of its own, so that the leader,
//! which writes statuses, knows the state of all data planes.

mod apply;
mod follow;
mod report;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use postern_config::wire::{self, ClientState};
use postern_config::{ResourceKey, VersionedConfig};
use tokio::sync::watch;
use tokio::time::Instant;

use self::apply::save_all;
use self::report::{discover, report_to_others};
use super::channel::Channel;
use super::plane::Plane;
use super::replicas::Replicas;
use super::sharing::{self, Sharing};
use super::{elections, last_good, ticket_keys};
use crate::telemetry::log_level::LogHandle;
use crate::telemetry::metrics::Freshness;

/// Keeps a [`Plane`] at the configuration that the operator sends.
pub struct Subscriber {
    plane: Arc<Plane>,
    log: Option<LogHandle>,
    held: VersionedConfig,
    state: watch::Sender<ClientState>,
    to_save: watch::Sender<Option<Saved>>,
    gone: watch::Sender<Option<Instant>>,
    replicas: Replicas,
    freshness: Freshness,
    shares_counts: watch::Sender<bool>,
    /// Where the number of replicas is saved.
    replicas_file: Option<PathBuf>,
}

/// A configuration, and the resources of it that are refused.
type Saved = (VersionedConfig, BTreeMap<ResourceKey, String>);

/// A stream that lasted this long resets the backoff, however it ended.
const HEALTHY_AFTER: Duration = Duration::from_secs(10);

impl Subscriber {
    /// Creates a subscriber without a configuration.
    pub fn new(plane: Arc<Plane>) -> Self {
        Self {
            plane,
            log: None,
            held: VersionedConfig::default(),
            state: watch::Sender::new(ClientState {
                release: wire::RELEASE.into(),
                ..ClientState::default()
            }),
            to_save: watch::Sender::default(),
            gone: watch::Sender::default(),
            replicas: Replicas::default(),
            freshness: Freshness { is_connected: false, heard: std::time::Instant::now(), age: None },
            shares_counts: watch::Sender::default(),
            replicas_file: None,
        }
    }

    /// Changes the level of this log with the configuration.
    pub fn with_log(self, log: LogHandle) -> Self {
        Self { log: Some(log), ..self }
    }

    /// Uses the replicas of the operator at these addresses, instead of resolving its name.
    pub fn with_addresses(mut self, addresses: &[SocketAddr]) -> Self {
        self.replicas.fixed = Some(addresses.into());
        self
    }

    /// Returns what is served, as it changes. There is no version before the first configuration.
    pub fn state(&self) -> watch::Receiver<ClientState> {
        self.state.subscribe()
    }

    /// Returns when the operator said that the Gateway is gone, unless it has accepted a subscription since.
    pub fn gone(&self) -> watch::Receiver<Option<Instant>> {
        self.gone.subscribe()
    }

    /// Serves the configuration in this file, if it is usable, and saves every later one to it.
    pub async fn persist(&mut self, path: PathBuf) {
        let replicas_file = self.replicas_file.insert(path.with_extension("replicas"));
        sharing::restore_replicas(&self.plane.counters, replicas_file);
        match last_good::load(&path) {
            Ok(Some(update)) => {
                tracing::info!(path = %path.display(), "serving the last good configuration");
                self.apply(update).await;
            }
            Ok(None) => {}
            Err(error) => {
                tracing::warn!(%error, path = %path.display(), "ignored the last good configuration: waiting for the operator");
            }
        }
        tokio::spawn(save_all(path, self.to_save.subscribe()));
    }

    /// Follows the operator for ever.
    pub async fn run(mut self, channel: Channel) {
        let followed = watch::Sender::new(None);
        let reporting =
            report_to_others(channel.clone(), self.state(), followed.subscribe(), self.replicas.clone());
        let sharing = Sharing::new(&self.plane, self.replicas_file.take());
        let sharing = sharing.run(self.replicas.clone(), self.shares_counts.subscribe());
        let expiring = ticket_keys::expire(Arc::clone(&self.plane.ticket_keys));
        let discovering = discover(&channel, self.replicas.clone());
        self.set_freshness(self.freshness);
        elections::start(&self.plane, self.replicas.clone());
        // These end when the caller drops this future.
        tokio::join!(self.follow_all(&channel, &followed), discovering, reporting, sharing, expiring);
    }
}
