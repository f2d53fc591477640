configs:
  shop/web:
    backends:
      "auth/login:80":
        endpoints: []
      "shop/app:80":
        endpoints: []
    identityHeaders:
      HTTPRoute/shop/app:
      - listener: http
        names:
        - x_token
        rule: 0
    listeners:
      broken:
        filters:
        - message: "`filters.requests[0]`: HTTPFilter `shop/keyless`: `claims.jwt.keys.secretRef`: Secret `shop/missing` does not exist: create it"
          reason: InvalidListenerFilterRef
          type: fail
        port: 81
        protocol:
          type: http
      http:
        filters:
        - claimHeaders:
          - claim: plan
            header: x-plan
          isOptional: true
          jwt:
            audiences:
            - shop
            clockSkew: 60000
            from:
            - header:
                name: authorization
                prefix: "Bearer "
            keys: discovered
            provider:
              backend: auth/login:80
              issuer: http://login.auth.svc
              protocol: http1
          type: claims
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
            backends:
            - protocol: http1
              target:
                backend: shop/app:80
              weight: 1
            filters:
            - forwardsCredential: true
              jwt:
                audiences: []
                clockSkew: 60000
                from:
                - cookie: job
                keys:
                  given: "{\"keys\": [{\"kty\": \"oct\", \"k\": \"YS1rZXktZm9yLXRlc3RzLXdpdGgtMzItYnl0ZXMtb3ItbW9yZQ\"}]}"
                provider:
                  issuer: batch
                  protocol: http1
              type: claims
            timeouts: {}
            type: forward
          index: 0
          matches:
          - headers:
            - name: x-plan
              type: Exact
              value: gold
            path:
              type: PathPrefix
              value: /
        - action:
            message: "HTTPFilter `shop/circular`: The filter writes the header `x-token`, from which it also reads tokens: use two different headers"
            reason: ReferenceUnresolved
            type: fail
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /invalid
        - action:
            message: "HTTPFilter `shop/batch` has the type Claims, which is not allowed in a backendRef: move it to the rule"
            reason: UnsupportedValue
            type: fail
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /misplaced
        - action:
            message: "HTTPFilter `shop/trusting`: `claims.jwt.provider.caCertificateRef`: ConfigMap `shop/corporate` has no certificate in ca.crt: add the CA certificate in PEM format"
            reason: ReferenceUnresolved
            type: fail
          index: 3
          matches:
          - path:
              type: PathPrefix
              value: /trusting
gateways:
  shop/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/ListenersNotResolved: Listener `broken` has unresolved references: see its conditions"
    listeners:
      broken:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: A filter of the listener is invalid, so requests get status 500: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidListenerFilterRef: `filters.requests[0]`: HTTPFilter `shop/keyless`: `claims.jwt.keys.secretRef`: Secret `shop/missing` does not exist: create it"
        supportedKinds: GRPCRoute, HTTPRoute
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
      PartiallyInvalid: "True/UnsupportedValue: Dropped Rule 2, and requests that match it get status 500: rule 2: HTTPFilter `shop/batch` has the type Claims, which is not allowed in a backendRef: move it to the rule"
      ResolvedRefs: "False/ReferenceUnresolved: Rule 1: HTTPFilter `shop/circular`: The filter writes the header `x-token`, from which it also reads tokens: use two different headers; rule 3: HTTPFilter `shop/trusting`: `claims.jwt.provider.caCertificateRef`: ConfigMap `shop/corporate` has no certificate in ca.crt: add the CA certificate in PEM format"
    parent: Gateway shop/web http
policies:
  HTTPFilter shop/batch:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The filter is valid"
      Programmed: "True/Programmed: The data plane has the current filter wherever its type is allowed"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/circular:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: The filter writes the header `x-token`, from which it also reads tokens: use two different headers"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/keyless:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `claims.jwt.keys.secretRef`: Secret `shop/missing` does not exist: create it"
      ResolvedRefs: "False/ReferenceUnresolved: `claims.jwt.keys.secretRef`: Secret `shop/missing` does not exist: create it"
  HTTPFilter shop/plan:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The filter is valid"
      Programmed: "True/Programmed: The data plane has the current filter wherever its type is allowed"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/trusting:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `claims.jwt.provider.caCertificateRef`: ConfigMap `shop/corporate` has no certificate in ca.crt: add the CA certificate in PEM format"
      ResolvedRefs: "False/ReferenceUnresolved: `claims.jwt.provider.caCertificateRef`: ConfigMap `shop/corporate` has no certificate in ca.crt: add the CA certificate in PEM format"
