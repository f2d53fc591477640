# Valid objects that use what upstream's examples leave out, to be mutated.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: everything
  namespace: shop
spec:
  gatewayClassName: postern
  addresses:
  - type: Hostname
    value: "*.example.com"
  - type: Hostname
    value: gw.example.com
  - type: IPAddress
    value: 10.0.0.1
    routability: Cluster
  - type: IPAddress
    routability: testing.x-k8s.io/sentinel
  - type: example.com/pool
    value: blue
  infrastructure:
    labels:
      example.com/team: shop
    annotations:
      example.com/note: hello
    parametersRef:
      group: postern.dev
      kind: PosternParameters
      name: web
  allowedListeners:
    namespaces:
      from: Selector
      selector:
        matchLabels:
          team: shop
        matchExpressions:
        - key: tier
          operator: In
          values: [front]
  tls:
    frontend:
      default:
        validation:
          mode: AllowValidOnly
          caCertificateRefs:
          - group: ""
            kind: ConfigMap
            name: ca
          - group: certificates.k8s.io
            kind: ClusterTrustBundle
            name: bundle
      perPort:
      - port: 443
        tls:
          validation:
            caCertificateRefs:
            - group: ""
              kind: ConfigMap
              name: ca
              namespace: trust
      - port: 8443
        tls: {}
    backend:
      clientCertificateRef:
        name: client
  listeners:
  - name: http
    port: 80
    protocol: HTTP
    allowedRoutes:
      namespaces:
        from: All
      kinds:
      - kind: HTTPRoute
      - group: gateway.networking.k8s.io
        kind: GRPCRoute
    filters:
      requests:
      - type: ExternalAuth
        externalAuth:
          protocol: HTTP
          backendRef:
            name: auth
            port: 80
          http:
            allowedResponseHeaders: [X-B]
      - type: ExtensionRef
        extensionRef:
          group: example.com
          kind: Claims
          name: tenant
  - name: https
    port: 443
    protocol: HTTPS
    hostname: "*.example.com"
    tls:
      mode: Terminate
      certificateRefs:
      - name: wildcard
      options:
        example.com/min: "1.3"
  - name: pass
    port: 8443
    protocol: TLS
    hostname: pass.example.com
    tls:
      mode: Passthrough
  - name: ends
    port: 8443
    protocol: TLS
    tls:
      mode: Terminate
      options:
        example.com/key: a
  - name: raw
    port: 9000
    protocol: TCP
  - name: dns
    port: 9000
    protocol: UDP
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata:
  name: everything
  namespace: shop
spec:
  parentRef:
    group: gateway.networking.k8s.io
    kind: Gateway
    name: everything
    namespace: shop
  listeners:
  - name: http
    port: 80
    protocol: HTTP
    hostname: a.example.com
    allowedRoutes:
      namespaces:
        from: Selector
        selector:
          matchLabels:
            team: shop
      kinds:
      - kind: HTTPRoute
  - name: https
    port: 443
    protocol: HTTPS
    hostname: "*.example.com"
    tls:
      certificateRefs:
      - name: wildcard
        namespace: certificates
    filters:
      requests:
      - type: ExternalAuth
        externalAuth:
          protocol: GRPC
          backendRef:
            name: auth
            port: 80
          grpc: {}
  - name: pass
    port: 443
    protocol: TLS
    tls:
      mode: Passthrough
  - name: raw
    port: 9000
    protocol: TCP
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: everything
  namespace: shop
spec:
  parentRefs:
  - name: everything
    sectionName: http
  - name: everything
    sectionName: https
  - name: other
    namespace: infra
    port: 80
  hostnames: [shop.example.com, "*.example.org"]
  rules:
  - name: app
    matches:
    - path:
        type: Exact
        value: /app
      method: GET
      headers:
      - name: X-Version
        value: v2
      - name: x-tenant
        type: RegularExpression
        value: a.*
      queryParams:
      - name: q
        value: a
    - path:
        type: RegularExpression
        value: /v[0-9]+/.*
    filters:
    - type: RequestHeaderModifier
      requestHeaderModifier:
        set:
        - name: X-A
          value: a
        add:
        - name: X-B
          value: b
        remove: [X-C, X-D]
    - type: URLRewrite
      urlRewrite:
        hostname: rewritten.example.com
        path:
          type: ReplaceFullPath
          replaceFullPath: /new
    - type: RequestMirror
      requestMirror:
        backendRef:
          name: shadow
          port: 80
        fraction:
          numerator: 1
          denominator: 2
    - type: CORS
      cors:
        allowOrigins: ["https://example.com", "http://*.example.com:8080"]
        allowCredentials: true
        allowMethods: [GET, POST]
        allowHeaders: [X-A, X-F]
        exposeHeaders: [X-B]
        maxAge: 60
    backendRefs:
    - name: web
      port: 80
      weight: 9
      filters:
      - type: ResponseHeaderModifier
        responseHeaderModifier:
          set:
          - name: X-E
            value: e
    - name: canary
      port: 80
      weight: 1
    timeouts:
      request: 10s
      backendRequest: 2s
    retry:
      codes: [500, 503]
      attempts: 3
      backoff: 100ms
    sessionPersistence:
      type: Cookie
      absoluteTimeout: 1h
      cookie:
        name: id
        path: /app
        lifetimeType: Permanent
  - name: header
    sessionPersistence:
      type: Header
      header:
        name: X-Session
    filters:
    - type: ExternalAuth
      externalAuth:
        protocol: HTTP
        backendRef:
          name: auth
          port: 80
        http:
          path: /check
          allowedHeaders: [X-A]
          allowedResponseHeaders: [X-B]
        forwardBody:
          maxSize: 1024
    backendRefs:
    - name: web
      port: 80
  - filters:
    - type: ExternalAuth
      externalAuth:
        protocol: GRPC
        backendRef:
          name: auth
          port: 80
        grpc:
          allowedHeaders: [X-A]
    - type: ExtensionRef
      extensionRef:
        group: example.com
        kind: Limit
        name: slow
    backendRefs:
    - group: gateway.networking.x-k8s.io
      kind: XBackend
      name: outside
  - matches:
    - path:
        type: PathPrefix
        value: /old
    filters:
    - type: RequestRedirect
      requestRedirect:
        scheme: https
        hostname: new.example.com
        port: 8443
        statusCode: 301
        path:
          type: ReplacePrefixMatch
          replacePrefixMatch: /new
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata:
  name: everything
  namespace: shop
spec:
  parentRefs:
  - name: everything
    sectionName: http
  - name: everything
    sectionName: https
  hostnames: [grpc.example.com]
  rules:
  - name: echo
    matches:
    - method:
        type: Exact
        service: example.v1.Echo
        method: Say
      headers:
      - name: X-Version
        type: Exact
        value: v2
    - method:
        type: RegularExpression
        service: example\.v[0-9]+\..*
    filters:
    - type: RequestHeaderModifier
      requestHeaderModifier:
        add:
        - name: X-A
          value: a
    - type: ResponseHeaderModifier
      responseHeaderModifier:
        remove: [X-B]
    - type: RequestMirror
      requestMirror:
        backendRef:
          name: shadow
          port: 80
        percent: 50
    - type: ExtensionRef
      extensionRef:
        group: example.com
        kind: Limit
        name: slow
    backendRefs:
    - name: echo
      port: 9000
      weight: 1
      filters:
      - type: RequestHeaderModifier
        requestHeaderModifier:
          set:
          - name: X-C
            value: c
    - group: gateway.networking.x-k8s.io
      kind: XBackend
      name: outside
    sessionPersistence:
      type: Header
      header:
        name: X-Session
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: everything
spec:
  controllerName: postern.dev/gateway-controller
  description: All that a class may say
  parametersRef:
    group: postern.dev
    kind: PosternParameters
    name: defaults
    namespace: postern-system
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata:
  name: everything
  namespace: infra
spec:
  from:
  - group: gateway.networking.k8s.io
    kind: HTTPRoute
    namespace: shop
  to:
  - group: ""
    kind: Service
    name: web
  - group: ""
    kind: Secret
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata:
  name: everything
  namespace: shop
spec:
  useDefaultGateways: None
  parentRefs:
  - name: everything
    sectionName: pass
  - name: everything
    sectionName: ends
  hostnames: [pass.example.com, "*.example.org"]
  rules:
  - name: all
    backendRefs:
    - name: web
      port: 443
      weight: 2
    - group: gateway.networking.x-k8s.io
      kind: XBackend
      name: outside
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata:
  name: everything
  namespace: shop
spec:
  targetRefs:
  - group: ""
    kind: Service
    name: cart
    sectionName: https
  - group: ""
    kind: Service
    name: cart
    sectionName: grpc
  - group: ""
    kind: Service
    name: menu
  validation:
    hostname: cart.example.com
    caCertificateRefs:
    - group: ""
      kind: ConfigMap
      name: ca
    subjectAltNames:
    - type: Hostname
      hostname: "*.example.com"
    - type: URI
      uri: spiffe://example.com/cart
  options:
    example.com/min-version: "1.3"
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata:
  name: system
  namespace: shop
spec:
  targetRefs:
  - group: ""
    kind: Service
    name: menu
  validation:
    hostname: menu.example.com
    wellKnownCACertificates: System
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackendTrafficPolicy
metadata:
  name: everything
  namespace: shop
spec:
  targetRefs:
  - group: ""
    kind: Service
    name: cart
  - group: ""
    kind: Service
    name: menu
  retryConstraint:
    budget:
      percent: 30
      interval: 1m
    minRetryRate:
      count: 5
      interval: 2s
  sessionPersistence:
    type: Header
    header:
      name: x-session
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata:
  name: everything
  namespace: shop
spec:
  type: ExternalHostname
  port:
    number: 443
  externalHostname:
    hostname: api.example.com
  protocol: HTTP2
  tls:
    mode: ClientAndServer
    clientCertificateRef:
      name: client
    validation:
      hostname: api.example.com
      wellKnownCACertificates: System
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata:
  name: pods
  namespace: shop
spec:
  type: EndpointSelector
  port:
    number: 8080
  endpointSelector:
    matchLabels:
      app: cart
      example.com/tier: web
  sessionPersistence:
    type: Header
    header:
      name: x-session
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata:
  name: everything
  namespace: shop
spec:
  useDefaultGateways: None
  parentRefs:
  - name: everything
    port: 5432
  rules:
  - name: all
    backendRefs:
    - name: db
      port: 5432
      weight: 2
    - name: db
      namespace: vault
      port: 5432
---
apiVersion: gateway.networking.k8s.io/v1
kind: UDPRoute
metadata:
  name: everything
  namespace: shop
spec:
  useDefaultGateways: None
  parentRefs:
  - name: everything
    port: 53
  rules:
  - name: all
    backendRefs:
    - name: db
      port: 53
      weight: 2
    - name: db
      namespace: vault
      port: 53
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XTelemetryPolicy
metadata: {name: everything, namespace: shop, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: Gateway, name: web}
  tracing:
    mode: Enabled
    provider:
      backendRef: {name: collector, port: 4317}
      headers: [{name: X-Tenant, value: shop}, {name: x-tenant, value: second}]
    samplingRate: {numerator: 5}
    parentBasedSampling: {mode: Enabled, samplingRate: {numerator: 1, denominator: 2}}
    serviceName: storefront
    spanName: at the door
    attributes:
    - {name: user, sourceType: Header, headerName: X-User}
    - {name: team, sourceType: Literal, literalValue: shop}
    - {name: verb, sourceType: Attribute, attributeKey: http.request.method}
