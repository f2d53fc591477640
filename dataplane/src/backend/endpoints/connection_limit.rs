//! The limit on connections to endpoints. Each takes a file descriptor, a port and memory, and with HTTP/2 a few clients can ask for
//! many.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use tokio::sync::watch;
use tokio::time::sleep;

use crate::backend::Backend;
use crate::backend::endpoints::{DialError, milliseconds};
use crate::net::{Connections, Party, Permit};

/// Counts the connections to endpoints, and limits them.
pub(crate) struct ConnectionLimit {
    open: Arc<Connections>,
    /// Tells the workers to close the connections that nobody uses.
    calls: watch::Sender<()>,
    /// The earliest time for the next call.
    next_call: AtomicU64,
}

/// Milliseconds between two calls. Looking for connections that nobody uses takes the longer, the more endpoints there are.
const CALL_INTERVAL: u64 = 100;
/// How long the workers have to close them.
const CALL_TIME: Duration = Duration::from_millis(20);

impl ConnectionLimit {
    /// `max` is the limit on all connections. They also count towards those `of_process`, whose unused ones make room for them.
    pub(crate) fn new(max: usize, of_process: Option<&Self>) -> Self {
        Self {
            open: Connections::within(of_process.map(Self::open), max, max),
            calls: of_process.map_or_else(|| watch::Sender::new(()), |all| all.calls.clone()),
            next_call: AtomicU64::new(0),
        }
    }

    /// Returns the count of open connections.
    pub(crate) fn open(&self) -> &Arc<Connections> {
        &self.open
    }

    /// Reserves a slot for a connection to a backend. Its `limits.connections` takes the place of its fair share.
    pub(crate) fn admit(&self, backend: &Backend) -> impl Future<Output = Result<Permit, DialError>> {
        let own_limit = backend.settings.as_ref().and_then(|settings| settings.limits.as_ref()?.connections);
        self.admit_party(Party::named(&backend.name), own_limit.is_some())
    }

    /// Reserves a slot for a connection to a host that is no backend.
    pub(crate) async fn admit_host(&self, host: &str) -> Result<Permit, DialError> {
        self.admit_party(Party::named(host), false).await
    }

    /// If there is no slot, the connections that nobody uses have to make room.
    async fn admit_party(&self, party: Party, has_own_limit: bool) -> Result<Permit, DialError> {
        if let Ok(permit) = self.open.admit_backend(party, has_own_limit) {
            return Ok(permit);
        }
        let now = milliseconds();
        if now >= self.next_call.load(Relaxed) {
            self.next_call.store(now + CALL_INTERVAL, Relaxed);
            self.calls.send_replace(());
        }
        sleep(CALL_TIME).await;
        self.open.admit_backend(party, has_own_limit).map_err(|_| DialError::Limit)
    }

    /// Returns what changes when a worker has to close the connections that nobody uses.
    pub(crate) fn calls(&self) -> watch::Receiver<()> {
        self.calls.subscribe()
    }
}
