configs:
  infra/web:
    authorities:
      "ClusterTrustBundle/example.com:internal:v1": "[1 certificate]"
    backends:
      "XBackend/infra/api:443":
        endpoints: []
        externalHostname:
          hostname: api.example.com
          port: 443
        tls:
          authorities:
          - ClusterTrustBundle/example.com:internal:v1
          hostname: api.example.com
      "infra/app:443":
        endpoints:
        - 10.0.0.1:8443
        tls:
          authorities:
          - ClusterTrustBundle/example.com:internal:v1
          hostname: app.example
    certificates:
      infra/cert:
        chain: "[1 certificate]"
        key: "[redacted]"
    listeners:
      https:
        port: 443
        protocol:
          certificates:
          - infra/cert
          clientValidation:
            authorities:
            - ClusterTrustBundle/example.com:internal:v1
          type: https
    routes:
      HTTPRoute/infra/app:
        attachments:
        - listener: https
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/app:443
              weight: 1
            - protocol: http1
              target:
                backend: XBackend/infra/api:443
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
expiries:
  infra/cert: 2082758400
gateways:
  infra/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      https:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `infra/cert` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
policies:
  BackendTLSPolicy infra/app:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackend infra/api:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The backend is valid"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
