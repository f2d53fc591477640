//! What data planes tell. Names and meanings are those of `XTelemetryPolicy` (GEP-4768), as far as it has them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::schema;
use crate::types::{Fraction, ObjectReference};

/// A route as the access log names it.
const ROUTE: &str = "^(GRPC|HTTP|TCP|TLS|UDP)Route/[-a-z0-9]+/[^/]+$";
/// The name of a header, in lower case.
const HEADER: &str = "^[-_.a-z0-9]+$";
/// A status, or a class of them.
const STATUS: &str = "^([1-5](xx|[0-9]{2})|0)$";

/// What data planes tell about requests and themselves.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct TelemetryParameters {
    /// The log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub log_level: Option<LogLevel>,
    /// Traces of requests, in the form of OpenTelemetry.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tracing: Option<TracingParameters>,
    /// Which lines the access log has, and in what form.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub access_log: Option<AccessLogParameters>,
    /// What metrics have beyond the default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub metrics: Option<MetricsParameters>,
}

/// The most detailed messages to log on standard error; `Info` by default.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum LogLevel {
    /// Failures
    Error,
    /// Also what may need attention
    Warn,
    /// Also changes
    Info,
    /// Also details for debugging
    Debug,
}

/// Traces of requests. There are none without a `provider`.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct TracingParameters {
    /// Whether requests are traced.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mode: Option<TracingMode>,
    /// Who gets the spans.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub provider: Option<OtlpProvider>,
    /// The share of new traces that are sampled; all by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::fraction")]
    pub sampling_rate: Option<Fraction>,
    /// What holds for requests that belong to a trace already.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub parent_based_sampling: Option<ParentBasedSampling>,
    /// The headers that tell which trace a request belongs to; `W3C` by default. They are read from the first format that a
    /// request has, and backends get all of them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 4))]
    pub propagation: Option<Vec<TracePropagation>>,
    /// Routes that have another `samplingRate`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64))]
    pub routes: Option<Vec<RouteSampling>>,
}

/// `Disabled` turns off what the parameters of the GatewayClass ask for; `Enabled` by default.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum TracingMode {
    /// Requests are traced
    Enabled,
    /// Requests are not traced, and the headers of traces are passed on as they are
    Disabled,
}

/// A collector that takes OTLP.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct OtlpProvider {
    /// The collector: a port of a Service, or an XBackend. As with routes, it is spoken to over TLS if a BackendTLSPolicy asks for
    /// it, and a Service in another namespace needs a ReferenceGrant there.
    #[schemars(schema_with = "schema::backend")]
    pub backend_ref: ObjectReference,
    /// How it is spoken to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub protocol: Option<OtlpProtocol>,
    /// A Secret in the namespace of these parameters, whose entry `otlp-headers` has a line `NAME: VALUE` for each header that the
    /// collector gets. Gateways of other namespaces need a ReferenceGrant for it, since their data planes get the headers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253))]
    pub headers_secret_name: Option<String>,
}

/// What holds for requests that belong to a trace already.
#[derive(Clone, Copy, Debug, Default, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ParentBasedSampling {
    /// Who decides.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mode: Option<ParentBasedSamplingMode>,
}

/// `Enabled`, the default, samples a request if the trace is sampled that it belongs to, so that clients decide. `Disabled` samples
/// it by the `samplingRate`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum ParentBasedSamplingMode {
    /// The client
    Enabled,
    /// The sampling rate
    Disabled,
}

/// Headers that tell which trace a request belongs to: `W3C` (`traceparent` and `tracestate`), `B3` (`b3`), `B3Multi` (`x-b3-traceid`
/// and others) or `Jaeger` (`uber-trace-id`).
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum TracePropagation {
    /// `traceparent` and `tracestate`
    #[serde(rename = "W3C")]
    W3c,
    /// `b3`
    B3,
    /// `x-b3-traceid` and others
    B3Multi,
    /// `uber-trace-id`
    Jaeger,
}

/// `GRPC`, the default, or `HTTP` for Protobuf at `/v1/traces` and `/v1/logs`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum OtlpProtocol {
    /// OTLP over gRPC
    #[serde(rename = "GRPC")]
    Grpc,
    /// OTLP over HTTP/1.1
    #[serde(rename = "HTTP")]
    Http,
}

/// The sampling rate of one route.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RouteSampling {
    /// The route, as `KIND/NAMESPACE/NAME`.
    #[schemars(length(max = 600), regex(pattern = ROUTE))]
    pub route: String,
    /// The share of its new traces that are sampled.
    #[schemars(schema_with = "schema::fraction")]
    pub sampling_rate: Fraction,
}

/// The access log. By default it has all fields of all requests, in JSON.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AccessLogParameters {
    /// The form of a line on standard output.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub format: Option<AccessLogFormat>,
    /// The keys of a line, in order; all by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::access_log_fields")]
    pub fields: Option<Vec<String>>,
    /// Headers of requests that are logged, in lower case; none by default. Cookies and authorization never are.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 16), inner(length(max = 256), regex(pattern = HEADER)))]
    pub request_headers: Option<Vec<String>>,
    /// What is logged at all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub filter: Option<AccessLogFilter>,
    /// The share of successes that is logged; all by default. It never leaves out a failure.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::fraction")]
    pub sampling_rate: Option<Fraction>,
    /// A collector that gets the lines, too.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub provider: Option<OtlpProvider>,
}

/// `JSON`, the default, or `Text` for `key=value` pairs.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum AccessLogFormat {
    /// One JSON object
    #[serde(rename = "JSON")]
    Json,
    /// Pairs as in logfmt
    Text,
}

/// Conditions that all have to hold for a line.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AccessLogFilter {
    /// The response has one of these statuses: `404`, `5xx`, or `0` for none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 32), inner(regex(pattern = STATUS)))]
    pub statuses: Option<Vec<String>>,
    /// It has taken at least so many milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0))]
    pub min_milliseconds: Option<i32>,
    /// One of these routes has taken it, each as `KIND/NAMESPACE/NAME`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64), inner(length(max = 600), regex(pattern = ROUTE)))]
    pub routes: Option<Vec<String>>,
}

/// Metrics. With each change, those that have labels begin at zero.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct MetricsParameters {
    /// Whether histograms have exponential buckets, too, for scrapers that take Protobuf; false by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub native_histograms: Option<bool>,
    /// Whether buckets name a sampled trace that fell into them; false by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exemplars: Option<bool>,
    /// The most combinations of labels that a metric has before new ones count as `overflow`; 10,000 by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 100_000))]
    pub max_series: Option<i32>,
}
