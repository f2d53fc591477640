//! Writes names: shortened for generated objects, and listed for messages.

use std::fmt::Display;

/// Returns the FNV-1a hash of a text, which is the same on every machine and in every version.
pub fn hash(text: &str) -> u64 {
    text.bytes()
        .fold(0xcbf2_9ce4_8422_2325, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3))
}

/// Truncates `text` and appends a hash of `all`, within `longest` characters. The hash keeps truncated names distinct.
pub fn hashed(text: &str, all: &str, longest: usize) -> String {
    let hash = format!("{:08x}", hash(all) >> 32);
    let end = text.floor_char_boundary(longest - 1 - hash.len());
    format!("{}-{hash}", text[..end].trim_end_matches(['-', '.']))
}

/// Shortens a name to at most `longest` characters. `longest` must be at least ten.
pub fn short(name: &str, longest: usize) -> String {
    if name.len() <= longest { name.into() } else { hashed(name, name, longest) }
}

/// Lists names for a message, each in backticks.
pub fn quoted<T: Display>(names: impl IntoIterator<Item = T>) -> String {
    names.into_iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ")
}
