//! Makes the HTTPRoute rules of an nginx location from its filters and backends, for requests with and without TLS.

use postern_config::PathMatch;
use serde_json::{Value, json};

use super::behavior::{Case, Draft, Filter, Policies, not_found, unavailable};
use super::source::Source;

/// A rule of an HTTPRoute, before its filters and policies have names.
#[derive(Clone)]
pub(super) struct Rule<'a> {
    /// The Ingress whose routes get the rule.
    pub(super) source: &'a Source<'a>,
    /// The path matches, of which a request has to fulfill one. An empty list matches all paths.
    pub(super) paths: Vec<PathMatch>,
    pub(super) action: Action,
}

/// The conditions of a rule other than the path, and what the rule does with a request.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Action {
    pub(super) method: Option<&'static str>,
    pub(super) headers: Vec<Value>,
    pub(super) parameters: Vec<Value>,
    pub(super) filters: Vec<Filter>,
    pub(super) backends: Vec<Value>,
    pub(super) session: Option<Value>,
    pub(super) policies: Policies,
    /// The reasons why the rule has neither a backend nor a filter, and so responds with 500.
    pub(super) obstacles: Vec<String>,
}

impl Action {
    /// Returns the body of a rule that has one filter, and no conditions or backends.
    pub(super) fn of(filter: Filter) -> Self {
        Self { filters: vec![filter], ..Self::default() }
    }

    /// Limits the rule to the requests that a trusted proxy in front has received by HTTPS.
    pub(super) fn if_forwarded_by_https(self) -> Self {
        self.if_forwarded_by("https")
    }

    /// Returns the scheme that the rule requires in `X-Forwarded-Proto`.
    pub(super) fn forwarded_scheme(&self) -> Option<&str> {
        self.headers.last().filter(|header| header["name"] == "X-Forwarded-Proto")?["value"].as_str()
    }

    fn if_forwarded_by(mut self, scheme: &str) -> Self {
        self.headers.push(json!({ "name": "X-Forwarded-Proto", "value": scheme }));
        self
    }
}

/// The rules of an nginx location, without their paths, for requests with and without TLS.
pub(super) struct Actions {
    pub(super) https: Vec<Action>,
    pub(super) http: Vec<Action>,
}

impl Actions {
    /// Returns the rules of an nginx location. With `trusts_proxies`, a request that reached a proxy by HTTPS is not redirected.
    pub(super) fn new(draft: &Draft<'_>, trusts_proxies: bool) -> Self {
        let all = Self::of_all_requests(draft, trusts_proxies);
        let Some(Case { requests, .. }) = &draft.case else { return all };
        let http = if requests.needs_tls { Vec::new() } else { requests.limit(all.http) };
        Self { https: requests.limit(all.https), http }
    }

    fn of_all_requests(draft: &Draft<'_>, trusts_proxies: bool) -> Self {
        let obstacles = draft.report.obstacles();
        // nginx sends these responses before access checks and rate limits. Only client certificates are checked earlier.
        let unguarded = |last: Filter| Action {
            filters: draft.redirects.iter().cloned().chain([last]).collect(),
            policies: Policies { traffic: draft.policies.traffic.clone(), ..Policies::default() },
            ..Action::default()
        };
        let preflight = draft.preflight.clone().map(|headers| {
            let response = json!({ "type": "DirectResponse", "directResponse": { "statusCode": 204 } });
            let filters = vec![Filter::Own("preflight", response)];
            Action { method: Some("OPTIONS"), headers, filters, ..unguarded(not_found()) }
        });
        let served: Vec<Action> = match &draft.response {
            _ if draft.is_denied => vec![Action::of(unavailable())],
            _ if !obstacles.is_empty() => vec![Action { obstacles: obstacles.clone(), ..Action::default() }],
            None if !draft.choices.is_empty() => {
                let action = |(header, backends): &(Option<Value>, Vec<Value>)| Action {
                    headers: header.iter().cloned().collect(),
                    filters: [&draft.redirects[..], &draft.filters].concat(),
                    backends: backends.clone(),
                    session: draft.session.clone(),
                    policies: draft.policies.clone(),
                    ..Action::default()
                };
                draft.choices.iter().map(action).collect()
            }
            response => vec![Action {
                policies: draft.policies.clone(),
                ..unguarded(response.clone().unwrap_or_else(not_found))
            }],
        };
        let preflight = preflight.filter(|_| obstacles.is_empty());
        let forwarded = Vec::from_iter(
            served
                .iter()
                .filter(|_| trusts_proxies && draft.to_https.is_some())
                .cloned()
                .map(Action::if_forwarded_by_https),
        );
        let mut https: Vec<Action> = preflight.iter().cloned().chain(served).collect();
        let Some(to_https) = draft.to_https.clone().filter(|_| draft.response.is_none()) else {
            return Self { http: https.clone(), https };
        };
        let redirect = if obstacles.is_empty() { unguarded(to_https) } else { Action::of(to_https) };
        if draft.options.is_on("use-forwarded-headers", false) {
            // A load balancer may re-encrypt a cleartext request, so HTTPS rules also redirect on
            // `X-Forwarded-Proto: http`. Each redirect copies the header matches of one rule and adds that one, so that it
            // wins even if the rule is in another route.
            let others = https.iter().filter(|action| action.method.is_none());
            let redirects = Vec::from_iter(
                others.map(|action| Action { headers: action.headers.clone(), ..redirect.clone() }),
            );
            // Insert the redirects first, because `Requests::limit` drops a rule that comes after a wider one.
            let first = usize::from(preflight.is_some());
            https.splice(first..first, redirects.into_iter().map(|action| action.if_forwarded_by("http")));
        }
        Self { http: preflight.into_iter().chain(forwarded).chain([redirect]).collect(), https }
    }
}
