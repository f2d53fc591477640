//! The spans of a request and of what it causes, with the names and attributes of OpenTelemetry's semantic conventions for
//! [HTTP](https://opentelemetry.io/docs/specs/semconv/http/http-spans/) and
//! [gRPC](https://opentelemetry.io/docs/specs/semconv/rpc/grpc/). They have no queries, which may hold secrets, and no headers unless asked.

use std::net::SocketAddr;
use std::sync::Arc;

use http::request::Parts;
use http::{Method, StatusCode};
use opentelemetry::trace::TraceId;
use postern_config::routing::Candidate;
use postern_config::{PathMatch, RouteName};

use super::propagation::TraceHeaders;
use super::queue::SpanQueue;
use super::span::Span;
use super::{Trace, Tracer};
use crate::telemetry::grpc::{is_grpc, is_grpc_web, status_name};
use crate::telemetry::metrics::{method, version};
use crate::telemetry::report::Report;

/// The trace that a request belongs to, if requests are traced.
#[derive(Default)]
pub(crate) struct RequestTrace(Option<Traced>);

struct Traced {
    trace: Trace,
    /// Whether the request is a gRPC call whose trace is sampled.
    is_grpc: bool,
}

/// The span of a request to a backend, if its trace is sampled.
#[derive(Default)]
pub(crate) struct ClientSpan(Option<Attempt>);

struct Attempt {
    span: Box<Span>,
    is_grpc: bool,
    /// Whether the call may have a status that the gateway does not see.
    is_grpc_web: bool,
}

/// Where a request to a backend goes.
#[derive(Clone, Copy)]
pub(crate) struct Callee<'a> {
    /// The name of the backend.
    pub(crate) backend: &'a str,
    pub(crate) endpoint: SocketAddr,
    pub(crate) is_tls: bool,
}

/// The gRPC statuses that are errors of a server. To its clients, all but `OK` are.
const SERVER_ERRORS: [&str; 6] =
    ["UNKNOWN", "DEADLINE_EXCEEDED", "UNIMPLEMENTED", "INTERNAL", "UNAVAILABLE", "DATA_LOSS"];
/// The error of a request or an attempt that was given up: its time was over, or its connection was closed.
const ABORTED: &str = "aborted";
/// The longest name of a span, in characters.
const MAX_NAME: usize = 128;

impl RequestTrace {
    /// Finds out which trace a request belongs to.
    pub(crate) fn begin(tracer: &Arc<Tracer>, request: &Parts, queue: &Arc<SpanQueue>) -> Self {
        Self::of(tracer.begin(&request.headers, queue), request)
    }

    /// Decides anew if the route has a sampling rate of its own. No backend may have been told of the trace.
    pub(crate) fn resample(&mut self, route: &RouteName, request: &Parts, queue: &Arc<SpanQueue>) {
        let Some(traced) = &mut self.0 else { return };
        if let Some(trace) = traced.trace.for_route(route, &request.headers, queue) {
            *self = Self::of(trace, request);
        }
    }

    fn of(mut trace: Trace, request: &Parts) -> Self {
        if let Some(span) = &mut trace.span {
            span.rename(name(&request.method).into());
        }
        let is_grpc = trace.span.is_some() && is_grpc(&request.headers);
        Self(Some(Traced { trace, is_grpc }))
    }

    /// Returns a trace for a task that may outlive the request. Its client spans are below the span of the request.
    pub(crate) fn detach(&self) -> Self {
        Self(self.0.as_ref().map(|traced| Traced { trace: traced.trace.detach(), is_grpc: traced.is_grpc }))
    }

    /// Returns the identifier of the trace.
    pub(crate) fn id(&self) -> Option<TraceId> {
        self.0.as_ref().map(|traced| traced.trace.context.trace)
    }

    /// Returns whether the request has a span.
    pub(crate) fn is_sampled(&self) -> bool {
        self.0.as_ref().is_some_and(|traced| traced.trace.span.is_some())
    }

    /// Records the match that has taken the request.
    pub(crate) fn matched<A>(&mut self, method: &Method, candidate: &Candidate<A>) {
        let Some(Traced { trace, is_grpc: false }) = &mut self.0 else { return };
        if let Some(span) = &mut trace.span {
            let (PathMatch::Exact(path) | PathMatch::PathPrefix(path) | PathMatch::RegularExpression(path)) =
                &candidate.matches().path;
            span.text("http.route", path);
            span.rename(format!("{} {path}", name(method)));
        }
    }

    /// Begins the span of a request to an endpoint. Returns it with the headers that tell the endpoint about it. `path_and_query`
    /// is what the endpoint gets, if that is not what is in the head.
    pub(crate) fn client_span(
        &self,
        request: &Parts,
        path_and_query: Option<&str>,
        callee: Callee<'_>,
    ) -> (ClientSpan, Option<TraceHeaders>) {
        let Some(Traced { trace, .. }) = &self.0 else { return (ClientSpan::default(), None) };
        let (span, headers) = trace.client_span();
        let attempt = span.map(|mut span| {
            let path_and_query = path_and_query.unwrap_or(request.uri.path());
            describe_target(&mut span, request, path_and_query, callee);
            Attempt { span, is_grpc: is_grpc(&request.headers), is_grpc_web: is_grpc_web(&request.headers) }
        });
        (ClientSpan(attempt), Some(headers))
    }

    /// Ends the span of the request. `is_aborted` says that its response has no end, or no beginning.
    pub(crate) fn end(&mut self, report: &Report<'_>, is_aborted: bool, grpc_status: Option<u8>) {
        let Some(Traced { trace, is_grpc }) = &mut self.0 else { return };
        let Some(mut span) = trace.span.take() else { return };
        let error = if *is_grpc {
            let status = status_name(grpc_status);
            if report.rule.is_some() {
                describe_call(&mut span, report.path);
            }
            if grpc_status.is_none() && is_grpc_web(report.headers) {
                span.number("http.response.status_code", report.status);
                (report.status >= 500).then(|| report.status.to_string())
            } else {
                span.text("rpc.response.status_code", status);
                SERVER_ERRORS.contains(&status).then(|| status.to_owned())
            }
        } else {
            describe_method(&mut span, report.method);
            span.text("url.scheme", report.inbound.scheme().as_str());
            span.text("url.path", report.path);
            span.number("http.response.status_code", report.status);
            (report.status >= 500).then(|| report.status.to_string())
        };
        describe_way(&mut span, report, &trace.tracer.settings.gateway.to_string());
        if let Some(name) = trace.tracer.settings.span_name.clone() {
            span.rename(name);
        }
        match error {
            Some(error) => span.fail(&error),
            None if is_aborted => span.fail(report.reason.unwrap_or(ABORTED)),
            None => {}
        }
    }
}

impl Drop for RequestTrace {
    fn drop(&mut self) {
        if let Some(span) = self.0.as_mut().and_then(|traced| traced.trace.span.as_mut()) {
            span.fail(ABORTED);
        }
    }
}

impl ClientSpan {
    /// Records how often the request was sent before.
    pub(crate) fn resent(&mut self, count: u32) {
        if let Some(attempt) = self.0.as_mut().filter(|_| count > 0) {
            attempt.span.number("http.request.resend_count", count);
        }
    }

    /// Records the status of the response, or why there is none.
    pub(crate) fn answered(&mut self, outcome: Result<StatusCode, &'static str>) {
        let Some(Attempt { span, .. }) = &mut self.0 else { return };
        match outcome {
            Ok(status) => {
                span.number("http.response.status_code", status.as_u16());
                if status.is_client_error() || status.is_server_error() {
                    span.fail(status.as_str());
                }
            }
            Err(reason) => span.fail(reason),
        }
    }

    /// Records the status of a gRPC call. Does nothing for other requests.
    pub(crate) fn grpc_answered(&mut self, status: Option<u8>) {
        let Some(Attempt { span, is_grpc: true, is_grpc_web }) = &mut self.0 else { return };
        if *is_grpc_web && status.is_none() {
            return;
        }
        let status = status_name(status);
        span.text("rpc.response.status_code", status);
        if status != "OK" {
            span.fail(status);
        }
    }

    /// Ends the span, after all of the response or with the reason why it broke off.
    pub(crate) fn end<T>(&mut self, outcome: Result<T, &'static str>) {
        if let Some(mut attempt) = self.0.take()
            && let Err(reason) = outcome
        {
            attempt.span.fail(reason);
        }
    }
}

impl Drop for ClientSpan {
    fn drop(&mut self) {
        if let Some(attempt) = &mut self.0 {
            attempt.span.fail(ABORTED);
        }
    }
}

/// Returns the method in the name of a span. Clients may send any word.
fn name(sent: &Method) -> &'static str {
    match method(sent) {
        "_OTHER" => "HTTP",
        known => known,
    }
}

fn describe_method(span: &mut Span, sent: &Method) {
    let known = method(sent);
    span.text("http.request.method", known);
    if known != sent.as_str() {
        span.text("http.request.method_original", sent.as_str());
    }
}

/// Names a gRPC call by its method, which has to be one that a route lets pass.
fn describe_call(span: &mut Span, path: &str) {
    let method = path.trim_start_matches('/');
    span.rename(method.chars().take(MAX_NAME).collect());
    span.text("rpc.system.name", "grpc");
    span.text("rpc.method", method);
}

/// Says where a request to a backend goes.
fn describe_target(span: &mut Span, request: &Parts, path_and_query: &str, callee: Callee<'_>) {
    let Callee { backend, endpoint, is_tls } = callee;
    let path = path_and_query.split('?').next().unwrap_or_default();
    if is_grpc(&request.headers) {
        describe_call(span, path);
    } else {
        let scheme = if is_tls { "https" } else { "http" };
        span.rename(name(&request.method).into());
        describe_method(span, &request.method);
        span.text("url.full", &format!("{scheme}://{endpoint}{path}"));
    }
    span.text("server.address", &endpoint.ip().to_string());
    span.number("server.port", endpoint.port());
    span.text("postern.backend", backend);
}

/// Says where a request came from, and which way it took.
fn describe_way(span: &mut Span, report: &Report<'_>, gateway: &str) {
    let Report { inbound, rule, .. } = report;
    span.text("server.address", report.host);
    span.number("server.port", inbound.port);
    let peer = inbound.client.ip().to_canonical().to_string();
    match report.forwarded_client() {
        Some(client) => {
            span.text("client.address", &client.ip.to_string());
            span.text("network.peer.address", &peer);
        }
        None => span.text("client.address", &peer),
    }
    span.text("network.protocol.version", version(report.version));
    span.text("postern.gateway", gateway);
    let endpoint = report.endpoint.map(|endpoint| endpoint.to_string());
    for (key, value) in [
        ("postern.listener", report.listener),
        ("postern.route", rule.map(|rule| &*rule.route_text)),
        ("postern.backend", report.backend),
        ("postern.endpoint", endpoint.as_deref()),
        ("postern.reason", report.reason),
        ("postern.request_id", report.request_id()),
    ] {
        if let Some(value) = value {
            span.text(key, value);
        }
    }
    if let Some(rule) = rule {
        span.number("postern.rule", rule.index);
    }
}
