configs:
  infra/web:
    certificates:
      secrets/cert:
        chain: "[1 certificate]"
        key: "[redacted]"
    listeners:
      infra/granted/https:
        hostname: granted.example
        port: 443
        protocol:
          certificates:
          - secrets/cert
          type: https
      other/refused/https:
        hostname: refused.example
        port: 443
        protocol:
          certificates: []
          type: https
      own:
        hostname: gateway.example
        port: 443
        protocol:
          certificates:
          - secrets/cert
          type: https
expiries:
  secrets/cert: 2082758400
gateways:
  infra/web:
    addresses: "127.0.0.1"
    attachedListenerSets: 1
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      own:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `gateway.example`, so clients refuse it: add that name to the certificate in `secrets/cert`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `secrets/cert` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
listenerSets:
  infra/granted:
    conditions:
      Accepted: "True/Accepted: The ListenerSet and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the listeners"
    listeners:
      https:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `granted.example`, so clients refuse it: add that name to the certificate in `secrets/cert`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          OverlappingTLSConfig: "True/OverlappingCertificates: The hostname is distinct. Warning: the certificate for `a.example` overlaps with that of another listener on this port: if a client reuses a connection to one listener for a host of the other, it gets status 421"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `secrets/cert` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
  other/refused:
    conditions:
      Accepted: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
      Programmed: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
    listeners:
      https:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener has no certificate, so it refuses every connection: see the condition ResolvedRefs"
          ResolvedRefs: "False/RefNotPermitted: Secret `secrets/cert` is in another namespace: create a ReferenceGrant in namespace `secrets` that allows ListenerSets in namespace `other` to reference it"
        supportedKinds: GRPCRoute, HTTPRoute
