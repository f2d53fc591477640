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
        - hostnames:
          - rpc.example.com
          listener: http
        created: 0
        rules:
        - action:
            message: "`extensionRef` names Magic of group `example.com`, which is not a supported filter: replace it with an HTTPFilter or a policy of Postern that does the same, because it may protect the backend"
            reason: InvalidKind
            type: fail
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      HTTPRoute/infra/app:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            filters:
            - backend: infra/v1:8080
              denominator: 100
              numerator: 100
              protocol: http1
              type: requestMirror
            - backend: infra/v1:8080
              denominator: 100
              numerator: 100
              protocol: http1
              type: requestMirror
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /mirrors
        - action:
            message: "`extensionRef` names Magic of group `example.com`, which is not a supported filter: replace it with an HTTPFilter or a policy of Postern that does the same, because it may protect the backend"
            reason: InvalidKind
            type: fail
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /extensions
        - action:
            message: "The filter Sparkle is not supported: remove it"
            reason: UnsupportedValue
            type: fail
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /extension-behind-a-filter-that-is-not-supported
        - action:
            message: "The filter RequestHeaderModifier is listed twice: merge the two"
            reason: IncompatibleFilters
            type: fail
          index: 3
          matches:
          - path:
              type: PathPrefix
              value: /extension-beside-filters-that-are-repeated
        - action:
            message: "RequestRedirect and URLRewrite cannot be used together: remove one of the two"
            reason: IncompatibleFilters
            type: fail
          index: 4
          matches:
          - path:
              type: PathPrefix
              value: /extension-beside-filters-that-exclude-each-other
        - action:
            message: "`extensionRef` names Magic of group `example.com`, which is not a supported filter: replace it with an HTTPFilter or a policy of Postern that does the same, because it may protect the backend"
            reason: InvalidKind
            type: fail
          index: 5
          matches:
          - path:
              type: PathPrefix
              value: /extensions-of-a-backend
        - action:
            message: "The filter Sparkle is listed twice: merge the two"
            reason: IncompatibleFilters
            type: fail
          index: 6
          matches:
          - path:
              type: PathPrefix
              value: /unknown-types-twice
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
  infra/rpc:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/InvalidKind: Rule 0: `extensionRef` names Magic of group `example.com`, which is not a supported filter: replace it with an HTTPFilter or a policy of Postern that does the same, because it may protect the backend; rule 0: `extensionRef` names Wonder of group `example.com`, which is not a supported filter: replace it with an HTTPFilter or a policy of Postern that does the same, because it may protect the backend"
    parent: Gateway infra/web
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      PartiallyInvalid: "True/UnsupportedValue: Dropped Rules 2, 3, 4, 6, and requests that match them get status 500: rule 2: The filter Sparkle is not supported: remove it; rule 3: The filter RequestHeaderModifier is listed twice: merge the two; rule 4: RequestRedirect and URLRewrite cannot be used together: remove one of the two; rule 6: The filter Sparkle is listed twice: merge the two"
      ResolvedRefs: "False/InvalidKind: Rule 1: `extensionRef` names Magic of group `example.com`, which is not a supported filter: replace it with an HTTPFilter or a policy of Postern that does the same, because it may protect the backend; rule 1: `extensionRef` names Wonder of group `example.com`, which is not a supported filter: replace it with an HTTPFilter or a policy of Postern that does the same, because it may protect the backend; rule 2: `extensionRef` names Magic of group `example.com`, which is not a supported filter: replace it with an HTTPFilter or a policy of Postern that does the same, because it may protect the backend; rule 3: `extensionRef` names Magic of group `example.com`, which is not a supported filter: replace it with an HTTPFilter or a policy of Postern that does the same, because it may protect the backend; rule 4: `extensionRef` names Magic of group `example.com`, which is not a supported filter: replace it with an HTTPFilter or a policy of Postern that does the same, because it may protect the backend; rule 5: `extensionRef` names Magic of group `example.com`, which is not a supported filter: replace it with an HTTPFilter or a policy of Postern that does the same, because it may protect the backend; rule 5: `extensionRef` names Wonder of group `example.com`, which is not a supported filter: replace it with an HTTPFilter or a policy of Postern that does the same, because it may protect the backend"
    parent: Gateway infra/web
