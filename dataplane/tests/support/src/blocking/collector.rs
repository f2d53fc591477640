//! A collector of traces that takes spans by OTLP over gRPC.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use bytes::Bytes;
use http::{HeaderMap, HeaderName, HeaderValue, Request, Response};
use opentelemetry_proto::tonic::collector::trace::v1::{
    ExportTraceServiceRequest, ExportTraceServiceResponse,
};
use opentelemetry_proto::tonic::common::v1::KeyValue;
use opentelemetry_proto::tonic::common::v1::any_value::Value;
use opentelemetry_proto::tonic::trace::v1::Span;
use opentelemetry_proto::tonic::trace::v1::span::SpanKind;
use opentelemetry_proto::tonic::trace::v1::status::StatusCode;
use prost::Message as _;
use tokio::runtime::Runtime;

use super::{TIMEOUT, h2c};

/// A collector and what it has got. Dropping it closes its connections.
pub struct Collector {
    address: SocketAddr,
    requests: Arc<Mutex<Vec<ExportTraceServiceRequest>>>,
    _runtime: Runtime,
}

/// How a collector answers.
#[derive(Clone, Copy, PartialEq)]
pub enum Behavior {
    /// With success.
    Take,
    /// With the status INVALID_ARGUMENT.
    Refuse,
    /// Never.
    Hang,
}

impl Collector {
    /// Listens on a free port.
    pub fn start(behavior: Behavior) -> Self {
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build();
        let runtime = runtime.expect("a runtime");
        let requests = Arc::<Mutex<Vec<_>>>::default();
        let received = Arc::clone(&requests);
        let address = runtime.block_on(h2c::serve(move |request, respond| {
            answer(request, respond, behavior, Arc::clone(&received))
        }));
        Self { address, requests, _runtime: runtime }
    }

    /// Returns where it listens.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Returns the spans that it has got.
    pub fn spans(&self) -> Vec<Span> {
        let requests = self.requests.lock().expect("no panic");
        let scopes =
            requests.iter().flat_map(|request| &request.resource_spans).flat_map(|it| &it.scope_spans);
        scopes.flat_map(|scope| scope.spans.clone()).collect()
    }

    /// Waits until it has got so many spans, and returns them in the order in which they began.
    pub fn await_spans(&self, count: usize) -> Vec<Span> {
        let until = Instant::now() + 4 * TIMEOUT;
        while self.spans().len() < count {
            assert!(
                Instant::now() < until,
                "only {} of {count} spans: {:?}",
                self.spans().len(),
                self.spans()
            );
            std::thread::sleep(Duration::from_millis(10));
        }
        let mut spans = self.spans();
        assert_eq!(spans.len(), count, "{spans:?}");
        spans.sort_by_key(|span| (span.start_time_unix_nano, span.kind != SpanKind::Server as i32));
        spans
    }

    /// Returns an attribute of the service that the spans are of.
    pub fn service(&self, key: &str) -> Option<String> {
        let requests = self.requests.lock().expect("no panic");
        let resource = requests.first()?.resource_spans.first()?.resource.clone()?;
        find(&resource.attributes, key)
    }
}

async fn answer(
    request: Request<h2::RecvStream>,
    mut respond: h2::server::SendResponse<Bytes>,
    behavior: Behavior,
    received: Arc<Mutex<Vec<ExportTraceServiceRequest>>>,
) {
    assert_eq!(request.uri().path(), "/opentelemetry.proto.collector.trace.v1.TraceService/Export");
    let mut body = request.into_body();
    let mut message = Vec::new();
    while let Some(Ok(piece)) = body.data().await {
        let _ = body.flow_control().release_capacity(piece.len());
        message.extend_from_slice(&piece);
    }
    if behavior == Behavior::Hang {
        return std::future::pending().await;
    }
    let head = Response::builder().header("content-type", "application/grpc");
    if behavior == Behavior::Refuse {
        let refused = head.header("grpc-status", "3").body(()).expect("a response");
        respond.send_response(refused, true).expect("a stream");
        return;
    }
    let message = ExportTraceServiceRequest::decode(&message[5..]).expect("a message of OTLP");
    received.lock().expect("no panic").push(message);
    let mut stream = respond.send_response(head.body(()).expect("a response"), false).expect("a stream");
    let reply = ExportTraceServiceResponse::default().encode_to_vec();
    stream.send_data([&[0; 5][..], &reply].concat().into(), false).expect("a stream");
    let status = (HeaderName::from_static("grpc-status"), HeaderValue::from_static("0"));
    stream.send_trailers(HeaderMap::from_iter([status])).expect("a stream");
}

/// Returns an attribute of a span as text.
pub fn attribute(span: &Span, key: &str) -> Option<String> {
    find(&span.attributes, key)
}

/// Returns whether a span is marked as failed.
pub fn has_failed(span: &Span) -> bool {
    span.status.as_ref().is_some_and(|status| status.code == StatusCode::Error as i32)
}

fn find(attributes: &[KeyValue], key: &str) -> Option<String> {
    let found = attributes.iter().find(|attribute| attribute.key == key)?;
    Some(match found.value.clone()?.value? {
        Value::StringValue(text) => text,
        Value::IntValue(number) => number.to_string(),
        other => panic!("{key} is {other:?}"),
    })
}
