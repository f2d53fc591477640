//! The budgets that the data planes of one process share, since file descriptors and memory are limited for each process.

use std::sync::Arc;

use crate::backend::ConnectionLimit;
use crate::net::Connections;
use crate::settings::Limits;

/// The budgets of a process that runs several data planes. Each plane's own limits apply as well.
pub struct ProcessBudgets {
    pub(super) clients: Arc<Connections>,
    pub(super) udp_sessions: Arc<Connections>,
    pub(super) endpoints: ConnectionLimit,
    /// Each data plane holds a clone, so that its count tells into how many parts the memory is divided.
    pub(super) members: Arc<()>,
}

impl Default for ProcessBudgets {
    fn default() -> Self {
        let Limits { connections, udp_sessions, upstream_connections, .. } = Limits::default();
        Self {
            clients: Connections::new(connections, connections),
            udp_sessions: Connections::new(udp_sessions, udp_sessions),
            endpoints: ConnectionLimit::new(upstream_connections, None),
            members: Arc::default(),
        }
    }
}
