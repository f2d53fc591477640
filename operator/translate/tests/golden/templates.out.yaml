configs:
  shop/web:
    backends:
      "shop/app:80":
        endpoints: []
    listenerPolicies:
      http:
      - - shop/gateway
    listeners:
      http:
        port: 80
        protocol:
          type: http
    routePolicies:
      HTTPRoute/shop/app:
        route:
        - shop/invalid
    routes:
      HTTPRoute/shop/app:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/app:80
              weight: 1
            filters:
            - request:
              - name: x-forwarded-host
                value: "%{server.address}"
              - name: x-forwarded-host
                value: shop.test
                when:
                  attribute: server.address
                  pattern: www\..*
              - name: forwarded
                value: ""
              response:
              - append: true
                name: link
                statuses:
                - "200"
                - 300-399
                value: <%{url.path|escape}>
              type: setHeaders
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /app
        - action:
            filters:
            - keepQuery: false
              location: https://%{server.address}%{url.target}
              pattern: ^
              statusCode: 302
              template: true
              trimSlash: true
              type: regexRedirect
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /secure
        - action:
            message: "HTTPFilter `shop/attribute`: `setHeaders.request[0].value` cannot be used: `|lower` is unknown: write `%{url.path}` or `%{url.path|escape}`"
            reason: ReferenceUnresolved
            type: fail
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /attribute
        - action:
            message: "HTTPFilter `shop/pattern`: `setHeaders.request[0].when.pattern` cannot be used: unclosed group"
            reason: ReferenceUnresolved
            type: fail
          index: 3
          matches:
          - path:
              type: PathPrefix
              value: /pattern
        - action:
            message: "HTTPFilter `shop/plain`: `regexRedirect.location` cannot be used: it begins with an attribute: set `template: true`"
            reason: ReferenceUnresolved
            type: fail
          index: 4
          matches:
          - path:
              type: PathPrefix
              value: /plain
    trafficPolicies:
      shop/gateway:
        computedHeaders:
        - name: strict-transport-security
          value: max-age=60
          when:
            attribute: url.scheme
            pattern: https
        errorResponses:
        - action:
            service:
              backend: shop/app:80
              headers:
              - name: x-namespace
                value: shop
              path: /
              protocol: http1
              useStatus: true
          from: gateway
          statuses:
          - "503"
        responseHeaders: {}
      shop/invalid: {}
gateways:
  shop/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/TrafficPolicyAffected: "True/PolicyAffected: TrafficPolicy `shop/gateway` applies"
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
      ResolvedRefs: "False/ReferenceUnresolved: Rule 2: HTTPFilter `shop/attribute`: `setHeaders.request[0].value` cannot be used: `|lower` is unknown: write `%{url.path}` or `%{url.path|escape}`; rule 3: HTTPFilter `shop/pattern`: `setHeaders.request[0].when.pattern` cannot be used: unclosed group; rule 4: HTTPFilter `shop/plain`: `regexRedirect.location` cannot be used: it begins with an attribute: set `template: true`"
    parent: Gateway shop/web
policies:
  HTTPFilter shop/attribute:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `setHeaders.request[0].value` cannot be used: `|lower` is unknown: write `%{url.path}` or `%{url.path|escape}`"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/headers:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The filter is valid"
      Programmed: "True/Programmed: The data plane has the current filter wherever its type is allowed"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/https:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The filter is valid"
      Programmed: "True/Programmed: The data plane has the current filter wherever its type is allowed"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/pattern:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `setHeaders.request[0].when.pattern` cannot be used: unclosed group"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/plain:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `regexRedirect.location` cannot be used: it begins with an attribute: set `template: true`"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  TrafficPolicy shop/gateway:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  TrafficPolicy shop/invalid:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `responseHeaders` is ignored. `responseHeaders.computed[0].value` cannot be used: a `%{` has no `}`: close the reference, or write `%%{` for the text `%{`. `errorResponses` is ignored. `errorResponses[0].backendRef.headers[0].name` is `Content-Length`, which cannot be set here: use another header"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
