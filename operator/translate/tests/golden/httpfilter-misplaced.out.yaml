configs:
  shop/web:
    backends:
      "shop/app:80":
        endpoints: []
    listeners:
      credential:
        port: 81
        protocol:
          type: http
      http:
        port: 80
        protocol:
          type: http
    routes:
      GRPCRoute/shop/calls:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            filters:
            - statusCode: 200
              type: directResponse
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /shop.Fine
        - action:
            message: "HTTPFilter `shop/moved` has the type RegexRedirect, which is not allowed in a GRPCRoute: remove it"
            reason: UnsupportedValue
            type: fail
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /shop.Redirect
        - action:
            message: "HTTPFilter `shop/urls` has the type ResponseRewrite, which is not allowed in a GRPCRoute: remove it"
            reason: UnsupportedValue
            type: fail
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /shop.Cookies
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
            - path:
                type: replacePrefixMatch
                value: /v1
              type: urlRewrite
            - pattern: ^/api(/|$)(.*)
              substitution: /\2
              type: regexRewrite
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /fine
        - action:
            message: "ReplacePrefixMatch cannot follow an HTTPFilter of type RegexRewrite: put it first, or replace the prefix in the RegexRewrite"
            reason: IncompatibleFilters
            type: fail
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /order
        - action:
            message: "HTTPFilter `shop/moved` has the type RegexRedirect, which is not allowed in a backendRef: move it to the rule"
            reason: UnsupportedValue
            type: fail
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /redirect
        - action:
            message: "HTTPFilter `shop/ok` has the type DirectResponse, which is not allowed in a backendRef: move it to the rule"
            reason: UnsupportedValue
            type: fail
          index: 3
          matches:
          - path:
              type: PathPrefix
              value: /response
        - action:
            message: "The field `namespace` of `extensionRef` is not known: remove it"
            reason: UnsupportedValue
            type: fail
          index: 4
          matches:
          - path:
              type: PathPrefix
              value: /namespace
        - action:
            message: "`extensionRef` names TrafficPolicy of group `postern.dev`, which is not a supported filter: replace it with an HTTPFilter or a policy of Postern that does the same, because it may protect the backend"
            reason: InvalidKind
            type: fail
          index: 5
          matches:
          - path:
              type: PathPrefix
              value: /kind
gateways:
  shop/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/ListenersNotValid: Listener `credential` is not valid: see its conditions"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      credential:
        attachedRoutes: 0
        conditions:
          Accepted: "False/InvalidListenerFilter: `filters.requests[0]`: HTTPFilter `shop/token` has the type Credential, which is not allowed in a listener: move it to the rules whose backends need it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      http:
        attachedRoutes: 2
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
grpcRoutes:
  shop/calls:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      PartiallyInvalid: "True/UnsupportedValue: Dropped Rules 1, 2, and requests that match them get status 500: rule 1: HTTPFilter `shop/moved` has the type RegexRedirect, which is not allowed in a GRPCRoute: remove it; rule 2: HTTPFilter `shop/urls` has the type ResponseRewrite, which is not allowed in a GRPCRoute: remove it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/web http
httpRoutes:
  shop/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      PartiallyInvalid: "True/UnsupportedValue: Dropped Rules 1, 2, 3, 4, and requests that match them get status 500: rule 1: ReplacePrefixMatch cannot follow an HTTPFilter of type RegexRewrite: put it first, or replace the prefix in the RegexRewrite; rule 2: HTTPFilter `shop/moved` has the type RegexRedirect, which is not allowed in a backendRef: move it to the rule; rule 3: HTTPFilter `shop/ok` has the type DirectResponse, which is not allowed in a backendRef: move it to the rule; rule 4: The field `namespace` of `extensionRef` is not known: remove it"
      ResolvedRefs: "False/InvalidKind: Rule 5: `extensionRef` names TrafficPolicy of group `postern.dev`, which is not a supported filter: replace it with an HTTPFilter or a policy of Postern that does the same, because it may protect the backend"
    parent: Gateway shop/web http
policies:
  HTTPFilter shop/moved:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The filter is valid"
      Programmed: "True/Programmed: The data plane has the current filter wherever its type is allowed"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/ok:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The filter is valid"
      Programmed: "True/Programmed: The data plane has the current filter wherever its type is allowed"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/strip:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The filter is valid"
      Programmed: "True/Programmed: The data plane has the current filter wherever its type is allowed"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/token:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The filter is valid"
      Programmed: "True/Programmed: The data plane has the current filter wherever its type is allowed"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/urls:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The filter is valid"
      Programmed: "True/Programmed: The data plane has the current filter wherever its type is allowed"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
