configs:
  shop/web:
    backendSettings:
      "shop/grpc:80":
        health:
          active:
            failures: 3
            http:
              host: grpc.shop.svc
              path: /
              protocol: http1
              statuses:
              - 200-399
            interval: 5000
            successes: 2
            timeout: 1000
          minHealthyPercent: 0
          passive: {}
        origins:
          health: shop/traffic-port
      "shop/h2c:80":
        health:
          active:
            failures: 3
            http:
              host: h2c.shop.svc
              path: /
              protocol: h2c
              statuses:
              - 200-399
            interval: 5000
            successes: 2
            timeout: 1000
          minHealthyPercent: 0
          passive: {}
        origins:
          health: shop/traffic-port
      "shop/mixed:80":
        health:
          active:
            failures: 3
            http:
              host: mixed.shop.svc
              path: /
              protocol: http1
              statuses:
              - 200-399
            interval: 5000
            successes: 2
            timeout: 1000
          minHealthyPercent: 0
          passive: {}
        origins:
          health: shop/traffic-port
      "shop/other-port:80":
        health:
          active:
            failures: 3
            http:
              host: other-port.shop.svc
              path: /
              protocol: http1
              statuses:
              - 200-399
            interval: 5000
            port: 9090
            successes: 2
            timeout: 1000
          minHealthyPercent: 0
          passive: {}
        origins:
          health: shop/own-port
      "shop/same-port:80":
        health:
          active:
            failures: 3
            http:
              host: same-port.shop.svc
              path: /
              protocol: h2c
              statuses:
              - 200-399
            interval: 5000
            port: 9090
            successes: 2
            timeout: 1000
          minHealthyPercent: 0
          passive: {}
        origins:
          health: shop/own-port
    backends:
      "shop/grpc:80":
        endpoints: []
      "shop/h2c:80":
        endpoints: []
      "shop/mixed:80":
        endpoints: []
      "shop/other-port:80":
        endpoints: []
      "shop/same-port:80":
        endpoints: []
    listeners:
      http:
        port: 80
        protocol:
          type: http
    routes:
      GRPCRoute/shop/rpc:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: h2c
              target:
                backend: shop/grpc:80
              weight: 1
            - protocol: h2c
              target:
                backend: shop/mixed:80
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      HTTPRoute/shop/app:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: h2c
              target:
                backend: shop/h2c:80
              weight: 1
            - protocol: http1
              target:
                backend: shop/mixed:80
              weight: 1
            - protocol: h2c
              target:
                backend: shop/same-port:80
              weight: 1
            - protocol: h2c
              target:
                backend: shop/other-port:80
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
        attachedRoutes: 2
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
grpcRoutes:
  shop/rpc:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/web
httpRoutes:
  shop/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/web
policies:
  BackendPolicy shop/own-port:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendPolicy shop/traffic-port:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
