//! Copies bytes between a client and an endpoint, for tunnels and for connections that are forwarded as they are.
//!
//! Bytes that were accepted from one side are delivered to the other, however the sender ends its connection. A program that sends
//! and closes at once resets the connection if anything is unread in its socket, be it only a TLS session ticket.

use std::future::poll_fn;
use std::io;
use std::pin::{Pin, pin};
use std::task::Poll;
use std::time::Duration;

use bytes::BytesMut;
use futures::future::{MaybeDone, maybe_done, poll_immediate};
use tokio::io::AsyncWriteExt;
use tokio::time::{sleep, timeout};

use super::socket::MAX_UNREAD;
use super::spare::recycle;
use super::step::SMALL_STEP;
use super::stream::Conn;

/// Copies both ways between a client and an endpoint.
pub(crate) struct Relay<'a> {
    pub(crate) client: &'a Conn,
    pub(crate) endpoint: &'a Conn,
    /// How long both sides may be silent.
    pub(crate) idle: Duration,
    /// Whether a reset by the client reaches the endpoint as a reset after [`GRACE`], rather than as the end of the stream at once.
    pub(crate) resets_endpoint: bool,
    /// The same for a reset by the endpoint.
    pub(crate) resets_client: bool,
}

/// Why a relay ends before both sides have closed.
#[derive(Debug)]
pub(crate) struct Broken {
    pub(crate) cause: Cause,
    /// Whether the endpoint has closed in good order, and all that it has sent was passed on.
    pub(crate) is_endpoint_done: bool,
}

/// What has broken a relay.
#[derive(Debug)]
pub(crate) enum Cause {
    /// The client has reset the connection, or vanished.
    Client,
    /// The endpoint has, with this error.
    Endpoint(String),
    /// Neither side has sent anything for too long.
    Idle,
}

/// Why a direction ends before its sender has closed it.
#[derive(Debug)]
enum CopyError {
    /// The sender has reset the connection, or vanished.
    Read(io::Error),
    /// The receiver has.
    Write(io::Error),
}

/// One direction of a relay, which keeps its result.
type Direction<'a, F> = Pin<&'a mut MaybeDone<F>>;

/// The most bytes that are read at once after a small read. Allocators have small buffers at hand.
const SMALL_READ_SIZE: usize = 4096;
/// The longest stream whose last bytes are held back to share a packet with its end.
const MAX_CORKED: u64 = MAX_UNREAD / 2;
/// How long a connection stays open after the last bytes of a side that is gone were sent. Lost packets have to be sent again, and
/// many servers drop what they have not read yet as soon as one of their writes fails.
const GRACE: Duration = Duration::from_secs(1);
/// How long the remaining side may take none of those last bytes.
const MAX_STALL: Duration = Duration::from_secs(60);
/// How many bytes of the remaining side are read and dropped meanwhile. A server that responds to each message stops reading unless
/// its responses are read.
const MAX_DISCARDED: usize = 64 * 1024 * 1024;

impl Relay<'_> {
    /// Copies until both sides have closed, both are silent for too long, or one is gone and the other has got its last bytes.
    pub(crate) async fn run(&self) -> Result<(), Broken> {
        let Self { client, endpoint, .. } = *self;
        let mut from_client = pin!(maybe_done(copy(client, endpoint)));
        let mut from_endpoint = pin!(maybe_done(copy(endpoint, client)));
        let sent = async {
            from_client.as_mut().await;
            match from_client.as_mut().output_mut() {
                Some(Err(CopyError::Read(_))) => Err(Cause::Client),
                Some(Err(CopyError::Write(error))) => Err(Cause::Endpoint(error.to_string())),
                Some(Ok(())) | None => Ok(()),
            }
        };
        let received = async {
            from_endpoint.as_mut().await;
            match from_endpoint.as_mut().output_mut() {
                Some(Err(CopyError::Read(error))) => Err(Cause::Endpoint(error.to_string())),
                Some(Err(CopyError::Write(_))) => Err(Cause::Client),
                Some(Ok(())) | None => Ok(()),
            }
        };
        let copied = tokio::select! {
            biased;
            copied = async { tokio::try_join!(sent, received) } => copied,
            () = self.silence(self.idle) => Err(Cause::Idle),
        };
        let Err(cause) = copied else { return Ok(()) };
        // Boxed: few connections end like this, and all would have its size.
        match cause {
            Cause::Client => {
                Box::pin(self.finish(from_client, client, endpoint, self.resets_endpoint)).await;
            }
            Cause::Endpoint(_) => {
                Box::pin(self.finish(from_endpoint.as_mut(), endpoint, client, self.resets_client)).await
            }
            Cause::Idle => {}
        }
        Err(Broken { cause, is_endpoint_done: matches!(from_endpoint.output_mut(), Some(Ok(()))) })
    }

    /// Waits until neither side has sent anything for this long, or up to an eighth longer.
    pub(crate) fn silence(&self, time: Duration) -> impl Future<Output = ()> {
        unchanged(time, || self.client.bytes_read() + self.endpoint.bytes_read())
    }

    /// Delivers the `rest` of what a side that is `gone` has sent. Unless that side had closed in good order, `resets` makes the
    /// connection of the `remaining` side end with a reset, so that it cannot take a part for the whole.
    async fn finish(
        &self,
        mut rest: Direction<'_, impl Future<Output = Result<(), CopyError>>>,
        gone: &Conn,
        remaining: &Conn,
        resets: bool,
    ) {
        let mut discarded = pin!(maybe_done(discard(remaining)));
        let delivered = async {
            rest.as_mut().await;
            if matches!(rest.output_mut(), Some(Ok(()))) {
                return false;
            }
            remaining.transmitted().await;
            resets || remaining.close().await.is_err()
        };
        let stalled = unchanged(self.idle.min(MAX_STALL), || remaining.bytes_sent());
        let ends_with_reset = tokio::select! {
            biased;
            ends_with_reset = delivered => ends_with_reset,
            _ = async { tokio::join!(discarded.as_mut(), std::future::pending::<()>()) } => true,
            () = stalled => return remaining.reset_on_close(),
        };
        if remaining.bytes_sent() > 0 && gone.bytes_read() > 0 {
            // A side that had closed its sending half before cannot show by closing that it has everything.
            let is_half_closed = poll_immediate(discarded.as_mut()).await.is_some()
                && matches!(discarded.as_mut().output_mut(), Some(Ok(())));
            match is_half_closed && ends_with_reset {
                true => sleep(GRACE).await,
                false => _ = timeout(GRACE, discarded).await,
            }
        }
        if ends_with_reset {
            remaining.reset_on_close();
        }
    }
}

/// Sends what is buffered for `to`, copies what comes from the other side, and passes on its end. The other direction may go on
/// (RFC 9293 section 3.6).
async fn copy(from: &Conn, to: &Conn) -> Result<(), CopyError> {
    let mut to = to.clone();
    to.flush().await.map_err(CopyError::Write)?;
    let (mut room, mut copied) = (SMALL_READ_SIZE, 0);
    loop {
        // Another one each time, so that silent connections keep none.
        let mut buffer = BytesMut::new();
        let mut spliced = 0;
        let mut is_open = poll_fn(|cx| {
            spliced = from.splice(&to, &mut buffer, cx)?;
            match spliced + buffer.len() {
                0 => pin!(from.read_up_to(room, &mut buffer)).poll(cx),
                _ => Poll::Ready(Ok(true)),
            }
        })
        .await;
        room = if spliced + buffer.len() < SMALL_READ_SIZE { SMALL_READ_SIZE } else { SMALL_STEP };
        copied += (spliced + buffer.len()) as u64;
        // A second read finds the rest of a large message, or the end of a short stream, which then leaves with the last bytes.
        if spliced == 0
            && (room == SMALL_STEP || copied <= MAX_CORKED)
            && (1..SMALL_STEP / 2).contains(&buffer.len())
            && let Some(read) = poll_immediate(from.read_up_to(room / 2, &mut buffer)).await
        {
            is_open = read;
            if matches!(is_open, Ok(false)) && to.bytes_sent() + buffer.len() as u64 <= MAX_CORKED {
                to.cork();
            }
        }
        to.write_all(&buffer).await.map_err(CopyError::Write)?;
        let is_full = buffer.len() >= SMALL_STEP;
        recycle(buffer);
        to.flush().await.map_err(CopyError::Write)?;
        if is_full {
            room = from.step_size(&to);
        }
        if !is_open.map_err(CopyError::Read)? {
            break;
        }
    }
    if from.has_ended_by_reset() {
        return Err(CopyError::Read(io::ErrorKind::ConnectionReset.into()));
    }
    // The kernel drops what it has not sent yet if the receiver writes to a socket that we have closed. Once the sending half is
    // closed, there is no way to learn how much that is.
    if to.bytes_sent() > MAX_UNREAD {
        Box::pin(to.transmitted()).await;
    }
    to.close().await.map_err(CopyError::Write)
}

/// Reads and drops what a peer sends, until it closes. Stops reading after [`MAX_DISCARDED`] bytes.
async fn discard(conn: &Conn) -> io::Result<()> {
    let mut count = 0;
    while count < MAX_DISCARDED {
        let mut buffer = BytesMut::new();
        if !conn.read_up_to(SMALL_STEP, &mut buffer).await? {
            return Ok(());
        }
        count += buffer.len();
    }
    std::future::pending().await
}

/// Returns when a count has not changed for `limit`, and at most an eighth of it later.
async fn unchanged(limit: Duration, count: impl Fn() -> u64) {
    const STEPS: u32 = 8;
    let (mut before, mut silent) = (0, 0);
    while silent < STEPS {
        sleep(limit / STEPS).await;
        let now = count();
        silent = if now == before { silent + 1 } else { 0 };
        before = now;
    }
}
