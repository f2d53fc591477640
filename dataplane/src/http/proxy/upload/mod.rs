//! The body of a request on its way to a backend.

mod ahead;

use std::future::poll_fn;
use std::num::NonZeroU64;
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use bytes::Bytes;
use tokio::time::timeout;

use super::body_limit::BodyLimit;
use super::ingresses::spool::Spool;
use super::kept_body::KeptBody;
use super::mirror::MirrorBody;
use crate::codec::body::{BodyError, BodyWriter, Framing};
use crate::codec::deadlines::Deadlines;
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;
use crate::http::context::ConnectionContext;
use crate::net::Party;

/// The body of a request. It outlives an attempt, so that a retry can send it again.
#[derive(Default)]
pub(super) struct Upload {
    /// The writer of the current attempt; `None` once the endpoint accepts no more data.
    writer: Option<BodyWriter>,
    /// What is kept of it for filters and retries; `None` for a request without a body.
    kept: Option<KeptBody>,
    /// The file that has it in place of `kept`, if it is large and has to get a length.
    spool: Option<Box<Spool>>,
    /// Whether the client has sent all of it.
    is_read: bool,
    /// Whether all of it has been sent to the endpoint.
    is_sent: bool,
    /// Whether the response has begun.
    is_answered: bool,
    /// Bytes read from the client.
    pub(super) bytes: u64,
    /// Where copies of it go.
    mirrors: Vec<MirrorBody>,
    /// The limit of a TrafficPolicy. Boxed, since few requests have one.
    limit: Option<Box<BodyLimit>>,
}

/// How long a body may stand still while a response is held back for it.
const MAX_PAUSE: Duration = Duration::from_secs(2);
const TOO_LONG: Fault = Fault::Malformed("the body is longer than its Content-Length");

impl Upload {
    /// Creates the state of a body that has not been read, or of a request without one.
    pub(super) fn new(has_body: bool, context: &Arc<ConnectionContext>) -> Self {
        let kept = has_body.then(|| KeptBody::new(context));
        Self { kept, is_read: !has_body, is_sent: !has_body, ..Self::default() }
    }

    /// Names the route whose part of the budget the body uses.
    #[inline]
    pub(super) fn set_route(&mut self, route: &str) {
        if let Some(kept) = &mut self.kept {
            kept.set_route(Party::named(route));
        }
    }

    /// Sets the size of the largest body in bytes, or lifts the limit.
    pub(super) fn set_limit(&mut self, max: Option<NonZeroU64>) {
        self.limit = max.filter(|_| self.kept.is_some()).map(|max| Box::new(BodyLimit::new(max.get())));
    }

    /// Applies the limit to each message of a gRPC call instead of the whole body. Has to come before the first attempt.
    pub(super) fn limit_each_message(&mut self) {
        if let Some(limit) = &mut self.limit {
            limit.apply_to_messages(&self.kept.as_ref().and_then(KeptBody::replay).unwrap_or_default());
        }
    }

    /// Fails if more than the limit was announced, or has been read.
    pub(super) fn check_limit(&self, downstream: &Downstream) -> Result<(), Fault> {
        let Some(limit) = &self.limit else { return Ok(()) };
        match downstream.framing() {
            Framing::Length(length) => limit.check(length),
            _ => limit.check(self.bytes),
        }
    }

    /// Returns `size`, or the limit if that is smaller.
    fn within_limit(&self, size: usize) -> usize {
        let max = self.limit.as_ref().and_then(|limit| usize::try_from(limit.max()).ok());
        max.map_or(size, |max| max.min(size))
    }

    /// Makes the request one without a body for all further backends. What the client has not sent yet stays unread.
    pub(super) fn discard(&mut self) {
        *self = Self { is_read: true, is_sent: true, bytes: self.bytes, ..Self::default() };
    }

    /// Returns how the body is framed for a backend.
    #[inline]
    pub(super) fn framing(&self, downstream: &Downstream) -> Framing {
        if self.kept.is_some() { downstream.framing() } else { Framing::None }
    }

    /// Sends copies of the body to mirrors.
    pub(super) fn copy_to(&mut self, mirrors: Vec<MirrorBody>) {
        let read = self.kept.as_ref().and_then(KeptBody::replay);
        if !self.is_read || self.spool.is_some() {
            self.mirrors = mirrors;
            for buffered in read.into_iter().flatten() {
                self.mirrors.retain_mut(|mirror| mirror.write(&buffered));
            }
        } else if let Some(body) = read {
            mirrors.into_iter().for_each(|mirror| mirror.write_whole(&body));
        }
    }

    /// Starts an attempt with a new writer. What was read before is sent again.
    pub(super) async fn start(
        &mut self,
        mut writer: BodyWriter,
        deadlines: &Deadlines,
    ) -> Result<(), BodyError> {
        if self.is_read && (self.bytes == 0 || self.kept.is_none()) {
            writer.finish(None)?;
            self.is_sent = true;
            return writer.flush(deadlines).await;
        }
        self.is_sent = false;
        if let Some(spool) = &mut self.spool {
            if spool.rewind() {
                // They would get the beginning twice.
                self.mirrors.clear();
            }
        } else if let Some(kept) = &mut self.kept {
            kept.rewind();
            kept.write_next(&mut writer, self.is_read)?;
        }
        self.writer = Some(writer);
        Ok(())
    }

    /// Ends an attempt. Its endpoint gets no more data.
    pub(super) fn stop(&mut self) {
        self.writer = None;
    }

    /// Frees what is kept of a body that no endpoint will get, however long the response takes.
    pub(super) fn release(&mut self) {
        self.stop();
        self.spool = None;
        if let Some(kept) = &mut self.kept {
            kept.release();
        }
    }

    /// Returns whether the client has sent all of it.
    pub(super) fn is_read(&self) -> bool {
        self.is_read
    }

    /// Returns whether all of it has been sent to the endpoint.
    pub(super) fn is_sent(&self) -> bool {
        self.is_sent
    }

    /// Records that the response has begun, so that the request cannot be sent again.
    pub(super) fn answered(&mut self) {
        self.is_answered = true;
        if self.is_sent {
            self.spool = None;
        }
        if let Some(kept) = &mut self.kept {
            kept.drop_copy();
        }
    }

    /// Returns whether the client has to act next, because the endpoint has taken all that was read.
    pub(super) fn awaits_client(&self, downstream: &Downstream) -> bool {
        let is_arriving = self.spool.is_some() || self.kept.as_ref().is_some_and(KeptBody::is_arriving);
        let is_taken = self.writer.as_ref().map_or(is_arriving, BodyWriter::is_flushed);
        !self.is_read && is_taken && is_due(self.bytes, downstream)
    }

    /// Returns whether it is in a file.
    pub(super) fn is_spooled(&self) -> bool {
        self.spool.is_some()
    }

    /// Returns whether another attempt can send the whole body.
    pub(super) fn is_replayable(&self) -> bool {
        self.bytes == 0 || self.spool.is_some() || self.kept.as_ref().is_none_or(KeptBody::is_replayable)
    }

    /// Reads the body and sends it, until all of it has left. Cancel safe: calling it again continues.
    ///
    /// An endpoint that accepts no more data is not a fault yet: it may have responded early, and that
    /// response counts.
    pub(super) async fn send(
        &mut self,
        downstream: &mut Downstream,
        deadlines: &Deadlines,
    ) -> Result<(), Fault> {
        // Boxed: few bodies are spooled.
        if self.spool.is_some() && Box::pin(self.send_spooled(downstream, deadlines)).await? {
            return Ok(());
        }
        loop {
            let (Some(writer), Some(kept)) = (&mut self.writer, &mut self.kept) else {
                if self.is_answered {
                    self.release();
                }
                return std::future::pending().await;
            };
            if self.is_read || kept.has_unsent() || writer.is_full() {
                let flushed = tokio::select! {
                    biased;
                    flushed = writer.flush(deadlines) => flushed,
                    () = downstream.closed() => return Err(Fault::ClientGone),
                    // Boxed, and only once the endpoint makes the body wait: the timer would enlarge the future of every request.
                    fault = async { Box::pin(kept.evicted()).await } => return Err(fault),
                };
                if flushed.is_err() {
                    self.writer = None;
                    continue;
                }
                if kept.has_unsent() {
                    deadlines.record_activity();
                    kept.write_next(writer, self.is_read).map_err(|_| TOO_LONG)?;
                    continue;
                }
                if self.is_read {
                    deadlines.record_activity();
                    self.is_sent = true;
                    kept.sent();
                    return Ok(());
                }
            }
            kept.taken(matches!(writer, BodyWriter::H2 { .. }));
            let is_client_next = is_due(self.bytes, downstream);
            let chunk = {
                let mut read = pin!(downstream.read_body());
                poll_fn(|cx| match read.as_mut().poll(cx) {
                    Poll::Ready(chunk) => Poll::Ready(Some(chunk)),
                    Poll::Pending => poll_refusal(writer, is_client_next, deadlines, cx).map(|()| None),
                })
                .await
            };
            match &chunk {
                // Once there is a response, both sides may talk, as slowly as they like, while the client takes it.
                Some(Ok(Some(chunk))) if !self.is_answered || deadlines.awaits_reader() => {
                    deadlines.record_bytes(chunk.len() as u64)
                }
                _ => deadlines.record_activity(),
            }
            let taken = match chunk {
                None => Err(BodyError::Disconnected),
                Some(chunk) => self.pass_on(chunk?, downstream)?,
            };
            deadlines.restart_attempt();
            if taken.is_err() {
                self.writer = None;
            }
            if self.mirrors.iter().any(MirrorBody::is_behind) {
                // Mirrors share this thread, and cannot send while a fast client and a fast backend keep this task busy.
                tokio::task::yield_now().await;
            }
        }
    }

    /// Sends a body from its file. Returns `false` if the endpoint accepts no more data. Cancel safe.
    async fn send_spooled(
        &mut self,
        downstream: &mut Downstream,
        deadlines: &Deadlines,
    ) -> Result<bool, Fault> {
        while let (Some(writer), Some(spool)) = (&mut self.writer, &mut self.spool) {
            let flushed = tokio::select! {
                biased;
                flushed = writer.flush(deadlines) => flushed,
                () = downstream.closed() => return Err(Fault::ClientGone),
            };
            if flushed.is_err() {
                break;
            }
            deadlines.record_activity();
            deadlines.restart_attempt();
            if spool.is_at_end() {
                self.is_sent = true;
                if self.is_answered {
                    self.spool = None;
                }
                return Ok(true);
            }
            let block = spool.next_block().await?;
            self.mirrors.retain_mut(|mirror| mirror.write(&block));
            writer.write(block).map_err(|_| TOO_LONG)?;
            if spool.is_at_end() {
                self.mirrors.drain(..).for_each(MirrorBody::finish);
                writer.finish(None).map_err(|_| TOO_LONG)?;
            }
        }
        self.writer = None;
        Ok(false)
    }

    /// Sends the rest of the body although the endpoint has responded, so that neither connection has to be closed. Gives up
    /// without a fault if the client waits for a 100 (Continue), or the body stands still for [`MAX_PAUSE`].
    pub(super) async fn send_rest(
        &mut self,
        downstream: &mut Downstream,
        deadlines: &Deadlines,
    ) -> Result<(), Fault> {
        while !self.is_sent && is_due(self.bytes, downstream) {
            let before = self.bytes;
            match timeout(MAX_PAUSE, self.send(downstream, deadlines)).await {
                Ok(sent) => sent?,
                Err(_) if self.bytes == before => break,
                Err(_) => {}
            }
        }
        Ok(())
    }

    /// Passes a chunk on. The outer result is a fault of the client, the inner one an error of the endpoint.
    fn pass_on(
        &mut self,
        chunk: Option<Bytes>,
        downstream: &Downstream,
    ) -> Result<Result<(), BodyError>, Fault> {
        let Some(writer) = &mut self.writer else { return Ok(Err(BodyError::Disconnected)) };
        let Some(chunk) = chunk else {
            self.is_read = true;
            self.mirrors.drain(..).for_each(MirrorBody::finish);
            return writer.finish(None).map(Ok).map_err(|_| Fault::ClientGone);
        };
        self.bytes += chunk.len() as u64;
        if let Some(limit) = &mut self.limit {
            limit.admit(&chunk, self.bytes)?;
        }
        self.mirrors.retain_mut(|mirror| mirror.write(&chunk));
        if let Some(kept) = &mut self.kept {
            let is_http2 = matches!(writer, BodyWriter::H2 { .. });
            match downstream {
                // In other protocols, a chunk would keep a buffer of the whole connection alive.
                Downstream::H1(request) if request.framing == Framing::Length(self.bytes) => {
                    kept.append_last(&chunk, is_http2)
                }
                _ => kept.append(&chunk, is_http2),
            }
        }
        match writer.write(chunk) {
            Ok(()) => Ok(Ok(())),
            Err(BodyError::Length) => Err(TOO_LONG),
            Err(BodyError::Disconnected) => Ok(Err(BodyError::Disconnected)),
        }
    }
}

/// Sends what is buffered while the client pauses. Ready if the endpoint accepts no more data.
#[inline]
fn poll_refusal(
    writer: &mut BodyWriter,
    is_client_next: bool,
    deadlines: &Deadlines,
    cx: &mut Context<'_>,
) -> Poll<()> {
    match writer.poll_flush(cx) {
        Poll::Ready(Err(_)) => return Poll::Ready(()),
        Poll::Ready(Ok(())) if is_client_next => deadlines.suspend_attempt(),
        Poll::Ready(Ok(())) | Poll::Pending => {}
    }
    Poll::Pending
}

/// Returns whether the body is due, of which so many bytes were read. Until its 100 (Continue), a client may wait for the backend.
fn is_due(bytes: u64, downstream: &Downstream) -> bool {
    bytes > 0 || !downstream.expects_continue()
}
