//! Cuts a log into the lines that the proxy wrote, without what `kubectl logs`, container runtimes and collectors have added.

use std::borrow::Cow;
use std::io::{self, BufRead, BufReader, Read};

use super::archive::{BUFFER_SIZE, Source};
use super::escapes::{find, unescape};
use super::values::split_timestamp;
use super::{Line, MAX_LINE, Parser, Unreadable, wrappers};

/// The most layers of log collectors (such as a JSON envelope) that are removed from one line.
const MAX_WRAPPERS: usize = 3;

/// Reads one log, in constant memory.
pub struct Reader<'r> {
    source: BufReader<Source<'r>>,
    parser: &'r Parser,
    /// The current line of the file, and its number.
    raw: Vec<u8>,
    number: u64,
    /// The line of standard output and that of standard error. Runtimes split long lines, and interleave the two.
    joined: [Vec<u8>; 2],
    /// The index in `joined` of the line that was returned last.
    returned: usize,
    /// The line that was returned last, without what log collectors have put around it.
    unwrapped: Vec<u8>,
    /// Whether the last line has ended with CR, so that an LF belongs to it.
    follows_cr: bool,
    has_ended: bool,
    failure: Option<io::Error>,
}

/// The part of a proxy's log line that one line of the file holds.
struct Piece<'a> {
    text: Cow<'a, [u8]>,
    is_stderr: bool,
    is_last: bool,
}

impl<'r> Reader<'r> {
    /// Starts to read a file, which may be compressed with gzip.
    pub fn new(file: Box<dyn Read + 'r>, parser: &'r Parser) -> Self {
        Self {
            source: BufReader::with_capacity(BUFFER_SIZE, Source::new(file)),
            parser,
            raw: Vec::new(),
            number: 0,
            joined: Default::default(),
            returned: 0,
            unwrapped: Vec::new(),
            follows_cr: false,
            has_ended: false,
            failure: None,
        }
    }

    /// Returns the next line with its number, which starts at 1. After `None`, look at [`Self::failure`].
    pub fn next_line(&mut self) -> Option<(u64, Line<'_>)> {
        self.joined[self.returned].clear();
        while self.read_raw() {
            let piece = Piece::of(&self.raw);
            self.returned = usize::from(piece.is_stderr);
            let joined = &mut self.joined[self.returned];
            if joined.len() <= MAX_LINE {
                joined.extend_from_slice(&piece.text);
            }
            if self.raw.len() > MAX_LINE {
                return Some((self.number, Line::Unreadable(Unreadable::TooLong)));
            }
            if piece.is_last && self.failure.is_none() {
                return Some((
                    self.number,
                    parse(self.parser, &self.joined[self.returned], &mut self.unwrapped),
                ));
            }
        }
        // The log ends in the middle of a line. Report that line as unreadable: its start could pass for a whole line of a
        // shorter format.
        self.returned = self.joined.iter().position(|start| !start.is_empty())?;
        Some((self.number, Line::Unreadable(Unreadable::Format)))
    }

    /// Returns why the log could not be read to its end.
    pub fn failure(&self) -> Option<&io::Error> {
        self.failure.as_ref()
    }

    /// Returns how much of the file has been read.
    pub fn bytes_read(&self) -> u64 {
        self.source.get_ref().bytes_read
    }

    /// Reads a line of the file without its end, or the start of an overlong one. Returns whether there was one.
    fn read_raw(&mut self) -> bool {
        self.raw.clear();
        let mut is_whole = false;
        while !is_whole && !self.has_ended {
            match self.read_part() {
                Ok(has_end) => is_whole = has_end,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => (self.has_ended, self.failure) = (true, Some(error)),
            }
        }
        let has_line = is_whole || !self.raw.is_empty();
        self.number += u64::from(has_line);
        has_line
    }

    /// Adds what the buffer has of the current line. Returns whether the line ends there, with LF, CRLF or CR.
    fn read_part(&mut self) -> io::Result<bool> {
        let buffer = self.source.fill_buf()?;
        self.has_ended = buffer.is_empty();
        let start = usize::from(self.follows_cr && buffer.starts_with(b"\n"));
        let text = &buffer[start..];
        let end = memchr::memchr2(b'\n', b'\r', text);
        let length = end.unwrap_or(text.len());
        self.raw.extend_from_slice(&text[..length.min(MAX_LINE + 1 - self.raw.len())]);
        self.follows_cr = text.get(length) == Some(&b'\r');
        self.source.consume(start + length + usize::from(end.is_some()));
        Ok(end.is_some())
    }
}

/// Parses a line. Unless it is a request, parses it again without what log collectors have put around it.
fn parse<'a>(parser: &'a Parser, line: &'a [u8], unwrapped: &'a mut Vec<u8>) -> Line<'a> {
    let mut verdict = match parser.parse(line) {
        // JSON with a `level` looks like a message of the proxy, but may be a log collector's envelope around a request, so look
        // inside.
        Line::Other if line.starts_with(b"{") => Line::Other,
        unknown @ Line::Unreadable(Unreadable::Format) => unknown,
        known => return known,
    };
    line.clone_into(unwrapped);
    for _ in 0..MAX_WRAPPERS {
        let Some(content) = wrappers::content(unwrapped) else { break };
        let Piece { text, is_last: true, .. } = Piece::of(&content) else { break };
        *unwrapped = text.into_owned();
        match parser.parse(unwrapped) {
            Line::Unreadable(Unreadable::Format) => {}
            Line::Other => verdict = Line::Other,
            _ => return parser.parse(unwrapped),
        }
    }
    verdict
}

impl<'a> Piece<'a> {
    fn of(line: &'a [u8]) -> Self {
        // Files that were joined have a byte order mark each.
        let line = line.strip_prefix(b"\xef\xbb\xbf").unwrap_or(line);
        let line = line.strip_suffix(b"\n").unwrap_or(line);
        let line = line.strip_suffix(b"\r").unwrap_or(line);
        let line = without_pod(line).unwrap_or(line);
        let piece = Self::of_docker(line).or_else(|| Self::after_timestamp(line));
        piece.unwrap_or(Self { text: line.into(), is_stderr: false, is_last: true })
    }

    fn of_docker(line: &'a [u8]) -> Option<Self> {
        let line = line.strip_prefix(br#"{"log":""#)?;
        let (text, rest) = line.split_at(find(line, b"\"", true)?);
        let (text, stream) = (unescape(text), rest.strip_prefix(br#"","stream":""#)?);
        Some(Self {
            is_stderr: stream.starts_with(b"stderr"),
            // Without a line break, the text continues in the next entry, but only in Docker's own format, whose last field is
            // the time. Fluent Bit adds further fields, and may have removed the line break from a complete line.
            is_last: text.ends_with(b"\n") || !rest.ends_with(br#"Z"}"#),
            text: text.into(),
        })
    }

    /// Reads a line of containerd, CRI-O or `kubectl logs --timestamps`.
    fn after_timestamp(line: &'a [u8]) -> Option<Self> {
        let (time, rest) = split_timestamp(line)?;
        let is_stderr = rest.starts_with(b"stderr ");
        let (text, is_last) = match rest.strip_prefix(if is_stderr { b"stderr " } else { b"stdout " }) {
            Some([tag @ (b'F' | b'P'), text @ ..]) => (text.strip_prefix(b" ").unwrap_or(text), *tag == b'F'),
            // A proxy's own log line can start with a time too, but only the prefix that kubectl adds has nanoseconds.
            _ if time.len() >= "2026-01-01T00:00:00.000000000Z".len() => (rest, true),
            _ => return None,
        };
        Some(Self { text: text.into(), is_stderr, is_last })
    }
}

/// Removes the prefix of `kubectl logs --prefix`.
fn without_pod(line: &[u8]) -> Option<&[u8]> {
    let rest = line.strip_prefix(b"[pod/")?;
    rest.get(find(rest, b"] ", false)? + 2..)
}
