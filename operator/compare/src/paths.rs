//! Partitions paths into classes, so that all paths of one class fulfill the same conditions.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use foldhash::HashSet;
use postern_config::PathMatch;
use postern_config::routing::compiled::{PathCondition, parse};
use postern_config::routing::{Candidate, check_regex};
use regex_syntax::escape;
use regex_syntax::hir::{Class, Hir, HirKind};

use crate::Obstacle;
use crate::automaton::{Automata, Automaton, Domain, readable};
use crate::effort::Effort;
use crate::hosts::labels;

/// A regular expression for one character of a normalized path other than slash and dot, or for a percent escape that
/// normalization keeps.
macro_rules! character {
    () => {
        r"(?:[!-~&&[^%?#\\/.]]|%(?:[0189A-F][0-9A-F]|2[0-9A-CF]|3[A-F]|40|5[B-E]|60|7[B-DF]))"
    };
}

/// Normalized paths with slashes merged. No segment is `.` or `..`.
pub const PATHS: Domain = {
    let all = concat!(r"/|(?:/(?:\.*", character!(), r"(?:\.|", character!(), r")*|\.{3,}))+/?");
    Domain::new(all, all)
};

/// The exact paths and prefixes by which matches distinguish paths.
#[derive(Default)]
struct Literals<'a> {
    exact: BTreeSet<&'a str>,
    /// The prefixes without a trailing slash, so that `/` is empty.
    prefixes: BTreeSet<&'a str>,
    /// The exact paths and the prefixes together.
    all: BTreeSet<&'a str>,
    /// All characters that paths can have.
    alphabet: Vec<u8>,
}

/// Returns a sample path for each class of paths that these matches distinguish.
///
/// Fails if the automaton of their regular expressions would be too large, or if there are too many paths to look at.
pub(crate) fn samples<A>(
    candidates: &[&Candidate<A>],
    automata: &mut Automata,
    effort: &mut Effort,
) -> Result<Vec<String>, Obstacle> {
    let mut literals = Literals::default();
    literals.prefixes.insert("");
    let mut expressions: BTreeSet<String> = BTreeSet::new();
    for candidate in candidates {
        match &candidate.path {
            PathCondition::Exact(path) => _ = literals.exact.insert(path),
            PathCondition::Prefix(prefix) => _ = literals.prefixes.insert(prefix),
            PathCondition::RegularExpression(pattern) => expressions.extend(pattern.text().map(String::from)),
        }
    }
    literals.all = literals.exact.union(&literals.prefixes).copied().collect();
    let mut samples: BTreeSet<String> = literals.exact.iter().map(ToString::to_string).collect();
    samples.extend(literals.prefixes.iter().filter_map(|prefix| literals.below(prefix)));
    if !expressions.is_empty() {
        literals.alphabet = readable().collect();
        let automaton = automata.of(PATHS, expressions)?;
        for prefix in &literals.prefixes {
            samples.extend(literals.matched_below(prefix, &automaton, effort)?);
        }
    }
    Ok(samples.into_iter().collect())
}

impl Literals<'_> {
    /// Returns a path that matches `prefix`, but neither a longer prefix nor an exact path.
    fn below(&self, prefix: &str) -> Option<String> {
        let itself = (!prefix.is_empty()).then(|| prefix.to_owned());
        let longer = std::iter::once(String::new()).chain(labels()).map(|label| format!("{prefix}/{label}"));
        let is_longer_prefix = |path: &str| path != prefix && self.prefixes.contains(path);
        itself
            .into_iter()
            .chain(longer)
            .find(|path| !self.exact.contains(path.as_str()) && !is_longer_prefix(path))
    }

    /// Like `below`, but returns a path for each combination of regular expressions that can match such a path.
    fn matched_below(
        &self,
        prefix: &str,
        automaton: &Automaton,
        effort: &mut Effort,
    ) -> Result<Vec<String>, Obstacle> {
        let mut found: BTreeMap<Vec<usize>, String> = BTreeMap::new();
        // Paths with `;` and some escapes are refused if backends could read them as other paths, so they are poor examples.
        let examples: [fn(&u8) -> bool; 2] = [|byte| !b";%".contains(byte), |_| true];
        for is_example in examples {
            self.walk(prefix, automaton, is_example, &mut found, effort)?;
        }
        Ok(found.into_values().collect())
    }

    /// Searches breadth-first for a sample path below `prefix` for each combination of matching regular expressions. A path is
    /// always extended while it could still grow into a route's exact path or prefix. Of all other paths, only the first to reach
    /// each DFA state is extended.
    fn walk(
        &self,
        prefix: &str,
        automaton: &Automaton,
        is_example: fn(&u8) -> bool,
        found: &mut BTreeMap<Vec<usize>, String>,
        effort: &mut Effort,
    ) -> Result<(), Obstacle> {
        let mut seen = HashSet::default();
        let mut queue =
            VecDeque::from_iter(automaton.after(prefix).map(|state| (prefix.to_owned(), state, true)));
        // Once each combination has a sample, no other path can add one.
        while found.len() < automaton.classes.len()
            && let Some((path, state, is_literal)) = queue.pop_front()
        {
            effort.spend(Effort::STEP)?;
            let is_longer_prefix = is_literal && path != prefix && self.prefixes.contains(path.as_str());
            if !(is_longer_prefix || is_literal && self.exact.contains(path.as_str()))
                && let Some(matching) = automaton.matching(state)
            {
                found.entry(matching).or_insert_with(|| path.clone());
            }
            let literal = if is_literal { self.next(&path) } else { Vec::new() };
            // An exact path or prefix may distinguish bytes that the automaton treats alike.
            let alphabet = if is_literal { &self.alphabet } else { &automaton.alphabet };
            let (is_prefix, mut last) = (path.len() == prefix.len(), None);
            for &byte in alphabet.iter().filter(|byte| is_example(byte)) {
                // A prefix is followed by a slash, and the paths below a longer prefix belong to that prefix.
                if (is_prefix && byte != b'/') || (is_longer_prefix && byte == b'/') {
                    continue;
                }
                let Some(state) = automaton.next(state, byte) else { continue };
                let is_literal = literal.contains(&byte);
                // Most bytes lead to the same state as the byte before, which is quicker to compare than to look up.
                if is_literal || last.replace(state) != Some(state) && seen.insert(state) {
                    let longer = [path.as_str(), &*char::from(byte).encode_utf8(&mut [0; 2])].concat();
                    queue.push_back((longer, state, is_literal));
                }
            }
        }
        Ok(())
    }

    /// Returns each byte that follows `text` in an exact path or prefix which begins with `text`.
    fn next(&self, text: &str) -> Vec<u8> {
        let longer = self.all.range(text..).take_while(|literal| literal.starts_with(text));
        let mut bytes =
            Vec::from_iter(longer.filter_map(|literal| literal.as_bytes().get(text.len()).copied()));
        bytes.dedup();
        bytes
    }
}

/// An exact or prefix match for the same paths as a regular expression.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Plain {
    /// The exact or prefix match that replaces the regular expression.
    pub path: PathMatch,
    /// The one path, if any, that `path` matches and the expression does not.
    pub also: Option<String>,
}

/// Returns whether every match has a character of a class with several letters or digits, as in `/users/[^/]+`. The expression then
/// has several shortest matches, where an exact path or a prefix has one.
fn needs_a_choice(expression: &Hir) -> bool {
    match expression.kind() {
        HirKind::Class(Class::Bytes(class)) => {
            let bytes = class.iter().flat_map(|range| range.start()..=range.end());
            bytes.filter(u8::is_ascii_alphanumeric).nth(1).is_some()
        }
        HirKind::Repetition(repeated) => repeated.min > 0 && needs_a_choice(&repeated.sub),
        HirKind::Capture(group) => needs_a_choice(&group.sub),
        HirKind::Concat(parts) => parts.iter().any(needs_a_choice),
        _ => false,
    }
}

/// Returns an exact or prefix match that can replace a regular expression, or `None` if there is none. It may match one extra
/// path: `/api/.*` becomes the prefix `/api`, which also matches `/api` itself.
pub fn plain_path(expression: &str) -> Option<Plain> {
    check_regex(expression).ok()?;
    // The automata take a millisecond, and most expressions have such a part. Before the first literal, it may match the one slash
    // that begins each path.
    if let HirKind::Concat(parts) = parse(expression).ok()?.kind()
        && parts.iter().skip_while(|part| !matches!(part.kind(), HirKind::Literal(_))).any(needs_a_choice)
    {
        return None;
    }
    let mut automata = Automata::default();
    let all = automata.of(PATHS, [expression.to_owned()].into()).ok()?;
    let path = all.classes.iter().find(|class| class.matching.contains(expression))?.text.as_str();
    let prefix = path.trim_end_matches('/');
    let (exact, itself, below) = (escape(path), escape(prefix), escape(prefix) + "(?:/.*)?");
    let expressions = [expression, &exact, &itself, &below].map(String::from);
    let all = automata.of(PATHS, expressions.into()).ok()?;
    // Returns the classes of paths that only one of `expression` and `other` matches.
    let differing = |other: &str| {
        let is_differing =
            |matching: &BTreeSet<String>| matching.contains(expression) != matching.contains(other);
        Vec::from_iter(all.classes.iter().filter(|class| is_differing(&class.matching)))
    };
    if differing(&exact).is_empty() {
        return Some(Plain { path: PathMatch::Exact(path.into()), also: None });
    }
    let also = match differing(&below)[..] {
        [] => None,
        [class] if class.text == prefix => Some(prefix.into()),
        _ => return None,
    };
    let prefix = if prefix.is_empty() { "/" } else { prefix };
    Some(Plain { path: PathMatch::PathPrefix(prefix.into()), also })
}
