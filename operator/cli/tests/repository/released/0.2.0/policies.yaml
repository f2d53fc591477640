# The fields of Postern's own kinds that are new in 0.2.0, and what they refer to. The test fills in @certificate and @key.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: postern}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: class, namespace: shop}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: class, namespace: shop}
spec:
  backends: {roundRobin: true}
  dataPlane:
    backendConnections: 1000
    cache: 16Mi
    clientAddress: {from: Header, header: X-Client}
    trustedProxies: [10.0.0.0/8]
    compressionMemory: 32Mi
    concurrentHealthChecks: 16
    concurrentLookups: 16
    connectionAge: 1h
    http3: {advertisedPort: 443}
    ingressHeaders:
      enableUnderscores: true
      generateRequestId: false
      httpPort: 8080
      ignoreInvalid: false
      trustOnlyForIngresses: false
      useForwardedHeaders: true
    metricsPort: 10254
    mirrorsPerWorker: 64
  existingService:
    gateway: behind
    initialReplicas: 1
    name: controller
    namespace: shop
    ports: [{name: http, port: 80, protocol: TCP}]
    selector: {app: controller}
  telemetry:
    accessLog:
      format: Template
      template: $remote_addr "$request" $status
      connectionTemplate: $remote_addr $status
      escape: JSON
      filter: {skipTargets: [/healthz], skipUnrouted: true}
    metrics:
      ingressNginx:
        controllerClass: example.com/nginx
        enabled: true
        exclude: [request_size]
        lengthBuckets: [100, 1000]
        perHost: false
        statusClasses: true
        timeBucketsMilliseconds: [10, 100]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - name: http
    port: 80
    protocol: HTTP
    filters: {requests: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: claims}}]}
  - name: https
    port: 443
    protocol: HTTPS
    tls: {certificateRefs: [{name: pair}]}
  - name: partners
    port: 8443
    protocol: HTTPS
    hostname: partners.example.com
    tls:
      certificateRefs: [{name: pair}]
      options: {postern.dev/client-ca-secret: pair, postern.dev/client-verify-depth: "2"}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web, sectionName: https}]
  hostnames: [shop.example.com]
  rules:
  - {name: orders, matches: [{path: {value: /orders}}], backendRefs: [{name: orders, port: 80}]}
  - {name: nginx, matches: [{path: {value: /nginx}}], backendRefs: [{name: app, port: 80}]}
  - {name: forward, matches: [{path: {value: /forward}}], backendRefs: [{name: app, port: 80}]}
  - {name: firewall, matches: [{path: {value: /firewall}}], backendRefs: [{name: app, port: 80}]}
  - name: pages
    matches: [{path: {value: /pages}}]
    sessionPersistence: {type: Cookie, cookie: {name: cart}}
    filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: body}}]
    backendRefs:
    - {name: app, port: 80}
    - name: standby
      port: 80
      filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: backend}}]
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: orders, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: orders}]
  additive: true
  exemptACMESolvers: false
  exempt: [{hostnames: [shop.example.com], path: {type: Exact, value: /orders/health}}]
  authentication:
    anyOf:
    - jwt:
        issuer: https://login.example.com
        audiences: [shop]
        types: [at+jwt]
        acceptUnverifiedEmail: true
        provider: {tokenSecretRef: {name: client, key: token}}
    - oidc:
        issuer: https://login.example.com
        clientIDRef: {name: client, key: id}
        callbackURL: https://shop.example.com/oauth2/callback
        acceptUnverifiedEmail: true
        endpoints:
          authorization: https://login.example.com/authorize
          endSession: https://login.example.com/logout
          keys: https://login.example.com/keys
          token: https://login.example.com/token
          userInfo: https://login.example.com/user
        provider: {tokenSecretRef: {name: client, key: token}}
        session: {cookieDomain: example.com, refresh: false}
        userInfo: IfNeeded
  authorization:
    allow:
    - addresses: [198.51.100.0/24]
      claims: [{name: email, type: Suffix, anyOf: ["@example.com"]}]
      headers: [{name: X-Team, type: Exact, anyOf: [red]}]
    deny:
    - addresses: [198.51.100.9]
      claims: [{name: sub, type: Prefix, anyOf: [guest-]}]
      headers: [{name: User-Agent, type: RegularExpression, anyOf: [bot.*]}]
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: nginx, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: nginx}]
  authentication: {anyOf: [{apiKey: {secretRefs: [{name: client}]}}]}
  external:
    alternative: true
    backendRef: {name: login, port: 80}
    forwardAuth:
      path: /auth
      authRequest: {cache: {key: "%{http.request.header.authorization}", lifetimes: [{statuses: [401, 200-299], duration: 1m}]}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: forward, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: forward}]
  external:
    backendRef: {name: login, port: 80}
    forwardAuth: {path: /sso/auth, ownPathPrefix: /sso}
    cache: {ttl: 1m, ignore: [Path, Query]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: firewall, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: firewall}]
  external:
    backendRef: {name: login, port: 80}
    http: {}
    forwardBody: {maxSize: 65536, onLarger: SendPrefix}
    onFailure: Allow
    timeout: 2s
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: partners, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, sectionName: partners}]
  authentication:
    anyOf:
    - clientCertificate: {subjectPattern: CN=billing.*, refusalStatus: 403, refusalRedirect: "https://example.com/help"}
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: orders, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: orders}]
  limits: [{name: total, requests: 100, per: 1s}]
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: pages, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: pages}]
  enforce: [balancing, cache, useClientProtocol]
  balancing:
    failover: true
    moveSessionOnRetry: true
    stickyBackend: true
    sessionCookie: {alwaysSecure: true, domain: example.com, expires: 1h, private: false, sameSite: NoneIfSupported}
  cache: {defaultTTL: 1m, maxObject: 2Mi}
  compression: {withoutGzip: {userAgent: .*MSIE.*, except: .*SV1.*}}
  errorResponses: [{statuses: [503], backendRef: {name: standby, port: 80, transparent: true}}]
  requestBuffer: {size: 65536, onlyWithoutLength: true}
  retry: {attempts: 2, conditions: {invalidResponse: true, nonIdempotent: true, reset: true, timeout: true}}
  useClientProtocol: true
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: app, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: app}]
  enforce: [fallback]
  fallback: {group: "", kind: Service, name: standby, namespace: shop, port: 80}
  health: {active: {grpc: {service: shop.Orders}}}
  limits: {requests: 100, pendingTimeout: 1s}
  loadBalancing: {algorithm: ConsistentHash, hashOn: [client.address], subsetSize: 2}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: backend, namespace: shop}
spec:
  type: Backend
  backend:
    protocol: HTTP2
    sessionPersistence: false
    tls: {verify: true, hostname: store.test, secretRef: {name: pair, namespace: shop}}
    useClusterIP: true
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: body, namespace: shop}
spec:
  type: ResponseRewrite
  responseRewrite: {body: {replace: [{from: tea, to: coffee}], once: true, keepValidators: true, types: [text/*]}}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: claims, namespace: shop}
spec:
  type: Claims
  claims:
    jwt:
      issuer: https://login.example.com
      audiences: [shop]
      types: [at+jwt]
      acceptUnverifiedEmail: true
      provider: {tokenSecretRef: {name: client, key: token}}
      claimsToHeaders: [{claim: tenant, header: X-Tenant}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: blog, namespace: shop}
spec:
  ingressClassName: postern
  tls: [{hosts: [store.test], secretName: pair}]
  rules:
  - host: store.test
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: standby, port: {number: 80}}}}]}
---
apiVersion: v1
kind: Secret
metadata: {name: pair, namespace: shop}
type: kubernetes.io/tls
stringData: {tls.crt: "@certificate", tls.key: "@key", ca.crt: "@certificate"}
---
apiVersion: v1
kind: Secret
metadata: {name: client, namespace: shop}
stringData: {id: sample-id, token: sample-token}
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: login, namespace: shop}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: orders, namespace: shop}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: standby, namespace: shop}
spec: {ports: [{port: 80}]}
