# Postern's own policies and filters with every field, and what they refer to. The test fills in @certificate and @key.
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: everything, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: edit}]
  targetSelectors:
  - {group: gateway.networking.k8s.io, kind: GRPCRoute, matchLabels: {tier: inner}, matchExpressions: [{key: a, operator: In, values: [b]}]}
  mode: Audit
  replaceable: true
  exempt:
  - {path: {type: Exact, value: /healthz}, method: GET}
  - {headers: [{type: RegularExpression, name: X-Probe, value: a+}], queryParams: [{type: Exact, name: probe, value: "1"}]}
  addresses: {allow: [10.0.0.0/8, "2001:db8::1"], deny: [10.9.0.0/16]}
  trustedAddresses: [10.1.0.0/16]
  csrf: {trustedOrigins: ["https://app.example.com"]}
  authentication:
    anyOf:
    - basic: {secretRef: {name: staff, namespace: auth, key: auth, entryPerUser: false}, realm: Shop, header: X-User, forwardCredential: true}
    - apiKey:
        secretRefs: [{name: partners}]
        from: [{header: Authorization, prefix: "Bearer "}, {cookie: key}]
        header: X-Client
        forwardCredential: false
    - clientCertificate: {header: X-User, secretRef: {name: partners, namespace: auth}}
    - jwt:
        issuer: https://login.example.com
        audiences: [shop]
        algorithms: [ES256, RS256]
        keys: {url: "https://login.example.com/keys"}
        provider: {backendRef: {group: "", kind: Service, name: login, namespace: auth, port: 443}}
        from: [{header: X-Token, prefix: "Bearer "}, {cookie: token}]
        clockSkew: 30s
        claimsToHeaders: [{claim: sub, header: X-User}]
        forwardCredential: true
    - jwt: {issuer: batch, keys: {secretRef: {name: batch, key: keys.json}}}
    - oidc:
        issuer: https://login.example.com
        clientID: shop
        clientSecretRef: {name: client, key: secret}
        scopes: [email, groups]
        parameters: [{name: prompt, value: login}]
        provider: {caCertificateRef: {name: corporate, key: root.pem}}
        paths: {callback: /login/done, logout: /logout, afterLogout: "https://example.com/bye"}
        session: {ttl: 8h, idle: 30m, cookieDomain: example.com, secretRef: {name: sessions}}
        claimsToHeaders: [{claim: realm_access.roles, header: X-Roles}]
        forward: IDToken
  authorization:
    allow: [{claims: [{name: sub, anyOf: [ada]}], methods: [GET], paths: [{type: PathPrefix, value: /orders}]}]
    deny: [{claims: [{name: sub, anyOf: [bob]}], methods: [DELETE], paths: [{type: RegularExpression, value: /a.*}]}]
  external:
    backendRef: {group: "", kind: Service, name: login, namespace: auth, port: 4180}
    forwardAuth:
      path: /oauth2/auth?group=staff
      allowedHeaders: [Accept]
      allowedResponseHeaders: [X-Email]
      signIn: {url: /oauth2/start, redirectParameter: next}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: as-nginx, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: nginx}]
  external:
    backendRef: {name: login, port: 4180}
    forwardAuth:
      path: /auth?host=%{server.address}
      signIn: {url: "%{url.scheme}://login.example/start?rd=%{url.target|escape}"}
      authRequest: {host: login.example, method: POST, headers: [{name: X-Path, value: "%{url.path}"}], alwaysSetCookie: true}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: everything, namespace: shop}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: Gateway, name: web, sectionName: https}
  - {group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}
  targetSelectors:
  - {kind: GRPCRoute}
  - group: gateway.networking.k8s.io
    kind: ListenerSet
    matchLabels: {example.com/team: red}
    matchExpressions: [{key: tier, operator: NotIn, values: [test, ""]}, {key: public, operator: Exists}]
  enforce: [timeouts, retry, requestBody, requestBuffer, compression, responseHeaders, errorResponses]
  timeouts: {request: 30s, backendRequest: 10s, idle: 0s}
  retry: {attempts: 2, codes: [502, 503], backoff: 50ms}
  requestBody: {max: 1.5Gi}
  requestBuffer: {size: 65536}
  compression: {encodings: [zstd, br, gzip], minBytes: 1k, types: [text/*, application/*+json, image/svg+xml, "*/*"]}
  responseHeaders:
    set: [{name: Strict-Transport-Security, value: max-age=31536000; includeSubDomains}]
    add: [{name: X-Empty, value: ""}]
    remove: [Server]
    computed:
    - {name: Vary, value: Origin, append: true, statuses: [404, 200-299], when: {attribute: url.scheme, pattern: https}}
    - {name: X-Path, from: url.path}
  errorResponses:
  - statuses: [404, "410", 500-599]
    from: Any
    statusCode: 200
    bodies:
    - {contentType: text/html; charset=utf-8, configMapRef: {name: pages, key: sorry.html}}
    - {contentType: application/problem+json, text: '{"title": "Später"}'}
  - {statuses: [502], from: Backend, backendRef: {name: pages, namespace: platform, port: 80, path: "/errors?a=b"}}
  - {statuses: [503], backendRef: {name: pages, port: 80, headers: [{name: X-Team, value: shop}], useStatus: true}}
  - {statuses: [401], redirect: {location: "https://login.example/?a=b", statusCode: 303}}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: everything, namespace: shop}
spec:
  targetRefs:
  - {group: "", kind: Service, name: app, sectionName: http}
  - {group: multicluster.x-k8s.io, kind: ServiceImport, name: app}
  targetSelectors:
  - {group: gateway.networking.x-k8s.io, kind: XBackend, matchLabels: {team: red}, matchExpressions: [{key: tier, operator: In, values: [gold]}]}
  enforce: [loadBalancing, health, limits, connection, tls, protocol]
  protocol: HTTP2
  loadBalancing:
    algorithm: ConsistentHash
    hashOn: [client.address, http.request.header.x-user, http.request.cookie.SID, url.query.id]
  health:
    active:
      http: {path: /ready, host: "app.example:8080", statuses: [200, 300-399]}
      port: 9090
      interval: 1s
      timeout: 500ms
      failures: 3
      successes: 2
    passive: {enabled: true, failures: 5, count: [ConnectFailure, Reset, Timeout, GatewayError], eject: 30s, maxEjected: 100%}
    minHealthy: 30%
  limits: {connections: 100, requests: 1000, pending: 0, per: Endpoint}
  connection: {connectTimeout: 2s, idleTimeout: 0s, maxRequests: 1000, maxAge: 1h}
  tls:
    verify: Pinned
    hostname: app.example
    fingerprints:
    - 9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
    - 9F:86:D0:81:88:4C:7D:65:9A:2F:EA:A0:C5:5A:D0:15:A3:BF:4F:1B:2B:0B:82:2C:D1:5D:6C:15:B0:F0:0A:08
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: others, namespace: shop}
spec:
  targetSelectors: [{kind: Service, matchLabels: {tls: unverified}}]
  loadBalancing: {algorithm: RoundRobin, slowStart: 30s}
  tls: {verify: None, groups: [X25519MLKEM768, X25519]}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: rewrite, namespace: shop}
spec:
  type: RegexRewrite
  regexRewrite: {pattern: ^/api/(.*)$, substitution: /\1}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: redirect, namespace: shop}
spec:
  type: RegexRedirect
  regexRedirect: {pattern: ^/old/(.*)$, location: 'https://shop.example/\1', statusCode: 308, keepQuery: false, template: true, trimSlash: true}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: direct, namespace: shop}
spec:
  type: DirectResponse
  directResponse:
    statusCode: 503
    headers: [{name: Retry-After, value: "120"}]
    bodies: [{contentType: text/plain, text: Back soon}, {contentType: text/html, configMapRef: {name: pages, key: sorry.html}}]
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: headers, namespace: shop}
spec:
  type: SetHeaders
  setHeaders:
    request:
    - {name: X-Real-IP, from: client.address}
    - {name: X-Url, value: "%{url.target|escape}", append: true, when: {attribute: url.query, pattern: .+}}
    response:
    - {name: X-Request, from: http.request.header.x-request-id}
    - {name: X-Old, value: "", append: false, statuses: [200], when: {attribute: url.query, pattern: ""}}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: responses, namespace: shop}
spec:
  type: ResponseRewrite
  responseRewrite:
    location: [{from: "http://app:8080/", to: "https://shop.example/app/"}]
    cookieDomain: [{from: app, to: shop.example}]
    cookiePath: [{from: /, to: /app/}]
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: credential, namespace: shop}
spec:
  type: Credential
  credential: {secretRef: {name: api, key: token}, header: X-Api-Key, prefix: "Bearer "}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: claims, namespace: shop}
spec:
  type: Claims
  claims:
    optional: true
    jwt:
      issuer: https://login.example.com
      audiences: [shop]
      algorithms: [EdDSA]
      keys: {url: "https://login.example.com/keys"}
      provider: {backendRef: {group: "", kind: Service, name: login, namespace: auth, port: 443}}
      from: [{header: X-Token, prefix: "Bearer "}, {cookie: token}]
      clockSkew: 30s
      claimsToHeaders: [{claim: plan, header: X-Plan}]
      forwardCredential: true
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: given-keys, namespace: shop}
spec:
  type: Claims
  claims: {jwt: {issuer: batch, keys: {secretRef: {name: batch, key: jwks}}, provider: {caCertificateRef: {name: ca, key: ca.crt}}}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: http, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: http}]
  external:
    backendRef: {name: login, port: 80}
    http: {path: /check, allowedHeaders: [Cookie], allowedResponseHeaders: [X-Email]}
    forwardBody: {maxSize: 1024}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: grpc, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: grpc}]
  external: {backendRef: {name: login, port: 9000}, grpc: {allowedHeaders: [Cookie]}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: nobody, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: TCPRoute, name: db}]
  targetSelectors: [{kind: TLSRoute}, {kind: UDPRoute}]
  addresses: {allow: []}
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: api, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: orders}]
  targetSelectors:
  - {group: gateway.networking.k8s.io, kind: GRPCRoute, matchLabels: {team: red}, matchExpressions: [{key: tier, operator: In, values: [gold]}]}
  mode: Audit
  scope: Replica
  headers: None
  statusCode: 503
  sharedCounters: true
  limits:
  - name: per-client
    match: [{method: POST, path: {type: Exact, value: /orders}, headers: [{type: Exact, name: x-a, value: b}], queryParams: [{type: Exact, name: c, value: d}]}]
    exemptAddresses: [10.0.0.0/8]
    key: [client.address, claim.tenant]
    addressPrefix: {ipv4: 24, ipv6: 56}
    requests: 100
    per: 1m
    burst: 20
    maxKeys: 1024
  - {name: uploads, key: [client.id], concurrent: 4}
  service:
    backendRef: {group: "", kind: Service, namespace: limits, name: counter, port: 8081}
    domain: shop
    timeout: 20ms
    onFailure: Deny
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: orders, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: orders}]
  addresses: {deny: [192.0.2.0/24]}
  authentication:
    anyOf:
    - jwt: {issuer: "https://login.example.com", audiences: [shop], provider: {caCertificateRef: {name: ca, key: ca.crt}}}
    - oidc:
        issuer: https://login.example.com
        clientID: orders
        provider: {backendRef: {group: "", kind: Service, name: login, namespace: auth, port: 443}}
        paths: {callback: /orders/callback, logout: /orders/logout}
  authorization: {allow: [{claims: [{name: tenant, anyOf: [red]}]}]}
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: all, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, sectionName: https}]
  limits: [{name: total, requests: 1000, per: 1s}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: web}]}}
  - {name: db, port: 5432, protocol: TCP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web, sectionName: https}]
  hostnames: [shop.example.com]
  rules:
  - {name: edit, backendRefs: [{name: app, port: 80}]}
  - {name: nginx, matches: [{path: {value: /nginx}}], backendRefs: [{name: app, port: 80}]}
  - {name: http, matches: [{path: {value: /http}}], backendRefs: [{name: app, port: 80}]}
  - {name: grpc, matches: [{path: {value: /grpc}}], backendRefs: [{name: app, port: 80}]}
  - {name: orders, matches: [{path: {value: /orders}}], backendRefs: [{name: app, port: 80}]}
  - matches: [{path: {value: /api}}]
    filters:
    - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: rewrite}}
    - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: headers}}
    - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: responses}}
    - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: credential}}
    backendRefs: [{name: app, port: 80}]
  - matches: [{path: {value: /old}}]
    filters:
    - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: redirect}}
  - matches: [{path: {value: /closed}}]
    filters:
    - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: direct}}
  - matches: [{path: {value: /plans}}]
    filters:
    - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: claims}}
    backendRefs: [{name: legacy, port: 443}]
  - matches: [{path: {value: /batch}}]
    filters:
    - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: given-keys}}
    backendRefs: [{group: multicluster.x-k8s.io, kind: ServiceImport, name: app, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: db, namespace: shop}
spec: {parentRefs: [{name: web, sectionName: db}], rules: [{backendRefs: [{name: app, port: 5432}]}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: {name: shop, namespace: auth}
spec:
  from: [{group: postern.dev, kind: AccessPolicy, namespace: shop}, {group: postern.dev, kind: HTTPFilter, namespace: shop}]
  to: [{group: "", kind: Service}, {group: "", kind: Secret}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: {name: shop, namespace: platform}
spec:
  from: [{group: postern.dev, kind: TrafficPolicy, namespace: shop}]
  to: [{group: "", kind: Service}, {group: "", kind: Secret}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: {name: shop, namespace: limits}
spec:
  from: [{group: postern.dev, kind: RateLimitPolicy, namespace: shop}]
  to: [{group: "", kind: Service}, {group: "", kind: Secret}]
---
apiVersion: multicluster.x-k8s.io/v1beta1
kind: ServiceImport
metadata: {name: app, namespace: shop}
spec: {type: ClusterSetIP, ports: [{name: http, port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec: {ports: [{name: http, port: 80}, {name: db, port: 5432}]}
---
apiVersion: v1
kind: Service
metadata: {name: legacy, namespace: shop, labels: {tls: unverified}}
spec: {ports: [{port: 443}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: app, namespace: shop, labels: {kubernetes.io/service-name: app}}
addressType: IPv4
ports: [{name: http, port: 8080}, {name: db, port: 5432}]
endpoints: [{addresses: [192.0.2.7]}]
---
apiVersion: v1
kind: Service
metadata: {name: login, namespace: shop}
spec: {ports: [{name: p80, port: 80}, {name: p4180, port: 4180}, {name: p9000, port: 9000}]}
---
apiVersion: v1
kind: Service
metadata: {name: login, namespace: auth}
spec: {ports: [{name: p443, port: 443}, {name: p4180, port: 4180}]}
---
apiVersion: v1
kind: Service
metadata: {name: pages, namespace: shop}
spec: {ports: [{name: p80, port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: pages, namespace: platform}
spec: {ports: [{name: p80, port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: counter, namespace: limits}
spec: {ports: [{name: p8081, port: 8081}]}
---
apiVersion: v1
kind: Secret
metadata: {name: staff, namespace: auth}
stringData: {auth: "ada:$2y$10$samplesamplesamplesam.samplesamplesamplesamplesample."}
---
apiVersion: v1
kind: Secret
metadata: {name: partners, namespace: shop}
stringData: {billing: sample-sample-sample}
---
apiVersion: v1
kind: Secret
metadata: {name: partners, namespace: auth}
stringData: {ca.crt: "@certificate"}
---
apiVersion: v1
kind: Secret
metadata: {name: batch, namespace: shop}
stringData:
  jwks: '{"keys": [{"kty": "oct", "k": "samplesamplesamplesamplesamplesamplesamplesample"}]}'
  keys.json: '{"keys": [{"kty": "oct", "k": "samplesamplesamplesamplesamplesamplesamplesample"}]}'
---
apiVersion: v1
kind: Secret
metadata: {name: client, namespace: shop}
stringData: {secret: sample}
---
apiVersion: v1
kind: Secret
metadata: {name: sessions, namespace: shop}
stringData: {current: sample-sample-sample-sample-sample}
---
apiVersion: v1
kind: Secret
metadata: {name: api, namespace: shop}
stringData: {token: sample}
---
apiVersion: v1
kind: Secret
metadata: {name: web, namespace: shop}
type: kubernetes.io/tls
stringData: {tls.crt: "@certificate", tls.key: "@key"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: ca, namespace: shop}
data: {ca.crt: "@certificate"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: corporate, namespace: shop}
data: {root.pem: "@certificate"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: pages, namespace: shop}
data: {sorry.html: <p>Sorry</p>}
