configs:
  infra/other:
    authorities:
      ConfigMap/infra/ca: "[1 certificate]"
      ConfigMap/infra/next-ca: "[1 certificate]"
    backends:
      "infra/names:443":
        endpoints: []
        tls:
          authorities:
          - ConfigMap/infra/ca
          hostname: names.example
          subjectAltNames:
          - type: uri
            value: spiffe://names.example/cart
          - type: hostname
            value: "*.names.example"
      "infra/secure:443":
        endpoints:
        - 10.0.0.1:8443
        tls:
          authorities:
          - ConfigMap/infra/ca
          - ConfigMap/infra/next-ca
          hostname: secure.example
      "infra/secure:80":
        endpoints:
        - 10.0.0.1:8080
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
                backend: infra/secure:443
              weight: 1
            - protocol: http1
              target:
                backend: infra/secure:80
              weight: 1
            filters:
            - backend: infra/names:443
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
  infra/web:
    authorities:
      ConfigMap/infra/ca: "[1 certificate]"
      ConfigMap/infra/next-ca: "[1 certificate]"
    backends:
      "infra/names:443":
        endpoints: []
        tls:
          authorities:
          - ConfigMap/infra/ca
          hostname: names.example
          subjectAltNames:
          - type: uri
            value: spiffe://names.example/cart
          - type: hostname
            value: "*.names.example"
      "infra/public:443":
        endpoints: []
        tls:
          hostname: api.example.com
      "infra/secure:443":
        endpoints:
        - 10.0.0.1:8443
        tls:
          authorities:
          - ConfigMap/infra/ca
          - ConfigMap/infra/next-ca
          hostname: secure.example
      "infra/secure:80":
        endpoints:
        - 10.0.0.1:8080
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
                backend: infra/public:443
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
                backend: infra/secure:443
              weight: 1
            - protocol: http1
              target:
                backend: infra/secure:80
              weight: 1
            filters:
            - backend: infra/names:443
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
gateways:
  infra/other:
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
    parent: Gateway infra/other
notes:
- "BackendTLSPolicy elsewhere/secure: the target Service `elsewhere/secure` does not exist, so it has no effect"
- "BackendTLSPolicy infra/public: `options` have no effect: example.com/min-version"
- "BackendTLSPolicy infra/unused: the target Bucket of group `example.com` has no effect: only core Services and ServiceImports are supported as targets"
- "BackendTLSPolicy infra/unused: the target Service `infra/publik` does not exist, so it has no effect; did you mean `public`?"
policies:
  BackendTLSPolicy infra/names:
  - ancestor: Gateway infra/other
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendTLSPolicy infra/public:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendTLSPolicy infra/secure:
  - ancestor: Gateway infra/other
    conditions:
      Accepted: "True/Accepted @3: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs @3: All references are resolved"
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted @3: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs @3: All references are resolved"
