//! Closes a client's connection so that it receives all that was sent.
//!
//! If bytes are unread when a socket is closed, or arrive afterwards, the kernel resets the connection and drops what it has not
//! sent yet.

use std::time::Duration;

use bytes::BytesMut;
use tokio::time::timeout;

use crate::net::Conn;

/// How long to keep reading after a final response, in total and per pause.
pub(super) const LINGER: (Duration, Duration) = (Duration::from_secs(5), Duration::from_secs(1));

/// Closes without waiting for the client.
pub(super) async fn close_idle(conn: &Conn) {
    // Best effort: the connection ends either way.
    let _ = timeout(LINGER.1, conn.close()).await;
}

/// Closes after a response, and discards what the client sends until it closes too.
pub(super) async fn linger(conn: &Conn, (whole, pause): (Duration, Duration)) {
    let lingering = async {
        let mut rest = BytesMut::new();
        let mut more = conn.close().await.is_ok();
        while more {
            rest.clear();
            more = matches!(timeout(pause, conn.read(&mut rest)).await, Ok(Ok(true)));
        }
    };
    // After the total time the connection is dropped as it is.
    let _ = timeout(whole, lingering).await;
}

/// Closes once the kernel has sent everything, for a client that may send at any time while it reads, as those of HTTP/2 do. The
/// client has `idle` to take what is in our buffers, and as long again for what is in the kernel's.
pub(super) async fn close_when_sent(conn: &Conn, idle: Duration) {
    if !matches!(timeout(idle, conn.send()).await, Ok(Ok(()))) {
        return;
    }
    tokio::select! {
        biased;
        () = conn.closed() => {}
        _ = timeout(idle, conn.transmitted()) => {}
    }
    linger(conn, LINGER).await;
}
