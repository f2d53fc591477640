//! How users say that the settings of another implementation need no replacement.

use std::collections::BTreeMap;

/// The annotation that, if `"true"`, tells Postern to ignore a foreign policy or an object's foreign annotations.
pub const IGNORE: &str = "postern.dev/ignore-foreign";

/// Returns whether an object's annotations tell Postern to ignore the annotations of other implementations.
pub fn are_ignored(all: &BTreeMap<String, String>) -> bool {
    all.get(IGNORE).is_some_and(|value| value == "true")
}
