configs:
  shop/web:
    listenerLimits:
      http:
      - policy: shop/as-nginx
        target: Gateway/web
      - policy: shop/defaults
        target: Gateway/web
    listeners:
      http:
        port: 80
        protocol:
          type: http
    rateLimitPolicies:
      shop/as-nginx:
        limits:
        - ipv4Prefix: 32
          ipv6Prefix: 64
          maxKeys: 65536
          name: all
          quota:
            rate:
              burst: 5
              per: 1000
              requests: 5
        sharesCounters: true
        statusCode: 503
      shop/defaults:
        limits:
        - ipv4Prefix: 32
          ipv6Prefix: 64
          maxKeys: 65536
          name: all
          quota:
            concurrent: 5
gateways:
  shop/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/RateLimitPolicyAffected: "True/PolicyAffected: RateLimitPolicies `shop/as-nginx`, `shop/defaults` apply"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
policies:
  RateLimitPolicy shop/as-nginx:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy. All targets have the same counters, which all replicas of the Gateway share"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  RateLimitPolicy shop/defaults:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy. Each target has its own counters, which all replicas of the Gateway share"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
