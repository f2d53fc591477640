configs:
  infra/web:
    listeners:
      http:
        port: 80
        protocol:
          type: http
    routes:
      HTTPRoute/expressions/a:
        attachments:
        - hostnames:
          - d.example
          listener: http
        created: 0
        rules:
        - action:
            timeouts: {}
            type: forward
          index: 0
          matches:
          - headers:
            - name: x
              type: Exact
              value: plain
            - name: "y"
              type: RegularExpression
              value: "[0-9]"
            path:
              type: RegularExpression
              value: /[a-z]+
      HTTPRoute/rules/a:
        attachments:
        - hostnames:
          - a.example
          listener: http
        created: 0
        rules:
        - action:
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /one
        - action:
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /two
gateways:
  infra/web:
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
  expressions/b:
  - conditions:
      Accepted: "False/QuotaExceeded: Namespace `expressions` has more than 2 regular expressions in its routes, and only the oldest are served: remove some, or ask the Postern administrator to raise the chart value `quotas.expressions`"
    parent: Gateway infra/web
httpRoutes:
  expressions/a:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
  rules/a:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
  rules/b-too-large:
  - conditions:
      Accepted: "False/QuotaExceeded: Namespace `rules` has more than 3 rules in its routes, and only the oldest are served: remove some, or ask the Postern administrator to raise the chart value `quotas.rules`"
    parent: Gateway infra/web
  rules/c-small:
  - conditions:
      Accepted: "False/QuotaExceeded: Namespace `rules` has more than 3 rules in its routes, and only the oldest are served: remove some, or ask the Postern administrator to raise the chart value `quotas.rules`"
    parent: Gateway infra/web
