//! Describes the documents that loading rejects, to tell what they could have protected.

use std::cell::LazyCell;
use std::sync::Arc;

use postern_config::ObjectKey;

use super::tree::{Content, Finding, Node};
use super::{Origin, identity, object};
use crate::kinds::{Invalid, ObjectRef, Role};
use crate::unread::{Keys, Mistake, Unread};

/// The most unknown or mistyped fields of one object that are examined one by one.
const MAX_STRAY_FIELDS: usize = 1000;

/// The top-level fields that usually come after an object's `kind`.
const PARTS: [&str; 4] = ["metadata", "spec", "data", "stringData"];

/// A document with an error.
pub(super) struct Rejected {
    /// The file and line of the document's first error.
    pub place: Origin,
    pub unread: Unread,
    /// Whether this is the last document of its file, and may therefore be truncated.
    pub is_last: bool,
    /// The first line of the preceding object, if a stray `---` may have cut this document off from it.
    pub cut_line: Option<usize>,
}

impl Rejected {
    /// Describes a document of which nothing is known yet.
    pub(super) fn at(place: Origin) -> Self {
        let why = Invalid::InFile(place.to_string()).to_string();
        Self { place, unread: Unread { why, ..Unread::default() }, is_last: true, cut_line: None }
    }

    /// Describes a document that is valid YAML. Its namespace defaults to `namespace`.
    pub(super) fn object(place: Origin, mut node: Node, findings: &[Finding], namespace: &str) -> Self {
        let mut rejected = Self::at(place);
        let Some(kind) = identity::meant_kind(&node) else { return rejected };
        let unread = &mut rejected.unread;
        // Validation stops at a wrong kind or a repeated key, and further errors may hide what the object applies to.
        let further = object::all_findings(&mut node, kind, namespace);
        unread.mistakes = mistakes(&node, findings.iter().chain(&further));
        // Controllers write the status, so it says nothing about what the author meant.
        let parts = node.entries().iter().filter(|entry| entry.key != "status");
        parts.for_each(|entry| add_keys(&entry.key, &entry.value, false, &mut unread.keys));
        if let (Role::Support, Content::Map(entries)) = (kind.role(), &mut node.content) {
            entries.retain(|entry| entry.key == "metadata");
        }
        (unread.kind, unread.value) = (Some(kind), node.to_value());
        unread.has_default_namespace = unread.value["metadata"]["namespace"] == namespace;
        rejected
    }

    /// Returns the document's kind and name, unless an error may have hidden them.
    pub(super) fn name(&self) -> Option<ObjectRef> {
        let unread = &self.unread;
        Some((unread.kind?, ObjectKey::new(unread.namespace()?, unread.name()?)))
    }
}

/// Tracks the documents of one file, to find the lines of a rejected document whose kind is unknown. The parser may skip any
/// amount of text after an error, so such a document gets all lines between the surrounding documents of known kinds.
#[derive(Default)]
pub(super) struct Neighbors<'t> {
    text: &'t str,
    /// The lines of `text`, split only when they are first needed.
    lines: Vec<&'t str>,
    /// The line at which the last document of a known kind begins, from 1.
    known: Option<usize>,
    /// The `metadata.name` of the last document whose kind is known, and that of the last document of any sort.
    known_name: String,
    latest_name: String,
    /// The index of the first rejected document of unknown kind since the last document whose kind is known.
    unknown: Option<usize>,
    /// The index of the latest document, if it was rejected.
    latest: Option<usize>,
    /// For each top-level field in [`PARTS`], such as `spec`: whether the most recently parsed document lacks it.
    lacks: [bool; PARTS.len()],
}

impl<'t> Neighbors<'t> {
    pub(super) fn new(text: &'t str) -> Self {
        Self { text, ..Self::default() }
    }

    /// Notes the next document before loading. Returns whether it begins with a field like `spec` that the previous one lacks.
    pub(super) fn may_continue(&mut self, node: &Node) -> bool {
        self.latest_name = node.field("metadata").and_then(|it| it.text("name")).unwrap_or_default().into();
        let lacked = std::mem::replace(&mut self.lacks, PARTS.map(|part| !node.has(part)));
        let first = node.entries().first().and_then(|entry| PARTS.iter().position(|part| entry.key == *part));
        first.is_some_and(|index| lacked[index])
    }

    /// Returns whether the latest document was rejected.
    pub(super) fn follows_error(&self) -> bool {
        self.latest.is_some()
    }

    /// Records the document that was just loaded. If it was rejected, it is `rejected[index]`. `line` is its first line, or
    /// `None` if it has a syntax error.
    pub(super) fn follow(&mut self, rejected: &mut [Rejected], index: usize, line: Option<usize>) {
        if let Some(earlier) = std::mem::replace(&mut self.latest, (index < rejected.len()).then_some(index))
        {
            rejected[earlier].is_last = false;
        }
        if rejected.get(index).is_some_and(|document| document.unread.kind.is_none()) {
            self.unknown.get_or_insert(index);
        } else if line.is_some() {
            self.end(rejected, line);
            (self.known, self.known_name) = (line, std::mem::take(&mut self.latest_name));
        }
    }

    /// Collects the keys of the document of unknown kind, from its lines up to the line `next` or to the end of the text.
    pub(super) fn end(&mut self, rejected: &mut [Rejected], next: Option<usize>) {
        let Some(Rejected { place, unread, cut_line, .. }) =
            self.unknown.take().map(|index| &mut rejected[index])
        else {
            return;
        };
        if self.lines.is_empty() {
            self.lines = self.text.lines().flat_map(|line| line.split('\r')).collect();
        }
        let start = self.known.map_or(0, |line| line.saturating_sub(1));
        let end =
            next.map_or(usize::MAX, |line| line.saturating_sub(1).max(place.line)).min(self.lines.len());
        let Some(with_known) = self.lines.get_mut(start..end) else { return };
        let marker = self.known.and(with_known.iter().position(|line| after_marker(line).is_some()));
        let own = &with_known[marker.unwrap_or(0)..];
        unread.keys = Keys::of_lines(own);
        // These lines begin no object, so they may be the rest of the previous one, cut off by a stray `---`.
        if marker.is_some() && !(begins_like_object(own) && unread.keys.has_any(&["apiVersion", "metadata"]))
        {
            (unread.keys, unread.fragment_of) = (Keys::of_lines(with_known), Some(self.known_name.clone()));
            *cut_line = self.known;
        }
        // Blank the lines so that they are not scanned again: one long line of JSON can have any number of documents.
        with_known.fill("");
    }
}

/// Returns the rest of a line that ends a YAML document.
fn after_marker(line: &str) -> Option<&str> {
    line.strip_prefix("---").or_else(|| line.strip_prefix("..."))
}

/// Returns whether lines begin a new object. Only the first key counts, since an object may follow a fragment without a `---`.
fn begins_like_object(lines: &[&str]) -> bool {
    let mut contents = lines.iter().map(|line| after_marker(line).map_or(*line, str::trim_start));
    let first = contents.find(|line| !matches!(line.trim_start().chars().next(), None | Some('#' | '%')));
    let key = first.and_then(|line| line.split(':').next()).unwrap_or_default();
    // A reference such as a `targetRef` has a `kind` too, so `kind` counts only if it is not indented.
    key.starts_with('{') || key == "kind" || key.trim_start().starts_with("apiVersion")
}

fn mistakes<'f>(object: &Node, findings: impl Iterator<Item = &'f Finding>) -> Vec<Mistake> {
    let keys = |name: &str, value: &Node| {
        let mut keys = Keys::default();
        add_keys(name, value, false, &mut keys);
        Arc::new(keys)
    };
    let (mut strays, all) = (0, LazyCell::new(|| keys("", object)));
    let mistake = |Finding { path, message, .. }: &Finding| {
        let mut mistake = Mistake::at(path);
        mistake.is_repeated = message.starts_with("duplicate key");
        // Wrongly indented lines end up in another field, which is then reported as unknown or mistyped. Remember that field's
        // keys, since they may belong elsewhere.
        if ["unknown field", "must be a ", "must be true"].iter().any(|start| message.starts_with(start)) {
            strays += 1;
            // Finding a field takes a search. Past the limit, a field may have any key of the object.
            let name = path.rsplit('.').next().unwrap_or_default();
            mistake.stray = Some(if strays <= MAX_STRAY_FIELDS {
                keys(name, object.nearest(path))
            } else {
                Arc::clone(&all)
            });
        }
        mistake
    };
    findings.map(mistake).collect()
}

fn add_keys(key: &str, value: &Node, begins_item: bool, keys: &mut Keys) {
    keys.add(key, value.as_text().unwrap_or_default(), begins_item);
    value.as_items().iter().for_each(|item| add_keys("", item, false, keys));
    for (index, entry) in value.entries().iter().enumerate() {
        add_keys(&entry.key, &entry.value, key.is_empty() && index == 0, keys);
    }
}
