configs:
  infra/unknown:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/web:
    authorities:
      ConfigMap/infra/ca: "[1 certificate]"
    backends:
      "infra/secure:443":
        endpoints:
        - 10.0.0.1:8443
        tls:
          authorities:
          - ConfigMap/infra/ca
          clientCertificate: infra/a
          hostname: secure.example
      "infra/v1:8080":
        endpoints:
        - 10.0.0.1:3000
    certificates:
      infra/a:
        chain: "[1 certificate]"
        key: "[redacted]"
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
                backend: infra/v1:8080
              weight: 1
            - protocol: http1
              target:
                backend: infra/secure:443
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
expiries:
  infra/a: 2082758400
gateways:
  infra/unknown:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "False/ListenersNotValid: Listener `http` is not valid: see its conditions"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `tls.surprise` of the Gateway is not supported, so this listener is not served: remove it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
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
  BackendTLSPolicy infra/secure:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
