//! The telemetry settings of data planes. Names and meanings follow `XTelemetryPolicy` (GEP-4768) where it has the same setting.

use postern_config::monitoring::MAX_TEMPLATE;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{IngressNginxMetrics, schema};
use crate::pattern;
use crate::types::{Fraction, ObjectReference};

/// What data planes tell about requests and themselves.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct TelemetryParameters {
    /// The log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub log_level: Option<LogLevel>,
    /// Exports OpenTelemetry traces of requests. Tracing is off without a `provider`. The settings of an XTelemetryPolicy take
    /// precedence.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tracing: Option<TracingParameters>,
    /// Selects the requests and fields in the access log, and its format.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub access_log: Option<AccessLogParameters>,
    /// Optional features of the metrics. A change resets the series of requests and backends to zero.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub metrics: Option<MetricsParameters>,
}

/// The most detailed level that data planes log to standard error. `postern serve` ignores it, and takes the level from the
/// environment variable `POSTERN_LOG`. Default: `Info`.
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
    /// The OTLP collector that receives the spans. A Gateway that sets it inherits no part of the provider of its GatewayClass.
    /// Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub provider: Option<OtlpProvider>,
    /// The fraction of new traces that are sampled. Default: all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::fraction")]
    pub sampling_rate: Option<Fraction>,
    /// Sampling of requests that already belong to a trace.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub parent_based_sampling: Option<ParentBasedSampling>,
    /// The formats of trace headers: `W3C` (`traceparent` and `tracestate`), `B3` (`b3`), `B3Multi` (`x-b3-traceid` and others)
    /// and `Jaeger` (`uber-trace-id`). The data plane reads the first listed format that a request has, and sends all listed
    /// formats to backends. Default: `W3C`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 4))]
    pub propagation: Option<Vec<TracePropagation>>,
    /// Sampling rates for single routes. They do not apply on a listener with filters, where a span begins before a route is
    /// selected. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64))]
    pub routes: Option<Vec<RouteSampling>>,
}

/// `Disabled` turns tracing off for a Gateway whose GatewayClass has a `provider`. Trace headers are then forwarded unchanged.
/// Default: `Enabled`.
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
    /// The collector: a port of a Service, or an XBackend. As for routes, a BackendTLSPolicy turns on TLS, and a Service in
    /// another namespace needs a ReferenceGrant.
    #[schemars(schema_with = "schema::backend")]
    pub backend_ref: ObjectReference,
    /// How it is spoken to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub protocol: Option<OtlpProtocol>,
    /// A Secret in the namespace of these parameters, with headers to send to the collector. Its entry `otlp-headers` has one
    /// line `NAME: VALUE` for each header. Gateways in other namespaces need a ReferenceGrant for it, because their data planes
    /// receive the headers. Default: none.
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

/// With `Enabled`, a request is sampled if its trace is sampled, so clients can request sampling. With `Disabled`, `samplingRate`
/// decides for every request. Default: `Enabled`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum ParentBasedSamplingMode {
    /// The client
    Enabled,
    /// The sampling rate
    Disabled,
}

/// A format of trace headers.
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

/// `GRPC` is OTLP over gRPC. `HTTP` is OTLP over HTTP, with Protobuf at `/v1/traces` and `/v1/logs`. Default: `GRPC`.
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
    #[schemars(length(max = 600), regex(pattern = pattern::ROUTE_NAME.text))]
    pub route: String,
    /// The fraction of this route's new traces that are sampled.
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
    /// The line of a request in the format `Template`, with variables as in nginx's `log_format`, such as `$remote_addr $status`.
    /// An empty text writes no lines. Default: the line of ingress-nginx.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = MAX_TEMPLATE))]
    pub template: Option<String>,
    /// The same for TCP and TLS connections and UDP sessions. Default: the line of ingress-nginx.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = MAX_TEMPLATE))]
    pub connection_template: Option<String>,
    /// How the values in `template` are escaped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub escape: Option<AccessLogEscape>,
    /// The keys in each line, in this order. `http.request.header` stands for all `requestHeaders`. Default: all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::access_log_fields")]
    pub fields: Option<Vec<String>>,
    /// Request headers to log as `http.request.header.NAME`, named in lower case. The log has their values after filters have
    /// run. `Cookie`, `Authorization` and `Proxy-Authorization` are never logged. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 16), inner(length(max = 256), regex(pattern = pattern::LOGGED_HEADER.text)))]
    pub request_headers: Option<Vec<String>>,
    /// Logs only the requests that meet all of these conditions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub filter: Option<AccessLogFilter>,
    /// The fraction of successful requests that are logged. Sampling never omits a failed request. Default: all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::fraction")]
    pub sampling_rate: Option<Fraction>,
    /// An OTLP collector that also receives the lines, as OpenTelemetry log records. A Gateway that sets it inherits no part of
    /// the provider of its GatewayClass. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub provider: Option<OtlpProvider>,
}

/// The format of lines on standard output: `JSON`, `Text` for `key=value` pairs, or `Template`. Default: `Template` if `template`
/// is set, and otherwise `JSON`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum AccessLogFormat {
    /// One JSON object
    #[serde(rename = "JSON")]
    Json,
    /// Pairs as in logfmt
    Text,
    /// A template as in nginx
    Template,
}

/// How the values in `template` are escaped, as with nginx's `escape`: `Default` writes `\xHH`, `JSON` suits JSON strings, and `None`
/// escapes only control characters. Default: `Default`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum AccessLogEscape {
    /// `escape=default`
    Default,
    /// `escape=json`
    #[serde(rename = "JSON")]
    Json,
    /// `escape=none`
    None,
}

/// Conditions that all have to hold for a line.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AccessLogFilter {
    /// Logs only responses with one of these statuses, such as `"404"` or `5xx`. `"0"` selects requests that got no response.
    /// Default: all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 32), inner(regex(pattern = pattern::STATUS.text)))]
    pub statuses: Option<Vec<String>>,
    /// Logs only requests that took at least this many milliseconds. Default: no minimum.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0))]
    pub min_milliseconds: Option<i32>,
    /// Logs only requests that matched one of these routes, each written as `KIND/NAMESPACE/NAME`. Default: all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64), inner(length(max = 600), regex(pattern = pattern::ROUTE_NAME.text)))]
    pub routes: Option<Vec<String>>,
    /// Omits the requests whose path with its query equals one of these, ignoring case. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64), inner(length(max = 1024)))]
    pub skip_targets: Option<Vec<String>>,
    /// Omits the requests that match no route, unless Postern replaces ingress-nginx and an Ingress has their host. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub skip_unrouted: Option<bool>,
}

/// Metrics. With each change, those that have labels begin at zero.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct MetricsParameters {
    /// Adds exponential buckets to histograms, for scrapers that request the Protobuf format. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub native_histograms: Option<bool>,
    /// Adds the ID of a sampled trace to the histogram bucket in which its request was counted. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exemplars: Option<bool>,
    /// The maximum number of series per metric. Further series get the value `overflow` in the label `route` or `backend`.
    /// Default: `10000`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 100_000))]
    pub max_series: Option<i32>,
    /// The metrics `nginx_ingress_controller_*`. They count requests only where Postern replaces ingress-nginx. Default: on there,
    /// and otherwise off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ingress_nginx: Option<IngressNginxMetrics>,
}
