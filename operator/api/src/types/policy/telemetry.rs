//! `XTelemetryPolicy` (experimental, GEP-4768): traces of the requests to Gateways.

use serde::{Deserialize, Serialize};

use crate::types::open::open_enum;
use crate::types::{
    DescendantSpec, Fraction, HttpHeader, ObjectReference, PolicyTargetReference, UnknownFields,
};

/// `XTelemetryPolicy.spec`
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct TelemetryPolicySpec {
    /// The Gateways that the policy applies to.
    pub target_refs: Vec<PolicyTargetReference>,
    /// The tracing settings.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tracing: Option<PolicyTracing>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// The tracing settings. Fields other than `mode` are set only if the mode is `Enabled`.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PolicyTracing {
    /// Whether requests are traced.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mode: Option<PolicyMode>,
    /// The collector that receives the spans.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub provider: Option<PolicyProvider>,
    /// The share of new traces that are sampled.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sampling_rate: Option<Fraction>,
    /// The sampling of requests that already belong to a trace.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub parent_based_sampling: Option<PolicyParentSampling>,
    /// `service.name` of the resource.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service_name: Option<String>,
    /// The name of the spans of requests.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub span_name: Option<String>,
    /// Further attributes of all spans.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attributes: Option<Vec<SpanAttribute>>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// A collector that takes OTLP over gRPC.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PolicyProvider {
    /// The collector.
    pub backend_ref: ObjectReference,
    /// The headers of each export.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub headers: Option<Vec<HttpHeader>>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// The sampling of requests that already belong to a trace.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PolicyParentSampling {
    /// Whether the sampling decision of the parent span is followed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mode: Option<PolicyMode>,
    /// The share of requests with a sampled parent span that are sampled; all by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sampling_rate: Option<Fraction>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// An attribute of spans.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SpanAttribute {
    /// The attribute's key.
    pub name: String,
    /// Whether the value comes from `header_name`, `literal_value` or `attribute_key`.
    pub source_type: AttributeSourceType,
    /// The request header that supplies the value, for the source type `Header`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub header_name: Option<String>,
    /// The fixed value, for the source type `Literal`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub literal_value: Option<String>,
    /// The key of another attribute that supplies the value, for the source type `Attribute`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attribute_key: Option<String>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

open_enum! {
    /// Whether a telemetry feature is on.
    PolicyMode {
        /// The feature is on.
        Enabled = "Enabled",
        /// The feature is off.
        Disabled = "Disabled",
        /// The parameters of the Gateway decide. This is the default.
        ImplementationDefault = "ImplementationDefault",
    }
}

open_enum! {
    /// Where the value of an attribute comes from.
    AttributeSourceType {
        /// The value is that of a request header.
        Header = "Header",
        /// The value is a fixed text.
        Literal = "Literal",
        /// The value is that of another attribute.
        Attribute = "Attribute",
    }
}

impl DescendantSpec for TelemetryPolicySpec {
    fn target_refs(&self) -> &[PolicyTargetReference] {
        &self.target_refs
    }
}
