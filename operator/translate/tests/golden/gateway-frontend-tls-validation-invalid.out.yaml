configs:
  infra/default:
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
  infra/web:
    authorities:
      ConfigMap/infra/ca: "[1 certificate]"
    backends:
      "infra/v1:8080":
        endpoints:
        - 10.0.0.1:16080
    certificates:
      infra/a:
        chain: "[1 certificate]"
        key: "[redacted]"
    listeners:
      grant-missing:
        port: 6443
        protocol:
          certificates: []
          type: https
      https:
        port: 443
        protocol:
          certificates:
          - infra/a
          clientValidation:
            authorities:
            - ConfigMap/infra/ca
          type: https
      invalid-kind:
        port: 8443
        protocol:
          certificates: []
          type: https
      mode:
        port: 5443
        protocol:
          certificates: []
          type: https
      unresolved:
        port: 7443
        protocol:
          certificates: []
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
                backend: infra/v1:8080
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
  infra/default:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/ListenersNotValid: Listener `https` is not valid: see its conditions"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/ListenersNotResolved: Listener `https` has unresolved references: see its conditions"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      https:
        attachedRoutes: 0
        conditions:
          Accepted: "False/NoValidCACertificate: There is no usable CA certificate: ConfigMap `infra/nowhere` does not exist: create it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/InvalidCACertificateRef: ConfigMap `infra/nowhere` does not exist: create it"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/ListenersNotValid: Listeners `unresolved`, `invalid-kind`, `grant-missing`, `mode` are not valid: see their conditions"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/ListenersNotResolved: Listeners `unresolved`, `invalid-kind`, `grant-missing` have unresolved references: see their conditions"
    listeners:
      grant-missing:
        attachedRoutes: 1
        conditions:
          Accepted: "False/NoValidCACertificate: There is no usable CA certificate: ConfigMap `trust/shared` is in another namespace: create a ReferenceGrant in namespace `trust` that allows Gateways in namespace `infra` to reference it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/RefNotPermitted: ConfigMap `trust/shared` is in another namespace: create a ReferenceGrant in namespace `trust` that allows Gateways in namespace `infra` to reference it"
        supportedKinds: GRPCRoute, HTTPRoute
      https:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `infra/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      invalid-kind:
        attachedRoutes: 1
        conditions:
          Accepted: "False/NoValidCACertificate: There is no usable CA certificate: Service `v1` cannot hold CA certificates: use a core ConfigMap or a ClusterTrustBundle"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/InvalidCACertificateKind: Service `v1` cannot hold CA certificates: use a core ConfigMap or a ClusterTrustBundle"
        supportedKinds: GRPCRoute, HTTPRoute
      mode:
        attachedRoutes: 1
        conditions:
          Accepted: "False/UnsupportedValue: The mode `AllowFriends` in `tls.frontend` of the Gateway is not supported: use AllowValidOnly or AllowInsecureFallback"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `infra/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      unresolved:
        attachedRoutes: 1
        conditions:
          Accepted: "False/NoValidCACertificate: There is no usable CA certificate: ConfigMap `infra/nowhere` does not exist: create it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/InvalidCACertificateRef: ConfigMap `infra/nowhere` does not exist: create it"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
