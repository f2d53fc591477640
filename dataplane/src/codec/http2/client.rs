//! The client side of HTTP/2, for connections to endpoints.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

pub(crate) use pingora::connectors::http::v2::ConnectionRef;
pub(crate) use pingora::protocols::http::v2::client::Http2Session;
use pingora::protocols::http::v2::client::drive_connection;
use pingora::protocols::{Digest, UniqueID};
use tokio::sync::watch;

use super::conn::Http2Conn;
use super::connection_window;
use crate::codec::fault::{Fault, is_handshake_refused};
use crate::net::Conn;

/// The flow-control window for the body of a response over HTTP/2. The connection's window has room for all
/// streams, so that clients that stop reading do not hold up the others.
const STREAM_WINDOW: u32 = 256 * 1024;

/// The largest frame that an endpoint may send over HTTP/2.
const MAX_FRAME: u32 = 64 * 1024;

/// The largest head of a response over HTTP/2. h2 takes it in 20 frames at most, which follows from these two.
const MAX_HEAD: u32 = 1024 * 1024;

/// Starts HTTP/2 on a new connection. pingora's own handshake leaves the limit on response heads at 16 MiB.
pub(crate) async fn handshake(conn: Conn, streams: usize) -> Result<ConnectionRef, h2::Error> {
    let conn = Http2Conn::to_endpoint(conn);
    let id = conn.id();
    let mut settings = h2::client::Builder::new();
    settings
        .enable_push(false)
        .initial_max_send_streams(streams)
        .initial_window_size(STREAM_WINDOW)
        .initial_connection_window_size(connection_window(STREAM_WINDOW, streams))
        .max_frame_size(MAX_FRAME)
        .max_header_list_size(MAX_HEAD);
    let (sender, connection) = settings.handshake(conn).await?;
    let (closed_to, closed) = watch::channel(false);
    let has_timed_out = Arc::new(AtomicBool::new(false));
    tokio::spawn(drive_connection(connection, id, closed_to, None, Arc::clone(&has_timed_out)));
    Ok(ConnectionRef::new(sender, closed, has_timed_out, id, streams, Digest::default()))
}

/// Returns the fault for an error of an [`Http2Session`].
pub(crate) fn h2_fault(error: &pingora::Error) -> Fault {
    let Some(cause) = error.root_cause().downcast_ref::<h2::Error>() else {
        return Fault::Upstream(error.to_string());
    };
    // RFC 9113 section 8.7: REFUSED_STREAM, and GOAWAY for streams above its last one, mean that nothing was
    // processed.
    let graceful = cause.is_go_away() && cause.is_remote() && cause.reason() == Some(h2::Reason::NO_ERROR);
    if cause.reason() == Some(h2::Reason::REFUSED_STREAM) || graceful {
        return Fault::Unprocessed(cause.to_string());
    }
    // Without an error, it would look like the end of a whole response.
    let reason = cause.reason().filter(|reason| *reason != h2::Reason::NO_ERROR);
    if let Some(reason) = reason.filter(|_| cause.is_reset() && cause.is_remote()) {
        return Fault::Reset(reason);
    }
    if cause.get_io().is_some_and(is_handshake_refused) {
        return Fault::Tls(cause.to_string());
    }
    Fault::Upstream(cause.to_string())
}
