//! `GRPCRoute`: matches by service and method. Filters and backends are those of HTTPRoute.

use postern_config::RouteKind;
use serde::{Deserialize, Serialize};

use super::open::open_enum;
use super::{
    HostRouteSpec, HttpBackendRef, HttpFilter, HttpHeaderMatch, ParentReference, ProtocolType, RouteSpec,
    SectionName, SessionPersistence, UnknownFields,
};

/// `GRPCRoute.spec`
pub type GrpcRouteSpec = HostRouteSpec<GrpcRouteRule>;

/// A rule of a GRPCRoute.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct GrpcRouteRule {
    /// The name, which is unique in the route.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<SectionName>,
    /// The matches, any of which is enough; empty matches every request.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub matches: Vec<GrpcRouteMatch>,
    /// The filters for requests and responses.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub filters: Vec<HttpFilter>,
    /// The backends.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub backend_refs: Vec<HttpBackendRef>,
    /// Session persistence (experimental).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub session_persistence: Option<SessionPersistence>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// Conditions on a request, all of which must hold.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct GrpcRouteMatch {
    /// The service and method; any by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub method: Option<GrpcMethodMatch>,
    /// The headers. Of entries with equivalent names, only the first counts.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub headers: Vec<HttpHeaderMatch>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// A condition on service and method, at least one of which is set.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct GrpcMethodMatch {
    /// The match type; `Exact` by default.
    #[serde(rename = "type", skip_serializing_if = "Option::is_none")]
    pub kind: Option<GrpcMethodMatchType>,
    /// The service with its package; any by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service: Option<String>,
    /// The method; any by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub method: Option<String>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

open_enum! {
    /// How to compare service and method.
    GrpcMethodMatchType {
        /// The service and method must equal the given names.
        Exact = "Exact",
        /// The service and method must match regular expressions.
        RegularExpression = "RegularExpression",
    }
}

impl RouteSpec for GrpcRouteSpec {
    const ROUTE_KIND: RouteKind = RouteKind::Grpc;
    const PROTOCOLS: &[ProtocolType] = &[ProtocolType::Http, ProtocolType::Https];

    fn parent_refs(&self) -> &[ParentReference] {
        &self.parent_refs
    }

    fn hostnames(&self) -> &[String] {
        &self.hostnames
    }
}
