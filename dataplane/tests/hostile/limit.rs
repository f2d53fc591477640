//! Shows that an attack has reached the limit that it is aimed at. One that is starved of CPU time would look harmless.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use postern_dataplane_support::TIMEOUT;
use tokio::time::{sleep, timeout};

use crate::server::Server;

/// A count that grows when a limit is reached.
#[derive(Clone, Copy)]
pub enum Limit {
    /// The connections that the data plane has refused for this reason.
    Refusals(&'static str),
    /// Another series of its metrics.
    Series(&'static str),
    /// What the attackers have noticed.
    Noticed(&'static AtomicU64),
}

impl Limit {
    pub async fn count(self, server: &Server) -> u64 {
        let series = match self {
            Self::Refusals(reason) => format!("postern_connections_refused_total{{reason=\"{reason}\"}}"),
            Self::Series(series) => series.to_owned(),
            Self::Noticed(count) => return count.load(Relaxed),
        };
        let metrics = server.metrics().await;
        metrics.lines().find_map(|line| line.strip_prefix(&series)?.trim().parse().ok()).unwrap_or(0)
    }

    /// Waits until the count exceeds `before`. Returns whether it does in time.
    pub async fn is_reached(self, server: &Server, before: u64) -> bool {
        let growing = async {
            while self.count(server).await <= before {
                sleep(Duration::from_millis(100)).await;
            }
        };
        timeout(2 * TIMEOUT, growing).await.is_ok()
    }
}
