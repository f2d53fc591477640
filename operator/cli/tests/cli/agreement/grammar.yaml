# What manifests and requests are generated from.
# `dataplane/tests/support/src/grammar.rs` explains `oneOf`, `someOf`, `use` and `name?`.

objects:
  - {apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, name: edge, spec: {use: gateway}}
  - {kind: PosternParameters, name: edge, spec: {dataPlane: {use: dataPlane}}}
  - {apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, name: a, spec: {use: route}}
  - {apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, name: b, spec: {use: route}}
  - {apiVersion: gateway.networking.k8s.io/v1, kind: GRPCRoute, name: calls, spec: {use: calls}}
  - {apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, name: solver, spec: {use: solver}}
  - {apiVersion: networking.k8s.io/v1, kind: Ingress, name: old, annotations: {use: annotations}, spec: {use: ingress}}
  - {kind: HTTPFilter, name: one, spec: {use: ownFilter}}
  - {kind: HTTPFilter, name: two, spec: {use: ownFilter}}
  - {kind: HTTPFilter, name: way, spec: {type: Backend, backend: {protocol: HTTP2, sessionPersistence?: false, useClusterIP?: true}}}
  - {kind: HTTPFilter, name: first, spec: {oneOf: [{use: setHeaders}, {use: claims}]}}
  - {kind: AccessPolicy, name: one, spec?: {use: access}}
  - {kind: AccessPolicy, name: two, spec?: {use: access}}
  - {kind: AccessPolicy, name: team, spec??: {use: inheriting}}
  - {kind: TrafficPolicy, name: one, spec?: {use: traffic}}
  - {kind: TrafficPolicy, name: two, spec?: {use: traffic}}
  - {kind: RateLimitPolicy, name: one, spec?: {use: limits}}
  - {kind: BackendPolicy, name: one, spec?: {use: standby}}

request:
  method: {oneOf: [GET, GET, GET, POST, OPTIONS, OPTIONS, HEAD, TRACE]}
  host: {oneOf: [a.test, a.test, "A.test:8443", b.test, old.test, calls.test, other.example]}
  target:
    oneOf: [/, /open, /open/x?v=1, /api, /api/v1/, /api/../open, /%61pi/x, //api, /api/x?v=2, /sorry, /open/a\b, /open/..%2fapi,
      /.well-known/acme-challenge/token]
  isHttp2?: true
  hasCredentials?: true
  headers:
    accept?: {oneOf: [text/html, application/json]}
    x-beta?: "1"
    x-forwarded-for?: {oneOf: [203.0.113.7, "192.0.2.66, 198.51.100.1", "2001:db8::1", nonsense]}
    x-forwarded-proto?: {oneOf: [https, https, http]}
    x-forwarded-port??: {oneOf: ["8443", "80"]}
    x-forwarded-host??: outer.test
    forwarded??: for=192.0.2.9;proto=https
    x-visitor?: {oneOf: [203.0.113.7, 198.51.100.1, "192.0.2.66, 203.0.113.7"]}
    x-real-ip??: 192.0.2.66
    x_forwarded_proto??: https
    x-user??: forged
    x_user??: forged
    x-request-id??: sent
    cookie??: theme=dark
    origin??: {oneOf: ["https://app.test", "https://other.example"]}
    access-control-request-method?: POST
    max-forwards??: {oneOf: ["0", "3"]}
    connection???: {oneOf: [x-beta, x-beta, cookie]}
    content-type???: {oneOf: [application/grpc, application/grpc-web]}
    content-length??: {oneOf: ["4", "2000"]}
    via???: 1.1 outer

gateway:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: edge}}
  listeners:
    - name: http
      port: 80
      protocol: HTTP
      hostname?: "*.test"
      filters??: {requests: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: first}}]}

dataPlane:
  oneOf:
    - {workers: 1, http3: {}, grpcWeb?: true, requestId?: {}, clientAddress??: {from: Hops, hops: 1}}
    - workers: 1
      http3: {advertisedPort: 8443}
      trustedProxies: [{oneOf: [127.0.0.0/8, 127.0.0.0/8, 127.0.0.0/8, 10.0.0.0/8]}]
      clientAddress?: {oneOf: [{from: TrustedProxies}, {from: Header, header: X-Visitor}]}
      requestId?: {header: x-request-id}
      ingressHeaders?:
        {useForwardedHeaders?: true, generateRequestId?: false, enableUnderscores?: true, ignoreInvalid?: false,
          trustOnlyForIngresses?: true, httpPort?: 8080}
      grpcWeb?: true

route:
  parentRefs: [{name: edge}]
  hostnames: [{oneOf: [a.test, a.test, b.test]}]
  rules:
    - {name: named, matches: [{use: match}, {use: match}], filters: {use: filters}, backendRefs: {use: backends}}
    - matches: [{use: match}]
      filters: [{type: RequestRedirect, requestRedirect: {scheme?: https, hostname?: new.test, statusCode: 301}}]
    - {matches??: [{use: match}], filters: {use: filters}, backendRefs: {use: backends}}

solver:
  parentRefs: [{name: edge}]
  hostnames: [a.test]
  rules: [{matches: [{path: {type: Exact, value: /.well-known/acme-challenge/token}}], backendRefs: [{name: web, port: 80}]}]

calls:
  parentRefs: [{name: edge}]
  hostnames: [calls.test]
  rules: [{backendRefs: [{name: h2c, port: 80}]}]

path:
  oneOf: [{type: PathPrefix, value: /open}, {type: PathPrefix, value: /api},
    {type: Exact, value: /}, {type: RegularExpression, value: /.*/x}]

match:
  path: {use: path}
  method??: {oneOf: [GET, POST]}
  queryParams??: [{type: Exact, name: v, value: "1"}]
  headers?: [{oneOf: [{type: Exact, name: x-beta, value: "1"}, {name: x-forwarded-proto, value: https}]}]

backends:
  oneOf:
    - [{name: web, port: 80}]
    - [{name: gone, port: 80, weight: 0}, {name: web, port: 80}]
    - [{name: web, port: 80, filters: [{use: modifier}]}]
    - [{name: h2c, port: 80}]
    - [{name: {oneOf: [gone, down]}, port: 80}, {name: web, port: 80, weight: 0, filters?: [{use: modifier}]}]
    - [{name: h2c, port: 80, filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: way}}]}]
    - [{name: {oneOf: [web, gone, down]}, port: 80}]

modifier:
  type: RequestHeaderModifier
  requestHeaderModifier:
    set: [{oneOf: [{name: x-team, value: shop}, {name: x-forwarded-proto, value: https}]}]
    add?: [{name: x-beta, value: "2"}]
    remove?: [{oneOf: [cookie, x-forwarded-for, forwarded]}]

filters:
  someOf:
    - {type: CORS, cors: {allowOrigins: ["https://app.test"], allowMethods: [POST]}}
    - {use: modifier}
    - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: {oneOf: [one, two]}}}
    - oneOf:
        - {type: URLRewrite, urlRewrite: {hostname: inner.test, path?: {type: ReplaceFullPath, replaceFullPath: /inner}}}
        - {type: RequestMirror, requestMirror: {backendRef: {name: service, port: 80}}}
        - {type: ResponseHeaderModifier, responseHeaderModifier: {set: [{name: x-frame-options, value: SAMEORIGIN}]}}
        - type: ExternalAuth
          externalAuth: {protocol: HTTP, backendRef: {name: service, port: 80}, http: {allowedResponseHeaders: [x-user]}}

ingress:
  ingressClassName: postern
  rules:
    - host: old.test
      http: {paths: [{path: {oneOf: [/, /, /api]}, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}

annotations:
  nginx.ingress.kubernetes.io/force-ssl-redirect??: "true"
  nginx.ingress.kubernetes.io/enable-cors??: "true"
  nginx.ingress.kubernetes.io/proxy-body-size??: 1k
  nginx.ingress.kubernetes.io/upstream-vhost??: inner.test
  nginx.ingress.kubernetes.io/rewrite-target??: /inner
  nginx.ingress.kubernetes.io/app-root??: /open
  nginx.ingress.kubernetes.io/denylist-source-range??: 203.0.113.0/24

computed:
  oneOf:
    - {name: x-origin, value: "%{url.scheme}://%{server.address}:%{server.port}%{url.target}", append?: true}
    - {name: x-client, from: client.address, when?: {attribute: url.scheme, pattern: https}}
    - {name: x-beta, from: http.request.header.x-forwarded-for}

ofResponses: [{use: computed}, {name: x-failed, value: "yes", statuses: [400-599]}]
bodies: [{contentType: text/html, text: sorry}, {contentType: application/json, configMapRef: {name: pages, key: json}}]
setHeaders: {type: SetHeaders, setHeaders: {request: [{use: computed}]}}
claims: {type: Claims, claims: {optional?: true, jwt: {use: jwt}}}

ownFilter:
  oneOf:
    - {use: setHeaders}
    - {use: claims}
    - {type: SetHeaders, setHeaders: {response: {use: ofResponses}}}
    - {type: RegexRewrite, regexRewrite: {pattern: "^/api/(.*)", substitution: '/v2/\1'}}
    - {type: Credential, credential: {header: x-secret, prefix?: "Key ", secretRef: {name: values, key: secret}}}
    - {type: DirectResponse, directResponse: {statusCode: {oneOf: [200, 404]}, bodies: {use: bodies},
        headers: [{name: x-own, value: "1"}]}}
    - type: RegexRedirect
      regexRedirect:
        pattern: ^/api
        location: "%{url.scheme}://www.%{server.address}%{url.path}"
        template: true
        keepQuery?: false
        trimSlash?: true
        statusCode?: 308

targets:
  - oneOf:
      - {group: gateway.networking.k8s.io, kind: Gateway, name: edge, sectionName?: http}
      - {group: gateway.networking.k8s.io, kind: HTTPRoute, name: {oneOf: [a, b]}, sectionName??: named}

jwt:
  issuer: https://login.test
  audiences: [{oneOf: [shop, shop, shop, other]}]
  algorithms: [HS256]
  keys: {secretRef: {name: values, key: jwks}}
  from: [{header: x-token, prefix: t-}, {cookie: token}]
  types?: [at+jwt]
  clockSkew?: 10s
  acceptUnverifiedEmail?: true
  claimsToHeaders: [{claim: {oneOf: [sub, sub, email]}, header: x-user}]
  forwardCredential?: true

# The user's token is for another client, so no request has a session.
oidc:
  issuer: https://login.test
  clientIDRef: {name: values, key: client}
  provider: {backendRef: {use: service}, tokenSecretRef?: {name: values, key: secret}}
  endpoints: {authorization: "https://login.test/in", token: "https://login.test/token", keys: "https://login.test/keys",
    userInfo: "https://login.test/me", endSession: "https://login.test/out"}
  userInfo?: IfNeeded
  callbackURL?: http://login.a.test/callback
  paths?: {logout: /sorry}
  session: {cookieDomain: a.test, refresh?: false}

byName:
  oneOf:
    - basic: {realm?: shop, header?: x-user, forwardCredential?: true, secretRef: {name: values, key: users}}
    - apiKey: {header?: x-user, forwardCredential?: true, secretRefs: [{name: keys}],
        from: [{header: x-key, prefix: k-}, {cookie: key}]}

access:
  oneOf:
    - {targetRefs: {use: targets}, mode??: Audit, addresses: {use: addresses}, csrf?: {trustedOrigins: ["https://app.test"]}}
    - {targetRefs: {use: targets}, mode??: Audit, exempt?: [{use: exemption}], exemptACMESolvers?: true, external: {use: external}}
    - {targetRefs: {use: targets}, authorization: {deny: [{headers: [{name: x-user, anyOf: [ada, forged]}]}]}}
    - targetRefs: {use: targets}
      authentication: {anyOf: [{use: byName}]}
      external: {backendRef: {use: service}, http: {}, alternative: true}
    - {use: authenticating}
    - {use: authenticating}
    - {use: authenticating}

addresses: {allow?: [127.0.0.0/8, 203.0.113.0/24], deny: [{oneOf: [198.51.100.0/24, 203.0.113.7/32]}]}
exemption: {oneOf: [{use: match}, {use: match}, {hostnames: [{oneOf: [a.test, "*.test"]}], path?: {use: path}}]}
rules: {allow?: [{use: permission}, {use: permission}], deny: [{use: permission}]}
claim: {name: sub, type?: {oneOf: [Exact, Prefix, Suffix]}, anyOf: [{oneOf: [ada, ad, da, bob]}]}

permission:
  paths: [{use: path}]
  methods?: [GET]
  claims?: [{use: claim}]
  headers??: [{oneOf: [{name: X-Beta, anyOf: ["1"]}, {name: accept, type: RegularExpression, anyOf: [text/.*]}]}]
  addresses??: [{oneOf: [127.0.0.0/8, 203.0.113.0/24]}]

inheriting:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: a}]
  mode??: Audit
  authorization: {oneOf: [{use: rules}, {allow: [{claims: [{use: claim}]}]}]}

authenticating:
  targetRefs: {use: targets}
  mode??: Audit
  replaceable??: true
  additive??: true
  exempt?: [{use: exemption}]
  exemptACMESolvers?: true
  addresses??: {use: addresses}
  authentication: {anyOf: {oneOf: [[{use: byName}], [{use: byName}], [{jwt: {use: jwt}}], [{oidc: {use: oidc}}]]}}
  authorization??: {use: rules}
  trustedAddresses???: [203.0.113.0/24]
  external?: {use: external}

service: {group: "", kind: Service, name: service, namespace: shop, port: 80}

external:
  oneOf:
    - backendRef: {use: service}
      http: {path?: /check, allowedHeaders?: [{oneOf: [x-user, "*"]}], allowedResponseHeaders?: [x-user]}
      forwardBody?: {maxSize: 1024, onLarger?: SendPrefix}
      timeout?: 60s
      onFailure?: Allow
      cache?: {ttl: 1m, ignore?: [Query]}
    - backendRef: {name: login, port: 80}
      forwardAuth:
        ownPathPrefix?: /open
        path: /check
        allowedHeaders?: [x-user]
        allowedResponseHeaders?: [x-user]
        authRequest?: {use: authRequest}
    - {backendRef: {name: login, port: 80}, forwardAuth: {path: /check, authRequest: {use: authRequest}}}

authRequest:
  alwaysSetCookie: {oneOf: [true, false]}
  host?: login.test
  method?: POST
  headers?: [{name: x-from, value: "%{url.path}"}]
  cache?: {key: "%{url.target}", lifetimes: [{statuses: [200], duration: 1m}]}

traffic:
  targetRefs: {use: targets}
  enforce??: [responseHeaders]
  requestBody?: {max: 1Ki}
  requestBuffer??: {size: 4Ki, onlyWithoutLength?: true}
  compression??: {encodings: [gzip], minBytes: 100, types: [text/html], withoutGzip: {userAgent: curl.*, except: .*/8}}
  timeouts??: {request: 60s, backendRequest: 50s, idle: 40s}
  retry??: {attempts: 1, backoff: 10ms, codes: [502],
    conditions?: {reset?: true, timeout?: true, invalidResponse?: true, nonIdempotent?: true}}
  balancing?: {failover?: true, stickyBackend?: true, moveSessionOnRetry?: true}
  useClientProtocol??: true
  # The backends state no lifetime, so each request reaches them.
  cache?: {maxObject?: {oneOf: [0, 64Ki]}, maxTTL?: 1m, generation?: 2, ignoreCookies?: [theme, s*]}
  responseHeaders:
    set: [{name: x-frame-options, value: DENY}]
    add?: [{name: x-served-by, value: edge}]
    remove?: [x-own]
    computed?: {use: ofResponses}
  errorResponses?:
    - oneOf:
        - {statuses: [400-599], from?: Any, statusCode?: 410, bodies: {use: bodies}}
        - {statuses: ["401", "404", "503"], redirect: {location: {oneOf: [/sorry, "https://a.test/sorry"]}, statusCode?: 307}}
        - {statuses: [400-599], backendRef: {name: service, namespace: shop, port: 80, path: /page,
            headers: [{name: x-a, value: b}], transparent?: true}}

limits:
  targetRefs: {use: targets}
  mode??: Audit
  scope?: Replica
  headers??: None
  statusCode?: 503
  sharedCounters?: true
  limits:
    - {name: busy, concurrent: 100}
    - name: rate
      requests: 10000
      per: 1s
      burst?: 10000
      maxKeys: 1000
      key: [client.address]
      addressPrefix?: {ipv4: 24, ipv6: 48}
      exemptAddresses?: [203.0.113.0/24]
      match?: [{use: match}]

standby:
  targetRefs: [{group: "", kind: Service, name: {oneOf: [down, down, web]}, sectionName?: "80"}]
  enforce??: [fallback]
  fallback: {group?: "", kind?: Service, name: {oneOf: [web, h2c, h2c, gone, down]}, namespace?: shop, port: 80}

# Why fields have no generator. Each field is given by the end of its path, which begins with the kind.
notGenerated:
  it concerns the endpoints or their connections, and an explanation ends at the backend:
    [.loadBalancing, .health, BackendPolicy.limits, BackendPolicy.connection, BackendPolicy.tls, PosternParameters.backends,
      backend.tls, balancing.sessionCookie]
  it concerns pods, or which objects are accepted:
    [.autoscaling, .daemonSet, .disruption, .listenerSets, .locked, .patches, .pod, .replicas, .rollout,
      PosternParameters.service, .existingService, .exemptNamespaces]
  it concerns the process or its connections:
    [.adminPort, .connections, .connectionsPerClient, .drainSeconds, .shutdownDelaySeconds, .streamsPerConnection, .proxyProtocol,
      .compressionMemory, .concurrentHealthChecks, .connectionAge, .backendConnections, .concurrentLookups, .mirrorsPerWorker,
      .metricsPort, PosternParameters.tls]
  it depends on time or on other requests:
    [dataPlane.timeouts, .bufferedBodies, RateLimitPolicy.service, dataPlane.cache, cache.defaultTTL]
  it configures the log that the test reads, or adds random IDs of traces: [.accessLog, .logLevel, .telemetry]
  it concerns the encoding of the head, which differs between the versions of HTTP: [.maxHeadBytes, .preserveHeaderCase]
  it needs a TLS handshake, which an explanation assumes: [.clientCertificate, .forwardClientCertificate]
  it needs an identity provider, whose responses an explanation assumes:
    [jwt.provider, jwt.keys.url, provider.caCertificateRef, oidc.clientSecretRef, oidc.scopes, oidc.parameters, paths.callback,
      paths.afterLogout, session.ttl, session.idle, session.secretRef, oidc.claimsToHeaders, oidc.acceptUnverifiedEmail,
      oidc.forward]
  it follows what a service or a backend responds, which an explanation assumes:
    [external.grpc, .signIn, .useStatus, .responseRewrite]
  translation turns it into the same configuration as a field that is generated:
    [.targetSelectors, .entryPerUser, basic.secretRef.namespace, BackendPolicy.protocol, oidc.clientID]
  it reads the body, which an explanation lacks: [.modelRouting]
  it is valid only for responses: [request.statuses]
