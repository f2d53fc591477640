//! Validation rules that several kinds share, and helpers to say where a rule is violated.

use super::super::tree::Node;
use super::{RelativePath, Step};

/// Returns a violation at the value itself if `violations` is true, and none otherwise.
pub(super) fn violated(violations: bool) -> Vec<RelativePath> {
    if violations { vec![Vec::new()] } else { Vec::new() }
}

/// Returns the items of a list that violate a rule.
pub(super) fn violating_items(list: &Node, violations: impl Fn(usize, &Node) -> bool) -> Vec<RelativePath> {
    let places = list.as_items().iter().enumerate().filter(|(index, item)| violations(*index, item));
    places.map(|(index, _)| vec![Step::Index(index)]).collect()
}

/// Returns the entries of a mapping whose keys violate a rule.
pub(super) fn violating_keys(map: &Node, violations: impl Fn(&str) -> bool) -> Vec<RelativePath> {
    let keys = map.entries().iter().map(|entry| &entry.key);
    keys.filter(|key| violations(key)).map(|key| vec![Step::Key(key.clone())]).collect()
}

/// Returns the items of a list that equal an earlier one.
pub(super) fn duplicates(list: &Node, same: impl Fn(&Node, &Node) -> bool) -> Vec<RelativePath> {
    let all = list.as_items();
    violating_items(list, |index, item| all[..index].iter().any(|other| same(other, item)))
}

/// Makes violations point at a field of the value.
pub(super) trait WithinField {
    /// Appends `field` to the path of each violation.
    fn within(self, field: &'static str) -> Self;
}

impl WithinField for Vec<RelativePath> {
    fn within(mut self, field: &'static str) -> Self {
        self.iter_mut().for_each(|place| place.push(Step::Field(field)));
        self
    }
}

fn same_parent(one: &Node, other: &Node) -> bool {
    ["group", "kind", "name", "namespace"].iter().all(|field| one.text(field) == other.text(field))
}

pub(super) fn distinct_parents(parents: &Node) -> Vec<RelativePath> {
    let says = |parent: &Node| (parent.has("sectionName"), parent.has("port"));
    duplicates(parents, |one, other| same_parent(one, other) && says(one) != says(other))
}

pub(super) fn unique_parents(parents: &Node) -> Vec<RelativePath> {
    let section = |parent: &Node| parent.text("sectionName").map(str::to_owned);
    duplicates(parents, |one, other| {
        same_parent(one, other)
            && section(one) == section(other)
            && one.integer("port") == other.integer("port")
    })
}

fn same_target(one: &Node, other: &Node) -> bool {
    ["group", "kind", "name"].iter().all(|field| one.text(field) == other.text(field))
}

fn section(target: &Node) -> Option<&str> {
    target.text("sectionName").filter(|name| !name.is_empty())
}

pub(super) fn distinct_targets(targets: &Node) -> Vec<RelativePath> {
    duplicates(targets, |one, other| {
        same_target(one, other) && section(one).is_some() != section(other).is_some()
    })
}

pub(super) fn unique_targets(targets: &Node) -> Vec<RelativePath> {
    duplicates(targets, |one, other| same_target(one, other) && section(one) == section(other))
}

/// Requires `name` to be unique among the items that have one.
pub(super) fn unique_names(list: &Node) -> Vec<RelativePath> {
    duplicates(list, |one, other| one.has("name") && one.text("name") == other.text("name")).within("name")
}

/// Limits the matches of a route. The Gateway API's message says "less than 128"; its rule allows 128.
pub(super) fn max_128_matches(rules: &Node) -> Vec<RelativePath> {
    let total: usize = rules.as_items().iter().map(|rule| rule.items("matches").len()).sum();
    violated(total > 128)
}
