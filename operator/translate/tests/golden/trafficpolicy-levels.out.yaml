configs:
  shop/other:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  shop/web:
    backends:
      "shop/old:80":
        endpoints: []
    listenerPolicies:
      admin:
      - - shop/gateway
        - shop/a-younger
      - - shop/listener
      http:
      - - shop/gateway
        - shop/a-younger
      "http:old.example":
      - - shop/gateway
        - shop/a-younger
      shop/extra/more:
      - - shop/gateway
        - shop/a-younger
      - - shop/gold
    listeners:
      admin:
        port: 81
        protocol:
          type: http
      db:
        port: 5432
        protocol:
          type: tcp
      http:
        port: 80
        protocol:
          type: http
      "http:old.example":
        hostname: old.example
        port: 80
        protocol:
          type: http
      shop/extra/more:
        port: 82
        protocol:
          type: http
    routePolicies:
      GRPCRoute/shop/calls:
        route:
        - shop/gold
      HTTPRoute/shop/app:
        route:
        - shop/gold
        rules:
          "0":
          - shop/rule
        withoutRetries:
        - 0
    routes:
      GRPCRoute/shop/calls:
        attachments:
        - hostnames:
          - grpc.example
          listener: admin
        created: 0
        rules:
        - action:
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      HTTPRoute/shop/app:
        attachments:
        - listener: admin
        created: 0
        rules:
        - action:
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /upload
          name: upload
        - action:
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /
      "HTTPRoute/shop/ingress:old:old.example":
        attachments:
        - hostnames:
          - old.example
          listener: http:old.example
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/old:80
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      HTTPRoute/shop/once:
        attachments:
        - listener: shop/extra/more
        created: 0
        rules:
        - action:
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
    trafficPolicies:
      shop/a-younger:
        compression:
          encodings:
          - zstd
          - br
          - gzip
          minBytes: 1024
          types:
          - text/*
        requestBody: 2097152
      shop/gateway:
        requestBody: 1048576
      shop/gold:
        timeouts:
          ofRule:
            request: 60000
      shop/listener:
        retry:
          "on":
            attempts: 2
      shop/rule:
        requestBody: 1073741824
gateways:
  shop/other:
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
  shop/web:
    addresses: "127.0.0.1"
    attachedListenerSets: 1
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/TrafficPolicyAffected: "True/PolicyAffected: TrafficPolicies `shop/a-younger`, `shop/gateway` apply"
    listeners:
      admin:
        attachedRoutes: 2
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
          postern.dev/TrafficPolicyAffected: "True/PolicyAffected: TrafficPolicy `shop/listener` applies"
        supportedKinds: GRPCRoute, HTTPRoute
      db:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
      http:
        attachedRoutes: 0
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
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/TrafficPolicyAffected: "True/PolicyAffected: TrafficPolicy `shop/gold` applies"
    parent: Gateway shop/web admin
httpRoutes:
  shop/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/TrafficPolicyAffected: "True/PolicyAffected: TrafficPolicies `shop/gold`, `shop/rule` apply"
    parent: Gateway shop/web admin
  shop/once:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: ListenerSet shop/extra
ingresses:
  shop/old:
    addresses: "127.0.0.1"
    warnings: []
listenerSets:
  shop/extra:
    conditions:
      Accepted: "True/Accepted: The ListenerSet and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the listeners"
      postern.dev/TrafficPolicyAffected: "True/PolicyAffected: TrafficPolicy `shop/gold` applies"
    listeners:
      more:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
policies:
  TrafficPolicy bank/elsewhere:
  - ancestor: TrafficPolicy bank/elsewhere
    conditions:
      Accepted: "False/TargetNotFound: `targetSelectors` match no object in namespace `bank`: check the labels of the targets"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  TrafficPolicy shop/a-younger:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Conflicted: Policy `shop/gateway` also sets `requestBody` for the same target, and takes precedence because it is older or comes first by name: keep each setting in only one of the two. The rest of the policy applies"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  TrafficPolicy shop/gateway:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/PartiallyProgrammed: The policy applies in part: policy `shop/rule` sets `requestBody` at a lower level"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  TrafficPolicy shop/gold:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  TrafficPolicy shop/listener:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  TrafficPolicy shop/rule:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
