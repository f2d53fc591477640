configs:
  shop/db:
    backends:
      "shop/postgres:5432":
        endpoints:
        - 10.0.0.1:15432
    layer4Routes:
      TCPRoute/shop/new:
        attachments:
        - listener: postgres
        - listener: redis
        backends:
        - target:
            backend: shop/postgres:5432
          weight: 1
        created: 1769904000
      TCPRoute/shop/of-a-newer-api:
        attachments:
        - listener: redis
        backends: []
        created: 0
      TCPRoute/shop/old:
        attachments:
        - listener: postgres
        backends:
        - target:
            backend: shop/postgres:5432
          weight: 9
        - target:
            invalid:
              message: "Service `shop/missing` does not exist: create it"
              reason: BackendNotFound
          weight: 1
        created: 1767225600
    listeners:
      postgres:
        port: 5432
        protocol:
          type: tcp
      redis:
        port: 6379
        protocol:
          type: tcp
gateways:
  shop/db:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/ListenersNotResolved: Listener `http-only` has unresolved references: see its conditions"
    listeners:
      http-only:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: None of the route kinds in `allowedRoutes.kinds` is supported by this listener: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidRouteKinds: A listener with protocol TCP does not support routes of kind HTTPRoute: use TCPRoute"
        supportedKinds: ""
      postgres:
        attachedRoutes: 2
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
      redis:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
httpRoutes:
  shop/web:
  - conditions:
      Accepted: "False/NotAllowedByListeners: Gateway `shop/db` has no listener that allows HTTPRoutes from namespace `shop`: see its allowedRoutes"
      ResolvedRefs: "False/UnsupportedProtocol: Rule 0: Port 5432 of Service `shop/postgres` has the unsupported appProtocol `example.com/postgres`: use http, kubernetes.io/ws, kubernetes.io/h2c or postern.dev/proxy-v2"
    parent: Gateway shop/db
tcpRoutes:
  shop/new:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/db
  shop/of-a-newer-api:
  - conditions:
      Accepted: "False/UnsupportedValue: No rule can be served: rule 0: The field `sourceRanges` is not known: remove it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/db :6379
  shop/old:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/BackendNotFound: Rule 0: Service `shop/missing` does not exist: create it"
    parent: Gateway shop/db postgres
