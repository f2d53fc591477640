# shop/moved: nginx.ingress.kubernetes.io/permanent-redirect: kept
# shop/moved: nginx.ingress.kubernetes.io/upstream-vhost: kept
# shop/open: nginx.ingress.kubernetes.io/enable-cors: changed: OPTIONS requests that are not CORS preflights now reach the backend
# shop/partner: nginx.ingress.kubernetes.io/cors-allow-methods: kept
# shop/partner: nginx.ingress.kubernetes.io/cors-allow-origin: kept
# shop/partner: nginx.ingress.kubernetes.io/cors-max-age: kept
# shop/partner: nginx.ingress.kubernetes.io/enable-cors: changed: OPTIONS requests that are not CORS preflights now reach the backend; origins that are neither http:// nor https:// are refused; a wildcard in an origin now also matches nested subdomains
# shop/partner: nginx.ingress.kubernetes.io/upstream-vhost: kept
# shop/sale: nginx.ingress.kubernetes.io/temporal-redirect: changed: the redirect now keeps the query string of the request
# shop/sale: nginx.ingress.kubernetes.io/temporal-redirect-code: kept
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: nginx
  namespace: shop
spec:
  gatewayClassName: postern
  listeners:
  - hostname: old.example
    name: http.old.example
    port: 80
    protocol: HTTP
  - hostname: open.example
    name: http.open.example
    port: 80
    protocol: HTTP
  - hostname: partner.example
    name: http.partner.example
    port: 80
    protocol: HTTP
  - hostname: sale.example
    name: http.sale.example
    port: 80
    protocol: HTTP
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: moved.old.example
  namespace: shop
spec:
  hostnames:
  - old.example
  parentRefs:
  - name: nginx
    sectionName: http.old.example
  rules:
  - filters:
    - requestRedirect:
        hostname: new.example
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
  name: open.open.example
  namespace: shop
spec:
  hostnames:
  - open.example
  parentRefs:
  - name: nginx
    sectionName: http.open.example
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
  name: partner.partner.example
  namespace: shop
spec:
  hostnames:
  - partner.example
  parentRefs:
  - name: nginx
    sectionName: http.partner.example
  rules:
  - backendRefs:
    - name: web
      port: 80
    filters:
    - cors:
        allowCredentials: true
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
        allowOrigins:
        - https://partner.example
        - https://*.partner.example
        exposeHeaders: []
        maxAge: 600
      type: CORS
    - type: URLRewrite
      urlRewrite:
        hostname: internal.example
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: sale.sale.example
  namespace: shop
spec:
  hostnames:
  - sale.example
  parentRefs:
  - name: nginx
    sectionName: http.sale.example
  rules:
  - filters:
    - requestRedirect:
        hostname: new.example
        path:
          replaceFullPath: /sale
          type: ReplaceFullPath
        port: 8443
        scheme: https
        statusCode: 307
      type: RequestRedirect
    matches:
    - path:
        type: PathPrefix
        value: /
