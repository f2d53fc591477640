configs:
  infra/web:
    certificates:
      infra/cert:
        chain: "[1 certificate]"
        key: "[redacted]"
    listeners:
      infra/one/alone:
        hostname: alone.example
        port: 443
        protocol:
          certificates:
          - infra/cert
          type: https
      infra/one/app:
        hostname: app.shop.example
        port: 443
        protocol:
          certificates:
          - infra/cert
          type: https
      infra/two/deep:
        hostname: "*.eu.shop.example"
        port: 443
        protocol:
          certificates:
          - infra/cert
          type: https
      infra/two/deeper:
        hostname: de.eu.shop.example
        port: 443
        protocol:
          certificates:
          - infra/cert
          type: https
      wildcard:
        hostname: "*.shop.example"
        port: 443
        protocol:
          certificates:
          - infra/cert
          type: https
expiries:
  infra/cert: 2082758400
gateways:
  infra/web:
    addresses: "127.0.0.1"
    attachedListenerSets: 2
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      wildcard:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `*.shop.example`, so clients refuse it: add that name to the certificate in `infra/cert`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname overlaps with that of another listener of this Gateway or its ListenerSets, and the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `infra/cert` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
listenerSets:
  infra/one:
    conditions:
      Accepted: "True/Accepted: The ListenerSet and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the listeners"
    listeners:
      alone:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `alone.example`, so clients refuse it: add that name to the certificate in `infra/cert`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `infra/cert` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      app:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `app.shop.example`, so clients refuse it: add that name to the certificate in `infra/cert`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname overlaps with that of another listener of this Gateway or its ListenerSets, and the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `infra/cert` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/two:
    conditions:
      Accepted: "True/Accepted: The ListenerSet and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the listeners"
    listeners:
      deep:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `*.eu.shop.example`, so clients refuse it: add that name to the certificate in `infra/cert`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname overlaps with that of listener `deeper` and of other listeners of this Gateway or its ListenerSets, and the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `infra/cert` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      deeper:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `de.eu.shop.example`, so clients refuse it: add that name to the certificate in `infra/cert`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname overlaps with that of listener `deep` and of other listeners of this Gateway or its ListenerSets, and the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `infra/cert` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
