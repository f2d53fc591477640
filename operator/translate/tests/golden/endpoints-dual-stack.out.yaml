configs:
  infra/web:
    backends:
      "infra/ipv4-first:80":
        endpoints:
        - 10.0.0.1:3000
        - "[fd00::1]:3000"
      "infra/ipv6-first:80":
        endpoints:
        - 10.0.0.1:3000
        - "[fd00::1]:3000"
      "infra/no-families:80":
        endpoints:
        - 10.0.0.1:3000
        - "[fd00::1]:3000"
      "infra/only-the-second:80":
        endpoints:
        - "[fd00::1]:3000"
    balancing:
      "infra/ipv4-first:80":
        family: IPv4
      "infra/ipv6-first:80":
        family: IPv6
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
                backend: infra/ipv4-first:80
              weight: 1
            - protocol: http1
              target:
                backend: infra/ipv6-first:80
              weight: 1
            - protocol: http1
              target:
                backend: infra/only-the-second:80
              weight: 1
            - protocol: http1
              target:
                backend: infra/no-families:80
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
