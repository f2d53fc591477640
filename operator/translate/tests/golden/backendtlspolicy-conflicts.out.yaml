configs:
  infra/web:
    authorities:
      ConfigMap/infra/ca: "[1 certificate]"
    backends:
      "infra/aged:443":
        endpoints:
        - 10.0.0.1:8443
        tls:
          authorities:
          - ConfigMap/infra/ca
          hostname: older.example
      "infra/both:443":
        endpoints:
        - 10.0.0.1:8443
        tls:
          authorities:
          - ConfigMap/infra/ca
          hostname: port.example
      "infra/both:8443":
        endpoints:
        - 10.0.0.1:16443
        tls:
          authorities:
          - ConfigMap/infra/ca
          hostname: all.example
      "infra/port:443":
        endpoints:
        - 10.0.0.1:8443
        tls:
          authorities:
          - ConfigMap/infra/ca
          hostname: first.example
      "infra/port:8443":
        endpoints:
        - 10.0.0.1:16443
      "infra/whole:443":
        endpoints:
        - 10.0.0.1:8443
        tls:
          authorities:
          - ConfigMap/infra/ca
          hostname: first.example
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
                backend: infra/whole:443
              weight: 1
            - protocol: http1
              target:
                backend: infra/port:443
              weight: 1
            - protocol: http1
              target:
                backend: infra/port:8443
              weight: 1
            - protocol: http1
              target:
                backend: infra/both:443
              weight: 1
            - protocol: http1
              target:
                backend: infra/both:8443
              weight: 1
            - protocol: http1
              target:
                backend: infra/aged:443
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
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
policies:
  BackendTLSPolicy infra/aged-1:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/Conflicted: Policy `infra/aged-2` also targets Service `infra/aged`, and takes precedence because it is older or comes first by name: remove one of the two policies"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendTLSPolicy infra/aged-2:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendTLSPolicy infra/both-all:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendTLSPolicy infra/both-port:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendTLSPolicy infra/port-1:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendTLSPolicy infra/port-2:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/Conflicted: Policy `infra/port-1` also targets port `https-1` of Service `infra/port`, and takes precedence because it is older or comes first by name: remove one of the two policies"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendTLSPolicy infra/whole-1:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendTLSPolicy infra/whole-2:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/Conflicted: Policy `infra/whole-1` also targets Service `infra/whole`, and takes precedence because it is older or comes first by name: remove one of the two policies"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
