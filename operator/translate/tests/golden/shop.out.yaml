configs:
  shop/web:
    backends:
      "shop/blue:8080":
        endpoints: []
      "shop/green:8080":
        endpoints: []
    listeners:
      http:
        hostname: "*.shop.test"
        port: 80
        protocol:
          type: http
    routes:
      HTTPRoute/shop/app:
        attachments:
        - hostnames:
          - app.shop.test
          listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/green:8080
              weight: 1
            filters:
            - set:
              - name: x-route
                value: exact
              type: requestHeaderModifier
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: Exact
              value: /api/health
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/blue:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /api
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/green:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 2
          matches:
          - headers:
            - name: x-version
              type: Exact
              value: v2
            path:
              type: PathPrefix
              value: /api
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/blue:8080
              weight: 1
            filters:
            - path:
                type: replacePrefixMatch
                value: /api
              type: urlRewrite
            timeouts: {}
            type: forward
          index: 3
          matches:
          - path:
              type: PathPrefix
              value: /v1
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/blue:8080
              weight: 90
            - protocol: http1
              target:
                backend: shop/green:8080
              weight: 10
            timeouts: {}
            type: forward
          index: 4
          matches:
          - path:
              type: PathPrefix
              value: /canary
        - action:
            filters:
            - path:
                type: replaceFullPath
                value: /api/v1
              statusCode: 301
              type: requestRedirect
            timeouts: {}
            type: forward
          index: 5
          matches:
          - path:
              type: Exact
              value: /old
      HTTPRoute/shop/broken:
        attachments:
        - hostnames:
          - app.shop.test
          listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                invalid:
                  message: "Service `shop/missing` does not exist: create it"
                  reason: BackendNotFound
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /broken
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
httpRoutes:
  shop/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/web
  shop/broken:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/BackendNotFound: Rule 0: Service `shop/missing` does not exist: create it"
    parent: Gateway shop/web
  shop/elsewhere:
  - conditions:
      Accepted: "False/NoMatchingListenerHostname: The hostnames `other.example` of the route and `*.shop.test` of Gateway `shop/web` do not overlap: change one of them"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/web
