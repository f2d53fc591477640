configs:
  infra/inner:
    backends:
      "XBackend/infra/app:8080":
        endpoints:
        - 10.0.0.1:8080
        - 10.0.0.2:8080
        sessionPersistence:
          token:
            name: x-session
            type: header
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
                backend: XBackend/infra/app:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
  infra/web:
    backends:
      "XBackend/infra/app:8080":
        endpoints:
        - 10.0.0.1:8080
        - 10.0.0.2:8080
        sessionPersistence:
          token:
            name: x-session
            type: header
      "XBackend/infra/rpc:8443":
        endpoints:
        - 10.0.0.4:8443
        tls:
          hostname: rpc.example.com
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
                backend: XBackend/infra/rpc:8443
              weight: 1
            timeouts: {}
            type: forward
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
                backend: XBackend/infra/app:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
gateways:
  infra/inner:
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
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/inner
policies:
  XBackend infra/app:
  - ancestor: Gateway infra/inner
    conditions:
      Accepted: "True/Accepted: The backend is valid"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The backend is valid"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackend infra/rpc:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The backend is valid"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
