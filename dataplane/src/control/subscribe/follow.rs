//! Follows one replica of the operator at a time: connects, reads its updates, and moves to a better one.

use std::net::SocketAddr;
use std::time::Duration;

use futures::{StreamExt, stream};
use postern_common::Backoff;
use postern_config::wire::{self, IncomingUpdate, Report, Update};
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;
use tonic::{Code, Request, Streaming};

use super::{HEALTHY_AFTER, Subscriber};
use crate::control::channel::{Channel, ChannelError, Client, first_to_answer};
use crate::control::replicas::{Entry, is_staler};
use crate::telemetry::metrics::Freshness;

/// The stream that brings updates.
struct Subscription {
    address: SocketAddr,
    reports: mpsc::Sender<Report>,
    updates: Streaming<Update>,
    entry: Entry,
}

/// The pause between attempts to connect, with jitter so that data planes do not reconnect all at once.
const BACKOFF: Backoff =
    Backoff::new(Duration::from_millis(100), Duration::from_secs(10)).with_jitter(0.0..1.0);
/// The same while no replica can be reached. Such attempts cost the operator nothing, and a partition may heal at any time.
const UNREACHABLE_BACKOFF: Backoff =
    Backoff::new(Duration::from_millis(100), Duration::from_secs(3)).with_jitter(0.0..1.0);
/// How often the followed replica is compared with the others.
const COMPARE_INTERVAL: Duration = Duration::from_millis(500);
/// Time to subscribe to a better replica, and the pause after that has failed. No update is applied during an attempt.
const MOVE_TIMEOUT: Duration = Duration::from_secs(4);
/// How often ports that could not be opened are tried again.
const PORT_RETRY_INTERVAL: Duration = Duration::from_secs(5);

impl Subscriber {
    pub(super) async fn follow_all(
        &mut self,
        channel: &Channel,
        followed: &watch::Sender<Option<SocketAddr>>,
    ) {
        let mut failures = 0;
        let mut last = None;
        loop {
            let began = Instant::now();
            let ended = self.follow_any(channel, &mut last, followed).await;
            followed.send_replace(None);
            self.note_disconnection();
            if let Err(ChannelError::Refused(status)) = &ended
                && (status.code(), status.message()) == (Code::PermissionDenied, wire::GATEWAY_GONE)
            {
                self.gone.send_replace(Some(Instant::now()));
            }
            let healthy = ended.is_ok() || began.elapsed() >= HEALTHY_AFTER;
            failures = if healthy { 0 } else { failures + 1 };
            let backoff =
                if matches!(ended, Err(ChannelError::Connection(_))) { UNREACHABLE_BACKOFF } else { BACKOFF };
            match ended {
                Ok(()) => tracing::debug!("the operator ended the stream"),
                Err(error) => tracing::warn!(%error, failures, "no updates from the operator"),
            }
            tokio::time::sleep(backoff.delay(failures)).await;
            self.retry_ports().await;
        }
    }

    /// Follows any replica, and then better ones, until a stream ends. `Ok` means that the operator ended it.
    async fn follow_any(
        &mut self,
        channel: &Channel,
        last: &mut Option<SocketAddr>,
        followed: &watch::Sender<Option<SocketAddr>>,
    ) -> Result<(), ChannelError> {
        let addresses = || self.replicas.resolve_or_recall(channel);
        let (address, client) =
            first_to_answer(self.replicas.stalest().or(*last), addresses, |address| channel.connect(address))
                .await?;
        *last = Some(address);
        let mut next = Some(self.subscribe(channel, address, client).await?);
        while let Some(subscription @ Subscription { address, .. }) = next {
            *last = Some(address);
            followed.send_replace(Some(address));
            self.gone.send_replace(None);
            tracing::info!(%address, "receiving configuration from the operator");
            next = self.follow(channel, subscription).await?;
        }
        Ok(())
    }

    /// Asks a replica for the changes to what is held. Updates of other streams must not be applied afterwards.
    async fn subscribe(
        &self,
        channel: &Channel,
        address: SocketAddr,
        mut client: Client,
    ) -> Result<Subscription, ChannelError> {
        let credential = channel.credential()?;
        let hello = wire::hello(&self.state.borrow(), &self.held.inventory);
        let (reports, mut sent) = mpsc::channel(8);
        let outgoing = stream::iter(hello).chain(stream::poll_fn(move |cx| sent.poll_recv(cx)));
        let mut request = Request::new(outgoing);
        request.metadata_mut().insert("authorization", credential);
        let updates = client.subscribe(request).await?.into_inner();
        Ok(Subscription { address, reports, updates, entry: self.replicas.add(address, client) })
    }

    /// Follows one replica. Returns the subscription to a better one, or `None` if the operator has ended the stream.
    async fn follow(
        &mut self,
        channel: &Channel,
        subscription: Subscription,
    ) -> Result<Option<Subscription>, ChannelError> {
        let Subscription { address, reports, mut updates, entry } = subscription;
        let (mut incoming, mut retry) =
            (IncomingUpdate::default(), tokio::time::interval(PORT_RETRY_INTERVAL));
        let (mut is_first, mut compare_at) = (true, Instant::now() + wire::HEARTBEAT_INTERVAL);
        let before = self.freshness;
        loop {
            tokio::select! {
                part = updates.message() => {
                    let Some(part) = part? else { return Ok(None) };
                    if let Some(heartbeat) = part.heartbeat {
                        if std::mem::take(&mut is_first) && is_staler(heartbeat.age(), before) {
                            self.set_freshness(before);
                            return Err(ChannelError::Stale(heartbeat.age()));
                        }
                        entry.heard(heartbeat);
                        self.note_contact(Some(heartbeat.age()));
                        continue;
                    }
                    let update = incoming.add(part)?;
                    let is_complete = update.is_some();
                    if let Some(update) = update {
                        self.apply(update).await;
                    }
                    // Heartbeats wait behind a large update, so its time is no silence.
                    let Freshness { heard, age, .. } = self.freshness;
                    self.note_contact(age.map(|age| age + heard.elapsed()));
                    if !is_complete {
                        continue;
                    }
                }
                _ = retry.tick() => if !self.retry_ports().await { continue },
                () = tokio::time::sleep_until(compare_at) => {
                    compare_at = Instant::now() + COMPARE_INTERVAL;
                    let Some(better) = self.replicas.better_than(address, self.freshness) else { continue };
                    if let Some(next) = self.move_to(channel, better).await {
                        return Ok(Some(next));
                    }
                    compare_at = Instant::now() + MOVE_TIMEOUT;
                    continue;
                }
            }
            let report = wire::report(&self.state.borrow());
            if reports.send(report).await.is_err() {
                return Ok(None);
            }
        }
    }

    /// Subscribes to a better replica. That fails if it has lost the API server too, since it cannot review the token.
    async fn move_to(&self, channel: &Channel, address: SocketAddr) -> Option<Subscription> {
        let moving = async { self.subscribe(channel, address, channel.connect(address).await?).await };
        let moved = tokio::time::timeout(MOVE_TIMEOUT, moving).await;
        let moved = moved.unwrap_or_else(|elapsed| Err(ChannelError::Connection(elapsed.into())));
        match &moved {
            Ok(_) => {
                tracing::warn!(%address, "moving to this replica of the operator, since the previous one is silent or stale")
            }
            Err(error) => {
                tracing::debug!(%error, %address, "cannot move to a fresher replica of the operator")
            }
        }
        moved.ok()
    }

    fn note_contact(&mut self, age: Option<Duration>) {
        self.set_freshness(Freshness { is_connected: true, heard: std::time::Instant::now(), age });
    }

    fn note_disconnection(&mut self) {
        self.set_freshness(Freshness { is_connected: false, ..self.freshness });
    }

    pub(super) fn set_freshness(&mut self, freshness: Freshness) {
        self.freshness = freshness;
        self.plane.shared.metrics.set_freshness(freshness);
    }
}
