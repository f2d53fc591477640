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
            message: "The path match type `Glob` is not supported: use Exact, PathPrefix or RegularExpression"
            reason: UnsupportedValue
            type: fail
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
        - action:
            message: "The regular expression `/admin/(.*` for the path cannot be used: unclosed group"
            reason: UnsupportedValue
            type: fail
          index: 1
          matches:
          - path:
              type: RegularExpression
              value: /admin/.*
          - path:
              type: RegularExpression
              value: /a.*
          - path:
              type: PathPrefix
              value: /
        - action:
            message: "The regular expression `(` for the header `x` cannot be used: unclosed group"
            reason: UnsupportedValue
            type: fail
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /c
        - action:
            message: "`x y` is not a valid header name: use letters, digits and `-`"
            reason: UnsupportedValue
            type: fail
          index: 3
          matches:
          - path:
              type: PathPrefix
              value: /d
        - action:
            message: "The match type `Like` of query parameter `x` is not supported: use Exact or RegularExpression"
            reason: UnsupportedValue
            type: fail
          index: 4
          matches:
          - path:
              type: PathPrefix
              value: /e
        - action:
            message: The path `f` has to begin with `/`
            reason: UnsupportedValue
            type: fail
          index: 5
          matches:
          - path:
              type: PathPrefix
              value: /f
        - action:
            message: "The method `PURGE` is not known: use a standard HTTP method such as GET or POST"
            reason: UnsupportedValue
            type: fail
          index: 6
          matches:
          - path:
              type: PathPrefix
              value: /g
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 7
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
      PartiallyInvalid: "True/UnsupportedValue: Dropped Rules 0, 1, 2, 3, 4, 5, 6, and requests that match them get status 500: rule 0: The path match type `Glob` is not supported: use Exact, PathPrefix or RegularExpression; rule 1: The regular expression `/admin/(.*` for the path cannot be used: unclosed group; rule 2: The regular expression `(` for the header `x` cannot be used: unclosed group; rule 3: `x y` is not a valid header name: use letters, digits and `-`; rule 4: The match type `Like` of query parameter `x` is not supported: use Exact or RegularExpression; rule 5: The path `f` has to begin with `/`; rule 6: The method `PURGE` is not known: use a standard HTTP method such as GET or POST"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
