//! Runs one expression over a text, and counts the work.

use std::panic::{RefUnwindSafe, UnwindSafe};

use regex_automata::dfa::{Automaton, StartKind, dense};
use regex_automata::nfa::thompson::{self, NFA, State, WhichCaptures};
use regex_automata::util::pool::Pool;
use regex_automata::util::primitives::StateID;
use regex_automata::{Anchored, Input, MatchKind, hybrid};
use regex_syntax::hir::Hir;

use crate::routing::budget::Budget;

/// Maximum size in bytes of an expression that is compiled at all: several times what [`super::check_regex`] permits. What another
/// release of the operator has accepted may be larger, and a rule that lost its expression would leave its requests to the next one.
pub(super) const MAX_SIZE: usize = 1 << 20;

/// Maximum size in bytes of an expression that is compiled to a table, which takes one step per byte and no scratch space.
const MAX_TABLE_SIZE: usize = 32 << 10;

/// Maximum size in bytes of states that are built as they are met; when exceeded, they are cleared.
const MAX_STATES_SIZE: usize = 256 << 10;

/// The steps that it takes to begin a search, most of them for memory that is not in the processor's caches.
const START: usize = 40;
/// The steps that it takes to visit one state of an NFA.
const VISIT: usize = 3;
/// The steps that it takes to build a state of a lazy DFA, beside those for visiting the NFA.
const NEW_STATE: usize = 100;

/// An automaton for an expression that is anchored at both ends.
pub(super) enum Engine {
    /// A table: small, and needs no scratch space. Most expressions.
    Table(Box<dense::DFA<Vec<u32>>>),
    /// For expressions whose table would be large. There is no lazy DFA for those with Unicode word boundaries.
    Large { nfa: NFA, lazy: Option<Box<Lazy>> },
}

/// A DFA whose states are built as they are met, with scratch space for each thread that searches.
pub(super) struct Lazy {
    dfa: hybrid::dfa::DFA,
    caches: Pool<hybrid::dfa::Cache, NewCache>,
}

type NewCache = Box<dyn Fn() -> hybrid::dfa::Cache + Send + Sync + UnwindSafe + RefUnwindSafe>;

impl Engine {
    /// Compiles an expression; `None` if it is too large.
    pub(super) fn new(expression: &Hir) -> Option<Self> {
        let config = thompson::Config::new().utf8(false).nfa_size_limit(Some(MAX_SIZE)).shrink(false);
        let config = config.which_captures(WhichCaptures::None);
        let nfa = thompson::Compiler::new().configure(config).build_from_hir(expression).ok()?;
        Some(match table(&nfa) {
            Some(table) => Self::Table(Box::new(table)),
            None => Self::Large { lazy: Lazy::new(&nfa).map(Box::new), nfa },
        })
    }

    /// Returns whether the expression matches. The result means nothing if the budget is exhausted afterwards.
    pub(super) fn is_match(&self, text: &[u8], budget: &mut Budget) -> bool {
        budget.spend(START);
        match self {
            Self::Table(table) => walk(table, text, budget),
            Self::Large { nfa, lazy } => {
                // A lazy DFA is the faster one, but it cannot be stopped, and its cost depends on the states that it has cached.
                let worst_case = (text.len() + 2) * (NEW_STATE + VISIT * nfa.states().len());
                let lazy = lazy.as_ref().filter(|_| budget.allows_estimate(worst_case));
                lazy.and_then(|lazy| lazy.is_match(text)).unwrap_or_else(|| simulate(nfa, text, budget))
            }
        }
    }
}

fn table(nfa: &NFA) -> Option<dense::DFA<Vec<u32>>> {
    let config = dense::Config::new()
        .start_kind(StartKind::Anchored)
        .match_kind(MatchKind::LeftmostFirst)
        .accelerate(false)
        .dfa_size_limit(Some(MAX_TABLE_SIZE))
        .determinize_size_limit(Some(4 * MAX_TABLE_SIZE));
    dense::Builder::new().configure(config).build_from_nfa(nfa).ok()
}

/// Walks through a table. Unlike the search of the library, this tells how much of the text it has read.
fn walk(table: &dense::DFA<Vec<u32>>, text: &[u8], budget: &mut Budget) -> bool {
    // The only errors are those of expressions that no table is built from.
    let Ok(mut state) = table.start_state_forward(&Input::new(text).anchored(Anchored::Yes)) else {
        return false;
    };
    let mismatch = text.iter().position(|byte| {
        state = table.next_state(state, *byte);
        table.is_dead_state(state)
    });
    budget.spend(mismatch.unwrap_or(text.len()));
    table.is_match_state(table.next_eoi_state(state))
}

impl Lazy {
    fn new(nfa: &NFA) -> Option<Self> {
        let config =
            hybrid::dfa::Config::new().cache_capacity(MAX_STATES_SIZE).skip_cache_capacity_check(true);
        let dfa = hybrid::dfa::Builder::new().configure(config).build_from_nfa(nfa.clone()).ok()?;
        let of = dfa.clone();
        Some(Self { dfa, caches: Pool::new(Box::new(move || of.create_cache())) })
    }

    /// Returns `None` if the search gives up, which it does not with this configuration.
    fn is_match(&self, text: &[u8]) -> Option<bool> {
        let input = Input::new(text).anchored(Anchored::Yes).earliest(true);
        self.dfa.try_search_fwd(&mut self.caches.get(), &input).ok().map(|found| found.is_some())
    }
}

/// Follows all paths through an NFA at once, like the `PikeVM` of the library, and stops when the budget is exhausted.
fn simulate(nfa: &NFA, text: &[u8], budget: &mut Budget) -> bool {
    // For each state, one more than the last position at which it was visited.
    let mut visited = vec![0; nfa.states().len()];
    budget.spend(START + visited.len() / 8);
    let (mut current, mut next): (Vec<StateID>, Vec<StateID>) = (vec![nfa.start_anchored()], Vec::new());
    for at in 0..=text.len() {
        let (byte, mut visits) = (text.get(at).copied(), 0);
        while let Some(id) = current.pop() {
            visits += 1;
            if std::mem::replace(&mut visited[id.as_usize()], at + 1) == at + 1 {
                continue;
            }
            match nfa.state(id) {
                State::ByteRange { trans } => {
                    next.extend(byte.filter(|it| trans.matches_byte(*it)).map(|_| trans.next))
                }
                State::Sparse(ranges) => {
                    visits += ranges.transitions.len() / 8;
                    next.extend(byte.and_then(|byte| ranges.matches_byte(byte)));
                }
                State::Dense(table) => next.extend(byte.and_then(|byte| table.matches_byte(byte))),
                State::Look { look, next } => {
                    current.extend(nfa.look_matcher().matches(*look, text, at).then_some(*next));
                    // Unicode word boundaries search tables.
                    visits += 4;
                }
                State::Union { alternates } => current.extend_from_slice(alternates),
                State::BinaryUnion { alt1, alt2 } => current.extend([*alt1, *alt2]),
                State::Capture { next, .. } => current.push(*next),
                State::Fail => {}
                State::Match { .. } => return true,
            }
        }
        budget.spend(VISIT * visits);
        if next.is_empty() || budget.is_exhausted() {
            break;
        }
        std::mem::swap(&mut current, &mut next);
    }
    false
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::sample::select;
    use regex_automata::nfa::thompson::pikevm::PikeVM;

    use super::super::literals::{Required, TrigramSet};
    use super::super::parse;
    use super::*;

    fn expression() -> impl Strategy<Value = String> {
        let parts = [
            "a", "ab", "abc", "aBc", "/", "é", ".", "[ab]", "[Aa]", "[^/]", r"\b", r"(?u:\b)", "$", "(?iu:k)",
        ];
        select(parts.map(String::from).to_vec()).prop_recursive(3, 12, 4, |part| {
            let around = ["(X)", "(?i:X)", "(?:X)?", "(?:X)*", "(?:X)+", "(?:X){2}", "(?:X){1,2}?"];
            prop_oneof![
                prop::collection::vec(part.clone(), 2..5).prop_map(|parts| parts.concat()),
                prop::collection::vec(part.clone(), 2..4).prop_map(|it| format!("(?:{})", it.join("|"))),
                (part, select(around.to_vec())).prop_map(|(part, around)| around.replace('X', &part)),
            ]
        })
    }

    fn text() -> impl Strategy<Value = String> {
        let parts = vec!["a", "b", "ab", "abc", "aBc", "A", "/", "é", "k", "\u{212a}"];
        prop::collection::vec(select(parts), 0..5).prop_map(|parts| parts.concat())
    }

    proptest! {
        #[test]
        fn engines_and_required_literals_agree_with_the_library(
            pattern in expression(), texts in prop::collection::vec(text(), 100),
        ) {
            let hir = parse(&pattern).expect("an expression");
            let config = thompson::Config::new().utf8(false);
            let nfa = thompson::Compiler::new().configure(config).build_from_hir(&hir).expect("it is small");
            let library = PikeVM::new_from_nfa(nfa.clone()).expect("it is small");
            let (engine, lazy) = (Engine::new(&hir).expect("it is small"), Lazy::new(&nfa));
            let (required, mut cache) = (Required::new(&hir), library.create_cache());
            for text in &texts {
                let (bytes, budget) = (text.as_bytes(), &mut Budget::unlimited());
                let expected = library.is_match(&mut cache, bytes);
                prop_assert_eq!(engine.is_match(bytes, budget), expected, "{}", text);
                prop_assert_eq!(simulate(&nfa, bytes, budget), expected, "{}", text);
                prop_assert!(lazy.as_ref().is_none_or(|lazy| lazy.is_match(bytes) == Some(expected)), "{}", text);
                prop_assert!(!expected || required.is_in(&TrigramSet::new(bytes, budget), budget), "{}", text);
            }
        }
    }
}
