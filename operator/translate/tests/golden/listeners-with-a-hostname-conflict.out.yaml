configs:
  infra/web:
    backends:
      "infra/v1:8080":
        endpoints:
        - 10.0.0.1:3000
    listeners:
      c:
        hostname: c.example
        port: 80
        protocol:
          type: http
    routes:
      HTTPRoute/infra/app:
        attachments:
        - listener: c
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
gateways:
  infra/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/ListenersNotValid: Listeners `a`, `b`, `d`, `e` are not valid: see their conditions"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      a:
        attachedRoutes: 1
        conditions:
          Accepted: "False/HostnameConflict: Port 80 with hostname `a.example` is also used by listener `b`: give each listener its own hostname or port"
          Conflicted: "True/HostnameConflict: Port 80 with hostname `a.example` is also used by listener `b`: give each listener its own hostname or port"
          Programmed: "False/HostnameConflict: Port 80 with hostname `a.example` is also used by listener `b`: give each listener its own hostname or port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      b:
        attachedRoutes: 1
        conditions:
          Accepted: "False/HostnameConflict: Port 80 with hostname `a.example` is also used by listener `a`: give each listener its own hostname or port"
          Conflicted: "True/HostnameConflict: Port 80 with hostname `a.example` is also used by listener `a`: give each listener its own hostname or port"
          Programmed: "False/HostnameConflict: Port 80 with hostname `a.example` is also used by listener `a`: give each listener its own hostname or port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      c:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      d:
        attachedRoutes: 1
        conditions:
          Accepted: "False/HostnameConflict: Port 81 with no hostname is also used by listener `e`: give each listener its own hostname or port"
          Conflicted: "True/HostnameConflict: Port 81 with no hostname is also used by listener `e`: give each listener its own hostname or port"
          Programmed: "False/HostnameConflict: Port 81 with no hostname is also used by listener `e`: give each listener its own hostname or port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      e:
        attachedRoutes: 1
        conditions:
          Accepted: "False/HostnameConflict: Port 81 with no hostname is also used by listener `d`: give each listener its own hostname or port"
          Conflicted: "True/HostnameConflict: Port 81 with no hostname is also used by listener `d`: give each listener its own hostname or port"
          Programmed: "False/HostnameConflict: Port 81 with no hostname is also used by listener `d`: give each listener its own hostname or port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
