//! Times, addresses and lists as proxies write them.

use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::Offset;
use percent_encoding::{AsciiSet, utf8_percent_encode};
use postern_config::percent::invisible_and;

use super::Text;

const MONTHS: [&str; 12] =
    ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/// Reads the time since 1970 from `31/Dec/2026:10:00:00 +0100`, RFC 3339 or a number of seconds.
pub(super) fn time(text: &str) -> Option<Duration> {
    let bytes = text.as_bytes();
    if bytes.len() != 26 || bytes[2] != b'/' {
        return seconds(text).or_else(|| rfc_3339(text));
    }
    let month = MONTHS.iter().position(|name| name.as_bytes() == &bytes[3..6])? as i8 + 1;
    let pair = |at: usize| match (bytes[at], bytes[at + 1]) {
        (tens @ b'0'..=b'9', ones @ b'0'..=b'9') => Some(((tens - b'0') * 10 + (ones - b'0')) as i8),
        _ => None,
    };
    let year = i16::from(pair(7)?) * 100 + i16::from(pair(9)?);
    let local = DateTime::new(year, month, pair(0)?, pair(12)?, pair(15)?, pair(18)?, 0).ok()?;
    let offset = i32::from(pair(22)?) * 3600 + i32::from(pair(24)?) * 60;
    let offset = Offset::from_seconds(if bytes[21] == b'-' { -offset } else { offset }).ok()?;
    Some(Duration::from_secs(offset.to_timestamp(local).ok()?.as_second().try_into().ok()?))
}

fn rfc_3339(text: &str) -> Option<Duration> {
    Some(Duration::from_nanos(text.parse::<Timestamp>().ok()?.as_nanosecond().try_into().ok()?))
}

/// Reads a decimal number of seconds exactly.
pub(super) fn seconds(text: &str) -> Option<Duration> {
    let (whole, fraction) = split_at_first(text, b'.').unwrap_or((text, "0"));
    let fraction = fraction.get(..9).unwrap_or(fraction);
    let scale = 10_u32.pow(9_usize.checked_sub(fraction.len())? as u32);
    Some(Duration::new(whole.parse::<u32>().ok()?.into(), fraction.parse::<u32>().ok()? * scale))
}

/// Splits a text at an ASCII character. For short values, this is faster than `str::split_once`.
#[inline]
pub(super) fn split_at_first(text: &str, delimiter: u8) -> Option<(&str, &str)> {
    let place = text.bytes().position(|byte| byte == delimiter)?;
    Some((text.get(..place)?, text.get(place + 1..)?))
}

/// Splits a line after its first word, if that has the shape of a time in RFC 3339.
pub(super) fn split_timestamp(line: &[u8]) -> Option<(&[u8], &[u8])> {
    let [b'0'..=b'9', _, _, _, b'-', _, _, b'-', _, _, b'T', ..] = line else { return None };
    let end = line.iter().position(|byte| !byte.is_ascii_digit() && !b"-:.+TZ".contains(byte))?;
    Some((&line[..end], line[end..].strip_prefix(b" ")?))
}

/// Reads an address, with or without a port. A list has none: the log does not say which entry the proxy trusted.
pub(super) fn address(text: &str) -> Option<IpAddr> {
    // As the first field of a line, the value includes any prefix, such as that of syslog.
    let word = (!text.contains(',')).then(|| last_try(text))?;
    let address = word.parse::<IpAddr>().or_else(|_| word.parse::<SocketAddr>().map(|socket| socket.ip()));
    Some(address.ok()?.to_canonical())
}

/// Returns a part of a value, which stays borrowed if the value is.
pub(super) fn part<'a>(text: &Text<'a>, range: Range<usize>) -> Text<'a> {
    match *text {
        Text::Borrowed(whole) => Text::Borrowed(&whole[range]),
        Text::Owned(_) => Text::Owned(text[range].to_owned()),
    }
}

/// Returns the value of the last try. nginx separates tries with `, `, and internal redirects with ` : `.
pub(super) fn last_try(text: &str) -> &str {
    text.bytes().rposition(|byte| byte == b' ').map_or(text, |space| &text[space + 1..])
}

/// Returns the host of an authority. nginx writes `_` for a request without one.
pub(super) fn host<'a>(authority: &Text<'a>) -> Option<Text<'a>> {
    // Traefik removes the brackets of an IPv6 address.
    if authority.parse::<Ipv6Addr>().is_ok() {
        return Some(format!("[{authority}]").into());
    }
    let end = authority.rfind(':').filter(|_| !authority.ends_with(']')).unwrap_or(authority.len());
    Some(part(authority, 0..end)).filter(|host| !matches!(&**host, "" | "_"))
}

/// Reads the version of HTTP.
pub(super) fn version(text: &str) -> Option<&'static str> {
    match text.strip_prefix("HTTP/").unwrap_or(text) {
        "1.0" => Some("1.0"),
        "1.1" => Some("1.1"),
        "2" | "2.0" => Some("2"),
        "3" | "3.0" => Some("3"),
        _ => None,
    }
}

/// Restores the percent-encoding that `$uri` has lost.
pub(super) fn encode_path(path: Text<'_>) -> Text<'_> {
    const ENCODED: &AsciiSet = &invisible_and(b"\"#%<>?\\^`{|}");
    let length: usize = utf8_percent_encode(&path, ENCODED).map(str::len).sum();
    if length == path.len() { path } else { Text::Owned(utf8_percent_encode(&path, ENCODED).collect()) }
}
