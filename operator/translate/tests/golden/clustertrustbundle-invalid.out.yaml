configs:
  infra/web:
    authorities:
      ClusterTrustBundle/good: "[1 certificate]"
    backends:
      "infra/empty:443":
        endpoints: []
        fault:
          message: "There is no usable CA certificate: ClusterTrustBundle `empty` has no certificate in spec.trustBundle: add the CA certificate in PEM format"
          reason: NoValidCACertificate
      "infra/malformed:443":
        endpoints: []
        fault:
          message: "There is no usable CA certificate: ClusterTrustBundle `malformed` holds malformed PEM in spec.trustBundle: a certificate is not valid base64"
          reason: NoValidCACertificate
      "infra/missing:443":
        endpoints: []
        fault:
          message: "There is no usable CA certificate: ClusterTrustBundle `missing` does not exist: create it"
          reason: NoValidCACertificate
    certificates:
      infra/cert:
        chain: "[1 certificate]"
        key: "[redacted]"
    listeners:
      https:
        port: 443
        protocol:
          certificates: []
          type: https
      partly:
        port: 8443
        protocol:
          certificates:
          - infra/cert
          clientValidation:
            authorities:
            - ClusterTrustBundle/good
          type: https
    routes:
      HTTPRoute/infra/app:
        attachments:
        - listener: partly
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
                backend: infra/empty:443
              weight: 1
            - protocol: http1
              target:
                backend: infra/malformed:443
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
      Accepted: "True/ListenersNotValid: Listener `https` is not valid: see its conditions"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/ListenersNotResolved: Listeners `https`, `partly` have unresolved references: see their conditions"
    listeners:
      https:
        attachedRoutes: 1
        conditions:
          Accepted: "False/NoValidCACertificate: There is no usable CA certificate: ClusterTrustBundle `missing` does not exist: create it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/InvalidCACertificateRef: ClusterTrustBundle `missing` does not exist: create it"
        supportedKinds: GRPCRoute, HTTPRoute
      partly:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "False/InvalidCACertificateRef: ClusterTrustBundle `good` is cluster-scoped: remove `namespace` from the reference"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
policies:
  BackendTLSPolicy infra/empty:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/NoValidCACertificate: There is no usable CA certificate: ClusterTrustBundle `empty` has no certificate in spec.trustBundle: add the CA certificate in PEM format"
      ResolvedRefs: "False/InvalidCACertificateRef: ClusterTrustBundle `empty` has no certificate in spec.trustBundle: add the CA certificate in PEM format"
  BackendTLSPolicy infra/malformed:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/NoValidCACertificate: There is no usable CA certificate: ClusterTrustBundle `malformed` holds malformed PEM in spec.trustBundle: a certificate is not valid base64"
      ResolvedRefs: "False/InvalidCACertificateRef: ClusterTrustBundle `malformed` holds malformed PEM in spec.trustBundle: a certificate is not valid base64"
  BackendTLSPolicy infra/missing:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/NoValidCACertificate: There is no usable CA certificate: ClusterTrustBundle `missing` does not exist: create it"
      ResolvedRefs: "False/InvalidCACertificateRef: ClusterTrustBundle `missing` does not exist: create it"
