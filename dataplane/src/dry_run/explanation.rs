//! What the steps have made of a request.

use std::collections::BTreeSet;
use std::net::IpAddr;

use http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use postern_config::{AppProtocol, BackendKey, ErrorAction, RouteName, Scheme};
use serde::Serialize;

use super::{CacheUse, Judgment, Step};
use crate::codec::fault::Fault;
use crate::codec::headers::RequestHead;
use crate::codec::local_reply::LocalReply;
use crate::codec::target::Rewrites;
use crate::codec::{RequestHeader, raw_target};
use crate::filters::PassedFilters;

/// The way of one request. It ends with either `backend_request` or `reply`.
#[derive(Debug, Default)]
pub struct Explanation {
    /// What the client used; `None` if the head cannot be read.
    pub client: Option<ClientSide>,
    /// The steps that it has reached.
    pub steps: Vec<StepTrace>,
    /// What the result relies on.
    pub assumptions: BTreeSet<Assumption>,
    /// The request as rules see it, if it gets that far.
    pub routed: Option<Routed>,
    /// The route and the index of the rule that takes it.
    pub rule: Option<(RouteName, usize)>,
    /// The verdicts of the AccessPolicies in force.
    pub judgments: Vec<Judgment>,
    /// The authorization service that gets it instead of the rule's backends, because the path is one of its own.
    pub service: Option<BackendKey>,
    /// The limits that count it.
    pub limits: Vec<CountingLimit>,
    /// What is rewritten before the filters of the backendRef.
    pub by_rule: Rewritten,
    /// What is rewritten after them; `None` if it does not reach a backendRef.
    pub by_backend_ref: Option<Rewritten>,
    /// The position in its rule of the backendRef that gets it in place of the one that was asked about.
    pub failover: Option<usize>,
    /// The head that the backend gets.
    pub backend_request: Option<BackendRequest>,
    /// How it uses the response cache, if a policy turns that on.
    pub cache: Option<CacheUse>,
    /// The response of the gateway.
    pub reply: Option<Reply>,
    /// The names and values of the headers that the gateway gives the response.
    pub response_headers: Vec<(String, String)>,
    /// The names of those that a TrafficPolicy has computed or removed.
    pub computed_headers: Vec<String>,
}

/// What the client used, as far as the gateway believes it.
#[derive(Debug, Serialize)]
pub struct ClientSide {
    /// Its address, if that is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub address: Option<IpAddr>,
    /// The scheme of its URL.
    pub scheme: &'static str,
    /// The port that it has connected to.
    pub port: u16,
}

/// What one step has changed.
#[derive(Debug, Serialize)]
pub struct StepTrace {
    /// The step.
    pub step: Step,
    /// The headers that it has removed.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub removes: BTreeSet<String>,
    /// The headers that it has added or changed.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub sets: BTreeSet<String>,
    /// What it has rewritten.
    #[serde(flatten)]
    pub rewrites: Rewritten,
}

/// Something that only a running data plane could know.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub enum Assumption {
    /// The client's address is not known.
    AddressIsAdmitted,
    /// The peer is a trusted proxy, although none is named.
    ProxyIsTrusted,
    /// The client presents a certificate that the listener accepts.
    CertificateIsValid,
    /// The given identity has valid credentials.
    CredentialsAreValid,
    /// An identity provider does its part of a login.
    LoginSucceeds,
    /// Authorization services allow the request and add nothing to it.
    ServiceAllows,
    /// The service of a listener allows the request, and responds with those of its headers that the filter copies.
    ServiceSetsHeaders,
    /// No limit is used up.
    WithinLimits,
    /// The service for error pages responds.
    ErrorPageIsServed,
    /// The request belongs to no trace, although the Gateway traces requests.
    NotTraced,
}

/// A request as rules see it.
#[derive(Debug)]
pub struct Routed {
    /// The normalized path, and the query.
    pub target: String,
    /// The headers.
    pub headers: HeaderMap,
}

/// A limit that counts a request.
#[derive(Debug)]
pub struct CountingLimit {
    /// The RateLimitPolicy, as `namespace/name`.
    pub policy: String,
    /// The name of the limit.
    pub name: String,
}

/// What replaces parts of a request.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Rewritten {
    /// The host.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub host: Option<String>,
    /// The path and the query.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub path: Option<String>,
}

/// The head that a backend gets. Values from Secrets are `<redacted>`, and a new request ID is `<generated>`.
#[derive(Clone, Debug, Eq, PartialEq, Serialize)]
pub struct BackendRequest {
    /// The method.
    pub method: String,
    /// The path and the query.
    pub target: String,
    /// Names and values, beginning with `host`, which is `:authority` in HTTP/2.
    pub headers: Vec<(String, String)>,
}

/// A response that the gateway makes itself.
#[derive(Debug)]
pub struct Reply {
    /// The HTTP status. A gRPC client gets it as `grpc_status`, in a response with 200.
    pub status: u16,
    /// The value of `grpc-status`.
    pub grpc_status: Option<u8>,
    /// The reason in the access log; `None` if it is what a filter is meant to respond.
    pub reason: Option<&'static str>,
    /// What the client is told about a fault; empty for other responses.
    pub message: String,
    /// The value of `Location`.
    pub location: Option<String>,
    /// The status of the error that a TrafficPolicy has replaced, and what has replaced it.
    pub replaced: Option<(u16, ErrorAction)>,
}

impl Explanation {
    /// Returns the step that the request has reached last.
    pub fn last_step(&self) -> Step {
        self.steps.last().map_or(Step::Head, |last| last.step)
    }

    pub(super) fn set_response_headers(
        &mut self,
        status: StatusCode,
        headers: &HeaderMap,
        passed: &PassedFilters<'_>,
    ) {
        self.response_headers = headers.iter().map(line).collect();
        self.computed_headers = passed.computed_names(status).map(ToString::to_string).collect();
    }

    /// Replaces a random request ID, also where filters have copied it, so that the same request has the same explanation.
    pub(super) fn hide_id(&mut self, id: &HeaderValue) {
        let forwarded = self.backend_request.iter_mut().flat_map(|request| &mut request.headers);
        let keyed = self.cache.iter_mut().flat_map(|cache| &mut cache.key);
        for (_, value) in forwarded.chain(keyed).chain(&mut self.response_headers) {
            *value = value.replace(&text(id), "<generated>");
        }
    }
}

impl StepTrace {
    pub(super) fn new(step: Step) -> Self {
        Self { step, removes: BTreeSet::new(), sets: BTreeSet::new(), rewrites: Rewritten::default() }
    }
}

impl Rewritten {
    pub(super) fn new(rewrites: &Rewrites, head: &RequestHeader) -> Self {
        let path = rewrites.path_and_query.as_ref().map(|target| raw_target::as_sent_text(head, target));
        Self { host: rewrites.host.clone(), path }
    }
}

impl BackendRequest {
    /// Encodes a head as for a backend, and reads it back. Fails if HTTP/2 cannot carry its target.
    pub(super) fn new(head: &RequestHead<'_>, protocol: AppProtocol) -> Result<Self, Fault> {
        let method = head.request.method.to_string();
        if protocol != AppProtocol::Http1 {
            let sent = head.to_http2(Scheme::Http)?;
            let headers =
                [("host".into(), head.host.into())].into_iter().chain(sent.headers().iter().map(line));
            return Ok(Self { method, target: head.path_and_query.into(), headers: headers.collect() });
        }
        let mut sent = Vec::new();
        head.write_http1(&mut sent);
        let sent = String::from_utf8_lossy(&sent);
        let headers = sent.lines().skip(1).filter_map(|line| line.split_once(": "));
        let headers = headers.map(|(name, value)| (name.into(), value.into())).collect();
        Ok(Self { method, target: sent.split(' ').nth(1).unwrap_or_default().into(), headers })
    }
}

impl Reply {
    pub(super) fn new(reply: &LocalReply) -> Self {
        let header = |name: &str| reply.headers.get(name).map(text);
        let body = || reply.is_fault.then(|| String::from_utf8_lossy(&reply.body).trim_end().into());
        Self {
            status: reply.stands_for.unwrap_or(reply.status).as_u16(),
            grpc_status: header("grpc-status").and_then(|status| status.parse().ok()),
            reason: reply.reason,
            message: header("grpc-message").or_else(body).unwrap_or_default(),
            location: reply.headers.get(header::LOCATION).map(text),
            replaced: None,
        }
    }
}

fn line((name, value): (&HeaderName, &HeaderValue)) -> (String, String) {
    (name.to_string(), text(value))
}

fn text(value: &HeaderValue) -> String {
    String::from_utf8_lossy(value.as_bytes()).into()
}
