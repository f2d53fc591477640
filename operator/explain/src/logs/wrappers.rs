//! Removes what log collectors and viewers put around a line.

use super::escapes::{find, unescape};
use super::pairs;
use super::values::split_timestamp;

/// The keys under which Fluent Bit, logcli, stern and journalctl have the line in their JSON.
const KEYS: [&[u8]; 4] = [b"log", b"line", b"message", b"MESSAGE"];

/// Returns a line without the outermost envelope or prefix of a log collector, if it has one.
pub(super) fn content(line: &[u8]) -> Option<Vec<u8>> {
    let line = line.trim_ascii();
    if let Some(pairs) = pairs::of_json(line) {
        let (_, text) = KEYS.iter().find_map(|wanted| pairs.iter().find(|(key, _)| key == wanted))?;
        return Some(unescape(text));
    }
    after_labels(line).or_else(|| after_prefix(line)).map(Vec::from)
}

/// Reads `TIME {app="nginx"} LINE`, the default of logcli.
fn after_labels(line: &[u8]) -> Option<&[u8]> {
    let mut rest = split_timestamp(line)?.1.strip_prefix(b"{").filter(|rest| !rest.starts_with(b"\""))?;
    loop {
        let (passed, after) = rest.split_at(memchr::memchr2(b'"', b'}', rest)? + 1);
        if passed.ends_with(b"}") {
            return Some(after.trim_ascii_start());
        }
        rest = after.get(find(after, b"\"", true)? + 1..)?;
    }
}

/// Returns the JSON object that follows a text prefix, or that is in Fluent Bit's `TAG: [TIME, JSON]`. The prefix must have no
/// quote: JSON after a quote could be part of a logged value, which a client can forge.
fn after_prefix(line: &[u8]) -> Option<&[u8]> {
    let start = line[..memchr::memchr(b'"', line)?].trim_ascii_end().strip_suffix(b"{")?.len();
    let json = &line[start..];
    (start > 0).then(|| json.strip_suffix(b"]").unwrap_or(json))
}
