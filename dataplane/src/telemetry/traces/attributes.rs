//! The attributes of a span, encoded as they are added. As messages, each would be two strings that a worker allocates and the
//! exporter's thread frees, which took most of the time of a span.

use opentelemetry_proto::tonic::common::v1::KeyValue;
use opentelemetry_proto::tonic::trace::v1::Span;
use postern_config::AttributeSource;
use prost::{Message, length_delimiter_len};

use crate::telemetry::otlp::{attribute, shortened};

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

    /// Adds those that the configuration asks for, in place of others with their keys.
    pub(super) fn customize(&mut self, custom: Vec<(String, AttributeSource)>) {
        // It was encoded here.
        let mut span = Span::decode(self.0.as_slice()).unwrap_or_default();
        for (key, source) in custom {
            let found = match source {
                AttributeSource::Literal(text) => Some(attribute(&key, &text)),
                AttributeSource::Attribute(other) => {
                    span.attributes.iter().find(|it| it.key == other).cloned()
                }
                AttributeSource::Header(_) => None,
            };
            if let Some(found) = found {
                span.attributes.retain(|it| it.key != key);
                span.attributes.push(KeyValue { key, ..found });
            }
        }
        self.0 = span.encode_to_vec();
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

/// Returns the bytes of a field with a content of this length.
fn field_length(length: usize) -> usize {
    1 + length_delimiter_len(length) + length
}

#[cfg(test)]
mod tests {
    use opentelemetry_proto::tonic::common::v1::any_value::Value;

    use super::*;
    use crate::telemetry::otlp::with_value;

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
