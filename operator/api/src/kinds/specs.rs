//! Associates each spec type with its kind and its status type.

use super::Kind;
use crate::types::{
    self, GatewayClassStatus, GatewayStatus, ListenerSetStatus, ObjectSpec, PolicyStatus, RouteStatus,
};

macro_rules! specs {
    ($($spec:ident = $kind:ident with $status:ty,)+) => {
        $(impl ObjectSpec for types::$spec {
            const KIND: Kind = Kind::$kind;
            type Status = $status;
        })+
    };
}

specs! {
    GatewayClassSpec = GatewayClass with GatewayClassStatus,
    GatewaySpec = Gateway with GatewayStatus,
    ListenerSetSpec = ListenerSet with ListenerSetStatus,
    GrpcRouteSpec = GrpcRoute with RouteStatus,
    HttpRouteSpec = HttpRoute with RouteStatus,
    TcpRouteSpec = TcpRoute with RouteStatus,
    TlsRouteSpec = TlsRoute with RouteStatus,
    UdpRouteSpec = UdpRoute with RouteStatus,
    BackendTlsPolicySpec = BackendTlsPolicy with PolicyStatus,
    XBackendSpec = XBackend with PolicyStatus,
    InferencePoolSpec = InferencePool with PolicyStatus,
    BackendTrafficPolicySpec = BackendTrafficPolicy with PolicyStatus,
    TelemetryPolicySpec = TelemetryPolicy with PolicyStatus,
    TrafficPolicySpec = TrafficPolicy with PolicyStatus,
    BackendPolicySpec = BackendPolicy with PolicyStatus,
    OwnFilterSpec = OwnFilter with PolicyStatus,
    AccessPolicySpec = AccessPolicy with PolicyStatus,
    RateLimitPolicySpec = RateLimitPolicy with PolicyStatus,
    ReferenceGrantSpec = ReferenceGrant with (),
    // The status of a ServiceImport belongs to the controller that imports the Service, and is not read.
    ServiceImportSpec = ServiceImport with serde_json::Value,
    ClusterTrustBundleSpec = ClusterTrustBundle with (),
}
