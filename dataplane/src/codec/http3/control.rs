//! The unidirectional streams of a connection (RFC 9114 section 6.2), and the limit on what a client sends on them.

use std::task::{Context, Poll, ready};

use bytes::Bytes;
use h3::proto::coding::{Decode as _, Encode as _};
use h3::proto::frame::Frame;
use h3::proto::stream::StreamType;
use h3::proto::varint::VarInt;

use super::Code;
use super::session::{HeadDecoder, Session};
use crate::net::AbuseLimit;
use crate::net::quic::{self, RecvStream, SendStream};

/// How many bytes a client may send at once, and how many each second and each request add. Browsers send frames about priorities.
const MAX_BYTES: u32 = 64 * 1024;
const PER_SECOND: u32 = 4096;
const PER_REQUEST: u32 = 1024;
/// What opening a stream counts for.
const PER_STREAM: u32 = 256;
const READ_SIZE: usize = 4096;
/// The only instruction that an encoder may send, since our settings allow no dynamic table (RFC 9204 section 4.3.1).
const NO_CAPACITY: u8 = 0x20;

/// All streams but those of requests. Its methods fail with the code to close the connection with.
pub(super) struct Control {
    session: Session,
    own: Option<SendStream>,
    unsent: Bytes,
    /// The client's streams whose type is incomplete, with its first bytes. QUIC limits their number.
    untyped: Vec<(RecvStream, Vec<u8>)>,
    /// The client's control stream and its two of QPACK, which must stay open.
    critical: Vec<(StreamType, RecvStream)>,
    limit: AbuseLimit,
}

impl Control {
    pub(super) fn new(max_section: u32) -> Self {
        let (session, settings) = Session::new(max_section);
        let limit = AbuseLimit::new(MAX_BYTES, PER_SECOND);
        Self { session, own: None, unsent: settings.into(), untyped: Vec::new(), critical: Vec::new(), limit }
    }

    /// Records a new request, and returns the decoder for its head.
    pub(super) fn begin_request(&mut self) -> Result<HeadDecoder, Code> {
        self.limit.earn(PER_REQUEST);
        self.session.decoder()
    }

    /// Queues GOAWAY with the first stream that is not served.
    pub(super) fn go_away(&mut self, stream: u64) {
        let mut unsent = self.unsent.to_vec();
        Frame::<Bytes>::Goaway(VarInt::from_u64(stream).unwrap_or(VarInt::MAX)).encode(&mut unsent);
        self.unsent = unsent.into();
    }

    /// Sends and reads as much as possible. `cx` is woken when there is more to do.
    pub(super) fn run(&mut self, quic: &quic::Connection, cx: &mut Context<'_>) -> Result<(), Code> {
        if self.poll_own_closed(quic, cx).is_ready() {
            return Err(Code::H3_CLOSED_CRITICAL_STREAM);
        }
        while let Poll::Ready(Ok(stream)) = quic.poll_accept_uni(cx) {
            spend(&mut self.limit, PER_STREAM)?;
            self.untyped.push((stream, Vec::new()));
        }
        for (mut stream, mut first) in std::mem::take(&mut self.untyped) {
            match poll_type(&mut stream, &mut first, cx) {
                Poll::Pending => self.untyped.push((stream, first)),
                Poll::Ready(Some(kind)) => self.add(kind, stream)?,
                Poll::Ready(None) => {}
            }
        }
        for (kind, stream) in &mut self.critical {
            while let Poll::Ready(read) = stream.poll_read(cx, READ_SIZE) {
                let bytes = read.ok().flatten().ok_or(Code::H3_CLOSED_CRITICAL_STREAM)?;
                spend(&mut self.limit, bytes.len() as u32)?;
                if *kind == StreamType::CONTROL {
                    self.session.receive(bytes)?;
                } else if *kind == StreamType::ENCODER && bytes.iter().any(|byte| *byte != NO_CAPACITY) {
                    return Err(Code::QPACK_ENCODER_STREAM_ERROR);
                }
            }
        }
        Ok(())
    }

    /// Opens our control stream and writes to it. Ready when it is closed.
    fn poll_own_closed(&mut self, quic: &quic::Connection, cx: &mut Context<'_>) -> Poll<()> {
        if self.own.is_none() {
            self.own = ready!(quic.poll_open_uni(cx)).ok();
        }
        let Some(own) = &mut self.own else { return Poll::Ready(()) };
        if !self.unsent.is_empty() && ready!(own.poll_write(cx, &mut self.unsent)).is_err() {
            return Poll::Ready(());
        }
        own.poll_stopped(cx).map(drop)
    }

    fn add(&mut self, kind: StreamType, mut stream: RecvStream) -> Result<(), Code> {
        if kind == StreamType::PUSH || self.critical.iter().any(|(known, _)| *known == kind) {
            return Err(Code::H3_STREAM_CREATION_ERROR);
        }
        match kind {
            StreamType::CONTROL | StreamType::ENCODER | StreamType::DECODER => {
                self.critical.push((kind, stream))
            }
            _ => stream.stop(Code::H3_STREAM_CREATION_ERROR.value()),
        }
        Ok(())
    }
}

fn spend(limit: &mut AbuseLimit, bytes: u32) -> Result<(), Code> {
    if limit.spend(bytes) { Err(Code::H3_EXCESSIVE_LOAD) } else { Ok(()) }
}

/// Reads the type of a stream and nothing more. Returns `None` if the stream ends before that, which is no error.
fn poll_type(stream: &mut RecvStream, first: &mut Vec<u8>, cx: &mut Context<'_>) -> Poll<Option<StreamType>> {
    while let Ok(Some(byte)) = ready!(stream.poll_read(cx, 1)) {
        first.extend_from_slice(&byte);
        if let Ok(kind) = StreamType::decode(&mut &first[..]) {
            return Poll::Ready(Some(kind));
        }
    }
    Poll::Ready(None)
}
