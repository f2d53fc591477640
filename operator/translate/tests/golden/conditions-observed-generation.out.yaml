configs:
  infra/web:
    backends:
      "infra/v1:8080":
        endpoints:
        - 10.0.0.1:3000
    listeners:
      http:
        port: 80
        protocol:
          type: http
    routes:
      HTTPRoute/infra/app:
        attachments:
        - listener: http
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
    Accepted: "True/Accepted @3: The class is served by this controller"
gateways:
  infra/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted @5: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed @5: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs @5: All references are resolved"
    listeners:
      http:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted @5: The listener is valid"
          Conflicted: "False/NoConflicts @5: No conflict with other listeners"
          Programmed: "True/Programmed @5: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs @5: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted @7: The route is attached"
      ResolvedRefs: "True/ResolvedRefs @7: All references are resolved"
    parent: Gateway infra/web
