//! A test: a request, and what is expected of its answer.

mod access;
mod limits;
mod settings;

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use http::HeaderName;
use postern_config::ObjectKey;
use postern_dataplane::dry_run::{BackendRequest, Verdict};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

pub use self::settings::check_names;
use crate::describe::access::Protection;
use crate::describe::{Answer, Forwarded, Share};
use crate::route::{ExplainRequest, Explained, method};

/// A test as it is written.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Case {
    /// Method and URL: `GET http://cafe.localhost/menu`.
    pub request: String,
    /// The headers of the request.
    #[serde(default)]
    pub headers: BTreeMap<String, String>,
    /// The Gateway to ask, if several have a listener for the request.
    #[serde(default)]
    pub gateway: Option<ObjectKey>,
    /// The address of the client.
    pub client: Option<IpAddr>,
    /// The address of the proxy that connects.
    pub proxy: Option<IpAddr>,
    /// Whether the request is sent over HTTP/2.
    #[serde(default)]
    pub http2: bool,
    /// Whether the request is sent over HTTP/3.
    #[serde(default)]
    pub http3: bool,
    /// The subject as which the request is assumed to be authenticated.
    pub user: Option<String>,
    /// The claims of the valid token that the request is assumed to carry.
    #[serde(default)]
    pub claims: Map<String, Value>,
    /// What is expected. Parts that are not named are not checked.
    pub expect: Expected,
}

/// The expected parts of an answer.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
#[serde(default, deny_unknown_fields)]
pub struct Expected {
    /// The route, `cafe/menu`, or one of its rules, `cafe/menu rule 1`.
    pub route: Option<String>,
    /// A backend that gets such requests: `cafe/menu-v1:8080`.
    pub backend: Option<String>,
    /// The status of a response that does not come from a backend.
    pub status: Option<u16>,
    /// The target of a redirect.
    pub location: Option<String>,
    /// The path that the backend sees, with the query.
    pub path: Option<String>,
    /// The host that the backend sees.
    pub host: Option<String>,
    /// Headers that the backend gets, with the values of several lines joined by `, `. `null` expects that the header is absent.
    pub headers: BTreeMap<String, Option<String>>,
    /// Parts of the settings that are in force, by their names in policies. `null` expects that there is no such setting.
    pub settings: BTreeMap<String, Value>,
    /// The strongest check that the request has to pass.
    pub protection: Option<Protection>,
    /// The overall decision of the AccessPolicies on the request.
    pub verdict: Option<Verdict>,
    /// The decisions of single AccessPolicies, by `namespace/name`. `null` expects that the policy does not cover the request.
    pub policies: BTreeMap<String, Option<Verdict>>,
    /// All limits that count the request, each as `namespace/policy/limit`.
    pub limits: Option<Vec<String>>,
}

/// A field of a test's `expect` whose actual value is not the expected one.
#[derive(Clone, Debug, Eq, PartialEq, Serialize)]
pub struct Difference {
    /// The name of the field, as in the test.
    pub part: String,
    /// What the test says.
    pub expected: String,
    /// The actual value.
    pub found: String,
}

impl Case {
    /// Returns the request. Fails with a message if it is malformed.
    pub fn request(&self) -> Result<ExplainRequest, String> {
        let parts = self.request.split_once(' ');
        let (name, url) = parts.ok_or_else(|| {
            format!(
                "`{}` is not a request: use a method and a URL, such as `GET http://cafe.localhost/menu`",
                self.request
            )
        })?;
        if let Some(name) = self.expect.headers.keys().find(|name| HeaderName::try_from(*name).is_err()) {
            return Err(format!("`{name}` in `expect.headers` is not a valid header name"));
        }
        if self.http2 && self.http3 {
            return Err("both `http2` and `http3` are set: remove one of them".into());
        }
        let request = ExplainRequest::with_headers(method(name)?, url.trim(), &self.headers)?;
        Ok(ExplainRequest {
            client: self.client,
            proxy: self.proxy,
            is_http2: self.http2,
            is_http3: self.http3,
            user: self.user.clone(),
            claims: self.claims.clone(),
            ..request
        })
    }
}

impl Expected {
    /// Returns whether nothing is expected, which would always hold.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Returns the backendRefs whose request is compared with the expected `path`, `host` and `headers`: those for the expected
    /// `backend`, or else all that get the request.
    fn shares<'e>(&self, explained: &'e Explained) -> Vec<&'e Share> {
        let is_named = |share: &Share| share.with_active_standby().any(|share| share.backend == self.backend);
        let has_named = self.backend.is_some() && explained.backends.iter().any(is_named);
        let is_meant = |share: &&Share| if has_named { is_named(share) } else { share.sent.is_some() };
        let shares = explained.backends.iter().filter(|share| share.weight > 0 && explained.answer.is_none());
        shares.filter(is_meant).collect()
    }

    /// Returns the expected fields that have another value in the explanation of the request.
    pub fn differences(&self, request: &ExplainRequest, explained: &Explained) -> Vec<Difference> {
        let Self { route, backend, status, location, path, host, .. } = self.clone();
        let status = status.map(|status| status.to_string());
        let expected = [route, backend, status, location, path, host];
        let parts = ["route", "backend", "status", "location", "path", "host"].into_iter();
        let shares = self.shares(explained);
        let parts = parts.zip(expected).zip(found(request, explained, &shares));
        let differing = parts.filter_map(|((part, expected), found)| {
            let expected = expected.filter(|expected| !found.contains(expected))?;
            let found = match (part, found.last()) {
                (_, None) => outcome(explained),
                ("route", Some(rule)) => rule.clone(),
                _ => found.join(", "),
            };
            Some(Difference { part: part.into(), expected, found })
        });
        let settings = settings::differences(&self.settings, self.backend.as_deref(), explained);
        let limits = self.limits.as_ref().and_then(|it| limits::difference(it, explained));
        let headers = self
            .headers
            .iter()
            .filter_map(|(name, value)| header_difference(name, value.as_deref(), explained, &shares));
        differing
            .chain(headers)
            .chain(settings)
            .chain(access::differences(self, explained))
            .chain(limits)
            .collect()
    }
}

/// Compares one header of the request that each of these backendRefs gets.
fn header_difference(
    name: &str,
    expected: Option<&str>,
    explained: &Explained,
    shares: &[&Share],
) -> Option<Difference> {
    let value = |sent: &BackendRequest| {
        let lines = sent.headers.iter().filter(|(found, _)| found.eq_ignore_ascii_case(name));
        lines.map(|(_, value)| value.clone()).reduce(|list, value| format!("{list}, {value}"))
    };
    let mut values = shares.iter().flat_map(|share| &share.sent).map(value).peekable();
    let found = match values.peek() {
        // No request was sent to the expected backend. With weighted backends, it can have an error response of its own.
        None => {
            shares.iter().find_map(|share| share.answer.as_ref()).map_or_else(|| outcome(explained), answered)
        }
        Some(_) => values.find(|found| found.as_deref() != expected)?.unwrap_or_else(|| "none".into()),
    };
    Some(Difference { part: format!("headers.{name}"), expected: expected.unwrap_or("none").into(), found })
}

/// Returns the rule that takes the request: `cafe/menu rule 1`.
pub fn rule(explained: &Explained) -> Option<&str> {
    let winner = explained.winner.as_ref()?;
    Some(winner.name.split_once(" match ").map_or(&*winner.name, |(rule, _)| rule))
}

/// Returns the values that would satisfy each of the first six fields of [`Expected`], in their order.
fn found(request: &ExplainRequest, explained: &Explained, shares: &[&Share]) -> [Vec<String>; 6] {
    let rule = rule(explained);
    let route = rule.and_then(|rule| Some(rule.split_once(" rule ")?.0));
    let status = explained.answer.as_ref().and_then(|answer| answer.status);
    let is_forwarded = explained.is_served && explained.answer.is_none();
    let backends = explained.backends.iter().filter(|share| is_forwarded && share.weight > 0);
    let seen = |part: fn(&Forwarded) -> &Option<String>, unchanged: String| {
        let rewrites = shares.iter().map(|share| share.forwarded.as_ref().or(explained.forwarded.as_ref()));
        let values = rewrites.map(|sent| sent.and_then(|sent| part(sent).as_ref()).unwrap_or(&unchanged));
        BTreeSet::from_iter(values).into_iter().cloned().collect()
    };
    [
        route.into_iter().chain(rule).map(String::from).collect(),
        backends.flat_map(Share::with_active_standby).filter_map(|share| share.backend.clone()).collect(),
        status.iter().map(ToString::to_string).collect(),
        explained.location.iter().cloned().collect(),
        seen(|sent| &sent.path, request.target()),
        seen(|sent| &sent.host, request.authority.clone()),
    ]
}

/// Describes what happens to a request, for an expected part that its answer does not have.
fn outcome(explained: &Explained) -> String {
    match (&explained.refused, &explained.answer) {
        (Some(because), _) => format!("none, {because}"),
        (None, Some(answer)) => answered(answer),
        (None, None) => "none, the request is forwarded".into(),
    }
}

fn answered(answer: &Answer) -> String {
    format!("none, the answer is {}: {}", answer.short(), answer.because)
}
