configs:
  infra/web:
    backends:
      "infra/v1:8080":
        endpoints:
        - 10.0.0.1:3000
    listeners:
      fine:
        port: 82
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
gatewayClasses:
  postern:
    Accepted: "True/Accepted: The class is served by this controller"
gateways:
  infra/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/ListenersNotValid: Listeners `http`, `https`, `tcp`, `shared` are not valid: see their conditions"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      fine:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      http:
        attachedRoutes: 1
        conditions:
          Accepted: "False/ProtocolConflict: Port 80 is used for HTTP by this listener and for a different protocol by listener `https`: use another port"
          Conflicted: "True/ProtocolConflict: Port 80 is used for HTTP by this listener and for a different protocol by listener `https`: use another port"
          Programmed: "False/ProtocolConflict: Port 80 is used for HTTP by this listener and for a different protocol by listener `https`: use another port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      https:
        attachedRoutes: 1
        conditions:
          Accepted: "False/ProtocolConflict: Port 80 is used for HTTPS by this listener and for a different protocol by listener `http`: use another port"
          Conflicted: "True/ProtocolConflict: Port 80 is used for HTTPS by this listener and for a different protocol by listener `http`: use another port"
          Programmed: "False/ProtocolConflict: Port 80 is used for HTTPS by this listener and for a different protocol by listener `http`: use another port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `infra/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      shared:
        attachedRoutes: 1
        conditions:
          Accepted: "False/ProtocolConflict: Port 81 is used for HTTP by this listener and for a different protocol by listener `tcp`: use another port"
          Conflicted: "True/ProtocolConflict: Port 81 is used for HTTP by this listener and for a different protocol by listener `tcp`: use another port"
          Programmed: "False/ProtocolConflict: Port 81 is used for HTTP by this listener and for a different protocol by listener `tcp`: use another port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      tcp:
        attachedRoutes: 0
        conditions:
          Accepted: "False/ProtocolConflict: Port 81 is used for TCP by this listener and for a different protocol by listener `shared`: use another port"
          Conflicted: "True/ProtocolConflict: Port 81 is used for TCP by this listener and for a different protocol by listener `shared`: use another port"
          Programmed: "False/ProtocolConflict: Port 81 is used for TCP by this listener and for a different protocol by listener `shared`: use another port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
