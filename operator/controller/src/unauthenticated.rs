//! Limits connections that have not authenticated. When there are too many, the oldest one of the address that has the most is
//! evicted, so that a flood from one pod keeps no other pod from presenting its token, and the kubelet's probes are answered.

use std::collections::{BTreeMap, VecDeque};
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::net::{TcpListener, TcpStream};
use tokio::sync::oneshot;
use tokio::task::JoinSet;

use crate::sync::lock;

/// All connections that have not authenticated yet.
#[derive(Debug)]
pub struct PendingConnections {
    limit: usize,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    /// The connections by client address, the oldest first. A sender is dropped to evict its connection.
    of_addresses: BTreeMap<IpAddr, VecDeque<(u64, oneshot::Sender<()>)>>,
    count: usize,
    next: u64,
}

/// One pending connection. Drop it when the connection has ended or authenticated.
#[derive(Debug)]
pub struct Pending {
    connections: Arc<PendingConnections>,
    address: IpAddr,
    number: u64,
    stays: oneshot::Receiver<()>,
}

impl PendingConnections {
    /// Creates a table for at most `limit` connections.
    pub fn new(limit: usize) -> Arc<Self> {
        Arc::new(Self { limit, state: Mutex::default() })
    }

    /// Adds a connection. At the limit, this evicts the oldest connection of the address that has the most.
    pub fn add(self: &Arc<Self>, address: IpAddr) -> Pending {
        let mut state = lock(&self.state);
        if state.count >= self.limit {
            let most = state.of_addresses.iter().max_by_key(|(_, queue)| queue.len());
            if let Some((address, number)) = most.and_then(|(address, all)| Some((*address, all.front()?.0)))
            {
                state.remove(address, number);
            }
        }
        let (sender, stays) = oneshot::channel();
        let number = state.next;
        state.next += 1;
        state.count += 1;
        state.of_addresses.entry(address).or_default().push_back((number, sender));
        Pending { connections: Arc::clone(self), address, number, stays }
    }
}

impl State {
    fn remove(&mut self, address: IpAddr, number: u64) {
        let Some(queue) = self.of_addresses.get_mut(&address) else { return };
        if let Some(place) = queue.iter().position(|(it, _)| *it == number) {
            queue.remove(place);
            self.count -= 1;
        }
        if queue.is_empty() {
            self.of_addresses.remove(&address);
        }
    }
}

impl Pending {
    /// Returns once the connection is evicted.
    pub async fn evicted(&mut self) {
        // Nothing is ever sent: eviction drops the sender.
        let _ = (&mut self.stays).await;
    }
}

impl Drop for Pending {
    fn drop(&mut self) {
        lock(&self.connections.state).remove(self.address, self.number);
    }
}

/// Accepts a connection once at most `limit` of the tasks that serve the earlier ones are running.
pub async fn accept_within(
    socket: &TcpListener,
    tasks: &mut JoinSet<()>,
    limit: usize,
) -> (TcpStream, SocketAddr) {
    loop {
        while tasks.try_join_next().is_some() {}
        // An evicted connection has its descriptor until its task has ended.
        if tasks.len() > limit {
            tasks.join_next().await;
        }
        match socket.accept().await {
            Ok(accepted) => return accepted,
            // Most likely out of file descriptors: wait until others are closed.
            Err(_) => tokio::time::sleep(Duration::from_millis(100)).await,
        }
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    const MAX_PENDING: usize = 1024;

    #[test]
    fn flood_of_connections_from_one_address_keeps_no_other_out() {
        let connections = PendingConnections::new(MAX_PENDING);
        let address = |last: u8| IpAddr::from([10, 0, 0, last]);
        let mut others: Vec<Pending> = (1..=5).map(|last| connections.add(address(last))).collect();
        let mut flood: Vec<Pending> = (0..2 * MAX_PENDING).map(|_| connections.add(address(9))).collect();
        others.push(connections.add(address(6)));
        let stays = |pending: &mut Pending| pending.evicted().now_or_never().is_none();
        assert!(others.iter_mut().all(stays));
        let left = flood.iter_mut().filter_map(|pending| stays(pending).then_some(pending.number));
        let left: Vec<u64> = left.collect();
        assert_eq!(left.len(), MAX_PENDING - others.len());
        assert!(
            left.is_sorted() && left.last() == Some(&(2 * MAX_PENDING as u64 + 4)),
            "the oldest are evicted"
        );
        drop((others, flood));
        assert_eq!(lock(&connections.state).count, 0);
    }
}
