//! h3's state of a connection, without I/O: it writes our settings, checks the client's control stream, and decodes request heads.

use std::future::poll_fn;

use bytes::Bytes;
use futures::FutureExt as _;
use h3::error::{ConnectionError, LocalError, StreamError};
use h3::proto::coding::Encode as _;
use h3::proto::frame::Frame;
use h3::proto::stream::StreamType;
use h3::server::{Connection, RequestResolver};
use http::request::Parts;
use tokio::task::coop::unconstrained;

use super::Code;
use super::frames::{CANCEL_PUSH, Frames, GOAWAY, MAX_PUSH_ID, SETTINGS, write_head};
use super::memory::{Pipe, Transport};
use super::request::RequestError;
use crate::codec::headers::section::HEAD_ROOM;

/// The limit on a frame of the control stream, unless it is ignored. Browsers send settings of about 50 bytes.
const MAX_CONTROL_FRAME: u64 = 4096;
/// A larger head could have more fields than a `HeaderMap` holds, which h3 would report as malformed and not as too large.
const MAX_SECTION: u32 = 768 * 1024;

/// Returns the size of the largest head that is decoded, for a limit on the heads that are served.
pub(super) fn max_section(head_limit: u32) -> u32 {
    head_limit.saturating_mul(HEAD_ROOM).min(MAX_SECTION)
}

/// h3's side of one connection.
pub(crate) struct Session {
    h3: Connection<Transport, Bytes>,
    to_h3: Pipe,
    /// The client's control stream.
    frames: Frames,
    /// The type of the frame that is being collected for h3.
    collected: Option<u64>,
}

/// Decodes the head of one request.
pub(crate) struct HeadDecoder(RequestResolver<Transport, Bytes>);

impl Session {
    /// Returns a session, and the first bytes of our control stream.
    pub(crate) fn new(max_section: u32) -> (Self, Vec<u8>) {
        let (to_h3, from_h3) = (Pipe::open(), Pipe::open());
        to_h3.write(|out| StreamType::CONTROL.encode(out));
        let transport = Transport { from_client: Some(to_h3.clone()), to_client: Some(from_h3.clone()) };
        let mut builder = h3::server::builder();
        builder.max_field_section_size(max_section.into()).send_grease(false);
        let h3 = builder.build(transport).now_or_never().and_then(Result::ok);
        let h3 = h3.expect("writing to memory neither waits nor fails");
        (Self { h3, to_h3, frames: Frames::default(), collected: None }, from_h3.take())
    }

    /// Takes the next bytes of the client's control stream. Fails with the code to close the connection with.
    pub(crate) fn receive(&mut self, bytes: Bytes) -> Result<(), Code> {
        self.frames.push(bytes);
        loop {
            if let Some(kind) = self.collected {
                let Some(payload) = self.frames.whole() else { return Ok(()) };
                self.collected = None;
                self.hand_over(kind, &payload)?;
            }
            let Some(frame) = self.frames.next_head() else { return Ok(()) };
            match frame.kind {
                _ if frame.is_unknown() => {}
                _ if frame.length > MAX_CONTROL_FRAME => return Err(Code::H3_EXCESSIVE_LOAD),
                SETTINGS | GOAWAY | CANCEL_PUSH | MAX_PUSH_ID => self.collected = Some(frame.kind),
                _ => return Err(Code::H3_FRAME_UNEXPECTED),
            }
        }
    }

    /// Returns the decoder for a new request. Fails if an earlier head has broken the connection.
    pub(crate) fn decoder(&mut self) -> Result<HeadDecoder, Code> {
        // Each decoder leaves a message in a queue of h3, which this empties.
        self.run()?;
        Ok(HeadDecoder(self.h3.create_resolver(Pipe::default().into_frames())))
    }

    fn hand_over(&mut self, kind: u64, payload: &[u8]) -> Result<(), Code> {
        self.to_h3.write(|out| {
            write_head(out, kind, payload.len());
            out.extend_from_slice(payload);
        });
        self.run()
    }

    fn run(&mut self) -> Result<(), Code> {
        match unconstrained(poll_fn(|cx| self.h3.poll_accept_request_stream(cx))).now_or_never() {
            Some(Err(error)) => Err(code_of(&error)),
            // A client's GOAWAY concerns only pushes.
            Some(Ok(_)) | None => Ok(()),
        }
    }
}

impl HeadDecoder {
    /// Decodes the payload of a HEADERS frame.
    pub(crate) fn decode(self, section: Bytes) -> Result<Parts, RequestError> {
        let decoded = self.0.accept_with_frame(Ok(Some(Frame::Headers(section))));
        let resolved = decoded
            .and_then(|fields| fields.resolve().now_or_never().expect("writing to memory does not wait"));
        match resolved {
            Ok((request, _)) => Ok(request.into_parts().0),
            Err(StreamError::HeaderTooBig { .. }) => Err(RequestError::HeadTooLarge),
            Err(StreamError::ConnectionError(error)) => Err(RequestError::Connection(code_of(&error))),
            // h3's text would have the values of headers.
            Err(_) => Err(RequestError::Malformed("invalid method, host, target or header")),
        }
    }
}

fn code_of(error: &ConnectionError) -> Code {
    match error {
        ConnectionError::Local { error: LocalError::Application { code, .. }, .. } => *code,
        _ => Code::H3_INTERNAL_ERROR,
    }
}
