//! Bodies in base64, as the text form of gRPC-Web has them: padding may stand wherever the sender has paused.

use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, STANDARD_PAD_INDIFFERENT};
use bytes::Bytes;
use http::HeaderMap;

use super::BodyTransform;
use crate::codec::fault::Fault;

/// Encodes a body.
#[derive(Default)]
pub(crate) struct Base64Encoder {
    /// Up to two bytes that do not fill a group of three.
    held: Vec<u8>,
}

/// Decodes a body. Line ends are ignored, and the last padding may be missing.
#[derive(Default)]
pub(crate) struct Base64Decoder {
    /// Up to three characters that do not fill a group of four.
    held: Vec<u8>,
}

impl BodyTransform for Base64Encoder {
    fn write(&mut self, chunk: Bytes) -> Result<Bytes, Fault> {
        Ok(STANDARD.encode(whole_groups(&mut self.held, chunk.iter().copied(), 3)).into())
    }

    fn flush(&mut self) -> Result<Bytes, Fault> {
        Ok(STANDARD.encode(std::mem::take(&mut self.held)).into())
    }

    fn finish(&mut self, _: &mut Option<HeaderMap>) -> Result<Bytes, Fault> {
        self.flush()
    }
}

impl BodyTransform for Base64Decoder {
    fn write(&mut self, chunk: Bytes) -> Result<Bytes, Fault> {
        let text = chunk.iter().copied().filter(|byte| !matches!(byte, b'\r' | b'\n'));
        decode(&whole_groups(&mut self.held, text, 4))
    }

    fn finish(&mut self, _: &mut Option<HeaderMap>) -> Result<Bytes, Fault> {
        decode(&std::mem::take(&mut self.held))
    }
}

/// Returns the whole groups of `held` and `more`, and leaves the rest in `held`.
fn whole_groups(held: &mut Vec<u8>, more: impl Iterator<Item = u8>, group: usize) -> Vec<u8> {
    let mut all = std::mem::take(held);
    all.extend(more);
    *held = all.split_off(all.len() - all.len() % group);
    all
}

/// Decodes text that begins with a group. Each group with padding ends a part that is decoded by itself.
fn decode(mut text: &[u8]) -> Result<Bytes, Fault> {
    let mut decoded = Vec::with_capacity(text.len() / 4 * 3 + 3);
    while !text.is_empty() {
        let end = memchr::memchr(b'=', text).map_or(text.len(), |padding| padding / 4 * 4 + 4);
        let (part, rest) = text.split_at(end.min(text.len()));
        let outcome = STANDARD_PAD_INDIFFERENT.decode_vec(part, &mut decoded);
        outcome.map_err(|_| Fault::Malformed("the request body is not base64"))?;
        text = rest;
    }
    Ok(decoded.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decoded(text: &str, piece: usize) -> Result<Vec<u8>, Fault> {
        let (mut decoder, mut all) = (Base64Decoder::default(), Vec::new());
        for piece in text.as_bytes().chunks(piece) {
            all.extend(decoder.write(Bytes::copy_from_slice(piece))?);
        }
        all.extend(decoder.finish(&mut None)?);
        Ok(all)
    }

    #[test]
    fn text_is_decoded_alike_however_it_arrives_and_wherever_it_is_padded() {
        for text in ["YWJjZGVmZw==", "YQ==YmM=ZGVmZw==", "YWJj\r\nZGVm\nZw\n"] {
            for piece in 1..=text.len() {
                assert_eq!(
                    decoded(text, piece).expect("base64"),
                    b"abcdefg",
                    "{text:?} in pieces of {piece}"
                );
            }
        }
    }

    #[test]
    fn text_that_is_not_base64_is_malformed() {
        for text in ["YWJjZ", "YW!j", "=AAA", "YQ=A", "Y===", "====", "YQ===", "YW j"] {
            for piece in 1..=text.len() {
                assert!(decoded(text, piece).is_err(), "{text:?} in pieces of {piece}");
            }
        }
    }

    #[test]
    fn encoder_pads_only_when_it_is_flushed() {
        let mut encoder = Base64Encoder::default();
        let parts = [
            encoder.write("ab".into()),
            encoder.write("cd".into()),
            encoder.flush(),
            encoder.flush(),
            encoder.write("ef".into()),
            encoder.finish(&mut None),
        ];
        assert_eq!(parts.map(|part| part.expect("text")), ["", "YWJj", "ZA==", "", "", "ZWY="]);
    }
}
