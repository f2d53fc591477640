//! The laws of the parsers of HTTP/2 frames and of the PROXY protocol, for any bytes.

use proxy_protocol_rs::{ParseError, parse};

use crate::codec::http2::conn::FrameHeads;
use crate::codec::http2::frame_limit::FrameLimit;

/// Frames are found where their lengths say, however they arrive, and any series of them can be counted.
pub(super) fn frame(bytes: &[u8]) {
    let (mut expected, mut rest) = (Vec::new(), bytes);
    while let [a, b, c, kind, ..] = *rest {
        let length = u32::from_be_bytes([0, a, b, c]);
        expected.push((kind, length));
        rest = rest.get(9 + length as usize..).unwrap_or_default();
    }
    for piece in [usize::MAX, 5] {
        let (mut heads, mut found) = (FrameHeads::default(), Vec::new());
        bytes.chunks(piece).for_each(|piece| heads.read(piece, |kind, length| found.push((kind, length))));
        assert_eq!(found, expected);
    }
    let mut limit = FrameLimit::new(bytes.len().is_multiple_of(2));
    for (kind, length) in expected {
        match kind.checked_sub(128) {
            Some(kind) => limit.record_sent(kind, length),
            None => limit.record_received(kind, length),
        }
    }
}

/// A header is complete with its last byte, and no sooner: what was read before is never what follows it.
pub(super) fn proxy(bytes: &[u8]) {
    let Ok((_, end)) = parse(bytes) else { return };
    assert!(parse(&bytes[..end]).is_ok_and(|(_, again)| again == end));
    for length in [1, end / 2, end - 1] {
        assert!(matches!(parse(&bytes[..length]), Err(ParseError::Incomplete)));
    }
}
