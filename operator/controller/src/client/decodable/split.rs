//! Splits valid JSON into the texts of its items or fields. The values are only skipped over, which works at any depth.
//!
//! serde_json's `RawValue` cannot do this, because it refuses a value that contains its own reserved key.

use std::collections::BTreeMap;

use serde::de::IgnoredAny;
use serde_json::Deserializer;

/// Returns the items of a list; `None` for any other value.
pub fn items(json: &str) -> Option<Vec<&str>> {
    values(json.trim().strip_prefix('[')?.strip_suffix(']')?)
}

/// Returns the fields of a mapping; `None` for any other value, and if a key cannot be decoded.
pub fn fields(json: &str) -> Option<BTreeMap<String, &str>> {
    let parts = values(json.trim().strip_prefix('{')?.strip_suffix('}')?)?;
    parts.as_chunks().0.iter().map(|[key, value]| Some((serde_json::from_str(key).ok()?, *value))).collect()
}

/// Returns the values between the commas and colons of a text.
fn values(mut rest: &str) -> Option<Vec<&str>> {
    let mut values = Vec::new();
    loop {
        rest = rest.trim_start_matches([',', ':', ' ', '\t', '\r', '\n']);
        let mut stream = Deserializer::from_str(rest).into_iter::<IgnoredAny>();
        let Some(skipped) = stream.next() else { return Some(values) };
        skipped.ok()?;
        let (value, after) = rest.split_at(stream.byte_offset());
        values.push(value);
        rest = after;
    }
}
