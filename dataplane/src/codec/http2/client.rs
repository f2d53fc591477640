//! The client side of HTTP/2: a connection to an endpoint, which requests share.

use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use bytes::Bytes;
use h2::client::SendRequest;
use pingora::protocols::UniqueID;
use pingora::protocols::http::v2::client::drive_connection;
use tokio::sync::watch;
use tokio::time::timeout;

use super::body::OpenBodies;
use super::conn::Http2Conn;
use super::connection_window;
use crate::net::Conn;

/// A connection to an endpoint. It closes once this is dropped and its streams have ended.
pub(crate) struct Http2Connection {
    sender: SendRequest<Bytes>,
    state: Arc<State>,
}

/// The right to open one stream, which counts against the limit of its connection until it is dropped.
pub(crate) struct StreamSlot {
    pub(super) sender: SendRequest<Bytes>,
    /// Whether the connection was in use before, so that its end need not have to do with this stream.
    pub(super) is_reused: bool,
    state: Arc<State>,
}

/// What a connection shares with its streams and its task. Streams are reserved on one thread, or under a lock.
struct State {
    /// The number of slots.
    streams: AtomicUsize,
    /// How many there may be, as of the last look at the endpoint's limit.
    max_streams: AtomicUsize,
    /// Our own limit on them.
    own_max_streams: usize,
    /// Whether the wait for the endpoint's SETTINGS is over.
    is_settled: AtomicBool,
    /// Whether it takes no more streams.
    is_retired: AtomicBool,
    bodies: Arc<OpenBodies>,
}

/// The flow-control window for the body of a response over HTTP/2. The connection's window has room for all
/// streams, so that clients that stop reading do not hold up the others.
const STREAM_WINDOW: u32 = 256 * 1024;

/// The largest frame that an endpoint may send over HTTP/2.
const MAX_FRAME: u32 = 64 * 1024;

/// The largest head of a response over HTTP/2. h2 takes it in 20 frames at most, which follows from these two.
const MAX_HEAD: u32 = 1024 * 1024;

/// How many cancelled streams h2 remembers for five seconds. It answers each late frame of any other with a reset.
const REMEMBERED_RESETS: usize = 1000;

/// h2's limit on streams until SETTINGS replace it. No endpoint can announce this value, so its change shows that they have
/// arrived.
const UNKNOWN_STREAMS: usize = usize::MAX - 1;

/// Starts HTTP/2 on a new connection that may carry `streams` at once. Returns it with the slot for its first stream.
///
/// It takes no second stream until the endpoint has said how many it allows, or `wait` is over. The first one does not wait,
/// since servers that share a port between protocols say nothing before they have seen a request. `settled` is called at the end
/// of the wait, with `false` if the connection was closed without SETTINGS.
pub(crate) async fn handshake(
    conn: Conn,
    streams: usize,
    wait: Duration,
    settled: impl FnOnce(bool) + Send + 'static,
) -> Result<(Http2Connection, StreamSlot), h2::Error> {
    let conn = Http2Conn::to_endpoint(conn);
    let state = Arc::new(State {
        streams: AtomicUsize::new(0),
        max_streams: AtomicUsize::new(1),
        own_max_streams: streams,
        is_settled: AtomicBool::new(false),
        is_retired: AtomicBool::new(false),
        bodies: Arc::clone(conn.bodies()),
    });
    let id = conn.id();
    let (sender, connection) = settings(streams).handshake(conn).await?;
    let driven = drive_connection(connection, id, watch::Sender::new(false), None, Arc::default());
    tokio::spawn(run(driven, sender.clone(), Arc::clone(&state), wait, settled));
    let slot = StreamSlot::new(sender.clone(), &state);
    Ok((Http2Connection { sender, state }, slot))
}

/// Returns the settings of h2. pingora's own handshake leaves the limit on response heads at 16 MiB.
fn settings(streams: usize) -> h2::client::Builder {
    let mut settings = h2::client::Builder::new();
    settings
        .enable_push(false)
        .initial_max_send_streams(UNKNOWN_STREAMS)
        .initial_window_size(STREAM_WINDOW)
        .initial_connection_window_size(connection_window(STREAM_WINDOW, streams))
        .max_frame_size(MAX_FRAME)
        .max_header_list_size(MAX_HEAD)
        .max_concurrent_reset_streams(REMEMBERED_RESETS)
        // The late frames of cancelled streams would use up both of these in the life of a connection (design/protocols.md).
        .max_local_error_reset_streams(None)
        .data_frame_budget(usize::MAX);
    settings
}

/// Reads and writes a connection until it is closed.
async fn run(
    driven: impl Future<Output = ()>,
    sender: SendRequest<Bytes>,
    state: Arc<State>,
    wait: Duration,
    settled: impl FnOnce(bool),
) {
    let mut driven = pin!(driven);
    let mut drive = |cx: &mut Context<'_>| {
        let closed = driven.as_mut().poll(cx);
        state.bodies.compact_if_due(cx);
        closed.map(|()| state.is_retired.store(true, Relaxed))
    };
    let mut is_closed = false;
    let has_settings = poll_fn(|cx| {
        is_closed = drive(cx).is_ready();
        let has_settings = sender.current_max_send_streams() != UNKNOWN_STREAMS;
        if has_settings || is_closed { Poll::Ready(has_settings) } else { Poll::Pending }
    });
    // An endpoint that is slow to accept connections is left to the timeouts of the requests.
    let is_usable = timeout(wait, has_settings).await.unwrap_or(true);
    // It would keep the connection open.
    drop(sender);
    state.max_streams.store(state.own_max_streams, Relaxed);
    state.is_settled.store(true, Relaxed);
    settled(is_usable);
    if !is_closed {
        poll_fn(drive).await;
    }
}

impl Http2Connection {
    /// Reserves a stream; `None` if the connection is full, or turns out to be retired.
    pub(crate) fn reserve(&self) -> Option<StreamSlot> {
        let state = &self.state;
        let streams = state.streams.load(Relaxed);
        if streams >= state.max_streams.load(Relaxed) || self.is_retired() {
            return None;
        }
        let mut sender = self.sender.clone();
        let allowed = sender.current_max_send_streams();
        // h2 fails this after a GOAWAY, and when the numbers of streams have run out.
        let ready = sender.poll_ready(&mut Context::from_waker(Waker::noop()));
        if allowed == 0 || matches!(ready, Poll::Ready(Err(_))) {
            state.is_retired.store(true, Relaxed);
            return None;
        }
        if state.is_settled.load(Relaxed) {
            state.max_streams.store(allowed.min(state.own_max_streams), Relaxed);
        }
        (streams < allowed).then(|| StreamSlot::new(sender, state))
    }

    /// Returns whether the connection is known to take no more streams.
    pub(crate) fn is_retired(&self) -> bool {
        self.state.is_retired.load(Relaxed)
    }

    /// Returns whether it has as many streams as it may have.
    pub(crate) fn is_full(&self) -> bool {
        self.state.streams.load(Relaxed) >= self.state.max_streams.load(Relaxed)
    }

    /// Returns whether it has no streams.
    pub(crate) fn is_idle(&self) -> bool {
        self.state.streams.load(Relaxed) == 0
    }
}

impl StreamSlot {
    fn new(sender: SendRequest<Bytes>, state: &Arc<State>) -> Self {
        state.streams.fetch_add(1, Relaxed);
        Self { sender, is_reused: state.is_settled.load(Relaxed), state: Arc::clone(state) }
    }

    /// Returns the bodies that the connection is receiving.
    pub(super) fn bodies(&self) -> &Arc<OpenBodies> {
        &self.state.bodies
    }
}

impl Drop for StreamSlot {
    fn drop(&mut self) {
        self.state.streams.fetch_sub(1, Relaxed);
    }
}
