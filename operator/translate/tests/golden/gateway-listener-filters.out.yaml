configs:
  infra/web:
    backends:
      "infra/login:80":
        endpoints:
        - 10.0.0.1:4180
        tls:
          hostname: login.example
      "other/tenants:9000":
        endpoints: []
      "team/login:80":
        endpoints: []
    certificates:
      team/cert:
        chain: "[1 certificate]"
        key: "[redacted]"
    listeners:
      http:
        filters:
        - backend: infra/login:80
          protocol: http1
          service:
            responseHeaders:
            - x-user
            type: http
          type: externalAuth
        - backend: other/tenants:9000
          protocol: h2c
          service:
            type: grpc
          type: externalAuth
        port: 80
        protocol:
          type: http
      plain:
        port: 8080
        protocol:
          type: http
      team/extra/https:
        filters:
        - backend: team/login:80
          protocol: http1
          service:
            type: http
          type: externalAuth
        port: 443
        protocol:
          certificates:
          - team/cert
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
      plain:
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
      https:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: an ExternalAuth filter in the listener has no `allowedResponseHeaders`, so no headers are copied from the authorization response to the request (as of Gateway API v1.7.1): list the headers that the backends need"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `team/cert` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
policies:
  BackendTLSPolicy infra/login:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
