//! The API groups of the kinds that Postern reads.

/// The API group of Gateway API.
pub const GROUP: &str = "gateway.networking.k8s.io";
/// The API group of experimental kinds of Gateway API. Clusters with the standard channel do not have them.
pub const X_GROUP: &str = "gateway.networking.x-k8s.io";
/// The API group of ClusterTrustBundles. Clusters before Kubernetes 1.37 do not have them by default.
pub const CERTIFICATES_GROUP: &str = "certificates.k8s.io";
/// The API group of the Multi-Cluster Services API. Clusters have it only with an implementation of that API.
pub const MULTICLUSTER_GROUP: &str = "multicluster.x-k8s.io";
/// The API group of the Gateway API Inference Extension. Clusters have it only with the CRDs of that extension.
pub const INFERENCE_GROUP: &str = "inference.networking.k8s.io";
/// The API group of Ingresses. Its kinds are read only if Postern serves Ingresses.
pub const INGRESS_GROUP: &str = "networking.k8s.io";
/// The API group of our own kinds.
pub const OWN_GROUP: &str = "postern.dev";
