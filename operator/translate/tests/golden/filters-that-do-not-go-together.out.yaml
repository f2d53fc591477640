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
            message: "RequestRedirect and URLRewrite cannot be used together: remove one of the two"
            reason: IncompatibleFilters
            type: fail
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /0
        - action:
            message: "The filter RequestHeaderModifier is listed twice: merge the two"
            reason: IncompatibleFilters
            type: fail
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /1
        - action:
            message: "A RequestRedirect cannot have backendRefs: remove one of the two"
            reason: UnsupportedValue
            type: fail
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /2
        - action:
            message: "A filter of type URLRewrite has settings for RequestRedirect: remove them"
            reason: UnsupportedValue
            type: fail
          index: 3
          matches:
          - path:
              type: PathPrefix
              value: /3
        - action:
            message: "The filter RequestHeaderModifier has no settings: add them"
            reason: UnsupportedValue
            type: fail
          index: 4
          matches:
          - path:
              type: PathPrefix
              value: /4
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
      PartiallyInvalid: "True/UnsupportedValue: Dropped Rules 0, 1, 2, 3, 4, and requests that match them get status 500: rule 0: RequestRedirect and URLRewrite cannot be used together: remove one of the two; rule 1: The filter RequestHeaderModifier is listed twice: merge the two; rule 2: A RequestRedirect cannot have backendRefs: remove one of the two; rule 3: A filter of type URLRewrite has settings for RequestRedirect: remove them; rule 4: The filter RequestHeaderModifier has no settings: add them"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
