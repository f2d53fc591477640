configs:
  shop/web:
    accessPolicies:
      shop/doubtful:
        authentication:
        - method:
            jwt:
              audiences: []
              clockSkew: 60000
              from:
              - header:
                  name: authorization
                  prefix: "Bearer "
              keys: discovered
              provider:
                issuer: https://login.test
                protocol: http1
              types:
              - at+jwt
        authorization:
          allow:
          - claims:
            - anyOf:
              - "@shop.test"
              - .shop.test
              comparison: suffix
              name: email
          deny:
          - claims:
            - anyOf:
              - "*@guests.test"
              comparison: wildcard
              name: email
          - headers:
            - anyOf:
              - type: RegularExpression
                value: bot(?s:.*)
              name: user-agent
      shop/everyone:
        fault:
          message: "`authorization.allow[0].claims[0].anyOf` has an empty value, which would match every claim: remove it"
          reason: Invalid
        inheritsIdentity: true
      shop/firewall:
        external:
          service:
            backend: shop/app:80
            maxBody: 1048576
            protocol: http1
            sendsPrefix: true
            service:
              requestHeaders:
              - "*"
              type: http
        externalFailsOpen: true
        externalTimeout: 2000
        hasHeaderPatterns: true
      shop/pages:
        exempt:
        - hostnames:
          - "*.public.test"
          path:
            type: PathPrefix
            value: /
        external:
          forwardAuth:
            backend: shop/app:80
            path: /oauth2/auth
            protocol: http1
        externalPrefix: /oauth2
      shop/wrong:
        fault:
          message: "`authorization.deny[0].addresses[0]` is `10.0.0.1/8`, which has host bits set: use `10.0.0.0/8` for the network, or `10.0.0.1` for the single address. `external.forwardAuth.ownPathPrefix` is `/`: use a prefix such as /oauth2. The policy writes the header `x_user` only after `authorization` has read it: use a condition on `claims`"
          reason: Invalid
        writtenHeaders:
        - x-user
    backends:
      "shop/app:80":
        endpoints: []
    listeners:
      http:
        guards:
          levels:
          - - shop/doubtful
            - shop/everyone
            - shop/firewall
            - shop/pages
            - shop/wrong
        port: 80
        protocol:
          type: http
gateways:
  shop/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/AccessPolicyAffected: "False/InvalidPolicy: AccessPolicy `shop/wrong` is invalid, so the traffic that it covers is refused, and requests get 500: see its conditions"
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
  AccessPolicy shop/doubtful:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid. Warning: `authorization.allow[0].claims[0].anyOf` has `shop.test`, which admits that domain and those below it, but not `other-shop.test`: begin the suffix with `@`; as written, `authorization.deny[0].claims[0].anyOf[0]` matches a value only literally, because `*` is no wildcard, so it also covers the requests that it seems to mean: use the `type` Prefix or Suffix without it; as written, `authorization.deny[1].headers[0].anyOf[0]` matches a value only literally, because `*` is no wildcard, so it also covers the requests that it seems to mean: use the `type` RegularExpression"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/everyone:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `authorization.allow[0].claims[0].anyOf` has an empty value, which would match every claim: remove it. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/firewall:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/pages:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/wrong:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `authorization.deny[0].addresses[0]` is `10.0.0.1/8`, which has host bits set: use `10.0.0.0/8` for the network, or `10.0.0.1` for the single address. `external.forwardAuth.ownPathPrefix` is `/`: use a prefix such as /oauth2. The policy writes the header `x_user` only after `authorization` has read it: use a condition on `claims`. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
variables:
  shop/web:
  - POSTERN_TRUSTED_PROXIES=192.0.2.0/24
  - POSTERN_CLIENT_ADDRESS=header:cf-connecting-ip
