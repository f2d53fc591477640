//! The value of a setting for programs and for people, and how sizes and durations are written in it.

use std::time::Duration;

use postern_config::{StatusRange, Timeouts};
use serde::Serialize;
use serde_json::Value;

/// The value of a setting. It does not depend on which policy has it, or on how that policy spells it.
#[derive(Clone, Debug, Eq, PartialEq, Serialize)]
pub struct Described {
    /// The value with the field names of the API and with its defaults. Sizes are in bytes.
    pub value: Value,
    /// The value for people, in one or more parts.
    pub description: Vec<String>,
    /// Whether the value does the same as no setting at all, as a `requestBody.max` of 0 does.
    #[serde(skip)]
    pub is_neutral: bool,
}

impl Described {
    /// Creates a setting's value without its `null` fields, described by `parts`. Without `parts`, the setting has no effect, and
    /// the text `neutral` is its description.
    pub(super) fn new(mut value: Value, parts: impl IntoIterator<Item = String>, neutral: &str) -> Self {
        remove_nulls(&mut value);
        let parts = Vec::from_iter(parts);
        let is_neutral = parts.is_empty();
        Self { value, description: if is_neutral { vec![neutral.into()] } else { parts }, is_neutral }
    }
}

fn remove_nulls(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|_, field| !field.is_null());
            fields.values_mut().for_each(remove_nulls);
        }
        Value::Array(items) => items.iter_mut().for_each(remove_nulls),
        _ => {}
    }
}

/// Joins the phrases that are not `None` with commas; `None` if there is none.
pub(super) fn sentence(phrases: impl IntoIterator<Item = Option<String>>) -> Option<String> {
    Some(Vec::from_iter(phrases.into_iter().flatten()).join(", ")).filter(|text| !text.is_empty())
}

/// Returns a size with the largest unit that keeps it exact: `10Mi`, `5M` or `1234 bytes`.
pub fn size(bytes: u64) -> String {
    let units = [
        (1 << 30, "Gi"),
        (1_000_000_000, "G"),
        (1 << 20, "Mi"),
        (1_000_000, "M"),
        (1 << 10, "Ki"),
        (1000, "k"),
    ];
    match units.into_iter().find(|(unit, _)| bytes > 0 && bytes.is_multiple_of(*unit)) {
        Some((unit, suffix)) => format!("{}{suffix}", bytes / unit),
        None => format!("{bytes} bytes"),
    }
}

/// Returns a duration as the API writes it: `500ms`, `90s` or `5m`. A disabled timeout is `0s`.
pub(super) fn duration(duration: Duration) -> String {
    if duration.is_zero() || duration == Timeouts::UNLIMITED {
        return "0s".into();
    }
    postern_config::durations::format(duration)
}

/// Lists ranges of status codes, as in `404, 500-599`.
pub(super) fn statuses(ranges: &[StatusRange]) -> String {
    Vec::from_iter(ranges.iter().map(ToString::to_string)).join(", ")
}
