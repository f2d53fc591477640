//! The transport that h3 runs on: streams in memory, on which writing never waits.

use std::sync::{Arc, Mutex};
use std::task::{Context, Poll};

use bytes::{BufMut as _, Bytes};
use h3::frame::FrameStream;
use h3::proto::varint::VarInt;
use h3::quic::{self, ConnectionErrorIncoming, StreamErrorIncoming, StreamId, WriteBuf};
use h3::stream::BufRecvStream;
use postern_common::lock;

use super::Code;

/// Bytes on their way to or from h3. The default one discards them.
#[derive(Clone, Default)]
pub(super) struct Pipe(Option<Arc<Mutex<Vec<u8>>>>);

/// A connection that has only its two control streams.
pub(super) struct Transport {
    pub(super) from_client: Option<Pipe>,
    pub(super) to_client: Option<Pipe>,
}

impl Pipe {
    pub(super) fn open() -> Self {
        Self(Some(Arc::default()))
    }

    pub(super) fn write(&self, append: impl FnOnce(&mut Vec<u8>)) {
        if let Some(bytes) = &self.0 {
            append(&mut lock(bytes));
        }
    }

    /// Takes all that has been written.
    pub(super) fn take(&self) -> Vec<u8> {
        self.0.as_ref().map(|bytes| std::mem::take(&mut *lock(bytes))).unwrap_or_default()
    }

    pub(super) fn into_frames(self) -> FrameStream<Self, Bytes> {
        FrameStream::new(BufRecvStream::new(self))
    }
}

impl quic::RecvStream for Pipe {
    type Buf = Bytes;

    /// Wakes nobody: whoever writes also polls h3.
    fn poll_data(&mut self, _: &mut Context<'_>) -> Poll<Result<Option<Bytes>, StreamErrorIncoming>> {
        let bytes = self.take();
        if bytes.is_empty() { Poll::Pending } else { Poll::Ready(Ok(Some(bytes.into()))) }
    }

    fn stop_sending(&mut self, _: u64) {}

    fn recv_id(&self) -> StreamId {
        VarInt::default().into()
    }
}

impl quic::SendStream<Bytes> for Pipe {
    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), StreamErrorIncoming>> {
        Poll::Ready(Ok(()))
    }

    fn send_data<T: Into<WriteBuf<Bytes>>>(&mut self, data: T) -> Result<(), StreamErrorIncoming> {
        let data: WriteBuf<Bytes> = data.into();
        self.write(|out| out.put(data));
        Ok(())
    }

    fn poll_finish(&mut self, _: &mut Context<'_>) -> Poll<Result<(), StreamErrorIncoming>> {
        Poll::Ready(Ok(()))
    }

    fn reset(&mut self, _: u64) {}

    fn send_id(&self) -> StreamId {
        VarInt::default().into()
    }
}

impl quic::OpenStreams<Bytes> for Transport {
    type BidiStream = Pipe;
    type SendStream = Pipe;

    fn poll_open_bidi(&mut self, _: &mut Context<'_>) -> Poll<Result<Pipe, StreamErrorIncoming>> {
        Poll::Pending
    }

    /// The first is the control stream. The two of QPACK are not needed without a dynamic table (RFC 9204 section 4.2).
    fn poll_open_send(&mut self, _: &mut Context<'_>) -> Poll<Result<Pipe, StreamErrorIncoming>> {
        Poll::Ready(Ok(self.to_client.take().unwrap_or_default()))
    }

    /// h3 returns the code as well.
    fn close(&mut self, _: Code, _: &[u8]) {}
}

impl quic::Connection<Bytes> for Transport {
    type RecvStream = Pipe;
    type OpenStreams = Self;

    fn poll_accept_recv(&mut self, _: &mut Context<'_>) -> Poll<Result<Pipe, ConnectionErrorIncoming>> {
        self.from_client.take().map_or(Poll::Pending, |pipe| Poll::Ready(Ok(pipe)))
    }

    fn poll_accept_bidi(&mut self, _: &mut Context<'_>) -> Poll<Result<Pipe, ConnectionErrorIncoming>> {
        Poll::Pending
    }

    fn opener(&self) -> Self {
        Self { from_client: None, to_client: None }
    }
}
