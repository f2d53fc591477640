//! Copies bytes between a client and an endpoint, for tunnels and for connections that are forwarded as they are.

use std::io;
use std::time::Duration;

use bytes::BytesMut;
use futures::future::poll_immediate;
use tokio::io::AsyncWriteExt;
use tokio::time::sleep;

use super::stream::Conn;

/// Why a direction ends before its sender has closed it.
#[derive(Debug)]
pub(crate) enum CopyError {
    /// The sender has reset the connection, or vanished.
    Read(io::Error),
    /// The receiver has.
    Write(io::Error),
}

/// Maximum number of bytes that are read at once.
const READ_SIZE: usize = 64 * 1024;
/// The same after a small read. Allocators have small buffers at hand.
const SMALL_READ_SIZE: usize = 4096;

/// Sends what is buffered for `to`, copies what comes from the other side, and passes on its end. The other direction may go on
/// (RFC 9293 section 3.6).
pub(crate) async fn copy(from: &Conn, to: &Conn) -> Result<(), CopyError> {
    let mut to = to.clone();
    to.flush().await.map_err(CopyError::Write)?;
    let mut room = SMALL_READ_SIZE;
    loop {
        // A new one each time, so that silent connections keep none.
        let mut buffer = BytesMut::new();
        let mut is_open = from.read_up_to(room, &mut buffer).await;
        room = if buffer.len() < SMALL_READ_SIZE { SMALL_READ_SIZE } else { READ_SIZE };
        // An end that has arrived with the last bytes leaves in one packet with them.
        if (1..READ_SIZE / 2).contains(&buffer.len())
            && let Some(read) = poll_immediate(from.read_up_to(room / 2, &mut buffer)).await
        {
            is_open = read;
            if matches!(is_open, Ok(false)) {
                to.cork();
            }
        }
        to.write_all(&buffer).await.map_err(CopyError::Write)?;
        to.flush().await.map_err(CopyError::Write)?;
        if !is_open.map_err(CopyError::Read)? {
            return to.close().await.map_err(CopyError::Write);
        }
    }
}

/// Returns when neither side has sent anything for `limit`, and at most an eighth of it later.
pub(crate) async fn idle(client: &Conn, endpoint: &Conn, limit: Duration) {
    const STEPS: u32 = 8;
    let (mut before, mut silent) = (0, 0);
    while silent < STEPS {
        sleep(limit / STEPS).await;
        let now = client.bytes_read() + endpoint.bytes_read();
        silent = if now == before { silent + 1 } else { 0 };
        before = now;
    }
}
