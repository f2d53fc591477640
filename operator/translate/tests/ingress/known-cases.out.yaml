# shop/auth: nginx.ingress.kubernetes.io/auth-url: not supported: add an ExternalAuth filter (experimental channel) to the rules
# shop/capture: host capture.example: changed: ingress-nginx matched its paths as case-insensitive string prefixes; now they are case-sensitive and match whole path segments
# shop/capture: nginx.ingress.kubernetes.io/rewrite-target: kept
# shop/capture: nginx.ingress.kubernetes.io/use-regex: kept
# shop/cookie-canary: nginx.ingress.kubernetes.io/canary: kept
# shop/cookie-canary: nginx.ingress.kubernetes.io/canary-by-cookie: kept
# shop/cors: nginx.ingress.kubernetes.io/enable-cors: changed: OPTIONS requests that are not CORS preflights now reach the backend
# shop/header-canary: nginx.ingress.kubernetes.io/canary: kept
# shop/header-canary: nginx.ingress.kubernetes.io/canary-by-header: kept
# shop/moved: nginx.ingress.kubernetes.io/permanent-redirect: changed: the redirect now keeps the query string of the request
# shop/regex: host regex.example: changed: ingress-nginx matched its paths as case-insensitive string prefixes; now they are case-sensitive and match whole path segments
# shop/regex: nginx.ingress.kubernetes.io/use-regex: kept
# shop/rewrite: host rewrite.example: changed: ingress-nginx matched its paths as case-insensitive string prefixes; now they are case-sensitive and match whole path segments
# shop/rewrite: nginx.ingress.kubernetes.io/rewrite-target: kept
# shop/root: nginx.ingress.kubernetes.io/app-root: changed: the redirect now keeps the query string of the request
# shop/snippet: nginx.ingress.kubernetes.io/configuration-snippet: not supported: replace the nginx snippet with route filters
# shop/sources: nginx.ingress.kubernetes.io/whitelist-source-range: not supported: restrict client addresses with loadBalancerSourceRanges on the Gateway's Service, or with a NetworkPolicy
# shop/sticky: nginx.ingress.kubernetes.io/affinity: changed: session affinity is lost: add sessionPersistence (experimental channel) to the rules
# shop/weight-canary: nginx.ingress.kubernetes.io/canary: kept
# shop/weight-canary: nginx.ingress.kubernetes.io/canary-weight: kept
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: nginx
  namespace: shop
spec:
  gatewayClassName: postern
  listeners:
  - hostname: auth.example
    name: http.auth.example
    port: 80
    protocol: HTTP
  - hostname: capture.example
    name: http.capture.example
    port: 80
    protocol: HTTP
  - hostname: cookie.example
    name: http.cookie.example
    port: 80
    protocol: HTTP
  - hostname: cors.example
    name: http.cors.example
    port: 80
    protocol: HTTP
  - hostname: header.example
    name: http.header.example
    port: 80
    protocol: HTTP
  - hostname: moved.example
    name: http.moved.example
    port: 80
    protocol: HTTP
  - hostname: plain.example
    name: http.plain.example
    port: 80
    protocol: HTTP
  - hostname: regex.example
    name: http.regex.example
    port: 80
    protocol: HTTP
  - hostname: rewrite.example
    name: http.rewrite.example
    port: 80
    protocol: HTTP
  - hostname: root.example
    name: http.root.example
    port: 80
    protocol: HTTP
  - hostname: slash.example
    name: http.slash.example
    port: 80
    protocol: HTTP
  - hostname: snippet.example
    name: http.snippet.example
    port: 80
    protocol: HTTP
  - hostname: sources.example
    name: http.sources.example
    port: 80
    protocol: HTTP
  - hostname: sticky.example
    name: http.sticky.example
    port: 80
    protocol: HTTP
  - hostname: tls.example
    name: http.tls.example
    port: 80
    protocol: HTTP
  - hostname: tls.example
    name: https.tls.example
    port: 443
    protocol: HTTPS
    tls:
      certificateRefs:
      - name: web
  - hostname: weight.example
    name: http.weight.example
    port: 80
    protocol: HTTP
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: auth.auth.example
  namespace: shop
spec:
  hostnames:
  - auth.example
  parentRefs:
  - name: nginx
    sectionName: http.auth.example
  rules:
  - matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: capture.capture.example
  namespace: shop
spec:
  hostnames:
  - capture.example
  parentRefs:
  - name: nginx
    sectionName: http.capture.example
  rules:
  - backendRefs:
    - name: web
      port: 80
    filters:
    - type: URLRewrite
      urlRewrite:
        path:
          replacePrefixMatch: /
          type: ReplacePrefixMatch
    matches:
    - path:
        type: PathPrefix
        value: /api
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: cookie.cookie.example
  namespace: shop
spec:
  hostnames:
  - cookie.example
  parentRefs:
  - name: nginx
    sectionName: http.cookie.example
  rules:
  - backendRefs:
    - name: cookie-new
      port: 80
    matches:
    - headers:
      - name: Cookie
        type: RegularExpression
        value: "(?:.*; *)?new=always(?: *;.*)?"
      path:
        type: PathPrefix
        value: /
  - backendRefs:
    - name: cookie
      port: 80
    matches:
    - headers:
      - name: Cookie
        type: RegularExpression
        value: "(?:.*; *)?new=never(?: *;.*)?"
      path:
        type: PathPrefix
        value: /
  - backendRefs:
    - name: cookie
      port: 80
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: cors.cors.example
  namespace: shop
spec:
  hostnames:
  - cors.example
  parentRefs:
  - name: nginx
    sectionName: http.cors.example
  rules:
  - backendRefs:
    - name: web
      port: 80
    filters:
    - cors:
        allowHeaders:
        - DNT
        - Keep-Alive
        - User-Agent
        - X-Requested-With
        - If-Modified-Since
        - Cache-Control
        - Content-Type
        - Range
        - Authorization
        allowMethods:
        - GET
        - PUT
        - POST
        - DELETE
        - PATCH
        - OPTIONS
        allowOrigins:
        - "*"
        exposeHeaders: []
        maxAge: 1728000
      type: CORS
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: header.header.example
  namespace: shop
spec:
  hostnames:
  - header.example
  parentRefs:
  - name: nginx
    sectionName: http.header.example
  rules:
  - backendRefs:
    - name: header-new
      port: 80
    matches:
    - headers:
      - name: x-new
        type: Exact
        value: always
      path:
        type: PathPrefix
        value: /
  - backendRefs:
    - name: header
      port: 80
    matches:
    - headers:
      - name: x-new
        type: Exact
        value: never
      path:
        type: PathPrefix
        value: /
  - backendRefs:
    - name: header
      port: 80
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: moved.moved.example
  namespace: shop
spec:
  hostnames:
  - moved.example
  parentRefs:
  - name: nginx
    sectionName: http.moved.example
  rules:
  - filters:
    - requestRedirect:
        hostname: other.example
        path:
          replaceFullPath: /there
          type: ReplaceFullPath
        scheme: https
        statusCode: 301
      type: RequestRedirect
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: plain.plain.example
  namespace: shop
spec:
  hostnames:
  - plain.example
  parentRefs:
  - name: nginx
    sectionName: http.plain.example
  rules:
  - backendRefs:
    - name: new
      port: 80
    matches:
    - path:
        type: Exact
        value: /new
  - backendRefs:
    - name: web
      port: 80
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: neighbor.regex.example
  namespace: shop
spec:
  hostnames:
  - regex.example
  parentRefs:
  - name: nginx
    sectionName: http.regex.example
  rules:
  - backendRefs:
    - name: new
      port: 80
    matches:
    - path:
        type: PathPrefix
        value: /1Header
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: regex.regex.example
  namespace: shop
spec:
  hostnames:
  - regex.example
  parentRefs:
  - name: nginx
    sectionName: http.regex.example
  rules:
  - backendRefs:
    - name: web
      port: 80
    matches:
    - path:
        type: RegularExpression
        value: (?i)/[A-Z]{3}.*
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: rewrite.rewrite.example
  namespace: shop
spec:
  hostnames:
  - rewrite.example
  parentRefs:
  - name: nginx
    sectionName: http.rewrite.example
  rules:
  - backendRefs:
    - name: web
      port: 80
    filters:
    - type: URLRewrite
      urlRewrite:
        path:
          replaceFullPath: /uuid
          type: ReplaceFullPath
    matches:
    - path:
        type: PathPrefix
        value: /IP
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: root.root.example
  namespace: shop
spec:
  hostnames:
  - root.example
  parentRefs:
  - name: nginx
    sectionName: http.root.example
  rules:
  - filters:
    - requestRedirect:
        path:
          replaceFullPath: /app
          type: ReplaceFullPath
        statusCode: 302
      type: RequestRedirect
    matches:
    - path:
        type: Exact
        value: /
  - backendRefs:
    - name: web
      port: 80
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: slash.slash.example
  namespace: shop
spec:
  hostnames:
  - slash.example
  parentRefs:
  - name: nginx
    sectionName: http.slash.example
  rules:
  - backendRefs:
    - name: web
      port: 80
    matches:
    - path:
        type: Exact
        value: /docs/
  - filters:
    - requestRedirect:
        path:
          replaceFullPath: /docs/
          type: ReplaceFullPath
        statusCode: 301
      type: RequestRedirect
    matches:
    - path:
        type: Exact
        value: /docs
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: snippet.snippet.example
  namespace: shop
spec:
  hostnames:
  - snippet.example
  parentRefs:
  - name: nginx
    sectionName: http.snippet.example
  rules:
  - matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: sources.sources.example
  namespace: shop
spec:
  hostnames:
  - sources.example
  parentRefs:
  - name: nginx
    sectionName: http.sources.example
  rules:
  - matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: sticky.sticky.example
  namespace: shop
spec:
  hostnames:
  - sticky.example
  parentRefs:
  - name: nginx
    sectionName: http.sticky.example
  rules:
  - backendRefs:
    - name: web
      port: 80
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: tls.tls.example
  namespace: shop
spec:
  hostnames:
  - tls.example
  parentRefs:
  - name: nginx
    sectionName: https.tls.example
  rules:
  - backendRefs:
    - name: web
      port: 80
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: tls.tls.example-http
  namespace: shop
spec:
  hostnames:
  - tls.example
  parentRefs:
  - name: nginx
    sectionName: http.tls.example
  rules:
  - filters:
    - requestRedirect:
        scheme: https
        statusCode: 308
      type: RequestRedirect
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: weight.weight.example
  namespace: shop
spec:
  hostnames:
  - weight.example
  parentRefs:
  - name: nginx
    sectionName: http.weight.example
  rules:
  - backendRefs:
    - name: weight
      port: 80
      weight: 80
    - name: weight-new
      port: 80
      weight: 20
    matches:
    - path:
        type: PathPrefix
        value: /
