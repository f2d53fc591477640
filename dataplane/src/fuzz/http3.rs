//! The laws of the adapter to h3, for any bytes on a stream.

use bytes::Bytes;
use http::HeaderMap;
use http::request::Parts;

use crate::codec::http3::downstream::check;
use crate::codec::http3::fields::write_trailers;
use crate::codec::http3::request::{RequestError, RequestFrames};
use crate::codec::http3::session::Session;

const MAX_SECTION: u32 = 1024;

/// What was read of a request.
#[derive(Debug, Default, PartialEq)]
struct Request {
    headers: Option<HeaderMap>,
    length: Option<u64>,
    body: Vec<u8>,
}

/// The bytes mean the same however they arrive, as a request and as a control stream. A body is never longer than announced, and
/// ends well only with that length.
pub(super) fn stream(bytes: &[u8]) {
    let [whole, small, single] = [usize::MAX, 5, 1].map(|size| {
        let pieces = Vec::from_iter(bytes.chunks(size).map(Bytes::copy_from_slice));
        let (mut session, mut request) = (Session::new(MAX_SECTION).0, Request::default());
        let control = pieces.iter().try_for_each(|piece| session.receive(piece.clone()));
        let end = read(pieces, &mut request);
        (request, end, control)
    });
    assert_eq!(whole, small);
    assert_eq!(whole, single);
    let (Request { headers, length, body }, end, _) = whole;
    if let Some(length) = length {
        assert!(body.len() as u64 == length || (end.is_err() && (body.len() as u64) < length));
    }
    if let Some(headers) = headers {
        // The second time, the worker remembers the fields.
        let (mut first, mut second) = (Vec::new(), Vec::new());
        write_trailers(&mut first, &headers);
        write_trailers(&mut second, &headers);
        assert_eq!(first, second);
    }
}

fn read(pieces: Vec<Bytes>, request: &mut Request) -> Result<(), RequestError> {
    let mut frames = RequestFrames::new(MAX_SECTION);
    for piece in pieces {
        frames.push(piece);
        if request.headers.is_none() {
            let Some(section) = frames.head()? else { continue };
            let mut head = decode(section)?;
            request.length =
                check(&mut head, MAX_SECTION).map_err(|fault| RequestError::Malformed(fault.reason()))?;
            request.headers = Some(head.headers);
            frames.expect(request.length);
        }
        while let Some(chunk) = frames.data()? {
            request.body.extend_from_slice(&chunk);
        }
    }
    frames.end()
}

fn decode(section: Bytes) -> Result<Parts, RequestError> {
    assert!(section.len() <= MAX_SECTION as usize);
    Session::new(MAX_SECTION).0.decoder().expect("a new session").decode(section)
}
