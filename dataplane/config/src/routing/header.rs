//! Header conditions, and conditions on values in general.

use std::borrow::Cow;

use http::header::{COOKIE, HOST, HeaderMap, HeaderName, HeaderValue};

use super::Request;
use super::budget::Budget;
use super::host::host;
use super::regex::{MAX_TEXT, Pattern, RegexCompiler};
use super::scan::Scan;
use crate::{HeaderMatch, ValueMatch};

/// A condition on a value.
#[derive(Debug)]
pub enum Value {
    /// Equal, byte for byte.
    Exact(Box<str>),
    /// Matched as a whole.
    RegularExpression(Pattern),
}

impl Value {
    pub(super) fn new(value: &ValueMatch, compiler: &mut RegexCompiler) -> Self {
        match value {
            ValueMatch::Exact(text) => Self::Exact(text.as_str().into()),
            ValueMatch::RegularExpression(pattern) => Self::RegularExpression(compiler.pattern(pattern)),
        }
    }

    /// Returns the expression, if it is one.
    pub(super) fn pattern(&self) -> Option<&Pattern> {
        match self {
            Self::Exact(_) => None,
            Self::RegularExpression(pattern) => Some(pattern),
        }
    }

    #[inline]
    pub(super) fn matches(&self, value: &[u8], budget: &mut Budget) -> bool {
        match self {
            Self::Exact(text) if text.len() != value.len() => false,
            Self::Exact(text) => {
                budget.spend(value.len() / 32);
                text.as_bytes() == value
            }
            Self::RegularExpression(pattern) => pattern.may_match(value, budget),
        }
    }

    /// Returns whether a value is too long for the expression that has to match it.
    pub(super) fn is_undecided(&self, value: Option<Cow<'_, [u8]>>) -> bool {
        matches!(self, Self::RegularExpression(_)) && value.is_some_and(|value| value.len() > MAX_TEXT)
    }
}

/// A condition on a header.
#[derive(Debug)]
pub struct HeaderCondition {
    /// `None` if no header can have the configured name.
    pub name: Option<HeaderName>,
    pub value: Value,
}

impl HeaderCondition {
    pub(super) fn new(wanted: &HeaderMatch, compiler: &mut RegexCompiler) -> Self {
        let name = wanted.name.parse().ok();
        let value = match &wanted.value {
            ValueMatch::Exact(text) if name == Some(HOST) => Value::Exact(host(text).into()),
            value => Value::new(value, compiler),
        };
        Self { name, value }
    }

    #[inline]
    pub(super) fn holds<'c, 'r>(&'c self, request: &Request<'r>, scan: &mut Scan<'c, 'r>) -> bool {
        self.name.as_ref().is_some_and(|name| scan.header_matches(name, &self.value, request))
    }

    /// Returns whether it holds for one line of a repeated header. Servers differ in which of them they read.
    pub(super) fn holds_for_a_line(&self, request: &Request<'_>, scan: &mut Scan<'_, '_>) -> bool {
        let lines = || self.name.iter().flat_map(|name| request.headers.get_all(name));
        lines().nth(1).is_some() && lines().any(|line| self.value.matches(line.as_bytes(), &mut scan.budget))
    }

    /// Returns whether the header is too long for the expression that has to match it.
    pub(super) fn is_undecided(&self, request: &Request<'_>) -> bool {
        self.value.is_undecided(self.found(request))
    }

    /// Returns the value of the header in a request.
    pub(super) fn found<'a>(&self, request: &Request<'a>) -> Option<Cow<'a, [u8]>> {
        find(self.name.as_ref()?, request)
    }
}

/// Returns the value of a header in a request. Allocates only to join repeated headers.
///
/// `Host` is the request's host: HTTP/2 has no such header (RFC 9113 8.3.1), and no spelling of a host bypasses a route.
#[inline]
pub(super) fn find<'a>(name: &HeaderName, request: &Request<'a>) -> Option<Cow<'a, [u8]>> {
    if *name == HOST {
        return (!request.host.is_empty()).then_some(Cow::Borrowed(request.host.as_bytes()));
    }
    let headers = request.headers;
    let mut lines = headers.get_all(name).iter();
    let first = lines.next()?;
    match lines.next() {
        None => Some(Cow::Borrowed(first.as_bytes())),
        Some(_) => Some(Cow::Owned(joined(name, headers))),
    }
}

// HTTPHeaderMatch: "proxies should follow the guidance from the RFC regarding processing a repeated header". There is no space
// after the comma, as in the examples of HTTPHeaderFilter.
fn joined(name: &HeaderName, headers: &HeaderMap) -> Vec<u8> {
    let separator: &[u8] = if name == COOKIE { b"; " } else { b"," };
    headers.get_all(name).iter().map(HeaderValue::as_bytes).collect::<Vec<_>>().join(separator)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn holds(name: &str, value: ValueMatch, headers: &HeaderMap) -> bool {
        let condition =
            HeaderCondition::new(&HeaderMatch { name: name.into(), value }, &mut RegexCompiler::default());
        let request =
            Request { host: "h.example", path: "/", query: None, method: &http::Method::GET, headers };
        condition.holds(&request, &mut Scan::new(Budget::new()))
    }

    fn headers(lines: &[(&'static str, &'static str)]) -> HeaderMap {
        let mut map = HeaderMap::new();
        for (name, value) in lines {
            map.append(*name, HeaderValue::from_static(value));
        }
        map
    }

    #[test]
    fn repeated_headers_are_joined_by_commas() {
        let found = headers(&[("x-env", "a"), ("x-env", "b")]);
        assert!(holds("x-env", ValueMatch::Exact("a,b".into()), &found));
        assert!(holds("x-env", ValueMatch::RegularExpression("a,.".into()), &found));
        assert!(!holds("x-env", ValueMatch::Exact("a".into()), &found));
        let cookies = headers(&[("cookie", "a=1"), ("cookie", "b=2")]);
        assert!(holds("cookie", ValueMatch::Exact("a=1; b=2".into()), &cookies));
    }

    #[test]
    fn header_names_ignore_case_and_values_do_not() {
        let found = headers(&[("version", "Two")]);
        assert!(holds("Version", ValueMatch::Exact("Two".into()), &found));
        assert!(!holds("version", ValueMatch::Exact("two".into()), &found));
    }

    #[test]
    fn invalid_header_names_never_match() {
        assert!(!holds("no name", ValueMatch::RegularExpression(".*".into()), &headers(&[("a", "b")])));
    }
}
