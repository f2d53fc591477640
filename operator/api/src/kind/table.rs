//! The table of the kinds of objects that Postern reads, one kind a line.

/// Passes the table of kinds to a macro. The variants of [`crate::kinds::Kind`], the fields of [`crate::kinds::ObjectSet`], the
/// loader of manifests, watches and RBAC rules all come from it.
///
/// Kinds are grouped by role. Postern writes a status for all roles but `Support`, and the status of a `Descendant` has an entry
/// for each ancestor, as with policies. Kinds of Gateway API and of Postern name their schema, a module of `manifest/schema`.
#[macro_export]
macro_rules! kinds {
    ($make:ident) => {
        $make! {
            // Each line has the form: field: type = group kind versions scope schema
            Class {
                gateway_classes: GatewayClass = GROUP "GatewayClass" ["v1", "v1beta1"] Cluster gateway_class,
            }
            Gateway {
                gateways: Gateway = GROUP "Gateway" ["v1", "v1beta1"] Namespaced gateway,
            }
            ListenerSet {
                listener_sets: ListenerSet = GROUP "ListenerSet" ["v1"] Namespaced listener_set,
            }
            Route {
                grpc_routes: GrpcRoute = GROUP "GRPCRoute" ["v1"] Namespaced grpc_route,
                http_routes: HttpRoute = GROUP "HTTPRoute" ["v1", "v1beta1"] Namespaced http_route,
                tcp_routes: TcpRoute = GROUP "TCPRoute" ["v1", "v1alpha2"] Namespaced tcp_route,
                tls_routes: TlsRoute = GROUP "TLSRoute" ["v1", "v1alpha3", "v1alpha2"] Namespaced tls_route,
                udp_routes: UdpRoute = GROUP "UDPRoute" ["v1", "v1alpha2"] Namespaced tcp_route,
            }
            Descendant {
                backend_tls_policies: BackendTlsPolicy = GROUP "BackendTLSPolicy" ["v1", "v1alpha3"] Namespaced backend_tls_policy,
                x_backends: XBackend = X_GROUP "XBackend" ["v1alpha1"] Namespaced x_backend,
                inference_pools: InferencePool = INFERENCE_GROUP "InferencePool" ["v1"] Namespaced inference_pool,
                backend_traffic_policies: BackendTrafficPolicy = X_GROUP "XBackendTrafficPolicy" ["v1alpha1"] Namespaced backend_traffic_policy,
                telemetry_policies: TelemetryPolicy = X_GROUP "XTelemetryPolicy" ["v1alpha1"] Namespaced telemetry_policy,
                traffic_policies: TrafficPolicy = OWN_GROUP "TrafficPolicy" ["v1alpha1"] Namespaced traffic_policy,
                backend_policies: BackendPolicy = OWN_GROUP "BackendPolicy" ["v1alpha1"] Namespaced backend_policy,
                own_filters: OwnFilter = OWN_GROUP "HTTPFilter" ["v1alpha1"] Namespaced http_filter,
                access_policies: AccessPolicy = OWN_GROUP "AccessPolicy" ["v1alpha1"] Namespaced access_policy,
                rate_limit_policies: RateLimitPolicy = OWN_GROUP "RateLimitPolicy" ["v1alpha1"] Namespaced rate_limit_policy,
            }
            Ingress {
                ingresses: Ingress = INGRESS_GROUP "Ingress" ["v1"] Namespaced,
            }
            Support {
                reference_grants: ReferenceGrant = GROUP "ReferenceGrant" ["v1", "v1beta1"] Namespaced reference_grant,
                parameters: Parameters = OWN_GROUP "PosternParameters" ["v1alpha1"] Namespaced parameters,
                services: Service = "" "Service" ["v1"] Namespaced,
                service_imports: ServiceImport = MULTICLUSTER_GROUP "ServiceImport" ["v1beta1", "v1alpha1"] Namespaced,
                endpoint_slices: EndpointSlice = "discovery.k8s.io" "EndpointSlice" ["v1"] Namespaced,
                secrets: Secret = "" "Secret" ["v1"] Namespaced,
                config_maps: ConfigMap = "" "ConfigMap" ["v1"] Namespaced,
                namespaces: Namespace = "" "Namespace" ["v1"] Cluster,
                cluster_trust_bundles: ClusterTrustBundle = CERTIFICATES_GROUP "ClusterTrustBundle" ["v1", "v1beta1"] Cluster,
                ingress_classes: IngressClass = INGRESS_GROUP "IngressClass" ["v1"] Cluster,
            }
        }
    };
}
