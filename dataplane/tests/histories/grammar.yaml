# What histories are generated from. `steps.rs` explains the steps, and `../support/src/grammar.rs` `oneOf`, `someOf`, `use` and
# `name?`. Policies are written as data planes get them, with times in milliseconds.

beginning:
  - - start: {hasTwoWorkers?: true, drainAborts?: true, connectionAge???: 100}
    - service: [a, {limits: {use: limits}}]
    - route: [one, {traffic: {use: traffic}}]
    - route: [quiet, {traffic: {requestBuffer: 65536, compression?: {use: compression}}}]
  - someOf:
      - pod: [a, 1, add]
      - pod: [{oneOf: [b, guard]}, 1, add]
      - service: [a, {protocol: h2c}]
      - service: [a, {connection: {use: connection}}]
      - service: [a, {loadBalancing: {use: loadBalancing}}]
      - service: [a, {health: {use: health}}]
      - service: [{oneOf: [b, guard]}, {limits: {use: limits}}]
      - {use: serviceEdit}
      - service: [a, {fallback: {use: fallback}}]
      - route: [{use: route}, {access: {use: access}}]
      - route: [{use: route}, {rateLimit: {use: rateLimit}}]
      - route: [two, {oneOf: [{switch: a}, {traffic: {use: traffic}}]}]
      # Nothing of the quiet tenant waits, or depends on time or chance.
      - service: [quiet, {limits: {requests: 2, pending: 0}}]
      - service:
          [quiet, {health: {active: {http: {use: httpCheck}, interval: 1500, timeout: {use: never}, failures: 1, successes: 1}}}]
      - oneOf:
          - route: [quiet, {access: {external: {forwardAuth: {backend: "quiet/quiet:80", path: /authorize}}}}]
          - route: [quiet, {rateLimit: {limits: [{name: own, ipv4Prefix: 32, ipv6Prefix: 64, maxKeys: 4, quota: {use: quota}}]}}]
      - route: [solver, {access: {exemptsSolvers?: true, authorization: {use: rules}, external?: {use: external}}}]
  - oneOf:
      - []
      - []
      - []
      - [{route: [one, {access: {oneOf: [{use: firewall}, {use: signInPages}, {use: tokens}]}}]}]
      - [{route: [one, {access: {use: login}}]}, logIn, {oneOf: [expire, pause]}]

usualSteps:
  - open: {route: one, via: {use: via}}
  - open: {route: one, via: {use: via}}
  - open: {route: one, via: {use: via}}
  - open: {route: {use: route}, via: {use: via}, isForbidden??: true, reply?: {use: reply}}
  - release: [{use: which}, {use: reply}]

otherSteps:
  - open: {route: one, via: {use: via}}
  - open: {route: {use: route}, via: {oneOf: [http1, http2, webSocket]}, reply?: stream}
  - open: {route: {use: route}, via: {use: via}, upload: {oneOf: [10, 30000, 200000]}, isChunked?: true, stalls?: true}
  # The largest upload fills the budget.
  - open: {route: one, upload: {oneOf: [30000, 2097152]}, stalls???: true}
  - open: {route: quiet, via: {use: via}, reply: {oneOf: [ok, stream]}}
  - open: {route: quiet, upload: 30000, reply: ok}
  - release: [{use: which}, {use: reply}]
  - cancel: {use: which}
  - resume: {use: which}
  - pod: [{use: service}, {oneOf: [1, 2]}, {oneOf: [add, addRefusing]}]
  - pod: [{use: service}, {use: pod}, {oneOf: [add, remove]}]
  - pod: [{use: service}, {use: pod}, {oneOf: [refuse, crash, freeze, heal, heal]}]
  - pod: [{oneOf: [guard, guard, b]}, 0, {oneOf: [freeze, freeze, heal]}]
  - {use: serviceEdit}
  - {oneOf: [{use: routeEdit}, {use: routeEdit}, {use: routeEdit}, {service: [a, {fallback: {use: fallback}}]}]}
  - route: [{use: route}, {switch: {oneOf: [a, b]}}]
  - {oneOf: [drain, pause]}
  - oneOf:
      - open: {route: one, via: {use: via}, kind: {oneOf: [exempt, own]}, isForbidden?: true, upload??: 30000}
      - open: {route: one, via: {use: via}, kind: {oneOf: [exempt, own]}, isForbidden?: true}
      - open: {route: solver, isForbidden?: true, upload??: 10, reply: ok}
  - oneOf:
      - pod: [provider, 0, {oneOf: [crash, freeze, heal, heal]}]
      - {oneOf: [logIn, logIn, expire, {route: [one, {access: {use: login}}]}]}

route: {oneOf: [one, one, two]}
service: {oneOf: [a, a, a, a, b, guard]}
pod: {oneOf: [0, 0, 1, 2]}
via: {oneOf: [http1, http2]}
protocol: {oneOf: [http1, h2c]}
which: {oneOf: [0, 0, 1, 2, 3]}
reply: {oneOf: [ok, ok, notFound, unavailable, stream, break]}
tiny: {oneOf: [1, 1, 2, 2, 3, 4]}
never: 3600000
timeout: {oneOf: [100, {use: never}]}

serviceEdit:
  service:
    - {use: service}
    - oneOf:
        - limits: {oneOf: [null, {use: limits}, {use: limits}]}
        - connection: {oneOf: [null, {use: connection}]}
        - loadBalancing: {oneOf: [null, {use: loadBalancing}]}
        - health: {oneOf: [null, {use: health}]}
        - protocol: {use: protocol}
        - tls: {oneOf: [null, {hostname: pod.test, authorities: [], verify: none, groups: [X25519]}]}

routeEdit:
  route:
    - {use: route}
    - oneOf:
        - traffic: {oneOf: [null, {use: traffic}, {use: traffic}]}
        - access: {oneOf: [null, {use: access}]}
        - rateLimit: {oneOf: [null, {use: rateLimit}]}

fallback: {oneOf: [null, {backend: "noisy/b:80", protocol: {use: protocol}}]}
pending: {oneOf: [0, 2, 4, 16]}
limits:
  oneOf:
    - {requests: {use: tiny}, connections??: {use: tiny}, pending: {use: pending}, pendingTimeout??: {use: timeout},
      isPerEndpoint?: true}
    - {connections: {use: tiny}, pending: {use: pending}, pendingTimeout??: {use: timeout},
      isPerEndpoint?: true}

connection:
  {connectTimeout?: {use: never}, idleTimeout?: {oneOf: [0, 100]}, maxRequests?: {use: tiny}, maxAge??: {oneOf: [1, 100]}}

loadBalancing:
  oneOf:
    - {algorithm: {oneOf: [leastRequest, roundRobin]}, slowStart?: 100}
    - {algorithm: {consistentHash: [http.request.header.x-id]}, subsetSize?: 2}

checkTimeout: {oneOf: [400, {use: never}]}
httpCheck: {path: /health, host: pod.test, protocol: {use: protocol}, statuses: [200-299]}
health:
  active?:
    oneOf:
      - {http?: {use: httpCheck}, interval: 700, timeout: {use: checkTimeout}, failures: {oneOf: [1, 2]}, successes: 1}
      - {grpc: {service?: shop, host: pod.test}, interval: 700, timeout: {use: checkTimeout}, failures: 1, successes: 2}
  passive:
    isDisabled???: true
    failures?: {oneOf: [1, 2]}
    count?: {someOf: [ConnectFailure, Reset, Timeout, GatewayError]}
    time: 100
    maxPercent?: 100
  minHealthyPercent??: 60

compression: {encodings: {oneOf: [[gzip], [zstd, gzip]]}, minBytes: 1, types: [text/html],
  withoutGzip: {userAgent: curl.*, except: .*/8}}
header: [{name: x-edge, value: "1"}]
traffic:
  timeouts??: {ofRule: {request?: {use: timeout}, backendRequest?: {use: timeout}}, idle?: {use: timeout}}
  retry?: {"on": {attempts: {oneOf: [1, 2]}, codes?: [503], backoff: 1,
    conditions?: {reset?: true, timeout?: true, invalidResponse?: true, nonIdempotent?: true}}}
  balancing??: {failover?: true, stickyBackend?: true, moveSessionOnRetry?: true}
  useClientProtocol???: true
  requestBody???: 100000
  requestBuffer?: {oneOf: [20000, 2097152, 2097152]}
  buffersOnlyWithoutLength???: true
  compression??: {use: compression}
  responseHeaders??: {set: {use: header}, add: {use: header}, remove: [server]}
  errorResponses?:
    - statuses: [400-599]
      from: {oneOf: [gateway, backend, any]}
      action: {oneOf: [{use: pageService}, {use: pageService}, {bodies: [{contentType: text/html, text: sorry}]}]}
      statusCode??: 410
pageService:
  service: {backend: {oneOf: ["noisy/a:80", "noisy/b:80"]}, protocol: {use: protocol}, path: /page, headers?: {use: header},
    useStatus??: true, transparent??: true}

# Only `history_with_cache` uses these three. Responses have 64 bytes, and streams begin with half of that.
cache: {maxObject: {oneOf: [40, 4096, 4096, 4096, 4096]}, defaultTTL?: {use: never}, maxTTL?: {use: never},
  generation?: {use: tiny}, ignoreCookies?: [_ga*]}
externalCache: {ttl: {use: never}, ignoresPath?: true}
lifetime: {oneOf: [fresh, fresh, stale, ifError, private]}

guard: {oneOf: ["noisy/guard:80", "noisy/guard:80", "noisy/a:80"]}
access: {oneOf: [{use: asking}, {use: asking}, {use: firewall}, {use: signInPages}, {use: tokens}]}
asking:
  audits???: true
  addresses??: {allow: [127.0.0.0/8], deny: [192.0.2.0/24]}
  exempt??: {use: exempt}
  authorization???: {use: rules}
  external: {use: external}
  externalTimeout??: {use: timeout}
  externalFailsOpen??: true
external:
  oneOf:
    - service:
        backend: {use: guard}
        service: {type: http, pathPrefix: /authorize, requestHeaders: [x-id], responseHeaders: [x-user]}
        maxBody?: 65535
    - service: {backend: {use: guard}, protocol: h2c, service: {type: grpc, requestHeaders: [x-id]}}
    - forwardAuth: {backend: {use: guard}, protocol: {use: protocol}, path: /authorize, requestHeaders: [x-id],
        responseHeaders: [x-user]}
    - authRequest: {backend: {use: guard}, path: "/authorize%{url.path}?%{url.query}", host?: guard.test, method?: GET,
        headers?: {x-edge: "1"}, alwaysSetsCookies?: true, cache?: {key: "%{url.target}", lifetimes: [["200", 1000]]}}
firewall:
  external:
    service: {backend: {use: guard}, protocol: {use: protocol}, service: {type: http, pathPrefix: /authorize, requestHeaders: ["*"]},
      maxBody: {oneOf: [5, 20000, 131072]}, sendsPrefix: true}
  externalTimeout?: {use: timeout}
  externalFailsOpen?: true
signInPages:
  audits???: true
  external: {forwardAuth: {backend: "noisy/guard:80", protocol: {use: protocol}, path: /authorize}}
  externalPrefix: /noisy/one/own
exempt: [{hostnames: [{oneOf: [open.shop.test, "*.shop.test"]}]}]

# All rules refuse exactly the requests that are forbidden.
rules:
  oneOf:
    - allow: [{headers: [{name: x-role, anyOf: [{type: Exact, value: staff}]}], addresses?: [127.0.0.0/8]}]
    - deny: [{headers: [{name: x-role, anyOf: [{type: RegularExpression, value: "g.*"}]}]}, {addresses: [192.0.2.0/24]}]
claimRules:
  oneOf:
    - allow: [{claims: [{name: email, comparison: suffix, anyOf: ["@shop.test"]}]}]
    - deny: [{claims: [{name: email, comparison: prefix, anyOf: ["eve@"]}]}]
provider: {issuer: "https://id.test/provider", backend: "noisy/provider:80", protocol: {use: protocol}, token??: reader}
tokens:
  audits???: true
  exempt??: {use: exempt}
  authentication:
    - method:
        jwt: {provider: {use: provider}, audiences: [shop], types?: [at+jwt], clockSkew: 0,
          keys: {oneOf: [discovered, {url: "https://id.test/provider/keys"}]},
          from: [{header: {name: authorization, prefix: "Bearer "}}]}
  authorization?: {use: claimRules}
  external?: {use: external}
endpoints: {authorization: "https://id.test/provider/login", token: "https://id.test/provider/token",
  keys?: "https://id.test/provider/keys", userInfo: "https://id.test/provider/user", endSession?: "https://id.test/provider/end"}
login:
  oneOf:
    - authentication:
        - method:
            oidc: {provider: {use: provider}, clientId: shop, scopes: [openid], callbackPath: /noisy/one/callback,
              logoutPath: /noisy/one/logout, endpoints?: {use: endpoints}, callbackOrigin?: "http://shop.test",
              session: {ttl: {use: never}, cookieDomain: shop.test, neverRefreshes??: true}}
      authorization: {use: claimRules}
      exempt??: {use: exempt}
    - authentication:
        - method:
            oidc: {provider: {use: provider}, clientId: shop, scopes: [openid], callbackPath: /noisy/one/callback,
              logoutPath: /noisy/one/logout, skipsUserInfo?: true, session: {ttl: {use: never}, idle?: {use: never}}}
          claimHeaders: [{claim: email, header: x-email}]
      external?: {use: external}

# No rate is refilled within a history.
quota: {oneOf: [{concurrent: {use: tiny}}, {rate: {requests: 1, per: 86400000, burst: {oneOf: [2, 4, 8]}}}]}
rateLimit:
  limits:
    - {name: first, quota: {use: quota}, key?: [{request: client.address}], ipv4Prefix: 32, ipv6Prefix: 64, maxKeys: {use: tiny},
      exemptAddresses??: [192.0.2.0/24]}
    - {name: second, quota: {oneOf: [{concurrent: 4}, {rate: {requests: 1, per: 86400000, burst: 16}}]}, ipv4Prefix: 32,
      ipv6Prefix: 64, maxKeys: 4}
  audits???: true
  isPerReplica?: true
  omitsHeaders?: true
  statusCode??: 503
  sharesCounters?: true
  service?: {backend: "noisy/guard:80", domain: edge, timeout: {use: timeout}, onFailure: {oneOf: [local, allow, deny]}}

# Where steps have the fields of the CRDs. A field that is not listed has its own name below its parent.
names:
  BackendPolicy: service
  BackendPolicy.fallback.name: service.fallback.backend
  BackendPolicy.health.minHealthy: service.health.minHealthyPercent
  BackendPolicy.health.passive.eject: service.health.passive.time
  BackendPolicy.health.passive.enabled: service.health.passive.isDisabled
  BackendPolicy.health.passive.maxEjected: service.health.passive.maxPercent
  BackendPolicy.limits.per: service.limits.isPerEndpoint
  BackendPolicy.loadBalancing.hashOn: service.loadBalancing.algorithm.consistentHash
  TrafficPolicy: route.traffic
  TrafficPolicy.errorResponses.backendRef: route.traffic.errorResponses.action.service
  TrafficPolicy.errorResponses.backendRef.name: route.traffic.errorResponses.action.service.backend
  TrafficPolicy.errorResponses.bodies: route.traffic.errorResponses.action.bodies
  TrafficPolicy.requestBody.max: route.traffic.requestBody
  TrafficPolicy.requestBuffer.onlyWithoutLength: route.traffic.buffersOnlyWithoutLength
  TrafficPolicy.requestBuffer.size: route.traffic.requestBuffer
  TrafficPolicy.retry: route.traffic.retry.on
  TrafficPolicy.timeouts: route.traffic.timeouts.ofRule
  TrafficPolicy.timeouts.idle: route.traffic.timeouts.idle
  RateLimitPolicy: route.rateLimit
  RateLimitPolicy.headers: route.rateLimit.omitsHeaders
  RateLimitPolicy.limits.addressPrefix.ipv4: route.rateLimit.limits.ipv4Prefix
  RateLimitPolicy.limits.addressPrefix.ipv6: route.rateLimit.limits.ipv6Prefix
  RateLimitPolicy.limits.burst: route.rateLimit.limits.quota.rate.burst
  RateLimitPolicy.limits.concurrent: route.rateLimit.limits.quota.concurrent
  RateLimitPolicy.limits.per: route.rateLimit.limits.quota.rate.per
  RateLimitPolicy.limits.requests: route.rateLimit.limits.quota.rate.requests
  RateLimitPolicy.mode: route.rateLimit.audits
  RateLimitPolicy.scope: route.rateLimit.isPerReplica
  RateLimitPolicy.service.backendRef.name: route.rateLimit.service.backend
  RateLimitPolicy.sharedCounters: route.rateLimit.sharesCounters
  AccessPolicy: route.access
  AccessPolicy.authentication.anyOf: route.access.authentication.method
  AccessPolicy.authentication.anyOf.jwt.issuer: route.access.authentication.method.jwt.provider.issuer
  AccessPolicy.authentication.anyOf.jwt.provider.backendRef.name: route.access.authentication.method.jwt.provider.backend
  AccessPolicy.authentication.anyOf.jwt.provider.tokenSecretRef.name: route.access.authentication.method.jwt.provider.token
  AccessPolicy.authentication.anyOf.oidc.callbackURL: route.access.authentication.method.oidc.callbackOrigin
  AccessPolicy.authentication.anyOf.oidc.clientID: route.access.authentication.method.oidc.clientId
  AccessPolicy.authentication.anyOf.oidc.issuer: route.access.authentication.method.oidc.provider.issuer
  AccessPolicy.authentication.anyOf.oidc.paths.callback: route.access.authentication.method.oidc.callbackPath
  AccessPolicy.authentication.anyOf.oidc.provider.backendRef.name: route.access.authentication.method.oidc.provider.backend
  AccessPolicy.authentication.anyOf.oidc.provider.tokenSecretRef.name: route.access.authentication.method.oidc.provider.token
  AccessPolicy.authentication.anyOf.oidc.session.refresh: route.access.authentication.method.oidc.session.neverRefreshes
  AccessPolicy.authentication.anyOf.oidc.userInfo: route.access.authentication.method.oidc.skipsUserInfo
  AccessPolicy.authorization.allow.claims.type: route.access.authorization.allow.claims.comparison
  AccessPolicy.authorization.allow.headers.type: route.access.authorization.allow.headers.anyOf
  AccessPolicy.authorization.deny.claims.type: route.access.authorization.deny.claims.comparison
  AccessPolicy.authorization.deny.headers.type: route.access.authorization.deny.headers.anyOf
  AccessPolicy.exemptACMESolvers: route.access.exemptsSolvers
  AccessPolicy.external.backendRef.name: route.access.external.service.backend
  AccessPolicy.external.cache: route.access.externalCache
  AccessPolicy.external.cache.ignore: route.access.externalCache.ignoresPath
  AccessPolicy.external.forwardAuth.allowedHeaders: route.access.external.forwardAuth.requestHeaders
  AccessPolicy.external.forwardAuth.allowedResponseHeaders: route.access.external.forwardAuth.responseHeaders
  AccessPolicy.external.forwardAuth.authRequest: route.access.external.authRequest
  AccessPolicy.external.forwardAuth.authRequest.alwaysSetCookie: route.access.external.authRequest.alwaysSetsCookies
  AccessPolicy.external.forwardAuth.authRequest.headers.name: route.access.external.authRequest.headers
  AccessPolicy.external.forwardAuth.authRequest.headers.value: route.access.external.authRequest.headers
  AccessPolicy.external.forwardAuth.authRequest.cache.lifetimes.duration: route.access.external.authRequest.cache.lifetimes
  AccessPolicy.external.forwardAuth.authRequest.cache.lifetimes.statuses: route.access.external.authRequest.cache.lifetimes
  AccessPolicy.external.forwardAuth.ownPathPrefix: route.access.externalPrefix
  AccessPolicy.external.forwardBody.onLarger: route.access.external.service.sendsPrefix
  AccessPolicy.external.forwardBody.maxSize: route.access.external.service.maxBody
  AccessPolicy.external.grpc.allowedHeaders: route.access.external.service.service.requestHeaders
  AccessPolicy.external.http.allowedHeaders: route.access.external.service.service.requestHeaders
  AccessPolicy.external.http.allowedResponseHeaders: route.access.external.service.service.responseHeaders
  AccessPolicy.external.http.path: route.access.external.service.service.pathPrefix
  AccessPolicy.external.onFailure: route.access.externalFailsOpen
  AccessPolicy.external.timeout: route.access.externalTimeout
  AccessPolicy.mode: route.access.audits

# Why fields have no generator. Each field is given by the end of its path, which begins with the kind.
notGenerated:
  it decides which policies are in force, before any request: [.targetRefs, .targetSelectors, .enforce, .replaceable, .additive]
  translation turns it into the same configuration as a field that is generated:
    [backendRef.group, backendRef.kind, backendRef.namespace, backendRef.port, fallback.group, fallback.kind, fallback.namespace,
      fallback.port, bodies.configMapRef, .clientIDRef, tokenSecretRef.key]
  it is decided from one head, and neither waits nor keeps anything:
    [.methods, allow.paths, deny.paths, .csrf, exempt.path, exempt.method, exempt.headers, exempt.queryParams, .trustedAddresses,
      anyOf.apiKey, .signIn, limits.match, responseHeaders.computed, errorResponses.redirect, .acceptUnverifiedEmail,
      .claimsToHeaders, jwt.algorithms, jwt.forwardCredential, jwt.from, keys.secretRef, oidc.forward, session.secretRef,
      balancing.sessionCookie, external.alternative]
  it only changes the text of a message to the identity provider: [.clientSecretRef, oidc.parameters]
  its own tests cover the reading of models: [.modelRouting]
  the browser does not log out: [paths.logout, paths.afterLogout]
  it is decided within a TLS handshake: [anyOf.clientCertificate, tls.fingerprints, provider.caCertificateRef]
  it waits only for a password hash, which a history cannot hold back: [anyOf.basic]
  the mock pods share one address, so one port cannot stand for each of them: [health.active.port]
