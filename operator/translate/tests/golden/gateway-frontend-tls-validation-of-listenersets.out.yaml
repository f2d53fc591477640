configs:
  infra/web:
    authorities:
      ConfigMap/infra/ca: "[1 certificate]"
    certificates:
      guests/cert:
        chain: "[1 certificate]"
        key: "[redacted]"
    listeners:
      guests/guest/https:
        hostname: guest.example
        port: 443
        protocol:
          certificates:
          - guests/cert
          clientValidation:
            authorities:
            - ConfigMap/infra/ca
          type: https
      guests/guest/refused:
        hostname: guest.example
        port: 8443
        protocol:
          certificates: []
          type: https
      http:
        port: 80
        protocol:
          type: http
      infra/own/refused:
        hostname: own.example
        port: 8443
        protocol:
          certificates: []
          type: https
expiries:
  guests/cert: 2082758400
gateways:
  infra/web:
    addresses: "127.0.0.1"
    attachedListenerSets: 1
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/ListenersNotResolved: ConfigMap `infra/nowhere` does not exist: create it"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
listenerSets:
  guests/guest:
    conditions:
      Accepted: "True/ListenersNotValid: Listener `refused` is not valid: see its conditions"
      Programmed: "True/Programmed: The data plane is serving the listeners"
    listeners:
      https:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `guests/cert` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      refused:
        attachedRoutes: 0
        conditions:
          Accepted: "False/NoValidCACertificate: Client certificate validation in `tls.frontend` of Gateway `infra/web` cannot be applied: see the conditions of the Gateway"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/InvalidCACertificateRef: Client certificate validation in `tls.frontend` of Gateway `infra/web` cannot be applied: see the conditions of the Gateway"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/own:
    conditions:
      Accepted: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
      Programmed: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
    listeners:
      refused:
        attachedRoutes: 0
        conditions:
          Accepted: "False/NoValidCACertificate: There is no usable CA certificate: ConfigMap `infra/nowhere` does not exist: create it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "False/RefNotPermitted: Secret `guests/cert` is in another namespace: create a ReferenceGrant in namespace `guests` that allows ListenerSets in namespace `infra` to reference it"
        supportedKinds: GRPCRoute, HTTPRoute
