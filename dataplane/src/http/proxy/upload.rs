//! The body of a request on its way to a backend.

use std::future::poll_fn;
use std::pin::pin;
use std::task::Poll;

use bytes::{Bytes, BytesMut};

use super::mirror::MirrorBody;
use crate::codec::body::{BodyError, BodyWriter, Framing};
use crate::codec::deadlines::Deadlines;
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;

/// The body of a request. It outlives an attempt, so that a retry can send it again.
#[derive(Default)]
pub(super) struct Upload {
    /// The writer of the current attempt; `None` once the endpoint accepts no more data.
    writer: Option<BodyWriter>,
    /// What has been read so far, for a retry; `None` once it exceeds [`MAX_REPLAY`].
    replay: Option<BytesMut>,
    /// Whether the client has sent all of it.
    is_read: bool,
    /// All of it, if it is read before there is an endpoint; empty until it is complete.
    read_ahead: Option<Bytes>,
    /// Whether all of it has been sent to the endpoint.
    is_sent: bool,
    /// Whether the response has begun.
    is_answered: bool,
    /// Bytes read from the client.
    pub(super) bytes: u64,
    /// Where copies of it go.
    mirrors: Vec<MirrorBody>,
}

/// The largest part of a request body that is kept for a retry, in bytes.
const MAX_REPLAY: usize = 64 * 1024;

impl Upload {
    /// Creates the state of a body that has not been read, or of a request without one.
    pub(super) fn new(has_body: bool) -> Self {
        let replay = has_body.then(BytesMut::new);
        Self { replay, is_read: !has_body, is_sent: !has_body, ..Self::default() }
    }

    /// Reads and returns the whole body before there is an endpoint, for a filter that decides by it. Every endpoint that is
    /// tried gets it later. Rejects a body of more than `limit` bytes, unless it was read for another filter before.
    pub(super) async fn read_ahead(
        &mut self,
        downstream: &mut Downstream,
        limit: usize,
        deadlines: &Deadlines,
    ) -> Result<Bytes, Fault> {
        if self.is_read {
            return Ok(self.read_ahead.clone().unwrap_or_default());
        }
        if matches!(downstream.framing(), Framing::Length(length) if length > limit as u64) {
            return Err(Fault::BodyTooLarge);
        }
        downstream.send_continue().await?;
        self.read_ahead = Some(Bytes::new());
        let mut body = BytesMut::new();
        while let Some(chunk) = downstream.read_body().await? {
            deadlines.record_bytes(chunk.len() as u64);
            self.bytes += chunk.len() as u64;
            if self.bytes > limit as u64 {
                return Err(Fault::BodyTooLarge);
            }
            body.extend_from_slice(&chunk);
        }
        deadlines.record_activity();
        self.is_read = true;
        Ok(self.read_ahead.insert(body.freeze()).clone())
    }

    /// Sends copies of the body to mirrors.
    pub(super) fn copy_to(&mut self, mirrors: Vec<MirrorBody>) {
        self.mirrors = mirrors;
        if let Some(body) = &self.read_ahead {
            self.mirrors.retain(|mirror| mirror.write(body));
            self.mirrors.drain(..).for_each(MirrorBody::finish);
        }
    }

    /// Starts an attempt with a new writer. What was read before is sent again.
    pub(super) async fn start(
        &mut self,
        mut writer: BodyWriter,
        deadlines: &Deadlines,
    ) -> Result<(), BodyError> {
        if self.is_read && self.bytes == 0 {
            writer.finish(None)?;
            self.is_sent = true;
            return writer.flush(deadlines).await;
        }
        self.is_sent = false;
        if let Some(body) = &self.read_ahead {
            writer.write(body.clone())?;
        } else if let Some(replay) = self.replay.as_ref().filter(|replay| !replay.is_empty()) {
            writer.write(replay.clone().freeze())?;
        }
        if self.is_read {
            writer.finish(None)?;
        }
        self.writer = Some(writer);
        Ok(())
    }

    /// Ends an attempt. Its endpoint gets no more data.
    pub(super) fn stop(&mut self) {
        self.writer = None;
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
        (self.replay, self.read_ahead, self.is_answered) = (None, None, true);
    }

    /// Returns whether the client has to act next, because the endpoint has taken all that was read.
    pub(super) fn awaits_client(&self, downstream: &Downstream) -> bool {
        let is_taken = self.writer.as_ref().map_or(self.read_ahead.is_some(), BodyWriter::is_flushed);
        !self.is_read && is_taken && is_due(self.bytes, downstream)
    }

    /// Returns whether another attempt can send the whole body.
    pub(super) fn is_replayable(&self) -> bool {
        self.bytes == 0 || self.replay.is_some() || self.read_ahead.is_some()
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
        loop {
            let Some(writer) = &mut self.writer else {
                return std::future::pending().await;
            };
            if self.is_read || writer.is_full() {
                let flushed = tokio::select! {
                    biased;
                    flushed = writer.flush(deadlines) => flushed,
                    () = downstream.closed() => return Err(Fault::ClientGone),
                };
                if flushed.is_err() {
                    self.writer = None;
                    continue;
                }
                if self.is_read {
                    deadlines.record_activity();
                    self.is_sent = true;
                    return Ok(());
                }
            }
            let is_client_next = is_due(self.bytes, downstream);
            let chunk = {
                let mut read = pin!(downstream.read_body());
                poll_fn(|cx| {
                    if let Poll::Ready(chunk) = read.as_mut().poll(cx) {
                        return Poll::Ready(Some(chunk));
                    }
                    match writer.poll_flush(cx) {
                        Poll::Ready(Err(_)) => return Poll::Ready(None),
                        Poll::Ready(Ok(())) if is_client_next => deadlines.suspend_attempt(),
                        Poll::Ready(Ok(())) | Poll::Pending => {}
                    }
                    Poll::Pending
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
                Some(chunk) => self.pass_on(chunk?)?,
            };
            deadlines.restart_attempt();
            if taken.is_err() {
                self.writer = None;
            }
        }
    }

    /// Passes a chunk on. The outer result is a fault of the client, the inner one an error of the endpoint.
    fn pass_on(&mut self, chunk: Option<Bytes>) -> Result<Result<(), BodyError>, Fault> {
        let Some(writer) = &mut self.writer else { return Ok(Err(BodyError::Disconnected)) };
        let Some(chunk) = chunk else {
            self.is_read = true;
            self.mirrors.drain(..).for_each(MirrorBody::finish);
            return writer.finish(None).map(Ok).map_err(|_| Fault::ClientGone);
        };
        self.bytes += chunk.len() as u64;
        self.mirrors.retain(|mirror| mirror.write(&chunk));
        match &mut self.replay {
            Some(replay) if replay.len() + chunk.len() <= MAX_REPLAY => replay.extend_from_slice(&chunk),
            Some(_) => self.replay = None,
            None => {}
        }
        match writer.write(chunk) {
            Ok(()) => Ok(Ok(())),
            Err(BodyError::Length) => Err(Fault::Malformed("the body is longer than announced")),
            Err(BodyError::Disconnected) => Ok(Err(BodyError::Disconnected)),
        }
    }
}

/// Returns whether the body is due, of which so many bytes were read. Until its 100 (Continue), a client may wait for the backend.
fn is_due(bytes: u64, downstream: &Downstream) -> bool {
    bytes > 0 || !downstream.expects_continue()
}
