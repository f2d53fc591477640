configs:
  infra/web:
    backends:
      "infra/v1:8080":
        endpoints:
        - 10.0.0.1:3000
    listeners:
      none:
        port: 80
        protocol:
          type: http
      some:
        port: 81
        protocol:
          type: http
    routes:
      HTTPRoute/infra/app:
        attachments:
        - listener: some
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
gateways:
  infra/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/ListenersNotResolved: Listeners `none`, `some` have unresolved references: see their conditions"
    listeners:
      none:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: None of the route kinds in `allowedRoutes.kinds` is supported by this listener: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidRouteKinds: A listener with protocol HTTP does not support routes of kind InvalidRoute: use GRPCRoute or HTTPRoute"
        supportedKinds: ""
      some:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "False/InvalidRouteKinds: A listener with protocol HTTP does not support routes of kind InvalidRoute, HTTPRoute: use GRPCRoute or HTTPRoute"
        supportedKinds: HTTPRoute
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
