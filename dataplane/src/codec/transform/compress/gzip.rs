//! gzip (RFC 1952) on zlib-rs: an encoder for whole responses, and one for event streams that needs almost no memory.

use std::cell::RefCell;
use std::io::{self, Write};

use bytes::Bytes;
use http::HeaderMap;
use zlib_rs::{Deflate, DeflateConfig, DeflateFlush, Status};

use super::failed;
use crate::codec::fault::Fault;
use crate::codec::transform::BodyTransform;

const LEVEL: i32 = 4;
/// zlib's notation for a window of 32 KiB, with gzip's header and trailer and without them.
const WRAPPED: i32 = 15 + 16;
const RAW: i32 = -15;

/// An encoder that collects its output.
pub(super) struct Gzip {
    deflate: Deflate,
    pub(super) output: Vec<u8>,
}

impl Gzip {
    pub(super) fn new() -> Self {
        Self { deflate: deflate(WRAPPED), output: Vec::new() }
    }

    /// Ends the stream, and returns the output that was not taken yet.
    pub(super) fn finish(mut self) -> io::Result<Vec<u8>> {
        run(&mut self.deflate, &[], DeflateFlush::Finish, &mut self.output)?;
        Ok(self.output)
    }
}

impl Write for Gzip {
    fn write(&mut self, input: &[u8]) -> io::Result<usize> {
        run(&mut self.deflate, input, DeflateFlush::NoFlush, &mut self.output).map(|()| input.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        run(&mut self.deflate, &[], DeflateFlush::SyncFlush, &mut self.output)
    }
}

/// A gzip stream that keeps no encoder between its chunks.
///
/// Event streams are many, last for hours and are idle most of that time. Each chunk borrows the encoder of the worker and
/// becomes complete deflate blocks, which may refer to the text before it.
#[derive(Default)]
pub(crate) struct GzipEvents {
    /// The last bytes of the text, at most [`HISTORY`].
    history: Vec<u8>,
    checksum: u32,
    /// The length of the text modulo 2^32, as the trailer has it.
    length: u32,
    has_begun: bool,
}

/// How many bytes of an event stream are kept for its later events to refer to.
const HISTORY: usize = 2048;
/// The magic number, the method "deflate", no flags, no time, and an unknown operating system.
const HEADER: [u8; 10] = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 255];
/// An empty block that is marked as the last one.
const LAST_BLOCK: [u8; 2] = [3, 0];

thread_local! {
    static OF_WORKER: RefCell<Deflate> = RefCell::new(deflate(RAW));
}

impl GzipEvents {
    fn output(&mut self) -> Vec<u8> {
        if std::mem::replace(&mut self.has_begun, true) { Vec::new() } else { HEADER.into() }
    }

    fn remember(&mut self, text: &[u8]) {
        self.checksum = zlib_rs::crc32::crc32(self.checksum, text);
        self.length = self.length.wrapping_add(text.len() as u32);
        let last = &text[text.len().saturating_sub(HISTORY)..];
        self.history.drain(..(self.history.len() + last.len()).saturating_sub(HISTORY));
        self.history.reserve_exact(last.len());
        self.history.extend_from_slice(last);
    }
}

impl BodyTransform for GzipEvents {
    fn write(&mut self, chunk: Bytes) -> Result<Bytes, Fault> {
        let mut output = self.output();
        let compressed = OF_WORKER.with_borrow_mut(|deflate| {
            deflate.reset();
            if !self.history.is_empty() {
                deflate.set_dictionary(&self.history).map_err(|error| io::Error::other(error.as_str()))?;
            }
            run(deflate, &chunk, DeflateFlush::SyncFlush, &mut output)
        });
        compressed.map_err(failed)?;
        self.remember(&chunk);
        Ok(output.into())
    }

    fn finish(&mut self, _trailers: &mut Option<HeaderMap>) -> Result<Bytes, Fault> {
        let (checksum, length) = (self.checksum.to_le_bytes(), self.length.to_le_bytes());
        Ok([&self.output()[..], &LAST_BLOCK, &checksum, &length].concat().into())
    }
}

fn deflate(window_bits: i32) -> Deflate {
    Deflate::new_with_config(DeflateConfig { level: LEVEL, window_bits, ..DeflateConfig::default() })
}

/// Passes all of `input` to an encoder, and appends all output that `flush` asks for.
fn run(deflate: &mut Deflate, mut input: &[u8], flush: DeflateFlush, output: &mut Vec<u8>) -> io::Result<()> {
    let mut buffer = [0; 8192];
    loop {
        let (read, written) = (deflate.total_in(), deflate.total_out());
        let status =
            deflate.compress(input, &mut buffer, flush).map_err(|it| io::Error::other(it.as_str()))?;
        let written = (deflate.total_out() - written) as usize;
        input = &input[(deflate.total_in() - read) as usize..];
        output.extend_from_slice(&buffer[..written]);
        // An encoder that has filled the buffer may have more.
        if status == Status::StreamEnd || (input.is_empty() && written < buffer.len()) {
            return Ok(());
        }
    }
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use super::*;

    #[test]
    fn event_streams_that_share_an_encoder_decode_to_their_own_text() {
        let mut random = fastrand::Rng::with_seed(35);
        let mut streams: [(GzipEvents, Vec<u8>, Vec<u8>); 3] = Default::default();
        for _ in 0..300 {
            // The last stream stays empty.
            let (stream, text, sent) = &mut streams[random.usize(..2)];
            let (length, letters) =
                ([1, 80, HISTORY, 20_000][random.usize(..4)], [2, 255][random.usize(..2)]);
            let chunk = Vec::from_iter((0..random.usize(1..=length)).map(|_| random.u8(..=letters)));
            text.extend(&chunk);
            sent.extend(stream.write(chunk.into()).unwrap());
            assert!(stream.history.capacity() <= HISTORY);
        }
        for (mut stream, text, mut sent) in streams {
            sent.extend(stream.finish(&mut None).unwrap());
            let mut decoded = Vec::new();
            flate2::read::GzDecoder::new(&sent[..]).read_to_end(&mut decoded).unwrap();
            assert!(decoded == text);
        }
    }
}
