configs:
  infra/web:
    backends:
      "a/web:80":
        endpoints: []
    listeners:
      http:
        port: 80
        protocol:
          type: http
      open:
        hostname: open.example
        port: 80
        protocol:
          type: http
      own:
        hostname: own.example
        port: 80
        protocol:
          type: http
    routes:
      "HTTPRoute/a/ingress:open:open.example":
        attachments:
        - hostnames:
          - open.example
          listener: open
        created: 1577836800
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: a/web:80
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      HTTPRoute/infra/app:
        attachments:
        - listener: own
        created: 1704067200
        rules:
        - action:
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
      open:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      own:
        attachedRoutes: 1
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
    parent: Gateway infra/web own
ingresses:
  a/closed:
    addresses: ""
    warnings:
    - "NotAllowedByListeners: A listener of the Gateway has a more specific hostname for `own.example`, and does not allow HTTPRoutes from this namespace: see its allowedRoutes"
  a/open:
    addresses: "127.0.0.1"
    warnings: []
