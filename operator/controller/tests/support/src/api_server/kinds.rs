//! The kinds that the fake API server has.

/// The kinds of the Gateway API with their plurals.
const GATEWAY_API: [(&str, &str); 10] = [
    ("BackendTLSPolicy", "backendtlspolicies"),
    ("GatewayClass", "gatewayclasses"),
    ("Gateway", "gateways"),
    ("HTTPRoute", "httproutes"),
    ("ListenerSet", "listenersets"),
    ("GRPCRoute", "grpcroutes"),
    ("ReferenceGrant", "referencegrants"),
    ("TCPRoute", "tcproutes"),
    ("TLSRoute", "tlsroutes"),
    ("UDPRoute", "udproutes"),
];
const CORE: [(&str, &str); 6] = [
    ("Pod", "pods"),
    ("Service", "services"),
    ("Secret", "secrets"),
    ("ConfigMap", "configmaps"),
    ("Namespace", "namespaces"),
    ("ServiceAccount", "serviceaccounts"),
];
const OTHERS: [(&str, &str, &str); 24] = [
    ("apiextensions.k8s.io/v1", "CustomResourceDefinition", "customresourcedefinitions"),
    ("apps/v1", "DaemonSet", "daemonsets"),
    ("apps/v1", "Deployment", "deployments"),
    ("autoscaling/v2", "HorizontalPodAutoscaler", "horizontalpodautoscalers"),
    ("certificates.k8s.io/v1beta1", "ClusterTrustBundle", "clustertrustbundles"),
    ("discovery.k8s.io/v1", "EndpointSlice", "endpointslices"),
    ("coordination.k8s.io/v1", "Lease", "leases"),
    ("events.k8s.io/v1", "Event", "events"),
    ("gateway.networking.x-k8s.io/v1alpha1", "XBackend", "xbackends"),
    ("gateway.envoyproxy.io/v1alpha1", "SecurityPolicy", "securitypolicies"),
    ("inference.networking.k8s.io/v1", "InferencePool", "inferencepools"),
    ("multicluster.x-k8s.io/v1alpha1", "ServiceImport", "serviceimports"),
    ("networking.k8s.io/v1", "Ingress", "ingresses"),
    ("networking.k8s.io/v1", "IngressClass", "ingressclasses"),
    ("networking.k8s.io/v1", "NetworkPolicy", "networkpolicies"),
    ("policy/v1", "PodDisruptionBudget", "poddisruptionbudgets"),
    ("postern.dev/v1alpha1", "AccessPolicy", "accesspolicies"),
    ("postern.dev/v1alpha1", "BackendPolicy", "backendpolicies"),
    ("postern.dev/v1alpha1", "HTTPFilter", "httpfilters"),
    ("postern.dev/v1alpha1", "PosternParameters", "posternparameters"),
    ("postern.dev/v1alpha1", "RateLimitPolicy", "ratelimitpolicies"),
    ("postern.dev/v1alpha1", "TrafficPolicy", "trafficpolicies"),
    ("gateway.networking.x-k8s.io/v1alpha1", "XBackendTrafficPolicy", "xbackendtrafficpolicies"),
    ("gateway.networking.x-k8s.io/v1alpha1", "XTelemetryPolicy", "xtelemetrypolicies"),
];

/// The plurals of kinds whose objects have no generation.
const WITHOUT_GENERATION: [&str; 3] = ["clustertrustbundles", "configmaps", "secrets"];

/// Returns the kinds of an API version with their plurals.
pub fn of_version(api_version: &str) -> Vec<(&'static str, &'static str)> {
    match api_version {
        "v1" => CORE.to_vec(),
        "gateway.networking.k8s.io/v1" => GATEWAY_API.to_vec(),
        other => OTHERS.iter().filter(|it| it.0 == other).map(|it| (it.1, it.2)).collect(),
    }
}

/// Returns a kind of the Gateway API by its plural.
pub fn of_gateway_api(plural: &str) -> &'static str {
    GATEWAY_API.iter().find(|it| it.1 == plural).expect("a kind of the Gateway API").0
}

/// Returns the plural of a kind.
pub fn plural(kind: &str) -> &'static str {
    let others = OTHERS.iter().map(|it| (it.1, it.2));
    let mut all = GATEWAY_API.into_iter().chain(CORE).chain(others);
    all.find(|(known, _)| *known == kind).map(|(_, plural)| plural).expect("a kind of the fake")
}

/// Returns whether objects of a kind, by its plural, have a generation.
pub fn has_generation(plural: &str) -> bool {
    !WITHOUT_GENERATION.contains(&plural)
}
