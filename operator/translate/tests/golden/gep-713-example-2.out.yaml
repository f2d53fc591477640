configs:
  shop/g1:
    backends:
      "shop/b1:80":
        endpoints: []
    listenerPolicies:
      http:
      - - shop/p1
    listeners:
      http:
        port: 80
        protocol:
          type: http
    routePolicies:
      HTTPRoute/shop/r1:
        route:
        - shop/p2
    routes:
      HTTPRoute/shop/r1:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/b1:80
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      HTTPRoute/shop/r2:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/b1:80
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
    trafficPolicies:
      shop/p1:
        requestBody: 1
      shop/p2:
        requestBody: 2
  shop/g2:
    backends:
      "shop/b1:80":
        endpoints: []
      "shop/b2:80":
        endpoints: []
    listenerPolicies:
      http:
      - - shop/p3
    listeners:
      http:
        port: 80
        protocol:
          type: http
    routePolicies:
      HTTPRoute/shop/r4:
        route:
        - shop/p4
    routes:
      HTTPRoute/shop/r3:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/b1:80
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      HTTPRoute/shop/r4:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/b2:80
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
    trafficPolicies:
      shop/p3:
        enforce:
        - requestBody
        requestBody: 3
      shop/p4:
        requestBody: 4
gateways:
  shop/g1:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/TrafficPolicyAffected: "True/PolicyAffected: TrafficPolicy `shop/p1` applies"
    listeners:
      http:
        attachedRoutes: 2
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  shop/g2:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/TrafficPolicyAffected: "True/PolicyAffected: TrafficPolicy `shop/p3` applies"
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
  shop/r1:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/TrafficPolicyAffected: "True/PolicyAffected: TrafficPolicy `shop/p2` applies"
    parent: Gateway shop/g1
  shop/r2:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/g1
  shop/r3:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/g2
  shop/r4:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/g2
policies:
  TrafficPolicy shop/p1:
  - ancestor: Gateway shop/g1
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/PartiallyProgrammed: The policy applies in part: policy `shop/p2` sets `requestBody` at a lower level"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  TrafficPolicy shop/p2:
  - ancestor: Gateway shop/g1
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  TrafficPolicy shop/p3:
  - ancestor: Gateway shop/g2
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  TrafficPolicy shop/p4:
  - ancestor: Gateway shop/g2
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "False/Overridden: No setting of the policy applies: policy `shop/p3` enforces `requestBody` at a higher level"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
