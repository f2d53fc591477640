//! Repairs the head of a response that breaks the grammar of HTTP/1 in a way that harms nobody, and that nginx passes on.

use bytes::Bytes;
use http::HeaderName;
use memchr::memchr;

/// Returns a whole head without these faults, or `None` if its status line cannot be read. Other faults stay in it, so that parsing
/// it fails again.
///
/// - The status line gets a version that is known, single spaces, and a status without the `.1` of IIS.
/// - Control characters in values become spaces, except for CR and NUL (RFC 9110 section 5.5).
/// - Lines whose names have characters such as `(` or `/` are left out, since no client can ask for them.
#[cold]
pub(super) fn repair(head: &[u8]) -> Option<Bytes> {
    let lines = head.trim_ascii_start().split(|byte| *byte == b'\n');
    let mut lines = lines.map(|line| line.strip_suffix(b"\r").unwrap_or(line));
    let mut out = status_line(lines.next()?)?;
    for line in lines.take_while(|line| !line.is_empty()) {
        let colon = memchr(b':', line);
        let (name, value) = line.split_at(colon.unwrap_or(line.len()));
        // With a space or a control character, it could be meant as another header, or as the rest of one.
        let is_word = !name.is_empty() && name.iter().all(|byte| *byte > b' ' && *byte != 0x7f);
        if is_word && (colon.is_none() || HeaderName::from_bytes(name).is_err()) {
            continue;
        }
        out.extend_from_slice(name);
        out.extend(value.iter().map(without_control));
        out.extend_from_slice(b"\r\n");
    }
    out.extend_from_slice(b"\r\n");
    Some(out.into())
}

fn status_line(line: &[u8]) -> Option<Vec<u8>> {
    let (version, rest) = line.strip_prefix(b"HTTP/")?.split_at_checked(4)?;
    let version = match version {
        b"1.0 " => b"HTTP/1.0 ",
        [b'1'..=b'9', b'.', b'0'..=b'9', b' '] => b"HTTP/1.1 ",
        _ => return None,
    };
    let (status, rest) = rest.trim_ascii_start().split_at_checked(3)?;
    let reason = match rest {
        [] | [b' ', ..] => rest,
        [b'.', ..] => &rest[memchr(b' ', rest).unwrap_or(rest.len())..],
        _ => return None,
    };
    let mut out = [version, status, b" "].concat();
    out.extend(reason.trim_ascii_start().iter().map(without_control));
    out.extend_from_slice(b"\r\n");
    Some(out)
}

fn without_control(byte: &u8) -> u8 {
    if byte.is_ascii_control() && !matches!(byte, b'\0' | b'\r' | b'\t') { b' ' } else { *byte }
}
