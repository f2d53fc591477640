configs:
  shop/web:
    backendSettings:
      "shop/cart:80":
        connection:
          connectTimeout: 2000
        health:
          minHealthyPercent: 50
          passive: {}
        limits:
          pending: 1024
          requests: 100
        loadBalancing:
          algorithm: roundRobin
        origins:
          connection: shop/older
          health: shop/newer
          limits: shop/service
          loadBalancing: shop/service
      "shop/cart:81":
        connection:
          connectTimeout: 1000
          maxAge: 3600000
        limits:
          pending: 1024
          requests: 100
        loadBalancing:
          algorithm: roundRobin
        origins:
          connection: shop/service
          limits: shop/service
          loadBalancing: shop/service
    backends:
      "shop/cart:80":
        endpoints: []
      "shop/cart:81":
        endpoints: []
    listeners:
      http:
        port: 80
        protocol:
          type: http
    routes:
      HTTPRoute/shop/app:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/cart:80
              weight: 1
            - protocol: http1
              target:
                backend: shop/cart:81
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
gateways:
  shop/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  shop/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/web
policies:
  BackendPolicy shop/newer:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Conflicted: Policy `shop/older` also sets `connection` for the same target, and takes precedence because it is older or comes first by name: keep each setting in only one of the two. The rest of the policy applies"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendPolicy shop/older:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `loadBalancing` is ignored, because `loadBalancing.slowStart` is `soon`: use a duration such as 500ms, 10s or 1m30s. `health` is ignored, because `health.minHealthy` is `half`: use a whole percentage from 0% to 100%. The rest of the policy applies"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendPolicy shop/renamed:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/TargetNotFound: Service `shop/cart` has no port named `web`: it has `http`, `admin`"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendPolicy shop/service:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/PartiallyProgrammed: The policy applies in part: policy `shop/older` sets `connection` at a lower level"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
