//! What all connection attempts share, for traffic and for health: limits, timeouts, socket options and errors.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rustix::io::Errno;
use tokio::net::{TcpSocket, TcpStream};

use super::connection_limit::ConnectionLimit;
use crate::backend::Backend;
use crate::codec::fault::Fault;
use crate::net::ReceiveBudget;
use crate::settings::{Limits, Settings};
use crate::telemetry::metrics::Metrics;
use crate::tls::HandshakeError;

/// What all workers share to connect to endpoints.
pub(crate) struct Dialer {
    pub(crate) limits: Limits,
    pub(crate) connections: ConnectionLimit,
    pub(crate) metrics: Metrics,
    pub(in crate::backend) receive_budget: Arc<ReceiveBudget>,
    /// The most HTTP/2 connections of one worker to one endpoint: its share of the limit per endpoint.
    pub(in crate::backend) max_shared: usize,
}

/// The time that is left to establish a connection.
#[derive(Clone, Copy)]
pub(in crate::backend) enum ConnectTime {
    /// The built-in timeout, which applies to each step.
    EachStep(Duration),
    /// The `connectTimeout` of a backend, which applies to all steps together, and when they began.
    AllSteps(Duration, Instant),
}

/// Why there is no connection to an endpoint. Nothing of the request was sent, so another endpoint can be
/// tried.
#[derive(Clone, Debug, thiserror::Error)]
pub(crate) enum DialError {
    /// The connection was refused, or the network failed.
    #[error("cannot connect: {0}")]
    Connect(String),
    /// The endpoint did not respond in time.
    #[error("timed out while connecting")]
    Timeout,
    /// Connected, but the TLS handshake failed.
    #[error("TLS handshake failed: {0}")]
    Tls(HandshakeError),
    /// Connected, but the HTTP/2 handshake failed.
    #[error("HTTP/2 handshake failed: {0}")]
    Http2(String),
    /// There are too many connections to this endpoint, or to all of them, or the kernel has no room for another.
    #[error("too many connections to endpoints")]
    Limit,
}

impl Dialer {
    pub(crate) fn new(
        settings: &Settings,
        connections: ConnectionLimit,
        receive_budget: Arc<ReceiveBudget>,
        metrics: Metrics,
    ) -> Self {
        let max_shared = settings.limits.upstream_connections_per_endpoint.div_ceil(settings.workers.max(1));
        Self { limits: settings.limits.clone(), connections, metrics, receive_budget, max_shared }
    }

    /// Returns the longest time for one step of connecting to a backend.
    #[inline]
    pub(crate) fn connect_timeout(&self, backend: &Backend) -> Duration {
        own_connect_timeout(backend).unwrap_or(self.limits.connect)
    }
}

#[inline]
fn own_connect_timeout(backend: &Backend) -> Option<Duration> {
    backend.settings.as_ref()?.connection.as_ref()?.connect_timeout
}

impl ConnectTime {
    pub(in crate::backend) fn start(backend: &Backend, dialer: &Dialer) -> Self {
        own_connect_timeout(backend)
            .map_or(Self::EachStep(dialer.limits.connect), |all| Self::AllSteps(all, Instant::now()))
    }

    /// Returns the time for the next step.
    pub(in crate::backend) fn left(self) -> Duration {
        match self {
            Self::EachStep(time) => time,
            // In whole milliseconds, because the message about a slow handshake has this time.
            Self::AllSteps(time, began) => {
                time.saturating_sub(Duration::from_millis(began.elapsed().as_millis() as u64))
            }
        }
    }
}

impl From<io::Error> for DialError {
    fn from(error: io::Error) -> Self {
        if is_lack_of_resources(&error) { Self::Limit } else { Self::Connect(error.to_string()) }
    }
}

impl From<DialError> for Fault {
    fn from(error: DialError) -> Self {
        match error {
            DialError::Tls(cause) => Self::Tls(cause.to_string()),
            DialError::Limit => Self::ConnectionLimit,
            other => Self::Connect(other.to_string()),
        }
    }
}

/// Returns whether this process has failed to make a socket, for which no endpoint is to blame.
pub(super) fn is_lack_of_resources(error: &io::Error) -> bool {
    matches!(Errno::from_io_error(error), Some(Errno::MFILE | Errno::NFILE | Errno::NOBUFS | Errno::NOMEM))
}

/// Opens a TCP connection. `defers_ack` lets the last packet of the handshake wait for the first bytes, which saves a packet.
pub(in crate::backend) async fn open(address: SocketAddr, defers_ack: bool) -> io::Result<TcpStream> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
    socket.set_nodelay(true)?;
    crate::net::limit_unsent(&socket2::SockRef::from(&socket));
    if defers_ack {
        crate::net::platform::set_quick_ack(&socket2::SockRef::from(&socket), false)?;
    }
    socket.connect(address).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lack_of_descriptors_is_no_refusal_of_the_endpoint() {
        let is_refused = |errno: Errno| Fault::from(DialError::from(io::Error::from(errno))).is_refused();
        assert_eq!([Errno::MFILE, Errno::CONNREFUSED].map(is_refused), [false, true]);
    }
}
