configs:
  infra/web:
    authorities:
      ConfigMap/infra/ca: "[1 certificate]"
    certificates:
      team/cert:
        chain: "[1 certificate]"
        key: "[redacted]"
    listeners:
      http:
        port: 80
        protocol:
          type: http
      team/extra/open:
        port: 8443
        protocol:
          certificates:
          - team/cert
          type: https
      team/extra/validated:
        port: 443
        protocol:
          certificates:
          - team/cert
          clientValidation:
            authorities:
            - ConfigMap/infra/ca
          type: https
expiries:
  team/cert: 2082758400
gateways:
  infra/web:
    addresses: "127.0.0.1"
    attachedListenerSets: 1
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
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
  team/extra:
    conditions:
      Accepted: "True/Accepted: The ListenerSet and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the listeners"
    listeners:
      open:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `team/cert` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      validated:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `team/cert` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
