configs:
  infra/ignoring:
    backends:
      "infra/dual:80":
        endpoints:
        - 10.3.0.1:3000
        - 10.3.0.2:3000
        - "[fd00::1]:3000"
        - "[fd00::2]:3000"
      "infra/ending:80":
        endpoints:
        - 10.2.0.1:3000
        - 10.2.0.2:3000
      "infra/hinted:80":
        endpoints:
        - 10.0.0.1:3000
        - 10.0.0.2:3000
        - 10.0.0.3:3000
      "infra/incomplete:80":
        endpoints:
        - 10.1.0.1:3000
        - 10.1.0.2:3000
    balancing:
      "infra/dual:80":
        family: IPv4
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
                backend: infra/hinted:80
              weight: 1
            - protocol: http1
              target:
                backend: infra/incomplete:80
              weight: 1
            - protocol: http1
              target:
                backend: infra/ending:80
              weight: 1
            - protocol: http1
              target:
                backend: infra/dual:80
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
  infra/web:
    backends:
      "infra/dual:80":
        endpoints:
        - 10.3.0.1:3000
        - 10.3.0.2:3000
        - "[fd00::1]:3000"
        - "[fd00::2]:3000"
      "infra/ending:80":
        endpoints:
        - 10.2.0.1:3000
        - 10.2.0.2:3000
      "infra/hinted:80":
        endpoints:
        - 10.0.0.1:3000
        - 10.0.0.2:3000
        - 10.0.0.3:3000
      "infra/incomplete:80":
        endpoints:
        - 10.1.0.1:3000
        - 10.1.0.2:3000
    balancing:
      "infra/dual:80":
        family: IPv4
        zones:
          a:
          - 10.3.0.1:3000
          b:
          - 10.3.0.2:3000
      "infra/hinted:80":
        zones:
          a:
          - 10.0.0.1:3000
          - 10.0.0.2:3000
          b:
          - 10.0.0.3:3000
          c:
          - 10.0.0.3:3000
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
                backend: infra/hinted:80
              weight: 1
            - protocol: http1
              target:
                backend: infra/incomplete:80
              weight: 1
            - protocol: http1
              target:
                backend: infra/ending:80
              weight: 1
            - protocol: http1
              target:
                backend: infra/dual:80
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
    zones:
      pods:
        web-1: a
        web-2: b
gateways:
  infra/ignoring:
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
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/ignoring
