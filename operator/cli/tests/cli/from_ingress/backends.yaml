# The cases of `backends.rs`. PORT_NAME is the port of a pod on loopback, and PEM_NAME a generated certificate or key.
gateway:
  apiVersion: gateway.networking.k8s.io/v1
  kind: Gateway
  metadata: {name: nginx, namespace: shop}
  spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}

objects:
  - {apiVersion: v1, kind: Secret, metadata: {name: client, namespace: shop},
     stringData: {ca.crt: "PEM_ca", tls.crt: "PEM_chain", tls.key: "PEM_key"}}
  - {apiVersion: v1, kind: Secret, metadata: {name: ca, namespace: shop}, stringData: {ca.crt: "PEM_ca"}}
  - {apiVersion: v1, kind: Secret, metadata: {name: users, namespace: shop},
     stringData: {auth: "ada:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g="}}
  - {apiVersion: v1, kind: Service, metadata: {name: far, namespace: shop},
     spec: {type: ExternalName, externalName: secure.team.svc.cluster.local}}
  - {apiVersion: v1, kind: Service, metadata: {name: short, namespace: shop}, spec: {type: ExternalName, externalName: bare.shop}}
  - {apiVersion: v1, kind: Service, metadata: {name: bare, namespace: shop}, spec: {type: ExternalName, externalName: main}}
  - {apiVersion: v1, kind: Service, metadata: {name: address, namespace: shop},
     spec: {type: ExternalName, externalName: 127.0.0.1, ports: [{port: 80, targetPort: PORT_other}]}}
  - {apiVersion: v1, kind: Service, metadata: {name: mesh, namespace: shop},
     spec: {clusterIP: 127.0.0.1, ports: [{name: web, port: PORT_other}]}}
  - apiVersion: gateway.networking.k8s.io/v1
    kind: ReferenceGrant
    metadata: {name: shop, namespace: team}
    spec: {from: [{group: networking.k8s.io, kind: Ingress, namespace: shop}], to: [{group: "", kind: Service}]}
  - apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata: {name: tolerant, namespace: shop}
    spec:
      parentRefs: [{name: nginx}]
      hostnames: [route.test]
      rules:
        - backendRefs: [{name: stable1, port: 80}]
          filters:
            - {type: RequestHeaderModifier, requestHeaderModifier: {add: [{name: Connection, value: keep-alive}]}}
            - {type: URLRewrite, urlRewrite: {path: {type: ReplaceFullPath, replaceFullPath: "/index.php?page=a"}}}

# A canary applies to all users of its main Service, so each has its own.
services:
  main: ["PORT_main"]
  stable1: ["PORT_main"]
  stable2: ["PORT_main"]
  stable3: ["PORT_main"]
  stable4: ["PORT_main"]
  stable5: []
  next: ["PORT_other"]
  crashed: []
  both: ["PORT_main", "PORT_other"]
  empty: []
  empty-tls: []
  pages: ["PORT_pages"]
  login: ["PORT_login"]
  h2c: ["PORT_h2c"]
  secure: ["PORT_secure"]
  mutual: ["PORT_mutual"]
  team/secure: ["PORT_secure"]

# HOST[/PATH], SERVICE[:PORT NAME] and annotations.
ingresses:
  - [plain, main, {limit-rate: "100"}]
  - [wants-tls, main, {backend-protocol: HTTPS}]
  - [grpc, h2c, {backend-protocol: GRPC}]
  - [not-grpc, h2c, {}]
  - [https, secure, {backend-protocol: HTTPS}]
  - [grpcs, secure, {backend-protocol: GRPCS}]
  - [far, far, {backend-protocol: HTTPS}]
  - [short, short, {}]
  - [address, address, {}]
  - [mesh, "mesh:web", {service-upstream: "true"}]
  - [mesh/pods, "mesh:web", {}]
  - [mutual, mutual, {backend-protocol: HTTPS, proxy-ssl-secret: shop/client, proxy-ssl-verify: "on", proxy-ssl-name: pod.test}]
  - [mutual/inherits, mutual, {backend-protocol: HTTPS}]
  - [anonymous, mutual, {backend-protocol: HTTPS}]
  - [misnamed, secure, {backend-protocol: HTTPS, proxy-ssl-secret: shop/ca, proxy-ssl-verify: "on", proxy-ssl-name: other.test}]
  - [missing, "gone:web", {}]
  - [crashed, stable1, {}]
  - [crashed, crashed, {canary: "true", canary-weight: "50", canary-by-header: x-canary}]
  - [deleted, stable2, {}]
  - [deleted, "deleted:web", {canary: "true", canary-weight: "50"}]
  - [sticky, stable3, {affinity: cookie}]
  - [sticky, next, {canary: "true", canary-by-header: x-canary}]
  - [legacy, stable4, {affinity: cookie}]
  - [legacy, next, {canary: "true", canary-weight: "100", affinity-canary-behavior: legacy}]
  - [unreleased, stable5, {affinity: cookie}]
  - [unreleased, next, {canary: "true", canary-by-header: x-canary}]
  - [cookie, both, {affinity: cookie, session-cookie-domain: .cookie.test, session-cookie-samesite: None, session-cookie-secure: "true",
      session-cookie-conditional-samesite-none: "true", session-cookie-expires: "60", session-cookie-max-age: "90",
      session-cookie-change-on-failure: "true"}]
  - [stand-in, empty, {default-backend: pages, affinity: cookie}]
  - [stand-in/gone, gone, {default-backend: pages}]
  - [stand-in/tls, empty-tls, {default-backend: pages, backend-protocol: HTTPS}]
  - [errors, main, {default-backend: pages, custom-http-errors: "404"}]
  - [errors/closed, main, {default-backend: pages, custom-http-errors: "401", auth-type: basic, auth-secret: users}]
  - [slow, main, {proxy-read-timeout: "1"}]
  - [statuses, main, {proxy-next-upstream: error http_503}]
  - [statuses/all, main, {proxy-next-upstream: error http_503 non_idempotent}]
  - [any, main, {satisfy: any, auth-type: basic, auth-secret: users, auth-url: "http://login.shop.svc/", auth-response-headers: X-User,
      denylist-source-range: 127.0.0.1, allowlist-source-range: 127.0.0.0/8}]
  - [cached, main, {auth-url: "http://login.shop.svc/", auth-cache-key: $http_x_key, auth-response-headers: X-User}]
  - [cached/admin, main, {auth-url: "http://login.shop.svc/", auth-cache-key: $http_x_key, auth-response-headers: X-User}]

# `x-POD` tells a pod how to respond: `|` separates lines, and `then` its turns. In `has` and `lacks`, `<` begins a header of the
# response, and `>` one that the pod got.
requests:
  - {to: plain, send: ["x-main: 200 OK|x-accel-redirect: /files/1"], not_in: [drop-in], has: [pod main], lacks: [< x-accel]}
  # The drop-in follows it, and the pod redirects each time.
  - {to: plain, send: ["x-main: 200 OK|x-accel-redirect: /files/1"], not_in: [annotations, converted], has: [status 502],
     lacks: [pod main, < x-accel]}
  - {to: "route/?b=1", not_in: [converted], has: ["GET /index.php?page=a&b=1 "]}
  - {to: wants-tls, has: [status 502]}
  - {to: grpc, has: [status 200, h2c /]}
  - {to: not-grpc, has: [status 502]}
  - {to: https, has: [secure /]}
  - {to: grpcs, has: [secure /]}
  - {to: far, has: [secure /]}
  - {to: short, has: [pod main]}
  - {to: address, has: [status 500]}
  - {to: mesh, has: [pod other]}
  - {to: mesh/pods, has: [status 503]}
  - {to: mutual, has: [mutual /]}
  - {to: mutual/inherits, has: [mutual /inherits]}
  - {to: anonymous, has: [status 502]}
  - {to: misnamed, has: [status 502]}

  - {to: missing, not_in: [converted], has: [status 503]}
  - {to: crashed, times: 6, has: [pod main]}
  - {to: crashed, send: ["x-canary: always"], has: [pod main]}
  - {to: deleted, times: 6, has: [pod main]}
  - {to: unreleased, has: [status 503]}
  - {to: stand-in, has: [pod pages], lacks: [< set-cookie], explained: "shop/pages:80"}
  - {to: "stand-in/gone/a.css?v=1", method: POST, has: ["pages got POST /gone/a.css?v=1 ", "> x-code: 503", "> x-service-name: gone"]}
  - {to: stand-in/tls, has: [status 502]}

  - {to: sticky, send: ["x-canary: always"], has: [pod other, "< set-cookie: INGRESSCOOKIE="], lacks: [SameSite, Secure, Domain]}
  - {to: sticky, send: ["cookie: $COOKIE", "x-canary: never"], has: [pod other], lacks: [< set-cookie]}
  - {to: sticky, has: [pod main]}
  - {to: sticky, send: ["cookie: $COOKIE", "x-canary: always"], has: [pod main]}
  - {to: legacy, has: [pod other], lacks: [< set-cookie]}
  - {to: cookie, send: ["user-agent: Chrome/58.0"], has: [< set-cookie], lacks: [SameSite]}
  - {to: cookie, send: ["x-other: close"], has: [pod main, "; SameSite=None; Secure; Domain=.cookie.test; Expires=", "GMT; Max-Age=90"]}
  - {to: cookie, send: ["cookie: $COOKIE", "x-main: close"], has: [pod other, < set-cookie]}

  - {to: errors, not_in: [converted, drop-in], send: ["x-main: 404 No", "cookie: a=1"], has: ["> x-code: 404"], lacks: ["> cookie"]}
  - to: "errors/a?b=1"
    not_in: [annotations]
    method: POST
    send: ["x-main: 404 No|x-debug: 1", "x-pages: 410 Gone|x-page: 1", "cookie: lang=de"]
    has: [status 410, "< x-page: 1", "POST /?b=1 ", "> x-code: 404", "> cookie: lang=de", "> x-original-uri: /a?b=1"]
    lacks: [< x-debug, < cache-control]
  - {to: errors/closed, send: ["authorization: Basic YTpi"], has: ["> x-code: 401", < www-authenticate], lacks: ["> authorization"]}

  - {to: slow, send: ["x-main: hang then 200 OK"], has: [status 200]}
  - {to: slow, method: POST, send: ["x-main: hang then 200 OK"], has: [status 504]}
  - {to: plain, send: ["x-main: 500 No then 200 OK"], has: [status 200]}
  - {to: plain, send: ["x-main: close then 200 OK"], has: [status 200]}
  - {to: statuses, send: ["x-main: 503 No then 200 OK"], has: [status 200]}
  - {to: statuses/all, method: POST, send: ["x-main: 503 No then 200 OK"], has: [status 200]}
  - {to: statuses, method: POST, send: ["x-main: 503 No then 200 OK"], has: [status 503]}

  - {to: any, send: ["authorization: Basic YWRhOnBhc3N3b3Jk", "x-login: 401 No", "x-user: forged"], has: [pod main], lacks: [forged]}
  - {to: any, send: ["authorization: Basic YTpi", "x-login: 200 OK|x-user: bob"], has: ["> x-user: bob"], lacks: ["> authorization"]}
  - {to: any, send: ["x-login: 403 No"], has: [status 401, "< www-authenticate: Basic"]}
  - {to: any, send: ["x-login: close"], has: [status 500]}

  - {to: cached, send: ["x-key: a", "x-login: 200 OK|x-user: ada"], has: ["> x-user: ada"]}
  - {to: cached, not_in: [annotations], send: ["x-key: a", "x-login: 403 No"], has: ["> x-user: ada"]}
  - {to: cached/admin, send: ["x-key: a", "x-login: 403 No"], has: [status 403]}
  - {to: cached/a//b, send: ["x-key: c", "x-login: 200 OK then 403 No"], has: [status 403]}
  - {to: cached, send: ["x-key: b", "x-login: 403 No"], has: [status 403]}
  - {to: cached, send: ["x-key: a", "cookie: other=1", "x-login: 403 No"], has: [status 403]}
  - {to: cached, send: ["x-key: b", "x-login: 200 OK|set-cookie: a=1"], has: [status 200]}
  - {to: cached, send: ["x-key: b", "x-login: 200 OK|cache-control: no-store"], has: [status 200]}
  - {to: cached, send: ["x-key: b", "x-login: 403 No"], has: [status 403]}
