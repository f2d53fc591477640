configs:
  shop/web:
    backendSettings:
      "shop/cart:80":
        limits:
          pending: 1024
          requests: 7
        origins:
          limits: shop/invalid-7
    backends:
      "shop/cart:80":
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
  BackendPolicy shop/invalid-1:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `loadBalancing` is ignored, because the algorithm ConsistentHash needs `loadBalancing.hashOn`: add an attribute such as client.address. `health` is ignored, because `health.active.port` is 0: use a port from 1 to 65535, or remove the field. `limits` is ignored, because `limits.connections` is 0: use 1 or more, or remove the field. `connection` is ignored, because `connection.connectTimeout` is zero: use a longer duration, or remove the field"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendPolicy shop/invalid-2:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `loadBalancing` is ignored, because `loadBalancing.hashOn` is set without the algorithm ConsistentHash: set that algorithm, or remove `hashOn`. `health` is ignored, because `health.active.interval` is shorter than a second: use 1s or more. `limits` is ignored, because `limits.requests` is 0: use 1 or more, or remove the field. `connection` is ignored, because `connection.idleTimeout` is `60`: use a duration such as 500ms, 10s or 1m30s"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendPolicy shop/invalid-3:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `loadBalancing` is ignored, because in `loadBalancing.hashOn`, `x-user` is not a request attribute: use client.address, client.port, server.address, server.port, url.scheme, url.path, url.query, url.target, url.query.NAME, http.request.method, http.request.header.NAME or http.request.cookie.NAME. `health` is ignored, because `health.active.http.path` is `ready`: use a path such as /ready, with special characters percent-encoded. `connection` is ignored, because `connection.maxRequests` is 0: use 1 or more, or remove the field"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendPolicy shop/invalid-4:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `loadBalancing` is ignored, because `loadBalancing.slowStart` cannot be set with the algorithm ConsistentHash: remove it. `health` is ignored, because `health.active.http.host` is `a\\r\\nb: c`: use a hostname, optionally with a port. `connection` is ignored, because `connection.maxAge` is zero: use a longer duration, or remove the field"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendPolicy shop/invalid-5:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `loadBalancing` is ignored, because `loadBalancing.hashOn` has 17 attributes: use at most 16. `health` is ignored, because `health.active.http.statuses` has `2xx`: use a status code from 100 to 599, or a range such as 200-299"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendPolicy shop/invalid-6:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `health` is ignored, because `health.passive.count` is empty: list what counts as a failure, or set `enabled: false`. `surprise` is not supported and has no effect: remove it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendPolicy shop/invalid-7:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `health` is ignored, because `health.passive.maxEjected` is `101%`: use a whole percentage from 0% to 100%. The rest of the policy applies"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
