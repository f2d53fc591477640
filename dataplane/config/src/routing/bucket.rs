//! The candidates under one hostname, indexed by path.
//!
//! They are in the order of precedence, which begins with the path: exact paths, prefixes from the longest, regular
//! expressions, the prefix `/`. Candidates with the same path are therefore adjacent, and the runs that a path can match
//! are looked up in that order. Prefixes are looked up whole, at each segment boundary where a prefix of that length
//! exists: the result of a trie in a single step for most paths.

use std::collections::HashMap;
use std::ops::Range;
use std::sync::Arc;

use foldhash::fast::RandomState;
use smol_str::SmolStr;

use super::candidate::PathCondition;
use super::lengths::Lengths;
use super::regex::RegexSet;
use super::scan::Scan;
use super::{Candidate, Request};

/// Buckets with at most this many candidates are scanned rather than indexed, unless a path has escapes.
const MAX_SCANNED: usize = 4;

/// The steps that it takes to compare a decoded path.
const COMPARISON: usize = 4;

/// The candidates under one hostname, shared by tables in which they are equal.
pub struct Bucket<A> {
    candidates: Arc<[Candidate<A>]>,
    index: Option<Arc<Index>>,
}

/// A range of adjacent candidates.
type Run = Range<u32>;

#[derive(Default)]
struct Index {
    exact: HashMap<SmolStr, Run, RandomState>,
    prefixes: HashMap<SmolStr, Run, RandomState>,
    /// The lengths of the prefixes.
    lengths: Lengths,
    expressions: Run,
    /// All regular expressions as a set, if there are enough of them.
    regex_set: Option<RegexSet>,
    catch_all: Run,
    /// The runs whose path has escapes, each with the decoded condition.
    escaped: Vec<(PathCondition, Run)>,
}

impl<A> Bucket<A> {
    /// Creates a bucket of candidates that are in the order of precedence, and of others; `None` if there are none.
    pub(super) fn merged(sorted: &[&Candidate<A>], added: &[Candidate<A>]) -> Option<Self> {
        let mut added: Vec<&Candidate<A>> = added.iter().collect();
        // Compute each rank once, since it is gathered from several places in memory.
        added.sort_by_cached_key(|candidate| candidate.rank());
        let (mut all, mut rest) = (Vec::with_capacity(sorted.len() + added.len()), sorted);
        for candidate in added {
            let (before, after) = rest.split_at(rest.partition_point(|it| it.rank() < candidate.rank()));
            all.extend_from_slice(before);
            all.push(candidate);
            rest = after;
        }
        all.extend_from_slice(rest);
        let candidates: Arc<[Candidate<A>]> = all.into_iter().cloned().collect();
        let is_indexed = candidates.len() > MAX_SCANNED
            || candidates.iter().any(|candidate| candidate.path.decoded().is_some());
        let index = is_indexed.then(|| Arc::new(Index::new(&candidates)));
        (!candidates.is_empty()).then_some(Self { candidates, index })
    }

    /// Returns the candidates in the order of precedence.
    pub fn candidates(&self) -> &[Candidate<A>] {
        &self.candidates
    }

    /// Returns the candidates whose condition on the path holds, in the order of precedence.
    pub fn on_path(&self, path: &str) -> Vec<&Candidate<A>> {
        self.near_path(path).filter(|candidate| candidate.path.holds(path)).collect()
    }

    /// Returns those and maybe others, without evaluating a condition.
    pub(super) fn near_path<'a>(&'a self, path: &str) -> impl Iterator<Item = &'a Candidate<A>> {
        let runs = self.index.as_ref().map(|index| index.runs(path)).into_iter().flatten();
        let indexed = runs.map(move |run| of_run(&self.candidates, run));
        indexed.chain(self.index.is_none().then_some(&*self.candidates)).flatten()
    }

    /// Returns whether a wanted candidate would match if its path were written without its escapes, or the budget is exhausted.
    pub(super) fn has_escaped<'a, 'r>(
        &'a self,
        path: &str,
        request: &Request<'r>,
        scan: &mut Scan<'a, 'r>,
        is_wanted: impl Fn(&Candidate<A>) -> bool,
    ) -> bool {
        self.index.iter().flat_map(|index| &index.escaped).any(|(plain, run)| {
            scan.budget.spend(COMPARISON);
            let mut candidates = of_run(&self.candidates, run).iter();
            plain.holds_in(path, scan)
                && candidates
                    .find(|candidate| candidate.other_conditions_hold(request, scan))
                    .is_some_and(&is_wanted)
                || scan.budget.is_exhausted()
        })
    }

    /// Returns the first candidate that matches the request, where `path` is its path with slashes merged.
    #[inline]
    pub(super) fn first<'a, 'r>(
        &'a self,
        path: &str,
        request: &Request<'r>,
        scan: &mut Scan<'a, 'r>,
    ) -> Option<&'a Candidate<A>> {
        match &self.index {
            Some(index) => index.first(&self.candidates, path, request, scan),
            None => self
                .candidates
                .iter()
                .find(|c| c.path.holds_in(path, scan) && c.other_conditions_hold(request, scan)),
        }
    }
}

impl<A> Clone for Bucket<A> {
    fn clone(&self) -> Self {
        let Self { candidates, index } = self;
        Self { candidates: Arc::clone(candidates), index: index.clone() }
    }
}

impl Index {
    fn new<A>(candidates: &[Candidate<A>]) -> Self {
        let mut index = Self::default();
        let mut start = 0;
        let is_same_run = |a: &Candidate<A>, b: &Candidate<A>| match (&a.path, &b.path) {
            (PathCondition::RegularExpression(_), PathCondition::RegularExpression(_)) => true,
            (a, b) => a.rank() == b.rank(),
        };
        for run in candidates.chunk_by(is_same_run) {
            let end = start + position(run.len());
            match &run[0].path {
                PathCondition::Exact(path) => {
                    index.exact.insert(path.clone(), start..end);
                }
                PathCondition::Prefix(prefix) if prefix.is_empty() => index.catch_all = start..end,
                PathCondition::Prefix(prefix) => {
                    index.lengths.insert(prefix.len());
                    index.prefixes.insert(prefix.clone(), start..end);
                }
                PathCondition::RegularExpression(_) => {
                    index.expressions = start..end;
                    index.regex_set = regex_set(run);
                }
            }
            index.escaped.extend(run[0].path.decoded().map(|plain| (plain, start..end)));
            start = end;
        }
        index
    }

    /// Returns the runs that hold all candidates for a path, and maybe others.
    fn runs(&self, path: &str) -> impl Iterator<Item = &Run> {
        let prefixes = self.lengths.descending_from(path.len());
        let prefixes = prefixes.filter_map(move |length| self.prefixes.get(path.get(..length)?));
        self.exact.get(path).into_iter().chain(prefixes).chain([&self.expressions, &self.catch_all])
    }

    fn first<'a, 'r, A>(
        &self,
        candidates: &'a [Candidate<A>],
        path: &str,
        request: &Request<'r>,
        scan: &mut Scan<'a, 'r>,
    ) -> Option<&'a Candidate<A>> {
        let mut of =
            |run: &Run| of_run(candidates, run).iter().find(|c| c.other_conditions_hold(request, scan));
        if let Some(found) = self.exact.get(path).and_then(&mut of) {
            return Some(found);
        }
        for length in self.lengths.descending_from(path.len()) {
            let ends_segment = path.as_bytes().get(length).is_none_or(|next| *next == b'/');
            if ends_segment && let Some(found) = self.prefixes.get(&path[..length]).and_then(&mut of) {
                return Some(found);
            }
        }
        let expression = self.first_expression(candidates, path, request, scan);
        expression.or_else(|| {
            of_run(candidates, &self.catch_all).iter().find(|c| c.other_conditions_hold(request, scan))
        })
    }

    fn first_expression<'a, 'r, A>(
        &self,
        candidates: &'a [Candidate<A>],
        path: &str,
        request: &Request<'r>,
        scan: &mut Scan<'a, 'r>,
    ) -> Option<&'a Candidate<A>> {
        let candidates = of_run(candidates, &self.expressions);
        let Some(set) = &self.regex_set else {
            return candidates
                .iter()
                .find(|c| c.other_conditions_hold(request, scan) && c.path.holds_in(path, scan));
        };
        let positions = set.candidates(path.as_bytes(), &mut scan.budget);
        let mut holds =
            |c: &&'a Candidate<A>| c.path.holds_in(path, scan) && c.other_conditions_hold(request, scan);
        match positions {
            Some(positions) => positions.into_iter().map(|position| &candidates[position]).find(&mut holds),
            None => candidates.iter().find(&mut holds),
        }
    }
}

fn regex_set<A>(run: &[Candidate<A>]) -> Option<RegexSet> {
    let patterns = run.iter().filter_map(|candidate| match &candidate.path {
        PathCondition::RegularExpression(pattern) => Some(pattern),
        PathCondition::Exact(_) | PathCondition::Prefix(_) => None,
    });
    RegexSet::of_many(patterns)
}

fn of_run<'a, A>(candidates: &'a [Candidate<A>], run: &Run) -> &'a [Candidate<A>] {
    &candidates[run.start as usize..run.end as usize]
}

fn position(index: usize) -> u32 {
    u32::try_from(index).expect("a table of four thousand million candidates does not fit into memory")
}
