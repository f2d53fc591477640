//! Limits on connections and UDP sessions, in total and per client.

use std::collections::HashMap;
use std::net::{IpAddr, Ipv6Addr};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

use postern_common::lock;
use tokio::sync::Notify;

use super::budget::{Party, Sums};

/// Counts open connections of clients, connections to endpoints, or UDP sessions, and enforces the limits on them.
#[derive(Debug, Default)]
pub(crate) struct Connections {
    max: usize,
    max_per_client: usize,
    open: AtomicUsize,
    /// Locked twice per connection if the limit for each client is below the total one, and never per request.
    clients: Mutex<HashMap<IpAddr, usize, foldhash::fast::RandomState>>,
    /// The connections of each backend. Locked twice per connection to an endpoint.
    backends: Mutex<Sums<Party>>,
    all_closed: Notify,
    /// Counts the same for all data planes of the process, if it has several. A higher limit of this one holds there too.
    of_process: Option<Arc<Self>>,
}

/// A slot for one connection, released on drop.
#[derive(Debug)]
pub(crate) struct Permit {
    connections: Arc<Connections>,
    _client: Option<ClientPermit>,
    backend: Option<Party>,
}

/// A slot for one connection of a client, released on drop.
#[derive(Debug)]
pub(crate) struct ClientPermit(Option<(Arc<Connections>, IpAddr)>);

/// The limit that a connection would exceed.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum Refused {
    /// The limit on all connections.
    Connections,
    /// The limit on connections of one client.
    ConnectionsPerClient,
}

impl Connections {
    /// `max` is the limit on all connections, `max_per_client` that on those of one client.
    pub(crate) fn new(max: usize, max_per_client: usize) -> Arc<Self> {
        Self::within(None, max, max_per_client)
    }

    /// Does the same for connections that also count towards those `of_process`.
    pub(crate) fn within(of_process: Option<&Arc<Self>>, max: usize, max_per_client: usize) -> Arc<Self> {
        Arc::new(Self { max, max_per_client, of_process: of_process.cloned(), ..Self::default() })
    }

    /// Reserves a slot for a connection from `address`. Fails if that would exceed a limit.
    pub(crate) fn admit(self: &Arc<Self>, address: IpAddr) -> Result<Permit, Refused> {
        let mut permit = self.admit_any()?;
        permit._client = Some(self.admit_client(address)?);
        Ok(permit)
    }

    /// Reserves a slot for a connection without a client, or with one that is not known yet. Fails if there are too many in total.
    pub(crate) fn admit_any(self: &Arc<Self>) -> Result<Permit, Refused> {
        let is_process_full = self
            .of_process
            .as_ref()
            .is_some_and(|all| all.open.fetch_add(1, Ordering::AcqRel) >= all.max.max(self.max));
        if self.open.fetch_add(1, Ordering::AcqRel) >= self.max || is_process_full {
            self.release();
            return Err(Refused::Connections);
        }
        Ok(Permit { connections: Arc::clone(self), _client: None, backend: None })
    }

    /// Reserves a slot for a connection to a backend. Fails if there are too many in total, or if the rest is reserved for other
    /// backends and this one has no limit of its own.
    pub(crate) fn admit_backend(
        self: &Arc<Self>,
        backend: Party,
        has_own_limit: bool,
    ) -> Result<Permit, Refused> {
        let mut backends = lock(&self.backends);
        let mut of_process = self.of_process.as_ref().map(|all| (lock(&all.backends), all.max.max(self.max)));
        let has_room = backends.admits(&backend, 1, self.max)
            && of_process.iter().all(|(all, max)| all.admits(&backend, 1, *max));
        if !has_own_limit && !has_room {
            return Err(Refused::Connections);
        }
        let mut permit = self.admit_any()?;
        backends.add(backend, 1);
        of_process.iter_mut().for_each(|(all, _)| all.add(backend, 1));
        permit.backend = Some(backend);
        Ok(permit)
    }

    /// Reserves a slot of a client, for a connection that has one in total. Fails if the client has too many.
    pub(crate) fn admit_client(self: &Arc<Self>, address: IpAddr) -> Result<ClientPermit, Refused> {
        if self.max_per_client >= self.max {
            return Ok(ClientPermit(None));
        }
        let client = client_key(address);
        let mut clients = lock(&self.clients);
        let count = clients.entry(client).or_default();
        if *count >= self.max_per_client {
            return Err(Refused::ConnectionsPerClient);
        }
        *count += 1;
        Ok(ClientPermit(Some((Arc::clone(self), client))))
    }

    /// Returns whether a client has more than half of the slots that it may have, if those are limited.
    pub(crate) fn is_crowded(&self, address: IpAddr) -> bool {
        self.max_per_client < self.max && {
            let clients = lock(&self.clients);
            clients.get(&client_key(address)).is_some_and(|count| *count > self.max_per_client / 2)
        }
    }

    /// Returns the number of open connections.
    pub(crate) fn open(&self) -> usize {
        self.open.load(Ordering::Acquire)
    }

    /// Waits until no connection is open.
    pub(crate) async fn all_closed(&self) {
        loop {
            let notified = self.all_closed.notified();
            if self.open() == 0 {
                return;
            }
            notified.await;
        }
    }

    fn release(&self) {
        self.of_process.iter().for_each(|all| all.release());
        if self.open.fetch_sub(1, Ordering::AcqRel) == 1 {
            self.all_closed.notify_waiters();
        }
    }
}

/// Returns the address that connections are counted by. An IPv6 client usually controls a /64, so that counts
/// as one client.
pub(crate) fn client_key(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V4(address) => address.into(),
        IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() & (u128::MAX << 64)).into(),
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        if let Some(backend) = self.backend {
            lock(&self.connections.backends).subtract(backend, 1);
            self.connections.of_process.iter().for_each(|all| lock(&all.backends).subtract(backend, 1));
        }
        self.connections.release();
    }
}

impl Drop for ClientPermit {
    fn drop(&mut self) {
        let Some((connections, client)) = &self.0 else { return };
        let mut clients = lock(&connections.clients);
        if let Some(count) = clients.get_mut(client) {
            *count -= 1;
            if *count == 0 {
                clients.remove(client);
            }
        }
    }
}

impl Refused {
    /// Returns the value of the `reason` label in metrics.
    pub(crate) fn reason(self) -> &'static str {
        match self {
            Self::Connections => "connections",
            Self::ConnectionsPerClient => "connections_per_client",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn connection_limits_hold_in_total_and_per_client() {
        let connections = Connections::new(3, 2);
        let (a, b) = ([10, 0, 0, 1].into(), [10, 0, 0, 2].into());
        let first = connections.admit(a).expect("first of a");
        let _second = connections.admit(a).expect("second of a");
        assert_eq!(connections.admit(a).err(), Some(Refused::ConnectionsPerClient));
        let _third = connections.admit(b).expect("first of b");
        assert_eq!(connections.admit(b).err(), Some(Refused::Connections));
        drop(first);
        assert_eq!(
            client_key("2001:db8::1".parse().expect("an address")),
            client_key("2001:db8::2:0:0:1".parse().expect("an address"))
        );
        assert_eq!(client_key("::ffff:10.0.0.1".parse().expect("an address")), a);
        assert!(connections.admit(a).is_ok());
        assert_eq!(connections.open(), 2);
    }

    #[test]
    fn data_planes_of_a_process_share_its_limit_unless_their_own_is_higher() {
        let all = Connections::new(2, 2);
        let [one, other, raised] = [2, 2, 3].map(|max| Connections::within(Some(&all), max, max));
        let permits = [&one, &other, &other, &raised, &raised].map(Connections::admit_any);
        assert_eq!(permits.each_ref().map(Result::is_ok), [true, true, false, true, false]);
        assert_eq!([&all, &one, &other].map(|it| it.open()), [3, 1, 1]);
        drop(permits);
        assert_eq!(all.open(), 0);
    }

    #[test]
    fn clients_are_not_counted_without_a_limit_of_their_own() {
        let connections = Connections::new(2, 2);
        let permits = [(); 3].map(|()| connections.admit([10, 0, 0, 1].into()));
        assert_eq!(permits.each_ref().map(Result::is_ok), [true, true, false]);
        assert!(connections.clients.lock().expect("no panic").is_empty());
    }
}
