configs:
  shop/web:
    backends:
      "limits/counter:8081":
        endpoints: []
      "shop/app:80":
        endpoints: []
    listenerLimits:
      http:
      - policy: shop/gateway
        target: Gateway/web
      - policy: shop/listeners
        target: Gateway/web/http
      shop/extra/more:
      - policy: shop/gateway
        target: Gateway/web
      - policy: shop/listeners
        target: ListenerSet/extra
    listeners:
      db:
        port: 5432
        protocol:
          type: tcp
      http:
        port: 80
        protocol:
          type: http
      shop/extra/more:
        port: 82
        protocol:
          type: http
    rateLimitPolicies:
      shop/gateway:
        limits:
        - exemptAddresses:
          - 10.0.0.0/8
          - 192.0.2.1/32
          ipv4Prefix: 24
          ipv6Prefix: 64
          key:
          - request: client.address
          - request: http.request.header.x-tenant
          matches:
          - headers:
            - name: x-kind
              type: Exact
              value: order
            method: POST
            path:
              type: PathPrefix
              value: /
          maxKeys: 1024
          name: per-client
          quota:
            rate:
              burst: 20
              per: 60000
              requests: 100
      shop/listeners:
        isPerReplica: true
        limits:
        - ipv4Prefix: 32
          ipv6Prefix: 64
          maxKeys: 65536
          name: open
          quota:
            concurrent: 500
        omitsHeaders: true
      shop/rule:
        limits:
        - ipv4Prefix: 32
          ipv6Prefix: 64
          maxKeys: 65536
          name: all
          quota:
            rate:
              burst: 10
              per: 1000
              requests: 10
        service:
          backend: limits/counter:8081
          domain: shop
          onFailure: allow
          timeout: 20
      shop/selected:
        audits: true
        limits:
        - ipv4Prefix: 32
          ipv6Prefix: 64
          key:
          - clientId
          - claim: tenant
          maxKeys: 65536
          name: users
          quota:
            rate:
              burst: 5
              per: 1000
              requests: 5
      shop/widened:
        limits:
        - ipv4Prefix: 32
          ipv6Prefix: 64
          maxKeys: 65536
          name: all
          quota:
            rate:
              burst: 10
              per: 1000
              requests: 10
    routeLimits:
      HTTPRoute/shop/app:
        route:
        - policy: shop/selected
          target: HTTPRoute/app
        - policy: shop/widened
          target: HTTPRoute/app
        rules:
          "1":
          - policy: shop/rule
            target: HTTPRoute/app/orders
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
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/app:80
              weight: 1
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /orders
          name: orders
gateways:
  shop/web:
    addresses: "127.0.0.1"
    attachedListenerSets: 1
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/RateLimitPolicyAffected: "True/PolicyAffected: RateLimitPolicy `shop/gateway` applies"
    listeners:
      db:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
      http:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
          postern.dev/RateLimitPolicyAffected: "True/PolicyAffected: RateLimitPolicy `shop/listeners` applies"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  shop/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/RateLimitPolicyAffected: "True/PolicyAffected: RateLimitPolicies `shop/rule`, `shop/selected`, `shop/widened` apply"
    parent: Gateway shop/web http
listenerSets:
  shop/extra:
    conditions:
      Accepted: "True/Accepted: The ListenerSet and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the listeners"
      postern.dev/RateLimitPolicyAffected: "True/PolicyAffected: RateLimitPolicy `shop/listeners` applies"
    listeners:
      more:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
policies:
  RateLimitPolicy shop/gateway:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy. Each target has its own counters, which all replicas of the Gateway share"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  RateLimitPolicy shop/layer4:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/TargetNotFound: Gateway `shop/web` has no valid HTTP or HTTPS listener named `db`, and the policy applies only to those"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  RateLimitPolicy shop/listeners:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy. Each target has its own counters, in each replica of the Gateway"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  RateLimitPolicy shop/nowhere:
  - ancestor: RateLimitPolicy shop/nowhere
    conditions:
      Accepted: "False/TargetNotFound: The target HTTPRoute `shop/gone` does not exist, so it has no effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  RateLimitPolicy shop/rule:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy. Each target has its own counters, and the service counts the rates"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  RateLimitPolicy shop/selected:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane audits the policy, and refuses no request. Each target has its own counters, which all replicas of the Gateway share"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  RateLimitPolicy shop/widened:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/TargetNotFound: HTTPRoute `shop/app` has no rule named `renamed`: it has `orders`. The policy covers all of the HTTPRoute"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
