//! The laws of the parsers of HTTP/1, paths and hosts, for any bytes.

use bytes::{Bytes, BytesMut};
use postern_config::Hostname;
use postern_config::routing;

use crate::codec::body::Framing;
use crate::codec::headers::RequestHead;
use crate::codec::http1::chunked::ChunkedDecoder;
use crate::codec::http1::head_scanner::HeadScanner;
use crate::codec::http1::response_head::{self, ReceivedHead};
use crate::codec::sanitize::sanitize;
use crate::codec::target::{self, Rewrites, normalize};
use crate::codec::{RequestHeader, raw_target};

/// The size of a piece that is everything.
const WHOLE: usize = usize::MAX;

/// A head means the same however it arrives, and a backend reads what is forwarded of it as the same request.
pub(super) fn head(bytes: &[u8]) {
    if let Some(length) = response_head::length(bytes, 0) {
        let _ =
            ReceivedHead::parse(&Bytes::copy_from_slice(&bytes[..length])).map(|head| head.framing(false));
    }
    let whole = request(bytes, WHOLE);
    let parts =
        |(head, framing): &(RequestHeader, Framing)| (head.uri.clone(), head.headers.clone(), *framing);
    assert_eq!(whole.as_ref().map(parts), request(bytes, 3).as_ref().map(parts));
    let Some((mut head, framing)) = whole else { return };
    if target::check(&head).and_then(|()| sanitize(&mut head, false)).is_err() {
        return;
    }
    let (rewrites, mut sent) = (Rewrites::normalized(&head), Vec::new());
    let target = rewrites.path_and_query(&head);
    RequestHead::new(&head, rewrites.host(&head), target, framing, None).write_http1(&mut sent);
    let line = [head.method.as_str().as_bytes(), b" ", &raw_target::as_sent(&head, target), b" HTTP/1.1\r\n"]
        .concat();
    assert!(sent.starts_with(&line));
    // httparse takes only UTF-8, so it gets the target with its other bytes percent-encoded.
    sent.splice(..line.len(), format!("{} {target} HTTP/1.1\r\n", head.method).into_bytes());
    let mut headers = [httparse::EMPTY_HEADER; 512];
    let mut read = httparse::Request::new(&mut headers);
    assert_eq!(read.parse(&sent), Ok(httparse::Status::Complete(sent.len())));
    assert_eq!((read.method, read.path), (Some(head.method.as_str()), Some(target)));
    let count = |name: &str| read.headers.iter().filter(|it| it.name.eq_ignore_ascii_case(name)).count();
    assert!(count("host") == 1 && count("content-length") + count("transfer-encoding") <= 1);
    assert_eq!(count("transfer-encoding") == 1, framing == Framing::Chunked);
}

fn request(bytes: &[u8], piece: usize) -> Option<(RequestHeader, Framing)> {
    let (mut scanner, mut buffer) = (HeadScanner::default(), BytesMut::new());
    let outcome = bytes.chunks(piece).find_map(|piece| {
        buffer.extend_from_slice(piece);
        scanner.take(&mut buffer, 64 * 1024).transpose()
    });
    outcome?.ok()
}

/// A chunked body has the same content and ends at the same byte, however it arrives.
pub(super) fn chunk(bytes: &[u8]) {
    let decoded = |piece| {
        let (mut decoder, mut buffer, mut content) = (ChunkedDecoder::new(), BytesMut::new(), Vec::new());
        for piece in bytes.chunks(piece) {
            buffer.extend_from_slice(piece);
            while let Some(data) = decoder.decode(&mut buffer).ok()? {
                content.extend_from_slice(&data);
            }
        }
        decoder.is_done().then(|| (content, decoder.take_trailers(), buffer))
    };
    assert_eq!(decoded(WHOLE), decoded(3));
}

/// A normalized path of a request has no dot segments, and stays as it is.
pub(super) fn path(bytes: &[u8]) {
    let text = [b"GET /", bytes, b" HTTP/1.1\r\nHost: a\r\n\r\n"].concat();
    let Some((head, _)) = request(&text, WHOLE).filter(|(head, _)| target::check(head).is_ok()) else {
        return;
    };
    let once = normalize(head.uri.path());
    assert_eq!(normalize(&once), once);
    assert!(once.starts_with('/') && !once.split('/').any(|it| it == "." || it == ".."));
}

/// A host that is accepted has nothing of another part of a URL, and a hostname matches itself.
pub(super) fn host(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    let host = routing::host(&text);
    assert!(!target::is_authority(bytes) || !host.contains(['/', '\\', '@', '?', '#', ' ', '\r', '\n']));
    if let Ok(hostname) = host.parse::<Hostname>() {
        assert_eq!(hostname.to_string(), host);
        assert!(hostname.matches(&host.replace('*', "a")));
    }
}
