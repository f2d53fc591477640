//! A collector of traces that takes spans by OTLP over gRPC. Asynchronous tests use it too.

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use bytes::Bytes;
use http::{HeaderMap, HeaderName, HeaderValue, Request, Response, Uri};
use opentelemetry_proto::tonic::collector::trace::v1::{
    ExportTracePartialSuccess, ExportTraceServiceRequest, ExportTraceServiceResponse,
};
use opentelemetry_proto::tonic::common::v1::KeyValue;
use opentelemetry_proto::tonic::common::v1::any_value::Value;
use opentelemetry_proto::tonic::trace::v1::span::SpanKind;
use opentelemetry_proto::tonic::trace::v1::status::StatusCode;
use opentelemetry_proto::tonic::trace::v1::{ResourceSpans, Span};
use prost::Message as _;
use tokio::runtime::Runtime;
use tonic::Code;

use super::{TIMEOUT, h2c};

/// A collector and what it has got.
pub struct Collector {
    address: SocketAddr,
    state: Arc<Mutex<State>>,
    _runtime: Option<Runtime>,
}

#[derive(Default)]
struct State {
    received: Vec<ResourceSpans>,
    /// The responses to the next requests, whose spans are not kept.
    script: VecDeque<Result<ExportTraceServiceResponse, Code>>,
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
    /// Listens on a free port, with a runtime of its own. Dropping it closes its connections.
    pub fn start(behavior: Behavior) -> Self {
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build();
        let runtime = runtime.expect("a runtime");
        let collector = runtime.block_on(Self::listen(behavior));
        Self { _runtime: Some(runtime), ..collector }
    }

    /// Starts one that takes spans on the runtime of an asynchronous test. Returns it and its URL.
    pub async fn spawn() -> (Self, Uri) {
        let collector = Self::listen(Behavior::Take).await;
        let url = format!("http://{}", collector.address).parse().expect("a URL");
        (collector, url)
    }

    async fn listen(behavior: Behavior) -> Self {
        let state = Arc::<Mutex<State>>::default();
        let shared = Arc::clone(&state);
        let address =
            h2c::serve(move |request, respond| answer(request, respond, behavior, Arc::clone(&shared))).await;
        Self { address, state, _runtime: None }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no panic")
    }

    /// Fails one request with this status, after those that are scripted already.
    pub fn fail_once(&self, code: Code) {
        self.state().script.push_back(Err(code));
    }

    /// Responds to one request that so many spans were `too old`, after those that are scripted already.
    pub fn reject_once(&self, rejected_spans: i64) {
        let partial_success =
            Some(ExportTracePartialSuccess { rejected_spans, error_message: "too old".into() });
        self.state().script.push_back(Ok(ExportTraceServiceResponse { partial_success }));
    }

    /// Returns where it listens.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Returns the spans that it has got, with their resources and scopes.
    pub fn received(&self) -> Vec<ResourceSpans> {
        self.state().received.clone()
    }

    /// Returns the spans that it has got.
    pub fn spans(&self) -> Vec<Span> {
        self.received().into_iter().flat_map(|it| it.scope_spans).flat_map(|scope| scope.spans).collect()
    }

    /// Waits in an asynchronous test until it has got so many spans, and returns them in the order of their arrival.
    pub async fn arrived(&self, count: usize) -> Vec<Span> {
        crate::until(&format!("{count} spans"), || self.spans().len() >= count).await;
        let spans = self.spans();
        assert_eq!(spans.len(), count, "{spans:#?}");
        spans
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
        let resource = self.state().received.first()?.resource.clone()?;
        find(&resource.attributes, key)
    }
}

async fn answer(
    request: Request<h2::RecvStream>,
    mut respond: h2::server::SendResponse<Bytes>,
    behavior: Behavior,
    state: Arc<Mutex<State>>,
) {
    assert_eq!(request.uri().path(), "/opentelemetry.proto.collector.trace.v1.TraceService/Export");
    let mut body = request.into_body();
    let mut message = Vec::new();
    while let Some(Ok(piece)) = body.data().await {
        let _ = body.flow_control().release_capacity(piece.len());
        message.extend_from_slice(&piece);
    }
    let scripted = match behavior {
        Behavior::Take => state.lock().expect("no panic").script.pop_front(),
        Behavior::Refuse => Some(Err(Code::InvalidArgument)),
        Behavior::Hang => return std::future::pending().await,
    };
    let head = Response::builder().header("content-type", "application/grpc");
    let reply = match scripted {
        Some(Ok(reply)) => reply.encode_to_vec(),
        Some(Err(code)) => {
            let refused = head.header("grpc-status", code as i32).body(()).expect("a response");
            respond.send_response(refused, true).expect("a stream");
            return;
        }
        None => {
            let message = ExportTraceServiceRequest::decode(&message[5..]).expect("a message of OTLP");
            state.lock().expect("no panic").received.extend(message.resource_spans);
            ExportTraceServiceResponse::default().encode_to_vec()
        }
    };
    let mut stream = respond.send_response(head.body(()).expect("a response"), false).expect("a stream");
    let prefix = [0, 0, 0, 0, u8::try_from(reply.len()).expect("a short message")];
    stream.send_data([&prefix[..], &reply].concat().into(), false).expect("a stream");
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

/// Returns the children of a span.
pub fn below<'a>(parent: &Span, spans: &'a [Span]) -> Vec<&'a Span> {
    spans.iter().filter(|span| span.parent_span_id == parent.span_id).collect()
}

fn find(attributes: &[KeyValue], key: &str) -> Option<String> {
    let found = attributes.iter().find(|attribute| attribute.key == key)?;
    Some(match found.value.clone()?.value? {
        Value::StringValue(text) => text,
        Value::IntValue(number) => number.to_string(),
        other => panic!("{key} is {other:?}"),
    })
}
