//! Passes the counts of rate limits between the data planes of each Gateway, without reading or keeping them.
//!
//! Only the operator replica that was the leader most recently relays, so that all data planes connect to one replica. Each data
//! plane learns how many of its Gateway's data planes are connected, and how many exist: if 2 of 3 are connected, those two share
//! two thirds of a limit. No message is dropped: a data plane that cannot receive one loses its stream, and counts alone.

use std::collections::{BTreeMap, HashMap};
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::{Stream, StreamExt, stream};
use postern_common::TokenBucket;
use postern_config::ObjectKey;
use postern_config::wire::{MAX_TOLD_SIZE, Relayed, SILENCE_TIMEOUT, Told};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, watch};
use tokio::time::{Instant, timeout};
use tonic::Status;

use crate::sync::lock;
use crate::translate::DesiredState;
use crate::translate::observe::ready_pods;

/// Maximum number of data planes of one Gateway that share rate limit counts. The work grows with its square.
const MAX_MEMBERS: usize = 32;
/// Maximum number of bytes of rate limit counts that are relayed for one namespace in a second.
const MAX_BYTES_PER_SECOND: u64 = 16 * 1024 * 1024;
/// Maximum number of bytes that wait for the data planes of one namespace, and of messages that wait for one of them.
const MAX_WAITING_SIZE: usize = 16 * 1024 * 1024;
const MAX_WAITING: usize = 512;
/// The minimum size in bytes that a relayed message counts as.
const LEAST_SIZE: usize = 512;

/// The messages for one data plane.
pub type Outgoing = Pin<Box<dyn Stream<Item = Result<Relayed, Status>> + Send>>;

/// The data planes of all Gateways that share the counts of rate limits.
pub struct Relay {
    leads: watch::Receiver<bool>,
    current: watch::Receiver<Option<Arc<DesiredState>>>,
    namespaces: Mutex<HashMap<String, Arc<Mutex<Namespace>>>>,
}

/// The data planes of one namespace. Limits are per namespace, so that one tenant cannot starve the others.
struct Namespace {
    /// The message queues of each Gateway's data planes, by the number of the data plane, the oldest first.
    gateways: HashMap<String, BTreeMap<u64, Queue>>,
    next: u64,
    bytes: TokenBucket,
    waiting: Arc<Semaphore>,
}

type Queue = mpsc::Sender<(Relayed, OwnedSemaphorePermit)>;

/// The membership of one data plane in the relay of its Gateway. Dropping it removes the data plane.
struct Member {
    relay: Arc<Relay>,
    namespace: Arc<Mutex<Namespace>>,
    gateway: ObjectKey,
    number: u64,
}

impl Relay {
    /// Creates a relay that works while `leads` is true: this replica is the leader, or was and has seen no other leader since.
    pub fn new(
        leads: watch::Receiver<bool>,
        current: watch::Receiver<Option<Arc<DesiredState>>>,
    ) -> Arc<Self> {
        Arc::new(Self { leads, current, namespaces: Mutex::default() })
    }

    /// Relays rate limit counts for a data plane of this Gateway. If this replica cannot relay, it sends only the replica count.
    pub fn serve(
        self: &Arc<Self>,
        gateway: ObjectKey,
        told: impl Stream<Item = Result<Told, Status>> + Send + Unpin + 'static,
    ) -> Outgoing {
        let alone = Ok(Relayed { replicas: self.replicas(&gateway), ..Relayed::default() });
        if !*self.leads.borrow() {
            return stream::iter([alone]).boxed();
        }
        let (queue, mut queued) = mpsc::channel(MAX_WAITING);
        let member = match self.join(gateway, queue) {
            Ok(member) => member,
            Err(status) => return stream::iter([alone, Err(status)]).boxed(),
        };
        // Read the data plane's messages (`told`) in a separate task, which ends with that stream. The task notices a silent data
        // plane even if the data plane has also stopped reading our messages.
        let listening = tokio::spawn(member.listen(told));
        let messages = stream::poll_fn(move |cx| queued.poll_recv(cx)).map(|(relayed, _)| Ok(relayed));
        let error = stream::once(listening).filter_map(async |ended| ended.ok()?.err().map(Err));
        messages.chain(error).boxed()
    }

    fn join(self: &Arc<Self>, gateway: ObjectKey, queue: Queue) -> Result<Member, Status> {
        let (namespace, replicas) = (self.namespace(&gateway.namespace), self.replicas(&gateway));
        let mut state = lock(&namespace);
        let others = state.gateways.get(&gateway.name).map_or(0, BTreeMap::len);
        if others >= MAX_MEMBERS {
            return Err(Status::resource_exhausted(format!(
                "at most {MAX_MEMBERS} data planes of a Gateway share counts"
            )));
        }
        // Charge for the messages that tell the Gateway's other data planes when this one joins and leaves.
        state.spend(2 * (others + 1) * LEAST_SIZE)?;
        state.next += 1;
        let number = state.next;
        let members = state.gateways.entry(gateway.name.clone()).or_default();
        let oldest = members.keys().next().copied();
        members.insert(number, queue);
        state.send(&gateway, replicas, |to| {
            let wants_levels = oldest.is_some_and(|oldest| to == oldest || to == number);
            Some(Relayed { wants_levels, ..Relayed::default() })
        });
        drop(state);
        Ok(Member { relay: Arc::clone(self), namespace, gateway, number })
    }

    fn namespace(&self, name: &str) -> Arc<Mutex<Namespace>> {
        let mut namespaces = lock(&self.namespaces);
        if let Some(namespace) = namespaces.get(name) {
            return Arc::clone(namespace);
        }
        namespaces.retain(|_, namespace| Arc::strong_count(namespace) > 1 || lock(namespace).owes());
        let per_byte = Duration::from_nanos(1_000_000_000_u64.div_ceil(MAX_BYTES_PER_SECOND));
        let namespace = Arc::new(Mutex::new(Namespace {
            gateways: HashMap::new(),
            next: 0,
            bytes: TokenBucket::new(MAX_BYTES_PER_SECOND, per_byte, Instant::now().into_std()),
            waiting: Arc::new(Semaphore::new(MAX_WAITING_SIZE)),
        }));
        namespaces.insert(name.into(), Arc::clone(&namespace));
        namespace
    }

    /// Returns the number of data planes that get requests, whether or not they reach this replica.
    fn replicas(&self, gateway: &ObjectKey) -> u32 {
        let current = self.current.borrow().clone();
        current.map_or(0, |current| ready_pods(&current.cluster, gateway))
    }
}

impl Namespace {
    /// Returns whether the namespace has used part of its byte rate or queue space. Its entry has to be kept then, because a new
    /// entry would start with the full allowance.
    fn owes(&mut self) -> bool {
        self.bytes.refill(Instant::now().into_std());
        !self.bytes.is_full() || self.waiting.available_permits() < MAX_WAITING_SIZE
    }

    fn spend(&mut self, bytes: usize) -> Result<(), Status> {
        if self.bytes.try_spend(bytes as u64, Instant::now().into_std()) {
            return Ok(());
        }
        Err(Status::resource_exhausted("the data planes of the namespace share too many counts"))
    }

    /// Sends each data plane of a Gateway its message, if it has one. A data plane that has no room in its queue is removed.
    fn send(&mut self, gateway: &ObjectKey, replicas: u32, message: impl Fn(u64) -> Option<Relayed>) {
        let Some(members) = self.gateways.get_mut(&gateway.name) else { return };
        let present = members.len() as u32;
        members.retain(|number, queue| {
            let Some(message) = message(*number) else { return true };
            let size = message.counts.len().max(LEAST_SIZE) as u32;
            let message = Relayed { replicas: replicas.max(present), present, ..message };
            let room = Arc::clone(&self.waiting).try_acquire_many_owned(size);
            room.is_ok_and(|room| queue.try_send((message, room)).is_ok())
        });
        if members.is_empty() {
            self.gateways.remove(&gateway.name);
        }
    }
}

impl Member {
    async fn listen(self, mut told: impl Stream<Item = Result<Told, Status>> + Unpin) -> Result<(), Status> {
        loop {
            let next = timeout(SILENCE_TIMEOUT, told.next()).await;
            match next.map_err(|_| Status::deadline_exceeded("the data plane was silent for too long"))? {
                Some(told) if *self.relay.leads.borrow() => self.pass_on(told?)?,
                _ => return Ok(()),
            }
        }
    }

    fn pass_on(&self, Told { counts, ping }: Told) -> Result<(), Status> {
        if counts.len() > MAX_TOLD_SIZE {
            return Err(Status::invalid_argument(format!("counts have at most {MAX_TOLD_SIZE} bytes")));
        }
        // Copy the counts, so that the queues do not keep the whole read buffer in memory.
        let counts = Relayed { counts: counts.to_vec().into(), ..Relayed::default() };
        let (replicas, mut state) = (self.relay.replicas(&self.gateway), lock(&self.namespace));
        let members = state.gateways.get(&self.gateway.name).filter(|it| it.contains_key(&self.number));
        let members = members.ok_or_else(|| Status::resource_exhausted("too many counts wait to be read"))?;
        let copies = if counts.counts.is_empty() { 1 } else { members.len() };
        state.spend(copies * counts.counts.len().max(LEAST_SIZE))?;
        state.send(&self.gateway, replicas, |to| match to == self.number {
            true => ping.then(Relayed::default),
            false => (!counts.counts.is_empty()).then(|| counts.clone()),
        });
        Ok(())
    }
}

impl Drop for Member {
    fn drop(&mut self) {
        let (replicas, mut state) = (self.relay.replicas(&self.gateway), lock(&self.namespace));
        if let Some(members) = state.gateways.get_mut(&self.gateway.name) {
            members.remove(&self.number);
        }
        state.send(&self.gateway, replicas, |_| Some(Relayed::default()));
    }
}

#[cfg(test)]
mod tests;
