configs:
  infra/web:
    backends:
      "infra/missing:443":
        endpoints: []
        fault:
          message: "There is no usable CA certificate: ClusterTrustBundle `missing` cannot be read, because this kind is not enabled in the cluster: enable it, or use a core ConfigMap"
          reason: NoValidCACertificate
      "infra/plain:80":
        endpoints: []
    listeners:
      http:
        port: 80
        protocol:
          type: http
      https:
        port: 443
        protocol:
          certificates: []
          type: https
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
                backend: infra/missing:443
              weight: 1
            - protocol: http1
              target:
                backend: infra/plain:80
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
      Accepted: "True/ListenersNotValid: Listener `https` is not valid: see its conditions"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/ListenersNotResolved: Listener `https` has unresolved references: see its conditions"
    listeners:
      http:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      https:
        attachedRoutes: 1
        conditions:
          Accepted: "False/NoValidCACertificate: There is no usable CA certificate: ClusterTrustBundle `missing` cannot be read, because this kind is not enabled in the cluster: enable it, or use a core ConfigMap"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/InvalidCACertificateKind: ClusterTrustBundle `missing` cannot be read, because this kind is not enabled in the cluster: enable it, or use a core ConfigMap"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
policies:
  BackendTLSPolicy infra/missing:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/NoValidCACertificate: There is no usable CA certificate: ClusterTrustBundle `missing` cannot be read, because this kind is not enabled in the cluster: enable it, or use a core ConfigMap"
      ResolvedRefs: "False/InvalidKind: ClusterTrustBundle `missing` cannot be read, because this kind is not enabled in the cluster: enable it, or use a core ConfigMap"
