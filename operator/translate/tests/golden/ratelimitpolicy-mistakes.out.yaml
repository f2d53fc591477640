configs:
  shop/full:
    listenerLimits:
      http:
      - policy: shop/oldest
        target: Gateway/full
      - policy: shop/next
        target: Gateway/full
      - policy: shop/latest
        target: Gateway/full
    listeners:
      http:
        port: 80
        protocol:
          type: http
    rateLimitPolicies:
      shop/latest:
        limits:
        - ipv4Prefix: 32
          ipv6Prefix: 64
          maxKeys: 1024
          name: all
          quota:
            rate:
              burst: 10
              per: 1000
              requests: 10
      shop/next:
        limits:
        - ipv4Prefix: 32
          ipv6Prefix: 64
          maxKeys: 194304
          name: fits
          quota:
            concurrent: 1
        - ipv4Prefix: 32
          ipv6Prefix: 64
          maxKeys: 64
          name: beyond
          quota:
            concurrent: 1
      shop/oldest:
        limits:
        - ipv4Prefix: 32
          ipv6Prefix: 64
          key:
          - request: client.address
          maxKeys: 4000000
          name: large
          quota:
            concurrent: 1
  shop/web:
    listenerLimits:
      http:
      - policy: shop/newer
        target: Gateway/web
      - policy: shop/no-service
        target: Gateway/web
      - policy: shop/not-granted
        target: Gateway/web
      - policy: shop/partly
        target: Gateway/web
      - policy: shop/next
        target: Gateway/web
    listeners:
      http:
        port: 80
        protocol:
          type: http
    rateLimitPolicies:
      shop/newer:
        limits:
        - ipv4Prefix: 32
          ipv6Prefix: 64
          maxKeys: 1
          name: invalid-0
          quota:
            concurrent: 0
        - ipv4Prefix: 32
          ipv6Prefix: 64
          maxKeys: 1
          name: invalid-1
          quota:
            concurrent: 0
        - ipv4Prefix: 32
          ipv6Prefix: 64
          maxKeys: 1
          name: invalid-2
          quota:
            concurrent: 0
        - ipv4Prefix: 32
          ipv6Prefix: 64
          maxKeys: 65536
          name: valid
          quota:
            concurrent: 1
        - ipv4Prefix: 32
          ipv6Prefix: 64
          maxKeys: 1
          name: invalid-4
          quota:
            concurrent: 0
      shop/next:
        limits:
        - ipv4Prefix: 32
          ipv6Prefix: 64
          maxKeys: 194304
          name: fits
          quota:
            concurrent: 1
        - ipv4Prefix: 32
          ipv6Prefix: 64
          maxKeys: 64
          name: beyond
          quota:
            concurrent: 1
      shop/no-service:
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
          domain: shop
          onFailure: local
          timeout: 100
      shop/not-granted:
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
          domain: shop
          onFailure: deny
          timeout: 100
      shop/partly:
        limits:
        - ipv4Prefix: 32
          ipv6Prefix: 64
          maxKeys: 1
          name: invalid-0
          quota:
            concurrent: 0
        - ipv4Prefix: 32
          ipv6Prefix: 64
          maxKeys: 1
          name: invalid-1
          quota:
            concurrent: 0
        - ipv4Prefix: 32
          ipv6Prefix: 64
          maxKeys: 1
          name: invalid-2
          quota:
            concurrent: 0
        - ipv4Prefix: 32
          ipv6Prefix: 64
          maxKeys: 65536
          name: valid
          quota:
            concurrent: 1
gateways:
  shop/full:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/RateLimitPolicyAffected: "True/PolicyAffected: RateLimitPolicies `shop/latest`, `shop/next`, `shop/oldest` apply"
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
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/RateLimitPolicyAffected: "False/InvalidPolicy: RateLimitPolicy `shop/partly` is invalid, so the traffic that it covers is refused, and requests get 500: see its conditions"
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
  RateLimitPolicy shop/latest:
  - ancestor: Gateway shop/full
    conditions:
      Accepted: "False/QuotaExceeded: There is no room for all keys of `all`, because the `maxKeys` of the limits that namespace `shop` has at this Gateway add up to more than 4194304, with at least 32768 for each, and the oldest come first: lower `maxKeys`, or remove limits. Up to 2048 such limits apply with at most 1024 keys each, and the requests of further ones get 500"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  RateLimitPolicy shop/newer:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `limits[0]` is invalid, so its requests get 500. This release of Postern cannot read it: unknown field `cost`, expected one of `name`, `match`, `exemptAddresses`, `key`, `addressPrefix`, `requests`, `per`, `burst`, `concurrent`, `maxKeys`. `limits[1]` is invalid, so its requests get 500. This release of Postern cannot read it: unknown field `cookies`, expected one of `path`, `method`, `headers`, `queryParams`. `limits[2]` is invalid, so its requests get 500. `limits[2]` needs either `requests` and `per` with an optional `burst`, or only `concurrent`. `limits[4]` is invalid, so its requests get 500. `limits[4].name` repeats `valid`: give each limit its own name. `service` is ignored, so the data planes count the requests. This release of Postern cannot read it: unknown field `weight`, expected one of `group`, `kind`, `name`, `namespace`, `port`. The field `priority` is not known and has no effect: remove it. The limit `valid` is in force"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  RateLimitPolicy shop/next:
  - ancestor: Gateway shop/full
    conditions:
      Accepted: "False/QuotaExceeded: There is no room for all keys of `beyond`, because the `maxKeys` of the limits that namespace `shop` has at this Gateway add up to more than 4194304, with at least 32768 for each, and the oldest come first: lower `maxKeys`, or remove limits. Up to 2048 such limits apply with at most 1024 keys each, and the requests of further ones get 500"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy. Each target has its own counters, which all replicas of the Gateway share"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  RateLimitPolicy shop/no-service:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy. Each target has its own counters, which all replicas of the Gateway share"
      ResolvedRefs: "False/BackendNotFound: `service.backendRef` cannot be used, so the data planes count the requests. Service `shop/counter` does not exist: create it"
  RateLimitPolicy shop/not-granted:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy. Each target has its own counters, which all replicas of the Gateway share"
      ResolvedRefs: "False/RefNotPermitted: `service.backendRef` cannot be used, so the requests that the service would count get 500. Service `limits/counter` is in another namespace: create a ReferenceGrant in namespace `limits` that allows RateLimitPolicies in namespace `shop` to reference it"
  RateLimitPolicy shop/oldest:
  - ancestor: Gateway shop/full
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy. Each target has its own counters, which all replicas of the Gateway share"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  RateLimitPolicy shop/partly:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `limits[0]` is invalid, so its requests get 500. `limits[0].key[0]` is invalid: `client.adress` is not a request attribute: use client.address, client.port, server.address, server.port, url.scheme, url.path, url.query, url.target, url.query.NAME, http.request.method, http.request.header.NAME or http.request.cookie.NAME; a key can also have client.id or claim.NAME. `limits[1]` is invalid, so its requests get 500. `limits[1].exemptAddresses[0]` is `10.0.0.1/8`, which has host bits set: use `10.0.0.0/8` for the network, or `10.0.0.1` for the single address. `limits[2]` is invalid, so its requests get 500. The regular expression `(` in `limits[2].match[0].path` cannot be used: unclosed group. The limit `valid` is in force"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
