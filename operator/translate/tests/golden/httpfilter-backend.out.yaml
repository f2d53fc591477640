configs:
  shop/web:
    authorities:
      Secret/shop/ca: "[1 certificate]"
    backends:
      "shop/app:443":
        endpoints: []
      "shop/app@shop.verified:443":
        endpoints:
        - 192.0.2.1:443
        tls:
          authorities:
          - Secret/shop/ca
          hostname: app.shop.svc
      "shop/secure@shop.unverified:443":
        endpoints: []
        tls:
          hostname: secure.shop.svc
          verify: none
      "shop/vault@shop.unverified:443":
        endpoints: []
        tls:
          hostname: vault.example
    balancing:
      "shop/app@shop.verified:443":
        isClusterIp: true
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
            backends:
            - protocol: h2c
              target:
                backend: shop/app@shop.verified:443
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /verified
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/vault@shop.unverified:443
              weight: 1
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /owner-wins
        - action:
            message: "HTTPFilter `shop/foreign`: There is no usable CA certificate: Secret `other/ca` is in another namespace: create a ReferenceGrant in namespace `other` that allows HTTPFilters in namespace `shop` to reference it"
            reason: ReferenceUnresolved
            type: fail
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /foreign
        - action:
            message: "HTTPFilter `shop/without-ca`: `backend.tls.verify` needs a CA: add `secretRef`"
            reason: ReferenceUnresolved
            type: fail
          index: 3
          matches:
          - path:
              type: PathPrefix
              value: /without-ca
        - action:
            message: "HTTPFilter `shop/verified` has the type Backend: name it in the filters of a backendRef, as the only one of that type"
            reason: UnsupportedValue
            type: fail
          index: 4
          matches:
          - path:
              type: PathPrefix
              value: /two
        - action:
            message: "HTTPFilter `shop/verified` has the type Backend: name it in the filters of a backendRef, as the only one of that type"
            reason: UnsupportedValue
            type: fail
          index: 5
          matches:
          - path:
              type: PathPrefix
              value: /misplaced
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/app:443
              weight: 1
            filters:
            - type: requestHeaderModifier
            timeouts: {}
            type: forward
          index: 6
          matches:
          - path:
              type: PathPrefix
              value: /
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/secure@shop.unverified:443
              weight: 1
            - protocol: http1
              target:
                invalid:
                  message: "Port 443 of Service `shop/secure` has appProtocol `https`, which requires TLS: create a BackendTLSPolicy for it"
                  reason: UnsupportedProtocol
              weight: 1
            timeouts: {}
            type: forward
          index: 7
          matches:
          - path:
              type: PathPrefix
              value: /https
gatewayClasses:
  postern:
    Accepted: "True/Accepted: The class is served by this controller"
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
      Accepted: "True/Accepted: The route is attached. Warning: rule 6 sets the header `Connection`, which is ignored because it belongs to one connection: remove it"
      PartiallyInvalid: "True/UnsupportedValue: Dropped Rules 4, 5, and requests that match them get status 500: rule 4: HTTPFilter `shop/verified` has the type Backend: name it in the filters of a backendRef, as the only one of that type; rule 5: HTTPFilter `shop/verified` has the type Backend: name it in the filters of a backendRef, as the only one of that type"
      ResolvedRefs: "False/ReferenceUnresolved: Rule 2: HTTPFilter `shop/foreign`: There is no usable CA certificate: Secret `other/ca` is in another namespace: create a ReferenceGrant in namespace `other` that allows HTTPFilters in namespace `shop` to reference it; rule 3: HTTPFilter `shop/without-ca`: `backend.tls.verify` needs a CA: add `secretRef`; rule 7: Port 443 of Service `shop/secure` has appProtocol `https`, which requires TLS: create a BackendTLSPolicy for it"
    parent: Gateway shop/web
policies:
  BackendTLSPolicy shop/vault:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/foreign:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: There is no usable CA certificate: Secret `other/ca` is in another namespace: create a ReferenceGrant in namespace `other` that allows HTTPFilters in namespace `shop` to reference it"
      ResolvedRefs: "False/ReferenceUnresolved: There is no usable CA certificate: Secret `other/ca` is in another namespace: create a ReferenceGrant in namespace `other` that allows HTTPFilters in namespace `shop` to reference it"
  HTTPFilter shop/unverified:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The filter is valid"
      Programmed: "True/Programmed: The data plane has the current filter wherever its type is allowed"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/verified:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The filter is valid"
      Programmed: "True/Programmed: The data plane has the current filter wherever its type is allowed"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  HTTPFilter shop/without-ca:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `backend.tls.verify` needs a CA: add `secretRef`"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
