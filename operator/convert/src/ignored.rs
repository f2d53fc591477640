//! How users say that the settings of another implementation need no replacement.

use std::collections::BTreeMap;

/// The annotation which says that Postern does not need a policy, or the other annotations of an object, if it is `"true"`.
pub const IGNORE: &str = "postern.dev/ignore-foreign";

/// Returns whether these annotations say that Postern does not need those of other implementations.
pub fn are_ignored(all: &BTreeMap<String, String>) -> bool {
    all.get(IGNORE).is_some_and(|value| value == "true")
}
