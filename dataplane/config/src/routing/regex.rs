//! Regular expressions: anchored at both ends, linear in time, bounded in size.

use std::sync::{Arc, Weak};

use regex_automata::dfa::{Automaton, StartKind, dense};
use regex_automata::nfa::thompson::{self, NFA};
use regex_automata::{Anchored, Input, MatchKind, meta};
use regex_syntax::ast::Ast;
use regex_syntax::ast::parse::ParserBuilder;
use regex_syntax::hir::translate::TranslatorBuilder;
use regex_syntax::hir::{Hir, Look};

use super::regex_set::RegexSet;
use super::regex_size;
use crate::SharedMap;

/// Maximum size in bytes of an expression that is compiled at all: several times what [`check_regex`] permits. What another release of
/// the operator has accepted may be larger, and a rule that lost its expression would leave its requests to the next one.
const MAX_SIZE: usize = 1 << 20;

/// Maximum size in bytes of an expression that is compiled to a table, which takes one step per byte and no scratch space.
const MAX_TABLE_SIZE: usize = 32 << 10;

/// Maximum size in bytes of states that are built as they are met; when exceeded, they are cleared.
const MAX_STATES_SIZE: usize = 256 << 10;

/// The longest text that an expression reads, in bytes. Clients choose the text, and states that are built as they are met can
/// take a microsecond for each byte.
pub(super) const MAX_TEXT: usize = 8 << 10;

/// Returns why an expression is not supported, as a message for its author.
///
/// The syntax is that of Rust's `regex`, close to RE2: without look-around and backreferences, so that matching takes linear
/// time. `\d`, `\s`, `\w` and `\b` are ASCII unless the expression says `(?u)`. An expression matches the whole text.
///
/// Nothing is compiled for this: a route can have thousands of expressions, and large ones take milliseconds.
pub fn check_regex(pattern: &str) -> Result<(), String> {
    let written = read(pattern)?;
    regex_size::check(&written)?;
    translate(pattern, &written).map(drop)
}

/// A compiled expression that matches whole texts. An unsupported one matches nothing.
#[derive(Clone, Debug)]
pub(super) struct Pattern {
    text: Arc<str>,
    engine: Option<Arc<Engine>>,
}

#[derive(Debug)]
enum Engine {
    /// A table: small, and needs no scratch space. Most expressions.
    Table(Box<dense::DFA<Vec<u32>>>),
    /// States are built as they are met, in pooled scratch space, for expressions whose table would be large.
    Lazy(Box<meta::Regex>),
}

/// Compiles the expressions of tables. That is expensive compared to everything else in a table, so each is compiled once, for as
/// long as any table has it.
#[derive(Clone, Debug, Default)]
pub(super) struct RegexCompiler {
    patterns: WeakCache<Arc<str>, Engine>,
    /// Sets by the texts of their members.
    sets: WeakCache<Arc<[Arc<str>]>, RegexSet>,
}

/// Values by key, for as long as anybody else has them.
#[derive(Debug)]
struct WeakCache<K: Ord, V> {
    entries: SharedMap<K, Weak<V>>,
    /// The number of entries from which on those without a value are pruned.
    limit: usize,
}

impl RegexCompiler {
    pub(super) fn pattern(&mut self, text: &str) -> Pattern {
        let (text, engine) = self.patterns.get_or_make(text.into(), || Engine::new(text));
        Pattern { text, engine }
    }

    /// Compiles a set of expressions. Listeners with the same routes share it.
    pub(super) fn regex_set(&mut self, given: &[&Pattern]) -> Option<Arc<RegexSet>> {
        let texts = given.iter().map(|pattern| Arc::clone(&pattern.text)).collect();
        self.sets.get_or_make(texts, || RegexSet::new(given.iter().copied())).1
    }
}

impl<K: Clone + Ord, V> WeakCache<K, V> {
    /// Returns the key that all users share, and its value.
    fn get_or_make(&mut self, key: K, make: impl FnOnce() -> Option<V>) -> (K, Option<Arc<V>>) {
        if let Some((key, value)) = self.entries.get_key_value(&key) {
            // A reference that never had a value stands for what cannot be made, which takes longest to find out.
            let known = value.upgrade();
            if known.is_some() || value.ptr_eq(&Weak::new()) {
                return (key.clone(), known);
            }
        }
        if self.entries.len() > self.limit {
            let used = self.entries.iter().filter(|(_, value)| value.strong_count() > 0);
            self.entries = used.map(|(key, value)| (key.clone(), value.clone())).collect();
            self.limit = 2 * self.entries.len();
        }
        let value = make().map(Arc::new);
        self.entries.insert(key.clone(), value.as_ref().map(Arc::downgrade).unwrap_or_default());
        (key, value)
    }
}

impl<K: Ord, V> Clone for WeakCache<K, V> {
    fn clone(&self) -> Self {
        Self { entries: self.entries.clone(), limit: self.limit }
    }
}

impl<K: Ord, V> Default for WeakCache<K, V> {
    fn default() -> Self {
        Self { entries: SharedMap::default(), limit: 0 }
    }
}

impl Pattern {
    #[cfg(test)]
    pub(super) fn new(pattern: &str) -> Self {
        Self { text: pattern.into(), engine: Engine::new(pattern).map(Arc::new) }
    }

    /// Returns the number of characters of the expression as written.
    pub(super) fn characters(&self) -> usize {
        self.text.chars().count()
    }

    /// Returns the expression as written, unless it is unsupported.
    pub(super) fn text(&self) -> Option<&str> {
        self.engine.is_some().then_some(&*self.text)
    }

    /// Returns whether the expression matches. Says so of every text that is longer than [`MAX_TEXT`], since it may:
    /// [`super::Candidate::is_undecided`] tells.
    #[inline]
    pub(super) fn may_match(&self, text: &[u8]) -> bool {
        self.engine.as_ref().is_some_and(|engine| text.len() > MAX_TEXT || engine.is_match(text))
    }
}

impl Engine {
    /// Compiles an expression; `None` if it cannot be parsed or is too large, which is true of none that [`check_regex`] accepts.
    fn new(pattern: &str) -> Option<Self> {
        let hir = parse(pattern).ok()?;
        let config = thompson::Config::new().utf8(false).nfa_size_limit(Some(MAX_SIZE)).shrink(false);
        let nfa = thompson::Compiler::new().configure(config).build_from_hir(&hir).ok()?;
        if let Some(table) = table(&nfa) {
            return Some(Self::Table(Box::new(table)));
        }
        let config = meta::Config::new()
            .utf8_empty(false)
            .nfa_size_limit(Some(MAX_SIZE))
            .hybrid_cache_capacity(MAX_STATES_SIZE)
            .onepass_size_limit(Some(MAX_TABLE_SIZE));
        let lazy = meta::Builder::new().configure(config).build_from_hir(&hir).ok()?;
        Some(Self::Lazy(Box::new(lazy)))
    }

    fn is_match(&self, text: &[u8]) -> bool {
        let input = Input::new(text).anchored(Anchored::Yes).earliest(true);
        match self {
            // The only errors are those of expressions that no table is built from.
            Self::Table(table) => matches!(table.try_search_fwd(&input), Ok(Some(_))),
            Self::Lazy(lazy) => lazy.is_match(input),
        }
    }
}

/// Parses an expression, and anchors it at both ends. The anchors are added to the syntax tree rather than the text, so that nothing
/// in the expression (`a|b`, `(?x) #`) can escape them.
pub(super) fn parse(pattern: &str) -> Result<Hir, String> {
    translate(pattern, &read(pattern)?)
}

/// Reads an expression as it is written.
fn read(pattern: &str) -> Result<Ast, String> {
    let written = ParserBuilder::new().nest_limit(64).build().parse(pattern);
    written.map_err(|error| last_line(&error.to_string()))
}

/// Finds out what an expression means.
fn translate(pattern: &str, written: &Ast) -> Result<Hir, String> {
    let hir = TranslatorBuilder::new().unicode(false).utf8(false).build().translate(pattern, written);
    let hir = hir.map_err(|error| last_line(&error.to_string()))?;
    Ok(Hir::concat(vec![Hir::look(Look::Start), hir, Hir::look(Look::End)]))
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

/// Returns the last line of a parser message, which states the error; the lines before it draw its place.
fn last_line(message: &str) -> String {
    let line = message.lines().last().unwrap_or_default();
    line.strip_prefix("error: ").unwrap_or(line).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn matches(pattern: &str, text: &str) -> bool {
        Pattern::new(pattern).may_match(text.as_bytes())
    }

    #[test]
    fn expressions_match_the_whole_text() {
        assert!(matches("/v[12]", "/v1"));
        assert!(!matches("/v[12]", "/v12"));
        assert!(!matches("/v[12]", "x/v1"));
        assert!(matches("^/v1$", "/v1"));
        assert!(matches("a|ab", "ab"));
        assert!(!matches("a|b", "ax"));
        assert!(!matches("a|b", "xb"));
        assert!(!matches("a)|(?:b", "ax"), "unbalanced parentheses are an error");
        assert!(!matches("(?x) a # comment", "ab"));
        assert!(matches("(?x) a # comment", "a"));
        assert!(!matches("(?m)^a$", "a\nb"));
        assert!(matches("", ""));
    }

    #[test]
    fn character_classes_are_ascii_by_default() {
        assert!(matches(r"\d+", "42"));
        assert!(!matches(r"\d+", "٤"));
        assert!(matches(r"(?u)\d+", "٤"));
        assert!(matches(".*", "é"));
        assert!(Pattern::new(".*").may_match(&[0xff]));
    }

    #[test]
    fn unsupported_expressions_are_rejected_with_a_reason() {
        for (pattern, reason) in [
            ("(", "unclosed group"),
            (r"(a)\1", "backreferences are not supported"),
            ("(?=a)", "look-around"),
            ("((a{1,1000}){1,1000}){1,1000}", "too large"),
            (r"(?u)\w{10}", "too large"),
            ("(?iu)a[b-d]", "both of the flags"),
        ] {
            let error = check_regex(pattern).expect_err(pattern);
            assert!(error.contains(reason) && !error.contains('\n'), "{pattern}: {error}");
            assert!(!matches(pattern, "a"), "{pattern}");
        }
        assert_eq!(check_regex("/api/.*"), Ok(()));
        assert_eq!(check_regex(&"[a-z0-9-]{1,63}/".repeat(30)), Ok(()));
    }

    #[test]
    fn expressions_may_be_about_all_scripts() {
        for (pattern, text) in [
            ("(?i)/Tür", "/tür"),
            (r"(?iu)/CAFÉ/\w+", "/café/été"),
            (r"(?u)/[\p{L}\p{N}-]+/[\p{L}\p{N}-]+", "/grüße/tag-2"),
            (r"(?u)/\d{4}-\d{2}-\d{2}", "/2024-01-31"),
        ] {
            assert_eq!(check_regex(pattern), Ok(()), "{pattern}");
            assert!(matches(pattern, text), "{pattern}");
        }
    }

    #[test]
    fn expression_that_only_another_release_accepts_matches_all_the_same() {
        let pattern = r"(?u)\w{10}";
        assert!(check_regex(pattern).is_err());
        assert!(matches(pattern, "abcdefghij") && !matches(pattern, "abc"));
    }

    #[test]
    fn all_supported_expressions_compile_to_a_bounded_size() {
        let of_ascii = ["a", ".", r"\D", "[a-z0-9-]", "(a)", "(a|bc)", "a?", "a*", "(?i:a)"];
        let of_all_scripts = [r"(?u:\w)", r"(?u:\D)", "(?u:.)", r"(?u:[\p{Lu}\p{N}\p{P}])", "(?iu:k)"];
        for part in of_ascii.into_iter().chain(of_all_scripts) {
            let repeated = |count: u32| format!("(?:{part}){{{count}}}");
            // The largest number of copies that is supported.
            let count = (0..14).rev().fold(0, |count, bit| {
                let more = count | (1 << bit);
                if check_regex(&repeated(more)).is_ok() { more } else { count }
            });
            let size = match Engine::new(&repeated(count)).expect("it is supported") {
                Engine::Table(table) => table.memory_usage(),
                Engine::Lazy(lazy) => lazy.memory_usage(),
            };
            assert!(count > 1 && size < 2 << 20, "{part} {count} times: {size} bytes");
        }
    }

    #[test]
    fn expressions_are_compiled_once() {
        let same = |a: &Option<Arc<RegexSet>>, b: &Option<Arc<RegexSet>>| {
            a.as_ref().zip(b.as_ref()).is_some_and(|(a, b)| Arc::ptr_eq(a, b))
        };
        let mut compiler = RegexCompiler::default();
        let given = ["/a.*", "/b.*"].map(|text| compiler.pattern(text));
        let given = [&given[0], &given[1]];
        let first = compiler.regex_set(&given);
        assert!(same(&first, &compiler.regex_set(&given)));
        assert!(!same(&first, &compiler.regex_set(&given[..1])));
        let mut compiler = compiler.clone();
        assert!(same(&first, &compiler.regex_set(&given)));
        assert!(Arc::ptr_eq(&compiler.pattern("/a.*").text, &given[0].text));
    }

    #[test]
    fn expressions_that_no_table_has_are_forgotten() {
        let mut compiler = RegexCompiler::default();
        let kept = compiler.pattern("/kept.*");
        (0..1000).for_each(|number| drop(compiler.pattern(&format!("/{number}"))));
        assert!(compiler.patterns.entries.len() < 10);
        assert!(Arc::ptr_eq(&compiler.pattern("/kept.*").text, &kept.text));
    }

    #[test]
    fn expressions_with_large_tables_are_compiled_lazily() {
        let pattern = "(?:.*[ab].{12})|[a-z0-9-]{1,63}";
        assert!(matches!(*Pattern::new(pattern).engine.expect("it compiles"), Engine::Lazy(_)));
        assert!(matches(pattern, "xxb012345678901"));
        assert!(matches(pattern, "my-service-1"));
        assert!(!matches(pattern, "MY"));
    }
}
