//! Rewrites the messages of serde, which name Rust's types, in the words of people who write YAML.

use std::fmt::Display;

/// Returns the message of an error about one value, such as `must be a whole number, not the string "two"`. Messages that name no
/// type stay as they are.
pub fn message(error: &impl Display) -> String {
    let text = error.to_string();
    if text.starts_with("data did not match any variant of untagged enum") {
        // All of our untagged enums accept a number or a string.
        return "must be a whole number or a string".into();
    }
    if let Some(rest) = text.strip_prefix("unknown variant ") {
        return format!("unsupported value {rest}");
    }
    let parts = |prefix| text.strip_prefix(prefix).and_then(|rest: &str| rest.rsplit_once(", expected "));
    match (parts("invalid type: "), parts("invalid value: ")) {
        (Some((value, wanted)), _) => format!("must be {}, not {}", kind(wanted), found(value)),
        (_, Some((value, wanted))) => {
            format!("must be {}{}, not {}", kind(wanted), range(wanted), found(value))
        }
        _ => text,
    }
}

/// Describes the type that serde expected, in YAML's terms.
fn kind(wanted: &str) -> &str {
    match wanted {
        "i8" | "i16" | "i32" | "i64" | "u8" | "u16" | "u32" | "u64" | "usize" => "a whole number",
        "f32" | "f64" => "a number",
        "a boolean" => "true or false",
        "a sequence" => "a list",
        "a map" => "a mapping",
        "string or map" => "a string",
        "IntOrString" | "a 32-bit integer" => "a whole number or a string",
        "Quantity" => "a quantity such as 500m or 256Mi",
        "Time" | "MicroTime" => "a time such as 2026-01-31T12:00:00Z",
        // For the types of Kubernetes, serde's message has only the type's name.
        _ if wanted.starts_with("struct ") || wanted.starts_with(char::is_uppercase) => "a mapping",
        _ => wanted,
    }
}

/// Describes the range of an integer type, with a space in front. It is empty for other types.
fn range(wanted: &str) -> &'static str {
    match wanted {
        "u8" => " from 0 to 255",
        "u16" => " from 0 to 65535",
        "u32" => " from 0 to 4294967295",
        "i32" => " from -2147483648 to 2147483647",
        "u64" | "usize" => " that is not negative",
        "i64" => " of at most 18 digits",
        _ => "",
    }
}

/// Describes the value that serde got.
fn found(value: &str) -> String {
    let literal = ["integer ", "floating point ", "boolean "].iter().find_map(|it| value.strip_prefix(it));
    match (literal, value) {
        (Some(literal), _) => literal.trim_matches('`').into(),
        (_, "map") => "a mapping".into(),
        (_, "sequence") => "a list".into(),
        _ if value.starts_with("string ") => format!("the {value}"),
        _ => value.into(),
    }
}
