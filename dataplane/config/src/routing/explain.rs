//! Explains a routing decision: evaluates every candidate of the listener.

use std::borrow::Cow;
use std::fmt;

use super::budget::Budget;
use super::path::merge_slashes;
use super::rank::{Advantage, Rank};
use super::scan::Scan;
use super::{Candidate, ListenerTable, Request};
use crate::{HeaderMatch, PathMatch, ValueMatch};

/// All candidates of a listener in the order of precedence, each with its result.
///
/// Law: its winner is the candidate that [`ListenerTable::select`] returns, and it is refused if and only if that fails.
pub struct Explanation<'a, A> {
    /// The candidates, in the order of precedence.
    pub candidates: Vec<ExplainedCandidate<'a, A>>,
    /// Whether the request is refused with [`super::TooLong`], whatever the candidates say.
    pub is_refused: bool,
}

/// A candidate and its result for the request.
pub struct ExplainedCandidate<'a, A> {
    /// The candidate.
    pub candidate: &'a Candidate<A>,
    /// The result.
    pub verdict: Verdict,
}

/// The result of evaluating a candidate.
#[derive(Clone, Debug, Eq, PartialEq)]
pub enum Verdict {
    /// It matches and is selected.
    Matched,
    /// It does not match; this is the first condition that does not hold.
    Mismatch(Mismatch),
    /// It matches as well, but the selected candidate takes precedence for this reason.
    Outranked(Advantage),
}

/// A condition that does not hold.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Mismatch {
    /// The condition's subject.
    pub condition: Condition,
    /// The expected value as its author wrote it; regular expressions are marked as such.
    pub expected: String,
    /// The value in the request, if any.
    pub found: Option<String>,
}

/// The subject of a condition.
#[derive(Clone, Debug, Eq, PartialEq)]
pub enum Condition {
    /// The host.
    Hostname,
    /// The server name of a TLS connection (SNI).
    ServerName,
    /// The path.
    Path,
    /// The method.
    Method,
    /// The header of this name.
    Header(String),
    /// The query parameter of this name.
    Query(String),
}

impl<'a, A> Explanation<'a, A> {
    pub(super) fn new(
        listener: &'a ListenerTable<A>,
        candidates: impl Iterator<Item = &'a Candidate<A>>,
        request: &Request<'_>,
    ) -> Self {
        let (mut winner, mut scan) = (None, Scan::new(Budget::unlimited()));
        let path = merge_slashes(request.path);
        let explain = |candidate: &'a Candidate<A>| {
            let verdict =
                Verdict::new(mismatch(candidate, &path, request, &mut scan), candidate.rank(), &mut winner);
            ExplainedCandidate { candidate, verdict }
        };
        Self { candidates: candidates.map(explain).collect(), is_refused: listener.select(request).is_err() }
    }

    /// Returns the candidate that is selected; `None` if none matches, or the request is refused.
    pub fn winner(&self) -> Option<&'a Candidate<A>> {
        self.candidates
            .iter()
            .find(|explained| explained.verdict == Verdict::Matched && !self.is_refused)
            .map(|explained| explained.candidate)
    }

    /// Returns the candidate that would be selected without the winner, and why the winner takes precedence over it.
    pub fn runner_up(&self) -> Option<(&'a Candidate<A>, Advantage)> {
        self.candidates.iter().find_map(|explained| match explained.verdict {
            Verdict::Outranked(advantage) => Some((explained.candidate, advantage)),
            Verdict::Matched | Verdict::Mismatch(_) => None,
        })
    }
}

impl Verdict {
    /// Judges the next candidate in the order of precedence. `winner` is the rank of the one that matched, once there is one.
    pub(super) fn new<'a>(mismatch: Option<Mismatch>, rank: Rank<'a>, winner: &mut Option<Rank<'a>>) -> Self {
        match (mismatch, &winner) {
            (Some(mismatch), _) => Self::Mismatch(mismatch),
            (None, None) => {
                *winner = Some(rank);
                Self::Matched
            }
            // Candidates of equal rank are the same match, configured twice.
            (None, Some(winner)) => {
                Self::Outranked(winner.advantage_over(&rank).unwrap_or(Advantage::MatchOrder))
            }
        }
    }
}

/// Returns the first condition that does not hold, in the order host, path, method, headers, query. `path` has its slashes merged.
fn mismatch<'c, 'r, A>(
    candidate: &'c Candidate<A>,
    path: &str,
    request: &Request<'r>,
    scan: &mut Scan<'c, 'r>,
) -> Option<Mismatch> {
    let wanted = candidate.matches();
    if let Some(hostname) = candidate.hostname().filter(|hostname| !hostname.matches(request.host)) {
        let found = (!request.host.is_empty()).then(|| request.host.into());
        return Some(Mismatch { condition: Condition::Hostname, expected: hostname.to_string(), found });
    }
    if !candidate.path.holds_in(path, scan) {
        let found = Some(request.path.into());
        return Some(Mismatch { condition: Condition::Path, expected: expected_path(&wanted.path), found });
    }
    let other = candidate.other.as_ref()?;
    if let Some(method) = other.method.as_ref().filter(|method| !method.holds(request)) {
        let found = Some(request.method.to_string());
        return Some(Mismatch { condition: Condition::Method, expected: method.method().into(), found });
    }
    for (condition, wanted) in other.headers.iter().zip(&wanted.headers) {
        if !condition.holds(request, scan) {
            let found = condition.found(request);
            return Some(Mismatch::of(Condition::Header(wanted.name.clone()), wanted, found));
        }
    }
    for (condition, wanted) in other.query.iter().zip(&wanted.query) {
        if !condition.holds(request, scan) {
            let found = scan.parameter(&condition.name, request);
            return Some(Mismatch::of(Condition::Query(wanted.name.clone()), wanted, found));
        }
    }
    None
}

fn expected_path(path: &PathMatch) -> String {
    match path {
        PathMatch::Exact(value) => format!("exactly {value}"),
        PathMatch::PathPrefix(value) => format!("prefix {value}"),
        PathMatch::RegularExpression(pattern) => format!("regular expression {pattern}"),
    }
}

impl Mismatch {
    fn of(condition: Condition, wanted: &HeaderMatch, found: Option<Cow<'_, [u8]>>) -> Self {
        let expected = match &wanted.value {
            ValueMatch::Exact(value) => value.clone(),
            ValueMatch::RegularExpression(pattern) => format!("regular expression {pattern}"),
        };
        let found = found.map(|value| String::from_utf8_lossy(&value).into_owned());
        Self { condition, expected, found }
    }
}

impl fmt::Display for Condition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Hostname => f.write_str("host"),
            Self::ServerName => f.write_str("server name"),
            Self::Path => f.write_str("path"),
            Self::Method => f.write_str("method"),
            Self::Header(name) => write!(f, "header {name}"),
            Self::Query(name) => write!(f, "query parameter {name}"),
        }
    }
}

impl fmt::Display for Mismatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: expected {}, ", self.condition, self.expected)?;
        match &self.found {
            Some(found) => write!(f, "found {found}"),
            None => f.write_str("found none"),
        }
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Matched => f.write_str("matched"),
            Self::Mismatch(mismatch) => mismatch.fmt(f),
            Self::Outranked(advantage) => write!(f, "outranked: {advantage}"),
        }
    }
}
