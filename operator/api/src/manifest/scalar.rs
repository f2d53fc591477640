//! Resolves plain YAML scalars as Kubernetes' own parser does (sigs.k8s.io/yaml, YAML 1.1).
//!
//! `yes`, `on` and `y` are booleans, `0777` is octal, `0x1F` and `1_000` are numbers, unless they are quoted.
//! Dates stay text.

use serde_json::Number;

use super::base64;
use super::tree::Content;

/// Resolves a plain scalar without a tag.
pub fn plain(text: &str) -> Content {
    match text {
        "" | "~" | "null" | "Null" | "NULL" => Content::Null,
        "y" | "Y" | "yes" | "Yes" | "YES" | "true" | "True" | "TRUE" | "on" | "On" | "ON" => {
            Content::Bool(true)
        }
        "n" | "N" | "no" | "No" | "NO" | "false" | "False" | "FALSE" | "off" | "Off" | "OFF" => {
            Content::Bool(false)
        }
        ".nan" | ".NaN" | ".NAN" | ".inf" | ".Inf" | ".INF" | "+.inf" | "+.Inf" | "+.INF" | "-.inf"
        | "-.Inf" | "-.INF" => NOT_IN_JSON,
        _ => number(text).unwrap_or_else(|| Content::Text(text.into())),
    }
}

/// Resolves a scalar with a tag of YAML itself (`!!int` without its `!!`).
pub fn tagged(tag: &str, text: &str) -> Content {
    let meaning = plain(text);
    match (tag, &meaning) {
        ("str", _) => Content::Text(text.into()),
        ("null", Content::Null) | ("bool", Content::Bool(_)) => meaning,
        ("int", Content::Number(number)) if number.is_i64() || number.is_u64() => meaning,
        ("float", Content::Number(_)) => meaning,
        ("null" | "bool" | "int" | "float", _) => {
            Content::Bad("the value does not match the type of its YAML tag")
        }
        ("binary", _) => base64::decode(text)
            .map_or(Content::Bad("the value is tagged !!binary but is not valid base64"), |bytes| {
                Content::Text(String::from_utf8_lossy(&bytes).into())
            }),
        // goyaml leaves the text of all other tags as it is.
        _ => Content::Text(text.into()),
    }
}

const NOT_IN_JSON: Content = Content::Bad("infinity and NaN are not valid in Kubernetes objects");

/// Parses a number as goyaml's `resolve` does, which has no base 60 either.
fn number(text: &str) -> Option<Content> {
    let first = *text.as_bytes().first()?;
    if first == b'.' {
        return float(text);
    }
    if !(first.is_ascii_digit() || first == b'-' || first == b'+') {
        return None;
    }
    let plain = text.replace('_', "");
    integer(&plain).or_else(|| float(&plain))
}

/// Parses an integer as Go's `strconv.ParseInt(text, 0, 64)` does, then `ParseUint`.
fn integer(text: &str) -> Option<Content> {
    let (negative, digits) = match text.as_bytes().first()? {
        b'-' => (true, &text[1..]),
        b'+' => (false, &text[1..]),
        _ => (false, text),
    };
    let lower = digits.to_ascii_lowercase();
    let (radix, digits) = if let Some(rest) = lower.strip_prefix("0x") {
        (16, rest)
    } else if let Some(rest) = lower.strip_prefix("0b") {
        (2, rest)
    } else if let Some(rest) = lower.strip_prefix("0o") {
        (8, rest)
    } else if lower.len() > 1 && lower.starts_with('0') {
        (8, &lower[1..])
    } else {
        (10, lower.as_str())
    };
    // `from_str_radix` accepts a sign of its own.
    if digits.is_empty() || !digits.bytes().all(|byte| byte.is_ascii_alphanumeric()) {
        return None;
    }
    let number = u64::from_str_radix(digits, radix).ok()?;
    if !negative {
        return Some(Content::Number(number.into()));
    }
    i64::try_from(-i128::from(number)).ok().map(|number| Content::Number(number.into()))
}

/// Parses a float as goyaml does: `^[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?$`
fn float(text: &str) -> Option<Content> {
    let shape = |byte: u8| byte.is_ascii_digit() || matches!(byte, b'.' | b'e' | b'E' | b'+' | b'-');
    if !text.bytes().all(shape) || !text.bytes().any(|byte| byte.is_ascii_digit()) {
        return None;
    }
    text.parse::<f64>().ok().filter(|number| number.is_finite()).and_then(from_float).map(Content::Number)
}

/// Converts to a JSON number. JSON has one type for them: 80.0 and 8e1 are 80.
pub(super) fn from_float(number: f64) -> Option<Number> {
    /// The first integer above which not all integers can be represented.
    const EXACT: f64 = 9_007_199_254_740_992.0;
    if number.fract() == 0.0 && number.abs() <= EXACT {
        #[expect(clippy::cast_possible_truncation, reason = "whole and within 53 bits")]
        return Some((number as i64).into());
    }
    Number::from_f64(number)
}
