//! Intersects and subtracts regular expressions, for conversions from proxies that can put several conditions on one value.
//!
//! Both expressions are stepped through byte by byte (Brzozowski's derivatives) until one of them accepts all texts or none. That
//! works whenever one has a fixed prefix, and keeps the result short. Texts have no line feeds.

use postern_config::routing::compiled::{Search, check_size, read, unanchored};
use postern_config::routing::{TextMatcher, TextPattern, check_regex};
use regex_syntax::hir::{Class, Hir, HirKind, Look};

/// The work budget of one [`RegexCombiner`], and of one of its operations, counted in visited nodes of expressions.
const ALL_WORK: usize = 4 << 20;
const WORK_OF_OPERATION: usize = 128 << 10;
/// The longest prefix, in bytes, that an intersection or subtraction of regular expressions steps through.
const LONGEST_PREFIX: usize = 200;

/// Combines expressions that match whole texts, with bounded work.
#[derive(Debug)]
pub struct RegexCombiner {
    work_left: usize,
}

/// Which texts of a first expression a second expression also matches.
#[derive(Debug, Eq, PartialEq)]
pub enum Overlap {
    /// The second expression matches no text of the first.
    Nothing,
    /// The second expression matches all texts of the first.
    Everything,
    /// The two expressions share only some texts, which this regular expression matches.
    Part(String),
    /// The expressions are too complex, or not supported.
    Unknown,
}

impl Default for RegexCombiner {
    fn default() -> Self {
        Self { work_left: ALL_WORK }
    }
}

impl RegexCombiner {
    /// Returns the texts of `first` that `second` matches, too.
    pub fn intersect(&mut self, first: &str, second: &str) -> Overlap {
        let common = self.combine(first, second, true);
        if common == Some(Node::NOTHING) {
            Overlap::Nothing
        } else if self.combine(first, second, false) == Some(Node::NOTHING) {
            Overlap::Everything
        } else if self.combine(second, first, false) == Some(Node::NOTHING) {
            Overlap::Part(second.into())
        } else {
            common.map_or(Overlap::Unknown, |node| Overlap::Part(node.text()))
        }
    }

    /// Returns the expression for the texts of `first` that `second` does not match; `None` if the expressions are too complex.
    pub fn subtract(&mut self, first: &str, second: &str) -> Option<String> {
        self.combine(first, second, false).map(|node| node.text())
    }

    /// Returns whether an expression matches a text; `None` if it is not supported, or the work budget is used up.
    pub fn is_match(&mut self, pattern: &str, text: &str) -> Option<bool> {
        if let Some(common) = self.combine(&regex_syntax::escape(text), pattern, true) {
            return Some(common != Node::NOTHING);
        }
        self.work_left = self.work_left.checked_sub(WORK_OF_OPERATION / 8)?;
        check_regex(pattern).ok()?;
        TextMatcher::default().matches(&TextPattern::new(pattern)?, text.as_bytes()).ok()
    }

    /// Searches a text, and returns the groups 1 to 9 of the first match.
    pub fn captures(&mut self, pattern: &str, text: &str) -> Option<Vec<String>> {
        self.work_left = self.work_left.checked_sub(WORK_OF_OPERATION / 64)?;
        check_regex(pattern).ok()?;
        let search = Search::shared(pattern)?;
        let found = search.matches(text).next()?.ok()?;
        let group = |number| found.get_group(number).and_then(|span| text.get(span.range()));
        Some((1..=9).map(|number| group(number).unwrap_or_default().to_owned()).collect())
    }

    fn combine(&mut self, first: &str, second: &str, wants_second: bool) -> Option<Node> {
        let granted = self.work_left.min(WORK_OF_OPERATION);
        let mut operation = Operation { wants_second, work_left: granted, followed: Vec::new() };
        let pair = operation.parse(first).zip(operation.parse(second));
        let result = pair.and_then(|pair| operation.follow(&pair));
        self.work_left -= granted - operation.work_left;
        result
    }
}

/// A set of bytes.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
struct Bytes([u128; 2]);

impl Bytes {
    const NONE: Self = Self([0; 2]);
    const ANY: Self = Self([!(1 << b'\n'), u128::MAX]);

    fn of(bytes: impl Iterator<Item = u8>) -> Self {
        let mut set = Self::NONE;
        bytes
            .filter(|byte| *byte != b'\n')
            .for_each(|byte| set.0[usize::from(byte >> 7)] |= 1 << (byte & 127));
        set
    }

    fn has(self, byte: u8) -> bool {
        (self.0[usize::from(byte >> 7)] >> (byte & 127)) & 1 == 1
    }

    fn with(self, other: Self) -> Self {
        Self([self.0[0] | other.0[0], self.0[1] | other.0[1]])
    }

    fn without(self, other: Self) -> Self {
        Self([self.0[0] & !other.0[0], self.0[1] & !other.0[1]])
    }

    fn text(self) -> String {
        let one = |byte: u8| match char::from(byte) {
            sign if regex_syntax::is_meta_character(sign) => format!(r"\{sign}"),
            sign if sign.is_ascii_graphic() => sign.to_string(),
            _ => format!(r"\x{byte:02X}"),
        };
        let is_negated = self.has(u8::MAX);
        let shown = if is_negated { Self::ANY.without(self) } else { self };
        let listed: Vec<u8> = (0..=u8::MAX).filter(|byte| shown.has(*byte)).collect();
        let runs = listed.chunk_by(|left, right| right - left == 1).map(|run| match run {
            [first, _, .., last] => format!("{}-{}", one(*first), one(*last)),
            _ => run.iter().copied().map(one).collect(),
        });
        let runs: String = runs.collect();
        match (is_negated, listed.len()) {
            (true, 0) => ".".into(),
            (true, _) => format!("[^{runs}]"),
            (false, 1) => runs,
            (false, _) => format!("[{runs}]"),
        }
    }
}

#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
enum Node {
    Start,
    End,
    /// The regular expression `.*`, which matches any text.
    Anything,
    Byte(Bytes),
    Sequence(Vec<Node>),
    Either(Vec<Node>),
    Repeated(Box<Node>),
}

impl Node {
    const NOTHING: Self = Self::Either(Vec::new());
    const EMPTY: Self = Self::Sequence(Vec::new());

    fn byte(set: Bytes) -> Self {
        if set == Bytes::NONE { Self::NOTHING } else { Self::Byte(set) }
    }

    fn sequence(parts: impl IntoIterator<Item = Self>) -> Self {
        let mut all = Vec::new();
        for part in parts {
            match part {
                Self::Either(none) if none.is_empty() => return Self::NOTHING,
                Self::Sequence(inner) => all.extend(inner),
                other => all.push(other),
            }
        }
        all.dedup_by(|one, other| *one == Self::Anything && *other == Self::Anything);
        if all.len() == 1 { all.remove(0) } else { Self::Sequence(all) }
    }

    fn either(parts: impl IntoIterator<Item = Self>) -> Self {
        let mut all = Vec::new();
        for part in parts {
            match part {
                Self::Anything => return Self::Anything,
                Self::Either(inner) => all.extend(inner),
                other => all.push(other),
            }
        }
        all.sort();
        all.dedup();
        if all.len() == 1 { all.remove(0) } else { Self::Either(all) }
    }

    fn repeated(self) -> Self {
        if self == Self::Byte(Bytes::ANY) {
            Self::Anything
        } else if self == Self::NOTHING {
            Self::EMPTY
        } else {
            Self::Repeated(Box::new(self))
        }
    }

    fn parts(&self) -> &[Self] {
        match self {
            Self::Sequence(parts) | Self::Either(parts) => parts,
            Self::Repeated(part) => std::slice::from_ref(&**part),
            _ => &[],
        }
    }

    fn size(&self) -> usize {
        1 + self.parts().iter().map(Self::size).sum::<usize>()
    }

    /// Returns whether the node matches the empty text. `Start` does, since it is removed after the first byte.
    fn is_optional(&self, is_at_end: bool) -> bool {
        match self {
            Self::Start | Self::Anything | Self::Repeated(_) => true,
            Self::End => is_at_end,
            Self::Byte(_) => false,
            Self::Sequence(parts) => parts.iter().all(|part| part.is_optional(is_at_end)),
            Self::Either(parts) => parts.iter().any(|part| part.is_optional(is_at_end)),
        }
    }

    /// Returns the parts of the node that can consume the first byte.
    fn leading(&self) -> &[Self] {
        let Self::Sequence(parts) = self else { return self.parts() };
        &parts[..parts.iter().position(|part| !part.is_optional(false)).map_or(parts.len(), |at| at + 1)]
    }

    /// Splits `sets` until the node treats all bytes of each set alike as the first byte of a text.
    fn divide(&self, sets: &mut Vec<Bytes>) {
        if let Self::Byte(own) = self {
            let halves = sets.iter().flat_map(|set| [set.without(*own), set.without(set.without(*own))]);
            *sets = halves.filter(|half| *half != Bytes::NONE).collect();
        }
        self.leading().iter().for_each(|part| part.divide(sets));
    }

    fn past_start(&self) -> Self {
        match self {
            Self::Start => Self::NOTHING,
            Self::Sequence(parts) => Self::sequence(parts.iter().map(Self::past_start)),
            Self::Either(parts) => Self::either(parts.iter().map(Self::past_start)),
            Self::Repeated(part) => part.past_start().repeated(),
            other => other.clone(),
        }
    }

    fn text(&self) -> String {
        let parts: Vec<String> = self.parts().iter().map(Self::text).collect();
        match self {
            Self::Start => "^".into(),
            Self::End => "$".into(),
            Self::Anything => ".*".into(),
            Self::Byte(set) => set.text(),
            Self::Sequence(_) => parts.concat(),
            Self::Either(_) if parts.is_empty() => "$.".into(),
            Self::Either(_) => format!("(?:{})", parts.join("|")),
            Self::Repeated(_) => format!("(?:{})*", parts.concat()),
        }
    }
}

/// An intersection or a subtraction of two regular expressions. Its methods return `None` when they give up.
struct Operation {
    wants_second: bool,
    work_left: usize,
    /// For each byte stepped through so far, what both regular expressions still had to match. It detects cycles.
    followed: Vec<(Node, Node)>,
}

impl Operation {
    fn spend(&mut self, work: usize) -> Option<()> {
        self.work_left = self.work_left.checked_sub(work)?;
        Some(())
    }

    fn parse(&mut self, pattern: &str) -> Option<Node> {
        self.spend(4 * pattern.len())?;
        let written = read(pattern).ok()?;
        check_size(&written).ok()?;
        self.node(&unanchored(pattern, &written).ok()?)
    }

    fn node(&mut self, hir: &Hir) -> Option<Node> {
        Some(match hir.kind() {
            HirKind::Empty => Node::EMPTY,
            HirKind::Literal(text) => {
                Node::sequence(text.0.iter().map(|byte| Node::byte(Bytes::of(std::iter::once(*byte)))))
            }
            HirKind::Class(class) => {
                let class = match class {
                    Class::Bytes(class) => class.clone(),
                    Class::Unicode(class) => class.to_byte_class()?,
                };
                Node::byte(Bytes::of(class.iter().flat_map(|range| range.start()..=range.end())))
            }
            HirKind::Look(Look::Start) => Node::Start,
            HirKind::Look(Look::End) => Node::End,
            HirKind::Look(_) => return None,
            HirKind::Capture(group) => self.node(&group.sub)?,
            HirKind::Concat(parts) => Node::sequence(self.nodes(parts)?),
            HirKind::Alternation(parts) => Node::either(self.nodes(parts)?),
            HirKind::Repetition(repetition) => {
                let (part, min) = (self.node(&repetition.sub)?, repetition.min as usize);
                let (further, count) = match repetition.max {
                    Some(max) => {
                        (Node::either([Node::EMPTY, part.clone()]), (max as usize).saturating_sub(min))
                    }
                    None => (part.clone().repeated(), 1),
                };
                self.spend(part.size().saturating_mul(min.saturating_add(count)))?;
                Node::sequence(std::iter::repeat_n(part, min).chain(std::iter::repeat_n(further, count)))
            }
        })
    }

    fn nodes(&mut self, parts: &[Hir]) -> Option<Vec<Node>> {
        parts.iter().map(|part| self.node(part)).collect()
    }

    /// Returns the expression for what must follow once `node` has consumed a byte of `set` (its derivative). `set` comes from
    /// [`Node::divide`], so `node` treats all of its bytes alike.
    fn after(&mut self, node: &Node, set: Bytes) -> Option<Node> {
        self.spend(1)?;
        match node {
            Node::Anything => return Some(Node::Anything),
            Node::Byte(own) if set.without(*own) == Bytes::NONE => return Some(Node::EMPTY),
            _ => {}
        }
        let mut ways = Vec::new();
        for (index, part) in node.leading().iter().enumerate() {
            let rest: &[Node] = match node {
                Node::Sequence(parts) => &parts[index + 1..],
                Node::Repeated(_) => std::slice::from_ref(node),
                _ => &[],
            };
            let first = self.after(part, set)?;
            if first != Node::NOTHING {
                self.spend(rest.iter().map(Node::size).sum())?;
                ways.push(Node::sequence(std::iter::once(first).chain(rest.iter().map(Node::past_start))));
            }
        }
        Some(Node::either(ways))
    }

    fn follow(&mut self, pair: &(Node, Node)) -> Option<Node> {
        let (first, second) = pair;
        let (keeps, drops) =
            if self.wants_second { (Node::Anything, Node::NOTHING) } else { (Node::NOTHING, Node::Anything) };
        if *first == Node::NOTHING || *second == drops || (!self.wants_second && first == second) {
            return Some(Node::NOTHING);
        } else if *second == keeps || first == second {
            return Some(first.clone());
        } else if self.wants_second && *first == Node::Anything {
            return Some(second.clone());
        } else if self.followed.len() == LONGEST_PREFIX || self.followed.contains(pair) {
            return None;
        }
        let mut sets = vec![Bytes::ANY];
        first.divide(&mut sets);
        second.divide(&mut sets);
        let mut steps: Vec<((Node, Node), Bytes)> = Vec::new();
        for set in sets {
            let next = (self.after(first, set)?, self.after(second, set)?);
            match steps.iter_mut().find(|(known, _)| *known == next) {
                Some((_, bytes)) => *bytes = bytes.with(set),
                None => steps.push((next, set)),
            }
        }
        let may_end = first.is_optional(true) && second.is_optional(true) == self.wants_second;
        let (mut ways, mut cycle) = (Vec::from_iter(may_end.then_some(Node::EMPTY)), Node::EMPTY);
        self.followed.push(pair.clone());
        for (next, set) in steps {
            if next == *pair {
                cycle = Node::Byte(set).repeated();
            } else {
                ways.push(Node::sequence([Node::Byte(set), self.follow(&next)?]));
            }
        }
        self.followed.pop();
        Some(Node::sequence([cycle, Node::either(ways)]))
    }
}
