configs:
  shop/web:
    accessPolicies:
      shop/partners:
        authentication:
        - method:
            clientCertificateOf: Secret/shop/plain
        - method:
            clientCertificateOf: Secret/platform/listed
    authorities:
      Secret/platform/listed: "[1 certificate]"
      Secret/platform/listed/ca.crl: "[1 revocation list]"
      Secret/shop/plain: "[1 certificate]"
    certificates:
      shop/a:
        chain: "[1 certificate]"
        key: "[redacted]"
    listeners:
      bad-depth:
        guards:
          levels:
          - - shop/partners
        hostname: bad-depth.example
        port: 443
        protocol:
          certificates: []
          type: https
      bad-mode:
        guards:
          levels:
          - - shop/partners
        hostname: bad-mode.example
        port: 443
        protocol:
          certificates: []
          type: https
      bad-name:
        guards:
          levels:
          - - shop/partners
        hostname: bad-name.example
        port: 443
        protocol:
          certificates: []
          type: https
      broken-list:
        guards:
          levels:
          - - shop/partners
        hostname: broken-list.example
        port: 443
        protocol:
          certificates: []
          type: https
      covered:
        guards:
          levels:
          - - shop/partners
        hostname: covered.example
        port: 444
        protocol:
          certificates: []
          type: https
      missing:
        guards:
          levels:
          - - shop/partners
        hostname: missing.example
        port: 443
        protocol:
          certificates: []
          type: https
      misspelled:
        guards:
          levels:
          - - shop/partners
        hostname: misspelled.example
        port: 443
        protocol:
          certificates: []
          type: https
      no-ca:
        guards:
          levels:
          - - shop/partners
        hostname: no-ca.example
        port: 443
        protocol:
          certificates: []
          type: https
      no-list:
        guards:
          levels:
          - - shop/partners
        hostname: no-list.example
        port: 443
        protocol:
          certificates: []
          type: https
      no-secret:
        guards:
          levels:
          - - shop/partners
        hostname: no-secret.example
        port: 443
        protocol:
          certificates: []
          type: https
      not-granted:
        guards:
          levels:
          - - shop/partners
        hostname: not-granted.example
        port: 443
        protocol:
          certificates: []
          type: https
      not-https:
        guards:
          levels:
          - - shop/partners
        hostname: not-https.example
        port: 445
        protocol:
          certificates: []
          type: tls
      open:
        guards:
          levels:
          - - shop/partners
        hostname: open.example
        port: 443
        protocol:
          certificates:
          - shop/a
          type: https
      optional:
        guards:
          levels:
          - - shop/partners
        hostname: optional.example
        port: 443
        protocol:
          certificates:
          - shop/a
          clientValidation:
            allowsNone: true
            authorities:
            - Secret/platform/listed
            revocationLists:
            - Secret/platform/listed/ca.crl
          type: https
      required:
        guards:
          levels:
          - - shop/partners
        hostname: required.example
        port: 443
        protocol:
          certificates:
          - shop/a
          clientValidation:
            authorities:
            - Secret/shop/plain
            verifyDepth: 2
          type: https
expiries:
  shop/a: 2082758400
gateways:
  shop/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/ListenersNotValid: Listeners `bad-depth`, `not-granted`, `misspelled`, `missing`, `no-ca`, `broken-list`, `no-list`, `bad-name`, `bad-mode`, `no-secret`, `covered`, `not-https` are not valid: see their conditions"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/ListenersNotResolved: Listeners `not-granted`, `missing`, `no-ca`, `broken-list`, `no-list` have unresolved references: see their conditions"
      postern.dev/AccessPolicyAffected: "True/PolicyAffected: AccessPolicy `shop/partners` applies"
    listeners:
      bad-depth:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `postern.dev/client-verify-depth` in `tls.options` is `two`: use a number from 0 to 255"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      bad-mode:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `postern.dev/client-certificate` in `tls.options` is `on`: use `Required` or `Optional`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      bad-name:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `postern.dev/client-ca-secret` in `tls.options` is `a/b/c`: use `NAME` or `NAMESPACE/NAME`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      broken-list:
        attachedRoutes: 0
        conditions:
          Accepted: "False/NoValidCACertificate: Secret `shop/broken` has no revocation list in ca.crl, or malformed PEM: write the lists as `openssl crl` prints them"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/InvalidCACertificateRef: Secret `shop/broken` has no revocation list in ca.crl, or malformed PEM: write the lists as `openssl crl` prints them"
        supportedKinds: GRPCRoute, HTTPRoute
      covered:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `postern.dev/client-ca-secret` in `tls.options` cannot replace `tls.frontend` of the Gateway, which covers this port: remove it, or use another port"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      missing:
        attachedRoutes: 0
        conditions:
          Accepted: "False/NoValidCACertificate: There is no usable CA certificate: Secret `shop/gone` does not exist: create it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/InvalidCACertificateRef: Secret `shop/gone` does not exist: create it"
        supportedKinds: GRPCRoute, HTTPRoute
      misspelled:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `postern.dev/client-ca` in `tls.options` is not known, so clients would not be checked: use postern.dev/client-ca-secret, postern.dev/client-certificate, postern.dev/client-crl or postern.dev/client-verify-depth"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      no-ca:
        attachedRoutes: 0
        conditions:
          Accepted: "False/NoValidCACertificate: There is no usable CA certificate: Secret `shop/a` has no entry ca.crt: add it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/InvalidCACertificateRef: Secret `shop/a` has no entry ca.crt: add it"
        supportedKinds: GRPCRoute, HTTPRoute
      no-list:
        attachedRoutes: 0
        conditions:
          Accepted: "False/NoValidCACertificate: Secret `shop/plain` has no entry ca.crl: add it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/InvalidCACertificateRef: Secret `shop/plain` has no entry ca.crl: add it"
        supportedKinds: GRPCRoute, HTTPRoute
      no-secret:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `postern.dev/client-certificate` in `tls.options` needs `postern.dev/client-ca-secret`: add that option"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      not-granted:
        attachedRoutes: 0
        conditions:
          Accepted: "False/NoValidCACertificate: There is no usable CA certificate: Secret `platform/other` is in another namespace: create a ReferenceGrant in namespace `platform` that allows Gateways in namespace `shop` to reference it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/RefNotPermitted: Secret `platform/other` is in another namespace: create a ReferenceGrant in namespace `platform` that allows Gateways in namespace `shop` to reference it"
        supportedKinds: GRPCRoute, HTTPRoute
      not-https:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `postern.dev/client-ca-secret` in `tls.options` needs a listener of protocol HTTPS: remove it, or change the protocol"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: TLSRoute
      open:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `open.example`, so clients refuse it: add that name to the certificate in `shop/a`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      optional:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `optional.example`, so clients refuse it: add that name to the certificate in `shop/a`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      required:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `required.example`, so clients refuse it: add that name to the certificate in `shop/a`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
notes:
- "Gateway shop/web: `tls.options` of listener `misspelled` have no effect: postern.dev/client-ca. Postern supports `postern.dev/starttls`, and on listeners that terminate TLS `postern.dev/alpn`, `postern.dev/tls-min-version`, `postern.dev/tls-cipher-suites`, `postern.dev/tls-groups`, `postern.dev/client-crl`, `postern.dev/client-verify-depth`, `postern.dev/client-ca-secret`, `postern.dev/client-certificate`"
policies:
  AccessPolicy shop/partners:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid. Warning: the policy covers TCP, TLS or UDP listeners of Gateway `shop/web`, whose traffic is not subject to `authentication`: only `addresses`, and rules that have only addresses, apply there"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
