//! Builds sample requests that fulfill two matches and, where possible, no other match.
//!
//! Conditions only ask for what a request has, so removing a header or parameter never makes more of them hold. A sample
//! therefore has what the two matches ask for, and nothing else.

use std::collections::{BTreeMap, BTreeSet};

use http::Method;
use http::header::{ACCESS_CONTROL_REQUEST_METHOD, HOST, HeaderMap, HeaderName, HeaderValue};
use postern_config::routing::compiled::{Budget, Scan, Value};
use postern_config::routing::{Candidate, Request};
use postern_config::{Port, Scheme};
use regex_syntax::escape;

use crate::Obstacle;
use crate::automaton::{Automata, Domain};

/// The most sample requests that are built for one pair of route matches.
const MAX_SAMPLES: usize = 1 << 12;

/// The values that headers can have: text without spaces around it.
const HEADER_VALUES: Domain = Domain::new(
    r"(?u:[!-~\x{a1}-\x{10ffff}](?:[\t -~\x{a1}-\x{10ffff}]*[!-~\x{a1}-\x{10ffff}])?)?",
    r"(?:[!-~\x80-\xff](?:[\t -~\x80-\xff]*[!-~\x80-\xff])?)?",
);

/// The values that query parameters can have, decoded.
const QUERY_VALUES: Domain = Domain::new("(?su:.*)", "(?s:.*)");

/// The origin of preflight requests where no condition asks for one.
const SOME_ORIGIN: &str = "https://other.example";

/// A request that represents all requests which fulfill the same matches.
#[derive(Clone, Debug)]
pub struct SampleRequest {
    /// The port of the listener.
    pub port: Port,
    /// The host, as [`postern_config::routing::host`] gives it.
    pub host: String,
    /// The normalized path.
    pub path: String,
    /// The query, without `?`.
    pub query: Option<String>,
    /// The method.
    pub method: Method,
    /// The headers other than `Host`.
    pub headers: HeaderMap,
}

/// A header or a query parameter that a condition tests.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
enum Field<'a> {
    Header(&'a str),
    Query(&'a str),
}

/// Makes the sample requests for one host and path.
pub(crate) struct Sampler<'s, 'a, A> {
    /// A request without headers, with a method that no condition names.
    start: SampleRequest,
    /// All route matches that the path can lead to.
    candidates: Vec<&'a Candidate<A>>,
    automata: &'s mut Automata,
}

impl SampleRequest {
    /// Returns the parts of the sample request that routing considers.
    pub fn routed(&self) -> Request<'_> {
        let Self { port: _, host, path, query, method, headers } = self;
        Request { host, path, query: query.as_deref(), method, headers }
    }

    /// Returns the request's URL with this scheme.
    pub fn url(&self, scheme: Scheme) -> String {
        let Self { port, host, path, query, .. } = self;
        let port = if port.number == scheme.port() { String::new() } else { format!(":{}", port.number) };
        let query = query.as_ref().map(|query| format!("?{query}")).unwrap_or_default();
        format!("{}://{host}{port}{path}{query}", scheme.as_str())
    }

    /// Returns whether all conditions of a route match hold, apart from its hostname.
    pub(crate) fn fulfills<A>(&self, candidate: &Candidate<A>) -> bool {
        candidate.path.holds(&self.path)
            && candidate.other_conditions_hold(&self.routed(), &mut Scan::new(Budget::unlimited()))
    }

    /// Returns the request with a value for a header or query parameter, or `None` if no request can have that value.
    fn with(&self, field: Field<'_>, value: &str) -> Option<Self> {
        let mut request = self.clone();
        match field {
            Field::Header(name) => {
                let value = HeaderValue::from_bytes(value.as_bytes()).ok()?;
                request.headers.insert(name.parse::<HeaderName>().ok()?, value);
            }
            Field::Query(name) => {
                let mut query = form_urlencoded::Serializer::new(request.query.unwrap_or_default());
                request.query = Some(query.append_pair(name, value).finish());
            }
        }
        Some(request)
    }
}

impl<'s, 'a, A> Sampler<'s, 'a, A> {
    pub(crate) fn new(
        port: Port,
        host: &str,
        path: &str,
        candidates: Vec<&'a Candidate<A>>,
        automata: &'s mut Automata,
    ) -> Self {
        let used: BTreeSet<&str> = candidates.iter().filter_map(|it| Some(method(it)?.0)).collect();
        let others = (0..).map(|number: usize| format!("OTHER{number}"));
        let methods =
            ["GET", "POST", "PUT", "DELETE", "PATCH", "HEAD"].map(String::from).into_iter().chain(others);
        let free = methods.into_iter().find(|name| !used.contains(name.as_str()));
        let start = SampleRequest {
            port,
            host: host.into(),
            path: path.into(),
            query: None,
            method: free.and_then(|name| name.parse().ok()).unwrap_or_default(),
            headers: HeaderMap::new(),
        };
        Self { start, candidates, automata }
    }

    /// Returns sample requests for these matches. If the matches can all get one request, they get one of the samples. Other
    /// matches may get some of the samples.
    pub(crate) fn requests(
        &mut self,
        matches: &[Option<&'a Candidate<A>>],
    ) -> Result<Vec<SampleRequest>, Obstacle> {
        let mut wanted: BTreeMap<Field<'a>, Vec<&'a Value>> = BTreeMap::new();
        for (field, value) in matches.iter().flatten().flat_map(|candidate| conditions(candidate)) {
            wanted.entry(field).or_default().push(value);
        }
        let mut requests = Vec::new();
        for start in self.starts(matches) {
            let mut wanted = wanted.clone();
            if start.headers.contains_key(ACCESS_CONTROL_REQUEST_METHOD) {
                wanted.remove(&Field::Header("access-control-request-method"));
                wanted.entry(Field::Header("origin")).or_default();
            }
            let mut partial = vec![start];
            for (field, values) in wanted {
                let values = self.values(field, &values)?;
                if partial.len() * values.len() > MAX_SAMPLES {
                    return Err(Obstacle::ManyConditions);
                }
                let with = |request: &SampleRequest| -> Vec<_> {
                    values.iter().filter_map(|value| request.with(field, value)).collect()
                };
                partial = partial.iter().flat_map(with).collect();
            }
            requests.extend(partial);
        }
        Ok(requests)
    }

    /// Returns requests with each method that the matches may take. Rules with a CORS filter also take preflight requests.
    fn starts(&self, matches: &[Option<&'a Candidate<A>>]) -> Vec<SampleRequest> {
        let mut methods: Vec<_> =
            matches.iter().flatten().filter_map(|candidate| method(candidate)).collect();
        methods.dedup();
        if methods.is_empty() {
            return vec![self.start.clone()];
        }
        let mut starts = Vec::new();
        for (name, has_cors) in methods {
            let (Ok(method), Ok(value)) = (name.parse(), HeaderValue::from_str(name)) else { continue };
            starts.push(SampleRequest { method, ..self.start.clone() });
            if has_cors {
                let headers = HeaderMap::from_iter([(ACCESS_CONTROL_REQUEST_METHOD, value)]);
                starts.push(SampleRequest { method: Method::OPTIONS, headers, ..self.start.clone() });
            }
        }
        starts
    }

    /// Returns one value from each class of values that fulfill the conditions on a header or query parameter.
    fn values(&mut self, field: Field<'a>, wanted: &[&'a Value]) -> Result<Vec<String>, Obstacle> {
        let mut exact = wanted.iter().filter_map(|value| match value {
            Value::Exact(text) => Some(text),
            Value::RegularExpression(_) => None,
        });
        if let Some(text) = exact.next() {
            // Servers strip spaces around the value of a header.
            let is_possible = matches!(field, Field::Query(_)) || text.trim_matches([' ', '\t']) == &**text;
            let is_fitting = is_possible && exact.all(|other| other == text);
            return Ok(if is_fitting { vec![text.to_string()] } else { Vec::new() });
        }
        let all = self.candidates.iter().flat_map(|candidate| conditions(candidate));
        let expressions: BTreeSet<_> =
            all.filter(|(other, _)| *other == field).filter_map(|(_, value)| expression(value)).collect();
        if expressions.is_empty() {
            return Ok(vec![SOME_ORIGIN.into()]);
        }
        let domain = match field {
            Field::Header(_) => HEADER_VALUES,
            Field::Query(_) => QUERY_VALUES,
        };
        let wanted: Vec<_> = wanted.iter().filter_map(|value| expression(value)).collect();
        let automaton = self.automata.of(domain, expressions)?;
        let fitting =
            automaton.classes.iter().filter(|class| wanted.iter().all(|it| class.matching.contains(it)));
        Ok(fitting.map(|class| class.text.clone()).collect())
    }
}

/// Returns whether a route match can accept any request at all: names of headers and regular expressions may be invalid.
pub(crate) fn is_possible<A>(candidate: &Candidate<A>) -> bool {
    let is_valid = |value: &Value| expression(value).is_some();
    candidate.other.as_ref().is_none_or(|conditions| {
        conditions.headers.iter().all(|header| header.name.is_some() && is_valid(&header.value))
            && conditions.query.iter().all(|parameter| is_valid(&parameter.value))
    })
}

/// Returns the conditions on headers and query parameters. A condition on `Host` is left out, since the host covers it.
fn conditions<A>(candidate: &Candidate<A>) -> impl Iterator<Item = (Field<'_>, &Value)> {
    candidate.other.iter().flat_map(|conditions| {
        let headers = conditions.headers.iter().filter_map(|header| {
            let name = header.name.as_ref().filter(|name| **name != HOST)?;
            Some((Field::Header(name.as_str()), &header.value))
        });
        let query = conditions.query.iter();
        headers.chain(query.map(|parameter| (Field::Query(&parameter.name), &parameter.value)))
    })
}

/// Returns the method that a route match asks for, and whether the match also gets CORS preflights for that method.
fn method<A>(candidate: &Candidate<A>) -> Option<(&str, bool)> {
    let method = candidate.other.as_ref()?.method.as_ref()?;
    Some((method.method(), method.has_cors))
}

/// Returns the condition as a regular expression, unless that is not supported.
fn expression(value: &Value) -> Option<String> {
    match value {
        Value::Exact(text) => Some(escape(text)),
        Value::RegularExpression(pattern) => pattern.text().map(String::from),
    }
}
