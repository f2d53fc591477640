configs:
  infra/web:
    listeners:
      infra/extra/tls:
        hostname: tls.example
        port: 443
        protocol:
          certificates: []
          type: tls
      own:
        hostname: gateway.example
        port: 80
        protocol:
          type: http
gateways:
  infra/web:
    addresses: "127.0.0.1"
    attachedListenerSets: 0
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      own:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
listenerSets:
  infra/extra:
    conditions:
      Accepted: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
      Programmed: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
    listeners:
      tls:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: None of the route kinds in `allowedRoutes.kinds` is supported by this listener: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidRouteKinds: A listener with protocol TLS does not support routes of kind HTTPRoute: use TLSRoute"
        supportedKinds: ""
