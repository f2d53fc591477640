//! The words of a document, which show what it was about even when its structure is broken.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use crate::nearest::is_typo_of;

/// No name of a kind or field has more letters.
const LONGEST_NAME: usize = 32;

/// The words of a text, in lower case.
#[derive(Clone, Debug, Default)]
pub(crate) struct Words {
    /// Runs of letters, each with how often it occurs.
    counts: BTreeMap<String, usize>,
    dotted: BTreeSet<String>,
}

impl Words {
    /// Collects the words of YAML lines, except for lines that are comments.
    pub(crate) fn of_lines(lines: &[&str]) -> Self {
        let mut words = Self::default();
        lines.iter().filter(|line| !line.trim_start().starts_with('#')).for_each(|line| words.add(line));
        words
    }

    /// Collects the words of all keys and strings.
    pub(crate) fn of_value(value: &Value) -> Self {
        let (mut words, mut open) = (Self::default(), vec![value]);
        while let Some(value) = open.pop() {
            match value {
                Value::String(text) => words.add(text),
                Value::Array(items) => open.extend(items),
                Value::Object(fields) => {
                    fields.keys().for_each(|name| words.add(name));
                    open.extend(fields.values());
                }
                _ => {}
            }
        }
        words
    }

    /// Adds the words of a text.
    pub(crate) fn add(&mut self, text: &str) {
        split(text).for_each(|word| *self.counts.entry(word).or_default() += 1);
        let runs = text.split(|letter: char| !letter.is_ascii_alphanumeric() && !"*./-_".contains(letter));
        self.dotted.extend(runs.filter(|run| run.contains('.')).map(str::to_ascii_lowercase));
    }

    /// Returns the whole names that have a dot, such as hosts and annotations.
    pub(crate) fn dotted(&self) -> impl Iterator<Item = &str> {
        self.dotted.iter().map(String::as_str)
    }

    /// Returns how often a name occurs, with or without a typo.
    pub(crate) fn count(&self, name: &str) -> usize {
        self.counts.iter().filter(|(word, _)| is_typo_of(word, name)).map(|(_, count)| count).sum()
    }

    /// Returns whether any of these names occurs, with or without a typo.
    pub(crate) fn has_any(&self, names: &[&str]) -> bool {
        names.iter().any(|name| self.count(name) > 0)
    }

    /// Returns whether all words of a text occur exactly.
    pub(crate) fn has_exactly(&self, text: &str) -> bool {
        split(text).all(|word| self.counts.contains_key(&word))
    }
}

fn split(text: &str) -> impl Iterator<Item = String> {
    let runs = text.split(|letter: char| !letter.is_ascii_alphabetic());
    runs.filter(|run| (1..=LONGEST_NAME).contains(&run.len())).map(str::to_ascii_lowercase)
}
