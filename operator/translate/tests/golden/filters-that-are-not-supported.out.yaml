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
            message: "The filter Sparkle is not supported: remove it"
            reason: UnsupportedValue
            type: fail
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /3
        - action:
            message: "`extensionRef` names Magic of group `example.com`, which is not a supported filter: replace it with an HTTPFilter or a policy of Postern that does the same, because it may protect the backend"
            reason: InvalidKind
            type: fail
          index: 1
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
          index: 2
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
      PartiallyInvalid: "True/UnsupportedValue: Dropped Rule 0, and requests that match it get status 500: rule 0: The filter Sparkle is not supported: remove it"
      ResolvedRefs: "False/InvalidKind: Rule 1: `extensionRef` names Magic of group `example.com`, which is not a supported filter: replace it with an HTTPFilter or a policy of Postern that does the same, because it may protect the backend"
    parent: Gateway infra/web
