//! The PROXY protocol on listener ports: a trusted proxy names the client before anything else is sent.

use std::io;
use std::net::SocketAddr;
use std::sync::LazyLock;

use proxy_protocol_rs::{ParseError, ProxyInfo, parse};
use tokio::io::AsyncReadExt;
use tokio::net::TcpStream;
use tokio::time::{Instant, timeout_at};

use crate::net::{ClientPermit, LogLimit};
use crate::state::Shared;

/// Who has opened a connection.
pub(super) struct Origin {
    /// The address of the client.
    pub(super) client: SocketAddr,
    /// The address that the client has connected to.
    pub(super) local: SocketAddr,
    /// Whether it is a proxy, whose requests may say which client they are from.
    pub(super) is_trusted_proxy: bool,
    /// The slot of the client, if a proxy has named it.
    pub(super) permit: Option<ClientPermit>,
}

/// Why a connection is refused.
#[derive(Debug, thiserror::Error)]
pub(super) enum HeaderError {
    #[error("the peer is not one of the trusted proxies")]
    Untrusted,
    #[error("{0}")]
    Invalid(#[from] ParseError),
    #[error("the header is longer than {MAX_SIZE} bytes")]
    TooLong,
    #[error("the connection has ended within the header: {0}")]
    Closed(#[from] io::Error),
    #[error("the header has not come in time")]
    Timeout,
}

/// The largest header, in bytes. Load balancers send a few hundred at most.
const MAX_SIZE: usize = 4096;

/// Finds out who has opened a connection. On a port that requires the PROXY protocol, its header says so.
///
/// Returns `None` if the header is missing or invalid, or if its client has too many connections.
pub(super) async fn origin(
    shared: &Shared,
    tcp: &mut TcpStream,
    peer: SocketAddr,
    port: u16,
    deadline: Instant,
) -> Option<Origin> {
    let local = tcp.local_addr().ok()?;
    if !shared.settings.proxy_protocol.contains(port) {
        let is_trusted_proxy = shared.settings.trusts(peer.ip());
        return Some(Origin { client: peer, local, is_trusted_proxy, permit: None });
    }
    let header = timeout_at(deadline, read_header(tcp)).await.unwrap_or(Err(HeaderError::Timeout));
    let header = header.inspect_err(|error| refuse(shared, peer, port, error)).ok()??;
    // The proxy's own connections (LOCAL), such as health checks, have no other client. With UNKNOWN, a client is behind it that
    // could name itself in its requests.
    let named = header.source_inet().zip(header.destination_inet());
    let is_trusted_proxy = named.is_some_and(|(client, _)| shared.settings.trusts(client.ip()));
    let (client, local) = named.unwrap_or((peer, local));
    let permit = shared.connections.admit_client(client.ip());
    let permit = permit.inspect_err(|refused| shared.metrics.refused(refused.reason())).ok()?;
    Some(Origin { client, local, is_trusted_proxy, permit: Some(permit) })
}

/// Counts a refused connection, and says why now and then: the proxy or the port may be misconfigured.
pub(super) fn refuse(shared: &Shared, peer: SocketAddr, port: u16, error: &HeaderError) {
    static LOG_LIMIT: LazyLock<LogLimit> = LazyLock::new(LogLimit::default);
    shared.metrics.refused(match error {
        HeaderError::Untrusted => "proxy_protocol_untrusted",
        HeaderError::Timeout => "proxy_protocol_timeout",
        HeaderError::Invalid(_) | HeaderError::TooLong | HeaderError::Closed(_) => "proxy_protocol_invalid",
    });
    if LOG_LIMIT.permits() {
        tracing::warn!(port, %peer, %error, "connection refused by the PROXY protocol");
    }
}

/// Reads the header and nothing behind it. Returns `None` if the peer closes without a byte, as some health checks do.
async fn read_header(tcp: &mut TcpStream) -> Result<Option<ProxyInfo>, HeaderError> {
    let mut buffer = vec![0; MAX_SIZE];
    let mut read = 0;
    while read < MAX_SIZE {
        let available = read + tcp.peek(&mut buffer[read..]).await?;
        if available == read {
            return if read == 0 {
                Ok(None)
            } else {
                Err(io::Error::from(io::ErrorKind::UnexpectedEof).into())
            };
        }
        let (header, end) = match parse(&buffer[..available]) {
            Ok((header, end)) => (Some(header), end),
            Err(ParseError::Incomplete) => (None, available),
            Err(error) => return Err(error.into()),
        };
        // What follows the header is left to whoever reads next.
        tcp.read_exact(&mut buffer[read..end]).await?;
        read = end;
        if header.is_some() {
            return Ok(header);
        }
    }
    Err(HeaderError::TooLong)
}
