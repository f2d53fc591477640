//! Reads the keys of ingress-nginx's ConfigMap, and records whether each is supported.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use postern_api::nearest::is_typo_of;

use crate::Verdict;
use crate::ingress_nginx::annotations::boolean;

/// The data of ingress-nginx's ConfigMap. Reading a key marks it as supported.
pub(super) struct Keys<'a> {
    pub(super) data: &'a BTreeMap<String, String>,
    pub(super) verdicts: BTreeMap<&'static str, Verdict>,
}

impl<'a> Keys<'a> {
    pub(super) fn new(data: &'a BTreeMap<String, String>) -> Self {
        Self { data, verdicts: BTreeMap::new() }
    }

    /// Returns the value of a ConfigMap key, unless it is empty.
    pub(super) fn text(&mut self, key: &'static str) -> Option<&'a str> {
        let value = self.data.get(key)?.trim();
        self.verdicts.entry(key).or_insert(Verdict::Kept);
        Some(value).filter(|value| !value.is_empty())
    }

    /// Parses the value of a ConfigMap key. `expected` describes the valid values, for the message about an invalid one.
    pub(super) fn parsed<T>(
        &mut self,
        key: &'static str,
        expected: &str,
        parse: impl FnOnce(&'a str) -> Option<T>,
    ) -> Option<T> {
        let parsed = parse(self.text(key)?);
        if parsed.is_none() {
            self.changed(key, format!("its value cannot be used, so the default applies: use {expected}"));
        }
        parsed
    }

    /// Returns whether a ConfigMap key is true.
    pub(super) fn is_on(&mut self, key: &'static str, default: bool) -> bool {
        self.parsed(key, "`true` or `false`", boolean).unwrap_or(default)
    }

    /// Returns the value of a ConfigMap key, if it is a number in a range.
    pub(super) fn number(&mut self, key: &'static str, range: RangeInclusive<i32>) -> Option<i32> {
        let expected = format!("a number from {} to {}", range.start(), range.end());
        self.parsed(key, &expected, |text| text.parse().ok().filter(|number| range.contains(number)))
    }

    /// Records that a ConfigMap key has another effect than in ingress-nginx.
    pub(super) fn changed(&mut self, key: &'static str, what: impl Into<String>) {
        self.verdicts.insert(key, Verdict::Changed(what.into()));
    }

    /// Returns advice if a key is missing and another key looks like a misspelling of it.
    pub(super) fn misspelling_of(&self, key: &str) -> Option<String> {
        let mut others = self.data.keys().filter(|_| !self.data.contains_key(key));
        let other = others.find(|other| is_typo_of(other, key))?;
        Some(format!("`{other}` in the ConfigMap looks like a misspelled `{key}`: correct or remove it"))
    }
}
