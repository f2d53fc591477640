//! The kinds of other implementations that the operator watches. The chart's RBAC rules follow from this table.

/// A kind whose objects may restrict access to Gateways, routes or Services of their namespace.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct WatchedKind {
    /// The kind's name, as in `kind:` of a manifest.
    pub kind: &'static str,
    /// The name of the kind's CRD, which is `PLURAL.GROUP`. Unlike `kind`, it is unique.
    pub crd: &'static str,
}

/// All kinds of other implementations that the operator watches.
pub const WATCHED: &[WatchedKind] = &[
    watched("AgentgatewayPolicy", "agentgatewaypolicies.agentgateway.dev"),
    watched("FrontendTLSPolicy", "frontendtlspolicies.alb.networking.azure.io"),
    watched("WebApplicationFirewallPolicy", "webapplicationfirewallpolicy.alb.networking.azure.io"),
    watched("HTTPRoutePolicy", "httproutepolicies.apisix.apache.org"),
    watched("IAMAuthPolicy", "iamauthpolicies.application-networking.k8s.aws"),
    watched("WasmPlugin", "wasmplugins.extensions.istio.io"),
    watched("BackendTrafficPolicy", "backendtrafficpolicies.gateway.envoyproxy.io"),
    watched("ClientTrafficPolicy", "clienttrafficpolicies.gateway.envoyproxy.io"),
    watched("EnvoyExtensionPolicy", "envoyextensionpolicies.gateway.envoyproxy.io"),
    watched("EnvoyPatchPolicy", "envoypatchpolicies.gateway.envoyproxy.io"),
    watched("SecurityPolicy", "securitypolicies.gateway.envoyproxy.io"),
    watched("HTTPListenerPolicy", "httplistenerpolicies.gateway.kgateway.dev"),
    watched("ListenerPolicy", "listenerpolicies.gateway.kgateway.dev"),
    watched("TrafficPolicy", "trafficpolicies.gateway.kgateway.dev"),
    watched("ClientSettingsPolicy", "clientsettingspolicies.gateway.nginx.org"),
    watched("RateLimitPolicy", "ratelimitpolicies.gateway.nginx.org"),
    watched("SnippetsPolicy", "snippetspolicies.gateway.nginx.org"),
    watched("WAFPolicy", "wafpolicies.gateway.nginx.org"),
    watched("HttpListenerOption", "httplisteneroptions.gateway.solo.io"),
    watched("ListenerOption", "listeneroptions.gateway.solo.io"),
    watched("RouteOption", "routeoptions.gateway.solo.io"),
    watched("VirtualHostOption", "virtualhostoptions.gateway.solo.io"),
    watched("AuthPolicy", "authpolicies.kuadrant.io"),
    watched("RateLimitPolicy", "ratelimitpolicies.kuadrant.io"),
    watched("TokenRateLimitPolicy", "tokenratelimitpolicies.kuadrant.io"),
    watched("GCPAuthzPolicy", "gcpauthzpolicies.networking.gke.io"),
    watched("GCPBackendPolicy", "gcpbackendpolicies.networking.gke.io"),
    watched("GCPGatewayPolicy", "gcpgatewaypolicies.networking.gke.io"),
    watched("GCPTrafficExtension", "gcptrafficextensions.networking.gke.io"),
    watched("EnvoyFilter", "envoyfilters.networking.istio.io"),
    watched("AuthorizationPolicy", "authorizationpolicies.security.istio.io"),
    watched("RequestAuthentication", "requestauthentications.security.istio.io"),
];

const fn watched(kind: &'static str, crd: &'static str) -> WatchedKind {
    WatchedKind { kind, crd }
}

impl WatchedKind {
    /// Returns the API group.
    pub fn group(&self) -> &'static str {
        self.crd.split_once('.').unwrap_or_default().1
    }

    /// Returns the name of the kind's collection.
    pub fn plural(&self) -> &'static str {
        self.crd.split_once('.').unwrap_or_default().0
    }
}

/// Returns whether the operator watches a kind.
pub fn is_watched(group: &str, kind: &str) -> bool {
    WATCHED.iter().any(|it| it.kind == kind && it.group() == group)
}
