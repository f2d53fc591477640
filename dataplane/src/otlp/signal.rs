//! What is different between exports of spans and of log records.

use opentelemetry_proto::tonic::collector::logs::v1::ExportLogsServiceRequest;
use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest;
use opentelemetry_proto::tonic::common::v1::InstrumentationScope;
use opentelemetry_proto::tonic::logs::v1::{LogRecord, ResourceLogs, ScopeLogs};
use opentelemetry_proto::tonic::resource::v1::Resource;
use opentelemetry_proto::tonic::trace::v1::{ResourceSpans, ScopeSpans, Span};
use postern_config::ObjectKey;
use postern_config::wire::RELEASE;

use super::{Destination, attribute};
use crate::state::State;

/// The version of the semantic conventions that records follow.
const SCHEMA: &str = "https://opentelemetry.io/schemas/1.42.0";

/// A kind of record.
pub(crate) trait Signal: Clone + Send + Sync + 'static {
    /// As in the path of OTLP over HTTP.
    const NAME: &str;
    /// The path of OTLP over gRPC.
    const METHOD: &str;
    type Request: prost::Message + 'static;

    /// Returns the message for the records of a service.
    fn request(service: &ObjectKey, records: Vec<Self>) -> Self::Request;

    /// Returns who gets those of a Gateway.
    fn destination(state: &State) -> Option<&Destination>;
}

impl Signal for Span {
    const NAME: &str = "traces";
    const METHOD: &str = "/opentelemetry.proto.collector.trace.v1.TraceService/Export";
    type Request = ExportTraceServiceRequest;

    fn request(service: &ObjectKey, spans: Vec<Self>) -> Self::Request {
        let scope_spans = vec![ScopeSpans { scope: Some(scope()), spans, schema_url: SCHEMA.into() }];
        let all = ResourceSpans { resource: Some(resource(service)), scope_spans, schema_url: SCHEMA.into() };
        Self::Request { resource_spans: vec![all] }
    }

    fn destination(state: &State) -> Option<&Destination> {
        Some(&state.tracer.as_ref()?.destination)
    }
}

impl Signal for LogRecord {
    const NAME: &str = "logs";
    const METHOD: &str = "/opentelemetry.proto.collector.logs.v1.LogsService/Export";
    type Request = ExportLogsServiceRequest;

    fn request(service: &ObjectKey, log_records: Vec<Self>) -> Self::Request {
        let scope_logs = vec![ScopeLogs { scope: Some(scope()), log_records, schema_url: SCHEMA.into() }];
        let all = ResourceLogs { resource: Some(resource(service)), scope_logs, schema_url: SCHEMA.into() };
        Self::Request { resource_logs: vec![all] }
    }

    fn destination(state: &State) -> Option<&Destination> {
        state.log_destination.as_ref()
    }
}

fn resource(service: &ObjectKey) -> Resource {
    let mut attributes = vec![
        attribute("service.name", &service.name),
        attribute("service.namespace", &service.namespace),
        attribute("service.version", RELEASE),
    ];
    // The name of the pod.
    let instance = std::env::var("HOSTNAME");
    attributes.extend(instance.iter().map(|name| attribute("service.instance.id", name)));
    Resource { attributes, ..Resource::default() }
}

fn scope() -> InstrumentationScope {
    InstrumentationScope {
        name: "postern".into(),
        version: RELEASE.into(),
        ..InstrumentationScope::default()
    }
}
