//! Limits the connections that have authenticated, so that no tenant can keep the data planes of others out.
//!
//! A pod has one connection, and a namespace has a fixed maximum. When the total limit is reached, a namespace with few
//! connections evicts a connection of the namespace that has the most.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use tokio::sync::Notify;

use super::limits::Limits;
use crate::sync::lock;

/// All connections that have authenticated.
#[derive(Debug)]
pub struct Admission {
    limits: Limits,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    /// The connections by namespace and number, the oldest first.
    of_namespaces: BTreeMap<String, BTreeMap<u64, Connection>>,
    count: usize,
    next: u64,
}

#[derive(Debug)]
struct Connection {
    /// The name of the pod; empty if the token is not bound to a pod.
    pod: String,
    close: Arc<Notify>,
}

/// Counts one connection against the limits. Drop it when the connection has ended.
#[derive(Debug)]
pub struct Admitted {
    admission: Arc<Admission>,
    namespace: String,
    number: u64,
}

/// Why a connection is not admitted. Data planes log the message.
#[derive(Clone, Copy, Debug, Eq, PartialEq, thiserror::Error)]
pub enum Full {
    /// The namespace has as many connections as one may have.
    #[error(
        "the namespace has {0} connections to the operator, which is the limit: run fewer data planes in it"
    )]
    Namespace(usize),
    /// The operator has as many connections as it may have, and the connecting pod's namespace has its share of them.
    #[error(
        "the operator has reached its limit of {0} connections, and this namespace already has the most connections"
    )]
    Operator(usize),
}

impl Admission {
    /// Creates a table without connections.
    pub fn new(limits: Limits) -> Arc<Self> {
        Arc::new(Self { limits, state: Mutex::default() })
    }

    /// Admits a connection of a pod, in place of any earlier one of that pod. `close` is notified when the connection is evicted.
    ///
    /// Fails if there is no room for the namespace.
    pub fn admit(self: &Arc<Self>, namespace: &str, pod: &str, close: Arc<Notify>) -> Result<Admitted, Full> {
        let Limits { authenticated, per_namespace, .. } = self.limits;
        let mut state = lock(&self.state);
        let mut own = state.of_namespaces.get(namespace).into_iter().flatten();
        if let Some((&earlier, _)) = own.find(|(_, other)| !pod.is_empty() && other.pod == pod) {
            state.evict(namespace, earlier);
        }
        let own = state.of_namespaces.get(namespace).map_or(0, BTreeMap::len);
        if own >= per_namespace {
            return Err(Full::Namespace(per_namespace));
        }
        if state.count >= authenticated {
            let most = state.of_namespaces.iter().max_by_key(|(_, all)| all.len());
            // Evict only from a namespace with at least two connections more than this one. If one more were enough, two
            // namespaces would evict each other's connections forever.
            let newest = most
                .filter(|(_, all)| all.len() > own + 1)
                .and_then(|(namespace, all)| Some((namespace.clone(), *all.last_key_value()?.0)));
            let (other, number) = newest.ok_or(Full::Operator(authenticated))?;
            state.evict(&other, number);
        }
        let number = state.next;
        state.next += 1;
        state.count += 1;
        let connection = Connection { pod: pod.into(), close };
        state.of_namespaces.entry(namespace.into()).or_default().insert(number, connection);
        Ok(Admitted { admission: Arc::clone(self), namespace: namespace.into(), number })
    }
}

impl State {
    fn evict(&mut self, namespace: &str, number: u64) {
        if let Some(connection) = self.remove(namespace, number) {
            connection.close.notify_one();
        }
    }

    fn remove(&mut self, namespace: &str, number: u64) -> Option<Connection> {
        let all = self.of_namespaces.get_mut(namespace)?;
        let connection = all.remove(&number)?;
        self.count -= 1;
        if all.is_empty() {
            self.of_namespaces.remove(namespace);
        }
        Some(connection)
    }
}

impl Drop for Admitted {
    fn drop(&mut self) {
        lock(&self.admission.state).remove(&self.namespace, self.number);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn namespaces_that_want_everything_end_up_with_equal_shares() {
        let admission = Admission::new(Limits { pending: 1, authenticated: 9, per_namespace: 6 });
        let mut held = Vec::new();
        for (namespace, shares) in
            [("a", vec![6]), ("b", vec![5, 4]), ("c", vec![3, 3, 3]), ("a", vec![3; 3])]
        {
            held.extend((0..20).filter_map(|_| admission.admit(namespace, "", Arc::default()).ok()));
            assert_eq!(
                Vec::from_iter(lock(&admission.state).of_namespaces.values().map(BTreeMap::len)),
                shares
            );
        }
        drop(held);
        assert_eq!(lock(&admission.state).count, 0);
    }
}
