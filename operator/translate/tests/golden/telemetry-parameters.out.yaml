configs:
  other/web:
    accessLog:
      requests:
        export: null
        fields:
        - time
        - url.path
        isText: true
        minMilliseconds: 20
        requestHeaders:
        - x-tenant
        routes:
        - HTTPRoute/shop/menu
        statuses:
        - - 404
          - 404
        - - 500
          - 599
        successes:
          denominator: 100
          numerator: 10
    listeners:
      http:
        port: 80
        protocol:
          type: http
    metrics:
      data-plane:
        exemplars: true
        maxSeries: 500
        nativeHistograms: true
  shop/malformed:
    accessLog:
      requests:
        export: null
        fields:
        - time
        - url.path
        isText: true
        minMilliseconds: 20
        requestHeaders:
        - x-tenant
        routes:
        - HTTPRoute/shop/menu
        statuses:
        - - 404
          - 404
        - - 500
          - 599
        successes:
          denominator: 100
          numerator: 10
    listeners:
      http:
        port: 80
        protocol:
          type: http
    metrics:
      data-plane:
        exemplars: true
        maxSeries: 500
        nativeHistograms: true
  shop/own:
    accessLog:
      requests:
        export:
          collector: shop/collector:4317
          gateway: shop/own
          otlp:
            headers: {}
            isHttp: false
        fields:
        - time
        - url.path
        isText: true
        minMilliseconds: 20
        requestHeaders:
        - x-tenant
        routes:
        - HTTPRoute/shop/menu
        statuses:
        - - 404
          - 404
        - - 500
          - 599
        successes:
          denominator: 100
          numerator: 10
    backends:
      "shop/collector:4317":
        endpoints: []
    listeners:
      http:
        port: 80
        protocol:
          type: http
    metrics:
      data-plane:
        exemplars: true
        maxSeries: 500
        nativeHistograms: true
    tracing:
      requests:
        collector: shop/collector:4317
        denominator: 100
        gateway: shop/own
        numerator: 100
        propagation:
        - w3c
        routes:
          HTTPRoute/shop/health:
            denominator: 100
            numerator: 0
  shop/web:
    accessLog:
      requests:
        export:
          collector: shop/collector:4318
          gateway: shop/web
          otlp:
            headers:
              authorization: Bearer a:b
            isHttp: true
        fields:
        - time
        - url.path
        isText: true
        minMilliseconds: 20
        requestHeaders:
        - x-tenant
        routes:
        - HTTPRoute/shop/menu
        statuses:
        - - 404
          - 404
        - - 500
          - 599
        successes:
          denominator: 100
          numerator: 10
    backends:
      "shop/collector:4318":
        endpoints: []
    listeners:
      http:
        port: 80
        protocol:
          type: http
    metrics:
      data-plane:
        exemplars: true
        maxSeries: 500
        nativeHistograms: true
gatewayClasses:
  postern:
    Accepted: "True/Accepted: The class is served by this controller"
gateways:
  other/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/RefNotPermitted: The access log is not exported: Secret `shop/token` is in another namespace: create a ReferenceGrant in namespace `shop` that allows Gateways in namespace `other` to reference it"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  shop/malformed:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/InvalidParameters: The access log is not exported: Secret `shop/malformed` has an invalid or reserved header in line 2 of otlp-headers: use the format `NAME: VALUE`"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  shop/own:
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
