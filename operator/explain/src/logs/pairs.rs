//! Splits a line of JSON or logfmt into keys and values. A parser of JSON would refuse the raw bytes that proxies pass on.

use serde::de::IgnoredAny;

use super::escapes::find;

/// A key and its value, without quotes but with escapes. `null`, arrays and objects are empty.
pub(super) type Pair<'a> = (&'a [u8], &'a [u8]);

/// The initial capacity for the keys and values of a line, enough for the default fields of every proxy.
const USUAL_PAIRS: usize = 40;

/// Splits a JSON object into its keys and values.
pub(super) fn of_json(line: &[u8]) -> Option<Vec<Pair<'_>>> {
    let mut rest = line.strip_prefix(b"{")?;
    let mut pairs = Vec::with_capacity(USUAL_PAIRS);
    loop {
        let (key, after) = quoted(rest.trim_ascii_start())?;
        let (value, after) = json_value(after.trim_ascii_start().strip_prefix(b":")?.trim_ascii_start())?;
        pairs.push((key, value));
        match after.trim_ascii() {
            [b',', more @ ..] => rest = more,
            [b'}'] => return Some(pairs),
            _ => return None,
        }
    }
}

fn json_value(text: &[u8]) -> Option<(&[u8], &[u8])> {
    match text.first()? {
        b'"' => quoted(text),
        b'n' => Some((&text[..0], text.strip_prefix(b"null")?)),
        b'{' | b'[' => {
            let mut values = serde_json::Deserializer::from_slice(text).into_iter::<IgnoredAny>();
            values.next()?.ok()?;
            Some((&text[..0], text.get(values.byte_offset()..)?))
        }
        _ => Some(text.split_at(text.iter().position(|byte| matches!(byte, b',' | b'}' | b' '))?)),
    }
}

/// Splits a logfmt line, such as `key=value key="a value"`.
pub(super) fn of_logfmt(mut rest: &[u8]) -> Option<Vec<Pair<'_>>> {
    let mut pairs = Vec::new();
    while !rest.is_empty() {
        let (key, after) = rest.split_at(memchr::memchr2(b'=', b' ', rest)?);
        let (value, after) = match after.strip_prefix(b"=")? {
            text @ [b'"', ..] => quoted(text)?,
            text => text.split_at(memchr::memchr(b' ', text).unwrap_or(text.len())),
        };
        pairs.push((key, value));
        rest = after.trim_ascii_start();
    }
    Some(pairs)
}

/// Returns the content of the string that a text starts with, and what follows it.
fn quoted(text: &[u8]) -> Option<(&[u8], &[u8])> {
    let text = text.strip_prefix(b"\"")?;
    let end = find(text, b"\"", true)?;
    Some((&text[..end], &text[end + 1..]))
}
