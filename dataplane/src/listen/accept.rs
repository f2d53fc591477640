//! The life of a TCP connection, from the accept queue to the code that serves it: [`crate::http`] or [`crate::layer4`].

use std::io;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use futures::future::poll_immediate;
use postern_common::Backoff;
use socket2::Socket;
use tokio::io::Interest;
use tokio::io::unix::AsyncFd;
use tokio::net::TcpStream;
use tokio::time::{Instant, timeout, timeout_at};

use super::handshake::{self, Handshake, HandshakeError};
use super::proxy_protocol::{self, HeaderError, Origin};
use super::starttls::{self, CancelTarget, Start};
use super::worker::WorkerContext;
use crate::backend::Opening;
use crate::http::{ConnectionContext, serve_http1, serve_http2};
use crate::layer4::tcp;
use crate::net::{ClientPermit, Conn, Drain, Inbound, Permit, Step, platform};
use crate::state::Shared;
use crate::telemetry::refusals;

/// Accepts connections of a port for one worker.
pub(crate) struct Acceptor {
    port: u16,
    /// Not tokio's listener, which registers each connection with this worker although another one may serve it.
    listener: AsyncFd<Socket>,
    drain: Drain,
    worker: WorkerContext,
}

/// An accepted connection, on its way to the worker that serves it.
pub(crate) struct Accepted {
    pub(crate) tcp: std::net::TcpStream,
    pub(crate) client: SocketAddr,
    pub(crate) port: u16,
    pub(crate) drain: Drain,
    pub(crate) permit: Permit,
}

/// The connection preface of HTTP/2 with prior knowledge (RFC 9113 section 3.4).
const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
/// The backoff after the kernel had no file descriptor or no memory for a connection.
const BACKOFF: Backoff = Backoff::new(Duration::from_millis(5), Duration::from_millis(500));

impl Acceptor {
    /// Fails if the socket cannot be watched.
    #[expect(
        deprecated,
        reason = "it is unsound only for types that do not own their descriptor, and its successor is unsafe"
    )]
    pub(crate) fn new(port: u16, socket: Socket, drain: Drain, worker: WorkerContext) -> io::Result<Self> {
        Ok(Self { port, listener: AsyncFd::with_interest(socket, Interest::READABLE)?, drain, worker })
    }

    /// Accepts until the drain starts, then takes what is already in the accept queue and closes the socket.
    pub(crate) async fn run(self) {
        let mut failures: u32 = 0;
        let drain = self.drain.clone();
        let mut started = pin!(drain.started());
        loop {
            let accepted = tokio::select! {
                biased;
                () = &mut started => break,
                accepted = self.listener.async_io(Interest::READABLE, accept) => accepted,
            };
            match accepted {
                Ok((tcp, client)) => {
                    failures = 0;
                    admit(&self.worker, tcp, client, self.port, &self.drain);
                }
                Err(error) if is_connection_error(&error) => {}
                Err(error) => {
                    tracing::warn!(port = self.port, %error, "cannot accept connections");
                    tokio::time::sleep(BACKOFF.delay(failures)).await;
                    failures = failures.saturating_add(1);
                }
            }
        }
        self.accept_backlog();
    }

    /// Takes the connections left in the accept queue, since closing the socket would reset them. Asks the
    /// kernel rather than the reactor, which may not know about the latest ones yet.
    fn accept_backlog(self) {
        let Self { listener, port, drain, worker } = self;
        loop {
            match accept(listener.get_ref()) {
                Ok((tcp, client)) => admit(&worker, tcp, client, port, &drain),
                Err(error) if is_connection_error(&error) => {}
                // The queue is empty, or accepting fails for good.
                Err(_) => return,
            }
        }
    }
}

/// Takes a connection from the accept queue, as a socket that does not block.
fn accept(listener: &Socket) -> io::Result<(std::net::TcpStream, SocketAddr)> {
    let (socket, peer) = platform::accept(listener)?;
    Ok((socket.into(), peer.as_socket().ok_or(io::ErrorKind::ConnectionAborted)?))
}

fn admit(worker: &WorkerContext, tcp: std::net::TcpStream, client: SocketAddr, port: u16, drain: &Drain) {
    let shared = worker.shared();
    if !shared.settings.source_ranges.admit(client.ip()) {
        return refusals::connection(&shared.metrics, "source_ranges", port, client);
    }
    if shared.overload.stops(Step::Connections) {
        return refusals::connection(&shared.metrics, "overload", port, client);
    }
    let admitted = match shared.settings.proxy_protocol.contains(port) {
        false => shared.connections.admit(client.ip()),
        // Its header will say who the client is.
        true if shared.settings.trusts(client.ip()) => shared.connections.admit_any(),
        true if shared.settings.proxy_protocol_optional => shared.connections.admit(client.ip()),
        true => return proxy_protocol::refuse(shared, client, port, &HeaderError::Untrusted),
    };
    match admitted {
        Ok(permit) => worker.dispatch(Accepted { tcp, client, port, drain: drain.clone(), permit }),
        Err(refused) => refusals::connection(&shared.metrics, refused.reason(), port, client),
    }
}

/// Returns whether `accept` failed because of one broken connection (accept(2)), so that the next one may be
/// fine.
fn is_connection_error(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        io::ErrorKind::ConnectionAborted | io::ErrorKind::ConnectionReset | io::ErrorKind::Interrupted
    )
}

/// A connection of which as much was read as it takes to know who serves it.
enum Opened {
    Http(Conn, Arc<ConnectionContext>),
    Layer4(Box<tcp::Connection>),
}

/// Serves a connection that the worker has had `since` then, until it ends. The worker aborts it at the deadline of its drain.
pub(crate) async fn serve(
    shared: Arc<Shared>,
    tcp: TcpStream,
    peer: &SocketAddr,
    port: u16,
    drain: Drain,
    since: Instant,
) {
    // Boxed: needed only once, and every idle connection would have its size.
    let Some((opened, _permit)) = Box::pin(open(&shared, tcp, *peer, port, drain, since)).await else {
        return;
    };
    match opened {
        Opened::Http(conn, context) => serve_protocol(conn, context).await,
        // Boxed: most connections carry HTTP, and all would have its size.
        Opened::Layer4(connection) => Box::pin(tcp::serve(shared, *connection)).await,
    }
}

/// Reads what comes before the first request. Returns `None` if that fails.
async fn open(
    shared: &Arc<Shared>,
    mut tcp: TcpStream,
    peer: SocketAddr,
    port: u16,
    drain: Drain,
    since: Instant,
) -> Option<(Opened, Option<ClientPermit>)> {
    let deadline = since + shared.settings.limits.handshake;
    let origin = proxy_protocol::origin(shared, &mut tcp, peer, port, deadline).await?;
    let opened = handshake(shared, tcp, &origin, port, drain, deadline).await?;
    Some((opened, origin.permit))
}

/// Does the TLS handshake, if it is ours to do. Returns `None` if it fails.
async fn handshake(
    shared: &Arc<Shared>,
    tcp: TcpStream,
    &Origin { client, local, is_trusted_proxy, .. }: &Origin,
    port: u16,
    drain: Drain,
    deadline: Instant,
) -> Option<Opened> {
    let (is_tls, has_postgresql, tcp_listener) = {
        let state = shared.state.load();
        let tls = state.tls.get(&port);
        let has_postgresql = tls.is_some_and(|tls| tls.postgresql().next().is_some());
        (tls.is_some(), has_postgresql, state.tcp.get(&port).cloned())
    };
    let http = |conn: Conn, tls| {
        let conn = conn.within(&shared.bodies.from_clients);
        let inbound = Inbound { port, client, local, is_trusted_proxy, tls };
        Some(Opened::Http(conn, Arc::new(ConnectionContext::new(Arc::clone(shared), inbound, drain))))
    };
    let layer4 = |conn: Conn, listener, tls, opening| {
        let conn = conn.within(&shared.bodies.from_clients);
        Some(Opened::Layer4(Box::new(tcp::Connection { conn, client, local, port, listener, tls, opening })))
    };
    if let Some(listener) = tcp_listener {
        return layer4(Conn::tcp(tcp), listener, tcp::Tls::None, Opening::default());
    }
    if !is_tls {
        return http(Conn::tcp(tcp), None);
    }
    let start = match has_postgresql {
        true => timeout_at(deadline, starttls::start(tcp)).await.unwrap_or_else(|late| Err(late.into())),
        false => Ok(Start::Tls { tcp, is_requested: false }),
    };
    let (tcp, is_requested) = match start {
        Ok(Start::Tls { tcp, is_requested }) => (tcp, is_requested),
        Ok(Start::Cancel { tcp, request }) => {
            let Some(target) = starttls::cancel_target(&shared.state.load(), port) else {
                refusals::connection(&shared.metrics, "postgresql_cancel", port, client);
                return None;
            };
            let CancelTarget { listener, server_name, is_passthrough } = target;
            let opening = Opening { is_postgresql: !is_passthrough, alpn: None };
            let conn = Conn::resumed(tcp, &request);
            let tls = tcp::Tls::Cancel { request, server_name, is_passthrough };
            return layer4(conn, listener, tls, opening);
        }
        Err(error) => {
            tracing::debug!(port, %client, %error, "client did not start a TLS handshake");
            HandshakeError::Failed(error).report(&shared.metrics, port, client);
            return None;
        }
    };
    // Boxed: connections without TLS would allocate and copy its size.
    let shaken = timeout_at(deadline, Box::pin(handshake::accept(tcp, port, is_requested, shared))).await;
    match shaken.inspect_err(|_| HandshakeError::Timeout.report(&shared.metrics, port, client)).ok()? {
        Ok(Handshake::Http(stream, tls)) => http(Conn::tls_server(stream), Some(tls)),
        Ok(Handshake::Terminated(stream, tls, listener)) => {
            let is_postgresql = shared.state.load().is_postgresql(port, &listener);
            let opening = Opening { is_postgresql, alpn: stream.get_ref().1.alpn_protocol().map(Box::from) };
            layer4(Conn::tls_server(stream), listener, tcp::Tls::Terminated(tls), opening)
        }
        Ok(Handshake::Passthrough { tcp, hello, server_name, listener }) => {
            let opening = Opening { is_postgresql: is_requested, alpn: None };
            layer4(Conn::resumed(tcp, &hello), listener, tcp::Tls::Passthrough(server_name), opening)
        }
        Ok(Handshake::Challenge) => None,
        Err(error) => {
            tracing::debug!(port, %client, %error, "TLS handshake failed");
            error.report(&shared.metrics, port, client);
            None
        }
    }
}

/// Serves HTTP/2 if it was negotiated in the TLS handshake or the client starts with its preface, else
/// HTTP/1.
async fn serve_protocol(conn: Conn, context: Arc<ConnectionContext>) {
    let (is_http2, waited) = match &context.inbound.tls {
        Some(tls) => (tls.http2, Duration::ZERO),
        None => match has_preface(&conn, &context).await {
            Some(detected) => detected,
            None => return,
        },
    };
    match is_http2 {
        // Boxed: most connections are HTTP/1, and all would have its size.
        true => Box::pin(serve_http2(conn, context)).await,
        false => serve_http1(conn, context, waited).await,
    }
}

/// Returns whether a client starts with the preface of HTTP/2, and how long it took to tell; `None` if it sends nothing in time.
async fn has_preface(conn: &Conn, context: &ConnectionContext) -> Option<(bool, Duration)> {
    let limits = context.limits();
    // Most clients have sent their request by now. Once the reactor has seen that, no timer has to be set.
    tokio::task::yield_now().await;
    if let Some(has_preface) = poll_immediate(conn.starts_with(PREFACE)).await {
        return Some((has_preface.ok()?, Duration::ZERO));
    }
    tokio::select! {
        biased;
        readable = conn.readable() => readable.ok()?,
        () = tokio::time::sleep(context.first_request_time()) => return None,
        () = context.drain.grace_elapsed() => return None,
    }
    let began = Instant::now();
    // A client that stops in the middle is served like any other whose request head is incomplete.
    let has_preface = timeout(limits.head_time, conn.starts_with(PREFACE)).await;
    Some((matches!(has_preface, Ok(Ok(true))), began.elapsed()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::net::Drainer;
    use crate::settings::Settings;

    /// The size of this future is most of what an idle connection costs besides its socket. It may have to
    /// grow, but not unnoticed.
    #[tokio::test]
    async fn connection_future_stays_small() {
        let shared = Shared::start(Settings::default(), None).expect("threads");
        let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a free port");
        let address = listener.local_addr().expect("it is bound");
        let tcp = TcpStream::connect(address).await.expect("open");
        let drainer = Drainer::new();
        let life = serve(shared, tcp, &address, 80, drainer.drain(), Instant::now());
        let size = size_of_val(&life);
        assert!(size <= MAX_SIZE, "{size} bytes");
        assert!(size > MAX_SIZE / 2, "{size} bytes: the limit can come down");
    }

    const MAX_SIZE: usize = 1024;
}
