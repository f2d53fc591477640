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
      GRPCRoute/infra/rpc:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: h2c
              target:
                backend: infra/v1:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: Exact
              value: /pkg.Echo/Say
        - action:
            backends:
            - protocol: h2c
              target:
                backend: infra/v1:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 1
          matches:
          - headers:
            - name: version
              type: Exact
              value: two
            path:
              type: PathPrefix
              value: /pkg.Echo
        - action:
            backends:
            - protocol: h2c
              target:
                backend: infra/v1:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 2
          matches:
          - path:
              type: RegularExpression
              value: /[^/]+/Say
        - action:
            backends:
            - protocol: h2c
              target:
                backend: infra/v1:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 3
          matches:
          - path:
              type: RegularExpression
              value: /(?:pkg\..*)/(?:Say|Sing)
        - action:
            backends:
            - protocol: h2c
              target:
                backend: infra/v1:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 4
          matches:
          - path:
              type: PathPrefix
              value: /
          name: rest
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
grpcRoutes:
  infra/rpc:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
