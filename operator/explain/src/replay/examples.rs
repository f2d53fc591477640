//! Turns a logged request into an example for reports. Its query, client address and header values are left out, unless the user
//! asks for them or the matching rule names the exact value.

use std::collections::BTreeMap;
use std::fmt;

use percent_encoding::{AsciiSet, utf8_percent_encode};
use postern_config::percent::all_but;
use postern_config::{HeaderMatch, ObjectKey, RouteMatch, ValueMatch};

use super::report::{Example, printable};
use super::ways::Way;
use crate::input::Input;
use crate::logs::Record;
use crate::route::{self, ExplainRequest, Explained};

/// The personal data that examples may have.
#[derive(Clone, Copy, Debug, Default)]
pub struct Shown {
    /// Queries, and the values of headers that a rule matches with an expression.
    pub queries: bool,
    /// The addresses of clients.
    pub clients: bool,
}

/// A line of a file.
#[derive(Clone, Copy)]
pub struct Place<'a> {
    /// The name of the file.
    pub file: &'a str,
    /// The number of the line.
    pub line: u64,
}

impl fmt::Display for Place<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.file, self.line)
    }
}

impl Example {
    pub(super) fn new(record: &Record<'_>, way: Option<&Way<'_>>, place: Place<'_>, shown: Shown) -> Self {
        let origin = way.map_or(String::new(), |Way { attempt, .. }| {
            let port = if attempt.port == attempt.scheme.port() {
                String::new()
            } else {
                format!(":{}", attempt.port)
            };
            format!("{}://{}{port}", attempt.scheme.as_str(), attempt.host)
        });
        let none = RouteMatch::default();
        let matched =
            way.and_then(|way| way.new.rule()?.matches.get(way.new.decision.match_index)).unwrap_or(&none);
        let query = match record.query.value() {
            Some(query) if shown.queries => query.to_string(),
            _ => Vec::from_iter(matched.query.iter().filter_map(parameter)).join("&"),
        };
        let mut headers = BTreeMap::new();
        for HeaderMatch { name, value } in &matched.headers {
            let value = match value {
                ValueMatch::Exact(value) => Some(value.clone()),
                _ => record.header(name).value().copied().filter(|_| shown.queries).map(printable),
            };
            headers.extend(value.map(|value| (name.clone(), value)));
        }
        Self {
            method: printable(record.method.as_deref().unwrap_or("-")),
            url: printable(&format!(
                "{origin}{}{}{query}",
                record.path,
                if query.is_empty() { "" } else { "?" }
            )),
            headers,
            client: record.client.filter(|_| shown.clients),
            place: place.to_string(),
        }
    }

    /// Explains the request as it is shown, without personal data, so the request may take another rule than the logged request
    /// did.
    pub(super) fn explain(&self, input: &Input, gateway: &ObjectKey) -> Option<Explained> {
        let request =
            ExplainRequest::with_headers(self.method.parse().ok()?, &self.url, &self.headers).ok()?;
        route::ask(
            input,
            Some(gateway),
            &ExplainRequest { client: self.client, lists_candidates: false, ..request },
        )
        .ok()
    }
}

/// Returns `name=value` for a condition with an exact value.
fn parameter(HeaderMatch { name, value }: &HeaderMatch) -> Option<String> {
    const ENCODED: &AsciiSet = &all_but(b"-._~");
    let ValueMatch::Exact(value) = value else { return None };
    Some(format!("{}={}", utf8_percent_encode(name, ENCODED), utf8_percent_encode(value, ENCODED)))
}
