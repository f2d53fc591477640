configs:
  infra/web:
    backends:
      "infra/ending:8080":
        endpoints:
        - 10.2.0.1:3000
      "infra/headless:8080":
        endpoints:
        - 10.1.0.1:3000
      "infra/idle:8080":
        endpoints: []
      "infra/named:80":
        endpoints:
        - 10.0.0.1:3000
        - 10.0.0.2:3000
        - "[2001:db8::1]:3001"
      "infra/named:81":
        endpoints:
        - 10.0.0.1:4000
        - 10.0.0.2:4000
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
                backend: infra/named:80
              weight: 1
            - protocol: http1
              target:
                backend: infra/named:81
              weight: 1
            - protocol: http1
              target:
                backend: infra/headless:8080
              weight: 1
            - protocol: http1
              target:
                backend: infra/ending:8080
              weight: 1
            - protocol: http1
              target:
                backend: infra/idle:8080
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
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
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
    parent: Gateway infra/web
