configs:
  infra/web:
    listeners:
      infra/a-new/odd:
        hostname: odd.example
        port: 80
        protocol:
          type: http
      infra/b-old/http:
        hostname: shared.example
        port: 80
        protocol:
          type: http
      infra/c-old/http:
        hostname: shared.example
        port: 82
        protocol:
          type: http
      own:
        port: 81
        protocol:
          type: http
gateways:
  infra/web:
    addresses: "127.0.0.1"
    attachedListenerSets: 3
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
  infra/a-new:
    conditions:
      Accepted: "True/ListenersNotValid: Listener `http` is not valid: see its conditions"
      Programmed: "True/Programmed: The data plane is serving the listeners"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "False/HostnameConflict: Port 80 with hostname `shared.example` is also used by a listener of ListenerSet `infra/b-old`: give each listener its own hostname or port"
          Conflicted: "True/HostnameConflict: Port 80 with hostname `shared.example` is also used by a listener of ListenerSet `infra/b-old`: give each listener its own hostname or port"
          Programmed: "False/HostnameConflict: Port 80 with hostname `shared.example` is also used by a listener of ListenerSet `infra/b-old`: give each listener its own hostname or port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      odd:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/b-old:
    conditions:
      Accepted: "True/ListenersNotValid: Listeners `twice`, `double` are not valid: see their conditions"
      Programmed: "True/Programmed: The data plane is serving the listeners"
    listeners:
      double:
        attachedRoutes: 0
        conditions:
          Accepted: "False/HostnameConflict: Port 80 with hostname `odd.example` is also used by listener `twice`: give each listener its own hostname or port"
          Conflicted: "True/HostnameConflict: Port 80 with hostname `odd.example` is also used by listener `twice`: give each listener its own hostname or port"
          Programmed: "False/HostnameConflict: Port 80 with hostname `odd.example` is also used by listener `twice`: give each listener its own hostname or port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      twice:
        attachedRoutes: 0
        conditions:
          Accepted: "False/HostnameConflict: Port 80 with hostname `odd.example` is also used by listener `double`: give each listener its own hostname or port"
          Conflicted: "True/HostnameConflict: Port 80 with hostname `odd.example` is also used by listener `double`: give each listener its own hostname or port"
          Programmed: "False/HostnameConflict: Port 80 with hostname `odd.example` is also used by listener `double`: give each listener its own hostname or port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/c-old:
    conditions:
      Accepted: "True/ListenersNotValid: Listener `tcp` is not valid: see its conditions"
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
      tcp:
        attachedRoutes: 0
        conditions:
          Accepted: "False/ProtocolConflict: Port 80 is used for TCP by this listener and for a different protocol by a listener of ListenerSet `infra/b-old`: use another port"
          Conflicted: "True/ProtocolConflict: Port 80 is used for TCP by this listener and for a different protocol by a listener of ListenerSet `infra/b-old`: use another port"
          Programmed: "False/ProtocolConflict: Port 80 is used for TCP by this listener and for a different protocol by a listener of ListenerSet `infra/b-old`: use another port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
