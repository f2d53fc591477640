configs:
  infra/web:
    backends:
      "infra/s:1":
        endpoints: []
      "infra/s:2":
        endpoints: []
      "infra/s:5":
        endpoints: []
      "infra/s:6":
        endpoints: []
      "infra/s:9":
        endpoints: []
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
                backend: infra/s:1
              weight: 1
            - protocol: http1
              target:
                backend: infra/s:2
              weight: 1
            - protocol: http1
              target:
                invalid:
                  message: "Port 3 of Service `infra/s` has appProtocol `https`, which requires TLS: create a BackendTLSPolicy for it"
                  reason: UnsupportedProtocol
              weight: 1
            - protocol: http1
              target:
                invalid:
                  message: "Port 4 of Service `infra/s` has appProtocol `HTTPS`, which requires TLS: create a BackendTLSPolicy for it"
                  reason: UnsupportedProtocol
              weight: 1
            - protocol: h2c
              target:
                backend: infra/s:5
              weight: 1
            - protocol: http1
              target:
                backend: infra/s:6
              weight: 1
            - protocol: http1
              target:
                invalid:
                  message: "Port 7 of Service `infra/s` has appProtocol `kubernetes.io/wss`, which requires TLS: create a BackendTLSPolicy for it"
                  reason: UnsupportedProtocol
              weight: 1
            - protocol: http1
              target:
                invalid:
                  message: "Port 8 of Service `infra/s` has the unsupported appProtocol `example.com/magic`: use http, kubernetes.io/ws, kubernetes.io/h2c or postern.dev/proxy-v2"
                  reason: UnsupportedProtocol
              weight: 1
            - protocol: h2c
              target:
                backend: infra/s:9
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
      ResolvedRefs: "False/UnsupportedProtocol: Rule 0: Port 3 of Service `infra/s` has appProtocol `https`, which requires TLS: create a BackendTLSPolicy for it; rule 0: Port 4 of Service `infra/s` has appProtocol `HTTPS`, which requires TLS: create a BackendTLSPolicy for it; rule 0: Port 7 of Service `infra/s` has appProtocol `kubernetes.io/wss`, which requires TLS: create a BackendTLSPolicy for it; rule 0: Port 8 of Service `infra/s` has the unsupported appProtocol `example.com/magic`: use http, kubernetes.io/ws, kubernetes.io/h2c or postern.dev/proxy-v2"
    parent: Gateway infra/web
