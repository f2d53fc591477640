//! Fields of a line of JSON, written without a general formatter: a line is written for every request.

use std::io::Write;
use std::net::IpAddr;
use std::time::Duration;

use crate::net::write_address;

/// The bytes between a value and the next one: `,"name":`.
macro_rules! key {
    ($name:literal) => {
        concat!(",\"", $name, "\":").as_bytes()
    };
}
pub(super) use key;

/// Writes a number.
#[inline(always)]
pub(super) fn number(out: &mut Vec<u8>, key: &'static [u8], value: u64) {
    out.extend_from_slice(key);
    digits(out, value, 1);
}

/// Writes a number in decimal, zero-padded to `width`, which is 20 at most.
#[inline]
pub(super) fn digits(out: &mut Vec<u8>, mut value: u64, width: usize) {
    let (start, length) = (out.len(), value.checked_ilog10().map_or(1, |log| log as usize + 1).max(width));
    // A copy of a fixed size takes two instructions, and one of a few bytes a call.
    out.extend_from_slice(&[0; 20]);
    out.truncate(start + length);
    for digit in out[start..].iter_mut().rev() {
        *digit = b'0' + (value % 10) as u8;
        value /= 10;
    }
}

/// Writes a duration in seconds with six decimal places.
#[inline]
pub(super) fn seconds(out: &mut Vec<u8>, key: &'static [u8], value: Duration) {
    number(out, key, value.as_secs());
    out.push(b'.');
    digits(out, value.subsec_micros().into(), 6);
}

/// Writes an IP address, with its port if there is one.
pub(super) fn address(out: &mut Vec<u8>, key: &'static [u8], ip: IpAddr, port: Option<u16>) {
    out.extend_from_slice(key);
    out.push(b'"');
    match (ip, port) {
        // Writing to memory does not fail.
        (IpAddr::V6(ip), Some(_)) => _ = write!(out, "[{ip}]"),
        _ => write_address(out, ip),
    }
    if let Some(port) = port {
        out.push(b':');
        digits(out, port.into(), 1);
    }
    out.push(b'"');
}

/// Writes a JSON string. Escapes whatever could end the string or the line, since clients control the value.
#[inline]
pub(super) fn text(out: &mut Vec<u8>, key: &'static [u8], value: &str) {
    out.extend_from_slice(key);
    out.push(b'"');
    // Looks at all of it, which takes a fraction of the time that it takes to stop early.
    match value.bytes().fold(false, |found, byte| found | needs_escape(byte)) {
        false => out.extend_from_slice(value.as_bytes()),
        true => value.bytes().for_each(|byte| escape(out, byte)),
    }
    out.push(b'"');
}

/// Writes a token of HTTP as a JSON string. None of its characters needs an escape.
#[inline(always)]
pub(super) fn token(out: &mut Vec<u8>, key: &'static [u8], value: &str) {
    debug_assert!(!value.bytes().any(needs_escape));
    out.extend_from_slice(key);
    out.push(b'"');
    out.extend_from_slice(value.as_bytes());
    out.push(b'"');
}

/// Writes a text if there is one.
#[inline(always)]
pub(super) fn optional(out: &mut Vec<u8>, key: &'static [u8], value: Option<&str>) {
    if let Some(value) = value {
        text(out, key, value);
    }
}

fn needs_escape(byte: u8) -> bool {
    (byte < 0x20) | (byte == b'"') | (byte == b'\\') | (byte == 0x7f)
}

fn escape(out: &mut Vec<u8>, byte: u8) {
    match byte {
        b'"' => out.extend_from_slice(b"\\\""),
        b'\\' => out.extend_from_slice(b"\\\\"),
        // Writing to memory does not fail.
        0..0x20 | 0x7f => _ = write!(out, "\\u{byte:04x}"),
        _ => out.push(byte),
    }
}

#[cfg(test)]
mod tests {
    use std::net::SocketAddr;

    use super::*;

    fn written(write: impl FnOnce(&mut Vec<u8>)) -> String {
        let mut out = Vec::new();
        write(&mut out);
        String::from_utf8(out).expect("text")
    }

    #[test]
    fn formatting_matches_std() {
        for value in [0, 1, 9, 10, 99, 100, 12_345, u64::MAX] {
            assert_eq!(written(|out| digits(out, value, 1)), value.to_string());
            assert_eq!(written(|out| digits(out, value, 6)), format!("{value:06}"));
        }
        for text in ["127.0.0.1:80", "10.200.3.0:65535", "[::1]:443", "[::ffff:1.2.3.4]:1"] {
            let socket: SocketAddr = text.parse().expect(text);
            let (ip, port) = (socket.ip(), socket.port());
            assert_eq!(
                written(|out| address(out, key!("a"), ip, Some(port))),
                format!(",\"a\":\"{socket}\"")
            );
            assert_eq!(written(|out| address(out, key!("a"), ip, None)), format!(",\"a\":\"{ip}\""));
        }
        let duration = Duration::new(12, 3_000_999);
        assert_eq!(written(|out| seconds(out, key!("s"), duration)), ",\"s\":12.003000");
    }

    #[test]
    fn client_input_is_escaped() {
        let line = written(|out| text(out, key!("p"), "a\"b\\c\nd\u{7f}é"));
        assert_eq!(line, ",\"p\":\"a\\\"b\\\\c\\u000ad\\u007fé\"");
    }
}
