//! Shares the counts of rate limits and the requests to model servers with the other replicas of the Gateway, through the leader among
//! the operator's replicas.
//!
//! The stream uses the connections of the subscription, since a pod may have only one to each replica of the operator.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::stream;
use postern_common::Backoff;
use postern_config::wire::{self, Counts, Relayed, SILENCE_TIMEOUT, Told};
use tokio::sync::{mpsc, watch};
use tokio::time::{MissedTickBehavior, interval, sleep, sleep_until, timeout};
use tonic::Status;

use super::channel::Client;
use super::plane::Plane;
use super::replicas::{Replica, Replicas};
use crate::backend::{Peers, Placements};
use crate::guards::counters::{Counters, Exchange, Share};
use crate::telemetry::metrics::Metrics;

/// The time between two messages to the other replicas.
const TICK: Duration = Duration::from_millis(50);
/// Every so many ticks, the operator has to respond.
const TICKS_PER_PING: u64 = 4;
/// Messages that wait for the connection. It has stalled if there are more.
const QUEUE: usize = 8;
/// The pause between two searches for the leader.
const BACKOFF: Backoff =
    Backoff::new(Duration::from_millis(50), Duration::from_secs(2)).with_jitter(0.5..1.0);
/// After so many searches in vain, being alone is worth a warning. Fewer are usual when a token is renewed.
const QUIET_FAILURES: u32 = 5;
/// A stay of this length resets the backoff.
const HEALTHY_AFTER: Duration = Duration::from_secs(10);

/// Why this replica counts alone.
#[derive(Debug, thiserror::Error)]
enum Alone {
    #[error("there is no connection to the operator")]
    Unconnected,
    #[error("no replica of the operator that this pod reaches is the leader")]
    NoLeader,
    #[error("the operator did not respond in time")]
    Silent,
    #[error("more keys were admitted than can be told")]
    Overflow,
    #[error("{}: {}", .0.code(), .0.message())]
    Ended(Status),
}

impl From<Status> for Alone {
    fn from(status: Status) -> Self {
        Self::Ended(status)
    }
}

/// Keeps the counters of a plane in touch with those of the other replicas.
pub(super) struct Sharing {
    counters: Arc<Counters>,
    placements: Arc<Placements>,
    metrics: Metrics,
    /// Keeps the number of replicas for a restarted container that reaches no operator.
    file: Option<PathBuf>,
    /// When the current stay in a group began.
    joined: Option<Instant>,
    /// What the log has said last; `None` after a warning.
    logged: Option<Share>,
}

impl Sharing {
    pub(super) fn new(plane: &Plane, file: Option<PathBuf>) -> Self {
        let (counters, metrics) = (Arc::clone(&plane.counters), plane.shared.metrics.clone());
        let placements = Arc::clone(&plane.placements);
        Self { counters, placements, metrics, file, joined: None, logged: Some(Share::WHOLE) }
    }

    /// Shares counts whenever `is_wanted` says so, until its sender is dropped.
    pub(super) async fn run(mut self, replicas: Replicas, mut is_wanted: watch::Receiver<bool>) {
        while is_wanted.wait_for(|is_wanted| *is_wanted).await.is_ok() {
            self.leave();
            tokio::select! {
                () = self.share(replicas.subscribed.subscribe()) => {}
                _ = is_wanted.wait_for(|is_wanted| !is_wanted) => {}
            }
            self.leave();
            self.metrics.set_sharing(0, 0, false);
        }
    }

    async fn share(&mut self, mut subscribed: watch::Receiver<BTreeMap<u64, Replica>>) {
        let mut failures = 0_u32;
        loop {
            let mut why = Alone::Unconnected;
            let mut replicas = Vec::from_iter(subscribed.borrow_and_update().values().cloned());
            replicas.sort_by_key(|replica| !replica.leads);
            for Replica { address, client, .. } in replicas {
                let ended = tokio::select! {
                    biased;
                    () = another_leads(subscribed.clone(), address) => Alone::NoLeader,
                    Err(ended) = self.stay(client) => ended,
                };
                if self.joined.is_some_and(|joined| joined.elapsed() >= HEALTHY_AFTER) {
                    failures = 0;
                }
                self.leave();
                // What the leader has said tells more than what the others have.
                if matches!(why, Alone::Unconnected | Alone::NoLeader) {
                    why = ended;
                }
            }
            if failures >= QUIET_FAILURES && self.logged.take().is_some() {
                tracing::warn!(
                    %why,
                    replicas = self.counters.group().replicas(),
                    "cannot share counts with the other replicas: this one admits only its part of each rate limit, and \
                     balances model servers alone"
                );
            }
            tokio::select! {
                () = sleep(BACKOFF.delay(failures)) => {}
                Ok(()) = subscribed.changed() => {}
            }
            failures = failures.saturating_add(1);
        }
    }

    /// Shares counts through one replica of the operator for as long as that works.
    async fn stay(&mut self, mut client: Client) -> Result<Infallible, Alone> {
        let (outgoing, mut sent) = mpsc::channel(QUEUE);
        let opened =
            timeout(SILENCE_TIMEOUT, client.share(stream::poll_fn(move |cx| sent.poll_recv(cx)))).await;
        let mut incoming = opened.map_err(|_| Alone::Silent)??.into_inner();
        let mut exchange = Exchange::new(Arc::clone(&self.counters));
        let mut peers = Peers::new(Arc::clone(&self.placements), Instant::now());
        let (mut ticks, mut count) = (interval(TICK), 0);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut until = Instant::now() + SILENCE_TIMEOUT;
        loop {
            tokio::select! {
                relayed = incoming.message() => {
                    let relayed = relayed?.ok_or(Alone::NoLeader)?;
                    until = Instant::now() + SILENCE_TIMEOUT;
                    self.receive(&relayed, &mut exchange, &mut peers, until)?;
                }
                () = peers.changed() => {}
                _ = ticks.tick() => {
                    let counts = exchange.outgoing(Instant::now()).map_err(|_| Alone::Overflow)?;
                    peers.expire(Instant::now());
                    count += 1;
                    let told = Told { counts: wire::encode_counts(&counts), ping: count % TICKS_PER_PING == 0 };
                    // A stream that is closed says why on its other side.
                    if (told.ping || !told.counts.is_empty())
                        && matches!(outgoing.try_send(told), Err(mpsc::error::TrySendError::Full(_)))
                    {
                        return Err(Alone::Silent);
                    }
                }
                () = sleep_until(until.into()) => return Err(Alone::Silent),
            }
            // Half of the queue is left to the counts of rate limits, none of which may be lost.
            if outgoing.capacity() > QUEUE / 2
                && let Some(traffic) =
                    peers.outgoing(self.counters.group().share(Instant::now()).present, Instant::now())
            {
                let counts = wire::encode_counts(&Counts { traffic: Some(traffic), ..Counts::default() });
                _ = outgoing.try_send(Told { counts, ping: false });
            }
        }
    }

    fn receive(
        &mut self,
        relayed: &Relayed,
        exchange: &mut Exchange,
        peers: &mut Peers,
        until: Instant,
    ) -> Result<(), Alone> {
        let (group, now) = (self.counters.group(), Instant::now());
        if relayed.replicas > 0 && relayed.replicas != group.replicas() {
            group.set_replicas(relayed.replicas);
            self.save(relayed.replicas);
        }
        if relayed.present == 0 {
            return Ok(());
        }
        group.set_present(relayed.present, until);
        let counts = wire::decode_counts(&relayed.counts);
        let counts = counts.map_err(|error| Status::invalid_argument(error.to_string()))?;
        exchange.incoming(&counts, now);
        counts.traffic.into_iter().for_each(|traffic| peers.incoming(traffic, now));
        if relayed.wants_levels {
            peers.tell_index();
            exchange.tell_levels(now);
        }
        let share @ Share { present, replicas } = group.share(now);
        self.joined.get_or_insert(now);
        self.metrics.set_sharing(replicas, present, false);
        if self.logged.replace(share) != Some(share) {
            tracing::info!(sharing = present, replicas, "sharing counts with the other replicas");
        }
        Ok(())
    }

    fn leave(&mut self) {
        self.joined = None;
        self.counters.group().leave();
        self.metrics.set_sharing(self.counters.group().replicas(), 1, true);
    }

    fn save(&self, replicas: u32) {
        let Some(file) = &self.file else { return };
        let new = file.with_extension("replicas-new");
        // The warning about the configuration in the same folder says what is wrong with it.
        if let Err(error) = fs::write(&new, replicas.to_string()).and_then(|()| fs::rename(&new, file)) {
            tracing::debug!(%error, path = %file.display(), "cannot save the number of replicas");
        }
    }
}

/// Returns once a replica leads, and the one at `address` does not. A former leader without the API server keeps relaying.
async fn another_leads(mut subscribed: watch::Receiver<BTreeMap<u64, Replica>>, address: SocketAddr) {
    let is_so = |all: &BTreeMap<u64, Replica>| {
        let mut leaders = all.values().filter(|replica| replica.leads).peekable();
        leaders.peek().is_some() && leaders.all(|leader| leader.address != address)
    };
    _ = subscribed.wait_for(is_so).await;
}

/// Takes the number of replicas from the file of an earlier run, if there is one.
pub(super) fn restore_replicas(counters: &Counters, file: &Path) {
    if let Some(replicas) = fs::read_to_string(file).ok().and_then(|text| text.parse().ok()) {
        counters.group().set_replicas(replicas);
    }
}
