configs:
  shop/web:
    backends:
      "shop/app:80":
        endpoints: []
    listeners:
      http:
        port: 80
        protocol:
          type: http
    routes:
      HTTPRoute/shop/app:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            filters:
            - keepQuery: true
              location: https://news.example/posts/\1
              pattern: ^/blog/(\d+)
              statusCode: 302
              type: regexRedirect
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /blog
        - action:
            message: "HTTPFilter `shop/strip`: Namespace `shop` has more than 1 regular expressions in its HTTPFilters, and only the oldest are served: remove some, or ask the Postern administrator to raise the chart value `quotas.expressions`"
            reason: ReferenceUnresolved
            type: fail
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /api
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/app:80
              weight: 1
            filters:
            - cookieDomain:
              - from: app.internal
                to: shop.example
              - from: localhost
                to: ""
              cookiePath:
              - from: /
                to: /api/
              location:
              - from: http://app/
                to: /api/
              type: responseRewrite
            timeouts: {}
            type: forward
          index: 2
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
        attachedRoutes: 1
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
      ResolvedRefs: "False/ReferenceUnresolved: Rule 1: HTTPFilter `shop/strip`: Namespace `shop` has more than 1 regular expressions in its HTTPFilters, and only the oldest are served: remove some, or ask the Postern administrator to raise the chart value `quotas.expressions`"
    parent: Gateway shop/web http
policies:
  HTTPFilter shop/moved:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The filter is valid"
      Programmed: "True/Programmed: The data plane has the current filter wherever its type is allowed"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/strip:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/QuotaExceeded: Namespace `shop` has more than 1 regular expressions in its HTTPFilters, and only the oldest are served: remove some, or ask the Postern administrator to raise the chart value `quotas.expressions`"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/urls:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The filter is valid"
      Programmed: "True/Programmed: The data plane has the current filter wherever its type is allowed"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
