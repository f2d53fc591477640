//! Combines the regular expressions for one part of a request into a DFA, whose states show which expressions match.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use postern_config::routing::compiled::parse;
use regex_automata::dfa::{Automaton as _, StartKind, dense};
use regex_automata::nfa::thompson;
use regex_automata::util::primitives::StateID;
use regex_automata::util::start;
use regex_automata::{Anchored, MatchKind};

use crate::Obstacle;

/// Maximum size in bytes of an automaton. The same limit applies to the memory for building it.
const MAX_SIZE: usize = 32 << 20;

/// Maximum size in bytes of all automata of a comparison.
const MAX_TOTAL_SIZE: usize = 512 << 20;

/// The pattern indexes of a `Domain`'s two expressions in an automaton. The routes' expressions start at `OTHERS`.
const READABLE: usize = 0;
const ALL: usize = 1;
const OTHERS: usize = 2;

/// The set of values that a part of a request, such as the path, can have.
#[derive(Clone, Copy, Debug, Eq, Hash, PartialEq)]
pub struct Domain {
    /// A regular expression for the printable values of the request part. Sample requests use only these.
    readable: &'static str,
    /// A regular expression for all values of the request part, printable or not.
    all: &'static str,
}

/// A DFA for several regular expressions, each of which must match a whole text.
pub struct Automaton {
    states: dense::DFA<Vec<u32>>,
    start: StateID,
    /// The most readable byte of each byte class that the automaton distinguishes.
    pub(crate) alphabet: Vec<u8>,
    /// The partition of all texts by which expressions match them.
    pub classes: Vec<TextClass>,
}

/// A class of texts that are all matched by the same expressions.
#[derive(Debug)]
pub struct TextClass {
    /// The shortest text of the class. It is empty only if the class has no other text.
    pub text: String,
    /// The expressions that match the texts of the class.
    pub matching: BTreeSet<String>,
}

/// Builds automata and caches them.
pub struct Automata {
    known: HashMap<(Domain, BTreeSet<String>), Result<Arc<Automaton>, Obstacle>>,
    /// The remaining memory budget for new automata, in bytes.
    left: usize,
    /// The maximum size in bytes of one automaton.
    max_size: usize,
}

impl Default for Automata {
    fn default() -> Self {
        Self::within(MAX_SIZE, MAX_TOTAL_SIZE)
    }
}

impl Domain {
    /// Creates a domain from an expression for its printable values and an expression for all of its values.
    pub const fn new(readable: &'static str, all: &'static str) -> Self {
        Self { readable, all }
    }
}

impl Automata {
    /// Creates a cache that allows `max_size` bytes for one automaton, and `total` bytes for all.
    pub(crate) fn within(max_size: usize, total: usize) -> Self {
        Self { known: HashMap::new(), left: total, max_size }
    }

    /// Returns the DFA that shows which of `expressions` match a value of `domain`, such as a path. All
    /// expressions must be valid.
    ///
    /// Fails if the DFA would be too large, or if some combination of expressions is matched only by unprintable texts.
    pub fn of(&mut self, domain: Domain, expressions: BTreeSet<String>) -> Result<Arc<Automaton>, Obstacle> {
        let key = (domain, expressions);
        if let Some(known) = self.known.get(&key) {
            return known.clone();
        }
        let made = match self.left {
            0 => Err(Obstacle::LargeExpressions),
            _ => Automaton::new(domain, &key.1, self.max_size).map(Arc::new),
        };
        // A failed automaton counts with the maximum size, because the attempt also took time.
        let size = made.as_ref().map_or(self.max_size, |automaton| automaton.states.memory_usage());
        self.left = self.left.saturating_sub(size);
        self.known.insert(key, made.clone());
        made
    }
}

impl Automaton {
    fn new(domain: Domain, expressions: &BTreeSet<String>, max_size: usize) -> Result<Self, Obstacle> {
        let states = states(domain, expressions, max_size).ok_or(Obstacle::LargeExpressions)?;
        let start = states.start_state(&start::Config::new().anchored(Anchored::Yes));
        let start = start.map_err(|_| Obstacle::LargeExpressions)?;
        let alphabet = alphabet(&states);
        let mut automaton = Self { states, start, alphabet, classes: Vec::new() };
        automaton.classes = automaton.classes(&Vec::from_iter(expressions))?;
        Ok(automaton)
    }

    /// Returns the DFA state after reading a text; `None` if no value of the domain begins with that text.
    pub fn after(&self, text: &str) -> Option<StateID> {
        text.bytes().try_fold(self.start, |state, byte| self.next(state, byte))
    }

    /// Returns the DFA state after reading one more byte; `None` if no expression can match after it.
    pub(crate) fn next(&self, state: StateID, byte: u8) -> Option<StateID> {
        Some(self.states.next_state(state, byte)).filter(|next| !self.states.is_dead_state(*next))
    }

    /// Returns the indexes of the regular expressions that match a text which leads the DFA to `state`. Returns `None` if that
    /// text is not a valid, printable value of the request part, such as a path.
    pub fn matching(&self, state: StateID) -> Option<Vec<usize>> {
        self.matching_in(READABLE, state)
    }

    fn matching_in(&self, domain: usize, state: StateID) -> Option<Vec<usize>> {
        let end = self.states.next_eoi_state(state);
        if !self.states.is_match_state(end) {
            return None;
        }
        let patterns =
            (0..self.states.match_len(end)).map(|at| self.states.match_pattern(end, at).as_usize());
        let patterns = BTreeSet::from_iter(patterns);
        patterns.contains(&domain).then(|| patterns.range(OTHERS..).map(|pattern| pattern - OTHERS).collect())
    }

    /// Finds the classes of texts by a breadth-first search of all states, so that each gets its shortest text.
    fn classes(&self, expressions: &[&String]) -> Result<Vec<TextClass>, Obstacle> {
        // Each entry has a state, the index of the previous entry, and the byte that leads from there.
        let mut steps = vec![(self.start, 0, 0)];
        let mut seen = HashSet::from([self.start]);
        let mut shortest: BTreeMap<Vec<usize>, usize> = BTreeMap::new();
        let mut possible: BTreeSet<Vec<usize>> = BTreeSet::new();
        let mut at = 0;
        while let Some(&(state, ..)) = steps.get(at) {
            // The start state stands for the empty text, which is a poor example. It is used below only if no other text fits.
            if at > 0 {
                self.matching(state).into_iter().for_each(|it| _ = shortest.entry(it).or_insert(at));
            }
            possible.extend(self.matching_in(ALL, state));
            let next = self.alphabet.iter().filter_map(|byte| Some((self.next(state, *byte)?, at, *byte)));
            steps.extend(next.filter(|(next, ..)| seen.insert(*next)).collect::<Vec<_>>());
            at += 1;
        }
        self.matching(self.start).into_iter().for_each(|it| _ = shortest.entry(it).or_insert(0));
        if possible.iter().any(|matching| !shortest.contains_key(matching)) {
            return Err(Obstacle::UnreadableText);
        }
        let class = |(matching, at): (Vec<usize>, usize)| {
            let matching = matching.into_iter().map(|position| expressions[position].clone()).collect();
            Ok(TextClass { text: text(&steps, at).ok_or(Obstacle::UnreadableText)?, matching })
        };
        shortest.into_iter().map(class).collect()
    }
}

/// Returns the automaton of a domain and of expressions, or `None` if it would be too large.
fn states(domain: Domain, expressions: &BTreeSet<String>, max_size: usize) -> Option<dense::DFA<Vec<u32>>> {
    let all = [domain.readable, domain.all].into_iter().chain(expressions.iter().map(String::as_str));
    let parsed: Vec<_> = all.map(|text| parse(text).ok()).collect::<Option<_>>()?;
    let limits = thompson::Config::new().utf8(false).shrink(false).nfa_size_limit(Some(max_size));
    let nfa = thompson::Compiler::new().configure(limits).build_many_from_hir(&parsed).ok()?;
    let config = dense::Config::new()
        .start_kind(StartKind::Anchored)
        .match_kind(MatchKind::All)
        .accelerate(false)
        .dfa_size_limit(Some(max_size))
        .determinize_size_limit(Some(max_size));
    dense::Builder::new().configure(config).build_from_nfa(&nfa).ok()
}

fn alphabet(states: &dense::DFA<Vec<u32>>) -> Vec<u8> {
    let mut seen = HashSet::new();
    let kinds = states.byte_classes();
    readable().chain(0..=u8::MAX).filter(|byte| seen.insert(kinds.get(*byte))).collect()
}

/// Returns the printable ASCII characters, starting with those that look most natural in an example.
pub(crate) fn readable() -> impl Iterator<Item = u8> {
    let is_first = |byte: &u8| byte.is_ascii_alphanumeric() || b"/-_.".contains(byte);
    let first = (b'a'..=b'z').chain(b'0'..=b'9').chain(b'A'..=b'Z').chain(*b"/-_.");
    first.chain((b'!'..=b'~').filter(move |byte| !is_first(byte)))
}

fn text(steps: &[(StateID, usize, u8)], mut at: usize) -> Option<String> {
    let mut bytes = Vec::new();
    while at > 0 {
        let (_, before, byte) = steps[at];
        bytes.push(byte);
        at = before;
    }
    bytes.reverse();
    String::from_utf8(bytes).ok()
}
