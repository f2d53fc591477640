//! Reads the head and the body of a request from its QUIC stream.

use std::future::poll_fn;
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use tokio::sync::Semaphore;

use super::Code;
use super::request::{RequestError, RequestFrames};
use crate::net::quic::RecvStream;

/// How much is taken out of QUIC's window at once: before anybody asks for the body, and afterwards.
const HEAD_READ: usize = 2048;
const BODY_READ: usize = 64 * 1024;

/// The receiving half of a request's stream.
pub(super) struct Incoming {
    stream: RecvStream,
    pub(super) frames: RequestFrames,
    /// How the stream has ended. A body that has failed must never seem complete to a later read.
    end: Option<Result<(), RequestError>>,
}

impl Incoming {
    pub(super) fn new(stream: RecvStream, max_section: u32) -> Self {
        Self { stream, frames: RequestFrames::new(max_section), end: None }
    }

    /// Reads once. Returns the encoded head if that has completed it.
    pub(super) fn poll_head(&mut self, cx: &mut Context<'_>) -> Poll<Result<Option<Bytes>, RequestError>> {
        ready!(self.poll_fill(HEAD_READ, cx))?;
        Poll::Ready(self.frames.head())
    }

    /// Reads the rest of the encoded head. One that takes several reads waits for its size in `room`.
    pub(super) async fn head(&mut self, room: &Semaphore) -> Result<Bytes, RequestError> {
        let mut permit = None;
        while self.end.is_none() {
            let is_large = |length: &u32| *length as usize > HEAD_READ;
            if permit.is_none()
                && let Some(length) = self.frames.incomplete_head().filter(is_large)
            {
                permit = room.acquire_many(length).await.ok();
            }
            if let Some(section) = poll_fn(|cx| self.poll_head(cx)).await? {
                return Ok(section);
            }
        }
        Err(RequestError::Gone)
    }

    /// Polls for whether a body follows the head.
    pub(super) fn poll_has_body(&mut self, cx: &mut Context<'_>) -> Poll<Result<bool, RequestError>> {
        loop {
            match self.end {
                Some(end) => return Poll::Ready(end.map(|()| false)),
                None if self.frames.seek_data()? => return Poll::Ready(Ok(true)),
                None => ready!(self.poll_fill(HEAD_READ, cx))?,
            }
        }
    }

    /// Polls for the next chunk of the body; `None` at its end. After an error, the caller has to [stop](Self::stop) it.
    pub(super) fn poll_body(&mut self, cx: &mut Context<'_>) -> Poll<Result<Option<Bytes>, RequestError>> {
        loop {
            if let Some(end) = self.end {
                return Poll::Ready(end.map(|()| None));
            }
            if let Some(chunk) = self.frames.data()? {
                return Poll::Ready(Ok(Some(chunk)));
            }
            ready!(self.poll_fill(BODY_READ, cx))?;
        }
    }

    /// Returns whether there is nothing more to read.
    pub(super) fn has_ended(&self) -> bool {
        self.end.is_some()
    }

    /// Frees what is buffered, and makes all further reads fail. With any other code, clients would discard the response.
    pub(super) fn stop(&mut self, error: RequestError) {
        self.frames = RequestFrames::new(0);
        self.end = Some(Err(error));
        self.stream.stop(Code::H3_NO_ERROR.value());
    }

    fn poll_fill(&mut self, size: usize, cx: &mut Context<'_>) -> Poll<Result<(), RequestError>> {
        match ready!(self.stream.poll_read(cx, size)).map_err(|_| RequestError::Gone)? {
            Some(bytes) => self.frames.push(bytes),
            None => self.end = Some(self.frames.end()),
        }
        Poll::Ready(self.end.unwrap_or(Ok(())))
    }
}
