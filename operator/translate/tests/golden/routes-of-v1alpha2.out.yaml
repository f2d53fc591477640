configs:
  shop/old:
    backends:
      "shop/db:5432":
        endpoints: []
      "shop/db:5433":
        endpoints: []
    layer4Routes:
      TCPRoute/shop/two-rules:
        attachments:
        - listener: tcp
        backends:
        - target:
            backend: shop/db:5432
          weight: 1
        - target:
            backend: shop/db:5433
          weight: 1
        created: 0
      TLSRoute/shop/without-hostnames:
        attachments:
        - listener: tls
        backends:
        - target:
            backend: shop/db:5432
          weight: 1
        created: 0
      UDPRoute/shop/without-backends:
        attachments:
        - listener: udp
        backends: []
        created: 0
    listeners:
      tcp:
        port: 5432
        protocol:
          type: tcp
      tls:
        hostname: "*.db.example"
        port: 443
        protocol:
          type: tlsPassthrough
      udp:
        port: 53/udp
        protocol:
          type: udp
gateways:
  shop/old:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      tcp:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
      tls:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TLSRoute
      udp:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: UDPRoute
tcpRoutes:
  shop/two-rules:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/old
tlsRoutes:
  shop/address:
  - conditions:
      Accepted: "False/NoMatchingListenerHostname: The hostnames `192.0.2.1` of the route and `*.db.example` of Gateway `shop/old` do not overlap: change one of them"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/old
  shop/without-hostnames:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/old
udpRoutes:
  shop/without-backends:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway shop/old
