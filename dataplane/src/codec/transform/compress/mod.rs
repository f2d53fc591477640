//! Compresses a response body with gzip, Brotli or Zstandard.
//!
//! These call the libraries directly. pingora's encoders cannot flush, so an event would wait for the end of its stream, and its
//! Brotli encoder never ends a stream. A test below shows both.

mod gzip;

use std::io::{self, Write};

use bytes::Bytes;
use http::HeaderMap;
use postern_config::Encoding;
use zstd::stream::raw::CParameter;

use self::gzip::Gzip;
pub(crate) use self::gzip::GzipEvents;
use super::BodyTransform;
use crate::codec::fault::Fault;
use crate::net::EncoderClaim;

/// Fast levels, because most responses are compressed anew. Higher ones cost several times as much for a few percent.
const BROTLI_QUALITY: u32 = 4;
const ZSTD_LEVEL: i32 = 3;
/// The windows of Brotli and Zstandard have 128 KiB. They decide most of an encoder's memory.
const WINDOW_BITS: u32 = 17;

/// A body on its way through an encoder.
pub(crate) struct Compressor {
    /// `None` once the body has ended, so that a client that reads slowly holds no encoder.
    running: Option<(Encoder, EncoderClaim)>,
    /// Whether the encoder may hold back input. Flushing without any would send empty blocks.
    has_input: bool,
}

enum Encoder {
    Gzip(Gzip),
    Brotli(Box<brotli::CompressorWriter<Vec<u8>>>),
    Zstd(zstd::Encoder<'static, Vec<u8>>),
}

impl Compressor {
    /// Returns about how many bytes an encoder allocates at most.
    pub(crate) fn memory(encoding: Encoding) -> usize {
        match encoding {
            Encoding::Gzip => 384 << 10,
            Encoding::Zstd => 1152 << 10,
            Encoding::Brotli => 1536 << 10,
        }
    }

    /// Starts a body whose `length` may be known. `claim` is for [`Self::memory`]. Fails if a library cannot allocate.
    pub(crate) fn new(encoding: Encoding, length: Option<u64>, claim: EncoderClaim) -> io::Result<Self> {
        let encoder = match encoding {
            Encoding::Gzip => Encoder::Gzip(Gzip::new()),
            Encoding::Brotli => Encoder::Brotli(Box::new(brotli::CompressorWriter::new(
                Vec::new(),
                4096,
                BROTLI_QUALITY,
                WINDOW_BITS,
            ))),
            Encoding::Zstd => {
                let mut encoder = zstd::Encoder::new(Vec::new(), ZSTD_LEVEL)?;
                encoder.set_parameter(CParameter::WindowLog(WINDOW_BITS))?;
                // The tables of this level are made for a window of 2 MiB.
                encoder.set_parameter(CParameter::HashLog(15))?;
                encoder.set_parameter(CParameter::ChainLog(14))?;
                encoder.set_pledged_src_size(length)?;
                Encoder::Zstd(encoder)
            }
        };
        Ok(Self { running: Some((encoder, claim)), has_input: false })
    }

    /// Runs one step of the encoder, and returns the output.
    fn step(&mut self, step: impl FnOnce(&mut dyn Write) -> io::Result<()>) -> Result<Bytes, Fault> {
        let output = match &mut self.running {
            Some((Encoder::Gzip(it), _)) => step(it).map(|()| &mut it.output),
            Some((Encoder::Brotli(it), _)) => step(it).map(|()| it.get_mut()),
            Some((Encoder::Zstd(it), _)) => step(it).map(|()| it.get_mut()),
            None => return Ok(Bytes::new()),
        };
        output.map(|output| std::mem::take(output).into()).map_err(failed)
    }
}

impl BodyTransform for Compressor {
    fn write(&mut self, chunk: Bytes) -> Result<Bytes, Fault> {
        self.has_input |= !chunk.is_empty();
        self.step(|encoder| encoder.write_all(&chunk))
    }

    fn flush(&mut self) -> Result<Bytes, Fault> {
        if std::mem::take(&mut self.has_input) {
            self.step(|encoder| encoder.flush())
        } else {
            Ok(Bytes::new())
        }
    }

    fn finish(&mut self, _trailers: &mut Option<HeaderMap>) -> Result<Bytes, Fault> {
        let output = match self.running.take() {
            Some((Encoder::Gzip(it), _)) => it.finish(),
            Some((Encoder::Brotli(it), _)) => Ok(it.into_inner()),
            Some((Encoder::Zstd(it), _)) => it.finish(),
            None => Ok(Vec::new()),
        };
        output.map(Bytes::from).map_err(failed)
    }
}

/// An encoder that writes to memory fails only if the body has another length than it was told.
fn failed(error: io::Error) -> Fault {
    Fault::Upstream(format!("the body cannot be compressed: {error}"))
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use pingora::protocols::http::compression::Algorithm;

    /// When this fails, pingora's encoders may be able to replace ours.
    #[test]
    fn encoders_of_pingora_hold_back_events_and_never_end_a_brotli_stream() {
        let event = b"data: the first event of a stream\n\n";
        for algorithm in [Algorithm::Gzip, Algorithm::Brotli, Algorithm::Zstd] {
            let sent = algorithm.compressor(4).unwrap().encode(event, false).unwrap();
            assert!(sent.len() <= 10, "{algorithm:?} sends more than a header");
        }
        let ended = Algorithm::Brotli.compressor(4).unwrap().encode(event, true).unwrap();
        assert!(brotli::Decompressor::new(&ended[..], 4096).read_to_end(&mut Vec::new()).is_err());
    }
}
