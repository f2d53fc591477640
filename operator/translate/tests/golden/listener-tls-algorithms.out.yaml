configs:
  shop/web:
    certificates:
      shop/a:
        chain: "[1 certificate]"
        key: "[redacted]"
    listeners:
      auto:
        hostname: auto.example
        port: 443
        protocol:
          certificates:
          - shop/a
          type: https
        tls:
          groups:
          - X25519MLKEM768
          - X25519
          - P-256
          - P-384
      bad-version:
        hostname: bad-version.example
        port: 443
        protocol:
          certificates: []
          type: https
      ended:
        port: 444
        protocol:
          certificates:
          - shop/a
          type: tls
        tls:
          minVersion: "1.3"
      modern:
        hostname: modern.example
        port: 443
        protocol:
          certificates:
          - shop/a
          type: https
        tls:
          groups:
          - P-384
          - X25519
          minVersion: "1.3"
      nginx:
        hostname: nginx.example
        port: 443
        protocol:
          certificates:
          - shop/a
          type: https
        tls:
          cipherSuites:
          - TLS_AES_128_GCM_SHA256
          - TLS_AES_256_GCM_SHA384
          - TLS_CHACHA20_POLY1305_SHA256
          - TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384
          - TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384
          groups:
          - X25519MLKEM768
          - P-256
      no-group:
        hostname: no-group.example
        port: 443
        protocol:
          certificates: []
          type: https
      no-suite:
        hostname: no-suite.example
        port: 443
        protocol:
          certificates: []
          type: https
      no-suite-of-group:
        hostname: no-suite-of-group.example
        port: 443
        protocol:
          certificates: []
          type: https
      no-suite-of-key:
        hostname: no-suite-of-key.example
        port: 443
        protocol:
          certificates: []
          type: https
      no-suite-of-version:
        hostname: no-suite-of-version.example
        port: 443
        protocol:
          certificates: []
          type: https
      old-version:
        hostname: old-version.example
        port: 443
        protocol:
          certificates:
          - shop/a
          type: https
      only-hybrid:
        hostname: only-hybrid.example
        port: 443
        protocol:
          certificates:
          - shop/a
          type: https
        tls:
          groups:
          - X25519MLKEM768
      only-tls13-suites:
        hostname: only-tls13-suites.example
        port: 443
        protocol:
          certificates:
          - shop/a
          type: https
        tls:
          cipherSuites:
          - TLS_AES_256_GCM_SHA384
      other-key:
        hostname: other-key.example
        port: 443
        protocol:
          certificates:
          - shop/a
          type: https
        tls:
          cipherSuites:
          - TLS_AES_128_GCM_SHA256
          - TLS_AES_256_GCM_SHA384
          - TLS_CHACHA20_POLY1305_SHA256
          - TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256
      passed:
        port: 445
        protocol:
          type: tlsPassthrough
      unused-suites:
        hostname: unused-suites.example
        port: 443
        protocol:
          certificates:
          - shop/a
          type: https
        tls:
          cipherSuites:
          - TLS_AES_128_GCM_SHA256
          - TLS_AES_256_GCM_SHA384
          - TLS_CHACHA20_POLY1305_SHA256
          - TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256
          minVersion: "1.3"
expiries:
  shop/a: 2082758400
gateways:
  shop/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/ListenersNotValid: Listeners `no-suite-of-group`, `bad-version`, `no-suite`, `no-group`, `no-suite-of-version`, `no-suite-of-key` are not valid: see their conditions"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      auto:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `auto.example`, so clients refuse it: add that name to the certificate in `shop/a`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      bad-version:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `postern.dev/tls-min-version` in `tls.options` is `1.4`: use `1.2` or `1.3`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      ended:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: TLSRoute
      modern:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `modern.example`, so clients refuse it: add that name to the certificate in `shop/a`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      nginx:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `nginx.example`, so clients refuse it: add that name to the certificate in `shop/a`; `postern.dev/tls-groups` has entries that are not supported and are left out: `X448`; `postern.dev/tls-cipher-suites` has entries that are not supported and are left out: `DHE-RSA-AES256-GCM-SHA384`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      no-group:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `postern.dev/tls-groups` in `tls.options` selects nothing that Postern supports: use X25519MLKEM768, X25519, P-256 or P-384"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      no-suite:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `postern.dev/tls-cipher-suites` in `tls.options` selects nothing that Postern supports: use suites with ECDHE and AES-GCM or ChaCha20, such as ECDHE-RSA-AES128-GCM-SHA256"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      no-suite-of-group:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `postern.dev/tls-groups` in `tls.options` has only X25519MLKEM768, which needs TLS 1.3, but `postern.dev/tls-cipher-suites` leaves no suite of it: add X25519"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      no-suite-of-key:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `postern.dev/tls-cipher-suites` in `tls.options` has no suite of TLS 1.2 for the ECDSA key of the certificate, and none of TLS 1.3: add one, such as ECDHE-ECDSA-AES128-GCM-SHA256"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      no-suite-of-version:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `postern.dev/tls-cipher-suites` in `tls.options` leaves no suite of TLS 1.3, which `postern.dev/tls-min-version` requires: add one, such as TLS_AES_128_GCM_SHA256"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      old-version:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `old-version.example`, so clients refuse it: add that name to the certificate in `shop/a`; `postern.dev/tls-min-version` is `1.0`, but versions before TLS 1.2 are never accepted"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      only-hybrid:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `only-hybrid.example`, so clients refuse it: add that name to the certificate in `shop/a`; `postern.dev/tls-groups` has only X25519MLKEM768, which needs TLS 1.3 and a recent processor, so older clients and pods on older nodes fail all handshakes"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      only-tls13-suites:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `only-tls13-suites.example`, so clients refuse it: add that name to the certificate in `shop/a`; `postern.dev/tls-cipher-suites` has no supported suite of TLS 1.2, so clients need TLS 1.3"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      other-key:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `other-key.example`, so clients refuse it: add that name to the certificate in `shop/a`; `postern.dev/tls-cipher-suites` has no suite of TLS 1.2 for the ECDSA key of the certificate, so clients need TLS 1.3: add one, such as ECDHE-ECDSA-AES128-GCM-SHA256"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      passed:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TLSRoute
      unused-suites:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `unused-suites.example`, so clients refuse it: add that name to the certificate in `shop/a`; `postern.dev/tls-cipher-suites` has suites of TLS 1.2, which have no effect because the minimum version is 1.3"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
notes:
- "Gateway shop/web: `tls.options` of listener `passed` have no effect: postern.dev/tls-min-version. Postern supports `postern.dev/starttls`, and on listeners that terminate TLS `postern.dev/alpn`, `postern.dev/tls-min-version`, `postern.dev/tls-cipher-suites`, `postern.dev/tls-groups`, `postern.dev/client-crl`, `postern.dev/client-verify-depth`, `postern.dev/client-ca-secret`, `postern.dev/client-certificate`"
