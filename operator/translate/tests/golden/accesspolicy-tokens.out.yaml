configs:
  shop/web:
    accessPolicies:
      shop/broken:
        fault:
          message: "`authentication.anyOf[0].jwt.issuer` is `http://login.example.com`, which is not encrypted: use https, or name the provider's Service in `provider.backendRef`. Without `keys`, the keys are discovered at this URL"
          reason: Invalid
        writtenHeaders:
        - x-email
        - x-user
      shop/defaults:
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
                issuer: https://login.example.com
                protocol: http1
        - method:
            jwt:
              audiences:
              - other
              clockSkew: 60000
              from:
              - header:
                  name: authorization
                  prefix: "Bearer "
              keys: discovered
              provider:
                issuer: https://login.example.com
                protocol: http1
        - method:
            oidc:
              callbackPath: /oauth2/callback
              clientId: shop
              logoutPath: /oauth2/logout
              provider:
                issuer: https://login.example.com
                protocol: http1
              scopes:
              - openid
              - profile
              - email
              session:
                ttl: 86400000
      shop/everything:
        authentication:
        - claimHeaders:
          - claim: sub
            header: x-user
          forwardsCredential: true
          method:
            jwt:
              algorithms:
              - ES256
              - EdDSA
              audiences:
              - shop
              clockSkew: 0
              from:
              - header:
                  name: x-token
              - cookie: Token
              keys:
                url: http://login.auth.svc/keys?format=jwk
              provider:
                backend: auth/login:80
                issuer: https://login.example.com
                protocol: h2c
        - method:
            jwt:
              algorithms:
              - HS256
              clockSkew: 60000
              from:
              - header:
                  name: authorization
                  prefix: "Bearer "
              keys:
                given: "{\"keys\": [{\"kty\": \"oct\", \"k\": \"YS1rZXktZm9yLXRlc3RzLXdpdGgtMzItYnl0ZXMtb3ItbW9yZQ\"}]}"
              provider:
                issuer: batch
                protocol: http1
        - claimHeaders:
          - claim: sub
            header: x-user
          - claim: realm_access.roles
            header: x-roles
          method:
            oidc:
              afterLogout: /bye
              callbackPath: /everything/callback
              clientId: shop
              clientSecret: secret-of-the-shop
              forwards: access
              logoutPath: /everything/logout
              parameters:
              - - prompt
                - select_account
              provider:
                issuer: https://login.example.com/realms/staff
                protocol: http1
              scopes:
              - openid
              - groups
              session:
                cookieDomain: example.com
                idle: 1800000
                ttl: 28800000
        authorization:
          allow:
          - claims:
            - anyOf:
              - staff
              name: realm_access.roles
        writtenHeaders:
        - x-roles
        - x-user
    backends:
      "auth/login:80":
        endpoints: []
    domainLogins:
      shop/everything:
        domain: example.com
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
            timeouts: {}
            type: forward
          guards:
            levels:
            - - shop/defaults
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
          name: defaults
        - action:
            timeouts: {}
            type: forward
          guards:
            levels:
            - - shop/everything
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /everything
          name: everything
        - action:
            timeouts: {}
            type: forward
          guards:
            levels:
            - - shop/broken
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /broken
          name: broken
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
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/AccessPolicyAffected: "True/PolicyAffected: AccessPolicies `shop/broken`, `shop/defaults`, `shop/everything` apply"
    parent: Gateway shop/web
policies:
  AccessPolicy shop/broken:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `authentication.anyOf[0].jwt.issuer` is `http://login.example.com`, which is not encrypted: use https, or name the provider's Service in `provider.backendRef`. Without `keys`, the keys are discovered at this URL. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "False/ReferenceUnresolved: `authentication.anyOf[1].oidc.clientSecretRef`: Secret `shop/missing` does not exist: create it"
  AccessPolicy shop/defaults:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid. Warning: `authentication.anyOf[1].jwt` repeats the issuer `https://login.example.com`, and the first method that finds a token of it decides: merge their `audiences`"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/everything:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
