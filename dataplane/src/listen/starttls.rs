//! What comes before the ClientHello on a port with listeners for PostgreSQL (`postern.dev/starttls`).

use std::io;
use std::sync::Arc;

use tokio::net::TcpStream;

use super::handshake::refuse;
use crate::net::Socket;
use crate::net::postgresql::{self, Greeting};
use crate::state::State;
use crate::tls::ListenerTls;

/// How a connection goes on.
pub(super) enum Start {
    /// With a ClientHello. `is_requested` says whether an SSLRequest has come before it.
    Tls { tcp: TcpStream, is_requested: bool },
    /// With nothing but this CancelRequest.
    Cancel { tcp: TcpStream, request: Vec<u8> },
}

/// Where the CancelRequests of a port go.
pub(super) struct CancelTarget {
    pub(super) listener: Arc<str>,
    /// A server name that selects the route.
    pub(super) server_name: Box<str>,
    pub(super) is_passthrough: bool,
}

/// Responds to what a client sends in cleartext. Fails if it does not go on with TLS or a CancelRequest.
pub(super) async fn start(mut tcp: TcpStream) -> io::Result<Start> {
    match postgresql::greet(&mut tcp).await? {
        Greeting::Other => Ok(Start::Tls { tcp, is_requested: false }),
        Greeting::SslRequest => Ok(Start::Tls { tcp, is_requested: true }),
        Greeting::Cancel(request) => Ok(Start::Cancel { tcp, request }),
        Greeting::Cleartext => {
            refuse(Socket::new(tcp), &postgresql::tls_required()).await;
            Err(io::Error::new(io::ErrorKind::Unsupported, "a PostgreSQL client did not request TLS"))
        }
    }
}

/// Returns where a CancelRequest in cleartext goes; `None` unless the port has exactly one route for PostgreSQL. The request names no
/// server, and has the secret of a session, which the servers of other routes must not learn.
pub(super) fn cancel_target(state: &State, port: u16) -> Option<CancelTarget> {
    let tls = state.tls.get(&port)?;
    let mut all =
        tls.postgresql().flat_map(|listener| state.layer4.routes(listener).map(move |it| (listener, it)));
    let (listener, route) = all.next()?;
    all.all(|(_, other)| other.name == route.name).then_some(())?;
    Some(CancelTarget {
        listener: listener.into(),
        server_name: route.hostname().map(ToString::to_string).unwrap_or_default().into(),
        is_passthrough: matches!(tls.listener(listener)?, ListenerTls::Passthrough),
    })
}
