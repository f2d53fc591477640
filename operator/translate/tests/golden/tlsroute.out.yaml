configs:
  shop/tls:
    backends:
      "shop/db:5432":
        endpoints:
        - 10.0.0.1:15432
        - 10.0.0.2:15432
      "shop/db:5433":
        endpoints:
        - 10.0.0.1:15433
        - 10.0.0.2:15433
    certificates:
      shop/end:
        chain: "[1 certificate]"
        key: "[redacted]"
    layer4Routes:
      TLSRoute/shop/db:
        attachments:
        - hostnames:
          - db.pass.example
          listener: passthrough
        - hostnames:
          - db.end.example
          listener: terminate
        backends:
        - target:
            backend: shop/db:5432
          weight: 1
        - target:
            backend: shop/db:5433
          weight: 3
        created: 0
      TLSRoute/shop/foreign:
        attachments:
        - hostnames:
          - foreign.pass.example
          listener: passthrough
        backends:
        - target:
            invalid:
              message: "Service `vault/db` is in another namespace: create a ReferenceGrant in namespace `vault` that allows TLSRoutes in namespace `shop` to reference it"
              reason: RefNotPermitted
          weight: 1
        created: 0
    listeners:
      https:
        hostname: web.example
        port: 443
        protocol:
          certificates:
          - shop/end
          type: https
      no-certificate:
        hostname: none.example
        port: 443
        protocol:
          certificates: []
          type: tls
      passthrough:
        hostname: "*.pass.example"
        port: 443
        protocol:
          type: tlsPassthrough
      tcp-only:
        port: 444
        protocol:
          certificates: []
          type: tls
      terminate:
        hostname: "*.end.example"
        port: 443
        protocol:
          certificates:
          - shop/end
          type: tls
expiries:
  shop/end: 2082758400
gateways:
  shop/tls:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/ListenersNotResolved: Listeners `no-certificate`, `tcp-only` have unresolved references: see their conditions"
    listeners:
      https:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `web.example`, so clients refuse it: add that name to the certificate in `shop/end`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/end` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      no-certificate:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener has no certificate, so it refuses every connection: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidCertificateRef: Secret `shop/missing` does not exist: create it"
        supportedKinds: TLSRoute
      passthrough:
        attachedRoutes: 2
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TLSRoute
      tcp-only:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: None of the route kinds in `allowedRoutes.kinds` is supported by this listener: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidRouteKinds: A listener with protocol TLS does not support routes of kind TCPRoute: use TLSRoute"
        supportedKinds: ""
      terminate:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: no certificate of the listener is valid for `*.end.example`, so clients refuse it: add that name to the certificate in `shop/end`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `shop/end` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: TLSRoute
tlsRoutes:
  shop/db:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/tls
  shop/elsewhere:
  - conditions:
      Accepted: "False/NoMatchingListenerHostname: The hostnames `other.example` of the route and `none.example`, `*.end.example`, `*.pass.example` of Gateway `shop/tls` do not overlap: change one of them"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/tls
  shop/foreign:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/RefNotPermitted: Rule 0: Service `vault/db` is in another namespace: create a ReferenceGrant in namespace `vault` that allows TLSRoutes in namespace `shop` to reference it"
    parent: Gateway shop/tls
  shop/on-https:
  - conditions:
      Accepted: "False/NotAllowedByListeners: Gateway `shop/tls` has no listener named `https` that allows TLSRoutes from namespace `shop`: see its allowedRoutes"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/tls https
