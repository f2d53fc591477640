configs:
  edge/advertised:
    certificates:
      edge/tls:
        chain: "[1 certificate]"
        key: "[redacted]"
    http3:
      data-plane:
        advertisedPort: 443
    listeners:
      first:
        port: 443
        protocol:
          certificates:
          - edge/tls
          type: https
      second:
        port: 8443
        protocol:
          certificates:
          - edge/tls
          type: https
  edge/invalid: {}
  edge/shared:
    certificates:
      edge/tls:
        chain: "[1 certificate]"
        key: "[redacted]"
    http3:
      data-plane:
        advertisedPort: 443
    listeners:
      edge/guest/https:
        port: 443
        protocol:
          certificates:
          - edge/tls
          type: https
      https:
        port: 8443
        protocol:
          certificates:
          - edge/tls
          type: https
  edge/to-udp:
    certificates:
      edge/tls:
        chain: "[1 certificate]"
        key: "[redacted]"
    http3:
      data-plane:
        advertisedPort: 443
    listeners:
      https:
        port: 8443
        protocol:
          certificates:
          - edge/tls
          type: https
      udp:
        port: 443/udp
        protocol:
          type: udp
  edge/web:
    authorities:
      ConfigMap/edge/ca: "[1 certificate]"
    certificates:
      edge/tls:
        chain: "[1 certificate]"
        key: "[redacted]"
    http3:
      data-plane:
        proxiedPorts:
        - 445
    listeners:
      beside-udp:
        port: 444
        protocol:
          certificates:
          - edge/tls
          type: https
      edge/team/offered:
        port: 450
        protocol:
          certificates:
          - edge/tls
          type: https
      http:
        port: 80
        protocol:
          type: http
      http1:
        alpn:
        - http/1.1
        port: 448
        protocol:
          certificates:
          - edge/tls
          type: https
      mutual:
        port: 446
        protocol:
          certificates:
          - edge/tls
          clientValidation:
            authorities:
            - ConfigMap/edge/ca
          type: https
      offered:
        port: 443
        protocol:
          certificates:
          - edge/tls
          type: https
      old-tls:
        port: 447
        protocol:
          certificates:
          - edge/tls
          type: https
        tls:
          cipherSuites:
          - TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256
      proxied:
        port: 445
        protocol:
          certificates:
          - edge/tls
          type: https
      taken:
        port: 449
        protocol:
          certificates:
          - edge/tls
          type: https
      udp:
        port: 444/udp
        protocol:
          type: udp
expiries:
  edge/tls: 2082758400
gateways:
  edge/advertised:
    addresses: "192.0.2.2"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      AddressesAssigned: "True/AddressesAssigned: The Gateway has all of its addresses"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      first:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener, also over HTTP/3"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      second:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener. Warning: HTTP/3 is not offered, because `dataPlane.http3.advertisedPort` can stand for only one port, which is 443"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
  edge/invalid:
    addresses: ""
    conditions:
      Accepted: "False/InvalidParameters: PosternParameters `edge/invalid` is malformed: `spec.dataPlane.http3.advertisedPort` is 70000: choose 1 to 65535"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      https:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The Gateway is not accepted: see its condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
  edge/shared:
    addresses: "192.0.2.4"
    attachedListenerSets: 1
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      AddressesAssigned: "True/AddressesAssigned: The Gateway has all of its addresses"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      https:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener, also over HTTP/3"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
  edge/to-udp:
    addresses: "192.0.2.3"
    attachedListenerSets: 0
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      AddressesAssigned: "True/AddressesAssigned: The Gateway has all of its addresses"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      https:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener. Warning: HTTP/3 is not offered, because `dataPlane.http3.advertisedPort` is the port of a UDP listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      udp:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: UDPRoute
  edge/web:
    addresses: "192.0.2.1"
    attachedListenerSets: 1
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      AddressesAssigned: "True/AddressesAssigned: The Gateway has all of its addresses"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      beside-udp:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener. Warning: HTTP/3 is not offered, because a UDP listener has the same port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      http1:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener. Warning: HTTP/3 is not offered, because the listener's ALPN protocols allow only HTTP/1"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      mutual:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener. Warning: HTTP/3 is not offered, because the listener validates client certificates"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      offered:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener, also over HTTP/3"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      old-tls:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid. Warning: `postern.dev/tls-cipher-suites` has entries that are not supported and are left out: `TLS_AES_128_CCM_SHA256`; `postern.dev/tls-cipher-suites` leaves no suite of TLS 1.3, so clients need TLS 1.2"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener. Warning: HTTP/3 is not offered, because the listener allows no cipher suite of TLS 1.3"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      proxied:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener. Warning: HTTP/3 is not offered, because the port uses the PROXY protocol, which QUIC cannot carry"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      taken:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener. Warning: a data plane does not offer HTTP/3: cannot bind 0.0.0.0:449: address in use"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      udp:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: UDPRoute
listenerSets:
  edge/guest:
    conditions:
      Accepted: "True/Accepted: The ListenerSet and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the listeners"
    listeners:
      https:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener. Warning: HTTP/3 is not offered, because `dataPlane.http3.advertisedPort` can stand for only one port, which is 8443"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
  edge/team:
    conditions:
      Accepted: "True/Accepted: The ListenerSet and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the listeners"
    listeners:
      offered:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener, also over HTTP/3"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
variables:
  edge/web:
  - POSTERN_TRUSTED_PROXIES=10.0.0.0/8
  - POSTERN_PROXY_PROTOCOL=80,445
