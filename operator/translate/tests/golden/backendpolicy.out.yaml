configs:
  shop/web:
    backendSettings:
      "ServiceImport/shop/far:80":
        health:
          active:
            failures: 3
            http:
              host: far.shop.svc.clusterset.local
              path: /
              protocol: http1
              statuses:
              - 200-399
            interval: 5000
            successes: 2
            timeout: 1000
          minHealthyPercent: 0
          passive:
            isDisabled: true
        limits:
          pending: 1024
          requests: 1
        loadBalancing:
          algorithm: leastRequest
        origins:
          health: shop/defaults
          limits: shop/defaults
          loadBalancing: shop/defaults
      "XBackend/shop/api:8080":
        health:
          active:
            failures: 3
            http:
              host: api.example.com
              path: /
              protocol: h2c
              statuses:
              - 200-399
            interval: 5000
            successes: 2
            timeout: 1000
          minHealthyPercent: 0
          passive:
            isDisabled: true
        limits:
          pending: 1024
          requests: 1
        loadBalancing:
          algorithm: leastRequest
        origins:
          health: shop/defaults
          limits: shop/defaults
          loadBalancing: shop/defaults
      "shop/cart:80":
        connection:
          connectTimeout: 2000
          idleTimeout: 0
          maxAge: 3600000
          maxRequests: 1000
        health:
          active:
            failures: 2
            http:
              host: cart.test:8080
              path: /ready?deep=1
              protocol: http1
              statuses:
              - "200"
              - 300-302
            interval: 2000
            port: 9090
            successes: 1
            timeout: 500
          minHealthyPercent: 30
          passive:
            count:
            - ConnectFailure
            - Reset
            - Timeout
            - GatewayError
            - ServerError
            failures: 5
            maxPercent: 100
            time: 60000
        limits:
          connections: 10
          isPerEndpoint: true
          pending: 0
          requests: 100
        loadBalancing:
          algorithm: roundRobin
          slowStart: 30000
        origins:
          connection: shop/everything
          health: shop/everything
          limits: shop/everything
          loadBalancing: shop/everything
      "shop/dns:53/udp":
        loadBalancing:
          algorithm:
            consistentHash:
            - client.address
        origins:
          loadBalancing: shop/dns
    backends:
      "ServiceImport/shop/far:80":
        endpoints: []
      "XBackend/shop/api:8080":
        endpoints: []
        externalHostname:
          hostname: api.example.com
          port: 8080
      "shop/cart:80":
        endpoints: []
      "shop/dns:53/udp":
        endpoints: []
    layer4Routes:
      UDPRoute/shop/dns:
        attachments:
        - listener: dns
        backends:
        - target:
            backend: shop/dns:53/udp
          weight: 1
        created: 0
    listeners:
      dns:
        port: 53/udp
        protocol:
          type: udp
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
            - protocol: h2c
              target:
                backend: XBackend/shop/api:8080
              weight: 1
            - protocol: http1
              target:
                backend: ServiceImport/shop/far:80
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
      dns:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: UDPRoute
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
  BackendPolicy shop/defaults:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendPolicy shop/dns:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendPolicy shop/everything:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackend shop/api:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The backend is valid"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
udpRoutes:
  shop/dns:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/web
