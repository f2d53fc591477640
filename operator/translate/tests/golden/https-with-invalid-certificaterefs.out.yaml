configs:
  infra/web:
    certificates:
      infra/a:
        chain: "[1 certificate]"
        key: "[redacted]"
    listeners:
      entry:
        port: 1007
        protocol:
          certificates: []
          type: https
      group:
        port: 1001
        protocol:
          certificates: []
          type: https
      key:
        port: 1004
        protocol:
          certificates: []
          type: https
      kind:
        port: 1002
        protocol:
          certificates: []
          type: https
      malformed:
        port: 1003
        protocol:
          certificates: []
          type: https
      mismatch:
        port: 1005
        protocol:
          certificates: []
          type: https
      none:
        port: 1008
        protocol:
          certificates: []
          type: https
      one-good:
        port: 1009
        protocol:
          certificates:
          - infra/a
          type: https
      type:
        port: 1006
        protocol:
          certificates: []
          type: https
expiries:
  infra/a: 2082758400
gateways:
  infra/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/ListenersNotResolved: Listeners `group`, `kind`, `malformed`, `key`, `mismatch`, `type`, `entry`, `none`, `one-good` have unresolved references: see their conditions"
    listeners:
      entry:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener has no certificate, so it refuses every connection: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidCertificateRef: Secret `infra/entry` has no entry tls.key: add it"
        supportedKinds: GRPCRoute, HTTPRoute
      group:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener has no certificate, so it refuses every connection: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidCertificateRef: The certificate reference names Secret `a` of group `wrong.group.company.io`: refer to a Secret, and leave out `group`"
        supportedKinds: GRPCRoute, HTTPRoute
      key:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener has no certificate, so it refuses every connection: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidCertificateRef: Secret `infra/key` holds no PEM private key in tls.key"
        supportedKinds: GRPCRoute, HTTPRoute
      kind:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener has no certificate, so it refuses every connection: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidCertificateRef: The certificate reference names ConfigMap `a`: refer to a Secret, and leave out `group`"
        supportedKinds: GRPCRoute, HTTPRoute
      malformed:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener has no certificate, so it refuses every connection: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidCertificateRef: Secret `infra/malformed` holds no PEM certificate in tls.crt"
        supportedKinds: GRPCRoute, HTTPRoute
      mismatch:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener has no certificate, so it refuses every connection: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidCertificateRef: Secret `infra/mismatch` holds a private key that does not match the certificate: put the key for tls.crt into tls.key"
        supportedKinds: GRPCRoute, HTTPRoute
      none:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener has no certificate, so it refuses every connection: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidCertificateRef: Protocol HTTPS needs a certificate: name a Secret in `tls.certificateRefs`"
        supportedKinds: GRPCRoute, HTTPRoute
      one-good:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "False/InvalidCertificateRef: Secret `infra/missing` does not exist: create it"
        supportedKinds: GRPCRoute, HTTPRoute
      type:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener has no certificate, so it refuses every connection: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidCertificateRef: Secret `infra/type` is of type `example.com/other`: use kubernetes.io/tls"
        supportedKinds: GRPCRoute, HTTPRoute
notes:
- "Gateway infra/web: `tls.options` of listener `none` have no effect: example.com/x"
