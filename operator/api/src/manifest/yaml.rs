//! Parses YAML into trees with positions, one per document. A document that is not valid YAML is an error.
//!
//! JSON is parsed as a subset of YAML. Aliases and merge keys are resolved within a budget, so that a small text cannot become a
//! large tree.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use granit_parser::{Event, Marker, Parser, ScalarStyle, StrInput, Tag};
use serde::de::IgnoredAny;

use super::scalar;
use super::tree::{Content, Entry, Node, Position};

/// The deepest nesting of lists and mappings. Gateway API nests 16 levels deep.
const MAX_DEPTH: usize = 128;
/// The most bytes that all aliases of one text may expand to, in addition to eight times the text's length.
const ALIAS_BUDGET: usize = 16 << 20;
/// The most keys and values of one object. No object that fits into etcd's limit of 1.5 MiB has as many.
const MAX_OBJECT_VALUES: usize = 1_000_000;
/// The number of values above which an object counts as large, and a list of objects is returned in parts.
const MANY_VALUES: usize = 100_000;
/// The most bytes of text that may remain of an object once it has more than `MANY_VALUES` values. This limit refuses most
/// oversized objects without parsing them to the end.
const MAX_OBJECT_BYTES: usize = 16 << 20;
/// What the aliases of one document may expand to, in bytes, however long its text is.
const DOCUMENT_ALIAS_BUDGET: usize = 256 << 20;
/// What a YAML node counts toward the budget for aliases besides its text, in bytes.
const NODE_COST: usize = 64;

/// A syntax error.
#[derive(Debug)]
pub(super) struct SyntaxError {
    pub at: Position,
    pub message: String,
}

/// Parses the documents of a text in order, and continues with the next document after an error.
pub(super) fn documents(text: &str) -> impl Iterator<Item = Result<Node, SyntaxError>> {
    json_values(text).flat_map(|(before, value)| Documents::new(value, before))
}

/// Splits concatenated JSON values, which are not valid YAML, and returns each with the position before it.
/// Any other text is returned whole.
fn json_values(text: &str) -> impl Iterator<Item = (Position, &str)> {
    let stream = move || serde_json::Deserializer::from_str(text).into_iter::<IgnoredAny>();
    let is_stream = text.trim_start().starts_with(['{', '['])
        && stream().try_fold(0_usize, |count, value| value.map(|_| count + 1)).is_ok_and(|count| count > 1);
    let (mut values, mut start, mut here) = (is_stream.then(stream), 0, Position::default());
    let parts = std::iter::from_fn(move || {
        let values = values.as_mut()?;
        values.next()?.ok()?;
        let (before, value) = (here, &text[start..values.byte_offset()]);
        start = values.byte_offset();
        here.line += value.matches('\n').count();
        here.column = match value.rsplit_once('\n') {
            Some((_, last)) => last.chars().count(),
            None => here.column + value.chars().count(),
        };
        Some((before, value))
    });
    (!is_stream).then_some((Position::default(), text)).into_iter().chain(parts)
}

struct Documents<'a> {
    text: &'a str,
    parser: Parser<'a, StrInput<'a>>,
    before: Position,
    builder: TreeBuilder,
    /// Whether the length of the current document has been checked.
    is_measured: bool,
    ended: bool,
}

impl<'a> Documents<'a> {
    fn new(text: &'a str, before: Position) -> Self {
        let options = granit_parser::options! {
            emit_comments: false,
            flow_nesting_limit: MAX_DEPTH,
            block_nesting_limit: MAX_DEPTH,
        };
        let parser = Parser::new_from_str_with_options(text, options);
        let builder = TreeBuilder::new(ALIAS_BUDGET + 8 * text.len());
        Self { text, parser, before, builder, is_measured: false, ended: false }
    }

    fn place(&self, marker: &Marker) -> Position {
        let after = if marker.line() == 1 { self.before.column } else { 0 };
        Position { line: marker.line() + self.before.line, column: marker.col() + after + 1 }
    }

    /// Returns a hint about a Unicode space where YAML needs a plain one, on the line of an error or shortly before it.
    fn odd_space(&self, error: &Marker) -> Option<String> {
        let offset = self.text.floor_char_boundary(error.byte_offset()?);
        let end = self.text[offset..].find('\n').map_or(self.text.len(), |length| offset + length);
        let lines = self.text[..end].rsplit('\n').zip((1..=self.place(error).line).rev());
        lines.take(3).find_map(|(line, number)| {
            let (_, space) = line.char_indices().find(|(at, letter)| {
                let is_structure =
                    || line[..*at].ends_with(':') || line[..*at].trim_end_matches([' ', '-']).is_empty();
                letter.is_whitespace() && !letter.is_ascii() && is_structure()
            })?;
            let name = if space == '\u{a0}' { "no-break space" } else { "Unicode space" };
            Some(format!(
                "; line {number} has a {name} (U+{:04X}): replace it with a plain space",
                u32::from(space)
            ))
        })
    }

    /// Returns the finished document and prepares for the next.
    fn take(&mut self) -> Option<Node> {
        self.is_measured = false;
        let next = TreeBuilder::new(self.builder.budget);
        std::mem::replace(&mut self.builder, next).root
    }

    /// Skips the rest of a document.
    fn skip(&mut self) {
        self.take();
        self.ended = !self.parser.proceed_next_document().unwrap_or(false);
    }

    /// Returns the bytes from a position to the next line with `---` or `...`, which YAML allows nowhere but between documents.
    fn rest(&self, from: &Marker) -> Range<usize> {
        let text = self.text;
        // Start one byte earlier, because the parser may give an empty value the position of the following `---`.
        let from = text.floor_char_boundary(from.byte_offset().unwrap_or(text.len()).saturating_sub(1));
        let is_marker = |line: &str| {
            let rest = line.strip_prefix("---").or_else(|| line.strip_prefix("..."));
            rest.is_some_and(|rest| rest.chars().next().is_none_or(|it| " \t\r\n".contains(it)))
        };
        let mut starts = text[from..].match_indices('\n').map(|(at, _)| from + at + 1);
        from..starts.find(|start| is_marker(&text[*start..])).unwrap_or(text.len())
    }

    /// Returns which size limit the current object exceeds.
    fn excess(&mut self, at: &Marker) -> Option<String> {
        let values = self.builder.values - self.builder.earlier_values;
        if values > MAX_OBJECT_VALUES {
            return Some(format!("more than {MAX_OBJECT_VALUES} values"));
        }
        if values <= MANY_VALUES || self.is_measured || self.builder.list_depth().is_some() {
            return None;
        }
        self.is_measured = true;
        (self.rest(at).len() > MAX_OBJECT_BYTES).then(|| format!("more than {} MiB", MAX_OBJECT_BYTES >> 20))
    }

    /// Skips the rest of a document that is too large. The parser would read every token of it, so a new parser starts after it.
    fn jump(&mut self, from: &Marker) {
        let (text, budget, start) = (self.text, self.builder.budget, self.rest(from).end);
        let line = self.before.line + text[..start].matches('\n').count();
        *self = Self::new(&text[start..], Position { line, column: 0 });
        self.builder.budget = budget;
    }
}

impl Iterator for Documents<'_> {
    type Item = Result<Node, SyntaxError>;

    fn next(&mut self) -> Option<Self::Item> {
        while !self.ended {
            match self.parser.next_event() {
                None => self.ended = true,
                Some(Err(error)) => {
                    let at = self.place(error.marker());
                    let cause = self.odd_space(error.marker()).unwrap_or_default();
                    self.skip();
                    return Some(Err(SyntaxError {
                        at,
                        message: format!("{INVALID}: {}{cause}", error.info()),
                    }));
                }
                Some(Ok((Event::DocumentEnd, _))) => {
                    if let Some(document) = self.take() {
                        return Some(Ok(document));
                    }
                }
                Some(Ok((event, span))) => {
                    let at = self.place(&span.start);
                    if let Err(message) = self.builder.take(event, at) {
                        self.skip();
                        return Some(Err(SyntaxError { at, message: message.into() }));
                    }
                    if let Some(excess) = self.excess(&span.start) {
                        self.jump(&span.start);
                        let message = format!("the object has {excess}, which no cluster can store");
                        return Some(Err(SyntaxError { at, message }));
                    }
                    if self.builder.earlier_values > MANY_VALUES {
                        return Some(Ok(self.builder.take_objects()));
                    }
                }
            }
        }
        None
    }
}

/// Builds a tree from parser events.
struct TreeBuilder {
    open: Vec<Open>,
    root: Option<Node>,
    anchors: BTreeMap<usize, Finished>,
    /// The bytes that aliases and anchors may still expand to in the whole text.
    budget: usize,
    /// The bytes that aliases and anchors may still expand to in this document.
    document_budget: usize,
    /// The number of keys and values so far.
    values: usize,
    /// How many of `values` belong to earlier objects of a list.
    earlier_values: usize,
}

/// A list or mapping that is not finished.
struct Open {
    at: Position,
    anchor: usize,
    cost: usize,
    height: usize,
    kind: OpenKind,
}

enum OpenKind {
    List(Vec<Node>),
    Map { entries: Vec<Entry>, key: Option<Key>, merged: Vec<Node> },
}

/// A key without its value.
enum Key {
    Name(String, Position),
    /// The YAML merge key `<<`.
    Merge,
}

/// A finished node, with the cost of a copy and its nesting depth.
#[derive(Clone)]
struct Finished {
    node: Node,
    cost: usize,
    height: usize,
}

const MERGE: &str = "<<";
/// The prefix that `!!` stands for in a YAML tag.
const YAML_TAGS: &str = "tag:yaml.org,2002:";
/// The prefix of the parser's error messages.
pub(super) const INVALID: &str = "invalid YAML";
pub(super) const NO_KEY: &str = "a mapping key must be a string";

impl TreeBuilder {
    fn new(budget: usize) -> Self {
        Self {
            open: Vec::new(),
            root: None,
            anchors: BTreeMap::new(),
            budget,
            document_budget: DOCUMENT_ALIAS_BUDGET,
            values: 0,
            earlier_values: 0,
        }
    }

    /// Returns the depth of the list of objects being parsed: 1 if the document is a list, 2 if it is `items`, and else `None`.
    fn list_depth(&self) -> Option<usize> {
        match &self.open[..] {
            [Open { kind: OpenKind::List(_), anchor: 0, .. }, ..] => Some(1),
            [
                Open { kind: OpenKind::Map { key: Some(Key::Name(key, _)), .. }, .. },
                Open { kind: OpenKind::List(_), anchor: 0, .. },
                ..,
            ] if key == "items" => Some(2),
            _ => None,
        }
    }

    /// Returns the finished objects of a long list as a separate list, so that a cluster's dump is never in memory at once.
    fn take_objects(&mut self) -> Node {
        (self.values, self.earlier_values) = (0, 0);
        let objects = match self.open.last_mut() {
            Some(Open { kind: OpenKind::List(items), .. }) => Content::List(std::mem::take(items)),
            _ => Content::Null,
        };
        let Open { at, kind, .. } = &self.open[0];
        // The items of a list such as `HTTPRouteList` get their kind from the list, so copy its `apiVersion` and `kind`. kubectl
        // prints `kind: List` after the items, but those items have kinds of their own.
        if let OpenKind::Map { entries, .. } = kind {
            let fields = entries.iter().filter(|it| ["apiVersion", "kind"].contains(&it.key.as_str()));
            let mut list = Node::new(*at, Content::Map(fields.cloned().collect()));
            if list.has("apiVersion") && list.has("kind") {
                list.set("items", objects);
                return list;
            }
        }
        Node::new(*at, objects)
    }

    fn spend(&mut self, cost: usize) -> Result<(), &'static str> {
        let left = self.budget.checked_sub(cost).zip(self.document_budget.checked_sub(cost));
        (self.budget, self.document_budget) =
            left.ok_or("YAML anchors and aliases expand beyond the size limit")?;
        Ok(())
    }

    fn take(&mut self, event: Event<'_>, at: Position) -> Result<(), &'static str> {
        match event {
            Event::Scalar(text, style, anchor, tag) => self.scalar(text, style, anchor, tag.as_deref(), at),
            Event::SequenceStart(_, anchor, _) => self.open(OpenKind::List(Vec::new()), anchor, at),
            Event::MappingStart(_, anchor, _) => {
                let kind = OpenKind::Map { entries: Vec::new(), key: None, merged: Vec::new() };
                self.open(kind, anchor, at)
            }
            Event::SequenceEnd | Event::MappingEnd => self.close(),
            Event::Alias(anchor) => self.alias(anchor, at),
            _ => Ok(()),
        }
    }

    fn scalar(
        &mut self,
        text: Cow<'_, str>,
        style: ScalarStyle,
        anchor: usize,
        tag: Option<&Tag>,
        at: Position,
    ) -> Result<(), &'static str> {
        let content = match tag.map(|tag| tag.suffix_in_namespace(YAML_TAGS)) {
            Some(Some(tag)) => scalar::tagged(&tag, &text),
            Some(None) => Content::Text(text.into_owned()),
            None if style == ScalarStyle::Plain => {
                if text == MERGE && anchor == 0 && self.expects_key() {
                    return self.key(Key::Merge, MERGE.len());
                }
                scalar::plain(&text)
            }
            None => Content::Text(text.into_owned()),
        };
        let cost = NODE_COST + if let Content::Text(text) = &content { text.len() } else { 0 };
        self.finished(Finished { node: Node::new(at, content), cost, height: 0 }, anchor)
    }

    fn alias(&mut self, anchor: usize, at: Position) -> Result<(), &'static str> {
        let unfinished = "an alias cannot refer to a node that contains it";
        let &Finished { cost, height, .. } = self.anchors.get(&anchor).ok_or(unfinished)?;
        if self.open.len() + height > MAX_DEPTH {
            return Err("aliases are nested too deep");
        }
        self.spend(cost)?;
        self.values += cost / NODE_COST;
        let mut copy = self.anchors.get(&anchor).ok_or(unfinished)?.clone();
        if self.expects_key() {
            copy.node.at = at;
        }
        self.finished(copy, 0)
    }

    fn expects_key(&self) -> bool {
        matches!(self.open.last(), Some(Open { kind: OpenKind::Map { key: None, .. }, .. }))
    }

    fn open(&mut self, kind: OpenKind, anchor: usize, at: Position) -> Result<(), &'static str> {
        if self.expects_key() {
            return Err(NO_KEY);
        }
        if self.open.len() >= MAX_DEPTH {
            return Err("lists and mappings are nested too deep");
        }
        self.open.push(Open { at, anchor, cost: NODE_COST, height: 0, kind });
        Ok(())
    }

    fn close(&mut self) -> Result<(), &'static str> {
        let Open { at, anchor, cost, height, kind } =
            self.open.pop().expect("the parser balances start and end events");
        let content = match kind {
            OpenKind::List(mut items) => {
                items.shrink_to_fit();
                Content::List(items)
            }
            OpenKind::Map { mut entries, merged, .. } => {
                if !merged.is_empty() {
                    merge(&mut entries, merged)?;
                }
                entries.shrink_to_fit();
                Content::Map(entries)
            }
        };
        self.finished(Finished { node: Node::new(at, content), cost, height: height + 1 }, anchor)
    }

    /// Adds a finished node to the innermost open one.
    fn finished(&mut self, mut it: Finished, anchor: usize) -> Result<(), &'static str> {
        self.values += 1;
        if matches!(it.node.content, Content::Map(_)) && self.list_depth() == Some(self.open.len()) {
            self.earlier_values = self.values;
        }
        if anchor != 0 {
            self.spend(it.cost)?;
            self.anchors.insert(anchor, it.clone());
        }
        if self.expects_key() {
            let name = match it.node.content {
                Content::Text(text) => text,
                Content::Bool(it) => it.to_string(),
                Content::Number(it) => it.to_string(),
                Content::Null | Content::List(_) | Content::Map(_) | Content::Bad(_) => return Err(NO_KEY),
            };
            let length = name.len();
            return self.key(Key::Name(name, it.node.at), length);
        }
        let Some(open) = self.open.last_mut() else {
            self.root = Some(it.node);
            return Ok(());
        };
        open.cost += it.cost;
        open.height = open.height.max(it.height);
        match &mut open.kind {
            OpenKind::List(items) => items.push(it.node),
            OpenKind::Map { entries, key, merged } => match key.take().expect("a value follows a key") {
                Key::Merge => merged.push(it.node),
                Key::Name(key, key_at) => {
                    if matches!(it.node.content, Content::List(_) | Content::Map(_)) {
                        it.node.at = key_at;
                    }
                    entries.push(Entry { key, key_at, value: it.node });
                }
            },
        }
        Ok(())
    }

    fn key(&mut self, it: Key, length: usize) -> Result<(), &'static str> {
        if let Some(Open { cost, kind: OpenKind::Map { key, .. }, .. }) = self.open.last_mut() {
            *cost += length;
            *key = Some(it);
        }
        Ok(())
    }
}

/// Adds the entries of merge keys; existing keys win.
fn merge(entries: &mut Vec<Entry>, sources: Vec<Node>) -> Result<(), &'static str> {
    let mut known: BTreeSet<String> = entries.iter().map(|entry| entry.key.clone()).collect();
    let maps = sources.into_iter().flat_map(|source| match source.content {
        Content::List(sources) => sources,
        _ => vec![source],
    });
    for map in maps {
        let Content::Map(more) = map.content else {
            return Err("the value of the merge key `<<` must be a mapping or a list of mappings");
        };
        entries.extend(more.into_iter().filter(|entry| known.insert(entry.key.clone())));
    }
    Ok(())
}
