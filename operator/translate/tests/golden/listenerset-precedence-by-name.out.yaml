configs:
  infra/web:
    listeners:
      one-more/extra/http:
        hostname: shared.example
        port: 80
        protocol:
          type: http
      own:
        port: 81
        protocol:
          type: http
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
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
listenerSets:
  one-more/extra:
    conditions:
      Accepted: "True/Accepted: The ListenerSet and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the listeners"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  one/extra:
    conditions:
      Accepted: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
      Programmed: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "False/HostnameConflict: Port 80 with hostname `shared.example` is also used by a listener of an older ListenerSet in another namespace: give each listener its own hostname or port"
          Conflicted: "True/HostnameConflict: Port 80 with hostname `shared.example` is also used by a listener of an older ListenerSet in another namespace: give each listener its own hostname or port"
          Programmed: "False/HostnameConflict: Port 80 with hostname `shared.example` is also used by a listener of an older ListenerSet in another namespace: give each listener its own hostname or port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
