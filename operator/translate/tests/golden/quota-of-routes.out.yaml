configs:
  infra/web:
    listeners:
      http:
        port: 80
        protocol:
          type: http
    routes:
      GRPCRoute/busy/b-old:
        attachments:
        - hostnames:
          - b.example
          listener: http
        created: 1735689600
        rules:
        - action:
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      HTTPRoute/busy/c-old:
        attachments:
        - hostnames:
          - c.example
          listener: http
        created: 1735689600
        rules:
        - action:
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      HTTPRoute/calm/newest:
        attachments:
        - hostnames:
          - calm.example
          listener: http
        created: 1740960000
        rules:
        - action:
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
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 3
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
grpcRoutes:
  busy/b-old:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
httpRoutes:
  busy/a-new:
  - conditions:
      Accepted: "False/QuotaExceeded: Namespace `busy` has more than 2 routes, and only the oldest are served: remove some, or ask the Postern administrator to raise the chart value `quotas.routes`"
    parent: Gateway infra/web
  busy/c-old:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
  calm/newest:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
