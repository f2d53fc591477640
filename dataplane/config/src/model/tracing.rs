//! Traces of requests: which requests are sampled, how the trace of a request is told to others, and where spans are sent.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{BackendKey, ObjectKey, Otlp, RouteName, SamplingRate};

/// The name of these settings, unique in their Gateway.
pub type TracingName = String;

/// How a data plane traces requests. Without these settings, it does not.
///
/// They are a resource of their own, since nothing but traces is lost where an older data plane refuses them.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Tracing {
    /// The Gateway, which is the service that spans are of.
    pub gateway: ObjectKey,
    /// The backend that gets the spans.
    pub collector: BackendKey,
    /// How it is spoken to.
    #[serde(default, skip_serializing_if = "Otlp::is_default")]
    pub otlp: Otlp,
    /// The share of traces that are sampled among those that begin here: this many of `denominator`.
    pub numerator: u32,
    /// See `numerator`. Never zero.
    pub denominator: u32,
    /// Whether the share holds also for requests that belong to a trace already. Otherwise, they are sampled if that is.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub ignores_parent: bool,
    /// The headers that tell the trace of a request. It is read from the first that a request has; backends get all. Never empty.
    pub propagation: Vec<TraceFormat>,
    /// The share of requests that are sampled among those whose trace is sampled already; all by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub of_sampled_parents: Option<SamplingRate>,
    /// The routes that have another share than `numerator` of `denominator`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub routes: BTreeMap<RouteName, SamplingRate>,
    /// `service.name`; the name of the Gateway by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service_name: Option<String>,
    /// The name of the spans of requests; that of the semantic conventions by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub span_name: Option<String>,
    /// Further attributes of all spans, by key.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub attributes: BTreeMap<String, AttributeSource>,
}

/// Where the value of an attribute comes from. A span is without the attribute if there is nothing.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum AttributeSource {
    /// This text.
    Literal(String),
    /// The header of this name that the client has sent.
    Header(String),
    /// The attribute of the same span with this key.
    Attribute(String),
}

/// The headers by which requests tell the trace that they belong to.
#[derive(Clone, Copy, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum TraceFormat {
    /// `traceparent` and `tracestate` ([W3C Trace Context](https://www.w3.org/TR/trace-context/)).
    W3c,
    /// `b3` ([B3](https://github.com/openzipkin/b3-propagation) in a single header).
    B3,
    /// `x-b3-traceid` and the others of B3 in multiple headers.
    B3Multi,
    /// `uber-trace-id` ([Jaeger](https://www.jaegertracing.io/docs/1.76/client-libraries/#propagation-format)).
    Jaeger,
}
