configs:
  shop/web:
    authorities:
      ConfigMap/shop/broken: "[1 certificate]"
      ConfigMap/shop/listed: "[1 certificate]"
      ConfigMap/shop/listed/ca.crl: "[1 revocation list]"
      ConfigMap/shop/plain: "[1 certificate]"
    certificates:
      shop/a:
        chain: "[1 certificate]"
        key: "[redacted]"
    listeners:
      bad-value:
        port: 448
        protocol:
          certificates: []
          type: https
      broken:
        hostname: a.example
        port: 445
        protocol:
          certificates: []
          type: https
      broken-by-default:
        hostname: d.example
        port: 445
        protocol:
          certificates: []
          type: https
      by-default:
        hostname: c.example
        port: 443
        protocol:
          certificates:
          - shop/a
          clientValidation:
            authorities:
            - ConfigMap/shop/listed
            - ConfigMap/shop/plain
            revocationLists:
            - ConfigMap/shop/listed/ca.crl
          type: https
      checked:
        hostname: a.example
        port: 443
        protocol:
          certificates:
          - shop/a
          clientValidation:
            authorities:
            - ConfigMap/shop/listed
            - ConfigMap/shop/plain
            revocationLists:
            - ConfigMap/shop/listed/ca.crl
          type: https
      ignoring:
        hostname: b.example
        port: 445
        protocol:
          certificates:
          - shop/a
          clientValidation:
            authorities:
            - ConfigMap/shop/listed
            - ConfigMap/shop/broken
          type: https
      missing:
        port: 444
        protocol:
          certificates: []
          type: https
      no-pem:
        port: 446
        protocol:
          certificates: []
          type: https
      no-validation:
        port: 447
        protocol:
          certificates: []
          type: https
      tenant/more/broken:
        hostname: c.example
        port: 445
        protocol:
          certificates: []
          type: https
      unchecked:
        hostname: b.example
        port: 443
        protocol:
          certificates:
          - shop/a
          clientValidation:
            authorities:
            - ConfigMap/shop/listed
            - ConfigMap/shop/plain
          type: https
      without-lists:
        hostname: a.example
        port: 444
        protocol:
          certificates:
          - shop/a
          clientValidation:
            authorities:
            - ConfigMap/shop/plain
          type: https
expiries:
  shop/a: 2082758400
gateways:
  shop/web:
    addresses: "127.0.0.1"
    attachedListenerSets: 0
    conditions:
      Accepted: "True/ListenersNotValid: Listeners `missing`, `broken`, `broken-by-default`, `no-pem`, `no-validation`, `bad-value` are not valid: see their conditions"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/ListenersNotResolved: Listeners `missing`, `broken`, `broken-by-default`, `no-pem` have unresolved references: see their conditions"
    listeners:
      bad-value:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `postern.dev/client-crl` in `tls.options` is `yes`: use `true` or `false`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      broken:
        attachedRoutes: 0
        conditions:
          Accepted: "False/NoValidCACertificate: ConfigMap `shop/broken` has a list in ca.crl (number 1) that is malformed or has no `nextUpdate`: issue it again"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/InvalidCACertificateRef: ConfigMap `shop/broken` has a list in ca.crl (number 1) that is malformed or has no `nextUpdate`: issue it again"
        supportedKinds: GRPCRoute, HTTPRoute
      broken-by-default:
        attachedRoutes: 0
        conditions:
          Accepted: "False/NoValidCACertificate: ConfigMap `shop/broken` has a list in ca.crl (number 1) that is malformed or has no `nextUpdate`: issue it again"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/InvalidCACertificateRef: ConfigMap `shop/broken` has a list in ca.crl (number 1) that is malformed or has no `nextUpdate`: issue it again"
        supportedKinds: GRPCRoute, HTTPRoute
      by-default:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `c.example`, so clients refuse it: add that name to the certificate in `shop/a`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      checked:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      ignoring:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `b.example`, so clients refuse it: add that name to the certificate in `shop/a`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      missing:
        attachedRoutes: 0
        conditions:
          Accepted: "False/NoValidCACertificate: No ConfigMap in `caCertificateRefs` has the entry ca.crl: add the revocation lists in PEM format"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname overlaps with that of listener `without-lists`, and the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/InvalidCACertificateRef: No ConfigMap in `caCertificateRefs` has the entry ca.crl: add the revocation lists in PEM format"
        supportedKinds: GRPCRoute, HTTPRoute
      no-pem:
        attachedRoutes: 0
        conditions:
          Accepted: "False/NoValidCACertificate: ConfigMap `shop/text` has no revocation list in ca.crl, or malformed PEM: write the lists as `openssl crl` prints them"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/InvalidCACertificateRef: ConfigMap `shop/text` has no revocation list in ca.crl, or malformed PEM: write the lists as `openssl crl` prints them"
        supportedKinds: GRPCRoute, HTTPRoute
      no-validation:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `postern.dev/client-crl` in `tls.options` needs an HTTPS listener on a port that validates clients: set `tls.frontend` of the Gateway, or remove the option"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      unchecked:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `b.example`, so clients refuse it: add that name to the certificate in `shop/a`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      without-lists:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname overlaps with that of listener `missing`, and the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
listenerSets:
  tenant/more:
    conditions:
      Accepted: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
      Programmed: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
    listeners:
      broken:
        attachedRoutes: 0
        conditions:
          Accepted: "False/NoValidCACertificate: The revocation lists of Gateway `shop/web` are missing or cannot be read: ask its owner to check ca.crl beside the CA certificates of `tls.frontend`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/InvalidCACertificateRef: The revocation lists of Gateway `shop/web` are missing or cannot be read: ask its owner to check ca.crl beside the CA certificates of `tls.frontend`"
        supportedKinds: GRPCRoute, HTTPRoute
