//! The keys and kinds of a document, which show what it is about even when its structure is broken.

use std::collections::BTreeSet;

use crate::kinds::Kind;
use serde_json::Value;

/// The keys with which a rule of a route can begin, after its name.
const RULE_KEYS: [&str; 6] = ["backendRefs", "filters", "matches", "retry", "sessionPersistence", "timeouts"];

/// The keys of a document at any depth, exactly as they are written.
#[derive(Clone, Debug, Default)]
pub struct Keys {
    /// The keys, and the values of `kind` and `type`.
    names: BTreeSet<String>,
    /// The kinds of the text's objects: each `kind` next to `apiVersion` or before `metadata`, unlike that of a reference.
    declared: BTreeSet<String>,
    /// The keys so far, such as `backendRefs` or `requestRedirect`, of the route rule that is being read.
    rule: BTreeSet<String>,
    has_blocking_rule: bool,
    previous: Key,
}

#[derive(Clone, Debug, Default)]
struct Key {
    name: String,
    value: String,
    begins_item: bool,
}

impl Keys {
    /// Collects the keys of lines that need not be valid YAML. A line's first word counts too, since it may have lost its colon.
    pub(crate) fn of_lines(lines: &[&str]) -> Self {
        let (mut keys, mut begins_item) = (Self::default(), false);
        for line in lines.iter().filter(|line| !line.trim_start().starts_with('#')) {
            let (mut rest, mut is_first) = (line.split(" #").next().unwrap_or_default(), true);
            while !rest.is_empty() {
                let [gap, word, after] = next_word(rest);
                begins_item |= gap.contains(['-', '{']);
                if !word.is_empty()
                    && (is_first || after.trim_start_matches(['"', '\'', ' ']).starts_with(':'))
                {
                    keys.add(word, next_word(after)[1], std::mem::take(&mut begins_item));
                }
                (rest, is_first) = (after, false);
            }
        }
        keys
    }

    /// Collects the keys of a value.
    pub fn of_value(value: &Value) -> Self {
        let (mut keys, mut open) = (Self::default(), vec![value]);
        while let Some(value) = open.pop() {
            open.extend(value.as_array().into_iter().flatten());
            for (name, field) in value.as_object().into_iter().flatten() {
                keys.add_name(name, field.as_str().unwrap_or_default());
                open.push(field);
            }
        }
        keys
    }

    /// Adds the next key in the order of the text. `begins_item` is true for the first key of a list item.
    pub(crate) fn add(&mut self, name: &str, value: &str, begins_item: bool) {
        self.add_name(name, value);
        let value = if name == "kind" { value } else { "" };
        let previous = std::mem::replace(
            &mut self.previous,
            Key { name: name.into(), value: value.into(), begins_item },
        );
        if matches!(
            (previous.name.as_str(), name),
            ("apiVersion", "kind") | ("kind", "apiVersion" | "metadata")
        ) {
            self.declared.insert(previous.value + value);
        }
        let is_first = begins_item || previous.begins_item && previous.name == "name";
        if RULE_KEYS.contains(&name) && is_first || name == "matches" && self.rule.contains(name) {
            self.has_blocking_rule = self.has_blocking_rule();
            self.rule.clear();
        }
        if RULE_KEYS.contains(&name) || name == "requestRedirect" {
            self.rule.insert(name.into());
        }
    }

    fn add_name(&mut self, name: &str, value: &str) {
        self.names.insert(name.into());
        self.names.extend(["kind", "type"].contains(&name).then(|| value.into()));
    }

    /// Returns the keys, and the values of `kind` and `type`.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.names.iter().map(String::as_str)
    }

    /// Returns whether any of these is among the [names](Self::names).
    pub fn has_any(&self, names: &[&str]) -> bool {
        names.iter().any(|name| self.names.contains(*name))
    }

    /// Returns whether the text has an object of this kind.
    pub(crate) fn declares(&self, kind: Kind) -> bool {
        self.declared.contains(kind.as_str())
    }

    /// Returns whether the text has a rule that blocks its matches, by neither forwarding nor redirecting them.
    pub(crate) fn has_blocking_rule(&self) -> bool {
        let has_action = self.rule.contains("backendRefs") || self.rule.contains("requestRedirect");
        self.has_blocking_rule || !self.rule.is_empty() && !has_action
    }
}

/// Splits a text into what precedes its first word, that word, and the rest.
fn next_word(text: &str) -> [&str; 3] {
    let (gap, rest) =
        text.split_at(text.find(|it: char| it.is_ascii_alphanumeric() || it == '/').unwrap_or(text.len()));
    let end = rest.find(|it: char| !it.is_ascii_alphanumeric() && !"./-_".contains(it)).unwrap_or(rest.len());
    [gap, &rest[..end], &rest[end..]]
}
