//! The attributes of a span, encoded as they are added. As messages, each would be two strings that a worker allocates and the
//! exporter's thread frees, which took most of the time of a span.

use std::ops::Range;

use opentelemetry_proto::tonic::trace::v1::Span;
use postern_config::AttributeSource;
use prost::{Message, length_delimiter_len};

use crate::telemetry::otlp::shortened;

/// A `Span` of OTLP in protobuf that has nothing but attributes.
pub(super) struct Attributes(Vec<u8>);

/// What precedes fields in protobuf: their number, and whether a length (2) or a number (0) follows.
const SPAN_ATTRIBUTES: u8 = 9 << 3 | 2;
const KEY: u8 = 1 << 3 | 2;
const VALUE: u8 = 2 << 3 | 2;
const STRING_VALUE: u8 = 1 << 3 | 2;
const INT_VALUE: u8 = 3 << 3;
/// The bytes that most spans do not exceed.
const CAPACITY: usize = 768;

impl Attributes {
    pub(super) fn new() -> Self {
        Self(Vec::with_capacity(CAPACITY))
    }

    /// Adds a text, of which no more than a kibibyte is kept.
    pub(super) fn text(&mut self, key: &str, value: &str) {
        let value = shortened(value);
        self.begin(key, field_length(value.len()));
        self.field(STRING_VALUE, value.len());
        self.0.extend_from_slice(value.as_bytes());
    }

    pub(super) fn number(&mut self, key: &str, value: usize) {
        self.begin(key, 1 + length_delimiter_len(value));
        self.field(INT_VALUE, value);
    }

    /// Adds the attributes that the configuration asks for, in place of others with their keys.
    pub(super) fn customize(&mut self, custom: &[(String, AttributeSource)]) {
        for (key, source) in custom {
            match source {
                AttributeSource::Literal(text) => {
                    self.remove(key);
                    self.text(key, text);
                }
                AttributeSource::Attribute(other) => {
                    let Some(value) = self.find(other).map(|(_, value)| value.to_vec()) else { continue };
                    self.remove(key);
                    self.begin(key, value.len());
                    self.0.extend_from_slice(&value);
                }
                AttributeSource::Header(_) => {}
            }
        }
    }

    /// Returns where the first attribute with this key is, and its encoded value.
    fn find(&self, key: &str) -> Option<(Range<usize>, &[u8])> {
        let mut rest = self.0.as_slice();
        loop {
            let start = self.0.len() - rest.len();
            let mut attribute = take_field(&mut rest)?;
            if take_field(&mut attribute)? == key.as_bytes() {
                return Some((start..self.0.len() - rest.len(), take_field(&mut attribute)?));
            }
        }
    }

    fn remove(&mut self, key: &str) {
        while let Some((place, _)) = self.find(key) {
            self.0.drain(place);
        }
    }

    /// Takes them, and returns them with the other fields of their span. In protobuf, a message that follows another is merged
    /// with it.
    pub(super) fn take_with(&mut self, others: &Span) -> Vec<u8> {
        let mut span = std::mem::take(&mut self.0);
        // A vector grows as far as it has to.
        let _ = others.encode(&mut span);
        span
    }

    /// Writes what precedes a value of so many bytes.
    fn begin(&mut self, key: &str, value_length: usize) {
        self.field(SPAN_ATTRIBUTES, field_length(key.len()) + field_length(value_length));
        self.field(KEY, key.len());
        self.0.extend_from_slice(key.as_bytes());
        self.field(VALUE, value_length);
    }

    /// Writes a tag with its length or its number, which have the same form.
    fn field(&mut self, tag: u8, number: usize) {
        self.0.push(tag);
        let _ = prost::encode_length_delimiter(number, &mut self.0);
    }
}

/// Takes a field that has a length from the front of `bytes`, and returns its content; `None` if there is none.
fn take_field<'a>(bytes: &mut &'a [u8]) -> Option<&'a [u8]> {
    let _tag = bytes.split_off_first()?;
    let length = prost::decode_length_delimiter(&mut *bytes).ok()?;
    bytes.split_off(..length)
}

/// Returns the bytes of a field with a content of this length.
fn field_length(length: usize) -> usize {
    1 + length_delimiter_len(length) + length
}

#[cfg(test)]
mod tests {
    use opentelemetry_proto::tonic::common::v1::any_value::Value;

    use super::*;
    use crate::telemetry::otlp::{attribute, with_value};

    #[test]
    fn custom_attributes_replace_and_copy_others() {
        let (long, mut attributes) = ("x".repeat(300), Attributes::new());
        attributes.text("url.path", &long);
        attributes.text("secret", "a");
        attributes.number("server.port", 443);
        attributes.customize(&[
            ("secret".into(), AttributeSource::Literal("hidden".into())),
            ("port".into(), AttributeSource::Attribute("server.port".into())),
            ("url.path".into(), AttributeSource::Attribute("url.path".into())),
            ("port".into(), AttributeSource::Attribute("absent".into())),
        ]);
        let span = Span::decode(attributes.take_with(&Span::default()).as_slice()).expect("a span");
        let port = |key| with_value(key, Value::IntValue(443));
        assert_eq!(
            span.attributes,
            [port("server.port"), attribute("secret", "hidden"), port("port"), attribute("url.path", &long)]
        );
    }

    #[test]
    fn span_is_decoded_with_attributes_of_any_length() {
        for length in (0..300).chain([1023, 1024, 1025, 16_384, 70_000]) {
            let (text, mut attributes) =
                ("é".repeat(length / 2) + &"x".repeat(length % 2), Attributes::new());
            attributes.text("url.path", &text);
            attributes.number("server.port", length);
            let mut span = Span { name: "GET".into(), end_time_unix_nano: 7, ..Span::default() };
            let encoded = attributes.take_with(&span);
            let number = Value::IntValue(length.try_into().expect("a small number"));
            span.attributes = vec![attribute("url.path", &text), with_value("server.port", number)];
            assert_eq!(Span::decode(encoded.as_slice()), Ok(span));
        }
    }
}
