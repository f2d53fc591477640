configs:
  infra/web:
    backends:
      "ServiceImport/apps/granted:80":
        endpoints:
        - 10.3.0.1:3000
      "ServiceImport/infra/store:53/udp":
        endpoints:
        - 10.1.0.1:5353
      "ServiceImport/infra/store:80":
        endpoints:
        - 10.1.0.1:3000
        - 10.2.0.1:3000
        retryBudget:
          interval: 10000
          minInterval: 1000
          minRetries: 10
          percent: 20
        tls:
          hostname: imported.test
      "infra/store:80":
        endpoints:
        - 10.0.0.1:3000
    layer4Routes:
      TCPRoute/infra/app:
        attachments:
        - listener: tcp
        backends:
        - target:
            backend: ServiceImport/infra/store:80
          weight: 1
        created: 0
      TLSRoute/infra/app:
        attachments:
        - hostnames:
          - tls.test
          listener: tls
        backends:
        - target:
            backend: ServiceImport/infra/store:80
          weight: 1
        created: 0
      UDPRoute/infra/app:
        attachments:
        - listener: udp
        backends:
        - target:
            backend: ServiceImport/infra/store:53/udp
          weight: 1
        created: 0
    listeners:
      http:
        port: 80
        protocol:
          type: http
      tcp:
        port: 5432
        protocol:
          type: tcp
      tls:
        port: 443
        protocol:
          type: tlsPassthrough
      udp:
        port: 53/udp
        protocol:
          type: udp
    routes:
      GRPCRoute/infra/app:
        attachments:
        - hostnames:
          - grpc.test
          listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: h2c
              target:
                backend: ServiceImport/infra/store:80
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
        - hostnames:
          - http.test
          listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: h2c
              target:
                backend: ServiceImport/infra/store:80
              weight: 1
            - protocol: http1
              target:
                backend: infra/store:80
              weight: 1
            - protocol: http1
              target:
                backend: ServiceImport/apps/granted:80
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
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
      tcp:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
      tls:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TLSRoute
      udp:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: UDPRoute
grpcRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web http
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
policies:
  BackendTLSPolicy infra/imported:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackendTrafficPolicy infra/imported:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
tcpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web tcp
tlsRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web tls
udpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web udp
