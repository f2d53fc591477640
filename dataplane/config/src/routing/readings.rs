//! The ways in which backends read a path. Exemptions, authorization rules, limits and protected rules all go by these.

use std::borrow::Cow;

use percent_encoding::percent_decode_str;

use super::candidate::PathCondition;
use super::path;
use crate::ModelRouting;

/// The readings of one normalized path, each with its slashes merged. Does not allocate for ordinary paths.
pub(super) struct Readings<'r> {
    /// The path as routing reads it.
    routed: Cow<'r, str>,
    /// The readings with other segments: see [`path::other_readings`].
    pub(super) others: Vec<String>,
    /// Whether a reading has dot segments. Servers resolve those in different ways, so the path could be any.
    pub(super) is_anywhere: bool,
}

/// Which escapes of a reading are decoded.
#[derive(Clone, Copy, Eq, PartialEq)]
pub(super) enum Decoding {
    Nothing,
    Delimiters,
    Everything,
}

impl<'r> Readings<'r> {
    pub(super) fn new(path: &'r str) -> Self {
        let mut others = match path.contains('\\') {
            true => path::other_readings(&path.replace('\\', "%5C")),
            false => path::other_readings(path),
        };
        for other in &mut others {
            *other = path::merge_slashes(other).into_owned();
        }
        let is_anywhere = others.iter().any(|other| path::has_dot_segments(other));
        Self { routed: path::merge_slashes(path), others, is_anywhere }
    }

    /// Returns each way to divide the path into segments, with its escapes.
    pub(super) fn escaped(&self) -> impl Iterator<Item = &str> {
        std::iter::once(&*self.routed).chain(self.others.iter().map(String::as_str))
    }

    /// Returns whether `holds` for any of [`Self::escaped`], with its escapes or without them.
    pub(super) fn any(&self, mut holds: impl FnMut(&str, Decoding) -> bool) -> bool {
        self.escaped().any(|path| {
            holds(path, Decoding::Nothing)
                || decoded(path).is_some_and(|plain| {
                    let partly = with_plain_delimiters(path);
                    partly.as_ref().is_some_and(|partly| holds(partly, Decoding::Delimiters))
                        || partly.as_ref() != Some(&plain) && holds(&plain, Decoding::Everything)
                        || plain.contains([char::REPLACEMENT_CHARACTER, '\n'])
                            && bytewise(path).is_some_and(|bytes| holds(&bytes, Decoding::Everything))
                })
        })
    }
}

impl ModelRouting {
    /// Returns whether the body of a request for this normalized path has to name a model: whether a backend could read the path as
    /// one below the prefixes, in any case.
    pub fn covers(&self, path: &str) -> bool {
        let is_below = |path: &str, prefix: &str| {
            let parts = path.split_at_checked(prefix.len());
            parts.is_some_and(|(start, rest)| {
                start.eq_ignore_ascii_case(prefix) && (rest.is_empty() || rest.starts_with('/'))
            })
        };
        let readings = Readings::new(path);
        readings.is_anywhere
            || readings.any(|path, _| self.paths.iter().any(|it| is_below(path, it.trim_end_matches('/'))))
    }
}

/// Returns whether a path has only slashes and unreserved characters. It then has one reading, and no other normalized spelling.
#[inline]
pub(super) fn is_plain(path: &str) -> bool {
    static IS_PLAIN: [bool; 256] = {
        let (mut table, mut byte) = ([false; 256], 0_u8);
        while byte.is_ascii() {
            table[byte as usize] =
                byte.is_ascii_alphanumeric() || matches!(byte, b'/' | b'-' | b'.' | b'_' | b'~');
            byte += 1;
        }
        table
    };
    path.bytes().fold(true, |all, byte| all & IS_PLAIN[usize::from(byte)])
}

impl PathCondition {
    /// Returns whether it has an escape that [`bytewise`] decodes, so that it cannot match that reading.
    pub(super) fn names_escapes(&self) -> bool {
        let text = match self {
            Self::Exact(path) | Self::Prefix(path) => path.as_str(),
            Self::RegularExpression(pattern) => pattern.text().unwrap_or_default(),
        };
        text.split('%')
            .skip(1)
            .any(|part| path::escaped_byte(part.as_bytes()).is_some_and(|byte| byte != b'\n'))
    }

    /// Returns the condition for readings without escapes; `None` if it has none, or is an expression.
    pub(super) fn decoded(&self) -> Option<Self> {
        match self {
            Self::Exact(path) => decoded(path).map(|plain| Self::Exact(plain.into())),
            Self::Prefix(path) => decoded(path).map(|plain| Self::Prefix(plain.into())),
            Self::RegularExpression(_) => None,
        }
    }
}

/// Returns a path with its escaped delimiters decoded, such as `%3A`; `None` if it has none. A route can name these without an escape.
fn with_plain_delimiters(path: &str) -> Option<String> {
    let delimiter =
        |part: &str| path::escaped_byte(part.as_bytes()).filter(|it| b"!$&'()*+,;=:@".contains(it));
    let (first, rest) = path.split_once('%')?;
    rest.split('%').find_map(delimiter)?;
    let mut plain = first.to_owned();
    for part in rest.split('%') {
        let (sign, digits) = delimiter(part).map_or(('%', 0), |byte| (char::from(byte), 2));
        plain.push(sign);
        plain.push_str(&part[digits..]);
    }
    Some(plain)
}

/// Returns a path with all escapes decoded, as most frameworks route it; `None` if it has none.
pub(super) fn decoded(path: &str) -> Option<String> {
    let plain = path.contains('%').then(|| percent_decode_str(path).decode_utf8_lossy())?;
    Some(path::merge_slashes(&plain).into_owned())
}

/// Returns a path as the expressions of nginx see it, with one character for each escape; `None` if it has none.
///
/// DEL stands for the bytes beyond ASCII, since it is in the same classes. `%0A` stays, since converted expressions spell it so.
pub(super) fn bytewise(path: &str) -> Option<String> {
    const DEL: u8 = 0x7F;
    let (first, rest) = path.split_once('%')?;
    let mut plain = first.to_owned();
    for part in rest.split('%') {
        let byte = path::escaped_byte(part.as_bytes()).filter(|byte| *byte != b'\n');
        let (sign, digits) = byte.map_or(('%', 0), |byte| (char::from(byte.min(DEL)), 2));
        plain.push(sign);
        plain.push_str(&part[digits..]);
    }
    Some(path::merge_slashes(&plain).into_owned())
}
