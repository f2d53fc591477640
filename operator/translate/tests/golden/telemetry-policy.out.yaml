configs:
  shop/default:
    backends:
      "shop/collector:4317":
        endpoints: []
    listeners:
      http:
        port: 80
        protocol:
          type: http
    tracing:
      requests:
        collector: shop/collector:4317
        denominator: 100
        gateway: shop/default
        numerator: 100
        propagation:
        - b3
  shop/disabled:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  shop/escaping: {}
  shop/foreign:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  shop/locked:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  shop/web:
    backends:
      "shop/collector:4317":
        endpoints: []
    listeners:
      http:
        port: 80
        protocol:
          type: http
    tracing:
      requests:
        attributes:
          team:
            literal: shop
          user:
            header: X-User
          verb:
            attribute: http.request.method
        collector: shop/collector:4317
        denominator: 100
        gateway: shop/web
        numerator: 5
        ofSampledParents:
          denominator: 2
          numerator: 1
        otlp:
          headers:
            x-tenant: shop
          isHttp: false
        propagation:
        - b3
        serviceName: storefront
        spanName: at the door
gatewayClasses:
  locked:
    Accepted: "True/Accepted: The class is served by this controller"
  postern:
    Accepted: "True/Accepted: The class is served by this controller"
gateways:
  shop/default:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  shop/disabled:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  shop/escaping:
    addresses: ""
    conditions:
      Accepted: "False/InvalidParameters: PosternParameters `shop/missing` does not exist: create it, or correct `parametersRef`"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The Gateway is not accepted: see its condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  shop/foreign:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  shop/locked:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  shop/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
policies:
  XTelemetryPolicy shop/default:
  - ancestor: Gateway shop/default
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XTelemetryPolicy shop/foreign:
  - ancestor: Gateway shop/foreign
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "False/RefNotPermitted: Service `other/collector` is in another namespace: create a ReferenceGrant in namespace `other` that allows XTelemetryPolicies in namespace `shop` to reference it"
  XTelemetryPolicy shop/newer:
  - ancestor: Gateway shop/disabled
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Conflicted: XTelemetryPolicy `shop/older` targets the same Gateway and takes precedence: remove one of them"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XTelemetryPolicy shop/older:
  - ancestor: Gateway shop/escaping
    conditions:
      Accepted: "False/Invalid: `telemetry.tracing` is locked by the parameters of the GatewayClass: remove it here"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  - ancestor: Gateway shop/locked
    conditions:
      Accepted: "False/Invalid: `telemetry.tracing` is locked by the parameters of the GatewayClass: remove it here"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
