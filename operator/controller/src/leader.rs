//! Leader election: the holder of a Lease writes. Times of other machines are never compared with ours.

use std::pin::pin;
use std::time::Duration;

use k8s_openapi::api::coordination::v1::{Lease, LeaseSpec};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{MicroTime, ObjectMeta};
use k8s_openapi::jiff::Timestamp;
use kube::api::PostParams;
use kube::{Api, Client};
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until, timeout};

/// Time until the Lease of a holder that does not renew it expires.
const LEASE_DURATION: Duration = Duration::from_secs(15);
/// Time that the Lease's holder keeps leading after its last renewal. Less than [`LEASE_DURATION`], so that two never write.
const RENEW_DEADLINE: Duration = Duration::from_secs(10);
/// Interval at which the holder renews the Lease, and others try to acquire it.
const RETRY_PERIOD: Duration = Duration::from_secs(2);
/// Time limit for each Lease request. As in client-go, it is half of [`RENEW_DEADLINE`], so that a hung one can be retried.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);

/// A candidate for a Lease.
pub struct Election {
    leases: Api<Lease>,
    name: String,
    identity: String,
    /// The last spec of the Lease, and when it was first seen: a Lease expires by our own clock.
    observed: Option<(LeaseSpec, Instant)>,
    /// When we last acquired or renewed the Lease.
    renewed: Option<Instant>,
    /// The Lease as our last request has written it. With it, a renewal needs no GET.
    written: Option<Lease>,
    /// Whether we have held the Lease, and have seen no other holder since.
    is_last_holder: watch::Sender<bool>,
}

impl Election {
    /// Creates the candidate `identity` for the Lease `name`.
    pub fn new(client: Client, namespace: &str, name: &str, identity: &str) -> Self {
        let leases = Api::namespaced(client, namespace);
        Self {
            leases,
            name: name.into(),
            identity: identity.into(),
            observed: None,
            renewed: None,
            written: None,
            is_last_holder: watch::Sender::new(false),
        }
    }

    /// Returns whether this replica is the last leader that it knows of. Unlike leadership, this survives an API server outage.
    pub fn is_last_holder(&self) -> watch::Receiver<bool> {
        self.is_last_holder.subscribe()
    }

    /// Acquires the Lease whenever it is free and renews it, until `stop`; then releases it.
    ///
    /// Begins when this replica is `ready`. A replica that may not read a kind would hold the Lease, write nothing, and keep the
    /// others from writing.
    pub async fn run(
        mut self,
        ready: impl Future<Output = ()>,
        leads: watch::Sender<bool>,
        mut stop: watch::Receiver<bool>,
    ) {
        tokio::select! {
            () = ready => {}
            _ = stop.wait_for(|stop| *stop) => return,
        }
        loop {
            let round = async {
                let next = Instant::now() + RETRY_PERIOD;
                self.acquire_or_renew(&leads).await;
                // The pause ends at the deadline, if that comes first, so that the next round gives up the lead in time.
                let deadline = self.renewed.map(|renewed| renewed + RENEW_DEADLINE);
                sleep_until(deadline.filter(|_| *leads.borrow()).map_or(next, |it| it.min(next))).await;
            };
            tokio::select! {
                () = round => {}
                _ = stop.wait_for(|stop| *stop) => break,
            }
        }
        self.is_last_holder.send_replace(false);
        if leads.send_replace(false) {
            self.release().await;
        }
    }

    /// Tries once to acquire or renew the Lease, and publishes whether we lead.
    async fn acquire_or_renew(&mut self, leads: &watch::Sender<bool>) {
        let (identity, deadline) =
            (self.identity.clone(), self.renewed.map(|renewed| renewed + RENEW_DEADLINE));
        let result = {
            let mut attempt = pin!(self.attempt());
            tokio::select! {
                biased;
                // The lead ends at the deadline, however long the request that is under way takes.
                () = sleep_until(deadline.unwrap_or_else(Instant::now)), if deadline.is_some() => {
                    publish(leads, false, &identity);
                    attempt.await
                }
                result = &mut attempt => result,
            }
        };
        if let Err(error) = result {
            tracing::debug!(%error, "cannot acquire or renew the Lease");
        }
        publish(leads, self.is_within_deadline(Instant::now()), &identity);
    }

    /// Returns whether we may keep leading without another renewal.
    fn is_within_deadline(&self, now: Instant) -> bool {
        self.renewed.is_some_and(|renewed| now < renewed + RENEW_DEADLINE)
    }

    /// Writes the Lease if it is ours or free. The field `renewed` then says whether we hold it.
    async fn attempt(&mut self) -> kube::Result<()> {
        if let Some(lease) = self.written.take() {
            match self.write(lease.clone()).await {
                // Somebody else has written or deleted the Lease.
                Err(kube::Error::Api(status)) if matches!(status.code, 404 | 409) => {}
                // The API server has not applied the write, so keep our copy of the Lease for the next renewal. Without the copy,
                // that renewal would need a GET first, which could be throttled until our leadership has expired.
                Err(kube::Error::Api(status)) if matches!(status.code, 429 | 503) => {
                    self.written = self.is_within_deadline(Instant::now()).then_some(lease);
                    return Err(kube::Error::Api(status));
                }
                result => return result,
            }
        }
        let Some(lease) = within_limit(self.leases.get_opt(&self.name)).await? else {
            let metadata = ObjectMeta { name: Some(self.name.clone()), ..ObjectMeta::default() };
            return self.write(Lease { metadata, spec: None }).await;
        };
        // The holder may have renewed the Lease while our request was under way, so its duration counts from the response.
        let (spec, now) = (lease.spec.clone().unwrap_or_default(), Instant::now());
        if self.observed.as_ref().is_none_or(|(known, _)| *known != spec) {
            self.observed = Some((spec.clone(), now));
        }
        if !self.is_free(&spec, now) {
            self.renewed = None;
            self.is_last_holder.send_replace(false);
            return Ok(());
        }
        self.write(lease).await
    }

    /// Writes a Lease with us as its holder. Fails with a conflict if it has changed since it was read.
    async fn write(&mut self, mut lease: Lease) -> kube::Result<()> {
        let (began, params) = (Instant::now(), PostParams::default());
        lease.spec = Some(self.holder_spec(lease.spec.as_ref()));
        let written = match lease.metadata.resource_version {
            Some(_) => within_limit(self.leases.replace(&self.name, &params, &lease)).await?,
            None => within_limit(self.leases.create(&params, &lease)).await?,
        };
        self.observed = Some((written.spec.clone().unwrap_or_default(), began));
        (self.renewed, self.written) = (Some(began), Some(written));
        self.is_last_holder.send_replace(true);
        Ok(())
    }

    fn is_free(&self, spec: &LeaseSpec, now: Instant) -> bool {
        let holder = spec.holder_identity.as_deref().unwrap_or_default();
        if holder.is_empty() || holder == self.identity {
            return true;
        }
        let duration = spec.lease_duration_seconds.map_or(LEASE_DURATION, |seconds| {
            Duration::from_secs(u64::try_from(seconds).unwrap_or_default())
        });
        self.observed.as_ref().is_some_and(|(_, since)| now >= *since + duration)
    }

    fn holder_spec(&self, before: Option<&LeaseSpec>) -> LeaseSpec {
        let now = MicroTime(Timestamp::now());
        let ours = before.filter(|spec| spec.holder_identity.as_ref() == Some(&self.identity));
        let transitions = before.and_then(|spec| spec.lease_transitions).unwrap_or_default();
        LeaseSpec {
            holder_identity: Some(self.identity.clone()),
            lease_duration_seconds: Some(i32::try_from(LEASE_DURATION.as_secs()).expect("a few seconds")),
            acquire_time: ours.and_then(|spec| spec.acquire_time.clone()).or_else(|| Some(now.clone())),
            renew_time: Some(now),
            lease_transitions: Some(if ours.is_some() || before.is_none() {
                transitions
            } else {
                transitions.saturating_add(1)
            }),
            ..LeaseSpec::default()
        }
    }

    /// Releases the Lease, so that another replica can acquire it at once.
    async fn release(&self) {
        let clear = async {
            match self.clear_holder().await {
                // A conflict means that our last renewal was still under way, so try again.
                Err(kube::Error::Api(status)) if status.code == 409 => self.clear_holder().await,
                result => result,
            }
        };
        if let Err(error) = within_limit(clear).await {
            tracing::debug!(%error, "cannot release the Lease: it will expire");
        }
    }

    async fn clear_holder(&self) -> kube::Result<()> {
        let Some(mut lease) = self.leases.get_opt(&self.name).await? else { return Ok(()) };
        let spec = lease.spec.get_or_insert_default();
        if spec.holder_identity.as_ref() == Some(&self.identity) {
            spec.holder_identity = Some(String::new());
            spec.lease_duration_seconds = Some(1);
            self.leases.replace(&self.name, &PostParams::default(), &lease).await?;
        }
        Ok(())
    }
}

/// Publishes whether this replica leads, and logs a change.
fn publish(leads: &watch::Sender<bool>, is_held: bool, identity: &str) {
    if !leads.send_if_modified(|leads| std::mem::replace(leads, is_held) != is_held) {
        return;
    }
    if is_held {
        tracing::info!(identity, "acquired the Lease: this replica is now the leader");
    } else {
        tracing::warn!(
            identity,
            "lost the Lease: this replica is no longer the leader, but still serves configuration to data planes"
        );
    }
}

/// Fails if a request takes longer than [`REQUEST_TIMEOUT`].
async fn within_limit<T>(request: impl Future<Output = kube::Result<T>>) -> kube::Result<T> {
    timeout(REQUEST_TIMEOUT, request).await.map_err(|elapsed| kube::Error::Service(elapsed.into()))?
}

#[cfg(test)]
mod tests {
    use postern_controller_support::Cluster;
    use tokio::sync::oneshot;
    use tokio::time::{advance, sleep};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn replica_that_is_not_ready_leaves_the_lease_to_others() {
        let cluster = Cluster::default();
        let election = Election::new(cluster.client(), "postern-system", "postern", "one");
        let ((ready_to, ready), (leads_to, leads), (stop_to, stop)) =
            (oneshot::channel(), watch::channel(false), watch::channel(false));
        let running = tokio::spawn(election.run(async { _ = ready.await }, leads_to, stop));
        sleep(Duration::from_secs(60)).await;
        assert!(cluster.get("leases", "postern-system", "postern").is_null());
        ready_to.send(()).expect("it waits");
        sleep(Duration::from_secs(1)).await;
        assert!(*leads.borrow());
        stop_to.send_replace(true);
        running.await.expect("it ends");
    }

    #[tokio::test(start_paused = true)]
    async fn leader_election_waits_until_the_lease_has_expired_by_its_own_clock() {
        let cluster = Cluster::default();
        let elections =
            ["one", "two"].map(|name| Election::new(cluster.client(), "postern-system", "postern", name));
        let [(one_to, one), (two_to, two)] = [watch::channel(false), watch::channel(false)];
        let [mut first, mut second] = elections;
        let relays = first.is_last_holder();
        first.acquire_or_renew(&one_to).await;
        second.acquire_or_renew(&two_to).await;
        assert!(*one.borrow() && !*two.borrow());

        // While the API server is down, the leader steps down in time, and the other replica cannot take over.
        cluster.down(true);
        advance(Duration::from_secs(11)).await;
        first.acquire_or_renew(&one_to).await;
        assert!(!*one.borrow(), "a holder that cannot renew stops before another may begin");
        assert!(*relays.borrow(), "it relays counts until it sees another holder");
        cluster.down(false);
        second.acquire_or_renew(&two_to).await;
        assert!(!*two.borrow());
        advance(Duration::from_secs(5)).await;
        second.acquire_or_renew(&two_to).await;
        assert!(*two.borrow());
        first.acquire_or_renew(&one_to).await;
        assert!(!*one.borrow() && !*relays.borrow());
    }
}
