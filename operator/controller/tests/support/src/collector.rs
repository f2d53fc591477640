//! A collector that keeps the spans that it gets by OTLP over gRPC.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use http::Uri;
use hyper::server::conn::http2;
use hyper_util::rt::{TokioExecutor, TokioIo};
use hyper_util::service::TowerToHyperService;
use opentelemetry_proto::tonic::collector::trace::v1::trace_service_server::{
    TraceService, TraceServiceServer,
};
use opentelemetry_proto::tonic::collector::trace::v1::{
    ExportTracePartialSuccess, ExportTraceServiceRequest, ExportTraceServiceResponse,
};
use opentelemetry_proto::tonic::common::v1::any_value::Value;
use opentelemetry_proto::tonic::trace::v1::status::StatusCode;
use opentelemetry_proto::tonic::trace::v1::{ResourceSpans, Span};
use tokio::net::TcpListener;
use tokio::time::{sleep, timeout};
use tonic::{Request, Response, Status};

/// A collector. Clones share what it has got.
#[derive(Clone, Default)]
pub struct Collector(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    received: Vec<ResourceSpans>,
    /// The responses to the next requests, which are not kept.
    script: VecDeque<Result<ExportTraceServiceResponse, Status>>,
}

#[tonic::async_trait]
impl TraceService for Collector {
    async fn export(
        &self,
        request: Request<ExportTraceServiceRequest>,
    ) -> Result<Response<ExportTraceServiceResponse>, Status> {
        let mut state = self.state();
        if let Some(response) = state.script.pop_front() {
            return response.map(Response::new);
        }
        state.received.extend(request.into_inner().resource_spans);
        Ok(Response::new(ExportTraceServiceResponse::default()))
    }
}

impl Collector {
    /// Starts a collector; returns it and its URL.
    pub async fn start() -> (Self, Uri) {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let url = format!("http://{}", listener.local_addr().expect("an address"));
        let collector = Self::default();
        let service = TraceServiceServer::new(collector.clone());
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let service = TowerToHyperService::new(service.clone());
                let server = http2::Builder::new(TokioExecutor::new());
                tokio::spawn(server.serve_connection(TokioIo::new(stream), service));
            }
        });
        (collector, url.parse().expect("a URL"))
    }

    /// Fails one request with this status, after those that are scripted already.
    pub fn fail_once(&self, status: Status) {
        self.state().script.push_back(Err(status));
    }

    /// Responds to one request that so many spans were rejected, after those that are scripted already.
    pub fn reject_once(&self, rejected_spans: i64) {
        let partial_success =
            Some(ExportTracePartialSuccess { rejected_spans, error_message: String::new() });
        self.state().script.push_back(Ok(ExportTraceServiceResponse { partial_success }));
    }

    /// Returns all spans so far, with their resources and scopes.
    pub fn received(&self) -> Vec<ResourceSpans> {
        self.state().received.clone()
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().expect("no panic")
    }

    /// Waits until it has got so many spans, and returns all.
    pub async fn await_spans(&self, count: usize) -> Vec<Span> {
        let spans = || -> Vec<Span> {
            self.received().into_iter().flat_map(|it| it.scope_spans).flat_map(|scope| scope.spans).collect()
        };
        let wait = async {
            while spans().len() < count {
                sleep(Duration::from_millis(10)).await;
            }
        };
        let is_there = timeout(Duration::from_secs(20), wait).await.is_ok();
        let spans = spans();
        assert!(is_there && spans.len() == count, "not {count} spans: {spans:#?}");
        spans
    }
}

/// Returns an attribute of a span that is a text.
pub fn attribute(span: &Span, key: &str) -> Option<String> {
    let found = span.attributes.iter().find(|attribute| attribute.key == key)?;
    match found.value.clone()?.value? {
        Value::StringValue(text) => Some(text),
        other => panic!("{key} is {other:?}"),
    }
}

/// Returns whether a span is marked as failed.
pub fn has_failed(span: &Span) -> bool {
    span.status.as_ref().is_some_and(|status| status.code == StatusCode::Error as i32)
}

/// Returns the children of a span.
pub fn below<'a>(parent: &Span, spans: &'a [Span]) -> Vec<&'a Span> {
    spans.iter().filter(|span| span.parent_span_id == parent.span_id).collect()
}
