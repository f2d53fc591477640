configs:
  infra/tuned: {}
  infra/web:
    backends:
      "infra/tls:443":
        endpoints: []
        fault:
          message: "There is no usable CA certificate: ClusterTrustBundle `corporate` cannot be read: grant the operator RBAC permission to list and watch this kind"
          reason: NoValidCACertificate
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
                invalid:
                  message: "XBackend `infra/api` cannot be read: grant the operator RBAC permission to list and watch this kind"
                  reason: BackendNotFound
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
              target:
                backend: infra/tls:443
              weight: 1
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /tls
gateways:
  infra/tuned:
    addresses: ""
    conditions:
      Accepted: "False/InvalidParameters: PosternParameters `infra/two-pods` cannot be read: grant the operator RBAC permission to list and watch this kind"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The Gateway is not accepted: see its condition Accepted"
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
      ResolvedRefs: "False/BackendNotFound: Rule 0: XBackend `infra/api` cannot be read: grant the operator RBAC permission to list and watch this kind"
    parent: Gateway infra/web
policies:
  BackendTLSPolicy infra/tls:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/NoValidCACertificate: There is no usable CA certificate: ClusterTrustBundle `corporate` cannot be read: grant the operator RBAC permission to list and watch this kind"
      ResolvedRefs: "False/InvalidCACertificateRef: ClusterTrustBundle `corporate` cannot be read: grant the operator RBAC permission to list and watch this kind"
