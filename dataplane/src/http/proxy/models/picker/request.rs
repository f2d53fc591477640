//! What a picker is told about a request, and what its choice has to keep of it.

use bytes::Bytes;
use http::header::HOST;
use http::{HeaderMap, HeaderName, HeaderValue};

use super::changes::is_credential;
use super::messages::processing_request::Request as Part;
use super::messages::value::Kind;
use super::messages::{
    self, HttpBody, HttpHeaders, ListValue, Metadata, ProcessingRequest, ProtocolConfiguration, Struct, Value,
};
use super::replies::{CHUNK, Choice};
use crate::backend::Latest;
use crate::codec::RequestHeader;
use crate::codec::fault::Fault;
use crate::codec::headers::is_hop_by_hop;
use crate::codec::local_reply::LocalReply;
use crate::codec::model_request::ModelRequest;
use crate::pipeline::Passage;
use crate::telemetry::grpc::is_grpc;

/// A whole request to a pool.
pub(in crate::http::proxy::models) struct Request<'a> {
    head: HttpHeaders,
    pub(super) headers: HeaderMap,
    pub(super) body: Bytes,
    /// The model whose guards have run, if the listener routes by model.
    model: Option<HeaderValue>,
    pool: &'a Latest,
}

/// Envoy's `BodySendMode.FULL_DUPLEX_STREAMED`.
const FULL_DUPLEX_STREAMED: i32 = 4;

impl<'a> Request<'a> {
    pub(in crate::http::proxy::models) fn new(
        head: &RequestHeader,
        passage: &Passage<'_>,
        body: Bytes,
        pool: &'a Latest,
    ) -> Self {
        let pseudo = [
            (":authority", passage.rewrites.host(head)),
            (":method", head.method.as_str()),
            (":path", passage.rewrites.path_and_query(head)),
            (":scheme", passage.filters.arrival.scheme.as_str()),
        ];
        Self {
            head: http_headers(&pseudo, &head.headers, body.is_empty()),
            headers: head.headers.clone(),
            body,
            model: passage.routed_model().cloned(),
            pool,
        }
    }

    /// Returns the messages for the picker.
    pub(super) fn messages(&self) -> impl Iterator<Item = ProcessingRequest> {
        // A picker watches pods by itself, and may learn of a new one before this data plane does.
        let pool = self.pool.get();
        let text = |text| Value { kind: Some(Kind::StringValue(text)) };
        let values =
            Vec::from_iter(pool.endpoints().iter().map(|endpoint| text(endpoint.address.to_string())));
        let subset = (!values.is_empty()).then_some(Kind::ListValue(ListValue { values }));
        let hint =
            subset.map(|it| metadata("envoy.lb.subset_hint", "x-gateway-destination-endpoint-subset", it));
        let first = ProcessingRequest {
            request: Some(Part::RequestHeaders(self.head.clone())),
            metadata_context: hint.clone(),
            protocol_config: Some(ProtocolConfiguration {
                request_body_mode: FULL_DUPLEX_STREAMED,
                response_body_mode: FULL_DUPLEX_STREAMED,
            }),
        };
        let chunks = (0..self.body.len()).step_by(CHUNK).map(move |start| {
            let end = self.body.len().min(start + CHUNK);
            let (body, end_of_stream) = (self.body.slice(start..end), end == self.body.len());
            // llm-d reads the metadata of the last message.
            let metadata_context = hint.as_ref().filter(|_| end_of_stream).cloned();
            ProcessingRequest {
                metadata_context,
                ..message(Part::RequestBody(HttpBody { body, end_of_stream }))
            }
        });
        std::iter::once(first).chain(chunks)
    }

    /// Leaves only endpoints of the pool in a choice. Fails if none is left.
    pub(super) fn confine(&self, mut choice: Choice) -> Result<Choice, &'static str> {
        let pool = self.pool.get();
        choice.endpoints.retain(|address| pool.has(*address));
        if choice.endpoints.is_empty() { Err("it named no endpoint of the pool") } else { Ok(choice) }
    }

    /// Returns whether the body of a choice names another model than the guards saw.
    pub(super) fn changes_model(&self, choice: &Choice) -> bool {
        let read = |body| ModelRequest::scan(body).and_then(|request| request.model()).ok();
        self.model.is_some() && choice.body.as_deref().is_some_and(|body| read(body) != self.model)
    }

    /// Returns the response to a request whose model the picker has changed. A client can ask llm-d for that, so it is no failure
    /// of the picker: failing open would let the client skip the picker's other changes.
    pub(super) fn refuse_changed_model(&self) -> LocalReply {
        LocalReply::fault(
            &Fault::NoModel("the endpoint picker changed the model that the request was routed by"),
            &self.headers,
        )
    }

    /// Returns the picker's own response in the form that the client understands.
    pub(super) fn refuse(&self, reply: LocalReply) -> LocalReply {
        if !is_grpc(&self.headers) {
            return reply;
        }
        reply.into_grpc(
            tonic::Code::Unavailable as u8,
            "the endpoint picker refused the request",
            &self.headers,
        )
    }
}

/// Returns a head as the picker gets it. It needs no credentials, and its certificate may be unverified.
pub(super) fn http_headers(pseudo: &[(&str, &str)], headers: &HeaderMap, end_of_stream: bool) -> HttpHeaders {
    let line = |name: &str, value: &[u8]| messages::HeaderValue {
        key: name.into(),
        value: String::new(),
        raw_value: Bytes::copy_from_slice(value),
    };
    let is_sent = |(name, value): &(&HeaderName, &HeaderValue)| {
        !value.is_sensitive() && !is_credential(name) && **name != HOST && !is_hop_by_hop(name)
    };
    let lines = headers.iter().filter(is_sent).map(|(name, value)| line(name.as_str(), value.as_bytes()));
    let headers = pseudo.iter().map(|(name, value)| line(name, value.as_bytes())).chain(lines).collect();
    HttpHeaders { headers: Some(messages::HeaderMap { headers }), end_of_stream }
}

/// Returns the metadata with one entry.
pub(super) fn metadata(namespace: &str, key: &str, value: Kind) -> Metadata {
    let fields = [(key.into(), Value { kind: Some(value) })].into();
    Metadata { filter_metadata: [(namespace.into(), Struct { fields })].into() }
}

/// Returns the message with a part of the request or of the response.
pub(super) fn message(part: Part) -> ProcessingRequest {
    ProcessingRequest { request: Some(part), ..ProcessingRequest::default() }
}
