configs:
  infra/web:
    backends:
      "infra/v1:8080":
        endpoints:
        - 10.0.0.1:3000
        - 10.0.0.2:3000
      "infra/v1:8081":
        endpoints:
        - 10.0.0.1:3001
        - 10.0.0.2:3001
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
              sessionPersistence:
                token:
                  name: postern-669206a6
                  path: /
                  type: cookie
              target:
                backend: infra/v1:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /chat.Chat
          name: chat
      HTTPRoute/infra/app:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              sessionPersistence:
                token:
                  name: postern-f5bcbea1
                  path: /
                  type: cookie
              target:
                backend: infra/v1:8080
              weight: 9
            - protocol: http1
              sessionPersistence:
                token:
                  name: postern-f5bcbea1
                  path: /
                  type: cookie
              target:
                backend: infra/v1:8081
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /cookie
        - action:
            backends:
            - protocol: http1
              sessionPersistence:
                absoluteTimeout: 28800000
                token:
                  name: cart
                  path: /permanent
                  permanent: true
                  type: cookie
              target:
                backend: infra/v1:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /permanent
        - action:
            backends:
            - protocol: http1
              sessionPersistence:
                absoluteTimeout: 1800000
                token:
                  name: x-session
                  type: header
              target:
                backend: infra/v1:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /header
      HTTPRoute/infra/invalid:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            message: "`/; Domain=example.com` is not a valid cookie path: it must start with `/` and must not contain `;`"
            reason: UnsupportedValue
            type: fail
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /invalid/0
        - action:
            message: "`sessionPersistence.absoluteTimeout` cannot be `0s`: use a duration such as 30m or 8h, or remove it"
            reason: UnsupportedValue
            type: fail
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /invalid/1
        - action:
            message: "The header `Content-Length` cannot be used for session persistence: use a custom header such as x-session"
            reason: UnsupportedValue
            type: fail
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /invalid/2
        - action:
            message: "The type `Stamp` of `sessionPersistence` is not supported: use Cookie or Header"
            reason: UnsupportedValue
            type: fail
          index: 3
          matches:
          - path:
              type: PathPrefix
              value: /invalid/3
        - action:
            message: "The field `idleTimeout` of `sessionPersistence` is not known: remove it"
            reason: UnsupportedValue
            type: fail
          index: 4
          matches:
          - path:
              type: PathPrefix
              value: /invalid/4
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
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
  infra/invalid:
  - conditions:
      Accepted: "False/UnsupportedValue: No rule can be served: rule 0: `/; Domain=example.com` is not a valid cookie path: it must start with `/` and must not contain `;`; rule 1: `sessionPersistence.absoluteTimeout` cannot be `0s`: use a duration such as 30m or 8h, or remove it; rule 2: The header `Content-Length` cannot be used for session persistence: use a custom header such as x-session; rule 3: The type `Stamp` of `sessionPersistence` is not supported: use Cookie or Header; rule 4: The field `idleTimeout` of `sessionPersistence` is not known: remove it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
