//! Serves an HTTP/2 connection, with a task for each stream.

use std::future::poll_fn;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::time::Duration;

use tokio::task::JoinSet;
use tokio::time::{Instant, Sleep, sleep, timeout};

use super::close::{close_idle, close_when_sent};
use super::conduct::{Conduct, Excess, StreamEnd};
use super::upload_window::UploadWindow;
use super::{GOAWAY_TIMEOUT, UPLOAD_LINGER, request_limit};
use crate::codec::deadlines::Deadlines;
use crate::codec::downstream::Downstream;
use crate::codec::http2::body::OpenBodies;
use crate::codec::http2::downstream::Http2Downstream;
use crate::codec::http2::frame_limit::ClientFrames;
use crate::codec::http2::server::{Connection, handshake, sending};
use crate::http::context::ConnectionContext;
use crate::http::proxy::serve;
use crate::net::{Conn, Step};

/// How long a client that is sent away may take to read why. Closing with unread frames resets the connection, and the kernel
/// drops what it has not sent yet.
const LINGER: Duration = Duration::from_millis(500);

/// How a connection ends.
enum End {
    /// After GOAWAY, or because the client has closed it. The client may still be reading responses.
    Orderly,
    /// After an error, or because the client exceeds a limit.
    Abrupt,
}

/// Serves HTTP/2 until the connection ends, which also ends its streams.
pub(crate) async fn serve_http2(conn: Conn, context: Arc<ConnectionContext>) {
    let limits = context.limits();
    let mut streams = JoinSet::new();
    let end = {
        let serving = pin!(async {
            let shaken = timeout(limits.head_time, handshake(conn.clone(), limits)).await;
            let Ok(Some((mut connection, frames, bodies))) = shaken else { return End::Abrupt };
            accept_streams(&conn, &mut connection, &mut streams, &frames, &bodies, &context).await
        });
        sending(&conn, serving).await
    };
    match end {
        Some(End::Orderly) => close_when_sent(&conn, limits.client_idle).await,
        Some(End::Abrupt) => close_idle(&conn).await,
        None => {}
    }
    drop(conn);
    // The remaining streams have noticed that the client is gone. Each still writes its access log line.
    while streams.join_next().await.is_some() {}
}

/// Accepts streams until the connection is to be dropped.
///
/// h2 ends a graceful shutdown when the client has answered a PING and all streams are closed. Clients that never
/// answer get [`GOAWAY_TIMEOUT`].
async fn accept_streams(
    conn: &Conn,
    connection: &mut Connection,
    streams: &mut JoinSet<StreamEnd>,
    frames: &ClientFrames,
    bodies: &Arc<OpenBodies>,
    context: &Arc<ConnectionContext>,
) -> End {
    let mut remaining = request_limit(context);
    let (mut conduct, mut window) = (Conduct::new(context, frames), UploadWindow::default());
    let mut goaway_sent: Option<Instant> = None;
    let mut idle_since = Instant::now();
    let mut retired = pin!(context.retired());
    let mut timer = pin!(sleep(context.keep_alive()));
    loop {
        match conduct.excess.take() {
            None => {}
            Some(Excess::Malformed) => return calm(conn, connection, context, "malformed").await,
            Some(Excess::Resets) if streams.is_empty() => {
                return calm(conn, connection, context, "resets").await;
            }
            Some(Excess::Resets) => dismiss(frames, context, &mut goaway_sent),
        }
        let accepted = tokio::select! {
            biased;
            () = &mut retired, if goaway_sent.is_none() => {
                goaway_sent = Some(go_away(connection, timer.as_mut()));
                continue;
            }
            accepted = poll_fn(|cx| window.poll_accept(connection, bodies, context, goaway_sent.is_some(), cx)) => accepted,
            () = poll_fn(|cx| {
                conduct.report_refused();
                bodies.compact_if_due(cx);
                frames.poll_used_up()
            }) => return calm(conn, connection, context, "frames").await,
            Some(ended) = streams.join_next(), if !streams.is_empty() => {
                conduct.reap(ended, streams);
                if streams.is_empty() {
                    idle_since = Instant::now();
                    let pause = if goaway_sent.is_some() { GOAWAY_TIMEOUT } else { context.keep_alive() };
                    timer.as_mut().reset(idle_since + pause);
                }
                continue;
            }
            () = &mut timer, if streams.is_empty() => {
                // The client may still be reading the end of a response, which h2 has buffered.
                let is_reading = connection.has_streams() && idle_since.elapsed() < context.limits().client_idle;
                match goaway_sent {
                    None => goaway_sent = Some(go_away(connection, timer.as_mut())),
                    Some(_) if is_reading => timer.as_mut().reset(Instant::now() + GOAWAY_TIMEOUT),
                    Some(_) => return End::Orderly,
                }
                continue;
            }
        };
        let is_late = goaway_sent.is_some_and(|at| at.elapsed() > GOAWAY_TIMEOUT);
        let admitted = match accepted {
            Some(Ok(stream)) if !(is_late && streams.is_empty()) => conduct.admit(stream, bodies, is_late),
            Some(Ok(_)) | None => return End::Orderly,
            Some(Err(error)) => {
                conduct.report_failure(&error);
                return End::Abrupt;
            }
        };
        let Some(stream) = admitted else { continue };
        // Boxed: tokio moves the future of a task about ten times, which costs more than an allocation at this size.
        streams.spawn(Box::pin(serve_stream(stream, Arc::clone(context))));
        remaining = remaining.saturating_sub(1);
        let is_last = remaining == 0 || context.shared.overload.stops(Step::KeepAlive);
        if is_last && goaway_sent.is_none() {
            goaway_sent = Some(go_away(connection, timer.as_mut()));
        }
    }
}

/// Closes the connection of a client that is a burden to others. The reason is for metrics.
async fn calm(
    conn: &Conn,
    connection: &mut Connection,
    context: &ConnectionContext,
    reason: &'static str,
) -> End {
    context.refused(reason);
    connection.abrupt_shutdown(h2::Reason::ENHANCE_YOUR_CALM);
    // The client may have left no room for it.
    let closing = async {
        let _ = poll_fn(|cx| connection.poll_closed(cx)).await;
        conn.close().await
    };
    let _ = timeout(GOAWAY_TIMEOUT, closing).await;
    sleep(LINGER).await;
    End::Abrupt
}

/// Sends away a client that has used up its resets, but lets its open streams finish: behind a proxy, they belong to other users.
fn dismiss(frames: &ClientFrames, context: &ConnectionContext, goaway_sent: &mut Option<Instant>) {
    context.refused("resets");
    if goaway_sent.is_none() {
        frames.dismiss();
        *goaway_sent = Some(Instant::now());
    }
}

/// Sends the first GOAWAY of two: streams that are already on their way are still accepted (RFC 9113 section 6.8).
/// Returns the current time.
fn go_away(connection: &mut Connection, timer: Pin<&mut Sleep>) -> Instant {
    let now = Instant::now();
    connection.graceful_shutdown();
    timer.reset(now + GOAWAY_TIMEOUT);
    now
}

/// Serves a request. Returns how its stream has ended.
async fn serve_stream(stream: Box<Http2Downstream>, context: Arc<ConnectionContext>) -> StreamEnd {
    let deadlines = Deadlines::new();
    let mut timer = pin!(sleep(context.limits().backend_idle));
    let mut downstream = Downstream::H2(stream);
    let ended = serve(&mut downstream, &context, &deadlines, timer.as_mut()).await;
    if let Downstream::H2(stream) = &mut downstream
        && stream.has_unread_body()
    {
        // Dropping the stream resets it, unless it has ended by then.
        let _ = timeout(UPLOAD_LINGER, stream.discard_body()).await;
    }
    StreamEnd::of(&ended, downstream.is_response_started())
}
