//! Texts with references to captures, and how a capture is encoded in each part of a URL.

use std::fmt::Write;

use regex_automata::util::captures::Captures;

use super::{MAX_RESULT, RewriteError};

/// A text in visible ASCII with references to captures.
#[derive(Debug, Default)]
pub(super) struct Template(pub(super) Vec<Piece>);

#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(super) enum Piece {
    Byte(u8),
    /// The capture of a group, which is empty if the group has not matched.
    Capture(u8),
}

/// The part of a URL that a text is written into.
#[derive(Clone, Copy, Eq, PartialEq)]
pub(super) enum Place {
    Path,
    /// A name or a value in the query, or the fragment.
    Parameter,
}

/// The query of a template.
#[derive(Debug)]
pub(super) struct Query {
    parameters: Template,
    /// Whether the query of the request follows.
    keeps_original: bool,
}

impl Template {
    /// Parses a text for an expression with this many groups. Fails with the problem and its fix.
    pub(super) fn parse(text: &str, groups: usize) -> Result<Self, String> {
        let mut pieces = Vec::with_capacity(text.len());
        let mut bytes = text.bytes().peekable();
        while let Some(byte) = bytes.next() {
            pieces.push(match (byte, bytes.peek().copied()) {
                (b'\\', Some(digit @ b'1'..=b'9')) if usize::from(digit - b'0') > groups => {
                    let group = char::from(digit);
                    return Err(format!(
                        "it refers to `\\{group}`, and the pattern has no group {group}: add the group, or change the number"
                    ));
                }
                (b'\\', Some(digit @ b'1'..=b'9')) => Piece::Capture(digit - b'0'),
                (b'\\', Some(b'\\')) => Piece::Byte(byte),
                (b'\\', _) => {
                    return Err(r"it has an unknown escape: use `\1` to `\9` for captures, and `\\` for a backslash".into());
                }
                // Those who come from nginx would otherwise find out from their backend.
                (b'$', Some(digit @ b'1'..=b'9')) => {
                    let group = char::from(digit);
                    return Err(format!(
                        "it contains `${group}`: write `\\{group}` for a capture, or `%24` for a dollar sign"
                    ));
                }
                _ if byte.is_ascii_graphic() => Piece::Byte(byte),
                _ => return Err("it has a character that is not visible ASCII: percent-encode it".into()),
            });
            if byte == b'\\' {
                bytes.next();
            }
        }
        Ok(Self(pieces))
    }

    /// Returns the text with an `x` for each capture.
    pub(super) fn sample(&self) -> String {
        let character = |piece: &Piece| match piece {
            Piece::Byte(byte) => char::from(*byte),
            Piece::Capture(_) => 'x',
        };
        self.0.iter().map(character).collect()
    }

    /// Removes the first `separator` and all that follows it. Returns what followed, if there was a separator.
    pub(super) fn split_off(&mut self, separator: u8) -> Option<Self> {
        let at = self.0.iter().position(|piece| *piece == Piece::Byte(separator))?;
        Some(Self(self.0.drain(at..).skip(1).collect()))
    }

    /// Appends the text with the captures of a match in `path`. Fails if `out` gets too long.
    pub(super) fn expand(
        &self,
        out: &mut String,
        place: Place,
        path: &str,
        captures: &Captures,
    ) -> Result<(), RewriteError> {
        for piece in &self.0 {
            match *piece {
                // The author's own separators keep their meaning.
                Piece::Byte(byte) if place == Place::Parameter && is_separator(byte) => out.push(byte.into()),
                Piece::Byte(byte) => place.push(out, &[byte]),
                Piece::Capture(group) => place.push(out, captured(path, captures, group)),
            }
            if out.len() > MAX_RESULT {
                return Err(RewriteError::TooLong);
            }
        }
        Ok(())
    }
}

/// Returns what a group has captured of `path`.
pub(super) fn captured<'a>(path: &'a str, captures: &Captures, group: u8) -> &'a [u8] {
    captures.get_group(group.into()).map_or(&[][..], |span| &path.as_bytes()[span.range()])
}

/// Returns whether a byte has a meaning in a query that it does not have in a path.
fn is_separator(byte: u8) -> bool {
    matches!(byte, b'&' | b'=' | b';' | b'+' | b'?')
}

impl Place {
    /// Appends a text, and percent-encodes what would end this part or is not allowed in it. Browsers read `\` as `/`.
    pub(super) fn push(self, out: &mut String, text: &[u8]) {
        for &byte in text {
            let is_encoded = !byte.is_ascii_graphic()
                || matches!(byte, b'\\' | b'#' | b'?' | b'"' | b'<' | b'>' | b'`')
                || (self == Self::Parameter && is_separator(byte));
            match is_encoded {
                // Writing to a string cannot fail.
                true => _ = write!(out, "%{byte:02X}"),
                false => out.push(byte.into()),
            }
        }
    }
}

impl Query {
    /// Splits a template into path and query. As in nginx, a `?` at the end drops the query of the request.
    pub(super) fn split_off(mut template: Template) -> (Template, Self) {
        let keeps_original = template.0.pop_if(|last| *last == Piece::Byte(b'?')).is_none();
        let parameters = template.split_off(b'?').unwrap_or_default();
        (template, Self { parameters, keeps_original })
    }

    /// Appends the parameters of the template, and then the `original` query, each if there is any.
    pub(super) fn append(
        &self,
        out: &mut String,
        original: Option<&str>,
        path: &str,
        captures: &Captures,
    ) -> Result<(), RewriteError> {
        let has_parameters = !self.parameters.0.is_empty();
        if has_parameters {
            out.push('?');
            self.parameters.expand(out, Place::Parameter, path, captures)?;
        }
        match original.filter(|_| self.keeps_original) {
            Some(original) if !has_parameters => out.extend(["?", original]),
            Some(original) if !original.is_empty() => out.extend(["&", original]),
            _ => {}
        }
        Ok(())
    }
}
