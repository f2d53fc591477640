configs:
  shop/web:
    backends:
      "shop/s:1":
        endpoints:
        - 10.0.0.1:1001
        proxyProtocol: v1
      "shop/s:2":
        endpoints:
        - 10.0.0.1:1002
        proxyProtocol: v2
      "shop/s:4":
        endpoints:
        - 10.0.0.1:1004
    layer4Routes:
      TCPRoute/shop/smtp:
        attachments:
        - listener: smtp
        backends:
        - target:
            backend: shop/s:1
          weight: 1
        - target:
            invalid:
              message: "Port 3 of Service `shop/s` has appProtocol `postern.dev/proxy`: use postern.dev/proxy-v1 or postern.dev/proxy-v2"
              reason: UnsupportedProtocol
          weight: 1
        - target:
            backend: shop/s:4
          weight: 1
        created: 0
    listeners:
      http:
        port: 80
        protocol:
          type: http
      smtp:
        port: 25
        protocol:
          type: tcp
    routes:
      GRPCRoute/shop/api:
        attachments:
        - hostnames:
          - api.example
          listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: h2c
              target:
                backend: shop/s:2
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      HTTPRoute/shop/app:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/s:1
              weight: 1
            - protocol: http1
              target:
                backend: shop/s:2
              weight: 1
            - protocol: http1
              target:
                invalid:
                  message: "Port 3 of Service `shop/s` has the unsupported appProtocol `postern.dev/proxy`: use http, kubernetes.io/ws, kubernetes.io/h2c or postern.dev/proxy-v2"
                  reason: UnsupportedProtocol
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
gateways:
  shop/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 2
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      smtp:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
grpcRoutes:
  shop/api:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/web
httpRoutes:
  shop/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/UnsupportedProtocol: Rule 0: Port 3 of Service `shop/s` has the unsupported appProtocol `postern.dev/proxy`: use http, kubernetes.io/ws, kubernetes.io/h2c or postern.dev/proxy-v2"
    parent: Gateway shop/web
tcpRoutes:
  shop/smtp:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/UnsupportedProtocol: Rule 0: Port 3 of Service `shop/s` has appProtocol `postern.dev/proxy`: use postern.dev/proxy-v1 or postern.dev/proxy-v2"
    parent: Gateway shop/web
