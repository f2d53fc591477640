//! The lists of `rules.yaml`, which describes them.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde::Deserialize;
use serde_json::Value;

use super::samples::read;

pub static RULES: LazyLock<Rules> =
    LazyLock::new(|| serde_saphyr::from_str(&read("tests/cli/mutations/rules.yaml")).expect("valid rules"));

#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Rules {
    exceptions: Vec<Exception>,
    pub forbidden: Vec<String>,
    pub without_effect: Vec<String>,
    pub further_fields: BTreeMap<String, Vec<String>>,
    pub opposites: Vec<[Value; 2]>,
    pub unordered: Vec<String>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Exception {
    name: String,
    parts: Vec<String>,
    edits: Vec<String>,
}

impl Rules {
    /// Returns the name of an exception, if each change that an edit makes to the plans has one.
    pub fn exception(&self, edit: &str, changes: &[String]) -> Option<&str> {
        let of_change = |change: &String| {
            self.exceptions.iter().find(|it| any_matches(&it.parts, change) && any_matches(&it.edits, edit))
        };
        let all: Vec<&Exception> = changes.iter().map(of_change).collect::<Option<_>>()?;
        Some(&all.first()?.name)
    }
}

/// Returns whether there are no patterns, or the text has the pieces between the stars of one, in their order.
pub fn any_matches(patterns: &[String], text: &str) -> bool {
    let matches = |pattern: &String| {
        pattern.split('*').try_fold(text, |rest, piece| Some(rest.split_once(piece)?.1)).is_some()
    };
    patterns.is_empty() || patterns.iter().any(matches)
}
