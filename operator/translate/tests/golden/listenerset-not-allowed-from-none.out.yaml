configs:
  infra/web:
    listeners:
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
      Accepted: "False/NotAllowed: Gateway `infra/web` does not allow ListenerSets: set its `allowedListeners`"
      Programmed: "False/NotAllowed: Gateway `infra/web` does not allow ListenerSets: set its `allowedListeners`"
    listeners: {}
