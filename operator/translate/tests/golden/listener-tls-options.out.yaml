configs:
  shop/data:
    certificates:
      shop/end:
        chain: "[1 certificate]"
        key: "[redacted]"
    listeners:
      alpn:
        alpn:
        - h2
        - http/1.1
        hostname: alpn.example
        port: 443
        protocol:
          certificates:
          - shop/end
          type: tls
      empty-name:
        port: 444
        protocol:
          certificates: []
          type: tls
      http1-only:
        alpn:
        - http/1.1
        hostname: web.example
        port: 443
        protocol:
          certificates:
          - shop/end
          type: https
      not-http:
        port: 445
        protocol:
          certificates: []
          type: https
      postgres-passed:
        hostname: passed.example
        port: 443
        protocol:
          type: tlsPassthrough
        starttls: postgresql
      shop/more/postgres-ended:
        hostname: ended.example
        port: 443
        protocol:
          certificates:
          - shop/end
          type: tls
        starttls: postgresql
      shop/more/smtp:
        port: 25
        protocol:
          certificates: []
          type: tls
      starttls-of-https:
        port: 446
        protocol:
          certificates: []
          type: https
expiries:
  shop/end: 2082758400
gateways:
  shop/data:
    addresses: "127.0.0.1"
    attachedListenerSets: 1
    conditions:
      Accepted: "True/ListenersNotValid: Listeners `empty-name`, `not-http`, `starttls-of-https` are not valid: see their conditions"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      alpn:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `alpn.example`, so clients refuse it: add that name to the certificate in `shop/end`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/end` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: TLSRoute
      empty-name:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `postern.dev/alpn` in `tls.options` is `h2,`: list 1 to 16 comma-separated protocol names, such as `h2,http/1.1`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/end` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: TLSRoute
      http1-only:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `web.example`, so clients refuse it: add that name to the certificate in `shop/end`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/end` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      not-http:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `postern.dev/alpn` in `tls.options` has `mqtt`, which an HTTPS listener does not support: use h2, http/1.1 or http/1.0"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/end` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      postgres-passed:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TLSRoute
      starttls-of-https:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `postern.dev/starttls` in `tls.options` needs a listener of protocol TLS: remove it, or change the protocol"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/end` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
listenerSets:
  shop/more:
    conditions:
      Accepted: "True/ListenersNotValid: Listener `smtp` is not valid: see its conditions"
      Programmed: "True/Programmed: The data plane is serving the listeners"
    listeners:
      postgres-ended:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `ended.example`, so clients refuse it: add that name to the certificate in `shop/end`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/end` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: TLSRoute
      smtp:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `postern.dev/starttls` in `tls.options` is `smtp`: use `postgresql`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TLSRoute
notes:
- "Gateway shop/data: `tls.options` of listener `postgres-passed` have no effect: postern.dev/alpn. Postern supports `postern.dev/starttls`, and on listeners that terminate TLS `postern.dev/alpn`, `postern.dev/tls-min-version`, `postern.dev/tls-cipher-suites`, `postern.dev/tls-groups`, `postern.dev/client-crl`, `postern.dev/client-verify-depth`, `postern.dev/client-ca-secret`, `postern.dev/client-certificate`"
- "ListenerSet shop/more: `tls.options` of listener `postgres-ended` have no effect: postern.dev/start-tls. Postern supports `postern.dev/starttls`, and on listeners that terminate TLS `postern.dev/alpn`, `postern.dev/tls-min-version`, `postern.dev/tls-cipher-suites`, `postern.dev/tls-groups`, `postern.dev/client-crl`, `postern.dev/client-verify-depth`, `postern.dev/client-ca-secret`, `postern.dev/client-certificate`"
