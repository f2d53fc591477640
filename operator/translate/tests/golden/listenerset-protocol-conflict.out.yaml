configs:
  infra/web:
    listeners:
      infra/a-one/http:
        hostname: one.example
        port: 80
        protocol:
          type: http
      infra/a-one/later:
        hostname: later.example
        port: 80
        protocol:
          type: http
      infra/b-one/http:
        hostname: two.example
        port: 80
        protocol:
          type: http
      own:
        hostname: gateway.example
        port: 80
        protocol:
          type: http
      shared:
        hostname: shared.example
        port: 80
        protocol:
          type: http
gateways:
  infra/web:
    addresses: "127.0.0.1"
    attachedListenerSets: 2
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
      shared:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
listenerSets:
  infra/a-one:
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
      later:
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
          Accepted: "False/ProtocolConflict: Port 80 is used for TCP by this listener and for a different protocol by a listener of Gateway `infra/web`: use another port"
          Conflicted: "True/ProtocolConflict: Port 80 is used for TCP by this listener and for a different protocol by a listener of Gateway `infra/web`: use another port"
          Programmed: "False/ProtocolConflict: Port 80 is used for TCP by this listener and for a different protocol by a listener of Gateway `infra/web`: use another port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
  infra/a-two:
    conditions:
      Accepted: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
      Programmed: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
    listeners:
      tcp:
        attachedRoutes: 0
        conditions:
          Accepted: "False/ProtocolConflict: Port 80 is used for TCP by this listener and for a different protocol by a listener of Gateway `infra/web`: use another port"
          Conflicted: "True/ProtocolConflict: Port 80 is used for TCP by this listener and for a different protocol by a listener of Gateway `infra/web`: use another port"
          Programmed: "False/ProtocolConflict: Port 80 is used for TCP by this listener and for a different protocol by a listener of Gateway `infra/web`: use another port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
  infra/b-one:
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
          Accepted: "False/ProtocolConflict: Port 80 is used for TCP by this listener and for a different protocol by a listener of Gateway `infra/web`: use another port"
          Conflicted: "True/ProtocolConflict: Port 80 is used for TCP by this listener and for a different protocol by a listener of Gateway `infra/web`: use another port"
          Programmed: "False/ProtocolConflict: Port 80 is used for TCP by this listener and for a different protocol by a listener of Gateway `infra/web`: use another port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
  infra/b-two:
    conditions:
      Accepted: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
      Programmed: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
    listeners:
      tcp:
        attachedRoutes: 0
        conditions:
          Accepted: "False/ProtocolConflict: Port 80 is used for TCP by this listener and for a different protocol by a listener of Gateway `infra/web`: use another port"
          Conflicted: "True/ProtocolConflict: Port 80 is used for TCP by this listener and for a different protocol by a listener of Gateway `infra/web`: use another port"
          Programmed: "False/ProtocolConflict: Port 80 is used for TCP by this listener and for a different protocol by a listener of Gateway `infra/web`: use another port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
