//! Describes matches, filters, backends and responses for the commands that explain routing.

pub mod access;
mod affected;
mod balancing;
pub mod destination;
mod origin;
pub mod policy;
pub mod sample;
pub mod shields;
pub(crate) mod strictness;
pub(crate) mod successors;
pub(crate) mod unordered;

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use postern_config::routing::Candidate;
use postern_config::{
    Backend, BackendKey, BackendRef, BackendTls, Balancing, ClientValidation, Config, Exemption, Fault,
    Filter, HeaderMatch, Hostname, Http3Offers, Layer4Route, Listener, PathMatch, Picker, Port, Protocol,
    ProxyProtocol, Retry, RetryBudget, RouteKind, RouteMatch, RouteName, RouteRule, RuleAction,
    SessionPersistence, Target, Timeouts, ValueMatch,
};
use postern_dataplane::dry_run::BackendRequest;
use serde::Serialize;

pub use self::balancing::Preferred;
pub use self::origin::{generated_for, is_generated};
use self::policy::Setting;
use crate::input::ServiceKey;
pub use crate::input::service_of;

/// The most names that one message lists.
const MAX_NAMED: usize = 5;

/// Joins the first few names, and counts the rest: `a, b, c, d, e and 7 more`.
pub fn first_few(names: impl IntoIterator<Item = impl ToString>) -> String {
    let mut names = names.into_iter();
    let first = Vec::from_iter(names.by_ref().take(MAX_NAMED).map(|name| name.to_string())).join(", ");
    match names.count() {
        0 => first,
        more => format!("{first} and {more} more"),
    }
}

/// Returns `shop/app rule 0`, as in the header `x-postern-route`. Routes other than HTTPRoutes have their kind in front.
pub fn rule(route: &RouteName, index: usize) -> String {
    if route.kind == RouteKind::Http {
        format!("{} rule {index}", route.key)
    } else {
        format!("{route} rule {index}")
    }
}

/// Returns the name of a candidate's rule, such as `shop/app rule 0`.
pub fn rule_of<A>(candidate: &Candidate<A>) -> String {
    rule(candidate.route(), candidate.rule().rule().index)
}

/// Returns the name of a match, such as `shop/app rule 0 match 1`.
pub fn candidate<A>(candidate: &Candidate<A>) -> String {
    format!("{} match {}", rule_of(candidate), candidate.match_index())
}

/// Returns the hostname, or `*` for all hosts.
pub fn hostname(hostname: Option<&Hostname>) -> String {
    hostname.map_or("*".into(), ToString::to_string)
}

/// Returns `HTTP` or `UDP`, as in `protocol:`.
pub(crate) fn protocol(protocol: &Protocol) -> &'static str {
    match protocol {
        Protocol::Http => "HTTP",
        Protocol::Https { .. } => "HTTPS",
        Protocol::Tls { .. } | Protocol::TlsPassthrough => "TLS",
        Protocol::Tcp => "TCP",
        Protocol::Udp => "UDP",
        Protocol::Reserved => "none",
    }
}

/// The settings of a listener.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ListenerFacts {
    /// The listener's port.
    pub port: Port,
    /// The protocol, as written in the listener's `protocol:`.
    pub protocol: &'static str,
    /// Whether a client certificate is `required` or `optional`; absent if the listener asks for none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client_certificate: Option<&'static str>,
    /// The UDP port that `Alt-Svc` names, if the listener offers HTTP/3.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub http3_port: Option<u16>,
    /// What the listener's `tls.options` set.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub tls_options: Vec<String>,
    /// The hostname; `*` for all hosts.
    pub hostname: String,
    /// The filters that run before a rule is selected. What an authorization service would change is not known here.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub filters: Vec<String>,
}

impl ListenerFacts {
    /// Describes a listener.
    pub fn new(listener: &Listener, offers: &Http3Offers<'_>) -> Self {
        let validation = client_validation(listener);
        Self {
            port: listener.port,
            protocol: protocol(&listener.protocol),
            client_certificate: validation.map(|by| if by.is_required() { "required" } else { "optional" }),
            http3_port: offers
                .of(listener)
                .ok()
                .map(|http3| http3.advertised_port.unwrap_or(listener.port.number)),
            tls_options: tls_options(listener),
            hostname: hostname(listener.hostname.as_ref()),
            filters: listener.filters.iter().map(ToString::to_string).collect(),
        }
    }

    /// Returns `HTTP/3` if it is offered, with the advertised port unless that is the listener's.
    pub fn http3(&self) -> Option<String> {
        let port = self.http3_port?;
        Some(if port == self.port.number {
            "HTTP/3".into()
        } else {
            format!("HTTP/3 advertised on port {port}")
        })
    }

    /// Describes the listener, as in `port 443, HTTPS, hostname *, client certificate required`, without the filters.
    pub fn summary(&self) -> String {
        let mut text = format!("port {}, {}, hostname {}", self.port, self.protocol, self.hostname);
        text.extend(self.client_certificate.map(|need| format!(", client certificate {need}")));
        text.extend(self.http3().iter().chain(&self.tls_options).map(|option| format!(", {option}")));
        text
    }
}

/// Returns how a listener verifies the certificates of clients, if it asks for any.
pub(crate) fn client_validation(listener: &Listener) -> Option<&ClientValidation> {
    listener.protocol.termination()?.1
}

/// Returns what the `tls.options` of a listener set: `ALPN h2,http/1.1`, `STARTTLS postgresql`, `TLS 1.3 or later` and so on.
fn tls_options(listener: &Listener) -> Vec<String> {
    let alpn = (!listener.alpn.is_empty()).then(|| format!("ALPN {}", listener.alpn.join(",")));
    let starttls = listener.starttls.map(|it| format!("STARTTLS {}", it.as_str()));
    let version = listener.tls.min_version.map(|version| format!("TLS {version} or later"));
    let list =
        |what: &str, names: Vec<&str>| (!names.is_empty()).then(|| format!("{what} {}", names.join(",")));
    let suites = list("cipher suites", listener.tls.cipher_suites.iter().map(|it| it.as_str()).collect());
    let groups = list("groups", listener.tls.groups.iter().map(|it| it.as_str()).collect());
    let lists = client_validation(listener)
        .and_then(|it| list("revocation lists", it.revocation_lists.iter().map(String::as_str).collect()));
    [alpn, starttls, version, suites, groups, lists].into_iter().flatten().collect()
}

/// Describes the conditions of a match, as in `Exact /api, method GET, header x-version=v2`.
pub fn conditions(wanted: &RouteMatch) -> String {
    let path = std::iter::once(path(&wanted.path));
    let method = wanted.method.iter().map(|method| format!("method {method}"));
    let headers = wanted.headers.iter().map(|header| format!("header {}", value(header)));
    let query = wanted.query.iter().map(|parameter| format!("query {}", value(parameter)));
    path.chain(method).chain(headers).chain(query).collect::<Vec<_>>().join(", ")
}

/// Describes an exemption of an AccessPolicy, as in `host a.example or b.example, PathPrefix /api`.
pub(crate) fn exemption(Exemption { hostnames, request }: &Exemption) -> String {
    match Vec::from_iter(hostnames.iter().map(ToString::to_string)).join(" or ") {
        hosts if hosts.is_empty() => conditions(request),
        hosts => format!("host {hosts}, {}", conditions(request)),
    }
}

/// Describes a path match, as in `PathPrefix /api`.
pub fn path(path: &PathMatch) -> String {
    match path {
        PathMatch::Exact(value) => format!("Exact {value}"),
        PathMatch::PathPrefix(value) => format!("PathPrefix {value}"),
        PathMatch::RegularExpression(value) => format!("RegularExpression {value}"),
    }
}

fn value(wanted: &HeaderMatch) -> String {
    match &wanted.value {
        ValueMatch::Exact(value) => format!("{}={value}", wanted.name),
        ValueMatch::RegularExpression(value) => format!("{}~{value}", wanted.name),
    }
}

/// Returns the response to the requests of a listener with a filter that cannot be honored.
pub(crate) fn listener_answer(listener: &Listener) -> Option<Answer> {
    listener.filters.iter().find_map(|filter| match filter {
        Filter::Fail(fault) => Some(Answer::fault(500, fault)),
        _ => None,
    })
}

/// Returns the retries of a rule, if it has any.
pub(crate) fn retry(rule: &RouteRule) -> Option<&Retry> {
    match &rule.action {
        RuleAction::Forward { retry, .. } => retry.as_ref(),
        RuleAction::Fail(_) => None,
    }
}

/// Returns the timeouts that a rule sets: `request timeout 10s`, `no backend request timeout (0s)`.
pub(crate) fn timeouts(rule: &RouteRule) -> Vec<String> {
    let RuleAction::Forward { timeouts, .. } = &rule.action else { return Vec::new() };
    let describe = |(name, timeout): (&str, Option<Duration>)| match timeout? {
        timeout if timeout == Timeouts::UNLIMITED => Some(format!("no {name} timeout (0s)")),
        timeout => Some(format!("{name} timeout {timeout:?}")),
    };
    let both = [("request", timeouts.request), ("backend request", timeouts.backend_request)];
    both.into_iter().filter_map(describe).collect()
}

/// A backendRef of a rule with its share of the requests.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Share {
    /// `namespace/name:port`, with the kind in front unless it is a Service; absent if the reference is invalid.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backend: Option<String>,
    /// The weight as the user wrote it.
    pub weight: u32,
    /// The share of the rule's requests, from 0 to 100.
    pub percent: f64,
    /// The filters of the backendRef.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub filters: Vec<String>,
    /// What the backend sees of one request, if the filters of the backendRef change its host or path.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub forwarded: Option<Forwarded>,
    /// The request head that the backend gets for one request, if it is sent there.
    #[serde(skip)]
    pub sent: Option<BackendRequest>,
    /// How clients stay on one of the endpoints.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub session_persistence: Option<String>,
    /// The ready addresses, or the external hostname; absent if they are unknown, because the input has no EndpointSlice of the
    /// Service.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub endpoints: Option<Vec<String>>,
    /// Which of the backend's addresses the data planes prefer.
    #[serde(flatten)]
    pub preferred: Preferred,
    /// The TLS settings for the backend; absent for cleartext.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tls: Option<BackendTls>,
    /// The version of the PROXY protocol that tells the backend the client's address; absent if it is not used.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub proxy_protocol: Option<ProxyProtocol>,
    /// The limit on retries to the backend; absent if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retry_budget: Option<RetryBudget>,
    /// The settings of the backend's BackendPolicies. Set only when one request or connection is explained.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub settings: Vec<Setting>,
    /// The response, if the gateway responds itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub answer: Option<Answer>,
    /// The picker of an InferencePool.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub picker: Option<PickerFacts>,
    /// The standby that replaces the backend when it fails. Its weight and percentage are 0 unless it gets the requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fallback: Option<Box<Share>>,
    /// Whether the standby gets the requests, because no endpoint is ready. Failed health checks are not known here.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub uses_fallback: bool,
}

impl Share {
    /// Returns the backend, and its standby if that gets the requests.
    pub(crate) fn with_active_standby(&self) -> impl Iterator<Item = &Self> {
        std::iter::once(self).chain(self.fallback.as_deref().filter(|_| self.uses_fallback))
    }
}

/// The service that reads each request of an InferencePool, and chooses its endpoint.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct PickerFacts {
    /// The picker's Service and port.
    pub backend: String,
    /// How it is reached, and what happens while it fails.
    pub description: String,
}

impl PickerFacts {
    fn new(config: &Config, picker: &Picker, unknown: &BTreeSet<ServiceKey>) -> Self {
        let Share { tls, answer, .. } = of_backend(config, &picker.backend, unknown);
        let state = answer
            .map_or_else(|| tls.as_ref().map_or("cleartext", BackendTls::summary).into(), |it| it.because);
        let effect = if picker.fails_open { "the Gateway picks" } else { "requests get 503" };
        Self {
            backend: picker.backend.without_filter().to_string(),
            description: format!("{state}; while it fails, {effect}"),
        }
    }
}

/// Formats `picker: shop/epp:9002, TLS; while it fails, requests get 503`.
impl std::fmt::Display for PickerFacts {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "picker: {}, {}", self.backend, self.description)
    }
}

/// The host and the path that a backend sees, where they are not those of the request.
#[derive(Debug, Eq, PartialEq, Serialize)]
pub struct Forwarded {
    /// The host, if it is rewritten.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub host: Option<String>,
    /// The path and the query, if they are rewritten.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub path: Option<String>,
}

impl Forwarded {
    /// Returns the rewritten host and path; `None` if neither is rewritten.
    pub fn new(host: Option<String>, path: Option<String>) -> Option<Self> {
        (host.is_some() || path.is_some()).then_some(Self { host, path })
    }
}

/// Formats `path /api/users, host app.internal`.
impl std::fmt::Display for Forwarded {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let path = self.path.iter().map(|path| format!("path {path}"));
        let parts = path.chain(self.host.iter().map(|host| format!("host {host}")));
        f.write_str(&parts.collect::<Vec<_>>().join(", "))
    }
}

/// A response that does not come from a backend, or the end of a connection or datagram.
#[derive(Clone, Debug, Serialize)]
pub struct Answer {
    /// The HTTP status; absent if a connection or datagram is dropped.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<u16>,
    /// The Gateway API's reason, if the cause is an invalid object or reference.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// The reason as a sentence without a full stop.
    pub because: String,
}

impl Answer {
    /// Creates a response with its reason.
    pub fn new(status: u16, because: impl Into<String>) -> Self {
        Self { status: Some(status), reason: None, because: because.into() }
    }

    /// Creates the answer to a connection or datagram that is dropped.
    pub(crate) fn dropped(because: impl Into<String>) -> Self {
        Self { status: None, reason: None, because: because.into() }
    }

    /// Returns whether the answer is a redirect, and not an error.
    pub fn is_redirect(&self) -> bool {
        self.status.is_some_and(|status| status < 400)
    }

    /// Returns whether the answer reports a failure. A response from a filter is intended, whatever its status is.
    pub fn is_fault(&self) -> bool {
        !self.is_redirect() && self.because != FILTER_RESPONDS
    }

    /// Returns `500 BackendNotFound`, `503`, `301` or `dropped`.
    pub fn short(&self) -> String {
        let status = self.status.map_or_else(|| "dropped".to_owned(), |status| status.to_string());
        match &self.reason {
            Some(reason) => format!("{status} {reason}"),
            None => status,
        }
    }

    fn fault(status: u16, fault: &Fault) -> Self {
        Self { reason: Some(fault.reason.clone()), ..Self::new(status, fault.message.clone()) }
    }
}

/// Returns the backendRefs of a rule with their shares, in order. `unknown` are the Services without EndpointSlices in the input.
pub fn shares(config: &Config, rule: &RouteRule, unknown: &BTreeSet<ServiceKey>) -> Vec<Share> {
    let backends = rule.backend_refs();
    let total: u64 = backends.iter().map(|backend| u64::from(backend.weight)).sum();
    let shares = backends.iter().map(|backend| {
        let mut share = share(config, &backend.target, backend.weight, total, unknown);
        // An invalid backendRef fails even if it has a redirect filter.
        if let (Some(_), Some(redirect)) = (&share.backend, fixed_answer(&backend.filters)) {
            (share.endpoints, share.preferred, share.answer) = (None, Preferred::default(), Some(redirect));
        } else if config.standby_of(backend).is_some() {
            share = with_standby(share, config, &backend.target, unknown);
        }
        let filters = backend.filters.iter().map(ToString::to_string).collect();
        let session_persistence = session_persistence(config, backend).map(ToString::to_string);
        Share { filters, session_persistence, ..share }
    });
    shares.collect()
}

/// Returns the backendRefs of a TCP, TLS or UDP route with their shares of the traffic, in the order of the object.
pub fn layer4_shares(config: &Config, route: &Layer4Route, unknown: &BTreeSet<ServiceKey>) -> Vec<Share> {
    let total: u64 = route.backends.iter().map(|backend| u64::from(backend.weight)).sum();
    let shares = route.backends.iter().map(|backend| {
        let share = share(config, &backend.target, backend.weight, total, unknown);
        without_http(with_standby(share, config, &backend.target, unknown))
    });
    shares.collect()
}

/// Returns the share of a backend that gets requests without a backendRef.
pub(crate) fn sole_share(config: &Config, key: &BackendKey, unknown: &BTreeSet<ServiceKey>) -> Share {
    Share { weight: 1, percent: 100.0, ..of_backend(config, key, unknown) }
}

fn without_http(share: Share) -> Share {
    let answer = share.answer.map(|answer| Answer { status: None, ..answer });
    let fallback = share.fallback.map(|standby| Box::new(without_http(*standby)));
    Share { answer, fallback, retry_budget: None, ..share }
}

/// Returns these backends, each followed by its standby and its picker.
pub(crate) fn with_indirect<'c, 'k: 'c>(
    config: &'c Config,
    keys: impl Iterator<Item = &'k BackendKey>,
) -> impl Iterator<Item = &'c BackendKey> {
    keys.flat_map(move |key| {
        [Some(key), config.standby(key), config.picker(key).map(|picker| &picker.backend)]
    })
    .flatten()
}

/// Describes the target of a backendRef with its share of the requests, without the backendRef's filters and session settings.
fn share(config: &Config, target: &Target, weight: u32, total: u64, unknown: &BTreeSet<ServiceKey>) -> Share {
    let percent = if total == 0 { 0.0 } else { f64::from(weight) * 100.0 / total as f64 };
    let key = match target {
        Target::Backend(key) => key,
        Target::Invalid(fault) => {
            return Share { answer: Some(Answer::fault(500, fault)), weight, percent, ..Share::default() };
        }
    };
    Share { weight, percent, ..of_backend(config, key, unknown) }
}

/// Adds the standby of a target to its share, and decides which of the two gets the requests.
fn with_standby(mut share: Share, config: &Config, target: &Target, unknown: &BTreeSet<ServiceKey>) -> Share {
    let key = target.backend().and_then(|key| config.standby(key));
    share.fallback = key.map(|standby| Box::new(of_backend(config, standby, unknown)));
    if let Some(standby) = &mut share.fallback
        && standby.answer.is_none()
        && share.endpoints.as_ref().is_some_and(Vec::is_empty)
    {
        (standby.weight, standby.percent) = (share.weight, share.percent);
        (share.answer, share.uses_fallback) = (None, true);
    }
    share
}

/// Describes a backend by itself.
fn of_backend(config: &Config, key: &BackendKey, unknown: &BTreeSet<ServiceKey>) -> Share {
    let mut share = Share::default();
    let resource = config.backends.get(key);
    let balancing = config.balancing.get(key).map(Arc::as_ref);
    if let Some(backend) = resource {
        share.preferred = balancing.map(|balancing| Preferred::new(backend, balancing)).unwrap_or_default();
        share.tls = backend.tls.clone();
        share.picker = backend.picker.as_ref().map(|picker| PickerFacts::new(config, picker, unknown));
        share.proxy_protocol = backend.proxy_protocol;
        share.retry_budget = backend.retry_budget.clone();
        share.answer = backend.fault.as_ref().map(|fault| Answer::fault(503, fault));
    }
    if share.answer.is_none() && (share.preferred.is_cluster_ip || !unknown.contains(&service_of(key))) {
        let endpoints = resource.map_or(Vec::new(), |backend| addresses(backend, balancing));
        share.answer =
            endpoints.is_empty().then(|| Answer::new(503, format!("no endpoint of {key} is ready")));
        share.endpoints = Some(endpoints);
    }
    if let Some(picker) = resource.and_then(|it| it.picker.as_ref()).filter(|it| !it.fails_open) {
        let failure = of_backend(config, &picker.backend, unknown).answer;
        share.answer =
            share.answer.or(failure.map(|it| Answer::new(503, format!("its picker fails: {}", it.because))));
    }
    Share { backend: Some(key.to_string()), ..share }
}

/// Returns the session persistence of a reference, else that of its backend.
pub(crate) fn session_persistence<'a>(
    config: &'a Config,
    reference: &'a BackendRef,
) -> Option<&'a SessionPersistence> {
    let Target::Backend(key) = &reference.target else { return None };
    let of_backend = || config.backends.get(key)?.session_persistence.as_ref();
    reference.session_persistence.as_ref().or_else(of_backend)
}

/// Returns the addresses of the endpoints in the preferred IP family, or the external hostname that data planes resolve.
fn addresses(backend: &Backend, balancing: Option<&Balancing>) -> Vec<String> {
    let is_used = |endpoint: &&SocketAddr| balancing.is_none_or(|it| it.is_of_family(endpoint));
    match &backend.external_hostname {
        Some(external) => vec![external.to_string()],
        None => backend.endpoints.iter().filter(is_used).map(ToString::to_string).collect(),
    }
}

/// The explanation that is shown for a redirect.
pub const REDIRECTED: &str = "the request is redirected";
/// The explanation that is shown when a filter responds with anything but a redirect.
pub const FILTER_RESPONDS: &str = "a filter responds";

/// Returns the response if the Gateway responds to all requests of a rule itself, with a filter or a failure. If a rule has a
/// RegexRedirect and cannot forward, as without backendRefs, the redirect is returned, as if its expression matched all requests.
pub fn answer(rule: &RouteRule) -> Option<Answer> {
    let if_matched = rule.filters().iter().find_map(|filter| match filter {
        Filter::RegexRedirect(to) => Some(Answer::new(to.status_code, REDIRECTED)),
        _ => None,
    });
    fixed_answer(rule.filters()).or_else(|| failure(rule).map(|failure| if_matched.unwrap_or(failure)))
}

/// Returns the response to the requests of a rule that no filter responds to, if the rule cannot forward them.
pub(crate) fn failure(rule: &RouteRule) -> Option<Answer> {
    match &rule.action {
        RuleAction::Fail(fault) => Some(Answer::fault(500, fault)),
        RuleAction::Forward { backends, .. } => match backends.iter().all(|backend| backend.weight == 0) {
            true if backends.is_empty() => Some(Answer::new(500, "the rule has no backendRefs")),
            true => Some(Answer::new(500, "the weights of all backendRefs are 0")),
            false => None,
        },
    }
}

/// Returns the response of the first filter that responds to all requests.
fn fixed_answer(filters: &[Filter]) -> Option<Answer> {
    filters.iter().find_map(|filter| match filter {
        Filter::RequestRedirect(to) => Some(Answer::new(to.status_code, REDIRECTED)),
        Filter::DirectResponse(response) => Some(Answer::new(response.status_code, FILTER_RESPONDS)),
        _ => None,
    })
}

/// Returns the backends with their shares: `shop/blue:8080 90.0%, shop/green:8080 10.0%`.
pub fn split(shares: &[Share]) -> String {
    let shares = shares.iter().map(|share| {
        let answer = share.answer.as_ref().map(Answer::short);
        let percent = (share.percent < 100.0).then(|| format!("{:.1}%", share.percent));
        let tls = share.tls.as_ref().map(|tls| tls.summary().to_owned());
        let persistence = share.session_persistence.as_ref().map(|_| "with session persistence".into());
        let state = if share.uses_fallback { ", in use" } else { "" };
        let standby = share.fallback.as_ref().and_then(|standby| standby.backend.as_ref());
        let standby = standby.map(|name| format!("(standby {name}{state})"));
        let picker = share.picker.as_ref().map(|picker| format!("(picker {})", picker.backend));
        let parts = [share.backend.clone(), tls, answer, percent, persistence, picker, standby];
        parts.into_iter().flatten().collect::<Vec<_>>().join(" ")
    });
    shares.collect::<Vec<_>>().join(", ")
}
