//! The conditions of routes as AccessPolicies and rate limits evaluate them: on every way in which a backend could read a path.
//!
//! What cannot be decided within the limits of routing counts against the request.

use std::borrow::Cow;

use http::header::{CONNECTION, COOKIE, HeaderName};

use super::budget::Budget;
use super::candidate::PathCondition;
use super::header::{self, HeaderCondition, Value};
use super::query::{self, QueryCondition};
use super::readings::{Readings, decoded};
use super::regex::{RegexCompiler, RegexSet};
use super::scan::Scan;
use super::{Request, check_regex};
use crate::spelling::is_same;
use crate::{HeaderMatch, PathMatch, RouteMatch, ValueMatch};

/// Conditions on a path, one of which has to hold. Without any, every path matches.
#[derive(Debug)]
pub(crate) struct Paths(Box<[PathCondition]>);

/// A compiled [`RouteMatch`].
#[derive(Debug)]
pub(crate) struct Match {
    path: Paths,
    method: Option<String>,
    headers: Box<[HeaderCondition]>,
    query: Box<[QueryCondition]>,
}

/// A header with the values, one of which it has to have.
#[derive(Debug)]
pub(crate) struct HeaderValues {
    name: HeaderName,
    exact: Vec<Value>,
    expressions: Vec<Value>,
    /// The index of a long list of expressions, such as one of bots.
    set: Option<RegexSet>,
}

/// Up to this many bytes of a text for each expression of a list, the list's index is used. The index reads the whole text, while
/// most expressions stop at its first bytes.
const INDEXED_BYTES: usize = 8;

/// The evaluation of conditions (`'c`) for a request (`'r`), which share one budget. Does not allocate for ordinary requests.
pub(crate) struct Evaluation<'c, 'r> {
    request: Request<'r>,
    readings: Readings<'r>,
    scan: Scan<'c, 'r>,
}

fn check(pattern: &str) -> Result<(), String> {
    check_regex(pattern).map_err(|error| format!("the expression `{pattern}` is not supported: {error}"))
}

impl Paths {
    /// Compiles the conditions of a rule that admits requests. Fails on an unsupported expression.
    pub(crate) fn new(paths: &[PathMatch]) -> Result<Self, String> {
        for path in paths {
            if let PathMatch::RegularExpression(pattern) = path {
                check(pattern)?;
            }
        }
        let mut compiler = RegexCompiler::default();
        let conditions: Box<[_]> = paths.iter().map(|it| PathCondition::new(it, &mut compiler)).collect();
        let has_all =
            conditions.iter().any(|it| matches!(it, PathCondition::Prefix(prefix) if prefix.is_empty()));
        Ok(Self(if has_all { Box::default() } else { conditions }))
    }

    /// Compiles the conditions of a rule that denies requests. A path with escapes also stands for its decoded form.
    pub(crate) fn denied(paths: &[PathMatch]) -> Result<Self, String> {
        let mut conditions = Self::new(paths)?.0.into_vec();
        let plain = conditions.iter().filter_map(PathCondition::decoded);
        conditions.extend(plain.collect::<Vec<_>>());
        Ok(Self(conditions.into()))
    }

    /// Returns whether a condition holds for one reading, or `undecided` if the limits of routing leave that open.
    fn hold(&self, path: &str, scan: &mut Scan<'_, '_>, undecided: bool) -> bool {
        scan.forget_path();
        self.0
            .iter()
            .any(|condition| decided(scan, |scan| condition.holds_in(path, scan)).unwrap_or(undecided))
    }
}

/// Returns the result of a condition, unless its text is too long or the budget is exhausted.
fn decided<'c, 'r>(scan: &mut Scan<'c, 'r>, holds: impl FnOnce(&mut Scan<'c, 'r>) -> bool) -> Option<bool> {
    scan.budget.has_long_text = false;
    let holds = holds(scan);
    (!scan.budget.has_long_text && !scan.budget.is_exhausted()).then_some(holds)
}

/// Returns whether a backend could take a method for `wanted`. Some servers ignore its case, and most answer HEAD with the handler of GET.
pub(crate) fn may_be_method(method: &http::Method, wanted: &str) -> bool {
    let method = method.as_str();
    wanted.eq_ignore_ascii_case(method) || wanted == "GET" && method.eq_ignore_ascii_case("HEAD")
}

/// Returns what is left of a path once it is read in all ways at the same time. The root is the empty string.
pub(crate) fn plainest_path(path: &str) -> String {
    let decoded = decoded(path);
    let mut plain = String::with_capacity(path.len());
    for segment in decoded.as_deref().unwrap_or(path).split(['/', '\\']) {
        match segment.split_once(';').map_or(segment, |(name, _)| name) {
            "" | "." => {}
            ".." => plain.truncate(plain.rfind('/').unwrap_or(0)),
            name => plain.extend(["/", name]),
        }
    }
    plain
}

/// Returns the names and values of a query without their escapes.
pub(crate) fn decoded_parameters(text: &str) -> impl Iterator<Item = (Cow<'_, [u8]>, Cow<'_, [u8]>)> {
    query::parameters(text).map(|(name, value)| (query::decoded(name), query::decoded(value)))
}

impl Match {
    /// Compiles a match for [`Evaluation::may_match`]. Fails on an unsupported expression.
    pub(crate) fn counted(wanted: &RouteMatch) -> Result<Self, String> {
        Ok(Self { path: Paths::denied(std::slice::from_ref(&wanted.path))?, ..Self::new(wanted)? })
    }

    /// Compiles a match. Fails on an unsupported expression.
    pub(crate) fn new(wanted: &RouteMatch) -> Result<Self, String> {
        let RouteMatch { path, method, headers, query } = wanted;
        for condition in headers.iter().chain(query) {
            if let ValueMatch::RegularExpression(pattern) = &condition.value {
                check(pattern)?;
            }
        }
        let mut compiler = RegexCompiler::default();
        Ok(Self {
            path: Paths::new(std::slice::from_ref(path))?,
            method: method.clone(),
            headers: headers.iter().map(|it| HeaderCondition::new(it, &mut compiler)).collect(),
            query: query.iter().map(|it| QueryCondition::new(it, &mut compiler)).collect(),
        })
    }
}

impl HeaderValues {
    /// Fails on an invalid name or an unsupported expression.
    pub(crate) fn new(name: &str, values: &[ValueMatch]) -> Result<Self, String> {
        let (mut compiler, mut any_of) = (RegexCompiler::default(), Vec::new());
        for value in values {
            if let ValueMatch::RegularExpression(pattern) = value {
                check(pattern)?;
            }
            let wanted = HeaderMatch { name: name.into(), value: value.clone() };
            any_of.push(HeaderCondition::new(&wanted, &mut compiler).value);
        }
        let name = HeaderName::try_from(name).map_err(|_| format!("`{name}` is not the name of a header"))?;
        let set = RegexSet::of_many(any_of.iter().filter_map(Value::pattern));
        let (expressions, exact) = any_of.into_iter().partition(|value| value.pattern().is_some());
        Ok(Self { name, exact, expressions, set })
    }

    /// Returns whether a text is one of the values, or `undecided` if the limits of routing leave that open.
    fn contain(&self, text: &[u8], scan: &mut Scan<'_, '_>, undecided: bool) -> bool {
        let is_worth_it = text.len() <= INDEXED_BYTES * self.expressions.len() && !scan.budget.is_exhausted();
        let set = self.set.as_ref().filter(|_| is_worth_it);
        let positions = set.and_then(|set| set.candidates(text, &mut scan.budget));
        let mut holds =
            |value: &Value| decided(scan, |scan| value.matches(text, &mut scan.budget)).unwrap_or(undecided);
        self.exact.iter().any(&mut holds)
            || match positions {
                Some(positions) => positions.into_iter().any(|position| holds(&self.expressions[position])),
                None => self.expressions.iter().any(holds),
            }
    }

    /// Returns whether the header is absent and `Connection` names it. That is how a client gets the header of a proxy removed.
    fn is_removed(&self, headers: &http::HeaderMap) -> bool {
        let name = self.name.as_str();
        let names_it = |line: &http::HeaderValue| {
            line.as_bytes()
                .split(|byte| *byte == b',')
                .any(|option| option.trim_ascii().eq_ignore_ascii_case(name.as_bytes()))
        };
        // These stay in the request, and many proxies name them without sending them.
        !matches!(name, "keep-alive" | "te" | "upgrade")
            && !headers.contains_key(&self.name)
            && headers.get_all(CONNECTION).iter().any(names_it)
    }

    /// Returns the lines that a backend could take for this header.
    fn lines<'h>(&'h self, headers: &'h http::HeaderMap) -> impl Iterator<Item = &'h [u8]> {
        let lines = headers.iter().filter(move |(name, _)| is_same(name.as_str(), self.name.as_str()));
        lines.map(|(_, value)| value.as_bytes())
    }
}

impl<'c, 'r> Evaluation<'c, 'r> {
    pub(crate) fn new(request: &Request<'r>) -> Self {
        Self { request: *request, readings: Readings::new(request.path), scan: Scan::new(Budget::new()) }
    }

    /// Returns whether a match holds, however the path is read.
    pub(crate) fn surely_matches(&mut self, wanted: &'c Match) -> bool {
        let request = self.request;
        let others_hold = |scan: &mut Scan<'c, 'r>| {
            wanted.headers.iter().all(|it| it.holds(&request, scan))
                && wanted.query.iter().all(|it| it.holds(&request, scan) && !it.is_repeated(request.query))
        };
        wanted.method.as_ref().is_none_or(|method| method == request.method.as_str())
            && self.is_surely_in(&wanted.path)
            && decided(&mut self.scan, others_hold) == Some(true)
    }

    /// Returns whether a backend could read the request as one for which a match holds.
    pub(crate) fn may_match(&mut self, wanted: &'c Match) -> bool {
        let request = self.request;
        let others_hold = |scan: &mut Scan<'c, 'r>| {
            wanted.headers.iter().all(|it| it.holds(&request, scan) || it.holds_for_a_line(&request, scan))
                && wanted.query.iter().all(|it| it.holds_for_a_value(request.query, scan))
        };
        wanted.method.as_ref().is_none_or(|method| may_be_method(request.method, method))
            && self.may_be_in(&wanted.path)
            && decided(&mut self.scan, others_hold) != Some(false)
    }

    /// Returns whether a header has one of the values, and no other line that a backend could read instead. HTTP/2 splits cookies.
    pub(crate) fn surely_has(&mut self, wanted: &HeaderValues) -> bool {
        let request = self.request;
        header::find(&wanted.name, &request).is_some_and(|text| wanted.contain(&text, &mut self.scan, false))
            && (wanted.name == COOKIE || wanted.lines(request.headers).nth(1).is_none())
    }

    /// Returns whether a backend could find one of the values: in the joined lines of the header, or in one line of any spelling.
    pub(crate) fn may_have(&mut self, wanted: &HeaderValues) -> bool {
        let request = self.request;
        let joined = header::find(&wanted.name, &request);
        let joined = joined.as_deref();
        let others = wanted.lines(request.headers).filter(|line| Some(*line) != joined);
        wanted.is_removed(request.headers)
            || joined.into_iter().chain(others).any(|text| wanted.contain(text, &mut self.scan, true))
    }

    /// Returns whether every reading of the path is one of `paths`.
    pub(crate) fn is_surely_in(&mut self, paths: &Paths) -> bool {
        paths.0.is_empty()
            || !self.readings.is_anywhere
                && self.readings.escaped().all(|path| paths.hold(path, &mut self.scan, false))
    }

    /// Returns whether any reading of the path is one of `paths`, with its escapes or without them.
    pub(crate) fn may_be_in(&mut self, paths: &Paths) -> bool {
        paths.0.is_empty()
            || self.readings.is_anywhere
            || self.readings.any(|path, _| paths.hold(path, &mut self.scan, true))
    }
}
