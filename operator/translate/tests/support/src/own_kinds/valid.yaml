# Postern's own policies and filters, with every field.
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: everything, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: edit}]
  targetSelectors:
  - {group: gateway.networking.k8s.io, kind: GRPCRoute, matchLabels: {tier: inner}, matchExpressions: [{key: a, operator: In, values: [b]}]}
  mode: Audit
  replaceable: true
  additive: true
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
    - clientCertificate: {header: X-User, secretRef: {name: partners, namespace: auth}, subjectPattern: "CN=.+",
        refusalStatus: 403, refusalRedirect: "https://help.example/"}
    - jwt:
        issuer: https://login.example.com
        audiences: [shop]
        algorithms: [ES256, RS256]
        types: [at+jwt]
        keys: {url: "https://login.example.com/keys"}
        provider: {backendRef: {group: "", kind: Service, name: login, namespace: auth, port: 443}}
        from: [{header: X-Token, prefix: "Bearer "}, {cookie: token}]
        clockSkew: 30s
        claimsToHeaders: [{claim: sub, header: X-User}]
        acceptUnverifiedEmail: true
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
        acceptUnverifiedEmail: true
        forward: IDToken
  authorization:
    allow: [{claims: [{name: sub, anyOf: [ada]}], methods: [GET], paths: [{type: PathPrefix, value: /orders}]}]
    deny: [{claims: [{name: sub, anyOf: [bob]}], methods: [DELETE], paths: [{type: RegularExpression, value: /a.*}]}]
  external:
    backendRef: {group: "", kind: Service, name: login, namespace: auth, port: 4180}
    forwardAuth:
      path: /oauth2/auth?group=staff
      ownPathPrefix: /oauth2
      allowedHeaders: [Accept]
      allowedResponseHeaders: [X-Email]
      signIn: {url: /oauth2/start, redirectParameter: next}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: as-nginx, namespace: shop}
spec:
  targetSelectors: [{kind: HTTPRoute}]
  external:
    backendRef: {name: login, port: 4180}
    forwardAuth:
      path: /auth?host=%{server.address}
      signIn: {url: "%{url.scheme}://login.example/start?rd=%{url.target|escape}"}
      authRequest: {host: login.example, method: POST, headers: [{name: X-Path, value: "%{url.path}"}], alwaysSetCookie: true,
        cache: {key: "%{url.path}", lifetimes: [{statuses: [200], duration: 5m}]}}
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
  enforce: [timeouts, retry, requestBody, requestBuffer, compression, responseHeaders, errorResponses, balancing, cache, useClientProtocol]
  timeouts: {request: 30s, backendRequest: 10s, idle: 0s}
  retry: {attempts: 2, codes: [502, 503], backoff: 50ms,
    conditions: {reset: true, timeout: true, invalidResponse: true, nonIdempotent: true}}
  balancing: {failover: true, stickyBackend: true, moveSessionOnRetry: true,
    sessionCookie: {domain: shop.test, sameSite: NoneIfSupported, alwaysSecure: true, expires: 1h, private: false}}
  useClientProtocol: true
  cache: {maxObject: 2Mi, defaultTTL: 30s, maxTTL: 1h, ignoreCookies: [_ga*, theme], generation: 2}
  requestBody: {max: 1.5Gi}
  requestBuffer: {size: 65536, onlyWithoutLength: true}
  compression: {encodings: [zstd, br, gzip], minBytes: 1k, types: [text/*, application/*+json, image/svg+xml, "*/*"],
    withoutGzip: {userAgent: .*MSIE.*, except: .*SV1.*}}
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
  - {statuses: [503], backendRef: {name: pages, port: 80, headers: [{name: X-Team, value: shop}], useStatus: true, transparent: true}}
  - {statuses: [401], redirect: {location: "https://login.example/?a=b", statusCode: 303}}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: everything, namespace: shop}
spec:
  targetRefs:
  - {group: "", kind: Service, name: app, sectionName: http}
  - {group: multicluster.x-k8s.io, kind: ServiceImport, name: app}
  targetSelectors: [{kind: XBackend, matchLabels: {team: red}}]
  enforce: [loadBalancing, health, limits, connection, tls, protocol, fallback]
  fallback: {group: "", kind: Service, name: standby, namespace: spare, port: 80}
  protocol: HTTP2
  loadBalancing:
    algorithm: ConsistentHash
    hashOn: [client.address, http.request.header.x-user, http.request.cookie.SID, url.query.id]
    subsetSize: 3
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
  limits: {connections: 100, requests: 1000, pending: 0, pendingTimeout: 500ms, per: Endpoint}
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
  targetSelectors: [{kind: Service}]
  loadBalancing: {algorithm: RoundRobin, slowStart: 30s}
  health: {active: {grpc: {service: shop.Orders}}}
  tls: {verify: None}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: models, namespace: shop}
spec:
  targetRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: llama}]
  loadBalancing: {algorithm: Prefix, slowStart: 30s}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: standby, namespace: shop}
spec:
  targetSelectors: [{kind: Service}]
  enforce: [fallback]
  fallback: {name: standby, port: 80}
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
    bodies: [{contentType: text/plain, text: Back soon}]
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
    body: {replace: [{from: </head>, to: "<base href=/app/>\n</head>"}], once: true, types: [text/*], keepValidators: true}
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
      acceptUnverifiedEmail: true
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
  targetSelectors: [{kind: Gateway}]
  external:
    backendRef: {name: login, port: 80}
    http: {path: /check, allowedHeaders: [Cookie], allowedResponseHeaders: [X-Email]}
    forwardBody: {maxSize: 4194304, onLarger: SendPrefix}
    timeout: 2s
    onFailure: Allow
    alternative: false
    cache: {ttl: 1h, ignore: [Path, Query]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: grpc, namespace: shop}
spec:
  targetSelectors: [{kind: ListenerSet}]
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
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: api, sectionName: orders}]
  targetSelectors: [{kind: GRPCRoute, matchLabels: {tier: gold}}]
  mode: Audit
  scope: Replica
  headers: None
  statusCode: 503
  sharedCounters: true
  limits:
  - name: per-client
    match: [{method: POST, path: {type: Exact, value: /orders}, headers: [{name: x-a, value: b}], queryParams: [{name: c, value: d}]}]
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
metadata: {name: login, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  exemptACMESolvers: true
  exempt: [{hostnames: [login.test], path: {value: /realms}}]
  authentication:
    anyOf:
      - oidc:
          issuer: https://login.test
          clientIDRef: {name: keys, key: current}
          provider: {tokenSecretRef: {name: keys, key: current}}
          endpoints:
            authorization: https://login.test/start
            token: https://login.test/token
            keys: https://login.test/keys
            userInfo: https://login.test/user
            endSession: https://login.test/end
          userInfo: IfNeeded
          callbackURL: https://auth.shop.test/back
          session: {cookieDomain: shop.test, refresh: false}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: team, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: open}]
  authorization:
    allow:
      - claims: [{name: email, type: Suffix, anyOf: ["@shop.test"]}]
        headers: [{name: X-Country, type: Exact, anyOf: [DE]}]
        addresses: [192.0.2.0/24]
    deny:
      - claims: [{name: groups, type: Prefix, anyOf: [guest]}]
        headers: [{name: User-Agent, type: RegularExpression, anyOf: [bot.*]}]
        addresses: [192.0.2.7]
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: secure, namespace: shop}
spec:
  type: Backend
  backend:
    protocol: HTTP2
    tls: {verify: true, hostname: app.test, secretRef: {name: values, namespace: shop}}
    useClusterIP: true
    sessionPersistence: false
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: company, namespace: platform}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: GatewayClass, name: internal,
     exemptNamespaces: {matchLabels: {example.com/open: "yes"}}}
  - {group: gateway.networking.k8s.io, kind: GatewayClass, name: public}
  replaceable: false
  addresses: {allow: [10.0.0.0/8, 0.0.0.0/0, 255.255.255.255/32, "2001:db8::/32"], deny: [192.0.2.7]}
  trustedAddresses: [198.51.100.0/24]
  authentication:
    anyOf:
    - oidc: {issuer: "https://login.test", clientID: company, session: {refresh: false}}
    - clientCertificate: {secretRef: {name: authority}}
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: company, namespace: platform}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: GatewayClass, name: internal, exemptNamespaces: {matchLabels: {a: b}}}]
  limits: [{name: all, concurrent: 1000}]
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: company, namespace: platform}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: GatewayClass, name: internal, exemptNamespaces: {matchLabels: {a: b}}}]
  enforce: [responseHeaders, modelRouting]
  modelRouting: {paths: [/v1, /.well-known/models/, /]}
  responseHeaders: {set: [{name: Strict-Transport-Security, value: max-age=31536000}]}
