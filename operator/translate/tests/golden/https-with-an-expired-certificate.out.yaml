configs:
  infra/web:
    backends:
      "infra/v1:8080":
        endpoints:
        - 10.0.0.1:3000
    certificates:
      infra/a:
        chain: "[1 certificate]"
        key: "[redacted]"
    listeners:
      https:
        hostname: a.example
        port: 443
        protocol:
          certificates:
          - infra/a
          type: https
    routes:
      HTTPRoute/infra/app:
        attachments:
        - listener: https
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
expiries:
  infra/a: 1609459200
gateways:
  infra/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      https:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `a.example`, so clients refuse it: add that name to the certificate in `infra/a`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `infra/a` is valid until 2021-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
