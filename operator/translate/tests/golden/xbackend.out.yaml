configs:
  infra/web:
    authorities:
      ConfigMap/infra/ca: "[1 certificate]"
    backends:
      "XBackend/infra/api:443":
        endpoints: []
        externalHostname:
          hostname: api.example.com
          port: 443
        tls:
          authorities:
          - ConfigMap/infra/ca
          clientCertificate: infra/client
          hostname: api.example.com
      "XBackend/infra/plain:8080":
        endpoints: []
        externalHostname:
          hostname: plain.example.com
          port: 8080
      "XBackend/infra/rpc:443":
        endpoints: []
        externalHostname:
          hostname: rpc.example.com
          port: 443
        tls:
          hostname: rpc.example.com
      "infra/api:443":
        endpoints: []
    certificates:
      infra/client:
        chain: "[1 certificate]"
        key: "[redacted]"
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
                backend: XBackend/infra/rpc:443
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
                backend: infra/api:443
              weight: 1
            - protocol: h2c
              target:
                backend: XBackend/infra/api:443
              weight: 1
            filters:
            - backend: XBackend/infra/plain:8080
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
              value: /
expiries:
  infra/client: 2082758400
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
policies:
  XBackend infra/api:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted @2: The backend is valid"
      ResolvedRefs: "True/ResolvedRefs @2: All references are resolved"
  XBackend infra/plain:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The backend is valid"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackend infra/rpc:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The backend is valid"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
