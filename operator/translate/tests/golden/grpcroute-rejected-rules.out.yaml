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
            message: "`a/b` is not a valid gRPC service or method name"
            reason: UnsupportedValue
            type: fail
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
        - action:
            message: "The regular expression `a)|(b` for the gRPC method cannot be used: unopened group"
            reason: UnsupportedValue
            type: fail
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /
        - action:
            message: "The method match type `Fuzzy` is not supported: use Exact or RegularExpression"
            reason: UnsupportedValue
            type: fail
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /
        - action:
            message: "The filter URLRewrite is not allowed in a GRPCRoute: remove it"
            reason: UnsupportedValue
            type: fail
          index: 3
          matches:
          - path:
              type: PathPrefix
              value: /c
        - action:
            message: "The field `surprise` is not known: remove it"
            reason: UnsupportedValue
            type: fail
          index: 4
          matches:
          - path:
              type: PathPrefix
              value: /d
        - action:
            message: "The type `Stamp` of `sessionPersistence` is not supported: use Cookie or Header"
            reason: UnsupportedValue
            type: fail
          index: 5
          matches:
          - path:
              type: PathPrefix
              value: /e
        - action:
            backends:
            - protocol: h2c
              target:
                backend: infra/v1:8080
              weight: 1
            filters:
            - set:
              - name: x-header-set
                value: a
              type: requestHeaderModifier
            timeouts: {}
            type: forward
          index: 6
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
grpcRoutes:
  infra/rpc:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      PartiallyInvalid: "True/UnsupportedValue: Dropped Rules 0, 1, 2, 3, 4, 5, and requests that match them get status 500: rule 0: `a/b` is not a valid gRPC service or method name; rule 1: The regular expression `a)|(b` for the gRPC method cannot be used: unopened group; rule 2: The method match type `Fuzzy` is not supported: use Exact or RegularExpression; rule 3: The filter URLRewrite is not allowed in a GRPCRoute: remove it; rule 4: The field `surprise` is not known: remove it; rule 5: The type `Stamp` of `sessionPersistence` is not supported: use Cookie or Header"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
