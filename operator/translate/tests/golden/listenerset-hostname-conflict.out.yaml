configs:
  infra/web:
    backends:
      "infra/v1:8080":
        endpoints:
        - 10.0.0.1:3000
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
    routes:
      HTTPRoute/infra/app:
        attachments:
        - listener: infra/a-one/http
        - listener: infra/a-one/later
        - listener: infra/b-one/http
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
              value: /app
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
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: ListenerSet infra/a-one
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: ListenerSet infra/b-one
listenerSets:
  infra/a-one:
    conditions:
      Accepted: "True/ListenersNotValid: Listener `shared` is not valid: see its conditions"
      Programmed: "True/Programmed: The data plane is serving the listeners"
    listeners:
      http:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      later:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      shared:
        attachedRoutes: 1
        conditions:
          Accepted: "False/HostnameConflict: Port 80 with hostname `shared.example` is also used by a listener of Gateway `infra/web`: give each listener its own hostname or port"
          Conflicted: "True/HostnameConflict: Port 80 with hostname `shared.example` is also used by a listener of Gateway `infra/web`: give each listener its own hostname or port"
          Programmed: "False/HostnameConflict: Port 80 with hostname `shared.example` is also used by a listener of Gateway `infra/web`: give each listener its own hostname or port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/a-two:
    conditions:
      Accepted: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
      Programmed: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
    listeners:
      shared:
        attachedRoutes: 0
        conditions:
          Accepted: "False/HostnameConflict: Port 80 with hostname `shared.example` is also used by a listener of Gateway `infra/web`: give each listener its own hostname or port"
          Conflicted: "True/HostnameConflict: Port 80 with hostname `shared.example` is also used by a listener of Gateway `infra/web`: give each listener its own hostname or port"
          Programmed: "False/HostnameConflict: Port 80 with hostname `shared.example` is also used by a listener of Gateway `infra/web`: give each listener its own hostname or port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/b-one:
    conditions:
      Accepted: "True/ListenersNotValid: Listener `later` is not valid: see its conditions"
      Programmed: "True/Programmed: The data plane is serving the listeners"
    listeners:
      http:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      later:
        attachedRoutes: 1
        conditions:
          Accepted: "False/HostnameConflict: Port 80 with hostname `later.example` is also used by a listener of ListenerSet `infra/a-one`: give each listener its own hostname or port"
          Conflicted: "True/HostnameConflict: Port 80 with hostname `later.example` is also used by a listener of ListenerSet `infra/a-one`: give each listener its own hostname or port"
          Programmed: "False/HostnameConflict: Port 80 with hostname `later.example` is also used by a listener of ListenerSet `infra/a-one`: give each listener its own hostname or port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/b-two:
    conditions:
      Accepted: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
      Programmed: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
    listeners:
      later:
        attachedRoutes: 0
        conditions:
          Accepted: "False/HostnameConflict: Port 80 with hostname `later.example` is also used by a listener of ListenerSet `infra/a-one`: give each listener its own hostname or port"
          Conflicted: "True/HostnameConflict: Port 80 with hostname `later.example` is also used by a listener of ListenerSet `infra/a-one`: give each listener its own hostname or port"
          Programmed: "False/HostnameConflict: Port 80 with hostname `later.example` is also used by a listener of ListenerSet `infra/a-one`: give each listener its own hostname or port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
