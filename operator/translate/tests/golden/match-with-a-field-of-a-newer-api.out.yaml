configs:
  infra/web:
    backends:
      "infra/v1:8080":
        endpoints:
        - 10.0.0.1:3000
    listeners:
      http:
        port: 80
        protocol:
          type: http
    routes:
      HTTPRoute/infra/app:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            message: "The field `cookies` is not known: remove it"
            reason: UnsupportedValue
            type: fail
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /a
        - action:
            message: "The field `caseSensitive` is not known: remove it"
            reason: UnsupportedValue
            type: fail
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /b
        - action:
            message: "The field `invert` of header `x` is not known: remove it"
            reason: UnsupportedValue
            type: fail
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /c
        - action:
            message: "The field `throttle` is not known: remove it"
            reason: UnsupportedValue
            type: fail
          index: 3
          matches:
          - path:
              type: PathPrefix
              value: /d
        - action:
            message: "The field `tls` is not known: remove it"
            reason: UnsupportedValue
            type: fail
          index: 4
          matches:
          - path:
              type: PathPrefix
              value: /e
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 5
          matches:
          - path:
              type: PathPrefix
              value: /fine
gateways:
  infra/web:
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
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      PartiallyInvalid: "True/UnsupportedValue: Dropped Rules 0, 1, 2, 3, 4, and requests that match them get status 500: rule 0: The field `cookies` is not known: remove it; rule 1: The field `caseSensitive` is not known: remove it; rule 2: The field `invert` of header `x` is not known: remove it; rule 3: The field `throttle` is not known: remove it; rule 4: The field `tls` is not known: remove it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
