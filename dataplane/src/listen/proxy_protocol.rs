//! The PROXY protocol on listener ports: a trusted proxy names the client before anything else is sent.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use postern_common::Backoff;
use proxy_protocol_rs::{ParseError, ProxyInfo, parse};
use tokio::io::{AsyncReadExt, Interest};
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep, timeout_at};

use crate::net::{ClientPermit, LogLimits};
use crate::state::Shared;
use crate::telemetry::refusals;

/// Who has opened a connection.
pub(super) struct Origin {
    /// The address of the client.
    pub(super) client: SocketAddr,
    /// The address that the client has connected to.
    pub(super) local: SocketAddr,
    /// Whether it is a proxy, whose requests may say which client they are from.
    pub(super) is_trusted_proxy: bool,
    /// The slot of the client, unless the connection got one when it was accepted.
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
    #[error("the connection closed in the middle of the header: {0}")]
    Closed(#[from] io::Error),
    #[error("the header did not arrive in time")]
    Timeout,
}

/// The largest header, in bytes. Load balancers send a few hundred at most.
const MAX_SIZE: usize = 4096;
/// How headers of versions 1 and 2 begin.
const SIGNATURES: [&[u8]; 2] = [b"PROXY ", b"\r\n\r\n\0\r\nQUIT\n"];
/// How long a TCP listener waits for the first byte of an optional header. Its client may be waiting for the backend to speak
/// first, as with SMTP or MySQL. A proxy sends its header at once, and this leaves time for one retransmission.
const SILENCE: Duration = Duration::from_millis(500);
/// How often to look again at a beginning that may still become a signature.
const LOOK_AGAIN: Backoff = Backoff::new(Duration::from_millis(1), Duration::from_millis(100));

/// Finds out who has opened a connection. On a port with the PROXY protocol, its header says so.
///
/// Returns `None` if the header is missing, invalid or not from a trusted proxy, or if its client has too many connections.
pub(super) async fn origin(
    shared: &Shared,
    tcp: &mut TcpStream,
    peer: SocketAddr,
    port: u16,
    deadline: Instant,
) -> Option<Origin> {
    let local = tcp.local_addr().ok()?;
    let is_trusted_proxy = shared.settings.trusts(peer.ip());
    let direct = Origin {
        client: peer,
        local,
        is_trusted_proxy: shared.settings.trusts_peer(peer.ip()),
        permit: None,
    };
    if !shared.settings.proxy_protocol.contains(port) {
        return Some(direct);
    }
    if shared.settings.proxy_protocol_optional {
        let is_tcp_listener = shared.state.load().tcp.contains_key(&port);
        // Nothing that such a peer sends could change who it is, so it does not have to wait for the backend's greeting.
        if is_tcp_listener && !is_trusted_proxy {
            return Some(direct);
        }
        match (begins_with_header(tcp, is_tcp_listener, deadline).await?, is_trusted_proxy) {
            (true, true) => {}
            (true, false) => {
                refuse(shared, peer, port, &HeaderError::Untrusted);
                return None;
            }
            (false, true) => return Some(Origin { permit: Some(admit(shared, peer, port)?), ..direct }),
            // It was counted for its own address when it was accepted.
            (false, false) => return Some(direct),
        }
    }
    let header = timeout_at(deadline, read_header(tcp)).await.unwrap_or(Err(HeaderError::Timeout));
    let header = header.inspect_err(|error| refuse(shared, peer, port, error)).ok()??;
    // The proxy's own connections (LOCAL), such as health checks, have no other client. With UNKNOWN, a client is behind it that
    // could name itself in its requests.
    let named = header.source_inet().zip(header.destination_inet());
    let is_trusted_proxy = named.is_some_and(|(client, _)| shared.settings.trusts_headers_of(client.ip()));
    let (client, local) = named.unwrap_or((peer, local));
    Some(Origin { client, local, is_trusted_proxy, permit: Some(admit(shared, client, port)?) })
}

/// Counts a connection for its client. Returns `None` if the client has too many.
fn admit(shared: &Shared, client: SocketAddr, port: u16) -> Option<ClientPermit> {
    let permit = shared.connections.admit_client(client.ip());
    permit.inspect_err(|refused| refusals::connection(&shared.metrics, refused.reason(), port, client)).ok()
}

/// Counts a refused connection, and says why now and then: the proxy or the port may be misconfigured.
pub(super) fn refuse(shared: &Shared, peer: SocketAddr, port: u16, error: &HeaderError) {
    static LOG_LIMITS: LogLimits = LogLimits::new();
    let reason = match error {
        HeaderError::Untrusted => "proxy_protocol_untrusted",
        HeaderError::Timeout => "proxy_protocol_timeout",
        HeaderError::Invalid(_) | HeaderError::TooLong | HeaderError::Closed(_) => "proxy_protocol_invalid",
    };
    shared.metrics.refused(reason);
    if LOG_LIMITS.permits(reason) {
        tracing::warn!(port, %peer, reason, %error, "connection refused by the PROXY protocol");
    }
}

/// Returns whether a connection begins with the signature of a header, and reads nothing. One that stays silent has no header.
///
/// Returns `None` if there is nothing to serve: the peer has reset the connection, or has closed it without a byte where the client
/// has to speak first.
async fn begins_with_header(tcp: &TcpStream, server_may_begin: bool, deadline: Instant) -> Option<bool> {
    let mut buffer = [0; SIGNATURES[1].len()];
    let first_byte = if server_may_begin { deadline.min(Instant::now() + SILENCE) } else { deadline };
    let Ok(first) = timeout_at(first_byte, tcp.peek(&mut buffer)).await else { return Some(false) };
    let mut length = first.ok().filter(|length| *length > 0 || server_may_begin)?;
    let (mut attempts, mut has_ended) = (0, length == 0);
    loop {
        let begun = &buffer[..length];
        if SIGNATURES.iter().any(|signature| begun.starts_with(signature)) {
            return Some(true);
        }
        let may_become_one = SIGNATURES.iter().any(|signature| signature.starts_with(begun));
        if !may_become_one || has_ended || Instant::now() >= deadline {
            return Some(false);
        }
        // A socket with unread bytes is always readable, so there is no event to wait for.
        sleep(LOOK_AGAIN.delay(attempts)).await;
        attempts += 1;
        has_ended = tcp.ready(Interest::READABLE).await.ok()?.is_read_closed();
        length = tcp.peek(&mut buffer).await.ok()?;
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
