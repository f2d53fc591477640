configs:
  infra/web:
    backends:
      "shop/web:80":
        endpoints: []
      "shop/web:8080":
        endpoints: []
    certificates:
      infra/all:
        chain: "[1 certificate]"
        key: "[redacted]"
      shop/shop:
        chain: "[1 certificate]"
        key: "[redacted]"
    listeners:
      http:
        port: 80
        protocol:
          type: http
      "http:shop.example":
        hostname: shop.example
        port: 80
        protocol:
          type: http
      https:
        port: 443
        protocol:
          certificates:
          - infra/all
          type: https
      "https:shop.example":
        hostname: shop.example
        port: 443
        protocol:
          certificates:
          - shop/shop
          - infra/all
          type: https
    routes:
      "HTTPRoute/shop/ingress:shop:*":
        attachments:
        - listener: http
        - listener: http:shop.example
        - listener: https
        - listener: https:shop.example
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/web:80
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      "HTTPRoute/shop/ingress:shop:shop.example":
        attachments:
        - hostnames:
          - shop.example
          listener: http:shop.example
        - hostnames:
          - shop.example
          listener: https:shop.example
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/web:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /cart
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/web:80
              weight: 1
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: Exact
              value: /robots.txt
expiries:
  infra/all: 2082758400
  shop/shop: 2082758400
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
      https:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `infra/all` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
ingresses:
  shop/shop:
    addresses: "127.0.0.1"
    warnings: []
