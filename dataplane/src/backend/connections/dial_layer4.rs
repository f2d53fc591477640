//! Connects to endpoints for connections that are forwarded as they are.

use std::net::SocketAddr;
use std::sync::LazyLock;

use tokio::io::AsyncWriteExt;
use tokio::net::TcpStream;
use tokio::time::timeout;

use super::dial::{check_load, record_failure};
use crate::backend::Backend;
use crate::backend::admission::Admission;
use crate::backend::endpoints::proxy_protocol::ProxyHeader;
use crate::backend::endpoints::{ConnectTime, DialError, Dialer, Endpoint, open};
use crate::net::{Conn, LogLimit, Socket, postgresql};
use crate::tls::HandshakeError;

/// How TLS with an endpoint begins, whether the gateway or the client speaks it.
#[derive(Debug, Default)]
pub(crate) struct Opening {
    /// Whether the endpoint expects the SSLRequest of PostgreSQL first.
    pub(crate) is_postgresql: bool,
    /// The ALPN protocol that the client has agreed on with the gateway.
    pub(crate) alpn: Option<Box<[u8]>>,
}

/// Connects to an endpoint of a backend for something else than HTTP. `is_passthrough` says that any TLS is between the client and
/// the endpoint, whatever the backend asks for. `admission` is that of a backend with a capacity.
///
/// The endpoint learns of the connection with its first bytes, or by [`Conn::acknowledge`]. It is not watched yet:
/// see [`Conn::watch_endpoint`].
///
/// Records a failure.
pub(crate) async fn connect_layer4(
    backend: &Backend,
    endpoint: &Endpoint,
    is_passthrough: bool,
    opening: &Opening,
    proxy_header: Option<ProxyHeader>,
    admission: Option<&Admission>,
    dialer: &Dialer,
) -> Result<Conn, DialError> {
    let registration = match admission {
        Some(admission) => Some(admission.for_forwarding()?),
        None => check_load(endpoint, dialer).map(|()| None)?,
    };
    let tls = backend.tls.as_deref().filter(|_| !is_passthrough);
    let dialed = async {
        let permit = dialer.connections.admit(backend).await?;
        let time = ConnectTime::start(backend, dialer);
        let opened = timeout(time.left(), open(endpoint.address, tls.is_none())).await;
        let mut tcp = opened.map_err(|_| DialError::Timeout)??;
        if let Some(header) = proxy_header {
            // In cleartext also before TLS. The buffer of a new socket has room for it.
            tcp.write_all(&header.encode()).await?;
        }
        if opening.is_postgresql && (is_passthrough || tls.is_some()) {
            let requested = timeout(time.left(), request_tls(&mut tcp, backend, endpoint.address)).await;
            requested.map_err(|_| DialError::Timeout)??;
        }
        let Some(tls) = tls else { return Ok(Conn::to_endpoint(Socket::new(tcp), permit)) };
        // Boxed: connections without TLS would allocate and copy its size.
        let stream =
            Box::pin(tls.connect_offering(Socket::new(tcp), opening.alpn.as_deref(), time.left())).await;
        Ok(Conn::tls_to_endpoint(stream.map_err(DialError::Tls)?, permit))
    };
    let conn = dialed.await.inspect_err(|error| record_failure(backend, endpoint, error, dialer))?;
    let conn = conn.within(&dialer.receive_budget);
    Ok(match registration {
        Some(registration) => conn.with_attachment(registration),
        None => conn,
    })
}

/// Asks a server of PostgreSQL for TLS. Fails if it declines: the connection must not go on in cleartext.
async fn request_tls(tcp: &mut TcpStream, backend: &Backend, address: SocketAddr) -> Result<(), DialError> {
    static LOG_LIMIT: LazyLock<LogLimit> = LazyLock::new(LogLimit::default);
    if postgresql::request_tls(tcp).await? {
        return Ok(());
    }
    let error = "the PostgreSQL endpoint refused TLS (SSLRequest): set `ssl = on` on the server";
    // Failures of backends with TLS settings are logged with those settings.
    if backend.tls.is_none() && LOG_LIMIT.permits() {
        tracing::warn!(backend = &*backend.name, %address, error, "TLS handshake with an endpoint failed");
    }
    Err(DialError::Tls(HandshakeError::Failed(error.into())))
}
