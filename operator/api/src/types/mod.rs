//! The types of the objects that Postern reads: its own types for the Gateway API, and those of Kubernetes.
//!
//! The types parse leniently. Enum values of a newer API parse into `Unknown`, and newer fields are kept in `unknown`. So one
//! unexpected object never fails a whole list, and an unknown match condition is never treated as absent.

mod cluster_trust_bundle;
mod external_auth;
mod gateway;
mod gateway_class;
mod gateway_tls;
mod grpc_route;
mod http_route;
mod inference_pool;
mod layer4_routes;
mod listener_set;
mod open;
pub(crate) mod own;
mod parameters;
mod policy;
mod reference_grant;
mod service_import;
mod session_persistence;
mod shared;
mod status;
mod x_backend;

use std::collections::BTreeMap;

pub use cluster_trust_bundle::ClusterTrustBundleSpec;
pub use external_auth::*;
pub use gateway::*;
pub use gateway_class::*;
pub use gateway_tls::*;
pub use grpc_route::*;
pub use http_route::*;
pub use inference_pool::*;
pub use k8s_openapi::api::core::v1::{ConfigMap, Namespace, Secret, Service};
pub use k8s_openapi::api::discovery::v1::EndpointSlice;
pub use k8s_openapi::api::networking::v1::{Ingress, IngressClass};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
pub use layer4_routes::*;
pub use listener_set::*;
pub use own::*;
pub(crate) use parameters::schema::label_keys_rule;
pub use parameters::*;
pub use policy::backend_tls::*;
pub use policy::backend_traffic::*;
pub use policy::telemetry::*;
pub use policy::*;
use postern_config::{BackendKind, RouteKind};
pub use reference_grant::*;
use serde::de::DeserializeOwned;
use serde::ser::SerializeStruct;
use serde::{Deserialize, Serialize, Serializer};
pub use service_import::ServiceImportSpec;
pub use session_persistence::*;
pub use shared::*;
pub use status::*;
pub use x_backend::*;

use crate::kind::Kind;
pub use crate::kind::groups::*;

/// The labels by which an EndpointSlice names the Service and the ServiceImport that it is for.
pub const SLICE_LABELS: [(BackendKind, &str); 2] = [
    (BackendKind::Service, "kubernetes.io/service-name"),
    (BackendKind::ServiceImport, "multicluster.kubernetes.io/service-name"),
];

/// Fields of a newer API, which we do not know.
pub type UnknownFields = BTreeMap<String, serde_json::Value>;

/// A `GatewayClass`
pub type GatewayClass = Object<GatewayClassSpec>;
/// A `Gateway`
pub type Gateway = Object<GatewaySpec>;
/// A `ListenerSet`
pub type ListenerSet = Object<ListenerSetSpec>;
/// An `HTTPRoute`
pub type HttpRoute = Object<HttpRouteSpec>;
/// A `GRPCRoute`
pub type GrpcRoute = Object<GrpcRouteSpec>;
/// A `TCPRoute`
pub type TcpRoute = Object<TcpRouteSpec>;
/// A `TLSRoute`
pub type TlsRoute = Object<TlsRouteSpec>;
/// A `UDPRoute`
pub type UdpRoute = Object<UdpRouteSpec>;
/// A `BackendTLSPolicy`
pub type BackendTlsPolicy = Object<BackendTlsPolicySpec>;
/// An `XBackendTrafficPolicy`
pub type BackendTrafficPolicy = Object<BackendTrafficPolicySpec>;
/// An `XTelemetryPolicy`
pub type TelemetryPolicy = Object<TelemetryPolicySpec>;
/// An `AccessPolicy`
pub type AccessPolicy = Object<AccessPolicySpec>;
/// A `RateLimitPolicy`
pub type RateLimitPolicy = Object<RateLimitPolicySpec>;
/// A `TrafficPolicy`
pub type TrafficPolicy = Object<TrafficPolicySpec>;
/// A `BackendPolicy`
pub type BackendPolicy = Object<BackendPolicySpec>;
/// An `HTTPFilter`
pub type OwnFilter = Object<OwnFilterSpec>;
/// An `XBackend`
pub type XBackend = Object<XBackendSpec>;
/// An `InferencePool`
pub type InferencePool = Object<InferencePoolSpec>;
/// A `ReferenceGrant`
pub type ReferenceGrant = Object<ReferenceGrantSpec>;
/// A `ServiceImport`
pub type ServiceImport = Object<ServiceImportSpec>;
/// A `ClusterTrustBundle`
pub type ClusterTrustBundle = Object<ClusterTrustBundleSpec>;

/// The spec of a kind for which this crate defines its own type.
pub trait ObjectSpec: DeserializeOwned + Serialize + 'static {
    /// The kind.
    const KIND: Kind;
    /// The type of `status`; `()` where the kind has none.
    type Status: Clone + std::fmt::Debug + PartialEq + Serialize + DeserializeOwned;
}

/// What the specs of all kinds of routes have.
pub trait RouteSpec: ObjectSpec<Status = RouteStatus> {
    /// The kind.
    const ROUTE_KIND: RouteKind;
    /// The protocols of the listeners that the route can attach to.
    const PROTOCOLS: &[ProtocolType];

    /// The parents that the route wants to attach to.
    fn parent_refs(&self) -> &[ParentReference];

    /// The route's `hostnames`. An empty list means all hosts of its listeners.
    fn hostnames(&self) -> &[String];
}

/// The common part of the specs of policies, XBackends and InferencePools, whose status has an entry for each ancestor.
pub trait DescendantSpec: ObjectSpec<Status = PolicyStatus> {
    /// The `targetRefs` of a policy.
    fn target_refs(&self) -> &[PolicyTargetReference] {
        &[]
    }

    /// Returns whether the policy targets a GatewayClass.
    fn is_for_class(&self) -> bool {
        self.target_refs().iter().any(PolicyTargetReference::is_class)
    }

    /// The `targetSelectors` that select targets by their labels, which only Postern's own policies have.
    fn target_selectors(&self) -> &[TargetSelector] {
        &[]
    }
}

/// The spec of a backend that can select pods by their labels.
pub trait PodSelectorSpec: DescendantSpec {
    /// Returns the labels that a pod must have, and its ports; `None` if the backend selects no pods.
    fn pods(&self) -> Option<(&BTreeMap<String, String>, Vec<u16>)>;
}

/// An object whose spec type this crate defines: metadata, spec and status.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(bound = "S: ObjectSpec")]
pub struct Object<S: ObjectSpec> {
    /// Name, namespace, labels, generation and age.
    #[serde(default)]
    pub metadata: ObjectMeta,
    /// The desired state.
    pub spec: S,
    /// The state that controllers reported.
    #[serde(default)]
    pub status: Option<S::Status>,
}

impl<S: RouteSpec> Object<S> {
    /// The kind of the route.
    pub const ROUTE_KIND: RouteKind = S::ROUTE_KIND;
    /// The protocols of the listeners that the route can attach to.
    pub const PROTOCOLS: &[ProtocolType] = S::PROTOCOLS;
}

impl<S: ObjectSpec> Serialize for Object<S> {
    fn serialize<T: Serializer>(&self, to: T) -> Result<T::Ok, T::Error> {
        let mut object = to.serialize_struct("Object", 5)?;
        object.serialize_field("apiVersion", &S::KIND.newest_api_version())?;
        object.serialize_field("kind", &S::KIND)?;
        object.serialize_field("metadata", &self.metadata)?;
        object.serialize_field("spec", &self.spec)?;
        match &self.status {
            Some(status) => object.serialize_field("status", status)?,
            None => object.skip_field("status")?,
        }
        object.end()
    }
}
