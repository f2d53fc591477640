//! The escapes in values. Those of nginx and of JSON can be read together, because both escape the backslash.

use memchr::{memchr, memchr2};
use percent_encoding::percent_encode_byte;

use super::Text;

/// Many log values end within this number of bytes, where a loop is faster than a call of `memchr`.
const SHORT_VALUE: usize = 6;

/// Returns where a delimiter first occurs, outside of escapes if there are any.
pub(super) fn find(text: &[u8], delimiter: &[u8], has_escapes: bool) -> Option<usize> {
    let (first, mut place) = (*delimiter.first()?, 0);
    loop {
        let rest = text.get(place..)?;
        let near = rest.iter().take(SHORT_VALUE).position(|byte| *byte == first || *byte == b'\\');
        place += near.or_else(|| memchr2(first, b'\\', rest))?;
        if without_prefix(&text[place..], delimiter).is_some() {
            return Some(place);
        }
        place += if has_escapes && text[place] == b'\\' { 2 } else { 1 };
    }
}

/// Returns what follows a delimiter. Delimiters have a few bytes, for which a call of `memcmp` takes longer than a loop.
#[inline]
pub(super) fn without_prefix<'t>(text: &'t [u8], delimiter: &[u8]) -> Option<&'t [u8]> {
    let (start, rest) = text.split_at_checked(delimiter.len())?;
    start.iter().zip(delimiter).all(|(byte, wanted)| byte == wanted).then_some(rest)
}

/// Turns the values of one line into text. Few lines have escapes or invalid bytes, and one check of a line is faster than one of
/// each value.
#[derive(Clone, Copy)]
pub(super) struct Decoder<'a> {
    /// The line, if it has neither escapes nor invalid bytes.
    plain: Option<&'a str>,
    has_escapes: bool,
}

impl<'a> Decoder<'a> {
    pub(super) fn new(line: &'a [u8], has_escapes: bool) -> Self {
        Self { plain: str::from_utf8(line).ok().filter(|_| memchr(b'\\', line).is_none()), has_escapes }
    }

    /// Returns a part of the line as text.
    #[inline]
    pub(super) fn text(self, value: &'a [u8]) -> Text<'a> {
        let checked = self.plain.and_then(|line| {
            let start = line.as_bytes().element_offset(value.first()?)?;
            line.get(start..start + value.len())
        });
        checked.map_or_else(|| decode(value, self.has_escapes), Text::Borrowed)
    }
}

fn decode(value: &[u8], has_escapes: bool) -> Text<'_> {
    if has_escapes && memchr(b'\\', value).is_some() {
        return encode_invalid(&unescape(value)).into();
    }
    str::from_utf8(value).map_or_else(|_| encode_invalid(value).into(), Text::Borrowed)
}

fn encode_invalid(bytes: &[u8]) -> String {
    let mut text = String::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        text.push_str(chunk.valid());
        text.extend(chunk.invalid().iter().copied().map(percent_encode_byte));
    }
    text
}

/// Replaces all escapes. A backslash that starts none stays.
pub(super) fn unescape(mut value: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(value.len());
    while let Some(place) = memchr(b'\\', value) {
        out.extend_from_slice(&value[..place]);
        value = &value[place + 1..];
        match push_escaped(&mut out, value) {
            Some(length) => value = &value[length..],
            None => out.push(b'\\'),
        }
    }
    out.extend_from_slice(value);
    out
}

/// Appends the meaning of what follows a backslash, and returns how many bytes that took.
fn push_escaped(out: &mut Vec<u8>, rest: &[u8]) -> Option<usize> {
    let (byte, length) = match *rest.first()? {
        b'x' => (hexadecimal(rest.get(1..3)?)? as u8, 3),
        b'u' => {
            let first = hexadecimal(rest.get(1..5)?)?;
            let second = rest.get(5..11).and_then(|next| hexadecimal(next.strip_prefix(b"\\u")?));
            let character = char::decode_utf16([first, second.unwrap_or(0)]).next()?.ok()?;
            out.extend_from_slice(character.encode_utf8(&mut [0; 4]).as_bytes());
            return Some(character.len_utf16() * 6 - 1);
        }
        b'b' => (0x08, 1),
        b'f' => (0x0c, 1),
        b'n' => (b'\n', 1),
        b'r' => (b'\r', 1),
        b't' => (b'\t', 1),
        byte @ (b'"' | b'\\' | b'/') => (byte, 1),
        _ => return None,
    };
    out.push(byte);
    Some(length)
}

fn hexadecimal(digits: &[u8]) -> Option<u16> {
    digits.iter().try_fold(0_u16, |sum, digit| Some(sum * 16 + char::from(*digit).to_digit(16)? as u16))
}
