configs:
  infra/web:
    backends:
      "infra/v1:8080":
        endpoints:
        - 10.0.0.1:3000
    certificates:
      infra/a:
        chain: "[1 certificate]"
        key: "[redacted]"
    listeners:
      filtered:
        hostname: filtered.example.org
        port: 80
        protocol:
          type: http
      fine:
        hostname: "*.example.org"
        port: 443
        protocol:
          certificates:
          - infra/a
          type: https
      mtls:
        hostname: secret.example.org
        port: 443
        protocol:
          certificates: []
          type: https
      passthrough:
        hostname: through.example.org
        port: 443
        protocol:
          certificates: []
          type: https
      tls-on-http:
        hostname: odd.example.org
        port: 80
        protocol:
          type: http
    routes:
      HTTPRoute/infra/app:
        attachments:
        - listener: fine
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
  infra/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/ListenersNotValid: Listeners `mtls`, `passthrough`, `filtered`, `tls-on-http` are not valid: see their conditions"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/ListenersNotResolved: Listener `passthrough` has unresolved references: see its conditions"
    listeners:
      filtered:
        attachedRoutes: 1
        conditions:
          Accepted: "False/UnsupportedValue: `filters.connections` is not supported, so this listener is not served: remove it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      fine:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `*.example.org`, so clients refuse it: add that name to the certificate in `infra/a`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname overlaps with that of listener `mtls`, `passthrough`, and the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `infra/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      mtls:
        attachedRoutes: 1
        conditions:
          Accepted: "False/UnsupportedValue: `tls.frontendValidation` is not supported, so this listener is not served: remove it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname overlaps with that of listener `fine`, and the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `infra/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      passthrough:
        attachedRoutes: 1
        conditions:
          Accepted: "False/UnsupportedValue: The tls.mode `Passthrough` is not supported for protocol HTTPS: use Terminate"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingHostnames: The hostname overlaps with that of listener `fine`: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/InvalidCertificateRef: Protocol HTTPS needs a certificate: name a Secret in `tls.certificateRefs`"
        supportedKinds: GRPCRoute, HTTPRoute
      tls-on-http:
        attachedRoutes: 1
        conditions:
          Accepted: "False/UnsupportedValue: `tls` on a listener of protocol HTTP is not supported, so this listener is not served: remove it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
