configs:
  shop/hops: {}
  shop/web:
    listeners:
      http:
        port: 80
        protocol:
          type: http
gatewayClasses:
  postern:
    Accepted: "True/Accepted: The class is served by this controller"
gateways:
  shop/hops:
    addresses: ""
    conditions:
      Accepted: "False/ListenersNotValid: The Gateway has no listeners: add one"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners: {}
  shop/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
notes:
- "Gateway shop/hops: `dataPlane.clientAddress` of its PosternParameters needs `trustedProxies`, which is ignored here: use `postern serve --all-parameters`"
- "Gateway shop/web: `dataPlane.clientAddress` of its PosternParameters needs `trustedProxies`, which is ignored here: use `postern serve --all-parameters`"
- "Gateway shop/web: `dataPlane.proxyProtocol.optional` of its PosternParameters needs `trustedProxies`, which is ignored here: use `postern serve --all-parameters`"
- "PosternParameters shop/defaults: `dataPlane.trustedProxies` takes effect only on a cluster, and with `postern serve --all-parameters`"
- "PosternParameters shop/web: `dataPlane.proxyProtocol` takes effect only on a cluster, and with `postern serve --all-parameters`"
- "PosternParameters shop/web: `pod` takes effect only in the pods and the Service that run a Gateway on a cluster"
variables:
  shop/hops:
  - POSTERN_GRPC_WEB=true
  - POSTERN_KEEP_ALIVE_TIMEOUT=75s
  - POSTERN_CLIENT_IDLE_TIMEOUT=30s
  - POSTERN_BACKEND_IDLE_TIMEOUT=5m
  shop/web:
  - POSTERN_REQUEST_ID=x-request-id
  - POSTERN_FORWARD_CLIENT_CERTIFICATE=chain
  - POSTERN_PRESERVE_HEADER_CASE=true
  - POSTERN_STREAMS_PER_CONNECTION=1000
  - POSTERN_MAX_HEAD_BYTES=262144
  - POSTERN_BUFFERED_BODIES_PER_CONNECTION=8388608
  - POSTERN_BUFFERED_BODIES_TOTAL=1000000000
  - POSTERN_KEEP_ALIVE_TIMEOUT=75s
  - POSTERN_CLIENT_IDLE_TIMEOUT=30s
  - POSTERN_BACKEND_IDLE_TIMEOUT=0s
  - POSTERN_TUNNEL_IDLE_TIMEOUT=24h
  - POSTERN_CONNECT_TIMEOUT=500ms
  - POSTERN_CALLOUT_TIMEOUT=2s
  - POSTERN_UDP_SESSION_TIMEOUT=5m
