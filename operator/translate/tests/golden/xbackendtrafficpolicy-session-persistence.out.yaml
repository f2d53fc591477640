configs:
  infra/web:
    backends:
      "infra/invalid:8080":
        endpoints: []
      "infra/sessions:8080":
        endpoints: []
        sessionPersistence:
          absoluteTimeout: 3600000
          token:
            name: postern-4a1e1874
            path: /
            type: cookie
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
            backends:
            - protocol: http1
              target:
                backend: infra/sessions:8080
              weight: 1
            - protocol: http1
              target:
                backend: infra/invalid:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
        - action:
            backends:
            - protocol: http1
              sessionPersistence:
                token:
                  name: x-own
                  type: header
              target:
                backend: infra/sessions:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /own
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
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
policies:
  XBackendTrafficPolicy infra/invalid:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/Invalid: The header `Host` cannot be used for session persistence: use a custom header such as x-session"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackendTrafficPolicy infra/sessions:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
