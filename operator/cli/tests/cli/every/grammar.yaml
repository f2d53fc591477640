# What manifests, entries and requests are generated from. `dataplane/tests/support/src/grammar.rs` explains the notation.

objects:
  - kind: Gateway
    name: edge
    spec:
      gatewayClassName: postern
      listeners:
        - {name: http, port: 80, protocol: HTTP, hostname??: "*.shop.test"}
        - {name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: generated}]}}
  - {kind: HTTPRoute, name: a, created: "2020-01-01T00:00:00Z", spec: {use: route}}
  - {kind: HTTPRoute, name: b, created: "2021-01-01T00:00:00Z", spec: {use: route}}
  - {kind: HTTPRoute, name: c, created: "2022-01-01T00:00:00Z", spec: {use: route}}
  - {kind: AccessPolicy, name: one, spec: {use: access}}
  - {kind: AccessPolicy, name: two, spec?: {use: access}}
  - {kind: AccessPolicy, name: deny, spec??: {targetRefs: {use: targets}, authorization: {deny: [{paths: [{use: path}], methods?: [POST]}]}}}
  - {kind: RateLimitPolicy, name: one, spec: {targetRefs: {use: targets}, limits: [{use: limit}]}}
  - {kind: RateLimitPolicy, name: two, spec?: {targetRefs: {use: targets}, limits: [{use: limit}]}}
  - {kind: RateLimitPolicy, name: audit, spec??: {targetRefs: {use: targets}, mode: Audit, headers: None, limits: [{use: limit}]}}

route:
  parentRefs: [{name: edge, sectionName?: {oneOf: [http, https, https]}}]
  hostnames?: [{use: hostname}]
  rules: [{use: rule}, {use: rule}]

rule:
  oneOf:
    - {matches?: [{use: match}], backendRefs: [{use: backend}]}
    - {matches: [{use: match}, {use: match}], backendRefs: [{use: backend}]}
    - {matches: [{use: match}], backendRefs: [{use: backend}, {name: admin, port: 80, weight?: 0}]}
    - {matches: [{use: match}], backendRefs: [{use: backend}], filters: [{type: CORS, cors: {allowOrigins: ["https://app.test"]}}]}
    - {matches?: [{use: match}], filters: [{type: RequestRedirect, requestRedirect: {scheme: https}}]}

backend: {oneOf: [{name: admin, port: 80}, {name: web, port: 80}, {name: cards, namespace: pay, port: 80}]}
hostname: {oneOf: [a.shop.test, b.shop.test, "*.shop.test"]}
literal: {oneOf: [/api, /api/v1, /open]}
method: {oneOf: [GET, POST, OPTIONS]}

path:
  oneOf:
    - {type: PathPrefix, value: {oneOf: [/, /api, /api/v1, /open]}}
    - {type: PathPrefix, value: {use: literal}}
    - {type: Exact, value: {use: literal}}
    - {type: RegularExpression, value: {oneOf: ["/api/v[0-9]+", '.*\.css', /.*, /open.*]}}

match:
  path: {use: path}
  method??: {use: method}
  headers??: [{oneOf: [{name: x-beta, value: "1"}, {name: x-beta, type: RegularExpression, value: "[0-9]+"}, {name: x-team, value: a}]}]
  queryParams???: [{name: v, value: {oneOf: ["1", "2"]}}]

targets:
  oneOf:
    - [{group: gateway.networking.k8s.io, kind: Gateway, name: edge, sectionName??: {oneOf: [http, https]}}]
    - [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: {oneOf: [a, b, c]}}]

exemption: {oneOf: [{use: match}, {use: match}, {hostnames: [{use: hostname}], path?: {use: path}}]}

access:
  targetRefs: {use: targets}
  mode???: Audit
  replaceable??: true
  exempt?: {oneOf: [[{use: exemption}], [{use: exemption}, {use: exemption}]]}
  trustedAddresses???: [127.0.0.1/32]
  authentication: {anyOf: [{apiKey: {secretRefs: [{name: keys}], from: [{header: x-key}]}}]}

limit: {name: rate, requests: 100000, per: 1s, exemptAddresses???: [127.0.0.1/32], match?: [{use: match}, {use: match}]}

selector:
  oneOf:
    - {backend: {oneOf: [shop/admin, shop/web, pay/cards]}, host??: {use: hostname}}
    - {host: {use: hostname}, method??: {use: method}}
    - {pathPrefix: {use: literal}, host??: {use: hostname}, method??: {use: method}}
    - {path: {use: literal}}

entry:
  every: {oneOf: [{gateway: shop/edge}, {use: selector}, {use: selector}, {use: selector}]}
  except: {someOf: [{use: selector}, {use: selector}]}
  expect: {oneOf: [{protection: login}, {protection: login}, {scheme: https}, {namespace: shop}, {rateLimit: true}]}

request:
  isHttps?: true
  hasKey?: true
  method: {oneOf: [GET, GET, POST, PUT, OPTIONS]}
  host: {oneOf: [a.shop.test, b.shop.test, c.shop.test, other.example]}
  query?: {oneOf: ["?v=1", "?v=2", "?v=1&v=2"]}
  path:
    oneOf: [[/], [/x], [/api], [/api/], [/api/v1], [/api/v1/x], [/api/v22], [/api/a.css], [/open], [/open/x], [/opened], [/a.css],
      [/open/../api, /api], [/%61pi/v1, /api/v1], [//api, /api], [/open/..%2Fapi], [/api;a.css], [/api%2Fv1], ["*"]]
  headers:
    x-beta?: {oneOf: ["1", "2", x]}
    x-team?: a
    origin??: https://app.test
    access-control-request-method?: POST
